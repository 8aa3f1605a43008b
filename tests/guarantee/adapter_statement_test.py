"""An adapter carries its privacy statement wherever it goes."""

import json
import shutil
import unittest
from typing import Any

from front_end import PATIENCE_S, FrontEndTest
from program import MODEL, SOURCE

NOISE = "noise_multiplier = 2.0\nsampling_rate = 0.2\n"
NO_NOISE = 'noise_multiplier = 0.0\nsampling_rate = 0.2\nledger = "run"'
FILE = "privacy_statement.json"


class AdapterStatementTest(FrontEndTest):
    def setUp(self) -> None:
        super().setUp()
        self.write_notes("a.csv")
        self.write_notes("b.csv")

    def statement(self, folder: str) -> dict[str, Any]:
        found: dict[str, Any] = json.loads((self.folder / folder / FILE).read_text())
        return found

    def run_study(self, command: str, run: str, privacy: str, *flags: str, **variables: str) -> dict[str, Any]:
        names = "a" if command == "train" else "ab"
        self.write_config(f"{run}.toml", {name: f"{name}.csv" for name in names}, privacy)
        self.finish(command, f"{run}.toml", *flags, code=0, **variables)
        return self.statement(f"runs/{run}/adapter")

    def spent(self, run: str) -> float:
        return float(json.loads(self.succeed("budget", run, "--json"))["hospitals"][0]["epsilon"])

    def test_it_has_the_figures_of_the_account_and_the_runs_before(self) -> None:
        first = self.run_study("simulate", "first", NOISE)
        self.assertEqual((first["status"], first["unit"], first["warnings"]), ("private", "patient", []))
        self.assertEqual([one["name"] for one in first["hospitals"]], ["a", "b"])
        self.assertTrue(1 <= first["epsilon"] / self.spent("first") < 2, "it allows for crashes")
        self.assertAlmostEqual(first["epsilon"], first["runs"][0]["planned_epsilon"], places=3)
        self.assertTrue(1e-5 <= first["delta"] < 1.02e-5)
        for view in (self.succeed("budget", "first", "--statement"), self.succeed("report", "first", "-o", "-"),
                     self.succeed("report", "first", "--shareable", "-o", "-"),
                     (self.folder / "runs/first/adapter/README.md").read_text()):
            for part in (first["headline"], "two or more hospitals", "settings that were taken from the notes"):
                self.assertIn(part, view)
        second = self.run_study("simulate", "second", NOISE, "--from-adapter", "first")
        self.assertEqual([run["run"] for run in second["runs"]], ["first", "second"])
        self.assertTrue(1 <= second["epsilon"] / self.spent("second") < 2, "it allows for crashes")

    def test_above_the_cap_it_has_the_figure_for_replacing_a_patient(self) -> None:
        self.write_notes("a.csv", patients=80)
        statement = self.run_study("train", "study", NOISE)
        self.assertEqual(statement["relation"], "replace_one")
        self.assertTrue(1 <= statement["epsilon"] / self.spent("study") < 2, "it allows for crashes")
        self.assertEqual(statement["epsilon"], statement["runs"][0]["planned_epsilon"])

    def test_ledgers_that_do_not_know_each_other_are_composed(self) -> None:
        practice = NOISE + 'ledger = "run"'
        first = self.run_study("simulate", "first", practice, "--compare-alone")
        self.assertEqual((first["status"], first["warnings"]), ("private", []))
        alone = self.statement("runs/first/alone/b/adapter")
        self.assertEqual(([one["name"] for one in alone["hospitals"]], alone["epsilon"]), (["b"], first["epsilon"]))
        second = self.run_study("simulate", "second", NOISE, "--from-adapter", "first")
        self.assertTrue(1.1 < second["epsilon"] / first["epsilon"] < 2)

    def test_a_ledger_of_the_run_on_marked_notes_is_refused(self) -> None:
        self.assertEqual(self.run_study("train", "before", NOISE + 'ledger = "run"')["status"], "private")
        self.run_study("train", "charged", NOISE)
        self.assertIn("mark of the privacy account 'a'", self.refusal("train", "before.toml"))

    def test_nothing_that_descends_from_a_run_without_noise_is_private(self) -> None:
        self.run_study("train", "plain", NO_NOISE)
        self.run_study("simulate", "continued", NOISE, "--from-adapter", "plain", "--allow-not-private")
        base = ("--model", MODEL, "--adapter", "runs/plain/adapter")
        self.succeed("adapter", "export", *base, "--peft", "exported", "--gguf", "exported.gguf")
        self.succeed("merge", *base, "--out", "merged")
        self.succeed("model", "convert", "merged", "--output", "converted")
        self.run_study("train", "on-merged", NOISE, "--set", "model.path=converted", "--allow-not-private")
        self.succeed("merge", "--model", "merged", "--adapter", "runs/on-merged/adapter", "--out", "twice")
        for folder in ("runs/plain/adapter", "runs/continued/adapter", "exported", "merged", "runs/on-merged/adapter"):
            statement = self.statement(folder)
            self.assertEqual((statement["status"], statement["epsilon"], statement["runs"][0]["run"]),
                             ("not_private", None, "plain"), folder)
        self.assertEqual([run["run"] for run in self.statement("twice")["runs"]], ["plain", "on-merged"])
        self.assertIn(b'"status": "not_private"', (self.folder / "exported.gguf").read_bytes())
        self.assertIn("not private", self.succeed("report", "continued", "--shareable", "-o", "-"))

    def test_a_missing_or_foreign_statement_confirms_nothing(self) -> None:
        self.run_study("train", "plain", NO_NOISE)
        self.run_study("train", "private", NOISE)
        shutil.copy(self.folder / "runs/private/adapter" / FILE, self.folder / "runs/plain/adapter")
        (self.folder / "runs/private/adapter" / FILE).unlink()
        for parent in ("plain", "private"):
            child = self.run_study("simulate", f"from-{parent}", NOISE, "--from-adapter", parent)
            self.assertEqual((child["status"], child["epsilon"], child["unknown_origin"]), ("unconfirmed", None, True))
        (self.folder / "runs/private/adapter" / FILE).write_text('{"version": 1, "runs": 3')
        self.assertIn("damaged", self.refusal("merge", "--model", MODEL, "--adapter", "runs/private/adapter",
                                              "--out", "merged"))

    def test_a_statement_of_version_1_is_read(self) -> None:
        self.run_study("train", "study", NOISE)
        shutil.copytree(MODEL, self.folder / "base")
        shutil.copy(SOURCE / "tests/guarantee/privacy_statement_1.json", self.folder / "base" / FILE)
        self.succeed("merge", "--model", "base", "--adapter", "runs/study/adapter", "--out", "merged")
        inherited = self.statement("merged")["runs"][0]
        self.assertEqual(inherited, self.statement("base")["runs"][0] | {"id": inherited["id"]})
        stated = self.statement("runs/study/adapter")
        self.assertAlmostEqual(self.statement("merged")["epsilon"],
                               self.statement("base")["epsilon"] + stated["epsilon"])
        stated["runs"][0]["bound"]["sampling_rate"] = 7
        (self.folder / "runs/study/adapter" / FILE).write_text(json.dumps(stated))
        self.assertIn("damaged", self.refusal("budget", "study", "--statement"))

    def test_a_hospital_refuses_a_start_that_learned_its_notes_as_public(self) -> None:
        self.write_config("federation.toml", {"st-anna": "a.csv"}, NOISE)
        self.succeed("train", "federation.toml", "--public", "--set", "run.name=warm")
        self.provision()
        port, _ = self.serve("aggregator", "--from-adapter", str(self.folder / "runs/warm"))
        self.write_site(port, notes="a.csv")
        self.write_config("federation.toml", {"st-anna": "a.csv"}, NOISE + '\nledger_home = "other-home"')
        self.assertIn("another start", self.refusal("join", "site.toml", "--first-use", "--allow-overlap"))

    def test_a_reported_budget_carries_its_reservations_to_the_aggregator(self) -> None:
        self.write_config("pilot.toml", {"pilot": "a.csv"}, NOISE)
        self.succeed("train", "pilot.toml")
        shutil.copy(self.folder / "a.csv", self.folder / "b.csv")
        self.write_config("federation.toml", {"st-anna": "b.csv"}, NOISE)
        self.provision()
        self.write_site(self.serve("aggregator")[0], notes="b.csv")
        self.succeed("join", "site.toml", "--first-use", "--allow-overlap", "--set", "hospital.report_budget=true")
        self.assertEqual(self.service.wait(PATIENCE_S), 0)
        self.assertEqual([one["code"] for folder in self.folder.glob("**/federation-*/adapter")
                          for one in self.statement(str(folder))["reservations"]], ["accounts_overlap"] * 2)

    def test_the_parties_of_a_federation_have_a_figure_for_all_runs(self) -> None:
        self.write_config("federation.toml", {"st-anna": "a.csv"}, NOISE)
        self.provision()
        for run, reports in (("silent", "false"), ("reported", "true")):
            start = () if run == "silent" else ("--from-adapter", "silent")
            port, _ = self.serve("aggregator", "--run", run, *start)
            self.write_site(port, notes="a.csv")
            first_use = ("--first-use",) if run == "silent" else ()
            self.finish("join", "site.toml", "--set", f"hospital.report_budget={reports}", *first_use)
            self.assertEqual(self.service.wait(PATIENCE_S), 0)
            folders = list(self.folder.glob(f"**/{run}-*/adapter"))
            self.assertEqual([folder.parent.stat().st_mode & 0o77 for folder in folders], [0, 0])
            statements = [self.statement(str(folder)) for folder in folders]
            spent = max(one["runs"][-1]["hospitals"][0]["epsilon"] or 0 for one in statements)
            for folder, one in zip(folders, statements, strict=True):
                self.assertEqual((one["status"], len(one["runs"])), ("private", 2 if start else 1))
                self.assertTrue(0 < spent <= one["epsilon"])
                self.assertIn(one["headline"], self.succeed("budget", str(folder.parent), "--statement"))


if __name__ == "__main__":
    unittest.main()
