#!/usr/bin/env python3
"""Plays seeded histories of starts, counts, own models, overlaps and shared noise.

Every output must give the headline of the model's statement, and no figure may be below what dp-accounting composes
from the ledgers' rows. HIPPOCRYPT_SEEDS=0-20 plays other histories.
"""

import csv
import html
import io
import json
import math
import os
import random
import re
import unittest
from pathlib import Path
from typing import Any

from console_access_test import ConsoleTest
from parties import INVITATION, Process, StudyTest, free_address
from program import PROGRAM, SOURCE
from reference_accountant import GRID, Row, Step, epsilon_of

ENCODER = f"--model={SOURCE}/data/encoder"
HOSPITALS = ["a", "b", "c"]
SMALL = (ENCODER, "--kinds=drug", "--patients=30", "--rounds=2", "--effort=quick", "--backend=plain-int8")
HEADLINE = re.compile(r"Epsilon \d\S* at delta .*?\.(?= |$)(?: This is not confirmed.*?\.)?"
                      r"|The model is not private.*?notes\.")
SPENT = r"worst epsilon ([\d.]+) of \S+ spent at \S+(?: \(([\d.]+) if all)?"


def plain(text: str) -> str:
    return " ".join(html.unescape(re.sub(r"<[^>]*>", " ", text)).replace("\\", "").split())


def composed(rows: list[Row]) -> tuple[float, float]:
    """Returns both epsilons of a patient whom all these rows have charged."""
    def steps(all_collude: bool) -> list[Step]:
        return [(float(row["q"]), float(row["noise_multiplier"]) / math.sqrt(shares(row) if all_collude else 1),
                 row["relation"]) for row in rows for _ in range(int(row["steps"]))]

    def shares(row: Row) -> int:
        return max(1, int(row.get("contributors") or 0) - int(row.get("colluders") or 0))

    return epsilon_of(steps(False)) - GRID, epsilon_of(steps(True)) - GRID


