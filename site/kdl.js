// mdBook's highlight.js has no KDL. This runs after mdBook has highlighted the other samples.
hljs.registerLanguage("kdl", () => ({
    contains: [
        hljs.C_LINE_COMMENT_MODE,
        hljs.C_BLOCK_COMMENT_MODE,
        { className: "string", begin: /#+"/, end: /"#+/ },
        { className: "string", begin: /"""/, end: /"""/ },
        { className: "string", begin: /"/, end: /"/, contains: [hljs.BACKSLASH_ESCAPE] },
        { className: "literal", begin: /#(true|false|null)|\b\d[\d._]*/ },
        { className: "title", begin: /(?<=(^|[{;]) *)[a-z][\w-]*(?![\w=-])/ },
    ],
}));
document.querySelectorAll("code.language-kdl").forEach(block => hljs.highlightBlock(block));
