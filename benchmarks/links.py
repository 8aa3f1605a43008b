#!/usr/bin/env python3
"""Measures links on Chia, what they cost the mentions, and the time for a long note."""

import argparse
import statistics
import tempfile
from pathlib import Path

from document_corpora import Note, train
from local_runs import ROOT, Program, write_notes
from results_corpora import read_lines

HOLDERS = ("condition", "device", "drug", "measurement", "observation", "person", "procedure")
DEPENDENTS = ("multiplier", "temporal", "value")


def read_trials(program: Program, brat: Path, split: Path) -> list[Note]:
    """Returns the documents of the trials that `split` names, with their mentions and links."""
    converted = program.folder / "chia.jsonl"
    if not converted.exists():
        program.run("notes", "convert", brat, "--patient=file", "--patient-pattern=^NCT[0-9]+", "--output", converted,
                    *(f"--kind={kind}" for kind in HOLDERS + DEPENDENTS))
    trials = {note["patient_id"] for note in read_lines(split)}
    return [note | {"split": "heldout"} for note in read_lines(converted) if note["patient_id"] in trials]


def measure_time(program: Program, run: Path) -> None:
    seconds = []
    for mentions in (500, 5000):
        note = {"patient_id": "1", "text": "creatinine above 2 mg/dl, " * (mentions // 2)}
        file = write_notes(program.folder / "long.jsonl", [note])
        times = [program.run("extract", file, "--run", run).processor_seconds for _ in range(3)]
        seconds.append(statistics.median(times))
    print(f"500 mentions take {seconds[0]:.2f} s, and 5,000 take {seconds[1] / seconds[0]:.1f} times as long")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("brat", type=Path, help="Chia's folder chia_without_scope")
    add("splits", type=Path, help="Folder whose train, development and test.jsonl name the trials as patient_id")
    add("--heldout", choices=["test", "development"], default="test", help="Split that is scored")
    add("--runs", nargs="*", choices=["links", "mentions"], default=["links", "mentions"])
    add("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        program = Program(arguments.program.absolute(), Path(folder))
        notes = read_trials(program, arguments.brat, arguments.splits / "train.jsonl")
        scored = write_notes(program.folder / "scored.jsonl",
                             read_trials(program, arguments.brat, arguments.splits / f"{arguments.heldout}.jsonl"))
        links = [f"--link=has_{kind}={kind}:{','.join(HOLDERS)}" for kind in DEPENDENTS]
        for name in arguments.runs:
            run = train(program, notes, 600, *(links if name == "links" else []))
            print(program.run("eval", "extraction", "--run", run, "--data", scored, "--no-base").output, flush=True)
            if name == "links":
                measure_time(program, run)


if __name__ == "__main__":
    main()
