"""Applies a model to notes: written answers, labels, facts, and their measures."""

import csv
import json
import os
from collections.abc import Iterable, Mapping
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

from hippocrypt._notes import Notes, ReadOptions, flat_frame, is_frame, lines_of
from hippocrypt._parquet import parquet_lines, parquet_parts
from hippocrypt._program import HippocryptError, call, memory_file
from hippocrypt._rows import GivenNotes, names_of
from hippocrypt._run import Run, Table
from hippocrypt._worker import Worker

#: This column carries the position of a note through the command.
POSITION = "input_row"
#: These flags open the model, and decide which columns its table has.
COLUMN_FLAGS = ("model", "run", "adapter", "site", "engine", "device", "precision", "labels", "multi_label", "per",
                "keep", "kind", "kinds", "label_names", "template", "window", "threads", "hint_cache", "codes",
                "link", "links", "terms", "encoding", "accuracy", "recall", "review")
#: These lists of a configuration are flags that take one value at a time.
SINGULAR = {"kinds": "kind", "attributes": "attribute", "code_limits": "code_limit", "links": "link"}


def classify(notes: Notes | Iterable[str], *, adapter: str | Path | Run | None = None,  # noqa: PLR0913
             model: str | Path | None = None, output: str | Path | None = None,
             read_options: ReadOptions | None = None, runs: str | Path = "runs",
             **flags: object) -> Table[dict[str, Any]]:
    """Returns the label or the fields of each note or case, and the probability of each label as p_LABEL.

    `notes` is a DataFrame, a Series, a list of texts or a path. Each call loads the model; a Model stays loaded.
    `adapter` knows its labels and its base model. Without one, give `model` and labels=[...].
    `output` keeps the rows as JSON Lines, and lets the same call continue after an interrupt.
    Other keywords are flags of the command, such as case="stay_id", accuracy=0.95 and keep=["ward"].
    """
    return rows_of("classify", notes, output, {**model_flags(adapter, model, runs), **(read_options or {}), **flags})


def extract(notes: Notes | Iterable[str], *, adapter: str | Path | Run | None = None,  # noqa: PLR0913
            model: str | Path | None = None, output: str | Path | None = None,
            read_options: ReadOptions | None = None, runs: str | Path = "runs",
            **flags: object) -> Table[dict[str, Any]]:
    """Returns the facts of notes, each with its place and its confidence.

    The arguments are those of classify(). Flags of the command are, for example, threshold=0.5, codes="terms.csv",
    links=["dose:drug"] and assertion= with a second run. With terms={"drug": "drugs.txt"}, no model is needed.
    """
    flags = with_assertion_folder(flags, runs)
    return rows_of("extract", notes, output, {**model_flags(adapter, model, runs), **(read_options or {}), **flags})


def generate_table(notes: Notes | Iterable[str], *, adapter: str | Path | Run | None = None,  # noqa: PLR0913
                   model: str | Path | None = None, output: str | Path | None = None,
                   read_options: ReadOptions | None = None, runs: str | Path = "runs",
                   **flags: object) -> Table[dict[str, Any]]:
    """Returns a written answer for each note, with input_cut, answer_cut, new_numbers and new_words.

    The arguments are those of classify(). Flags of the command are, for example, text="dialogue" and max_tokens=100.
    """
    return rows_of("generate", notes, output, {**model_flags(adapter, model, runs), **(read_options or {}), **flags})


def evaluate(task: str, notes: Notes | None = None, *, adapter: str | Path | Run | None = None,  # noqa: PLR0913
             model: str | Path | None = None, read_options: ReadOptions | None = None, runs: str | Path = "runs",
             **flags: object) -> dict[str, Any]:
    """Returns the measures of "generation", "classification" or "extraction" on notes whose answers are known.

    Without `notes`, `adapter` must be a Run or the name of one, whose held-out patients are scored.
    The rest is as for classify().
    """
    if notes is None and isinstance(adapter, (str, Path)) and (Path(adapter) / "run.json").is_file():
        adapter = Run(adapter, runs)
    flags = with_assertion_folder(flags, runs)
    words = ["eval", task, *words_of({**model_flags(adapter, model, runs), **(read_options or {}), **flags})]
    measures: dict[str, Any] = call(*words) if notes is None else call_on([*words, "--data"], source_of(notes))
    return measures


def model_flags(adapter: str | Path | Run | None, model: str | Path | None, runs: str | Path) -> dict[str, object]:
    if isinstance(adapter, (str, Path)) and not Path(adapter).exists():
        with suppress(FileNotFoundError):  # The command then says what is wrong.
            adapter = Run(adapter, runs)
    return {"model": model, **({"run": adapter.folder} if isinstance(adapter, Run) else {"adapter": adapter})}


def with_assertion_folder(flags: dict[str, object], runs: str | Path) -> dict[str, object]:
    """Replaces the run that assertion= names by the folder of its adapter."""
    named = flags.get("assertion")
    if isinstance(named, (str, Path)) and not any(Path(named).glob("*config.json")):
        with suppress(FileNotFoundError):  # The command then says what is wrong.
            named = Run(named, runs)
    return {**flags, "assertion": named.adapter} if isinstance(named, Run) else flags


