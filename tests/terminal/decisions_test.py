"""Decisions outlive models, runs and texts, reach every output, and are erased on request."""

import json
import shutil
import sqlite3
import subprocess
import sys
import unittest
from contextlib import closing
from pathlib import Path

from doubtful_registry import read_table
from program import PROGRAM, SOURCE
from reviewed_registry import TARGET, ReviewedRegistry
from served import TOKEN_FLAG, token_opener

PYTHON_USER = """
import json, sys, hippocrypt
with hippocrypt.Model("study", accuracy=0.95) as model:
    print(json.dumps(model.predict(json.load(sys.stdin), case=[1, 1])[0]))
"""


class Decisions(ReviewedRegistry):
    """The stage of p400, whose notes are 400a and 400b, is the first that waits."""

    def decide(self, stage: str = "late") -> None:
        self.rows()
        self.task = self.tasks()[0]
        self.succeed(*self.annotation(self.task, {"p_stage": stage}, id=7, completed_by={"email": "=ada@example.org"},
                                      updated_at="2031-01-05T10:00:00Z"))

    def quoting_files(self, words: bytes) -> list[Path]:
        return [file for folder in ("accounts", "runs") for file in (self.folder / folder).rglob("*")
                if file.is_file() and words in file.read_bytes()]

    def test_they_outlive_their_run_and_stay_with_their_hospital_and_task(self) -> None:
        self.decide()
        self.train("elsewhere", "--hospital=north")
        self.train("sites", fields=("--label=site",))
        self.assertEqual(self.rows("elsewhere")["p400"]["reviewed"], [])
        self.rows("sites")
        self.assertEqual(self.counts("sites")["reviewed"], 0)
        store = self.counts()["store"]
        elsewhere = ("classify", "export.csv", "--run=elsewhere", *TARGET)
        self.assertIn(f"give --review {store}", self.told(*elsewhere))
        self.assertIn("where 1 are reviewed", self.told(*elsewhere, "--review", store))
        shutil.rmtree(self.folder / "runs/study")
        self.assertIn("1 cases are reviewed", self.succeed("review", "--review", store, "-o", "kept.csv"))
        self.train("next")
        row = self.rows("next")["p400"]
        self.assertEqual((row["p_stage"], row["review"], row["reviewed"]), ("late", [], ["p_stage"]))
        (self.folder / "accounts").rename(self.folder / "moved")
        self.assertIn("is gone", self.refusal("review", "--run=next"))
        self.environment["HIPPOCRYPT_HOME"] = str(self.folder / "moved")
        self.assertEqual(self.counts("next")["reviewed"], 1)
        self.assertIn("only with --accuracy", self.told("classify", "export.csv", "--run=next"))

    def test_new_text_keeps_the_value_and_waits_once(self) -> None:
        self.decide()
        before = self.counts()["waiting"]
        for words in (" Signed.", " Signed again."):
            self.notes["400b"]["text"] += words
            self.export(list(self.notes))
            row = self.rows()["p400"]
            self.assertEqual((row["p_stage"], row["review"], row["reviewed"]), ("late", ["p_stage"], ["p_stage"]))
            self.assertEqual((self.counts()["waiting"], self.counts()["changed"]), (before + 1, 1))
        task = self.tasks()[-1]
        self.assertIn("decided as late before the text changed", task["data"]["asked"])
        self.assertRegex(task["data"]["text"], r"(?s)Signed again\..*When it was decided.*pending\.$")
        self.succeed(*self.annotation(task, {"p_stage": "early"}))
        row = self.rows()["p400"]
        self.assertEqual((row["p_stage"], row["review"]), ("early", []))

    def test_a_correction_replaces_its_annotation_and_the_history_keeps_both(self) -> None:
        self.decide()
        for stage, hour in (("early", 11), ("late", 10)):  # The older export comes last.
            self.assertIn("and 0 are not", self.succeed(*self.annotation(
                self.task, {"p_stage": stage}, id=7, completed_by=3, updated_at=f"2031-01-05T{hour}:00:00Z")))
        other = self.annotation(self.task, {"p_stage": "(none of these)"}, id=8)
        self.assertIn("give --replace", self.told(*other))
        self.assertEqual(self.rows()["p400"]["p_stage"], "early")
        self.succeed(*other, "--replace", "--format=history", "-o", "all.csv")
        self.assertEqual(self.rows()["p400"]["p_stage"], "(none of these)")
        history = read_table(self.folder / "all.csv")
        self.assertEqual([(row["value"], row["reviewer"]) for row in history],
                         [("late", "'=ada@example.org"), ("early", "user 3"), ("(none of these)", "")])
        self.assertEqual(history[1]["time"], "2031-01-05T11:00:00Z")

    def test_the_service_and_python_give_them(self) -> None:
        service = self.start("serve", TOKEN_FLAG, "--port=0", "--run=study", *TARGET)
        assert service.stdout is not None
        address = service.stdout.readline().split()[1]
        notes = [{key: self.notes[one][key] for key in ("patient_id", "note_id", "text")} for one in ("400a", "400b")]
        self.decide()
        direct = token_opener(self.folder)
        for review in ([], ["p_stage"]):
            with direct.open(f"{address}/v1/classify", json.dumps({"notes": notes}).encode()) as reply:
                (row,) = json.load(reply)["rows"]
            self.assertEqual((row["p_stage"], row["review"]), ("late", review))
            notes[1]["text"] += " Signed."

        def predicted_stage() -> object:
            variables = {"PYTHONPATH": str(SOURCE / "python"), "HIPPOCRYPT_PROGRAM": str(PROGRAM)}
            return json.loads(subprocess.check_output(
                [sys.executable, "-BWignore", "-c", PYTHON_USER], cwd=self.folder, text=True,
                env=self.environment | variables, input=json.dumps([note["text"] for note in notes])))["p_stage"]

        self.assertIsNone(predicted_stage())  # Texts without a patient are another case.
        self.succeed(*self.annotation(self.tasks()[-1], {"p_stage": "early"}))
        self.assertEqual(predicted_stage(), "early")

    def test_the_nightly_job_rewrites_decided_notes_that_its_export_lacks(self) -> None:
        self.succeed(*self.job())
        self.load()
        self.decide()
        self.export(["401a"])
        self.assertIn("2 replace their earlier rows", self.told(*self.job()))
        self.load()
        self.assertEqual([self.database[note]["p_stage"] for note in ("400a", "400b")], ["late", "late"])
        self.assertIn("0 replace their earlier rows", self.told(*self.job()))
        for task in self.tasks():
            if task["data"]["patient_id"] == "p400":
                self.succeed(*self.annotation(task, {"site": "lung", "p_stage": "early"}), "--replace", "--drop-texts")
        self.assertIn("the rows of 2 reviewed notes lack their newest decision", self.told(*self.job()))

    def test_dropped_texts_stay_dropped(self) -> None:
        self.decide()
        self.assertTrue(self.quoting_files(b"Report 400"))
        self.succeed("review", "--run=study", "--drop-texts")
        self.assertEqual(self.rows()["p400"]["p_stage"], "late")
        self.assertEqual(self.quoting_files(b"Report 400"), [])
        self.assertTrue(self.quoting_files(b"Report 404"))
        with closing(sqlite3.connect(self.folder / "runs/study/review.sqlite")) as own:
            self.assertEqual(own.execute("SELECT count(*) FROM cases").fetchone(), (0,))


if __name__ == "__main__":
    unittest.main()
