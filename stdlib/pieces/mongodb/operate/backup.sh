# shellcheck shell=bash disable=SC2016,SC2154

# tool PROGRAM OPTION…: with the login of the members, which no restore changes.
tool() {
    # The certificate need not name 127.0.0.1, and the tools cannot leave out only that check.
    [ -z "${TLS_QUERY-}" ] || set -- "$@" --ssl --tlsInsecure --sslCAFile=/run/hacc/authority.pem --sslPEMKeyFile=/run/hacc/server.pem
    "$@" --host=127.0.0.1 --port="${PORT:-27017}" --username=__system --authenticationDatabase=local --authenticationMechanism=SCRAM-SHA-256 \
        --numParallelCollections=1 --config=<(printf 'password: "%s"\n' "${KEY// /}")
}

# on_server JAVASCRIPT
on_server() {
    # mongosh writes a log to its home, which in the official image is the data volume.
    HOME=/root mongosh --quiet --norc --nodb --eval '
        const server = new Mongo(`mongodb://127.0.0.1:${process.env.PORT || 27017}/?directConnection=true&serverSelectionTimeoutMS=5000${process.env.TLS_QUERY || ""}`);
        server.getDB("local").auth({ user: "__system", pwd: process.env.KEY.replace(/ /g, ""), mechanism: "SCRAM-SHA-256" });
        const admin = server.getDB("admin");'"
        $1
        quit(0);" >"$work/output" || die "$(cat "$work/output")"
    cat "$work/output"
}

# on_primary JAVASCRIPT: `collections` has the names of the users' collections, by database.
on_primary() {
    on_server '
        const collections = [];
        if (!admin.runCommand({ hello: 1 }).isWritablePrimary) throw new Error("this server is no longer the primary");
        for (const { name } of admin.runCommand({ listDatabases: 1, nameOnly: true }).databases) {
            if (name === "local" || name === "config") continue;
            const names = server.getDB(name).getCollectionNames();
            collections.push([name, names.filter(of => name !== "admin" || !of.startsWith("system."))]);
        }'"$1"
}

# With the oplog of its duration, the dump is of one moment.
dump() {
    tool mongodump --archive --oplog
    on_primary '' >&2
}

contents() {
    command -v mongorestore >/dev/null || die 'the image has no mongorestore'
    on_primary '
        for (const member of admin.runCommand({ replSetGetStatus: 1 }).members) {
            if (!member.health && !(admin.runCommand({ hello: 1 }).arbiters || []).includes(member.name)) { print(member.name + " is down, and MongoDB builds no index without it: start it"); quit(1); }
        }
        for (const [name, names] of collections) if (names.length > 0) print("collection " + name + "." + names[0]);'
}

