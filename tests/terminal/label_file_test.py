"""Labels come from a column with a usual name, or from a second table."""

import gzip
import json
import unittest
import zipfile

from program import ProgramTest

NOTES = "patient_id,note_id,label,text\nP1,a,old,One.\nP1,b,old,Two.\nP2,a,old,Three.\nP3,a,old,Four.\n"


class LabelTest(ProgramTest):
    def write(self, name: str, text: str) -> None:
        (self.folder / name).parent.mkdir(exist_ok=True)
        (self.folder / name).write_text(text, newline="")

    def labels(self, notes: str, *flags: str) -> list[list[str]]:
        self.summary = self.succeed("notes", "convert", notes, "-o", "out.jsonl", *flags)
        return [json.loads(line).get("labels", []) for line in (self.folder / "out.jsonl").read_text().splitlines()]


class LabelFileTest(LabelTest):
    def setUp(self) -> None:
        super().setUp()
        self.write("notes.csv", NOTES)

    def test_rows_of_patients_replace_the_labels_in_every_format(self) -> None:
        table = "MRN;stage\r\nP1;T1\r\n P2 ;T2\r\nP1;N0\r\nP9;T4\r\n"
        rows = [{"mrn": "P1", "stage": ["T1", "N0"]}, {"mrn": "P2", "stage": "T2"}, {"mrn": "P9", "stage": None}]
        self.write("a.csv", table)
        self.write("a.json", json.dumps(rows, indent=1))
        self.write("a.jsonl", "\n".join(map(json.dumps, rows)))
        (self.folder / "a.csv.gz").write_bytes(gzip.compress(table.encode("utf-16")))
        with zipfile.ZipFile(self.folder / "a.zip", "w") as archive:
            archive.writestr("a.csv", table)
        for name in ("a.csv", "a.json", "a.jsonl", "a.csv.gz", "a.zip"):
            with self.subTest(name):
                self.assertEqual(self.labels("notes.csv", "--label-file", name),
                                 [["T1", "N0"], ["T1", "N0"], ["T2"], []])
                for words in ("labels from stage", "has no row for them: 1", "label file without a note: 1",
                              "for the task classification: 3"):
                    self.assertIn(words, self.summary)

    def test_rows_of_notes(self) -> None:
        self.write("a.csv", "note_id,patient_id,y\nb,P1,1\na,P2,0\n")
        self.assertEqual(self.labels("notes.csv", "--label-file", "a.csv"), [[], ["1"], ["0"], []])
        self.write("plain.csv", "id,text\n7,One.\n8,Two.\n")
        self.write("a.csv", "id,y\n8.0,a; b; c\n")
        self.assertEqual(self.labels("plain.csv", "--label-file", "a.csv"), [[], ["a", "b", "c"]])
        self.write("texts/r1.txt", "One.")
        self.write("texts/r2.txt", "Two.")
        self.write("a.csv", "filename,y\nr2.txt,b\nr1,a\n")
        self.assertEqual(self.labels("texts", "--label-file", "a.csv"), [["a"], ["b"]])

    def test_the_pattern_applies_only_to_a_column_with_the_name_of_the_notes(self) -> None:
        self.write("long.csv", "patient_file,text\nx123.1,One.\nx23.1,Two.\n")
        flags = ("--patient", "patient_file", "--patient-pattern", "^.([0-9]+)", "--label-file", "a.csv")
        for table in ("patient_id,y\n123,a\n", "patient_file,y\nx123.1,a\n"):
            self.write("a.csv", table)
            self.assertEqual(self.labels("long.csv", *flags), [["a"], []])

    def test_fields_and_cases_survive_masking_without_their_ids(self) -> None:
        self.write("notes.csv", "mrn,accession,text\n1,S24-4711,One.\n1,S24-4711,Two.\n2,S24-4712,Three.\n")
        self.write("a.csv", "accession,site,grade\nS24-4711,C18,\nS24-9,C50,G1\n")
        flags = ("notes.csv", "--label-file", "a.csv", "--label", "site", "--label", "grade")
        self.assertIn("first lines of the rows of the label file without a note: 3",
                      self.succeed("notes", "check", *flags))
        self.succeed("deidentify", *flags, "-o", "out.jsonl")
        self.assertNotIn("4711", (self.folder / "out.jsonl").read_text())
        cases = json.loads(self.succeed("notes", "check", "out.jsonl", "--json"))["cases"]
        self.assertEqual((cases["case"], cases["cases"], cases["uncoded"]), ("accession", 2, 1))
        self.assertEqual([(one["name"], one["blank"]) for one in cases["fields"]], [("site", 1), ("grade", 2)])

    def test_nothing_is_guessed(self) -> None:
        for table, flags, words in (
                ("patient_id,y\n1,a\n", (), "none of its 1 rows"), ("patient_id,y\n", (), "no labels"),
                ("patient_id,site,stage\nP1,a,b\n", (), "columns site, stage; name one with --label"),
                ("patient_id,y\nP1,a\n", ("--label", "z"), "there is no column z"),
                ("who,y\nP1,a\n", (), "no column names the patient"), ("id,y\nP1,a\n", (), "unclear what"),
                ('{"mrn":"P1","site":"x","label":"a"}\n{"mrn":"P2","site":"x"}', (), "name one with --label")):
            self.write("a.csv", table)
            error = self.refusal("notes", "check", "notes.csv", "--label-file", "a.csv", *flags)
            self.assertRegex(error, f"a.csv.*{words}")
            self.assertNotIn("P1", error)
        self.assertIn("is an input",
                      self.refusal("notes", "convert", "notes.csv", "--label-file", "a.csv", "-o", "a.csv"))


