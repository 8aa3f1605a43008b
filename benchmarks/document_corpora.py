"""Trains MiniLM on annotated documents, and scores what it extracts by offsets."""

import hashlib
import re
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from local_runs import Program, write_notes
from results_corpora import read_lines
from results_runs import MINILM

Note = dict[str, Any]
Place = tuple[str, str, int, int]  # note, kind, begin, end


def train(program: Program, notes: list[Note], patients: int, *flags: object, epsilon: str = "8") -> Path:
    """Returns the run's folder. The last patient is held out for the run's verdict."""
    last = notes[-1]["patient_id"]
    file = write_notes(program.folder / "train.jsonl",
                       (note | {"split": "heldout" if note["patient_id"] == last else "train"} for note in notes))
    config = program.folder / f"{hashlib.sha256(file.read_bytes() + repr(flags).encode()).hexdigest()[:8]}.toml"
    config.unlink(missing_ok=True)
    program.run("init", "--output", config, "--notes", file, "--model", MINILM, "--practice", f"--epsilon={epsilon}",
                "--accept-found", "--patients", patients, *flags)
    return program.train("train", config).folder


def extract(program: Program, run: Path, notes: Iterable[Note]) -> list[Note]:
    table = program.folder / "found.jsonl"
    program.run("extract", write_notes(program.folder / "notes.jsonl", notes), "--run", run, "--output", table)
    return [row for row in read_lines(table) if row["kind"]]


def marked_places(notes: list[Note]) -> set[Place]:
    return {(note["note_id"], span.get("label") or span["kind"], span["start"], span["end"])
            for note in notes for span in note["spans"]}


def strict_f1(program: Program, run: Path, notes: list[Note]) -> float:
    marked = marked_places(notes)
    found = {(row["note"], row["kind"], row["begin"], row["end"]) for row in extract(program, run, notes)}
    return 200 * len(marked & found) / (len(marked) + len(found))


def lines_of(notes: list[Note]) -> Iterator[Note]:
    """Yields each line as a note of the same patient."""
    for note in notes:
        for line in re.finditer(r"[^\n]*\S[^\n]*", note["text"]):
            spans = [span | {"start": span["start"] - line.start(), "end": span["end"] - line.start()}
                     for span in note["spans"] if line.start() <= span["start"] and span["end"] <= line.end()]
            yield note | {"note_id": f"{note['note_id']}_{line.start()}", "text": line[0], "spans": spans}
