"""A classifier reads values in their context, learns blanks, and keeps its promise for the rows that it delivers."""

import json
import random
import runpy
import shutil
import unittest
from pathlib import Path
from typing import Any

from program import SOURCE, ProgramTest

RESULTS = ("positive", "negative")
PARTS = ["ER", "estrogen", "HER2", "positive", "negative", "for", "no", "and", "+", "-", "(-)", "pN0", "pNO", "NO",
         "MX", "cN1", "N1", "N1a", "T2NOMX", "ypNx", "LN1", "N", "1", "i", "node", "[ ]", "[X]", "☐", "É", "T1", "T2",
         "pT", "pTlc", "PT", "___", "_X_"]
SAMPLE = SOURCE / "tests/terminal/adapter_context"  # record 7


def reports(patients: range) -> list[dict[str, str]]:
    notes = []
    for patient in patients:
        draw = random.Random(patient)
        known = {"er": draw.choice(RESULTS), "her2": draw.choice(RESULTS), "t": draw.choice(["T1", "T2"]),
                 "n": draw.choice(["N0", "N1", ""])}
        text = f"Block {patient}. ER {known['er']}, HER2 {known['her2']}. Stage p{known['t']} p{known['n'] or 'NX'}."
        notes.append({"patient_id": f"p{patient}", "text": text, **known})
    return notes


