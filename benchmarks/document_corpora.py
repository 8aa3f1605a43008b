"""Trains MiniLM on annotated documents, and lists the places that they mark."""

import hashlib
from pathlib import Path
from typing import Any

from local_runs import Program, write_notes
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


def marked_places(notes: list[Note]) -> set[Place]:
    return {(note["note_id"], span.get("label") or span["kind"], span["start"], span["end"])
            for note in notes for span in note["spans"]}
