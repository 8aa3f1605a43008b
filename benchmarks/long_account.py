#!/usr/bin/env python3
"""Times `budget` and a round of training on an account with 50 different runs and 5,000 rounds.

The runs use the toy model and invented notes, so that the account takes as large a part of a round as it can.
The peer is Google's dp-accounting, which must be installed.
"""

import argparse
import json
import os
import statistics
import subprocess
import tempfile
import time
from datetime import datetime
from pathlib import Path

from dp_accounting import GaussianDpEvent, PoissonSampledDpEvent
from dp_accounting.pld import PLDAccountant

ROOT = Path(__file__).resolve().parents[1]
RUNS, ROUNDS, REPEATS, DELTA = 50, 100, 5, 1e-5


def mechanism(run: int) -> tuple[float, float]:
    """Returns a sampling rate and a noise multiplier that no other run has."""
    return round(0.02 + 0.001 * run, 4), round(0.8 + 0.013 * (7 * run % RUNS), 4)


class Account:
    def __init__(self, program: Path, folder: Path) -> None:
        self.program = program
        self.folder = folder
        folder.mkdir()
        rows = "".join(f"p{i},Patient {i} left the ward after {i % 7} days.\n" for i in range(100))
        (folder / "notes.csv").write_text("patient_id,text\n" + rows)

    def call(self, *arguments: str) -> tuple[float, str]:
        """Returns the seconds that a command takes, and its output."""
        began = time.perf_counter()
        done = subprocess.run([self.program, *arguments], cwd=self.folder, text=True, capture_output=True, check=False,
                              env=os.environ | {"HIPPOCRYPT_HOME": str(self.folder / "home")})
        if done.returncode != 0:
            raise SystemExit(done.stderr)
        return time.perf_counter() - began, done.stdout

    def train(self, run: int) -> tuple[float, float]:
        """Returns the seconds of the whole run, and of one of its rounds."""
        rate, noise = mechanism(run)
        (self.folder / "run.toml").write_text(
            f'[run]\nname = "run{run}"\nrounds = {ROUNDS}\nsteps_per_round = 1\n'
            f'[model]\npath = "{ROOT / "data/model"}"\n[adapter]\nblocks = "last:1"\n'
            "[training]\nmax_note_tokens = 16\nmax_patient_tokens = 16\n"
            f"[privacy]\npatients = 100\nbudget = 100\nsampling_rate = {rate}\nnoise_multiplier = {noise}\n"
            '[encryption]\noracle = "plain-int8"\n[[hospital]]\nname = "anna"\nnotes = "notes.csv"\n')
        seconds, _ = self.call("train", "run.toml")
        events = map(json.loads, (self.folder / f"runs/run{run}/metrics.jsonl").read_text().splitlines())
        ends = [datetime.fromisoformat(event["time"]) for event in events if event["event"] == "round"]
        return seconds, (ends[-1] - ends[0]).total_seconds() / (len(ends) - 1)


def time_peer() -> tuple[float, float]:
    """Returns the seconds that dp-accounting needs for the last figure alone, and that figure."""
    began = time.perf_counter()
    accountant = PLDAccountant()
    for rate, noise in map(mechanism, range(RUNS)):
        accountant.compose(PoissonSampledDpEvent(rate, GaussianDpEvent(noise)), ROUNDS)
    epsilon = float(accountant.get_epsilon(DELTA))
    return time.perf_counter() - began, epsilon


def time_budget(account: Account) -> None:
    peer, reference = time_peer()
    spent = json.loads(account.call("budget", "--accounts", "--json")[1])["accounts"][0]["epsilon"]
    print(f"epsilon {spent:.6f}; dp-accounting gives {reference:.6f} in {peer:.2f} s")
    last = f"run{RUNS - 1}"
    for arguments in ([last], [last, "--verbose"], [last, "--json"], ["run0"], [last, "--statement"], ["--accounts"],
                      ["--accounts", "--json"]):
        seconds = statistics.median(account.call("budget", *arguments)[0] for _ in range(REPEATS))
        print(f"budget {' '.join(arguments)}: {seconds:.2f} s, {peer / seconds:.0f} times as fast as dp-accounting")


def time_rounds(old: Account) -> None:
    """Trains the same further runs on the old account and on a new one, in turns."""
    times = [(Account(old.program, old.folder.with_name(f"new{run}")).train(run), old.train(run))
             for run in range(RUNS, RUNS + REPEATS)]
    for index, what in enumerate(("a whole run", "a round")):
        early, late = (statistics.median(pair[side][index] for pair in times) for side in (0, 1))
        print(f"{what}: {1000 * early:.1f} ms on a new account, {1000 * late:.1f} ms on this one, "
              f"ratio {late / early:.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    program = parser.parse_args().program.resolve()
    with tempfile.TemporaryDirectory() as work:
        account = Account(program, Path(work, "old"))
        for run in range(RUNS):
            account.train(run)
        time_budget(account)
        time_rounds(account)


if __name__ == "__main__":
    main()
