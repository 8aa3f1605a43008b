#!/usr/bin/env python3
"""Plays years of runs with new, returning and withdrawn patients, crashes and starts.

The test follows each patient by itself. No printed epsilon may be below what dp-accounting gives for the steps that a
patient could have been in. HIPPOCRYPT_SEEDS=0-20 plays other histories, also those of the imported files.
"""

import csv
import io
import json
import os
import random
import re
import time
import unittest
from dataclasses import dataclass

from account_histories import AccountHistory
from figure_histories import FigureHistory
from front_end import PATIENCE_S, FrontEndTest
from patient_histories import PatientHistory
from reference_accountant import GRID, Row, charged_epsilon
from spending_histories import SpendingHistory

CAP = 30
FIRST = "first"


@dataclass
class Year:
    name: str
    cohorts: list[str]
    export: list[str]
    withdrawals: list[str]
    start: str
    noise: float
    crashes: bool


def draw_years(dice: random.Random) -> list[Year]:
    years: list[Year] = []
    known: list[str] = []
    for number in range(4):
        earlier = sorted({one for year in years for one in year.cohorts})
        again = dice.sample(earlier, min(len(earlier), dice.randint(0, 2)))
        cohorts = [FIRST] if number == 0 else again if again and dice.random() < 0.3 else [*again[:1], f"c{number}"]
        fresh = [f"P{number}x{i}" for i in range(dice.choice((12, 20, CAP)))]
        returning = dice.sample(known, len(known) // 2)
        years.append(Year(f"year{number}", cohorts, fresh + returning, returning[:dice.randint(0, 2)],
                          dice.choice(["", *[years[-1].name] * 3]) if years else "", dice.choice((1.5, 2.5)),
                          dice.random() < 0.5))
        known += fresh
    return years


class CohortHistory(FrontEndTest):
    def __init__(self, seed: int) -> None:
        super().__init__("play")
        self.seed = seed
        self.years = draw_years(random.Random(seed))

    def __str__(self) -> str:
        return f"cohort history {self.seed}"

    def train(self, year: Year, further: list[str]) -> str:
        """Returns what the run has printed."""
        if year.withdrawals:
            self.succeed("withdraw", *year.withdrawals, "--yes")
        rows = "".join(f"{one},Patient {one} came in {year.name} and left well.\n" for one in year.export + further)
        (self.folder / "notes.csv").write_text("patient_id,text\n" + rows)
        self.write_config(f"{year.name}.toml", {"anna": "notes.csv"}, rounds=8, privacy=(
            f"noise_multiplier = {year.noise}\nsampling_rate = 0.3\nbudget = 30\ncohorts = {json.dumps(year.cohorts)}"))
        command = ["train", f"{year.name}.toml", f"--set=privacy.patients={CAP}"]
        command += [f"--set=adapter.start=runs/{year.start}"] if year.start else []
        process = self.start(*command)
        run = self.folder / "runs" / year.name
        if year.crashes and not further:
            deadline = time.monotonic() + PATIENCE_S
            while not (run / "hospitals/anna/ledger.head").exists() and process.poll() is None:
                self.assertLess(time.monotonic(), deadline)
                time.sleep(0.002)
            process.kill()
        said = "".join(process.communicate(timeout=PATIENCE_S))
        self.assertTrue((run / "run.json").exists(), said)
        if json.loads((run / "run.json").read_text())["status"] != "finished":
            said += self.finish(*command, "--resume", year.name)
        return said

    def cohorts_on_record(self, patients: list[str]) -> dict[str, dict[str, object]]:
        found = json.loads(self.succeed("withdraw", *patients, "--yes", "--json"))["patients"]
        return dict(zip(patients, found, strict=True))

    def check_model(self, year: Year, runs_of: dict[str, list[str]], rows: list[Row]) -> None:
        starts = {one.name: one.start for one in self.years}
        lineage = [year.name]
        while starts[lineage[-1]]:
            lineage.append(starts[lineage[-1]])
        stated = json.loads((self.folder / f"runs/{year.name}/adapter/privacy_statement.json").read_text())["epsilon"]
        for runs in {tuple(runs) for runs in runs_of.values()}:
            own = [row for row in rows if row["run"] in runs and row["run"] in lineage]
            self.assertGreaterEqual(stated + GRID, charged_epsilon(own), (year, runs))

    def play(self) -> None:
        self.environment["OMP_NUM_THREADS"] = "1"
        cohort_of: dict[str, str] = {}
        runs_of: dict[str, list[str]] = {}
        withdrawn: set[str] = set()
        for year in self.years:
            said = self.train(year, [])
            withdrawn.update(year.withdrawals)
            used = [one for one in year.export
                    if one not in withdrawn and cohort_of.setdefault(one, year.cohorts[-1]) in year.cohorts]
            self.assertEqual(int(re.findall(r"(\d+) patients", said)[0]), len(used), said)
            for one in used:
                runs_of.setdefault(one, []).append(year.name)
            rows = list(csv.DictReader(io.StringIO(self.succeed("ledger", "export", "accounts"))))
            self.check_model(year, runs_of, rows)
        (account,) = json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"]
        spent = {one["cohort"]: one["epsilon"] for one in account["cohorts"]}
        lost = {runs: charged_epsilon([row for row in rows if row["run"] in runs])
                for runs in map(tuple, runs_of.values())}
        for patient, found in self.cohorts_on_record(list(cohort_of)).items():
            self.assertEqual(found["cohort"], cohort_of[patient])
            self.assertLessEqual(set(runs_of[patient]), set(found["runs"]))  # type: ignore[call-overload]
            for printed in (found["epsilon"], spent[cohort_of[patient]], account["epsilon"]):
                self.assertGreaterEqual(printed + GRID, lost[tuple(runs_of[patient])], patient)
        self.check_further_patient(cohort_of)

    def check_further_patient(self, cohort_of: dict[str, str]) -> None:
        """Plays the same years again, with one more patient in every export."""
        self.folder /= "neighbour"
        self.folder.mkdir()
        self.environment["HIPPOCRYPT_HOME"] = str(self.folder / "accounts")
        for year in self.years:
            self.train(year, ["P9x99"])
        found = self.cohorts_on_record(list(cohort_of))
        self.assertEqual({patient: one["cohort"] for patient, one in found.items()}, cohort_of)


def load_tests(*_: object) -> unittest.TestSuite:
    first, _dash, last = os.environ.get("HIPPOCRYPT_SEEDS", "1").partition("-")
    seeds = range(int(first), int(last or first) + 1)
    kinds = CohortHistory, AccountHistory, FigureHistory, PatientHistory, SpendingHistory
    return unittest.TestSuite(history(seed) for seed in seeds for history in kinds)


if __name__ == "__main__":
    unittest.main()
