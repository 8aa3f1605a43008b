"""What must stay in the hospital is private and marked, and what may leave holds nothing of a patient."""

import json
import math
import os
import re
import shutil
import unittest

from front_end import UNSAMPLED, FrontEndTest

SECRET = "Miller4711"
PRACTICE = UNSAMPLED + '\nledger = "run"'


def lines(*notes: dict[str, object]) -> str:
    return "".join(json.dumps({"patient_id": SECRET, "note_id": SECRET} | note) + "\n" for note in notes)


class MarkedOutputTest(FrontEndTest):
    is_verbose = True

    def test_run_folders_and_internal_files_are_private(self) -> None:
        self.addCleanup(os.umask, os.umask(0))
        for name in "ab":
            self.write_notes(f"{name}.csv")
        self.write_config("alone.toml", {"a": "a.csv"}, PRACTICE)
        self.write_config("both.toml", {"a": "a.csv", "b": "b.csv"}, PRACTICE)
        for command, run in (("train", "alone"), ("simulate", "both")):
            self.finish(command, f"{run}.toml")
            self.succeed("report", run, "-o", f"{run}.html")
            for path in (f"runs/{run}", f"runs/{run}/run.json", f"runs/{run}/metrics.jsonl", f"{run}.html"):
                self.assertEqual((self.folder / path).stat().st_mode & 0o77, 0, path)

    def test_the_report_begins_by_saying_that_it_is_internal(self) -> None:
        self.write_notes("a.csv")
        self.write_config("study.toml", {"a": "a.csv"}, PRACTICE)
        self.finish("train", "study.toml")
        page = self.succeed("report", "study", "-o", "-")
        self.assertIn("Internal", page[page.index("<main>"):page.index("<h1>")])

    def test_one_patient_changes_nothing_in_what_may_leave(self) -> None:
        for command, names in (("train", "a"), ("simulate", "ab")):
            pages, statements = [], []
            for patients in (40, 41):
                place = f"{command}-{patients}"
                (self.folder / place).mkdir()
                for name in names:
                    self.write_notes(f"{place}/{name}.csv", patients=patients if name == "a" else 40)
                self.write_config(f"{place}/study.toml", {name: f"{name}.csv" for name in names}, rounds=2)
                self.finish(command, f"{place}/study.toml", "--runs", place, HIPPOCRYPT_HOME=f"{place}/accounts")
                written = json.loads(self.succeed("report", f"{place}/study", "--shareable", "--json"))["report"]
                self.assertEqual(written, f"{place}/study/report-shareable.html")
                pages.append((self.folder / written).read_text())
                statement = json.loads((self.folder / place / "study/adapter/privacy_statement.json").read_text())
                statements.append(statement | {"adapter_sha256": "of the adapter, which the guarantee covers"})
            self.assertEqual(pages[0], pages[1])
            self.assertEqual(statements[0], statements[1])
            self.assertIn(statements[0]["headline"], pages[0])
            self.assertNotRegex(pages[0], r"\d\d:\d\d|UTC|\d{4}-\d\d-\d\d")

    def test_a_run_without_a_statement_is_shared_from_its_ledger_as_unconfirmed(self) -> None:
        self.write_notes("a.csv")
        self.write_config("study.toml", {"a": "a.csv"})
        epsilon = json.loads(self.succeed("train", "study.toml", "--json"))["epsilon"]
        finished = self.succeed("report", "study", "--shareable", "-o", "-")
        shutil.rmtree(self.folder / "runs/study/adapter")
        self.assertEqual(self.succeed("report", "study", "--shareable", "-o", "-"), finished)
        (self.folder / "runs/study/planned_run.json").unlink()  # Earlier releases kept none.
        page = self.succeed("report", "study", "--shareable", "-o", "-")
        self.assertIn("not confirmed", page)
        self.assertIn(f"{math.ceil(epsilon * 1e4) / 1e4:.4f}", page)
        # The record of a killed run counts no steps, so a ledger that is gone must not read as epsilon 0.
        record = self.folder / "runs/study/run.json"
        record.write_text(re.sub(r'"steps": \d+', '"steps": 0', record.read_text()))
        shutil.rmtree(self.folder / "accounts")
        self.assertIn("epsilon is not known", self.succeed("report", "study", "--shareable", "-o", "-"))

    def test_errors_name_lines_and_never_an_id_or_text(self) -> None:
        self.write_notes("good.csv")
        for number, (notes, place) in enumerate((
            ({"": lines({"text": "a", "split": "train"}, {"text": "b", "note_id": "2", "split": "test"})}, ":2: "),
            ({"": lines({"text": "a"}, {"text": "b"})}, ":2: "),
            ({"": lines({"text": "a", "split": SECRET})}, ":1: "),
            ({"": lines({"text": "a", "patient_id": SECRET + "\nhas a cough"})}, ":1: "),
            ({"": lines({"messages": [{"role": SECRET, "content": "a"}]})}, ":1: "),
            ({"": json.dumps({SECRET: "has a cough"})}, ":1: "),
            ({"": f"{SECRET},cough\n"}, ":1: "),
            ({f"{SECRET}/a.txt": "a", f"{SECRET}/a.ann": f"T1 {SECRET}"}, "text 1 "),
            ({"A/a.txt": "a", f"{SECRET}/a.txt": lines({"text": "a"})}, "text 2 "),
        )):
            with self.subTest(notes=notes):
                for name, text in notes.items():
                    file = self.folder / f"bad-{number}" / name
                    file.parent.mkdir(parents=True, exist_ok=True)
                    file.write_text(text)
                self.write_config(f"s{number}.toml", {"good": "good.csv", "bad": f"bad-{number}"}, PRACTICE)
                said = "".join(self.start("simulate", f"s{number}.toml").communicate())
                self.assertIn(place, said)
                self.assertNotIn(SECRET, said)
                for file in self.folder.glob(f"runs/s{number}/*.json*"):
                    self.assertNotIn(SECRET, file.read_text())

    def test_only_a_check_of_the_notes_names_the_files_of_a_folder(self) -> None:
        for patient in range(12):
            (self.folder / f"texts/{SECRET}{patient}").mkdir(parents=True)
            (self.folder / f"texts/{SECRET}{patient}/a.txt").write_text("Feels better today.")
        (self.folder / f"texts/{SECRET}0/scan.pdf").write_bytes(b"%PDF-1.4\n\0\0")
        self.write_config("study.toml", {"a": "texts"}, PRACTICE)
        self.assertNotIn(SECRET, self.finish("train", "study.toml"))
        self.assertIn(f"{SECRET}0/scan.pdf", self.succeed("notes", "check", "texts"))


if __name__ == "__main__":
    unittest.main()
