"""Loads a model for its first process, and once in every other process that it is sent to."""

import functools
import os
import tempfile
import threading
from pathlib import Path
from typing import Any

from hippocrypt._program import HippocryptError
from hippocrypt._tasks import term_lists, words_of
from hippocrypt._worker import Worker

#: Only these files of an adapter's folder travel. They hold no notes.
ADAPTER_FILES = ("adapter_config.json", "adapter_model.safetensors", "adapter_model.bin", "adapter_record.json",
                 "head.json", "privacy_statement.json")


class LoadedModel:
    """Owns a worker, and all that is needed to start an equal one."""

    def __init__(self, key: bytes) -> None:
        self._key = key
        self._flags: dict[str, object] = {}
        self._adapter: dict[str, bytes] = {}
        self._assertion: dict[str, bytes] = {}
        self._fingerprint = self._details = ""
        self._worker: Worker | None = None
        self._locks: dict[int, threading.Lock] = {}  # A fork may copy a lock that is held, so each process has one.

    def open(self, flags: dict[str, object]) -> dict[str, Any]:
        """Loads the model for the first time, and returns its description."""
        found = self._start(flags)
        self._flags = {**flags, "run": None, "model": found["model"] or None, "adapter": found["adapter"] or None,
                       "review": found["review"] or None}
        for key in ("model", "adapter", "site", "hint_cache", "assertion", "codes"):
            if self._flags.get(key) and (path := Path(str(self._flags[key]))).exists():
                self._flags[key] = str(path.absolute())
        self._flags["terms"] = term_lists(flags.get("terms") or [])
        self._adapter, self._assertion = adapter_files(found["adapter"]), adapter_files(flags.get("assertion"))
        return found

    def ask(self, request: dict[str, object]) -> dict[str, Any]:
        with self._locks.setdefault(os.getpid(), threading.Lock()):
            if self._worker is None or not self._worker.is_usable():
                with tempfile.TemporaryDirectory(prefix="hippocrypt-adapter-") as folder:
                    self._start({**self._flags, **self._unpack_adapters(Path(folder))})
            assert self._worker is not None
            return self._worker.ask(request)

    def close(self) -> None:
        with self._locks.setdefault(os.getpid(), threading.Lock()):
            if self._worker is not None:
                self._worker.close()

    def _unpack_adapters(self, folder: Path) -> dict[str, object]:
        """Writes the adapters into the folder, and returns their flags."""
        flags: dict[str, object] = {}
        for flag, files in (("adapter", self._adapter), ("assertion", self._assertion)):
            (folder / flag).mkdir()
            for name, content in files.items():
                (folder / flag / name).write_bytes(content)
                flags[flag] = folder / flag
        return flags

    def _start(self, flags: dict[str, object]) -> dict[str, Any]:
        self._worker = Worker(words_of(flags))
        try:
            found = self._worker.ask({"ask": "open"})
            if self._fingerprint not in ("", found["fingerprint"]):
                raise HippocryptError(f"{found['model']} has other weights than when this Model was made; restore "
                                      "them, or make a new Model", 1, code="mismatch")
            if self._details not in ("", found["details"]):
                raise HippocryptError("the terminology, the thresholds or the model for assertions has changed since "
                                      "this Model was made; restore it, or make a new Model", 1, code="mismatch")
            self._fingerprint, self._details = found["fingerprint"], found["details"]
            return found
        except BaseException:
            self._worker.close()
            raise

    def __reduce__(self) -> tuple[object, ...]:
        sent = ("_flags", "_adapter", "_assertion", "_fingerprint", "_details")
        return received, (self._key,), {name: vars(self)[name] for name in sent}


def adapter_files(folder: object) -> dict[str, bytes]:
    """Returns the files that travel, or none for a checkpoint or a merged model."""
    if not folder or not Path(str(folder), ADAPTER_FILES[0]).is_file():
        return {}
    files = (Path(str(folder), name) for name in ADAPTER_FILES)
    return {file.name: file.read_bytes() for file in files if file.is_file()}


@functools.lru_cache(maxsize=4)
def received(key: bytes) -> LoadedModel:
    """Keeps the latest models of this process loaded, because Spark unpickles a Model anew for every task."""
    return LoadedModel(key)
