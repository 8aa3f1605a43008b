#!/usr/bin/env python3
"""Every setting of training changes the adapter, or the run says that it does not before it begins."""

import concurrent.futures
import json
import subprocess
import tempfile
import unittest
from pathlib import Path

from pairs import write_many_pairs
from program import MODEL, TESTING_PROGRAM, ProgramTest

Settings = dict[str, object]

BASE: Settings = {
    "model.path": str(MODEL), "task.type": "generation", "task.format": "plain", "task.max_answer_tokens": 8,
    "run.rounds": 2, "run.steps_per_round": 2, "adapter.blocks": "last:1", "adapter.rank": 2,
    "training.learning_rate": 0.01, "training.max_note_tokens": 32, "privacy.patients": 8, "privacy.ledger": "run",
    "privacy.sampling_rate": 0.5, "privacy.noise_multiplier": 1, "encryption.oracle": "plain-int8",
    "secagg.enabled": False}
SGD: Settings = {"training.optimizer": "sgd"}
ADAPTIVE_CLIP: Settings = {"privacy.clipping": "adaptive"}
FEDADAM: Settings = {"aggregation.strategy": "fedadam"}
NOISE_STEPS: Settings = {"privacy.noise_schedule": "step", "privacy.final_noise_multiplier": 2}
CLIP_STEPS: Settings = {"privacy.clip_schedule": "linear", "privacy.final_clip": 0.5}
#: Gives each key another value, and the settings beside which that is tried. None takes a setting out.
CHANGES: dict[str, tuple[object, Settings]] = {
    "run.seed": (2, {}), "run.rounds": (3, {}), "run.steps_per_round": (1, {}),
    "adapter.mode": ("lora", {}), "adapter.rank": (4, {}), "adapter.alpha": (3, {}), "adapter.targets": (["q"], {}),
    "adapter.blocks": ("last:2", {}), "adapter.sentence_selector": (True, {}),
    "training.recipe": (8, {}), "training.effort": ("quick", {"training.recipe": 8, "privacy.sampling_rate": None}),
    "training.epochs": (3, {"run.rounds": None}), "training.batch_size": (2, {"privacy.sampling_rate": None}),
    "training.notes": (16, {"privacy.noise_multiplier": 0, "training.batch_size": 4, "privacy.sampling_rate": None}),
    "training.optimizer": ("sgd", {}), "training.learning_rate": (0.02, {}), "training.schedule": ("cosine", {}),
    "training.warmup_steps": (2, {}), "training.final_learning_rate": (0.5, {"training.schedule": "linear"}),
    "training.beta1": (0.5, {}), "training.beta2": (0.5, {}), "training.epsilon": (0.001, {}),
    "training.momentum": (0.5, SGD), "training.weight_decay": (0.5, {}),
    "training.loss": ("completion", {"task.type": None, "task.format": None, "task.max_answer_tokens": None}),
    "training.full_weight_loss": (1000, {}), "training.backprop": ("top_gradient", {"adapter.targets": ["o"]}),
    "privacy.epsilon": (4, {"privacy.noise_multiplier": None}), "privacy.patients": (16, {}),
    "privacy.noise_multiplier": (2, {}), "privacy.clip": (0.5, {}), "privacy.sampling_rate": (0.25, {}),
    "privacy.expected_lot": (2, SGD),
    "privacy.delta": (1e-7, {"privacy.noise_multiplier": None, "privacy.epsilon": 4}),
    "privacy.clipping": ("per_layer", {}), "privacy.clip_quantile": (0.9, ADAPTIVE_CLIP),
    "privacy.clip_learning_rate": (1, ADAPTIVE_CLIP), "privacy.clip_count_noise": (2, ADAPTIVE_CLIP),
    "privacy.noise_schedule": ("linear", NOISE_STEPS), "privacy.final_noise_multiplier": (3, NOISE_STEPS),
    "privacy.schedule_stages": (2, NOISE_STEPS), "privacy.clip_schedule": ("exponential", CLIP_STEPS),
    "privacy.final_clip": (0.2, CLIP_STEPS),
    "aggregation.strategy": ("fedavgm", {}), "aggregation.learning_rate": (0.1, FEDADAM),
    "aggregation.momentum": (0.5, {"aggregation.strategy": "fedavgm"}), "aggregation.beta1": (0.5, FEDADAM),
    "aggregation.beta2": (0.5, FEDADAM), "aggregation.tau": (0.1, FEDADAM),
    "aggregation.proximal": (1, {"aggregation.strategy": "fedprox"}),
    "aggregation.norm_bound": (0.01, {"aggregation.strategy": "norm-bound"}),
    "aggregation.trim": (0.4, {"aggregation.strategy": "trimmed-mean"}),
    "aggregation.faulty": (0, {"aggregation.strategy": "krum", "run.rounds": 12})}
#: These name the run or its inputs, or limit its memory, lengths or budget. Each has tests of its own.
NOT_OF_THE_METHOD = {
    "run.name", "adapter.start", "adapter.frozen_factor", "adapter.invocation_tokens", "training.accumulate",
    "adapter.public_pairs",
    "training.max_note_tokens", "training.max_patient_tokens", "training.max_patient_answer_tokens",
    "training.notes_per_patient", "training.max_hospital_tokens", "training.hidden_states",
    "training.reuse_hidden_states", "training.activation_mib", "training.cache", "training.log_every",
    "training.checkpoint_every", "training.checkpoints_kept", "privacy.unit", "privacy.budget", "privacy.cohorts",
    "privacy.noise", "privacy.collusion_budget", "privacy.ledger", "privacy.public", "privacy.internal",
    "privacy.ledger_home", "privacy.deidentify", "privacy.constant_time", "privacy.dp_forward"}


