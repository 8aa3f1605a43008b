"""Starts the programs, which come with this package or are on the PATH."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import warnings
from pathlib import Path
from typing import IO, Any, Callable, NoReturn

HERE = Path(__file__).resolve().parent
LOADER = HERE / "lib" / "ld-linux-x86-64.so.2"


class HippocryptError(Exception):
    """What the program could not do, in its own words."""

    def __init__(self, message: str, exit_code: int) -> None:
        super().__init__(message)
        #: 1 failed, 2 wrong configuration, 3 privacy budget spent, 4 damaged ledger or file, or a wrong product
        self.exit_code = exit_code


def command_of(program: str = "hippocrypt") -> list[str]:
    """The first words of a command line that starts `program`."""
    if LOADER.exists():
        # The wheel brings its own C library: the system's may be older than its other libraries need.
        return [str(LOADER), "--library-path", str(LOADER.parent), str(HERE / "bin" / program)]
    chosen = os.environ.get("HIPPOCRYPT_PROGRAM") if program == "hippocrypt" else None
    found = chosen or shutil.which(program)
    if found is None:
        raise FileNotFoundError(f"{program} is neither in this package nor on the PATH; install the package again")
    return [found]


def call(*arguments: str | Path, on_event: Callable[[dict[str, Any]], None] | None = None) -> dict[str, Any]:
    """Runs a command with --json and returns what it prints: call("train", "my_hospital.toml").

    An interrupt lets the program finish what it is at and keep it, as Ctrl-C does on the command line.
    """
    command = [*command_of(), *map(str, arguments), "--json"]
    reader = writer = None
    if on_event is not None:
        reader, writer = os.pipe()
        command += ["--events", f"/dev/fd/{writer}"]
    with tempfile.TemporaryFile("w+") as output, tempfile.TemporaryFile("w+") as errors:
        process = subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=output, stderr=errors, pass_fds=[writer] if writer else [],
            start_new_session=True)  # a terminal's Ctrl-C comes from here only, for a second one kills
        try:
            if reader is not None and writer is not None and on_event is not None:
                os.close(writer)
                with os.fdopen(reader, encoding="utf-8") as events:
                    for line in events:
                        on_event(json.loads(line))
            process.wait()
        finally:
            if process.poll() is None:
                process.send_signal(signal.SIGINT)
                process.wait()
        complain(errors, process.returncode)
        output.seek(0)
        result: dict[str, Any] = json.load(output)
        return result


def complain(errors: IO[str], exit_code: int) -> None:
    """Passes the program's warnings on and raises its error."""
    errors.seek(0)
    lines = errors.read().splitlines()
    for line in lines:
        if line.startswith("warning: "):
            warnings.warn(line[len("warning: "):], stacklevel=4)
    if exit_code != 0:
        said = [line[len("error: "):] for line in lines if line.startswith("error: ")]
        raise HippocryptError(said[-1] if said else "\n".join(lines[-3:]) or "the program was killed", exit_code)


def main() -> NoReturn:
    """Becomes the program of the same name as the script that was called."""
    command = command_of(Path(sys.argv[0]).name)
    os.execv(command[0], [*command, *sys.argv[1:]])
