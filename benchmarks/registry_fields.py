#!/usr/bin/env python3
"""Compares one run for all fields of a registry with a run for each, and prints the table of results.md.

The corpus is a folder with reports.csv.gz (patient_id, split, text) and registry.csv. Scores are kept in the work
folder, so a second call runs only what is missing.
"""

import argparse
import csv
import gzip
import json
import subprocess
from pathlib import Path
from typing import Any

from local_runs import ROOT

MODEL = "sentence-transformers/all-MiniLM-L6-v2"
FIELDS = ("type", "site", "t", "n", "grade", "side")

Rows = list[dict[str, str]]


def write_reports(options: argparse.Namespace) -> tuple[Rows, Rows]:
    """Writes the first training reports and the scored ones to the work folder, and returns both."""
    with gzip.open(options.corpus / "reports.csv.gz", "rt", newline="") as file:
        reports = list(csv.DictReader(file))
    train = [one for one in reports if one["split"] == "train"][:options.reports]
    scored = [one | {"split": "heldout"} for one in reports if one["split"] == options.split][:options.scored]
    with (options.work / "reports.csv").open("w", newline="") as file:
        table = csv.DictWriter(file, list(train[0]))
        table.writeheader()
        table.writerows(train + scored)
    return train, scored


def run(options: argparse.Namespace, name: str, fields: tuple[str, ...], *privacy: str) -> dict[str, Any]:
    """Returns the document of `eval classification` for a run with init's answers."""
    def call(*words: str | Path) -> bytes:
        return subprocess.check_output([options.program.resolve(), *words], cwd=options.work)

    kept = options.work / f"{name}.json"
    if not kept.exists():
        (options.work / f"{name}.toml").unlink(missing_ok=True)
        call("init", "--model", MODEL, "--notes", "reports.csv", "--label", ",".join(fields),
             "--label-file", options.corpus.resolve() / "registry.csv", "--patients", str(options.reports),
             "--backend", "plain-int8", *privacy, "-o", f"{name}.toml")
        call("train", f"{name}.toml")
        kept.write_bytes(call("eval", "classification", "--run", name, "--no-base", "--json"))
    return dict(json.loads(kept.read_text()))


def tfidf_accuracies(corpus: Path, train: Rows, scored: Rows) -> list[float]:
    from sklearn.feature_extraction.text import TfidfVectorizer  # noqa: PLC0415
    from sklearn.svm import LinearSVC  # noqa: PLC0415

    with (corpus / "registry.csv").open(newline="") as file:
        registry = {row["patient_id"]: row for row in csv.DictReader(file)}
    words = TfidfVectorizer(ngram_range=(1, 2), min_df=2, sublinear_tf=True).fit(one["text"] for one in train)

    def known(reports: Rows, field: str) -> tuple[Any, list[str]]:
        own = [one for one in reports if registry[one["patient_id"]][field]]
        return words.transform(one["text"] for one in own), [registry[one["patient_id"]][field] for one in own]

    return [LinearSVC().fit(*known(train, field)).score(*known(scored, field)) for field in FIELDS]


def print_row(title: str, accuracies: list[float]) -> None:
    cells = [f"{100 * value:.1f}" for value in (*accuracies, sum(accuracies) / len(accuracies))]
    print(f"| {title} | {' | '.join(cells)} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("corpus", type=Path)
    parser.add_argument("work", type=Path)
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    parser.add_argument("--reports", type=int, default=1500, help="training reports")
    parser.add_argument("--scored", type=int, default=500, help="scored reports")
    parser.add_argument("--split", default="test", choices=("development", "test"))
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    train, scored = write_reports(options)
    print(f"| run | {' | '.join(FIELDS)} | mean |\n|{'---|' * (len(FIELDS) + 2)}")
    together = run(options, "all", FIELDS, "--internal")["fields"].values()
    for title, documents in (
            ("one run, no noise", together),
            ("a run for each field, no noise", [run(options, field, (field,), "--internal") for field in FIELDS]),
            ("one run, epsilon 8", run(options, "private", FIELDS, "--practice", "--epsilon=8")["fields"].values())):
        print_row(title, [one["models"][-1]["accuracy"]["value"] for one in documents])
    print_row("majority class", [one["majority"]["accuracy"]["value"] for one in together])
    print_row("TF-IDF with a linear SVM, no noise", tfidf_accuracies(options.corpus, train, scored))


if __name__ == "__main__":
    main()
