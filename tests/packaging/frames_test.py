#!/usr/bin/env python3
"""The Python module with pandas and NumPy, and the examples of its page."""

import contextlib
import io
import json
import os
import re
import stat
import tomllib
import unittest
import warnings
from pathlib import Path
from typing import Any
from unittest import mock

from module_scratch import ModuleScratch
from scratch import SOURCE

# isort: split
import hippocrypt
from hippocrypt import HippocryptError, HippocryptWarning, Round, Run
from hippocrypt._notes import NoteFiles, by_hospital
from hippocrypt._settings import toml_of

CONFIG = f"""
model.path = "{SOURCE}/data/model"
run = {{rounds = 1, steps_per_round = 1}}
adapter = {{rank = 2, targets = ["o"]}}
training = {{max_note_tokens = 32, max_patient_tokens = 32}}
privacy = {{noise_multiplier = 2.0, sampling_rate = 0.3, expected_lot = 30, delta = 1e-5, budget = 8}}
encryption.oracle = "plain-int8"
secagg.enabled = false
[[hospital]]
name = "north"
"""


class Frames(ModuleScratch):
    def setUp(self) -> None:
        import pandas  # noqa: PLC0415

        self.pandas = pandas
        self.notes = pandas.DataFrame({"patient_id": range(100), "text": [f"Fieber für {n} Tage." for n in range(100)]})
        place = self.folder / self._testMethodName
        place.mkdir()
        os.chdir(place)
        os.environ["HIPPOCRYPT_HOME"] = str(place / "home")
        Path("one.toml").write_text(CONFIG, encoding="utf-8")
        self.enterContext(warnings.catch_warnings(action="ignore", category=HippocryptWarning))

    def stored(self) -> list[Path]:
        return list(Path("runs/.notes").glob("*.jsonl"))

    def train(self, notes: object, **options: Any) -> Run:  # noqa: ANN401
        return hippocrypt.train("one.toml", notes=notes, on_round=None, **options)

    def test_spellings_of_a_site_are_one_hospital(self) -> None:
        notes = self.notes.assign(hospital=["Zürich", "ZÜRICH ", "7", "07.0"] * 25)
        self.assertEqual([(name, len(self.pandas.DataFrame(rows))) for name, rows in by_hospital(notes, None).items()],
                         [("Zürich", 50), ("7", 50)])
        self.assertEqual(list(by_hospital(notes, "zürich")), ["zürich"])

    def test_a_run_classifies_and_scores_a_frame_that_is_not_kept(self) -> None:
        labelled = self.notes.assign(label=["kurz", "lang"] * 50).set_index("patient_id")
        task = {"task.type": "classification", "task.labels": ["kurz", "lang"], "training.max_note_tokens": 64,
                "training.max_patient_tokens": 64}
        run = self.train(labelled, settings=task)
        self.assertIn("F1", run.verdict or "")
        kept = self.stored()
        few = labelled.iloc[3:7].rename(columns={"text": "Befund"})
        reading = {"text": "Befund"}
        table = hippocrypt.classify(few, adapter=run, keep=["label"], read_options=reading).to_pandas()
        self.assertEqual(list(table["patient"]), [3, 4, 5, 6])
        self.assertEqual(list(table["input_label"]), list(few["label"]))
        self.assertLess((table["p_kurz"] + table["p_lang"] - 1).abs().max(), 1e-3)
        rows = hippocrypt.classify(few, adapter=run.adapter, per="patient", output="rows.jsonl", read_options=reading)
        self.assertEqual([row["p_kurz"] for row in rows], list(table["p_kurz"]))
        self.assertEqual(len(Path("rows.jsonl").read_text(encoding="utf-8").splitlines()), 4)
        scores = hippocrypt.evaluate("classification", few, adapter=run, read_options=reading)
        self.assertEqual(scores["notes"], 4)
        self.assertEqual(self.stored(), kept)

    def test_keywords_are_the_flags_of_extract(self) -> None:
        notes = self.pandas.DataFrame({"text": ["This man of 43 years has a cough. We diagnosed empyema."]})
        model = SOURCE / "data/extraction/model"
        facts = hippocrypt.extract(notes, model=model, kind=["diagnosis"], free=False)
        self.assertEqual([(fact["kind"], fact["value"]) for fact in facts], [("diagnosis", "empyema")])
        with self.assertRaisesRegex(HippocryptError, "did you mean '--threshold'"):
            hippocrypt.extract(notes, model=model, treshold=0.5)

    def test_a_frame_may_be_the_list_of_codes(self) -> None:
        codes = self.pandas.DataFrame({"code": [1, 2, 3], "name": ["Fieber", "Husten", "Schnupfen"]})
        run = hippocrypt.train(notes=self.notes.assign(label=[1, 2] * 50), names=codes, effort="quick", epsilon=8,
                               patients=100, hospital="north", on_round=None)
        (row,) = hippocrypt.classify(self.notes.iloc[:1].assign(text="Schnupfen."), adapter=run)
        self.assertEqual((row["label"], row["name"]), ("3", "Schnupfen"))

    def test_the_same_patients_never_get_a_fresh_budget(self) -> None:
        with self.assertWarnsRegex(HippocryptWarning, "toy"):
            first = self.train(self.notes).budget()[0].epsilon
        self.assertGreater(self.train(self.notes).budget()[0].epsilon, first)
        (file,) = self.stored()
        self.assertEqual([stat.S_IMODE(path.stat().st_mode) for path in (file, file.parent)], [0o600, 0o700])
        for notes in (self.notes, self.notes.iloc[:0:-1]):
            with self.assertRaisesRegex(HippocryptError, "'north'|overlap"):
                self.train(notes, settings={"hospital.0.name": "south"})
            with (mock.patch.dict(os.environ, HIPPOCRYPT_HOME=str(Path("other").absolute())),
                  self.assertRaisesRegex(HippocryptError, "another ledger home")):
                self.train(notes)
        self.assertEqual(self.stored(), [file])

    def test_a_stopped_run_resumes_without_its_frame(self) -> None:
        def stop(_: Round) -> None:
            raise KeyboardInterrupt

        with self.assertRaises(KeyboardInterrupt):
            hippocrypt.train("one.toml", notes=self.notes, settings={"run.name": "a", "run.rounds": 40}, on_round=stop)
        self.assertLess(len(Run("a").metrics()), 40)
        run = hippocrypt.train(resume="a", on_round=None)
        self.assertEqual(list(run.metrics().to_pandas()["round"]), list(range(1, 41)))

    def test_a_column_deals_the_notes_to_hospitals(self) -> None:
        Path("two.toml").write_text(CONFIG + '[[hospital]]\nname = "south"\n', encoding="utf-8")
        notes = self.notes.assign(hospital=["north", "south"] * 50).set_index("patient_id")
        self.assertGreater(hippocrypt.plan("two.toml", notes=notes).epsilon, 0)
        self.assertEqual(self.stored(), [])
        run = hippocrypt.simulate("two.toml", notes=notes, on_round=None)
        budget = run.budget_by_round().to_pandas()
        self.assertEqual(budget[["hospital", "round"]].to_numpy().tolist(), [["north", 1], ["south", 1]])
        self.assertEqual(set(run.events("step").to_pandas()["hospital"]), {"north", "south"})
        self.assertIn("<table", run.hospitals()._repr_html_() or "")
        parities = [{json.loads(line)["patient_id"] % 2 for line in file.read_bytes().splitlines()}
                    for file in self.stored()]
        self.assertCountEqual(parities, [{0}, {1}])

    def test_notes_that_cannot_be_used_leave_no_copy(self) -> None:
        with self.assertRaisesRegex(ValueError, "whose notes"):
            hippocrypt.simulate("three_hospitals", notes=self.notes)
        with self.assertRaisesRegex(ValueError, "missing values"):
            self.train(self.notes.assign(hospital=["north", None] * 50))
        with self.assertRaisesRegex(ValueError, "no notes"):
            self.train(self.notes.head(0))
        with self.assertRaisesRegex(TypeError, "not list"):
            self.train(["a note"])
        with self.assertRaisesRegex(HippocryptError, "no hospital 'east'"):
            self.train({"east": self.notes})
        self.assertEqual(self.stored(), [])

    def test_long_ids_and_missing_values_arrive_as_they_are(self) -> None:
        notes = self.pandas.DataFrame({
            "patient_id": self.pandas.array([2**60, 2**60 + 1, None, 7], dtype="Int64"),
            "text": ["a\nb", "c", "d", float("nan")], "seen": self.pandas.to_datetime(["2024-01-01", None] * 2)})
        with NoteFiles("runs") as files:
            files.flags(notes)
            summary = hippocrypt.call("notes", "check", self.stored()[0])
        self.assertEqual((summary["notes"], summary["train_patients"] + summary["heldout_patients"]), (2, 2))

    def test_settings_take_numpy_values(self) -> None:
        import numpy  # noqa: PLC0415

        cases = [(numpy.int64(3), 3), (numpy.float32(0.1), 0.1), (numpy.float64(1e-5), 1e-5), (numpy.float64(2), 2),
                 (numpy.bool_(True), True), (numpy.str_("é😀"), "é😀"), (numpy.array(4), 4), (numpy.inf, float("inf")),
                 (numpy.array(["q", "v"]), ["q", "v"]), (self.pandas.Series([1, 2]), [1, 2]),
                 ({"path": Path("a b"), "n": [numpy.uint8(1)]}, {"path": "a b", "n": [1]})]
        for value, expected in cases:
            self.assertEqual(repr(tomllib.loads(f"v = {toml_of(value)}")["v"]), repr(expected))

    def test_the_examples_of_the_page_run(self) -> None:
        page = (SOURCE / "docs/how-to/python.md").read_text(encoding="utf-8")
        with contextlib.redirect_stdout(io.StringIO()) as shown:
            exec("\n".join(re.findall(r"^```python\n(.*?)^```", page, re.M | re.S)), {})
        for part in ("northgate", "rounds_left", "p_urgent", "confidence", "round 3: 3 contributed"):
            self.assertIn(part, shown.getvalue())


if __name__ == "__main__":
    unittest.main()
