#!/usr/bin/env python3
"""A head that was trained on Spanish notes masks their identifiers, which the English rules refuse."""

import json
import unittest
from typing import Any

from program import MODEL, SOURCE, ProgramTest

NAMES = ("Quintana", "Zubiri", "Ferreiro")


def annotated(number: int) -> dict[str, Any]:
    marked = {"PATIENT": NAMES[number % 3], "oficio": "minero"}
    text = f"Acude {marked['PATIENT']} por fiebre; fue minero y tiene disnea desde el {number % 28 + 1}/03/2021."
    return {"patient_id": str(number), "split": "train" if number % 5 else "heldout", "text": text,
            "label": [[text.index(value), text.index(value) + len(value), kind] for kind, value in marked.items()]}


class DeidentifyTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        (self.folder / "marked.jsonl").write_text("".join(json.dumps(annotated(i)) + "\n" for i in range(25)))
        (self.folder / "long.jsonl").write_text(json.dumps({"text": "\n".join([annotated(1)["text"]] * 40)}))

    def masked(self, *flags: str) -> tuple[set[str], str]:
        """Returns the different lines of the long note, and the messages."""
        process = self.start("deidentify", "long.jsonl", *flags)
        output, messages = process.communicate()
        self.assertEqual(process.returncode, 0, messages)
        return set(json.loads(output)["text"].splitlines()), messages

    def test_a_run_masks_and_is_scored(self) -> None:
        self.succeed("init", "--model", SOURCE / "data/encoder", "--notes=marked.jsonl", "--epsilon=inf",
                     "--patients=20", "--practice", "--accept-found", "--rounds=10", "--set=head.rounds=10",
                     "--output=run.toml")
        self.succeed("train", "run.toml")
        lines, messages = self.masked("--run=run")
        self.assertEqual(lines, {"Acude [NAME] por fiebre; fue [ID] y tiene disnea desde el [DATE 2021]."})
        self.assertIn("masked as 'other': oficio;", messages)
        self.assertNotIn("English", messages)
        lines, _ = self.masked("--run=run", "--category=oficio=keep", "--rule-set=none")
        self.assertEqual(lines, {"Acude [NAME] por fiebre; fue minero y tiene disnea desde el 2/03/2021."})
        shifted = ("--run=run", "--mode=surrogate", "--key=key")
        self.assertEqual(self.masked(*shifted)[0], self.masked(*shifted, "--day-first")[0])
        scores = json.loads(self.succeed("deidentify", "marked.jsonl", "--evaluate", "--run=run", "--json",
                                         "--rule-set=neutral"))
        words = scores["all"]["word_precision"]
        self.assertEqual((scores["notes"], words["count"], words["of"]), (5, 10, 25))
        alone = next(row["all"] for row in scores["compared"] if row["rule_set"] == "none")
        self.assertEqual({share["value"] for share in alone.values()}, {1})
        printed = self.start("plan", "run.toml", "--set=privacy.deidentify=true").communicate()
        self.assertIn("25 notes do not seem to be in English", "".join(printed))
        with (self.folder / "marked.jsonl").open("a") as notes:
            print(json.dumps(annotated(26) | {"text": annotated(26)["text"] * 2}), file=notes)
        self.assertIn("marked.jsonl:26: this note does not seem to be in English, so privacy.deidentify",
                      self.refusal("train", "run.toml", "--set=privacy.deidentify=true"))

    def test_a_model_from_elsewhere_scores_every_word(self) -> None:
        model = f"--model={SOURCE}/tests/terminal/encoders/bert-tags"
        lines, messages = self.masked(model, "--threshold=0", "--mode=mask", "--rule-set=none")
        self.assertNotRegex("".join(lines), r"\w")
        self.assertIn("names may stay", messages)
        self.assertIn("no kind 'drag'", self.refusal("deidentify", "long.jsonl", model, "--category=drag=keep"))

    def test_the_english_rules_take_other_languages_only_on_request(self) -> None:
        self.assertIn("long.jsonl:1: this note does not seem to be in English",
                      self.refusal("deidentify", "long.jsonl", "--output=clean.jsonl"))
        self.assertFalse((self.folder / "clean.jsonl").exists())
        self.assertIn("1 note does not seem to be in English", self.masked("--rule-set=english")[1])

    def test_nothing_is_written_without_a_fit_model(self) -> None:
        for flag, cause in (("--run=missing", "missing"), ("--run=", "--run"), (f"--model={MODEL}", "not trained"),
                            ("--rule-set=none", "needs a model"), ("--evaluate", "no identifier is annotated")):
            self.assertIn(cause, self.refusal("deidentify", "long.jsonl", "--output=clean.jsonl", flag))
            self.assertFalse((self.folder / "clean.jsonl").exists())


if __name__ == "__main__":
    unittest.main()
