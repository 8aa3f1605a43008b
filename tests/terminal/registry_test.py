"""Learns several fields for the stays of patients from two tables, and uses the model in every way."""

import csv
import io
import json
import random
import shutil
import subprocess
import sys
import unittest
from typing import Any

from program import MODEL, PROGRAM, SOURCE, ProgramTest
from served import TOKEN_FLAG, token_opener

SITES = {"heart": "Chest pain with atrial fibrillation.", "Lung, upper lobe": "Cough and wheeze with asthma."}
GRADES = {"1": "Takes aspirin.", "2": "Fever and rash overnight."}
FIELDS = ("--label-file", "registry.csv", "--label", "site", "--label", "grade", "--label", "codes",
          "--not-recorded", "grade=")
INIT = ("init", "--notes", "notes.csv", "--patients", "100", "--effort", "quick", "--backend", "plain-int8")
ENCODER = ("--model", SOURCE / "data/encoder")
SAMPLE = SOURCE / "tests/terminal/adapter_fields"  # record 3, evaluation 3 and classification 2
PYTHON_USER = """
import json, sys, hippocrypt
texts, cases = json.load(sys.stdin)
with hippocrypt.Model("study") as model:
    print(json.dumps([model.predict(texts, case=cases), model.predict_proba(texts, case=cases)]))
"""