class History(ConsoleTest, StudyTest):
    def __init__(self, seed: int) -> None:
        super().__init__("play")
        self.seed, self.dice = seed, random.Random(seed)
        self.ancestors: dict[str, set[str]] = {"": set()}
        self.shown: dict[Path, str] = {}

    def __str__(self) -> str:
        return f"history {self.seed}"

    def play(self) -> None:
        self.environment |= {"OMP_NUM_THREADS": "1", "HIPPOCRYPT_HOME": str(self.folder / "a/accounts")}
        for file, ward in zip([*HOSPITALS, "d", "e", "copy"], "abcdea", strict=True):
            notes = [{"patient_id": f"{ward}{i}", "text": f"Takes aspirin in ward {ward}, bed {i}.",
                      "entities": [[6, 13, "drug"]]} for i in range(24)]
            (self.folder / f"{file}.jsonl").write_text("".join(json.dumps(note) + "\n" for note in notes))
        self.starts = ["", self.study(shares=self.seed % 2 == 0, counts=self.seed % 4 < 3)]
        for kind in self.dice.sample(["alone", "shared", "overlap", "count"], 4):
            self.local_run(kind, self.dice.choice(self.starts))
        self.local_run("own", self.dice.choice(self.starts))
        self.local_run("after-own", self.starts[-1])
        self.open_console("--runs", str(self.folder / "runs"))
        for run, headline in self.shown.items():
            if run.parent == self.folder / "runs":
                self.assertEqual(self.ask(f"/api/runs/{run.name}")["privacy_headline"], headline)
                if run.name != "overlap":
                    self.check_text(self.send(f"/api/runs/{run.name}/statement/a", None, self.bearer)[1], headline)

    def rows(self, hospital: str) -> list[Row]:
        ledger = self.folder / f"a/accounts/hospitals/{hospital}/ledger.sqlite"
        return list(csv.DictReader(io.StringIO(self.succeed("ledger", "export", ledger)))) if ledger.exists() else []

    def study(self, shares: bool, counts: bool) -> str:
        created = self.at("centre", "study", "create", "heart", "--aggregator", free_address(), *SMALL, "--budget=40",
                          f"--epsilon={self.dice.choice((1, 2, 3))}", f"--noise={'shared' if shares else 'own'}",
                          "--count" if counts else "--set=evaluation.epsilon=0", "--hospital", *HOSPITALS)
        terms, *_ = [self.at(name, "study", "accept", INVITATION, "--yes", f"--name={name}", ENCODER,
                             f"--notes=../{name}.jsonl") for name in HOSPITALS]
        roster = re.findall(r"(?:[0-9a-f]{4} ){15}[0-9a-f]{4}", self.approve(*HOSPITALS))
        for name in HOSPITALS:
            self.at(name, "study", "accept", INVITATION, f"../centre/{name}.answer", "--yes",
                    *(f"--shared-noise={digits}" for digits in roster))
        for _ in range(1 + counts):
            running = [self.aggregator(), *(Process(self, name, PROGRAM, "join", "site.toml", "--first-use")
                                            for name in HOSPITALS)]
            summed, joined, *_ = [plain(process.ends()) for process in running]
        kept = plain((self.folder / "a/accepted_terms.txt").read_text())
        accepted = re.findall(r"epsilon from \S+ to ([\d.]+)(?:.*?and ([\d.]+) if all others do)?", kept)[0]
        announced = re.findall(r"epsilon from \S+ to ([\d.]+)(?:.*?others do, it is ([\d.]+))?", joined)[0]
        self.assertEqual(announced, accepted)
        self.check_figures(accepted, self.rows("a"))
        self.check_figures(re.findall(SPENT, joined)[0], self.rows("a"))
        (own,), (central,) = self.folder.glob("a/state/heart*"), self.folder.glob("centre/*/runs/heart*")
        for run in (own, central):
            self.ancestors[str(run)] = {row["run"] for row in self.rows("a")}
            self.check_run(run, created, terms, kept, summed, joined)
        return str(own)

    def local_run(self, kind: str, start: str) -> None:
        names = {"shared": ["d", "a", "e"], "overlap": ["copy"]}.get(kind, ["a"])
        epsilon = self.dice.choice((1, 2))
        budget = ["--internal"] if kind == "own" else [f"--epsilon={epsilon}", "--set=privacy.budget=40"]
        self.succeed("init", *SMALL, *budget, "--hospital", *names, "--notes", *(f"{name}.jsonl" for name in names),
                     *([f"--start={start}"] if start else []), "-o", f"{kind}.toml")
        # The account that is nearest to its budget is not the one that has spent most.
        settings = {"shared": ["--set=privacy.noise=shared", "--set=hospital.d.budget=2"],
                    "count": ["--set=evaluation.count=annotations"]}.get(kind, [])
        planned = json.loads(self.succeed("plan", f"{kind}.toml", *settings, "--no-calibration", "--json"))["privacy"]
        form = self.dice.choice(([], ["--json"], ["--verbose"])) if kind != "shared" else []
        said = self.succeed("simulate" if settings else "train", f"{kind}.toml", *settings, *form,
                            *{"overlap": ["--allow-overlap"], "after-own": ["--allow-not-private"]}.get(kind, []))
        run = self.folder / "runs" / kind
        self.ancestors[str(run)] = self.ancestors[start] | {kind}
        stated = self.check_run(run, json.loads(said)["privacy"]["headline"] if "--json" in form else said)
        self.assertEqual(planned["status"], stated["status"], kind)
        self.assertGreaterEqual(planned["epsilon"] or 0, (stated["epsilon"] or 0) - 1e-6, kind)
        for name in names if not form and kind != "own" else []:
            self.check_figures(re.findall(SPENT, plain(said))[0], self.rows(name))
        self.starts += [str(run)] if kind != "count" else []

    def check_figures(self, figures: tuple[Any, Any], rows: list[Row]) -> None:
        first, second = composed(rows)
        self.assertGreater(first, 0)
        self.assertGreaterEqual(float(figures[0]), first)
        self.assertGreaterEqual(float(figures[1] or figures[0]), second)

    def check_text(self, text: str, headline: str) -> None:
        self.assertEqual(set(HEADLINE.findall(plain(text))), {headline}, text)

    def check_run(self, run: Path, *texts: str) -> dict[str, Any]:
        stated: dict[str, Any] = json.loads((run / "adapter/privacy_statement.json").read_text())
        self.shown[run] = stated["headline"]
        views = (["budget"], ["budget", "--statement"], ["report", "-o", "-"], ["report", "--shareable", "-o", "-"])
        for text in (*texts, (run / "adapter/README.md").read_text(), *(self.succeed(*view, run) for view in views)):
            self.check_text(text, stated["headline"])
        for document in (json.loads(self.succeed("budget", run, "--json")),
                         json.loads(self.succeed("runs", run, "--json"))["runs"][0]):
            self.assertEqual(document["privacy"], {key: stated[key] for key in ("epsilon", *document["privacy"])})
        ancestors = self.ancestors[str(run)]
        if "own" in ancestors:
            self.assertEqual((stated["status"], stated["epsilon"]), ("not_private", None))
            self.assertIn("(run own)", stated["headline"])
        else:
            rows = [row for row in self.rows("a") + self.rows("copy") if row["run"] in ancestors]
            self.check_figures((stated["epsilon"], stated.get("collusion_epsilon")), rows)
            self.assertTrue(0 <= float(stated["headline"].split()[1]) - stated["epsilon"] + 1e-9 < 2e-4)
        return stated


if __name__ == "__main__":
    first, _, last = os.environ.get("HIPPOCRYPT_SEEDS", "0").partition("-")
    result = unittest.TextTestRunner().run(unittest.TestSuite(map(History, range(int(first), int(last or first) + 1))))
    raise SystemExit(not result.wasSuccessful())
