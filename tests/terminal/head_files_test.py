#!/usr/bin/env python3
"""A trained head gives the same answers as an adapter, a checkpoint, an export and a merged model."""

import json
import shutil
import unittest
from pathlib import Path

from program import MODEL, SOURCE, ProgramTest

ENCODER = SOURCE / "data/encoder"
FACTS = 'type = "extraction"\nkinds = ["drug", "diagnosis"]\ntagging = "words"'
LABELS = 'type = "classification"\nlabels = ["cardiology", "neurology"]\nmatching = 0'


class HeadFilesTest(ProgramTest):
    def write_config(self, model: Path, task: str, head_rounds: int) -> None:
        rows = [json.loads(line) for name in ("st-anna", "northgate")
                for line in (SOURCE / f"data/extraction/{name}.jsonl").read_text().splitlines()[:30]]
        if task == LABELS:
            rows = [{"patient_id": row["patient_id"], "text": row["prompt"], "label": row["speciality"]}
                    for row in rows]
        for name, some in (("a", rows[:30]), ("b", rows[30:]), ("few", rows[::12])):
            (self.folder / f"{name}.jsonl").write_text("".join(json.dumps(row) + "\n" for row in some))
        (self.folder / "run.toml").write_text(f"""
            run = {{name = "run", rounds = 2, steps_per_round = 4}}
            model.path = "{model}"
            head.rounds = {head_rounds}
            training.recipe = 8
            privacy = {{noise_multiplier = 0, patients = 20, ledger = "run"}}
            secagg.enabled = false
            encryption.oracle = "plain-fp32"
            hospital = [{{name = "a", notes = "a.jsonl"}}, {{name = "b", notes = "b.jsonl"}}]
            [task]
            {task}""")

    def assert_all_forms_agree(self, command: str, checkpoints: str) -> None:
        def answers(source: str) -> list[object]:
            table = self.succeed(command, "few.jsonl", "--format=jsonl", "--backend=plain-fp32", source)
            return [value for line in table.splitlines() for value in json.loads(line).values()
                    if not isinstance(value, dict)]

        self.assertIn("head on layer", self.succeed("merge", "--adapter=runs/run", "-o", "merged"))
        self.succeed("adapter", "export", "--adapter", max(self.folder.glob(checkpoints)), "--peft=exported")
        expected = answers("--run=run")
        self.assertTrue(expected)
        self.assertEqual(answers("--adapter=exported"), expected)
        for merged, own in zip(answers("--model=merged"), expected, strict=True):
            if isinstance(merged, float) and isinstance(own, float):
                self.assertAlmostEqual(merged, own, delta=2e-3)
            else:
                self.assertEqual(merged, own)

    def test_tags_with_lora(self) -> None:
        self.write_config(ENCODER, FACTS, 1)
        self.succeed("train", "run.toml", "--hospital=a", "--set", "model.weight_scale=0.09",
                     "--set", 'model.matrix_scales=["0.output.dense=2"]')
        self.assertTrue((self.folder / "runs/run/scaled_start").exists())
        self.assert_all_forms_agree("extract", "runs/run/checkpoints/*.ckpt")
        card = (self.folder / "runs/run/adapter/README.md").read_text()
        self.assertIn('labels = ["O", "B-drug", "I-drug", "B-diagnosis", "I-diagnosis"]', card)
        self.assertNotIn("Prompt", card)
        self.assertIn("--peft", self.refusal("adapter", "export", "--adapter=runs/run", "--gguf=a.gguf"))
        self.assertIn("is an encoder", self.refusal("generate", "--run=run", "--prompt=a"))
        self.assertIn("is a decoder", self.refusal("merge", "--adapter=runs/run", "--model", MODEL, "-o", "other"))
        self.assertIn("write to another", self.refusal("merge", "--adapter=runs/run", "--model=merged", "-o", "merged"))

    def test_a_stored_head_for_whole_mentions_keeps_its_results(self) -> None:
        (self.folder / "note.csv").write_text('text\n"Takes apixaban 5 mg twice daily. Complains of palpitations."\n')
        sample = ("--model", ENCODER, "--adapter", SOURCE / "tests/terminal/adapter_2")
        self.succeed("merge", *sample, "--dtype=bf16", "-o", "merged")
        for source, margin in ((sample, 1e-3), (("--model=merged",), 0.05)):
            table = self.succeed("extract", "note.csv", "--format=jsonl", "--backend=plain-fp32", *source)
            found = {(row["kind"], row["value"]): row["confidence"] for row in map(json.loads, table.splitlines())}
            self.assertAlmostEqual(found.pop(("drug", "apixaban 5 mg twice")), 0.922, delta=margin)
            self.assertFalse(found)
        self.assertEqual((self.folder / "merged/mentions.py").read_text(),
                         (SOURCE / "python/adapter/mentions.py").read_text())

    def test_a_head_keeps_the_rules_that_its_record_names(self) -> None:
        (self.folder / "note.csv").write_text('text\n"Allergies:\nDrugs:\nTakes apixaban 5 mg twice daily."\n')
        file = shutil.copytree(SOURCE / "tests/terminal/adapter_2", self.folder / "head") / "adapter_record.json"
        extract = ("extract", "note.csv", "--model", ENCODER, "--adapter=head", "--threshold=0")
        self.assertIn(",Allergies", self.succeed(*extract))
        record = json.loads(file.read_text())
        file.write_text(json.dumps(record | {"version": 3, "task": record["task"] | {"structure": 2}}))
        self.assertIn(",Drugs", self.succeed(*extract))
        (self.folder / "note.csv").write_text('text\n"Allergies:\nNone known.\nDrugs: apixaban"\n')
        (self.folder / "terms.txt").write_text("apixaban\n")
        listed = (*extract, "--terms=finding=terms.txt")
        self.assertRegex(self.succeed(*listed), "apixaban.*,Allergies")
        file.write_text(json.dumps(record | {"version": 8, "task": record["task"] | {"structure": 3}}))
        self.assertRegex(self.succeed(*listed), "apixaban.*,Drugs")
        file.write_text(file.read_text().replace('"structure": 3', '"structure": 4'))
        self.assertIn("damaged", self.refusal(*extract))

    def test_labels_of_a_federation_with_a_head_alone(self) -> None:
        self.write_config(SOURCE / "tests/terminal/encoders/modernbert-tags", LABELS, 2)
        self.succeed("simulate", "run.toml")
        self.assert_all_forms_agree("classify", "runs/run/global/*.bin")
        self.succeed("model", "client-part", "merged", "part")
        for name in ("head.json", "adapter_record.json"):
            self.assertEqual((self.folder / "part" / name).read_text(), (self.folder / "merged" / name).read_text())


if __name__ == "__main__":
    unittest.main()
