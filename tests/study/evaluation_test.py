"""Private evaluation in simulations: its measures, its cost, and the result that it leaves."""

import json
import shutil
import sqlite3
import unittest
from contextlib import closing
from pathlib import Path

from front_end import FrontEndTest
from program import SOURCE

SAMPLES = Path(__file__).with_name("samples")
NEARLY_EXACT = ("evaluation.epsilon=2000", "privacy.budget=inf", "privacy.ledger=run")


def flags(*settings: str) -> list[str]:
    return [word for setting in settings for word in ("--set", setting)]


class EvaluationTest(FrontEndTest):
    def setUp(self) -> None:
        super().setUp()
        self.seed_entropy()
        self.write_notes("a.csv", patients=50)
        self.write_config("study.toml", {"a": "a.csv"}, "epsilon = 3\nsampling_rate = 0.5", rounds=2)

    def simulate(self, *settings: str) -> dict:
        return json.loads(self.succeed("simulate", "study.toml", "--json", *flags(*settings)))

    def plan(self, *settings: str) -> dict:
        return json.loads(self.succeed("plan", "study.toml", "--no-calibration", "--json", *flags(*settings)))

    def account(self) -> dict:
        return json.loads(self.succeed("budget", "study", "--json"))["hospitals"][0]

    def give_a_split_column(self) -> None:
        header, *rows = (self.folder / "a.csv").read_text().splitlines()
        rows = [f"{row},{'test' if i < 10 else 'train'}\n" for i, row in enumerate(rows)]
        (self.folder / "a.csv").write_text(f"{header},split\n" + "".join(rows))

    def test_held_out_patients_pay_beside_training_until_the_split_changes(self) -> None:
        trained = self.simulate()["epsilon"]
        scoring = ("evaluation.only=true", "evaluation.epsilon=1", "privacy.budget=9", "adapter.start=study")
        self.assertEqual(self.simulate(*scoring)["epsilon"], trained)
        self.assertEqual(self.account()["evaluation"]["composition"], "parallel")
        self.assertAlmostEqual(self.account()["evaluation"]["epsilon"], 1, 3)
        self.give_a_split_column()
        planned = self.plan(*scoring)["hospitals"][0]["privacy"]["end"]["epsilon"]
        self.assertAlmostEqual(self.simulate(*scoring)["epsilon"], planned)
        self.assertGreater(planned, trained + 0.2)
        self.assertAlmostEqual(self.account()["epsilon"], planned)
        self.assertIn("cannot prove", self.succeed("budget", "study-3", "--statement"))
        self.assertNotRegex(self.succeed("budget", "study", "--statement"), "cannot prove|spent on . evaluation")

    def test_training_comes_first_where_both_add_up(self) -> None:
        self.give_a_split_column()
        self.simulate("privacy.noise_multiplier=20")
        self.assertIn("covers 0 of this run's 2 evaluations", str(self.plan("evaluation.epsilon=3.6")["hospitals"]))
        result = self.simulate("evaluation.epsilon=3.6")
        self.assertEqual((result["steps"], result["evaluation"]["evaluations"]), (2, []))
        self.assertIn("needed for training", str(result["warnings"]))
        self.finish("simulate", "study.toml", *flags("evaluation.only=true", "evaluation.epsilon=3.6"), code=3)
        self.assertIsNone(self.account()["evaluation"])

    def test_a_run_that_gets_worse_stops_early_with_its_best_round(self) -> None:
        worse = ("run.rounds=30", "training.learning_rate=0.05", "privacy.noise_multiplier=100", "evaluation.clip=30")
        result = self.simulate(*NEARLY_EXACT, *worse, "evaluation.every=2", "evaluation.patience=2")
        evaluation = result["evaluation"]
        self.assertEqual((result["rounds"], result["steps"]), (evaluation["kept_round"] + 5,) * 2)
        self.assertIn("stopped early", evaluation["sentence"])
        self.assertIn("run was stopped early", self.succeed("budget", "study", "--statement"))
        self.assertIn('"code": "stopped_early"', self.succeed("budget", "study", "--statement", "--json"))
        losses = [one["measures"]["loss"]["value"] for one in evaluation["evaluations"][1:]]
        self.assertEqual(evaluation["after"]["value"], min(losses))

    def test_the_loss_is_that_of_the_adapter_in_every_mode(self) -> None:
        for setting in ("adapter.mode=fed-sb", "adapter.mode=lora", "encryption.oracle=encrypted"):
            with self.subTest(setting):
                result = self.simulate(*NEARLY_EXACT, setting, "training.learning_rate=0.05", "evaluation.clip=15",
                                       "evaluation.epsilon=100000")
                for time in ("before", "after"):
                    self.assertAlmostEqual(result["evaluation"][time]["value"], result[f"loss_{time}"], delta=0.15)

    def test_facts_are_counted_as_eval_counts_them(self) -> None:
        lines = (SOURCE / "data/extraction/st-anna.jsonl").read_text().splitlines()
        notes = [json.loads(line) | {"split": "train" if i < 5 else "heldout"} for i, line in enumerate(lines[:25])]
        (self.folder / "facts.jsonl").write_text("".join(json.dumps(note) + "\n" for note in notes))
        kinds = sorted({kind for note in notes for kind in json.loads(note["completion"])})
        settings = (*NEARLY_EXACT, f"model.path={SOURCE}/data/extraction/model", "hospital.a.notes=facts.jsonl",
                    "task.type=extraction", f"task.kinds={json.dumps(kinds)}", "evaluation.clip=15",
                    "training.max_note_tokens=200", "training.max_patient_tokens=200", "evaluation.only=true")
        private = self.simulate(*settings)["evaluation"]["after"]
        exact = json.loads(self.succeed("eval", "extraction", "--run", "study", "--no-base", "--threshold=0", "--json"))
        self.assertGreater(private["value"], 0.1)
        self.assertAlmostEqual(private["value"], exact["models"][0]["all"]["strict"]["f1"], delta=0.02)
        width = 2 * self.plan(*settings)["evaluation"]["half_width"]
        self.assertAlmostEqual((private["high"] - private["low"]) / width, 1, delta=0.5)

    def test_the_result_keeps_labels_as_text_and_has_no_exact_figure(self) -> None:
        labels = ["<b>x", "[y](z)"]
        rows = "".join(f"{i},Seen on day {i}.,{labels[i % 4 == 0]},{'test' if i < 20 else 'train'}\n"
                       for i in range(40))
        (self.folder / "a.csv").write_text("patient_id,text,label,split\n" + rows)
        task = (*NEARLY_EXACT, "task.type=classification", f"task.labels={json.dumps(labels)}",
                "training.max_note_tokens=96", "training.max_patient_tokens=96")
        result = self.simulate(*task)
        counts = result["evaluation"]["evaluations"][1]["counts"]
        self.assertEqual((round(sum(counts[:2])), round(sum(counts[2:]))), (15, 5))
        page, card = ((self.folder / "runs/study/adapter" / name).read_text() for name in ("result.html", "README.md"))
        self.assertIn("&lt;b&gt;x", page)
        self.assertIn(r"| \[y\](z) |", card)
        self.assertEqual(self.succeed("report", "study", "--shareable", "-o", "-"), page)
        for secret in (f"{result['loss_after']:.4f}", str(SOURCE), str(self.folder)):
            self.assertNotIn(secret, page + card)
        counts = self.simulate(*task, "task.multi_label=true")["evaluation"]["evaluations"][1]["counts"]
        self.assertEqual((round(counts[0] + counts[2]), round(counts[3] + counts[5])), (15, 5))

    def test_a_patient_who_is_held_out_only_for_want_of_others_is_not_scored(self) -> None:
        self.write_notes("a.csv", patients=2)
        for split, patients in (("heldout", 0), ("all", 2)):
            result = self.simulate(*NEARLY_EXACT, "evaluation.only=true", f"evaluation.split={split}")
            self.assertEqual(round(sum(result["evaluation"]["evaluations"][0]["counts"]) / 10), patients)

    def test_constant_time_takes_a_quarter_of_the_deadline(self) -> None:
        result = self.simulate("evaluation.epsilon=1", "evaluation.only=true", "privacy.constant_time=true",
                               "federation.deadline_s=8")
        self.assertGreaterEqual(result["seconds"], 2)

    def test_settings_that_cannot_work_name_their_remedy(self) -> None:
        for settings, remedy in ((["every=2"], "set evaluation.epsilon"),
                                 (["epsilon=0", "only=true"], "set evaluation.epsilon"),
                                 (["epsilon=1", "patience=1"], "set evaluation.every"),
                                 (["epsilon=1", "split=all"], "evaluation.only = true"),
                                 (["epsilon=1", "only=true"], "use `simulate`")):
            self.assertIn(remedy, self.refusal("train", "study.toml", *flags(*(f"evaluation.{s}" for s in settings))))

    def test_the_samples_of_result_and_ledger_are_read(self) -> None:
        self.simulate("privacy.ledger=run")
        shutil.copy(SAMPLES / "evaluation_1.json", self.folder / "runs/study/adapter/evaluation.json")
        self.assertIn(json.loads((SAMPLES / "evaluation_1.json").read_text())["sentence"],
                      self.succeed("report", "study", "--shareable", "-o", "-"))
        with closing(sqlite3.connect(self.folder / "sample.sqlite")) as ledger:
            ledger.executescript((SAMPLES / "ledger_3.sql").read_text())
        rows = json.loads(self.succeed("ledger", "export", "sample.sqlite", "--format", "json"))
        self.assertEqual((rows[-1]["mechanism"], rows[-1]["split"]), ("evaluation_gaussian", "id_hash"))

    def test_stored_counts_forbid_a_second_adapter_in_their_round(self) -> None:
        settings = flags("evaluation.epsilon=1", "evaluation.only=true", "federation.retry_cap=0")
        # On an account, a run that cannot afford its evaluation would not begin.
        self.finish("simulate", "study.toml", *settings, *flags("privacy.budget=0.5", "privacy.ledger=run"), code=3)
        stored = '{"round":1,"start":"of another adapter","values":[11.5,5.75,1.0],"version":1}'
        (self.folder / "runs/study/hospitals/a/evaluation.state").write_text(stored)
        self.assertIn("another adapter was scored",
                      self.refusal("simulate", "--resume", "study", *flags("privacy.budget=3")))
        self.assertIsNone(self.account()["evaluation"])


if __name__ == "__main__":
    unittest.main()
