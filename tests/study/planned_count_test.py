"""One consent covers a count and the training after it, and a hospital has little to read."""

import json
import math
import re
import unittest

from parties import INVITATION, Process, StudyTest, free_address
from program import PROGRAM, SOURCE

FIVE = ["a", "b", "c", "d", "e"]
ENCODER = SOURCE / "data/encoder"
TOY_WARNING = re.compile(r".*is a toy model.*\n(  .*\n)*")  # A real study has none.


class PlannedCountTest(StudyTest):
    def join_all(self, names: list[str], *flags: str) -> str:
        """Holds the next run, and returns what the first hospital reads."""
        running = [Process(self, name, PROGRAM, "join", "site.toml", *flags) for name in names]
        self.aggregator().ends()
        said, *_ = (process.ends() for process in running)
        said = TOY_WARNING.sub("", said)
        # Only a hospital that starts faster than the aggregator says this.
        said = re.sub(r".*: the aggregator at \S+ cannot be reached.*\n(  .*\n)*", "", said)
        self.assertLessEqual(len(said.splitlines()), 27, said)
        self.assertLessEqual(max(map(len, said.splitlines())), 120, said)
        return said

    def test_five_hospitals_count_and_train_with_shared_noise(self) -> None:
        self.at("centre", "study", "create", "heart", "--aggregator", free_address(), "--hospital", *FIVE, "--count",
                f"--model={ENCODER}", "--kinds=drug", "--epsilon=8", "--patients=100", "--effort=quick", "--rounds=4",
                "--noise=shared")
        read = dict.fromkeys(FIVE, "")
        for name in FIVE:
            notes = [{"patient_id": f"{name}{i}", "text": f"Takes aspirin in ward {name}, bed {i}.",
                      "entities": [[6, 13, "drug"]]} for i in range(100)]
            (self.folder / f"{name}.jsonl").write_text("".join(json.dumps(note) + "\n" for note in notes))
            read[name] += self.at(name, "study", "accept", INVITATION, "--yes", f"--name={name}", f"--model={ENCODER}",
                                  f"--notes=../{name}.jsonl")
        (promised,) = re.findall(r"the run take epsilon from \S+ to ([\d.]+)", " ".join(read["a"].split()))
        (roster,) = re.findall(r"(?:[0-9a-f]{4} ){15}[0-9a-f]{4}", self.approve(*FIVE))
        for name in FIVE:
            consent = self.at(name, "study", "accept", INVITATION, f"../centre/{name}.answer", "--yes",
                              "--shared-noise", roster)
            self.assertRegex(consent, r"(?s)All terms are as in accepted_terms.txt.*--first-use")
            self.assertNotIn("Assumed", consent)
            read[name] += consent
        read["a"] += self.join_all(FIVE, "--first-use")
        self.assertRegex(read["a"], r"(?s)in all .*next: +hippocrypt join site.toml")
        trained = self.join_all(FIVE)
        self.assertIn("finished, 4 of 4 rounds", trained)
        spent = json.loads(self.at("a", "budget", "--accounts", "--json"))["accounts"][0]["epsilon"]
        self.assertLessEqual(spent, float(promised))
        self.assertIn(f"worst epsilon {math.ceil(100 * spent) / 100:.2f}", trained)
        self.assertLessEqual(len(TOY_WARNING.sub("", read["a"] + trained).split()), 1200, read["a"] + trained)

        self.at("centre", "study", "update", "--run=second", "--budget=30", "--noise=own")
        self.aggregator()
        digits = json.loads(self.at("centre", "study", "status", "--json"))["settings_fingerprint"]
        later = self.at("a", "study", "accept", "--fingerprint", digits)
        self.assertRegex(later, r"(?s)You spend: .*All other terms .*privacy.budget = 30")
        self.assertNotIn("Count first", later)
        self.assertNotIn("What stays", later)


if __name__ == "__main__":
    unittest.main()
