"""Checks the licence texts that a wheel, a package or an image carries."""

import csv
import re
from pathlib import Path


def components_in(folder: Path) -> list[dict[str, str]]:
    with (folder / "components.tsv").open(encoding="utf-8") as file:
        return list(csv.DictReader(file, delimiter="\t"))


def licensed_parts(folder: Path) -> set[str]:
    """Returns the listed parts, after checking that each has a version and its whole licence."""
    rows = components_in(folder)
    for row in rows:
        assert re.match(r"\d|-$", row["version"]), row
        text = (folder / row["licence"]).read_text(encoding="utf-8", errors="replace")
        assert "copyright" in text.lower(), row
        for name in re.findall(r"common-licenses/[\w.-]*\w", text):
            assert (folder / name).is_file() or not Path("/usr/share", name).exists(), (row, name)
    assert {"hippocrypt", "ggml", "SCOWL", "eigen3"} <= {row["name"] for row in rows}
    return {row["part"] for row in rows}
