"""DistilGPT2, whose architecture the built-in engine lacks, trains through the worker."""

import json
import os
import shlex
import subprocess
import unittest

import warm_worker
from with_torch import TORCH, TorchTest, flags

NAME = "distilbert/distilgpt2"
PROMPT = "Patient 3 left the"
CONTINUE_WITH_PEFT = """
import sys, peft, transformers
name, adapter, prompt, cache = sys.argv[1:]
tokenizer = transformers.AutoTokenizer.from_pretrained(name, cache_dir=cache)
model = peft.AutoPeftModelForCausalLM.from_pretrained(adapter, cache_dir=cache)
assert all(value.any() for key, value in model.named_parameters() if "lora_B" in key)
print(tokenizer.decode(model.generate(**tokenizer(prompt, return_tensors="pt"), max_new_tokens=8)[0][-8:]), flush=True)
"""


class Gpt2Test(TorchTest):
    def test_it_trains_and_peft_loads_its_adapter(self) -> None:
        self.succeed("model", "download", NAME, **os.environ | {"HF_HUB_CACHE": str(self.cache)})
        self.environment["HIPPOCRYPT_PYTHON"] = warm_worker.command()
        self.write_notes("a.csv")
        self.write_config("study.toml", {"a": "a.csv"}, 'ledger = "run"\nnoise_multiplier = 0\nsampling_rate = 0.1', 8)
        settings = flags(f"model.path={NAME}", "adapter.blocks=last:4", "training.learning_rate=0.02")
        self.assertIn("--engine torch", self.refusal("train", "study.toml", *settings))
        self.assertIn("attn.c_attn", self.refusal("train", "study.toml", *settings, *flags('adapter.targets=["q"]')))
        run = self.result("simulate", "study.toml", *TORCH, *settings, *flags('adapter.targets=["c_attn", "c_proj"]'))
        self.assertLess(run["loss_after"], run["loss_before"] - 2)
        adapter = self.folder / "runs/study/adapter"
        config = json.loads((adapter / "adapter_config.json").read_text())
        self.assertEqual(config["target_modules"], ["attn.c_attn", "attn.c_proj", "mlp.c_proj"])

        generate = ("generate", "--run", "study", "--greedy", "--max-tokens=8", "--prompt", PROMPT)
        self.assertIn("--engine torch", self.refusal(*generate))
        script = self.folder / "continue.py"
        script.write_text(CONTINUE_WITH_PEFT)
        theirs = subprocess.check_output(shlex.split(warm_worker.command(script, NAME, adapter, PROMPT, self.cache)),
                                         stdin=subprocess.DEVNULL, text=True)
        ours = self.succeed(*generate, *TORCH).removeprefix(PROMPT).strip()
        self.assertIn("ward", ours)
        self.assertIn(ours, theirs)
        self.assertIn("--peft", self.refusal("adapter", "export", "--adapter", adapter, "--gguf", "a.gguf"))
        again = self.result("train", "study.toml", *TORCH, *settings, *flags("adapter.start=study", "run.rounds=1"))
        self.assertAlmostEqual(again["loss_before"], run["loss_after"], delta=1e-3)

        output = flags(f"model.path={NAME}", "run.rounds=8", "run.steps_per_round=1", "head.output_tokens=8",
                       "head.learning_rate=1", "privacy.sampling_rate=1")
        rows = self.result("train", "study.toml", *TORCH, *output, "--set=run.name=rows")
        self.assertLess(rows["loss_after"], rows["loss_before"])
        self.assertTrue(self.succeed("generate", "--run=rows", *generate[3:], *TORCH).strip())


if __name__ == "__main__":
    unittest.main()
