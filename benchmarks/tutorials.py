#!/usr/bin/env python3
"""Runs the tutorials from their pages on the real corpora, and compares what they print with what the pages show."""

import argparse
import contextlib
import csv
import errno
import gzip
import itertools
import os
import re
import select
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Generator, Iterator
from dataclasses import dataclass
from pathlib import Path

from local_runs import ROOT
from results_clinical import find

sys.path.insert(0, str(ROOT / "scripts"))
from check_docs import Example, is_shown, prepare, walk_page

PAGES = ROOT / "docs/tutorials"
TOLERANCE = 5.0  # in percentage points
COMMAND_SECONDS = 2400
NEISS_SAMPLE = "NEISS_17-21_sample.csv"
PERCENTAGE = re.compile(r"(\d+(?:\.\d+)?) %(?: \((\d+\.\d+) to (\d+\.\d+)\))?")


class Shell:
    """One bash for a page, which keeps its variables, folder and jobs between commands."""

    def __init__(self, folder: Path, environment: dict[str, str]) -> None:
        self.output = folder / ".output"
        self.process = subprocess.Popen(["bash"], cwd=folder, env=environment, text=True, start_new_session=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)

    def run(self, command: str) -> tuple[int, str]:
        """Returns the exit code and the output. A job in the background keeps the unlinked file of its own command."""
        assert self.process.stdin and self.process.stdout
        self.output.unlink(missing_ok=True)
        print(f"eval {shlex.quote(command)} </dev/null >{shlex.quote(str(self.output))} 2>&1; echo $?",
              file=self.process.stdin, flush=True)
        ready, _, _ = select.select([self.process.stdout], [], [], COMMAND_SECONDS)
        code = self.process.stdout.readline() if ready else ""
        printed = self.output.read_text(encoding="utf-8")
        if not code:
            raise SystemExit(f"{printed}\nthis command ended the shell, or took over {COMMAND_SECONDS} s: {command}")
        return int(code), printed

    def close(self) -> None:
        """Ends the shell with all its jobs, which share its process group."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.communicate()


def link(place: Path, target: Path) -> None:
    place.parent.mkdir(parents=True, exist_ok=True)
    place.symlink_to(target)


def link_neiss(corpora: Path, folder: Path) -> None:
    """Replaces the page's `cp` and `git clone`."""
    link(folder / "prepare_neiss.py", ROOT / "scripts/prepare_neiss.py")
    link(folder / "neiss-injury-project/data" / NEISS_SAMPLE, find(corpora, NEISS_SAMPLE))


def link_real_registry(corpora: Path, folder: Path) -> None:
    """Replaces the synthetic exports. Sixty test reports play the new ones."""
    source, exports = find(corpora, "tcga-registry"), folder / "data/registry"
    shutil.rmtree(exports)
    for name in ("reports.csv.gz", "registry.csv", "names.csv"):
        link(exports / name, source / name)
    with (gzip.open(source / "reports.csv.gz", "rt", encoding="utf-8", newline="") as reports,
          (exports / "new.csv").open("w", encoding="utf-8", newline="") as new):
        rows = ((row["patient_id"], row["text"]) for row in csv.DictReader(reports) if row["split"] == "test")
        csv.writer(new).writerows([("patient_id", "text"), *itertools.islice(rows, 60)])


def rows_of(table: Path) -> list[dict[str, str]]:
    with table.open(encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file))


def registry_lesson(folder: Path, _: str) -> Iterator[str]:
    rows = rows_of(folder / "fields.csv")
    if sum(bool(row["site"] and row["site_evidence_begin"]) for row in rows) < len(rows) / 2:
        yield "most reports should have a site with its evidence"
    if not any("grade" in row["review"] and not row["grade"] for row in rows):
        yield "some grade should be left for review"


def fine_tune_lesson(_: Path, printed: str) -> Iterator[str]:
    exact = [int(count) for count in re.findall(r"Exact matches: (\d+) of 978", printed)]
    if len(exact) != 2 or exact[0] < 300 or exact[1] > exact[0] / 2:
        yield f"the federation should code 300 visits exactly, and twice as many as the median hospital; got {exact}"


