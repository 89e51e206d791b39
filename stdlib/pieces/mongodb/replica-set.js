// For mongosh: runs the action that the variable ACTION names. Secrets come from the environment, so no file or argument has them.
const env = process.env;
const MEMBERS = env.MEMBERS.split(",");
const LOCAL = "127.0.0.1:27017";
const MAJORITY = { w: "majority", wtimeout: 8000 };

// The database `admin` of one server, without a login.
function open(address) {
    const limits = "serverSelectionTimeoutMS=3000&connectTimeoutMS=3000&socketTimeoutMS=10000";
    try {
        return new Mongo(`mongodb://${address}/?directConnection=true&${limits}`).getDB("admin");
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

// Logs in with the key, as members do. That works before the first user exists, and whatever its password is.
function login(address) {
    const admin = open(address);
    if (!accepts(admin.getSiblingDB("local"), "__system", env.KEY.replace(/ /g, ""))) throw new Error(`${address} has another key`);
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
    if (!state.isWritablePrimary && !state.secondary) throw new Error(`${address} is neither primary nor secondary`);
    if (!state.primary) throw new Error(`${address} knows no primary`);
}

function loginToPrimary() {
    const address = findPrimary();
    if (!address) throw new Error("the replica set has no primary");
    return login(address);
}

// The set admits one change of its voters at a time.
function setMembers(primary, edit) {
    const { config } = primary.runCommand({ replSetGetConfig: 1 });
    const next = Object.assign({}, config, { members: edit(config.members), version: Number(config.version) + 1 });
    primary.runCommand({ replSetReconfig: next, maxTimeMS: 8000 });
}

// Adds this server, which began with an empty disk. It replaces voters that are down and that the topology no longer has.
function enlist(primary) {
    const host = MEMBERS[Number(env.NUMBER) - 1];
    const stored = primary.runCommand({ replSetGetConfig: 1 }).config.members;
    if (stored.some(member => member.host === host)) return;
    const down = primary.runCommand({ replSetGetStatus: 1 }).members.filter(member => member.health === 0).map(member => member.name);
    for (const gone of stored.filter(member => member.votes > 0 && down.includes(member.host) && !MEMBERS.includes(member.host))) {
        setMembers(primary, members => members.filter(member => member.host !== gone.host));
    }
    const _id = Math.max(...stored.map(member => Number(member._id))) + 1;
    setMembers(primary, members => members.concat({ _id, host }));
}

// Each one throws unless it has reached its goal, and can be repeated.
const actions = {
    allHealthy() {
        for (const address of MEMBERS) requireHealthy(address);
    },

    // Servers that do not answer get the next key without this one.
    keyIsShared() {
        for (const address of MEMBERS) {
            try {
                login(address);
            } catch (error) {
                if (error.message.endsWith("has another key")) throw error;
            }
        }
    },

    // An empty server can join if a majority without it has every confirmed write, or if there never was one.
    admit() {
        const address = findPrimary();
        if (address) confirmWrites(login(address));
        else requireAllEmpty();
    },

    initialize() {
        if (env.NUMBER === "1" && !findPrimary()) {
            requireAllEmpty();
            // mongod refuses this while a placeholder runs. By default it would use its host name, which means nothing elsewhere.
            login(LOCAL).runCommand({ replSetInitiate: { _id: env.SET, members: MEMBERS.map((host, _id) => ({ _id, host })) } });
        }
        const primary = loginToPrimary();
        enlist(primary);
        // A start never changes a password: its environment can be an old one.
        if (primary.runCommand({ usersInfo: { forAllDBs: true } }).users.length > 0) confirmWrites(primary);
        else writeToMajority(primary, { createUser: "admin", pwd: env.PASSWORD, roles: ["root"] });
    },

    setPassword() {
        const primary = loginToPrimary();
        // An operator may have replaced `admin` with other users.
        if (primary.runCommand({ usersInfo: "admin" }).users.length === 0) return;
        if (accepts(open(LOCAL), "admin", env.PASSWORD)) return confirmWrites(primary);
        writeToMajority(primary, { updateUser: "admin", pwd: env.PASSWORD });
        if (!accepts(open(LOCAL), "admin", env.PASSWORD)) throw new Error("this server has not replicated the password");
    },
};

let exitCode = 0;
try {
    actions[env.ACTION]();
} catch (error) {
    print(error.message);
    exitCode = 1;
}
quit(exitCode);
