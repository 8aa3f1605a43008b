#!/usr/bin/env python3
"""A run goes on from adapter.start and inherits its statement; `train --public` makes a start that costs nothing."""

import json
import shutil
import unittest
from typing import Any

from front_end import PATIENCE_S, UNSAMPLED, FrontEndTest

PRACTICE = UNSAMPLED + '\nledger = "run"'
LEARNING = ("--set", "training.learning_rate=0.02")


class StartAdapter(FrontEndTest):
    is_verbose = True

    def setUp(self) -> None:
        super().setUp()
        for name in ("open", "a", "b"):
            self.write_notes(f"{name}.csv")
        self.write_config("public.toml", {"library": "open.csv"}, "epsilon = 1\nsampling_rate = 0.5", rounds=4)
        self.write_config("study.toml", {"st-anna": "a.csv"}, PRACTICE, rounds=2)

    def train_public(self, *flags: str) -> None:
        self.succeed("train", "public.toml", "--public", *LEARNING, *flags)

    def statement(self, run: str) -> dict[str, Any]:
        found: dict[str, Any] = json.loads((self.folder / run / "adapter/privacy_statement.json").read_text())
        return found

    def first_hospital(self, *arguments: str) -> dict[str, Any]:
        hospital: dict[str, Any] = json.loads(self.succeed(*arguments, "--json"))["hospitals"][0]
        return hospital

    def test_a_run_begins_exactly_where_its_start_ended(self) -> None:
        shape = ("--set", "adapter.mode=lora", "--set", "adapter.rank=12", "--set", 'adapter.targets=["v", "down"]')
        ended = self.first_hospital("train", "public.toml", "--public", *LEARNING, *shape)
        self.assertLess(ended["loss_after"], ended["loss_before"] - 0.1)
        for command, mode in (("train", "ffa"), ("train", "lora"), ("simulate", "ffa")):
            began = self.first_hospital(command, "study.toml", "--set", "adapter.start=public", "--set",
                                        "hospital.0.notes=open.csv", "--set", f"adapter.mode={mode}", "--set",
                                        "adapter.blocks=all", "--set", "run.seed=7")
            self.assertAlmostEqual(began["loss_before"], ended["loss_after"], places=3)

    def test_a_public_start_costs_no_epsilon_and_opens_no_account(self) -> None:
        self.train_public()
        self.assertFalse((self.folder / "open.csv.account").exists())
        self.assertNotIn("library", self.succeed("budget", "--accounts"))
        for command in ("train", "simulate"):
            self.succeed(command, "study.toml", "--set", f"run.name={command}", "--set", "adapter.start=runs/public")
            statement = self.statement(f"runs/{command}")
            self.assertEqual((statement["public_runs"], len(statement["runs"])), (["public"], 1))
            self.assertTrue(0 < statement["epsilon"] <= 8)

    def test_notes_with_an_account_are_not_public_under_any_name(self) -> None:
        self.write_config("real.toml", {"library": "a.csv"})
        self.succeed("train", "real.toml", "--yes")
        shutil.copy(self.folder / "a.csv", self.folder / "copy.csv")
        for notes in ("a.csv", "copy.csv"):
            self.assertIn("'library', so they are not public",
                          self.refusal("train", "public.toml", "--public", "--set", f"hospital.0.notes={notes}"))
        self.assertIn("mark of the privacy account",
                      self.refusal("train", "real.toml", "--public", HIPPOCRYPT_HOME=str(self.folder / "other")))
        self.assertIn("`train` only", self.refusal("simulate", "public.toml", "--set", "privacy.public=true"))
        self.train_public()

    def test_what_a_start_has_cost_or_leaves_unknown_is_inherited(self) -> None:
        self.succeed("train", "study.toml")
        self.succeed("train", "study.toml", "--set", "run.name=second", "--set", "adapter.start=study")
        self.assertTrue(1.1 < self.statement("runs/second")["epsilon"] / self.statement("runs/study")["epsilon"] < 2)
        self.write_config("open.toml", {"st-anna": "a.csv"}, 'noise_multiplier = 0\nledger = "run"')
        self.succeed("train", "open.toml")
        shutil.copytree(self.folder / "runs/study/adapter", self.folder / "peft",
                        ignore=shutil.ignore_patterns("privacy_statement.json", "adapter_record.json"))
        for start, status in (("open", "not_private"), ("peft", "unconfirmed")):
            said = self.finish("simulate", "study.toml", "--set", f"run.name=of-{start}",
                               "--set", f"adapter.start={start}", "--allow-not-private")
            self.assertIn("inherits this from adapter.start", said)
            statement = self.statement(f"runs/of-{start}")
            self.assertEqual((statement["status"], statement["epsilon"]), (status, None))

    def test_a_checkpoint_outlives_the_start_and_a_run_resumes_only_with_the_same(self) -> None:
        self.train_public("--set", "adapter.mode=lora")
        self.succeed("train", "study.toml", "--set", "adapter.start=public")
        self.train_public("--set", "run.seed=2")
        error = self.refusal("train", "--resume", "study", "--set", "adapter.start=public-2")
        self.assertIn('adapter.start is "public-2", but was "public"', error)
        shutil.rmtree(self.folder / "runs/public")
        checkpoint = max((self.folder / "runs/study/checkpoints").glob("*.ckpt"))
        self.succeed("adapter", "export", "--adapter", checkpoint, "--peft", "exported")
        self.assertEqual((self.folder / "exported/adapter_model.safetensors").read_bytes(),
                         (self.folder / "runs/study/adapter/adapter_model.safetensors").read_bytes())

    def test_a_start_that_does_not_fit_names_the_setting(self) -> None:
        self.train_public("--set", "adapter.blocks=last:2")
        for setting, said in (("adapter.rank=4", "adapter.rank"), ("run.seed=1", "2 layers"),
                              ("adapter.mode=fed-sb", "ffa or lora"), ("adapter.start=nowhere", "no adapter")):
            self.assertIn(said, self.refusal("train", "study.toml", "--set", "adapter.start=public", "--set", setting))

    def test_a_real_federation_goes_on_from_it_and_the_blind_server_needs_no_copy(self) -> None:
        self.train_public()
        self.write_config("federation.toml", {"st-anna": "a.csv"}, PRACTICE)
        fresh = self.first_hospital("train", "federation.toml")
        self.provision()
        file = self.folder / "federation.toml"
        text = file.read_text().replace('"plain-int8"', '"encrypted"')
        file.write_text(text.replace("[adapter]", '[adapter]\nstart = "elsewhere"'))
        server, _ = self.serve("server")
        file.write_text(text.replace("[adapter]", '[adapter]\nstart = "runs/public/adapter"'))
        port, _ = self.serve("aggregator", "--run", "joint")
        self.write_site(port, server, notes="a.csv")
        self.assertLess(self.first_hospital("join", "site.toml")["loss_before"], fresh["loss_before"] - 0.1)
        self.assertEqual(self.service.wait(PATIENCE_S), 0)
        runs = [folder.parent for folder in self.folder.glob("**/joint-*/adapter")]
        self.assertEqual([self.statement(str(run))["public_runs"] for run in runs], [["public"], ["public"]])


if __name__ == "__main__":
    unittest.main()
