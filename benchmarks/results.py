#!/usr/bin/env python3
"""Measures the rows of docs/reference/results.md, and prints its tables.

The figures of each run are kept, so a second call runs only what is missing.
"""

import argparse
import dataclasses
import fnmatch
import json
import re
import shutil
import statistics
import sys
from pathlib import Path

from local_runs import ROOT, Program
from results_runs import BERT, MULTILINGUAL, Figures, Row, Trial

FACTS = ("strict F1", "precision", "recall", "minutes", "memory, GB")
QUICK = Row("phee-quick", "MiniLM, `quick`", effort="quick", hospitals=3)
SHARED = ("privacy.noise=shared",)

# Each heading of the page has its columns and rows.
TABLES: dict[str, tuple[tuple[str, ...], list[Row]]] = {
    "Drugs and their effects: PHEE": ((*FACTS, "calibration error"), [
        QUICK,
        Row("phee-standard", "MiniLM", hospitals=3, calibration=True),
        Row("phee-bert", "**BERT-base**", model=BERT, hospitals=3),
        Row("phee-bert-thorough", "… `thorough`", model=BERT, hospitals=3, effort="thorough"),
        Row("phee-bert-epsilon-3", "… epsilon 3", model=BERT, hospitals=3, epsilon="3"),
        *(Row(f"phee-bert-alone-{i + 1}", f"… hospital {i + 1} alone, with noise", model=BERT, hospitals=3,
              alone=i) for i in range(3))]),
    "A kind that one hospital annotates": (("F1 of effect", "strict F1"), [
        Row("effect-alone", "that hospital alone, with noise", hospitals=3, alone=0),
        Row("effect-together", "all three", hospitals=3, own_kind="effect")]),
    "Twenty small hospitals": (("strict F1", "minutes"), [
        Row("small-phee-alone", "one alone, with noise", hospitals=20, patients=50, alone=0),
        Row("small-phee-own", "all, each with its own noise", hospitals=20, patients=50),
        Row("small-phee-pooled", "all notes in one place, with noise", hospitals=20, patients=50, pooled=True)]),
    "Ten and a hundred hospitals": (("minutes", "memory, GB"), [
        Row(f"many-{count}", f"{count} hospitals", hospitals=count, patients=28, settings=SHARED)
        for count in (10, 100)]),
    "Diseases: the NCBI disease corpus": (("strict F1", "minutes", "memory, GB"), [
        Row("ncbi-quick", "MiniLM, `quick`", "ncbi", effort="quick"),
        Row("ncbi-standard", "MiniLM", "ncbi"),
        Row("ncbi-abstracts", "… with an abstract as the unit", "ncbi-abstracts")]),
    "Assertion: NegEx and NUBes": (("F1 of absent", "precision", "recall", "F1 of possible", "minutes"), [
        Row("negex", "NegEx, epsilon 8", "negex"),
        Row("negex-three", "… three hospitals", "negex", hospitals=3),
        Row("negex-open", "… no noise", "negex", epsilon="inf"),
        Row("nubes", "NUBes, `quick`, epsilon 8", "nubes", MULTILINGUAL, "quick"),
        Row("nubes-open", "… no noise", "nubes", MULTILINGUAL, "quick", epsilon="inf")]),
    "Tumours and their codes: CANTEMIST": (("F1 with the code", "strict F1", "minutes"), [
        Row("cantemist", "`quick`, epsilon 8", "cantemist", MULTILINGUAL, "quick")]),
    "Beside PEFT and Opacus": (FACTS, [
        Row("phee-pooled", "PHEE, epsilon 8"),
        Row("phee-opacus", "… Opacus with PEFT", peer="opacus"),
        Row("phee-open", "PHEE, no noise", epsilon="inf"),
        Row("phee-peft", "… PEFT", peer="peft"),
        Row("ncbi-open", "NCBI, no noise", "ncbi", epsilon="inf"),
        Row("ncbi-peft", "… PEFT", "ncbi", peer="peft")]),
    "Behind a blind server": (("strict F1", "minutes", "memory, GB", "traffic, GB"), [
        dataclasses.replace(QUICK, name="phee-blind", title="blind server", blind=True)]),
    "Will it learn?": (FACTS[:1], [
        Row(f"learn-{patients}", f"{patients:,} patients", patients=patients)
        for patients in (30, 100, 300, 1000)]),
    "Private evaluation": (("strict F1", "private F1", "±"), [
        dataclasses.replace(QUICK, name="phee-evaluation", settings=("evaluation.epsilon=4",))]),
}
ROWS = {row.name: row for _, rows in TABLES.values() for row in rows}


