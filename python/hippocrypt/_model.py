"""A model that stays loaded, and answers in the form in which it is asked."""

from __future__ import annotations

import os
import time
import warnings
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any

from hippocrypt._cases import Cases, positions_by_case
from hippocrypt._loading import LoadedModel
from hippocrypt._program import HippocryptWarning
from hippocrypt._rows import GivenNotes, Rows, names_of
from hippocrypt._run import Run
from hippocrypt._tasks import with_assertion_folder

if TYPE_CHECKING:
    import pandas

type Texts = str | Iterable[str | None] | pandas.Series | pandas.DataFrame
#: A request ends at the first of these limits, so that the worker's memory does not grow with the input.
REQUEST_NOTES, REQUEST_CHARACTERS = 512, 1 << 20


class Model:
    """A model for answers, labels or facts that stays loaded. Only a review queue puts notes on the disk.

    `source` is a Run, the name or folder of one, an adapter, or a whole model. Keywords are flags of `extract` and
    `classify`, such as threads=2, labels=[...], accuracy=0.95, codes="terms.csv", assertion= with a second run, and
    model= for a base model that has moved. With terms={"drug": "drugs.txt"}, `source` may be left out.
    Threads may share it. A pickled copy carries the adapter, and is loaded once in each process that uses it.
    """

    def __init__(self, source: str | Path | Run | None = None, *, runs: str | Path = "runs", **flags: object) -> None:
        flags = {key: value.adapter if isinstance(value, Run) else value for key, value in flags.items()}
        if source is not None:
            flag, place = flag_of(source, runs)
            if flags.get(flag) is not None:
                raise TypeError(f"the first argument already names the {flag}; leave out {flag}=")
            flags[flag] = place
        self._loaded = LoadedModel(os.urandom(16))
        found = self._loaded.open(with_assertion_folder(flags, runs))
        self._name: str = found["adapter"] or found["model"] or "a list of terms"
        self.task: str | None = found["task"] or None  #: "generation", "classification" or "extraction"
        self.labels: list[str] = found["labels"]
        self.fields: list[str] = found["fields"]  #: with these, each label is "FIELD=VALUE"
        self._case: str = found["case"]
        self.kinds: list[str] = found["kinds"]

    def __repr__(self) -> str:
        return f"Model({self._name!r})"

    def __enter__(self) -> Model:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Frees the model's memory. A later call loads it again."""
        self._loaded.close()

    def predict(self, notes: Texts, *, text: str | None = None, case: Cases = None) -> Any:  # noqa: ANN401
        """Returns the label of a string, a list for a list, and a Series for a Series or a DataFrame.

        A blank note or a field for review has None, and with multi_label a note has a list. `text` names a column.
        With fields, a note has a dict, and a Series becomes a DataFrame. Each note gets the answer for its whole case:
        `case` is "note", "patient", a column or an ID for each note, and by default what the model has learned.
        """
        given, found = self._unmarked(notes, text, case)
        rows = given.result(found, self.fields or ["label"], {})
        if given.index is not None:
            return rows.to_pandas() if self.fields else rows.to_pandas()["label"]
        labels = [row if self.fields else row["label"] for row in rows]
        return labels[0] if isinstance(notes, str) else labels

    def predict_proba(self, notes: Texts, *, text: str | None = None, case: Cases = None) -> Any:  # noqa: ANN401
        """Returns each label's probability: a dict, a list of dicts, or a DataFrame with a column for each label."""
        given, found = self._unmarked(notes, text, case, all=True)
        rows = given.result([(place, {label: row[f"p_{label}"] for label in self.labels}) for place, row in found],
                            list(self.labels), {})
        rows.dtypes = dict.fromkeys(self.labels, "float64")
        return rows[0] if isinstance(notes, str) else in_form_of(given, rows)

    def classify(self, notes: Texts, *, text: str | None = None, case: Cases = None) -> Any:  # noqa: ANN401
        """Returns the row of `hippocrypt classify` for each note's case, with its evidence and its fields for review.

        The evidence names its note by the ID as a text, or else by the position.
        """
        given, found, columns = self._classified(notes, text, case)
        rows = given.result(found, columns, {})
        return rows[0] if isinstance(notes, str) else in_form_of(given, rows)

    def generate(self, notes: Texts, *, text: str | None = None) -> Any:  # noqa: ANN401
        """Returns the row of `hippocrypt generate` for each note: a dict, a list of dicts, or a DataFrame.

        A row has the answer, input_cut, answer_cut, new_numbers and new_words. A DataFrame is read by the columns
        that the model was trained on, unless `text` names another.
        """
        given = self._given(notes, text=text)
        rows = given.result(*self._rows(given, ask="rows", task="generation", text=text or "",
                                        are_records="record" in given.fields), {})
        return rows[0] if isinstance(notes, str) else in_form_of(given, rows)

    def extract(self, notes: Texts, *, threshold: float | None = None, text: str | None = None,  # noqa: PLR0913
                patient: str | None = None, note: str | None = None, keep: Iterable[str] = ()) -> Any:  # noqa: ANN401
        """Returns a row for each mention: a DataFrame with the index of its note, or else a list of dicts.

        For a list, "note" is the position in it. `text`, `patient` and `note` name columns that are not recognised,
        and `keep` those to copy into every row.
        """
        given = self._given(notes, text=text, patient=patient, note=note)
        kept = names_of(keep)
        if missing := [name for name in kept if not given.has(name)]:
            raise ValueError(f"the notes have no column '{missing[0]}' to keep")
        found, columns = self._rows(given, threshold, ask="rows", task="extraction")
        sources = {} if isinstance(notes, str) else dict(given.ids)
        columns = [*sources, *columns]
        for name in kept:
            column = name
            while column in columns:
                column = f"input_{column}"
            columns.append(column)
            sources[column] = name
        return in_form_of(given, given.result(found, columns, sources))

    def note_nlp(self, notes: pandas.DataFrame, *, threshold: float | None = None, text: str | None = None,
                 note: str | None = None) -> pandas.DataFrame:
        """Returns the mentions or labels as rows of OMOP's NOTE_NLP, with note_nlp_id counted from 1 in each call."""
        given = self._given(notes, text=text, note=note)
        if given.frame is None or "note" not in given.ids or given.frame[given.ids["note"]].isna().any():
            raise ValueError("NOTE_NLP needs every note's ID; pass a DataFrame with note_id, or name it with note=")
        found, columns = self._rows(given, threshold, ask="note_nlp", time=int(time.time()),
                                    task=self.task if self.task not in (None, "generation") else "extraction")
        for number, (_, row) in enumerate(found, 1):
            row["note_nlp_id"] = number
        return given.result(found, columns, {"note_id": given.ids["note"]}).to_pandas()

    def _given(self, notes: Texts, **named: str | None) -> GivenNotes:
        given = GivenNotes(notes, self._loaded.ask, named)
        for role in ("patient", "note"):
            if named.get(role) not in (None, "none") and role not in given.ids:
                raise ValueError(f"the notes have no column '{named[role]}'")
        return given

    def _classified(self, notes: Texts, text: str | None, case: Cases,
                    **request: bool) -> tuple[GivenNotes, list[tuple[int, dict[str, Any]]], list[str]]:
        given = self._given(notes, text=text)
        cases = positions_by_case(given, case, self._case)
        return given, *self._rows(given, None, cases, ask="rows", task="classification", by_case=bool(cases), **request)

    def _unmarked(self, notes: Texts, text: str | None, case: Cases,
                  **request: bool) -> tuple[GivenNotes, list[tuple[int, dict[str, Any]]]]:
        given, found, columns = self._classified(notes, text, case, **request)
        if "hippocrypt_origin" in columns:
            warnings.warn("these labels come from a model without noise, or from thresholds, and cannot carry a mark; "
                          "train no private model on them, or use classify", HippocryptWarning, stacklevel=3)
        return given, found

    def _rows(self, given: GivenNotes, threshold: float | None = None, cases: list[list[int]] | None = None,
              **request: object) -> tuple[list[tuple[int, dict[str, Any]]], list[str]]:
        """Returns each row with the position of its note, and the columns."""
        if self.task not in (None, request["task"]):
            method = {"extraction": "extract", "generation": "generate"}.get(str(self.task), "predict or predict_proba")
            raise TypeError(f"this model is for {self.task}; use {method}")
        if threshold is not None:
            if not 0 <= threshold <= 1:
                raise ValueError("the threshold must be between 0 and 1")
            request["threshold"] = float(threshold)
        texts = given.texts()
        patients = given.id_texts("patient", [""] * len(texts))
        ids = list(zip(patients, given.id_texts("note", range(len(texts))), strict=True))
        by_note: dict[int, list[dict[str, Any]]] = {}
        for piece in pieces_of(texts, cases or [[place] for place in range(len(texts))]):
            places = [place for case in piece for place in case]
            answer = self._loaded.ask({**request, "texts": [texts[place] for place in places],
                                       "ids": [ids[place] for place in places], "has_note_ids": "note" in given.ids,
                                       "cases": list(map(len, piece)), "are_prompts": "prompt" in given.fields})
            by_note.update(zip(places, answer["rows"], strict=True))
        return [(place, row) for place in range(len(texts)) for row in by_note[place]], answer["columns"]


