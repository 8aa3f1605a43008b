"""A hospital that is too slow stops paying, and the coordinator sees who it is."""

import json
import re
import unittest

from finishing_test import exact_epsilon, stored
from parties import EVERY_PATIENT, HOSPITALS, StudyTest

SLOW = "lakeview"


class Straggler(StudyTest):
    sampling = (*EVERY_PATIENT, "--set=run.steps_per_round=1")
    rounds = 4

    def test_it_pays_for_at_most_two_rounds_and_is_named(self) -> None:
        self.set_up("--set=federation.deadline_s=1", "--set=federation.grace_s=1", "--set=federation.heartbeat_s=0.2",
                    "--set=federation.retry_cap=100", hospitals=[*HOSPITALS, SLOW])
        settings, entry = self.folder / SLOW / "federation.toml", f'name = "{SLOW}"'
        settings.write_text(settings.read_text().replace(entry, f"{entry}\nspeed = 0.001"))
        aggregator, slow = self.aggregator(), self.join(SLOW)
        slow.runs_until(lambda: any(self.folder.glob(f"{SLOW}/**/rounds.state")))
        self.train()
        (paid,) = re.findall(rf"{SLOW} paid for ([12]), of which 0 counted", " ".join(slow.ends().split()))
        self.assertIn(f"{SLOW} counted in 0 (", " ".join(aggregator.ends().split()))
        run = next((self.folder / SLOW).rglob("run.json")).parent
        self.assertAlmostEqual(stored(run)["hospitals"][0]["epsilon"], exact_epsilon(run, int(paid)), delta=0.01)
        status = {one["name"]: one for one in json.loads(self.at("centre", "study", "status", "--json"))["hospitals"]}
        self.assertEqual([status[name]["rounds_counted"] > 0 for name in (HOSPITALS[0], SLOW)], [True, False])
        self.assertGreater(status[SLOW]["late_rounds"], 0)


if __name__ == "__main__":
    unittest.main()
