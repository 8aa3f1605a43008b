"""Runs the parties of a small study, each in its own folder and with its own ledger home."""

import contextlib
import json
import re
import shutil
import socket
import sqlite3
import subprocess
import tempfile
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from front_end import PATIENCE_S, FrontEndTest
from program import MODEL, PROGRAM

HOSPITALS = ["st-anna", "riverside", "northgate"]
INVITATION = "../centre/heart.invitation"
SMALL = ["--model", str(MODEL), "--epsilon", "3", "--patients", "50",
         "--set", "adapter.blocks=last:1", "--set", "training.max_note_tokens=16",
         "--set", "training.max_patient_tokens=16"]
# Without sampling, epsilon has a closed form. With it, every command searches for the noise anew.
EVERY_PATIENT = ("--set", "privacy.sampling_rate=1")


def free_address() -> str:
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        return f"localhost:{free.getsockname()[1]}"


def announced_epsilon(said: str) -> float:
    """Returns the model's epsilon as a command has last forecast it."""
    return float(re.findall(r"statement will read: Epsilon ([\d.]+)", " ".join(said.split()))[-1])


def content_of(file: Path) -> bytes:
    """Returns a database's rows instead of its bytes, because even a reader may move them out of the log."""
    if file.suffix != ".sqlite":
        return file.read_bytes()
    with tempfile.TemporaryDirectory() as folder:
        for part in filter(Path.exists, (file, file.with_suffix(".sqlite-wal"))):
            shutil.copy(part, folder)
        with contextlib.closing(sqlite3.connect(Path(folder, file.name))) as database:
            return "\n".join(database.iterdump()).encode()


class Process:
    """Runs a program in a party's folder, with all its output in one file."""

    def __init__(self, test: FrontEndTest, party: str, *command: str | Path) -> None:
        self.test = test
        folder = test.folder / party
        folder.mkdir(exist_ok=True)
        self.log = test.folder / f"{time.monotonic_ns()}.log"
        own = {"HIPPOCRYPT_HOME": str(folder / "accounts"), "SEEDED_ENTROPY": party}
        with self.log.open("w") as log:
            self.process = subprocess.Popen(command, cwd=folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                            env=test.environment | own)
        test.enterContext(self.process)
        test.addCleanup(self.process.kill)

    def ends(self, code: int = 0) -> str:
        self.test.assertEqual(self.process.wait(PATIENCE_S), code, self.log.read_text())
        return self.log.read_text()

    def runs_until(self, holds: Callable[[], bool]) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while not holds():
            self.test.assertTrue(self.process.poll() is None and time.monotonic() < deadline, self.log.read_text())
            time.sleep(0.1)

    def says(self, text: str) -> Process:
        self.runs_until(lambda: text in self.log.read_text())
        return self


class StudyTest(FrontEndTest):
    sampling: tuple[str, ...] = ()
    task: tuple[str, ...] = ("--task", "none")
    rounds = 2

    def at(self, party: str, *arguments: str | Path) -> str:
        return Process(self, party, PROGRAM, *arguments).ends()

    def create(self, *flags: str, hospitals: Sequence[str] = HOSPITALS) -> str:
        return self.at("centre", "study", "create", "heart", "--aggregator", free_address(), "--hospital", *hospitals,
                       *SMALL, *self.task, f"--rounds={self.rounds}", *self.sampling, *flags)

    def acceptance(self, name: str, file: str = INVITATION) -> list[str]:
        """Returns the command with which a hospital reviews an invitation."""
        self.write_notes(f"{name}.csv")
        return ["study", "accept", file, "--name", name, "--notes", f"../{name}.csv", "--model", str(MODEL)]

    def approve(self, *names: str) -> str:
        return self.at("centre", "study", "approve", "--yes", *(f"../{name}/{name}.request" for name in names))

    def set_up(self, *flags: str, hospitals: Sequence[str] = HOSPITALS) -> None:
        self.create(*flags, hospitals=hospitals)
        for name in hospitals:
            self.at(name, *self.acceptance(name), "--yes")
        self.approve(*hospitals)

    def aggregator(self, *flags: str) -> Process:
        return Process(self, "centre", PROGRAM.with_name("hippocrypt-aggregator"), "aggregator/aggregator.toml",
                       "--set", "listen.address=127.0.0.1", *flags).says("listening on")

    def join(self, name: str) -> Process:
        return Process(self, name, PROGRAM, "join", f"../centre/{name}.answer", "--first-use")

    def train(self, *running: Process, hospitals: Sequence[str] = HOSPITALS) -> None:
        for process in [*map(self.join, hospitals), *running]:
            process.ends()

    def states(self, party: str) -> dict[str, str]:
        status = json.loads(self.at(party, "study", "status", "--json"))
        return {hospital["name"]: hospital["state"] for hospital in status["hospitals"]}

    def assert_stated(self, run: str, parties: int, *forecasts: str) -> None:
        """Checks that every forecast has the epsilon of each party's statement, rounded up to four decimals."""
        stated = [json.loads(file.read_text())["epsilon"]
                  for file in self.folder.glob(f"**/{run}-*/adapter/privacy_statement.json")]
        self.assertEqual(len(stated), parties)
        for said in forecasts:
            for epsilon in stated:
                self.assertTrue(0 <= announced_epsilon(said) - epsilon <= 1e-4, f"{epsilon} is not as in:\n{said}")

    def files_of(self, party: str) -> dict[Path, bytes]:
        return {path: content_of(path) for path in (self.folder / party).rglob("*")
                if path.is_file() and path.suffix not in (".sqlite-wal", ".sqlite-shm")}

    def refuses(self, party: str, cause: str, *arguments: str | Path) -> str:
        """Checks that the command fails with one error that names `cause`, and that it changes no file."""
        before = self.files_of(party)
        command = Process(self, party, PROGRAM, *arguments)
        self.assertIn(command.process.wait(PATIENCE_S), (1, 2, 4), command.log.read_text())
        output = command.log.read_text()
        self.assertEqual(output.count("error: "), 1, output)
        self.assertRegex(output.splitlines()[-1], f"error: .*({cause})")
        self.assertEqual(self.files_of(party), before)
        return output
