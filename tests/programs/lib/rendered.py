"""Checks of the renderer's reply, in a copy of tests/data/playbooks/render. usage: rendered.py CHECK PYTHON"""

import json
import re
import subprocess
import sys
from pathlib import Path


def ask(playbook: str, **options: list) -> tuple[dict, dict]:
    """The reply, and its files by host and path."""
    modules = {path.stem: path.read_text() for path in (Path(__file__).resolve().parents[3] / "stdlib/render").glob("*.py")}
    request = json.dumps({"modules": modules, "playbooks": [playbook], "inventories": ["hosts"], **options})
    before = contents(".")
    reply = json.loads(subprocess.check_output([sys.argv[2], "-B", "-c", modules["boot"]], input=request.encode()))
    same(reply["fatal"], None)
    assert contents(".") == before, "a file was written"
    print(reply["failures"])
    return reply, {host["name"] + file["dest"]: file for host in reply["hosts"] for file in host["files"]}


def contents(folder: str) -> dict:
    return {str(path.relative_to(folder)): path.read_text() for path in Path(folder).rglob("*") if path.is_file()}


def same(actual: object, expected: object) -> None:
    assert actual == expected, f"\n  actual: {actual!r}\nexpected: {expected!r}"


def short(place: dict) -> str:
    return f"{Path(place['path']).name}:{place['line']}"


def masked(file: dict, ranges: str) -> str:
    text = bytearray(file["text"].encode())
    for part in reversed(file[ranges]):
        text[part["start"]:part["end"]] = b"?" * (part["start"] < part["end"])
    return text.decode()


def known() -> None:
    reply, files = ask("site.yml")
    same(reply["failures"], [])
    same(sorted(files), sorted(contents("real")))
    for path, text in contents("real").items():
        same(files[path]["text"], text)
    proxy, vip = files["lb2/etc/haproxy/haproxy.cfg"], files["lb2/etc/keepalived/keepalived.conf"]
    same([short(line) for line in proxy["lines"]], [f"haproxy.cfg.j2:{n}" for n in (2, 3, 5, 5, 5, 7, 8)] + ["servers.j2:2"] * 2)
    same([short(vip["variables"][name]["place"]) for name in ("router_id", "priority")], ["lb2.yml:2", "hosts:3"])
    same(vip["variables"]["vrrp_password"]["value"], None)
    assert "auth_pass ?\n" in masked(vip, "secret")


def unknown() -> None:
    reply, files = ask("unknown.yml", facts=["facts.yml"])
    same([short(failure["place"]) for failure in reply["failures"]], ["unknown.yml:2", "undefined.j2:2", "unknown.yml:11"])
    pairs = [line.split(" = ") for line in masked(files["lb1/unknown"], "unknown").splitlines()]
    same([(number, pair) for number, pair in enumerate(pairs, 2) if pair[0] != pair[1]], [])
    same(len(pairs), len(re.findall(r"(?m)^[^{\n]+ = ", Path("templates/unknown.j2").read_text())))
    same([files["lb1/unknown"]["complete"], files["lb1/perhaps"]["certain"], "lb1/never" in files], [False] * 3)
    same([files["lb1/edited"][key] for key in ("text", "edited")], ["a\nb\n", True])
    same(masked(files["lb2/vault"], "unknown"), "ü ? ?")
    same({entry["kind"] for entry in reply["unknown"]}, {"fact", "registered", "vault", "lookup", "plugin", "edit"})


def unlocked() -> None:
    _, files = ask("unknown.yml", vault_password_files=["password"])
    same([files["lb2/vault"]["text"], masked(files["lb2/vault"], "secret")], ["ü FIRST second", "ü ? ?"])
    same([about["value"] for about in files["lb2/vault"]["variables"].values()], [None, None])
    same(files["lb1/cached"]["text"], "from lb1")


{"known": known, "unknown": unknown, "unlocked": unlocked}[sys.argv[1]]()
