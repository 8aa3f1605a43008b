"""One step of a head with name features is the clipped gradient that autograd finds."""

import subprocess
import unittest
from pathlib import Path

from code_lists_test import product
from label_names_test import NAMES, reports, write_rows
from with_torch import PYTHON, TorchTest


class NameGradient(TorchTest):
    def compare_step(self, *flags: str) -> None:
        init = ("init", "--model", "none", "--notes", "notes.csv", *flags, "--case", "stay",
                "--names", "names.csv", "--practice", "--epsilon", "inf", "--patients", "20")
        self.succeed(*init, "--rounds", "32", "--set", "head.learning_rate=0.3", "-o", "start.toml")
        self.succeed("train", "start.toml")
        self.succeed(*init, "--rounds", "1", "--set", "head.learning_rate=20", "--start", "runs/start",
                     "-o", "step.toml")
        self.succeed("train", "step.toml")
        subprocess.run([PYTHON, "-B", Path(__file__).with_name("name_reference.py")], cwd=self.folder, check=True)

    def test_a_step_agrees_with_autograd(self) -> None:
        notes = reports(range(30))
        for i, note in enumerate(notes):  # A patient has up to two cases, and some fields are blank.
            note |= {"stay": note["patient_id"], "patient_id": f"p{i // 20}-{i // 2 % 5}",
                     "t": note["t"] * (i // 2 % 4 > 0), "codes": f"{note['site']}; {note['habit']}"}
        write_rows(self.folder / "notes.csv", notes)
        (self.folder / "names.csv").write_text(NAMES)
        self.compare_step("--label", "site,t,codes")

    def test_a_step_with_neighbours_and_rarities_agrees_too(self) -> None:
        write_rows(self.folder / "names.csv", [{"field": field, "name": product(i + first)}
                                               for field, first in (("cause", 0), ("ground", 100)) for i in range(70)])
        notes = []
        for i in range(40):  # Each patient has two cases, and the label is either of two named values.
            cause, ground, other = product(i % 7), product(100 + i % 5), product(10 + i % 3)
            notes.append({"patient_id": f"p{i // 2}", "stay": f"s{i}", "split": "train" if i < 36 else "heldout",
                          "text": f"Fell off {cause} and lay on {ground}. A {other} was {('near', 'far')[i % 2]}.",
                          "cause": other if i % 4 == 0 else cause, "ground": ground})
        write_rows(self.folder / "notes.csv", notes)
        self.compare_step("--label", "cause,ground")


if __name__ == "__main__":
    unittest.main()
