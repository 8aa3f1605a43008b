"""An output adapter gives the same logits in PEFT and when merged, and the PyTorch worker trains the same one."""

import os
import sys
import unittest
from pathlib import Path

from pairs import ANSWERS, write_chat_model, write_many_pairs
from program import MODEL, PROGRAM, SOURCE
from with_torch import PYTHON, TORCH, TorchTest, flags

if __name__ == "__main__" and sys.executable != str(PYTHON):
    os.execve(PYTHON, [PYTHON, __file__, PROGRAM, *sys.argv[1:]], os.environ | {"OMP_NUM_THREADS": "1"})

import peft
import torch
import transformers

transformers.logging.set_verbosity_error()
transformers.logging.disable_progress_bar()

PAIRS = ("--model=model", "--notes=pairs.csv", "--text=complaint", "--answer=advice", "--instruction=Advise.",
         "--hospital=a", "--backend=plain-fp32",
         *flags("task.max_answer_tokens=16", 'task.example_inputs=["Well"]', 'task.example_answers=["rest"]'))


class OutputAdapterTest(TorchTest):
    def setUp(self) -> None:
        super().setUp()
        write_chat_model(MODEL, self.folder / "model")
        write_many_pairs(self.folder / "pairs.csv", 6)
        self.succeed("init", *PAIRS, "--practice", "--epsilon=inf", "--patients=6",
                     *flags("head.output_tokens=32", "head.rounds=24", "head.learning_rate=10",
                            "privacy.sampling_rate=1"))
        self.succeed("train", "study.toml")

    def load(self, folder: Path | str, adapter: str = "") -> torch.nn.Module:
        base = transformers.AutoModelForCausalLM.from_pretrained(self.folder / folder, dtype=torch.float32)
        return peft.PeftModel.from_pretrained(base, self.folder / "runs" / adapter / "adapter") if adapter else base

    def prompt(self, sign: str) -> torch.Tensor:
        tokenizer = transformers.AutoTokenizer.from_pretrained(self.folder / "model")
        chat = [{"role": "system", "content": "Advise."}, {"role": "user", "content": "Well"},
                {"role": "assistant", "content": "rest"}, {"role": "user", "content": f"She has a {sign}"}]
        return torch.tensor([tokenizer.apply_chat_template(chat, add_generation_prompt=True, return_dict=False)])

    def check_answers(self, model: torch.nn.Module) -> None:
        tokenizer = transformers.AutoTokenizer.from_pretrained(self.folder / "model")
        for sign, answer in ANSWERS.items():
            prompt = self.prompt(sign)
            written = model.generate(prompt, do_sample=False, max_new_tokens=16)[0, prompt.shape[1]:]
            self.assertEqual(tokenizer.decode(written, skip_special_tokens=True), answer)

    def test_peft_and_a_merged_model_write_the_answers_also_with_lora_beside_it(self) -> None:
        self.succeed("init", *PAIRS, "--internal", "--rounds=1", "--start=runs/study/adapter", "--output=own.toml",
                     *flags("run.steps_per_round=2", "training.learning_rate=1e-5"))
        self.succeed("train", "own.toml")
        for run in ("study", "own"):
            self.succeed("merge", f"--adapter=runs/{run}/adapter", "-o", f"merged-{run}")
            adapted, merged = self.load("model", run), self.load(f"merged-{run}")
            self.check_answers(adapted)
            torch.testing.assert_close(merged(self.prompt("rash")).logits, adapted(self.prompt("rash")).logits,
                                       rtol=1e-3, atol=1e-2)
            self.assertTrue(merged.get_input_embeddings().weight.equal(self.load("model").lm_head.weight))

    def test_the_worker_uses_it_and_trains_the_same_one(self) -> None:
        written = self.result("generate", "--run=study", *TORCH, "--prompt=She has a rash")
        self.assertEqual(written["outputs"][0]["text"], ANSWERS["rash"])
        # With only three inputs, the whitening would magnify the rounding of the stored states.
        referrals = (SOURCE / "data/referrals/st-anna.csv").read_text().splitlines()
        (self.folder / "pairs.csv").write_text("\n".join(["patient_id,split,complaint,advice", *referrals[96:131]]))
        changes = []
        for name, engine in (("builtin", ()), ("worker", TORCH)):
            self.succeed("train", "study.toml", *engine, *flags(f"run.name={name}", "privacy.patients=30"))
            changes.append(self.load("model", name).get_output_embeddings().get_delta_weight("default"))
        self.assertLess((changes[0] - changes[1]).norm() / changes[0].norm(), 0.02)


if __name__ == "__main__":
    unittest.main()
