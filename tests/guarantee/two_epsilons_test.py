"""Whatever shows an epsilon of shared noise shows the second one too."""

import csv
import json
import math
import shutil
import unittest
from typing import Any

from front_end import PATIENCE_S, FrontEndTest
from program import SOURCE

NOISE = "noise_multiplier = 2.0\nsampling_rate = 0.2\n"


def rounded(epsilon: float, decimals: int = 4) -> str:
    return f"{math.ceil(epsilon * 10**decimals) / 10**decimals:.{decimals}f}"


class TwoEpsilonsTest(FrontEndTest):
    is_verbose = True

    def figures(self, *arguments: str) -> dict[str, Any]:
        return dict(json.loads(self.succeed(*arguments, "--json")))

    def statement(self, run: str) -> dict[str, Any]:
        return dict(json.loads((self.folder / f"runs/{run}/adapter/privacy_statement.json").read_text()))

    def test_a_shared_run_its_accounts_and_later_runs(self) -> None:
        for name in "abcd":
            self.write_notes(f"{name}.csv")
        self.write_config("first.toml", {"a": "a.csv", "st-anna": "b.csv", "c": "c.csv"},
                          NOISE + 'noise = "shared"', rounds=2)
        progress = self.finish("simulate", "first.toml", "--set", "secagg.enabled=true",
                               "--set", "hospital.c.collusion_budget=1.4")
        account, _, limited = self.figures("budget", "first")["hospitals"]
        second = account["collusion_epsilon"]
        self.assertIn(f"({rounded(second, 2)} if all other hospitals collude)", progress)
        self.assertIn("the collusion_budget of c covers 1 of this run's 2 rounds", progress)
        self.assertEqual((len(limited["rounds"]), limited["rounds_left"]), (1, 0))
        self.assertEqual([row["collusion_epsilon"] for row in account["rounds"]],
                         [limited["collusion_epsilon"], second])
        for command in ("budget first", "budget first --statement", "budget --accounts", "ledger show first", "runs"):
            self.assertIn(rounded(second), self.succeed(*command.split()), command)
            self.assertIn(str(second)[:10], self.succeed(*command.split(), "--json"), command)
        self.check_model()
        self.check_later_runs(second)
        self.check_reported(second)

    def check_reported(self, second: float) -> None:
        self.write_config("federation.toml", {"st-anna": "b.csv"}, NOISE)
        self.provision()
        self.write_site(self.serve("aggregator", "--from-adapter", "runs/first/adapter")[0], notes="b.csv")
        self.succeed("join", "site.toml", "--set", "hospital.report_budget=true")
        self.assertEqual(self.service.wait(PATIENCE_S), 0)
        folder = next(self.folder.glob("**/reported_budgets.jsonl")).parent
        said = self.figures("budget", str(folder))["reported"][-1]
        self.assertEqual((said["signed"], said["unit"], said["colluders"]), (True, "patient", 1))
        self.assertGreater(said["collusion_epsilon"], second)
        copies = [json.loads(file.read_text())["collusion_epsilon"]
                  for file in self.folder.glob("**/federation-*/adapter/privacy_statement.json")]
        # Only the hospital knows that it is below privacy.patients, so the aggregator states more.
        self.assertEqual((len(copies), min(copies)), (2, self.statement("next")["collusion_epsilon"]))

    def check_model(self) -> None:
        model = self.statement("first")
        self.assertEqual((model["version"], model["colluders"]), (5, 1))
        for view in (self.succeed("budget", "first", "--statement"), self.succeed("report", "first", "-o", "-"),
                     self.succeed("report", "first", "--shareable", "-o", "-"),
                     (self.folder / "runs/first/adapter/README.md").read_text()):
            self.assertIn(f"if all others do, epsilon is {rounded(model['collusion_epsilon'])}", view)
            self.assertIn("only the second epsilons add up", view)
            self.assertNotIn("their epsilons add up", view)

    def check_later_runs(self, second: float) -> None:
        self.write_config("again.toml", {"a": "a.csv"}, NOISE)
        self.assertGreater(self.figures("train", "again.toml")["collusion_epsilon"], second)
        rows = csv.DictReader(self.succeed("ledger", "export", "again").splitlines())
        self.assertEqual([row["contributors"] for row in rows if row["q"] != "1"], ["3", "3", "0"])

        # The start gets the stored sample of version 2, which describes the same run.
        shutil.copytree(self.folder / "runs/first/adapter", self.folder / "start")
        sample = json.loads((SOURCE / "tests/guarantee/privacy_statement_2.json").read_text())
        sample["adapter_sha256"] = self.statement("first")["adapter_sha256"]
        (self.folder / "start/privacy_statement.json").write_text(json.dumps(sample))
        self.write_config("next.toml", {"d": "d.csv"}, NOISE)
        self.assertNotIn("collusion_epsilon", self.figures("train", "next.toml", "--set", "adapter.start=start"))
        self.assertNotIn("collusion_epsilon", self.figures("budget", "next")["hospitals"][0])
        self.assertGreater(self.statement("next")["collusion_epsilon"], self.statement("first")["collusion_epsilon"])


if __name__ == "__main__":
    unittest.main()
