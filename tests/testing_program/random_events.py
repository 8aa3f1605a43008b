#!/usr/bin/env python3
"""Plays the events of a year to a federation of four hospitals, in any order.

Every party runs as its service would: it is started again after a failure that a restart can
mend. At the end no committed round may be lost, every contribution must be in its hospital's
ledger, and whenever the run stood still the aggregator must have said for whom it waited.
"""

import argparse
import collections
import datetime
import json
import os
import pathlib
import random
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

HOSPITALS = {"north": "cardiology", "south": "neurology", "west": "oncology", "east": "urology"}
GRACE_S = 5
STEPS = 2
# As the units have it: exit codes after which a service stays down.
FINAL_CODES = {0, 2, 3, 4, 130}
EXPLANATIONS = ("waiting for", "absent", "cannot take part", "disconnected", "connection lost",
                "will be retried", "run: ")


class Unit:
    """A party's process, started again as systemd would do it."""

    def __init__(self, command: list[str], log: pathlib.Path, home: pathlib.Path) -> None:
        self.command = command
        self.log = log
        self.environment = os.environ | {"HIPPOCRYPT_HOME": str(home)}
        self.process: subprocess.Popen[bytes] | None = None
        self.again_at: float | None = None
        self.start()

    def start(self) -> None:
        self.again_at = None
        self.started = time.monotonic()
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(self.command, stdout=log, stderr=log,
                                            env=self.environment)

    def look(self) -> None:
        """Starts it again when that is due."""
        if self.process and (code := self.process.poll()) is not None:
            self.process = None
            if code not in FINAL_CODES:
                self.again_at = time.monotonic() + 1
        if self.again_at and time.monotonic() >= self.again_at:
            self.start()

    def send(self, number: signal.Signals) -> None:
        if self.process:
            self.process.send_signal(number)

    def restart(self) -> None:
        """What `systemctl restart` does."""
        if self.process:
            self.process.terminate()
            self.process.wait(60)
        self.start()


