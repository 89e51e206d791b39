# shellcheck shell=sh disable=SC2016
# Asks mongod, with the login of its members.
# mongosh writes a log to its home, which in the official image is the data volume.
deadline=$(($(date +%s) + 12))
lines=$(HOME=/root timeout 20 mongosh --quiet --norc --nodb --eval '
function connect() {
    return new Mongo(`mongodb://127.0.0.1:${process.env.PORT || 27017}/?directConnection=true&serverSelectionTimeoutMS=5000${process.env.TLS_QUERY || ""}`);
}
function login(server, source, user, pwd) {
    server.getDB(source).auth({ user, pwd, mechanism: "SCRAM-SHA-256" });
    return server.getDB("admin");
}
const server = connect();
// mongosh sends no login to an arbiter.
if (server.getDB("admin").runCommand({ hello: 1 }).arbiterOnly) {
    print("role witness");
    quit(0);
}
const admin = login(server, "local", "__system", process.env.KEY.replace(/ /g, ""));
const set = admin.runCommand({ replSetGetStatus: 1 });
const own = set.members.find(member => member.self);
const release = admin.runCommand({ buildInfo: 1 }).version;
print("release " + release);
print("role " + own.stateStr.toLowerCase());
if (own.stateStr === "PRIMARY") {
    print("primary");
    // Heartbeats come every 2 s at most. An idle primary writes every 10 s, so a secondary can seem that far behind.
    const current = set.members.filter(member =>
        member.stateStr === "SECONDARY" && set.date - member.lastHeartbeatRecv < 6000 && own.optimeDate - member.optimeDate <= 30000);
    for (const member of current) print("replica " + member.name.split(":")[0]);
    if (current.length + 1 < set.writeMajorityCount) {
        const concern = admin.runCommand({ getDefaultRWConcern: 1 }).defaultWriteConcern;
        if (concern && Number(concern.w) !== 1) print("unavailable writes wait for a majority");
        else print("warning new writes have one copy, those with w: majority wait, and the oplog grows beyond its size");
    }
}
if (admin.runCommand({ currentOp: 1, opid: 0 }).fsyncLock) {
    print((own.stateStr === "PRIMARY" ? "unavailable" : "unhealthy") + " db.fsyncLock() blocks its writes");
} else if (own.stateStr === "PRIMARY" && process.env.HACC_AS_CLIENT) {
    const users = admin.runCommand({ usersInfo: { forAllDBs: true } }).users;
    try {
        // An operator may have replaced admin with other users.
        if (users.length === 0 || users.some(user => user._id === "admin.admin")) login(connect(), "admin", "admin", process.env.PASSWORD);
    } catch (error) {
        print("unavailable the user admin cannot log in: " + error.message);
        if (error.code === 18) print("advice the login was changed outside the topology: undo that");
    }
}
if (process.env.HACC_AS_CLIENT) {
    const warnings = admin.runCommand({ getLog: "startupWarnings" }).log.join();
    const topics = ["XFS", "max_map_count", "hugepage", "swappiness", "NUMA", "rlimits"].filter(topic => warnings.includes(topic));
    if (topics.length > 0) print("note at its start, mongod has logged advice for its host about " + topics.join(", "));
}
if (own.stateStr === "PRIMARY" && process.env.HACC_AS_CLIENT) {
    const { version } = admin.runCommand({ getParameter: 1, featureCompatibilityVersion: 1 }).featureCompatibilityVersion;
    const series = release.split(".", 2).join(".");
    if (version !== series) print(`note the data have the format of ${version}: to end the upgrade, write set "featureCompatibilityVersion" "${series}"`);
    const local = admin.getSiblingDB("local");
    const oplog = local.runCommand({ aggregate: "oplog.rs", pipeline: [{ $collStats: { storageStats: {} } }], cursor: {} }).cursor.firstBatch[0].storageStats;
    const hours = (set.date - local.runCommand({ find: "oplog.rs", limit: 1, projection: { wall: 1 } }).cursor.firstBatch[0].wall) / 3600000;
    if (Number(oplog.size) > 0.85 * Number(oplog.maxSize) && hours < 24) {
        print(`warning the oplog covers ${hours.toFixed(1)} h, and a server that is down for longer needs a new disk: raise replication.oplogSizeMB`);
    }
}
quit(0);')
status=$?
[ "$lines" != 'role witness' ] || mongod --version | sed -n 's/^db version v/release /p'
printf '%s\n' "$lines"
[ "$status" -eq 0 ] && [ -n "${HACC_AS_CLIENT-}" ] || exit "$status"

server=/proc/$(cat /data/db/mongod.lock)
limit=$(awk '/^Max open files/ { print $4 }' "$server/limits")
set -- "$server"/fd/*
[ $# -lt $((limit * 8 / 10)) ] || echo "warning mongod uses over 80 % of its $limit open files, and stops without a free one: raise open-files="

# Servers of earlier releases have nothing declared.
[ -e /etc/hacc/files/users.js ] || exit 0
if printf '%s\n' "$lines" | grep -qx primary || grep -q '^export OPLOG_MB=' /etc/hacc/configuration; then
    # On a busy host, the role has to arrive in time without this.
    left=$((deadline - $(date +%s)))
    LIMIT=$((left > 1 ? left : 1)) /etc/hacc/files/configure report ||
        echo 'uncompared the users and settings were not compared with the topology'
fi
