"""Commands give the same results with the worker as with the built-in engine."""

import json
import shlex
import subprocess
import unittest

import warm_worker
from pairs import write_pairs
from parties import free_address
from program import MODEL, SOURCE
from with_torch import TORCH, TorchTest, flags


class CommandsTest(TorchTest):
    def setUp(self) -> None:
        super().setUp()
        self.environment["HIPPOCRYPT_PYTHON"] = warm_worker.command()
        self.write_notes("a.csv")
        self.write_config("study.toml", {"a": "a.csv"}, 'ledger = "run"\nsampling_rate = 0.2', rounds=3,
                          encryption='oracle = "plain-fp32"')

    def assert_alike(self, *command: str) -> None:
        """Compares two tables, whose numbers may differ by rounding."""
        numbers: list[list[float]] = [[], []]
        ours, theirs = ([json.loads(line, parse_float=lambda text, found=found: found.append(float(text)))
                         for line in self.succeed(*command, "--format=jsonl", *engine).splitlines()]
                        for found, engine in zip(numbers, (("--backend", "plain-fp32"), TORCH), strict=True))
        self.assertEqual(ours, theirs)
        self.assertGreater(len(numbers[0]), 3)
        for one, other in zip(*numbers, strict=True):
            self.assertAlmostEqual(one, other, delta=1e-3)

    def test_the_parts_of_the_worker(self) -> None:
        checks = shlex.split(warm_worker.command(SOURCE / "tests/torch/worker_checks.py"))
        done = subprocess.run(checks, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_second_rank_without_memory_costs_no_budget(self) -> None:
        full = warm_worker.command(SOURCE / "tests/torch/faulty_worker.py", "memory", 0)
        ranks = shlex.join(["sh", "-c", f'RANK=1 {full} </dev/null & RANK=0 {warm_worker.command()} "$@"', "ranks"])
        self.environment |= {"WORLD_SIZE": "2", "MASTER_ADDR": "127.0.0.1", "GLOO_SOCKET_IFNAME": "lo",
                             "MASTER_PORT": free_address().rpartition(":")[2], "HIPPOCRYPT_PYTHON": ranks}
        self.assertRegex(self.refusal("train", "study.toml", *TORCH), "out of memory.*gradient_checkpointing")
        self.assertNotIn("steps", self.result("budget", "study", "--statement")["hospitals"][0])

    def test_training_in_each_precision(self) -> None:
        exact = flags("privacy.noise_multiplier=0", "adapter.mode=lora", "training.learning_rate=0.02")
        ours = self.result("simulate", "study.toml", *exact)
        gain = ours["loss_before"] - ours["loss_after"]
        self.assertGreater(gain, 0.5)
        for precision, error in (("fp32", 1e-3), ("fp16", 0.02), ("bf16", 0.1), ("nf4", 0.3)):
            engine = flags(f"engine.precision={precision}", "engine.gradient_checkpointing=true")
            theirs = self.result("simulate", "study.toml", *exact, *TORCH, *engine)
            self.assertIn("gpu_unused", [notice["code"] for notice in theirs["notices"]])
            self.assertAlmostEqual(theirs["loss_after"], ours["loss_after"], delta=error * gain, msg=precision)

    def test_training_after_examples(self) -> None:
        write_pairs(self.folder / "pairs.csv")
        (self.folder / "e.csv").write_text("input,answer\nHe has asthma,salbutamol\n")
        self.succeed("init", "-o", "pairs.toml", "--model", MODEL, "--notes=pairs.csv", "--text=complaint",
                     "--answer=advice", "--examples=e.csv", "--internal", "--hospital=a", "--rounds=1",
                     "--backend=plain-fp32", *flags("run.steps_per_round=3", "task.max_answer_tokens=4",
                                                    "privacy.sampling_rate=1", "training.full_weight_loss=100",
                                                    "adapter.sentence_selector=true"))
        ours = self.result("train", "pairs.toml")
        theirs = self.result("train", "pairs.toml", *TORCH, *flags("engine.gradient_checkpointing=true"))
        self.assertAlmostEqual(theirs["loss_after"], ours["loss_after"], delta=1e-3)

    def test_one_patient_moves_a_step_by_at_most_the_clip_norm(self) -> None:
        self.succeed("train", "study.toml", *TORCH)
        output, errors = self.start("audit", "study", "--quick").communicate()  # Other checks may fail by chance.
        for check in ("step", "patient", "note"):
            self.assertRegex(output, rf"{check} sensitivity +PASS", errors)
        self.assertIn("is not installed", self.refusal("audit", "study", "--quick", HIPPOCRYPT_PYTHON="no-python"))

    def test_extract_and_classify(self) -> None:
        lines = (SOURCE / "data/extraction/st-anna.jsonl").read_text().splitlines(keepends=True)
        (self.folder / "few.jsonl").write_text("".join(lines[:4]))
        self.assert_alike("extract", "few.jsonl", f"--model={SOURCE}/data/extraction/model", "--kind=drug",
                          "--threshold=0")
        self.assert_alike("classify", "few.jsonl", f"--model={MODEL}", "--labels=very urgent,very mild,not yet,not now")

    def test_plan_times_the_worker_or_says_whether_a_gpu_would_pay(self) -> None:
        plan = self.result("plan", "study.toml", *TORCH)
        self.assertEqual((plan["oracle"], plan["gpu"]), ("torch", None))
        self.assertGreater(plan["time"]["measured_steps"], 0)
        self.assertFalse(self.result("plan", "study.toml", "--no-calibration")["gpu"]["pays"])


if __name__ == "__main__":
    unittest.main()
