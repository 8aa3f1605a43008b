#!/usr/bin/env python3
"""A recurring job writes only what has changed, in the format that its output's name promises."""

import csv
import fcntl
import json
import unittest

from program import MODEL, SOURCE, ProgramTest

FAST = ("--backend=plain-int8", "--threads=1")
CLASSIFY = ("classify", "--model", str(MODEL), "--labels=heart,brain", *FAST)
JOB = (*CLASSIFY, "note.csv", "--format=omop", "--state=job.state", "--output=rows.csv")
STATE_1 = ('{"format":"hippocrypt-job-state","version":1,"table":"classify/omop","notes":1,"next_id":41,"partial":""}\n'
           '["","7","0123","4567","Hippocrypt 0.1.0 89ab"]\n')


class NightlyTest(ProgramTest):
    def export(self, *notes: tuple[int | str, str]) -> None:
        with (self.folder / "note.csv").open("w", newline="", encoding="utf-8") as file:
            csv.writer(file).writerows([("person_id", "note_id", "note_text"), *((1, *note) for note in notes)])

    def rows(self, name: str = "rows.csv", delimiter: str = ",") -> list[dict[str, str]]:
        with (self.folder / name).open(newline="", encoding="utf-8") as file:
            return list(csv.DictReader(file, delimiter=delimiter))

    def night(self, *flags: str) -> tuple[dict[int, int], list[int]]:
        """Returns the note of each new row, and the notes whose rows are replaced."""
        job = self.start(*JOB, *flags)
        self.said = job.communicate()[1]
        self.assertEqual(job.returncode, 0, self.said)
        return ({int(row["note_nlp_id"]): int(row["note_id"]) for row in self.rows()},
                [int(row["note_id"]) for row in self.rows("rows.replaced.csv")])

    def test_only_new_and_changed_notes_are_written(self) -> None:
        self.export((7, "Chest pain."), (8, "Stroke."), (9, "Fit."))
        self.assertEqual(self.night(), ({1: 7, 2: 8, 3: 9}, []))
        self.export((6, "Angina."), (9, ""), (8, "No stroke."), (7, "Chest pain."))
        self.assertEqual(self.night(), ({4: 6, 5: 8}, [9, 8]))
        self.export()
        self.assertIn("two earlier jobs", self.refusal(*JOB))
        (self.folder / "rows.csv.previous").unlink()
        self.assertEqual(self.night(), ({}, []))
        self.export((7, "Chest pain."))
        self.assertEqual(self.night(), ({}, []))
        self.assertEqual([row["note_id"] for row in self.rows("rows.csv.previous")], ["6", "8"])
        system = self.rows("rows.csv.previous")[0]["nlp_system"]
        self.assertEqual([row["nlp_system"] for row in self.rows("rows.replaced.csv.previous")], [system] * 2)
        self.assertNotIn(system, self.succeed(*CLASSIFY[:3], "--labels=lung,skin", *FAST, "note.csv", "--format=omop"))
        self.assertEqual(self.night("--window=9"), ({6: 7}, [7]))
        self.assertIn("3 notes that are not in this export", self.said)
        (self.folder / "rows.csv.previous").unlink()
        self.succeed(*JOB[:2], SOURCE / "data/extraction/model", *JOB[3:], "--window=9")
        self.assertNotEqual(self.rows()[0]["nlp_system"], self.rows("rows.replaced.csv")[0]["nlp_system"])

    def test_a_job_that_did_not_finish_loses_no_note(self) -> None:
        self.export((7, "Chest pain."))
        (self.folder / "rows.replaced.csv").mkdir()
        self.refusal(*JOB)
        (self.folder / "rows.replaced.csv").rmdir()
        waiting = STATE_1.replace('"partial":""', '"partial":"rows.csv.partial"')
        (self.folder / "job.state.next").write_text(waiting)
        unfinished = (self.folder / "rows.csv.partial").read_text()
        self.export((8, "Stroke."))
        self.assertIn("repeat the earlier command", self.refusal(*JOB))
        self.assertEqual((self.folder / "rows.csv.partial").read_text(), unfinished)
        self.export((7, "Chest pain at rest."))  # Beginning again on the same notes loses nothing.
        self.assertEqual(self.night(), ({1: 7}, []))
        self.export((8, "Stroke."), (7, "Chest pain."))
        (self.folder / "job.state.next").write_text(waiting)  # This time, its table has been finished.
        self.assertEqual(json.loads((self.folder / "job.state").read_text().split()[0])["partial"], "rows.csv.partial")
        (self.folder / "rows.csv").unlink()
        self.assertEqual(self.night(), ({41: 8, 42: 7}, [7]))
        self.assertIn("its table is gone", self.said)
        self.assertEqual(self.rows("rows.replaced.csv")[0]["nlp_system"], "Hippocrypt 0.1.0 89ab")

    def test_what_would_corrupt_the_database_is_refused(self) -> None:
        for second, cause in (("07", "earlier one"), ("N8", "no whole number"), ("", "has no ID")):
            self.export((7, "Pain."), (second, "Fit."))
            self.assertIn(cause, self.refusal(*JOB))
        self.export((7, "Pain."), (8, "Fit."))
        self.assertIn("bigint", self.refusal(*JOB, "--first-id=2147483647"))
        self.assertIn("--output", self.refusal(*JOB[:-1]))
        for state, cause in ((STATE_1[:-9], "damaged"), (STATE_1.replace("classify", "extract"), "another command"),
                             (STATE_1.replace('"version":1', '"version":2'), "version")):
            (self.folder / "job.state").write_text(state)
            self.assertIn(cause, self.refusal(*JOB))
        with (self.folder / "job.state.lock").open() as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.assertIn("another job", self.refusal(*JOB))
        self.assertFalse((self.folder / "rows.csv").exists())

    def test_mentions_have_their_place_and_status(self) -> None:
        text = "This man of 43 years complains of cough after swallowing. He has no fever. We diagnosed empyema."
        self.export((2_000_000_000, text))
        self.succeed("extract", "note.csv", "--model", SOURCE / "data/extraction/model", *FAST, "--format=omop",
                     "--output=rows.csv")
        found = {row["lexical_variant"]: (int(row["offset"]), row["term_exists"]) for row in self.rows()}
        # This model does not record what it was taught.
        self.assertEqual((found["fever"], found["empyema"]), ((text.index("fever"), "N"), (text.index("empyema"), "")))

    def test_an_export_without_records_gives_a_table_without_rows(self) -> None:
        exports = {"a.csv": "mrn,text\n", "a.jsonl": "", "a.json": "[]",
                   "fhir.json": '{"resourceType":"Bundle","type":"searchset","entry":[]}'}
        for name, content in exports.items():
            (self.folder / name).write_text(content)
        (self.folder / "texts").mkdir()
        for name in (*exports, "texts"):
            self.assertEqual(self.succeed(*CLASSIFY, name, "--per=patient"), "patient,label,p_heart,p_brain\n")
        (self.folder / "texts/a.pdf").write_text("%PDF-1.7")
        (self.folder / "a.csv").write_text("ERROR: the connection was lost\n")
        for name in ("texts", "a.csv", "missing.csv"):
            self.refusal(*CLASSIFY, name)

    def test_the_format_follows_the_name(self) -> None:
        self.export(("a,b", 'Chest\t"pain".'), ("c", "Fit."))
        for name in ("a.csv", "a.tsv", "a.JSONL", "a.json"):
            self.succeed(*CLASSIFY, "note.csv", "--keep=note_text", "-o", name)
        self.assertEqual(self.rows("a.csv"), self.rows("a.tsv", "\t"))
        lines = (self.folder / "a.JSONL").read_text().splitlines()
        self.assertEqual(json.loads((self.folder / "a.json").read_text()), [json.loads(line) for line in lines])
        self.assertIn("parquet", self.refusal(*CLASSIFY, "note.csv", "-o", "a.parquet"))
        self.assertIn(".jsonl", self.refusal("notes", "convert", "note.csv", "-o", "b.csv"))


if __name__ == "__main__":
    unittest.main()
