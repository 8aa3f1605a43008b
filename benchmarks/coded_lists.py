#!/usr/bin/env python3
"""Measures the private classifier on NEISS's visits with their public lists of codes; README.md has the commands."""

import argparse
import collections
import math
from collections.abc import Callable
from pathlib import Path

from local_runs import ROOT, Note, Program, TrainingRun
from written_answers import read_rows, write_rows

FIELDS = ("diagnosis", "body_part", "product")
ENCODER = "sentence-transformers/all-MiniLM-L6-v2"
#: A run's own verdict needs a few held-out visits. The scores come from the whole development split.
VERDICT_VISITS = 8


def coded(row: Note) -> Note:
    return {"patient_id": row["id"], "hospital": row["hospital"], "text": row["input"],
            "split": "train" if row["split"] == "train" else "heldout",
            **dict(zip(FIELDS, row["answer"].split("; ", 2), strict=True))}


class Visits:
    def __init__(self, flags: argparse.Namespace) -> None:
        self.flags, self.program = flags, Program(flags.program.resolve(), flags.work)
        rows = read_rows(flags.corpora / "neiss/pairs.csv")
        self.training = [coded(row) for row in rows if row["split"] == "train"]
        self.development = [coded(row) for row in rows if row["split"] == "development"]
        self.lists = flags.corpora / "neiss/lists.csv"

    def train(self, name: str, rows: list[Note], *flags: object, command: str = "train") -> TrainingRun:
        config = self.flags.work / f"{name}.toml"
        config.unlink(missing_ok=True)
        self.program.run("init", "--output", config, "--notes", write_rows(config.with_suffix(".csv"), rows),
                         f"--label={','.join(FIELDS)}", "--names", self.lists, f"--model={self.flags.model}",
                         "--practice", *flags, *(f"--set={one}" for one in self.flags.set))
        run = self.program.train(command, config)
        print(f"{name}: {run.process}; the adapter is {run.folder / 'adapter'}", flush=True)
        return run

    def train_one(self, name: str, rows: list[Note], epsilon: float) -> TrainingRun:
        notes = [{key: row[key] for key in row if key != "hospital"}
                 for row in rows + self.development[:VERDICT_VISITS]]
        return self.train(name, notes, f"--epsilon={epsilon:g}", f"--patients={100 * math.ceil(len(rows) / 100)}")

    def print_score(self, name: str, run: TrainingRun) -> None:
        notes = [{key: row[key] for key in ("patient_id", "text")} for row in self.development]
        table = self.flags.work / f"{name}-answers.csv"
        table.unlink(missing_ok=True)
        self.program.run("classify", write_rows(self.flags.work / "development.csv", notes), "--adapter",
                         run.folder / "adapter", "-o", table)
        pairs = list(zip(read_rows(table), self.development, strict=True))
        exact = sum(all(row[field] == truth[field] for field in FIELDS) for row, truth in pairs)
        print(f"{name}: {100 * exact / len(pairs):.1f} % of {len(pairs)} answers are exact")
        for field in FIELDS:
            answers = [(float(row[f"{field}_confidence"]), row[field] == truth[field]) for row, truth in pairs]
            print(f"  {field}: accuracy {100 * sum(right for _, right in answers) / len(pairs):.1f} %, "
                  f"calibration error {100 * calibration_error(answers):.1f} points", flush=True)


def calibration_error(answers: list[tuple[float, bool]]) -> float:
    """Returns the mean distance between confidence and accuracy, in ten bins of confidence."""
    excess: dict[int, float] = collections.defaultdict(float)
    for confidence, is_right in answers:
        excess[min(int(10 * confidence), 9)] += confidence - is_right
    return sum(map(abs, excess.values())) / len(answers)


def one_hospital(visits: Visits) -> None:
    for epsilon in visits.flags.epsilon:
        name = f"epsilon-{epsilon:g}"
        visits.print_score(name, visits.train_one(name, visits.training, epsilon))


def hospitals(visits: Visits) -> None:
    """Gives each hospital one held-out visit, which is a copy, so that all training visits stay."""
    sizes = collections.Counter(row["hospital"] for row in visits.training)
    heldout = [visits.development[0] | {"patient_id": f"held-{name}", "hospital": name} for name in sizes]
    visits.print_score("study", visits.train(
        "study", visits.training + heldout, f"--epsilon={visits.flags.epsilon[0]:g}",
        f"--patients={max(sizes.values())}", f"--hospitals={len(sizes)}", "--partition-by=hospital",
        "--set=privacy.noise=shared", command="simulate"))


def scale(visits: Visits) -> None:
    """Trains on all visits, on a tenth of them, and on all with a tenth of the products, which take their place."""
    epsilon = visits.flags.epsilon[0]
    visits.train_one("all", visits.training, epsilon)
    visits.train_one("few-visits", visits.training[::10], epsilon)
    values = read_rows(visits.lists)
    products = [row["name"] for row in values if row["field"] == "product"]
    kept = {name: products[place - place % 10] for place, name in enumerate(products)}
    visits.lists = write_rows(visits.flags.work / "short-lists.csv",
                              [row for row in values if kept.get(row["name"], row["name"]) == row["name"]])
    for row in visits.training + visits.development:
        row["product"] = kept[row["product"]]
    visits.train_one("few-products", visits.training, epsilon)


COMMANDS: dict[str, Callable[[Visits], None]] = {"one": one_hospital, "hospitals": hospitals, "scale": scale}


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("corpora", type=lambda path: Path(path).resolve(), help="folder with neiss/")
    parser.add_argument("work", type=lambda path: Path(path).resolve(), help="folder for the runs")
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    parser.add_argument("--model", default=ENCODER, help='an encoder, or "none"')
    parser.add_argument("--epsilon", type=float, nargs="+", default=[8], help='"inf" trains without noise')
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="a further setting")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", choices=COMMANDS)
    add_arguments(parser)
    flags = parser.parse_args()
    flags.work.mkdir(parents=True, exist_ok=True)
    COMMANDS[flags.command](Visits(flags))


if __name__ == "__main__":
    main()