def cell(runs: list[Figures], column: str, with_range: bool) -> str:
    values = [run[column] for run in runs if column in run]
    if not values:
        return ""
    median = f"{statistics.median(values):.{2 if column.endswith('GB') else 1}f}"
    if with_range and len(values) > 1:
        return f"{median} ({min(values):.1f} to {max(values):.1f})"
    return median


def table(heading: str, kept: Path) -> str:
    columns, rows = TABLES[heading]
    lines = [["run", *columns], ["---"] * (len(columns) + 1)]
    for row in rows:
        runs = [json.loads(file.read_text()) for file in kept.glob(f"{row.name}/*/figures.json")]
        cells = [cell(runs, column, column == columns[0]) for column in columns]
        if runs:
            lines.append([row.title, *cells])
    return "".join(f"| {' | '.join(line)} |\n" for line in lines)


def measured_headings(kept: Path) -> list[str]:
    return [heading for heading, (_, rows) in TABLES.items()
            if any(any(kept.glob(f"{row.name}/*/figures.json")) for row in rows)]


def rewrite(page: Path, kept: Path) -> None:
    text = page.read_text(encoding="utf-8")
    for heading in measured_headings(kept):
        old = re.search(rf"## {re.escape(heading)}\n(?:(?![|#]).*\n)*((?:\|.*\n)+)", text)
        if old:
            text = text[:old.start(1)] + table(heading, kept) + text[old.end(1):]
        else:
            print(f"{page} has no table under the heading '{heading}', so that one is only printed", file=sys.stderr)
    page.write_text(text, encoding="utf-8")


def measure_once(row: Row, seed: int, kept: Path, arguments: argparse.Namespace) -> None:
    folder = kept / row.name / str(seed)
    if (folder / "figures.json").exists():
        return
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    program = Program(arguments.program.absolute(), folder)
    figures = Trial(program, row, seed, arguments.corpora, arguments.heldout).run()
    (folder / "commit").write_text("".join(re.findall(r"commit (\w+)", program.run("--version").output)))
    (folder / "figures.json").write_text(json.dumps(figures))
    summary = "; ".join(f"{name} {value:.2f}" for name, value in figures.items())
    print(f"{row.name}, seed {seed}: {summary}", file=sys.stderr)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, epilog=f"Rows: {', '.join(ROWS)}")
    add = parser.add_argument
    add("corpora", type=Path, help="Folder that holds the unpacked corpora, at any depth")
    add("--rows", nargs="*", default=["*"], help="Names or patterns of rows to run (default: all)")
    add("--seeds", type=int, default=3, help="Number of runs for each row (default: 3)")
    add("--heldout", choices=["test", "dev"], default="test", help="Split that is scored")
    add("--keep", type=Path, default=ROOT / "build/results", help="Folder for runs and figures")
    add("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    add("--page", type=Path, help="Markdown page whose tables are replaced, if they have kept runs")
    arguments = parser.parse_args()
    names: list[str] = []
    for pattern in arguments.rows:
        names += fnmatch.filter(ROWS, pattern) or parser.error(f"no row matches {pattern}")
    kept = arguments.keep.resolve() / arguments.heldout
    for seed in range(1, arguments.seeds + 1):
        for name in names:
            measure_once(ROWS[name], seed, kept, arguments)
    print("\n".join(f"## {heading}\n\n{table(heading, kept)}" for heading in measured_headings(kept)), end="")
    print("\nThe kept runs are from:", *sorted({file.read_text() for file in kept.glob("*/*/commit")}))
    if arguments.page:
        rewrite(arguments.page, kept)


if __name__ == "__main__":
    main()
