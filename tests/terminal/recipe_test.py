#!/usr/bin/env python3
"""The recipe derives a run from public constants, and says beforehand what to expect of it."""

import itertools
import json
import shutil
import unittest
from pathlib import Path
from typing import Any

from program import MODEL, SOURCE, ProgramTest

NOTES = sorted((SOURCE / "data/hospitals").glob("*.jsonl"))


class Recipe(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.plans: dict[tuple[str, ...], dict[str, Any]] = {}

    def init(self, *flags: str | Path, notes: list[Path] = NOTES[:1], model: Path = MODEL, patients: int = 800) -> str:
        (self.folder / "study.toml").unlink(missing_ok=True)
        self.plans.clear()
        return self.succeed("init", "--model", model, "--notes", *notes, "--epsilon", "8", "--patients", str(patients),
                            "--practice", "--backend", "plain-int8", *flags)

    def plan(self, *settings: str) -> dict[str, Any]:
        """Each plan derives the noise of three efforts, so it is made only once for a file."""
        if settings not in self.plans:
            flags = [f"--set={setting}" for setting in settings]
            self.plans[settings] = json.loads(self.succeed("plan", "study.toml", "--no-calibration", "--json", *flags))
        return self.plans[settings]

    def derived(self, *settings: str) -> dict[str, str]:
        rows = self.plan(*settings)["derived"]
        self.assertTrue(all(row["reason"] for row in rows), rows)
        return {row["key"]: row["value"] for row in rows}

    def test_a_decoder_gets_these_values_whichever_number_its_file_has(self) -> None:
        self.init(notes=NOTES[:3], patients=1000)
        self.assertIn("recipe = 8", (self.folder / "study.toml").read_text())
        expected = {"run.rounds": "24", "run.steps_per_round": "1", "privacy.sampling_rate": "0.125",
                    "privacy.clip": "0.1", "adapter.mode": "ffa", "adapter.rank": "8", "training.beta1": "0.6",
                    "training.warmup_steps": "3", "training.learning_rate": "0.009", "training.schedule": "linear"}
        derived = self.derived()
        self.assertEqual({key: derived[key] for key in expected}, expected)
        self.assertEqual(derived["simulation.evaluate_every"], "3")
        self.assertEqual(self.derived("training.recipe=1"), derived)

    def test_extraction_at_a_large_hospital_takes_twice_the_steps_in_the_same_time(self) -> None:
        self.init(notes=[SOURCE / "data/extraction/st-anna.jsonl"], patients=2000)
        keys = ("run.rounds", "privacy.expected_lot", "privacy.clip", "task.answer")
        for epsilon, rounds, batch in ((8, "48", "62.4"), (3, "24", "125")):
            derived = self.derived(f"privacy.epsilon={epsilon}")
            self.assertEqual([derived[key] for key in keys], [rounds, batch, "0.5", "lines"])

    def test_with_noise_an_empty_answer_weighs_as_a_part_of_a_longer_one(self) -> None:
        note = {"prompt": "She feels well.\nFacts:", "completion": "{}"}
        notes = self.folder / "empty.jsonl"
        notes.write_text("".join(json.dumps(note | {"patient_id": split, "split": split}) + "\n"
                                 for split in ("train", "heldout")))
        self.init("--task", "extraction", "--kinds", "drug", "--rounds", "1", "--set", "privacy.sampling_rate=1",
                  notes=[notes], patients=1)
        for answer, share in (("lines", 2 / 12), ("json", 1)):
            result = self.succeed("train", "study.toml", "--json", f"--set=task.answer={answer}",
                                  f"--set=run.name={answer}")
            events = map(json.loads, (self.folder / f"runs/{answer}/metrics.jsonl").read_text().splitlines())
            loss = next(event["loss"] for event in events if event["event"] == "step")
            self.assertAlmostEqual(loss, share * json.loads(result)["hospitals"][0]["loss_before"], places=3)

    def test_a_file_without_a_recipe_keeps_the_defaults_of_the_tables(self) -> None:
        self.init("--set", "training.recipe=0")
        plan = self.plan()
        self.assertEqual((plan["rounds"], plan["steps_per_round"], plan["efforts"], plan["advice"]), (10, 4, [], None))
        self.assertNotIn("training.learning_rate", self.derived())
        self.assertIn("recipe = 0", self.refusal("plan", "study.toml", "--set", "training.effort=quick"))

    def test_a_setting_of_the_file_wins(self) -> None:
        self.init("--rounds", "3", "--set", "training.learning_rate=1e-4")
        self.assertEqual(self.plan()["rounds"], 3)
        self.assertFalse({"run.rounds", "training.learning_rate"} & self.derived().keys())
        self.assertIn("only 3 steps", self.plan()["advice"]["text"])

    def test_longer_rounds_keep_the_effort(self) -> None:
        self.init("--set", "run.steps_per_round=5")
        self.assertEqual(self.plan()["rounds"], 5)

    def test_more_effort_leaves_less_noise_at_the_same_epsilon(self) -> None:
        self.init("--effort", "quick")
        plan = json.loads(self.succeed("plan", "study.toml", "--json"))
        efforts = plan["efforts"]
        self.assertEqual([(one["effort"], one["is_chosen"]) for one in efforts],
                         [("quick", True), ("standard", False), ("thorough", False)])
        self.assertAlmostEqual(efforts[0]["run_seconds"], plan["time"]["run_seconds"])
        for less, more in itertools.pairwise(efforts):
            self.assertGreater(less["remaining_noise"], more["remaining_noise"])
            self.assertLess(less["run_seconds"], more["run_seconds"])
        thorough = self.plan("training.effort=thorough")
        self.assertEqual(thorough["rounds"] * thorough["steps_per_round"], efforts[2]["steps"])
        self.assertTrue(7.5 < thorough["hospitals"][0]["privacy"]["end"]["epsilon"] <= 8)

    def test_the_advice_follows_the_patients_and_not_the_notes(self) -> None:
        said = self.init(patients=30)
        self.assertIn("unlikely to learn", said)
        self.assertIn("More patients", said)
        self.assertIn(self.plan()["advice"]["text"], said)
        few, some, many = (self.plan(f"privacy.patients={count}") for count in (30, 250, 5000))
        self.assertEqual([one["advice"]["outlook"] for one in (few, some, many)], ["poor", "partial", "good"])
        self.assertIsNone(few["advice_for_notes"])
        self.assertNotEqual(many["advice_for_notes"]["outlook"], "good")
        self.assertEqual(self.plan(f"hospital.0.notes={NOTES[1]}")["advice"], self.plan()["advice"])

    def test_the_learning_rate_follows_the_weights_also_where_a_party_lacks_them(self) -> None:
        self.init()
        rate = self.derived()["training.learning_rate"]
        self.assertEqual(self.derived("model.weight_scale=0.4")["training.learning_rate"], rate, "it is measured anew")
        shutil.copytree(MODEL, self.folder / "shape", ignore=shutil.ignore_patterns("*.safetensors"))
        self.assertEqual(self.derived("model.path=shape")["training.learning_rate"], rate)
        larger = self.derived("model.path=shape", "model.weight_scale=0.4")["training.learning_rate"]
        self.assertGreater(float(larger), 5 * float(rate))

    def test_without_noise_the_recipe_is_another(self) -> None:
        self.succeed("init", "--model", MODEL, "--notes", NOTES[0], "--epsilon", "inf", "--patients", "800",
                     "--practice")
        derived = self.derived()
        self.assertEqual(derived["adapter.mode"], "lora")
        self.assertAlmostEqual(self.plan()["training"]["batch_size"], 8, delta=0.05)
        self.assertIsNone(self.plan()["advice"])

    def test_the_shipped_model_learns_text_with_it(self) -> None:
        self.init("--effort", "quick")
        self.assertLess(self.seeded_loss_ratio("study.toml"), 0.97)

    def test_facts_that_were_learned_as_lines_are_extracted_as_any_others(self) -> None:
        self.succeed("synth", "--task", "extraction", "--speciality", "urology", "--form", "letter",
                     "--patients", "300", "--heldout", "0.05", "--out", "letters.jsonl")
        self.init("--effort", "quick", "--set", "task.answer=lines", notes=[self.folder / "letters.jsonl"],
                  model=SOURCE / "data/extraction/model", patients=300)
        self.succeed("train", "study.toml", "--public", "--set", "training.learning_rate=0.005")
        text = "This 51 year old woman came with a dry cough. Her brother had empyema. We diagnosed empyema."
        self.assertRegex(self.succeed("generate", "--run", "study", "--greedy", "--prompt", text), r"\n\w+: empyema\n")
        (self.folder / "note.jsonl").write_text(json.dumps({"patient_id": "1", "text": text}))
        table = self.succeed("extract", "note.jsonl", "--run", "study", "--format", "jsonl")
        rows = map(json.loads, table.splitlines())
        self.assertIn(("diagnosis", "empyema", text.rindex("empyema")),
                      [(row["kind"], row["value"], row["begin"]) for row in rows])


if __name__ == "__main__":
    unittest.main()
