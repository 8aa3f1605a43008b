#!/usr/bin/env python3
"""Writes the licence texts of all that a package bundles, and a list of those components.

Versions and texts come from the Debian packages of the machine that builds. GCC may come from
elsewhere, so its runtime libraries get the compiler's version, and the licence text of Debian's.
"""

import argparse
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

SOURCE = Path(__file__).resolve().parents[1]
COMMON_LICENCES = Path("/usr/share/common-licenses")
# One header of each library whose templates and inline functions become part of the programs.
HEADERS = ["boost/version.hpp", "caf/all.hpp", "cereal/cereal.hpp", "CL/cl.h", "CL/opencl.hpp",
           "CLI/CLI.hpp", "eigen3/Eigen/Core", "fmt/format.h", "nlohmann/json.hpp", "re2/re2.h",
           "toml++/toml.h"]
GCC_RUNTIME = ("libgomp.", "libstdc++.", "libgcc_s.")


class Component(NamedTuple):
    """A row of components.tsv."""

    name: str
    version: str
    licence: str
    part: str


EMBEDDED = [Component("SCOWL", "-", "scowl.txt", "word list"),
            Component("Drug Named Entity Recognition", "-", "NOTICE", "word list"),
            Component("United States census", "1990", "NOTICE", "word lists"),
            Component("ggml", "-", "NOTICE", "quantisation tables")]


def dpkg_query(*arguments: str) -> str:
    if shutil.which("dpkg-query") is None:
        return ""
    return subprocess.run(["dpkg-query", *arguments], capture_output=True, text=True,
                          check=False).stdout


def packages_of(files: list[Path]) -> dict[Path, str]:
    """Returns the package of each file that has one. dpkg may know /usr/lib as /lib."""
    paths = {name: file for file in files
             for name in (str(file.resolve()), str(file.resolve()).removeprefix("/usr"))}
    owners = re.findall(r"^([^ ,]+)(?:, \S+)*: (/.*)", dpkg_query("--search", *paths), re.M)
    return {paths[path]: package for package, path in owners if path in paths}


def copy_licence(file: Path, package: str, folder: Path) -> Component:
    """Copies a package's copyright file, and the licences that it only refers to."""
    name = package.partition(":")[0]
    notice = Path("/usr/share/doc", name, "copyright")
    if not package or not notice.is_file():
        print(f"warning: no Debian package has the licence of {file}, so add its text to {folder} "
              "before you distribute this build", file=sys.stderr)
        return Component(file.name, "unknown", "unknown", file.name)
    fields = "--showformat=${source:Package} ${source:Version} "
    source, version = dpkg_query("--show", fields, package).split()[:2]
    shutil.copyfile(notice, folder / f"{name}.txt")
    text = notice.read_text(encoding="utf-8", errors="replace")
    for common in COMMON_LICENCES.iterdir():
        # Version 3 of the LGPL consists of additions to the GPL.
        if common.name in text or (common.name == "GPL-3" and "LGPL" in text):
            shutil.copyfile(common, folder / "common-licenses" / common.name)
    return Component(source, version, f"{name}.txt", file.name)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("folder", type=Path, help="where to write")
    parser.add_argument("version", help="Hippocrypt's version")
    parser.add_argument("gcc", help="the compiler's version")
    parser.add_argument("libraries", nargs="*", type=Path, help="linked or bundled library files")
    options = parser.parse_args()
    (options.folder / "common-licenses").mkdir(parents=True, exist_ok=True)
    for own in (SOURCE / "LICENSE", SOURCE / "NOTICE", SOURCE / "packaging/notices/scowl.txt"):
        shutil.copyfile(own, options.folder / own.name)
    files = [Path("/usr/include", header) for header in HEADERS] + options.libraries
    packages = packages_of(files)
    others = sorted(
        copy_licence(file, "libgcc-s1", options.folder)._replace(name="gcc", version=options.gcc)
        if file.name.startswith(GCC_RUNTIME) else copy_licence(file, packages.get(file, ""), options.folder)
        for file in files)
    ours = Component("hippocrypt", options.version, "LICENSE", "code and data")
    table = "".join("\t".join(row) + "\n" for row in [Component._fields, ours, *EMBEDDED, *others])
    (options.folder / "components.tsv").write_text(table, encoding="utf-8")


if __name__ == "__main__":
    main()