def source_of(notes: Notes) -> Path | Iterable[bytes]:
    """Returns the path of notes that the program reads itself, or else their JSON Lines."""
    if not isinstance(notes, (str, os.PathLike)):
        if not is_frame(notes):
            raise TypeError(f"notes must be a pandas DataFrame or a path, not {type(notes).__name__}")
        return lines_of(flat_frame(notes))
    if isinstance(notes, str) and len(notes.split()) > 1 and not os.access(notes, os.F_OK):
        # The program's error would quote what may be a note.
        raise HippocryptError("there is no such file; if the string is a note, put it into a list or use Model", 1,
                              code="not_found")
    path = Path(notes).absolute()
    parts = parquet_parts(path)
    return parquet_lines(path, parts) if parts else path


def call_on(words: list[str], source: Path | Iterable[bytes]) -> Any:  # noqa: ANN401
    """Runs a command whose last word is the notes."""
    if isinstance(source, Path):
        return call(*words, source)
    with memory_file() as file:
        file.writelines(source)
        file.seek(0)
        return call(*words, "/dev/stdin", stdin=file)


def printed_rows(command: str, source: Path | Iterable[bytes], output: str | Path | None,
                 flags: Mapping[str, object]) -> list[dict[str, Any]]:
    rows = call_on([command, *words_of({"output": output, **flags}), "--format=jsonl"], source)
    if output is None:
        return list(rows)
    with Path(output).open("rb") as lines:
        return list(map(json.loads, lines))


def columns_of(command: str, rows: list[dict[str, Any]], flags: Mapping[str, object]) -> list[str]:
    """Returns the columns of the rows or, if there are none, the header that the command gives a blank note."""
    if rows:
        return list(rows[0])
    blank = {**dict.fromkeys(names_of(flags.get("keep")), "1"), "patient_id": "1", "text": ""}
    words = words_of({key: flags.get(key) for key in COLUMN_FLAGS})
    table = call_on([command, *words, "--text=text", "--patient=patient_id", "--format=csv"],
                    [json.dumps(blank).encode()])
    return next(csv.reader(table.splitlines()))


def rows_of(command: str, notes: Notes | Iterable[str], output: str | Path | None,
            flags: Mapping[str, object]) -> Table[dict[str, Any]]:
    # A job with a state would take a note at another position for a changed one.
    if isinstance(notes, (str, os.PathLike)) or flags.get("state"):
        table = Table(printed_rows(command, source_of(notes), output, flags))
        table.columns = columns_of(command, table, flags)
        return table
    with closing(Worker([])) as worker:
        # Only the adapter knows the columns from which `generate` reads.
        given = GivenNotes(notes, worker.ask, flags, needs_text=command != "generate")
    keep = names_of(flags.get("keep"))
    position = POSITION
    while given.frame is not None and position in given.frame.columns:
        position = f"input_{position}"
    flags = {**flags, "keep": [*keep, position]}
    rows = printed_rows(command, given.lines(position), output, flags)
    names = columns_of(command, rows, flags)
    marks = [names.pop()] if names[-1] == "hippocrypt_origin" else []
    *columns, last = names
    sources = {role: name for role, name in given.ids.items() if role in columns}
    if flags.get("patient_pattern"):  # The patient is only a part of the caller's value.
        sources.pop("patient", None)
    if "note" in sources and command == "classify" and any("; " in row["note"] for row in rows):
        del sources["note"]  # The row of a case lists all its notes.
    kept = zip(reversed(columns), reversed(keep), strict=False)  # They are the last columns.
    sources.update((column, name) for column, name in kept if given.has(name))
    return given.result([(int(row.pop(last)), row) for row in rows], columns + marks, sources,
                        indexed="note" in columns)


def term_lists(terms: object) -> list[str]:
    """Returns a path, several, or a dict from kinds to paths as values of --terms that hold in any folder."""
    if isinstance(terms, Mapping):
        return [f"{kind}={Path(path).absolute()}" for kind, path in terms.items()]
    if isinstance(terms, Iterable) and not isinstance(terms, str):
        return [one for path in terms for one in term_lists(path)]
    kind, sign, path = str(terms).partition("=")
    is_path = not sign or "/" in kind or Path(str(terms)).exists()
    return [str(Path(str(terms)).absolute())] if is_path else term_lists({kind: path})


def words_of(flags: Mapping[str, object]) -> list[str]:
    """Returns keywords as flags: True sets one, None and False leave it out, and a list repeats it."""
    words: list[str] = []
    for key, value in flags.items():
        flag = "--" + SINGULAR.get(key, key).replace("_", "-")
        if is_frame(value):
            raise TypeError(f"{key} must be the path of a file; save the DataFrame with to_csv")
        if value is True:
            words.append(flag)
        elif key == "terms" and value is not None:
            words += [f"{flag}={one}" for one in term_lists(value)]
        elif isinstance(value, Iterable) and not isinstance(value, str):
            words += [f"{flag}={one}" for one in value]
        elif value is not None and value is not False:
            words.append(f"{flag}={value}")
    return words
