#!/usr/bin/env python3
"""Checks the Markdown files: links that lead nowhere, examples that no longer hold.

  check_docs.py links                             links, anchors, names of sources and of CMake
                                                  targets, outdated terms in the manual, how-to
                                                  pages that open without a command, and the
                                                  limit of 50,000 written words in docs/
  check_docs.py commands --program PATH PAGE...   the examples of these pages

An example is a fenced block of type `console`. Lines that start with `$ ` are run (a
backslash at the end continues them); the lines below each are what it prints. Numbers
may differ, a line `...` stands for any lines, `...` within a line for any text. An HTML
comment before a block says more:

  <!-- not run -->            the block is only for reading
  <!-- add: --set a.b=1 -->   adds these words to the commands of the block
  <!-- exact -->              the numbers must be the same, too
  <!-- file: NAME -->         writes the text of the block to the file NAME

The commands of a page run one after the other in a temporary folder, which has copies
of configs/ and data/, and in which `hippocrypt` and `scripts/run` are the program.
"""

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import unquote

ROOT = Path(__file__).resolve().parent.parent
SKIPPED = {"build", ".git", ".cache", "runs", "PHEE"}
MAX_WORDS = 50_000
# write_references.py writes these parts of the references. They do not count as written words.
GENERATED = re.compile(r"<!-- generated: (\w+) -->.*?<!-- end of generated -->", re.DOTALL)
REFERENCES = {f"docs/reference/{name}.md"
              for name in ("commands", "configuration", "notices", "python-api")}

FENCE = re.compile(r"^ {0,3}(```+|~~~+)\s*(\w*)")
COMMENT = re.compile(r"^<!--\s*(not run|add|exact|file)(?::\s*(.*?))?\s*-->$")
HEADING = re.compile(r"^ {0,3}#{1,6}\s+(.*?)\s*#*$")
CODE = re.compile(r"(`+).+?\1")
LINK = re.compile(
    r"\]\(<?([^)\s>]+)>?(?:\s+\"[^\"]*\")?\)"  # [text](link "title")
    r"|^\s*\[[^\]]+\]:\s+(\S+)"  # [name]: link
    r"|\s(?:href|src|srcset)=\"([^\"]+)\""
)
SOURCE = re.compile(r"`((?:[a-z_]+/)+[a-z0-9_]+\.(?:cpp|hpp|inl|cmake|py|js))`")
BARE_SOURCE = re.compile(r"`([a-z0-9_]+\.(?:cpp|hpp|inl))`")
DECLARED_TARGET = re.compile(r"\b(?:add|hippocrypt)_(?:library|executable|program)\(([\w-]+)")
# Terms that the manual has replaced, and what it says instead.
OUTDATED = {
    r"oracles?|who multiplies|where to multiply": "compute backend",
    r"at home": "locally",
    r"lots?(?! of)": "batch",
    r"(?:last|lowest|upper|lower|adapted) blocks?": "layer",
    r"(?:fast|slow) lines?": "bandwidth",
    r"the promise": "the privacy guarantee",
    r"trainings": "training runs",
    r"follows? from": "is derived from",
    r"goes on": "resumes, continues",
    r"(?:sits?|sat) out": "skips the round",
    r"facts out of notes": "information extraction",
}
ANCHOR = re.compile(r"<[^>]+\s(?:id|name)=\"([^\"]+)\"")
HASH_OR_NUMBER = re.compile(r"\b[0-9a-f]{16,}\b|[-+]?\d[\d.,]*(?:e[-+]?\d+)?")


@dataclass
class Block:
    """A fenced block, or the text between two of them, which has no fence."""

    line: int
    fence: str = ""
    kind: str = ""
    notes: dict[str, str] = field(default_factory=dict)
    lines: list[str] = field(default_factory=list)


def notes_at_end(text: list[str]) -> dict[str, str]:
    notes = {}
    for line in filter(None, reversed(text)):
        comment = COMMENT.match(line)
        if not comment:
            break
        notes[comment[1]] = comment[2] or ""
    return notes


def blocks_of(page: Path) -> list[Block]:
    blocks = [Block(1)]
    for number, line in enumerate(page.read_text(encoding="utf-8").splitlines(), 1):
        block, fence = blocks[-1], FENCE.match(line)
        if block.fence and line.strip() == block.fence:
            blocks.append(Block(number + 1))
        elif fence and not block.fence:
            notes = notes_at_end(block.lines)
            blocks.append(Block(number + 1, fence[1], fence[2], notes))
        else:
            block.lines.append(line)
    return blocks


