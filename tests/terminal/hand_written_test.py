"""A file that nobody has drafted gets the newest rules, and an earlier number of the recipe keeps its kind of model."""

import json
import unittest
from pathlib import Path
from typing import Any

from program import MODEL, SOURCE, ProgramTest

ENCODER = SOURCE / "data/encoder"
FACTS = 'type = "extraction", kinds = ["drug"]'
LABELS = 'type = "classification", labels = ["cough", "fever"]'
ANSWERS = 'type = "generation", format = "plain", max_answer_tokens = 8'
ROWS = {FACTS: {"prompt": "She takes aspirin.\nFacts:", "completion": '{"drug":["aspirin"]}'},
        LABELS: {"text": "She has a cough.", "label": "cough"},
        ANSWERS: {"input": "She has a cough.", "answer": "rest"}}


class HandWritten(ProgramTest):
    def train(self, model: Path, task: str, training: str) -> dict[str, Any]:
        """Returns the settings that a short run has stored, and its output under the key `said`."""
        rows = (ROWS[task] | {"patient_id": str(at)} for at in range(4))
        (self.folder / "notes.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows))
        name = f"run{len(list(self.folder.glob('runs/*')))}"
        (self.folder / "run.toml").write_text(f"""
            run = {{name = "{name}", rounds = 1, steps_per_round = 1}}
            model.path = "{model}"
            task = {{{task}}}
            training = {{{training}}}
            privacy = {{noise_multiplier = 1, patients = 4, ledger = "run"}}
            encryption.backend = "plain-int8"
            hospital = [{{name = "a", notes = "notes.jsonl"}}]""")
        run = self.start("train", "run.toml")
        said = " ".join(run.communicate()[1].split())
        self.assertEqual(run.returncode, 0, said)
        return dict(json.loads((self.folder / "runs" / name / "settings.json").read_text())["derived"], said=said)

    def test_it_gets_the_newest_rules(self) -> None:
        facts = self.train(ENCODER, FACTS, "")
        self.assertEqual((facts["task.tagging"], facts["task.structure"]), ("mentions", "3"))
        self.assertEqual(self.train(ENCODER, LABELS, 'effort = "quick"')["task.matching"], "3")
        self.assertEqual(self.train(MODEL, ANSWERS, "")["task.reading"], "2")

    def test_an_earlier_recipe_is_read_as_the_only_one(self) -> None:
        plain = self.train(ENCODER, LABELS, "recipe = 3")
        self.assertNotIn("task.matching", plain)
        self.assertNotIn("is read as 8", plain["said"])
        lora = self.train(MODEL, ANSWERS, "recipe = 5")
        self.assertEqual(lora["adapter.sentence_selector"], "true")
        self.assertIn("training.recipe = 5 is read as 8", lora["said"])


if __name__ == "__main__":
    unittest.main()
