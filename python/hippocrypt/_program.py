"""Starts the programs, which come with this package or are on the PATH."""

import json
import os
import re
import selectors
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import warnings
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import IO, Any, NamedTuple, NoReturn

HERE = Path(__file__).resolve().parent
LOADER = next(HERE.glob("lib/ld-linux-*"), None)

Listener = Callable[[str], None]


class HippocryptError(Exception):
    """What the program could not do, in its own words."""

    def __init__(self, message: str, exit_code: int, result: object = None, code: str = "") -> None:
        super().__init__(message)
        #: 1 failed, 2 wrong configuration, 3 privacy budget spent, 4 damaged ledger or file, or a wrong product
        self.exit_code = exit_code
        #: what the command printed all the same, such as the checks of a failed preflight; None: nothing
        self.result = result
        #: the kind of error, such as "not_found"; empty if the program named none
        self.code = code

    def __reduce__(self) -> tuple[type, tuple[object, ...]]:
        """Lets the error travel from a worker process to its caller."""
        return type(self), (str(self), self.exit_code, self.result, self.code)


class HippocryptWarning(UserWarning):
    """A warning of the program."""

    def __init__(self, message: str = "", code: str = "") -> None:
        super().__init__(message)
        #: such as "no_noise"; unlike the message, it stays the same in later releases
        self.code = code


class Inherited(NamedTuple):
    """What the program gets from this process."""

    stdin: IO[bytes] | None
    variables: Mapping[str, str]
    descriptors: Sequence[int]


def command_of(program: str = "hippocrypt") -> list[str]:
    """The first words of a command line that starts `program`."""
    if LOADER is not None:
        # The wheel brings its own C library: the system's may be older than its other libraries need.
        return [str(LOADER), "--library-path", str(LOADER.parent), str(HERE / "bin" / program)]
    chosen = os.environ.get("HIPPOCRYPT_PROGRAM") if program == "hippocrypt" else None
    found = chosen or shutil.which(program)
    if found is None:
        raise FileNotFoundError(f"{program} is neither in this package nor on the PATH; install the package again")
    return [found]


def environment() -> dict[str, str]:
    """Returns the program's environment, in which this Python runs the PyTorch worker unless another is named."""
    return {"HIPPOCRYPT_PYTHON": shlex.quote(sys.executable), **os.environ}


def memory_file() -> IO[bytes]:
    """Returns a file that has no name and is on no disk."""
    if hasattr(os, "memfd_create"):
        return os.fdopen(os.memfd_create("hippocrypt"), "w+b")
    return tempfile.TemporaryFile(dir="/dev/shm")


def with_keywords(message: str) -> str:
    """Returns a message with its flags spelled as keywords: accept_found= for --accept-found."""
    return re.sub(r"(?<![\w-])--(?!help)([a-z][a-z-]*)(?:=| (?=[A-Z]))?",
                  lambda flag: flag[1].replace("-", "_") + "=", message)


def call(*arguments: object, on_event: Callable[[dict[str, Any]], None] | None = None,
         text: bool = False, stdin: IO[bytes] | None = None, variables: Mapping[str, str] | None = None,
         descriptors: Sequence[int] = ()) -> Any:  # noqa: ANN401
    """Runs any command of the program and returns what it prints: call("notes", "check", "export.csv").

    A command that has --json gets it. JSON is returned as a dict, JSON Lines as a list of dicts, and anything else as a
    string. With `text` the result is always the string that a terminal would show. `stdin` is an open file.
    The program gets `variables` in its environment, and inherits the file `descriptors`.
    An interrupt lets the program finish what it is at and keep it, as Ctrl-C does on the command line.
    """
    words = [str(argument) for argument in arguments]
    asks_json = not text and "--json" not in words and takes_json(words)
    log = ErrorLog()
    with memory_file() as output:
        # The console prints its address and then runs until it is interrupted.
        target = None if words[:1] == ["console"] and not {"-h", "--help"} & set(words) else output.fileno()
        exit_code = run(with_flags(words, "--json") if asks_json else words, target, log, on_event,
                        Inherited(stdin, variables or {}, descriptors))
        output.seek(0)
        printed = output.read().decode(errors="replace")
    result = printed if text else parsed(printed)
    if exit_code != 0:
        raise HippocryptError(log.cause(exit_code), exit_code, result or None, log.error_code)
    return [] if not text and not printed and {"jsonl", "--format=jsonl"} & set(words) else result


def flags_by_command() -> dict[str, list[str]]:
    """Returns the flags of each command, such as "hippocrypt notes check", as the program lists them for shells."""
    table = subprocess.run([*command_of(), "completion", "bash"], stdin=subprocess.DEVNULL, capture_output=True,
                           check=False).stdout.decode(errors="replace")
    return {command: flags.split() for command, flags in re.findall(r'^  \["(.+)"\]="(.*)"$', table, re.MULTILINE)}


