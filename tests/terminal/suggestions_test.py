#!/usr/bin/env python3
"""Suggestions come back as training notes with their patients, but only once somebody has reviewed them."""

import json
import unittest
from typing import Any

from program import MODEL, SOURCE, ProgramTest

FAST = ("notes.jsonl", "--backend=plain-int8", "--threads=1")
EXTRACT = ("extract", "--model", str(SOURCE / "data/extraction/model"), *FAST)
CLASSIFY = ("classify", "--model", str(MODEL), "--labels=heart,brain", *FAST)
MARK = "UNREVIEWED_SUGGESTIONS"
NOTES = [{"mrn": "007", "text": "He complains of cough after swallowing. He has no fever. We diagnosed empyema."},
         {"mrn": "008", "text": "He has no fever."}, {"mrn": "009", "text": " "}]


class SuggestionsTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.write("notes.jsonl", NOTES)

    def write(self, name: str, records: list[Any]) -> str:
        (self.folder / name).write_text("".join(json.dumps(record) + "\n" for record in records))
        return name

    def records(self, *command: str) -> list[Any]:
        return [json.loads(line) for line in self.succeed(*command).splitlines()]

    def only_taught_note(self, export: str) -> dict[str, Any]:
        self.succeed("notes", "convert", export, "--empty-annotations=keep", "-o", "taught.jsonl")
        [note] = map(json.loads, (self.folder / "taught.jsonl").read_bytes().splitlines())
        self.assertEqual(note["patient_id"], "007")
        return dict(note)

    def test_label_studio(self) -> None:
        for command, field, tag in ((EXTRACT, "spans", '"drug" background="#'), (CLASSIFY, "labels", "<Choices")):
            self.succeed(*command, "--format=label-studio", "-o", "tasks.json")
            self.assertIn(tag, (self.folder / "tasks.json.xml").read_text())
            self.assertIn("nobody has reviewed", self.refusal("notes", "check", "tasks.json"))
            first, second = json.loads((self.folder / "tasks.json").read_bytes())
            results = first["predictions"][0]["result"]
            served = {"data": {"patient_id": "010", "text": "Fit."}, "annotations": [], "predictions": [3]}
            export = [first | {"annotations": [{"result": results}]}, second | {"annotations": []}, served]
            self.assertEqual(len(self.only_taught_note(self.write("export.jsonl", export))[field]), len(results))

    def test_doccano(self) -> None:
        for command in (CLASSIFY, EXTRACT):
            records = self.records(*command, "--format=doccano")
            self.assertIn("nobody has reviewed", self.refusal("notes", "check", self.write("all.jsonl", records)))
            self.assertIn(MARK, records[0]["label"].pop(0))
            note = self.only_taught_note(self.write("all.jsonl", records))
        self.assertIn('"empyema"', note["completion"])

    def test_brat(self) -> None:
        self.succeed(*EXTRACT, "--format=brat", "-o", "review/")
        self.assertEqual([path.name for path in self.folder.glob("review*")], ["review"])
        self.assertIn("nobody has reviewed", self.refusal("notes", "check", "review"))
        annotations = self.folder / "review/007/1.ann"
        annotations.write_bytes(annotations.read_bytes().partition(b"\n")[2])
        self.assertIn("annotators' work", self.refusal(*EXTRACT, "--format=brat", "-o", "review"))
        self.assertIn('"empyema"', self.only_taught_note("review")["completion"])
        self.write("notes.jsonl", [{"mrn": "../7", "text": "Fit."}])
        self.assertIn("cannot name a folder", self.refusal(*EXTRACT, "--format=brat", "-o", "other"))

    def test_a_note_is_chosen_by_its_own_uncertainty(self) -> None:
        rows = self.records(*CLASSIFY, "--format=jsonl")[:2]
        doubts = [min(row["p_heart"], row["p_brain"]) for row in rows]
        choice = (*CLASSIFY, "--format=jsonl", f"--min-uncertainty={sum(doubts) / 2}")
        chosen, = self.records(*choice)
        self.assertIn("hippocrypt-model:", chosen.pop("hippocrypt_origin"))
        self.assertEqual(chosen, rows[doubts.index(max(doubts))])
        self.write("notes.jsonl", [NOTES[doubts.index(min(doubts))]])
        self.assertEqual(self.records(*choice), [])

    def test_init_names_the_way_to_annotations(self) -> None:
        init = ("init", "--notes=notes.jsonl", "--epsilon=8", "--patients=9", "--practice", "-o", "a.toml", "--model")
        for flags in ((SOURCE / "data/encoder",), (MODEL, "--kinds=drug"), (MODEL, "--labels=a,b")):
            self.assertIn("--format label-studio", self.refusal(*init, *flags))
        self.assertIn("--format label-studio", self.succeed(*init, MODEL))


if __name__ == "__main__":
    unittest.main()
