#!/usr/bin/env python3
"""Plays random histories in which models touch later runs in every known way.

Each run has new notes and an account of its own, so only its statement can know of the earlier ones. Its epsilon
may not be below dp-accounting's for all runs that it depends on, and a model without noise must stop it.
HIPPOCRYPT_SEEDS=0-20 plays other histories, and HIPPOCRYPT_WAYS=brat,masked only these ways.
"""

import csv
import io
import json
import os
import random
import re
import shutil
import unittest
import urllib.request
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from front_end import PATIENCE_S, FrontEndTest
from program import SOURCE
from reference_accountant import GRID, Row, epsilon_of
from served import TOKEN_FLAG, token_opener

ENCODER = SOURCE / "data/encoder"
WAYS = ("started", "from_adapter", "merged", "second_model", "label_studio", "doccano", "brat", "served",
        "served_version", "chosen", "masked", "converted", "federated")
MODEL_FIGURE = r"Epsilon (\d+\.\d+)"
SPAN = (8, 13)


@dataclass
class Model:
    name: str
    ancestors: frozenset[str]  # includes the model itself
    lacks_noise: bool

    @property
    def adapter(self) -> str:
        return f"runs/{self.name}/adapter"


@dataclass
class Use:
    """Holds how a run is started so that it depends on a model."""

    notes: str
    flags: tuple[str, ...] = ()
    command: str = "train"


