"""A real model is packed once, and then serves training and inference."""

import json
import os
import unittest

from pairs import write_pairs
from program import SOURCE, ProgramTest

REAL_MODEL = SOURCE.parent / "shared/models/SmolLM2-135M-Instruct.Q4_1.gguf"


class PackedModelTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        if not REAL_MODEL.exists():
            self.assertNotEqual(os.environ.get("CI"), "true", "the real model is needed in CI")
            self.skipTest("the real model is not beside the repository")

    def packs(self, *arguments: str) -> bool:
        """Runs a command, and returns whether it said that it packed the model."""
        process = self.start(*arguments)
        output, errors = process.communicate()
        self.assertEqual(process.returncode, 0, errors)
        return "packing the model" in output + errors

    def test_inference_packs_by_default_and_only_once(self) -> None:
        generate = ("generate", "--model", str(REAL_MODEL), "--greedy", "--max-tokens", "2",
                    "--prompt", "The capital of France is")
        self.assertFalse(self.packs(*generate, "--backend", "plain-fp32"))
        self.assertTrue(self.packs(*generate))
        self.assertFalse(self.packs(*generate))
        self.assertIn("Paris", self.succeed(*generate))
        self.assertEqual(len(list((self.folder / "home/.cache/hippocrypt/packed").glob("*.packed"))), 1)

    def test_an_activated_adapter_is_timed_without_packing_the_model(self) -> None:
        write_pairs(self.folder / "pairs.csv")
        offer = self.succeed("init", "--model", REAL_MODEL, "--notes=pairs.csv", "--text=complaint", "--answer=advice",
                             "--internal", "--activated", "--hospital=a")
        self.assertIn("with an activated one", " ".join(offer.split()))
        self.assertEqual(list(self.folder.glob("home/.cache/hippocrypt/packed/*.packed")), [])

    def write_notes(self) -> None:
        notes = [{"patient_id": f"p{i}", "text": f"Patient {i} was given {i + 5} mg of warfarin.",
                  "split": "train" if i > 1 else "heldout"} for i in range(12)]
        (self.folder / "notes.jsonl").write_text("".join(json.dumps(note) + "\n" for note in notes))

    def test_local_layers_beside_a_blind_server_give_the_loss_of_a_local_run(self) -> None:
        self.write_notes()
        (self.folder / "study.toml").write_text(f"""
            run = {{rounds = 1, steps_per_round = 1}}
            model.path = "{REAL_MODEL}"
            adapter.blocks = "last:1"
            training = {{max_note_tokens = 16, max_patient_tokens = 16}}
            encryption = {{local_layers = 29, tile_tokens = 64, train_tiles = 3, eval_tiles = 1}}
            privacy = {{ledger = "run", noise_multiplier = 0.0, budget = inf, sampling_rate = 1.0, patients = 10}}
            hospital = [{{name = "a", notes = "notes.jsonl"}}]
            """)
        losses = []
        for backend in ("encrypted", "plain-int8"):
            packs = self.packs("train", "study.toml", f"--backend={backend}", f"--set=run.name={backend}")
            self.assertEqual(packs, backend == "encrypted")
            hospital = json.loads((self.folder / "runs" / backend / "run.json").read_text())["hospitals"][0]
            losses.append((hospital["loss_before"], hospital["loss_after"]))
        for blind, local in zip(*losses, strict=True):
            self.assertAlmostEqual(blind, local, delta=0.1)

    def test_a_simulation_gives_the_same_adapter_however_it_is_scheduled(self) -> None:
        self.write_notes()
        (self.folder / "study.toml").write_text(f"""
            run = {{rounds = 1, steps_per_round = 2}}
            model.path = "{REAL_MODEL}"
            encryption.oracle = "plain-int8"
            secagg.enabled = false
            privacy = {{ledger = "run", noise_multiplier = 0.0, budget = inf, sampling_rate = 0.9}}
            hospital = [{{name = "a", notes = "notes.jsonl"}}, {{name = "b", notes = "notes.jsonl"}}]
            """)
        self.assertTrue(self.packs("simulate", "study.toml", "--set", "run.name=together"))
        self.assertFalse(self.packs("simulate", "study.toml", "--set", "run.name=in-turn",
                                    "--set", "simulation.workers=1", "--set", "training.activation_mib=40"))
        adapters = [(self.folder / "runs" / run / "adapter/adapter_model.safetensors").read_bytes()
                    for run in ("together", "in-turn")]
        self.assertEqual(adapters[0], adapters[1])


if __name__ == "__main__":
    unittest.main()
