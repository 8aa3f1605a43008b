#!/usr/bin/env python3
"""Runs CTest with one tier of the tests, and records the slow groups that passed.

A slow group is the tests of one folder of tests/ that tests/schedule/ labels `long`.
"""

import argparse
import json
import re
import signal
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree

from slow_groups import Build, Pass, output_of, read_passes, write_passes


@dataclass
class Group:
    name: str
    tests: set[str] = field(default_factory=set)
    starts_scripts: bool = False
    uses: set[str] = field(default_factory=set)
    digest: str = ""  # It stays empty if the build does not tell what the group uses.


def find_groups(build: Build) -> list[Group]:
    listing = json.loads(output_of("ctest", "--test-dir", build.folder, "--show-only=json-v1"))
    groups: dict[str, Group] = {}
    for test in listing["tests"]:
        properties = {one["name"]: one["value"] for one in test.get("properties", [])}
        labels = properties.get("LABELS", [])
        folders = [label[len("tests/"):] for label in labels if label.startswith("tests/")]
        if folders and "long" in labels:
            group = groups.setdefault(folders[0], Group(folders[0]))
            group.tests.add(test["name"])
            group.starts_scripts |= "--gtest_filter=" not in " ".join(test.get("command", []))
    return [groups[name] for name in sorted(groups)]


def find_uses(build: Build, groups: list[Group]) -> None:
    for group in groups:
        try:
            group.uses = build.uses(group.name, group.starts_scripts)
            group.digest = build.digest(group.uses)
        except (subprocess.CalledProcessError, OSError, KeyError):
            continue  # Without git, or with an unfinished build, the group counts as changed.


def valid_passes(build: Build, groups: list[Group]) -> dict[str, Pass]:
    """Returns the recorded passes of the groups whose files have not changed since."""
    records = [read_passes(build.root / ".ci/passed"), read_passes(build.folder / "passed")]
    return {group.name: record[group.name] for record in records for group in groups
            if group.name in record and record[group.name].digest == group.digest}


def passed_tests(report: Path) -> set[str]:
    """A test that was skipped has not passed."""
    cases = ElementTree.parse(report).iter("testcase") if report.is_file() else ()
    return {case.attrib["name"] for case in cases if case.get("status") == "run"}


def record_passes(build: Build, groups: list[Group], passed: set[str], began: float) -> None:
    """Records a group only if none of its files was edited after the build began."""
    def is_unedited(path: str) -> bool:
        file = build.root / path
        return path not in build.files or (file.is_file() and file.stat().st_mtime <= began)

    passes = valid_passes(build, groups)
    for group in groups:
        if group.digest and group.tests <= passed and all(map(is_unedited, group.uses)):
            commit = output_of("git", "-C", build.root, "rev-parse", "--short=10", "HEAD").strip()
            passes[group.name] = Pass(group.digest, commit)
    if passes:
        write_passes(build.folder / "passed", read_passes(build.folder / "passed") | passes)


def describe(left_out: list[Group], tier: str) -> str:
    names = ", ".join(f"{group.name} ({len(group.tests)})" for group in left_out)
    reason = ("Nothing that they use has changed since they passed." if tier == "due"
              else "They run with scripts/test --all, or scripts/test FOLDER.")
    return f"Slow groups left out, with their numbers of tests: {names}.\n{reason}\n\n"


def run_ctest(command: list[str], note: str) -> int:
    """Prints CTest's output with the note above its summary."""
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, errors="replace") as ctest:
        for line in ctest.stdout or ():
            is_summary = re.match(r"\d+% tests passed|Total Tests: ", line)
            print(note + line if is_summary else line, end="", flush=True)
    return ctest.returncode


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("build", type=Path, help="the build folder")
    parser.add_argument("tier", choices=["everyday", "due", "all"],
                        help="no slow group, those whose files have changed, or all of them")
    parser.add_argument("began", type=float, help="when the build began, in seconds since 1970")
    parser.add_argument("options", nargs=argparse.REMAINDER, help="options of CTest")
    arguments = parser.parse_args()
    build = Build(Path(__file__).resolve().parent.parent, arguments.build)
    groups = find_groups(build)
    left_out = groups if arguments.tier == "everyday" else []
    if not left_out:
        find_uses(build, groups)
    if arguments.tier == "due":
        passes = valid_passes(build, groups)
        left_out = [group for group in groups if group.name in passes]
        due = ", ".join(group.name for group in groups if group not in left_out)
        print(f"Slow groups that are due: {due or 'none'}.", flush=True)

    command = ["ctest", "--test-dir", str(build.folder), *arguments.options]
    if left_out:  # CTest excludes the tests that match both.
        folders = "|".join(group.name for group in left_out)
        command += ["--label-exclude", "^long$", "--label-exclude", f"^tests/({folders})$"]
    with tempfile.TemporaryDirectory() as scratch:
        report = Path(scratch) / "tests.xml"
        if "--output-junit" not in command:
            command += ["--output-junit", str(report)]
        status = run_ctest(command, describe(left_out, arguments.tier) if left_out else "")
        record_passes(build, groups, passed_tests(report), arguments.began)
    return status


if __name__ == "__main__":
    for number in (signal.SIGINT, signal.SIGPIPE):  # They end it without a traceback.
        signal.signal(number, signal.SIG_DFL)
    sys.exit(main())
