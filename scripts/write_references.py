#!/usr/bin/env python3
"""Writes the generated parts of the four references in docs/reference/.

  commands.md        the help of the three programs and of all their commands
  configuration.md   the output of `hippocrypt config reference`
  notices.md         the notices and the reasons of errors in the C++ sources, and the
                     sentences of scripts/notice_descriptions.toml
  python-api.md      the signatures and docstrings of the Python module

It replaces the text between `<!-- generated: NAME -->` and `<!-- end of generated -->`.
"""

import argparse
import ast
import difflib
import re
import subprocess
import sys
import tomllib
from collections.abc import Iterator
from pathlib import Path

from check_docs import GENERATED, ROOT

REFERENCE = ROOT / "docs/reference"
PROGRAMS = ("hippocrypt", "server/hippocrypt-server", "hippocrypt-aggregator")
COMMAND = re.compile(r"^  ([a-z][a-z-]*) {2,}[A-Z]", re.MULTILINE)
READING_FLAGS = re.compile(r"^Reading notes:\n(?:.+\n)+", re.MULTILINE)

LITERAL = r'"(?:[^"\\]|\\.)*"'
TOKEN = re.compile(rf"{LITERAL}|'(?:[^'\\]|\\.)'|//.*|[\w:]+|\S")
NOTICE = re.compile(r"Notice::(info|warning)\(")
GAP = "…"
DESCRIPTIONS = "scripts/notice_descriptions.toml"


def output_of(program: Path, *arguments: str) -> str:
    """Runs a program with an empty environment, so that no variable changes what it prints."""
    return subprocess.run(
        [program, *arguments],
        env={},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        encoding="utf-8",
        check=True,
    ).stdout


def help_sections(program: Path, words: tuple[str, ...] = ()) -> Iterator[str]:
    """Yields the help of a command and its subcommands, with only the main reading flags."""
    short = output_of(program, *words, "--help")
    commands = COMMAND.findall(short)
    text = short if commands else output_of(program, *words, "--help-all")
    if reading := READING_FLAGS.search(short):
        text = READING_FLAGS.sub(lambda _: reading[0], text)
    heading = " ".join(["#" * (2 + len(words)), program.name, *words])
    yield f"{heading}\n\n```text\n{text.rstrip()}\n```\n"
    for command in commands:
        yield from help_sections(program, (*words, command))


def commands_text(folder: Path) -> str:
    sections = [section for name in PROGRAMS for section in help_sections(folder / name)]
    reading = output_of(folder / PROGRAMS[0], "help", "reading").rstrip()
    return "\n".join([*sections, f"## Flags for reading notes\n\n```text\n{reading}\n```\n"])


def split_at(separator: str, tokens: list[str]) -> list[list[str]]:
    """Splits C++ tokens outside of brackets, and stops at a bracket that closes an earlier one."""
    parts: list[list[str]] = [[]]
    depth = 0
    for token in tokens:
        depth += (token in {"(", "[", "{"}) - (token in {")", "]", "}"})
        if depth < 0:
            break
        if depth == 0 and token == separator:
            parts.append([])
        else:
            parts[-1].append(token)
    return parts


def message_of(tokens: list[str]) -> str:
    """Returns the text of a C++ expression, with a gap for each part that is computed."""
    if len(split_at("?", tokens)) > 1:
        return GAP
    if len(terms := split_at("+", tokens)) > 1:
        return re.sub(f"{GAP}+", GAP, "".join(map(message_of, terms)))
    if tokens[:2] == ["fmt::format", "("]:
        pattern = message_of(split_at(",", tokens[2:])[0])
        return re.sub(
            r"\{\{|\}\}|\{[^{}]*\}",
            lambda found: {"{{": "{", "}}": "}"}.get(found[0], GAP),
            pattern,
        )
    if all(token.startswith('"') for token in tokens):
        return re.sub(r"\\(.)", r"\1", "".join(token[1:-1] for token in tokens).replace("\\n", " "))
    return GAP


def notices_in(source: str) -> Iterator[tuple[str, str, str]]:
    """Yields the code, level and message of each notice whose code is a literal."""
    for call in NOTICE.finditer(source):
        tokens = [
            token for token in TOKEN.findall(source, call.end()) if not token.startswith("//")
        ]
        codes, *message = split_at(",", tokens)
        for code in codes:
            if code.startswith('"'):
                yield code[1:-1], call[1], message_of(message[0])


