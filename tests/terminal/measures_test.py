"""`eval classification` and `eval extraction`: their measures beside scikit-learn's and nervaluate's."""

import csv
import json
import os
import random
import subprocess
import sys
import unittest
from pathlib import Path
from typing import Any

from program import MODEL, SOURCE, ProgramTest

Json = dict[str, Any]
Span = tuple[int, int, str]  # [begin, end) and the kind

EXTRACTION_MODEL = SOURCE / "data/extraction/model"
KINDS = ["diagnosis", "drug", "finding"]
NERVALUATE = "nervaluate==1.2.1"
NERVALUATE_PYTHON = SOURCE / "build/nervaluate/bin/python"

# Each program reads a list of cases, and writes what its package says about each.
SCIKIT_LEARN = """
import json, sys
import numpy as np
from sklearn import metrics
from sklearn.calibration import calibration_curve

def measure(truth, chosen, p, is_multi):
    truth, chosen, p = np.array(truth), np.array(chosen), np.array(p)
    labels = list(range(p.shape[1]))
    y, guess = (truth, chosen) if is_multi else (truth.argmax(1), chosen.argmax(1))
    areas = [metrics.roc_auc_score(truth[:, i], p[:, i]) if np.ptp(truth[:, i]) else None for i in labels]
    out = {"accuracy": metrics.accuracy_score(y, guess),
           "macro_f1": metrics.f1_score(y, guess, average="macro", zero_division=0),
           "auroc": np.mean([area for area in areas if area is not None])}
    if None not in areas:
        out["auroc"] = metrics.roc_auc_score(y, p if is_multi or len(labels) > 2 else p[:, 1], multi_class="ovr")
    briers = [metrics.brier_score_loss(truth[:, i], p[:, i], pos_label=1) for i in labels]
    out["brier"] = np.mean(briers) if is_multi else briers[1] if len(labels) == 2 else sum(briers)
    if is_multi:
        out["micro_f1"] = metrics.f1_score(y, guess, average="micro")
        out["hamming_loss"] = metrics.hamming_loss(y, guess)
        out["log_loss"] = metrics.log_loss(truth.ravel(), p.ravel())
        right, confidence = truth.ravel(), p.ravel()
        confusion = metrics.multilabel_confusion_matrix(y, guess)
    else:
        out["log_loss"] = metrics.log_loss(y, p, labels=labels)
        right, confidence = y == guess, p.max(1)
        confusion = metrics.confusion_matrix(y, guess, labels=labels)
    observed, mean = calibration_curve(right, confidence, n_bins=10)
    counts = np.bincount(np.searchsorted(np.linspace(0, 1, 11)[1:-1], confidence))
    out["calibration_error"] = np.average(abs(observed - mean), weights=counts[counts > 0])
    by_label = metrics.precision_recall_fscore_support(y, guess, labels=labels, zero_division=0)
    return {"all": out, "labels": np.array(by_label).T.tolist(), "areas": areas, "confusion": confusion.tolist(),
            "bins": np.array([observed, mean]).T.tolist()}

json.dump([measure(**case) for case in json.load(sys.stdin)], sys.stdout)
"""
NERVALUATE_SCORES = """
import json, sys
from nervaluate.evaluator import Evaluator

def measure(there, found, kinds):
    there, found = ([[{"label": kind, "start": begin, "end": end - 1} for begin, end, kind in note] for note in notes]
                    for notes in (there, found))
    overall = Evaluator(there, found, kinds, "dict").evaluate()["overall"]
    return {scheme.removeprefix("ent_"): vars(result) for scheme, result in overall.items()}

json.dump([measure(**case) for case in json.load(sys.stdin)], sys.stdout)
"""


def succeeds(*command: str | Path) -> bool:
    return Path(command[0]).exists() and subprocess.run(command, capture_output=True, check=False).returncode == 0


def has_nervaluate() -> bool:
    """Installs the package into a virtual environment of its own, unless it is there."""
    return (succeeds(NERVALUATE_PYTHON, "-c", "import nervaluate.evaluator")
            or (succeeds(sys.executable, "-m", "venv", NERVALUATE_PYTHON.parents[1])
            and succeeds(NERVALUATE_PYTHON, "-m", "pip", "install", "--no-compile", NERVALUATE)))


