#!/usr/bin/env python3
"""Extraction quotes its notes, and points at the mentions that were meant."""

import json
import unittest
from typing import Any

from program import MODEL, SOURCE, ProgramTest

EXTRACTOR = SOURCE / "data/extraction/model"
OPENING = "This 51 year old woman came with a dry cough."
Row = dict[str, Any]


class Quoting(ProgramTest):
    def extract(self, texts: list[str], *flags: str, model: str = str(EXTRACTOR)) -> list[list[Row]]:
        """Returns the rows of each text's facts."""
        lines = [json.dumps({"patient_id": str(i), "text": text}) for i, text in enumerate(texts)]
        (self.folder / "notes.jsonl").write_text("\n".join(lines) + "\n")
        output = self.succeed("extract", "notes.jsonl", "--model", model, "--backend", "plain-int8", "--threads", "1",
                              "--format", "jsonl", *flags)
        rows = [row for row in map(json.loads, output.splitlines()) if row.get("kind")]
        return [[row for row in rows if row["patient"] == str(i)] for i in range(len(texts))]

    def letters(self) -> list[str]:
        self.succeed("synth", "--task", "extraction", "--form", "letter", "--speciality", "urology", "--seed", "9",
                     "--patients", "8", "--out", "letters.jsonl")
        lines = (self.folder / "letters.jsonl").read_text().splitlines()
        return [json.loads(line)["prompt"].removesuffix("\nFacts:") for line in lines]

    def test_a_model_that_knows_nothing_of_the_task_still_quotes(self) -> None:
        texts = ['Müdigkeit seit\r\n  3 Tagen, "Grippe" \\ 2.5 mg.', "患者有发热和咳嗽。", OPENING * 9]
        for model in (MODEL, EXTRACTOR):
            found = self.extract(texts, "--threshold=0", model=str(model))
            self.assertTrue(any(found))
            for text, rows in zip(texts, found, strict=True):
                places = [(row["begin"], row["end"], row["kind"]) for row in rows]
                self.assertEqual(places, sorted(set(places)))
                for row in rows:
                    self.assertEqual(text[row["begin"]:row["end"]], row["value"])
                    self.assertTrue(0 <= row["confidence"] <= 1)

    def test_only_the_mentions_that_were_meant_get_a_row(self) -> None:
        texts = [f"{OPENING} Her brother had empyema. We diagnosed empyema.",
                 f"{OPENING} We diagnosed empyema. Her brother had empyema.",
                 f"{OPENING} We diagnosed empyema. This is empyema."]
        found = [[row["begin"] for row in rows if (row["kind"], row["value"]) == ("diagnosis", "empyema")]
                 for rows in self.extract(texts)]
        self.assertEqual(found, [[texts[0].rindex("empyema")], [texts[1].index("empyema")],
                                 [texts[2].index("empyema"), texts[2].rindex("empyema")]])

    def test_line_ends_move_the_offsets_and_change_no_fact(self) -> None:
        text = "\n\n".join(self.letters()[:4]).replace(". ", ".\n", 3)
        texts = [text, text.replace("\n", "\r\n"), text.replace("\n", "\r")]
        found = self.extract(texts)
        self.assertGreater(len(found[0]), 10)
        for given, rows in zip(texts, found, strict=True):
            self.assertEqual([(row["kind"], given[row["begin"]:row["end"]].split()) for row in rows],
                             [(row["kind"], row["value"].split()) for row in found[0]])

    def test_a_long_note_gives_the_facts_of_its_parts(self) -> None:
        letters = self.letters()
        *parts, whole = self.extract([*letters, "\n".join(letters)])
        apart = {(row["kind"], row["value"]) for rows in parts for row in rows}
        together = {(row["kind"], row["value"]) for row in whole}
        self.assertGreater(len(apart & together), 0.9 * len(apart | together))

    def test_a_note_does_not_depend_on_its_batch(self) -> None:
        texts = [*self.letters()[:5], f"{OPENING} We diagnosed empyema. This is empyema."]
        self.assertEqual(self.extract(texts), self.extract(texts, "--batch", "1"))

    def test_a_forced_quotation_has_no_confidence_and_a_free_value_no_place(self) -> None:
        texts = ["患者有发热和咳嗽。", f"{OPENING} We diagnosed empyema."]
        forced, known = self.extract(texts, "--threshold=0")
        self.assertEqual(self.extract(texts), [[], known])
        self.assertLess(max(row["confidence"] for row in forced), 0.01)
        self.assertGreater(max(row["confidence"] for row in known), 0.9)
        invented, placed = self.extract(texts, "--free", "--threshold=0")
        self.assertEqual({(row["in_note"], row["begin"]) for row in invented}, {(False, None)})
        self.assertEqual([row["begin"] for row in placed], [row["begin"] for row in known])

    def test_the_scored_answers_do_not_choose_the_kinds(self) -> None:
        text = f"{OPENING} We diagnosed empyema."
        for trained in ({}, {"finding": ["a dry cough"], "ward": ["51"]}):
            notes = [{"patient_id": split, "split": split, "prompt": f"{text}\nFacts:", "completion": json.dumps(facts)}
                     for split, facts in (("train", trained), ("heldout", {"diagnosis": ["empyema"]}))]
            (self.folder / "known.jsonl").write_text("".join(json.dumps(note) + "\n" for note in notes))
            scores = self.succeed("eval", "extraction", "--model", EXTRACTOR, "--data=known.jsonl", "--json")
            self.assertEqual(json.loads(scores)["models"][0]["kinds"]["finding"]["found"], 1)

    def test_choosing_a_kind_changes_no_confidence(self) -> None:
        texts = [f"{OPENING} He has no fever. We diagnosed empyema."]
        self.assertEqual(self.extract(texts, "--kind=diagnosis")[0], self.extract(texts)[0][-1:])

    def test_a_window_must_leave_room_for_the_answer(self) -> None:
        (self.folder / "notes.csv").write_text(f"patient_id,text\n1,{OPENING}\n")
        self.assertIn("no room for its answer",
                      self.refusal("extract", "notes.csv", "--model", EXTRACTOR, "--window", "380"))


if __name__ == "__main__":
    unittest.main()
