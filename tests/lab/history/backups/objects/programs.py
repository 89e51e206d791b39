"""The objects of each program, and how to read them back."""
import json
import re
from pathlib import Path

from ...process import require
from .server import HERE, Server, says


def covers(statements: str, manual: str, *exceptions: str) -> None:
    """Checks that each CREATE in the index of a manual is among the statements."""
    listed = set(re.findall(r"CREATE(?: [A-Z]+)+", manual))
    missing = {command for command in listed if command not in statements} - set(exceptions)
    require(len(listed) > 10 and not missing, f"of {len(listed)} commands, these are not tried: {missing}")


class PostgreSQL(Server):
    program, image, recipe = "postgresql", "lab/postgres:1.0", "postgres"
    settings, environment = "/usr/lib/postgresql/17/bin\n", ("DATABASE=postgres",)
    sabotage = r'''empty() { sed -i '/^-1\t2$/d' "$work/backup"; }'''

    def sql(self, statements: str) -> str:
        return self.text("sql", stdin=statements)

    def furnish(self, samples: list[Path]) -> None:
        statements = (HERE / "postgresql.sql").read_text()
        covers(statements, "\n".join(re.findall(r"^Command: +(.*)", self.sql(r"\h CREATE"), re.M)))
        self.sql(statements + "SELECT lo_from_bytea(7, 'large');")
        for number, sample in enumerate(samples):
            self.sql(f"CREATE DATABASE sample{number};\n\\c sample{number}\n{sample.read_text('utf-8-sig')}")

    def state(self) -> list[str]:
        text = self.text("pg_dumpall", "--no-tablespaces") + self.sql("TABLE kinds.sums")
        return [line for line in text.splitlines() if not re.match(r"\\(un)?restrict ", line)]

    def hard_cases(self, backup: bytes) -> None:
        self.sql("ALTER DATABASE template1 IS_TEMPLATE false; DROP DATABASE template1; CREATE DATABASE shut TEMPLATE frozen ALLOW_CONNECTIONS false")
        advice = self.text("gaps").split("Run: ")[1]
        says(self.restore(backup), "shut allows no connections, and stays")
        self.sql(advice)
        require(not self.text("gaps"), "the advice leaves the gap")
        says(self.sql("\\c shut\nSELECT count(*) FROM latin"), "1")
        self.sql("ALTER DATABASE frozen ALLOW_CONNECTIONS false")
        says(self.restore(backup), "refused the database frozen")
        self.sql("ALTER DATABASE frozen RENAME TO aside")
        # A row that its constraint no longer allows: all other tables still load.
        self.sql("""CREATE DATABASE bad;\n\\c bad
            CREATE FUNCTION f() RETURNS bool RETURN true; CREATE TABLE a (n int CONSTRAINT c CHECK (f())); INSERT INTO a VALUES (1);
            CREATE OR REPLACE FUNCTION f() RETURNS bool RETURN false; CREATE TABLE b AS SELECT repeat('x', 50000000) AS t""")
        bad = self.call("dump")
        says(self.trial(bad, fails=True), "rows of a in bad.public: 0 of 1 arrived")
        self.restore(bad, fails=True)
        says(self.sql("SELECT count(*) FROM kinds.orders;\n\\c bad\nSELECT length(t) FROM b"), "40\n50000000")


