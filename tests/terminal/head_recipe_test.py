#!/usr/bin/env python3
"""`init` chooses a head for an encoder, and the recipe derives its run from public constants."""

import json
import unittest
from pathlib import Path
from typing import Any

from program import MODEL, SOURCE, ProgramTest

ENCODER = SOURCE / "data/encoder"
NOTES = sorted((SOURCE / "data/extraction").glob("*.jsonl"))
ANSWERS = ("--epsilon=8", "--patients=1000", "--practice", "--backend=plain-int8")


class HeadRecipe(ProgramTest):
    def init(self, *flags: str, model: Path = ENCODER) -> str:
        for path in NOTES:
            (self.folder / path.name).write_text("".join(path.read_text().splitlines(keepends=True)[:20]))
        return self.succeed("init", "--model", model, "--notes", *(path.name for path in NOTES), *ANSWERS, *flags)

    def plan(self, *settings: str) -> dict[str, Any]:
        flags = [f"--set={setting}" for setting in settings]
        plan: dict[str, Any] = json.loads(self.succeed("plan", "study.toml", "--no-calibration", "--json", *flags))
        return plan

    def derived(self, *settings: str) -> dict[str, str]:
        return {row["key"]: row["value"] for row in self.plan(*settings)["derived"]}

    def test_a_head_for_single_words_gets_these_values(self) -> None:
        self.assertIn("trains a head on its layer 2.", self.init("--set=task.tagging=words"))
        keys = ("head.rounds", "run.rounds", "privacy.sampling_rate", "head.learning_rate", "training.learning_rate")
        for setting, expected in (("training.effort=standard", ["60", "60", "1", "18", None]),
                                  ("training.effort=thorough", ["48", "72", "0.25", "15", "0.038"]),
                                  ("privacy.patients=1000000", ["48", "96", "0.00025", "56", "0.018"])):
            with self.subTest(setting):
                self.assertEqual(list(map(self.derived(setting).get, keys)), expected)

    def test_it_scores_whole_mentions_and_adds_lora_by_the_noise_of_the_study(self) -> None:
        self.init()
        keys = ("task.tagging", "head.rounds", "run.rounds")
        self.assertEqual(list(map(self.derived().get, keys)), ["mentions", "48", "48"])
        for noise, has_lora in (("own", False), ("shared", True)):
            derived = self.derived(f"privacy.noise={noise}", "privacy.patients=8000")
            self.assertEqual(derived["head.rounds"] != derived["run.rounds"], has_lora)

    def test_without_noise_the_learning_rate_is_not_fitted_to_it(self) -> None:
        self.succeed("init", "--model", ENCODER, "--notes", NOTES[0], "--epsilon=inf", *ANSWERS[1:])
        derived = self.derived()
        self.assertEqual((derived["adapter.rank"], derived["training.learning_rate"]), ("8", "0.002"))

    def test_the_advice_has_the_limits_of_a_head(self) -> None:
        self.init()
        outlooks = [self.plan(f"privacy.patients={count}")["advice"]["outlook"] for count in (25, 100, 200)]
        self.assertEqual(outlooks, ["poor", "partial", "good"])

    def test_a_setting_of_the_file_wins_and_the_others_follow_it(self) -> None:
        self.init()
        derived = self.derived("head.layer=1", "head.rounds=2", "run.rounds=10", "head.learning_rate=5")
        self.assertFalse([key for key in derived if key.startswith("head.")])
        self.assertEqual(derived["training.warmup_steps"], "2")
        self.assertEqual(self.derived("run.rounds=5")["head.rounds"], "5")

    def test_a_file_without_a_recipe_still_gets_a_head(self) -> None:
        self.init("--set=training.recipe=0")
        derived = self.derived()
        self.assertEqual((derived["head.layer"], derived["head.rounds"]), ("2", "10"))
        self.assertEqual(derived["task.tagging"], "mentions")
        run = self.start("train", "study.toml", "--hospital=st-anna", "--set=adapter.rank=4", "--set=run.rounds=1")
        self.assertIn("ignores adapter.rank", run.communicate()[1])
        self.assertEqual(run.returncode, 0)

    def test_what_a_head_cannot_do_is_refused_by_its_key(self) -> None:
        self.init("--rounds=4")
        for setting in ("head.layer=4", "head.rounds=5", "adapter.blocks=last:3",
                        "aggregation.strategy=fedprox", "training.warmup_steps=1"):
            self.assertIn(setting.partition("=")[0], self.refusal("plan", "study.toml", f"--set={setting}"))
        self.assertIn("needs an encoder",
                      self.refusal("plan", "study.toml", "--set=head.layer=1", f"--set=model.path={MODEL}"))

    def test_an_encoder_is_suggested_for_a_decoder_and_for_no_model(self) -> None:
        self.assertIn("all-MiniLM-L6-v2", self.start("init").communicate()[1])
        self.assertIn("all-MiniLM-L6-v2", self.init(model=MODEL))
        self.assertNotIn("head.layer", self.derived())

    def test_text_and_answers_that_are_not_quoted_stay_with_a_decoder(self) -> None:
        note = {"patient_id": "1", "prompt": "She has asthma.\nFacts:", "completion": '{"code":["J45"]}'}
        (self.folder / "codes.jsonl").write_text(json.dumps(note))
        for flags, cause in (((f"--notes={NOTES[0]}", "--task=text"), "cannot learn to write text"),
                             (("--notes=codes.jsonl",), "not quoted"),
                             (("--notes=codes.jsonl", "--task=extraction"), "not quoted")):
            self.assertIn(cause, self.refusal("init", "--model", ENCODER, *ANSWERS, *flags))
            self.assertNotIn("encoder", self.succeed("init", "--model", MODEL, *ANSWERS, *flags))
            (self.folder / "study.toml").unlink()


if __name__ == "__main__":
    unittest.main()
