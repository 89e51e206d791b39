"""What was revoked since a backup stays revoked, and a new cluster still gets all of it."""
import json
import re
from collections.abc import Callable
from typing import Any

from ...process import require, wait_for
from .programs import Consul, MariaDB, MongoDB, PostgreSQL, RabbitMQ
from .server import Server, says

SECRET = "00000000-1111-2222-3333-444444444444"


def same(found: object, expected: object) -> None:
    require(found == expected, f"the rights are\n{found}\nand not\n{expected}")


def restore(server: Server, backup: bytes, *notes: str) -> str:
    said = server.restore(backup, old_logins=False)
    for note in notes:
        says(said, note)
    return said


def postgresql() -> None:
    def rights(server: PostgreSQL) -> list[str]:
        lines = server.text("pg_dumpall", "--globals-only", "--no-role-passwords").splitlines()
        return sorted(line for line in lines if not line.startswith(("\\", "--")) and line and "gone" not in line)

    declared = "CREATE ROLE app LOGIN; COMMENT ON ROLE app IS 'Managed by hacc';"
    odd = '"a TO b"'
    with PostgreSQL() as server:
        server.sql(f"""{declared} ALTER ROLE app CREATEDB; CREATE ROLE staff ROLE app; CREATE ROLE {odd} IN ROLE staff;
            CREATE USER boss SUPERUSER PASSWORD 'made-up' CONNECTION LIMIT 30; GRANT staff TO boss WITH ADMIN OPTION;
            CREATE USER gone PASSWORD 'made-up'; GRANT staff TO gone GRANTED BY boss; CREATE ROLE gone_group ROLE app;
            CREATE USER steady PASSWORD 'made-up' IN ROLE staff; ALTER ROLE boss SET app.key = 'hidden';
            GRANT SET ON PARAMETER log_statement TO app, PUBLIC; GRANT SET ON PARAMETER work_mem TO boss WITH GRANT OPTION;
            SET ROLE boss; CREATE FOREIGN DATA WRAPPER w; RESET ROLE; CREATE TABLE t AS SELECT 1; GRANT SELECT ON t TO steady""")
        granted, backup = rights(server), server.call("dump")
        server.sql(f"""DROP ROLE gone, gone_group; DROP OWNED BY boss; REVOKE staff FROM app, boss, {odd}; ALTER ROLE app NOCREATEDB;
            ALTER ROLE boss NOSUPERUSER NOLOGIN CONNECTION LIMIT 3; ALTER ROLE boss RESET ALL; REVOKE SET ON PARAMETER log_statement FROM app, PUBLIC""")
        narrowed = rights(server)
        # The second time, the cluster has lost its data, but is not new.
        for loss in ("", "DROP TABLE t"):
            server.sql(loss)
            said = restore(server, backup, "SUPERUSER LOGIN CONNECTION LIMIT 30", f"GRANT staff TO {odd}", "the setting", "user gone cannot log in" * (not loss))
            same(rights(server), narrowed)
            require("steady" not in said and "hidden" not in said, f"a note says too much: {said}")
        same(server.sql("SELECT pg_has_role('app', 'gone_group', 'member'), pg_has_role('gone', 'staff', 'member'), has_table_privilege('steady', 't', 'select')"), "f|t|t\n")
        server.restore(backup)
        same(rights(server), granted)
    with PostgreSQL() as server:
        server.sql(declared)
        restore(server, backup)
        same(rights(server), granted)
    postgresql_objects()
    postgresql_guards()


