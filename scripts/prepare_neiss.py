#!/usr/bin/env python3
"""Turns the public sample of NEISS into the first tutorial's tables, in the current folder.

  all.csv      the training visits of all hospitals
  half.csv     every second one of them, which the tutorial trains on to save time
  median.csv   the training visits of one hospital of median size
  largest.csv  the training visits of the largest hospital
  scoring.csv  the development visits, on which the models are scored

The first four tables also have 100 of the development visits, marked as held out, for a run's own
verdict. A hash of the case number gives the split of docs/reference/results.md. Its test visits are
left out.
"""

import argparse
import collections
import csv
import hashlib
from pathlib import Path

CODE_COLUMNS = ("Diagnosis", "Body_Part", "Product_1")
SOURCE_COLUMNS = ("CPSC_Case_Number", "PSU", "Narrative", *CODE_COLUMNS)
HELD_OUT_VISITS = 100

Visit = dict[str, str]


def normalised(text: str) -> str:
    return " ".join(text.lower().split())


def visit_of(row: dict[str, str]) -> Visit:
    """Semicolons separate the answer's codes, so one within a code becomes a comma."""
    codes = [normalised(row[column]).replace(";", ",") for column in CODE_COLUMNS]
    return {"patient_id": row["CPSC_Case_Number"], "hospital": row["PSU"],
            "input": normalised(row["Narrative"]), "answer": "; ".join(codes)}


def split_of(visit: Visit) -> str:
    tenth = int(hashlib.sha256(visit["patient_id"].encode()).hexdigest(), 16) % 10
    return {0: "test", 1: "development"}.get(tenth, "train")


def read_visits(source: Path) -> list[Visit]:
    try:
        with source.open(encoding="utf-8", newline="") as file:
            rows = csv.DictReader(file, restval="")
            for column in SOURCE_COLUMNS:
                if column not in (rows.fieldnames or ()):
                    raise SystemExit(f"{source} is not NEISS's sample: it has no column {column}")
            return [visit_of(row) for row in rows]
    except (OSError, UnicodeDecodeError) as error:
        raise SystemExit(f"cannot read {source}: {error}") from None


def write_visits(table: Path, visits: list[Visit]) -> None:
    with table.open("w", encoding="utf-8", newline="") as file:
        writer = csv.DictWriter(file, list(visits[0]))
        writer.writeheader()
        writer.writerows(visits)


def write_training_table(table: Path, training: list[Visit], development: list[Visit]) -> None:
    rows = [visit | {"split": "train"} for visit in training]
    rows += [visit | {"split": "heldout"} for visit in development[:HELD_OUT_VISITS]]
    write_visits(table, rows)
    print(f"wrote {table}, with {len(training)} training visits")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("source", type=Path, help="the file NEISS_17-21_sample.csv")
    source = parser.parse_args().source
    visits = read_visits(source)
    training = [visit for visit in visits if split_of(visit) == "train"]
    development = [visit for visit in visits if split_of(visit) == "development"]
    if not training or not development:
        raise SystemExit(f"{source} has too few visits for a training and a development split")
    sizes = collections.Counter(visit["hospital"] for visit in training)
    by_size = [name for name, _ in sizes.most_common()]
    write_training_table(Path("all.csv"), training, development)
    write_training_table(Path("half.csv"), training[::2], development)
    chosen = {"median.csv": by_size[len(sizes) // 2], "largest.csv": by_size[0]}
    for table, hospital in chosen.items():
        own = [visit for visit in training if visit["hospital"] == hospital]
        write_training_table(Path(table), own, development)
    write_visits(Path("scoring.csv"), development)
    print(f"wrote scoring.csv, with {len(development)} other visits")


if __name__ == "__main__":
    main()