class MeasuresTest(ProgramTest):
    def write(self, name: str, rows: list[Json]) -> None:
        with (self.folder / name).open("w", newline="", encoding="utf-8") as file:
            if name.endswith(".jsonl"):
                file.writelines(json.dumps(row) + "\n" for row in rows)
                return
            writer = csv.DictWriter(file, list(rows[0]))
            writer.writeheader()
            writer.writerows({key: "; ".join(cell) if isinstance(cell, list) else cell for key, cell in row.items()}
                             for row in rows)

    def scores(self, task: str, *arguments: str | Path) -> Json:
        document: Json = json.loads(self.succeed("eval", task, *arguments, "--json"))
        return document

    def of_table(self, task: str, table: str, *arguments: str) -> Json:
        return self.scores(task, "--predictions", table, "--data", "notes.jsonl", *arguments)

    def ask(self, is_there: bool, package: str, python: str | Path, program: str, cases: list[Json]) -> list[Json]:
        if not is_there:
            self.assertNotEqual(os.environ.get("CI"), "true", f"{package} is missing")
            self.skipTest(f"{package} is missing, so there is nothing to compare with")
        answers: list[Json] = json.loads(subprocess.check_output([python, "-c", program], input=json.dumps(cases),
                                                                 text=True))
        return answers

    def ask_nervaluate(self, cases: list[Json]) -> list[Json]:
        return self.ask(has_nervaluate(), NERVALUATE, NERVALUATE_PYTHON, NERVALUATE_SCORES, cases)

    def write_mentions(self, text: str, there: list[list[Span]], found: list[list[Span]], table: str) -> None:
        notes = []
        for i, spans in enumerate(there):
            facts: dict[str, list[str]] = {}
            for begin, end, kind in spans:
                facts.setdefault(kind, []).append(text[begin:end])
            notes.append({"patient_id": f"P{i // 2}", "note_id": f"N{i}", "prompt": f"{text} {i}\nFacts:",
                          "completion": json.dumps(facts),
                          "spans": [{"start": begin, "end": end, "kind": kind} for begin, end, kind in spans]})
        self.write("notes.jsonl", notes)
        self.write(table, [{"patient": f"P{i // 2}", "note": f"N{i}", "kind": kind, "value": text[begin:end],
                            "begin": begin, "end": end} for i, spans in enumerate(found) for begin, end, kind in spans])