def postgresql_objects() -> None:
    def rights(server: PostgreSQL) -> list[str]:
        lines = server.text("pg_dumpall").splitlines()
        return sorted(line for line in lines if re.match("GRANT |REVOKE |ALTER DEFAULT |ALTER .* OWNER TO ", line) and "dropped" not in line)

    odd = '"it\'s $(x)"'
    setup = f"""CREATE ROLE app; CREATE ROLE boss; CREATE ROLE deputy; CREATE ROLE former; CREATE ROLE steady; CREATE ROLE gone;
        CREATE DATABASE {odd} OWNER former; GRANT CREATE ON DATABASE {odd} TO app; CREATE TABLE here (); GRANT SELECT ON here TO app;
        \\c {odd}
        CREATE SCHEMA s AUTHORIZATION former; GRANT ALL ON SCHEMA s TO app, boss, deputy; CREATE TABLE s."t ä" (id serial, pay int, name text);
        GRANT SELECT, UPDATE ON s."t ä" TO app, gone, PUBLIC; GRANT SELECT (pay, name) ON s."t ä" TO steady; GRANT USAGE ON SEQUENCE s."t ä_id_seq" TO app;
        GRANT INSERT, DELETE ON s."t ä" TO boss WITH GRANT OPTION; SET ROLE boss; GRANT DELETE ON s."t ä" TO deputy WITH GRANT OPTION;
        SET ROLE deputy; GRANT DELETE ON s."t ä" TO app; SET ROLE former;
        CREATE TABLE s.owned (id int GENERATED ALWAYS AS IDENTITY); CREATE VIEW s.v AS SELECT 1; CREATE FUNCTION s.f(int) RETURNS int RETURN 1;
        CREATE PROCEDURE s.p() BEGIN ATOMIC END; CREATE DOMAIN s.d AS int; CREATE TYPE s.pair AS (a int); SELECT lo_create(7); RESET ROLE;
        GRANT SELECT ON LARGE OBJECT 7 TO app; GRANT EXECUTE ON FUNCTION pg_read_file(text) TO app;
        CREATE FOREIGN DATA WRAPPER w; CREATE SERVER far FOREIGN DATA WRAPPER w; ALTER SERVER far OWNER TO former;
        GRANT USAGE ON FOREIGN DATA WRAPPER w TO app; GRANT USAGE ON FOREIGN SERVER far TO app;
        ALTER DEFAULT PRIVILEGES FOR ROLE boss GRANT SELECT ON TABLES TO app, steady; ALTER DEFAULT PRIVILEGES IN SCHEMA s GRANT USAGE ON SEQUENCES TO app;
        SET ROLE former; CREATE OPERATOR s.=== (FUNCTION = int4eq, LEFTARG = int, RIGHTARG = int); CREATE COLLATION s.c FROM "C";
        CREATE TEXT SEARCH DICTIONARY s.words (TEMPLATE = simple); CREATE TEXT SEARCH CONFIGURATION s.search (PARSER = default); CREATE PUBLICATION news;
        RESET ROLE; CREATE STATISTICS s.pairs ON pay, name FROM s."t ä"; ALTER STATISTICS s.pairs OWNER TO former;
        CREATE OPERATOR FAMILY s.family USING btree; ALTER OPERATOR FAMILY s.family USING btree OWNER TO former;
        CREATE TABLE dropped (); GRANT SELECT ON dropped TO steady;
        CREATE FUNCTION forbid() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'forbidden'; END $$;
        CREATE EVENT TRIGGER guard ON ddl_command_start WHEN TAG IN ('REVOKE') EXECUTE FUNCTION forbid();"""
    with PostgreSQL() as server:
        server.sql(setup)
        granted, backup = rights(server), server.call("dump")
        require("the role" not in restore(server, backup), "a note without a change")
        same(rights(server), granted)
        server.sql(f"""REVOKE SELECT ON here FROM app;\n\\c {odd}
            DROP EVENT TRIGGER guard; DROP TABLE dropped; REVOKE GRANT OPTION FOR INSERT ON s."t ä" FROM boss;
            SET ROLE boss; REVOKE DELETE ON s."t ä" FROM deputy CASCADE; RESET ROLE; DROP OWNED BY app, gone; DROP ROLE gone; REASSIGN OWNED BY former TO deputy;
            REVOKE UPDATE ON s."t ä" FROM PUBLIC; REVOKE SELECT (pay) ON s."t ä" FROM steady; REVOKE ALL ON ROUTINE s.f, s.p FROM PUBLIC;
            REVOKE ALL ON TYPE s.d, s.pair FROM PUBLIC; REVOKE ALL ON LANGUAGE plpgsql FROM PUBLIC; REVOKE CONNECT ON DATABASE {odd} FROM PUBLIC;
            ALTER DEFAULT PRIVILEGES FOR ROLE boss REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC""")
        narrowed = [line for line in rights(server) if "EVENT TRIGGER" not in line]
        restore(server, backup, "role app keeps", "role former keeps", "role PUBLIC keeps", 'GRANT SELECT (pay) ON TABLE s."t ä"')
        same([line for line in rights(server) if "EVENT TRIGGER" not in line], narrowed)
        same(server.sql(f"\\c {odd}\nSELECT has_table_privilege('steady', 'dropped', 'select')"), "t\n")
        server.restore(backup)
        same(rights(server), granted)
    with PostgreSQL() as server:
        restore(server, backup)
        same(rights(server), granted)


