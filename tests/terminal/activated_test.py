"""An activated adapter learns its answers, whoever computes and keeps its inputs, and is never merged."""

import csv
import json
import tomllib
import unittest
from pathlib import Path
from typing import Any

from pairs import ANSWERS, INSTRUCTION, LEARNING, write_chat_model, write_pairs
from program import MODEL, ProgramTest
from served import TOKEN_FLAG, token_opener

PAIRS = ("--notes=pairs.csv", "--text=complaint", "--answer=advice", "--instruction", INSTRUCTION)
SHORT = ("--set=run.steps_per_round=3", "--set=task.max_answer_tokens=16", "--set=training.max_note_tokens=96")


class ActivatedTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        write_chat_model(MODEL, self.folder / "model")
        write_pairs(self.folder / "pairs.csv")

    def init(self, *flags: str | Path, name: str = "study") -> dict[str, Any]:
        self.succeed("init", "--model=model", "--activated", "--hospital=a", f"--output={name}.toml", *flags)
        return tomllib.loads((self.folder / f"{name}.toml").read_text())

    def weights(self, run: str) -> bytes:
        return (self.folder / "runs" / run / "adapter/adapter_model.safetensors").read_bytes()

    def record(self, run: str) -> dict[str, Any]:
        return dict(json.loads((self.folder / "runs" / run / "run.json").read_text()))

    def stored_inputs(self) -> list[Path]:
        return [file for file in self.folder.glob("**/*.inputs/*") if file.name != "lock"]

    def completion_scores(self, source: str, prompt: str) -> list[float]:
        service = self.start("serve", TOKEN_FLAG, "--port=0", source, "--backend=plain-fp32")
        assert service.stdout is not None
        body = json.dumps({"prompt": prompt, "echo": True, "logprobs": 0, "max_tokens": 1}).encode()
        address = service.stdout.readline().split()[-1]
        with token_opener(self.folder).open(address + "/v1/completions", body) as reply:
            return list(json.load(reply)["choices"][0]["logprobs"]["token_logprobs"][1:])

    def test_answers_are_learned_and_the_adapter_is_never_merged(self) -> None:
        tokens = self.init(*PAIRS, "--internal", "--rounds=1", "--backend=plain-fp32", *LEARNING)["adapter"]
        self.assertIn("to 100.0 %", " ".join(self.succeed("train", "study.toml").split()))
        self.assertEqual(self.stored_inputs(), [])
        adapter = self.folder / "runs/study/adapter"
        stored = json.loads((adapter / "adapter_config.json").read_text())["alora_invocation_tokens"]
        self.assertEqual(stored, tokens["invocation_tokens"])
        self.assertNotIn("ollama create", (adapter / "README.md").read_text())
        self.succeed("generate", "pairs.csv", "--run=study", "-o", "answers.csv")
        rows = list(csv.DictReader((self.folder / "answers.csv").read_text().splitlines()))
        self.assertEqual([row["answer"].lstrip("'") for row in rows[:3]], list(ANSWERS.values()))

        self.assertIn("cannot be merged", self.refusal("merge", "--adapter", adapter, "-o", "merged"))
        self.assertFalse((self.folder / "merged").exists())
        (self.folder / "text.txt").write_text("She has a cough and a fever.")
        self.assertIn("activated only at an answer",
                      self.refusal("eval", "perplexity", "--run=study", "--text=text.txt"))
        for prompt, is_invoked in (("A cough", False), ("A cough<|im_end|>\n<|im_start|>assistant\n", True)):
            adapted, base = (self.completion_scores(source, prompt) for source in ("--run=study", "--model=model"))
            self.assertEqual(abs(sum(adapted) - sum(base)) > 1e-3, is_invoked)
        self.succeed("init", "--model=model", *PAIRS, "--internal", "--hospital=a", "--rounds=1", *SHORT,
                     "--start", adapter, "--output=next.toml")
        self.succeed("train", "next.toml")
        self.assertAlmostEqual(self.record("next")["hospitals"][0]["loss_before"],
                               self.record("study")["hospitals"][0]["loss_after"], delta=0.05)
        self.assertIn("adapter.start", self.refusal("train", "next.toml", "--set=run.name=plain",
                                                    "--set=adapter.invocation_tokens=[]"))

    def test_stored_damaged_and_recomputed_inputs_give_the_same_adapter(self) -> None:
        for name, blocks in (("all", "all"), ("last", "last:1")):
            with self.subTest(blocks):
                self.init(*PAIRS, "--internal", "--rounds=3", "--backend=plain-int8", *SHORT, "--patients=3",
                          "--set=privacy.sampling_rate=0.4", f"--set=adapter.blocks={blocks}", name=name)
                self.succeed("train", f"{name}.toml", "--set=training.reuse_hidden_states=true")
                damaged, *others = self.stored_inputs()
                self.assertTrue(others)
                damaged.write_bytes(damaged.read_bytes()[:-1])
                for keeping in ("auto", "recompute"):
                    self.succeed("train", f"{name}.toml", f"--set=run.name={name}-{keeping}",
                                 f"--set=training.hidden_states={keeping}")
                    self.assertEqual(self.weights(f"{name}-{keeping}"), self.weights(name))
                    self.assertEqual(self.stored_inputs(), [])

    def test_a_blind_server_sees_the_planned_traffic_whatever_the_notes(self) -> None:
        table = (self.folder / "pairs.csv").read_text()
        private = (*PAIRS, "--practice", "--epsilon=8", "--patients=4", "--rounds=1", "--backend=encrypted", *SHORT,
                   "--set=encryption.tile_tokens=64", "--set=training.max_hospital_tokens=400")
        local = ("--set=adapter.blocks=last:1", "--set=encryption.local_layers=1")
        for name, layers in (("all", ()), ("last", local)):
            with self.subTest(name):
                self.init(*private, *layers, name=name)
                plan = json.loads(self.succeed("plan", f"{name}.toml", "--json", "--no-calibration"))["server"]
                self.assertEqual(plan["step"]["up"] == 0, name == "last")
                for at, notes in enumerate((table.replace("She has a", "For days she has had a"), table)):
                    (self.folder / "pairs.csv").write_text(notes)
                    self.succeed("simulate", f"{name}.toml", f"--set=run.name={name}-{at}")
                    run = self.record(f"{name}-{at}")
                    self.assertEqual({"up": run["bytes_up"], "down": run["bytes_down"]}, plan["run"])

    def test_init_offers_both_kinds_and_adds_rounds_only_for_local_steps(self) -> None:
        private = (*PAIRS, "--practice", "--epsilon=8", "--patients=4", "--effort=quick", "--set=adapter.blocks=all",
                   "--set=adapter.frozen_factor=[]")
        offer = " ".join(self.succeed("init", "--model=model", "--hospital=a", "--output=plain.toml", *private).split())
        self.assertRegex(offer, r"Give --activated .* takes .* with a plain LoRA and .* with an activated one;")
        for backend, rounds in (("plain-int8", 48), ("encrypted", 16)):
            self.init(*private, f"--backend={backend}", name=backend)
            plan = json.loads(self.succeed("plan", f"{backend}.toml", "--json", "--no-calibration"))
            self.assertEqual(plan["rounds"], rounds)

    def test_the_audit_finds_no_patient_in_another_gradient(self) -> None:
        self.seed_entropy()
        self.init(*PAIRS, "--practice", "--epsilon=8", "--patients=4", "--rounds=1", "--backend=plain-int8", *SHORT)
        self.succeed("train", "study.toml")
        report = " ".join(self.start("audit", "study", "--quick").communicate()[0].split())
        self.assertRegex(report, r"step sensitivity PASS .* patient sensitivity PASS")

    def test_wrong_settings_are_named(self) -> None:
        self.init(*PAIRS, "--internal", *SHORT)
        for setting, words in (("adapter.invocation_tokens=[5]", "do not end with those tokens"),
                               ('adapter.invocation_tokens=["answer"]', "list of token IDs"),
                               ("training.loss=all", "learns only the answers"),
                               ("training.max_patient_answer_tokens=9999", "at most training.max_patient_tokens")):
            self.assertIn(words, self.refusal("train", "study.toml", f"--set={setting}"))


if __name__ == "__main__":
    unittest.main()