def flag_of(source: str | Path | Run, runs: str | Path) -> tuple[str, object]:
    """Returns whether `source` is a run, an adapter or a model, and where it is."""
    if isinstance(source, Run):
        return "run", source.folder
    path = Path(source)
    if (path / "adapter_config.json").is_file() or path.suffix in (".ckpt", ".bin"):
        return "adapter", source
    if (path / "config.json").is_file() or path.suffix == ".gguf":
        return "model", source
    try:
        return "run", Run(source, runs).folder
    except FileNotFoundError:
        if path.exists() or {"/", ":"} & set(str(source)):  # It may be a name on Hugging Face or in Ollama.
            return "model", source
        raise


def pieces_of(texts: list[str], cases: list[list[int]]) -> Iterator[list[list[int]]]:
    """Yields the whole cases of each request. There is always one, since its answer names the columns."""
    begin = notes = size = 0
    for end, case in enumerate(cases):
        if notes >= REQUEST_NOTES or size >= REQUEST_CHARACTERS:
            yield cases[begin:end]
            begin, notes, size = end, 0, 0
        notes += len(case)
        size += sum(len(texts[place]) for place in case)
    yield cases[begin:]


def in_form_of(given: GivenNotes, rows: Rows) -> Rows | pandas.DataFrame:
    return rows if given.index is None else rows.to_pandas()
