#!/usr/bin/env python3
"""Measures what a hospital's own model gains from a study, and prints the tables of results.md.

Runs and scores are kept in the work folder, so a second call runs only what is missing.
"""

import argparse
import dataclasses
import json
import random
import shutil
import statistics
from pathlib import Path

from local_runs import ROOT, Program, write_notes
from results_corpora import Note, deal, part, read_corpus, read_lines

MODEL = "sentence-transformers/all-MiniLM-L6-v2"
SOURCES = ("abstracts", "criteria", "drug-labels", "reviews", "trials")
TASKS = {"phee": ("--kinds", "age", "disorder", "dose", "drug", "effect", "route"),
         "sources": ("--kinds", "condition")}
MODELS = ("study", "alone", "own")
WATCHED_NOTES = 4  # A run scores its held-out notes after every round, so it gets only a few.

Scores = dict[str, list[float]]


@dataclasses.dataclass(frozen=True)
class Study:
    title: str
    corpus: str
    hospitals: int
    patients: int
    noise: str = "shared"


STUDIES = {"phee-twenty": Study("PHEE, twenty of 50", "phee", 20, 50),
           "phee-ten": Study("PHEE, ten of 290", "phee", 10, 290),
           "phee-three": Study("PHEE, three of 966, own noise", "phee", 3, 966, "own"),
           "sources": Study("five sources, 200 each", "sources", 5, 200)}


@dataclasses.dataclass
class Measurement:
    program: Program
    study: Study
    seed: int

    def file(self, name: str) -> Path:
        return self.program.folder / name

    def write_notes(self, corpora: Path, sources: Path) -> None:
        """Writes each hospital's notes, all of them together, and the test notes of each kind."""
        study = self.study
        own: list[list[Note]]
        if study.corpus == "sources":
            own = [[note | {"split": "train"} for note in random.Random(self.seed).sample(
                read_lines(sources / f"{name}.train.jsonl"), study.patients)] for name in SOURCES]
            tests = [[note | {"split": "heldout"} for note in read_lines(sources / f"{name}.test.jsonl")]
                     for name in SOURCES]
        else:
            notes = [{"patient_id": f"row-{row}"} | note
                     for row, note in enumerate(read_corpus(self.program, study.corpus, corpora, "test"))]
            own = [part(share, "train")[:study.patients] for share in deal(notes, study.hospitals, self.seed)]
            tests = [part(notes, "heldout")]
        for i, test in enumerate(tests):
            write_notes(self.file(f"test{i}.jsonl"), own[i][:1] + test)
        for i, train in enumerate(own):
            write_notes(self.file(f"h{i}.jsonl"), train + tests[i % len(tests)][i::study.hospitals][:WATCHED_NOTES])
        write_notes(self.file("pooled.jsonl"), [note for train in own for note in train] + tests[0][:WATCHED_NOTES])

    def is_trained(self, run: str) -> bool:
        return self.file(f"runs/{run}/adapter").exists()

    def train(self, command: str, run: str, notes: list[str], *flags: object) -> None:
        if self.is_trained(run):
            return
        config = self.file(f"{run}.toml")
        config.unlink(missing_ok=True)
        shutil.rmtree(self.file(f"runs/{run}"), ignore_errors=True)
        self.program.run("init", "-o", config, "--notes", *(self.file(f"{name}.jsonl") for name in notes),
                         "--model", MODEL, "--accept-found", "--backend", "plain-int8",
                         *TASKS[self.study.corpus], *flags)
        self.program.run(command, config, "--runs", self.file("runs"))

    def train_study(self) -> None:
        study = self.study
        self.train("simulate", "study", [f"h{i}" for i in range(study.hospitals)], "--practice", "--epsilon", 8,
                   "--patients", study.patients, "--set", f"privacy.noise={study.noise}")

    def score(self, run: str, test: int = 0) -> float:
        kept = self.file(f"runs/{run}/test{test}.json")
        if not kept.exists():
            kept.write_text(self.program.run(
                "eval", "extraction", "--no-base", "--json", "--adapter",
                self.file(f"runs/{run}/adapter"), "--data", self.file(f"test{test}.jsonl")).output)
        model = json.loads(kept.read_text())["models"][-1]
        return 100 * float(model["all"]["strict"]["f1"])

    def hospital(self, index: int) -> Scores:
        """Returns each model's score on the hospital's kind of notes, followed by the other kinds."""
        name = f"h{index}"
        runs = {"study": "study", "alone": f"study-{name}-alone", "own": f"study-{name}-own"}
        if not self.is_trained(runs["alone"]):
            for model in ("alone", "own"):
                shutil.rmtree(self.file(f"runs/{runs[model]}"), ignore_errors=True)
            self.program.run("train", "--internal", "study", "--hospital", name, "--runs", self.file("runs"))
        tests = [index, *(i for i in range(len(SOURCES)) if i != index)] if self.study.corpus == "sources" else [0]
        return {model: [self.score(run, test) for test in tests] for model, run in runs.items()}

    def pooled(self) -> list[float]:
        study = self.study
        self.train("train", "pooled", ["pooled"], "--internal", "--patients", study.hospitals * study.patients)
        return [self.score("pooled", test) for test in range(len(SOURCES) if study.corpus == "sources" else 1)]


def table_row(title: str, hospitals: list[Scores], pooled: list[float], elsewhere: bool = False) -> str:
    def mean(model: str, tests: slice = slice(1)) -> float:
        return statistics.mean(score for scores in hospitals for score in scores[model][tests])

    cells = [f"{mean(model):.1f}" for model in MODELS]
    cells += [f"{mean('own') - mean('alone'):+.1f}", f"{statistics.mean(pooled):.1f}" if pooled else ""]
    if elsewhere:
        cells += [f"{mean(model, slice(1, None)):.1f}" for model in MODELS]
    return f"| {title} | {' | '.join(cells)} |"


def measure(arguments: argparse.Namespace, name: str) -> None:
    study = STUDIES[name]
    hospitals: list[Scores] = []
    pooled: list[float] = []
    for seed, count in enumerate(arguments.hospitals, 1):
        folder = arguments.work.resolve() / f"{name}-{seed}"
        folder.mkdir(parents=True, exist_ok=True)
        measurement = Measurement(Program(arguments.program, folder), study, seed)
        if not measurement.is_trained("study"):
            measurement.write_notes(arguments.corpora, arguments.sources)
            measurement.train_study()
        hospitals += map(measurement.hospital, range(len(SOURCES) if study.corpus == "sources" else count))
        if seed == 1:
            pooled = measurement.pooled()
    print(table_row(study.title, hospitals, pooled), flush=True)
    if study.corpus == "sources":
        for i, source in enumerate(SOURCES):
            print(table_row(f"… {source}", hospitals[i::len(SOURCES)], pooled[i:i + 1], elsewhere=True))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("corpora", type=Path, help="the folder that results.py reads")
    parser.add_argument("sources", type=Path, help="a folder with SOURCE.train.jsonl and SOURCE.test.jsonl")
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    parser.add_argument("--work", type=Path, default=ROOT / "build/own-model")
    parser.add_argument("--rows", nargs="+", choices=STUDIES, default=list(STUDIES))
    parser.add_argument("--hospitals", nargs="+", type=int, default=[3, 3, 3],
                        help="how many hospitals are measured with each seed; the five sources always are")
    arguments = parser.parse_args()
    print("| | the study's | own, alone | own, from the study | gain | pooled |\n|---|---|---|---|---|---|")
    for name in arguments.rows:
        measure(arguments, name)


if __name__ == "__main__":
    main()
