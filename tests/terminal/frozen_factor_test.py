"""The recipe takes a frozen factor from public text, and more steps on kept hidden states."""

import json
import tomllib
import unittest

from pairs import write_pairs
from program import MODEL, ProgramTest

NOTES = ("--notes=pairs.csv", "--text=complaint", "--answer=advice")
STUDY = ("--model", MODEL, "--epsilon=8", "--patients=700", "--effort=quick", "--practice", "--backend=plain-int8",
         "--set=adapter.blocks=last:1", "--set=training.hidden_states=keep", "--set=task.max_answer_tokens=4")


class FrozenFactor(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        write_pairs(self.folder / "pairs.csv")
        self.succeed("init", *STUDY, *NOTES)

    def factor(self, file: str) -> list[str]:
        config = self.folder / file
        self.assertLess(config.stat().st_size, 2000)
        return config.with_name(tomllib.loads(config.read_text())["adapter"]["frozen_factor"]).read_text().split()

    def weights(self, folder: str) -> bytes:
        return (self.folder / folder / "adapter_model.safetensors").read_bytes()

    def test_the_recipe_uses_a_factor_only_where_it_fits(self) -> None:
        for setting, rank, rounds, warns in (("run.seed=1", "16", "48", False),
                                             ("adapter.blocks=all", "8", "16", True),
                                             ('adapter.frozen_factor=["3.q_proj=?"]', "8", "48", True)):
            plan = self.succeed("plan", "study.toml", "--no-calibration", "--json", f"--set={setting}")
            derived = {row["key"]: row["value"] for row in json.loads(plan)["derived"]}
            self.assertEqual((derived["adapter.rank"], derived["run.rounds"], "random_factor" in plan),
                             (rank, rounds, warns), setting)
            self.assertIn("training.full_weight_loss", derived)

    def test_examples_let_a_small_hospital_learn(self) -> None:
        plan = ("plan", "study.toml", "--no-calibration", "--set=privacy.patients=100")
        examples = ('--set=task.example_inputs=["He has gout"]', '--set=task.example_answers=["rest"]')
        self.assertIn("unlikely to learn", self.succeed(*plan))
        self.assertIn("if they are short or much alike", self.succeed(*plan, *examples))

    def test_a_study_sends_the_same_factor_without_any_notes(self) -> None:
        (cached,) = self.folder.glob("home/.cache/hippocrypt/factors/*")
        cached.write_text("damaged")
        self.succeed("study", "create", "advice", "--folder=centre", "--hospital", "a", "b", "c", *STUDY,
                     "--aggregator=localhost", "--task=generation")
        terms = self.succeed("study", "accept", "centre/advice.invitation", "--yes", "--practice", "--folder=a",
                             "--name=a", *NOTES, "--model", MODEL)
        self.assertLess(len(terms), 10_000)
        self.assertIn("with an activated one", " ".join(terms.split()))
        self.assertNotIn("On this machine", (self.folder / "a/accepted_terms.txt").read_text())
        self.assertEqual(self.factor("a/federation.toml"), self.factor("study.toml"))
        self.succeed("init", *STUDY, *NOTES, "--output=other.toml", "--instruction=Name a drug.")
        self.assertNotEqual(self.factor("other.toml"), self.factor("study.toml"))

    def test_a_run_and_its_checkpoints_keep_their_factor(self) -> None:
        for seed in (1, 2):
            self.succeed("train", "study.toml", "--set=run.rounds=1", f"--set=run.name=s{seed}",
                         f"--set=run.seed={seed}")
        self.assertEqual(self.weights("runs/s1/scaled_start"), self.weights("runs/s2/scaled_start"))
        next(self.folder.glob("*.factor")).unlink()
        self.assertIn("keep the file that was written with the configuration", self.refusal("plan", "study.toml"))
        self.succeed("eval", "generation", "--run=s1")
        checkpoint = max((self.folder / "runs/s1").glob("*/*.ckpt"))
        self.succeed("adapter", "export", "--adapter", checkpoint, "--peft=exported")
        self.assertEqual(self.weights("exported"), self.weights("runs/s1/adapter"))


if __name__ == "__main__":
    unittest.main()
