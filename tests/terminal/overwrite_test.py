#!/usr/bin/env python3
"""No command writes over what it reads."""

import shutil
import subprocess
import unittest

from program import MODEL, PROGRAM, ProgramTest

NOTES = "patient_id,text\n1,Chest clear.\n2,Febrile since yesterday.\n"


class Overwriting(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.notes = self.folder / "notes.csv"
        self.notes.write_text(NOTES)

    def test_an_input_is_kept_under_every_name(self) -> None:
        (self.folder / "link.csv").symlink_to(self.notes)
        (self.folder / "same.csv").hardlink_to(self.notes)
        commands = [("notes", "convert", "notes.csv"), ("deidentify", "notes.csv"),
                    ("extract", "notes.csv", "--model", MODEL), ("train-tokenizer", "--notes", "notes.csv"),
                    ("cipher", "encode", "--key", "key", "--notes", "notes.csv")]
        for command in commands:
            for output in ("notes.csv", self.notes, "link.csv", "same.csv"):
                with self.subTest(command=command[0], output=output):
                    self.assertIn("is an input of this command", self.refusal(*command, "-o", output))
        self.assertIn("another path with --report", self.refusal("deidentify", "notes.csv", "--report", "notes.csv"))
        self.assertEqual(self.notes.read_text(), NOTES)

    def test_a_file_on_standard_input_is_kept(self) -> None:
        with self.notes.open() as notes:
            done = subprocess.run([PROGRAM, "deidentify", "-", "-o", "notes.csv"], cwd=self.folder, stdin=notes,
                                  env=self.environment, capture_output=True, check=False)
        self.assertEqual(done.returncode, 2)
        self.assertEqual(self.notes.read_text(), NOTES)

    def test_the_files_of_an_input_folder_are_kept(self) -> None:
        (self.folder / "texts/7").mkdir(parents=True)
        (self.folder / "texts/7/a.txt").write_text("Chest clear.")
        shutil.copytree(MODEL, self.folder / "model")
        for command in (("notes", "convert", "texts", "-o", "texts/7/a.txt"),
                        ("extract", "notes.csv", "--model", "model", "-o", "model/config.json")):
            self.assertIn("is in a folder that this command reads", self.refusal(*command))

    def test_two_outputs_need_two_paths(self) -> None:
        self.assertIn("two outputs", self.refusal("deidentify", "notes.csv", "-o", "out", "--report", "./out"))

    def test_an_earlier_output_is_replaced(self) -> None:
        (self.folder / "notes.jsonl").write_text("earlier")
        self.succeed("notes", "convert", "notes.csv", "-o", "notes.jsonl")
        self.assertIn("Chest clear.", (self.folder / "notes.jsonl").read_text())


if __name__ == "__main__":
    unittest.main()