@dataclass(frozen=True)
class Tutorial:
    """A page, with what it needs and what it should teach."""

    page: str
    get_data: Callable[[Path, Path], None] | None = None
    lesson: Callable[[Path, str], Iterator[str]] | None = None
    ports: tuple[int, ...] = ()
    has_the_data_of_its_page: bool = True


TUTORIALS = {
    "ideas": Tutorial("1-ideas.md"),
    "fine-tune": Tutorial("fine-tune.md", link_neiss, fine_tune_lesson),
    "remote-server": Tutorial("remote-server.md", ports=(8441,)),
    "real-federation": Tutorial("real-federation.md", ports=(8443, 8444)),
    "registry": Tutorial("registry.md", lesson=registry_lesson),
    "tcga-registry": Tutorial("registry.md", link_real_registry, registry_lesson, has_the_data_of_its_page=False),
}


def distant_percentages(example: Example, printed: str) -> Iterator[str]:
    lines = iter(printed.splitlines())
    for shown in (line for line in example.shown if PERCENTAGE.search(line)):
        line = next(line for line in lines if is_shown([shown], line, exact=False))
        for (expected, _, _), (value, low, high) in zip(PERCENTAGE.findall(shown), PERCENTAGE.findall(line),
                                                        strict=False):
            tolerance = max(TOLERANCE, float(high or 0) - float(low or 0))
            if abs(float(value) - float(expected)) > tolerance:
                yield f"prints {value} %, which is more than {tolerance:.1f} points from the page's {expected} %"


def require_free(port: int) -> None:
    """Keeps the pages' clients from reaching a program that is not theirs."""
    for family, _, _, _, address in socket.getaddrinfo("localhost", port, type=socket.SOCK_STREAM):
        try:
            socket.create_server(address, family=family).close()
        except OSError as error:
            if error.errno == errno.EADDRINUSE:
                raise SystemExit(f"the tutorials need port {port}, which is in use") from None


def run_tutorial(name: str, folder: Path, options: argparse.Namespace) -> Generator[str]:
    """Yields the problems. It stops at a command that fails, because the later ones depend on it."""
    tutorial, program = TUTORIALS[name], options.program.resolve()
    environment = prepare(folder, program) | {"HF_HUB_OFFLINE": "1", "no_proxy": "*"}
    link(folder / "bin/hippocrypt-aggregator", program.with_name("hippocrypt-aggregator"))
    link(folder / "bin/hippocrypt-server", program.parent / "server/hippocrypt-server")
    if tutorial.get_data:
        tutorial.get_data(options.corpora.resolve(), folder)
    for port in tutorial.ports:
        require_free(port)
    transcript = ""
    with contextlib.closing(Shell(folder, environment)) as shell:
        start = time.monotonic()
        for example in walk_page(PAGES / tutorial.page, folder):
            code, printed = shell.run(example.command)
            transcript += printed
            if options.verbose:
                print(f"$ {example.command}\n{printed}", end="", flush=True)
            place = f"{tutorial.page}:{example.line}"
            if not example.holds(code, printed):
                yield f"{place}: prints something else, exit code {code}:\n{printed}"
                if code != 0:
                    return
            elif tutorial.has_the_data_of_its_page:
                yield from (f"{place}: {problem}" for problem in distant_percentages(example, printed))
        print(f"{name:<16} {tutorial.page:<20} {time.monotonic() - start:5.0f} s", flush=True)
    if tutorial.lesson:
        yield from (f"{name}: {problem}" for problem in tutorial.lesson(folder, transcript))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("corpora", type=Path, help="Folder that holds the unpacked corpora, at any depth")
    add("--only", nargs="+", choices=TUTORIALS, default=list(TUTORIALS),
        help="Tutorials to run (default: all)")
    add("--verbose", action="store_true", help="Print all output of the tutorials' commands")
    add("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt",
        help="Our program, in the build folder of all three (default: the one in build/release)")
    options = parser.parse_args()
    # The shell has a session of its own, so these signals do not reach it. Exiting closes it.
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda received, _: sys.exit(128 + received))
    problems = 0
    for name in options.only:
        with (tempfile.TemporaryDirectory() as folder,
              contextlib.closing(run_tutorial(name, Path(folder), options)) as found):
            for problem in found:
                print(problem, flush=True)
                problems += 1
    print(f"{problems} problems" if problems else "every page holds")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