def postgresql_guards() -> None:
    def seen(server: PostgreSQL) -> list[str]:
        rows = "".join(f"SELECT '{name}', count(*) FROM {name};" for name in ("narrow", "opened", "newly", "unfit", "steady"))
        return server.sql(f"\\c shop\nSELECT usename, umoptions FROM pg_user_mappings ORDER BY 1; SET ROLE app; {rows}").split()

    tables = "".join(f"CREATE TABLE {name} AS SELECT generate_series(1, 9) AS id; GRANT SELECT ON {name} TO app;" for name in ("narrow", "opened", "newly", "unfit", "steady"))
    guarded = "".join(f"ALTER TABLE {name} ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON {name} USING (id < 7);" for name in ("narrow", "opened", "unfit", "steady"))
    with PostgreSQL() as server:
        server.sql(f"""CREATE USER app; CREATE ROLE "b c"; CREATE DATABASE shop CONNECTION LIMIT 9; CREATE DATABASE other;\n\\c shop
            {tables} {guarded} CREATE POLICY wide ON narrow TO app, "b c" USING (true); CREATE POLICY odd ON narrow AS RESTRICTIVE USING (id % 2 = 1);
            CREATE FOREIGN DATA WRAPPER w; CREATE SERVER far FOREIGN DATA WRAPPER w OPTIONS (host 'old'); CREATE USER MAPPING FOR PUBLIC SERVER far;
            CREATE USER MAPPING FOR app SERVER far OPTIONS (password 'former')""")
        granted, backup = seen(server), server.call("dump")
        server.sql("""\\c shop
            DROP POLICY wide ON narrow; DROP POLICY odd ON narrow; ALTER POLICY few ON narrow USING (id < 4 AND 'a\n''b' != '');
            ALTER TABLE opened DISABLE ROW LEVEL SECURITY; ALTER TABLE newly ENABLE ROW LEVEL SECURITY; CREATE POLICY one ON newly FOR SELECT USING (id = 1);
            ALTER TABLE unfit ADD later int; CREATE POLICY later ON unfit AS RESTRICTIVE USING (later = 1);
            ALTER SERVER far OPTIONS (SET host 'new'); DROP USER MAPPING FOR PUBLIC SERVER far; ALTER USER MAPPING FOR app SERVER far OPTIONS (SET password 'it''s-new')""")
        # While the saved rights are in place, only superusers connect.
        watch = 'keep_revoked() { ! psql -U app -d shop -c "" 2>"$work/refusal" && grep -q "too many connections" "$work/refusal"; }'
        said = server.restore(backup, watch, old_logins=False)
        for note in ("public.narrow in shop keeps its present policies", "public.unfit in shop is closed", "server far in shop keeps its present options and user mappings"):
            says(said, note)
        require("steady" not in said and "s-new" not in said, f"a note says too much: {said}")
        same(seen(server), ["app|{password=it's-new}", "narrow|2", "opened|6", "newly|1", "unfit|0", "steady|6"])
        same(server.sql("\\c shop\nSELECT srvoptions FROM pg_foreign_server").split()[-1:], ["{host=new}"])
        same(server.sql("SELECT datconnlimit FROM pg_database WHERE datname IN ('shop', 'other') ORDER BY datname").split(), ["-1", "9"])
        server.restore(backup)
        same(seen(server), granted)


