"""Every party's statement says what has happened in a study, and gives the same answer."""

import json
import re
import unittest

from parties import EVERY_PATIENT, HOSPITALS, Process, StudyTest
from program import PROGRAM

PAIR = HOSPITALS[:2]
PARTIES = ("centre", PAIR[0])
NO_MODEL = "This run has trained nothing, so it has no model."


class StatementTest(StudyTest):
    sampling = EVERY_PATIENT

    def words_at(self, party: str, *arguments: str) -> str:
        return " ".join(self.at(party, *arguments).split())

    def practise(self, name: str) -> Process:
        return Process(self, name, PROGRAM, "join", f"../centre/{name}.answer")

    def stop_before_the_first_round(self) -> None:
        aggregator = self.aggregator()
        hospital = self.practise(PAIR[0])
        hospital.runs_until(lambda: any(self.folder.glob(f"{PAIR[0]}/**/heart-*/metrics.jsonl")))
        for party in (hospital, aggregator):
            party.process.kill()
            party.process.wait()

    def check_nothing_was_trained(self, party: str) -> None:
        said = self.words_at(party, "budget", "heart", "--statement")
        self.assertIn(NO_MODEL, said)
        self.assertEqual("has charged nothing" in said, party != "centre")
        self.assertNotRegex(said, r"[Ee]psilon \d|Yes")
        budget = json.loads(self.at(party, "budget", "heart", "--json"))
        self.assertEqual((budget["privacy"]["epsilon"], budget["privacy"]["may_leave"]), (None, "no_model"))
        self.assertFalse([curve for curve in budget["curves"] if curve["epsilons"]])
        page = self.at(party, "report", "heart", "--shareable", "-o", "-")
        self.assertIn(NO_MODEL, page)
        self.assertNotIn("<svg", page)

    def check_answer(self, party: str) -> None:
        model = json.loads(self.at(party, "budget", "heart", "--statement", "--json"))["model"]
        self.assertEqual(model["may_leave"], "if_synthetic")
        (adapter,) = self.folder.glob(f"{party}/**/heart-*/adapter")
        views = [(adapter / name).read_text() for name in ("README.md", "result.html", "privacy_statement.json")]
        views.append(self.words_at(party, "budget", "heart", "--statement"))
        views.append(self.at(party, "report", "heart", "-o", "-"))
        for view in views:
            self.assertIn(model["may_leave_text"], view.replace("&#39;", "'"))

    def test_a_practice_study_that_stops_before_its_first_round_and_then_finishes(self) -> None:
        self.create("--practice", hospitals=PAIR)
        for name in PAIR:
            self.at(name, *self.acceptance(name), "--yes", "--practice")
        self.approve(*PAIR)
        self.stop_before_the_first_round()
        for party in PARTIES:
            self.check_nothing_was_trained(party)

        for process in [self.aggregator("--resume", "heart"), *map(self.practise, PAIR)]:
            self.assertIn("This may be shared if the notes are synthetic", process.ends())
        for party in PARTIES:
            self.check_answer(party)
        pages = {page.read_text() for page in self.folder.rglob("adapter/result.html")}
        self.assertEqual(len(pages), 1)
        spent = json.loads(self.at(PAIR[0], "budget", "heart", "--json"))["hospitals"][0]["rounds"][-1]["epsilon"]
        (drawn,) = re.findall(r"It reaches (\S+) after round 2", pages.pop())
        self.assertAlmostEqual(float(drawn), spent, delta=2e-4)


if __name__ == "__main__":
    unittest.main()
