"""The declared users and databases. `hacc status` prints the differences, and `hacc apply` runs their statements."""
import json
import os
import re
import sys
from collections.abc import Iterator

import psycopg2.errors
from psycopg2.extensions import cursor, encrypt_password

import declared
import grants
import scram
from common import NotReady, log, pairs
from grants import LEVELS, Difference, group, quoted
from server import rows, session

FIRST = os.environ["DATABASE"]
# The comment of the roles and databases that hacc may change. A dump keeps it.
MARK = "Managed by hacc"
# That of the role of database=, which stays when database= changes.
FIRST_MARK = "The first user of hacc"
# A setting of a role: its sessions from before this time have another password.
CHANGED_AT, TIME = "hacc.password_changed", "to_char({} AT TIME ZONE 'UTC', 'YYYYMMDDHH24MISSUS')"
# The level of each user, by database.
ACCESS = {of["name"]: dict(zip(of["users"], of["access"])) for of in map(json.loads, declared.starting_with("DATABASE_"))}
PASSWORDS = {user: declared.variables()[f"PASSWORD_{user.replace('_', '__').replace('-', '_H')}"] for access in ACCESS.values() for user in access}
# Follows the name of a user in that of its second login.
SECOND = ".hacc-next"


def roles(sql: cursor) -> dict[str, bool]:
    """Whether each is hacc's."""
    query = "SELECT rolname, shobj_description(oid, 'pg_authid') FROM pg_roles WHERE rolname !~ '^pg_' ORDER BY 1"
    return {name: comment == MARK for name, comment in rows(sql, query) if name not in ("postgres", "replicator", FIRST) and not name.endswith(SECOND)}


def own_users(sql: cursor) -> list[str]:
    return [name for name, is_own in roles(sql).items() if is_own and ":" not in name]


def databases(sql: cursor) -> dict[str, bool]:
    """Whether each is hacc's. An owner can change the comment, so the owning role counts too."""
    query = "SELECT datname, pg_get_userbyid(datdba), shobj_description(oid, 'pg_database') FROM pg_database WHERE oid >= 16384 ORDER BY 1"
    return {name: name == FIRST or owner == group(name, "owner") or comment == MARK for name, owner, comment in rows(sql, query)}


def managed(sql: cursor) -> list[str]:
    """The databases that are or were declared, and that accept connections."""
    known, closed = roles(sql), rows(sql, "SELECT datname FROM pg_database WHERE NOT datallowconn OR datconnlimit = -2")
    return [name for name, is_own in databases(sql).items() if is_own and known.get(group(name, "read-only")) and (name,) not in closed]


def groups() -> list[str]:
    return [group(database, level) for database in ACCESS for level in LEVELS if group(database, level) != FIRST]


def conflicts(sql: cursor) -> list[str]:
    found = (("ROLE", [*PASSWORDS, *groups()], roles(sql)), ("DATABASE", ACCESS, databases(sql)))
    return [
        f"hacc has not created the {kind.lower()} {name}. Choose another name, or run as postgres: COMMENT ON {kind} {quoted(name)} IS '{MARK}'"
        for kind, names, present in found for name in names if present.get(name) is False
    ]


def check(sql: cursor) -> None:
    if found := conflicts(sql):
        sys.exit("\n".join(found))


def set_password(sql: cursor, role: str, password: str) -> str:
    """The statement. PostgreSQL can log it, so it has only the hash."""
    return f"ALTER ROLE {quoted(role)} PASSWORD '{encrypt_password(password, role, sql, 'scram-sha-256')}'"


def mark_change(sql: cursor, role: str) -> str:
    """The statement. Take it after the commit of the password: until then, the old one opens sessions."""
    return f"ALTER ROLE {quoted(role)} SET {CHANGED_AT} = '{rows(sql, 'SELECT ' + TIME.format('clock_timestamp()'))[0][0]}'"


