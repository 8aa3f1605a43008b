#!/usr/bin/env python3
"""Tables and workbooks give the patients and texts that Python's csv module and openpyxl find in them."""

import csv
import json
import os
import subprocess
import unittest
from pathlib import Path

from program import SOURCE, ProgramTest

SHARED = SOURCE.parent / "shared"
PRINT_ROWS = """
import json, sys, openpyxl
with open(sys.argv[1], "rb") as file:
    print(json.dumps(list(openpyxl.load_workbook(file, data_only=True).active.values)))
"""
WRITE_WORKBOOK = """
import sys, openpyxl
book = openpyxl.Workbook()
book.active.append(["Exported for the study"])
sheet = book.create_sheet("Berichte")
for row in (["Report"], [], [None, "MRN", "Note text"], [None, 4711, "a"], [None, None, "b"], [None, 1e12, "c\\nü"]):
    sheet.append(row)
sheet["B4"].number_format = "0000000"
sheet.merge_cells("B4:B5")
book.save(sys.argv[1])
"""


class Tables(ProgramTest):
    def need(self, is_there: bool, what: object) -> None:
        if not is_there:
            raise (AssertionError if os.environ.get("CI") == "true" else unittest.SkipTest)(f"{what} is missing")

    def sample(self, name: str) -> Path:
        self.need((SHARED / name).exists(), SHARED / name)
        return SHARED / name

    def openpyxl(self, script: str, file: Path) -> str:
        """Runs a script with Debian's own Python, which has Debian's openpyxl."""
        done = subprocess.run(["/usr/bin/python3", "-c", script, file], capture_output=True, text=True, check=False)
        self.need("No module named" not in done.stderr, "openpyxl")
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def notes(self, file: Path, *flags: str) -> list[tuple[str | None, str]]:
        output = self.folder / "notes.jsonl"
        output.unlink(missing_ok=True)
        self.succeed("notes", "convert", file, *flags, "-o", output)
        return [(note.get("patient_id"), note["text"]) for note in map(json.loads, output.read_bytes().splitlines())]

    def test_csv_files_are_read_as_python_reads_them(self) -> None:
        for name, patient, text in (("formats/tables/omop_NOTE.csv", "person_id", "note_text"),
                                    ("corpora/mts-dialog/MTS-Dialog-TrainingSet.csv", "ID", "dialogue"),
                                    ("corpora/mts-dialog/MTS-Dialog-ValidationSet.csv", "ID", "section_text")):
            with self.sample(name).open(encoding="utf-8-sig", newline="") as table:
                expected = [(row[patient], row[text].replace("\r\n", "\n").strip(" \t\r\n"))
                            for row in csv.DictReader(table)]
            flags = ["--patient", patient, "--text", text] if patient == "ID" else []
            self.assertEqual(self.notes(SHARED / name, *flags), expected, name)

    def test_workbooks_are_read_as_openpyxl_reads_them(self) -> None:
        file = self.sample("formats/tables/notes.xlsx")
        rows = json.loads(self.openpyxl(PRINT_ROWS, file))[1:]
        self.assertEqual(len(rows), 30)
        self.assertEqual(self.notes(file), [(row[0], row[1].strip()) for row in rows])
        file = self.sample("formats/doccano/text_classification/example.xlsx")
        rows = json.loads(self.openpyxl(PRINT_ROWS, file))[1:]
        self.assertEqual([text for _, text in self.notes(file)], [row[0] for row in rows if row[0]])

    def test_a_renamed_workbook_is_read_as_excel_shows_it(self) -> None:
        file = self.folder / "export.csv"
        self.openpyxl(WRITE_WORKBOOK, file)
        self.assertEqual(self.notes(file), [("0004711", "a"), ("0004711", "b"), ("1000000000000", "c\nü")])
        self.assertIn("'Berichte'", self.succeed("notes", "check", file))
        self.assertIn("2 'Berichte'", self.refusal("notes", "check", file, "--sheet", "Reports"))
        file.write_bytes(file.read_bytes()[:2000])
        self.assertIn("export.csv", self.refusal("notes", "check", file))


if __name__ == "__main__":
    unittest.main()
