"""Assertions and codes reach every output alike."""

import contextlib
import csv
import importlib
import json
import os
import pickle
import shutil
import subprocess
import sys
import time
import unittest
import warnings
from http.client import HTTPConnection
from pathlib import Path
from types import ModuleType
from typing import IO, Any
from unittest import mock
from urllib.parse import urlsplit

from program import PROGRAM, SOURCE, ProgramTest
from served import TOKEN_FLAG, token_header

CASES = [("She has fever.", "finding", "fever"), ("No fever.", "absent_finding", "fever"),
         ("She has cough.", "finding", "cough"), ("No cough.", "absent_finding", "cough"),
         ("She has pain.", "finding", "pain")]
CONCEPTS = ("concept_id,concept_name,domain_id,vocabulary_id,concept_class_id,standard_concept,concept_code,"
            "valid_start_date,valid_end_date,invalid_reason\n"
            "11,Fever,Condition,Own,Finding,S,F,19700101,20991231,\n"
            "12,Cough,Condition,Own,Finding,,=C,19700101,20991231,\n"
            "14,Fever,Condition,Other,Finding,,G,19700101,20991231,\n"
            "13,Pain,Drug,Own,Brand,S,P,19700101,20991231,\n").replace(",", "\t")
CONFIG = """run.seed = 1
model.path = "encoder"
task = {type = "extraction", kinds = ["finding"], tagging = "words"}
training = {effort = "quick"}
privacy = {noise_multiplier = 0, budget = inf, patients = 40, ledger = "run"}
encryption.oracle = "plain-fp32"
hospital = [{name = "a", notes = "notes.jsonl"}]
"""
DETAILS = ("--run=finder", "--threads=1", "--assertion=judge", "--codes=athena", "--code-limit=finding=Condition")
WITH_COLUMN = PROGRAM.parents[1] / "tests/terminal/hippocrypt-added-column"
NOTES = [{"patient_id": str(i), "note_id": str(i), "text": case[0]} for i, case in enumerate(CASES)]


