#!/usr/bin/env python3
"""Builds the manual as a searchable site in build/site.

It installs MkDocs into build/site-tools. The site holds docs/, all READMEs and every file that
they link to. docs/README.md gives the navigation.
"""

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote

from check_docs import CODE, LINK, ROOT, files_under, text_of

SETTINGS = ROOT / "scripts/site"
TOOLS = ROOT / "build/site-tools"
SOURCE = ROOT / "build/site-source"
SITE = ROOT / "build/site"
CONTENTS = ROOT / "docs/README.md"

COPIED = {".svg", ".png", ".jpg", ".gif", ".ipynb", ".gz", ".safetensors"}
LANGUAGES = {
    ".cpp": "cpp",
    ".hpp": "cpp",
    ".inl": "cpp",
    ".py": "python",
    ".toml": "toml",
    ".js": "js",
}
LIST_ITEM = re.compile(r"(?:[-*]|\d+\.) ")


def install() -> None:
    """Installs the pinned tools, unless they are there."""
    wanted, installed = SETTINGS / "requirements.txt", TOOLS / "requirements.txt"
    if installed.is_file() and installed.read_bytes() == wanted.read_bytes():
        return
    print("installing MkDocs into build/site-tools", flush=True)
    subprocess.run([sys.executable, "-m", "venv", "--clear", TOOLS], check=True)
    subprocess.run(
        [TOOLS / "bin/pip", "install", "--quiet", "--disable-pip-version-check", "-r", wanted],
        check=True,
    )
    shutil.copy(wanted, installed)


def place_of(target: Path) -> Path:
    """Returns a file's or folder's path on the site. MkDocs ignores names with a leading dot."""
    place = Path(*(part.lstrip(".") for part in target.relative_to(ROOT).parts))
    if target.is_dir():
        return place / "README.md"
    return place if target.suffix in {".md", *COPIED} else place.with_name(place.name + ".md")


def relinked(line: str, page: Path, targets: list[Path]) -> str:
    """Points a line's links to places on the site, and adds their files to `targets`."""
    code = [found.span() for found in CODE.finditer(line)]

    def replace(found: re.Match[str]) -> str:
        link = next(filter(None, found.groups()))
        path, mark, anchor = link.partition("#")
        target = (page.parent / unquote(path)).resolve()
        is_code = any(begin <= found.start() < end for begin, end in code)
        if is_code or not path or not target.is_relative_to(ROOT) or not target.exists():
            return found[0]  # MkDocs reports a dead link.
        targets.append(target / "README.md" if (target / "README.md").is_file() else target)
        place = os.path.relpath(place_of(target), place_of(page).parent)
        return found[0].replace(link, place + (mark + anchor if target.suffix == ".md" else ""), 1)

    return LINK.sub(replace, line)


def adapted_lines(page: Path, targets: list[Path]) -> Iterator[str]:
    """Yields a page for MkDocs, which wants an empty line before a list, and indents of four."""
    prose = {number for number, _ in text_of(page)}
    is_in_list, previous, padding = False, "", ""
    is_after_gap = (
        False  # An item that has several paragraphs or a block must end with an empty line.
    )
    for number, written in enumerate(page.read_text(encoding="utf-8").splitlines(), 1):
        line = relinked(written, page, targets) if number in prose else written
        if number in prose and (item := LIST_ITEM.match(line)):
            if previous and (not is_in_list or is_after_gap):
                yield ""
            is_in_list, is_after_gap, padding = True, False, " " * (4 - len(item[0]))
        elif line.startswith("  ") and is_in_list:
            is_after_gap = is_after_gap or not previous or number not in prose
            line = padding + line
        elif line and not previous:
            is_in_list = False
        if number in prose and line.startswith("|"):
            line = CODE.sub(lambda found: found[0].replace("\\|", "|"), line)
        previous = line
        yield line


def listing_of(target: Path) -> str:
    """Returns a page that shows a source file, or the names in a folder."""
    if target.is_dir():
        text = "\n".join(sorted(entry.name for entry in target.iterdir()))
    else:
        text = target.read_text(encoding="utf-8").rstrip()
    return (
        f"---\nsearch: {{exclude: true}}\nhide: [toc]\n---\n# `{target.relative_to(ROOT)}`\n\n"
        f"``````{LANGUAGES.get(target.suffix, 'text')}\n{text}\n``````\n"
    )


def copy_pages() -> None:
    shutil.rmtree(SOURCE, ignore_errors=True)
    targets = [file for file in files_under(ROOT) if file.name == "README.md"] + list(
        ROOT.glob("docs/**/*.md")
    )
    while targets:
        target = targets.pop()
        copy = SOURCE / place_of(target)
        if copy.exists():
            continue
        copy.parent.mkdir(parents=True, exist_ok=True)
        if target.suffix in COPIED:
            shutil.copy(target, copy)
        elif target.suffix == ".md":
            # The search ranks the manual before the READMEs of the code.
            head = (
                "" if target.is_relative_to(CONTENTS.parent) else "---\nsearch: {boost: 0.3}\n---\n"
            )
            copy.write_text(
                head + "\n".join(adapted_lines(target, targets)) + "\n", encoding="utf-8"
            )
        else:
            copy.write_text(listing_of(target), encoding="utf-8")
    shutil.copy(SETTINGS / "style.css", SOURCE)


def navigation() -> list[object]:
    """Returns a chapter for each heading of docs/README.md, with the pages that it links to."""
    chapters: list[object] = [{"Home": "README.md"}, {"Contents": "docs/README.md"}]
    for section in "\n".join(line for _, line in text_of(CONTENTS)).split("\n## ")[1:]:
        pages = [
            {title: place_of((CONTENTS.parent / link).resolve()).as_posix()}
            for title, link in re.findall(r"\[([^\]]+)\]\(([^)#]+)\)", section)
        ]
        chapters.append({section.splitlines()[0]: pages})
    return chapters


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument(
        "--serve",
        type=int,
        nargs="?",
        const=8000,
        metavar="PORT",
        help="then serve it at http://127.0.0.1:PORT (default: 8000)",
    )
    options = parser.parse_args()
    install()
    copy_pages()
    configuration = ROOT / "build/mkdocs.yml"  # JSON is a subset of YAML.
    configuration.write_text(
        json.dumps(
            {
                "INHERIT": str(SETTINGS / "theme.yml"),
                "docs_dir": str(SOURCE),
                "site_dir": str(SITE),
                "nav": navigation(),
            }
        ),
        encoding="utf-8",
    )
    built = subprocess.run(
        [TOOLS / "bin/mkdocs", "build", "--strict", "--config-file", configuration], check=False
    )
    if built.returncode == 0 and options.serve is not None:
        os.execv(
            sys.executable,
            [
                sys.executable,
                "-m",
                "http.server",
                "--bind",
                "127.0.0.1",
                "--directory",
                str(SITE),
                str(options.serve),
            ],
        )
    return built.returncode


if __name__ == "__main__":
    sys.exit(main())
