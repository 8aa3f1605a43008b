"""A registry whose site is always stated, and whose stage a quarter of the cases leave to chance."""

import csv
import random
from pathlib import Path

SITES = {"lung": "Wedge of the lung.", "colon": "Segment of the colon."}
STAGES = {"early": "The tumour is early.", "late": "The tumour is late."}
FIELDS = ("--label", "site", "--label", "p_stage")
HOSTILE = "=CMD() <script>alert(1) Größe 😀 of the"  # A closed element would be converted as HTML.


def write_table(file: Path, rows: list[dict[str, str]]) -> None:
    with file.open("w", newline="", encoding="utf-8") as out:
        table = csv.DictWriter(out, list(rows[0]))
        table.writeheader()
        table.writerows(rows)


def read_table(file: Path) -> list[dict[str, str]]:
    with file.open(newline="", encoding="utf-8-sig") as rows:
        return list(csv.DictReader(rows))


def write_registry(folder: Path) -> dict[str, dict[str, str]]:
    """Writes the coded notes, the new ones, both together and labels/registry.csv. Returns the new patients' truth."""
    draw = random.Random(1)
    notes, rows = [], []
    for number in range(520):
        site, stage = draw.choice(list(SITES)), draw.choice(list(STAGES))
        texts = [f"Report {number} é.\n\n{SITES[site]}", STAGES[stage] if number % 4 else "The slides are pending."]
        if number >= 400:
            texts[0] = f"Report {number} é.\n\n{HOSTILE} {site}."
        split = "heldout" if number < 200 or number >= 510 else "train"
        notes += [{"patient_id": f"p{number}", "note_id": f"{number}{'ab'[i]}", "split": split, "text": text}
                  for i, text in enumerate(texts)]
        rows.append({"patient_id": f"p{number}", "site": site, "p_stage": stage})
    (folder / "labels").mkdir()
    for name, table in (("coded", notes[:800]), ("new", notes[800:]), ("all", notes), ("labels/registry", rows[:400])):
        write_table(folder / f"{name}.csv", table)
    return {row["patient_id"]: row for row in rows[400:]}