class MentionDetailsTest(ProgramTest):
    def write(self, name: str, records: list[dict[str, Any]]) -> None:
        (self.folder / name).write_text("".join(json.dumps(record) + "\n" for record in records))

    def read(self, name: str) -> list[dict[str, Any]]:
        return [json.loads(line) for line in (self.folder / name).read_text().splitlines()]

    def extract(self, *flags: str) -> list[dict[str, Any]]:
        self.succeed("extract", "plain.jsonl", "-o", "rows.jsonl", *flags)
        return self.read("rows.jsonl")

    def test_every_output(self) -> None:
        """The checks share two runs: one that only finds mentions, and one that has learned negation."""
        self.environment["OMP_NUM_THREADS"] = "1"
        shutil.copytree(SOURCE / "data/encoder", self.folder / "encoder")
        (self.folder / "run.toml").write_text(CONFIG)
        (self.folder / "athena").mkdir()
        (self.folder / "athena/CONCEPT.csv").write_text(CONCEPTS)
        self.write("plain.jsonl", NOTES)
        for name, taught in (("finder", []), ("judge", ["absent"])):
            self.write("notes.jsonl", [{"patient_id": str(i), "prompt": text + "\nFacts:",
                                        "completion": json.dumps({kind if taught else "finding": [value]})}
                                       for i, (text, kind, value) in enumerate(CASES * 6)])
            self.succeed("train", "run.toml", f"--set=run.name={name}", f"--set=task.assertions={taught}")
        self.rows = self.extract(*DETAILS)
        for check in (self.check_table, self.check_replaced_base, self.check_suggestions, self.check_service,
                      self.check_console, self.check_added_column, self.check_counts, self.check_nightly_job,
                      self.check_python):
            with self.subTest(check.__name__):
                check()

    def check_table(self) -> None:
        self.assertEqual([(row["assertion"], row["code"]) for row in self.rows],
                         [("present", "F"), ("absent", "F"), ("present", "=C"), ("absent", "=C"), ("present", None)])
        self.assertIn(",'=C,", self.succeed("extract", "plain.jsonl", *DETAILS))
        plain = self.extract("--run=finder", "--codes=athena", "--code-limit=none")
        self.assertEqual({(row["assertion"], row["code"]) for row in plain}, {("unknown", None)})
        for flag, cause in (("--code-limit=drug=Drug", "choose among finding"), ("--assertion=finder", "no head"),
                            ("--output=athena/CONCEPT.csv", "overwritten")):
            self.assertIn(cause, self.refusal("extract", "plain.jsonl", "--run=finder", "--codes=athena", flag))

    def check_replaced_base(self) -> None:
        """--model lets the first model use another base model, but not the second."""
        shutil.copy(SOURCE / "data/model/tokenizer.json", self.folder / "encoder")
        self.assertRegex(self.refusal("extract", "plain.jsonl", *DETAILS, "--model=encoder"), "judge.*; restore")
        shutil.copy(SOURCE / "data/encoder/tokenizer.json", self.folder / "encoder")

    def check_suggestions(self) -> None:
        self.succeed("extract", "plain.jsonl", *DETAILS, "--format=brat", "-o", "brat")
        for file in self.folder.glob("brat/*/*.ann"):
            file.write_text(file.read_text().partition("\n")[2])  # The annotator deletes the mark.
        tasks = json.loads(self.succeed("extract", "plain.jsonl", *DETAILS, "--format=label-studio"))
        (self.folder / "export.json").write_text(json.dumps(
            [{"data": one["data"], "annotations": [{"result": one["predictions"][0]["result"]}]} for one in tasks]))
        for export in ("brat", "export.json"):
            self.succeed("notes", "convert", export, "-o", export + ".jsonl")
            self.assertEqual([json.loads(note["completion"]) for note in self.read(export + ".jsonl")],
                             [{kind: [value]} for _, kind, value in CASES])

    def check_service(self) -> None:
        service = self.start("serve", TOKEN_FLAG, "--port=0", *DETAILS)
        assert service.stdout is not None
        link = HTTPConnection("127.0.0.1", int(service.stdout.readline().rpartition(":")[2]))
        self.addCleanup(link.close)

        def ask(path: str, **body: object) -> dict[str, Any]:
            link.request("POST" if body else "GET", path, json.dumps(body) if body else None,
                         token_header(self.folder))
            return dict(json.load(link.getresponse()))

        self.assertEqual(ask("/v1/extract", notes=NOTES)["rows"], self.rows)
        row = ask("/openapi.json")["components"]["schemas"]["Row"]
        self.assertEqual(row["required"], list(self.rows[0]))
        self.assertIn("absent_finding", row["properties"]["kind"]["enum"])
        xml = '<View><Labels name="l" toName="t"><Label value="finding"/></Labels><Text name="t" value="$text"/></View>'
        for interface, types in ((None, ["labels", "choices"]), (xml, [])):
            negated = ask("/predict", tasks=[{"data": NOTES[1]}], label_config=interface)["results"][0]["result"]
            self.assertEqual([one["type"] for one in negated], types)

    def check_console(self) -> None:
        console = self.start("console", "--port=0")
        assert console.stdout is not None
        address = urlsplit(console.stdout.readline().removeprefix("console: ").strip())

        def ask(path: str, **body: object) -> dict[str, Any]:
            with contextlib.closing(HTTPConnection(address.netloc)) as link:
                link.request("POST" if body else "GET", path, json.dumps(body) if body else None,
                             {"Authorization": "Bearer " + address.query.removeprefix("token=")})
                return dict(json.load(link.getresponse()))

        self.assertEqual({one["run"]: one["has_assertions"] for one in ask("/api/models")["adapters"]},
                         {"finder": False, "judge": True})
        details = {"assertion": "judge", "codes": "athena"}
        answer = ask("/api/runs/finder/answer", text="No fever.", **details)
        row = dict(zip(answer["columns"], answer["rows"][0], strict=True))
        self.assertEqual((row["assertion"], row["code"]), ("absent", "F"))
        self.assertIn("no head", ask("/api/runs/judge/answer", text="No fever.", assertion="finder")["error"])
        job = "/api/jobs/" + ask("/api/jobs", work="table", run="finder", notes={"path": "plain.jsonl"},
                                 **details)["job"]
        while ask(job)["status"] == "running":
            time.sleep(0.05)
        page = ask(job + "/rows")
        rows = [dict(zip(page["columns"], cells, strict=True)) for cells in page["rows"]]
        self.assertEqual([(row["assertion"], row["code"]) for row in rows[:2]], [("present", "F"), ("absent", "F")])

    def check_added_column(self) -> None:
        """A column that a program appends to the one list reaches CSV, the service, Python and the C++ API."""
        def start(*arguments: str) -> IO[str]:
            process = self.enterContext(subprocess.Popen([WITH_COLUMN, *arguments], cwd=self.folder, text=True,
                                                         env=self.environment, stdout=subprocess.PIPE))
            self.addCleanup(process.kill)
            assert process.stdout is not None
            return process.stdout

        expected = [text[:text.index(value)] for text, _, value in CASES]
        self.assertEqual([row["before"] for row in csv.DictReader(start("extract", "plain.jsonl", *DETAILS))], expected)
        port = int(start("serve", TOKEN_FLAG, "--port=0", *DETAILS).readline().rpartition(":")[2])
        with contextlib.closing(HTTPConnection("127.0.0.1", port)) as link:
            link.request("POST", "/v1/extract", json.dumps({"notes": NOTES}), token_header(self.folder))
            self.assertEqual([row["before"] for row in json.load(link.getresponse())["rows"]], expected)
            link.request("GET", "/openapi.json", headers=token_header(self.folder))
            self.assertIn("before", json.load(link.getresponse())["components"]["schemas"]["Row"]["required"])
        with self.python_module(WITH_COLUMN).Model("finder", runs=self.folder / "runs") as model:
            self.assertEqual([row["before"] for row in model.extract([note["text"] for note in NOTES])], expected)
        mention = json.load(start("api", "finder", "judge", "athena", "No fever."))
        self.assertEqual(mention["columns"]["before"], "No ")
        self.assertEqual((mention["first_members"], mention["assertion"], mention["code"]),
                         (["absent_finding", "fever", 3, 8, True], "absent", "F"))

    def check_counts(self) -> None:
        count = ["simulate", "run.toml", "--json", "--from-adapter=finder", "--set=evaluation.count_epsilon=5000",
                 "--set=evaluation.count=predictions", "--set=evaluation.codes=['F', 'F or P']", "--allow-not-private"]
        self.assertIn("set evaluation.terminology", self.refusal(*count))
        count.append("--set=evaluation.terminology=athena")
        for setting, cause in (("codes=['F or X']", "has no code 'X'"), ("codes=['G']", "'F' instead of 'G'"),
                               ("code_limits=['Drug']", "excludes the code 'F'"), ("codes=['P']", "excludes the code")):
            self.assertIn(cause, self.refusal(*count, f"--set=evaluation.{setting}"))
        count.append("--set=evaluation.code_limits=['Condition', 'Drug']")
        for flags, patients in (((), [12, 18]), (("--set=evaluation.assertion=judge",), [6, 12])):
            result = json.loads(self.succeed(*count, *flags))
            self.assertEqual([one["value"] for one in result["evaluation"]["count"]["entries"]], patients)
            self.assertEqual("are negated" in json.dumps(result["notices"]), not flags)
            statement = json.loads((self.folder / result["adapter"] / "privacy_statement.json").read_text())
            self.assertEqual({one["run"] for one in statement["runs"]}, {"finder", "judge"} if flags else {"finder"})

    def check_nightly_job(self) -> None:
        def night(*flags: str) -> list[tuple[object, ...]]:
            (self.folder / "rows.jsonl").unlink(missing_ok=True)
            return [(row["term_exists"], row["note_nlp_concept_id"], row["note_nlp_source_concept_id"])
                    for row in self.extract("--format=omop", "--state=job", *flags)]

        self.assertEqual(night("--run=finder"), [(None, None, None)] * 5)
        self.assertEqual(night(*DETAILS), [("Y", 11, 11), ("N", 11, 11), ("Y", 0, 12), ("N", 0, 12), ("Y", 0, 0)])
        self.assertEqual(night(*DETAILS), [])
        (self.folder / "athena/CONCEPT.csv").write_text(CONCEPTS.replace("Drug", "Condition"))
        self.assertEqual(night(*DETAILS)[-1], ("Y", 13, 13))

    def python_module(self, program: Path) -> ModuleType:
        self.enterContext(mock.patch.dict(os.environ, self.environment, HIPPOCRYPT_PROGRAM=str(program)))
        self.enterContext(mock.patch.object(sys, "path", [str(SOURCE / "python"), *sys.path]))
        self.enterContext(warnings.catch_warnings(action="ignore"))  # The runs have no noise.
        return importlib.import_module("hippocrypt")

    def check_python(self) -> None:
        module = self.python_module(PROGRAM)
        with module.Model("finder", runs=self.folder / "runs", assertion="judge", codes=self.folder / "athena") as own:
            sent = pickle.dumps(own)
        shutil.rmtree(self.folder / "runs")
        with pickle.loads(sent) as copy:
            self.assertEqual([(row["assertion"], row["code"]) for row in copy.extract("No fever.")], [("absent", "F")])
        (self.folder / "athena/CONCEPT.csv").write_text(CONCEPTS.replace("Fever", "Pyrexia"))
        self.assertRaisesRegex(module.HippocryptError, "terminology", copy.extract, "No fever.")


if __name__ == "__main__":
    unittest.main()
