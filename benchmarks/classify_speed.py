#!/usr/bin/env python3
"""Times `classify` with a `quick` model against scikit-learn's TF-IDF with linear models, on one core each.

WORK is the folder in which registry_fields.py has trained its row `quick`. Both read the same file, and write each
field's answer. The peer's time leaves out the start of Python and the loading of its model.
"""

import argparse
import csv
import os
import statistics
import time
from pathlib import Path
from typing import Any

from local_runs import ROOT
from measured_run import measure
from registry_fields import FIELDS, read_rows
from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.svm import LinearSVC


class Peer:
    def __init__(self, reports: list[dict[str, str]], registry: dict[str, dict[str, str]], longest: int) -> None:
        self.words = TfidfVectorizer(ngram_range=(1, longest), min_df=2, sublinear_tf=True)
        matrix = self.words.fit_transform(one["text"] for one in reports)
        self.models: list[Any] = [LinearSVC().fit(matrix, [registry[one["patient_id"]][field] for one in reports])
                                  for field in FIELDS]

    def seconds(self, notes: Path) -> float:
        began = time.perf_counter()
        rows = read_rows(notes)
        matrix = self.words.transform(one["text"] for one in rows)
        with notes.with_suffix(".peer.csv").open("w", newline="") as file:
            csv.writer(file).writerows(zip((one["patient_id"] for one in rows),
                                           *(model.predict(matrix) for model in self.models), strict=True))
        return time.perf_counter() - began


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("corpora", type=Path)
    parser.add_argument("work", type=Path)
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    parser.add_argument("--copies", type=int, default=2, help="copies of the reports in the file")
    options = parser.parse_args()
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    reports = read_rows(options.corpora / "tcga-registry/reports.csv.gz")
    registry = {row["patient_id"]: row for row in read_rows(options.corpora / "tcga-registry/registry.csv")}
    notes = options.work / "timed.csv"
    with notes.open("w", newline="") as file:
        csv.writer(file).writerows([("patient_id", "text"), *((f"{one['patient_id']}-{copy}", one["text"])
                                                               for copy in range(options.copies) for one in reports)])
    peers = {"words": Peer(reports[:1000], registry, 1), "words and pairs": Peer(reports[:1000], registry, 2)}
    ratios: dict[str, list[float]] = {name: [] for name in peers}
    for _ in range(3):
        notes.with_suffix(".ours.csv").unlink(missing_ok=True)
        ours = measure(options.program, "classify", notes, "--adapter", options.work / "runs/quick-0/adapter",
                       "--threads", 1, "-o", notes.with_suffix(".ours.csv"))
        print(f"{options.copies * len(reports)} reports: {ours}")
        for name, peer in peers.items():
            ratios[name].append(peer.seconds(notes) / ours.seconds)
    for name, own in ratios.items():
        print(f"{statistics.median(own):.1f} times as fast as TF-IDF of {name}")


if __name__ == "__main__":
    main()
