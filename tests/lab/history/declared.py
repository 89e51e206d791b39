"""Scenarios for what a topology declares in the `use` of a piece."""
import re
import ssl
import time
from collections.abc import Callable
from contextlib import ExitStack

from . import network, pieces, shape
from .history import History
from .process import Failure, require, wait_for
from .status import Status, summary
from .system import Login, System

ACTIONS = ("define", "write", "read")
RIGHTS = {"owner": ACTIONS, "read-write": ACTIONS[1:], "read-only": ACTIONS[2:], None: ()}
# Seconds without a confirmed write in a rolling change.
ROLLING = 20
# The access of each user, by database.
Grants = dict[str, dict[str, str]]


def starts(history: History) -> dict[str, str]:
    return {node: state["StartedAt"] for node, state in history.cluster.states(*history.nodes).items()}


def fails(action: Callable[[], object]) -> bool:
    try:
        action()
    except Exception:
        return True
    return False


def login_of(system: System, user: str, database: str = "wiki") -> Login:
    return Login(user, system.cluster.secret(f"lab-{user}"), database)


def grant(system: System, grants: Grants) -> None:
    """Edits the topology. The secret of a user is `lab-USER`."""
    cluster, lines = system.cluster, []
    for database, members in grants.items():
        for user in members:
            if f'secret "lab-{user}"' not in shape.text(cluster):
                cluster.edit("^use ", rf'secret "lab-{user}" generate=24\n\g<0>', count=1)
        entries = "".join(f'user "{user}" password="lab-{user}" access="{access}"; ' for user, access in members.items())
        lines.append(f'database "{database}" {{ {entries}}}')
    shape.declare(cluster, "users", *lines)


def check_rights(system: System, grants: Grants) -> None:
    """Each user tries everything in each database. The owner is first, and creates what the others use."""
    everyone = sorted({user for members in grants.values() for user in members})
    for database, members in grants.items():
        for user in dict.fromkeys([*members, *everyone]):
            for action in ACTIONS:
                if (action, members.get(user)) == ("define", "read-write") and system.writers_define:
                    continue
                # The first answer counts.
                [allowed] = wait_for(f"an answer for {user}", lambda: [system.may(login_of(system, user, database), action)], 30)
                require(allowed == (action in RIGHTS[members.get(user)]), f"{user} {'CAN' if allowed else 'cannot'} {action} in {database}")


def users(system: System, history: History) -> None:
    """Users are created, changed, repaired and revoked without a restart. Data go only with consent."""
    cluster, status = history.cluster, Status(history.writer)
    grants = {"wiki": {"wiki": "owner", "editor": "read-write", "report": "read-only"}, "blog": {"blog": "owner", "report": "read-only"}}

    def change(what: str, destroy: bool = False) -> None:
        history.log(what)
        grant(system, grants)
        history.change(destroy)
        check_rights(system, grants)

    before, foreign = starts(history), Login("byhand", history.new_password())
    system.create_by_hand(foreign)
    change("new users")

    system.tamper("report", "wiki")
    require(system.may(login_of(system, "report"), "write"), "the grant by hand has no effect")
    status.expect("the grant by hand", lambda report: not report["equal"] and "report" in summary(report), 60)
    cluster.apply()
    check_rights(system, grants)

    with ExitStack() as cleanup:
        revoked, kept = (system.hold_session(login, cleanup) for login in (login_of(system, "report"), login_of(system, "blog", "blog")))
        revoked()
        history.revoked += [login_of(system, "report"), login_of(system, "wiki")]
        cluster.set_secret("lab-wiki", history.new_password()[:12] + ' "$x`;#%@:/é')
        grants = {"wiki": {"wiki": "owner", "editor": "read-only"}, "blog": {"blog": "owner", "editor": "read-write"}}
        change("another password, other rights, and one user less")
        require(fails(revoked), "the session of a REVOKED user still reads")
        kept()

    history.revoked.append(login_of(system, "blog", "blog"))
    del grants["blog"]
    grant(system, grants)
    consents = cluster.diff().get("destructive_steps")
    require(consents, "hacc diff has no step that drops blog")
    change("one database less")
    require(system.has_data("blog"), "blog was dropped WITHOUT consent")
    if cluster.by_hand:
        cluster.follow(consents)
    else:
        cluster.apply(*(f"--destroy={name}" for name in {step["id"] for step in consents}))
    require(not system.has_data("blog") and system.has_data("wiki"), "the consent has not dropped exactly blog")
    require(system.accepts(system.leader(), foreign), "a user that hacc has not created is gone")
    require(starts(history) == before, "a change of users has restarted a member")
    status.recovered()


