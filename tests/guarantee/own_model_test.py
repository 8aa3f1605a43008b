"""A hospital's own model: `train --internal`, by itself and from a study."""

import json
import shutil
import unittest
from typing import Any

from front_end import PATIENCE_S, FrontEndTest
from program import SOURCE

NOISE = "noise_multiplier = 4\nsampling_rate = 1\n"
SHORT = ("--set", "run.steps_per_round=1", "--set", "head.rounds=2", "--set", "run.rounds=3")


class OwnModelTest(FrontEndTest):
    is_verbose = True

    def read(self, file: str) -> dict[str, Any]:
        return dict(json.loads((self.folder / file).read_text()))

    def accounts(self) -> list[dict[str, Any]]:
        return list(json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"])

    def write_study(self, *hospitals: str) -> None:
        """Writes federation.toml, in which each hospital teaches the toy encoder 60 of its notes."""
        for name in hospitals:
            lines = (SOURCE / f"data/extraction/{name}.jsonl").read_text().splitlines(keepends=True)
            (self.folder / f"{name}.jsonl").write_text("".join(lines[:60]))
        sections = "".join(f'[[hospital]]\nname = "{name}"\nnotes = "{name}.jsonl"\n' for name in hospitals)
        (self.folder / "federation.toml").write_text(
            f'[run]\nname = "study"\nrounds = 2\nsteps_per_round = 2\n[model]\npath = "{SOURCE / "data/encoder"}"\n'
            '[task]\ntype = "extraction"\nkinds = ["diagnosis", "drug"]\n[training]\neffort = "quick"\n'
            '[privacy]\nepsilon = 8\npatients = 60\n[encryption]\noracle = "plain-int8"\n'
            f'[secagg]\nenabled = false\n{sections}')

    def test_an_internal_run_charges_nothing_and_enters_no_private_run(self) -> None:
        self.write_notes("a.csv")
        self.write_config("anna.toml", {"anna": "a.csv"}, NOISE)
        self.finish("train", "anna.toml")
        before, = self.accounts()
        self.finish("train", "anna.toml", "--internal", "--set", "run.name=inside")
        self.assertEqual(self.accounts(), [before | {"internal_runs": ["inside"]}])
        self.assertEqual(self.read("runs/inside/adapter/privacy_statement.json")["status"], "not_private")
        card = (self.folder / "runs/inside/adapter/README.md").read_text()
        self.assertIn("as confidential as the notes", " ".join(card.split()))
        self.assertNotIn("Epsilon spent against", self.succeed("report", "inside", "-o", "-"))
        self.assertIn("Epsilon spent against", self.succeed("report", "anna", "-o", "-"))
        self.assertIn("without noise", self.refusal("train", "anna.toml", "--set", "adapter.start=runs/inside"))
        self.assertIn("either public or", self.refusal("train", "anna.toml", "--internal", "--public"))
        self.assertIn("internal", self.refusal("simulate", "anna.toml", "--set", "privacy.internal=true"))
        self.finish("train", "anna.toml", "--set", "run.name=later")
        self.assertEqual(self.read("runs/later/adapter/privacy_statement.json")["status"], "private")

    def test_the_command_that_join_names_ends_in_one_table(self) -> None:
        self.write_study("st-anna")
        self.provision()
        port, _ = self.serve("aggregator")
        self.write_site(port, notes="st-anna.jsonl")
        said = self.succeed("join", "site.toml", "--first-use")
        self.assertEqual(self.service.wait(PATIENCE_S), 0)
        self.assertNotIn("Training helped", said)
        before, = self.accounts()
        command = said.split("next: hippocrypt ")[1].splitlines()[0].split()
        table = self.succeed(*command, *SHORT)
        for words in ("the study's model", "our own alone", "our own from the study", "Use the study's model"):
            self.assertIn(words, table)
        self.assertEqual(self.accounts(), [before | {"internal_runs": ["study-alone", "study-own"]}])
        file = next(self.folder.glob("**/study-own/own_model.json"))
        self.assertEqual(file.stat().st_mode & 0o77, 0)
        study, alone, own = json.loads(file.read_text())["models"]
        self.assertRegex(self.succeed("eval", "extraction", "--run", file.parent), r"\nuntrained head .*\nown model ")
        scores, verdict = (json.loads((file.parent / name).read_text()) for name in ("extraction.json", "verdict.json"))
        self.assertEqual((scores["verdict"], scores["compared_with"]), (verdict["sentence"], "starting adapter"))
        for other in (study, alone):
            self.assertAlmostEqual(other["gain"], own["value"] - other["value"])
        runs = json.loads((file.parent / "adapter/privacy_statement.json").read_text())["runs"]
        self.assertEqual([run["run"] for run in runs], [study["run"], "study-own"])

    def test_finish_keeps_an_own_model_as_near_its_start_as_train_does(self) -> None:
        self.write_study("st-anna")
        self.finish("simulate", "federation.toml", "--set", "privacy.ledger=run")
        self.finish("train", "federation.toml", "--internal", "--set=adapter.start=runs/study", "--set=run.name=own")
        run = self.folder / "runs/own"
        trained = (run / "adapter/adapter_model.safetensors").read_bytes()
        shutil.rmtree(run / "adapter")
        (run / "run.json").write_text(json.dumps(self.read("runs/own/run.json") | {"status": "running"}))
        self.finish("finish", "own")
        self.assertEqual((run / "adapter/adapter_model.safetensors").read_bytes(), trained)

    def test_a_simulation_needs_the_hospital_and_a_comparison_of_version_1_is_read(self) -> None:
        self.write_study("st-anna", "riverside")
        self.finish("simulate", "federation.toml", "--set", "privacy.ledger=run")
        self.assertIn("--hospital: st-anna or riverside", self.refusal("train", "--internal", "study"))
        (self.folder / "runs/first_run").symlink_to("study")  # An example has that name too.
        self.assertIn("--hospital: st-anna or riverside", self.refusal("train", "--internal", "first_run"))
        self.assertRegex(self.refusal("train", "--internal", "stduy"), "no run 'stduy'.*no such file")
        shutil.copy(SOURCE / "tests/guarantee/own_model_1.json", self.folder / "runs/study/own_model.json")
        self.finish("report", "study")
        self.assertIn("Joining has paid", (self.folder / "runs/study/report.html").read_text())


if __name__ == "__main__":
    unittest.main()
