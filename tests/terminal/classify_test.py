#!/usr/bin/env python3
"""`classify` from a column of labels to a table, on the shipped model."""

import csv
import io
import json
import math
import random
import signal
import time
import unittest
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

from program import MODEL, ProgramTest

# The labels begin alike, so the model is asked more than once.
SIGNS = {"1": "She has a cough.", "10": "There is chest pain.", "T1": "He had a seizure.", "T1a": "A rash was seen."}
OTHERS = ["Seen today.", "No change.", "Review in a week.", "Slept well."]
ZERO_SHOT = ("--model", MODEL, "--labels", ",".join(SIGNS))
STUDY = f"""
model.path = "{MODEL}"
run = {{name = "study", seed = 1, rounds = 1, steps_per_round = 60}}
adapter = {{mode = "lora", rank = 8, alpha = 16, targets = ["q", "k", "v", "o", "gate", "up", "down"]}}
training = {{optimizer = "adamw", learning_rate = 0.005, max_note_tokens = 96, max_patient_tokens = 96}}
privacy = {{noise_multiplier = 0, budget = inf, sampling_rate = 0.1, expected_lot = 16, ledger = "run"}}
encryption.oracle = "plain-fp32"
[[hospital]]
name = "north"
notes = "train.jsonl"
[task]
type = "classification"
window = 24
"""
Row = dict[str, Any]


def probabilities(row: Row) -> dict[str, float]:
    return {key[2:]: value for key, value in row.items() if key.startswith("p_")}