def cell(text: str) -> str:
    """Escapes what Markdown would take for markup in a table."""
    parts = re.split(r"(`[^`]*`)", text)
    parts[::2] = [re.sub(r"([*\[\]])", r"\\\1", part).replace("<", "&lt;") for part in parts[::2]]
    return "".join(parts).replace("|", "\\|").strip()


def read_descriptions(computed_codes: set[str]) -> dict[str, str]:
    """Returns a sentence for each of these codes, and exits unless the file has exactly these."""
    descriptions: dict[str, str] = tomllib.loads((ROOT / DESCRIPTIONS).read_text(encoding="utf-8"))
    for code in sorted(computed_codes):
        if not descriptions.get(code):
            sys.exit(f"Describe `{code}` in {DESCRIPTIONS}, because all its messages are computed.")
    for code in descriptions:
        if code not in computed_codes:
            sys.exit(
                f"Remove `{code}` from {DESCRIPTIONS}, because it is gone or has a literal message."
            )
    return descriptions


def codes_text() -> str:
    folders = [
        file.parent
        for file in ROOT.glob("*/README.md")
        if file.parent.name not in {"tests", "benchmarks"}
    ]
    messages: dict[tuple[str, str], set[str]] = {}
    for file in (file for folder in folders for file in folder.rglob("*.[ch]pp")):
        for code, level, message in notices_in(file.read_text(encoding="utf-8")):
            literals = messages.setdefault((code, level), set())
            if re.search(r"[a-z]{3}", message):
                literals.add(cell(message))
    computed_codes = {code for (code, _), literals in messages.items() if not literals}
    descriptions = read_descriptions(computed_codes)
    rows = ["| code | level | message |\n|---|---|---|\n"]
    for (code, level), literals in sorted(messages.items()):
        text = "<br>".join(sorted(literals)) if literals else f"*{cell(descriptions[code])}*"
        rows.append(f"| `{code}` | {level} | {text} |\n")
    return "".join(rows)


def reasons_text() -> str:
    header = (ROOT / "include/hippocrypt/result.hpp").read_text(encoding="utf-8")
    reasons = re.findall(
        r"(\w+), +///< (.*)", header.split("enum class ErrorReason")[1].split("};")[0]
    )
    return "| reason | meaning |\n|---|---|\n" + "".join(
        f"| `{name}` | {cell(text)} |\n" for name, text in reasons
    )


def signature_of(name: str, function: ast.FunctionDef) -> str:
    """Returns a signature without `self`, with one parameter on each line if it is long."""

    def parameter(argument: ast.arg, default: ast.expr | None = None) -> str:
        return ast.unparse(argument) + (f" = {ast.unparse(default)}" if default else "")

    given = function.args
    defaults = [None] * (len(given.args) - len(given.defaults)) + given.defaults
    parameters = [
        parameter(*pair) for pair in zip(given.args, defaults, strict=True) if pair[0].arg != "self"
    ]
    if given.vararg or given.kwonlyargs:
        parameters.append("*" + (parameter(given.vararg) if given.vararg else ""))
    parameters += map(parameter, given.kwonlyargs, given.kw_defaults, strict=True)
    if given.kwarg:
        parameters.append("**" + parameter(given.kwarg))
    result = (
        f" -> {ast.unparse(function.returns)}"
        if function.returns and function.name != "__init__"
        else ""
    )
    if any(ast.unparse(decorator) == "property" for decorator in function.decorator_list):
        return name + result.replace(" ->", ":")
    line = f"{name}({', '.join(parameters)}){result}"
    return (
        line
        if len(line) <= 90
        else f"{name}(\n" + "".join(f"    {one},\n" for one in parameters) + f"){result}"
    )


def docstring_of(node: ast.FunctionDef | ast.ClassDef) -> Iterator[str]:
    """Yields the paragraphs of a docstring. Examples and indented code become blocks."""
    for paragraph in filter(None, (ast.get_docstring(node) or "").split("\n\n")):
        if ">>>" in paragraph or re.search(r"^ {4}", paragraph, re.MULTILINE):
            yield f"```python\n{paragraph}\n```\n"
        else:
            yield paragraph + "\n"


