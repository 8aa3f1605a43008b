#!/usr/bin/env python3
"""What a hospital's notes are not annotated for is neither taught as absent nor scored."""

import json
import unittest
from typing import Any

from program import MODEL, SOURCE, ProgramTest

ENCODER = SOURCE / "data/encoder"
ANSWERS = ("--epsilon=100", "--patients=100", "--practice", "--effort=quick", "--backend=plain-int8")


class AnnotatedTest(ProgramTest):
    is_verbose = True

    def setUp(self) -> None:
        super().setUp()
        self.seed_entropy()
        lines = (SOURCE / "data/extraction/st-anna.jsonl").read_text().splitlines()
        for first, (name, kinds) in enumerate((("both", ("drug", "finding")), ("some", ("finding",)))):
            with (self.folder / f"{name}.jsonl").open("w") as file:
                for i, note in enumerate(map(json.loads, lines[first:120:2])):
                    facts = {kind: values for kind, values in json.loads(note["completion"]).items() if kind in kinds}
                    print(json.dumps({"patient_id": str(i), "split": "train" if i % 4 else "heldout",
                                      "prompt": note["prompt"], "completion": json.dumps(facts)}), file=file)

    def messages(self, *arguments: str) -> str:
        process = self.start(*arguments)
        text = "".join(process.communicate())
        self.assertEqual(process.returncode, 0, text)
        return text

    def scores(self, *flags: str) -> dict[str, Any]:
        return dict(json.loads(self.succeed("eval", "extraction", "--no-base", "--json", *flags))["models"][0]["kinds"])

    def test_a_kind_of_one_hospital_is_learned_and_scored_only_there(self) -> None:
        said = self.messages("init", f"--model={ENCODER}", "--notes", "both.jsonl", "some.jsonl", *ANSWERS)
        self.assertRegex(said, r"warning: some: the notes never mark 'drug'.* annotated = \[\"finding\"\]")
        self.assertNotIn("both: the notes", said)
        self.assertIn("never mark 'drug'", self.messages("plan", "study.toml", "--no-calibration"))
        declared = '--set=hospital.some.notes={path = "some.jsonl", annotated = ["finding"]}'
        self.assertNotIn("never mark", self.messages("simulate", "study.toml", declared))
        own = self.scores("--run=study", "--data=both.jsonl")["drug"]
        self.assertGreater(own["strict"]["f1"], 0.5)
        self.assertEqual(self.scores("--run=study")["drug"]["found"], own["found"])
        self.assertGreater(self.scores("--run=study", "--data=some.jsonl")["drug"]["found"], 0)
        self.assertNotIn("drug", self.scores("--run=study", "--data=some.jsonl", "--annotated=finding"))

    def test_a_start_keeps_the_kinds_that_the_new_notes_lack(self) -> None:
        self.succeed("init", "--model", ENCODER, "--notes=both.jsonl", "--kinds=drug", *ANSWERS, "-o", "first.toml")
        self.succeed("train", "first.toml")
        self.succeed("init", "--model", ENCODER, "--notes=some.jsonl", "--start=runs/first", *ANSWERS)
        self.succeed("train", "study.toml")
        before, after = (self.succeed("extract", "both.jsonl", "--kind=drug", "--run", run)
                         for run in ("first", "study"))
        self.assertGreater(before.count(",drug,"), 20)
        self.assertEqual(before, after)
        self.assertGreater(self.scores("--run=study")["finding"]["strict"]["f1"], 0.3)

    def test_a_decoder_and_a_list_without_any_kind_are_refused(self) -> None:
        common = ("init", "--notes=both.jsonl", "--kinds=drug,finding", *ANSWERS)
        self.assertIn("needs an encoder", self.refusal(*common, "--model", MODEL, "--annotated=finding"))
        self.assertIn("lists none of the task's kinds", self.refusal(*common, "--model", ENCODER, "--annotated=dose"))


if __name__ == "__main__":
    unittest.main()
