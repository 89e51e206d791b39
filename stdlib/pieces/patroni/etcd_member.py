"""This member of etcd: its addresses, its certificates, and a change of its peer URL."""
import os
import shutil
import subprocess
from pathlib import Path

from common import MEMBER_TLS, TLS_FILES, NotReady, built_secrets, log, pairs, retry
from dcs import Etcd, address_of

URL = os.environ["ETCD_INITIAL_ADVERTISE_PEER_URLS"]
HOST, PEER_PORT = URL.split("//")[1].split(":")
CLIENT_PORT = os.environ["ETCD_ADVERTISE_CLIENT_URLS"].rpartition(":")[2]
PEERS = [url.split("//")[1] for url in pairs("ETCD_INITIAL_CLUSTER").values() if url != URL]
VOLUME = Path("/var/lib/etcd")
# Exists once this container has started etcd, until it leaves.
WAS_MEMBER = Path("/run/was-member")
# While it exists, the member is not healthy.
MOVING = Path("/run/moving")
# The scheme and port under which the others know this member, and the certificates for that.
KNOWN_AS, KNOWN_TLS = VOLUME / "peer-url", VOLUME / "tls"
FORMER_TLS = Path("/run/former-tls")


def log_in(hosts: list[str]) -> Etcd:
    return Etcd([f"{host.split(':')[0]}:{CLIENT_PORT}" for host in hosts], built_secrets()["DCS_PASSWORD"], os.environ["DCS_PASSWORD"])


def own_ids(etcd: Etcd) -> list[str]:
    """Empty if the cluster does not list this address."""
    return [member["ID"] for member in etcd.members() if address_of(member).split(":")[0] == HOST]


def tls_variables() -> dict[str, str]:
    """Clients log in with a password: the JSON gateway, which Patroni uses, refuses their certificates."""
    if not MEMBER_TLS and KNOWN_TLS.exists():
        # For the members that have yet to leave TLS.
        shutil.copytree(KNOWN_TLS, FORMER_TLS, dirs_exist_ok=True)
    if not MEMBER_TLS and not FORMER_TLS.exists():
        return {}
    folder = TLS_FILES if MEMBER_TLS else FORMER_TLS
    own = {"CERT_FILE": f"{folder}/certificate.pem", "KEY_FILE": f"{folder}/key.pem"}
    # The members share a certificate. One that the same authority has given to a client lacks this name or address.
    name = os.environ.get("PEER_NAME", HOST)
    peer = own | {"TRUSTED_CA_FILE": f"{folder}/authority.pem", "CLIENT_CERT_AUTH": "true", "CERT_ALLOWED_HOSTNAME": name if MEMBER_TLS else HOST}
    return {f"ETCD_PEER_{key}": value for key, value in peer.items()} | {f"ETCD_{key}": value for key, value in own.items() if MEMBER_TLS}


def move() -> None:
    """The members store each other's URL, and need a majority to change one. So this one first runs under its old URL."""
    old = (KNOWN_AS.read_text() if KNOWN_AS.exists() else "http://HOST:2380").replace("HOST", HOST)
    if old == URL:
        return
    log(f"changing the peer URL from {old} to {URL}")
    MOVING.touch()
    with subprocess.Popen(["etcd"], env=os.environ | {"ETCD_LISTEN_PEER_URLS": old}) as process:

        def update() -> None:
            if process.poll() is not None:
                raise SystemExit(1)
            etcd = log_in([HOST])
            if not (ids := own_ids(etcd)):
                raise NotReady(f"etcd has no member at {HOST}")
            etcd.call("cluster/member/update", ID=ids[0], peerURLs=[URL])

        try:
            retry(update)
        finally:
            process.terminate()
    os.environ.pop("ETCD_FORCE_NEW_CLUSTER", None)


def record() -> None:
    if MEMBER_TLS:
        shutil.copytree(TLS_FILES, KNOWN_TLS, dirs_exist_ok=True)
    with open(KNOWN_AS.with_suffix(".new"), "w", encoding="utf-8") as file:
        print(URL.replace(HOST, "HOST"), end="", file=file, flush=True)
        os.fsync(file)
    os.replace(file.name, KNOWN_AS)
    if not MEMBER_TLS:
        shutil.rmtree(KNOWN_TLS, ignore_errors=True)
    MOVING.unlink(missing_ok=True)
    WAS_MEMBER.touch()
