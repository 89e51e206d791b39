"""The scenarios of MongoDB."""
import re
import ssl
import time

from .. import declared, shape
from ..history import History
from ..process import Failure, require, run, wait_for
from ..status import Status
from ..system import Login
from .mongodb_client import IMAGE, INTERNAL, ReplicaSet


class MongoDB(ReplicaSet):
    name = "mongodb"

    def certified_nodes(self) -> list[str]:
        return [*self.servers, *self.witness]

    def served_certificate(self, node: str) -> bytes:
        if node not in self.witness:
            return super().served_certificate(node)
        return ssl.PEM_cert_to_DER_cert(ssl.get_server_certificate((self.cluster.addresses[node], self.port(27020)), timeout=10))

    def require_refusal(self, because: str, destroy: bool = False) -> None:
        try:
            self.cluster.change(destroy)
        except Failure as error:
            return require(because in " ".join(str(error).split()), f"the change fails for another reason: {error}")
        raise Failure(f"the change is not refused with `{because}`")

    def scenario_new_kernel(self, history: History) -> None:
        """The image has the official one's GLIBC_TUNABLES. Its `uname` reports Linux 6.19, so that an older host tests this too."""
        image = "lab/mongodb:new-kernel"
        uname = r"printf '#!/bin/sh\necho 6.19.0-1-generic\n' >/usr/local/bin/uname && chmod +x /usr/local/bin/uname"
        recipe = f"FROM {IMAGE}\nENV GLIBC_TUNABLES=glibc.pthread.rseq=0\nRUN {uname}"
        run("docker", "build", "-t", image, "-", stdin=recipe)
        self.cluster.edit(r"lab/mongodb:[\w.]+", image)
        history.change(consents=("--irreversible",))
        for server in self.servers:
            with self.connect(self.login, server) as client:
                require(not client.admin.command("serverStatus")["tcmalloc"]["usingPerCPUCaches"], f"{server} uses per-CPU caches")

    def scenario_empty_voter(self, history: History) -> None:
        """The emptied first server and one that lacks writes are a majority, while the only server with those writes is down."""
        history.kill("docs3")
        history.write(100)
        history.kill("docs1", "docs2")
        history.wipe("docs1")
        history.heal("docs1", "docs3")
        # Time for several elections.
        history.writer.advances(75)
        history.heal("docs2")

    def scenario_two_disks(self, history: History) -> None:
        """Two emptied servers create no second replica set, and join after the command in their logs."""
        history.kill("docs2")
        history.write()
        history.wipe("docs1", "docs2")
        history.heal("docs1", "docs2")
        require(not history.writer.advances(45), "the emptied servers did not wait")
        require(len(self.cluster.unhealthy()) == 3, "a server is healthy without a primary")
        began = time.monotonic()
        history.stop("docs2")
        require(time.monotonic() - began < 30, "a waiting server does not stop promptly")
        history.heal("docs2")
        commands = wait_for("docs1 asks for an operator", lambda: re.findall(r"docker compose exec .*", self.cluster.logs("docs1")), 60)
        self.cluster.shell(self.cluster.hosts["docs1"], commands[-1])

    def scenario_interrupted_first_start(self, history: History) -> None:
        """The first server dies after it has created the replica set, and another one becomes the first primary."""
        history.wipe(*self.servers)
        history.writer.confirmed.clear()
        history.heal(*self.servers)
        wait_for("the others have joined", lambda: all(self.hello(server)["secondary"] for server in self.servers[1:]))
        history.kill("docs1")
        history.write()
        history.heal("docs1")

    def scenario_secrets(self, history: History) -> None:
        """A key that mongod refuses stops no server. The old password and key stay revoked after a full stop."""
        old, key = Login(INTERNAL, self.cluster.secret("docs-key")), "+/=".rjust(64, "k")
        require(self.accepts(self.leader(), old), "the key is refused before its change")
        self.cluster.set_secret("docs-key", key)
        history.revoked.append(old)
        history.password()
        history.kill_all()
        history.heal(*history.nodes)
        history.recover()
        self.verify()
        self.cluster.set_secret("docs-key", "!" * 64)
        self.require_refusal("6 to 1024 characters")
        self.cluster.set_secret("docs-key", key)
        if self.cluster.by_hand:
            return self.cluster.build()
        # The hosts have recorded the refused key, so the way back needs consent.
        try:
            self.cluster.apply()
        except Failure as error:
            self.cluster.apply("--revert", *re.findall(r"--revert\s+(\d+)", str(error)))

    def scenario_silent_primary(self, history: History) -> None:
        """Three times, the host of the primary stops answering."""
        for _ in range(3):
            server, began = history.ranked()[0][0], time.monotonic()
            history.disconnect(server)
            history.check_downtime(began)
            history.heal(server)
            history.recover()

    def scenario_stored_settings(self, history: History) -> None:
        """The size of the oplog and the format of the data change without a restart."""
        before = declared.starts(history)
        for size, series in ((1000, "7.0"), (1200, "8.0")):
            wanted: dict[str, str | int] = {"replication.oplogSizeMB": size, "featureCompatibilityVersion": series}
            shape.declare(self.cluster, "stored", *(f'set "{name}" {shape.literal(value)}' for name, value in wanted.items()))
            history.change()
            for server in self.servers:
                require(all(self.read_setting(server, name) == str(value) for name, value in wanted.items()), f"{server} lacks {wanted}")
            Status(history.writer).expect("the format", lambda report: ("to end the upgrade" in str(report)) == (series == "7.0"))
        require(declared.starts(history) == before, "a server has restarted")

    def scenario_made_by_hand(self, history: History) -> None:
        """A user and a database exist before the topology declares them. hacc neither changes the one nor drops the other."""
        old = Login("older", history.new_password())
        self.create_by_hand(old)
        with self.connect(self.login) as client:
            client.older.pages.insert_one({})
        declared.grant(self, grants := {"older": {"older": "owner"}})
        self.require_refusal("was not created by hacc")
        require(self.accepts(self.leader(), old), "the user has another password")
        self.command("updateUser", old.user, customData={"hacc": True})
        self.cluster.apply()
        declared.check_rights(self, grants)
        declared.grant(self, {})
        self.require_refusal("Drop it yourself", destroy=True)
        require(self.has_data("older"), "the database is gone")
        with self.connect(self.login) as client:
            client.drop_database("older")
        self.cluster.apply("--destroy=dataset/docs/older")

    def scenario_client_certificates(self, history: History) -> None:
        """First only clients can use TLS, without an authority. Then all need TLS 1.3 and a certificate."""
        require(not self.shape.tls, "leave --tls out")
        shape.certify(self)
        shape.declare(self.cluster, "tls", 'tls inter-node=#false { certificate file="certs/db.both"; }')
        history.change()
        self.shape.tls = True
        history.check_logins()
        shape.declare(self.cluster, "tls", shape.TLS.replace("tls ", 'tls verify="required" minimum="1.3" '))
        history.change()
        with self.connect(None, self.leader(), tlsCertificateKeyFile=None) as client:
            require(declared.fails(lambda: client.admin.command("hello")), "a client needs no certificate")
        address = f"{self.cluster.addresses[self.leader()]}:{self.port(27017)}"
        for version, code in (("-tls1_3", 0), ("-tls1_2", 1)):
            run("timeout", "20", "openssl", "s_client", "-connect", address, "-cert", self.certificates / "db.both", version, codes=(code,))

    def scenario_other_name(self, history: History) -> None:
        """A backup with declared users is restored into one server of another name and port, with other users. Run it last."""
        cluster, grants = self.cluster, {"saved": {"saver": "owner", "gone": "read-only"}}
        declared.grant(self, grants)
        history.change()
        declared.check_rights(self, grants)
        values = {write.value for write in history.writer.confirmed} - history.excused
        cluster.operate("backup", "first", "--verify")
        lines = ('on "a"', 'database "saved" { user "saver" password="copy-saver" access="read-only"; }', shape.TLS * self.shape.tls)
        use = re.findall(r'^use "[^"]*"', shape.text(cluster), re.M)[0] + f' name="copy" network="lan" image="{IMAGE}" members=1 port=28000'
        cluster.edit(r"\Z", "\n".join(('secret "copy-saver" generate=24', use + " {", *lines, "}\n")))
        cluster.apply()
        cluster.operate("restore", "first", "--only", "docs", "--into", "copy", "--yes")
        with self.connect(Login("admin", cluster.secret("copy-password")), "copy1", port=28000) as client:
            require(values <= {document["_id"] for document in client.lab.history.find()}, "the copy lacks writes")
            require(not client.admin.command("usersInfo", "gone")["users"], "the copy has a user that it does not declare")
        with self.connect(Login("saver", cluster.secret("copy-saver")), "copy1", port=28000) as client:
            require(client.saved.pages.find_one() and declared.fails(lambda: client.saved.pages.insert_one({})), "saver has other rights")
