"""Makes slips in text. It knows comments, and nothing else of the grammars or of hacc."""
import difflib
import itertools
import re
import string
from collections.abc import Iterator
from dataclasses import dataclass
from random import Random

from .cluster import Cluster

WEIGHTS = {"name": 6, "digit": 4, "path": 2, "drop": 4, "repeat": 2, "move": 3, "copy": 1}
TOKENS = {
    "name": re.compile(r"[A-Za-z][\w-]+"),
    "digit": re.compile(r"\d"),
    "path": re.compile(r"(?:/[A-Za-z][\w.-]*)+"),
}
COMMENT = re.compile(r"^\s*!.*|(^|\s)#.*")
# Only a registry knows whether another image exists.
IMAGE_NAME = re.compile(r"(?<=\bimage:).*")
# Lines that a moved line passes, at most.
MOVE_DISTANCE = 10
# So many duplicates in a row mean that the cluster has no further slip.
MAX_DUPLICATES = 1000


@dataclass(frozen=True)
class Slip:
    kind: str
    path: str
    text: str


def code(line: str) -> str:
    return COMMENT.sub("", line).rstrip()


def essence(lines: list[str]) -> tuple[str, ...]:
    """Equal for files that differ only in comments and blank lines."""
    return tuple(filter(None, map(code, lines)))


def mistype(word: str, random: Random) -> str:
    at = random.randrange(len(word))
    before, letter, after = word[:at], word[at], word[at + 1:]
    other = random.choice(string.ascii_uppercase if letter.isupper() else string.ascii_lowercase)
    return before + random.choice([after, letter * 2 + after, other + after, after[:1] + letter + after[1:]])


def change_token(kind: str, token: str, names: list[str], random: Random) -> str:
    if kind == "digit":
        digit = random.choice(string.digits)
        return random.choice([digit, digit, token + digit, ""])
    if kind == "path":
        parts = token.split("/")
        at = random.randrange(1, len(parts))
        parts[at:at + 1] = random.choice([[], [mistype(parts[at], random)]])
        return "/".join(parts)
    if random.random() < 0.3 and (similar := difflib.get_close_matches(token, [name for name in names if name != token])):
        return random.choice(similar)
    return mistype(token, random)


def change_line(kind: str, lines: list[str], at: int, names: list[str], random: Random) -> list[str]:
    lines = lines.copy()
    line = lines.pop(at)
    if kind == "repeat":
        lines[at:at] = [line, line]
    elif kind == "move":
        lines.insert(random.randint(max(0, at - MOVE_DISTANCE), min(len(lines), at + MOVE_DISTANCE)), line)
    elif kind != "drop":
        token = random.choice(tokens(kind, line))
        lines.insert(at, line[:token.start()] + change_token(kind, token[0], names, random) + line[token.end():])
    return lines


def tokens(kind: str, line: str) -> list[re.Match[str]]:
    return list(TOKENS[kind].finditer(IMAGE_NAME.sub("", code(line))))


def slips(cluster: Cluster, seed: int) -> Iterator[Slip]:
    """Different slips, in an order that depends only on the seed and on this cluster."""
    random = Random(f"{seed} {cluster.name}")
    files = {path: (cluster.files / path).read_text().splitlines() for path in cluster.program_by_file()}
    places = [(path, at) for path, lines in files.items() for at, line in enumerate(lines) if code(line)]
    places_with = {kind: [(path, at) for path, at in places if tokens(kind, files[path][at])] for kind in TOKENS}
    names = sorted({token[0] for path, at in places for token in tokens("name", files[path][at])})
    copies = [pair for pattern in cluster.peers for pair in itertools.permutations(cluster.glob(pattern), 2)]
    kinds = [kind for kind, weight in WEIGHTS.items() if copies or kind != "copy" for _ in range(weight)]
    seen = {(path, essence(lines)) for path, lines in files.items()}
    duplicates = 0
    while duplicates < MAX_DUPLICATES:
        kind = random.choice(kinds)
        if kind == "copy":
            source, path = random.choice(copies)
            lines = files[source]
        else:
            path, at = random.choice(places_with.get(kind, places))
            lines = change_line(kind, files[path], at, names, random)
        duplicates += 1
        if (key := (path, essence(lines))) not in seen:
            seen.add(key)
            duplicates = 0
            yield Slip(kind, path, "".join(line + "\n" for line in lines))
