#!/usr/bin/env python3
"""Measures how labels are learned from their names, and prints the tables of results.md.

CORPORA holds the folders tcga-registry, codiesp, terms, mts-dialog and medical-abstracts. Runs are kept in the work
folder, so a second call runs only what is missing.
"""

import argparse
import csv
import gzip
import io
import json
import random
import re
import shutil
import statistics
import subprocess
import tarfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

from local_runs import ROOT

ENCODER = ("--model", "sentence-transformers/all-MiniLM-L6-v2")
QUICK = ("--effort", "quick")
FIELDS = ("type", "site", "t", "n", "grade", "side")

Rows = list[dict[str, str]]


def read_rows(path: Path) -> Rows:
    with (gzip.open if path.suffix == ".gz" else open)(path, "rt", newline="") as file:
        return list(csv.DictReader(file))


def known_accuracy(rows: list[dict[str, Any]], truth: dict[str, dict[str, str]], field: str) -> float:
    """Returns how often the likeliest value is right where the registry has one."""
    def likeliest(row: dict[str, Any]) -> str:
        return max((name for name in row if name.startswith(f"p_{field}=") and not name.endswith("=(none)")),
                   key=row.__getitem__)

    return 100 * statistics.mean(likeliest(row) == f"p_{field}={truth[row['patient']][field]}"
                                 for row in rows if truth[row["patient"]][field])


def print_row(title: str, values: list[float]) -> None:
    print(f"| {title} | {' | '.join(f'{value:.1f}' for value in values)} |", flush=True)


