#!/usr/bin/env python3
"""[task]: its rules, what is derived from it, and how `init` recognises it from notes."""

import csv
import json
import tomllib
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

from program import MODEL, ProgramTest

INIT = ("init", "--model", MODEL, "--epsilon", "8", "--patients", "60", "--rounds", "1", "--practice",
        "--backend", "plain-int8", "--set", "run.steps_per_round=1")
LABELS = 'type = "classification"\nlabels = ["a", "b"]\n'
KINDS = 'type = "extraction"\nkinds = ["drug"]\n'


def text_of(patient: int) -> str:
    return f"Patient {patient} took aspirin for {patient % 7 + 2} days and went home."


class TaskTest(ProgramTest):
    def write_table(self, label: Callable[[int], object], file: str = "notes.csv",
                    header: tuple[str, ...] = ("patient_id", "text", "label")) -> None:
        with (self.folder / file).open("w", newline="") as table:
            rows = [(f"{file}-{i}", text_of(i), label(i))[-len(header):] for i in range(60)]
            csv.writer(table).writerows([header, *rows])

    def write_answers(self, prompt: str, answer: Callable[[int], str]) -> None:
        lines = [{"patient_id": f"p{i}", "prompt": prompt.format(f"{i}. {text_of(i)}{i}"), "completion": answer(i),
                  "split": "heldout" if i < 8 else "train"} for i in range(60)]
        (self.folder / "notes.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))

    def plan(self, *flags: str, file: str = "study.toml") -> dict[str, Any]:
        plan: dict[str, Any] = json.loads(self.succeed("plan", file, "--no-calibration", "--json", *flags))
        return plan


class SectionTest(TaskTest):
    is_verbose = True

    def declare(self, task: str) -> None:
        (self.folder / "study.toml").write_text(
            f'[run]\nrounds = 1\nsteps_per_round = 1\n[model]\npath = "{MODEL}"\n[task]\n{task}\n'
            '[privacy]\nepsilon = 8\npatients = 60\nledger = "run"\n[encryption]\noracle = "plain-int8"\n'
            '[[hospital]]\nname = "a"\nnotes = "notes.jsonl"\n')

    def derived(self, task: str, *settings: str) -> tuple[str | None, ...]:
        self.write_answers("{}", lambda i: '{"drug":["aspirin"]}' if "extraction" in task else "ab"[i % 2])
        self.declare(task)
        plan = self.plan(*(f"--set={setting}" for setting in settings))
        values = {row["key"]: row["value"] for row in plan["derived"]}
        return tuple(values.get(key) for key in ("training.loss", "task.window", "training.max_note_tokens"))

    def test_loss_and_lengths_are_derived_unless_they_are_given(self) -> None:
        self.assertEqual(self.derived('type = "text"'), (None, "126", None))
        self.assertEqual(self.derived('type = "text"\nwindow = 200'), (None, None, "202"))
        self.assertEqual(self.derived(KINDS), ("completion", "96", "224"))
        self.assertEqual(self.derived(KINDS, "training.loss=all", "training.max_note_tokens=160"), (None, "64", None))
        self.assertEqual(self.derived(LABELS), ("completion", "224", "256"))
        self.assertEqual(self.derived(LABELS, "training.max_patient_tokens=96"), ("completion", "64", "96"))

    def test_a_long_template_narrows_the_window_to_the_context(self) -> None:
        template = 'template = "' + "Read this. " * 8 + '\\n{text}\\nAnswer:"'
        self.assertEqual(self.derived(LABELS + template), ("completion", "192", "256"))

    def test_mistakes_are_named(self) -> None:
        self.write_answers("{}", lambda _: "a")
        many = f"labels = {list(range(90))}"
        for task, cause in (
                ('kinds = ["drug"]', "task.type: missing"), ('type = "extraction"', "task.kinds: missing"),
                ('type = "ner"', "text, extraction, classification, assertion or generation"),
                ('type = "assertion"\nassertions = ["negated"]', "must list some of absent"),
                ('type = "extraction"\nkinds = ["past_a"]\nassertions = ["past"]', "without these prefixes"),
                ('type = "assertion"\nassertions = ["absent"]', "needs an encoder"),
                (KINDS + 'labels = ["a", "b"]', "of classification only"),
                (LABELS + 'kinds = ["a"]', "of extraction only"),
                ('type = "classification"\nlabels = ["a"]', "at least two"),
                ('type = "classification"\nlabels = [1, "1.0"]', "count as the same"),
                ('type = "classification"\nlabels = ["a", " "]', "cannot be used"),
                ('type = "classification"\nlabels = [["a"], "b"]', "one entry is a list"),
                (f'type = "classification"\nlabels = {list(range(1001))}', "at most 1000"),
                (f'type = "classification"\nmulti_label = true\n{many}', "90 do not fit"),
                (LABELS + 'label_names = ["x"]', "1 names for 2 labels"),
                (LABELS + 'label_names = ["x", "X"]', "count as the same"),
                (KINDS + 'template = "{text} {text}"', "exactly once"), (KINDS + 'template = "Facts:"', "exactly once"),
                (KINDS + "window = 300", "the model's context (256 tokens)")):
            self.declare(task)
            self.assertIn(cause, self.refusal("plan", "study.toml", "--no-calibration"))

    def test_a_run_resumes_only_with_its_labels(self) -> None:
        self.write_answers("{}", lambda i: ["a,b", "c", "a", "b,c"][i % 4])
        self.declare('type = "classification"\nlabels = ["a,b", "c"]')
        self.succeed("train", "study.toml")
        cause = self.refusal("train", "study.toml", "--resume", "runs/run", "--set", 'task.labels=["a", "b,c"]')
        self.assertIn('task.labels is ["a", "b,c"], but was ["a,b", "c"]', cause)


class InitTest(TaskTest):
    is_verbose = True

    def init(self, *flags: str | Path, notes: str = "notes.csv") -> dict[str, Any]:
        """Returns the [task] that is written, and keeps what is printed."""
        (self.folder / "study.toml").unlink(missing_ok=True)
        process = self.start(*INIT, "--notes", *notes.split(), *flags)
        self.output, self.errors = process.communicate()
        self.assertEqual(process.returncode, 0, self.errors)
        task: dict[str, Any] = tomllib.loads((self.folder / "study.toml").read_text()).get("task", {})
        return task

    def test_plain_notes_are_text(self) -> None:
        self.write_table(lambda i: i % 2, header=("patient_id", "text", "labelled_stage"))
        self.assertEqual(self.init(), {"type": "text"})
        self.assertIn("--label labelled_stage", self.output)
        self.assertEqual(self.init("--task", "none"), {})
        self.assertIn("--label labelled_stage",
                      self.refusal(*INIT, "--notes", "notes.csv", "--task=classification", "-o", "b"))
        self.assertIn("annotate", self.refusal(*INIT, "--notes", "notes.csv", "--task=extraction", "-o", "b"))

    def test_labels_of_all_hospitals_are_listed_and_rare_ones_pointed_out(self) -> None:
        self.write_table(lambda i: "10" if i % 2 else "9")
        self.write_table(lambda i: "Carcinoma, NOS" if i < 2 else "9.0", "other.csv")
        self.assertEqual(self.init(notes="notes.csv other.csv"),
                         {"type": "classification", "labels": ["9", "10", "Carcinoma, NOS"], "case": "note"})
        self.assertRegex(self.output, r"(?s)\n9 +88 +88\n.*NOS +2 +2 \(rare\).*will be shared")
        self.assertIn("fewer than 5 patients have 'Carcinoma, NOS'", self.errors)
        task = self.init("--labels", "10,9", "--label-names", "ten", "nine", notes="notes.csv other.csv")
        self.assertEqual((task["labels"], task["label_names"]), (["10", "9"], ["ten", "nine"]))
        self.assertIn("2 of the 120 notes are left out", self.output)
        self.assertNotIn("Carcinoma", self.output + self.errors)

    def test_several_labels_in_a_cell(self) -> None:
        for both in ("a; b", "b|a", "a,b", '["a", "b"]'):
            self.write_table((["a", "b", both, ""] * 15).__getitem__)
            self.assertEqual(self.init(),
                             {"type": "classification", "labels": ["a", "b"], "multi_label": True, "case": "note"})
            self.assertRegex(self.output, r"\na +30 +30\nb +30 +30\n")

    def test_a_given_label_may_hold_a_comma(self) -> None:
        self.write_table(lambda i: "Carcinoma, ductal" if i % 2 else "benign")
        self.assertNotIn("multi_label", self.init("--labels", "Carcinoma, ductal", "benign"))
        self.assertRegex(self.output, r"ductal +30 +30\n")

    def test_the_category_of_an_export_is_only_offered(self) -> None:
        self.write_table(lambda i: "ab"[i % 2], header=("patient_id", "text", "CATEGORY"))
        self.assertEqual(self.init(), {"type": "text"})
        self.assertIn("--task classification", self.output)
        self.assertEqual(self.init("--task", "classification")["labels"], ["a", "b"])

    def test_a_column_of_free_text_is_no_list(self) -> None:
        self.write_table(lambda i: f"seen by doctor {i}")
        self.assertEqual(self.init(), {"type": "text"})
        self.assertIn("60 distinct labels", self.output)
        self.assertNotIn("doctor", self.output)

    def test_facts_give_kinds_and_an_instruction_becomes_the_template(self) -> None:
        self.write_answers("{}\nFacts:", lambda _: '{"medication":["aspirin"],"place":"home"}')
        self.assertEqual(self.init(notes="notes.jsonl"), {"type": "extraction", "kinds": ["medication", "place"]})
        flags = ("--set", 'task.kinds=["place"]', "--template", r"{text}\nJSON:")
        self.assertEqual(self.init(*flags, notes="notes.jsonl"),
                         {"type": "extraction", "kinds": ["place"], "template": "{text}\nJSON:"})
        self.write_answers("List the drugs.\nNote: {}\nDrugs:", lambda _: '{"drug":["aspirin"]}')
        self.assertEqual(self.init(notes="notes.jsonl")["template"], "List the drugs.\nNote: {text}\nDrugs:")

    def test_json_that_quotes_nothing_is_not_extraction(self) -> None:
        self.write_answers("{}", lambda _: '{"summary":"an uneventful stay"}')
        self.assertEqual(self.init(notes="notes.jsonl"),
                         {"type": "generation", "format": "plain", "reading": 2, "input_columns": ["prompt"],
                          "answer_column": "completion", "loop_guard": True})
        self.assertIn("0 of its 60 values are quoted", self.output)

    def test_settings_that_allow_no_task_are_still_accepted(self) -> None:
        self.write_table(lambda i: i % 2)
        self.assertEqual(self.init("--set", "encryption.tile_tokens=128", "--set", "encryption.eval_tiles=1"), {})
        self.assertIn("declares no task", self.output)

    def test_notes_without_patients(self) -> None:
        self.write_table(lambda i: i % 2, header=("text", "label"))
        self.assertIn("--patient none", self.refusal(*INIT, "--notes", "notes.csv"))
        self.assertEqual(self.init("--patient", "none")["labels"], ["0", "1"])
        self.assertIn("for each note", self.errors)
        self.assertIn("privacy.expected_lot", [row["key"] for row in self.plan()["derived"]])

    def test_a_label_file_is_named_relative_to_the_configuration(self) -> None:
        self.write_table(lambda _: "", header=("patient_id", "text", "ward"))
        rows = "".join(f"notes.csv-{i},{'xy'[i % 2]}\n" for i in range(60))
        (self.folder / "types.csv").write_text("patient_id,cancer\n" + rows)
        (self.folder / "studies").mkdir()
        self.succeed(*INIT, "--notes", "notes.csv", "--label-file", "types.csv", "--label", "cancer",
                     "-o", "studies/a.toml")
        written = tomllib.loads((self.folder / "studies/a.toml").read_text())
        self.assertEqual(written["hospital"][0]["notes"]["label_file"], "../types.csv")
        self.assertEqual(self.plan(file="studies/a.toml")["task"], "classification")


if __name__ == "__main__":
    unittest.main()
