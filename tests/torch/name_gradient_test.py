"""One step of a head with name features is the clipped gradient that autograd finds."""

import subprocess
import unittest
from pathlib import Path

from label_names_test import NAMES, reports, write_rows
from with_torch import PYTHON, TorchTest


class NameGradient(TorchTest):
    def test_a_step_agrees_with_autograd(self) -> None:
        notes = reports(range(30))
        for i, note in enumerate(notes):  # A patient has up to two cases, and some fields are blank.
            note |= {"stay": note["patient_id"], "patient_id": f"p{i // 20}-{i // 2 % 5}",
                     "t": note["t"] * (i // 2 % 4 > 0), "codes": f"{note['site']}; {note['habit']}"}
        write_rows(self.folder / "notes.csv", notes)
        (self.folder / "names.csv").write_text(NAMES)
        init = ("init", "--model", "none", "--notes", "notes.csv", "--label", "site,t,codes", "--case", "stay",
                "--names", "names.csv", "--practice", "--epsilon", "inf", "--patients", "20")
        self.succeed(*init, "--rounds", "32", "--set", "head.learning_rate=0.3", "-o", "start.toml")
        self.succeed("train", "start.toml")
        self.succeed(*init, "--rounds", "1", "--set", "head.learning_rate=20", "--start", "runs/start",
                     "-o", "step.toml")
        self.succeed("train", "step.toml")
        subprocess.run([PYTHON, "-B", Path(__file__).with_name("name_reference.py")], cwd=self.folder, check=True)


if __name__ == "__main__":
    unittest.main()
