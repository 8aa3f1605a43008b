"""Works out which files the slow tests of a folder of tests/ use, and records when they passed.

A group uses what the build reads for the target tests/FOLDER/all. Of the files that the build does
not read, a group of plain C++ tests uses those that it names with in_source("..."). A group that
starts programs or scripts may read any of them, so it uses all except the manual's pages that its
tests do not name.
"""

import hashlib
import os
import re
import subprocess
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

# These decide how everything is built and run.
FOR_ALL = re.compile(r"CMakeLists\.txt$|\.cmake$|^CMakePresets\.json$|^scripts/(setup|test)$")
# These only describe earlier runs.
RECORDS = re.compile(r"^\.ci/.*passed$|^tests/schedule/slow_tests\.txt$")
SOURCE_PATH = re.compile(r'\bin_source\((?:\s*"([^"]+)")?')
PATHS_HEADER = "tests/support/paths.hpp"


def output_of(*command: str | Path) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


class Build:
    """A finished Ninja build of a checkout. All paths count from the checkout's root."""

    def __init__(self, root: Path, folder: Path) -> None:
        self.root, self.folder = root.resolve(), folder.resolve()

    @cached_property
    def files(self) -> set[str]:
        """The files of the checkout, including new ones that git does not ignore."""
        names = output_of("git", "-C", self.root, "ls-files", "-z", "-co", "--exclude-standard")
        return {name for name in names.split("\0")
                if (self.root / name).is_file() and not RECORDS.search(name)}

    @cached_property
    def unread_files(self) -> set[str]:
        return self.files - self.inputs("all")

    @cached_property
    def included(self) -> dict[str, list[str]]:
        """The files that the compiler read for each object."""
        parts = output_of("ninja", "-C", self.folder, "-t", "deps").split("\n\n")
        return {part.partition(": #deps")[0]: [line.strip() for line in part.splitlines()[1:]]
                for part in parts if "(VALID)" in part}

    def inputs(self, target: str) -> set[str]:
        """Returns the sources and headers of a target. Raises KeyError if it was not built."""
        listed = output_of("ninja", "-C", self.folder, "-t", "inputs", target).splitlines()
        names = {name[1:-1] if name.startswith("'") else name for name in listed}
        for name in [name for name in names if name.endswith((".o", ".gch"))]:
            names.update(self.included[name])
        paths = {os.path.relpath(self.folder / name, self.root) for name in names
                 if not name.startswith("/") or name.startswith(str(self.root))}
        # CMake writes embedded files, such as the console's page, into sources of its own.
        embedded = {path for path in paths - self.files
                    if path.endswith(".cpp") and not path.startswith("..")}
        return paths & self.files | embedded

    def text(self, paths: set[str]) -> str:
        return "\n".join((self.root / path).read_text(errors="replace") for path in paths)

    def uses(self, folder: str, starts_scripts: bool) -> set[str]:
        """Returns the files on which the outcome of a folder's tests may depend."""
        inputs = self.inputs(f"tests/{folder}/all")
        used = inputs | {path for path in self.files if FOR_ALL.search(path)}
        tests = {path for path in inputs if path.startswith("tests/")} - {PATHS_HEADER}
        named = SOURCE_PATH.findall(self.text(tests))
        if not starts_scripts and "cli/main.cpp" not in inputs and all(named):
            return used | {path for path in self.files if path.startswith(tuple(named))}
        own = {path for path in self.files if path.startswith(f"tests/{folder}/")}
        text = self.text(tests | own | {"pyproject.toml"} & self.files)
        return used | {path for path in self.unread_files
                       if not is_page(path) or is_named(path, text)}

    def digest(self, paths: set[str]) -> str:
        """Returns a hash of the files' names, modes and contents that is equal in every clone."""
        total = hashlib.sha256()
        for path in sorted(paths):
            file = self.root / path
            content = file.read_bytes().replace(bytes(self.root), b"")
            total.update(f"{path} {file.stat().st_mode & 0o100} {len(content)}\n".encode())
            total.update(content)
        return total.hexdigest()[:32]


def is_page(path: str) -> bool:
    return path.startswith("docs/") or path.endswith(".md")


def is_named(page: str, text: str) -> bool:
    """Many files are called README.md, so those count only with their whole path."""
    if page.endswith("README.md"):
        return page in text and re.search(rf"(?<![\w/]){re.escape(page)}", text) is not None
    return Path(page).name in text


@dataclass(frozen=True)
class Pass:
    """The digest of what a group used when it passed, and the commit that was checked out."""

    digest: str
    commit: str


def read_passes(file: Path) -> dict[str, Pass]:
    """Reads lines of group, digest and commit. A missing file or a damaged line records nothing."""
    rows = [line.split() for line in file.read_text().splitlines()] if file.is_file() else []
    return {row[0]: Pass(*row[1:]) for row in rows if len(row) == 3}


def write_passes(file: Path, passes: dict[str, Pass]) -> None:
    file.write_text("".join(f"{group} {one.digest} {one.commit}\n"
                            for group, one in sorted(passes.items())))