def text_of(page: Path) -> Iterator[tuple[int, str]]:
    """The numbered lines outside of fenced blocks."""
    for block in blocks_of(page):
        if not block.fence:
            yield from enumerate(block.lines, block.line)


def anchors_of(page: Path) -> set[str]:
    """The anchors that GitHub gives to headings, and those that the page sets."""
    anchors: set[str] = set()
    for _, line in text_of(page):
        anchors.update(ANCHOR.findall(line))
        if heading := HEADING.match(line):
            text = re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", heading[1]).lower()
            name = first = re.sub(r"[^\w\- ]", "", text).replace(" ", "-")
            count = 0
            while name in anchors:
                count += 1
                name = f"{first}-{count}"
            anchors.add(name)
    return anchors


def problem_of(root: Path, page: Path, link: str) -> str | None:
    if re.match(r"[a-z][a-z0-9+.-]*:|//", link, re.IGNORECASE):
        return None
    path, _, anchor = unquote(link).partition("#")
    target = (page.parent / path).resolve() if path else page
    if not target.is_relative_to(root) or not target.exists():
        return "there is no such file in the repository"
    if anchor and target.suffix == ".md" and anchor not in anchors_of(target):
        return "that page has no such heading"
    return None


def files_under(root: Path) -> list[Path]:
    files: list[Path] = []
    for folder, folders, names in os.walk(root):
        # Only at the top is runs/ a folder of results.
        folders[:] = [name for name in folders if Path(folder) != root or name not in SKIPPED]
        files += [Path(folder, name) for name in names]
    return sorted(files)


def targets_named_in(page: Path) -> Iterator[tuple[int, str]]:
    """Yields the names in the columns of tables that are headed "library"."""
    column = None
    for number, line in text_of(page):
        cells = [cell.strip() for cell in line.split("|")]
        if not line.startswith("|"):
            column = None
        elif "library" in cells:
            column = cells.index("library")
        elif column is not None and column < len(cells):
            yield from ((number, name) for name in re.findall(r"`([^`]+)`", cells[column]))


def outdated_terms_in(page: Path) -> Iterator[tuple[int, str, str]]:
    for number, line in text_of(page):
        prose = LINK.sub("", CODE.sub("", line))
        for pattern, term in OUTDATED.items():
            if found := re.search(rf"\b(?:{pattern})\b", prose, re.IGNORECASE):
                yield number, found[0], f'the manual says "{term}"'


def broken_references_in(root: Path, page: Path, names: set[str]) -> Iterator[tuple[int, str, str]]:
    """Yields line, reference and problem. `names` are those of all files of the repository."""
    folders = page.relative_to(root).parents
    for number, line in text_of(page):
        for found in LINK.finditer(CODE.sub("", line)):
            link = next(filter(None, found.groups()))
            if problem := problem_of(root, page, link):
                yield number, link, problem
        missing = [name for name in BARE_SOURCE.findall(line) if name not in names]
        missing += [source for source in SOURCE.findall(line)
                    if not any((root / folder / source).exists() for folder in folders)]
        for source in missing:
            yield number, source, "there is no such file in the repository"


def opens_with_a_command(page: Path) -> bool:
    """Returns whether a command comes before the page's first section and its first table."""
    for block in blocks_of(page):
        if block.kind in {"sh", "console", "python"}:
            return True
        if not block.fence and any(line.startswith(("## ", "|")) for line in block.lines):
            return False
    return False


def written_words(root: Path) -> int:
    """Counts the manual's words as `wc -w` does, without the generated parts."""
    count = 0
    for page in root.glob("docs/**/*.md"):
        text = page.read_text(encoding="utf-8")
        is_reference = page.relative_to(root).as_posix() in REFERENCES
        count += len((GENERATED.sub("", text) if is_reference else text).split())
    return count


def check_links(root: Path) -> int:
    files = files_under(root)
    names = {file.name for file in files}
    targets = {target for file in files if file.name == "CMakeLists.txt"
               for target in DECLARED_TARGET.findall(file.read_text(encoding="utf-8"))}
    count = 0
    for page in (file for file in files if file.suffix == ".md"):
        name = page.relative_to(root)
        problems = list(broken_references_in(root, page, names))
        problems += [(number, target, "no CMakeLists.txt declares this target")
                     for number, target in targets_named_in(page) if target not in targets]
        if name.parts[0] in {"README.md", "docs"}:
            problems += outdated_terms_in(page)
        if name.parent == Path("docs/how-to") and not opens_with_a_command(page):
            problems.append((1, page.stem, "a how-to page opens with a worked command"))
        for number, subject, problem in sorted(problems):
            print(f"{name}:{number}: {subject}: {problem}")
        count += len(problems)
    if (words := written_words(root)) > MAX_WORDS:
        print(f"docs: {words:,} written words: the manual may have at most {MAX_WORDS:,}")
        count += 1
    return count


