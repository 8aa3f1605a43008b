"""Runs a command, and measures its time and peak memory.

Linux counts the memory of a parent into the peak of its child, and a parent with PyTorch is large.
So this file runs itself as a small process between the two.
"""

import ctypes
import dataclasses
import json
import os
import resource
import subprocess
import sys
import time
from typing import Any

M_TRIM_THRESHOLD, M_MMAP_MAX = -1, -4


def keep_freed_memory() -> None:
    """Spares PyTorch the page faults that the program avoids in the same way."""
    libc = ctypes.CDLL(None)
    if hasattr(libc, "mallopt"):
        libc.mallopt(M_MMAP_MAX, 0)
        libc.mallopt(M_TRIM_THRESHOLD, -1)


@dataclasses.dataclass
class MeasuredRun:
    output: str
    began: float  # seconds since the epoch
    seconds: float
    processor_seconds: float
    peak_bytes: int  # resident, with mapped files

    def result(self) -> Any:  # noqa: ANN401
        return json.loads(self.output)

    def __str__(self) -> str:
        return (f"{self.seconds:.1f} s, {self.processor_seconds:.1f} s of processor time, "
                f"peak memory {self.peak_bytes / 1e9:.2f} GB")


def measure(*words: object, **variables: object) -> MeasuredRun:
    """Adds `variables` to the command's environment. Exits with its messages if it fails."""
    command = [str(word) for word in words]
    environment = os.environ | {name: str(value) for name, value in variables.items()}
    done = subprocess.run([sys.executable, "-S", __file__, *command], env=environment, text=True,
                          stdin=subprocess.DEVNULL, capture_output=True, check=False)
    if done.returncode != 0:
        raise SystemExit(f"{' '.join(command)} failed:\n{done.stderr}")
    return MeasuredRun(**json.loads(done.stdout))


def main() -> None:
    began, start = time.time(), time.monotonic()
    try:
        output = subprocess.check_output(sys.argv[1:], text=True)
    except (OSError, subprocess.CalledProcessError) as error:
        raise SystemExit(str(error)) from None
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    run = MeasuredRun(output, began, time.monotonic() - start, usage.ru_utime + usage.ru_stime,
                      usage.ru_maxrss * 1024)
    print(json.dumps(dataclasses.asdict(run)))


if __name__ == "__main__":
    main()
