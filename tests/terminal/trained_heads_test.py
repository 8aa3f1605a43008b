#!/usr/bin/env python3
"""A head that a run has trained extracts, classifies and is scored, as an adapter and as a merged model."""

import json
import random
import unittest
from typing import Any

from program import SOURCE, ProgramTest

ENCODER = SOURCE / "data/encoder"
Rows = list[dict[str, Any]]


def notes_of(hospital: str, count: int) -> Rows:
    lines = (SOURCE / f"data/extraction/{hospital}.jsonl").read_text().splitlines()[:count]
    return [{"prompt": note["prompt"], "completion": note["completion"]} for note in map(json.loads, lines)]


class TrainedHeadsTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.seed_entropy()

    def simulate(self, notes: Rows, *flags: str) -> dict[str, Any]:
        """Trains at two hospitals, and returns the verdict."""
        lines = [json.dumps(note | {"patient_id": str(i), "split": "train" if i % 5 else "heldout"}) + "\n"
                 for i, note in enumerate(notes)]
        for name, own in (("a", lines[::2]), ("b", lines[1::2]), ("held", lines[::5])):
            (self.folder / f"{name}.jsonl").write_text("".join(own))
        self.succeed("init", "--model", ENCODER, "--notes", "a.jsonl", "b.jsonl", "--epsilon=50", "--patients=100",
                     "--practice", "--effort=quick", "--set=training.recipe=3", "--output=run.toml")
        self.succeed("simulate", "run.toml", *flags)
        return self.stored("verdict")

    def stored(self, name: str) -> dict[str, Any]:
        return dict(json.loads((self.folder / f"runs/run/{name}.json").read_text()))

    def rows(self, command: str, *flags: str) -> Rows:
        return list(map(json.loads, self.succeed(command, "held.jsonl", "--format=jsonl", *flags).splitlines()))

    def merged_rows(self, command: str) -> Rows:
        self.succeed("merge", "--adapter=run", "--output=merged")
        return self.rows(command, "--model=merged")

    def test_extraction(self) -> None:
        verdict = self.simulate(notes_of("st-anna", 200), "--compare-alone")
        self.assertEqual(verdict["outcome"], "unclear", "beating an untrained head proves nothing")
        own = self.stored("alone")["own_notes"]
        self.assertEqual(own["measure"], "strict F1")
        self.assertGreater(min(scores["alone_without_noise"] for scores in own["hospitals"].values()), 0.3)
        self.assertLess(self.stored("alone")["federated"], self.stored("alone")["start"])
        scores = json.loads(self.succeed("eval", "extraction", "--run=run", "--json"))
        base, trained, _, _ = scores["models"]
        self.assertEqual((scores["untrained_base"], base["all"]["found"]), (True, 0))
        self.assertAlmostEqual(trained["all"]["strict"]["f1"], verdict["after"])
        self.assertGreater(verdict["after"], 0.5)
        self.assertEqual((scores["verdict"], scores["helped"]), (verdict["sentence"], False))
        rows = self.rows("extract", "--run=run")
        self.assertEqual(rows, self.merged_rows("extract"))
        self.assertEqual(scores["threshold"], 0.3)
        self.assertEqual([row for row in rows if row["kind"].endswith("drug")],
                         self.rows("extract", "--adapter=runs/run/adapter", "--kind=drug", "--batch=1"))
        self.assertIn("`hippocrypt extract`", self.refusal("classify", "held.jsonl", "--run=run"))
        self.assertIn("encoder", self.refusal("generate", "--run=run", "--prompt=a"))
        (self.folder / "merged/adapter_record.json").unlink()
        self.assertIn("copy the whole folder", self.refusal("extract", "held.jsonl", "--model=merged"))
        # Whatever the noise was, shuffled words give many mentions below the threshold.
        words = " ".join(note["prompt"] for note in notes_of("northgate", 100)).split()
        texts = (" ".join(random.Random(seed).sample(words, 60)) for seed in range(100))
        (self.folder / "held.jsonl").write_text("".join(json.dumps({"text": text}) + "\n" for text in texts))
        uncertain = self.rows("extract", "--run=run", "--min-uncertainty=0.5")
        self.assertLess(min(row["confidence"] for row in uncertain), 0.3)

    def test_several_labels(self) -> None:
        verdict = self.simulate([{"text": note["prompt"], "labels": labels}
                                 for hospital, labels in (("st-anna", ["heart", "lines"]), ("northgate", ["brain"]))
                                 for note in notes_of(hospital, 100)])
        self.assertGreater(verdict["after"], 0.8)
        rows = self.rows("classify", "--run=run")
        self.assertEqual(rows, self.merged_rows("classify"))
        by_note, by_patient = (self.rows("classify", "--run=run", "--window=16", "--per", per)
                               for per in ("note", "patient"))
        self.assertEqual([row["p_brain"] for row in by_note], [row["p_brain"] for row in by_patient])
        (self.folder / "arms.toml").write_text(
            '[compare]\nconfig = "run.toml"\nseeds = 2\nmeasures = ["f1", "loss"]\nepsilon = [8, inf]\n')
        self.assertIn("F1", self.succeed("compare", "arms.toml"))

    def test_arbitrary_labels_are_compared_with_guessing(self) -> None:
        # Each text has every label, among the held-out notes too, so no noise can make a model lucky.
        notes = notes_of("st-anna", 50)
        verdict = self.simulate([{"text": notes[i % 50]["prompt"].replace(" ", " " * (1 + i // 50), 1),
                                  "label": "abcd"[i // 50]} for i in range(200)])
        self.assertNotEqual(verdict["outcome"], "helped")
        self.assertIn("where guessing gives", verdict["sentence"])


if __name__ == "__main__":
    unittest.main()
