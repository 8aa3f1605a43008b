#!/usr/bin/env python3
"""Measures what `classify --accuracy` answers, how often its promise fails, and when `eval` notices that.

CORPUS is the folder tcga-registry of registry_fields.py. A second call reuses the runs.
"""

import argparse
import csv
import gzip
import json
import random
import re
import statistics
import subprocess
from pathlib import Path
from typing import Any

from local_runs import ROOT
from registry_fields import FIELDS, Rows, known_accuracy, read_rows

TARGETS = (0.9, 0.95, 0.97)
SAYS_NX = re.compile(r"(?<![A-Z])N[Xx]")
STATES_RECEPTOR = re.compile(r"\b(er|o?estrogen)\b(\W+\w+){0,11}\W+(positive|negative)", re.I)


class Registry:
    def __init__(self, options: argparse.Namespace) -> None:
        self.program, self.work, self.corpus = options.program.resolve(), options.work, options.corpus.resolve()
        with gzip.open(self.corpus / "reports.csv.gz", "rt", newline="") as file:
            self.reports = list(csv.DictReader(file))
        with (self.corpus / "registry.csv").open(newline="") as file:
            self.truth = {row["patient_id"]: row for row in csv.DictReader(file)}

    def call(self, *words: str | Path) -> bytes:
        return subprocess.run([self.program, *words], cwd=self.work, check=True, capture_output=True).stdout

    def write(self, name: str, train: Rows, heldout: Rows) -> str:
        with (self.work / name).open("w", newline="") as file:
            table = csv.DictWriter(file, ["patient_id", "split", "text"], extrasaction="ignore")
            table.writeheader()
            table.writerows(one | {"split": "train"} for one in train)
            table.writerows(one | {"split": "heldout"} for one in heldout)
        return name

    def train(self, run: str, train: Rows, heldout: Rows, *labels: str | Path) -> None:
        if (self.work / "runs" / run).exists():
            return
        labels = labels or ("--label", ",".join(FIELDS), "--label-file", self.corpus / "registry.csv",
                            "--names", self.corpus / "names.csv")
        self.call("init", "--notes", self.write(f"{run}.csv", train, heldout), *labels, "--effort=quick",
                  "--patients", str(len(train)), "--practice", "--epsilon=8", "-o", f"{run}.toml")
        self.call("train", f"{run}.toml")

    def classify(self, run: str, reports: Rows, *flags: str) -> list[dict[str, Any]]:
        name = self.write("new.csv", [], reports)
        return list(json.loads(self.call("classify", name, "--run", run, "--format=json", *flags)))

    def evaluate(self, run: str, *flags: str | Path) -> dict[str, Any]:
        return dict(json.loads(self.call("eval", "classification", "--run", run, "--no-base", "--json", *flags)))

    def outcomes(self, rows: list[dict[str, Any]], field: str) -> list[bool | None]:
        """Returns whether each row agrees with the registry and its blanks, or None where it is left for review."""
        return [None if field in row.get("review", ()) else (row[field] or "") == self.truth[row["patient"]][field]
                for row in rows]


def print_shares(registry: Registry, runs: dict[str, Rows], target: float) -> None:
    """Prints medians over the runs, each of which answers its own reports."""
    figures = []
    for run, reports in runs.items():
        rows, own = registry.classify(run, reports, f"--accuracy={target}"), {}
        for field in FIELDS:
            given = [one for one in registry.outcomes(rows, field) if one is not None]
            own[f"{field} answered"] = 100 * len(given) / len(rows)
            if given:
                own[f"{field} right"] = 100 * statistics.mean(given)
            filled = [one for one in registry.outcomes([row for row in rows if row[field]], field) if one is not None]
            if filled:
                own[f"{field} filled right"] = 100 * statistics.mean(filled)
        own["no review"] = 100 * statistics.mean(not row["review"] for row in rows)
        own["NX as N0"] = sum(row["n"] == "N0" for row, one in zip(rows, reports, strict=True)
                              if SAYS_NX.search(one["text"]) and not registry.truth[row["patient"]]["n"])
        own["known values"] = statistics.mean(known_accuracy(rows, registry.truth, field) for field in FIELDS)
        figures.append(own)
    keys = dict.fromkeys(key for one in figures for key in one)
    print(f"target {target}:", ", ".join(f"{key} {statistics.median(one[key] for one in figures if key in one):.1f}"
                                         for key in keys), flush=True)
    print("  runs with a threshold:", {field: sum(one[f"{field} answered"] > 0 for one in figures) for field in FIELDS})


