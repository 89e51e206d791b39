"""Backs up under writes, destroys all volumes, applies and restores; then follows the runbook. Exit code 0: all passed."""
import argparse
import os
import shutil
import signal
import sys
import time
import traceback
from contextlib import ExitStack
from pathlib import Path

from ..cluster import ROOT, Cluster
from ..process import Failure, run
from .programs import PROGRAMS
from .trial import Trial


def passes(name: str, options: argparse.Namespace) -> bool:
    began = time.monotonic()
    with ExitStack() as cleanup:
        cluster = Cluster(options.hacc, cleanup, lambda text: print(f"     {time.strftime('%H:%M:%S')} {text}"))
        try:
            for words in PROGRAMS[name].images:
                run(ROOT / "tests/lab/images", *words.split())
            # A compiler may replace the program meanwhile.
            cluster.hacc = Path(shutil.copy(options.hacc, cluster.folder / "hacc"))
            for step in Trial(PROGRAMS[name](cluster), options.megabytes).steps(options.short):
                cluster.log(f"{name}: {step.__name__.replace('_', ' ')}")
                step()
        except Exception as error:
            cluster.save_logs(*cluster.hosts)
            print(f"FAIL {name}: {error if isinstance(error, Failure) else traceback.format_exc()}\n     logs: {cluster.folder}")
            return False
    shutil.rmtree(cluster.folder)
    print(f"ok   {name}: {time.monotonic() - began:.0f} s")
    return True


def main() -> int:
    parser = argparse.ArgumentParser("tests/lab/backups", description=__doc__)
    parser.add_argument("programs", nargs="*", metavar="PROGRAM", help=f"default: {' '.join(PROGRAMS)}")
    parser.add_argument("--megabytes", type=int, default=64, help="of further data in each database, to measure memory (default: 64)")
    parser.add_argument("--short", action="store_true", help="end after the first restore")
    parser.add_argument("--hacc", type=Path, default=os.environ.get("HACC", str(ROOT / "target/debug/hacc")))
    options = parser.parse_args()
    if unknown := set(options.programs) - set(PROGRAMS):
        parser.error(f"no program {', '.join(unknown)}")
    # The containers are removed on the way out.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    results = [passes(name, options) for name in options.programs or PROGRAMS]
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


sys.exit(main())
