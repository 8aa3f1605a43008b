"""What the tests of this folder share."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
BUILD = Path(sys.argv.pop(1)).resolve() if len(sys.argv) > 1 else SOURCE / "build/dev"
# These settings make a run of a shipped example short.
SHORT = {"encryption.oracle": "plain-int8", "run.steps_per_round": 1, "training.max_note_tokens": 16,
         "training.max_patient_tokens": 16}
ONE_STEP = [f"--set={key}={value}" for key, value in {**SHORT, "run.rounds": 1}.items()]


def output_of(*command: str | Path, folder: Path = SOURCE) -> str:
    """Standard output and standard error of a command that must succeed."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("PYTHON")}
    done = subprocess.run(command, cwd=folder, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{command} ended with {done.returncode}:\n{done.stdout[-4000:]}")
    return done.stdout


def temporary_folder() -> tempfile.TemporaryDirectory[str]:
    """Returns a folder in memory where there is room: on a disk, writing and deleting take most of the time."""
    if os.environ.get("TMPDIR", "/dev/shm") != "/dev/shm":
        return tempfile.TemporaryDirectory()
    memory = os.statvfs("/dev/shm") if Path("/dev/shm").is_dir() else None
    fits = memory and memory.f_bavail * memory.f_frsize > 4 << 30 and not memory.f_flag & (os.ST_NOEXEC | os.ST_NODEV)
    return tempfile.TemporaryDirectory(dir="/dev/shm" if fits else "/tmp")


class Scratch(unittest.TestCase):
    """Tests with a folder that they share."""

    folder: Path

    @classmethod
    def setUpClass(cls) -> None:
        scratch = temporary_folder()
        cls.addClassCleanup(scratch.cleanup)
        cls.folder = Path(scratch.name)


def need(*tools: str) -> None:
    """Skips what cannot run here; on the machine that checks every change, that is a failure."""
    missing = ", ".join(tool for tool in tools if shutil.which(tool) is None)
    if missing and os.environ.get("CI") == "true":
        raise AssertionError(f"{missing}: not installed; scripts/setup --test does it")
    if missing:
        raise unittest.SkipTest(f"{missing}: not installed")