class AgreementTest(MeasuresTest):
    def random_labels(self, draw: random.Random, is_multi: bool, table: str) -> Json:
        """Writes notes and predictions with ties, probabilities of 0 and 1, and labels that no note has."""
        labels = ["-1", "benign", "größer", "7", "other"][:draw.randint(2, 5)]
        occurring = draw.randint(2, len(labels))
        case: Json = {"truth": [], "chosen": [], "p": [], "is_multi": is_multi}
        notes, rows = [], []
        for i in range(draw.randint(12, 80)):
            own = {i} if i < 2 else set(draw.sample(range(occurring), draw.randint(0, 2) if is_multi else 1))
            weights = [draw.randint(0, 6) + 4 * (j in own) * draw.randint(0, 1) for j in range(len(labels))]
            weights[0] += not any(weights)
            p = [weight / (10 if is_multi else sum(weights)) for weight in weights]
            chosen = {j for j, one in enumerate(p) if one > 0.5} if is_multi else {p.index(max(p))}
            names = [labels[j] for j in sorted(chosen)]
            notes.append({"patient_id": f"P{i // 3}", "note_id": f"N{i}", "text": f"Report {i}.",
                          "labels": [labels[j] for j in own]})
            rows.append({"patient": f"P{i // 3}", "note": f"N{i}", "label": names if is_multi else names[0]}
                        | {f"p_{label}": one for label, one in zip(labels, p, strict=True)})
            case["p"].append(p)
            for key, some in (("truth", own), ("chosen", chosen)):
                case[key].append([int(j in some) for j in range(len(labels))])
        draw.shuffle(rows)
        self.write("notes.jsonl", notes)
        self.write(table, rows)
        return case

    def test_classification_agrees_with_scikit_learn(self) -> None:
        draw = random.Random(45)
        cases, ours = [], []
        for i in range(24):
            table = "labels.csv" if i % 2 else "labels.jsonl"
            cases.append(self.random_labels(draw, i % 3 == 0, table))
            ours.append(self.of_table("classification", table))
        python = "/usr/bin/python3"
        answers = self.ask(succeeds(python, "-c", "import sklearn"), "python3-sklearn", python, SCIKIT_LEARN, cases)
        self.assertTrue(any(None in answer["areas"] for answer in answers), "no case lacks a label")
        for case, document, theirs in zip(cases, ours, answers, strict=True):
            model = document["models"][0]
            self.assertEqual((document["multi_label"], document["notes"]), (case["is_multi"], len(case["p"])))
            for key, value in theirs["all"].items():
                self.assertAlmostEqual(model[key]["value"], value, 9, key)
            self.assertEqual(model["confusion"], theirs["confusion"])
            for label, figures, area in zip(model["labels"].values(), theirs["labels"], theirs["areas"], strict=True):
                for key, value in zip(("precision", "recall", "f1"), figures, strict=False):
                    self.assertAlmostEqual(label[key]["value"], value, 9, key)
                self.assertEqual(label["support"], figures[3])
                self.assertAlmostEqual(label["auroc"] and label["auroc"]["value"], area, 9)
            for own, (observed, mean) in zip(model["calibration"], theirs["bins"], strict=True):
                self.assertAlmostEqual(own["observed"], observed, 9)
                self.assertAlmostEqual(own["confidence"], mean, 9)

    def test_mentions_agree_with_nervaluate(self) -> None:
        draw = random.Random(45)
        text = "".join(draw.choices("abcdeäß€", k=300))

        def spans(least: int) -> set[Span]:
            """Returns spans that nest, touch and cross; some are so long that one character is too little of them."""
            return {(begin, begin + draw.choice([1, 2, 3, 5, 8, 150]), draw.choice(KINDS))
                    for begin in draw.choices(range(30), k=draw.randint(least, 6))}

        cases, ours = [], []
        for i in range(12):
            there = [sorted(spans(1)) for _ in range(20)]
            found = [sorted(spans(0) | {(b, e, draw.choice([k, k, *KINDS])) for b, e, k in note if draw.random() < 0.5})
                     for note in there]
            table = "facts.csv" if i % 2 else "facts.jsonl"
            self.write_mentions(text, there, found, table)
            cases.append({"there": there, "found": found, "kinds": KINDS})
            ours.append(self.of_table("extraction", table)["models"][0]["mentions"])
        for own, theirs in zip(ours, self.ask_nervaluate(cases), strict=True):
            for scheme in ("strict", "exact", "partial", "type"):
                for key in ("correct", "incorrect", "partial", "missed", "spurious", "precision", "recall", "f1"):
                    self.assertAlmostEqual(own[scheme][key], theirs[scheme][key], 9, (scheme, key))

    def test_strict_and_lenient_agree_with_nervaluate_where_no_value_repeats(self) -> None:
        draw = random.Random(20)
        there: list[list[Span]] = [[] for _ in range(200)]
        found: list[list[Span]] = [[] for _ in there]
        for i in range(len(there)):
            kinds = [f"{kind}_{i}" for kind in KINDS]  # which gives counts for each note
            for place in range(0, 40, 5):  # a fact and its wrong copy stay within their five words
                begin = place + draw.randrange(1, 3)
                end, kind, outcome = begin + draw.randrange(1, 3), draw.choice(kinds), draw.random()
                if draw.random() < 0.7 or place == 0:
                    there[i].append((4 * begin, 4 * end - 1, kind))
                if 0.4 < outcome < 0.6:
                    begin, end = begin - draw.randrange(2), end + draw.randrange(2)
                if outcome < 0.7:
                    found[i].append((4 * begin, 4 * end - 1, kind if outcome < 0.6 else draw.choice(kinds)))
        self.write_mentions(" ".join(f"w{i:02}" for i in range(45)), there, found, "facts.csv")
        ours = self.of_table("extraction", "facts.csv")["models"][0]
        self.assertGreater(ours["all"]["lenient"]["f1"], ours["all"]["strict"]["f1"])
        cases: list[Json] = [{"there": [a], "found": [b], "kinds": [f"{kind}_{i}" for kind in KINDS]}
                             for i, (a, b) in enumerate(zip(there, found, strict=True))]
        for case, theirs in zip(cases, self.ask_nervaluate(cases), strict=True):
            own = [ours["kinds"][kind] for kind in case["kinds"] if kind in ours["kinds"]]
            for match, scheme in (("strict", "strict"), ("lenient", "type")):
                self.assertAlmostEqual(sum(kind[match]["recall"] * kind["facts"] for kind in own),
                                       theirs[scheme]["correct"], 9, case)


