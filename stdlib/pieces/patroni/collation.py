"""The C library sorts text, and another release of it can sort differently. Indexes then miss rows, and admit duplicates.

So the cluster records its release with Patroni's settings, of which each data folder and base backup has a copy.
"""
import json
import os
from contextlib import suppress
from pathlib import Path
from typing import Any

LIBC = os.confstr("CS_GNU_LIBC_VERSION")
LOCALE = os.environ.get("LOCALE", "en_US.utf8")


def saved_settings(data: Path) -> Any:
    # Patroni does not sync this file.
    with suppress(OSError, ValueError):
        return json.loads((data / "patroni.dynamic.json").read_text())
    return {}


def recorded(settings: Any) -> str:
    """Empty for a cluster of hacc 0.2.0, until its next change."""
    return str(settings.get("hacc", {}).get("libc", ""))


def objection(settings: Any) -> str:
    """Why this image must not use the data of a cluster with these settings; empty if it may."""
    if recorded(settings) in ("", LIBC):
        return ""
    return (
        f"the indexes are sorted by {recorded(settings)}, and this image has {LIBC}, with which queries can miss rows. "
        "Give base= the former release of Debian, by its name in the tag. For another one, restore a `hacc backup` into a new cluster"
    )
