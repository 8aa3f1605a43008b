"""A run that draws windows resumes exactly, and only on the same answers."""

import csv
import shutil
import time
import unittest

from program import MODEL, ProgramTest


class WindowsTest(ProgramTest):
    def write_notes(self, first_label: str = "a") -> None:
        with (self.folder / "notes.csv").open("w", newline="") as file:
            table = csv.writer(file)
            table.writerow(["patient_id", "split", "label", "text"])
            for i in range(12):
                text = " ".join(f"On day {day} the pulse was {60 + i + day}." for day in range(30))
                table.writerow([f"p{i}", "train" if i < 10 else "heldout", "ab"[i % 2] if i else first_label, text])

    def setUp(self) -> None:
        super().setUp()
        self.write_notes()
        (self.folder / "study.toml").write_text(f"""
            run = {{name = "study", rounds = 15, steps_per_round = 3}}
            model.path = "{MODEL}"
            task = {{type = "classification", labels = ["a", "b"], window = 24}}
            training = {{max_patient_tokens = 64, checkpoint_every = 4}}
            privacy = {{ledger = "run", noise_multiplier = 0.0, sampling_rate = 0.5}}
            encryption.oracle = "plain-int8"
            hospital = [{{name = "st-anna", notes = "notes.csv"}}]
            """)

    def kill_once_saved(self, command: str, state: str) -> None:
        process = self.start(command, "study.toml")
        while not any(self.folder.glob(f"runs/study/{state}")):
            self.assertIsNone(process.poll(), "the run ended before it was killed")
            time.sleep(0.005)
        process.kill()
        process.communicate()
        self.assertFalse((self.folder / "runs/study/adapter").exists())

    def check_resumption(self, command: str, state: str, *resume: str) -> None:
        adapter = self.folder / "runs/study/adapter/adapter_model.safetensors"
        self.succeed(command, "study.toml")
        uninterrupted = adapter.read_bytes()
        shutil.rmtree(self.folder / "runs")
        self.kill_once_saved(command, state)
        self.succeed(command, *resume)
        self.assertEqual(adapter.read_bytes(), uninterrupted)

    def test_train_resumes_exactly(self) -> None:
        self.check_resumption("train", "checkpoints/step_*8.ckpt", "study.toml", "--resume", "runs/study")

    def test_a_simulation_resumes_exactly(self) -> None:
        self.check_resumption("simulate", "global/round_0002.bin", "--resume", "runs/study")

    def test_a_changed_label_is_refused(self) -> None:
        self.kill_once_saved("train", "checkpoints/step_*8.ckpt")
        self.write_notes(first_label="b")
        self.assertIn("(their windows and answers) differ",
                      self.refusal("train", "study.toml", "--resume", "runs/study"))


if __name__ == "__main__":
    unittest.main()
