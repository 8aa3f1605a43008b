"""Prepares the process, runs the worker, and turns any failure into one line for the program."""

import os
import resource
import select
import stat
import threading
from typing import NoReturn

from hippocrypt.torch_worker.reasons import cause_of


def fail(cause: str) -> NoReturn:
    os.write(2, f"\nhippocrypt worker: {cause}\n".encode(errors="replace"))
    os._exit(1)  # An orderly exit could wait for other ranks or for a device.


def end_with_program() -> NoReturn:
    """Frees the device as soon as the program has ended, even in the middle of a batch."""
    watch = select.poll()
    watch.register(0, select.POLLHUP)
    watch.poll()
    os._exit(0)


def main() -> None:
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))  # A core file would hold notes.
    os.environ.update(HF_HUB_OFFLINE="1", HF_HUB_DISABLE_TELEMETRY="1", HF_HUB_DISABLE_PROGRESS_BARS="1")
    os.environ.setdefault("CUBLAS_WORKSPACE_CONFIG", ":4096:8")  # cuBLAS is only deterministic with it.
    if stat.S_ISSOCK(os.fstat(0).st_mode):
        threading.Thread(target=end_with_program, daemon=True).start()
    elif os.environ.get("RANK", "0") == "0":
        fail("is not connected to the program; rank 0 must inherit the standard input that hippocrypt gives it")
    try:
        from hippocrypt.torch_worker.worker import serve  # noqa: PLC0415

        serve()
    except Exception as error:
        fail(cause_of(error))


if __name__ == "__main__":
    main()
