// For mongosh: finds servers and logs in. Secrets come from the environment, so no file or argument has them.
const env = process.env;
const PORT = env.PORT || 27017;
// The servers with data. During a change, the configuration has the new list, and the container still has its old port.
const MEMBERS = env.SERVERS.split(",").map(address => `${address}:${env.MEMBERS.split(":").pop()}`);
const VOTERS = MEMBERS.concat(env.WITNESS || []);
const OWN = env.IS_WITNESS ? `${env.ADDRESS}:${PORT}` : env.MEMBERS.split(",")[Number(env.NUMBER) - 1];
const LOCAL = `127.0.0.1:${PORT}`;
const MAJORITY = { w: "majority", wtimeout: 8000 };

// The database `admin` of one server, without a login.
function open(address) {
    const limits = "serverSelectionTimeoutMS=3000&connectTimeoutMS=3000&socketTimeoutMS=10000";
    try {
        return new Mongo(`mongodb://${address}/?directConnection=true&${limits}${env.TLS_QUERY || ""}`).getDB("admin");
    } catch (error) {
        throw new Error(`${address} does not answer`);
    }
}

function accepts(database, user, pwd) {
    try {
        database.auth({ user, pwd, mechanism: "SCRAM-SHA-256" });
        return true;
    } catch (error) {
        if (error.code === 18) return false; // AuthenticationFailed
        throw error;
    }
}

// Each connection is a client of its own, with memory in mongosh and a thread in mongod.
function acceptsUser(user, pwd) {
    const admin = open(LOCAL);
    const isAccepted = accepts(admin, user, pwd);
    admin.getMongo().close();
    return isAccepted;
}

// Logs in with the key, as members do. That works before the first user exists, and whatever its password is.
// mongosh sends no login to an arbiter, and reports success. Only `hello` works there.
function login(address) {
    const admin = open(address);
    if (!accepts(admin.getSiblingDB("local"), "__system", env.KEY.replace(/ /g, ""))) throw new Error(`${address} refuses the key, or the address of this server`);
    return admin;
}

// Its address, or null.
function findPrimary() {
    for (const address of MEMBERS) {
        try {
            // During a move to another host, the primary can be a server that MEMBERS lacks.
            const { primary } = open(address).runCommand({ hello: 1 });
            if (primary && open(primary).runCommand({ hello: 1 }).isWritablePrimary) return primary;
        } catch (error) {
            // A majority can have a primary without this server.
        }
    }
    return null;
}

function writeToMajority(primary, command) {
    const reply = primary.runCommand(Object.assign(command, { writeConcern: MAJORITY }));
    if (reply.writeConcernError) throw new Error(reply.writeConcernError.errmsg);
}

// Proves that the primary is not a deposed one, and that a majority has all its earlier writes.
function confirmWrites(primary) {
    writeToMajority(primary, { appendOplogNote: 1, data: { hacc: env.ACTION } });
}

// Reads the stored configuration: `hello` also shows none while a server with data starts.
function requireAllEmpty() {
    for (const address of MEMBERS) {
        const stored = login(address).getSiblingDB("local").runCommand({ find: "system.replset" });
        if (stored.cursor.firstBatch.length > 0) throw new Error(`${address} belongs to the replica set, which has no primary`);
    }
}

function requireHealthy(address) {
    const state = login(address).runCommand({ hello: 1 });
    if (!state.isWritablePrimary && !state.secondary && !state.arbiterOnly) throw new Error(`${address} is neither primary nor secondary`);
    if (!state.primary) throw new Error(`${address} knows no primary`);
}

function loginToPrimary() {
    const address = findPrimary();
    if (!address) throw new Error("the replica set has no primary");
    return login(address);
}

function isPrimary(server) {
    return server.runCommand({ hello: 1 }).isWritablePrimary;
}

function withoutPort(address) {
    return address.split(":")[0];
}
