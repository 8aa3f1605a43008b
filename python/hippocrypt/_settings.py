"""Turns Python and NumPy values into the program's --set flags."""

import json
from collections.abc import Mapping
from typing import Any

Settings = Mapping[str, object]


def flags_of(settings: Settings | None) -> list[str]:
    """Returns a --set flag for each setting."""
    return [word for key, value in (settings or {}).items() for word in ("--set", f"{key}={toml_of(value)}")]


def toml_of(value: Any) -> str:  # noqa: ANN401
    """Returns a value as TOML. NumPy and pandas are recognised by their attributes, so neither is imported."""
    if getattr(value, "ndim", None) == 0:
        value = plain_scalar(value)
    if isinstance(value, Mapping):
        return "{" + ", ".join(f"{toml_of(str(key))} = {toml_of(item)}" for key, item in value.items()) + "}"
    if isinstance(value, (list, tuple, range)) or hasattr(value, "ndim"):
        return "[" + ", ".join(map(toml_of, value)) + "]"
    return str(value) if isinstance(value, float) else json.dumps(value, default=str, ensure_ascii=False)


def plain_scalar(value: Any) -> object:  # noqa: ANN401
    """Returns the Python value of a NumPy scalar."""
    plain = value.item()
    if not isinstance(plain, float):
        return plain
    if getattr(value.dtype, "kind", "") == "f":
        plain = float(str(value))  # This keeps float32(0.1) from becoming 0.10000000149.
    # A row of a DataFrame and numpy.linspace turn whole numbers into floats.
    return int(plain) if plain.is_integer() and abs(plain) < 2**53 else plain