def mariadb() -> None:
    def rights(server: MariaDB) -> list[str]:
        return sorted(line for line in server.text("dump_accounts").replace(" ACCOUNT LOCK", "").splitlines() if "gone" not in line and "steady" not in line)

    declared = "CREATE USER kinds; CREATE DATABASE kinds;"
    odd = "`a TO ``b`@localhost"
    with MariaDB() as server:
        server.sql(f"""{declared} USE kinds; CREATE TABLE `t TO x` (id INT PRIMARY KEY); CREATE ROLE staff; CREATE USER boss, gone, steady, {odd};
            CREATE FUNCTION f() RETURNS INT DETERMINISTIC RETURN 7; GRANT EXECUTE ON FUNCTION f TO steady; GRANT SELECT ON `t TO x` TO steady, gone, {odd};
            GRANT PROCESS ON *.* TO kinds; GRANT ALL ON *.* TO boss WITH GRANT OPTION; GRANT SELECT ON kinds.* TO staff, PUBLIC;
            GRANT staff TO boss; SET DEFAULT ROLE staff FOR boss; GRANT PROXY ON steady TO boss; CREATE ROLE gone_role; GRANT gone_role TO boss;
            CREATE DEFINER = boss PROCEDURE p() SELECT 1; CREATE DEFINER = boss VIEW v AS SELECT * FROM `t TO x`""")
        granted, steady, backup = rights(server), server.sql("SHOW GRANTS FOR steady"), server.call("dump")
        server.sql(f"""DROP USER gone; DROP ROLE gone_role; SET DEFAULT ROLE NONE FOR boss; REVOKE PROXY ON steady FROM boss;
            REVOKE ALL, GRANT OPTION FROM kinds, boss, {odd}; REVOKE SELECT ON kinds.* FROM staff, PUBLIC""")
        narrowed, boss = rights(server), server.sql("SHOW GRANTS FOR boss")
        # The second time, the cluster has lost its data, but is not new.
        for loss in ("", "DROP DATABASE kinds"):
            server.sql(loss)
            said = restore(server, backup, "GRANT PROCESS ON *.* TO `kinds`", "account PUBLIC keeps", "'gone'@'%' cannot log in" * (not loss))
            same((rights(server), server.sql("SHOW GRANTS FOR boss"), server.sql("SHOW GRANTS FOR steady")), (narrowed, boss, steady))
            require("account `steady`" not in said, f"a note says too much: {said}")
        says(server.sql("SHOW GRANTS FOR gone"), "GRANT SELECT ON")
        server.restore(backup)
        same(rights(server), granted)
    with MariaDB() as server:
        server.sql(declared)
        restore(server, backup)
        same(rights(server), granted)


def mongodb() -> None:
    rights = 'printjson(admin.runCommand({ usersInfo: "boss", showPrivileges: true }).users[0].inheritedPrivileges.length);'
    with MongoDB() as server:
        # The last write is in the oplog of the backup.
        server.text("on_primary", """admin.runCommand({ createUser: "gone", pwd: "made-up", roles: [] });
            admin.runCommand({ createUser: "steady", pwd: "made-up", roles: [] }); admin.runCommand({ createRole: "staff", privileges: [], roles: ["root"] });
            admin.runCommand({ createUser: "boss", pwd: "made-up", roles: ["staff", "root"] });""")
        backup = server.call("dump")
        server.text("on_primary", """admin.runCommand({ updateRole: "staff", roles: [] }); admin.runCommand({ dropUser: "gone" });
            admin.runCommand({ updateUser: "boss", pwd: "newer", roles: ["staff"] });""")
        said = restore(server, backup, '"admin.gone" cannot log in')
        require("steady" not in said, f"a note says too much: {said}")
        same(server.text("on_primary", rights), "0\n")
        server.text("on_primary", 'server.getDB("local").logout(); if (!admin.auth("boss", "newer")) quit(1);')