class Registry(ProgramTest):
    def setUp(self) -> None:
        """Gives each patient two stays, whose three notes lie apart and state one field each at most."""
        super().setUp()
        self.seed_entropy()
        draw = random.Random(1)
        self.notes: list[dict[str, str]] = []
        self.registry = []
        for stay in range(160):
            ids = {"patient_id": f"p{stay // 2}", "stay_id": f"s{stay}"}
            site, grade = draw.choice(list(SITES)), draw.choice(list(GRADES))
            self.registry.append({**ids, "site": site, "grade": grade if stay % 4 else "",
                                  "codes": f"A{grade}; {'I48' if site == 'heart' else 'J45'}"})
            split = "heldout" if stay < 40 else "train"
            self.notes += [{**ids, "note_id": f"n{stay}-{i}", "split": split, "text": text}
                           for i, text in enumerate([SITES[site], GRADES[grade], "Slept well."])]
        draw.shuffle(self.notes)
        self.write("notes.csv", self.notes)
        self.write("registry.csv", self.registry)

    def write(self, name: str, rows: list[dict[str, str]]) -> None:
        with (self.folder / name).open("w", newline="") as file:
            table = csv.DictWriter(file, list(rows[0]))
            table.writeheader()
            table.writerows(rows)

    def stored(self, name: str) -> dict[str, Any]:
        return dict(json.loads((self.folder / "runs/study" / name).read_text()))

    def test_every_front_end_answers_and_scores_the_same_cases(self) -> None:
        self.assertIn("rows without a note: 0", self.succeed(*INIT, *ENCODER, *FIELDS, "--internal"))
        self.succeed("train", "study.toml")
        self.check_scores()
        rows = [json.loads(line) for line in
                self.succeed("classify", "notes.csv", "--run", "study", "--format", "jsonl").splitlines()]
        by_case = {row["case"]: row for row in rows}
        self.assertEqual(len(rows), 160)
        for known in self.registry:  # A blank grade was not taught as a value, so it is answered from the notes.
            row = by_case[known["stay_id"]]
            self.assertEqual((row["site"], row["grade"], row["codes"]),
                             (known["site"], known["codes"][1], known["codes"].split("; ")))
        self.assertCountEqual(by_case["s7"]["note"].split("; "), ["n7-0", "n7-1", "n7-2"])
        self.assertEqual(self.succeed("classify", "notes.csv", "--run", "study", "--per", "note").count("\n"), 481)
        patients = self.succeed("classify", "notes.csv", "--run=study", "--per=patient", "--format=json")
        for patient in json.loads(patients):
            self.assertEqual(set(patient["codes"]),
                             {code for row in rows if row["patient"] == patient["patient"] for code in row["codes"]})
        some = [note for note in self.notes if note["patient_id"] == "p3"]
        self.check_service(some, by_case)
        self.check_python(some, by_case)

    def check_scores(self) -> None:
        verdict = self.stored("verdict.json")
        self.assertIn("on 40 held-out cases", verdict["sentence"])
        scores = json.loads(self.succeed("eval", "classification", "--run", "study", "--json"))
        self.assertEqual(scores["models"][-1]["mean_f1"]["value"], verdict["after"])
        self.succeed("classify", "notes.csv", "--run", "study", "-o", "answers.csv")
        of_table = json.loads(self.succeed("eval", "classification", "--predictions", "answers.csv", "--data",
                                           "notes.csv", *FIELDS, "--json"))
        for field, cases, measure in (("site", 40, "accuracy"), ("grade", 30, "accuracy"), ("codes", 40, "micro_f1")):
            for document in (scores, of_table):
                own = document["fields"][field]
                score = own["models"][-1][measure]
                self.assertEqual((own["cases"], score["value"]), (cases, verdict["fields"][field]["value"]))
                self.assertAlmostEqual(score["low"], 20 / (20 + 1.96**2))  # Wilson's bound for 20 patients
        self.succeed("report", "study", "-o", "report.html")
        self.assertIn("The field grade is known in 30 cases", (self.folder / "report.html").read_text())

    def check_service(self, notes: list[dict[str, str]], by_case: dict[str, Any]) -> None:
        service = self.start("serve", TOKEN_FLAG, "--port=0", "--run", "study")
        assert service.stdout is not None
        port = int(service.stdout.readline().rpartition(":")[2])
        body = {"notes": [{"patient_id": one["patient_id"], "case_id": one["stay_id"], "text": one["text"]}
                          for one in notes]}
        direct = token_opener(self.folder)
        with direct.open(f"http://127.0.0.1:{port}/v1/classify", json.dumps(body).encode()) as reply:
            rows = json.load(reply)["rows"]
        self.assertEqual([len(row["notes"]) for row in rows], [3, 3])
        for row in rows:
            for column in ("site", "codes", "p_grade=2"):
                self.assertEqual(row[column], by_case[row["case"]][column])

    def check_python(self, notes: list[dict[str, str]], by_case: dict[str, Any]) -> None:
        cases = [note["stay_id"] for note in notes]
        variables = {"PYTHONPATH": str(SOURCE / "python"), "HIPPOCRYPT_PROGRAM": str(PROGRAM)}
        printed = subprocess.check_output([sys.executable, "-BWignore", "-c", PYTHON_USER], cwd=self.folder, text=True,
                                          env=self.environment | variables,
                                          input=json.dumps([[note["text"] for note in notes], cases]))
        for case, answer, probabilities in zip(cases, *json.loads(printed), strict=True):
            self.assertEqual(answer, {field: by_case[case][field] for field in ("site", "grade", "codes")})
            self.assertEqual(probabilities["grade=2"], by_case[case]["p_grade=2"])

    def test_the_private_evaluation_counts_each_field_where_it_is_known(self) -> None:
        self.succeed(*INIT, *ENCODER, *FIELDS, "--practice", "--epsilon", "8", "--rounds", "2",
                     "--set", "evaluation.epsilon=1000", "--set", "evaluation.clip=5", "--set", "privacy.budget=2000")
        self.succeed("train", "study.toml")
        evaluation = self.stored("adapter/evaluation.json")
        self.assertEqual([field["name"] for field in evaluation["fields"]], ["site", "grade", "codes"])
        counts = evaluation["evaluations"][-1]["counts"]
        fields = json.loads(self.succeed("eval", "classification", "--run", "study", "--json"))["fields"]
        exact = [cell for name in ("site", "grade") for row in fields[name]["models"][-1]["confusion"] for cell in row]
        for noisy, count in zip(counts[:18], exact, strict=True):
            self.assertAlmostEqual(noisy, count, delta=1)
        self.assertIn("accuracy for grade", (self.folder / "runs/study/adapter/README.md").read_text())
        shutil.copy(SAMPLE / "evaluation.json", self.folder / "runs/study/adapter")
        shutil.copy(SAMPLE / "classification.json", self.folder / "runs/study")
        (self.folder / "runs/study/verdict.json").unlink()
        self.succeed("report", "study", "-o", "report.html")
        for words in ("No score is given for grade", "The field codes is known in 40 cases"):
            self.assertIn(words, (self.folder / "report.html").read_text())

    def test_thousands_of_codes_get_micro_f1_and_a_short_table(self) -> None:
        self.write("billing.csv", [{"stay_id": f"s{row // 20}", "icd_code": f"K{row % 1200}"} for row in range(3000)])
        process = self.start(*INIT, *ENCODER, "--label-file", "billing.csv", "--internal", "--rounds", "1")
        printed, warnings = process.communicate()
        self.assertLess(printed.count("\n"), 30)
        self.assertIn("--uncoded unknown", warnings)
        self.assertIn("micro F1", self.succeed("train", "study.toml"))
        table = self.succeed("eval", "classification", "--run", "study", "--no-base")
        self.assertIn("20 most frequent of 1200 labels", table)
        self.assertLess(table.count("\n"), 60)

    def test_precision_at_5_and_intervals_with_rare_labels(self) -> None:
        labels = [f"c{i}" for i in range(26)]
        self.write("truth.csv", [{"patient_id": str(p), "text": f"Report {p}.", "labels": f"c25; c{p % 25}"}
                                 for p in range(40)])
        self.write("table.csv", [{"patient": str(p)} | {f"p_{label}": "0.1" for label in labels} |
                                 {"p_c25": "0.9", f"p_c{p % 25}": "0.8" if p % 10 else "0"} for p in range(40)])
        (model,) = json.loads(self.succeed("eval", "classification", "--predictions", "table.csv", "--data",
                                           "truth.csv", "--json"))["models"]
        self.assertAlmostEqual(model["precision_at_5"]["value"], (40 + 36) / 200)
        for name in ("accuracy", "macro_f1", "micro_f1", "calibration_error"):
            self.assertLess(model[name]["low"], model[name]["value"], name)
            self.assertLess(model[name]["value"], model[name]["high"], name)

    def test_what_cannot_be_fields_is_refused_with_a_remedy(self) -> None:
        self.assertIn("needs an encoder", self.refusal(*INIT, "--model", MODEL, *FIELDS, "--internal"))
        self.assertIn("FIELD=VALUE", self.refusal(*INIT, *ENCODER, *FIELDS, "--internal", "--labels", "a,b"))
        self.assertIn("--label NAME=COLUMN", self.refusal(*INIT, *ENCODER, *FIELDS[:4], "--label", "case=grade",
                                                          "--internal"))

    def test_unlisted_values_are_counted_and_cases_never_join_privacy_units(self) -> None:
        self.succeed(*INIT, *ENCODER, *FIELDS, "--practice", "--epsilon=8", "--rounds=1", "--case=stay_id")
        self.write("registry.csv", self.registry + [row | {"site": "kidney"} for row in self.registry[:10]])
        self.assertIn("10 of 160 cases have a value of site", self.start("train", "study.toml").communicate()[1])
        scores = json.loads(self.succeed("eval", "classification", "--run", "study", "--json"))
        self.assertEqual(scores["fields"]["site"]["cases"], 30)
        self.succeed(*INIT, *ENCODER, *FIELDS, "--practice", "--epsilon=8", "--case=stay_id", "--patient=none",
                     "-o", "notes.toml")
        self.assertIn("share their labels", self.refusal("train", "notes.toml"))

    def test_a_stored_adapter_with_fields_gives_its_rows(self) -> None:
        shutil.copytree(SAMPLE, self.folder / "adapter")
        table = self.succeed("classify", "notes.csv", "--adapter", "adapter", *ENCODER)
        self.assertEqual({row["case"]: row["site"] for row in csv.DictReader(io.StringIO(table))},
                         {row["stay_id"]: row["site"] for row in self.registry})


if __name__ == "__main__":
    unittest.main()
