"""A decoder learns its answers through an output adapter, which every later command can use."""

import csv
import json
import signal
import struct
import time
import unittest
from pathlib import Path
from typing import Any

from pairs import ANSWERS, write_chat_model, write_many_pairs
from program import MODEL, ProgramTest

PAIRS = ("--model=model", "--notes=pairs.csv", "--text=complaint", "--answer=advice", "--instruction=Advise.",
         "--set=task.max_answer_tokens=16")
#: So few patients get an output adapter only on request, and learn only with little noise.
STEPS = ("--set=head.output_tokens=32", "--set=head.rounds=24", "--set=privacy.sampling_rate=0.9")
OUTPUT = ("--epsilon=60", *STEPS)
SMALL = (*OUTPUT, "--patients=90")
LOCAL = "--backend=plain-int8"


class OutputAdapterTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.seed_entropy()
        write_chat_model(MODEL, self.folder / "model")
        write_many_pairs(self.folder / "pairs.csv", 90)

    def init(self, *flags: str | Path, name: str = "study") -> None:
        self.succeed("init", *PAIRS, f"--output={name}.toml", *flags)

    def json_of(self, *arguments: str | Path) -> dict[str, Any]:
        return dict(json.loads(self.succeed(*arguments, "--json")))

    def record(self, run: str = "study") -> dict[str, Any]:
        return dict(json.loads((self.folder / "runs" / run / "run.json").read_text()))

    def answers(self, *model: str | Path) -> list[str]:
        with (self.folder / "three.csv").open("w", newline="") as file:
            csv.writer(file).writerows([("complaint",), *((f"She has a {sign}",) for sign in ANSWERS)])
        table = self.folder / "answers.csv"
        table.unlink(missing_ok=True)
        self.succeed("generate", "three.csv", *model, "-o", table)
        return [row["answer"].lstrip("'") for row in csv.DictReader(table.read_text().splitlines())]

    def tensors(self, run: str) -> list[str]:
        stored = (self.folder / "runs" / run / "adapter/adapter_model.safetensors").read_bytes()
        (size,) = struct.unpack("<Q", stored[:8])
        return sorted(set(json.loads(stored[8:8 + size])) - {"__metadata__"})

    def stored_states(self) -> list[Path]:
        return list(self.folder.glob("**/features.sealed"))

    def interrupt(self, name: str, after_round: int) -> None:
        process = self.start("train", "study.toml", f"--set=run.name={name}")
        metrics = self.folder / "runs" / name / "metrics.jsonl"
        while process.poll() is None and not (metrics.exists() and f'"round":{after_round}' in metrics.read_text()):
            time.sleep(0.005)
        process.send_signal(signal.SIGINT)
        process.communicate()

    def test_three_phases_learn_the_answers_under_one_epsilon(self) -> None:
        self.init(*SMALL, LOCAL, "--hospital=a")
        self.succeed("train", "study.toml", "--first-use")
        self.assertEqual(self.answers("--run=study"), list(ANSWERS.values()))
        self.assertEqual(self.tensors("study"), [f"base_model.model.lm_head.lora_{x}.weight" for x in "AB"])
        self.assertEqual(self.stored_states(), [])
        (hospital,) = self.json_of("budget", "study")["hospitals"]
        self.assertEqual([row["phase"] for row in hospital["rounds"]],
                         3 * ["token counts"] + 3 * ["second moments"] + 18 * ["gradients"])
        self.assertTrue(55 < hospital["rounds"][-1]["epsilon"] <= 60)
        self.assertIn("second moments", self.succeed("budget", "study", "--verbose"))
        self.assertIn("second_moment_gaussian", self.succeed("ledger", "show", "study", "--json"))

    def test_it_is_merged_exported_and_continued_with_lora(self) -> None:
        self.init(*SMALL, LOCAL, "--practice", "--hospital=a")
        self.succeed("train", "study.toml")
        adapter = self.folder / "runs/study/adapter"
        self.assertIn("llama-server -m adapter.base.gguf --lora adapter.gguf", (adapter / "README.md").read_text())
        self.assertIn("output rows added", self.succeed("merge", "--adapter", adapter, "-o", "merged"))
        self.assertFalse(json.loads((self.folder / "merged/config.json").read_text())["tie_word_embeddings"])
        for merged in ("merged", "merged/model.gguf"):
            self.assertEqual(self.answers("--model", merged), list(ANSWERS.values()))
        exported = self.json_of("adapter", "export", "--adapter", adapter, "--gguf=adapter.gguf")
        self.assertEqual(exported["paths"], ["adapter.gguf", "adapter.base.gguf"])
        self.assertIn(b"output.weight", (self.folder / "adapter.base.gguf").read_bytes())

        self.init("--internal", LOCAL, "--hospital=a", "--rounds=1", "--set=run.steps_per_round=2", "--start", adapter,
                  "--set=training.learning_rate=1e-6", name="own")
        self.succeed("train", "own.toml")
        self.assertAlmostEqual(self.record("own")["hospitals"][0]["loss_before"],
                               self.record()["hospitals"][0]["loss_after"], delta=0.05)
        self.assertGreater(set(self.tensors("own")), set(self.tensors("study")))
        self.assertEqual(self.answers("--run=own"), list(ANSWERS.values()))

    def test_hospitals_train_it_together_with_own_or_shared_noise(self) -> None:
        for noise in ("own", "shared"):
            with self.subTest(noise):
                self.init(*STEPS, "--epsilon=200", LOCAL, "--practice", "--hospitals=3", "--patients=30",
                          f"--set=privacy.noise={noise}", "--set=evaluation.epsilon=20", name=noise)
                self.succeed("simulate", f"{noise}.toml")
                self.assertEqual(self.answers("--run", noise), list(ANSWERS.values()))
                self.assertTrue((self.folder / "runs" / noise / "adapter/evaluation.json").exists())
                self.assertEqual(self.stored_states(), [])

    def test_a_blind_server_sees_the_planned_traffic_whatever_the_notes(self) -> None:
        # The examples' products have a random number of exact checks unless they fill a tile.
        example = " ".join(8 * ["Well again today."])
        self.init(*SMALL, "--practice", "--hospital=a", "--backend=encrypted", "--set=encryption.tile_tokens=64",
                  "--set=training.max_note_tokens=96", "--set=training.max_hospital_tokens=5000",
                  f'--set=task.example_inputs=["{example}"]', '--set=task.example_answers=["rest"]')
        plan = self.json_of("plan", "study.toml", "--no-calibration")["server"]
        self.assertEqual(plan["step"]["up"], 0)
        table = (self.folder / "pairs.csv").read_text()
        for at, notes in enumerate((table.replace("She has a", "She had"), table)):
            (self.folder / "pairs.csv").write_text(notes)
            self.succeed("simulate", "study.toml", f"--set=run.name=blind-{at}")
            run = self.record(f"blind-{at}")
            self.assertEqual({"up": run["bytes_up"], "down": run["bytes_down"]}, plan["run"])
        self.assertEqual(self.answers("--adapter=runs/blind-1/adapter"), list(ANSWERS.values()))

    def test_an_interrupted_run_keeps_its_states_and_is_resumed_or_finished(self) -> None:
        self.init(*SMALL, LOCAL, "--practice", "--hospital=a", "--set=head.rounds=120")
        for name, ending in (("resumed", ("train", "study.toml", "--resume")), ("finished", ("finish",))):
            with self.subTest(name):
                self.interrupt(name, after_round=70)
                if self.record(name)["status"] != "finished":  # A busy machine may miss the moment.
                    self.assertEqual(len(self.stored_states()), 1)
                    self.succeed(*ending, name)
                self.assertEqual(self.stored_states(), [])
                self.assertEqual(self.answers("--run", name), list(ANSWERS.values()))

    def test_finish_warns_of_a_run_that_took_no_gradient_step(self) -> None:
        self.init(*SMALL, LOCAL, "--practice", "--hospital=a", "--set=head.rounds=4000")
        self.interrupt("early", after_round=3)
        finish = self.start("finish", "early")
        _, messages = finish.communicate()
        self.assertEqual(finish.returncode, 0, messages)
        rounds_before_steps = 4000 // 8 + 3 * 4000 // 40  # These count the tokens and measure the second moments.
        self.assertEqual("changes no answer" in " ".join(messages.split()),
                         self.record("early")["rounds"] <= rounds_before_steps)

    def test_the_audit_finds_no_patient_in_another_contribution(self) -> None:
        self.init(*SMALL, LOCAL, "--practice", "--hospital=a")
        self.succeed("train", "study.toml")
        report = " ".join(self.start("audit", "study", "--quick").communicate()[0].split())
        self.assertRegex(report, r"step sensitivity PASS .* in all phases.* patient sensitivity PASS")

    def test_the_recipe_chooses_it_from_public_numbers(self) -> None:
        for at, (flags, is_chosen) in enumerate((
                (("--patients=1000", "--epsilon=8"), True), (("--patients=900", "--epsilon=8"), False),
                (("--patients=4000", "--epsilon=1"), False), (("--patients=8000", "--epsilon=inf"), False),
                (("--patients=400", "--epsilon=8", "--hospitals=3", "--set=privacy.noise=shared"), True),
                (("--patients=400", "--epsilon=8", "--hospitals=3", "--set=privacy.noise=own"), False),
                (("--patients=1000", "--epsilon=8", "--activated"), False),
                (("--patients=1000", "--epsilon=8", "--set=adapter.rank=4"), False),
                (("--patients=1000", "--epsilon=8", "--set=training.recipe=6"), False))):
            with self.subTest(flags):
                self.init(*flags, LOCAL, "--practice", name=f"file-{at}")
                self.assertEqual(self.json_of("plan", f"file-{at}.toml", "--no-calibration")["head"] is not None,
                                 is_chosen)

    def test_wrong_settings_are_named(self) -> None:
        self.init(*SMALL, LOCAL, "--practice", "--hospital=a")
        for setting, cause in (("head.rounds=4", "at least 8 rounds"), ("head.output_tokens=0", "needs an output"),
                               ("training.hidden_states=keep", "cannot be used with an output adapter")):
            self.assertIn(cause, self.refusal("train", "study.toml", f"--set={setting}"))


if __name__ == "__main__":
    unittest.main()