def rabbitmq() -> None:
    with RabbitMQ() as server:
        server.furnish([])
        backup = server.call("dump")
        server.text("eval", "rabbitmqctl clear_permissions -p kinds kinds; rabbitmqctl set_user_tags kinds")
        narrowed = server.state()
        require("topic_permissions" not in restore(server, backup, "its permissions in kinds"), "a note says too much")
        same(sorted(server.state()), sorted(narrowed))


class GuardedConsul(Consul):
    def script(self, commit: str = "") -> str:
        return super().script(commit) + f"""
            temporary() {{
                mkdir -p "${{token%/*}}" && echo {SECRET} >"$token"
                consul agent -dev -node trial -hcl 'acl {{ enabled = true, default_policy = "deny", tokens {{ master = "{SECRET}" }} }}' &
            }}
            answers() {{ api acl/token/self -f; }}
            renew_tokens() {{ until answers; do sleep 1; done; }}
            """

    def acl(self, path: str, method: str = "GET", **body: object) -> Any:
        return json.loads(self.text("api", f"acl/{path}", "-f", "-X", "PUT" if body else method, "-d", json.dumps(body)))

    def rights(self) -> dict[str, object]:
        """By the secret of each token: the rules that it has, also through its roles."""
        found: dict[str, object] = {}
        for token in (self.acl(f"token/{of['AccessorID']}") for of in self.acl("tokens")):
            holders = [token, *(self.acl(f"role/{role['ID']}") for role in token.get("Roles") or ())]
            found[token["SecretID"]] = sorted(self.acl(f"policy/{of['ID']}")["Rules"] for holder in holders for of in holder.get("Policies") or ())
        # A snapshot of Consul 1.8.7 has only the first auth method.
        return found | {"methods": [of["Name"] for of in self.acl("auth-methods")][:1], "rules": [of["BindName"] for of in self.acl("binding-rules")]}


def consul() -> None:
    def links(*names: str) -> list[dict[str, str]]:
        return [{"Name": name} for name in names]

    anonymous, rules = "token/00000000-0000-0000-0000-000000000002", 'key_prefix "" { policy = "%s" }'
    with GuardedConsul() as server:
        key = server.text("eval", "consul tls ca create >/dev/null; cat consul-agent-ca.pem")
        narrow, wide = (server.acl("policy", Name=name, Rules=rules % "write")["ID"] for name in ("narrow", "wide"))
        role = server.acl("role", Name="staff", Policies=links("narrow", "wide"))["ID"]
        gone, boss, rotated, _ = (server.acl("token", Policies=links("wide"), Roles=links("staff"))["AccessorID"] for _ in range(4))
        server.acl(anonymous, Policies=links("wide"))
        for name in ("gone", "stays"):
            server.acl("auth-method", Name=name, Type="kubernetes", Config={"Host": "https://127.0.0.1:1", "CACert": key, "ServiceAccountJWT": "eyJhbGciOiJSUzI1NiJ9.e30.c2ln"})
            rule = server.acl("binding-rule", AuthMethod=name, BindType="role", BindName="staff")["ID"]
        granted, backup = server.rights(), server.call("dump")
        for path in (f"token/{gone}", f"token/{rotated}", f"policy/{wide}", "auth-method/gone", f"binding-rule/{rule}"):
            server.acl(path, "DELETE")
        server.acl(f"policy/{narrow}", Name="narrow", Rules=rules % "read")
        server.acl("policy", Name="newer", Rules=rules % "deny")
        server.acl(f"token/{boss}", Policies=links("newer"))
        server.acl("token", Description="newer", Roles=links("staff"))
        server.acl("binding-rule", AuthMethod="stays", BindType="service", BindName="web")
        narrowed = server.rights()
        # Consul cannot change the secret of a token.
        server.acl("token", AccessorID=rotated)
        restore(server, backup, f"token {gone} is left out", "policy narrow keeps", "role staff keeps", f"token {rotated} is lost")
        same(server.rights(), narrowed)
        server.restore(backup)
        same(server.rights(), granted)
    with GuardedConsul() as server:
        empty = wait_for("the anonymous token exists", lambda: "anonymous" in (found := server.rights()) and found)
        restore(server, backup)
        same((server.rights(), len(server.acl(f"role/{role}")["Policies"])), (empty, 2))
    intentions()
    intentions_as_entries()