class Federation:
    """The parties, their files, and what may happen to them."""

    def __init__(self, build: pathlib.Path, folder: pathlib.Path, seed: int) -> None:
        self.build = build
        self.folder = folder
        self.chance = random.Random(seed)
        self.later: list[tuple[float, Callable[[], None]]] = []
        self.happened: collections.Counter[str] = collections.Counter()
        self.program = str(build / "cli/hippocrypt")
        self.make_files()
        self.units = {"aggregator": self.unit("aggregator", str(build / "cli/hippocrypt-aggregator"),
                                              "aggregator.toml")}
        for name in HOSPITALS:
            self.units[name] = self.unit(name, self.program, "join", "site.toml", "--first-use")

    def unit(self, name: str, program: str, *words: str) -> Unit:
        place = self.folder / name
        command = [program, *(str(place / word) if word.endswith(".toml") else word
                              for word in words), "--log-format", "json"]
        return Unit(command, self.folder / f"{name}.log", place / "home")

    def run(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.program, *words], capture_output=True, text=True, check=False)

    def must(self, *words: str) -> str:
        done = self.run(*words)
        if done.returncode != 0:
            raise RuntimeError(f"{words}: {done.stderr}")
        return done.stdout

    def certify(self, name: str) -> None:
        """A new certificate for the keys that the party has, put where it belongs."""
        place, authority = self.folder / name, self.folder / "authority"
        role = "hospital" if name in HOSPITALS else name
        more = [] if role == "hospital" else ["--dns", "localhost"]
        self.must("provision", "request", "--federation", "study", "--role", role, "--name", name,
                  *more, str(place))
        (place / f"{name}.crt").unlink(missing_ok=True)
        self.must("provision", "sign", "--authority", str(authority), "--out",
                  str(place / f"{name}.crt"), str(place / f"{name}.csr"))
        if role == "hospital":
            shutil.copy(place / f"{name}.crt", self.folder / "aggregator/hospitals")
        self.spread_lists()

    def spread_lists(self) -> None:
        for name in ["aggregator", *HOSPITALS]:
            for file in ("authority.crt", "revoked.crl"):
                shutil.copy(self.folder / "authority" / file, self.folder / name / file)

    def make_files(self) -> None:
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            port = free.getsockname()[1]
        self.must("provision", "init", "--federation", "study", "--days", "90",
                  str(self.folder / "authority"))
        (self.folder / "aggregator/hospitals").mkdir(parents=True)
        for name, speciality in HOSPITALS.items():
            place = self.folder / name
            place.mkdir()
            self.must("synth", "--speciality", speciality, "--patients", "40", "--prefix", name,
                      "--out", str(place / "notes.jsonl"))
            self.must("init", "--role", "hospital", "--name", name, "--notes", "notes.jsonl",
                      "--aggregator", f"localhost:{port}", "--output", str(place / "site.toml"))
        aggregator = self.folder / "aggregator/aggregator.toml"
        self.must("init", "--role", "aggregator", "--name", "aggregator", "--output",
                  str(aggregator))
        text = aggregator.read_text(encoding="utf-8")
        aggregator.write_text(text.replace("port = 443", f'address = "127.0.0.1"\nport = {port}'),
                              encoding="utf-8")
        for name in ["aggregator", *HOSPITALS]:
            (self.folder / name / "federation.toml").write_text(self.settings(), encoding="utf-8")
            self.certify(name)

    def settings(self) -> str:
        model = pathlib.Path(__file__).resolve().parents[2] / "data/model"
        hospitals = "".join(f'[[hospital]]\nname = "{name}"\n' for name in HOSPITALS)
        return (f'[run]\nname = "year"\nrounds = 100000\nsteps_per_round = {STEPS}\n'
                f'[model]\npath = "{model}"\n[adapter]\nrank = 2\ntargets = ["o"]\n'
                '[training]\noptimizer = "sgd"\nlearning_rate = 0.1\nmax_note_tokens = 48\n'
                "max_patient_tokens = 96\n[privacy]\nnoise_multiplier = 1.0\nsampling_rate = 0.1\n"
                "expected_lot = 4\n[encryption]\noracle = \"plain-int8\"\ntrain_tiles = 4\n"
                f"[federation]\nheartbeat_s = 0.5\ngrace_s = {GRACE_S}\ndeadline_s = 60\n"
                f"retry_cap = 1000\n{hospitals}")

    # What may happen.

    def crash(self) -> None:
        self.units[self.chance.choice(list(self.units))].send(signal.SIGKILL)

    def restart(self) -> None:
        self.units[self.chance.choice(list(self.units))].restart()

    def freeze(self) -> None:
        """A machine that is suspended, or a line that swallows everything."""
        unit = self.units[self.chance.choice(list(self.units))]
        unit.send(signal.SIGSTOP)
        self.later.append((time.monotonic() + self.chance.uniform(0.5, 2 * GRACE_S),
                           lambda: unit.send(signal.SIGCONT)))

    def look_with_preflight(self) -> None:
        name = self.chance.choice(list(HOSPITALS))
        self.run("preflight", str(self.folder / name / "site.toml"))

    def join_twice(self) -> None:
        name = self.chance.choice(list(HOSPITALS))
        unit = self.units[name]
        if unit.process and unit.process.poll() is None:
            # A process that has only just begun does not hold its folder yet.
            time.sleep(max(0, unit.started + GRACE_S - time.monotonic()))
            done = subprocess.run(unit.command, capture_output=True, check=False, timeout=60,
                                  env=unit.environment)
            if done.returncode != 1:
                raise RuntimeError(f"a second join of {name} ended with {done.returncode}")

    def renew(self) -> None:
        self.certify(self.chance.choice(list(HOSPITALS)))
        self.reload_all()

    def revoke_and_renew(self) -> None:
        name = self.chance.choice(list(HOSPITALS))
        self.must("provision", "revoke", "--authority", str(self.folder / "authority"), name)
        self.spread_lists()
        self.reload_all()

        def mend() -> None:
            self.certify(name)
            self.reload_all()
            self.units[name].restart()  # A revoked hospital stays down.

        self.later.append((time.monotonic() + 3, mend))

    def reload_all(self) -> None:
        for unit in self.units.values():
            unit.send(signal.SIGHUP)

    def break_notes(self) -> None:
        name = self.chance.choice(list(HOSPITALS))
        notes = self.folder / name / "notes.jsonl"
        whole = notes.read_bytes()
        notes.write_bytes(whole + b'{"patient_id": "x", "text": \n')
        self.units[name].restart()

        def mend() -> None:
            notes.write_bytes(whole)

        self.later.append((time.monotonic() + 4, mend))

    def play(self, seconds: float) -> None:
        events = [self.crash, self.restart, self.freeze, self.look_with_preflight, self.join_twice,
                  self.renew, self.revoke_and_renew, self.break_notes]
        end = time.monotonic() + seconds
        next_event = time.monotonic() + 5
        while time.monotonic() < end or self.later:
            for unit in self.units.values():
                unit.look()
            due = [task for task in self.later if task[0] <= time.monotonic()]
            self.later = [task for task in self.later if task not in due]
            for _, task in due:
                task()
            if next_event <= time.monotonic() < end and not self.later:
                event = self.chance.choice(events)
                self.happened[event.__name__] += 1
                event()
                next_event = time.monotonic() + self.chance.uniform(1, 6)
            time.sleep(0.1)
        time.sleep(2 * GRACE_S)  # the last round of all

    def stop(self) -> None:
        for unit in self.units.values():
            unit.send(signal.SIGTERM)
        for unit in self.units.values():
            if unit.process:
                unit.process.wait(60)

    # What must hold afterwards.

    def closed_rounds(self) -> list[dict[str, object]]:
        lines = []
        for file in (self.folder / "aggregator/runs").glob("*/metrics.jsonl"):
            for line in file.read_text(encoding="utf-8").splitlines():
                try:
                    event = json.loads(line)
                except ValueError:
                    continue  # the process was killed in the middle of it
                if event.get("event") == "round" and event["outcome"] == "closed":
                    lines.append(event)
        return lines

    def charged_steps(self, name: str) -> int:
        ledger = self.folder / name / "home/hospitals" / name / "ledger.sqlite"
        rows = json.loads(self.must("ledger", "export", str(ledger), "--format", "json"))
        rows = rows["rows"] if isinstance(rows, dict) else rows
        return sum(int(row["steps"]) for row in rows)

    def silences(self, rounds: list[dict[str, object]]) -> list[str]:
        """Times without a round in which the aggregator ran and did not say why."""
        spoken = []
        for line in (self.folder / "aggregator.log").read_text(encoding="utf-8").splitlines():
            try:
                entry = json.loads(line)
            except ValueError:
                continue
            if any(part in entry["message"] for part in EXPLANATIONS):
                spoken.append(seconds_of(entry["time"]))
        times = [seconds_of(str(event["time"])) for event in rounds]
        return [f"{later - earlier:.0f} s after round {event['round']}"
                for event, earlier, later in zip(rounds, times, times[1:], strict=False)
                if later - earlier > GRACE_S + 10
                and not any(earlier - 1 <= at <= later for at in spoken)]

    def faults(self) -> list[str]:
        rounds = self.closed_rounds()
        numbers = [int(str(event["round"])) for event in rounds]
        faults = []
        if numbers != sorted(set(numbers)):
            faults.append("a committed round was held again")
        if len(numbers) < 3:
            faults.append(f"only {len(numbers)} rounds")
        for name in HOSPITALS:
            contributed = sum(name in event["contributed"] for event in rounds)  # type: ignore[operator]
            charged = self.charged_steps(name)
            print(f"{name}: {contributed} rounds contributed, {charged} steps charged")
            if charged < contributed * STEPS:
                faults.append(f"{name} trained more than it paid for")
        return faults + self.silences(rounds)


def seconds_of(text: str) -> float:
    return datetime.datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp()


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("build", type=pathlib.Path, help="build folder with the programs")
    parser.add_argument("--seconds", type=float, default=30)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--folder", type=pathlib.Path, help="new folder, which is kept")
    options = parser.parse_args()
    folder = options.folder or pathlib.Path(tempfile.mkdtemp(prefix="hippocrypt_year."))
    folder.mkdir(exist_ok=True)
    federation = Federation(options.build.resolve(), folder.resolve(), options.seed)
    try:
        federation.play(options.seconds)
    finally:
        federation.stop()
    print(dict(federation.happened))
    faults = federation.faults()
    print(f"{len(federation.closed_rounds())} rounds closed; " + ("; ".join(faults) or "all is well"))
    if faults:
        print(f"everything is in {folder}", file=sys.stderr)
        return 1
    if options.folder is None:
        shutil.rmtree(folder)
    return 0


if __name__ == "__main__":
    sys.exit(main())
