"""A study trains a head and then LoRA on an encoder whose weights the aggregator lacks."""

import json
import shutil
import sys
import unittest

from parties import HOSPITALS, INVITATION, Process, StudyTest, announced_epsilon, free_address
from program import PROGRAM, SOURCE

ENCODER = SOURCE / "data/encoder"
SCRIPT = """
import hippocrypt
print(*(row["value"] for row in hippocrypt.extract("../st-anna.jsonl", adapter=hippocrypt.Run("heart"))))
"""


class EncoderTest(StudyTest):
    def test_from_the_invitation_to_a_table_of_facts(self) -> None:
        model = shutil.copytree(ENCODER, self.folder / "encoder")
        create = ("study", "create", "heart", "--aggregator", free_address(), "--hospital", *HOSPITALS,
                  f"--model={model}", "--epsilon=8", "--patients=200")
        self.refuses("centre", "cannot learn to write text", *create, "--task=text")
        said = self.at("centre", *create, "--kinds=diagnosis", "--rounds=12", "--set=head.rounds=10")
        self.assertIn("a head on its layer 2, and then LoRA", said)
        for name in HOSPITALS:
            lines = (SOURCE / f"data/extraction/{name}.jsonl").read_text().splitlines(keepends=True)
            (self.folder / f"{name}.jsonl").write_text("".join(lines[:300]))
            self.at(name, "study", "accept", INVITATION, "--yes", "--name", name, "--model", ENCODER,
                    "--notes", f"../{name}.jsonl")
        other = shutil.copytree(ENCODER, self.folder / "other")
        options = json.loads((other / "tokenizer_config.json").read_text())
        (other / "tokenizer_config.json").write_text(json.dumps(options | {"do_lower_case": False}))
        self.refuses("st-anna", "cut words differently", "study", "accept", INVITATION, "--yes", "--model", other)
        self.approve(*HOSPITALS)
        for name in ("model.safetensors", "tokenizer.json"):
            (model / name).unlink()
        self.seed_entropy()
        self.train(self.aggregator())
        adapters = [path.read_bytes() for path in self.folder.rglob("adapter/adapter_model.safetensors")]
        self.assertEqual((len(adapters), len(set(adapters))), (4, 1))
        self.assertEqual(len(list(self.folder.rglob("adapter/result.html"))), 4)
        self.assertGreater(json.loads(next(self.folder.glob("st-anna/**/verdict.json")).read_text())["after"], 0.5)
        self.at("st-anna", "report", "heart")
        self.environment |= {"PYTHONPATH": str(SOURCE / "python"), "HIPPOCRYPT_PROGRAM": str(PROGRAM)}
        self.assertIn("stable angina", Process(self, "st-anna", sys.executable, "-c", SCRIPT).ends())

        # The hospitals receive this start adapter only in round 1, after they have computed their features.
        shutil.copytree(ENCODER, model, dirs_exist_ok=True)
        self.at("centre", "study", "update", "--run", "second", "--set=run.rounds=3", "--set=head.rounds=2")
        aggregator = self.aggregator("--from-adapter", "heart")
        for name in HOSPITALS:
            self.at(name, "study", "accept", "--yes", "--set=hospital.budget=20")
        self.train(aggregator)
        first, second = (json.loads(file.read_text())["hospitals"][0]
                         for file in sorted(self.folder.glob("st-anna/*/*/run.json")))
        self.assertAlmostEqual(second["loss_before"], first["loss_after"], delta=5e-3)

        # Another encoder brings its own tokenizer, and cannot continue the adapters of the first.
        update = ("study", "update", "--run=third", f"--set=model.path={other}")
        self.refuses("centre", "trained on a base model that differs", *update, "--from-adapter=second")
        said = self.at("centre", *update, "--budget=30")
        self.assertIn("model.tokenizer = ", said)
        self.assertEqual(announced_epsilon(said), 8)
        accept = ("study", "accept", INVITATION, "--yes", "--set=hospital.budget=30")
        self.refuses("st-anna", "cut words differently", *accept)
        self.assertNotIn("Start:", self.at("st-anna", *accept, "--model", other))


if __name__ == "__main__":
    unittest.main()