class SettingEffects(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        write_many_pairs(self.folder / "pairs.csv", 8)
        self.schema = json.loads(self.succeed("config", "schema"))["properties"]

    def write(self, settings: Settings) -> Path:
        lines = [f"{key} = {json.dumps(value)}" for key, value in (BASE | settings).items() if value is not None]
        notes = f'{{path = "{self.folder / "pairs.csv"}", text = "complaint", answer = "advice"}}'
        lines += [f'[[hospital]]\nname = "h{number}"\nnotes = {notes}' for number in range(5)]
        file = Path(tempfile.mkdtemp(dir=self.folder), "run.toml")
        file.write_text("\n".join(lines))
        return file

    def run_seeded(self, settings: Settings) -> bytes:
        """Returns the adapter of a run whose noise is derived from its seed."""
        file = self.write(settings)
        done = subprocess.run([TESTING_PROGRAM, file, file.parent], env=self.environment, capture_output=True,
                              text=True, check=False)
        self.assertEqual(done.returncode, 0, f"{settings}: {done.stderr}")
        (adapter,) = file.parent.glob("*/adapter/adapter_model.safetensors")
        return adapter.read_bytes()

    def adapters(self, runs: list[Settings]) -> list[bytes]:
        """Runs equal settings only once."""
        distinct = {json.dumps(one, sort_keys=True): one for one in runs}
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            found = dict(zip(distinct, pool.map(self.run_seeded, distinct.values()), strict=True))
        return [found[json.dumps(one, sort_keys=True)] for one in runs]

    def warnings(self, settings: Settings, code: str = "no_effect") -> str:
        plan = json.loads(self.succeed("plan", self.write(settings), "--json", "--no-calibration"))
        return "\n".join(notice["text"] for notice in plan["notices"] if notice["code"] == code)

    def test_each_setting_changes_the_adapter(self) -> None:
        keys = {f"{section}.{key}" for section in ("run", "adapter", "training", "privacy", "aggregation")
                for key in self.schema[section]["properties"]}
        self.assertEqual(keys, set(CHANGES) | NOT_OF_THE_METHOD)
        self.assertEqual(self.run_seeded({}), self.run_seeded({}))
        usual = self.adapters([beside for _, beside in CHANGES.values()])
        changed = self.adapters([beside | {key: value} for key, (value, beside) in CHANGES.items()])
        self.assertEqual([key for key, one, other in zip(CHANGES, usual, changed, strict=True) if one == other], [])

    def test_each_strategy_differs_from_fedavg_or_says_that_it_cannot(self) -> None:
        strategies = self.schema["aggregation"]["properties"]["strategy"]["enum"]
        self.assertEqual(strategies[0], "fedavg")
        for steps, expected in ((1, ["fedprox"]), (3, [])):
            runs = [SGD | {"aggregation.strategy": name, "run.steps_per_round": steps, "training.learning_rate": 1}
                    for name in strategies]
            adapters = self.adapters(runs)
            alike = [name for name, one in zip(strategies[1:], adapters[1:], strict=True) if one == adapters[0]]
            self.assertLessEqual(set(alike), set(expected))
            for run in runs:
                name = run["aggregation.strategy"]
                if name in ("fedprox", "fedavgm"):
                    self.assertEqual("aggregation.strategy" in self.warnings(run), name in expected, run)

    def test_settings_without_effect_and_values_that_cannot_learn_are_named(self) -> None:
        self.assertEqual(self.warnings({}) + self.warnings({}, "cannot_learn"), "")
        self.assertIn("secagg.range has no effect", self.warnings({"secagg.range": 4}))
        self.assertIn("training.beta1 has no effect", self.warnings(
            {"training.beta1": 0.5, "head.output_tokens": 16, "run.rounds": 12}))
        for key, value, named in (("training.learning_rate", 0, "too small"),
                                  ("training.learning_rate", 5, "too large"),
                                  ("training.epsilon", 4, "privacy.epsilon"), ("privacy.clip", 1000, "noise grows"),
                                  ("training.weight_decay", 100, "erases")):
            self.assertRegex(self.warnings({key: value}, "cannot_learn"), f"{key} = {value} .*{named}")
        self.assertIn("set training.batch_size", self.warnings(
            {"privacy.expected_lot": 6, "privacy.sampling_rate": None}, "batch_size"))
        self.assertIn("`train` has no aggregator", " ".join(self.start(
            "train", self.write(FEDADAM), "--hospital=h0").communicate()[1].split()))

    def test_names_of_other_libraries_lead_to_our_keys(self) -> None:
        file = self.write({})
        for setting, advice in (("training.num_train_epochs=3", "use training.epochs"),
                                ("privacy.max_grad_norm=1", "use privacy.clip"), ("run.batch_size=4", "training.batch"),
                                ("proximal_mu=1", "aggregation.proximal"), ("adapter.lora_dropout=0.1", "no dropout")):
            self.assertIn(advice, self.refusal("simulate", file, f"--set={setting}"))
        self.assertIn("use adapter.alpha", self.refusal("init", "--lora-alpha=8"))


if __name__ == "__main__":
    unittest.main()