def set_logins(sql: cursor, passwords: dict[str, str]) -> None:
    """For the piece's own roles. Creates the first database and its owner if they are missing."""
    if not rows(sql, "SELECT FROM pg_roles WHERE rolname = %s", [FIRST]):
        sql.execute(f"CREATE ROLE {quoted(FIRST)} LOGIN")
    if not rows(sql, "SELECT FROM pg_database WHERE datname = %s", [FIRST]):
        sql.execute(f"CREATE DATABASE {quoted(FIRST)} OWNER {quoted(FIRST)}")
    sql.execute(f"ALTER ROLE {quoted(FIRST)} LOGIN; COMMENT ON ROLE {quoted(FIRST)} IS '{FIRST_MARK}'")
    stored = dict(rows(sql, "SELECT rolname, rolpassword FROM pg_authid WHERE rolname = ANY(%s)", [list(passwords)]))
    for role, password in passwords.items():
        sql.execute(set_password(sql, role, password))
        if stored.get(role) and not scram.matches(password, stored[role]):
            sql.execute(mark_change(sql, role))


def former_first_users(sql: cursor) -> list[str]:
    query = "SELECT rolname FROM pg_roles WHERE shobj_description(oid, 'pg_authid') = %s AND rolname != %s"
    return [name for (name,) in rows(sql, query, [FIRST_MARK, FIRST])]


def revoke_former_first_users(sql: cursor) -> None:
    """Each keeps its database."""
    for name in former_first_users(sql):
        sql.execute(f"ALTER ROLE {quoted(name)} NOLOGIN PASSWORD NULL")


def of_roles(sql: cursor) -> Iterator[Difference]:
    present = roles(sql)
    for name in (*PASSWORDS, *groups()):
        if name not in present:
            yield f"the role {name} is missing", f"CREATE ROLE {quoted(name)}; COMMENT ON ROLE {quoted(name)} IS '{MARK}'"
    query = """SELECT rolname, rolpassword, rolcanlogin, rolvaliduntil < now(),
        rolsuper OR rolcreatedb OR rolcreaterole OR rolreplication OR rolbypassrls OR NOT rolinherit FROM pg_authid WHERE rolname = ANY(%s)"""
    for name, stored, can_log_in, has_expired, is_special in rows(sql, query, [own_users(sql)]):
        alter = f"ALTER ROLE {quoted(name)}"
        if is_special:
            yield f"the user {name} has further attributes", f"{alter} NOSUPERUSER NOCREATEDB NOCREATEROLE NOREPLICATION NOBYPASSRLS INHERIT"
        if name not in PASSWORDS:
            if can_log_in:
                yield f"the user {name} is no longer declared", f"{alter} NOLOGIN PASSWORD NULL"
        elif has_expired or not can_log_in or not scram.matches(PASSWORDS[name], stored):
            text = f"the user {name} cannot log in with its secret"
            yield text, f"{alter} LOGIN VALID UNTIL 'infinity'; {set_password(sql, name, PASSWORDS[name])}"
            if stored:
                yield text, mark_change(sql, name)


def of_databases(sql: cursor) -> Iterator[Difference]:
    query = "SELECT pg_get_userbyid(datdba), has_database_privilege('public', oid, 'CONNECT') FROM pg_database WHERE datname = %s"
    for name in sorted(ACCESS.keys() - {FIRST}):
        database, owner = f"DATABASE {quoted(name)}", group(name, "owner")
        if not rows(sql, query, [name]):
            yield f"the database {name} is missing", f"CREATE {database} OWNER {quoted(owner)}"
        if rows(sql, query, [name]) not in ([], [(owner, False)]):
            statements = f"ALTER {database} OWNER TO {quoted(owner)}; REVOKE ALL ON {database} FROM PUBLIC; COMMENT ON {database} IS '{MARK}'"
            yield f"the database {name} is open to other users", statements


