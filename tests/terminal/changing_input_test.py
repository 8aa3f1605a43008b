#!/usr/bin/env python3
"""Whenever an input changes, the command fails or writes the table of one whole export."""

import csv
import os
import random
import signal
import time
import unittest

from program import SOURCE, ProgramTest

EXTRACT = ("extract", "notes.csv", "--model", str(SOURCE / "tests/terminal/encoders/bert-tags"), "--threads=1")
TRIALS = int(os.environ.get("HIPPOCRYPT_TRIALS", "1"))


class ChangingInputTest(ProgramTest):
    def export(self, word: str) -> None:
        """Writes over the file, which is large enough to be read in batches."""
        (self.folder / "notes.csv").touch()
        with (self.folder / "notes.csv").open("r+") as file:
            file.write("note_id,patient_id,text\n")
            file.writelines(f"{i},{i},mild {word}{' ' * 50_000}today\n" for i in range(90))

    def rows(self, name: str) -> list[list[str]]:
        with (self.folder / f"{name}.csv").open(newline="") as file:
            return [[row[key] for key in row if not key.startswith("nlp_date")] for row in csv.DictReader(file)]

    def test_a_change_at_any_moment_gives_no_mixed_table(self) -> None:
        draw, clean = random.Random(1), {}
        for word in ("fever", "cough"):
            self.export(word)
            began = time.monotonic()
            self.succeed(*EXTRACT, "--format=omop", f"--output={word}.csv")
            clean[word], seconds = self.rows(word), time.monotonic() - began
        self.assertNotEqual(clean["fever"], clean["cough"])
        for trial in range(2 * TRIALS):
            command = (*EXTRACT, "--format=omop", f"--output={trial}.csv", *[f"--state={trial}.state"] * (trial % 2))
            job = self.start(*command)
            time.sleep(seconds * draw.uniform(0, 0.6))
            job.send_signal(signal.SIGSTOP)
            self.export("fever")
            job.send_signal(signal.SIGCONT)
            said = job.communicate()[1]
            self.export("cough")
            if job.returncode == 0:
                self.assertIn(self.rows(str(trial)), clean.values())
                continue
            self.assertIn("has changed", said)
            self.succeed(*command)
            self.assertEqual(self.rows(str(trial)), clean["cough"])


if __name__ == "__main__":
    unittest.main()
