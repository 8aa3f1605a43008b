"""Few-shot examples, from the user's table to the trained adapter."""

import json
import tomllib
import unittest
from typing import Any

from pairs import write_pairs
from program import MODEL, SOURCE, ProgramTest

INIT = ("init", "--model", MODEL, "--hospital=a", "--patients=10")
PRIVATE = (*INIT, "--epsilon=8", "--notes=a.csv")
PASSAGE = "He fell from a ladder while picking pears and broke two ribs"


class Examples(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.write("e.csv", "input,answer\nHe has asthma,salbutamol\nShe has angina,aspirin\n")
        self.write("a.csv", f"patient_id,split,input,answer\nMR-4711,test,Seen today. {PASSAGE}.,Rest.\n"
                            "45,train,Dry cough,Rest.\n46,dev,Fever,Rest.\n")

    def write(self, name: str, text: str) -> None:
        (self.folder / name).write_text(text)

    def result(self, *arguments: str) -> dict[str, Any]:
        return dict(json.loads(self.succeed(*arguments, "--json")))

    def test_what_is_not_invented_is_written_nowhere(self) -> None:
        for table, cause in ((f"input,answer\nA man. {PASSAGE.upper()}!,x", "repeats a passage"),
                             (f"input,answer\nx,{PASSAGE}", "repeats a passage"),
                             ("input,answer\ndry  cough.,x", "repeats a passage"),
                             ("input,answer\nSee mr 4711,x", "ID of a patient"),
                             ("patient_id,input,answer\n9,x,y", "patient IDs"),
                             ("input,answer,hippocrypt_origin\nx,y,hippocrypt-predictions:shown", "mark"),
                             ("text\nx", "no answers")):
            with self.subTest(table):
                self.write("e.csv", table + "\n")
                self.assertIn(cause, self.refusal(*PRIVATE, "--heldout=dev", "--examples=e.csv"))
                self.assertFalse((self.folder / "study.toml").exists())
        self.assertIn("repeats a passage", self.refusal(*PRIVATE, '--set=task.example_inputs=["Fever"]',
                                                        '--set=task.example_answers=["x"]'))
        self.write("e.csv", "input,answer\nA man of 45 with a dry cough,Rest.\n")
        self.succeed(*PRIVATE, "--examples=e.csv")

    def test_a_hospital_does_not_show_whether_an_example_is_its_patient(self) -> None:
        self.write("e.csv", f"input,answer\nMR-4711: {PASSAGE},Rest.\n")
        self.succeed("study", "create", "falls", "--folder=centre", "--hospital", "a", "b", "c", "--model", MODEL,
                     "--aggregator=localhost", "--epsilon=8", "--patients=10", "--task=generation", "--examples=e.csv")
        terms = self.succeed("study", "accept", "centre/falls.invitation", "--yes", "--folder=a", "--name=a",
                             "--notes=a.csv", "--model", MODEL)
        self.assertRegex(terms, "Example: +MR-4711: He fell")

    def test_facts_and_labels_in_their_usual_forms(self) -> None:
        facts = (f"--notes={SOURCE}/data/extraction/st-anna.jsonl", "--kinds=drug")
        self.write("a.csv", "patient_id,text,label\n1,Dry cough,Rest.\n2,Gallstones,Surgery\n")
        labels = ("--notes=a.csv", "--labels=Rest.,Surgery")
        for flags, table, expected in (
                (facts, 'input,answer\nA or B,"drug: A\r\ndrug: B"\n,\nWell,', ["drug: A\ndrug: B", ""]),
                (facts, 'input,answer\nOn tea,"{""drug"": [""tea""]}"', ["drug: tea"]),
                (labels, "input,answer\nA hernia,Surgery", ["Surgery"]),
                (labels, "text,label\nA hernia,Surgery", ["Surgery"])):
            with self.subTest(table):
                init = (*INIT, "--epsilon=8", "--practice", *flags, "--examples=e.csv")
                self.write("e.csv", table.replace("drug", "dug").replace("Surgery", "Sugery") + "\n")
                self.assertIn("example 1", self.refusal(*init))
                self.write("e.csv", table + "\n")
                self.succeed(*init)
                written = (self.folder / "study.toml").replace(self.folder / "written.toml").read_text()
                self.assertEqual(tomllib.loads(written)["task"]["example_answers"], expected)

    def test_a_kind_without_an_example_is_named(self) -> None:
        self.write("e.csv", "input,answer\nOn tea,drug: tea\n")
        _, errors = self.start(*INIT, "--epsilon=8", "--practice", f"--notes={SOURCE}/data/extraction/st-anna.jsonl",
                               "--kinds=drug,diagnosis", "--examples=e.csv").communicate()
        self.assertIn("no example has a fact of the kind diagnosis,", errors)

    def test_kept_states_and_a_blind_server_train_alike(self) -> None:
        write_pairs(self.folder / "pairs.csv")
        settings = ("privacy.sampling_rate=1", "run.steps_per_round=3", "adapter.blocks=last:1",
                    "training.max_note_tokens=32", "task.max_answer_tokens=4", "training.max_hospital_tokens=100",
                    "training.reuse_hidden_states=true")
        self.succeed(*INIT, "--notes=pairs.csv", "--text=complaint", "--answer=advice", "--practice", "--epsilon=inf",
                     "--rounds=1", "--backend=plain-fp32", "--examples=e.csv", *(f"--set={one}" for one in settings))
        plain = self.result("train", "study.toml")
        gain, keep = plain["loss_before"] - plain["loss_after"], "--set=training.hidden_states=keep"
        self.assertGreater(gain, 0.5)
        for name, error, *flags in (("computed", 1e-3), ("found", 1e-3), ("blind", gain / 3, "--backend=encrypted")):
            run = self.result("train", "study.toml", f"--set=run.name={name}", keep, *flags)
            self.assertAlmostEqual(run["loss_after"], plain["loss_after"], delta=error, msg=name)
        learned = self.result("train", "study.toml", "--set=run.name=learned", "--set=training.full_weight_loss=1e9")
        self.assertEqual(learned["loss_after"], learned["loss_before"])
        other = self.result("train", "study.toml", "--set=run.name=other", keep,
                            '--set=task.example_answers=["aspirin", "salbutamol"]')
        self.assertNotAlmostEqual(other["loss_before"], plain["loss_before"], delta=1e-3)

        record = self.folder / "runs/study/adapter/adapter_record.json"
        sample = (SOURCE / "tests/terminal/adapter_record_6.json").read_text()
        reading = {"reading": 2, "input": "", "input_columns": ["complaint"], "answer_column": "advice",
                   "decoding": {"loop_guard": True}, "window": 20}  # The answer keeps 4 of the sample's 24 tokens.
        self.assertEqual(json.loads(record.read_text())["task"], json.loads(sample)["task"] | reading)
        record.write_text(sample)
        self.succeed("merge", "--model", MODEL, "--adapter", record.parent, "-o", "merged")
        self.assertIn("salbutamol<|eos|>She has angina", (self.folder / "merged/Modelfile").read_text())


if __name__ == "__main__":
    unittest.main()
