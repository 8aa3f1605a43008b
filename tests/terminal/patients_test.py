"""The patients of a real export, compared with Python's csv module."""

import csv
import json
import os
import unittest

from program import SOURCE, ProgramTest

REPORTS = SOURCE.parent / "shared/corpora/tcga-reports/T14_test.csv"


class PatientsTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        if not REPORTS.exists() and os.environ.get("CI") != "true":
            self.skipTest(f"{REPORTS} is absent")
        with REPORTS.open(newline="", encoding="utf-8") as file:
            self.rows = list(csv.DictReader(file))

    def converted(self, *arguments: str) -> list[tuple[str, str]]:
        self.succeed("notes", "convert", *arguments, "-o", "out.jsonl")
        notes = map(json.loads, (self.folder / "out.jsonl").read_bytes().splitlines())
        return [(note["patient_id"], note["text"]) for note in notes]

    def test_the_summary_leads_to_the_patient_within_a_file_name(self) -> None:
        summary = self.succeed("notes", "check", REPORTS)
        self.assertIn("--patient patient_filename", summary)
        self.assertIn("--patient-pattern '^[^.]+'", summary)
        self.assertEqual(self.converted(str(REPORTS), "--patient", "patient_filename", "--patient-pattern", "^[^.]+"),
                         [(row["patient_filename"][:12], row["text"].strip()) for row in self.rows])

    def test_reports_cut_into_rows_of_1950_characters_are_joined(self) -> None:
        notes = [(row["patient_filename"][:12], row["text"].strip()) for row in self.rows]
        pieces = [(start // 1950 + 1, number, patient, text[start:start + 1950])
                  for number, (patient, text) in enumerate(notes) for start in range(0, len(text), 1950)]
        with (self.folder / "rows.csv").open("w", newline="", encoding="utf-8") as file:
            csv.writer(file).writerows([("LINE", "NOTE_ID", "PAT_ID", "NOTE_TEXT"), *sorted(pieces)])
        self.assertEqual(self.converted("rows.csv"), notes)


if __name__ == "__main__":
    unittest.main()