def print_receptor(registry: Registry, runs: dict[str, tuple[Rows, Rows]]) -> None:
    """Scores the estrogen receptor on the reports that state it."""
    truth = {row["patient_id"]: row["er"] for row in read_rows(registry.corpus / "more-fields.csv")}
    (registry.work / "receptor-names.csv").write_text("field,value,name\ner,,estrogen\n")
    for run, (train, scored) in runs.items():
        coded = [one for one in train if truth[one["patient_id"]]]
        stated = [one for one in scored if truth[one["patient_id"]] and STATES_RECEPTOR.search(one["text"])]
        registry.train(run, coded, [], "--label=er", "--label-file", registry.corpus / "more-fields.csv",
                       "--names=receptor-names.csv")
        right = sum(row["label"] == truth[row["patient"]] for row in registry.classify(run, stated))
        print(f"estrogen receptor: {right} of {len(stated)}", flush=True)


def is_missed(registry: Registry, rows: list[dict[str, Any]], field: str, target: float) -> bool:
    """Returns whether all answers, or the filled cells alone, fall short of the target."""
    for cells in (rows, [row for row in rows if row[field]]):
        given = [one for one in registry.outcomes(cells, field) if one is not None]
        if sum(given) < target * len(given):
            return True
    return False


def print_divisions(registry: Registry, heldout: Rows, divisions: int) -> None:
    """Sets thresholds on 500 of the reports. The truth is the accuracy on all, or with sampling error on the others."""
    misses = {(where, target, field): 0 for where in ("all", "others") for target in TARGETS for field in FIELDS}
    for seed in range(divisions):
        drawn = random.Random(seed).sample(heldout, 500)
        patients = {one["patient_id"] for one in drawn}
        registry.evaluate("all", "--data", registry.write("drawn.csv", [], drawn), "--accuracy=0.9",
                          "--label-file", registry.corpus / "registry.csv", "--review=drawn.sqlite")
        for target in TARGETS:
            rows = registry.classify("all", heldout, f"--accuracy={target}", "--review=drawn.sqlite")
            for where, own in (("all", rows), ("others", [row for row in rows if row["patient"] not in patients])):
                for field in FIELDS:
                    misses[where, target, field] += is_missed(registry, own, field, target)
    for where in ("all", "others"):
        for goal in TARGETS:
            print(f"misses of {goal} on {where} in {divisions} divisions:",
                  {field: misses[where, goal, field] for field in FIELDS}, flush=True)


def print_warnings(registry: Registry, hospital: str, target: float) -> None:
    """Trains and sets thresholds at one institution, and reviews the others' reports twenty at a time."""
    own = [one for one in registry.reports if one["hospital"] == hospital]
    others = [one for one in registry.reports if one["hospital"] != hospital]
    random.Random(0).shuffle(others)
    registry.train(hospital, own[::2], own[1::2])
    queue = ("--review", "checks.sqlite")
    (registry.work / queue[1]).unlink(missing_ok=True)
    rows = registry.classify(hospital, others, f"--accuracy={target}", "--sampling-rate=1", *queue)
    registry.call("review", *queue, "--format=label-studio", "-o", "tasks.json")
    tasks = json.loads((registry.work / "tasks.json").read_text())

    def decision(patient: str, field: str) -> str:
        value = registry.truth[patient][field]
        return value if f"p_{field}={value}" in rows[0] else "(none of these)" if value else "(not stated)"

    warned: dict[str, str] = {}
    for count in range(20, 601, 20):
        for task in tasks[count - 20:count]:
            task["annotations"] = [{"result": [
                {"from_name": f"field{i}", "value": {"choices": [decision(task["data"]["patient_id"], field)]}}
                for i, field in enumerate(FIELDS)]}]
        (registry.work / "export.json").write_text(json.dumps(tasks[count - 20:count]))
        assert b"and 0 are not" in registry.call("review", "export.json", *queue)
        for one in registry.evaluate(hospital, *queue)["in_use"]:
            if one["is_missed"]:
                warned.setdefault(one["field"], f"warned after {count} reviews, {one['checks']} of them of its answers")
    for field in FIELDS:
        if given := [one for one in registry.outcomes(rows, field) if one is not None]:
            print(f"thresholds of {hospital} for {target}, {field}: accuracy {100 * sum(given) / len(given):.1f} in "
                  f"{len(given)} answers; {warned.get(field, 'no warning')}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("corpus", type=Path)
    parser.add_argument("work", type=Path)
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    parser.add_argument("--seeds", type=int, default=3, help="runs, which differ in their noise")
    parser.add_argument("--divisions", type=int, default=200)
    parser.add_argument("--hospitals", nargs="*", default=[f"h0{number}" for number in range(1, 7)],
                        help="whose thresholds are used elsewhere")
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    registry = Registry(options)
    train, development, test = ([one for one in registry.reports if one["split"] == split]
                                for split in ("train", "development", "test"))
    runs = ["all", *(f"all-{seed}" for seed in range(1, options.seeds))]
    for run in runs:
        registry.train(run, train, development)
    for target in TARGETS:
        print_shares(registry, dict.fromkeys(runs, test), target)
    print_receptor(registry, {f"receptor-{run}": (train, development + test) for run in runs[:3]})
    for hospital in options.hospitals:
        print_warnings(registry, hospital, 0.9)
    print_divisions(registry, development + test, options.divisions)


if __name__ == "__main__":
    main()
