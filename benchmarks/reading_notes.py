#!/usr/bin/env python3
"""Measures time and peak memory of reading large exports, beside Python's csv and json modules."""

import argparse
import base64
import csv
import gzip
import json
import shutil
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from measured_run import MeasuredRun, measure

SOURCE = Path(__file__).resolve().parent.parent
NOTES_PER_PATIENT = 4


def invented_notes(count: int) -> Iterator[tuple[str, str, str]]:
    """Yields patient ID, note ID and text. A patient's notes lie far apart, as in an export by date."""
    lines = (SOURCE / "data/hospitals/lakeview.jsonl").read_text(encoding="utf-8").splitlines()
    texts = [json.loads(line)["text"] for line in lines]
    for number in range(count):
        patient = number % max(count // NOTES_PER_PATIENT, 1)
        yield f"P{patient:07}", f"N{number:08}", f"{texts[number % len(texts)]} Ref {number}."


def write_table(path: Path, count: int) -> int:
    """Writes a gzipped CSV file, and returns its unpacked size."""
    plain = path.with_suffix("")
    with plain.open("w", encoding="utf-8", newline="") as file:
        table = csv.writer(file)
        table.writerow(["patient_id", "note_id", "text"])
        table.writerows(invented_notes(count))
    with plain.open("rb") as source, gzip.open(path, "wb", compresslevel=1) as target:
        shutil.copyfileobj(source, target)
    size = plain.stat().st_size
    plain.unlink()
    return size


def write_fhir(path: Path, count: int) -> int:
    """Writes DocumentReference resources as a bulk export does, and returns the size."""
    with path.open("w", encoding="utf-8") as file:
        for patient, note, text in invented_notes(count):
            attachment = {"contentType": "text/plain; charset=utf-8", "data": base64.b64encode(text.encode()).decode()}
            print(json.dumps({"resourceType": "DocumentReference", "id": note, "status": "current",
                              "subject": {"reference": f"Patient/{patient}"},
                              "content": [{"attachment": attachment}]}), file=file)
    return path.stat().st_size


def read_with_python(path: Path) -> int:
    """Keeps every text under its patient, as a training script would, and returns their number."""
    patients: dict[str, list[str]] = {}
    if path.suffix == ".gz":
        with gzip.open(path, "rt", encoding="utf-8", newline="") as table:
            for row in csv.DictReader(table):
                patients.setdefault(row["patient_id"], []).append(row["text"])
    else:
        with path.open(encoding="utf-8") as lines:
            for resource in map(json.loads, lines):
                text = base64.b64decode(resource["content"][0]["attachment"]["data"]).decode()
                patients.setdefault(resource["subject"]["reference"], []).append(text)
    return sum(map(len, patients.values()))


def train_one_step(program: Path, path: Path, count: int) -> MeasuredRun:
    """Charges an account in a folder of its own, with a batch of about ten patients."""
    config = path.with_name("study.toml")
    config.write_text(
        f'[run]\nrounds = 1\nsteps_per_round = 1\n[model]\npath = "{SOURCE / "data/model"}"\n'
        f"[privacy]\nnoise_multiplier = 1\ndelta = 1e-7\npatients = {count}\nexpected_lot = 10\n"
        f"sampling_rate = {min(10 * NOTES_PER_PATIENT / count, 1)}\n"
        f'[encryption]\noracle = "plain-int8"\n[[hospital]]\nname = "large"\nnotes = "{path.name}"\n')
    return measure(program, "train", config, "--runs", path.with_name("runs"), HIPPOCRYPT_HOME=path.with_name("home"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", type=Path, default=SOURCE / "build/release/cli/hippocrypt")
    parser.add_argument("--notes", type=int, nargs="+", default=[100_000, 1_000_000], help="sizes of the exports")
    parser.add_argument("--read", type=Path, help="only read this export with Python, and print its number of notes")
    arguments = parser.parse_args()
    if arguments.read:
        print(read_with_python(arguments.read))
        return
    print("| export | notes | unpacked size | `notes check` | Python | `train`, one step |\n|---|---|---|---|---|---|")
    for name, file, write in (("gzipped CSV", "notes.csv.gz", write_table), ("FHIR", "notes.ndjson", write_fhir)):
        for count in arguments.notes:
            with tempfile.TemporaryDirectory() as folder:
                path = Path(folder) / file
                size = write(path, count)
                checked = measure(arguments.program, "notes", "check", "--json", path)
                python = measure(sys.executable, __file__, "--read", path)
                if not checked.result()["notes"] == python.result() == count:
                    raise SystemExit(f"{name}: the readers do not both find {count} notes")
                runs = (checked, python, train_one_step(arguments.program, path, count))
            cells = " | ".join(f"{run.seconds:.1f} s, {run.peak_bytes / 1e6:.0f} MB" for run in runs)
            print(f"| {name} | {count:,} | {size / 1e6:.0f} MB | {cells} |", flush=True)


if __name__ == "__main__":
    main()