# What mongorestore has found in the file, from its log. It ends with 0 also if the server has refused documents.
inventory() {
    sed -E 's/^[^\t]*\t//; s/`//g' "$work/restored" | awk '
        /^(reading metadata for|finished restoring) (config|admin[.]system)[.]/ { next }
        sub(/^reading metadata for /, "") { sub(/ from archive .*/, ""); print 1, "collection " $0; next }
        sub(/^restoring indexes for collection /, "") { sub(/ from metadata$/, ""); name = $0; next }
        /^index: / && name !~ /^(config|admin[.]system)[.]/ { print 1, "indexes of " name }
        sub(/^finished restoring /, "") { count = substr($(NF - 3), 2) + $(NF - 1); sub(/ \([^(]*$/, ""); printf "%.0f documents of %s\n", count, $0 }'
}

# count_arrived SINCE: TTL indexes and the oplog of the backup delete what has arrived, so the server's oplog counts too.
count_arrived() {
    on_primary "const since = new Date($1);"'
        const say = (count, what, name) => print(count + " " + what + " " + name.replace(".system.buckets.", ".").replace(/`/g, ""));
        for (const [name] of collections) for (const info of server.getDB(name).getCollectionInfos()) {
            const collection = server.getDB(name).getCollection(info.name), full = name + "." + info.name;
            say(1, "collection", full);
            if (info.type !== "collection") continue;
            say(collection.countDocuments({}), "documents of", full);
            say(collection.getIndexes().filter(index => index.name !== "_id_").length, "indexes of", full);
        }
        const entries = server.getDB("local").getCollection("oplog.rs").aggregate([
            { $match: { wall: { $gt: since }, op: { $in: ["c", "d"] } } },
            { $project: { of: { $ifNull: ["$o.applyOps", ["$$ROOT"]] } } }, { $unwind: "$of" }, { $match: { "of.op": { $in: ["c", "d"] } } },
            { $group: { _id: { ns: "$of.ns", drop: "$of.o.drop" }, count: { $sum: 1 } } }]);
        entries.forEach(({ _id, count }) => {
            if (!_id.drop) say(count, "documents of", _id.ns);
            else for (const what of ["collection", "documents of"]) say(1e15, what, _id.ns.slice(0, -4) + _id.drop);
        });'
}

# on_accounts JAVASCRIPT: `store` is a collection that no restore changes. A failed `write` throws.
on_accounts() {
    on_primary '
        const store = server.getDB("local").getCollection("hacc_accounts");
        const write = (database, command) => {
            const reply = database.runCommand(command);
            if (reply.writeErrors) throw new Error(reply.writeErrors[0].errmsg);
            return reply;
        };'"$1"
}

load() {
    since=$(on_primary '
        for (const [name, names] of collections) {
            if (name !== "admin") server.getDB(name).runCommand({ dropDatabase: 1 });
            else for (const drop of names) admin.runCommand({ drop });
        }
        const last = server.getDB("local").getCollection("oplog.rs").find().sort({ $natural: -1 }).limit(1).next();
        print(String(last.wall.getTime()));')
    # Their hashes must not pass through arguments, so they wait in the server.
    on_accounts 'store.drop();
        for (const kind of ["user", "role"]) for (const account of admin.getCollection(`system.${kind}s`).find().toArray()) {
            write(server.getDB("local"), { insert: store.getName(), documents: [{ kind, account }] });
        }'
    # Without --drop, mongorestore only adds users and roles. Documents can be older than the validator of their collection.
    tool mongorestore --archive="$work/backup" --oplogReplay --bypassDocumentValidation 2>"$work/restored" && failure='' || failure=$(tail -n 3 "$work/restored")
    # Also after a failure. The oplog of the backup can change any account, as it begins with the last write before the dump.
    on_accounts "const locks = '$HACC_OLD_LOGINS' === '', locked = '$locked';"'
        const before = store.find().toArray();
        for (const { kind, account } of before) {
            const reply = write(admin, { update: `system.${kind}s`, updates: [{ q: { _id: account._id }, u: account, upsert: true }] });
            if (reply.nModified) print(`note the ${kind} ${JSON.stringify(account._id)} keeps its present definition`);
        }
        for (const { _id, db, user } of admin.runCommand({ usersInfo: { forAllDBs: true } }).users) {
            if (!locks || before.some(of => of.kind === "user" && of.account._id === _id)) continue;
            // No client has this address.
            server.getDB(db).runCommand({ updateUser: user, authenticationRestrictions: [{ clientSource: ["0.0.0.0/32"] }] });
            print("note the user " + JSON.stringify(_id) + " " + locked);
        }
        store.drop();' >&3
    [[ -z $HACC_OLD_LOGINS ]] || on_primary '
        const filter = { "authenticationRestrictions.clientSource": "0.0.0.0/32" };
        for (const { db, user } of admin.getCollection("system.users").find(filter).toArray()) {
            server.getDB(db).runCommand({ updateUser: user, authenticationRestrictions: [] });
        }'
    [[ -z $failure ]] || die "$failure"
    grep -q 'restored successfully' "$work/restored" || die 'mongorestore has ended early'
    inventory >"$work/expected"
    count_arrived "$since" >"$work/arrived"
    require_arrived
    on_primary '
        const reply = admin.runCommand({ appendOplogNote: 1, data: { hacc: "restore" }, writeConcern: { w: "majority", wtimeout: 900000 } });
        if (reply.writeConcernError) throw new Error(reply.writeConcernError.errmsg);'
}

temporary() {
    # As in the start script of the piece: without it, mongod 8 fails from Linux 6.19.
    export KEY=temporary GLIBC_TUNABLES=glibc.pthread.rseq=1
    echo "$KEY" >"$work/key"
    mongod --replSet trial --dbpath "$work/server" --keyFile "$work/key" --wiredTigerCacheSizeGB 0.25 --oplogSize 990 &
}

answers() {
    (on_server 'if (!admin.runCommand({ hello: 1 }).setName) admin.runCommand({ replSetInitiate: {} });' && on_primary '')
}
