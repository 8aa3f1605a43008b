#!/usr/bin/env python3
"""Epochs and batches mean what they say, the held-out loss is fair, and a run without noise keeps its best model."""

import csv
import json
import random
import signal
import time
import unittest
from typing import Any

from program import MODEL, ProgramTest

WORDS = ["heart", "chest", "skin", "eye", "joint", "kidney", "pain", "fever", "cough", "rash", "dizzy", "tired"]
SMALL = ("--backend=plain-int8", "--effort=quick", "--set=task.max_answer_tokens=8", "--set=adapter.blocks=last:1",
         "--set=training.max_note_tokens=40", "--set=adapter.frozen_factor=[]")
#: With these, the toy learns random answers by heart within a few rounds.
OVERFITTING = ("--rounds=12", "--set=run.steps_per_round=10", "--learning-rate=0.02", "--set=evaluation.every=1")


class Training(ProgramTest):
    def write(self, name: str, rows: list[tuple[str, str, str, str]]) -> str:
        with (self.folder / name).open("w", newline="") as file:
            csv.writer(file).writerows([("patient_id", "split", "input", "answer"), *rows])
        return name

    def random_pairs(self, name: str, train: int, patients: int = 10_000, heldout: int = 30) -> str:
        draw = random.Random(name)
        return self.write(name, [(f"p{at % patients}" if at < train else f"h{at}", "train" if at < train else "test",
                                  f"Case {at} has {' '.join(draw.sample(WORDS, 2))}.", " ".join(draw.sample(WORDS, 2)))
                                 for at in range(train + heldout)])

    def init(self, *flags: str) -> str:
        (self.folder / "study.toml").unlink(missing_ok=True)
        return self.succeed("init", "--model", MODEL, *SMALL, *flags)

    def size(self, *settings: str) -> tuple[float, float, int]:
        """Returns the planned epochs, batch size and rounds."""
        plan = json.loads(self.succeed("plan", "study.toml", "--json", "--no-calibration",
                                       *(f"--set={one}" for one in settings)))
        return round(plan["training"]["epochs"], 1), round(plan["training"]["batch_size"], 1), plan["rounds"]

    def result(self, command: str, *flags: str) -> dict[str, Any]:
        return dict(json.loads(self.succeed(command, "study.toml", "--json", *flags)))

    def test_a_private_run_takes_the_epochs_and_the_batch_size(self) -> None:
        printed = self.init("--notes", self.random_pairs("a.csv", 200), "--practice", "--epsilon=8", "--patients=200",
                            "--epochs=2", "--batch-size=50", "--learning-rate=0.01")
        self.assertIn("training: 2 epochs, batch size 50, learning rate 0.01", printed)
        self.assertIn("trained: 2 epochs, batch size 50, learning rate 0.01", self.succeed("train", "study.toml"))
        (budget,) = json.loads(self.succeed("budget", "study", "--json"))["hospitals"]
        self.assertEqual((len(budget["rounds"]), budget["rounds"][0]["q"]), (8, 0.25))
        self.assertTrue(7 < budget["epsilon"] <= 8, budget["epsilon"])
        self.assertEqual(self.size("run.rounds=4"), (2, 50, 4))
        for settings, cause in ((("privacy.sampling_rate=0.1",), "already determines"),
                                (("run.rounds=2", "run.steps_per_round=2"), "already determine the epochs"),
                                (("training.batch_size=201",), "more than the 200 patients")):
            self.assertIn(cause, self.refusal("plan", "study.toml", *(f"--set={one}" for one in settings)))

    def test_without_noise_an_effort_is_epochs_over_all_notes(self) -> None:
        self.init("--notes", self.random_pairs("a.csv", 3200, patients=20), "--practice", "--epsilon=inf",
                  "--patients=20")
        self.assertEqual(self.size(), (1, 8, 16))
        self.assertEqual(self.size("training.batch_size=40"), (1, 40, 16))
        self.assertEqual(self.size("training.epochs=3"), (3, 8, 16))
        # With noise, a patient's notes are sampled and clipped together again.
        study = self.folder / "study.toml"
        study.write_text(study.read_text().replace("noise_multiplier = 0", "epsilon = 8"))
        planned = " ".join(self.succeed("plan", "study.toml", "--no-calibration").split())
        self.assertRegex(planned, r"2 epochs, batch size 2.5, .* so that is 0.1\d epochs over all text")

    def test_the_loss_covers_a_fair_sample_and_says_so(self) -> None:
        rows = [(f"p{at}", "train" if at < 40 else "test", f"Case {at}.", "eye" if at < 240 else "zebra quartz")
                for at in range(440)]
        self.init("--notes", self.write("a.csv", rows), "--internal", "--rounds=4", "--set=run.steps_per_round=10",
                  "--learning-rate=0.02", "--set=evaluation.every=0")
        whole = self.result("train", "--set=encryption.eval_tiles=16")["loss_after"]
        sampled = self.result("train", "--set=encryption.eval_tiles=4", "--set=encryption.tile_tokens=512")
        self.assertAlmostEqual(sampled["loss_after"] / whole, 1, delta=0.15)
        self.succeed("init", "--model", MODEL, "--notes=a.csv", "--internal", "--rounds=1", "--task=text",
                     "--effort=quick", "--output=text.toml", "--set=encryption.eval_tiles=1",
                     "--set=encryption.tile_tokens=512")
        self.assertRegex(" ".join(self.succeed("train", "text.toml").split()), r"on a random sample of \d+ of 400 ")

    def check_best_is_kept(self, command: str) -> None:
        result = self.result(command, "--set=evaluation.patience=3")
        losses = {point["round"]: point["heldout_loss"] for point in result["curve"]}
        kept = result["kept_round"]
        self.assertEqual(kept, min(losses, key=losses.__getitem__))
        self.assertGreaterEqual(result["rounds"], kept + 3)
        self.assertEqual(max(losses), result["rounds"])
        after = [one["loss_after"] for one in result["hospitals"]]
        self.assertAlmostEqual(sum(after) / len(after), losses[kept])
        self.assertIn(f"The adapter is that of round {kept}", result["verdict"]["sentence"])
        self.assertIn("has finished", self.refusal(command, "--resume", result["folder"]))
        self.check_adapter_is_of_round(command, result, kept)

    def test_train_keeps_the_best_model_and_stops(self) -> None:
        self.init("--notes", self.random_pairs("a.csv", 24), "--internal", *OVERFITTING,
                  "--set=training.schedule=constant", "--set=training.warmup_steps=0")
        self.check_best_is_kept("train")
        self.assertLess(json.loads((self.folder / "runs/study/run.json").read_text())["rounds"], 12)

    def test_a_simulation_keeps_the_best_model(self) -> None:
        self.init("--notes", *(self.random_pairs(f"{name}.csv", 12) for name in "abc"), "--practice", "--epsilon=inf",
                  "--patients=12", *OVERFITTING, "--set=training.schedule=constant", "--set=training.warmup_steps=0")
        self.check_best_is_kept("simulate")

    def init_long_overfitting(self) -> None:
        """The held-out answers use other words, so their loss soon rises for good."""
        rows = [(f"p{at}", "train" if at < 8 else "test", f"Case {at}.", " ".join(WORDS[:2] if at < 8 else WORDS[6:9]))
                for at in range(12)]
        self.init("--notes", self.write("a.csv", rows), "--practice", "--epsilon=inf", "--patients=8", "--rounds=99",
                  "--learning-rate=0.01", "--set=run.steps_per_round=4", "--set=training.schedule=constant",
                  "--set=training.warmup_steps=0", "--set=evaluation.every=1", "--set=evaluation.patience=0")

    def stop_and_finish(self, command: str, *flags: str) -> dict[str, Any]:
        """Interrupts a run after its eighth round, and returns the result of `finish`."""
        metrics = self.folder / f"runs/{command}/metrics.jsonl"
        process = self.start(command, "study.toml", "--json", f"--set=run.name={command}", *flags)
        while process.poll() is None and not (metrics.exists() and metrics.read_text().count('"closed"') >= 8):
            time.sleep(0.01)
        process.send_signal(signal.SIGINT)
        output, log = process.communicate()
        if process.returncode == 0:  # A busy machine may miss the moment.
            return dict(json.loads(output))
        self.assertEqual(process.returncode, 130, log)
        return dict(json.loads(self.succeed("finish", command, "--json")))

    def check_adapter_is_of_round(self, command: str, result: dict[str, Any], kept: int) -> None:
        """With a constant rate, a shorter run ends with the same weights."""
        short = self.result(command, f"--set=run.rounds={kept}", "--set=evaluation.every=0")
        self.assertEqual(*((self.folder / one["adapter"] / "adapter_model.safetensors").read_bytes()
                           for one in (result, short)))

    def test_finish_delivers_the_round_with_the_lowest_loss(self) -> None:
        self.init_long_overfitting()
        for command in ("train", "simulate"):
            result = self.stop_and_finish(command)
            losses = {point["round"]: point["heldout_loss"] for point in result["curve"][1:] if point["heldout_loss"]}
            kept = min(losses, key=losses.__getitem__)
            self.assertEqual((result["kept_round"], result["loss_after"]), (kept, losses[kept]))
            self.check_adapter_is_of_round(command, result, kept)

    def test_finish_delivers_the_round_with_the_best_private_score(self) -> None:
        self.seed_entropy()
        self.init_long_overfitting()
        for command in ("train", "simulate"):
            result = self.stop_and_finish(command, "--set=evaluation.epsilon=8")
            scores = result["evaluation"]
            self.check_adapter_is_of_round(command, result, scores["kept_round"] if scores else result["rounds"])

    def test_a_run_on_an_account_gets_no_advice_from_its_exact_losses(self) -> None:
        self.seed_entropy()
        self.succeed("synth", "--speciality=cardiology", "--patients=40", "--output=a.jsonl")
        self.succeed("init", "--model", MODEL, "--notes=a.jsonl", "--hospital=a", "--epsilon=8", "--patients=40",
                     "--effort=quick", "--rounds=4", "--learning-rate=0.5", "--set=adapter.frozen_factor=[]")
        verdict = self.result("train", "--yes")["verdict"]
        self.assertEqual(verdict["outcome"], "worse")
        self.assertRegex(verdict["likely_cause"], r"^\D*--practice\D*$")
        self.assertNotRegex(verdict["sentence"], "round|epochs")

    def test_overfitting_is_named_where_the_last_model_is_delivered(self) -> None:
        self.init("--notes", self.random_pairs("a.csv", 24), "--internal", *OVERFITTING[:2], "--learning-rate=0.005",
                  "--set=adapter.blocks=last:2",
                  "--set=evaluation.every=0", "--set=simulation.evaluate_every=1")
        process = self.start("train", "study.toml", "--json")
        printed, log = process.communicate()
        self.assertIn("step 10/120: held-out loss", log)
        self.assertRegex(json.loads(printed)["verdict"]["sentence"], "overfitted after round .* of the last round")

    def test_the_verdict_names_a_hospital_at_which_the_model_fails(self) -> None:
        def table(name: str, train: int, answer: str) -> str:
            return self.write(name, [(f"p{at}", "train" if at < train else "test", f"Case {at}.", answer)
                                     for at in range(train + 12)])
        self.init("--notes", table("north.csv", 40, "eye"), table("south.csv", 40, "eye"), table("west.csv", 2, "skin"),
                  "--practice", "--epsilon=inf", "--patients=40", "--learning-rate=0.02", "--set=evaluation.every=0")
        verdict = self.result("simulate")["verdict"]
        self.assertEqual({name: one["value"] for name, one in verdict["hospitals"].items()},
                         {"north": 1, "south": 1, "west": 0})
        self.assertIn("much worse at west (0.0 % on 12 held-out cases)", verdict["sentence"])

    def test_a_comparison_lists_what_the_recipe_varies_and_has_two_arms_without_noise(self) -> None:
        self.init("--notes", self.random_pairs("a.csv", 60), "--practice", "--epsilon=8", "--patients=60", "--rounds=2")
        with (self.folder / "study.toml").open("a") as file:
            file.write('\n[compare]\nepsilon = [8, inf]\nseeds = 1\nmeasures = ["loss", "epsilon"]\n'
                       '[[arm]]\nname = "alpha 4"\nset = {adapter.alpha = 4}\n')
        ordinary, same, private = self.result("compare")["arms"]
        self.assertEqual([ordinary["name"], same["name"]], ["alpha 4, epsilon inf (best ordinary training)",
                                                            "alpha 4, epsilon inf (same run without noise)"])
        self.assertEqual((ordinary["derived"]["adapter.mode"], private["derived"]["adapter.mode"]), ("lora", "ffa"))
        settings = [json.loads(next((self.folder / arm["folder"]).rglob("metrics.jsonl")).read_text().split("\n")[0])
                    ["settings"] for arm in (same, private)]
        self.assertEqual({key for key, value in settings[0].items() if value != settings[1][key]},
                         {"privacy.noise_multiplier", "privacy.final_noise_multiplier"})
        folder = self.folder / "comparisons/study"
        with (folder / "runs.csv").open() as file:
            self.assertEqual([row["adapter.rank"] for row in csv.DictReader(file)], ["16", "8", "8"])
        self.assertEqual(len((folder / "curves.csv").read_text().splitlines()), 1 + 3 * 3)
        self.assertIn("What else differs", (folder / "comparison.html").read_text())


if __name__ == "__main__":
    unittest.main()
