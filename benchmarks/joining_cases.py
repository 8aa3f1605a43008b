#!/usr/bin/env python3
"""Measures time and peak memory of `notes check` on an export with a table of its cases."""

import argparse
import os
import random
import statistics
import tempfile
from pathlib import Path

from measured_run import measure

SOURCE = Path(__file__).resolve().parent.parent
TEXT = "The specimen shows invasive carcinoma, and its margins are clear. " * 18
TABLES = {"registry": ("site,t,n,grade,side,type", 1), "billing": ("icd_code", 10)}  # columns, rows of a case


def write_export(folder: Path, notes: int, cases: int) -> None:
    """Gives each patient two stays. The notes of a stay lie far apart, and the tables have another order."""
    folder.mkdir()
    draw = random.Random(1)
    ids = [f"P{case // 2:07},{20_000_000 + case}" for case in range(cases)]
    with (folder / "notes.csv").open("w") as file:
        file.write("note_id,patient_id,hadm_id,text\n")
        file.writelines(f'N{note},{ids[note % cases]},"{TEXT}Ref {note}."\n' for note in range(notes))
    draw.shuffle(ids)
    for name, (columns, rows) in TABLES.items():
        with (folder / f"{name}.csv").open("w") as file:
            file.write(f"patient_id,hadm_id,{columns}\n")
            file.writelines(case + "".join(f",C{draw.randrange(30 * rows**2)}" for _ in columns.split(",")) + "\n"
                            for case in ids for _ in range(rows))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", type=Path, default=SOURCE / "build/release/cli/hippocrypt")
    parser.add_argument("--notes", type=int, nargs="+", default=[100_000, 1_000_000], help="sizes of the exports")
    parser.add_argument("--runs", type=int, default=3, help="runs whose median is printed")
    arguments = parser.parse_args()
    print("| table | notes | cases | time | peak memory |\n|---|---|---|---|---|")
    with tempfile.TemporaryDirectory() as folder:
        sizes = [(Path(folder, str(notes)), notes, 3 * notes // 10) for notes in arguments.notes]
        for size in sizes:
            write_export(*size)
        os.sync()
        for name, (columns, _) in TABLES.items():
            # The sizes take turns, so that a change in the machine's load affects all of them.
            turns = [[measure(arguments.program, "notes", "check", "--json", place / "notes.csv", "--label-file",
                              place / f"{name}.csv", "--label", columns) for place, _, _ in sizes]
                     for _ in range(arguments.runs)]
            for (_place, notes, cases), *runs in zip(sizes, *turns, strict=True):
                found = runs[0].result()["cases"]
                if found["cases"] != cases or found["rows_without_note"] or found["notes_without_row"]:
                    raise SystemExit(f"{name}: the join is wrong: {found}")
                print(f"| {name} | {notes:,} | {cases:,} | {statistics.median(run.seconds for run in runs):.2f} s | "
                      f"{max(run.peak_bytes for run in runs) / 1e6:.0f} MB |", flush=True)


if __name__ == "__main__":
    main()
