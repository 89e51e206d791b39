/* Stands for the bundled modules. It has no command, but Redis lists it, writes it into a rewritten configuration, and refuses it twice. */
int RedisModule_OnLoad(void **context) {
    int (*find)(const char *, void *) = context[0];
    int (*is_taken)(const char *);
    void (*describe)(void *, const char *, int, int);
    if (find("RedisModule_IsModuleNameBusy", &is_taken) || find("RedisModule_SetModuleAttribs", &describe) || is_taken("lab")) return 1;
    describe(context, "lab", 1, 1);
    return 0;
}
