"""Aggregation strategies that are written in Python, and the thread that applies them for the program."""

from __future__ import annotations

import copy
import inspect
import json
import socket
import struct
import threading
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from hippocrypt._settings import Settings
from hippocrypt._strategy_state import STATE_START, AttributeState

if TYPE_CHECKING:
    import numpy

STRATEGY_KEY = "aggregation.strategy"
LENGTH = struct.Struct("=Q")


@dataclass(frozen=True)
class Contributions:
    """All that a strategy learns of one round. An update is a hospital's trained values minus the global ones."""

    round: int  #: from 1
    hospitals: list[str]  #: that contributed
    weights: list[int]  #: of `hospitals`; public
    summed: bool  #: if true, `updates` has one row, the weighted mean
    updates: numpy.ndarray  #: has a row for each hospital, unless `summed`

    def mean(self) -> numpy.ndarray:
        """Returns the weighted mean of the updates, with or without secure aggregation."""
        import numpy  # noqa: PLC0415

        mean: numpy.ndarray = numpy.average(self.updates, axis=0, weights=None if self.summed else self.weights)
        return mean


class Strategy:
    """The aggregator's rule. Give an instance as the setting "aggregation.strategy"; each run gets a copy of it."""

    #: Whether it reads each hospital's own update, which rules out secure aggregation. Otherwise it gets their mean.
    needs_each_update = False

    def apply(self, values: numpy.ndarray, contributions: Contributions) -> numpy.ndarray:
        """Returns the next global values, as many as `values` has. An exception stops the run."""
        raise NotImplementedError

    def save(self) -> bytes:
        """Returns what the strategy carries from round to round, such as momentum, so that a run can resume.

        Without this method, the attributes that have changed are saved, if they hold numbers, texts or NumPy arrays.
        """
        return b""

    def restore(self, state: bytes) -> None:
        """Restores what save() returned."""
        raise NotImplementedError(f"{type(self).__name__} saves a state, so it needs a method restore()")


def has_own(strategy: Strategy, method: str) -> bool:
    return getattr(getattr(strategy, method), "__func__", None) is not getattr(Strategy, method)


def check_strategy(strategy: Strategy) -> None:
    """Raises what would otherwise stop the run after its first round, which is charged by then."""
    import numpy  # noqa: F401, PLC0415

    name = type(strategy).__name__
    if not has_own(strategy, "apply"):
        raise TypeError(f"{name} needs a method apply(values, contributions), which returns the next global values")
    if has_own(strategy, "save") != has_own(strategy, "restore"):
        raise TypeError(f"{name} needs both save() and restore(state), or neither")
    for method, arguments in (("apply", ["values", "contributions"]), ("save", []), ("restore", ["state"])):
        function = getattr(strategy, method)
        try:
            inspect.signature(function).bind(*arguments)
        except TypeError as error:
            raise TypeError(f"{name} cannot be called as {method}({', '.join(arguments)}): {error}") from None
        if inspect.iscoroutinefunction(function):
            raise TypeError(f"{name}.{method}() must not be async")
    trial = copy.deepcopy(strategy)
    try:
        state: object = trial.save()
    except Exception:  # A strategy may have nothing to save before its first round.
        return
    if isinstance(state, (str, dict, float)):
        raise TypeError(f"{name}.save() must return bytes, not {type(state).__name__}")


class RunningStrategy:
    """A run's own copy of a strategy, which continues from `state` unless that is empty."""

    def __init__(self, original: Strategy, state: bytes = b"") -> None:
        self.strategy = copy.deepcopy(original)
        self._attributes = AttributeState(self.strategy)
        if state.startswith(STATE_START):
            self._attributes.restore(state)
        elif state:
            self.strategy.restore(state)

    def save(self) -> bytes:
        return bytes(self.strategy.save()) if has_own(self.strategy, "save") else self._attributes.save()


