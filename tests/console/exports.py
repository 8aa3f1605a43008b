"""Synthetic notes as hospitals and annotation tools export them."""

import csv
import json
import zipfile
from pathlib import Path

from console import SOURCE

FINDINGS = {"auffällig": "Chest pain and fever", "unauffällig": "No complaints, feels well"}


def write_labelled(path: Path, notes: int = 120) -> Path:
    """Writes what a German spreadsheet saves: two notes for each patient, and every fifth with the wrong label."""
    labels = list(FINDINGS)
    with path.open("w", encoding="utf-8-sig", newline="") as file:
        rows = csv.writer(file, delimiter=";")
        rows.writerow(["Kürzel", "Station", "Beurteilung", "Einstufung"])
        rows.writerows([f"K{i // 2}", "=1+1" if i % 3 else "<b>Süd</b>", f"{FINDINGS[labels[i % 2]]}; day {i}.",
                        labels[(i + (i % 5 == 0)) % 2]] for i in range(notes))
    return path


def write_annotated(path: Path, notes: int = 150) -> Path:
    """Writes an archive in brat's format, with a folder for each patient."""
    lines = (SOURCE / "data/extraction/st-anna.jsonl").read_text(encoding="utf-8").splitlines()
    with zipfile.ZipFile(path, "w") as archive:
        for note in map(json.loads, lines[:notes]):
            text = note["prompt"].removesuffix("\nFacts:")
            facts = [(kind, text.index(value), value) for kind, values in json.loads(note["completion"]).items()
                     for value in values if value in text]
            name = f"{note['patient_id']}/{note['note_id']}"
            archive.writestr(f"{name}.txt", text)
            archive.writestr(f"{name}.ann", "".join(f"T{i}\t{kind} {begin} {begin + len(value)}\t{value}\n"
                                                    for i, (kind, begin, value) in enumerate(facts, 1)))
    return path