def of_members(sql: cursor) -> Iterator[Difference]:
    wanted = {(user, group(database, level)) for database, access in ACCESS.items() for user, level in access.items()}
    query = "SELECT pg_get_userbyid(member), pg_get_userbyid(roleid), pg_get_userbyid(grantor) FROM pg_auth_members WHERE pg_get_userbyid(member) = ANY(%s)"
    present = rows(sql, query, [own_users(sql)])
    for user, role in sorted(wanted - {(user, role) for user, role, _ in present}):
        yield f"the user {user} lacks the role {role}", f"GRANT {quoted(role)} TO {quoted(user)}"
    for user, role, grantor in present:
        if (user, role) not in wanted:
            text = f"the user {user} has the role {role}"
            yield text, f"REVOKE {quoted(role)} FROM {quoted(user)} GRANTED BY {quoted(grantor)} CASCADE"
            # A session keeps a role that it has taken with SET ROLE.
            ending = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = %s AND %s IN ('', datname)"
            yield text, sql.mogrify(ending, [user, role.rpartition(":")[0]]).decode()
    sharing = {(user, name) for name, access in ACCESS.items() if grants.shares(name, access) for user in access if access[user] == "owner"}
    query = """SELECT pg_get_userbyid(setrole), datname FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) setting
        WHERE setting ~ '^role=' AND pg_get_userbyid(setrole) = ANY(%s) AND datname = ANY(%s)"""
    for user, name in sorted(sharing ^ set(rows(sql, query, [own_users(sql), managed(sql)]))):
        role = quoted(group(name, "owner")) if (user, name) in sharing else "DEFAULT"
        yield f"the user {user} acts as another role in {name}", f"ALTER ROLE {quoted(user)} IN DATABASE {quoted(name)} SET role TO {role}"


def second_logins(sql: cursor) -> dict[str, str | None]:
    """Each with the hash of its password."""
    return dict(rows(sql, "SELECT rolname, rolpassword FROM pg_authid WHERE rolname LIKE %s", [f"%{SECOND}"]))


def of_second_logins(sql: cursor) -> Iterator[Difference]:
    """Each has the settings of its user, and acts as that role. So it owns nothing."""
    present, variables = second_logins(sql), declared.variables()
    for variable in filter(re.compile(r"HACC_SECOND_\d+").fullmatch, variables):
        user, password = variables[variable], variables[f"{variable}_PASSWORD"]
        name, copy = user + SECOND, "INSERT INTO pg_db_role_setting SELECT setdatabase, %s::regrole, setconfig FROM pg_db_role_setting WHERE setrole = %s::regrole"
        if name not in present:
            settings = sql.mogrify(copy, [quoted(name), quoted(user)]).decode()
            yield f"the user {name} is missing", f"CREATE ROLE {quoted(name)} IN ROLE {quoted(user)}; {settings}; ALTER ROLE {quoted(name)} SET role TO {quoted(user)}"
        if not scram.matches(password, present.pop(name, None)):
            yield f"the user {name} cannot log in with its secret", f"ALTER ROLE {quoted(name)} LOGIN; {set_password(sql, name, password)}"
            yield f"the user {name} cannot log in with its secret", mark_change(sql, name)
    for name in filter(present.get, present):
        yield f"the user {name} is no longer needed", f"ALTER ROLE {quoted(name)} NOLOGIN PASSWORD NULL"


def differences(sql: cursor, password: str = "") -> Iterator[tuple[cursor, str, str]]:
    """Each with the session for its statements. A later one takes account of those that were run meanwhile."""
    for part in (of_roles, of_databases, of_members, of_second_logins):
        yield from ((sql, *found) for found in part(sql))
    users = own_users(sql)
    for name in managed(sql):
        with session(name, password) as inside:
            yield from ((inside, *found) for found in grants.differences(inside, name, ACCESS.get(name, {}), users))


def drop_role(sql: cursor, name: str) -> None:
    try:
        sql.execute(f"DROP ROLE IF EXISTS {quoted(name)}")
    except psycopg2.errors.DependentObjectsStillExist:
        log(f"the role {name} stays without a login: it has objects or privileges in a database that is not declared")