def settings(system: System, history: History) -> None:
    """Each server reports what `set` says, and its default again without the line. A bad setting stops no member."""
    cluster = history.cluster

    def write(values: dict[str, str | int | bool]) -> None:
        shape.declare(cluster, "settings", *(f'set "{name}" {shape.literal(value)}' for name, value in values.items()))

    def check(wanted: dict[str, str]) -> None:
        for server, *_ in system.members:
            found = {name: system.read_setting(server, name) for name in wanted}
            require(found == wanted, f"{server} has {found}, and not {wanted}")

    require(system.good_settings and system.bad_settings, "the adapter names no settings")
    defaults = {name: system.read_setting(system.leader(), name) for name in system.good_settings}
    good = {name: value for name, (value, _) in system.good_settings.items()}
    reported = {name: text for name, (_, text) in system.good_settings.items()}
    require(not defaults.items() & reported.items(), f"a setting has its value already: {defaults}")
    check(system.derived_settings)
    write(good)
    history.change()
    check(reported)
    before = starts(history)
    for name, value in system.bad_settings.items():
        write(good | {name: value})
        try:
            cluster.apply("--timeout=120")
        except Failure as error:
            require(name in str(error), f"the refusal does not name {name}: {error}")
        else:
            raise Failure(f"{name} = {value} is accepted")
        require(starts(history) == before and cluster.is_healthy(), f"{name} = {value} has stopped a member")
    write({})
    history.change()
    check(defaults)


def resize(system: System, history: History) -> None:
    """Two members join under writes. The cluster then survives two failures, and one after they have left."""
    size = len(system.members)
    for count, failures in ((size + 2, 2), (size, 1)):
        began = time.monotonic()
        shape.place(system, count)
        history.change(destroy=True)
        history.check_downtime(began)
        history.check_members()
        down = [node for member in history.ranked()[:failures] for node in member]
        history.kill(*down)
        history.write()
        history.heal(*down)
        history.recover()


def preferred(system: System, history: History) -> None:
    """The member on the host of `primary=` gets the role, and another one takes over when it dies."""
    cluster = history.cluster
    require(cluster.machines, "this scenario needs --lan")
    server = history.ranked()[len(system.members) - 1][0]
    shape.parameter(cluster, "primary", cluster.hosts[server])
    history.change()
    wait_for(f"{server} has the writes", lambda: system.leader() == server, 90)
    history.kill(server)
    history.write()
    history.heal(server)


def ports(system: System, history: History) -> None:
    """Every port of a running cluster gets another number."""
    require(not system.shape.ports, "leave --ports out: this scenario changes them")
    shape.move_ports(system)
    history.change()
    for server, *_ in system.members if history.cluster.machines else ():
        found = pieces.open_ports(system, server)
        require(not found.keys() & system.port_parameters.values(), f"{server} still has an old port: {found}")
        require(pieces.check_sockets(system, server) >= set(system.client_ports), f"{server} lacks a new port: {found}")


def check_stages(system: System, history: History, is_encrypted: bool) -> None:
    """After a change of TLS between the members: they have not stopped together, and their traffic shows it."""
    cluster = history.cluster
    history.check_downtime(history.faults[-1].began, ROLLING)
    require(not re.search(r"down\s+together", (cluster.folder / "hacc-apply.log").read_text()), "the members have stopped together")
    for node in history.nodes:
        peers = {cluster.addresses[peer] for peer in history.nodes if peer != node}
        found = network.payloads(cluster.namespace(node), peers, system.port(system.staged_port_of(node)), 4)
        # A long record has further segments.
        records = sum(bool(re.match(b"[\x14-\x17]\x03[\x01\x03]", payload)) for payload in found)
        history.log(f"{node}: {records} of {len(found)} segments from other members begin a record of TLS")
        require(found and (records > 0.9 * len(found) if is_encrypted else not records), f"{node} has the wrong traffic")
    if is_encrypted:
        system.refuse_uncertified()


def stages(system: System, history: History) -> None:
    """The members get and lose TLS with hacc's certificate; on several hosts they begin with it. Then they get it with the lab's."""
    for is_encrypted in (False,) if history.cluster.machines else (True, False):
        shape.parameter(history.cluster, "inter-node-tls", is_encrypted)
        history.change()
        check_stages(system, history, is_encrypted)
    # The writer moves first.
    shape.certify(system)
    shape.declare(history.cluster, "tls", shape.TLS.replace("#true", "#false"), *system.while_clients_move)
    history.change()
    shape.encrypt(system)
    history.change()
    check_stages(system, history, True)


def tls(system: System, history: History) -> None:
    """A running cluster gets TLS, unless it has it, and then a renewed certificate."""
    if system.staged_port and not system.shape.tls and not history.cluster.by_hand:
        stages(system, history)
    for edit in (shape.certify,) if system.shape.tls else (shape.encrypt, shape.certify):
        edit(system)
        history.change()
        first = (system.certificates / "db.pem").read_text().partition(ssl.PEM_FOOTER)
        wanted = ssl.PEM_cert_to_DER_cert("".join(first[:2]))
        for server in system.certified_nodes():
            wait_for(f"{server} shows the new certificate", lambda: system.served_certificate(server) == wanted, 30)


def stranger(system: System, history: History) -> None:
    """A machine on the network of the cluster that is no member can neither join nor replicate."""
    shape.certify(system, "stranger", "other-ca")
    system.refuse_stranger()
    history.check_members()


SCENARIOS = (users, settings, resize, preferred, ports, tls, stranger)
