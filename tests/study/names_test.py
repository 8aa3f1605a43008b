"""A study agrees on the names of its labels, and selects words, with no model at any party."""

import json
import sys
import unittest

from label_names_test import NAMES, reports, write_rows
from parties import HOSPITALS, INVITATION, Process, StudyTest, free_address
from program import PROGRAM, SOURCE

LABELS = "site=C18,site=C34,site=C50,t=T1,t=T2,t=T3,t=T4,habit=current,habit=former"
SCRIPT = """
import hippocrypt
print(*(row["t_evidence"] for row in hippocrypt.classify("../st-anna.csv", adapter=hippocrypt.Run("heart"))))
"""


class NamesTest(StudyTest):
    def test_from_the_invitation_to_evidence(self) -> None:
        (self.folder / "names.csv").write_text(NAMES)
        self.at("centre", "study", "create", "heart", "--aggregator", free_address(), "--hospital", *HOSPITALS,
                "--effort=quick", "--task=classification", "--fields=site,t,habit", f"--labels={LABELS}",
                "--names=../names.csv", "--set=task.case=patient", "--epsilon=30", "--patients=150", "--rounds=32",
                "--set=task.selected_words=true")
        (self.folder / "names.csv").unlink()
        for i, name in enumerate(HOSPITALS):
            write_rows(self.folder / f"{name}.csv", reports(range(1000 * i, 1000 * i + 150)))
            self.at(name, "study", "accept", INVITATION, "--yes", "--name", name, "--notes", f"../{name}.csv")
        self.approve(*HOSPITALS)
        self.seed_entropy()
        self.train(self.aggregator())
        adapters = [path.read_bytes() for path in self.folder.rglob("adapter/adapter_model.safetensors")]
        self.assertEqual((len(adapters), len(set(adapters))), (4, 1))
        self.at("st-anna", "classify", "../riverside.csv", "--run=heart", "-o", "../rows.json")
        rows = json.loads((self.folder / "rows.json").read_text())
        self.assertEqual([(row["site"], row["t"], row["habit"]) for row in rows],
                         [(note["site"], note["t"], note["habit"]) for note in reports(range(1000, 1150))[::2]])
        self.environment |= {"PYTHONPATH": str(SOURCE / "python"), "HIPPOCRYPT_PROGRAM": str(PROGRAM)}
        self.assertIn("It invades the wall.", Process(self, "st-anna", sys.executable, "-c", SCRIPT).ends())


if __name__ == "__main__":
    unittest.main()
