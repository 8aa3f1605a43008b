"""A run and `eval` give one verdict, against the run's own start."""

import json
import shutil
import unittest
from typing import Any

from program import MODEL, ProgramTest

#: Full batches without noise leave nothing to chance.
STUDY = f"""
[run]
rounds = 1
steps_per_round = 50
[model]
path = "{MODEL}"
[training]
learning_rate = 0.004
max_note_tokens = 64
max_patient_tokens = 64
[privacy]
noise_multiplier = 0
sampling_rate = 1
expected_lot = 3
ledger = "run"
[encryption]
oracle = "plain-fp32"
[[hospital]]
name = "a"
notes = "notes.csv"
[task]
"""
TASKS = {"generation": ("input,answer", 'format = "plain"\nmax_answer_tokens = 6'),
         "classification": ("text,label", 'labels = ["rest", "water", "cream"]')}
ADVICE = {"cough": "rest", "fever": "water", "rash": "cream"}
IDLE = ("--set=run.steps_per_round=1", "--set=training.learning_rate=1e-6")


class SameVerdictTest(ProgramTest):
    task = "generation"

    def prepare(self, taught: dict[str, str], patients: int = 18) -> None:
        """Holds out 18 notes of so many patients."""
        columns, settings = TASKS[self.task]
        rows = [f"{sign},train,She has a {sign},{answer}" for sign, answer in taught.items()]
        rows += [f"p{at % patients},heldout,She has a {sign},{answer}"
                 for at, (sign, answer) in enumerate(list(ADVICE.items()) * 6)]
        (self.folder / "notes.csv").write_text("\n".join([f"patient_id,split,{columns}", *rows, ""]))
        (self.folder / "study.toml").write_text(f'{STUDY}type = "{self.task}"\n{settings}\n')

    def scores(self, *flags: str) -> dict[str, Any]:
        return dict(json.loads(self.succeed("eval", self.task, "--json", *flags)))

    def agreed(self, name: str, *flags: str, command: str = "train") -> str:
        """Trains a run, checks that `eval` agrees with it, and returns the sentence."""
        own = json.loads(self.succeed(command, "study.toml", "--json", f"--set=run.name={name}", *flags))["verdict"]
        scores = self.scores("--run", name)
        self.assertEqual([scores[key] for key in ("verdict", "outcome", "compared_with", "helped")],
                         [own["sentence"], own["outcome"], own["compared_with"], own["outcome"] == "helped"])
        self.assertEqual([model["model"] for model in scores["models"]], ["base model", "federated"])
        return str(own["sentence"])

    def spoil_a_start(self) -> str:
        self.prepare(ADVICE)
        self.assertRegex(self.agreed("first"), r"^Training helped: .* \(base model\)")
        self.prepare(ADVICE | {"rash": "water"})
        sentence = self.agreed("second", "--set=adapter.start=runs/first/adapter")
        self.assertRegex(sentence, r"^Training made the model worse: .* fell from 100.0 % \(starting adapter\)")
        shutil.rmtree(self.folder / "runs/first")
        scores = self.scores("--run=second")
        self.assertEqual((scores["verdict"], scores["start"]["model"]), (sentence, "starting adapter"))
        return sentence

    def test_answers_are_compared_with_the_kept_start(self) -> None:
        sentence = self.spoil_a_start()
        run = self.folder / "runs/second"
        self.assertEqual(self.scores("--adapter=runs/second/adapter/", "--data=notes.csv")["verdict"], sentence)
        self.assertFalse({"helped", "start"} & set(self.scores("--run=second", "--no-base")))
        shutil.rmtree(run / "start")
        shutil.copytree(run / "adapter", self.folder / "copy")
        for flags in (("--run=second",), ("--adapter=copy", "--data=notes.csv")):
            self.assertRegex(self.scores(*flags)["verdict"], r"^It is unclear .* \(base model\) .* start is not here")

    def test_labels_are_compared_with_the_kept_start(self) -> None:
        self.task = "classification"
        self.spoil_a_start()
        self.assertIn(">starting adapter<", self.succeed("report", "second", "--out", "-"))

    def test_an_idle_run_gets_no_credit_for_its_start(self) -> None:
        self.prepare(ADVICE)
        self.agreed("first", command="simulate")
        self.assertRegex(self.agreed("continued", *IDLE, "--from-adapter=first", command="simulate"),
                         r"^It is unclear .* from 100.0 % \(starting adapter\)")
        self.succeed("merge", "--model", MODEL, "--adapter=runs/first/adapter", "-o", "merged")
        sentence = self.agreed("on-merged", *IDLE, "--set=model.path=merged")
        self.assertRegex(sentence, r"^It is unclear .* from 100.0 % \(base model\)")
        shutil.copytree(self.folder / "runs/on-merged/adapter", self.folder / "copy")
        self.assertEqual(self.scores("--adapter=copy", "--data=notes.csv")["verdict"], sentence)

    def test_many_notes_of_few_patients_show_no_gain(self) -> None:
        self.prepare(ADVICE, patients=5)
        self.assertRegex(self.agreed("few"), "^It is unclear .* to 100.0 % .* needs at least 6 patients")

    def test_damage_that_only_the_loss_shows(self) -> None:
        self.prepare(dict.fromkeys(ADVICE, "pain"))
        self.assertRegex(self.agreed("ruined", "--set=training.learning_rate=0.2"),
                         "^Training made the model worse: the run's held-out loss rose")


if __name__ == "__main__":
    unittest.main()
