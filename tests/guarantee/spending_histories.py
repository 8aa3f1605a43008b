"""Plays stragglers, short budgets, retyped commands and withdrawals during a run, in a seeded order.

After each event, no hospital may have paid for more than two rounds of a run that did not count. The test reads that
from the ledgers and the events, and compares each epsilon with dp-accounting's. cohort_histories.py runs it.
"""

import csv
import io
import json
import random
import subprocess
import time

from front_end import PATIENCE_S, FrontEndTest
from reference_accountant import GRID, Row, charged_epsilon

HOSPITALS = ["north", "south", "west"]
LONG = 60  # rounds, which leave time for an event in mid-run


class SpendingHistory(FrontEndTest):
    def __init__(self, seed: int) -> None:
        super().__init__("play")
        self.seed = seed
        self.dice = random.Random(seed)

    def __str__(self) -> str:
        return f"spending history {self.seed}"

    def rows(self, hospital: str) -> list[Row]:
        return [row for ledger in self.folder.glob(f"accounts/hospitals/{hospital}/*.sqlite")
                for row in csv.DictReader(io.StringIO(self.succeed("ledger", "export", ledger)))]

    def events(self, run: str, kind: str) -> list[dict[str, object]]:
        file = self.folder / "runs" / run / "metrics.jsonl"
        lines = file.read_text().split("\n")[:-1] if file.exists() else []
        return [event for event in map(json.loads, lines) if event["event"] == kind]

    def command(self, run: str, rounds: int, *settings: str) -> list[str]:
        self.write_config(f"{run}.toml", {name: f"{name}.csv" for name in HOSPITALS},
                          "noise_multiplier = 8\nsampling_rate = 1\nbudget = 30", rounds)
        return ["simulate", f"{run}.toml", *(f"--set={setting}" for setting in settings)]

    def under_way(self, command: list[str], run: str) -> subprocess.Popen[str]:
        """Returns the process once it has completed a round. A slow link keeps it from ending before the next event."""
        process, deadline = self.start(*command), time.monotonic() + PATIENCE_S
        while not self.events(run, "round"):
            self.assertTrue(process.poll() is None and time.monotonic() < deadline)
            time.sleep(0.01)
        return process

    # The events follow.

    def straggler(self, run: str) -> None:
        slow = self.dice.choice(HOSPITALS)
        said = self.finish(*self.command(run, 4, f"hospital.{slow}.speed=0.001", "federation.deadline_s=0.1",
                                         "federation.grace_s=0.9", "federation.heartbeat_s=0.3",
                                         "federation.retry_cap=100"))
        self.assertIn("pays for no more", " ".join(said.split()))
        self.assertLessEqual(sum(row["run"] == run for row in self.rows(slow)), 2)

    def short_budget(self, run: str) -> None:
        """The quorum is two. A limit just above what is spent covers some of the rounds."""
        before = {name: self.rows(name) for name in HOSPITALS}
        short = self.dice.sample(HOSPITALS, 2)
        steps = [row for row in before[short[0]] if row["mechanism"] != "withdrawal"]
        limits = [f"hospital.{name}.budget={charged_epsilon(steps) + 0.3}" for name in short]
        refusal = self.finish(*self.command(run, LONG, *limits), code=3)
        self.assertIn("the run needs 2 hospitals to its end", refusal)
        self.assertEqual({name: self.rows(name) for name in HOSPITALS}, before)
        self.finish(*self.command(run, LONG, limits[0]))

    def retyped_command(self, run: str) -> None:
        command = self.command(run, LONG, "hospital.north.link_ms=15")
        process = self.under_way(command, run)
        self.dice.choice((process.terminate, process.kill))()
        process.communicate(timeout=PATIENCE_S)
        before = self.rows("north")
        self.assertIn(f"--resume runs/{run}", self.refusal(*command))
        self.assertEqual(self.rows("north"), before)
        self.finish(*(("finish", run) if self.dice.random() < 0.5 else ("simulate", "--resume", run)))

    def withdrawal_during_a_run(self, run: str) -> None:
        process = self.under_way(self.command(run, LONG, "hospital.north.link_ms=15"), run)
        self.succeed("withdraw", f"south-{self.dice.randrange(12)}", "--hospital=south", "--yes")
        known = len(self.rows("south"))
        said = "".join(process.communicate(timeout=PATIENCE_S))
        self.assertEqual(process.returncode, 0, said)
        self.assertIn("paused", [event["code"] for event in self.events(run, "warning")])
        rows = self.rows("south")
        began_with = next(row["dataset"] for row in rows if row["run"] == run)
        # One step may be charged after the withdrawal, and is then not taken.
        self.assertNotIn(began_with, [row["dataset"] for row in (*rows[known + 1:], rows[-1])], said)

    # The check after each event follows.

    def check_rounds(self, run: str) -> None:
        closed = [event for event in self.events(run, "round") if event["outcome"] == "closed"]
        accounts = json.loads(self.succeed("budget", run, "--json"))["hospitals"]
        for name, account in zip(HOSPITALS, accounts, strict=True):
            rows = [row for row in self.rows(name) if row["mechanism"] != "withdrawal"]
            paid = {int(row["round"]) for row in rows if row["run"] == run}
            counted = {event["round"] for event in closed if name in event["contributed"]}  # type: ignore[operator]
            self.assertLessEqual(len(paid - counted), 2, (run, name))
            self.assertAlmostEqual(account["epsilon"], charged_epsilon(rows), delta=10 * GRID)

    def play(self) -> None:
        self.environment["OMP_NUM_THREADS"] = "1"
        for name in HOSPITALS:
            self.write_notes(f"{name}.csv", patients=12)
        events = [self.straggler, self.short_budget, self.retyped_command, self.withdrawal_during_a_run]
        self.dice.shuffle(events)
        for event in events:
            run = event.__name__.replace("_", "-")
            event(run)
            self.check_rounds(run)
