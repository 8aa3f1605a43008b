"""The parties of a study keep the settings that they began with, and refuse to train with different ones."""

import re
import unittest

from parties import EVERY_PATIENT, HOSPITALS, StudyTest, content_of

RATE = "0.0123"


class BegunSettings(StudyTest):
    sampling = (*EVERY_PATIENT, f"--set=training.learning_rate={RATE}")
    rounds = 40

    def change_the_default(self) -> None:
        """Strikes the rate from every copy of the file, as if an earlier release had derived it."""
        for name in ("federation.toml", "settings.json", "status.json"):
            for file in self.folder.rglob(name):
                file.write_text(re.sub(f"learning_rate = {RATE}", "", file.read_text()))

    def test_a_study_resumes_with_its_settings_and_a_hospital_that_derives_others_pays_nothing(self) -> None:
        self.set_up()
        parties = [self.aggregator(), *map(self.join, HOSPITALS)]
        parties[0].runs_until(lambda: any(self.folder.glob("centre/aggregator/runs/*/global/round_0001.bin")))
        for party in parties:
            party.process.kill()
            party.process.wait()
        self.assertFalse(list(self.folder.rglob("adapter_model.safetensors")))
        self.change_the_default()
        aggregator = self.aggregator()

        state = self.folder / HOSPITALS[0] / "state"
        state.rename(self.folder / "aside")
        (ledger,) = self.folder.glob(f"{HOSPITALS[0]}/accounts/**/ledger.sqlite")
        charged = content_of(ledger)
        self.assertRegex(" ".join(self.join(HOSPITALS[0]).ends(1).split()), f"training.learning_rate = {RATE}, but")
        self.assertEqual(content_of(ledger), charged)

        state.rename(self.folder / "refused")
        (self.folder / "aside").rename(state)
        self.train(aggregator)
        self.assertEqual(len(list(self.folder.rglob("adapter_model.safetensors"))), 4)


if __name__ == "__main__":
    unittest.main()