class MariaDB(Server):
    program, image, recipe = "mariadb", "lab/mariadb:1.0", "mariadb"
    settings, environment = "wsrep_provider=/usr/lib/galera/libgalera_smm.so", ("DATABASE=kinds",)
    sabotage = r'''mariadb() { sed '/^(2,2,4,6,/d' | command mariadb "$@"; }'''

    def sql(self, statements: str) -> str:
        return self.text("sql", stdin=statements)

    def furnish(self, samples: list[Path]) -> None:
        statements = (HERE / "mariadb.sql").read_text()
        # A UDF is a library of the image. MariaDB does not support the other two.
        manual = self.sql("SELECT name FROM mysql.help_topic WHERE name LIKE 'CREATE %'")
        covers(statements, manual, "CREATE FUNCTION UDF", "CREATE TABLESPACE", "CREATE LOGFILE GROUP")
        for text in (statements, *(sample.read_text("utf-8-sig") for sample in samples)):
            self.sql(text)

    def state(self) -> list[str]:
        text = self.text("eval", "dump_accounts; list_databases; mariadb-dump --skip-ssl --single-transaction -RE --hex-blob --skip-comments -B ${databases[@]}")
        return (text + self.sql("""USE kinds; SELECT * FROM upper; SELECT * FROM of_role; SELECT * FROM q2; SELECT * FROM early.v;
            SELECT total(id) FROM parts; SELECT 'new:', n, row_start FROM versions FOR SYSTEM_TIME ALL;
            SELECT 'new:', server_name, db FROM mysql.servers; SELECT @@global.max_allowed_packet""")).splitlines()

    def is_new(self, line: str) -> bool:
        return line.startswith("new:")

    def hard_cases(self, backup: bytes) -> None:
        self.sql("USE kinds; CREATE VIEW orphan AS SELECT * FROM aria; DROP TABLE aria; SET GLOBAL event_scheduler = ON")
        self.call("dump", fails=True)
        self.restore(self.call("salvage"))
        says(self.sql("SELECT COUNT(*), @@event_scheduler FROM kinds.upper"), "40\tON")
        self.sql("DROP USER narrow")
        says(self.restore(self.call("dump")), "definer `narrow`@`%`")
        require(not self.sql("SELECT 1 FROM mysql.user WHERE user = 'narrow'"), "the dropped definer has returned")
        self.engines()

    def engines(self) -> None:
        """A server that refuses writes to other engines gets their rows in InnoDB tables."""
        self.sql("""CREATE DATABASE engines; USE engines; CREATE TABLE a (n INT, t CHAR(9)) ENGINE MyISAM ROW_FORMAT FIXED COMMENT ' ROW_FORMAT=PAGE';
            CREATE TABLE b (n INT, t TEXT, FULLTEXT (t)) ENGINE Aria ROW_FORMAT PAGE TRANSACTIONAL 1; CREATE TABLE c (n INT, t CHAR(9), KEY USING HASH (n)) ENGINE MEMORY;
            CREATE TABLE d (n INT, t TEXT) ENGINE MyISAM PARTITION BY RANGE (n) (PARTITION low VALUES LESS THAN (5), PARTITION rest VALUES LESS THAN MAXVALUE);
            INSERT INTO a VALUES (1, 'a'); INSERT INTO b VALUES (2, '\\n) ENGINE=Aria ;'); INSERT INTO c VALUES (3, 'c'); INSERT INTO d VALUES (4, 'd')""")
        read = "USE engines; SELECT * FROM a, b, c, d; SELECT table_comment FROM information_schema.tables WHERE table_schema = 'engines' AND table_name = 'a'"
        rows, backup = self.sql(read), self.call("dump")
        for mode, engines in (("", "Aria,MEMORY,MyISAM"), ("DISALLOW_LOCAL_GTID,REPLICATE_ARIA", "Aria,InnoDB"), ("DISALLOW_LOCAL_GTID", "InnoDB")):
            self.sql(f"SET GLOBAL wsrep_mode = '{mode}'")
            require(("table `a` now has the engine InnoDB" in self.restore(backup)) == bool(mode), f"the notes with `{mode}`")
            found = self.sql("SELECT GROUP_CONCAT(DISTINCT engine ORDER BY engine) FROM information_schema.tables WHERE table_schema = 'engines'").strip()
            require((found, self.sql(read)) == (engines, rows), f"with `{mode}`, the engines are {found}, and the rows {self.sql(read)}")
        says(self.trial(backup), "table `d` now has the engine InnoDB")


