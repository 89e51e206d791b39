// For mongosh: the declared users and databases. All these users are in the database `admin`.

// Not dbOwner: it could create users that no topology revokes.
const ROLES = { "owner": ["dbAdmin", "readWrite"], "read-write": ["readWrite"], "read-only": ["read"] };
const ROOT = { role: "root", db: "admin" };
const DATABASES = (env.DATABASES || "").split(" ").filter(Boolean);

// GRANT_2_1 and SECRET_2_1 are for the first user of the second database.
function declaredUsers() {
    const users = Object.create(null);
    for (const [index, database] of DATABASES.entries()) {
        for (let number = 1; env[`GRANT_${index + 1}_${number}`]; number++) {
            const [name, access] = env[`GRANT_${index + 1}_${number}`].split(" ");
            if (!users[name]) users[name] = { name, pwd: env[`SECRET_${index + 1}_${number}`], roles: [] };
            for (const role of ROLES[access]) users[name].roles.push({ role, db: database });
        }
    }
    for (let number = 1; env[`HACC_SECOND_${number}`]; number++) {
        const first = env[`HACC_SECOND_${number}`], name = `${first}.hacc-next`;
        users[name] = { name, pwd: env[`HACC_SECOND_${number}_PASSWORD`], roles: first === "admin" ? [ROOT] : users[first].roles };
    }
    return users;
}

function allUsers(server) {
    return server.runCommand({ usersInfo: { forAllDBs: true } }).users;
}

function isMarked(user) {
    return user.db === "admin" && Boolean(user.customData) && user.customData.hacc === true;
}

function hasDatabase(server, name) {
    return server.runCommand({ listDatabases: 1, nameOnly: true, filter: { name } }).databases.length > 0;
}

// A database exists only with a collection. So its mark is a role without privileges, which applications do not see.
function markOf(database) {
    return `hacc-created-${database}`;
}

function hasMark(server, database) {
    return server.runCommand({ rolesInfo: markOf(database) }).roles.length > 0;
}

// As in settings.js; only an operator can make a change without a command. Passwords are tried until the deadline.
function userChanges(primary, deadline) {
    const declared = declaredUsers(), stored = allUsers(primary), changes = [];
    const listed = roles => roles.map(of => `${of.role} ${of.db}`).sort().join();
    for (const { user } of stored.filter(of => isMarked(of) && !declared[of.user])) {
        changes.push({ text: `the revoked user ${JSON.stringify(user)} exists`, command: { dropUser: user } });
    }
    for (const name of DATABASES) {
        if (hasMark(primary, name) || hasDatabase(primary, name)) continue;
        changes.push({ text: `the database ${name} is missing`, command: { createRole: markOf(name), privileges: [], roles: [] } });
    }
    const byId = {};
    for (const user of stored) byId[user._id] = user;
    let untried = 0;
    for (const { name, pwd, roles } of Object.values(declared)) {
        const user = byId[`admin.${name}`];
        const add = (text, command) => changes.push({ text: `the user ${name} ${text}`, command });
        const creation = { createUser: name, pwd, roles, customData: { hacc: true } };
        if (!user) {
            add("is missing", creation);
        } else if (!isMarked(user)) {
            add(`was not created by hacc. Declare another name, or run db.getSiblingDB("admin").updateUser("${name}", {customData: {hacc: true}})`);
        } else {
            if (listed(user.roles) !== listed(roles)) add("has other roles", { updateUser: name, roles });
            if (Date.now() > deadline) untried++;
            else if (!acceptsUser(name, pwd)) {
                // A session outlives its password, but not its user.
                add("cannot log in", { dropUser: name });
                changes.push({ command: creation });
            }
        }
    }
    if (untried > 0) print(`uncompared there was no time to try the passwords of ${untried} users`);
    return changes;
}

function dropDatabase(primary, name) {
    if (DATABASES.includes(name)) throw Object.assign(new Error("the topology declares it again"), { isFinal: true });
    if (hasMark(primary, name)) {
        writeToMajority(primary.getSiblingDB(name), { dropDatabase: 1 });
        writeToMajority(primary, { dropRole: markOf(name) });
    } else if (hasDatabase(primary, name)) {
        throw Object.assign(new Error("it had data before the topology declared it. Drop it yourself, and repeat this step"), { isFinal: true });
    }
}