class Classify(ProgramTest):
    def write(self, rows: Iterable[Sequence[object]], header: str = "patient_id,text") -> None:
        with (self.folder / "notes.csv").open("w", encoding="utf-8", newline="") as file:
            csv.writer(file).writerows([header.split(","), *rows])

    def rows(self, *flags: str | Path) -> list[Row]:
        table = self.succeed("classify", "notes.csv", "--format", "jsonl", "--threads", "1", *flags)
        return [json.loads(line) for line in table.splitlines()]

    def train(self, labels: list[list[str]], task: str) -> None:
        """Trains on a note for each list of labels, which holds their signs."""
        chance = random.Random(1)
        with (self.folder / "train.jsonl").open("w") as file:
            for patient, own in enumerate(labels):
                sentences = [chance.choice(OTHERS), *(SIGNS[label] for label in own)]
                chance.shuffle(sentences)
                print(json.dumps({"patient_id": str(patient), "text": " ".join(sentences), "labels": own}), file=file)
        (self.folder / "study.toml").write_text(STUDY + task)
        self.succeed("train", "study.toml")

    def assert_close(self, found: dict[str, float], expected: dict[str, float], tolerance: float = 2e-3) -> None:
        self.assertEqual(found.keys(), expected.keys())
        for label, value in expected.items():
            self.assertAlmostEqual(found[label], value, delta=tolerance * value, msg=label)

    def test_one_label_is_learned(self) -> None:
        self.train([[label] for label in SIGNS] * 50, f"labels = {json.dumps(list(SIGNS))}")
        self.write([(label, " ".join([sign, "Slept well."] * times), label)
                    for label, sign in SIGNS.items() for times in (1, 40)], "patient_id,text,label")
        rows = self.rows("--run", "study", "--keep", "label")
        self.assertEqual([row["label"] for row in rows], [row["input_label"] for row in rows])
        for row in rows:
            self.assertAlmostEqual(sum(probabilities(row).values()), 1, delta=1e-3)
        patients = self.rows("--adapter", "runs/study/adapter", "--per", "patient")
        self.assertEqual([(row["patient"], row["label"]) for row in patients], [(label, label) for label in SIGNS])
        self.assertIn("--labels differs", self.refusal("classify", "notes.csv", "--run", "study", "--labels", "a,b"))

    def test_several_labels_are_learned(self) -> None:
        sets = [[], ["1"], ["T1a"], ["1", "T1a"]]
        self.train(sets * 50, 'labels = ["1", "T1a"]\nmulti_label = true')
        self.write((i, " ".join([*(SIGNS[label] for label in own), "No change."])) for i, own in enumerate(sets))
        self.assertEqual([row["label"] for row in self.rows("--run", "study")], sets)
        table = csv.DictReader(io.StringIO(self.succeed("classify", "notes.csv", "--run", "study")))
        self.assertEqual([row["label"] for row in table], ["", "1", "T1a", "1; T1a"])

    def test_an_adapter_for_extraction_is_refused(self) -> None:
        note = {"prompt": "A cough.\nFacts:", "completion": '{"finding":["cough"]}'}
        (self.folder / "train.jsonl").write_text("".join(json.dumps({"patient_id": str(i), **note}) + "\n"
                                                         for i in range(60)))
        (self.folder / "study.toml").write_text(STUDY.replace("classification", "extraction") + 'kinds = ["finding"]')
        self.succeed("train", "study.toml", "--set", "run.steps_per_round=1")
        self.assertIn("trained for extraction", self.refusal("classify", "train.jsonl", "--run", "study"))

    def test_labels_that_begin_alike_keep_their_odds_among_others(self) -> None:
        self.write([(1, "Tumour stage T1, 10 mm.")])
        names = ["T1", "10", "T1a", "1", "T2b", "T2a"]
        everyone = probabilities(self.rows("--model", MODEL, "--labels", ",".join(names))[0])
        self.assertAlmostEqual(sum(everyone.values()), 1, delta=1e-3)
        self.assert_close(probabilities(self.rows("--model", MODEL, "--labels", ",".join(names[::-1]))[0]), everyone)
        for pair in (("T1", "T1a"), ("T2a", "T2b")):
            alone = probabilities(self.rows("--model", MODEL, "--labels", ",".join(pair))[0])
            self.assert_close(alone, {label: everyone[label] / sum(map(everyone.__getitem__, pair)) for label in pair})

    def test_a_result_depends_on_no_other_note_and_no_backend(self) -> None:
        self.write(enumerate([*SIGNS.values(), " ".join(OTHERS * 30)]))
        for task in (ZERO_SHOT, (*ZERO_SHOT, "--multi-label")):
            for backend in ("plain-fp32", "plain-int8"):
                together = self.rows(*task, "--backend", backend)
                self.assertEqual(self.rows(*task, "--backend", backend, "--batch", "1"), together)
        self.write(enumerate(list(SIGNS.values())[:2]))
        for row, plain in zip(self.rows(*ZERO_SHOT, "--backend", "encrypted"), self.rows(*ZERO_SHOT), strict=True):
            self.assert_close(probabilities(row), probabilities(plain), tolerance=0.5)

    def test_windows_have_their_places_whatever_the_line_ends(self) -> None:
        text = "  " + "".join(f"Größe {n} mm.\nÖdem am Tag {n}.\n\n" for n in range(12))
        texts = {"unix": text, "windows": text.replace("\n", "\r\n")}
        self.write(texts.items())
        windows = self.rows(*ZERO_SHOT, "--window", "80", "--per", "window")
        for note in self.rows(*ZERO_SHOT, "--window", "80"):
            own = [row for row in windows if row["patient"] == note["patient"]]
            passages = [texts[note["patient"]][row["begin"]:row["end"]] for row in own]
            self.assertGreater(len(own), 2)
            self.assertEqual(" ".join(passages).split(), text.split())
            self.assertEqual(passages, [passage.strip() for passage in passages])
            self.assertEqual(list(map(probabilities, own)), list(map(probabilities, windows[:len(own)])))
            means = {label: math.exp(sum(row["tokens"] * math.log(row[f"p_{label}"]) for row in own)
                                     / sum(row["tokens"] for row in own)) for label in SIGNS}
            self.assert_close(probabilities(note), {label: mean / sum(means.values()) for label, mean in means.items()})

    def test_notes_without_text_or_patient_are_counted(self) -> None:
        self.write([(1, "A cough."), (2, " "), ("", "A rash."), (1, "No change.")])
        output, errors = self.start("classify", "notes.csv", *ZERO_SHOT).communicate()
        self.assertEqual([bool(row["label"]) for row in csv.DictReader(io.StringIO(output))], [True, False, True, True])
        self.assertIn("4 notes, 3 windows; 1 notes without text; 1 notes without a patient", errors)
        self.assertRegex(self.refusal("classify", "notes.csv", *ZERO_SHOT, "--per", "patient"),
                         "1 of 4 notes name no patient.*--per note")
        self.write([(1, "A cough."), (2, " "), (1, "No change.")])
        output = self.succeed("classify", "notes.csv", *ZERO_SHOT, "--per", "patient")
        self.assertEqual([line.split(",")[0] for line in output.splitlines()], ["patient", "1", "2"])
        self.write([("A cough.",)], "text")
        self.assertIn("--patient", self.refusal("classify", "notes.csv", *ZERO_SHOT, "--per", "patient"))

    def test_unusable_flags_are_named(self) -> None:
        self.write([(1, "A cough.")])
        for flags, words in ((), "--labels A,B"), (("--labels", "a"), "needs 2"), (("--labels", "a,A"), "each once"), \
                (("--labels", "a,b", "--label-names", "c"), "1 names for 2 labels"), \
                (("--labels", "a,b", "--template", "Label:"), "{text} exactly once"), \
                (("--labels", "a,b", "--window", "5000"), "context of 256"), \
                (("--labels", ",".join(map(str, range(200))), "--multi-label"), "no room"):
            self.assertIn(words, self.refusal("classify", "notes.csv", "--model", MODEL, *flags))

    def test_a_killed_run_continues(self) -> None:
        count = 1500
        self.write((i, f"{OTHERS[i % 4]} Day {i}.") for i in range(count))
        command = ("classify", "notes.csv", *ZERO_SHOT, "--threads", "1", "--batch", "2", "-o", "labels.csv")
        size = 200
        for how in (signal.SIGKILL, signal.SIGINT):
            process = self.start(*command)
            while process.poll() is None and self.written() < size + 8000:
                time.sleep(0.005)
            process.send_signal(how)
            self.assertNotEqual(process.wait(), 0)
            size = self.written()
        _, errors = self.start(*command).communicate()
        self.assertRegex(errors, r"continuing: .* holds [1-9]\d+ of")
        self.assertIn(f"{count} notes, {count} windows", errors)
        self.assertEqual((self.folder / "labels.csv").read_text(), self.succeed(*command[:-4]))

    def written(self) -> int:
        """Returns the bytes of the unfinished table."""
        file = self.folder / "labels.csv.partial"
        return file.stat().st_size if file.exists() else 0


if __name__ == "__main__":
    unittest.main()
