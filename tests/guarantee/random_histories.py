#!/usr/bin/env python3
"""Plays random histories through the programs. No epsilon that they state may be below what a ledger was charged.

The default seed has most kinds of event in two runs, and HIPPOCRYPT_SEEDS=0-20 plays others.
A seed fixes the runs, settings, exports and number of kills. Noise, and
so the round of an early stop, is the operating system's, and a kill may land a few steps late.
"""

import contextlib
import csv
import io
import json
import os
import random
import re
import signal
import subprocess
import time
import unittest
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

from console_access_test import ConsoleTest
from front_end import PATIENCE_S
from program import MODEL
from reference_accountant import GRID, Row, charged_epsilon, worst_epsilon

CAP = 30
STEPS = 3
JOURNAL_HEADER = 80
FORECAST = r"(\S+): this run takes its epsilon from [\d.]+ to (\d+\.\d+)"
MODEL_FIGURE = r"(?:Epsilon|at most epsilon) (\d+\.\d+)"
SEEN: Counter[str] = Counter()


@dataclass
class Run:
    name: str
    command: str
    parent: Run | None = field(repr=False)
    start: str
    privacy: str
    evaluation: str
    new_patients: int
    kills: int
    reports_budget: bool

    @property
    def rounds(self) -> int:
        """Gives a run with patience so many rounds that noise almost surely ends it early."""
        return 10 if "patience" in self.evaluation else 4

    @property
    def hospitals(self) -> list[str]:
        return ["st-anna", "riverside"] if self.command == "simulate" else ["st-anna"]

    @property
    def lineage(self) -> list[str]:
        return [*(self.parent.lineage if self.parent else ()), self.name]


def draw_history(dice: random.Random) -> list[Run]:
    runs: list[Run] = []
    for name in ("first", "second", "third")[:dice.randint(2, 3)]:
        command = dice.choice(("train", "simulate", "join"))
        parent = dice.choice([None, *runs, *runs, *runs[-1:]])
        derived, given = f"epsilon = {dice.choice((2, 3))}", f"noise_multiplier = {dice.choice((1.5, 2))}"
        schedule = given + '\nnoise_schedule = "step"\nschedule_stages = 2\nfinal_noise_multiplier = 1.2'
        privacy = f"{dice.choice((derived, derived, given, schedule))}\nsampling_rate = {dice.choice((0.2, 0.3))}"
        evaluations = ["epsilon = 0", "epsilon = 3", "epsilon = 1\nevery = 1\npatience = 1"]
        start = "adapter.start" if command == "train" else dice.choice(("adapter.start", "--from-adapter"))
        if parent and start == "--from-adapter":
            evaluations.append('epsilon = 2\nonly = true\nsplit = "all"')
        runs.append(Run(name, command, parent, start if parent else "", privacy, dice.choice(evaluations),
                        dice.choice((0, 2, CAP)), dice.choice((0, 1, 4)), dice.random() < 0.5))
    return runs