def end_sessions(sql: cursor) -> None:
    """Those of users who could no longer open them. A dropped user has no name. The members' own sessions stay."""
    sql.execute(
        f"""SELECT pg_terminate_backend(pid) FROM pg_stat_activity LEFT JOIN pg_roles r ON r.oid = usesysid
        WHERE backend_type IN ('client backend', 'walsender') AND usesysid IS NOT NULL AND pid != pg_backend_pid()
        AND (rolname = 'postgres' AND client_addr IS NULL OR rolname = 'replicator' AND host(client_addr) = ANY(%s)) IS NOT TRUE
        AND (rolname IS NULL OR rolname = ANY(%s) AND (NOT (rolcanlogin AND has_database_privilege(r.oid, datid, 'CONNECT'))
            OR EXISTS (SELECT FROM unnest(rolconfig) setting
                WHERE split_part(setting, '=', 1) = '{CHANGED_AT}' AND split_part(setting, '=', 2) > {TIME.format('backend_start')})))""",
        [list(pairs("SERVERS").values()), [*own_users(sql), *former_first_users(sql), *second_logins(sql), FIRST, "postgres", "replicator"]],
    )


def reconcile(first_password: str, password: str = "") -> str:
    """Returns the position in the WAL from which a replica has the result."""
    with session(password=password) as sql:
        check(sql)
        set_logins(sql, {FIRST: first_password})
        revoke_former_first_users(sql)
        for where, _, statements in differences(sql, password):
            where.execute(statements)
        end_sessions(sql)
        for user in set(own_users(sql)) - PASSWORDS.keys():
            for name in managed(sql):
                with session(name, password) as inside:
                    # After REASSIGN, DROP OWNED finds only privileges.
                    inside.execute(f"{grants.reassign(inside, name, user)}; DROP OWNED BY {quoted(user)}")
            drop_role(sql, user)
        for name in (name for name, stored in second_logins(sql).items() if not stored):
            drop_role(sql, name)
        return str(rows(sql, "SELECT pg_current_wal_flush_lsn()")[0][0])


def revoke_first(password: str) -> str:
    """For a change of database= alone, which runs no `configure`. Returns a position, as `reconcile` does."""
    with session(password=password) as sql:
        revoke_former_first_users(sql)
        return str(rows(sql, "SELECT pg_current_wal_flush_lsn()")[0][0])


def follow(position: str) -> None:
    """A replica has sessions of its own."""
    with session() as sql:
        if rows(sql, "SELECT WHERE pg_is_in_recovery() AND pg_last_wal_replay_lsn() < %s", [position]):
            raise NotReady("this server has not replayed the changes of the users")
        end_sessions(sql)


def drop(name: str, password: str) -> None:
    with session(password=password) as sql:
        if name in ACCESS or name == FIRST or databases(sql).get(name) is False:
            sys.exit(f"hacc: the database {name} stays: the topology declares it, or hacc has not created it")
        sql.execute(f"DROP DATABASE IF EXISTS {quoted(name)} WITH (FORCE)")
        for level in LEVELS:
            if roles(sql).get(group(name, level)):
                drop_role(sql, group(name, level))


def report(sql: cursor) -> Iterator[str]:
    """Lines for `hacc status`."""
    for text in conflicts(sql) or dict.fromkeys(text for _, text, _ in differences(sql)):
        yield f"drift {text}"
    foreign = [name for name, is_own in roles(sql).items() if not is_own]
    if names := [name for (name,) in rows(sql, "SELECT rolname FROM pg_roles WHERE rolcanlogin AND rolname = ANY(%s) ORDER BY 1", [foreign])]:
        yield f"note the topology does not declare these users: {', '.join(names)}"
    if names := sorted(databases(sql).keys() - ACCESS.keys() - {FIRST, "postgres", "template1"}):
        yield f"note the topology does not declare these databases: {', '.join(names)}"
