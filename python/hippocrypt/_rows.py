"""Takes notes in the caller's form, and gives results the caller's index and IDs."""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Callable, Iterable, Mapping
from typing import TYPE_CHECKING, Any

from hippocrypt._notes import flat_frame, is_frame, lines_of
from hippocrypt._run import Table

if TYPE_CHECKING:
    import pandas

#: These columns have the same type in every table, also in an empty one.
DTYPES = {"begin": "int64", "end": "int64", "tokens": "int64", "in_note": "bool", "confidence": "float64",
          "note_nlp_id": "int64", "section_concept_id": "Int64", "note_nlp_concept_id": "Int64",
          "note_nlp_source_concept_id": "Int64", "code_score": "float64", "concept_id": "Int64",
          "is_standard": "boolean", "input_cut": "bool", "answer_cut": "bool"}


class Rows(Table[dict[str, Any]]):
    """Results about notes. Their DataFrame has the index of the notes."""

    def __init__(self, rows: Iterable[dict[str, Any]], columns: list[str]) -> None:
        super().__init__(rows)
        self.columns = columns
        self.dtypes: dict[str, Any] = {}  #: of the caller's own columns
        self.labels: Any = None  #: the caller's index for each of the rows as they were given
        self._given = list(self)

    def to_pandas(self) -> pandas.DataFrame:
        import pandas  # noqa: PLC0415

        names = dict.fromkeys([*(self.columns or ()), *(name for row in self for name in row)])
        columns = {}
        for name in names:
            cells = [row.get(name) for row in self]
            dtype = "float64" if name.startswith("p_") else DTYPES.get(name, None if cells else object)
            dtype = "Int64" if name.endswith(("evidence_begin", "evidence_end")) else dtype
            if any(isinstance(cell, (str, list)) for cell in cells):  # A field may have any name, such as p_stage.
                dtype = None
            dtype = "Int64" if dtype == "int64" and None in cells else dtype
            columns[name] = pandas.Series(cells, dtype=self.dtypes.get(name, dtype))
        frame = pandas.DataFrame(columns)
        # The caller may have sorted, shortened or extended this list.
        places = {id(row): place for place, row in enumerate(self._given)}
        if self.labels is not None and all(id(row) in places for row in self):
            frame.index = self.labels.take([places[id(row)] for row in self])
        return frame


class GivenNotes:
    """A string, a list, a Series or a DataFrame. `ask` reaches the program, which knows the names of columns."""

    def __init__(self, notes: Any, ask: Callable[[dict[str, object]], dict[str, Any]],  # noqa: ANN401
                 options: Mapping[str, object], *, needs_text: bool = True) -> None:
        if isinstance(notes, (bytes, Mapping, set, os.PathLike)) or not isinstance(notes, Iterable):
            raise TypeError(f"notes must be a string, a list, a Series or a DataFrame, not {type(notes).__name__}")
        given: Any = notes
        self._ask = ask
        is_series = "pandas" in sys.modules and isinstance(notes, sys.modules["pandas"].Series)
        self.index = given.index if is_series or is_frame(notes) else None
        self.frame: Any = None
        named = {role: str(options[role]) for role in ("text", "patient", "note") if options.get(role) is not None}
        if self.index is None:
            self._texts = [notes] if isinstance(notes, str) else list(notes)
            self.fields: dict[str, Any] = {"text": "text", "note": "note_id"}
        else:
            self.frame = flat_frame(given.to_frame("text") if is_series else given).rename(columns=str)
            self.fields = ask({"ask": "fields", "names": list(self.frame.columns), "needs_text": needs_text, **named,
                               **({"text": "text"} if is_series else {})})
        self.ids: dict[str, str] = {role: self.fields[role] for role in ("patient", "note") if role in self.fields}

    def case_columns(self, names: list[str]) -> dict[str, str]:
        """Returns the column for each of these IDs of a case that the notes have, perhaps under a synonym."""
        if self.frame is None:
            return {}
        return dict(self._ask({"ask": "case_columns", "names": list(self.frame.columns), "wanted": names})["columns"])

    def has(self, name: str) -> bool:
        return self.frame is not None and name in self.frame.columns

    def texts(self) -> list[str]:
        """Returns the text of each note; a missing one is blank. An input of several columns is a JSON object."""
        if self.frame is None:
            return list(map(text_of, self._texts))
        if "record" in self.fields:
            return [line.decode() for line in lines_of(self.frame[self.fields["record"]])]
        name = self.fields.get("text", self.fields.get("prompt"))
        if name is None:
            raise ValueError("these notes are conversations or instructions; pass the column with their documents")
        return list(map(text_of, self.frame[name].tolist()))

    def id_texts(self, role: str, default: Iterable[object]) -> list[str]:
        """Returns each note's ID of the patient or the note as a text."""
        is_named = self.frame is not None and role in self.ids
        return list(map(str, self.frame[self.ids[role]].tolist() if is_named else default))

    def lines(self, position: str) -> Iterable[bytes]:
        """Returns the notes as JSON Lines, with their positions in a further field."""
        if self.frame is not None:
            return lines_of(self.frame.assign(**{position: range(len(self.frame))}))
        return (json.dumps({"note_id": place, "text": text, position: place}).encode() + b"\n"
                for place, text in enumerate(self.texts()))

    def result(self, found: list[tuple[int, dict[str, Any]]], columns: list[str], sources: Mapping[str, str], *,
               indexed: bool = True) -> Rows:
        """Makes a table of rows and their notes' positions. `sources` names the caller's columns to copy."""
        own = {column: range(len(self._texts)) if self.frame is None else self.frame[name].tolist()
               for column, name in sources.items()}
        rows = Rows(({name: own[name][place] if name in own else row[name] for name in columns}
                     for place, row in found), columns)
        rows.dtypes = {column: "int64" if self.frame is None else self.frame[name].dtype
                       for column, name in sources.items()}
        if indexed and self.index is not None:
            rows.labels = self.index.take([place for place, _ in found])
        return rows


def text_of(value: object) -> str:
    if isinstance(value, str):
        return value
    if value is None or str(value) in ("nan", "<NA>"):
        return ""
    raise TypeError(f"a note must be a string or missing, not {type(value).__name__}")


def names_of(names: object) -> list[str]:
    """Returns None, one name or several as a list."""
    if isinstance(names, Iterable) and not isinstance(names, str):
        return list(map(str, names))
    return [] if names is None else [str(names)]