class SureAnswers(ProgramTest):
    def write(self, name: str, notes: list[dict[str, str]]) -> str:
        (self.folder / name).write_text("".join(json.dumps(note) + "\n" for note in notes))
        return name

    def log(self, *arguments: str | Path) -> str:
        process = self.start(*arguments)
        text = " ".join("".join(process.communicate()).split())
        self.assertEqual(process.returncode, 0, text)
        return text

    def train(self, run: str, notes: list[dict[str, str]], *flags: str, label: str = "er,her2,t,n") -> str:
        return self.log("init", "--internal", "--effort=quick", "--notes", self.write(f"{run}.jsonl", notes),
                        f"--label={label}", "--rounds=12", *flags, "-o", f"{run}.toml") + self.log(
            "train", f"{run}.toml")

    def rows(self, texts: list[str], *flags: str | Path) -> list[dict[str, Any]]:
        self.write("new.jsonl", [{"patient_id": f"x{i}", "text": text} for i, text in enumerate(texts)])
        return list(json.loads(self.succeed("classify", "new.jsonl", "--format=json", *flags)))

    def test_values_are_read_in_context_and_doubts_are_reviewed(self) -> None:
        (self.folder / "names.csv").write_text("field,value,name\ner,,estrogen\n")
        self.train("own", reports(range(300)), "--names=names.csv")
        rows = self.rows(["ER negative, HER2 positive. [ ] pN0 [X] pN1", "Positive for estrogen. HER2-, pT1 pNX",
                          "ER+ HER2- positive. pT2NOMX", "___ has ER negative, HER2 negative, pN1.",
                          "ER+ HER2+\n___ pN0\n_X_ pN1\n___ pN0"], "--run=own")
        self.assertEqual([(row["er"], row["her2"], row["n"]) for row in rows],
                         [("negative", "positive", "N1"), ("positive", "negative", None),
                          ("positive", "positive", "N0"), ("negative", "negative", "N1"),
                          ("positive", "positive", "N1")])
        texts = ["pT1 pNX", "pT1 pN1, pN1 and pN1; formerly pN0", "A T2-weighted image. Not N1."]
        sure = ("--run=own", "--accuracy=0.95,er=none,her2=none")
        self.assertEqual([row["review"] for row in self.rows(texts, *sure)], [[], ["n"], ["t", "n"]])
        self.assertIn("come from cross-validation", self.log("classify", "new.jsonl", *sure))
        self.assertIn("no field", self.refusal("classify", "new.jsonl", "--run=own", "--accuracy=m=0.9"))

    def test_blanks_count_against_a_model_that_cannot_answer_them(self) -> None:
        self.assertIn("blank or unlisted", self.train("old", reports(range(200)), "--set=task.matching=1"))
        coded = reports(range(1000, 1200))
        coded[0]["t"] = "88"
        del coded[1]["t"]
        score = ("eval", "classification", "--run=old", "--no-base", "--json", "--data", self.write("c.jsonl", coded))
        blanks = sum(not note["n"] for note in coded)
        stage, nodes = json.loads(self.succeed(*score))["delivered"]["fields"][2:]
        self.assertEqual((stage["unlisted"], stage["unknown"], nodes["blank"]), (1, 1, blanks))
        self.assertAlmostEqual(nodes["accuracy"], 1 - blanks / 200)
        stage, nodes = json.loads(self.succeed(*score, "--not-recorded=t=88,n="))["delivered"]["fields"][2:]
        self.assertEqual((stage["unknown"], nodes["unknown"], nodes["accuracy"]), (2, blanks, 1))

    def test_a_single_field_learns_its_blanks_on_request_and_otherwise_warns(self) -> None:
        notes, texts = reports(range(300)), ["Stage pT1 pNX.", "Stage pT1 pN1."]
        self.assertIn("add --uncoded none", self.train("some", notes, label="n"))
        self.write("coded.jsonl", reports(range(1000, 1100)))
        self.assertIn("does not cover cases whose value is blank",
                      self.log("eval", "classification", "--run=some", "--data=coded.jsonl", "--label=n",
                               "--accuracy=0.9"))
        self.train("every", notes, "--uncoded=none", label="n")
        self.assertEqual([row["label"] for row in self.rows(texts, "--run=every")], [None, "N1"])

    def test_a_negated_code_is_reviewed_where_a_case_has_several(self) -> None:
        codes = ("asthma", "gout", "migraine")
        notes = [{"patient_id": f"p{i}", "text": f"Visit {i}. Has {' and '.join(own)}.", "codes": ";".join(own)}
                 for i in range(300) for own in [random.Random(i).sample(codes, 1 + i % 2)]]
        self.train("codes", notes, label="codes")
        rows = self.rows(["Visit. Has gout.", "Visit. Has no gout."], "--run=codes", "--accuracy=0.8")
        self.assertEqual([row["review"] for row in rows], [[], ["label"]])

    def test_thresholds_come_from_unseen_patients(self) -> None:
        self.train("first", reports(range(100)))
        self.train("second", reports(range(100, 200)), "--start=runs/first")
        score = ("eval", "classification", "--no-base", "--accuracy=0.9", "--data=first.jsonl")
        self.assertIn("start has learned from", self.log(*score, "--run=second"))
        shutil.copytree(self.folder / "runs/first/adapter", self.folder / "copy")
        self.assertIn("cannot be checked", self.log(*score, "--adapter=copy", "--review=queue.sqlite"))
        self.succeed("classify", "second.jsonl", "--run=first", "-o", "own.csv")
        self.assertIn("own answers", self.refusal(*score[:-1], "--run=first", "--data=second.jsonl",
                                                  "--label-file=own.csv", "--note=none"))

    def test_a_score_that_noise_hides_is_announced_and_not_shown(self) -> None:
        self.seed_entropy()
        self.assertIn("noise will hide the joint score", self.log(
            "init", "--practice", "--effort=quick", "--notes", self.write("few.jsonl", reports(range(100))),
            "--label=t,n", "--epsilon=8", "--patients=100", "--rounds=2", "--set=evaluation.epsilon=0.5"))
        self.assertIn("noise hides the joint score", self.log("train", "study.toml"))
        self.assertIn("hidden by noise", (self.folder / "runs/study/adapter/README.md").read_text())
        for name in ("README.md", "result.html", "evaluation.json"):
            self.assertNotRegex((self.folder / "runs/study/adapter" / name).read_text(), r'\d % \(|"value"')

    def test_the_script_reads_generated_notes_as_the_program_does(self) -> None:
        draw = random.Random(1)
        texts = ["Seen " + "".join(part + draw.choice([" ", " ", " ", "", ", ", ". ", "\n", "-"])
                                   for part in draw.choices(PARTS, k=12)) for _ in range(1000)]
        twin = runpy.run_path(str(SOURCE / "python/adapter/labels.py"))["Classifier"](SAMPLE)
        for row, text in zip(self.rows(texts, "--adapter", SAMPLE), texts, strict=True):
            answer = twin.classify(text)
            self.assertEqual(list(answer), [f"{key}={row[key]}" for key in ("er", "her2", "t", "n") if row[key]], text)
            for label, probability in answer.items():
                self.assertAlmostEqual(probability, row[f"p_{label}"], 4, text)


if __name__ == "__main__":
    unittest.main()
