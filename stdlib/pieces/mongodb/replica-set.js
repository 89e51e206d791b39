// For mongosh, after the other scripts: runs the action that the variable ACTION names.

// Each one throws unless it has reached its goal, and can be repeated.
const actions = {
    allHealthy() {
        for (const address of VOTERS) requireHealthy(address);
    },

    // Servers that do not answer get the next key without this one. The witness cannot be asked.
    keyIsShared() {
        for (const address of MEMBERS) {
            try {
                login(address);
            } catch (error) {
                if (error.message.includes("refuses the key")) throw error;
            }
        }
    },

    // An empty server can join if a majority without it has every confirmed write, or if there never was one.
    admit() {
        const address = findPrimary();
        if (!address && !env.IS_WITNESS) return requireAllEmpty();
        const primary = loginToPrimary();
        if (!needsEveryCopy(primary)) confirmWrites(primary);
    },

    initialize() {
        if (OWN === MEMBERS[0] && !findPrimary()) {
            requireAllEmpty();
            // mongod refuses this while a placeholder runs. By default it would use its host name, which means nothing elsewhere.
            const members = MEMBERS.map((host, _id) => ({ _id, host, tags: tagsOf(host, [NEW]) }));
            login(LOCAL).runCommand({ replSetInitiate: { _id: env.SET, members, settings: declaredSettings() } });
        }
        const primary = loginToPrimary();
        // Only the first start changes users: the files of a later one can be old.
        if (marks(storedConfig(primary)).includes(NEW) || allUsers(primary).length === 0) {
            const local = login(LOCAL);
            if (!isPrimary(local)) throw new Error("the primary has not created the users yet");
            if (allUsers(local).length === 0) writeToMajority(local, { createUser: "admin", pwd: env.PASSWORD, roles: ["root"] });
            actions.configure();
        }
        enlist(primary);
        if (!env.IS_WITNESS) confirmWrites(primary);
    },

    // For a new container with old data, which the set can have under another address or not at all.
    rejoin() {
        if (OWN === MEMBERS[0] && !findPrimary()) relocate();
        enlist(loginToPrimary());
    },

    handOver() {
        const local = login(LOCAL);
        if (!isPrimary(local)) return;
        local.runCommand({ replSetStepDown: 30, secondaryCatchUpPeriodSecs: 8 });
        for (let tries = 0; tries < 50 && !local.runCommand({ hello: 1 }).primary; tries++) sleep(200);
    },

    leave() {
        actions.handOver();
        remove(loginToPrimary(), OWN);
    },

    allowMembers() {
        allowMembers(login(LOCAL), true);
    },

    reloadCertificates() {
        login(LOCAL).runCommand({ rotateCertificates: 1 });
    },

    // The primary does the work for the set, so that no password crosses the network.
    configure() {
        const local = login(LOCAL);
        awaitTakeover(local);
        requireHealthy(LOCAL);
        if (isPrimary(local)) for (const host of formerMembers(local)) remove(local, host);
        if (env.HACC_ONLY === "members" || env.IS_WITNESS) return;
        allowMembers(local, false);
        for (const { command } of oplogChanges(local)) local.runCommand(command);
        if (!isPrimary(local)) return;
        actions.setUsers();
        for (const { command } of settingChanges(local)) local.runCommand(command);
    },

    setUsers() {
        const primary = login(LOCAL);
        const changes = userChanges(primary, Infinity);
        for (const { command } of changes) if (command) writeToMajority(primary, command);
        const conflict = changes.find(change => !change.command);
        if (conflict) throw Object.assign(new Error(conflict.text), { isFinal: true });
        if (!needsEveryCopy(primary)) confirmWrites(primary);
    },

    drop() {
        dropDatabase(loginToPrimary(), env.DATABASE);
    },

    // For the probe. It changes nothing.
    report() {
        const local = login(LOCAL);
        for (const { text } of oplogChanges(local)) print(`drift ${text}`);
        if (!isPrimary(local)) return;
        for (const { text } of settingChanges(local).concat(userChanges(local, Date.now() + 5000))) if (text) print(`drift ${text}`);
        const former = formerMembers(local);
        for (const { host } of storedConfig(local).members) {
            if (!VOTERS.includes(host)) print(`${former.includes(host) ? "drift" : "note"} the member ${host} is not in the topology`);
        }
        const others = allUsers(local).filter(user => !isMarked(user) && user._id !== "admin.admin");
        if (others.length > 0) print(`note users that the topology does not declare: ${others.map(user => JSON.stringify(user._id)).join(", ")}`);
    },

    setPassword() {
        const primary = loginToPrimary();
        // A session outlives its password, but not its user. The mark tells an interrupted step from an operator who has removed `admin`.
        const mark = "hacc-replaces-admin", isMarked = primary.runCommand({ rolesInfo: mark }).roles.length > 0;
        const [admin] = primary.runCommand({ usersInfo: "admin" }).users;
        if (!isMarked) {
            if (!admin) return;
            if (acceptsUser("admin", env.PASSWORD)) return confirmWrites(primary);
            writeToMajority(primary, { createRole: mark, privileges: [], roles: [] });
        }
        if (admin) writeToMajority(primary, { dropUser: "admin" });
        writeToMajority(primary, { createUser: "admin", pwd: env.PASSWORD, roles: admin ? admin.roles : [ROOT] });
        writeToMajority(primary, { dropRole: mark });
        if (!acceptsUser("admin", env.PASSWORD)) throw new Error("this server has not replicated the password");
    },
};

let exitCode = 0;
try {
    actions[env.ACTION]();
} catch (error) {
    print(error.message);
    // 3: a repetition would not help.
    exitCode = error.isFinal ? 3 : 1;
}
quit(exitCode);
