#!/usr/bin/env python3
"""Measures three yearly runs on cohorts of tcga-registry beside one run on all, and prints a table of results.md.

Every run charges a privacy account, in a ledger home of its own inside the work folder.
"""

import argparse
import json
import os
import random
import statistics
from pathlib import Path

from local_runs import ROOT
from registry_fields import FIELDS, QUICK, Benchmark, Rows, print_row

YEARS = ("2024", "2025", "2026")


def train_cohort(benchmark: Benchmark, name: str, reports: Rows, *answers: object) -> list[float]:
    """Returns the accuracy of each field, their mean, and the model's epsilon."""
    work = benchmark.options.work
    if not (work / "runs" / name / "adapter").exists():
        benchmark.call("init", "--notes", benchmark.write(name, reports), "--accept-found", "--patients",
                       round(len(reports) + 49, -2), "-o", f"{name}.toml", *answers)
        benchmark.call("train", f"{name}.toml")
    found = benchmark.accuracies([(name, "scored.csv")])
    statement = json.loads((work / "runs" / name / "adapter/privacy_statement.json").read_text())
    return [*found, statistics.mean(found), statement["epsilon"]]


def play(benchmark: Benchmark, seed: int) -> dict[str, list[float]]:
    def use_home(name: str) -> None:
        os.environ["HIPPOCRYPT_HOME"] = str(benchmark.options.work.resolve() / f"home-{name}-{seed}")

    first = (*benchmark.labelled(*FIELDS), *benchmark.names, *QUICK, "--epsilon", 8, "--hospital", "anna")
    reports = random.Random(seed).sample(benchmark.train, len(benchmark.train))
    rows = {}
    use_home("years")
    for number, year in enumerate(YEARS):
        start = ("--start", f"runs/{YEARS[number - 1]}-{seed}") if number else first
        rows[f"year {number + 1}"] = train_cohort(benchmark, f"{year}-{seed}", reports[number::len(YEARS)],
                                                  "--cohort", year, *start)
    use_home("all")
    rows["one run on all"] = train_cohort(benchmark, f"all-{seed}", reports, *first)
    return rows


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("corpora", type=Path)
    parser.add_argument("work", type=Path)
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    parser.add_argument("--split", default="test", choices=("development", "test"))
    parser.add_argument("--seeds", type=int, default=3, help="plays, which differ in their thirds and their noise")
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    benchmark = Benchmark(options)
    benchmark.write("scored", benchmark.scored)
    plays = [play(benchmark, seed) for seed in range(options.seeds)]
    for title in plays[0]:
        print_row(title, sorted((one[title] for one in plays), key=lambda row: row[-2])[len(plays) // 2])


if __name__ == "__main__":
    main()
