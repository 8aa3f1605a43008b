#!/usr/bin/env python3
"""Runs clang-tidy on the C++ lines that changed after a commit.

Sources that are built together are checked together, which reads their headers once.
"""

import argparse
import concurrent.futures
import json
import os
import re
import subprocess
import sys
from pathlib import Path

Lines = dict[str, list[list[int]]]


def code_of(hunk: str, sign: str) -> str:
    """The added (+) or removed (-) lines of a hunk without includes, blanks and strings' text."""
    lines = [line[1:] for line in hunk.splitlines() if line.startswith(sign)]
    code = "\n".join(line for line in lines if not line.startswith("#include"))
    return re.sub(r"\s+", "", re.sub(r'("(\\.|[^"\\\n])*"\s*)+', '""', code))


def changed_lines(since: str) -> Lines:
    """Path -> ranges of lines whose code is new since then. A moved file is not new."""
    command = ["git", "diff", "-U0", "-M", "-l0", "--diff-filter=d", since, "--", "*.cpp", "*.hpp"]
    diff = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    lines: Lines = {}
    for part in re.split(r"^diff --git .*", diff, flags=re.MULTILINE):
        path = re.search(r"^\+\+\+ b/(.*)", part, flags=re.MULTILINE)
        for hunk in re.split(r"^(?=@@ )", part, flags=re.MULTILINE):
            match = re.match(r"@@ -\S+ \+(\d+)(?:,(\d+))? @@", hunk)
            if path and match and code_of(hunk, "+") not in ("", code_of(hunk, "-")):
                first, count = int(match[1]), int(match[2] or 1)
                lines.setdefault(path[1], []).append([first, first + count - 1])
    return lines


def sources_of(unit: Path) -> list[str]:
    """What a source of the build compiles: itself, or the files that it includes whole."""
    if unit.parent.name != "Unity":
        return [os.path.relpath(unit)]
    return [os.path.relpath(name) for name in re.findall(r'#include "(.*\.cpp)"', unit.read_text())]


def units_to_check(build: Path, changed: Lines) -> list[str]:
    """Sources of the build with changed ones, and changed headers in folders without any."""
    entries = json.loads((build / "compile_commands.json").read_text())
    units = {entry["file"]: sources_of(Path(entry["file"])) for entry in entries}
    chosen = [unit for unit, sources in units.items() if not changed.keys().isdisjoint(sources)]
    folders = {Path(path).parent for path in changed if path.endswith(".cpp")}
    headers = [path for path in changed if path.endswith(".hpp")]
    return chosen + [path for path in headers if Path(path).parent not in folders]


def main() -> int:
    """Prints what clang-tidy finds; 1 if there is anything."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("since", help="the commit whose lines are taken as they are")
    parser.add_argument("build", type=Path, help="folder with compile_commands.json")
    arguments = parser.parse_args()
    changed = changed_lines(arguments.since)
    line_filter = [{"name": path, "lines": ranges} for path, ranges in changed.items()]
    command = [
        "clang-tidy",
        "-p",
        str(arguments.build),
        "-quiet",
        "-header-filter=.*",
        f"-line-filter={json.dumps(line_filter)}",
        "-extra-arg=-Wno-unknown-warning-option",  # GCC's own names mean nothing to clang
    ]

    def check(unit: str) -> tuple[int, str]:
        done = subprocess.run([*command, unit], capture_output=True, text=True, check=False)
        return done.returncode, done.stdout + (done.stderr if done.returncode != 0 else "")

    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(check, units_to_check(arguments.build, changed)))
    sys.stdout.write("".join(found for _, found in results))
    return int(any(status != 0 for status, _ in results))


if __name__ == "__main__":
    sys.exit(main())
