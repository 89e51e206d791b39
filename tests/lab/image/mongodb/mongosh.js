// Makes the legacy shell behave like mongosh where the piece depends on it: it has process.env, and a failed command or login throws.
process = { env: new Proxy({}, { get: (_, name) => _getEnv(name) }) };

const uncheckedCommand = DB.prototype.runCommand;
DB.prototype.runCommand = function (...parameters) {
    const reply = uncheckedCommand.apply(this, parameters);
    if (!reply.ok) throw Object.assign(new Error(reply.errmsg), { code: reply.code });
    return reply;
};
// Its driver sends no login to an arbiter, and mongosh reports success all the same.
DB.prototype.auth = function (...login) {
    if (!this.adminCommand({ hello: 1 }).arbiterOnly) this._authOrThrow(...login);
    return { ok: 1 };
};

Mongo = new Proxy(Mongo, {
    construct(target, [uri]) {
        if (!uri.includes(process.env.TLS_QUERY)) throw new Error(`mongosh would not use TLS for ${uri}`);
        return new target(uri.replace(process.env.TLS_QUERY, ""));
    },
});
