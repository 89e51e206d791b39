"""Edits the `use` of a piece: its members, witness, ports, TLS, and any other line."""
import json
import re

from .cluster import Cluster
from .process import run
from .system import System

# In the order of the members. `on_lan` gives d and e to the balancers.
HOSTS, WITNESS = "abcfghij", "c"
TLS = 'tls inter-node=#true names="db" { certificate file="certs/db.pem"; key file="certs/db.key"; authority file="certs/ca.pem"; }'


def text(cluster: Cluster) -> str:
    return (cluster.folder / "topo.kdl").read_text()


def literal(value: str | int | float | bool) -> str:
    return ("#" if isinstance(value, bool) else "") + json.dumps(value, ensure_ascii=False)


def parameter(cluster: Cluster, name: str, value: str | int | bool | None) -> None:
    """Sets a property; None removes it."""
    if re.search(old := rf'^(use .*) {name}=("[^"]*"|\S+)', text(cluster), re.M):
        cluster.edit(old, r"\1", count=1)
    if value is not None:
        cluster.edit(r'^use "[^"]*"', rf"\g<0> {name}=" + literal(value).replace("\\", "\\\\"), count=1)


def declare(cluster: Cluster, key: str, *lines: str) -> None:
    """Replaces the lines between the braces that an earlier call with this key has added."""
    if re.search(old := rf"^.* // {key}\n", text(cluster), re.M):
        cluster.edit(old, "")
    if not re.search(r"^use .*\{$", text(cluster), re.M):
        cluster.edit("^use .*", r"\g<0> {\n}", count=1)
    cluster.edit(r"^use .*\n", r"\g<0>" + "".join(f"    {line} // {key}\n" for line in lines).replace("\\", "\\\\"), count=1)


def place(system: System, size: int) -> None:
    """So many members with data. A running cluster gets the machines for them."""
    cluster = system.cluster
    system.members = tuple(system.member(number) for number in range(1, size + 1))
    if 'host "vm"' in text(cluster):
        return parameter(cluster, "members", size)
    for number, host in enumerate(HOSTS[: size + system.shape.witness], 41):
        if f'host "{host}"' not in text(cluster):
            address, ssh = f"{cluster.prefix}{number}", f' ssh="{host}" firewall="external"' * (" ssh=" in text(cluster))
            cluster.edit("^network ", rf'host "{host}" address="{address}"{ssh}\n\g<0>', count=1)
            if cluster.machines:
                cluster.add_machine(host, address)
    hosts = HOSTS.replace(WITNESS, "") if system.shape.witness else HOSTS
    cluster.edit('^    on ".*', "    on " + " ".join(map(literal, hosts[:size])), count=1)
    if system.shape.witness:
        parameter(cluster, "witness", WITNESS)
        parameter(cluster, "writes-alone", True)


def certify(system: System, name: str = "db", authority: str = "ca") -> None:
    """Writes certs/NAME.pem, NAME.key, and NAME.both with the two, as docs/guides/tls.md does."""
    (folder := system.certificates).mkdir(exist_ok=True)
    request = "openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj /O=lab/CN={0} -keyout {0}.key -out {0}.pem"
    if not (folder / f"{authority}.pem").exists():
        run(*request.format(authority).split(), cwd=folder)
    names = ",".join(f"IP:{address}" for address in system.certified_addresses())
    extensions = f"-addext subjectAltName={names} -addext extendedKeyUsage=serverAuth,clientAuth -addext basicConstraints=CA:FALSE"
    issuer = f"{authority}-intermediate" if system.has_intermediate else authority
    if not (folder / f"{issuer}.pem").exists():
        run(*f"{request.format(issuer)} -CA {authority}.pem -CAkey {authority}.key".split(), cwd=folder)
    run(*f"{request.format(name)} -CA {issuer}.pem -CAkey {issuer}.key {extensions}".split(), cwd=folder)
    if system.has_intermediate:
        (folder / f"{name}.pem").write_text((folder / f"{name}.pem").read_text() + (folder / f"{issuer}.pem").read_text())
    (folder / f"{name}.both").write_text((folder / f"{name}.pem").read_text() + (folder / f"{name}.key").read_text())


def encrypt(system: System) -> None:
    certify(system)
    declare(system.cluster, "tls", TLS)
    system.shape.tls = True


def move_ports(system: System) -> None:
    system.shape.ports = True
    for name, default in system.port_parameters.items():
        parameter(system.cluster, name, system.port(default))


def prepare(system: System) -> None:
    """Gives the topology of a new cluster the shape of the command line."""
    if system.shape.size:
        place(system, system.shape.size)
    if system.shape.tls:
        encrypt(system)
    if system.shape.ports:
        move_ports(system)