class Benchmark:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.corpora = options.corpora.resolve()
        self.registry_file = self.corpora / "tcga-registry/registry.csv"
        self.names = ("--names", self.corpora / "tcga-registry/names.csv")
        self.registry = {row["patient_id"]: row for row in read_rows(self.registry_file)}
        reports = read_rows(self.corpora / "tcga-registry/reports.csv.gz")
        self.train = [one | {"split": "train"} for one in reports if one["split"] not in (options.split, "test")]
        self.scored = [one | {"split": "heldout"} for one in reports if one["split"] == options.split]
        self.abstracts = read_rows(self.corpora / "medical-abstracts/medical_tc_test.csv")

    def call(self, *words: object) -> str:
        return subprocess.check_output([self.options.program.resolve(), *map(str, words)], cwd=self.options.work,
                                       text=True)

    def write(self, name: str, rows: Rows) -> str:
        with (self.options.work / f"{name}.csv").open("w", newline="") as file:
            table = csv.DictWriter(file, list(rows[0]))
            table.writeheader()
            table.writerows(rows)
        return f"{name}.csv"

    def run(self, name: str, *answers: object, command: str = "train") -> str:
        """Trains with init's answers, unless that was done."""
        if not (self.options.work / "runs" / name / "adapter").exists():
            shutil.rmtree(self.options.work / "runs" / name, ignore_errors=True)
            (self.options.work / f"{name}.toml").unlink(missing_ok=True)
            self.call("init", *answers, "--practice", "--epsilon", 8, "-o", f"{name}.toml")
            self.call(command, f"{name}.toml")
        return name

    def scores(self, run: str, *data: object) -> dict[str, Any]:
        return dict(json.loads(self.call("eval", "classification", "--run", run, *data, "--no-base", "--json")))

    def repeated(self, name: str, *answers: object) -> list[dict[str, Any]]:
        return [self.scores(self.run(f"{name}-{seed}", *answers)) for seed in range(self.options.seeds)]

    def median(self, measure: str, name: str, *answers: object) -> float:
        return float(statistics.median(100 * one["models"][-1][measure]["value"]
                                       for one in self.repeated(name, *answers)))

    def labelled(self, *fields: str) -> tuple[object, ...]:
        return "--label-file", self.registry_file, "--label", ",".join(fields)

    def six_fields(self, title: str, name: str, train: Rows, *answers: object, others: Rows | None = None) -> None:
        notes = self.write(name, train + self.scored + (others or []))
        runs = [self.run(f"{name}-{seed}", "--notes", notes, *self.labelled(*FIELDS), *self.names, *answers,
                         "--patients", round(len(train), -2)) for seed in range(self.options.seeds)]
        scored = self.write("heldout", [one for one in self.scored + (others or []) if one["split"] == "heldout"])
        middle = sorted((self.accuracies([(run, scored)]) for run in runs), key=sum)[len(runs) // 2]
        print_row(title, [*middle, statistics.mean(middle)])

    def quick(self) -> None:
        self.six_fields("`quick`", "quick", self.train, *QUICK)
        self.six_fields("… the first 300 reports", "quick-300", self.train[:300], *QUICK)

    def encoder(self) -> None:
        self.six_fields("MiniLM", "encoder", self.train, *ENCODER)
        self.six_fields("… the first 300 reports", "encoder-300", self.train[:300], *ENCODER)

    def unrelated(self, name: str = "encoder-unrelated", *answers: object) -> None:
        sections = [one["section_text"] for one in read_rows(self.corpora / "mts-dialog/MTS-Dialog-TrainingSet.csv")]
        for kind, texts in (("notes", sections), ("abstracts", [one["medical_abstract"] for one in self.abstracts])):
            draw = random.Random(1)
            others = [one | {"text": text} for one in self.train + self.scored for text in draw.sample(texts, 5)]
            self.six_fields(f"… with five unrelated {kind} for each patient", f"{name}-{kind}", self.train,
                            *(answers or ENCODER), others=others)

    def tfidf(self) -> None:
        from sklearn.feature_extraction.text import TfidfVectorizer  # noqa: PLC0415
        from sklearn.svm import LinearSVC  # noqa: PLC0415

        words = TfidfVectorizer(ngram_range=(1, 2), min_df=2, sublinear_tf=True)
        matrices = words.fit_transform(one["text"] for one in self.train), words.transform(
            one["text"] for one in self.scored)

        def known(matrix: Any, reports: Rows, field: str) -> tuple[Any, list[str]]:  # noqa: ANN401
            values = [self.registry[one["patient_id"]][field] for one in reports]
            return matrix[[i for i, value in enumerate(values) if value]], [value for value in values if value]

        found = [100 * LinearSVC().fit(*known(matrices[0], self.train, field)).score(
            *known(matrices[1], self.scored, field)) for field in FIELDS]
        print_row("TF-IDF with a linear SVM, no noise", [*found, statistics.mean(found)])

    def stage(self, *model: str) -> None:
        notes = self.write("stage", [one for one in self.train + self.scored if self.registry[one["patient_id"]]["t"]])
        answers = ("--notes", notes, *self.labelled("t"), *(model or ENCODER), "--patients",
                   round(sum(bool(self.registry[one["patient_id"]]["t"]) for one in self.train) + 49, -2))
        patterns = self.write("patterns", [{"value": f"T{digit}", "pattern": rf"\b[yr]?p ?T ?{digit}"}
                                           for digit in "1234"])
        name = "stage-quick" if model else "stage"
        print_row("T alone, macro F1", [self.median("macro_f1", name, *answers)])
        print_row("… with a pattern", [self.median("macro_f1", f"{name}-pattern", *answers, "--names", patterns)])

    def evidence(self, run: str = "quick-0") -> None:
        """Counts the right answers whose evidence has the T stage, among reports that state it."""
        rows = csv.DictReader(io.StringIO(self.call("classify", self.write("scored", self.scored), "--run", run)))
        texts = {one["patient_id"]: one["text"] for one in self.scored}
        found = [bool(re.search(row["t"], row["t_evidence"], re.I)) for row in rows
                 if row["t"] == self.registry[row["patient"]]["t"] != ""
                 and re.search(row["t"], texts[row["patient"]], re.I)]
        print_row(f"evidence has the stated T stage, of {len(found)}", [100 * statistics.mean(found)])

    def institutions(self) -> None:
        """Scores each institution's models on its own reports, and on those of institutions outside the study."""
        names = sorted({one["hospital"] for one in self.train if re.fullmatch(r"h\d+", one["hospital"])})
        files = [self.write(name, [one for one in self.train + self.scored if one["hospital"] == name])
                 for name in names]
        others = self.write("others", [one for one in self.scored if one["hospital"] not in names])
        labels = [f"{field}={value}" for field in FIELDS
                  for value in sorted({row[field] for row in self.registry.values()} - {""})]
        bound = round(max(sum(one["hospital"] == name for one in self.train) for name in names) + 49, -2)
        scored = sorted({one["hospital"] for one in self.scored} & set(names))  # Own models need held-out reports.
        table: dict[str, list[list[float]]] = {"alone": [], "study": [], "own": []}
        for seed in range(self.options.seeds):
            study = self.run(f"twenty-{seed}", "--notes", *files, *self.labelled(*FIELDS), *self.names, *QUICK,
                             "--labels", ",".join(labels), "--patients", bound, "--set", "privacy.noise=shared",
                             command="simulate")
            for name in scored:
                if not (self.options.work / f"runs/{study}-{name}-alone/adapter").exists():
                    self.call("train", "--internal", study, "--hospital", name)
            for model, rows in table.items():
                runs = [study if model == "study" else f"{study}-{name}-{model}" for name in scored]
                rows.append([self.pooled([(run, f"{name}.csv") for run, name in zip(runs, scored, strict=True)]),
                             self.pooled([(run, others) for run in set(runs)])])
        for model, rows in table.items():
            print_row(model, [statistics.median(column) for column in zip(*rows, strict=True)])

    def pooled(self, pairs: list[tuple[str, str]]) -> float:
        return statistics.mean(self.accuracies(pairs))

    def accuracies(self, pairs: list[tuple[str, str]]) -> list[float]:
        """Returns each field's accuracy on the held-out reports of all these files."""
        held = {one["patient_id"] for one in self.scored}
        rows = [row for run, notes in pairs for row in json.loads(
            self.call("classify", notes, "--run", run, "--format=json")) if row["patient"] in held]
        return [known_accuracy(rows, self.registry, field) for field in FIELDS]

    def codiesp(self, *model: str) -> None:
        terminology = self.corpora / "terms/icd10cm.csv.gz"
        categories = sorted({row["category"] for row in read_rows(terminology)})
        notes, codes = [], []
        with tarfile.open(self.corpora / "codiesp/codiesp.tar.gz") as archive:
            for member in archive:
                path, file = Path(member.name), archive.extractfile(member)
                if file and path.parent.name == "text_files_en" and path.suffix == ".txt":
                    notes.append({"patient_id": path.stem, "text": file.read().decode(),
                                  "split": "train" if path.parts[0] == "train" else "heldout"})
                elif file and path.name in ("trainD.tsv", "devD.tsv"):
                    codes += [{"patient_id": case, "icd_code": code[:3].upper()}
                              for case, code in map(str.split, file.read().decode().splitlines())]
        print_row("CodiEsp, micro F1", [self.median(
            "micro_f1", "codiesp-quick" if model else "codiesp", "--notes", self.write("codiesp", notes),
            "--label-file", self.write("codes", codes), "--multi-label", "--labels", ",".join(categories),
            "--uncoded", "none", "--names", terminology, "--patients", 500, *(model or ENCODER))])

    def medical_abstracts(self) -> None:
        unique = {one["medical_abstract"]: one["condition_label"] for one in reversed(self.abstracts)}
        held = {"test": 0, "development": 1}[self.options.split]
        notes = self.write("abstracts", [
            {"patient_id": str(i), "text": text, "label": label, "split": "heldout" if i % 5 == held else "train"}
            for i, (text, label) in enumerate(unique.items()) if held == 0 or i % 5])
        names = [row["condition_name"] for row in read_rows(self.corpora / "medical-abstracts/medical_tc_labels.csv")]
        answers = ("--notes", notes, "--labels", "1,2,3,4,5", "--label-names", ",".join(names), "--patients",
                   1700 if held else 2300)
        for title, name, more in (("MiniLM", "fourth", ENCODER), ("`quick`", "quick", QUICK)):
            print_row(f"abstracts, {title}, macro F1", [self.median("macro_f1", f"abstracts-{name}", *answers, *more)])


ROWS: dict[str, Callable[[Benchmark], None]] = {
    "quick": Benchmark.quick, "encoder": Benchmark.encoder, "unrelated": Benchmark.unrelated, "tfidf": Benchmark.tfidf,
    "unrelated-quick": lambda benchmark: benchmark.unrelated("quick-unrelated", *QUICK),
    "stage-quick": lambda benchmark: benchmark.stage(*QUICK), "stage": Benchmark.stage, "evidence": Benchmark.evidence,
    "institutions": Benchmark.institutions, "codiesp-quick": lambda benchmark: benchmark.codiesp(*QUICK),
    "codiesp": Benchmark.codiesp, "abstracts": Benchmark.medical_abstracts}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("corpora", type=Path)
    parser.add_argument("work", type=Path)
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    parser.add_argument("--split", default="test", choices=("development", "test"))
    parser.add_argument("--seeds", type=int, default=3, help="runs of each kind, which differ in their noise")
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS))
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    benchmark = Benchmark(options)
    for row in options.rows:
        ROWS[row](benchmark)


if __name__ == "__main__":
    main()
