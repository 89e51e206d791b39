# shellcheck shell=sh
# Asks mongod, with the login of its members. docs/guides/own-database.md describes the output.
# mongosh writes a log to its home, which in the official image is the data volume.
HOME=/root timeout 20 mongosh --quiet --norc --nodb --eval '
function login(source, user, pwd) {
    const server = new Mongo("mongodb://127.0.0.1:27017/?directConnection=true&serverSelectionTimeoutMS=5000");
    server.getDB(source).auth({ user, pwd, mechanism: "SCRAM-SHA-256" });
    return server.getDB("admin");
}
const admin = login("local", "__system", process.env.KEY.replace(/ /g, ""));
const set = admin.runCommand({ replSetGetStatus: 1 });
const own = set.members.find(member => member.self);
print("release " + admin.runCommand({ buildInfo: 1 }).version);
print("role " + own.stateStr.toLowerCase());
if (own.stateStr === "PRIMARY") {
    print("primary");
    // Heartbeats come every 2 s. An idle primary writes every 10 s, so a secondary can seem that far behind.
    const current = set.members.filter(member =>
        member.stateStr === "SECONDARY" && set.date - member.lastHeartbeatRecv < 6000 && own.optimeDate - member.optimeDate <= 30000);
    for (const member of current) print("replica " + member.name.split(":")[0]);
    if (current.length + 1 < set.writeMajorityCount) print("unavailable writes wait for a majority");
}
if (admin.runCommand({ currentOp: 1, opid: 0 }).fsyncLock) {
    print((own.stateStr === "PRIMARY" ? "unavailable" : "unhealthy") + " db.fsyncLock() blocks its writes");
} else if (own.stateStr === "PRIMARY" && process.env.HACC_AS_CLIENT) {
    const users = admin.runCommand({ usersInfo: { forAllDBs: true } }).users;
    try {
        // An operator may have replaced admin with other users.
        if (users.length === 0 || users.some(user => user._id === "admin.admin")) login("admin", "admin", process.env.PASSWORD);
    } catch (error) {
        print("unavailable the user admin cannot log in: " + error.message);
        if (error.code === 18) print("advice the login was changed outside the topology: undo that");
    }
}
quit(0);'