class LabelColumnTest(LabelTest):
    def test_usual_names(self) -> None:
        for name in ("label", "Labels", "class", "CATEGORY", "condition_label", "GoldLabel"):
            self.write("a.csv", f'{name},medical_abstract\n3,"One; two; three; four."\n')
            self.write("a.jsonl", json.dumps({name: 3, "medical_abstract": "One."}))
            for notes in ("a.csv", "a.jsonl"):
                self.assertEqual(self.labels(notes), [["3"]], name)
                self.assertIn(f"text from medical_abstract, labels from {name}\n", self.summary)
                self.assertNotIn("ignored", self.summary)

    def test_a_usual_name_changes_nothing_else(self) -> None:
        for notes, labels in (
                ("category,label,abstract,text\nx,a,No.,One.\n", [["a"]]), ("t_label,n_label,text\n1,2,One.\n", [[]]),
                ('{"prompt":"One.","completion":"a","category":"qa"}', [[]]),
                ('{"text":"One.","ner_label":[[0,3,"X"]]}', [[]]),
                ('{"text":"One.","spans":[[0,3,"X"]]}\n{"text":"Two.","category":"x"}', [[]])):
            self.write("notes", notes)
            self.assertEqual(self.labels("notes"), labels, notes)
            self.assertIn('"One.', (self.folder / "out.jsonl").read_text())

    def test_a_guessed_column_stays_out_of_deidentified_notes(self) -> None:
        self.write("a.csv", "mrn,specimen_label,text\n1,Miller,Benign.\n")
        self.assertNotIn("Miller", self.succeed("deidentify", "a.csv"))

    def test_several_labels_in_a_cell(self) -> None:
        cells = {cell: ["a", "b"] for cell in ("a;b", "a | b", "a,b", '["a","b"]', "['a', 'b']", "[a, b]",
                                               "{a,b}", "{'a', 'b'}", "('a', 'b')", 'c("a", "b")')}
        cells |= {"Carcinoma, NOS": ["Carcinoma, NOS"], "a, b; c": ["a, b", "c"], '["a, b"]': ["a, b"], "NULL": [],
                  "x (a, b)": ["x (a, b)"], "Crohn's, UC": ["Crohn's", "UC"], "1,3": ["1", "3"], "(+)": ["(+)"]}
        self.write("a.csv", "mrn,label,text\n" + "".join(
            '{},"{}",One.\n'.format(i, cell.replace('"', '""')) for i, cell in enumerate(cells)))
        self.assertEqual(dict(zip(cells, self.labels("a.csv"), strict=True)), cells)


if __name__ == "__main__":
    unittest.main()
