"""Hands training notes to the program: DataFrames and Parquet become private files below `runs`."""

from __future__ import annotations

import filecmp
import json
import os
import shutil
import sys
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

from hippocrypt._parquet import parquet_lines, parquet_parts
from hippocrypt._settings import flags_of, plain_scalar
from hippocrypt._sites import frames_of_hospitals

if TYPE_CHECKING:
    import pandas

#: a DataFrame, or the path of a file or folder
type Notes = pandas.DataFrame | str | Path
#: the same for one hospital, a DataFrame with a column "hospital", notes by the hospital's name, or for a new
#: configuration a list of paths, as `init --notes` takes it
type HospitalNotes = Notes | Mapping[str, Notes] | list[str | Path]
#: the keys that `notes = {path = ...}` has in a configuration, such as {"patient": "PATNR", "sheet": "2024"}
ReadOptions = Mapping[str, object]


class NoteFiles:
    """The notes of one call. Files that it wrote are removed on leaving, unless keep() says that a run needs them.

    The program marks a notes file with its privacy account (FILE.account), so that no other ledger home can start the
    same patients at epsilon 0. To keep that guard, an equal DataFrame gets the same file again, and one that shares a
    row with an earlier one inherits its mark. Names are random: a hash of the notes would reveal who is in them.
    """

    def __init__(self, runs: str | Path, *, allow_overlap: bool = False) -> None:
        self._folder = Path(runs).absolute() / ".notes"
        self._allow_overlap = allow_overlap
        self._written: list[Path] = []

    def __enter__(self) -> NoteFiles:
        return self

    def __exit__(self, *_: object) -> None:
        for file in self._written:
            file.unlink(missing_ok=True)
            mark_of(file).unlink(missing_ok=True)

    def keep(self) -> None:
        self._written = []

    def flags(self, notes: HospitalNotes | None, hospital: str | None = None, *, several: bool = False,
              read_options: ReadOptions | None = None) -> list[str]:
        """Returns the flags that give each hospital its notes.

        Notes that name no hospital belong to `hospital` or else to the first one; with `several` they are refused.
        """
        if notes is None:
            if read_options:
                raise ValueError("read_options apply to notes=; pass the notes too, or set them in the configuration")
            return []
        # A sheet or a column may be given as a number, but the program takes every option as text.
        options = {key: value if isinstance(value, (list, tuple)) else str(value)
                   for key, value in (read_options or {}).items() if value is not None}
        paths = {f"hospital.{name or 0}.notes": path for name, path in self.paths(notes, hospital, several).items()}
        return flags_of({key: {**options, "path": path} if options else path for key, path in paths.items()})

    def paths(self, notes: HospitalNotes, hospital: str | None, several: bool) -> dict[str | None, Path]:
        parts = by_hospital(notes, hospital)
        if several and None in parts:
            raise ValueError("say whose notes these are: add a column 'hospital', or pass {hospital: notes}")
        return {name: self.path_of(part) for name, part in parts.items()}

    def new_config(self) -> Path:
        """Returns a free path for a configuration, which is removed or kept with the notes."""
        self._folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        self._written.append(self._folder / f"study-{os.urandom(6).hex()}.toml")
        return self._written[-1]

    def table_of(self, frame: pandas.DataFrame) -> Path:
        """Saves a public table, which is removed or kept with the notes."""
        self._folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        self._written.append(self._folder / f"table-{os.urandom(6).hex()}.csv")
        frame.convert_dtypes().to_csv(self._written[-1], index=False)  # Codes with gaps would end in ".0".
        return self._written[-1]

    def is_copy(self, path: Path) -> bool:
        return path.parent == self._folder

    def path_of(self, notes: Notes, *, keeps_name: bool = False) -> Path:
        """Returns a path at which the program can read the notes. A name such as test.parquet tells their split."""
        if isinstance(notes, (str, os.PathLike)):
            path = Path(notes).absolute()  # The program would start at the configuration's folder.
            parts = parquet_parts(path)
            return self._store(parquet_lines(path, parts), f"{path.stem}-" if keeps_name else "") if parts else path
        if not is_frame(notes):
            raise TypeError(f"notes must be a pandas DataFrame or a path, not {type(notes).__name__}")
        return self._store(lines_of(checked_frame(notes)))

    def _store(self, rows: Iterable[bytes], stem: str = "") -> Path:
        self._folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        (self._folder / ".gitignore").write_text("*\n", encoding="utf-8")
        earlier = sorted(self._folder.glob("*.jsonl"))
        file = self._folder / f"notes-{stem}{os.urandom(6).hex()}.jsonl"
        descriptor = os.open(file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        self._written.append(file)
        with os.fdopen(descriptor, "wb") as lines:
            lines.writelines(rows)
            lines.flush()
            os.fsync(descriptor)
        alike = (other for other in earlier if other.name.startswith(f"notes-{stem}"))
        if same := next((other for other in alike if filecmp.cmp(file, other, shallow=False)), None):
            file.unlink()
            return same
        marked = (other for other in earlier if mark_of(other).exists() and share_a_row(file, other))
        if not self._allow_overlap and (other := next(marked, None)):
            shutil.copyfile(mark_of(other), mark_of(file))
        return file


def mark_of(file: Path) -> Path:
    return file.with_name(file.name + ".account")


def share_a_row(one: Path, other: Path) -> bool:
    with one.open("rb") as first, other.open("rb") as second:
        return not set(first).isdisjoint(second)


def is_frame(value: object) -> bool:
    return "pandas" in sys.modules and isinstance(value, sys.modules["pandas"].DataFrame)


def flat_frame(frame: pandas.DataFrame) -> pandas.DataFrame:
    """Returns the frame with its named index as columns, since that holds data such as the patient ID."""
    named = [name for name in frame.index.names if name is not None and name not in frame.columns]
    frame = (frame.reset_index(named) if named else frame).reset_index(drop=True)
    if frame.columns.has_duplicates:
        raise ValueError("two columns of the notes have the same name; rename or drop one")
    return frame


def checked_frame(frame: pandas.DataFrame) -> pandas.DataFrame:
    frame = flat_frame(frame)
    if frame.empty:
        raise ValueError("the DataFrame holds no notes")
    return frame


def by_hospital(notes: Any, hospital: str | None) -> dict[str | None, Notes]:  # noqa: ANN401
    """Returns the notes of each hospital that has some; with `hospital`, only of that one."""
    if is_frame(notes):
        notes = checked_frame(notes)
        if "hospital" in notes.columns:
            notes = frames_of_hospitals(notes, hospital)
    if not isinstance(notes, Mapping):
        return {hospital: notes}
    if not notes or hospital not in (None, *notes):
        raise ValueError("there are no notes" + (f" of the hospital '{hospital}'" if hospital else ""))
    return {name: by_hospital(part, name)[name] for name, part in notes.items() if hospital in (None, name)}


def lines_of(frame: pandas.DataFrame) -> Iterator[bytes]:
    """Yields the rows as JSON Lines. DataFrame.to_json would round long numeric IDs that are stored as floats."""
    names = [str(name) for name in frame.columns]
    cells = frame.astype(object).where(frame.notna(), None)
    for row in cells.itertuples(index=False, name=None):
        yield json.dumps(dict(zip(names, row, strict=True)), sort_keys=True, default=json_of).encode() + b"\n"


def json_of(cell: Any) -> object:  # noqa: ANN401
    """Returns a cell that JSON has no type for as one that it has."""
    if isinstance(cell, bytes):
        return cell.decode()
    if hasattr(cell, "ndim"):
        return list(cell) if cell.ndim else plain_scalar(cell)
    return str(cell)
