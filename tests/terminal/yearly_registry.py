"""Writes invented reports and their registry, one export a year."""

import random
from collections.abc import Sequence
from pathlib import Path

SITES = ("lung", "colon", "breast")


def write_export(path: Path, patients: Sequence[int], sites: Sequence[str] = SITES) -> None:
    """Writes PATH.csv and PATH-registry.csv. Every fourth patient's report is a draft."""
    notes, registry = ["patient_id,status,text"], ["patient_id,site,t"]
    for patient in patients:
        dice = random.Random(patient)
        site, stage = dice.choice(sites), dice.choice(("T1", "T2", "T3"))
        notes.append(f"P{patient},{'final' if patient % 4 else 'draft'},"
                     f"Specimen {patient} of {path.name}. Carcinoma of the {site}. Stage p{stage}.")
        registry.append(f"P{patient},{site},{stage}")
    Path(f"{path}.csv").write_text("\n".join(notes) + "\n")
    Path(f"{path}-registry.csv").write_text("\n".join(registry) + "\n")
