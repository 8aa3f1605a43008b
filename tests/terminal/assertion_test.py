#!/usr/bin/env python3
"""Assertions are learned with the kinds or alone, scored by themselves, and lent to other models."""

import json
import unittest
from typing import Any

from program import SOURCE, ProgramTest

INIT = ("init", "--model", SOURCE / "data/encoder", "--notes=notes.jsonl", "--patients=100", "--output=run.toml")
TAGGER = f"--model={SOURCE}/tests/terminal/encoders/bert-tags"


class AssertionTest(ProgramTest):
    def write(self, facts: list[tuple[str, str, str]]) -> None:
        (self.folder / "notes.jsonl").write_text("".join(
            json.dumps({"patient_id": str(i), "split": "train" if i % 5 else "heldout", "prompt": f"{cue} {value}.",
                        "completion": json.dumps({kind: [value]})}) + "\n"
            for i, (cue, kind, value) in enumerate(facts)))

    def train(self, kind: str) -> None:
        """Trains both phases without noise, so that the result is always the same."""
        self.write([(cue, prefix + kind, value) for value in ("fever", "chest pain", "nausea") * 10
                    for cue, prefix in (("Denies", "absent_"), ("Reports", ""), ("History of", "past_"))])
        self.succeed(*INIT, "--epsilon=inf", "--practice", "--rounds=14", "--set=head.rounds=13")
        self.succeed("train", "run.toml")

    def pairs(self, *flags: str) -> set[tuple[str, str]]:
        table = self.succeed("extract", "notes.jsonl", "--format=jsonl", *flags)
        return {(row["kind"], row["assertion"]) for row in map(json.loads, table.splitlines())}

    def scores(self, *flags: str) -> list[dict[str, Any]]:
        return [model["assertions"] for model in json.loads(self.succeed("eval", *flags, "--json"))["models"]]

    def test_with_the_kinds(self) -> None:
        self.train("sign")
        self.assertIn('kinds = ["sign"]', (self.folder / "run.toml").read_text())
        self.succeed("merge", "--adapter=run", "--output=merged")
        self.assertEqual(self.pairs("--model=merged"),
                         {("sign", "present"), ("absent_sign", "absent"), ("past_sign", "past")})
        self.assertEqual(self.pairs("--run=run", "--kind=absent_sign"), {("absent_sign", "absent")})
        self.assertIn("not trained", self.refusal("extract", "notes.jsonl", "--run=run", "--kind=family_sign"))
        for task in ("extraction", "assertion"):
            self.assertEqual(self.scores(task, "--run=run")[1]["past"]["f1"], 1)
        self.assertIn("--dtype f32", self.refusal("merge", "--adapter=run", "--output=short", "--dtype=bf16"))
        (self.folder / "run.toml").unlink()
        self.succeed(*INIT, "--epsilon=8", "--practice", "--start=run", "--kinds=sign")
        for settings in (["task.assertions=[]"],
                         ['task.assertions=["absent", "family", "past"]', "evaluation.only=true"]):
            self.assertIn('task.assertions = ["absent", "past"]',
                          self.refusal("plan", "run.toml", *(f"--set={one}" for one in settings)))

    def test_alone(self) -> None:
        self.train("phrase")
        self.assertEqual([model["absent"]["f1"] for model in self.scores("assertion", "--run=run")], [0, 1])
        self.succeed("extract", "notes.jsonl", "--run=run", "-o", "facts.csv")
        self.assertEqual(self.scores("assertion", "--predictions=facts.csv", "--data=notes.jsonl")[0]["past"]["f1"], 1)
        self.assertEqual({assertion for _, assertion in self.pairs(TAGGER)}, {"unknown"})
        self.assertLessEqual({"absent", "present"}, {word for _, word in self.pairs(TAGGER, "--assertion=run")})
        self.assertIn("no head for assertions", self.refusal("eval", "assertion", TAGGER, "--data=notes.jsonl"))
        self.assertIn("without prefixes",
                      self.refusal("extract", "notes.jsonl", TAGGER, "--assertion=run", "--kind=absent_drug"))
        (self.folder / "plain.csv").write_text("patient_id,text\n1,No fever.\n")
        self.assertIn("finds none itself", self.refusal("extract", "plain.csv", "--run=run"))

    def test_found_assertions_need_consent_and_enough_patients(self) -> None:
        self.write([("No", "absent_sign", "fever")] * 9 + [("Her son has", "family_sign", "fever")])
        self.assertIn('assertions = ["absent"]', self.refusal(*INIT, "--epsilon=8"))
        self.succeed(*INIT, "--epsilon=8", "--accept-found", "--hospital=anna")
        self.assertNotIn("family", (self.folder / "run.toml").read_text())


if __name__ == "__main__":
    unittest.main()