class Redis(Server):
    program, image, recipe = "redis", "lab/redis:1.0", "redis"
    shell, settings, environment = "sh", "--dir /data", ("PASSWORD=trial",)
    sabotage = "replicate() { cli del list; }"

    def cli(self, commands: str) -> str:
        output = self.text("cli", stdin=commands.replace("; ", "\n") + "\n")
        require(not re.search("^(ERR|OOM)", output, re.M), output)
        return output

    def furnish(self, samples: list[Path]) -> None:
        self.cli(r'''set "\x00\xff" text; setbit bits 99 1; bitfield field set u8 0 7; pfadd count a b; rpush list a b; sadd set 1 2; zadd sorted 1.5 a
            geoadd places 1 2 a; hset hash a 1 b 2; hexpire hash 86400 fields 1 a; set lease 1 ex 86400; xadd stream 1-1 a b
            xgroup create stream group 0; xreadgroup group group reader streams stream >; select 15; set last 1
            function load "#!lua name=lab\nredis.register_function('seven', function() return 7 end)"''')

    def state(self) -> list[str]:
        return self.cli(r'''get "\x00\xff"; bitpos bits 1; bitfield field get u8 0; pfcount count; lrange list 0 -1; smembers set; zscore sorted a
            geopos places a; hgetall hash; hexpiretime hash fields 2 a b; expire lease 86400 xx; xrange stream - +; xpending stream group
            fcall seven 0; select 15; get last''').splitlines()

    def hard_cases(self, backup: bytes) -> None:
        def fill(command: str, count: int) -> None:
            self.text("eval", f"head -c {count * 750} /dev/urandom | base64 -w 1000 | awk '{{ print {command}, $0 }}' | cli")

        self.cli("flushall; config set maxmemory 16mb")
        fill('"rpush jobs"', 10_000)
        self.restore(large := self.call("dump"))
        says(self.cli("llen jobs; config get maxmemory"), "10000\nmaxmemory\n16777216")
        self.cli("flushall; config set maxmemory 4mb")
        says(self.trial(large, fails=True), "data= allows 4 MiB")
        self.cli("config set maxmemory 16mb maxmemory-policy allkeys-lru")
        self.trial(large)
        fill('"set", NR', 20_000)
        keys = int(self.cli("dbsize"))
        self.restore(self.call("dump"))
        require(0.98 * keys < int(self.cli("dbsize")) <= keys < 20_000, "the full cache has not returned")
        # Keys expire before, during and after the load.
        self.cli('''flushall; eval "for n = 1, 50000 do redis.call('set', n, n, 'px', 1 + n % 9000) end" 0''')
        self.restore(self.call("dump"))
        # So do hashes with their last field.
        self.cli('''flushall; eval "for n = 1, 50000 do redis.call('hset', n, 'a', n) redis.call('hpexpire', n, 1 + n % 9000, 'fields', 1, 'a') end" 0''')
        self.restore(self.call("dump"))


class MongoDB(Server):
    program, image, recipe = "mongodb", "lab/mongodb:1.0", "mongodb"
    environment = ("KEY=temporary",)
    sabotage = '''mongorestore() { command mongorestore "${@/--bypassDocumentValidation/--noIndexRestore}"; }'''

    def furnish(self, samples: list[Path]) -> None:
        self.text("on_primary", (HERE / "mongodb.js").read_text() + 'run({ collMod: "checked", validator: { b: 1 } });')

    def state(self) -> list[str]:
        return self.text("on_primary", """const kinds = server.getDB("kinds");
            for (const { name, type, options } of kinds.getCollectionInfos()) {
                const of = kinds.getCollection(name);
                printjson([name, options, of.find().toArray(), type === "view" || of.getIndexes()]);
            }
            printjson(kinds.runCommand({ usersInfo: "finder", showPrivileges: true }).users);""").replace(",\n", "\n").splitlines()

    def hard_cases(self, backup: bytes) -> None:
        """Documents that their TTL index deletes as soon as it exists have arrived."""
        self.text("on_primary", """admin.runCommand({ setParameter: 1, ttlMonitorEnabled: false });
            server.getDB("kinds").values.insertMany([2, 3, 4].map(int => ({ int, never: new Date(0) })));""")
        expire = "on_primary 'server.getDB(\"kinds\").values.deleteMany({ never: new Date(0) });'"
        self.restore(self.call("dump"), f'mongorestore() {{ command mongorestore "$@"; {expire}; }}')