def stable(line: str, *, exact: bool) -> str:
    """Drops the widths of columns, and the numbers unless they must be `exact`."""
    text = line if exact else HASH_OR_NUMBER.sub("#", line)
    return re.sub(r"-{2,}", "--", " ".join(text.split()))


def is_shown(shown: list[str], printed: str, *, exact: bool) -> bool:
    pattern = ""
    for line in shown:
        # The dots are replaced first, because a number before them would absorb them.
        text = re.escape(stable(line.replace("...", "\0"), exact=exact)).replace("\0", ".*")
        pattern += r"(?:.*\n)*?" if line.strip() == "..." else text + r"\n"
    lines = [stable(line, exact=exact) + "\n" for line in printed.splitlines()]
    return re.fullmatch(pattern, "".join(lines)) is not None


@dataclass
class Example:
    """A command of a page, and the output that the page shows."""

    line: int
    command: str
    shown: list[str]
    exact: bool

    def holds(self, exit_code: int, printed: str) -> bool:
        fails = any(text.startswith("error:") for text in self.shown)
        return fails == (exit_code != 0) and is_shown(self.shown, printed, exact=self.exact)


def examples_of(block: Block) -> list[tuple[int, str, list[str]]]:
    """Line, command and the output that the page shows."""
    examples: list[tuple[int, str, list[str]]] = []
    continues = False
    for number, line in enumerate(block.lines, block.line):
        if continues:
            at, command, shown = examples.pop()
            examples.append((at, command[:-1] + line.lstrip(), shown))
        elif line.startswith("$ "):
            examples.append((number, line[2:], []))
        else:
            examples[-1][2].append(line)
        continues = (continues or line.startswith("$ ")) and line.endswith("\\")
    return examples


def walk_page(page: Path, folder: Path) -> Iterator[Example]:
    """Yields the examples to run, and writes the page's files into the folder as it passes them."""
    for block in blocks_of(page):
        if "file" in block.notes:
            text = "\n".join(block.lines) + "\n"
            (folder / block.notes["file"]).write_text(text, encoding="utf-8")
        if block.kind != "console" or "not run" in block.notes:
            continue
        for line, written, shown in examples_of(block):
            command = f"{written} {block.notes.get('add', '')}".strip()
            yield Example(line, command, shown, "exact" in block.notes)


def prepare(folder: Path, program: Path) -> dict[str, str]:
    """Puts what examples need into the folder; returns their environment."""
    for name in ("configs", "data"):
        shutil.copytree(ROOT / name, folder / name)
    for wrapper in (folder / "scripts" / "run", folder / "bin" / "hippocrypt"):
        wrapper.parent.mkdir()
        wrapper.write_text(f'#!/bin/sh\nexec "{program}" "$@"\n', encoding="utf-8")
        wrapper.chmod(0o755)
    return os.environ | {
        "HIPPOCRYPT_VERBOSE": "",
        "PATH": f"{folder / 'bin'}:{os.environ['PATH']}",
        "HIPPOCRYPT_HOME": str(folder / "home"),
        "OMP_WAIT_POLICY": "passive",
    }


def check_page(page: Path, program: Path) -> int:
    problems = 0
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        environment = prepare(folder, program)
        for example in walk_page(page, folder):
            print(f"{page}:{example.line}: {example.command}", flush=True)
            done = subprocess.run(
                ["bash", "-c", example.command],
                cwd=folder,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                check=False,
            )
            if not example.holds(done.returncode, done.stdout):
                problems += 1
                print(f"  prints something else, exit code {done.returncode}:")
                print(done.stdout)
    return problems


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    tasks = parser.add_subparsers(dest="task", required=True)
    links = tasks.add_parser("links", help="check links, names, terms and the length")
    links.add_argument("--root", type=Path, default=ROOT, help="the tree to check")
    commands = tasks.add_parser("commands", help="run the examples of pages")
    commands.add_argument("--program", type=Path, required=True, help="hippocrypt")
    commands.add_argument("pages", type=Path, nargs="+", metavar="PAGE")
    options = parser.parse_args()
    if options.task == "links":
        problems = check_links(options.root.resolve())
    else:
        program = options.program.resolve()
        problems = sum(check_page(page, program) for page in options.pages)
    if problems:
        print(f"{problems} problems")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
