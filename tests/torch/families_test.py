"""Each newer family trains behind the blind server, and PEFT then scores its answers as we do."""

import math
import os
import re
import sys
import unittest
from pathlib import Path

from pairs import write_pairs
from program import PROGRAM
from with_torch import PYTHON, TorchTest, flags

if __name__ == "__main__" and sys.executable != str(PYTHON):
    os.execve(PYTHON, [PYTHON, __file__, PROGRAM, *sys.argv[1:]], os.environ | {"OMP_NUM_THREADS": "1"})

import torch
import transformers
from decoder_models import FAMILIES, write_decoder

transformers.logging.set_verbosity_error()
transformers.logging.disable_progress_bar()

NOTE, ANSWER = "She's had a COUGH since 12/2026; eGFR 1234 at the café", "codeine 30 mg"


def answer_loss(model: torch.nn.Module, prompt: list[int], answer: list[int]) -> float:
    return model(input_ids=torch.tensor([prompt + answer]),
                 labels=torch.tensor([[-100] * len(prompt) + answer])).loss.item()


class FamiliesTest(TorchTest):
    def test_training_and_scoring(self) -> None:
        write_pairs(self.folder / "pairs.csv")
        (self.folder / "one.csv").write_text(f"patient_id,complaint,advice\nq,{NOTE},{ANSWER}\n")
        for name, family in FAMILIES.items():
            with self.subTest(name), torch.no_grad():
                base = self.folder / f"base-{name}"
                write_decoder(family, NOTE + (self.folder / "pairs.csv").read_text(), base)
                self.succeed("init", "--model", base, "--notes=pairs.csv", "--text=complaint", "--answer=advice",
                             "--internal", "--patients=3", "--hospital=a", "--rounds=1", "--instruction=Advise.",
                             "--backend=encrypted", f"--output={name}.toml",
                             *flags("run.steps_per_round=3", "privacy.sampling_rate=1", "training.learning_rate=0.01",
                                    "task.max_answer_tokens=8", "training.max_note_tokens=160"))
                self.succeed("train", f"{name}.toml")
                self.compare(name, base)

    def our_loss(self, *model: str, backend: str = "plain-fp32") -> float:
        scores = self.result("eval", "perplexity", *model, "--text=one.csv", "--notes-text=complaint",
                             "--answer=advice", f"--backend={backend}")
        return math.log(scores["perplexity"])

    def compare(self, name: str, base: Path) -> None:
        adapter = self.folder / "runs" / name / "adapter"
        (lines,) = re.findall(r"^import torch\n.*?(?=^output)", (adapter / "README.md").read_text(), re.M | re.S)
        card: dict = {"BASE": base, "ADAPTER": adapter, "NOTE": NOTE}
        exec(lines, card)
        model, tokenizer = card["model"], card["tokenizer"]
        tokens = card["ids"], [*tokenizer.encode(ANSWER, add_special_tokens=False), tokenizer.eos_token_id]
        theirs = answer_loss(model, *tokens)
        with model.disable_adapter():
            self.assertLess(theirs, answer_loss(model, *tokens) - 0.01)
        self.assertAlmostEqual(self.our_loss("--run", name), theirs, delta=1e-4)
        self.assertAlmostEqual(self.our_loss("--run", name, backend="encrypted"), theirs, delta=0.05)


if __name__ == "__main__":
    unittest.main()
