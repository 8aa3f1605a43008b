"""Small studies for the tests of what the commands ask, refuse and warn of."""

import contextlib
import os
import pty
import select
import subprocess
import time
from pathlib import Path

from program import MODEL, PROGRAM, ProgramTest

PATIENCE_S = 120
# Without sampling, epsilon has a closed form. With it, every command takes about a second to derive the noise.
UNSAMPLED = "epsilon = 8\nsampling_rate = 1"


class Terminal:
    """A command whose standard streams and controlling terminal are one pseudo-terminal."""

    def __init__(self, test: ProgramTest, *arguments: str | Path) -> None:
        self.screen, terminal = pty.openpty()
        test.addCleanup(os.close, self.screen)
        self.process = subprocess.Popen(["setsid", "--ctty", PROGRAM, *arguments], cwd=test.folder,
                                        env=test.environment, stdin=terminal, stdout=terminal, stderr=terminal)
        test.enterContext(self.process)
        test.addCleanup(self.process.kill)
        os.close(terminal)
        self.shown = ""
        self.answered = 0

    def read_more(self) -> bool:
        if not select.select([self.screen], [], [], PATIENCE_S)[0]:
            raise TimeoutError(self.shown)
        with contextlib.suppress(OSError):  # Reading fails when the command has closed the terminal.
            self.shown += os.read(self.screen, 65536).decode(errors="replace")
            return True
        return False

    def answer(self, keys: str) -> None:
        """Types `keys` at the next prompt."""
        while self.shown.count("\n> ") <= self.answered:
            if not self.read_more():
                raise AssertionError(f"the command ended without asking:\n{self.shown}")
        self.answered += 1
        os.write(self.screen, keys.encode())

    def wait(self) -> int:
        while self.read_more():
            pass
        return self.process.wait()


class FrontEndTest(ProgramTest):
    def finish(self, *arguments: str | Path, code: int = 0, **variables: str) -> str:
        """Returns the standard error of a command that must end with `code`."""
        process = self.start(*arguments, **variables)
        output, errors = process.communicate(timeout=PATIENCE_S)
        self.assertEqual(process.returncode, code, output + errors)
        return errors

    def write_notes(self, file: str, ward: str = "", patients: int = 40) -> None:
        """Writes a table of notes. Two tables have the same patients if they have the same `ward`."""
        ward = ward or Path(file).stem
        rows = "".join(f"{ward}-{i},Patient {i} left the ward {ward} after {i % 7} days.\n" for i in range(patients))
        (self.folder / file).write_text("patient_id,text\n" + rows)

    def write_config(self, file: str, hospitals: dict[str, str | Path], privacy: str = UNSAMPLED, rounds: int = 1,
                     encryption: str = 'oracle = "plain-int8"') -> None:
        """Writes a short run of `hospitals`, which maps names to notes."""
        sections = "".join(f'[[hospital]]\nname = "{name}"\nnotes = "{notes}"\n' for name, notes in hospitals.items())
        (self.folder / file).write_text(
            f'[run]\nname = "{Path(file).stem}"\nrounds = {rounds}\nsteps_per_round = 1\n[model]\npath = "{MODEL}"\n'
            f'[adapter]\nblocks = "last:1"\n[training]\nmax_note_tokens = 16\nmax_patient_tokens = 16\n'
            f"[privacy]\npatients = 50\n{privacy}\n[encryption]\n{encryption}\n[secagg]\nenabled = false\n{sections}")

    def provision(self) -> None:
        """Writes the certificates and files of the hospital st-anna, an aggregator and a server."""
        self.succeed("provision", "init", "--federation", "study", "--days", "400", "ca")
        (self.folder / "hospitals").mkdir()
        for role, name in (("hospital", "st-anna"), ("aggregator", "sums"), ("server", "products")):
            host = () if role == "hospital" else ("--dns", "localhost")
            self.succeed("provision", "request", "--federation", "study", "--role", role, "--name", name, *host, ".")
            self.succeed("provision", "sign", "--authority", "ca", f"{name}.csr")
        for source, target in (("ca/authority.crt", "."), ("ca/revoked.crl", "."), ("st-anna.crt", "hospitals")):
            (self.folder / target / Path(source).name).write_bytes((self.folder / source).read_bytes())
        self.succeed("init", "--role", "aggregator", "--name", "sums")
        self.succeed("init", "--role", "server", "--name", "products", "--model", MODEL)

    def write_site(self, aggregator: int = 1, server: int | None = None, notes: str = "notes.csv") -> None:
        """Writes site.toml with the ports of its peers. The default is for commands that connect to nobody."""
        (self.folder / "site.toml").unlink(missing_ok=True)
        servers = ("--server", f"localhost:{server}") if server else ()
        self.succeed("init", "--role", "hospital", "--name", "st-anna", "--notes", notes,
                     "--aggregator", f"localhost:{aggregator}", *servers)

    def serve(self, role: str, *arguments: str) -> tuple[int, Path]:
        """Starts the aggregator or the server, and returns its port and its log."""
        program = PROGRAM.with_name(f"hippocrypt-{role}")
        if not program.exists():
            program = PROGRAM.parent / "server" / program.name
        log = self.folder / f"{role}-{time.monotonic_ns()}.log"
        process = subprocess.Popen(
            [program, f"{role}.toml", "--set", "listen.port=0", "--set", "listen.address=127.0.0.1", *arguments],
            cwd=self.folder, env=self.environment, stdout=self.enterContext(log.open("w")), stderr=subprocess.STDOUT)
        self.enterContext(process)
        self.addCleanup(process.kill)
        self.service = process
        deadline = time.monotonic() + PATIENCE_S
        while "listening on" not in log.read_text():
            self.assertTrue(process.poll() is None and time.monotonic() < deadline, log.read_text())
            time.sleep(0.05)
        return int(log.read_text().split("listening on 127.0.0.1:")[1].split()[0]), log
