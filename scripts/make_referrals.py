#!/usr/bin/env python3
"""Writes the synthetic referrals of data/referrals. Every patient and sentence is invented."""

import argparse
import csv
import random
from dataclasses import dataclass
from pathlib import Path

SEED = 2027
PATIENTS = 1000
HELD_OUT = 100


@dataclass(frozen=True)
class Pathway:
    answer: str
    complaints: tuple[str, ...]


# No hospital sees another's complaints, so only the federation can learn all six answers.
HOSPITALS = {
    "st-anna": (
        Pathway(
            "Heart clinic, with an ECG.",
            ("palpitations", "a racing pulse", "an irregular pulse", "skipped beats"),
        ),
        Pathway(
            "Chest clinic, with spirometry.",
            ("wheeze", "a dry cough", "green sputum", "breathlessness"),
        ),
    ),
    "riverside": (
        Pathway(
            "Kidney clinic, with an ultrasound.",
            ("loin pain", "frothy urine", "blood in the urine", "a rising creatinine"),
        ),
        Pathway(
            "Skin clinic, with a biopsy.",
            ("a changing mole", "an itchy rash", "a scaly plaque", "a bleeding nodule"),
        ),
    ),
    "northgate": (
        Pathway(
            "Eye clinic, with a slit lamp.",
            ("blurred vision", "a red eye", "floaters", "double vision"),
        ),
        Pathway(
            "Joint clinic, with an X-ray.",
            ("a swollen knee", "a stiff hip", "a painful shoulder", "a locked elbow"),
        ),
    ),
}
PERSONS = ("A {age} year old {sex}", "This {sex} of {age}", "A {sex} aged {age}")
VERBS = ("has", "reports", "presents with", "complains of")
DURATIONS = ("", " for {count} days", " for {count} weeks", " since last month")


def referral_of(pathway: Pathway, rng: random.Random) -> str:
    person = rng.choice(PERSONS).format(age=rng.randint(20, 79), sex=rng.choice(("man", "woman")))
    complaints = " and ".join(rng.sample(pathway.complaints, rng.randint(1, 2)))
    duration = rng.choice(DURATIONS).format(count=rng.randint(2, 9))
    return f"{person} {rng.choice(VERBS)} {complaints}{duration}."


def write_hospital(path: Path, pathways: tuple[Pathway, ...], rng: random.Random) -> None:
    with path.open("w", encoding="utf-8", newline="") as file:
        table = csv.writer(file, lineterminator="\n")
        table.writerow(("patient_id", "split", "input", "answer"))
        for number in range(PATIENTS):
            pathway = rng.choice(pathways)
            patient = f"{path.stem[0].upper()}-{number + 1:04}"
            split = "heldout" if number < HELD_OUT else "train"
            table.writerow((patient, split, referral_of(pathway, rng), pathway.answer))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    default = Path(__file__).resolve().parent.parent / "data/referrals"
    parser.add_argument("--out", type=Path, default=default, help="Folder to write the tables into")
    folder = parser.parse_args().out
    folder.mkdir(parents=True, exist_ok=True)
    rng = random.Random(SEED)
    for name, pathways in HOSPITALS.items():
        write_hospital(folder / f"{name}.csv", pathways, rng)


if __name__ == "__main__":
    main()
