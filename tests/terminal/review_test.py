"""Answers only what is sure in every front end, shows the evidence, and learns from the reviewed rest."""

import json
import shutil
import sqlite3
import subprocess
import sys
import unittest
from contextlib import closing
from typing import Any
from xml.etree import ElementTree

from doubtful_registry import FIELDS, read_table, write_registry, write_table
from program import PROGRAM, SOURCE, ProgramTest
from served import TOKEN_FLAG, token_opener

INIT = ("init", "--patients", "200", "--effort", "quick")
PRIVATE = ("--practice", "--epsilon", "8")
CLASSIFY = ("classify", "new.csv", "--run", "study")
EVAL = ("eval", "classification", "--run", "study", "--no-base")
PYTHON_USER = """
import json, pickle, sys, hippocrypt
with hippocrypt.Model("study", accuracy=0.95) as model, pickle.loads(pickle.dumps(model)) as copy:
    texts = json.load(sys.stdin)
    print(json.dumps([model.classify(texts, case=[1, 1]), copy.predict(texts, case=[1, 1])]))
"""


class Review(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.seed_entropy()
        self.truth = write_registry(self.folder)
        self.texts = {note["note_id"]: note["text"] for note in read_table(self.folder / "new.csv")}
        self.succeed(*INIT, "--notes", "coded.csv", "--label-file", "labels/registry.csv", *FIELDS, *PRIVATE)
        self.succeed("train", "study.toml")

    def told(self, *arguments: str) -> tuple[str, str]:
        process = self.start(*arguments)
        output, messages = process.communicate()
        self.assertEqual(process.returncode, 0, messages)
        return output, messages

    def rows(self, *flags: str) -> list[dict[str, Any]]:
        return list(json.loads(self.succeed(*CLASSIFY, "--format=json", *flags)))

    def tasks(self) -> list[dict[str, Any]]:
        self.succeed("review", "--run", "study", "--format", "label-studio", "-o", "tasks.json")
        return list(json.loads((self.folder / "tasks.json").read_text(encoding="utf-8")))

    def annotate(self, truth: dict[str, dict[str, str]]) -> None:
        """Decides the asked fields of all waiting cases, as Label Studio exports that."""
        tasks = self.tasks()
        for task in tasks:
            task["annotations"] = [{"result": [
                {"from_name": f"field{i}", "value": {"choices": [truth[task["data"]["patient_id"]][field]]}}
                for i, field in enumerate(("site", "p_stage")) if field in task["data"]["asked"].splitlines()]}]
        (self.folder / "export.json").write_text(json.dumps(tasks))
        self.assertIn("and 0 are waiting", self.succeed("review", "export.json", "--run", "study"))

    def test_every_front_end_leaves_the_same_fields_open_and_shows_evidence(self) -> None:
        adapter = {file: file.read_bytes() for file in (self.folder / "runs/study/adapter").iterdir()}
        rows = self.rows("--accuracy", "0.95")
        for row in rows:
            is_pending = int(row["patient"][1:]) % 4 == 0
            self.assertEqual(row["site"], self.truth[row["patient"]]["site"])
            self.assertEqual(self.texts[row["site_evidence_note"]][row["site_evidence_begin"]:row["site_evidence_end"]],
                             row["site_evidence"])
            self.assertIn(row["site"], row["site_evidence"])
            self.assertEqual(row["p_stage"] is None, row["review"] == ["p_stage"])
            self.assertTrue(is_pending or row["p_stage"] == self.truth[row["patient"]]["p_stage"])
            self.assertEqual(row["hippocrypt_origin"], "hippocrypt-model:not-private-thresholds")
        left = next(row for row in rows if row["review"])
        self.assertCountEqual(left["p_stage_likeliest"], ["early", "late", "(none)"])
        self.assertEqual((left["p_stage_evidence"], left["p_stage_evidence_begin"]), ("(no sentence stands out)", None))
        self.check_service_and_python(left)
        self.check_nightly_job()
        self.assertEqual({file: file.read_bytes() for file in (self.folder / "runs/study/adapter").iterdir()}, adapter)

    def check_service_and_python(self, row: dict[str, Any]) -> None:
        ids = row["note"].split("; ")
        self.assertIn("--token-file", self.refusal("serve", "--port=0", "--run", "study", "--accuracy", "0.95"))
        service = self.start("serve", TOKEN_FLAG, "--port=0", "--run", "study", "--accuracy", "0.95")
        assert service.stdout is not None
        address = service.stdout.readline().split()[1]
        notes = [{"patient_id": row["patient"], "note_id": one, "text": self.texts[one]} for one in ids]
        direct = token_opener(self.folder)
        with direct.open(f"{address}/v1/classify", json.dumps({"notes": notes}).encode()) as reply:
            (served,) = json.load(reply)["rows"]
        self.assertEqual(served, row | {"note": ids[0], "notes": ids})
        with direct.open(f"{address}/openapi.json") as reply:
            self.assertCountEqual(json.load(reply)["components"]["schemas"]["Row"]["required"], row)
        variables = {"PYTHONPATH": str(SOURCE / "python"), "HIPPOCRYPT_PROGRAM": str(PROGRAM)}
        (own, _), labels = json.loads(subprocess.check_output(
            [sys.executable, "-BWignore", "-c", PYTHON_USER], cwd=self.folder, text=True,
            env=self.environment | variables, input=json.dumps([self.texts[one] for one in ids])))
        self.assertEqual(own | {"patient": row["patient"], "note": row["note"]}, row | {"site_evidence_note": "0"})
        self.assertEqual(labels, [{"site": row["site"], "p_stage": None}] * 2)

    def check_nightly_job(self) -> None:
        """Half of the single notes state no site, so they need a threshold that the cases do not."""
        job = (*CLASSIFY, "--state", "job.state", "-o", "night.csv", "--accuracy")
        self.succeed(*job, "0.95")
        rows = read_table(self.folder / "night.csv")
        self.assertLess(sum(row["site"] not in ("", self.truth[row["patient"]]["site"]) for row in rows), 10)
        self.assertTrue(rows[0]["site_evidence"].startswith("'=CMD()"))
        self.assertIn("240 are unchanged", self.told(*job, "0.95")[1])
        self.assertIn("240 replace", self.told(*job, "0.9")[1])

    def test_reviews_teach_an_own_model_and_never_its_thresholds(self) -> None:
        rows = self.rows("--accuracy", "0.95", "--sampling-rate", "0")
        self.rows("--accuracy", "0.95", "--sampling-rate", "0")
        left = [row["patient"] for row in rows if row["review"]]
        self.assertEqual([task["data"]["patient_id"] for task in self.tasks()], left)
        self.assertEqual(len(ElementTree.parse(self.folder / "tasks.json.xml").findall("Choices")), 2)
        self.annotate(self.truth)
        self.assertEqual([(row["p_stage"], row["review"], row["reviewed"])
                          for row in self.rows("--accuracy", "0.95", "--sampling-rate", "0")],
                         [(row["p_stage"] or self.truth[row["patient"]]["p_stage"], [], row["review"]) for row in rows])
        self.assertEqual(json.loads(self.succeed(*EVAL, "--json"))["in_use"], [])
        self.succeed("review", "--run", "study", "-o", "labels/reviews.csv")
        self.assertEqual([(row["patient"], row["site"], row["p_stage"])
                          for row in read_table(self.folder / "labels/reviews.csv")],
                         [(patient, "", self.truth[patient]["p_stage"]) for patient in left])
        learned = sum(int(patient[1:]) < 510 for patient in left)
        own = (*INIT, "--notes", "all.csv", "--label-file", "labels", *FIELDS)
        self.assertIn(f"labels from a review: {learned}", self.succeed(*own, "--internal", "-o", "own.toml"))
        self.succeed("train", "own.toml")
        scores = json.loads(self.succeed("eval", "classification", "--run", "own", "--no-base", "--json"))
        self.assertEqual([field["patients"] for field in scores["answered"]], [200, 200])
        self.succeed(*own, *PRIVATE, "-o", "private.toml")
        self.assertIn("review-queue", self.refusal("train", "private.toml"))
        self.assertIn(f"labels from a review: {len(left)}", self.succeed(
            *INIT, "--notes=new.csv", "--label-file=labels/reviews.csv", "--label=p_stage", "--internal",
            "-o", "only.toml"))
        self.succeed("train", "only.toml")
        self.assertIn("thresholds have chosen", self.refusal("classify", "new.csv", "--run=only", "--accuracy=0.9"))
        self.succeed(*CLASSIFY, "--accuracy", "0.95", "-o", "answers.csv")
        self.assertIn("thresholds have chosen", self.refusal(
            *EVAL, "--data=new.csv", "--split=none", "--label-file=answers.csv", "--note=none", "--accuracy=0.9"))

    def test_blind_checks_show_that_the_accuracy_has_fallen(self) -> None:
        rows = self.rows("--accuracy", "0.95", "--sampling-rate", "0.5")
        checks = [task for task in self.tasks() if task["data"]["asked"] == "site\np_stage\n"]
        self.assertTrue(40 < len(checks) < 80 and not any("predictions" in task for task in checks))
        self.annotate({patient: row | {"site": "colon"} for patient, row in self.truth.items()})
        scores = json.loads(self.succeed(*EVAL, "--json"))
        drawn = [row for row in rows if row["patient"] in {task["data"]["patient_id"] for task in checks}]
        stage, site = scores["in_use"]
        self.assertEqual((stage["checks"], stage["is_missed"]), (sum(not row["review"] for row in drawn), False))
        self.assertEqual(site["value"], sum(row["site"] == "colon" for row in drawn) / len(drawn))
        self.assertEqual([one["code"] for one in scores["notices"]], ["target_missed"])
        self.assertEqual([target["share"] for target in scores["answered"][0]["targets"]], [1, 1, 1])
        self.succeed("report", "study", "-o", "report.html")
        for words in ("at 97 %", "site: accuracy", "Accuracy of the surest answers", "no sentence stands out"):
            self.assertIn(words, (self.folder / "report.html").read_text())
        self.succeed("report", "study", "--shareable", "-o", "shared.html")
        self.assertNotIn("surest", (self.folder / "shared.html").read_text())

    def test_a_target_recall_rules_out_only_what_is_safe(self) -> None:
        rows = self.rows("--recall", "p_stage=late=0.95")
        missed = [row for row in rows if row["p_stage"] == "early" and self.truth[row["patient"]]["p_stage"] == "late"]
        self.assertLessEqual(len(missed), 3)
        self.assertGreater(sum(row["p_stage"] == "early" for row in rows), 30)
        self.assertIn("--recall p_stage=", self.refusal(*CLASSIFY, "--recall", "0.95"))

    def test_thresholds_need_enough_other_patients_and_a_place_of_their_own(self) -> None:
        table, messages = self.told(*CLASSIFY, "--accuracy", "0.99", "--format=json")
        self.assertIn("takes at least 299 patients, and there are 200", messages)
        self.assertEqual({row["site"] for row in json.loads(table)}, {None})
        self.assertIn("between 0.5 and", self.refusal(*CLASSIFY, "--accuracy", "95"))
        data = ("--data", "coded.csv", "--label-file", "labels/registry.csv", "--accuracy", "0.9")
        self.assertIn("has trained on", self.refusal(*EVAL, *data, "--split", "none"))
        shutil.copytree(self.folder / "runs/study/adapter", self.folder / "received")
        received = ("eval", "classification", "--adapter", "received", "--no-base")
        self.assertIn("--review FILE", self.refusal("classify", "new.csv", "--adapter=received", "--accuracy=0.9"))
        self.assertIn("another folder", self.refusal(*received, *data, "--review", "received/queue"))
        # The 200 cases are now those of 20 patients.
        notes = read_table(self.folder / "coded.csv")[:400]
        rows = {row["patient_id"]: row for row in read_table(self.folder / "labels/registry.csv")}
        write_table(self.folder / "few.csv", [
            note | rows[note["patient_id"]] | {"patient_id": f"q{i // 20}", "stay_id": str(i // 2)}
            for i, note in enumerate(notes)])
        self.assertIn("at least 29 patients, and there are 20", self.told(
            *received, "--data", "few.csv", "--case", "stay_id", "--accuracy", "0.9", "--review", "queue")[1])
        with closing(sqlite3.connect(self.folder / "queue")) as queue:
            queue.execute("PRAGMA user_version = 3")
        self.assertIn("version 3", self.refusal("review", "--review", "queue"))


class Tables(ProgramTest):
    def test_many_codes_get_their_likeliest_and_their_evidence_in_few_columns(self) -> None:
        words = ["".join("bcdfghjklmnpq"[i // 13**place % 13] + "a" for place in range(2)) for i in range(150)]
        write_table(self.folder / "notes.csv", [
            {"patient_id": f"p{i}", "note_id": str(i), "text": f"Has {words[i % 150]}.\n\nAlso {words[(i + 7) % 150]}.",
             "labels": f"{words[i % 150]}; {words[(i + 7) % 150]}"} for i in range(600)])
        self.succeed("init", "--effort", "quick", "--notes", "notes.csv", "--internal")
        self.succeed("train", "study.toml")
        row = json.loads(self.succeed("classify", "notes.csv", "--run", "study", "--format=json"))[0]
        self.assertEqual(list(row), ["patient", "note", "label", "confidence", "likeliest", "likeliest_p",
                                     "evidence", "hippocrypt_origin"])
        self.assertCountEqual(row["likeliest"][:2], row["label"])
        self.assertIn({"value": "baba", "text": "Has baba.", "note": "0", "begin": 0, "end": 9}, row["evidence"])
        self.succeed("classify", "notes.csv", "--run", "study", "--format=omop", "-o", "rows.csv")
        rows = read_table(self.folder / "rows.csv")
        self.assertIn(("Also kaba.", "11"), [(one["snippet"], one["offset"]) for one in rows[:2]])

    def test_a_stored_queue_opens(self) -> None:
        for name in ("review_queue_1", "review_queue_2"):
            with closing(sqlite3.connect(self.folder / name)) as queue:
                queue.executescript((SOURCE / f"tests/terminal/{name}.sql").read_text(encoding="utf-8"))
            self.assertIn("reviewed, and 1 are waiting", self.succeed("review", "--review", name, "-o", "a.csv"))
            self.assertEqual([row["p_stage"] for row in read_table(self.folder / "a.csv")], ["late"])


if __name__ == "__main__":
    unittest.main()
