#!/usr/bin/env python3
"""Runs the checks of clang-tidy that find bugs on the C++ lines that changed after a commit.

The changed sources of a library are checked together, which reads their headers once.
"""

import argparse
import concurrent.futures
import functools
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

Lines = dict[str, list[list[int]]]

# These checks of .clang-tidy are about style or speed, so only scripts/tidy runs them.
LEFT_OUT = ["readability-*", "google-*", "performance-*", "bugprone-reserved-identifier"]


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


@dataclass
class Unit:
    """A translation unit of the build, and the changed files that are checked with its flags."""

    flags: list[str]
    sources: list[str]
    checked: list[str]

    def nearness(self, path: str) -> tuple[int, bool]:
        """Prefers a source in the same folder, and then a unit that is checked anyway."""
        return (max(len(os.path.commonpath([path, source])) for source in self.sources),
                bool(self.checked))


def units_to_check(build: Path, changed: Lines) -> list[Unit]:
    units = []
    for entry in json.loads((build / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        sources = sources_of(Path(entry["file"]))
        units.append(Unit(words[1:words.index("-o")], sources,
                          [source for source in sources if source in changed]))
    built = {source for unit in units for source in unit.sources}
    folders = {Path(source).parent for source in built}
    apart = []
    for path in sorted(changed.keys() - built):
        nearest = max(units, key=functools.partial(Unit.nearness, path=path))
        if path.endswith(".hpp"):
            nearest.checked.append(path)
        elif Path(path).parent not in folders:  # Otherwise it is for another processor.
            apart.append(Unit(nearest.flags, [path], [path]))
    chosen = [unit for unit in units if unit.checked] + apart
    return sorted(chosen, key=lambda unit: -len(unit.checked))


def main() -> int:
    """Prints what clang-tidy finds; 1 if there is anything."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("since", help="the commit whose lines are taken as they are")
    parser.add_argument("build", type=Path, help="folder with compile_commands.json")
    arguments = parser.parse_args()
    changed = changed_lines(arguments.since)
    line_filter = [{"name": path, "lines": ranges} for path, ranges in changed.items()]
    command = [
        "clang-tidy-22",
        "-quiet",
        "-config-file=.clang-tidy",
        "-checks=" + ",".join(f"-{check}" for check in LEFT_OUT),
        f"-line-filter={json.dumps(line_filter)}",
    ]

    def check(unit: Unit) -> tuple[int, str]:
        with tempfile.NamedTemporaryFile("w", suffix=".cpp") as file:
            file.writelines(f'#include "{Path(path).resolve()}"\n' for path in unit.checked)
            file.flush()
            done = subprocess.run([*command, file.name, "--", *unit.flags], capture_output=True,
                                  text=True, check=False)
        return done.returncode, done.stdout + (done.stderr if done.returncode != 0 else "")

    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(check, units_to_check(arguments.build, changed)))
    sys.stdout.write("".join(found for _, found in results))
    return int(any(status != 0 for status, _ in results))


if __name__ == "__main__":
    sys.exit(main())
