"""Steps of an activated adapter equal those that PEFT's own activated LoRA takes with autograd."""

import csv
import os
import re
import sys
import unittest
from pathlib import Path

from pairs import ANSWERS, write_chat_model
from program import MODEL, PROGRAM
from with_torch import PYTHON, TORCH, TorchTest, flags

if __name__ == "__main__" and sys.executable != str(PYTHON):
    os.execve(PYTHON, [PYTHON, __file__, PROGRAM, *sys.argv[1:]], os.environ | {"OMP_NUM_THREADS": "1"})

import peft
import torch
import transformers

transformers.logging.set_verbosity_error()
transformers.logging.disable_progress_bar()

STEPS, RATE = 3, 0.05
PAIRS = {f"She has a {sign}": answer for sign, answer in ANSWERS.items()}


def values_of(model: torch.nn.Module) -> torch.Tensor:
    return torch.cat([value.detach().flatten() for name, value in model.named_parameters() if "lora_" in name])


class ActivatedTest(TorchTest):
    def load(self, adapter: Path) -> torch.nn.Module:
        base = transformers.AutoModelForCausalLM.from_pretrained(self.folder / "model", dtype=torch.float32)
        return peft.PeftModel.from_pretrained(base, adapter, is_trainable=True)

    def sequences(self, adapter: Path) -> list[tuple[list[int], list[int]]]:
        """Returns each pair's prompt, as the model card makes it, and its answer."""
        (lines,) = re.findall(r"^import torch\n.*?(?=^output)", (adapter / "README.md").read_text(), re.M | re.S)
        found = []
        for note, answer in PAIRS.items():
            card: dict = {"BASE": self.folder / "model", "ADAPTER": adapter, "NOTE": note}
            exec(lines, card)
            tokenizer = card["tokenizer"]
            found.append((card["ids"], [*tokenizer.encode(answer, add_special_tokens=False), tokenizer.eos_token_id]))
        return found

    def test_the_steps_are_those_of_peft(self) -> None:
        write_chat_model(MODEL, self.folder / "model")
        with (self.folder / "pairs.csv").open("w", newline="") as file:
            csv.writer(file).writerows([("patient_id", "split", "input", "output"), ("h", "heldout", "Well", "No"),
                                        *((f"p{at}", "train", *pair) for at, pair in enumerate(PAIRS.items()))])
        self.succeed("init", "--model=model", "--notes=pairs.csv", "--activated", "--internal", "--patients=3",
                     "--hospital=a", "--rounds=1", "--instruction=Advise.", "--backend=plain-fp32",
                     *flags(f"run.steps_per_round={STEPS}", "privacy.sampling_rate=1", "adapter.mode=lora",
                            "training.optimizer=sgd", f"training.learning_rate={RATE}", "privacy.clip=1e4",
                            "training.schedule=constant", "training.warmup_steps=0", "task.max_answer_tokens=16"))
        self.succeed("train", "study.toml")
        self.succeed("train", "study.toml", *TORCH, "--set=run.name=worker")
        model = self.load(self.folder / "runs/study/scaled_start")
        start = values_of(model)
        optimizer = torch.optim.SGD([value for value in model.parameters() if value.requires_grad], lr=RATE)
        sequences = self.sequences(self.folder / "runs/study/adapter")
        for _ in range(STEPS):
            optimizer.zero_grad()
            for prompt, answer in sequences:
                labels = torch.tensor([[-100] * len(prompt) + answer])
                (model(input_ids=torch.tensor([prompt + answer]), labels=labels).loss / len(PAIRS)).backward()
            optimizer.step()
        theirs = values_of(model) - start
        for run in ("study", "worker"):
            ours = values_of(self.load(self.folder / "runs" / run / "adapter")) - start
            self.assertLess((ours - theirs).norm() / theirs.norm(), 2e-3, run)


if __name__ == "__main__":
    unittest.main()
