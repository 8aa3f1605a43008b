"""Talks over pipes to the process that keeps a model loaded (cli/python/README.md)."""

import json
import os
import subprocess
import weakref
from typing import IO, Any

from hippocrypt._program import ErrorLog, HippocryptError, command_of, environment, with_keywords


class Worker:
    """A process that ends with this object or with Python. It is for one thread at a time."""

    def __init__(self, flags: list[str]) -> None:
        self._owner = os.getpid()
        (their_input, requests), (answers, their_output) = os.pipe(), os.pipe()
        self._requests, self._answers = os.fdopen(requests, "wb", buffering=0), os.fdopen(answers, "rb")
        try:
            # An error that ends the process arrives in place of an answer. Without any flag, it would print its help.
            self._process = subprocess.Popen(
                [*command_of(), "python-worker", *(flags or ["--threads=1"])], stdin=their_input, stdout=their_output,
                stderr=subprocess.DEVNULL, pass_fds=[their_output], start_new_session=True,
                env={**environment(), "HIPPOCRYPT_NOTICE_FD": str(their_output)})
        finally:
            os.close(their_input)
            os.close(their_output)
        self._end = weakref.finalize(self, end, self._process, self._owner, self._requests, self._answers)

    def close(self) -> None:
        self._end()

    def is_usable(self) -> bool:
        """Returns False after a fork too, because the pipes belong to the parent."""
        return self._owner == os.getpid() and self._process.poll() is None

    def ask(self, request: dict[str, object]) -> dict[str, Any]:
        """Returns the answer, passes on its warnings, and raises its error."""
        log = ErrorLog()
        try:
            answer = self._exchange(json.dumps(request).encode() + b"\n", log)
        except BaseException:
            self.close()  # After an interrupt, the next request would get this one's answer.
            raise
        for notice in answer.pop("notices"):
            log.take(notice)
        if "error" in answer:
            raise HippocryptError(with_keywords(answer["error"]), answer["exit_code"], code=answer["code"])
        return answer

    def _exchange(self, request: bytes, log: ErrorLog) -> dict[str, Any]:
        try:
            while request:
                request = request[self._requests.write(request):]
        except BrokenPipeError:
            pass  # The cause can still be read.
        while (line := self._answers.readline()).endswith(b"\n"):
            answer: dict[str, Any] = json.loads(line)
            if "notices" in answer:
                return answer
            log.take(answer)
        exit_code = self._process.wait()
        raise HippocryptError(with_keywords(log.cause(exit_code)), exit_code, code=log.error_code)


def end(process: subprocess.Popen[bytes], owner: int, *pipes: IO[bytes]) -> None:
    if owner == os.getpid():
        process.kill()
        process.wait()
        for pipe in pipes:
            pipe.close()
