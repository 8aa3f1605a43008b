"""One patient moves an evaluation's counts by no more than the clip, whatever the adapter is.

The testing program draws the same noise in every run, so that it cancels in a difference.
"""

import json
import math
import shutil
import unittest
from collections.abc import Iterable

from front_end import FrontEndTest
from parties import Process
from probe_model import ADAPTER_WORD, MODEL_WORD, write_adapter, write_model
from program import TESTING_PROGRAM

CLIP, SCALE, ROUNDING = 2, 2.0 ** 40, 1e-4
WORDS = ("aspirin", ADAPTER_WORD, MODEL_WORD, "water")
EVERYBODY = range(len(WORDS))


class BoundTest(FrontEndTest):
    def counts(self, task: str, patients: Iterable[int], start: str = ', start = "sent"') -> list[float]:
        notes = []
        for patient, split in ((4, "train"), (8, "heldout"), *((one, "heldout") for one in patients)):
            word = WORDS[patient % len(WORDS)]
            for day in range(4):
                text = f"On {word} since day {day}."
                facts = {"prompt": text + "\nFacts:", "completion": json.dumps({"drug": [word]})}
                note = facts if "extraction" in task else {"text": text, "label": "ab"[patient % 2]}
                notes.append({"patient_id": f"p{patient}", "split": split, **note})
        (self.folder / "notes.jsonl").write_text("".join(json.dumps(note) + "\n" for note in notes))
        (self.folder / "study.toml").write_text(f"""
            model.path = "model"
            task = {{{task}, window = 20}}
            adapter = {{rank = 2, alpha = {2 * SCALE}, mode = "lora"{start}}}
            training = {{max_note_tokens = 64, max_patient_tokens = 128}}
            privacy.ledger = "run"
            evaluation = {{epsilon = 1, only = true, clip = {CLIP}}}
            hospital = [{{name = "a", notes = "notes.jsonl"}}]
            """)
        shutil.rmtree(self.folder / "runs", ignore_errors=True)
        Process(self, ".", TESTING_PROGRAM, "study.toml", "runs").ends()
        return json.loads((self.folder / "runs/run/adapter/evaluation.json").read_text())["evaluations"][0]["counts"]

    def check(self, task: str) -> None:
        write_model(self.folder / "model", 32, 72)
        self.counts(task, [], start="")
        shutil.move(self.folder / "runs/run/adapter", self.folder / "start")
        moves = []
        for size, cancels in ((0.05, False), (1e8, True), (1e15, False)):
            shutil.rmtree(self.folder / "sent", ignore_errors=True)
            write_adapter(self.folder / "sent", self.folder / "start", (size / SCALE, 0), cancels, trains_a=True)
            whole, nobody = self.counts(task, EVERYBODY), self.counts(task, [])
            others = [self.counts(task, set(EVERYBODY) - {patient}) for patient in EVERYBODY]
            moves += [math.dist(whole, counts) for counts in others]
            # The patients' own parts add up to the whole, so none of them changes another's.
            rest = [total - sum(total - one for one in without) for total, *without in zip(whole, *others, strict=True)]
            self.assertLess(math.dist(rest, nobody), ROUNDING)
        self.assertAlmostEqual(max(moves), CLIP, delta=ROUNDING)

    def test_loss(self) -> None:
        self.check('type = "text"')

    def test_facts(self) -> None:
        self.check('type = "extraction", kinds = ["drug"]')

    def test_confusion_matrix(self) -> None:
        self.check('type = "classification", labels = ["a", "b"]')

    def test_several_labels(self) -> None:
        self.check('type = "classification", labels = ["a", "b"], multi_label = true')


if __name__ == "__main__":
    unittest.main()
