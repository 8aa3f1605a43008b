"""Converts a Parquet file, or a folder of parts, to JSON Lines that every command reads."""

import argparse
import os
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from hippocrypt._parquet import parquet_lines, parquet_parts

__all__ = ["convert"]


def convert(source: str | Path, output: str | Path, *, columns: Sequence[str] | None = None) -> int:
    """Writes one object for each row, readable only by you, and returns their number. A failure leaves no file."""
    source, output = Path(source), Path(output)
    if not source.exists():
        raise FileNotFoundError(f"{source}: there is no such file or folder")
    parts = parquet_parts(source)
    if not parts:
        raise ValueError(f"{source}: neither a Parquet file nor a folder that holds only Parquet files")
    if output.exists() and (not output.is_file() or is_input(output, parts)):
        raise ValueError(f"{output}: the output must be a regular file other than the input; choose another name")
    if not output.parent.is_dir():
        raise FileNotFoundError(f"{output.parent}: there is no such folder")
    descriptor, name = tempfile.mkstemp(dir=output.parent, prefix=f".{output.name}-")
    rows = 0
    try:
        with os.fdopen(descriptor, "wb") as lines:
            for line in parquet_lines(source, parts, columns):
                lines.write(line)
                rows += 1
        Path(name).replace(output)
    finally:
        Path(name).unlink(missing_ok=True)
    return rows


def is_input(file: Path, parts: Sequence[Path]) -> bool:
    return any(file.samefile(part) for part in parts)


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m hippocrypt.parquet", description=__doc__)
    parser.add_argument("source", metavar="FILE", help="Parquet file, or folder of parts")
    parser.add_argument("-o", "--output", required=True, metavar="FILE", help="JSON Lines file to write")
    parser.add_argument("--columns", nargs="+", metavar="NAME", help="Columns to keep (default: all)")
    arguments = parser.parse_args()
    try:
        rows = convert(arguments.source, arguments.output, columns=arguments.columns)
    except (ImportError, OSError, ValueError) as error:
        sys.exit(f"error: {error}")
    print(f"written: {arguments.output} ({rows} rows)")


if __name__ == "__main__":
    main()