def attributes_of(node: ast.ClassDef, lines: list[str]) -> Iterator[str]:
    """Yields a table row for each attribute that has an annotation or a `#:` comment."""
    assignments: list[tuple[str, str, int]] = [
        (ast.unparse(field.target), cell(f"`{ast.unparse(field.annotation)}`"), field.lineno)
        for field in node.body
        if isinstance(field, ast.AnnAssign)
    ]
    assignments += [
        (ast.unparse(field.targets[0]).removeprefix("self."), "", field.lineno)
        for field in ast.walk(node)
        if isinstance(field, ast.Assign)
    ]
    for name, annotation, number in assignments:
        above = lines[number - 2].strip()
        comment = lines[number - 1].partition("#:")[2] or (
            above[2:] if above.startswith("#:") else ""
        )
        if not name.startswith("_") and (annotation or comment):
            yield f"| `{name}` | {annotation} | {cell(comment)} |\n"


def function_parts(name: str, function: ast.FunctionDef, level: str) -> Iterator[str]:
    yield f"{level} `{name}`\n\n```python\n{signature_of(name, function)}\n```\n"
    yield from docstring_of(function)


def class_parts(node: ast.ClassDef, lines: list[str]) -> Iterator[str]:
    methods = {method.name: method for method in node.body if isinstance(method, ast.FunctionDef)}
    yield f"### `{node.name}`\n"
    if "__init__" in methods:
        yield f"```python\n{signature_of(node.name, methods['__init__'])}\n```\n"
    yield from docstring_of(node)
    if rows := "".join(attributes_of(node, lines)):
        yield "| attribute | type | meaning |\n|---|---|---|\n" + rows
    for name, method in methods.items():
        if not name.startswith("_"):
            yield from function_parts(f"{node.name}.{name}", method, "####")


def python_text() -> str:
    """Describes the names in the module's `__all__`, without importing it."""
    exported: list[str] = []
    definitions: dict[str, tuple[ast.FunctionDef | ast.ClassDef, list[str]]] = {}
    package = ROOT / "python/hippocrypt"
    for file in sorted(package.glob("_*.py")):
        source = file.read_text(encoding="utf-8")
        for node in ast.parse(source).body:
            if isinstance(node, ast.FunctionDef | ast.ClassDef):
                definitions.setdefault(node.name, (node, source.splitlines()))
            elif isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "__all__":
                exported = ast.literal_eval(node.value)
    functions, classes = ["## Functions\n"], ["## Classes\n"]
    for name in sorted(exported):
        definition, lines = definitions[name]
        if isinstance(definition, ast.ClassDef):
            classes += class_parts(definition, lines)
        else:
            functions += function_parts(name, definition, "###")
    return "\n".join(functions + classes)


def parts_from_sources() -> dict[str, dict[str, str]]:
    """Returns the generated parts that need no program, by page and name."""
    return {
        "notices.md": {"reasons": reasons_text(), "codes": codes_text()},
        "python-api.md": {"api": python_text()},
    }


def parts_from_programs(folder: Path) -> dict[str, dict[str, str]]:
    program = folder / PROGRAMS[0]
    return {
        "commands.md": {"help": commands_text(folder)},
        "configuration.md": {
            "run": output_of(program, "config", "reference"),
            "site": output_of(program, "config", "reference", "--site"),
        },
    }


def with_parts(page: str, parts: dict[str, str]) -> str:
    """Returns the text of a page with its generated parts replaced."""
    if sorted(GENERATED.findall(page)) != sorted(parts):
        raise ValueError(f"the page must mark exactly these generated parts: {', '.join(parts)}")
    return GENERATED.sub(
        lambda found: (
            f"<!-- generated: {found[1]} -->\n\n{parts[found[1]]}\n<!-- end of generated -->"
        ),
        page,
    )


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument(
        "--program",
        type=Path,
        help="hippocrypt in a build folder that has all three programs; "
        "without it, commands.md and configuration.md are left out",
    )
    parser.add_argument(
        "--check", action="store_true", help="change nothing, and exit with 1 if a page is outdated"
    )
    options = parser.parse_args()
    pages = parts_from_sources() | (
        parts_from_programs(options.program.resolve().parent) if options.program else {}
    )
    is_outdated = False
    for name, parts in pages.items():
        old = (REFERENCE / name).read_text(encoding="utf-8")
        new = with_parts(old, parts)
        if new != old and options.check:
            is_outdated = True
            sys.stdout.writelines(
                difflib.unified_diff(old.splitlines(True), new.splitlines(True), name, name, n=0)
            )
        elif new != old:
            (REFERENCE / name).write_text(new, encoding="utf-8")
            print(f"wrote docs/reference/{name}")
    if is_outdated:
        print(
            "To update the references, run scripts/write_references.py",
            *(["--program", options.program] if options.program else []),
        )
    return 1 if is_outdated else 0


if __name__ == "__main__":
    sys.exit(main())