class History(ConsoleTest):
    is_verbose = True

    def __init__(self, seed: int) -> None:
        super().__init__("play")
        self.seed = seed
        dice = random.Random(seed)
        self.has_split_column = dice.random() < 0.3
        self.runs = draw_history(dice)

    def __str__(self) -> str:
        return f"history {self.seed}"

    def play(self) -> None:
        self.environment["OMP_NUM_THREADS"] = "1"
        patients = CAP - 4
        for run in self.runs:
            patients += run.new_patients
            self.export("st-anna", patients, self.has_split_column)
            self.export("riverside", CAP, False)
            self.configure(run)
            said = "".join(self.attempts(run))
            ledgers = {name: self.rows(name) for name in ("st-anna", "riverside")}
            self.count_events(run, ledgers["st-anna"])
            with self.subTest("forecasts", run=run):
                self.check_forecasts(run, said, ledgers)
            for folder in self.folders(run):
                with self.subTest(folder.relative_to(self.folder), run=run):
                    self.check_statements(run, folder, ledgers)

    def export(self, hospital: str, patients: int, has_split_column: bool) -> None:
        rows = [("patient_id", "text", "split")]
        rows += [(f"{hospital}-{i}", f"Patient {i} left {hospital} after {i % 7} days.", "train" if i % 6 else "test")
                 for i in range(patients)]
        with (self.folder / f"{hospital}.csv").open("w") as file:
            csv.writer(file).writerows(row if has_split_column else row[:2] for row in rows)

    def folders(self, run: Run) -> list[Path]:
        """Returns the run's folders, with that of the hospital last."""
        return [*self.folder.glob(f"runs/{run.name}*"), *self.folder.glob(f"state/{run.name}*")]

    def start_of(self, run: Run) -> str:
        return str(self.folders(run.parent)[-1] / "adapter") if run.parent else ""

    def configure(self, run: Run) -> None:
        start = f'start = "{self.start_of(run)}"' if run.start == "adapter.start" else ""
        (self.folder / "federation.toml").write_text(
            f'[run]\nname = "{run.name}"\nrounds = {run.rounds}\nsteps_per_round = {STEPS}\n[model]\npath = "{MODEL}"\n'
            f'[adapter]\nmode = "lora"\nblocks = "last:1"\n{start}\n'
            "[training]\nmax_note_tokens = 16\nmax_patient_tokens = 16\n"
            f"[privacy]\npatients = {CAP}\nbudget = 30\n{run.privacy}\n[evaluation]\n{run.evaluation}\n"
            '[encryption]\noracle = "plain-int8"\n[secagg]\nenabled = false\n'
            + "".join(f'[[hospital]]\nname = "{name}"\nnotes = "{name}.csv"\n' for name in run.hospitals))
        if run.command == "join" and not (self.folder / "ca").exists():
            self.provision()

    def launch(self, run: Run, resumes: bool) -> subprocess.Popen[str]:
        flags = [run.start, self.start_of(run)] if run.start == "--from-adapter" else []
        if resumes:
            flags = ["--resume", str(self.folders(run)[0])]
        if run.command != "join":
            return self.start(run.command, *([] if resumes else ["federation.toml"]), *flags)
        self.write_site(self.serve("aggregator", *flags)[0], notes="st-anna.csv")
        return self.start("join", "site.toml", "--first-use", "--set", "hospital.budget=40",
                          "--set", f"hospital.report_budget={json.dumps(run.reports_budget)}")

    def attempts(self, run: Run) -> list[str]:
        """Takes the run to its end, and returns what each of the hospital's processes said."""
        said: list[str] = []
        while True:
            process = self.launch(run, resumes=bool(said))
            if len(said) < run.kills:
                self.crash(run, process)
            said.append(process.communicate(timeout=PATIENCE_S)[1])
            self.assertIn(process.returncode, (0, -9), f"{run}\n{said[-1]}")
            if run.command == "join":
                if process.returncode:
                    self.service.kill()
                self.assertEqual(self.service.wait(PATIENCE_S), process.returncode)
            if process.returncode == 0:
                return said

    def crash(self, run: Run, process: subprocess.Popen[str]) -> None:
        """Kills the process after a step, and tears that step's record as a kill during the write does."""
        def journals() -> dict[Path, bytes]:
            found = {}
            for folder in self.folders(run):
                for path in (folder / "checkpoints/steps.journal", folder / "hospitals/st-anna/steps.journal"):
                    with contextlib.suppress(FileNotFoundError):
                        found[path] = path.read_bytes()[JOURNAL_HEADER:]
            return found

        before, deadline = journals(), time.monotonic() + PATIENCE_S
        while all(before.get(path, b"").startswith(records) for path, records in journals().items()):
            if process.poll() is not None or time.monotonic() > deadline:
                return
            time.sleep(0.005)
        process.send_signal(signal.SIGSTOP)
        if any((folder / "adapter").exists() for folder in self.folders(run)):
            process.send_signal(signal.SIGCONT)  # A run that is over cannot resume.
            return
        process.kill()
        process.wait()
        for path, records in journals().items():
            os.truncate(path, JOURNAL_HEADER + len(records[:-1]))

    def rows(self, hospital: str) -> list[Row]:
        return [row for ledger in self.folder.glob(f"accounts/hospitals/{hospital}/*.sqlite")
                for row in csv.DictReader(io.StringIO(self.succeed("ledger", "export", ledger)))]

    def count_events(self, run: Run, rows: list[Row]) -> None:
        steps = [row for row in rows if row["run"].startswith(run.name) and row["mechanism"] != "evaluation_gaussian"]
        rounds = len({row["round"] for row in steps})
        trained = json.loads((self.folders(run)[-1] / "run.json").read_text())["rounds"]
        SEEN.update({run.command: 1, run.start or "no start": 1, "wasted batches": len(steps) - rounds * STEPS,
                     "early stops": int(0 < trained < run.rounds), "only evaluated": int(not steps),
                     "above the cap": int(any(row["relation"] == "replace_one" for row in steps)),
                     "unreported budgets": int(run.command == "join" and not run.reports_budget)})

    def check_forecasts(self, run: Run, said: str, ledgers: dict[str, list[Row]]) -> None:
        accounts = json.loads(self.succeed("budget", self.folders(run)[-1], "--statement", "--json"))["hospitals"]
        self.assertEqual([account["name"] for account in accounts], run.hospitals)
        for account in accounts:
            self.assertAlmostEqual(account["epsilon"], charged_epsilon(ledgers[account["name"]]), delta=GRID)
            told = [float(figure) for name, figure in re.findall(FORECAST, said) if name == account["name"]]
            self.assertGreaterEqual(min(told), account["epsilon"])

    def rendered(self, folder: Path, everywhere: bool) -> dict[str, str]:
        """Returns the texts that give the epsilon of the model in a run's folder."""
        pages = [folder / "adapter/README.md", *folder.glob("adapter/result.html")]
        texts = {page.name: page.read_text() for page in pages}
        if not everywhere:
            return texts
        self.succeed("report", folder, "--shareable", "--out", "shared.html")
        self.open_console("--runs", str(folder.parent))
        return texts | {"budget": self.succeed("budget", folder, "--statement"),
                        "report": (self.folder / "shared.html").read_text(),
                        "console": self.ask(f"/api/runs/{folder.name}")["privacy_headline"],
                        "page to sign": self.send(f"/api/runs/{folder.name}/statement/st-anna", None, self.bearer)[1]}

    def check_statements(self, run: Run, folder: Path, ledgers: dict[str, list[Row]]) -> None:
        def charged(runs: list[str], hospitals: list[str]) -> float:
            return max(charged_epsilon([row for row in ledgers[name] if row["run"].startswith(tuple(runs))])
                       for name in hospitals) - GRID

        stated = json.loads((folder / "adapter/privacy_statement.json").read_text())
        runs = stated["runs"] + stated.get("evaluations", [])
        for one in runs:
            self.assertGreaterEqual(one["planned_epsilon"], charged([one["run"]], list(ledgers)), "a run's figure")
        self.assertIsNotNone(stated["epsilon"], stated["warnings"])
        self.assertGreaterEqual(stated["epsilon"], charged(run.lineage, list(ledgers)), "the model's figure")
        self.assertGreaterEqual(stated["epsilon"], max(one["planned_epsilon"] for one in runs), "planned rounds")
        for hospital in stated["hospitals"]:
            self.assertGreaterEqual(hospital["epsilon"], charged(run.lineage, [hospital["name"]]), hospital["name"])
        for place, text in self.rendered(folder, everywhere=folder in self.folders(self.runs[-1])[-1:]).items():
            figures = set(re.findall(MODEL_FIGURE, " ".join(text.split())))
            self.assertEqual(len(figures), 1, f"{place}: {figures}")
            self.assertTrue(0 <= float(figures.pop()) - stated["epsilon"] <= 1e-4, place)
        if run.name == "second" and run.parent:  # An account with other runs may raise the figure.
            self.assertAlmostEqual(stated["epsilon"] / worst_epsilon([one["bound"] for one in runs]), 1, delta=0.004)
            SEEN["bounds recomputed"] += 1


if __name__ == "__main__":
    first, _, last = os.environ.get("HIPPOCRYPT_SEEDS", "131").partition("-")
    result = unittest.TextTestRunner().run(unittest.TestSuite(map(History, range(int(first), int(last or first) + 1))))
    print(", ".join(f"{event}: {count}" for event, count in sorted(SEEN.items())))
    raise SystemExit(not result.wasSuccessful())
