#!/usr/bin/env python3
"""Reads a build's output from standard input, and keeps one line with the time left up to date.

Build steps take from a second to two minutes, and the longest come first, so counting them says
little. Each step is instead weighted by the #include lines of its sources, which predict its time
better than their size does.
"""

import argparse
import os
import re
import select
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

COMPILED = re.compile(r"^\[\d+/\d+\] Building CXX object (\S+\.o)$", re.M)
# Starting the compiler costs about as much as this many #include lines.
BASE_WEIGHT = 20


def pending_objects(build: Path, target: str) -> list[str]:
    # A dry run of build.ninja itself stops at the step that would regenerate that file.
    with tempfile.TemporaryDirectory() as folder:
        alias = Path(folder, "alias.ninja")
        alias.symlink_to(build.resolve() / "build.ninja")
        command = ["ninja", "-C", str(build), "-f", str(alias), "-n", target]
        planned = subprocess.run(command, capture_output=True, text=True, check=False)
    return COMPILED.findall(planned.stdout)


def weight_of(build: Path, name: str) -> int:
    """Returns the weight of an object. Most are built from a unity file, which lists sources."""
    unity = build / name.removesuffix(".o")
    listed = re.findall(rb'^#include "(.*)"', unity.read_bytes(), re.M) if unity.is_file() else []
    sources = [Path(os.fsdecode(path)) for path in listed]
    return BASE_WEIGHT + sum(one.read_bytes().count(b"#include") for one in sources if one.exists())


def compiler_count(build: Path) -> int:
    rules = (build / "CMakeFiles/rules.ninja").read_bytes()
    pool = re.search(rb"^pool compilers\n +depth = (\d+)", rules, re.M)
    return int(pool[1]) if pool else 1


def logged_seconds(build: Path) -> dict[str, float]:
    """Returns how long each step took when it last ran."""
    log = build / ".ninja_log"
    lines = log.read_text(errors="replace").splitlines() if log.is_file() else []
    rows = [line.split("\t") for line in lines]
    return {row[3]: (int(row[1]) - int(row[0])) / 1000 for row in rows if len(row) == 5}


def progress_line(
    weights: dict[str, int], finished: dict[str, float], compilers: int, elapsed: float
) -> str:
    """`weights` has all objects of this build, and `finished` the seconds that some have taken."""
    done, total = sum(weights[name] for name in finished), sum(weights.values())
    # The first small objects say little about this machine's speed.
    if done <= total / 20:
        return "building" if weights else ""
    # With many compilers, the largest object decides when the build ends.
    longest_share = max(total / compilers, *weights.values())
    minutes = round((sum(finished.values()) / done * longest_share - elapsed) / 60)
    return f"building: {100 * done // total} %, about {max(minutes, 1)} min left"


def follow(build: Path, target: str) -> None:
    began = time.monotonic()
    weights = {name: weight_of(build, name) for name in pending_objects(build, target)}
    compilers = compiler_count(build)
    output = b""
    while True:
        if select.select([sys.stdin], [], [], 5)[0]:
            piece = os.read(sys.stdin.fileno(), 65536)
            if not piece:
                return
            output += piece
        reported = set(COMPILED.findall(output.decode(errors="replace"))) & weights.keys()
        finished = {name: took for name, took in logged_seconds(build).items() if name in reported}
        line = progress_line(weights, finished, compilers, time.monotonic() - began)
        print(f"\r{line}\033[K", end="", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="Folder of the build")
    parser.add_argument("target", help="Target that is being built")
    options = parser.parse_args()
    # The calling shell stops too only if Ctrl-C ends this process as a signal.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    follow(options.build, options.target)
    print("\r\033[K", end="", flush=True)


if __name__ == "__main__":
    main()