class TablesTest(MeasuresTest):
    is_verbose = True

    def write_labelled(self, patients: int, notes_each: int) -> list[Json]:
        """Writes notes of which three in four are benign, and returns rows that are wrong for every other patient."""
        keys = [(i, j, "benign" if i % 4 else "malignant") for i in range(patients) for j in range(notes_each)]
        self.write("notes.jsonl", [{"patient_id": f"P{i}", "note_id": f"N{j}", "text": f"Report {i} {j}.",
                                    "label": label} for i, j, label in keys])
        return [{"patient": f"P{i}", "note": f"N{j}", "label": "malignant" if i % 2 else label} for i, j, label in keys]

    def test_intervals_are_over_patients_and_stand_beside_the_majority(self) -> None:
        intervals = []
        for notes_each in (1, 10):
            self.write("labels.csv", self.write_labelled(100, notes_each))
            document = self.of_table("classification", "labels.csv")
            intervals.append(document["models"][0]["accuracy"])
            self.assertIsNone(document["models"][0]["auroc"])
            self.assertEqual([document["majority"][key]["value"] for key in ("accuracy", "auroc")], [0.75, 0.5])
        self.assertEqual(intervals[0], intervals[1], "more notes of the same patients are no more evidence")
        for key, value in (("value", 0.5), ("low", 0.5 - 0.098), ("high", 0.5 + 0.098)):
            self.assertAlmostEqual(intervals[0][key], value, delta=0.02)
        text = self.succeed("eval", "classification", "--predictions", "labels.csv", "--data", "notes.jsonl")
        self.assertRegex(text, r"majority class +labels.csv\n.*\naccuracy +75.0 \(.*\) +50.0 \(")
        self.assertRegex(text, r"#1 benign +250 +500\n#2 malignant +0 +250\n")

    def test_a_table_of_patients_is_scored_by_patient_and_unusable_notes_are_counted(self) -> None:
        rows = self.write_labelled(8, 2)
        with (self.folder / "notes.jsonl").open("a") as notes:
            notes.write('{"patient_id": "P8", "note_id": "N0", "text": "Nobody has read this."}\n'
                        '{"patient_id": "P1", "note_id": "N2", "text": "It has spread.", "label": "malignant"}\n')
        self.write("labels.csv", [{"patient": row["patient"], "label": row["label"]} for row in rows[::2]])
        document = self.of_table("classification", "labels.csv")
        self.assertEqual([document[key] for key in ("unit", "patients", "notes", "notes_without_label")],
                         ["patient", 7, 14, 4])
        self.assertEqual(document["models"][0]["confusion"], [[2, 3], [0, 2]])

    def test_a_table_of_patients_is_scored_only_on_annotated_labels(self) -> None:
        self.write("notes.jsonl", [{"patient_id": f"P{i}", "note_id": "N0", "text": f"Report {i}.", "label": "a"}
                                   for i in range(4)])
        self.write("labels.csv", [{"patient": f"P{i}", "labels": "a;b"} for i in range(4)])
        for flags, accuracy in (((), 0), (("--annotated=a",), 1)):
            document = self.of_table("classification", "labels.csv", "--labels=a,b", "--multi-label", *flags)
            self.assertEqual(document["models"][0]["accuracy"]["value"], accuracy)

    def test_a_table_that_does_not_fit_the_notes_is_refused(self) -> None:
        rows = self.write_labelled(4, 1)
        wrong: list[tuple[list[Json], str]] = [
            (rows[1:], "no label for 1 of the 4 notes"),
            (rows + rows[:1], "labels.csv:6: an earlier row is about the same note"),
            ([row | {"note": "other"} for row in rows], "no row has the patient and the note ID"),
            ([{"label": "benign"}], "no column is called patient or note"),
            ([row | {"p_benign": "nan", "p_malignant": 1} for row in rows], "p_benign must be a number from 0 to 1"),
            ([row | {"p_malignant": 1} for row in rows], "'benign' is not among the labels")]
        for table, cause in wrong:
            self.write("labels.csv", table)
            self.assertIn(cause, self.refusal("eval", "classification", "--predictions", "labels.csv",
                                              "--data", "notes.jsonl"))

    def test_a_threshold_is_advised_and_used_only_if_it_is_given(self) -> None:
        self.write("notes.jsonl", [{"patient_id": "A", "note_id": "1", "prompt": "zinc iron gold zinc tea\nFacts:",
                                    "completion": '{"drug": ["zinc", "iron"]}'}])
        facts = {"zinc": 0.9, "iron": 0.57, "gold": 0.55, "Zinc": 0.1, "tea": 0.2}
        self.write("facts.csv", [{"patient": "A", "note": "1", "kind": "drug", "value": value, "confidence": confidence}
                                 for value, confidence in facts.items()])
        model = self.of_table("extraction", "facts.csv")["models"][0]
        self.assertEqual(model["all"]["strict"]["precision"], 0.5)
        self.assertEqual(model["best_threshold"], {"threshold": 0.56, "found": 2, "precision": 1, "recall": 1, "f1": 1})
        self.assertEqual({step["threshold"]: step["found"] for step in model["thresholds"][5::2]},
                         {0.2: 4, 0.4: 3, 0.6: 1, 0.8: 1})
        strict = self.of_table("extraction", "facts.csv", "--threshold", "0.57")
        self.assertEqual(strict["models"][0]["all"]["found"], 2)
        self.assertRegex(self.succeed("eval", "extraction", "--predictions", "facts.csv", "--data", "notes.jsonl"),
                         "`extract --threshold 0.56` .* flatters")


