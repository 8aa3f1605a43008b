"""Divides a DataFrame by its column "hospital", whose spellings count as task/notes/partition.hpp counts them."""

from __future__ import annotations

import re
import unicodedata
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import pandas


def plain_spelling(name: str) -> str:
    """Returns a name without capitals, spaces, leading zeros and a whole number's decimals."""
    letters = "".join(unicodedata.normalize("NFKC", name).casefold().split())
    return re.sub(r"^(\d+)\.0+$", r"\1", re.sub(r"^(\D*)0+(?=\d)", r"\1", letters))


def frames_of_hospitals(notes: pandas.DataFrame, hospital: str | None) -> dict[str, pandas.DataFrame]:
    """Returns each hospital's rows, under the spelling of `hospital` or else of its first row."""
    if notes["hospital"].isna().any():
        raise ValueError("the column 'hospital' has missing values; every note needs its hospital")
    column = notes["hospital"].astype(str)
    spellings = {plain_spelling(hospital): hospital} if hospital else {}
    names = {one: spellings.setdefault(plain_spelling(one), one.strip()) for one in column.unique()}
    return {str(name): rows for name, rows in notes.drop(columns="hospital").groupby(column.map(names), sort=False)}
