"""Reads Parquet files and folders of parts as JSON Lines, in batches. pyarrow is imported only when it is needed."""

import json
import math
import os
import re
from collections.abc import Iterator, Sequence
from decimal import Decimal
from pathlib import Path
from typing import Any
from urllib.parse import unquote

BATCH_ROWS = 1024
SPLIT = re.compile(r"(train|training|dev|val|valid|validation|test|heldout)(?:$|[-_.])", re.IGNORECASE)
#: what Spark and Hugging Face put beside the parts
BESIDE_PARTS = re.compile(r"[._].*|(readme|license|licence)(\..*)?|dataset_infos?\.json", re.IGNORECASE)


def is_parquet(file: Path) -> bool:
    """Returns whether a file begins as Parquet does. A pipe is not looked at, because it can be read only once."""
    if not file.is_file() or not os.access(file, os.R_OK):
        return False
    with file.open("rb") as data:
        start = data.read(5)
    return start[:4] == b"PAR1" and not re.fullmatch(rb"[\w,;|\t\r\n .-]", start[4:])  # No table with a column PAR1.


def parquet_parts(path: Path) -> list[Path]:
    """Returns the file if it is Parquet, or the files of a folder if all of them are; otherwise nothing."""
    if not path.is_dir():
        return [path] if is_parquet(path) else []
    parts = []
    for folder, folders, names in os.walk(path):
        folders[:] = [name for name in folders if "=" in name or not BESIDE_PARTS.fullmatch(name)]
        for file in (Path(folder, name) for name in names if not BESIDE_PARTS.fullmatch(name)):
            if is_parquet(file):
                parts.append(file)
            elif file.name.endswith(".metadata.json"):
                raise versioned(path, "an Iceberg")
            else:
                return []
    if parts and (path / "_delta_log").is_dir():
        raise versioned(path, "a Delta Lake")
    return sorted(parts)


def versioned(path: Path, kind: str) -> ValueError:
    return ValueError(f"{path}: {kind} table, whose files also hold deleted rows; export it as plain Parquet")


def split_of(part: Path) -> str | None:
    """Returns the split that a part's name or else its nearest folder names."""
    return next((found[1].lower() for name in reversed(part.parts) if (found := SPLIT.match(name))), None)


def partitions_of(part: Path) -> dict[str, str | None]:
    """Returns the columns that stand in the names of a part's folders, as in patient_id=17."""
    pairs = (name.split("=", 1) for name in part.parts[:-1] if "=" in name)
    return {unquote(key): None if value == "__HIVE_DEFAULT_PARTITION__" else unquote(value) for key, value in pairs}


def parquet_lines(path: Path, parts: Sequence[Path], columns: Sequence[str] | None = None) -> Iterator[bytes]:
    """Yields the rows of `parts`, which are those of `path`. Errors do not name a part: its path may hold an ID."""
    try:
        import pyarrow  # noqa: PLC0415
    except ImportError:
        raise ImportError(f"{path}: reading Parquet needs pyarrow; install it with: pip install pyarrow") from None
    names = [part.relative_to(path) for part in parts]
    # Parts of one split only would leave no patient to evaluate with, so the program then draws them.
    has_splits = len({split_of(name) for name in names}) > 1
    for number, (part, name) in enumerate(zip(parts, names, strict=True), 1):
        place = f"{path}: part {number}" if part != path else str(path)
        partitions = {key: value for key, value in partitions_of(name).items() if columns is None or key in columns}
        try:
            for row in rows_of(part, columns and [column for column in columns if column not in partitions]):
                full = {**partitions, **row}
                if has_splits and not any(key.lower() == "split" for key in full):
                    full["split"] = split_of(name)
                yield json.dumps(full, sort_keys=True, ensure_ascii=False).encode() + b"\n"
        except ColumnError as error:
            raise ValueError(f"{place}: {error}") from None
        except (pyarrow.ArrowException, OSError):
            raise ValueError(f"{place}: the Parquet file is damaged, cut off or encrypted; export it again") from None


class ColumnError(Exception):
    """A column cannot be read; the message lacks the file."""


def rows_of(part: Path, columns: Sequence[str] | None) -> Iterator[dict[str, object]]:
    import pyarrow.parquet  # noqa: PLC0415

    with part.open("rb") as data:
        file = pyarrow.parquet.ParquetFile(data, buffer_size=1 << 20, pre_buffer=False)
        names = file.schema_arrow.names
        if len(set(names)) < len(names):
            raise ColumnError("two columns have the same name; rename or drop one")
        if missing := next((column for column in columns or () if column not in names), None):
            raise ColumnError(f"there is no column {missing!r}; the columns are {', '.join(map(repr, names))}")
        for batch in file.iter_batches(BATCH_ROWS, columns=columns, use_threads=False):
            cells = [cells_of(name, column) for name, column in zip(batch.schema.names, batch.columns, strict=True)]
            yield from (dict(zip(batch.schema.names, row, strict=True)) for row in zip(*cells, strict=True))


def cells_of(name: str, column: Any) -> list[object]:  # noqa: ANN401
    import pyarrow  # noqa: PLC0415

    if pyarrow.types.is_timestamp(column.type):  # Python's own times have no nanoseconds.
        column = column.cast(pyarrow.timestamp(column.type.unit)).cast(pyarrow.string())
    if pyarrow.types.is_fixed_size_binary(column.type):  # UUIDs and hashes
        return [cell and cell.hex() for cell in column.to_pylist()]
    try:
        return [json_value(cell) for cell in column.to_pylist()]
    except ValueError:
        raise ColumnError(f"the column {name!r} holds values that are no UTF-8 text; leave it out with "
                          "python3 -m hippocrypt.parquet FILE --columns NAME ... -o notes.jsonl") from None


def json_value(cell: object) -> object:
    """Returns a value as one that JSON has a type for, with all its digits."""
    if cell is None or isinstance(cell, (str, int)):
        return cell
    if isinstance(cell, float):
        return cell if math.isfinite(cell) else None
    if isinstance(cell, dict):
        return {key: json_value(item) for key, item in cell.items()}
    if isinstance(cell, (list, tuple)):
        return [json_value(item) for item in cell]
    if isinstance(cell, Decimal):  # Oracle's NUMBER arrives with ten decimals, also where it is an ID.
        return format(cell.to_integral_value() if cell == cell.to_integral_value() else cell, "f")
    return cell.decode() if isinstance(cell, bytes) else str(cell)