class RabbitMQ(Server):
    program, image, recipe = "rabbitmq", "rabbitmq:4.3.6-management", "--release sid rabbitmq"
    shell, settings = "sh", "[rabbitmq_shovel,rabbitmq_federation].\n[].\n/opt/rabbitmq/plugins"
    environment = ("HOME=/var/tmp/lab/server", "RABBITMQ_NODENAME=trial@localhost")
    sabotage = 'rabbitmqctl() { [ "$2" = import_definitions ] || command rabbitmqctl "$@"; }'

    def furnish(self, samples: list[Path]) -> None:
        self.text("eval", 'cat >/tmp/all.json; rabbitmqctl import_definitions /tmp/all.json', stdin=(HERE / "rabbitmq.json").read_text())
        # Subscribers, with an exclusive and a server-named queue.
        self.text("rabbitmqctl", "eval", """[begin
            Queue = {resource, <<"/">>, queue, Name}, {new, _} = rabbit_amqqueue:declare(Queue, true, false, [], Owner, <<"lab">>),
            ok = rabbit_binding:add({binding, {resource, <<"/">>, exchange, <<"amq.fanout">>}, <<>>, Queue, []}, <<"lab">>)
            end || {Name, Owner} <- [{<<"subscriber">>, whereis(rabbit_sup)}, {<<"amq.gen-subscriber">>, none}]].""")

    def state(self) -> list[str]:
        lists = json.loads(self.text("erlang", "Json(Present())")).items()
        lines = [f"{name} {json.dumps(item, sort_keys=True)}" for name, items in lists if isinstance(items, list) for item in items]
        return [line for line in lines if "subscriber" not in line and "internal_cluster_id" not in line]

    def is_new(self, line: str) -> bool:
        # The released backup of 4.3 has the list of numbers in this parameter as a text.
        return '"inner"' in line or line.startswith('global_parameters {"name": "kinds"')

    def hard_cases(self, backup: bytes) -> None:
        """The released hacc cannot save a set of upstreams on 3.10."""
        name = ("-p", "kinds", "federation-upstream-set", "ups")
        self.text("rabbitmqctl", "set_parameter", *name, '[{"upstream": "up"}]')
        backup = self.call("dump")
        self.text("rabbitmqctl", "clear_parameter", *name)
        self.restore(backup)
        says(self.text("rabbitmqctl", "list_parameters", "-p", "kinds"), '[{"upstream":"up"}]')
        says(self.text("rabbitmqctl", "list_exchanges", "-p", "kinds", "name", "internal"), "inner\ttrue")


class OldRabbitMQ(RabbitMQ):
    image, recipe = "rabbitmq:3.10.8-management", "rabbitmq"

    def hard_cases(self, backup: bytes) -> None:
        """As with a broker down: the import skips the queues, and succeeds."""
        hint = "application:set_env(rabbit, cluster_formation, [{target_cluster_size_hint, %d}])."
        self.text("rabbitmqctl", "delete_queue", "-p", "kinds", "stream")
        self.text("rabbitmqctl", "eval", hint % 3)
        says(self.call("contents", fails=True).decode(), "start all of them")
        says(self.restore(backup, fails=True), "not arrived among the queues: kinds stream")
        self.text("rabbitmqctl", "eval", hint % 1)
        says(self.text("contents"), "user kinds")
        super().hard_cases(backup)


class Consul(Server):
    program, image, recipe = "consul", "hashicorp/consul:1.8.7", "consul"
    shell, environment = "sh", ("HACC_HTTP_PORT=8500",)
    sabotage = 'consul() { [ "$2" = restore ] || command consul "$@"; }'

    def furnish(self, samples: list[Path]) -> None:
        def send(method: str, path: str, body: object) -> str:
            return self.text("api", path, "-f", "-X", method, "-d", json.dumps(body))

        send("PUT", "kv/plain?flags=7", "größe")
        send("PUT", "catalog/register", {"Node": "other", "Address": "127.0.0.1", "Service": {"Service": "mail"}, "Check": {"Name": "up", "Status": "passing"}})
        session = json.loads(send("PUT", "session/create", {"Node": "other", "Checks": ["up"], "NodeChecks": []}))["ID"]
        send("PUT", f"kv/locked?acquire={session}", 1)
        send("POST", "query", {"Name": "near", "Service": {"Service": "mail"}})
        send("PUT", "config", {"Kind": "service-defaults", "Name": "mail", "Protocol": "http"})
        send("POST", "connect/intentions", {"SourceName": "web", "DestinationName": "mail", "SourceType": "consul", "Action": "deny"})
        send("PUT", "operator/autopilot/configuration", {"MaxTrailingLogs": 77})

    def state(self) -> list[str]:
        paths = "kv/?recurse health/service/mail session/list query config/service-defaults connect/intentions operator/autopilot/configuration"
        return [re.sub(r'Index":\d+', "", self.text("api", path, "-f")) for path in paths.split()]


PROGRAMS: dict[str, type[Server]] = {
    "postgresql": PostgreSQL, "mariadb": MariaDB, "redis": Redis, "mongodb": MongoDB, "consul": Consul, "rabbitmq": RabbitMQ, "rabbitmq-3.10": OldRabbitMQ,
}
