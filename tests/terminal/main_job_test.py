#!/usr/bin/env python3
"""The main job in its shortest form: from notes to a private model and its table, with the output that users see."""

import csv
import io
import json
import unittest

from program import SOURCE, ProgramTest


class MainJobTest(ProgramTest):
    def test_two_hospitals_train_a_head_that_finds_drugs(self) -> None:
        self.seed_entropy()
        for name in ("a", "b"):
            notes = [{"patient_id": f"{name}{i}", "text": f"Takes {drug} in ward {name}, bed {i}.",
                      "entities": [[6, 6 + len(drug), "drug"]]} for i, drug in enumerate(["aspirin", "warfarin"] * 50)]
            (self.folder / f"{name}.jsonl").write_text("".join(json.dumps(note) + "\n" for note in notes))
        self.succeed("init", "--model", SOURCE / "data/encoder", "--notes", "a.jsonl", "b.jsonl", "--kinds=drug",
                     "--epsilon=8", "--patients=100", "--effort=quick", "--practice", "-o", "drugs.toml")

        plan = self.succeed("plan", "drugs.toml", "--verbose")
        self.assertIn("this run computes all layers locally", plan)
        self.assertNotIn("timings are reused", plan)
        self.assertIn("timings are reused", self.succeed("plan", "drugs.toml", "--verbose"))
        self.assertNotIn("timings are reused", self.succeed("plan", "drugs.toml", "--verbose", "--backend=plain-fp32"))

        self.assertRegex(self.succeed("simulate", "drugs.toml"),
                         r"(?s)result: .*privacy: The model has epsilon 8\.00.*next: +hippocrypt eval extraction")
        (self.folder / "new.csv").write_text("note_id,text\nn1,\"Takes aspirin in ward a, bed 3.\"\n")
        rows = csv.DictReader(io.StringIO(self.succeed("extract", "new.csv", "--run=drugs")))
        self.assertIn(("drug", "aspirin"), [(row["kind"], row["value"]) for row in rows])


if __name__ == "__main__":
    unittest.main()
