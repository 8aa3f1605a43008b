#!/usr/bin/env python3
"""A list of terms extracts without a model, teaches a head, and never gives a score by itself."""

import csv
import gzip
import http.client
import itertools
import json
import shutil
import subprocess
import sys
import tomllib
import unittest
from typing import Any

from program import PROGRAM, SOURCE, ProgramTest

NOTE = "Medication:\nAspirin for all, and beta blockers.\n\nHistory:\nShe has cystic fibrosis (CF). CF is stable."
LISTED, UNLISTED = ("aspirin", "warfarin", "insulin", "metformin"), "atorvastatin"
INIT = ("init", "--model", SOURCE / "data/encoder", "--patients=200", "--output=run.toml", "--epsilon=8")


class TermsTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.write("notes.csv", f'patient_id,text\n1,"{NOTE}"\n2,CF is not defined here.\n')
        self.write("drugs.txt", "aspirin\nbeta-blocker\nall\n")
        self.write("diseases.csv", 'code,term\nE84,"Cystic fibrosis, unspecified"\n')

    def write(self, name: str, text: str, encoding: str = "utf-8") -> None:
        (self.folder / name).write_text(text, encoding, newline="")

    def rows(self, *flags: str, columns: str = "kind value", notes: str = "notes.csv") -> list[tuple[Any, ...]]:
        lines = self.succeed("extract", notes, "--format=jsonl", *flags).splitlines()
        return [tuple(row[name] for name in columns.split()) for row in map(json.loads, lines)]

    def test_rows_have_codes_sections_and_links_without_a_model(self) -> None:
        lists = ("--terms=drug=drugs.txt", "--terms=disease=diseases.csv")
        self.assertEqual(self.rows(*lists, "--skip-term=all", columns="note value code section found_by"),
                         [("1", "Aspirin", None, "Medication", "list"),
                          ("1", "beta blockers", None, "Medication", "list"),
                          ("1", "cystic fibrosis", "E84", "History", "list"),
                          *[("1", "CF", "E84", "History", "list")] * 2])
        self.write("dose.txt", "75 mg\n")
        self.write("short.csv", "patient_id,text\n1,Takes aspirin 75 mg.\n")
        self.assertEqual(self.rows("--terms=drug=drugs.txt", "--terms=dose.txt", "--link=dosage=dose:drug",
                                   columns="value link_dosage", notes="short.csv")[0], ("aspirin", "75 mg"))
        _, summary = self.start("extract", "notes.csv", *lists, "-o", "facts.csv").communicate()
        self.assertRegex(summary, r"(?s)Cystic fibrosis +disease +3\n.*all +drug +1\n.*--skip-term")
        (task, _) = json.loads(self.succeed("extract", "notes.csv", *lists, "--format=label-studio"))
        self.assertEqual(len(task["predictions"][0]["result"]), 6)
        self.assertIn("no list has the term 'al'", self.refusal("extract", "notes.csv", *lists, "--skip-term=al"))
        self.assertIn("would be overwritten", self.refusal("extract", "notes.csv", *lists, "-o", "drugs.txt"))
        self.assertIn("only 'drug' or 'disease'", self.refusal("extract", "notes.csv", *lists, "--kind=dose"))

    def test_a_list_is_read_as_people_save_it(self) -> None:
        expected = [("drug", "Aspirin"), ("drug", "beta blockers")]
        for text, encoding in (("Aspirin\r\n\r\n beta blocker \r\n", "utf-16"),
                               ("Term\naspirin\nbeta blocker", "utf-8-sig"),
                               ('"Anemia, aplastic"\naspirin\nbeta blocker\n', "utf-8"),
                               ("Disease, chronic\nname\naspirin\nbeta blocker\n", "utf-8"),
                               ("name;synonyms\nASA;aspirin|beta blocker\n", "cp1252")):
            self.write("drug.csv", text, encoding)
            self.assertEqual(self.rows("--terms=drug.csv"), expected, text)
        self.write("names.txt", "Sjögren syndrome\naspirin\n", "cp1252")
        self.assertIn("names.txt:1: the text is not UTF-8", self.refusal("extract", "notes.csv", "--terms=names.txt"))
        self.assertEqual(self.rows("--terms=drug=names.txt", "--encoding=cp1252"), expected[:1])
        self.write("names.txt", "Sjögren syndrome\n糖尿病\n", "utf-16")
        self.write("other.csv", "patient_id,text\n1,SJOGREN\u2019S\u00a0SYNDROME 有糖尿病史\n")
        self.assertEqual(self.rows("--terms=names.txt", columns="begin end", notes="other.csv"), [(0, 18), (20, 23)])
        (self.folder / "list.tsv.gz").write_bytes(gzip.compress(b"Kind\tTerm\nDrug\taspirin\nclass\tbeta blocker\n"))
        self.assertEqual(self.rows("--terms=list.tsv.gz"), [expected[0], ("class", "beta blockers")])
        self.assertEqual(self.rows("--terms=drug.csv", "--kind=medicine")[0], ("medicine", "Aspirin"))
        self.write("CONCEPT.csv", "concept_id\tconcept_name\tdomain_id\tconcept_code\n1\taspirin\tDrug\t1191\n"
                                  "2\tstable\tMeas Value\tLA1\n3\tcystic fibrosis\tCondition\t190905008\n")
        self.assertEqual(self.rows("--terms=CONCEPT.csv", columns="kind concept_id"),
                         [("drug", 1), *[("condition", 3)] * 3])
        self.assertEqual(self.rows("--terms=medication=CONCEPT.csv"), [("medication", "Aspirin")])
        for text, cause in (("aspirin,drug\n", "'term' and 'kind'"), ("\n", "no row with a term"),
                            ("term,kind\naspirin,absent_drug\n", "cannot be a kind")):
            self.write("bad.csv", text)
            self.assertIn(cause, self.refusal("extract", "notes.csv", "--terms=bad.csv"))

    def test_python_and_serve_take_a_list(self) -> None:
        code = ("import hippocrypt, os, pickle; terms = {'drug': 'drugs.txt'}\n"
                "print(hippocrypt.extract(['On aspirin.'], terms=terms)[0]['value'])\n"
                "model = pickle.dumps(hippocrypt.Model(terms='drugs.txt', skip_term='all')); os.chdir('/')\n"
                "print([row['kind'] for row in pickle.loads(model).extract('All on aspirin.')])")
        environment = self.environment | {"PYTHONPATH": str(SOURCE / "python"), "HIPPOCRYPT_PROGRAM": str(PROGRAM)}
        said = subprocess.check_output([sys.executable, "-c", code], cwd=self.folder, env=environment, text=True)
        self.assertEqual(said, "aspirin\n['drugs']\n")
        service = self.start("serve", "--port=0", "--terms=disease=diseases.csv")
        assert service.stdout is not None
        link = http.client.HTTPConnection("127.0.0.1", int(service.stdout.readline().rpartition(":")[2]))
        self.addCleanup(link.close)
        link.request("POST", "/v1/extract", json.dumps({"text": NOTE}))
        self.assertEqual(link.getresponse().read().count(b'"E84"'), 3)

    def test_a_record_of_version_4_has_the_list(self) -> None:
        file = shutil.copytree(SOURCE / "tests/terminal/adapter_2", self.folder / "head") / "adapter_record.json"
        sample = file.read_text().replace('"version": 2', '"version": 4')
        file.write_text(sample.replace('"labels": []', '"terms": ["drug=beta blocker"], "labels": []'))
        model = (*map(str, INIT[1:3]), "--adapter=head", "--threshold=1")
        self.assertEqual(self.rows(*model, columns="value found_by"), [("beta blockers", "list")])
        self.assertEqual(self.rows(*model, "--terms=drug=drugs.txt", "--skip-term=beta blocker"),
                         [("drug", "Aspirin"), ("drug", "all")])
        file.write_text(sample.replace('"labels": []', '"terms": ["dose=5 mg"], "labels": []'))
        self.assertIn("damaged", self.refusal("extract", "notes.csv", *model))

    def write_training_notes(self, annotated: int) -> None:
        forms = ("She takes {} daily.", "We started {} today.", "He stopped {} last week.", "The dose of {} rose.")
        notes: list[dict[str, object]] = []
        for i, (form, drug) in enumerate(list(itertools.product(forms, LISTED)) * 12):
            notes.append({"patient_id": str(i), "split": "train" if i % 9 else "heldout", "text": form.format(drug)})
            if i < annotated:
                span = {"start": form.index("{"), "end": form.index("{") + len(UNLISTED), "kind": "drug"}
                notes[-1] |= {"text": form.format(UNLISTED), "spans": [span]}
        self.write("train.jsonl", "".join(json.dumps(note) + "\n" for note in notes))
        self.write("drugs.txt", "\n".join(LISTED))
        self.seed_entropy()

    def verdict(self) -> dict[str, Any]:
        verdict: dict[str, Any] = json.loads(next(self.folder.rglob("verdict.json")).read_text())
        return verdict

    def test_a_run_on_matches_has_no_score_and_keeps_its_list(self) -> None:
        self.write_training_notes(annotated=0)
        init = (*INIT, "--notes=train.jsonl", "--hospital=north")
        self.assertIn("--terms FILE", self.refusal(*init))
        self.assertIn("no term of the list", self.refusal(*init, "--terms=diseases.csv"))
        said = self.succeed(*init, "--terms=drug=drugs.txt", "--skip-term=insulin", "--rounds=4", "--assertions=absent")
        self.assertRegex(said, r"(?s)192 of the 192 notes.*and the terms will be shared.*aspirin +drug +48")
        self.assertEqual(tomllib.loads((self.folder / "run.toml").read_text())["task"]["terms"],
                         ["drug=aspirin", "drug=metformin", "drug=warfarin"])
        self.assertNotRegex(self.succeed("train", "run.toml"), "F1|helped")
        self.assertIn("a score needs annotated notes", self.verdict()["sentence"])
        self.assertIn("annotations", self.refusal("eval", "extraction", "--run=run"))
        self.assertEqual(self.rows("--terms=drugs.txt", "--assertion=run", columns="assertion"), [("present",)])
        self.succeed("train", "--internal", "run", "--set=run.rounds=2")
        self.assertEqual([file.name for file in self.folder.glob("runs/run/internal/*")], ["run-own.toml"])
        (self.folder / "drugs.txt").unlink()
        self.assertEqual(self.rows("--run=run", "--threshold=1", columns="value found_by"), [("Aspirin", "list")])

    def test_a_study_agrees_on_the_list_and_asks_for_no_score(self) -> None:
        self.write_training_notes(annotated=0)
        self.succeed("study", "create", "heart", "--aggregator=localhost:8443", "--hospital", "a", "b", "c", *INIT[1:4],
                     "--epsilon=8", "--terms=drug=drugs.txt")
        said = self.succeed("study", "accept", "heart.invitation", "--name=a", "--notes=train.jsonl", "--yes",
                            *INIT[1:3], "--folder=a")
        self.assertRegex(said, r"extract drug, starting\s+from\s+the\s+4\s+terms")
        settings = tomllib.loads((self.folder / "a/federation.toml").read_text())
        self.assertEqual(settings["task"]["terms"], sorted(f"drug={drug}" for drug in LISTED))
        self.assertNotIn("evaluation", settings)

    def test_annotated_notes_teach_new_terms_and_give_a_score(self) -> None:
        self.write_training_notes(annotated=64)
        init = (*INIT, "--notes=train.jsonl", "--hospital=north")
        self.assertIn("--terms drug=FILE", self.refusal(*init, "--terms=drugs.txt"))
        self.assertIn("128 of the 192 notes", self.succeed(*init, "--terms=drug=drugs.txt"))
        self.succeed("train", "run.toml")
        self.assertRegex(self.verdict()["sentence"], r"rose from 0.0 % \(list alone\) to .* on 8 held-out notes")
        alone = self.succeed("eval", "extraction", "--terms=drug=drugs.txt", "--data=train.jsonl", "--json")
        self.assertEqual(json.loads(alone)["models"][0]["model"], "list alone")
        self.succeed("extract", "train.jsonl", "--run=run", "--format=new-terms", "-o", "new.csv")
        self.assertEqual((self.folder / "new.csv").stat().st_mode & 0o77, 0)
        first = next(csv.DictReader((self.folder / "new.csv").read_text().splitlines()))
        self.assertEqual([first[name] for name in ("term", "kind", "patients")], [UNLISTED, "drug", "64"])
        for flags, finder in (((), "model"), (("--terms=new.csv",), "list")):
            self.assertEqual(self.rows("--run=run", *flags, columns="value found_by", notes="train.jsonl")[0],
                             (UNLISTED, finder))
        (self.folder / "run.toml").unlink()
        self.assertIn("drawn from notes", self.refusal(*init, "--terms=new.csv"))


if __name__ == "__main__":
    unittest.main()
