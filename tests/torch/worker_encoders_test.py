"""Encoders train and answer on the PyTorch worker, as they do in the built-in engine or in PEFT."""

import array
import json
import math
import shlex
import subprocess
import unittest
from pathlib import Path

import warm_worker
from program import SOURCE
from with_torch import TORCH, TorchTest, flags

FAMILIES = Path(__file__).with_name("encoder_families.py")
TASKS = {"extract": 'type = "extraction"\nkinds = ["drug"]\ntagging = "words"',
         "classify": 'type = "classification"\nlabels = ["a", "b"]'}
# Every patient is in every batch and there is no noise, so a run has only one possible result.
STUDY = """run = {{name = "{name}", seed = 1, rounds = 2, steps_per_round = 1}}
model = {{path = "{model}"}}
head = {{layer = 2, rounds = 1, learning_rate = 0.5}}
adapter = {{rank = 2}}
training = {{optimizer = "sgd", learning_rate = 1, warmup_steps = 0}}
privacy = {{noise_multiplier = 0, sampling_rate = 1, patients = 3, ledger = "run"}}
hospital = [{{name = "one", notes = "{command}.jsonl"}}]
[task]
{task}
"""


class WorkerEncodersTest(TorchTest):
    def setUp(self) -> None:
        super().setUp()
        self.environment["HIPPOCRYPT_PYTHON"] = warm_worker.command()
        texts = ["takes aspirin", "aspirin was stopped after a bleed", "on aspirin daily", "aspirin", "no more aspirin"]
        notes = [{"patient_id": f"P{max(i, 1)}", "split": "train" if i < 4 else "heldout"} for i in range(5)]
        self.write_lines("classify", [note | {"text": texts[i], "label": "ab"[i % 2]} for i, note in enumerate(notes)])
        self.write_lines("extract", [note | {"prompt": f"{texts[i]}\nFacts:", "completion": '{"drug":["aspirin"]}'}
                                     for i, note in enumerate(notes)])
        self.write_lines("new", [{"text": text} for text in ("a pain", "Begin aspirin and come again in a week")])

    def write_lines(self, name: str, rows: list[dict]) -> None:
        (self.folder / f"{name}.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows))

    def study(self, name: str, model: str | Path, command: str) -> str:
        text = STUDY.format(name=name, model=model, command=command, task=TASKS[command])
        (self.folder / f"{name}.toml").write_text(text)
        return f"{name}.toml"

    def with_pytorch(self, *arguments: str) -> None:
        subprocess.check_call(shlex.split(warm_worker.command(FAMILIES, *arguments)), cwd=self.folder)

    def recording(self, name: str) -> dict[str, str]:
        return {"HIPPOCRYPT_PYTHON": warm_worker.command(FAMILIES, "record", f"{name}.passes")}

    def tensors_of(self, name: str) -> dict[str, array.array]:
        data = (self.folder / "runs" / name / "adapter/adapter_model.safetensors").read_bytes()
        end = 8 + int.from_bytes(data[:8], "little")
        return {key: array.array("f", data[end:][slice(*entry["data_offsets"])])
                for key, entry in json.loads(data[8:end]).items() if "shape" in entry}

    def test_a_run_equals_that_of_the_builtin_engine_and_shares_no_pass(self) -> None:
        model = SOURCE / "data/encoder"
        both_factors = flags("adapter.mode=lora", "run.rounds=3", "task.tagging=mentions")
        self.succeed("train", self.study("builtin", model, "extract"), *both_factors, "--backend", "plain-fp32")
        self.succeed("train", self.study("worker", model, "extract"), *both_factors, *TORCH, **self.recording("worker"))
        found = self.tensors_of("worker")
        for key, expected in self.tensors_of("builtin").items():
            self.assertLess(math.dist(found[key], expected), 0.01 * math.hypot(*expected), key)
        passes = (self.folder / "worker.passes").read_text().splitlines()
        self.assertEqual({len(json.loads(line)["tokens"]) for line in passes}, {1})

    def test_the_workers_own_families_train_and_agree_with_peft(self) -> None:
        self.with_pytorch("write")
        names = []

        def answer(name: str, command: str, *model: str) -> None:
            self.succeed(command, "new.jsonl", *model, *TORCH, "-o", f"{name}.jsonl", **self.recording(name))
            names.append(name)

        self.assertIn("--engine torch", self.refusal("train", self.study("refused", "deberta", "extract")))
        for family in ("deberta", "longformer"):  # By itself, the short note narrows Longformer's window.
            answer(f"{family}_own", "classify", "--model", family, "--batch", "1")
        for family in ("deberta", "deberta-v2", "megatron-bert", "longformer"):
            for command in TASKS:
                name = f"{family}_{command}"
                self.succeed("train", self.study(name, family, command), *TORCH)
                self.succeed("merge", "--adapter", f"runs/{name}", "-o", f"{name}.merged")
                answer(name, command, "--run", name)
        self.with_pytorch("check", *names)


if __name__ == "__main__":
    unittest.main()
