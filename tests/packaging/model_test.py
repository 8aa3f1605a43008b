#!/usr/bin/env python3
"""hippocrypt.Model, results that join back to their notes, and runs without a configuration file."""

import multiprocessing
import os
import pickle
import shutil
import signal
import unittest
import warnings
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from module_scratch import ModuleScratch
from scratch import SOURCE

# isort: split
import hippocrypt
from hippocrypt import HippocryptError, HippocryptWarning, Model

TAGS, LABELS = (SOURCE / "tests/terminal/encoders" / name for name in ("bert-tags", "bert-labels"))
TEXTS = ["Müller 😀 has a dry cough.\r\nHe takes aspirin.", None, "<html><p>No fever today.</p></html>", "N/A"]
STUDY: dict[str, Any] = {"model": TAGS, "epsilon": 4, "patients": 60, "rounds": 2, "effort": "quick",
                         "backend": "plain-int8", "on_round": None}


def children() -> set[int]:
    return {int(pid) for file in Path("/proc/self/task").glob("*/children") for pid in file.read_text().split()}


def task_of_a_worker(sent: bytes) -> tuple[object, set[int]]:
    return pickle.loads(sent).predict_proba(TEXTS), children()


class Models(ModuleScratch):
    def setUp(self) -> None:
        import pandas  # noqa: PLC0415

        self.same = pandas.testing.assert_frame_equal
        self.notes = pandas.DataFrame({
            "MRN": ["007", "8", "007", "9"], "note_id": pandas.array([2**60 + 1, 5, None, 6], dtype="Int64"),
            "note_text": TEXTS, "kind": pandas.date_range("2024-01-01", periods=4)}, index=[59, 3, 59, 1])
        self.labelled = pandas.DataFrame({"patient_id": range(60), "label": ["lung", "skin"] * 30,
                                          "text": [f"a {('cough', 'rash')[n % 2]} for {n} days" for n in range(60)]})
        (self.folder / self._testMethodName).mkdir()
        os.chdir(self.folder / self._testMethodName)
        self.enterContext(warnings.catch_warnings(action="ignore", category=HippocryptWarning))

    def test_mentions_are_those_of_the_command_with_the_callers_index_and_types(self) -> None:
        model = Model(TAGS)
        with self.assertWarnsRegex(HippocryptWarning, "converted"):
            found = model.extract(self.notes, keep="kind")
        self.same(found, hippocrypt.extract(self.notes, model=TAGS, keep="kind").to_pandas())
        self.assertEqual((set(found.index), set(found["patient"]), found["note"].iloc[0]), ({59}, {"007"}, 2**60 + 1))
        self.assertEqual(found["input_kind"].dtype, self.notes["kind"].dtype)
        self.assertEqual({row["note"] for row in model.extract(TEXTS)}, {0, 2})
        text = str(TEXTS[0])
        self.assertEqual({text[row["begin"]:row["end"]] == row["value"] for row in model.extract(text)}, {True})
        prompts = self.notes.head(1).drop(columns="note_text").assign(prompt=f"\ufeff{text}\nFacts:")
        self.same(model.extract(prompts), hippocrypt.extract(prompts, model=TAGS).to_pandas())
        for notes in (self.notes.head(0), self.notes.tail(1)):
            for empty in (model.extract(notes, keep="kind"),
                          hippocrypt.extract(notes, model=TAGS, keep="kind").to_pandas()):
                self.same(empty, found.head(0), check_dtype=False)
                self.assertEqual((empty["note"].dtype, empty["begin"].dtype), ("Int64", "int64"))
        self.assertLess(len(model.extract(self.notes, threshold=found["confidence"].max())), len(found))
        self.assertEqual(list(Path().iterdir()), [])

    def test_labels_have_the_form_of_the_notes(self) -> None:
        model = Model(LABELS)
        rows = hippocrypt.classify(TEXTS, model=LABELS)
        labels = [row["label"] for row in rows]
        self.assertEqual(model.predict(TEXTS * 130), labels * 130)
        self.assertEqual((model.predict(str(TEXTS[0])), model.predict([]), labels[1]), (labels[0], [], None))
        self.assertEqual(model.predict_proba(str(TEXTS[0])), {name: rows[0][f"p_{name}"] for name in model.labels})
        self.assertEqual(list(model.predict(self.notes["note_text"]).index), [59, 3, 59, 1])
        table = hippocrypt.classify(self.notes, model=LABELS)
        table.reverse()
        self.same(model.predict_proba(self.notes[::-1]).add_prefix("p_"), table.to_pandas().filter(regex="^p_"))
        self.assertEqual(list(model.predict_proba([]).to_pandas()), model.labels)
        self.assertEqual(hippocrypt.classify([], model=LABELS).columns, list(rows[0]))
        with ThreadPoolExecutor(4) as threads:
            self.assertEqual(list(threads.map(lambda text: model.predict([text])[0], TEXTS * 5)), labels * 5)

    def test_note_nlp_is_that_of_the_command(self) -> None:
        notes = self.notes.assign(note_id=[4, 9, 2, 7])
        notes.to_json("notes.jsonl", orient="records", lines=True, date_format="iso")
        hippocrypt.call("extract", "notes.jsonl", "--model", TAGS, "--format=omop", "-o", "expected.csv")
        Model(TAGS).note_nlp(notes).to_csv("found.csv", index=False)
        from pandas import read_csv  # noqa: PLC0415

        self.same(*(read_csv(name).drop(columns=["nlp_date", "nlp_datetime"])
                    for name in ("found.csv", "expected.csv")))

    def test_mistakes_quote_no_note_and_leave_the_model_loaded(self) -> None:
        model = Model(LABELS)
        loaded = children()
        for notes, words in ((["secret\ud800"], "Unicode"), ([b"secret"], "not bytes"), ("secret" * 2**20, "4 MiB"),
                             (self.notes.rename(columns={"note_text": "x"}), "text=")):
            with self.assertRaisesRegex((HippocryptError, TypeError), words) as caught:
                model.predict(notes)
            self.assertNotIn("secret", str(pickle.loads(pickle.dumps(caught.exception))))
        self.assertRaisesRegex(TypeError, "use predict", model.extract, "a")
        self.assertRaisesRegex(HippocryptError, "threshold=", Model, TAGS, treshold=1)
        self.assertRaisesRegex(HippocryptError, "^there is no such file", hippocrypt.classify, "a b", model=LABELS)
        self.assertRaises(FileNotFoundError, Model, "no-run")
        self.assertEqual(children(), loaded)

    def test_an_interrupt_leaves_no_stale_answer_and_no_process(self) -> None:
        before = children()
        model = Model(LABELS)
        expected = model.predict_proba("a cough")
        (worker,) = children() - before
        os.kill(worker, signal.SIGSTOP)
        self.addCleanup(signal.signal, signal.SIGALRM, signal.signal(signal.SIGALRM, signal.default_int_handler))
        with self.assertRaises(KeyboardInterrupt):
            signal.setitimer(signal.ITIMER_REAL, 0.5)
            model.predict("no fever")
        self.assertEqual(model.predict_proba("a cough"), expected)
        del model
        self.assertLessEqual(children(), before)

    def test_a_run_from_keywords_travels_without_its_folder_and_loads_once(self) -> None:
        hippocrypt.simulate(notes=self.labelled.assign(hospital=["a", "b", "c"] * 20), practice=True, name="x", **STUDY)
        model = Model("x")
        expected = model.predict_proba(TEXTS)
        shutil.rmtree("runs")
        with multiprocessing.get_context("fork").Pool(1) as pool:
            first, second = pool.map(task_of_a_worker, [pickle.dumps(model)] * 2, chunksize=1)
        self.assertEqual((first[0], len(first[1]), second), (expected, 1, first))
        self.assertEqual(model.predict_proba(TEXTS), expected)

    def test_runs_from_keywords_publish_nothing_unasked_and_share_an_account(self) -> None:
        self.assertRaisesRegex(TypeError, "patients=", hippocrypt.train, notes=self.labelled, model=TAGS, epsilon=1)
        self.assertRaisesRegex(TypeError, "epsilon=", hippocrypt.train, "three_hospitals", epsilon=1)
        self.assertRaisesRegex(HippocryptError, "accept_found=", hippocrypt.train, notes=self.labelled,
                               hospital="st-anna", **STUDY)
        self.assertEqual(list(Path("runs/.notes").glob("*-*")), [])
        settings = {"privacy.budget": 9, "privacy.ledger_home": "mine"}
        study: dict[str, Any] = {**STUDY, "labels": ["lung", "skin"], "settings": settings}
        self.assertRaisesRegex(HippocryptError, "hospital=", hippocrypt.train, notes=self.labelled, **study)
        study["hospital"] = "st-anna"
        first = hippocrypt.train(notes=self.labelled, **study).budget()[0]
        second = hippocrypt.train(notes=self.labelled.assign(ward=1), **study).budget()[0]
        self.assertGreater(second.epsilon, first.epsilon)
        self.assertTrue(Path("mine").is_dir())

    def test_a_replaced_model_is_not_loaded_in_its_place(self) -> None:
        model = Model(shutil.copytree(LABELS, "merged"))
        model.close()
        shutil.copytree(LABELS.with_name("distilbert-labels"), "merged", dirs_exist_ok=True)
        self.assertRaisesRegex(HippocryptError, "other weights", model.predict, "a")

    def test_the_version_is_that_of_the_program(self) -> None:
        self.assertEqual(hippocrypt.call("--version").split()[1], hippocrypt.__version__)


if __name__ == "__main__":
    unittest.main()