def takes_json(words: list[str]) -> bool:
    """Returns whether --json can be added to a command line."""
    flags = flags_by_command()
    command = "hippocrypt"
    for word in words:
        if f"{command} {word}" not in flags:
            break
        command += f" {word}"
    if command == "hippocrypt deidentify":  # Without a file, the notes themselves go to standard output.
        return any(word.startswith(("-o", "--out", "--evaluate", "--i2b2")) for word in words)
    return "--json" in flags.get(command, []) and "--watch" not in words


def with_flags(words: list[str], *flags: str) -> list[str]:
    """Returns the command line with more flags, which must stand before a "--"."""
    end = words.index("--") if "--" in words else len(words)
    return [*words[:end], *flags, *words[end:]]


def parsed(printed: str) -> object:
    """Returns the value of JSON, the list of JSON Lines, or else the text itself."""
    try:
        # The program indents a document, so a line that holds a whole object is one of JSON Lines.
        if printed.startswith('{"'):
            return [json.loads(line) for line in printed.split("\n") if line]
        if printed.startswith(("{", "[")):
            return json.loads(printed)
    except json.JSONDecodeError:
        pass
    return printed


class ErrorLog:
    """Passes the program's warnings on at once, and keeps the cause of a failure."""

    def __init__(self) -> None:
        self.error_code = ""
        self._error = ""
        self._last: list[str] = []

    def keep_printed(self, line: str) -> None:
        self._last = [*self._last[-2:], line]

    def read_notice(self, line: str) -> None:
        self.take(json.loads(line))

    def take(self, notice: dict[str, str]) -> None:
        if notice["level"] == "error":
            self.error_code, self._error = notice["code"], notice["text"]
        elif notice["level"] == "warning":
            warnings.warn(HippocryptWarning(notice["text"], notice["code"]), stacklevel=depth_of_caller())

    def cause(self, exit_code: int) -> str:
        ending = "the program was killed" if exit_code < 0 else f"the command failed with exit code {exit_code}"
        return self._error or "\n".join(self._last) or ending


def depth_of_caller() -> int:
    """Returns the stack level, counted from the calling function, of the first code outside this package."""
    depth, frame = 1, sys._getframe(1)
    while frame.f_back is not None and frame.f_globals.get("__package__") == __package__:
        depth, frame = depth + 1, frame.f_back
    return depth


def run(words: list[str], output: int | None, log: ErrorLog,
        on_event: Callable[[dict[str, Any]], None] | None, inherited: Inherited) -> int:
    """Runs the program to its end and returns its exit code. An exception of a listener interrupts it first."""
    with ExitStack() as reading:
        listeners: dict[int, Listener] = {}
        with ExitStack() as writing:

            def pipe_to(listener: Listener) -> int:
                reader, writer = os.pipe()
                reading.callback(os.close, reader)
                writing.callback(os.close, writer)
                listeners[reader] = listener
                return writer

            events = [] if on_event is None else [pipe_to(lambda line: on_event(json.loads(line)))]
            flags = [f"--events=/dev/fd/{writer}" for writer in events]
            notices = pipe_to(log.read_notice)
            process = subprocess.Popen(
                [*command_of(), *with_flags(words, *flags)], stdin=inherited.stdin or subprocess.DEVNULL, stdout=output,
                stderr=pipe_to(log.keep_printed), pass_fds=[notices, *events, *inherited.descriptors],
                env={**environment(), **inherited.variables, "HIPPOCRYPT_NOTICE_FD": str(notices)},
                start_new_session=True)  # a terminal's Ctrl-C comes from here only, for a second one kills
        try:
            for reader, line in lines_of(list(listeners)):
                listeners[reader](line)
            return process.wait()
        finally:
            if process.poll() is None:
                process.send_signal(signal.SIGINT)
                for _ in lines_of(list(listeners)):  # A full pipe would keep it from ending.
                    pass
                process.wait()


def lines_of(readers: list[int]) -> Iterator[tuple[int, str]]:
    """Yields the whole lines of several pipes as they arrive, until all have ended."""
    rest = dict.fromkeys(readers, b"")
    with selectors.DefaultSelector() as selector:
        for reader in readers:
            selector.register(reader, selectors.EVENT_READ)
        while selector.get_map():
            for key, _ in selector.select():
                data = os.read(key.fd, 1 << 16)
                if not data:
                    selector.unregister(key.fd)
                *lines, rest[key.fd] = (rest[key.fd] + data).split(b"\n")
                for line in lines:
                    yield key.fd, line.decode(errors="replace")


def main() -> NoReturn:
    """Becomes the program of the same name as the script that was called."""
    command = command_of(Path(sys.argv[0]).name)
    os.execve(command[0], [*command, *sys.argv[1:]], environment())
