"""Plays runs, evaluations, stops and new limits on one account, in a seeded order.

After each event, the command line, the report, Python and the console must have the same figures. No earlier figure
may have changed, and each new one must be that of dp-accounting. cohort_histories.py runs it.
"""

import csv
import io
import json
import math
import os
import random
import re
import sys
import time
from typing import Any
from unittest import mock

from console_access_test import ConsoleTest
from front_end import PATIENCE_S
from program import PROGRAM, SOURCE
from reference_accountant import GRID, Row, charged_epsilon

sys.path.insert(0, str(SOURCE / "python"))
import hippocrypt

Event = dict[str, Any]
CHARGES = ("round", "evaluation")


def printed(epsilon: float) -> str:
    return f"{math.ceil(epsilon * 1e4) / 1e4:.4f}"


class FigureHistory(ConsoleTest):
    def __init__(self, seed: int) -> None:
        super().__init__("play")
        self.seed = seed
        self.dice = random.Random(seed)
        self.runs: list[str] = []
        self.limit = 6.0
        self.delta = 1e-5
        self.history: list[Event] = []
        self.ends: dict[str, Event] = {}  # The last charge of each run.

    def __str__(self) -> str:
        return f"figure history {self.seed}"

    def command(self, *settings: str, rounds: int = 2) -> list[str]:
        run = f"run{len(self.runs) + 1}"
        self.runs.append(run)
        privacy = (f"noise_multiplier = {self.dice.choice((2, 2.5, 3))}\nbudget = {self.limit}\ndelta = {self.delta}\n"
                   f"sampling_rate = {self.dice.randrange(10, 30) / 100}")
        self.write_config(f"{run}.toml", {"anna": "anna.csv"}, privacy, rounds)
        return ["simulate", f"{run}.toml", *(f"--set={setting}" for setting in settings)]

    # The events follow.

    def evaluate_privately(self) -> None:
        self.finish(*self.command("evaluation.epsilon=1", "evaluation.every=1"))

    def divide_the_patients_anew(self) -> None:
        notes = self.folder / "anna.csv"
        header, *lines = notes.read_text().splitlines()
        rows = (f"{line},{'train' if number % 4 else 'test'}\n" for number, line in enumerate(lines))
        notes.write_text(f"{header},split\n{''.join(rows)}")
        self.finish(*self.command())

    def stop_a_run(self) -> None:
        process = self.start(*self.command("hospital.anna.link_ms=40", rounds=30))
        metrics, deadline = self.folder / "runs" / self.runs[-1] / "metrics.jsonl", time.monotonic() + PATIENCE_S
        while not (metrics.exists() and '"event":"round"' in metrics.read_text()):
            self.assertTrue(process.poll() is None and time.monotonic() < deadline)
            time.sleep(0.01)
        self.dice.choice((process.terminate, process.kill))()
        process.communicate(timeout=PATIENCE_S)

    def raise_the_limit(self) -> None:
        self.limit += 6
        self.finish(*self.command())

    def lower_the_limit_and_its_delta(self) -> None:
        self.limit -= 0.5
        self.delta /= 10
        self.finish(*self.command())

    # The checks follow.

    def result(self, *arguments: str) -> Any:  # noqa: ANN401
        return json.loads(self.succeed(*arguments, "--json"))

    def in_console(self, path: str) -> Any:  # noqa: ANN401
        """Returns an answer of the console without the rounded figures that it adds, which must not be too low."""
        def without_text(figures: Event) -> Event:
            for key in [key for key in figures if key.endswith("epsilon_text")]:
                text, figure = figures.pop(key), figures[key.removesuffix("_text")]
                self.assertTrue(figure is None or 0 <= float(text) - figure <= 0.01, key)
            return figures

        return json.loads(json.dumps(self.ask(path)), object_hook=without_text)

    def check_against_dp_accounting(self, history: list[Event]) -> None:
        exported = csv.DictReader(io.StringIO(self.succeed("ledger", "export", self.runs[-1])))
        rows: list[Row] = [row for row in exported if int(row["steps"])]
        self.assertEqual(sum(event["steps"] for event in history), len(rows))
        charged = 0
        for number, event in enumerate(history):
            charged += event["steps"]
            if number < len(self.history):
                continue
            # An overlap is caused by the next row, which divides the patients before it charges them.
            cause = [rows[charged] | {"steps": "0"}] if event["event"] == "overlap" else []
            self.assertAlmostEqual(event["epsilon"], charged_epsilon(rows[:charged] + cause, event["delta"]),
                                   delta=GRID, msg=event)
            self.assertEqual((event["limit"], event["delta"]), (self.limit, self.delta))
            self.assertEqual("reason" in event, event["event"] not in CHARGES)

    def check_account(self, cohort: Event) -> None:
        self.assertEqual(cohort["epsilon"], self.history[-1]["epsilon"])
        self.assertEqual(cohort["rounds"], [event for event in self.history if event["event"] == "round"])
        ends = {run: (end["epsilon"], end["limit"]) for run, end in self.ends.items()}
        self.assertEqual({run["run"]: (run["epsilon"], run["limit"]) for run in cohort["runs"]}, ends)
        self.assertEqual(self.in_console("/api/accounts")["accounts"][0]["cohorts"], [cohort])
        table = self.succeed("budget", "--accounts", "--verbose")
        self.assertEqual(re.findall(r"^first +anna +run\d+ .*?(\d+\.\d{4}) ", table, re.MULTILINE),
                         [printed(event["epsilon"]) for event in self.history])
        for listed in (self.result("runs"), self.in_console("/api/runs")):
            self.assertEqual({run["run"]: (run["worst_account"]["epsilon"], run["worst_account"]["budget"])
                              for run in listed["runs"]}, ends)

    def check_views_of_today(self, run: str) -> None:
        figures = [event["epsilon"] for event in self.history]
        rounds = [event["epsilon"] for event in self.history if event["event"] == "round"]
        (hospital,) = self.result("budget", run)["hospitals"]
        self.assertEqual(hospital["history"], self.history)
        self.assertEqual([row["epsilon"] for row in hospital["rounds"]], rounds)
        self.assertEqual((hospital["epsilon"], hospital["budget"]), (figures[-1], self.limit))
        self.assertEqual(hospital["after_run"], {key: self.ends[run][key] for key in ("epsilon", "limit", "delta")})
        self.assertEqual(self.in_console(f"/api/runs/{run}/budget")["hospitals"], [hospital])
        table = self.succeed("budget", run, "--verbose")
        self.assertEqual(re.findall(r"^anna +run\d+ .* (\S+) +\S+ +\S+$", table, re.MULTILINE),
                         list(map(printed, figures)))
        with mock.patch.dict(os.environ, self.environment | {"HIPPOCRYPT_PROGRAM": str(PROGRAM)}):
            in_python = hippocrypt.Run(self.folder / "runs" / run)
            self.assertEqual([(row.epsilon, row.limit) for row in in_python.budget_history()],
                             [(event["epsilon"], event["limit"]) for event in self.history])
            self.assertEqual([row.epsilon for row in in_python.budget_by_round()], rounds)
            self.assertEqual([row.epsilon for row in in_python.budget()], figures[-1:])

    def check_views_of_the_run(self, run: str) -> None:
        end = self.ends[run]
        (stated,) = self.result("budget", run, "--statement")["hospitals"]
        self.assertEqual((stated["epsilon"], stated["budget"]), (end["epsilon"], end["limit"]))
        self.assertEqual([one["epsilon"] for one in self.in_console(f"/api/runs/{run}")["hospitals"]], [end["epsilon"]])
        self.assertIn(printed(end["epsilon"]), self.send(f"/api/runs/{run}/statement/anna", None, self.bearer)[1])
        self.succeed("report", run, "--out", "report.html")
        report = (self.folder / "report.html").read_text()
        self.assertEqual(re.findall(rf">{run}</td><td[^>]*>[^<]*</td><td[^>]*>([\d.]+)<", report),
                         [printed(event["epsilon"]) for event in self.history if event["run"] == run])

    def check(self) -> None:
        (cohort,) = self.result("budget", "--accounts")["accounts"][0]["cohorts"]
        history = cohort["history"]
        self.assertGreater(len(history), len(self.history))
        self.assertEqual(history[:len(self.history)], self.history)
        self.check_against_dp_accounting(history)
        self.history = history
        self.ends = {event["run"]: event for event in history if event["event"] in CHARGES}
        self.check_account(cohort)
        for run in {self.runs[0], *self.runs[-2:]}:
            self.check_views_of_today(run)
            self.check_views_of_the_run(run)

    def play(self) -> None:
        self.environment["OMP_NUM_THREADS"] = "1"
        self.write_notes("anna.csv", patients=40)
        self.open_console("--runs", str(self.folder / "runs"), password=False)
        events = [self.evaluate_privately, self.divide_the_patients_anew, self.stop_a_run, self.raise_the_limit,
                  self.lower_the_limit_and_its_delta]
        self.dice.shuffle(events)
        for event in (self.evaluate_privately, *events):
            event()
            self.check()
        self.assertEqual({event["event"] for event in self.history}, {*CHARGES, "overlap", "limit"})
