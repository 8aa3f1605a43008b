"""A finished run says whether it helped, and `train` evaluates between rounds."""

import json
import shutil
import signal
import unittest
from typing import Any

from program import MODEL, SOURCE, ProgramTest

EXTRACTION = SOURCE / "data/extraction"
STUDY = """
[run]
name = "study"
rounds = 3
steps_per_round = 3
[model]
path = "{model}"
[training]
learning_rate = 0.004
max_note_tokens = 128
max_patient_tokens = 128
[privacy]
noise_multiplier = 0
sampling_rate = 0.3
expected_lot = 4
ledger = "run"
[encryption]
oracle = "plain-int8"
eval_tiles = 1
[[hospital]]
name = "a"
notes = "notes.jsonl"
"""


class VerdictTest(ProgramTest):
    is_verbose = True

    def prepare(self, notes: list[dict[str, Any]], heldout: int, model: object = MODEL, task: str = "") -> None:
        """Makes a patient of each note, and holds out the first ones."""
        rows = [note | {"patient_id": f"p{at}", "split": "heldout" if at < heldout else "train"}
                for at, note in enumerate(notes)]
        (self.folder / "notes.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows))
        (self.folder / "study.toml").write_text(STUDY.format(model=model) + task)

    def prepare_text(self, training: list[str] | None = None) -> None:
        lines = (SOURCE / "data/hospitals/st-anna.jsonl").read_text().splitlines()
        texts = [json.loads(line)["text"] for line in lines[:24]]
        self.prepare([{"text": text} for text in texts[:8] + (training or texts[8:])], 8)

    def prepare_labels(self, heldout: int = 24) -> None:
        texts = ("Chest pain and palpitations on day {}.", "A tumour of the colon on day {}.")
        self.prepare([{"text": texts[at % 2].format(at), "label": "ba"[at % 2]} for at in range(heldout + 24)], heldout,
                     task='[task]\ntype = "classification"\nlabels = ["a", "b"]\n')

    def run_study(self, *settings: str, command: str = "train") -> tuple[str, str]:
        process = self.start(command, "study.toml", *(word for one in settings for word in ("--set", one)))
        output, errors = process.communicate()
        self.assertEqual(process.returncode, 0, errors)
        return output, errors

    def verdict(self, run: str = "study") -> dict[str, Any]:
        return dict(json.loads((self.folder / "runs" / run / "verdict.json").read_text()))

    def events(self, kind: str, run: str = "study") -> list[Any]:
        lines = (self.folder / "runs" / run / "metrics.jsonl").read_text().splitlines()
        return [event for event in map(json.loads, lines) if event["event"] == kind]

    def test_every_view_has_the_sentence_and_nothing_shareable_has(self) -> None:
        self.prepare_text()
        output, errors = self.run_study()
        sentence = output.splitlines()[-1]
        self.assertRegex(sentence, r"^Training helped: the held-out loss fell from \S+ \(base model\) to \S+ "
                                   r"on 8 held-out notes\.$")
        self.assertNotIn("worse", errors)
        self.assertIn(f"study: {sentence}", self.succeed("runs"))
        page = self.succeed("report", "study", "--out", "-")
        self.assertLess(page.index(sentence), page.index("<section>"))
        self.assertNotIn("Training helped", self.succeed("report", "study", "--out", "-", "--shareable"))
        for file in (self.folder / "runs/study/adapter").iterdir():
            self.assertNotIn(b"Training helped", file.read_bytes())
        self.assertIn(sentence, self.start("train", "--resume", "study").communicate()[1])
        self.assertIn('"run_end"', (self.folder / "runs/study/metrics.jsonl").read_text().splitlines()[-1])

    def test_a_second_run_is_compared_with_its_start(self) -> None:
        self.prepare_text()
        self.run_study("run.rounds=1", command="simulate")
        idle = ("study.toml", "--json", "--set=run.rounds=1", "--set=run.steps_per_round=1",
                "--set=training.learning_rate=1e-6")
        for command, start in (("simulate", "--from-adapter=study"), ("train", "--set=adapter.start=study")):
            verdict = json.loads(self.succeed(command, *idle, start))["verdict"]
            self.assertAlmostEqual(verdict["before"], self.verdict()["after"], delta=0.005)
            self.assertRegex(verdict["sentence"], r"unclear .* \(starting adapter\)")

    def test_a_change_within_the_noise_is_no_gain(self) -> None:
        self.prepare_text()
        result = json.loads(self.succeed("simulate", "study.toml", "--json", "--set", "training.learning_rate=1e-5"))
        verdict = result["verdict"]
        self.assertLess(verdict["after"], verdict["before"])
        self.assertEqual((verdict["outcome"], verdict["after"], verdict["notes"]), ("unclear", result["loss_after"], 8))

    def test_a_high_learning_rate_is_named(self) -> None:
        self.prepare_text()
        for command in ("train", "simulate"):
            output, errors = self.run_study("training.learning_rate=0.2", command=command)
            self.assertRegex(errors, r"warning: the result is worse.*learning_rate = 0.02 instead of 0.2")
            self.assertRegex(output.splitlines()[-1], "^Training made the model worse")
        self.assertIn("learning rate", self.events("warning")[-1]["text"])

    def test_much_noise_is_named(self) -> None:
        self.seed_entropy()
        self.prepare_text()
        errors = self.run_study("privacy.noise_multiplier=50", "privacy.budget=100", "training.optimizer=sgd",
                                "training.learning_rate=0.01")[1]
        self.assertRegex(errors, "warning: the result is worse.*too much noise for so few patients")
        self.assertNotIn("shared noise", errors)

    def test_shared_noise_is_named_where_it_would_help(self) -> None:
        self.seed_entropy()
        self.prepare_text()
        with (self.folder / "study.toml").open("a") as study:
            study.writelines(f'[[hospital]]\nname = "{name}"\nnotes = "notes.jsonl"\n' for name in "bcd")
        errors = self.run_study("privacy.noise_multiplier=0.42", "privacy.budget=100", "training.optimizer=sgd",
                                "training.learning_rate=10", "run.rounds=12", "run.steps_per_round=1",
                                "privacy.sampling_rate=0.05", command="simulate")[1]
        self.assertRegex(errors, "too much noise for so few patients.*or shared noise")

    def test_overfitting_names_the_better_checkpoint(self) -> None:
        self.prepare_text(["Assessment and plan: the patient is seen in the clinic with chest pain."] * 8)
        errors = self.run_study("run.rounds=20", "run.steps_per_round=1", "training.learning_rate=0.01",
                                "simulation.evaluate_every=1", "training.checkpoint_every=1",
                                "training.checkpoints_kept=20")[1]
        best = min(self.events("evaluation"), key=lambda event: event["heldout_loss"])["step"]
        self.assertRegex(errors, f"overfitting.*lowest after round {best} ")
        self.assertRegex(errors, f"--adapter runs/study/checkpoints/step_0+{best}.ckpt")

    def test_evaluations_between_rounds_change_no_result(self) -> None:
        self.prepare_text()
        self.run_study("run.rounds=5")
        errors = self.run_study("run.rounds=5", "simulation.evaluate_every=2")[1]
        self.assertEqual([event["step"] for event in self.events("evaluation")], [0, 15])
        self.assertEqual([event["step"] for event in self.events("evaluation", "study-2")], [0, 6, 12, 15])
        self.assertIn("step 6/15: held-out loss", errors)
        self.assertIn("Held-out loss by round", self.succeed("report", "study-2", "--out", "-"))
        self.assertEqual(*((self.folder / "runs" / run / "adapter/adapter_model.safetensors").read_bytes()
                           for run in ("study", "study-2")))

    def test_a_resumed_run_with_evaluations_ends_alike(self) -> None:
        self.prepare_text()
        self.run_study("simulation.evaluate_every=1", "training.checkpoint_every=3")
        run = self.folder / "runs/study"
        whole = (run / "adapter/adapter_model.safetensors").read_bytes(), self.verdict()
        shutil.rmtree(run / "adapter")
        (run / "checkpoints/step_000000000009.ckpt").unlink()
        self.succeed("train", "--resume", "study")
        self.assertEqual(((run / "adapter/adapter_model.safetensors").read_bytes(), self.verdict()), whole)
        self.assertEqual([event["step"] for event in self.events("evaluation")], [0, 3, 6, 9, 6, 9])

    def test_a_blind_server_sees_the_same_evaluations_for_other_notes(self) -> None:
        traffic = []
        for text, every in (("Pain.", 0), ("Pain.", 1), ("Chest pain at rest for two weeks. " * 5, 1)):
            self.prepare([{"text": text}] * 8, 2)
            settings = ("run.rounds=2", "run.steps_per_round=1", "encryption.oracle=encrypted",
                        "encryption.tile_tokens=128", "encryption.train_tiles=2", f"simulation.evaluate_every={every}")
            result = json.loads(self.succeed("train", "study.toml", "--json",
                                             *(word for one in settings for word in ("--set", one))))
            traffic.append((result["bytes_up"], result["bytes_down"]))
        self.assertLess(traffic[0], traffic[1])
        self.assertEqual(traffic[1], traffic[2])

    def test_classification_is_judged_by_macro_f1(self) -> None:
        self.prepare_labels()
        output = self.run_study("run.rounds=10")[0]
        self.assertRegex(output, r"eval classification --run runs/study\nTraining helped: macro F1 rose from \S+ % "
                                 r"\(base model\) to \S+ % on 24 held-out notes\.\n$")
        verdict = self.verdict()
        self.assertEqual([(event["name"], event["round"], event["value"]) for event in self.events("metric")],
                         [("macro F1", 0, verdict["before"]), ("macro F1", 10, verdict["after"])])

    def test_extraction_on_few_patients_is_unclear(self) -> None:
        notes = [json.loads(line) for line in (EXTRACTION / "riverside.jsonl").read_text().splitlines()[:16]]
        self.prepare(notes, 4, EXTRACTION / "model", '[task]\ntype = "extraction"\nkinds = ["diagnosis", "drug"]\n')
        self.run_study("run.rounds=1", "training.learning_rate=1e-4", command="simulate")
        verdict = self.verdict()
        self.assertEqual((verdict["outcome"], verdict["measure"], verdict["notes"]), ("unclear", "strict F1", 4))

    def test_all_heldout_notes_are_scored_and_an_interruption_leaves_a_finished_run(self) -> None:
        self.prepare_labels(heldout=1000)
        self.run_study("run.rounds=1")
        self.assertEqual(self.verdict()["notes"], 1000)
        process = self.start("train", "study.toml", "--set", "run.rounds=1")
        assert process.stderr is not None
        next(line for line in process.stderr if line.startswith("macro F1 before"))
        process.send_signal(signal.SIGINT)
        self.assertIn("macro F1 was not measured", process.communicate()[0])
        self.assertEqual((process.returncode, self.events("run_end", "study-2")[0]["status"]), (0, "finished"))


if __name__ == "__main__":
    unittest.main()
