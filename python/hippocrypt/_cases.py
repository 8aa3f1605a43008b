"""Groups the caller's notes into the cases that a model answers."""

from __future__ import annotations

import warnings
from collections.abc import Hashable, Iterable
from typing import TYPE_CHECKING

from hippocrypt._program import HippocryptWarning

if TYPE_CHECKING:
    from hippocrypt._rows import GivenNotes

type Cases = str | Iterable[Hashable] | None


def positions_by_case(given: GivenNotes, case: Cases, learned: str) -> list[list[int]] | None:
    """Returns the positions of each case's notes, or None if each note stands alone. No case spans patients."""
    if case is None or isinstance(case, str):
        columns = id_columns(given, case or learned or "note", is_required=case is not None)
    else:
        columns = [list(case)]
        if len(columns[0]) != len(given.texts()):
            raise ValueError("case= must name a column, or hold one ID for each note")
    if not columns:
        return None
    patients = given.frame[given.ids["patient"]].tolist() if "patient" in given.ids else None
    cases: dict[Hashable, list[int]] = {}
    for place, ids in enumerate(zip(*columns, strict=True)):
        is_blank = any(str(one).strip() in ("", "None", "nan", "NaT", "<NA>") for one in ids)
        cases.setdefault(place if is_blank else (str(patients[place]) if patients else "", ids), []).append(place)
    return list(cases.values())


def id_columns(given: GivenNotes, names: str, *, is_required: bool) -> list[list[Hashable]]:
    """Returns the values of the columns that name a case; none if each note is one."""
    if names == "note":
        return []
    wanted = [name.strip().lower() for name in names.split(",")]
    known = given.case_columns(wanted) | given.ids
    if all(name in known for name in wanted):
        return [given.frame[known[name]].tolist() for name in wanted]
    if is_required:
        raise ValueError(f"the notes have no column '{names}' for their cases")
    if "patient" in given.ids:
        warnings.warn(f"the notes lack the column '{names}' that named the model's cases, so each is answered alone; "
                      "name their cases with case=", HippocryptWarning, stacklevel=6)
    return []
