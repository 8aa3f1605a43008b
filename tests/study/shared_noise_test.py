"""A hospital shares its noise only under the roster and the settings that it has expressly consented to."""

import json
import re
import unittest

from parties import HOSPITALS, INVITATION, Process, StudyTest
from program import PROGRAM

ACCEPT = ("study", "accept", INVITATION, "--yes")
JOIN = ("join", "site.toml", "--first-use")


def roster_in(output: str) -> str:
    return str(re.findall(r"(?:[0-9a-f]{4} ){15}[0-9a-f]{4}", output)[0])


class SharedNoiseTest(StudyTest):
    is_verbose = True

    def consent(self, roster: str, *names: str) -> None:
        for name in names:
            self.at(name, "study", "accept", f"../centre/{name}.answer")
            self.at(name, *ACCEPT, "--shared-noise", roster)

    def test_a_study_runs_after_consent_and_without_a_revoked_hospital(self) -> None:
        everybody = [*HOSPITALS, "lakeside"]
        self.create("--noise", "shared", "--set", "secagg.min_contributors=3", hospitals=everybody)
        for name in everybody:
            self.assertIn("not yet a consent", self.at(name, *self.acceptance(name), "--yes"))
        self.approve(*HOSPITALS)
        status = json.loads(self.at("centre", "study", "status", "--json"))
        self.assertEqual((status["missing"], status["needed"], status["roster_fingerprint"]), (["lakeside"], 3, None))
        self.at("centre", "study", "update", "--noise", "own")
        self.assertIn("roster fingerprint", self.approve("lakeside"))
        roster = roster_in(self.at("centre", "study", "update", "--noise", "shared"))
        self.at("centre", "study", "revoke", "lakeside")
        (self.folder / "lakeside/lakeside.key").unlink()
        self.at("lakeside", "study", "renew")
        self.refuses("centre", "signing key was revoked", "study", "approve", "--yes", "../lakeside/lakeside.request")
        self.consent(roster, *HOSPITALS)
        self.assertEqual((self.folder / "st-anna/revoked.crl").read_text(),
                         (self.folder / "centre/authority/revoked.crl").read_text())
        self.train(self.aggregator())

    def test_nothing_else_turns_it_on_or_changes_the_roster(self) -> None:
        self.set_up()
        self.at("st-anna", "study", "accept", "../centre/st-anna.answer")
        roster = roster_in(self.at("centre", "study", "update", "--noise", "shared"))
        terms = " ".join(self.refuses("st-anna", "--shared-noise", *ACCEPT).split())
        self.assertRegex(terms, "You spend: .* collude.* The model:")
        self.refuses("st-anna", "not the one that you gave", *ACCEPT, "--shared-noise", "0" * 64)
        self.refuses("st-anna", "collusion_budget", *ACCEPT, "--shared-noise", roster,
                     "--set", "hospital.collusion_budget=0.1")
        self.consent(roster, "st-anna", "riverside")
        self.at("st-anna", *ACCEPT)

        # Files that were edited by hand are refused too.
        withdrawn = Process(self, "st-anna", PROGRAM, *JOIN, "--set", 'hospital.shared_noise=""')
        self.assertIn("not consented", withdrawn.ends(2))
        settings = self.folder / "st-anna/federation.toml"
        accepted = settings.read_text()
        own, other, _ = re.findall(r"[0-9a-f]{64}", accepted)
        for old, new, cause in [(other, "a" * 64, "other keys or settings"), (other, "", "riverside has none"),
                                (other, own, "the same key"), (other, "xyz", "64 hexadecimal"),
                                ("rounds = 2", "rounds = 1", "other keys or settings"),
                                ("[privacy]", "[privacy]\nbudget = 99", "other keys or settings")]:
            settings.write_text(accepted.replace(old, new))
            self.assertIn(cause, Process(self, "st-anna", PROGRAM, *JOIN).ends(2))
        settings.write_text(accepted)

        # A second folder gets a certificate under riverside's name.
        self.at("second", *self.acceptance("riverside"), "--yes")
        self.at("centre", "study", "revoke", "riverside")
        self.at("centre", "study", "approve", "--yes", "../second/riverside.request")
        self.assertIn("! hospital.riverside.public_key", self.refuses("st-anna", "--shared-noise", *ACCEPT))
        self.assertNotIn("roster fingerprint", self.refuses("riverside", "another key for riverside", *ACCEPT))
        self.aggregator()
        self.assertIn("hospital.riverside.public_key", Process(self, "st-anna", PROGRAM, *JOIN).ends(1))
        self.assertEqual(list((self.folder / "st-anna").rglob("ledger.sqlite")), [])


if __name__ == "__main__":
    unittest.main()
