"""Saves the attributes of a strategy that has no save() of its own, so that its run resumes to the same weights."""

from __future__ import annotations

import inspect
import io
import pickle
from contextlib import suppress

#: Tells such a state from one that a strategy's own save() has returned.
STATE_START = b"hippocrypt attributes 1\n"
MOST_ATTRIBUTE_BYTES = 256 << 20
#: A state comes from a file, so reading it must not call anything but these.
DATA_TYPES = {
    "builtins": {"complex", "range", "slice"},
    "collections": {"Counter", "OrderedDict", "deque"},
    "numpy": {"_frombuffer", "_reconstruct", "dtype", "ndarray", "scalar"},
}

#: Says whether an attribute belongs to the class, and gives its name.
Key = tuple[bool, str]


class DataUnpickler(pickle.Unpickler):
    def find_class(self, module: str, name: str) -> object:
        if name not in DATA_TYPES.get(module.partition(".")[0], ()):
            raise pickle.UnpicklingError(f"{module}.{name} is not plain data")
        return super().find_class(module, name)


def read_data(data: bytes) -> object:
    return DataUnpickler(io.BytesIO(data)).load()


def attributes_of(strategy: object) -> dict[Key, object]:
    """Returns the data of an object and of its classes."""
    found: dict[Key, object] = {(False, name): value for name, value in vars(strategy).items()}
    for owner in reversed(type(strategy).__mro__):
        for name, value in vars(owner).items():
            if inspect.ismemberdescriptor(value) and hasattr(strategy, name):  # It is one of __slots__.
                found[False, name] = getattr(strategy, name)
            elif not (name.startswith(("__", "_abc_")) or callable(value) or hasattr(value, "__get__")):
                found[True, name] = value
    return found


def pickled(value: object) -> bytes | None:
    with suppress(Exception):  # An object's own methods may raise anything.
        data = pickle.dumps(value)
        return data if len(data) <= MOST_ATTRIBUTE_BYTES else None
    return None


class AttributeState:
    """Follows which attributes change in a run. The others are settings, which a resumed run takes from its caller."""

    def __init__(self, strategy: object) -> None:
        self._strategy = strategy
        self._first = {key: (value, pickled(value)) for key, value in attributes_of(strategy).items()}

    def save(self) -> bytes:
        changed: dict[Key, bytes | None] = {}
        for key, value in attributes_of(self._strategy).items():
            data = pickled(value)
            if not self._is_unchanged(key, value, data):
                changed[key] = data
        return STATE_START + pickle.dumps(changed)

    def _is_unchanged(self, key: Key, value: object, data: bytes | None) -> bool:
        if key not in self._first:
            return False
        first_value, first_data = self._first[key]
        if data is None:  # Of the values that cannot be compared, only a function is taken to have no state.
            return value is first_value and inspect.isroutine(value)
        return data == first_data

    def restore(self, state: bytes) -> None:
        changed = read_data(state.removeprefix(STATE_START))
        if not isinstance(changed, dict):
            raise TypeError("the strategy's saved state is damaged; restore the run's folder from a backup")
        owner = type(self._strategy)
        for (is_of_class, name), data in changed.items():
            try:
                value = read_data(data or b"")
            except (pickle.UnpicklingError, EOFError):
                raise TypeError(
                    f"the run cannot resume, because {owner.__name__} had no save() and its attribute '{name}' is too "
                    "large or more than numbers, texts, arrays and their containers; keep the model with `hippocrypt "
                    "finish RUN`, and give the class save() and restore() before the next run") from None
            setattr(owner if is_of_class else self._strategy, name, value)
            self._first.pop((is_of_class, name), None)
