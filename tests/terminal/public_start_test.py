"""A public start is free for every hospital, so a study takes its task, and joining is compared with it."""

import json
import subprocess
import sys
import unittest

from code_lists_test import visits
from label_names_test import write_rows
from program import PROGRAM, SOURCE, ProgramTest

TASK = ("--label=harm,body_part", "--effort=quick", "--practice", "--patients=300")
TRAIN_PUBLIC = """import hippocrypt
hippocrypt.train(notes="public.csv", label="harm,body_part", effort="quick", patients=300, rounds=8, name="public",
                 public=True, on_round=None)
"""


class PublicStart(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.seed_entropy()
        for name in ("public", "a", "b", "c"):
            write_rows(self.folder / f"{name}.csv", [row | {"patient_id": f"{name}{i}", "text": f"{name} {row['text']}"}
                                                     for i, row in enumerate(visits(300)[1:])])

    def train_public(self) -> None:
        subprocess.run([sys.executable, "-B", "-c", TRAIN_PUBLIC], cwd=self.folder, check=True, env=self.environment | {
            "PYTHONPATH": str(SOURCE / "python"), "HIPPOCRYPT_PROGRAM": str(PROGRAM)})

    def compare_joining(self, *flags: str) -> str:
        self.succeed("init", "--notes", "a.csv", "b.csv", "c.csv", *TASK, "--epsilon=8", "--rounds=4", *flags)
        self.succeed("simulate", "study.toml")
        return " ".join(self.succeed("train", "--internal", "study", "--hospital=a").split())

    def test_a_hospital_alone_gets_the_public_start_too(self) -> None:
        self.train_public()
        self.assertIn("the public start 100.0 %", self.compare_joining("--start=runs/public"))
        statement = json.loads((self.folder / "runs/study-a-alone/adapter/privacy_statement.json").read_text())
        self.assertEqual(statement["public_runs"], ["public"])

    def test_a_run_with_much_noise_takes_small_steps_from_a_start(self) -> None:
        self.train_public()
        rates = []
        for output, flags in (("new.toml", ()), ("next.toml", ("--start=runs/public",))):
            self.succeed("init", "--notes=a.csv", *TASK, "--epsilon=1", "-o", output, *flags)
            plan = self.succeed("plan", output, "--verbose", "--no-calibration")
            rates.append(float(plan.split("\nhead.learning_rate ")[1].split()[0]))
        self.assertLess(rates[1], rates[0] / 10)

    def test_a_tie_recommends_the_study(self) -> None:
        said = self.compare_joining()
        self.assertIn("the names alone 100.0 %", said)
        self.assertIn("Use the study's model: --run study", said)
        self.succeed("report", "study-a-own")
        self.assertIn("the names alone", (self.folder / "runs/study-a-own/report.html").read_text())

    def test_a_study_takes_the_task_of_its_start(self) -> None:
        self.train_public()
        self.succeed("study", "create", "codes", "--folder=centre", "--hospital", "a", "b", "c", "--practice",
                     "--aggregator=localhost:21399", "--epsilon=8", "--patients=300", "--start=runs/public")
        self.assertIn('"harm=burn, thermal"', (self.folder / "centre/aggregator/federation.toml").read_text())


if __name__ == "__main__":
    unittest.main()
