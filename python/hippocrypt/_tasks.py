"""Applies a model to notes: labels, facts, and the measures of both."""

from __future__ import annotations

import json
from contextlib import suppress
from pathlib import Path
from typing import Any, Iterable, Mapping

from hippocrypt._notes import NoteFiles, Notes, ReadOptions
from hippocrypt._program import call
from hippocrypt._run import Run, Table

#: These lists of a configuration are flags that take one value at a time.
SINGULAR = {"kinds": "kind", "attributes": "attribute"}


def classify(notes: Notes, *, adapter: str | Path | Run | None = None,  # noqa: PLR0913
             model: str | Path | None = None, output: str | Path | None = None,
             read_options: ReadOptions | None = None, runs: str | Path = "runs",
             **flags: object) -> Table[dict[str, Any]]:
    """Returns the label of each note, and the probability of each label as p_LABEL.

    `notes` is a DataFrame or a path; a DataFrame is copied to `runs`/.notes for the time of the call.
    `adapter` knows its labels and its base model. Without one, give `model` and labels=[...].
    `output` keeps the rows as JSON Lines, and lets the same call continue after an interrupt.
    Other keywords are flags of the command, such as per="patient" and keep=["ward"].
    """
    return rows_of("classify", notes, output, runs,
                   {**model_flags(adapter, model, runs), **(read_options or {}), **flags})


def extract(notes: Notes, *, adapter: str | Path | Run | None = None,  # noqa: PLR0913
            model: str | Path | None = None, output: str | Path | None = None,
            read_options: ReadOptions | None = None, runs: str | Path = "runs",
            **flags: object) -> Table[dict[str, Any]]:
    """Returns the facts of notes, each with its place and its confidence.

    The arguments are those of classify(). Flags of the command are, for example, threshold=0.5 and free=True.
    """
    return rows_of("extract", notes, output, runs,
                   {**model_flags(adapter, model, runs), **(read_options or {}), **flags})


def evaluate(task: str, notes: Notes | None = None, *, adapter: str | Path | Run | None = None,  # noqa: PLR0913
             model: str | Path | None = None, read_options: ReadOptions | None = None, runs: str | Path = "runs",
             **flags: object) -> dict[str, Any]:
    """Returns the measures of "classification" or "extraction" on notes whose answers are known.

    Without `notes`, `adapter` must be a Run or the name of one, whose held-out patients are scored.
    The rest is as for classify().
    """
    if notes is None and isinstance(adapter, (str, Path)) and (Path(adapter) / "run.json").is_file():
        adapter = Run(adapter, runs)
    with NoteFiles(runs) as files:
        data = None if notes is None else files.path_of(notes)
        words = words_of({"data": data, **model_flags(adapter, model, runs), **(read_options or {}), **flags})
        measures: dict[str, Any] = call("eval", task, *words)
    return measures


def model_flags(adapter: str | Path | Run | None, model: str | Path | None, runs: str | Path) -> dict[str, object]:
    if isinstance(adapter, (str, Path)) and not Path(adapter).exists():
        with suppress(FileNotFoundError):  # The command then says what is wrong.
            adapter = Run(adapter, runs)
    return {"model": model, **({"run": adapter.folder} if isinstance(adapter, Run) else {"adapter": adapter})}


def rows_of(command: str, notes: Notes, output: str | Path | None, runs: str | Path,
            flags: Mapping[str, object]) -> Table[dict[str, Any]]:
    with NoteFiles(runs) as files:
        rows = call(command, files.path_of(notes), *words_of({"output": output, **flags}), "--format=jsonl")
    if output is None:
        return Table(rows)
    with Path(output).open("rb") as lines:
        return Table(map(json.loads, lines))


def words_of(flags: Mapping[str, object]) -> list[str]:
    """Returns keywords as flags: True sets one, None and False leave it out, and a list repeats it."""
    words: list[str] = []
    for key, value in flags.items():
        flag = "--" + SINGULAR.get(key, key).replace("_", "-")
        if value is True:
            words.append(flag)
        elif isinstance(value, Iterable) and not isinstance(value, str):
            words += [f"{flag}={one}" for one in value]
        elif value is not None and value is not False:
            words.append(f"{flag}={value}")
    return words