def intentions() -> None:
    def write(server: GuardedConsul, **actions: str) -> None:
        for source, action in actions.items():
            server.text("consul", "intention", *(("create", "-replace", f"-{action}") if action else ("delete",)), source, "mail")

    def read(server: GuardedConsul) -> dict[str, str]:
        return {of["SourceName"]: of["Action"] for of in json.loads(server.text("api", "connect/intentions", "-f"))}

    saved = {"gone": "allow", "turned": "allow", "steady": "allow", "barred": "deny"}
    with GuardedConsul() as server:
        write(server, **saved)
        backup = server.call("dump")
        write(server, gone="", turned="deny", newer="deny")
        narrowed = read(server)
        require("steady" not in restore(server, backup, "intentions from gone to mail", "from turned to mail"), "a note says too much")
        same(read(server), narrowed)
        # Without intentions and data, it is still not a new cluster.
        write(server, **dict.fromkeys(narrowed, ""))
        restore(server, backup)
        same(read(server), {"barred": "deny"})
        server.restore(backup)
        same(read(server), saved)
    with GuardedConsul() as server:
        restore(server, backup)
        same(read(server), saved)


def intentions_as_entries() -> None:
    """The lab has no Consul from 1.9 on. These answers follow the source of 2.0.3, which takes no `Legacy` fields."""
    def entry(name: str, *sources: dict[str, object], **more: object) -> dict[str, object]:
        return {"Kind": "service-intentions", "Name": name, "Sources": list(sources), **more}

    allow, deny = ({"Name": action, "Action": action} for action in ("allow", "deny"))
    allow_old, for_http = allow | {"LegacyID": SECRET, "LegacyMeta": {}}, {"Name": "allow", "Permissions": [{"Action": "allow", "HTTP": {"PathExact": "/"}}]}
    before = [entry("steady", allow, ModifyIndex=9), entry("narrow", allow_old, Hash=7), entry("newer", deny), entry("http", for_http)]
    saved = [entry("steady", allow, ModifyIndex=5), entry("narrow", allow, allow | {"Name": "gone"}), entry("*", allow), entry("mixed", allow, deny)]
    script = """cat >/tmp/states; echo 0 >/tmp/reads
        api() {
            case $1/${4-} in
            connect/intentions/) echo $(($(cat /tmp/reads) + 1)) >/tmp/reads; jq ".[$(cat /tmp/reads) - 1] | [.[].Sources[]]" /tmp/states >"$3" ;;
            # At the second read, Consul is still moving the intentions of an old snapshot.
            config/service-intentions/) jq ".[$(cat /tmp/reads) - 1] | if $(cat /tmp/reads) == 2 then [] else . end" /tmp/states >"$3" ;;
            config/PUT) ! grep -q 'Legacy\\|Permissions' "${6#@}" && jq -c . "${6#@}" >&4 ;;
            *) echo "\\"$4 $1\\"" >&4 ;;
            esac
        }
        read_intentions >"$work/intentions-before"; keep_intentions 4>&1 3>/dev/null"""
    with Consul() as server:
        sent = [json.loads(line) for line in server.text("eval", script, stdin=json.dumps([before, saved, saved])).splitlines()]
    same(sent, ["DELETE config/service-intentions/%2A", entry("http", allow | {"Action": "deny"}), entry("mixed", deny), entry("narrow", allow), entry("newer", deny)])


# A backup of Redis has no users.
RIGHTS: dict[str, Callable[[], None]] = {check.__name__: check for check in (postgresql, mariadb, mongodb, rabbitmq, consul)}
