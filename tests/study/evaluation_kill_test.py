"""Whichever party is killed during an evaluation, the one sum holds exactly the counts that were charged and stored."""

import json
import re
import unittest

from parties import HOSPITALS, Process, StudyTest
from program import PROGRAM, TESTING_PROGRAM

LAST_ROUND = 3
HOSPITAL_POINTS = ("evaluation scored", "evaluation kept", "masked update kept")
AGGREGATOR_POINTS = ("share book sent", "survivor set sent", "before global", "global kept")


class KillTest(StudyTest):
    def setUp(self) -> None:
        super().setUp()
        self.set_up("--set", "federation.heartbeat_s=0.3")
        self.at("st-anna", "study", "accept", "../centre/st-anna.answer")

    def stored(self, hospital: str) -> dict:
        return json.loads(next((self.folder / hospital).rglob("evaluation.state")).read_text())

    def kill(self, party: str, point: str, *arguments: str, number: int = LAST_ROUND) -> None:
        Process(self, party, "env", f"HIPPOCRYPT_KILL={point}:{number}", TESTING_PROGRAM, *arguments).ends(-9)

    def check(self, first_scorers: int = 3) -> None:
        results = [json.loads(path.read_text()) for path in self.folder.rglob("evaluation.json")]
        self.assertEqual(results, results[:1] * 4)
        before, after = results[0]["evaluations"]
        self.assertEqual((before["scored_by"], after["scored_by"]), (first_scorers, 3))
        for i, count in enumerate(after["counts"]):
            self.assertAlmostEqual(count / 10, sum(self.stored(name)["values"][i] for name in HOSPITALS), delta=0.002)
        accounts = [json.loads(self.at(name, "budget", "heart", "--json"))["hospitals"][0] for name in HOSPITALS]
        self.assertEqual([account["evaluation"]["count"] for account in accounts], [2, 2, 2])

    def test_a_hospital(self) -> None:
        running = [self.aggregator(), *map(self.join, HOSPITALS[1:])]
        self.kill("st-anna", "st-anna:evaluation charged", "join", "site.toml", "--first-use", number=1)
        for point in HOSPITAL_POINTS:
            self.kill("st-anna", f"st-anna:{point}", "join", "site.toml", "--first-use")
        stored = self.stored("st-anna")
        for process in (Process(self, "st-anna", PROGRAM, "join", "site.toml"), *running):
            process.ends()
        self.assertEqual(self.stored("st-anna"), stored)
        self.check(first_scorers=2)  # An evaluation that was charged but not stored is not repeated.

    def test_the_aggregator(self) -> None:
        site = self.folder / "centre/aggregator/aggregator.toml"
        text = re.sub(r"(?m)^address.*\n", "", site.read_text())
        site.write_text(text.replace("[listen]\n", '[listen]\naddress = "127.0.0.1"\n'))
        running = list(map(self.join, HOSPITALS))
        for point in AGGREGATOR_POINTS:
            self.kill("centre", f"aggregator:{point}", "aggregator", str(site))
        for process in (self.aggregator(), *running):
            process.ends()
        self.check()


if __name__ == "__main__":
    unittest.main()
