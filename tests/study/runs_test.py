"""A study from its invitation through later runs, renewals and revocations."""

import json
import re
import shutil
import sys
import tomllib
import unittest
from pathlib import Path

from front_end import Terminal
from parties import EVERY_PATIENT, HOSPITALS, INVITATION, SMALL, Process, StudyTest, announced_epsilon, free_address
from program import MODEL, PROGRAM, SOURCE


class RunsTest(StudyTest):
    is_verbose = True
    sampling = EVERY_PATIENT

    def test_nine_commands_give_every_party_the_same_adapter(self) -> None:
        self.sampling = ()
        self.set_up()
        self.train(self.aggregator())
        adapters = [path.read_bytes() for path in self.folder.rglob("adapter/adapter_model.safetensors")]
        self.assertEqual((len(adapters), len(set(adapters))), (4, 1))
        self.assertEqual(self.states("centre"), dict.fromkeys(HOSPITALS, "done"))
        self.assertRegex(self.at("st-anna", "study", "status"), r"(?s)finished, 2 of 2 rounds.*own record")
        self.assertIn("st-anna", self.at("st-anna", "budget", "heart"))
        for party in ("st-anna", "centre"):
            self.assertIn("heart-", self.at(party, "runs"))
            self.at(party, "report", "heart", "--shareable")
        self.refuses("centre", "at the hospitals", "ledger", "verify", "heart")
        script = "import hippocrypt; run = hippocrypt.Run('heart'); print(run.hospitals()[0].epsilon, run.budget())"
        self.environment |= {"PYTHONPATH": str(SOURCE / "python"), "HIPPOCRYPT_PROGRAM": str(PROGRAM)}
        self.assertEqual(Process(self, "centre", sys.executable, "-c", script).ends(), "nan []\n")
        self.aggregator("--resume", "heart")
        self.assertEqual(self.states("st-anna"), dict.fromkeys(HOSPITALS, "done"))

    def test_a_fourth_hospital_evaluates_the_adapter(self) -> None:
        self.set_up()
        aggregator = self.aggregator()
        self.train(aggregator)
        # The noise may hide either of the two losses, and the last sentence depends on which.
        self.assertRegex(aggregator.ends(), r"(?s)loss before training.*loss after round 2: [^\n]* at 3 hospitals"
                                            r".*(loss went from|adapter's loss is|noise hides the joint score)")
        self.assertEqual(len(list(self.folder.rglob("adapter/result.html"))), 4)
        announced = self.at("centre", "study", "update", "--run", "outside", "--hospital", "lakeview",
                            "--set", "evaluation.only=true", "--set", "evaluation.split=all")
        terms = self.at("lakeview", *self.acceptance("lakeview"), "--yes")
        self.assertRegex(terms, r"(?s)Start: .*the run heart-.*once on all your patients")
        self.approve("lakeview")
        self.train(self.aggregator("--from-adapter", "heart"), hospitals=["lakeview"])
        self.assert_stated("outside", 2, announced, terms)
        self.assertEqual(len({path.read_bytes() for path in self.folder.rglob("adapter_model.safetensors")}), 1)
        card = next(self.folder.glob("centre/**/outside-*/adapter/README.md")).read_text()
        self.assertIn("training: northgate, riverside, st-anna\n- Hospitals in evaluation: lakeview\n", card)
        account = json.loads(self.at("lakeview", "budget", "outside", "--json"))["hospitals"][0]
        self.assertEqual((round(account["epsilon"], 3), account["rounds"]), (1.5, []))
        self.assertIn("evaluation_gaussian", self.at("lakeview", "budget", "outside", "--statement"))
        self.at("lakeview", "report", "outside")

    def test_a_terminal_is_asked_for_everything(self) -> None:
        create = Terminal(self, "study", "create", "--folder", "centre")
        for answer in ("heart", ", ".join(HOSPITALS), "localhost", MODEL, "texts", "text", 8, 50):
            create.answer(f"{answer}\n")
        self.assertEqual(create.wait(), 0, create.shown)
        self.write_notes("notes.csv")
        for consent, code in (("no", 130), ("yes", 0)):
            self.assertFalse((self.folder / "site").exists())
            accept = Terminal(self, "study", "accept", "centre/heart.invitation", "--folder", "site")
            for answer in ("st-anna", "notes.csv", MODEL, consent):
                accept.answer(f"{answer}\n")
            self.assertEqual(accept.wait(), code, accept.shown)
        approve = Terminal(self, "study", "approve", "site/st-anna.request", "--folder", "centre")
        approve.answer("yes\n")
        self.assertEqual(approve.wait(), 0, approve.shown)
        for sender, receiver in ((create, accept), (accept, approve)):
            self.assertIn(re.findall(r"  fingerprint ([0-9a-f ]{39})", sender.shown)[0], receiver.shown)
        self.assertIn("needs a request from riverside and northgate", approve.shown)
        self.assertEqual(self.states("centre"), dict.fromkeys(HOSPITALS, "invited") | {"st-anna": "approved"})

    def test_a_later_run_takes_only_the_settings_that_were_shown(self) -> None:
        self.set_up()
        self.train(self.aggregator())
        self.refuses("centre", "--run", "study", "update", "--set", "privacy.epsilon=2")
        self.at("centre", "study", "update", "--run", "second", "--budget", "9", "--set", "privacy.epsilon=2")
        aggregator = self.aggregator()
        self.assertIn("offers other settings", self.at("st-anna", "study", "status"))
        shown = self.refuses("st-anna", "--fingerprint", "study", "accept")
        self.assertIn("! privacy.budget = 9\n  ! privacy.epsilon = 2, was 3\n", shown)
        self.assertRegex(self.join("st-anna").ends(1), r"privacy\.epsilon = 2 .* has the default, 3 and")
        aggregator.process.terminate()
        aggregator.ends(130)
        offered = self.folder / "centre/aggregator/federation.toml"
        offered.write_text(offered.read_text().replace("epsilon = 2", "epsilon = 2.5"))
        again = Process(self, "centre", PROGRAM.with_name("hippocrypt-aggregator"), "aggregator/aggregator.toml")
        self.assertIn("privacy.epsilon is 2.5, but was 2 when", again.ends(2))
        everybody = [*HOSPITALS, "lakeview"]
        self.refuses("centre", "keeps its start", "study", "update", "--from-adapter=none")
        afresh = self.at("centre", "study", "update", "--run=third", "--from-adapter=none", "--hospital", *everybody)
        self.assertEqual(announced_epsilon(afresh), 2.5)
        self.at("lakeview", *self.acceptance("lakeview"), "--yes")
        self.approve("lakeview")
        unannounced = Process(self, "centre", PROGRAM.with_name("hippocrypt-aggregator"), "aggregator/aggregator.toml",
                              "--from-adapter=heart")
        self.assertIn("study update --from-adapter", unannounced.ends(2))
        announced = self.at("centre", "study", "update", "--from-adapter=heart")
        aggregator = self.aggregator("--from-adapter", "heart")
        self.assertIn("the accepted terms do not name", self.join("lakeview").ends(1))
        terms = self.at("lakeview", "study", "accept", "--yes")
        planned = self.at("lakeview", "plan", "site.toml", "--first-use", "--no-calibration")
        self.refuses("st-anna", "not the one", "study", "accept", "--fingerprint", shown.split()[-1])
        fingerprint = self.refuses("st-anna", "--fingerprint", "study", "accept").split()[-1]
        self.refuses("st-anna", "budget", "study", "accept", "--yes", "--set", "hospital.budget=2")
        for name in HOSPITALS:
            self.at(name, "study", "accept", "--fingerprint", fingerprint)
        self.train(aggregator, hospitals=everybody)
        self.assert_stated("third", 5, announced, terms, planned)
        self.assertEqual(self.states("centre"), dict.fromkeys(everybody, "done"))
        first, third = (json.loads(file.read_text()) for file in sorted(self.folder.glob("st-anna/*/*/verdict.json")))
        self.assertEqual(third["before"], first["after"])

    def test_a_run_above_its_limit_is_not_proposed(self) -> None:
        create = ("study", "create", "heart", "--aggregator=localhost", "--hospital", *HOSPITALS, *SMALL, *self.task,
                  *self.sampling)
        self.refuses("centre", "epsilon 3, which exceeds the limit of 2.9 in privacy.budget", *create, "--budget=2.9")
        self.refuses("centre", "lower evaluation.epsilon", *create, "--set=evaluation.epsilon=4")
        self.create()
        self.at("centre", "study", "update", "--epsilon=1")  # The accounts' limits may cover the evaluation.
        self.at("centre", "study", "update", "--epsilon=3", "--budget=3")
        for setting, cause in (("privacy.epsilon=4", "epsilon 4, .*lower privacy.epsilon"),
                               ("hospital.riverside.budget=2", "limit of 2 in hospital.riverside.budget")):
            self.refuses("centre", cause, "study", "update", "--set", setting)
        self.refuses("centre", "collude, which exceeds the limit of 3 in privacy.collusion_budget",
                     "study", "update", "--noise=shared", "--set=privacy.collusion_budget=3")

    def test_paths_stay_with_each_party(self) -> None:
        self.set_up("--set", "privacy.ledger_home=/of/the/centre", hospitals=["st-anna"])
        self.assertNotRegex((self.folder / "centre/heart.invitation").read_text(), f"of/the/centre|{MODEL}")
        self.at("st-anna", "study", "accept", "../centre/st-anna.answer")
        own, offered = self.folder / "st-anna/federation.toml", self.folder / "centre/aggregator/federation.toml"
        own.write_text(own.read_text().replace("[privacy]\n", '[privacy]\nledger_home = "ours"\n'))
        offered.write_text(offered.read_text().replace("rounds = 2", "rounds = 3"))
        self.aggregator()
        self.assertIn("`hippocrypt study accept`", self.join("st-anna").ends(1))
        self.at("st-anna", "study", "accept", "--yes")
        accepted = tomllib.loads(own.read_text())
        self.assertEqual((accepted["privacy"]["ledger_home"], accepted["run"]["rounds"]), ("ours", 3))

    def test_a_killed_hospital_is_awaited_again(self) -> None:
        self.set_up()
        aggregator, hospital = self.aggregator(), self.join("st-anna")
        aggregator.runs_until(lambda: self.states("centre")["st-anna"] == "connected")
        hospital.process.kill()
        hospital.ends(-9)
        aggregator.runs_until(lambda: self.states("centre")["st-anna"] == "awaited")

    def test_a_revoked_hospital_stops_and_is_not_awaited(self) -> None:
        self.set_up(hospitals=[*HOSPITALS, "lakeview"])
        aggregator, lakeview = self.aggregator(), self.join("lakeview")
        waiting = dict.fromkeys(HOSPITALS, "awaited") | {"lakeview": "connected"}
        lakeview.runs_until(lambda: self.states("centre") == waiting)
        self.assertEqual(self.states("lakeview"), waiting)
        self.at("centre", "study", "revoke", "lakeview")
        self.assertIn("revoked this hospital's certificate", lakeview.ends(2))
        aggregator.process.kill()
        aggregator.ends(-9)
        self.assertEqual(self.states("centre")["st-anna"], "not connected")
        self.train(self.aggregator())
        self.assertEqual(self.states("centre"), dict.fromkeys(HOSPITALS, "done") | {"lakeview": "revoked"})
        self.refuses("centre", "key was revoked", "study", "approve", "--yes", "../lakeview/lakeview.request")
        (self.folder / "lakeview/lakeview.key").unlink()
        self.at("lakeview", "study", "renew")
        self.assertIn("REPLACES ITS KEYS", self.approve("lakeview"))

    def test_both_certificates_work_during_a_renewal(self) -> None:
        self.set_up(hospitals=["st-anna"])
        self.at("st-anna", "study", "accept", "../centre/st-anna.answer")
        certificate = self.folder / "st-anna/st-anna.crt"
        first, aggregator = certificate.read_text(), self.aggregator()
        self.at("st-anna", "study", "renew")
        self.assertIn("renewal", self.approve("st-anna"))
        aggregator.says("reloaded")
        self.assertEqual(self.states("st-anna"), {"st-anna": "awaited"})
        self.train(aggregator, hospitals=["st-anna"])
        self.assertNotEqual(certificate.read_text(), first)

    def test_a_blind_server_is_invited_in_the_same_way(self) -> None:
        self.set_up("--server", free_address(), "--backend", "encrypted", "--budget", "9", hospitals=["st-anna"])
        self.at("server", "study", "accept", INVITATION, "--role", "server", "--model", MODEL, "--yes")
        self.approve("server")
        self.at("server", "study", "accept", "../centre/server.answer")
        server = Process(self, "server", PROGRAM.parent / "server/hippocrypt-server", "server.toml",
                         "--set", "listen.address=127.0.0.1").says("listening on")
        self.train(self.aggregator(), hospitals=["st-anna"])
        server.says("st-anna").process.kill()
        self.at("centre", "study", "update", "--run", "local", "--set", "encryption.oracle=plain-int8")
        self.aggregator()
        self.at("st-anna", "study", "accept", "--yes")
        self.assertIn("does not use this blind server", self.at("st-anna", "preflight", "site.toml"))

    def test_the_first_version_of_the_status_is_read(self) -> None:
        self.set_up(hospitals=["st-anna"])
        aggregator = self.aggregator()
        aggregator.process.terminate()
        aggregator.ends(130)
        shutil.copy(Path(__file__).with_name("samples") / "status_1.json", next(self.folder.rglob("status.json")))
        self.assertEqual(json.loads(self.at("centre", "study", "status", "--json"))["hospitals"],
                         [{"name": "st-anna", "state": "done", "since": 1798354800, "rounds_counted": 0,
                           "late_rounds": 0, "round_seconds": None}])


if __name__ == "__main__":
    unittest.main()