class ModelsTest(MeasuresTest):
    FAST = ("--backend", "plain-int8", "--threads", "1")

    def synthetic(self, patients: int) -> list[Json]:
        self.succeed("synth", "--task", "extraction", "--form", "letter", "--speciality", "urology", "--patients",
                     str(patients), "--heldout", "0.5", "--out", "split.jsonl")
        return [json.loads(line) for line in (self.folder / "split.jsonl").read_text().splitlines()]

    def train(self, model: Path, *settings: str) -> None:
        self.succeed("init", "--model", model, "--notes", "notes.jsonl", "--epsilon", "8", "--patients", "40",
                     "--rounds", "1", "--practice", "--backend", "plain-int8", "--output", "study.toml",
                     *(word for one in ("run.steps_per_round=2", *settings) for word in ("--set", one)))
        self.succeed("train", "study.toml")

    def test_a_file_is_scored_whole_unless_it_has_a_split(self) -> None:
        notes = self.synthetic(6)
        heldout = sum(note["split"] == "heldout" for note in notes)
        self.write("notes.jsonl", [{key: note[key] for key in ("prompt", "completion")} for note in notes])
        command = ("eval", "extraction", "--model", EXTRACTION_MODEL, *self.FAST, "--data")
        self.assertIn(f"scored whole, without a split: {len(notes)} notes", self.succeed(*command, "notes.jsonl"))
        self.assertRegex(self.succeed(*command, "split.jsonl"),
                         f"(?s)\n{heldout} notes of . held-out patients.* {len(notes) - heldout} more notes")
        whole = self.scores(*command[1:], "split.jsonl", "--split", "none")
        self.assertEqual((whole["notes"], whole["scored"]), (len(notes), "all"))
        for table, form in (("facts.csv", "csv"), ("facts.jsonl", "jsonl")):
            self.succeed("extract", "notes.jsonl", "--model", EXTRACTION_MODEL, *self.FAST, "-o", table,
                         "--format", form)
            self.assertAlmostEqual(self.of_table("extraction", table)["models"][0]["all"]["strict"]["f1"],
                                   whole["models"][0]["all"]["strict"]["f1"], delta=0.03)

    def test_a_model_without_a_task_gets_prompts_of_another_form_whole(self) -> None:
        prompts = ["He takes zinc 5 mg daily.\nDrugs:", "He takes zinc 5 mg daily. " * 400 + "\nDrugs:"]
        self.write("notes.jsonl", [{"prompt": prompt, "completion": '{"drug": ["zinc 5 mg daily"]}'}
                                   for prompt in prompts])
        model = self.scores("extraction", "--model", EXTRACTION_MODEL, "--data", "notes.jsonl", "--threshold=0",
                            *self.FAST)["models"][0]
        self.assertEqual((model["unanswered"], model["all"]["facts"]), (1, 2))
        self.assertGreater(model["all"]["found"], 0)

    def test_only_the_kinds_of_the_task_are_scored(self) -> None:
        notes = self.synthetic(12)
        self.write("notes.jsonl", notes)
        self.train(EXTRACTION_MODEL, 'task.kinds=["drug"]')
        document = self.scores("extraction", "--adapter", "runs/study/adapter", "--no-base", "--data", "notes.jsonl",
                               *self.FAST)
        self.assertEqual([(model["model"], list(model["kinds"])) for model in document["models"]],
                         [("with the adapter", ["drug"])])
        self.assertEqual(document["facts_of_other_kinds"],
                         sum(len(values) for note in notes if note["split"] == "heldout"
                             for kind, values in json.loads(note["completion"]).items() if kind != "drug"))
        self.assertIn("score it with `eval extraction`", self.refusal("eval", "classification", "--run", "study"))

    def test_a_run_is_scored_as_its_tables_are_and_its_report_shows_the_scores(self) -> None:
        self.write("notes.jsonl", [{"patient_id": f"=P{i}", "text": f"He has {('a cough', 'gout')[i % 2]}, {i}.",
                                    "label": ("lung", "<joint>")[i % 2], "split": "train" if i < 30 else "test"}
                                   for i in range(40)])
        self.train(MODEL)
        document = self.scores("classification", "--run", "study", *self.FAST)
        self.assertEqual([model["model"] for model in document["models"]], ["base model", "federated"])
        self.assertEqual((document["notes"], document["scored"]), (10, "heldout"))
        stored = self.folder / "runs/study/classification.json"
        self.assertEqual(json.loads(stored.read_text()), document)
        for table, form, per in (("labels.csv", "csv", "note"), ("labels.jsonl", "jsonl", "patient")):
            self.succeed("classify", "notes.jsonl", "--run", "study", *self.FAST, "-o", table, "--format", form,
                         "--per", per, "--keep", "label")
            again = self.of_table("classification", table)
            self.assertEqual(again["rows_of_other_notes"], 30)
            self.assertEqual(again["models"][0]["confusion"], document["models"][1]["confusion"])
            self.assertAlmostEqual(again["models"][0]["log_loss"]["value"],
                                   document["models"][1]["log_loss"]["value"], 3)
        self.assertEqual(self.scores("classification", "--run", "study", "--data", "notes.jsonl", "--split", "none",
                                     "--no-base", *self.FAST)["notes"], 40)
        self.assertEqual(json.loads(stored.read_text()), document, "scores of other notes are not the run's")
        # The first version of the file, less the parts that the report does not show.
        figures = {"accuracy": {"value": 0.9, "low": 0.8, "high": 1}, "auroc": None,
                   "macro_f1": {"value": 0.5, "low": 0.4, "high": 0.6}, "calibration_error": None}
        sample = {"version": 1, "notes": 10, "patients": 10, "majority": figures | {"model": "majority class"},
                  "models": [figures | {"model": "<mine>"}]}
        for content, shown in ((document, "trained model"),
                               (sample, "&lt;mine&gt;</td><td class=\"number\">90.0 % (80.0")):
            stored.write_text(json.dumps(content))
            self.succeed("report", "study", "--output", "report.html")
            section = (self.folder / "report.html").read_text().partition("<h2>Classification</h2>")[2]
            for part in ("10 notes of 10 held-out patients", "majority class", shown):
                self.assertIn(part, section.partition("</section>")[0])


if __name__ == "__main__":
    unittest.main()