class StrategyServer:
    """Answers the program's requests while it is entered, and raises a strategy's exception when it is left."""

    def __init__(self) -> None:
        self._strategies: dict[str, Strategy] = {}
        self._failure: BaseException | None = None

    def named(self, settings: Settings | None) -> dict[str, object]:
        """Returns the settings with a name in place of a Strategy, which it will serve under that name."""
        found = dict(settings or {})
        strategy = found.get(STRATEGY_KEY)
        if isinstance(strategy, type) and issubclass(strategy, Strategy):
            strategy = strategy()
        if isinstance(strategy, Strategy):
            check_strategy(strategy)
            name = "".join(one for one in type(strategy).__name__ if one.isascii())[:48]
            name = f"python.{name}" + (f"-{len(self._strategies) + 1}" if f"python.{name}" in self._strategies else "")
            self._strategies[name] = strategy
            found[STRATEGY_KEY] = name
        elif strategy is not None and not isinstance(strategy, str):
            raise TypeError(f"{STRATEGY_KEY} takes a name or a hippocrypt.Strategy, not {type(strategy).__name__}")
        return found

    def __enter__(self) -> dict[str, Any]:
        """Returns the keywords of call() that connect the program."""
        if not self._strategies:
            return {}
        own, self._theirs = socket.socketpair()
        self._thread = threading.Thread(target=self._serve, args=(own,), daemon=True)
        self._thread.start()
        offer = {"socket": self._theirs.fileno(),
                 "strategies": {name: bool(one.needs_each_update) for name, one in self._strategies.items()}}
        return {"variables": {"HIPPOCRYPT_STRATEGIES": json.dumps(offer)}, "descriptors": [self._theirs.fileno()]}

    def __exit__(self, *exception: object) -> None:
        if not self._strategies:
            return
        self._theirs.shutdown(socket.SHUT_RDWR)
        self._theirs.close()
        self._thread.join()
        if self._failure is not None:
            raise self._failure from None

    def _serve(self, connection: socket.socket) -> None:
        """Closing the connection makes the program stop its run, which can then be resumed."""
        copies: dict[str, RunningStrategy] = {}
        with connection, connection.makefile("rb") as reader:

            def receive() -> bytearray:
                head = reader.read(LENGTH.size)
                part = bytearray(LENGTH.unpack(head)[0] if len(head) == LENGTH.size else 0)
                if len(head) < LENGTH.size or reader.readinto(part) < len(part):
                    raise ConnectionAbortedError
                return part

            while self._failure is None:
                try:
                    request = json.loads(receive())
                    parts = [receive() for _ in range(1 + request.get("updates", 0))]
                    for part in self._answer(request, parts, copies):
                        connection.sendall(LENGTH.pack(len(part)) + part)
                except ConnectionError:
                    return  # The program has ended.

    def _answer(self, request: Mapping[str, Any], parts: list[bytearray],
                copies: dict[str, RunningStrategy]) -> list[bytes]:
        """Returns the next values and the state, an empty part for a restored state, or nothing after a failure."""
        name = request["strategy"]
        try:
            if request.get("restores"):
                copies[name] = RunningStrategy(self._strategies[name], bytes(parts[0]))
                return [b""]
            if request["is_new"]:
                copies[name] = RunningStrategy(self._strategies[name])
            return [next_values(copies[name].strategy, request, parts), copies[name].save()]
        except BaseException as error:  # The caller's thread raises it again.
            self._failure = error
            return []


def next_values(strategy: Strategy, request: Mapping[str, Any], vectors: list[bytearray]) -> bytes:
    import numpy  # noqa: PLC0415

    values, *updates = (numpy.frombuffer(vector, numpy.float32) for vector in vectors)
    contributions = Contributions(request["round"], request["hospitals"], request["weights"], request["summed"],
                                  numpy.stack(updates))
    found = numpy.asarray(strategy.apply(values, contributions), numpy.float32)
    if found.shape != values.shape or not numpy.isfinite(found).all():
        raise ValueError(f"{type(strategy).__name__}.apply() must return {len(values)} finite values")
    return bytes(found.tobytes())
