#!/usr/bin/env python3
"""Writes the synthetic tumour registry of data/registry. Every patient and sentence is invented."""

import argparse
import csv
import gzip
import io
import random
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

SEED = 2024
PATIENTS = 4000
NEW_PATIENTS = 60

# Shares of the reports that omit a field which the registry knows from the rest of the chart.
UNSTATED_T = 0.015
UNSTATED_GRADE = 0.2
# Shares of the cells of `t` and `grade` that are empty, and that hold a neighbouring value.
BLANK = 0.06
MISCODED = 0.005


@dataclass(frozen=True)
class Site:
    code: str
    name: str
    specimens: tuple[str, ...]
    tumours: tuple[str, ...]
    findings: tuple[str, ...]


SITES = (
    Site(
        "C18",
        "colon",
        ("Sigmoid colon, resection", "Ascending colon, hemicolectomy", "Large bowel, colectomy"),
        ("adenocarcinoma", "mucinous adenocarcinoma"),
        (
            "Two small polyps lie near the tumour.",
            "The appendix is unremarkable.",
            "Diverticula are present.",
        ),
    ),
    Site(
        "C34",
        "lung",
        ("Lung, upper lobe, lobectomy", "Lung, wedge excision", "Lower lobe with bronchus"),
        ("adenocarcinoma", "squamous cell carcinoma"),
        (
            "The remaining tissue shows emphysema.",
            "The pleura is smooth.",
            "There is focal pneumonia.",
        ),
    ),
    Site(
        "C50",
        "breast",
        ("Left breast, mastectomy", "Right breast, wide excision", "Lumpectomy with axillary fat"),
        ("invasive ductal carcinoma", "invasive lobular carcinoma"),
        (
            "The nipple is free of tumour.",
            "Microcalcifications are present.",
            "Oestrogen receptors are positive.",
        ),
    ),
    Site(
        "C64",
        "kidney",
        ("Left kidney, nephrectomy", "Right kidney, partial resection", "Nephrectomy with ureter"),
        ("clear cell carcinoma", "papillary carcinoma"),
        (
            "The cortex has a simple cyst.",
            "The adrenal gland is not included.",
            "Some glomeruli are scarred.",
        ),
    ),
    Site(
        "C67",
        "bladder",
        ("Urinary bladder, cystectomy", "Bladder dome, partial resection", "Radical cystectomy"),
        ("urothelial carcinoma", "squamous cell carcinoma"),
        (
            "The mucosa shows chronic cystitis.",
            "Both ureters are patent.",
            "The trigone is unremarkable.",
        ),
    ),
)
DIFFERENTIATION = {
    1: "well differentiated",
    2: "moderately differentiated",
    3: "poorly differentiated",
}
HISTORIES = (
    "Mass found at screening.",
    "Weight loss over three months.",
    "A biopsy elsewhere showed carcinoma.",
    "Incidental finding on imaging.",
    "Former smoker with diabetes.",
    "None given.",
)
MARGINS = (
    "All margins are clear.",
    "The tumour reaches the inked margin.",
    "The closest margin is {mm} mm.",
)
STAGES = (
    "Stage: pT{t} pN{n}.",
    "Pathological stage pT{t}, pN{n}.",
    "TNM: pT{t} N{n} MX.",
    "The tumour is staged as T{t}.",
)
GRADES = ("The tumour is {words}.", "Histological grade: G{grade}.", "It is {words} (G{grade}).")
NO_GRADES = ("Grading is deferred to an addendum.", "See the biopsy for grading.", "")


@dataclass(frozen=True)
class Tumour:
    site: Site
    t: int
    grade: int


def draw_tumour(rng: random.Random) -> Tumour:
    return Tumour(
        rng.choices(SITES, (5, 5, 7, 2, 2))[0],
        rng.choices((1, 2, 3, 4), (6, 7, 5, 2))[0],
        rng.choices((1, 2, 3), (2, 4, 3))[0],
    )


def report_of(tumour: Tumour, rng: random.Random) -> str:
    positive = rng.choice((0, 0, 0, 1, 2, 3))
    stage = "" if rng.random() < UNSTATED_T else rng.choice(STAGES)
    grade = rng.choice(NO_GRADES if rng.random() < UNSTATED_GRADE else GRADES)
    findings = [
        rng.choice(tumour.site.findings),
        rng.choice(MARGINS).format(mm=rng.randint(2, 25)),
        f"Lymph nodes with metastases: {positive} of {rng.randint(5, 24)}.",
    ]
    rng.shuffle(findings)
    kind = rng.choice(tumour.site.tumours).capitalize()
    diagnosis = [
        f"{kind}, {rng.randint(8, 25) + 12 * (tumour.t - 1)} mm.",
        grade.format(words=DIFFERENTIATION[tumour.grade], grade=tumour.grade),
        *findings,
        stage.format(t=tumour.t, n=min(positive, 1)),
    ]
    return (
        f"History: {rng.choice(HISTORIES)}\nSpecimen: {rng.choice(tumour.site.specimens)}.\n"
        f"Diagnosis: {' '.join(filter(None, diagnosis))}"
    )


def cell_of(letter: str, value: int, rng: random.Random) -> str:
    """Returns what the registry records, which may be blank or off by one."""
    chance = rng.random()
    if chance < BLANK:
        return ""
    if chance < BLANK + MISCODED:
        value += 1 if value == 1 else -1
    return f"{letter}{value}"


def write_table(path: Path, header: str, rows: Iterable[Sequence[str]]) -> None:
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows([header.split(","), *rows])
    data = text.getvalue().encode()
    path.write_bytes(gzip.compress(data, mtime=0) if path.suffix == ".gz" else data)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--out",
        type=Path,
        default=Path(__file__).resolve().parent.parent / "data/registry",
        help="Folder to write (default: data/registry)",
    )
    folder = parser.parse_args().out
    folder.mkdir(parents=True, exist_ok=True)
    rng = random.Random(SEED)
    tumours = {
        f"TR-{number:04}": draw_tumour(rng) for number in range(1, PATIENTS + NEW_PATIENTS + 1)
    }
    reports = [(patient, report_of(tumour, rng)) for patient, tumour in tumours.items()]
    registry = [
        (patient, tumour.site.code, cell_of("T", tumour.t, rng), cell_of("G", tumour.grade, rng))
        for patient, tumour in tumours.items()
    ]
    names = [("site", site.code, site.name) for site in SITES]
    names += [("grade", f"G{grade}", words) for grade, words in DIFFERENTIATION.items()]
    write_table(folder / "reports.csv.gz", "patient_id,text", reports[:PATIENTS])
    write_table(folder / "registry.csv", "patient_id,site,t,grade", registry[:PATIENTS])
    write_table(folder / "names.csv", "field,value,name", names)
    write_table(folder / "new.csv", "patient_id,text", reports[PATIENTS:])


if __name__ == "__main__":
    main()