class History(FrontEndTest):
    def __init__(self, seed: int) -> None:
        super().__init__("play")
        self.seed, self.dice = seed, random.Random(seed)
        self.rows: dict[str, list[Row]] = {}

    def __str__(self) -> str:
        return f"history {self.seed}"

    def play(self) -> None:
        self.environment["OMP_NUM_THREADS"] = "1"
        self.configure("teacher", Use(self.notes("teacher")))
        self.succeed("train", "federation.toml", "--public", "--set=run.steps_per_round=40",
                     "--set=head.learning_rate=10")
        self.fit_teacher_to_any_base()
        self.configure("open", Use(self.notes("open")), 'noise_multiplier = 0\nledger = "run"')
        self.succeed("train", "federation.toml")
        noiseless = Model("open", frozenset({"open"}), True)
        models = [self.run_on("first", Use(self.notes("first")), Model("", frozenset(), False))]
        ways = os.environ.get("HIPPOCRYPT_WAYS", ",".join(WAYS)).split(",")
        for way in self.dice.sample(ways, len(ways)):
            with self.subTest(way):
                use = getattr(self, way)
                self.check_refusal(f"stopped-{way}", use(noiseless, f"stopped-{way}"), noiseless)
                parent = self.dice.choice(models)
                model = self.run_on(way, use(parent, way), parent)
                models += [model] if way not in {"second_model", "federated"} else []
        way = self.dice.choice([way for way in ways if way != "federated"] or ["started"])
        self.run_on("accepted", getattr(self, way)(noiseless, "accepted"), noiseless)
        self.check_both_ways(models[-1])

    def fit_teacher_to_any_base(self) -> None:
        """Runs on merged models also begin with the teacher, so its record must not hold the weights of its base."""
        file = self.folder / "runs/teacher/adapter/adapter_record.json"
        record = json.loads(file.read_text())
        record["base_model"]["fingerprint"]["weights"] = {}
        file.write_text(json.dumps(record))

    def notes(self, name: str) -> str:
        with (self.folder / f"{name}.jsonl").open("w") as file:
            for i in range(12):
                text = f"Reports {('fever', 'cough')[i % 2]} on day {i} in the ward {name}."
                print(json.dumps({"patient_id": f"p{i + 1000 * len(self.rows)}", "text": text,
                                  "label": [[*SPAN, "finding"]]}), file=file)
        return f"{name}.jsonl"

    def configure(self, name: str, use: Use, privacy: str = "") -> None:
        privacy = privacy or f"noise_multiplier = {self.dice.choice((3, 4, 6))}"
        hospital = "st-anna" if use.command == "join" else name
        # Every model begins with a public one and hardly moves, so that it finds mentions despite its noise.
        start = "" if name == "teacher" else '[adapter]\nstart = "runs/teacher"\n'
        (self.folder / "federation.toml").write_text(
            f'[run]\nname = "{name}"\nrounds = 1\nsteps_per_round = 1\n[model]\npath = "{ENCODER}"\n'
            f"{start}[head]\nlearning_rate = 0.001\n"
            '[task]\ntype = "extraction"\nkinds = ["finding"]\nassertions = ["absent"]\ntagging = "words"\n'
            f'[privacy]\npatients = 20\nsampling_rate = 1\n{privacy}\n[encryption]\noracle = "plain-int8"\n'
            f'[secagg]\nenabled = false\n[[hospital]]\nname = "{hospital}"\nnotes = "{use.notes}"\n')

    def arguments(self, name: str, use: Use) -> tuple[str, ...]:
        self.configure(name, use)
        if use.command != "join":
            return (use.command, "federation.toml", *use.flags)
        if not (self.folder / "ca").exists():
            self.provision()
        self.write_site(self.serve("aggregator", "--run", name)[0], notes=use.notes)
        return ("join", "site.toml", "--first-use")

    def ledger(self, name: str, use: Use) -> Path:
        return self.folder / "accounts/hospitals" / ("st-anna" if use.command == "join" else name) / "ledger.sqlite"

    def check_refusal(self, name: str, use: Use, model: Model) -> None:
        refusal = self.refusal(*self.arguments(name, use))
        self.assertRegex(refusal, f"{model.name}.* without noise.*allow.not.private")
        self.assertFalse(self.ledger(name, use).exists())
        if use.command == "join":
            self.service.kill()

    def run_on(self, name: str, use: Use, parent: Model) -> Model:
        said = self.succeed(*self.arguments(name, use), *(["--allow-not-private"] if parent.lacks_noise else []))
        if use.command == "join":
            self.assertEqual(self.service.wait(PATIENCE_S), 0)
        self.rows[name] = list(csv.DictReader(io.StringIO(self.succeed("ledger", "export", self.ledger(name, use)))))
        model = Model(name, parent.ancestors | {name}, parent.lacks_noise)
        copies = [*self.folder.glob(model.adapter), *self.folder.glob(f"*/{name}-[0-9a-f]*/adapter")]
        self.assertEqual(len(copies), 2 if use.command == "join" else 1)
        for folder in copies:
            self.check_statement(folder, model)
        if model.lacks_noise:
            self.assertNotIn("may be shared", said)
        return model

    def check_statement(self, folder: Path, model: Model) -> None:
        stated = json.loads((folder / "privacy_statement.json").read_text())
        names = [run["run"].split("-")[0] for run in stated["runs"] + stated.get("evaluations", [])]
        self.assertCountEqual(names, model.ancestors)
        card = " ".join((folder / "README.md").read_text().split())
        if model.lacks_noise:
            self.assertEqual((stated["status"], stated["epsilon"]), ("not_private", None))
            self.assertNotRegex(card, f"{MODEL_FIGURE}|may leave the hospital")
            return
        least = epsilon_of((float(row["q"]), float(row["noise_multiplier"]), row["relation"])
                           for name in model.ancestors for row in self.rows[name] for _ in range(int(row["steps"])))
        self.assertEqual(stated["status"], "private", stated["warnings"])
        for figure in (stated["epsilon"], *(re.findall(MODEL_FIGURE, card) or [0])):
            self.assertGreaterEqual(float(figure), least - GRID)

    def check_both_ways(self, model: Model) -> None:
        """A model that is both the start and the suggester counts once, also in an export and a merged model."""
        both = self.run_on("both", Use(self.doccano(model, "both").notes, self.start_flags(model)), model)
        self.succeed("adapter", "export", "--adapter", both.adapter, "--peft", "exported")
        self.succeed("merge", "--adapter", "exported", "-o", "whole")
        for folder in ("exported", "whole"):
            self.check_statement(self.folder / folder, both)

    def base_flag(self, model: Model) -> str:
        """A start needs its own base model, which may be a merged one."""
        record = json.loads((self.folder / model.adapter / "adapter_record.json").read_text())
        return f"--set=model.path={record['base_model']['path']}"

    def start_flags(self, model: Model) -> tuple[str, ...]:
        return ("--set", f"adapter.start={model.adapter}", self.base_flag(model))

    # Each of the following functions is one of WAYS.

    def started(self, model: Model, name: str) -> Use:
        return Use(self.notes(name), self.start_flags(model))

    def from_adapter(self, model: Model, name: str) -> Use:
        return Use(self.notes(name), ("--from-adapter", model.adapter, self.base_flag(model)), "simulate")

    def merged(self, model: Model, name: str) -> Use:
        self.succeed("merge", "--adapter", model.adapter, "-o", f"{name}-{model.name}")
        return Use(self.notes(name), ("--set", f"model.path={name}-{model.name}"))

    def second_model(self, model: Model, name: str) -> Use:
        settings = ("count=predictions", 'values=["cough"]', "epsilon=1", f"assertion={model.adapter}")
        return Use(self.notes(name), tuple(f"--set=evaluation.{setting}" for setting in settings), "simulate")

    def suggest(self, model: Model, name: str, form: str) -> Path:
        self.succeed("extract", self.notes(name), "--adapter", model.adapter, "--format", form, "-o", f"{name}.{form}")
        return self.folder / f"{name}.{form}"

    def export_tasks(self, name: str, tasks: list[dict[str, Any]], **fields: object) -> Use:
        region = {"id": "own", "from_name": "label", "to_name": "text", "type": "labels",
                  "value": {"start": SPAN[0], "end": SPAN[1], "labels": ["finding"]}}
        exported = [{"data": task["data"], "predictions": [1],
                     "annotations": [{"result": [region | task.get("region", {})], **fields}]} for task in tasks]
        (self.folder / f"{name}.json").write_text(json.dumps(exported))
        return Use(f"{name}.json")

    def label_studio(self, model: Model, name: str) -> Use:
        return self.export_tasks(name, json.loads(self.suggest(model, name, "label-studio").read_text()))

    def doccano(self, model: Model, name: str) -> Use:
        lines = self.suggest(model, name, "doccano").read_text().splitlines()
        (self.folder / f"{name}.jsonl").write_text(
            "".join(json.dumps(json.loads(line) | {"label": [[*SPAN, "finding"]]}) + "\n" for line in lines))
        return Use(f"{name}.jsonl")

    def brat(self, model: Model, name: str) -> Use:
        folder = self.suggest(model, name, "brat")
        for file in folder.glob("*/*.ann"):
            file.write_text(f"T1\tfinding {SPAN[0]} {SPAN[1]}\t{file.with_suffix('.txt').read_text()[slice(*SPAN)]}\n")
        return Use(shutil.make_archive(str(folder), "zip", folder))

    def ask_service(self, model: Model, name: str, **variables: str) -> tuple[list[dict[str, Any]], dict[str, Any]]:
        """Returns tasks, and the prediction for the first of them."""
        lines = (self.folder / self.notes(name)).read_text().splitlines()
        tasks = [{"data": {key: json.loads(line)[key] for key in ("patient_id", "text")}} for line in lines]
        service = self.start("serve", TOKEN_FLAG, "--adapter", model.adapter, "--port", "0", "--threshold", "0",
                             **variables)
        assert service.stdout is not None
        address = re.findall(r"http://\S+", service.stdout.readline())[0]
        request = urllib.request.Request(f"{address}/predict", json.dumps({"tasks": tasks[:1]}).encode())
        with token_opener(self.folder).open(request) as answer:
            prediction = json.load(answer)["results"][0]
        service.terminate()
        return tasks, prediction

    def served(self, model: Model, name: str) -> Use:
        """The service has another ledger home, and an annotator keeps one of its regions."""
        tasks, prediction = self.ask_service(model, name, HIPPOCRYPT_HOME=str(self.folder / "service"))
        tasks[0]["region"] = {"meta": prediction["result"][0]["meta"]}
        return self.export_tasks(name, tasks)

    def served_version(self, model: Model, name: str) -> Use:
        tasks, prediction = self.ask_service(model, name)
        return self.export_tasks(name, tasks, prediction={"model_version": prediction["model_version"]})

    def chosen(self, model: Model, name: str) -> Use:
        self.succeed("extract", self.notes(name), "--adapter", model.adapter, "--min-uncertainty", "0",
                     "--keep", "text", "-o", f"{name}.csv")
        with (self.folder / f"{name}.csv").open() as table:
            rows = {row["patient"]: row for row in csv.DictReader(table)}.values()
        with (self.folder / f"{name}.csv").open("w") as table:
            csv.writer(table).writerows([("patient_id", "text", "label", "hippocrypt_origin"), *(
                (row["patient"], row["text"], json.dumps([[*SPAN, "finding"]]), row["hippocrypt_origin"])
                for row in rows)])
        return Use(f"{name}.csv")

    def masked(self, model: Model, name: str) -> Use:
        self.succeed("deidentify", self.notes(name), "--adapter", model.adapter, "--threshold", "1",
                     "--rule-set", "none", "-o", f"{name}-masked.jsonl")
        return Use(f"{name}-masked.jsonl")

    def converted(self, model: Model, name: str) -> Use:
        self.succeed("notes", "convert", self.label_studio(model, name).notes, "-o", f"{name}-converted.jsonl")
        self.succeed("deidentify", f"{name}-converted.jsonl", "-o", f"{name}-masked.jsonl")
        return Use(f"{name}-masked.jsonl")

    def federated(self, model: Model, name: str) -> Use:
        """Only the hospital knows of the model, and the aggregator's statement must count it too."""
        return Use(self.doccano(model, name).notes, command="join")


if __name__ == "__main__":
    first, _, last = os.environ.get("HIPPOCRYPT_SEEDS", "0").partition("-")
    result = unittest.TextTestRunner().run(unittest.TestSuite(map(History, range(int(first), int(last or first) + 1))))
    raise SystemExit(not result.wasSuccessful())
