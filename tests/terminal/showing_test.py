"""What a researcher and a privacy officer see: partitions, a comparison's files, the budget and memorisation."""

import csv
import json
import unittest

from program import MODEL, ProgramTest

WARDS = ("eye", "ear", "knee", "<b>skin")
TOY = (f"--model={MODEL}", "--epsilon=8", "--practice", "--backend=plain-int8", "--effort=quick",
       "--set=adapter.blocks=last:2", "--set=training.hidden_states=keep", "--set=adapter.frozen_factor=[]",
       "--set=training.max_note_tokens=48", "--set=task.max_answer_tokens=6", "--notes=all.csv")
BRIEF = ("--rounds=2", "--set=privacy.sampling_rate=1")


class Showing(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        rows = [f"p{i},{WARDS[i % 4]},one,Visit {visit} of {i} for a sore {WARDS[i % 4]}.,{WARDS[i % 4]} clinic"
                for i in range(120) for visit in range(1 + i % 2)]
        (self.folder / "all.csv").write_text("\n".join(["patient_id,ward,site,input,answer", *rows]))

    def simulated_parts(self, name: str, *flags: str) -> list[dict[str, int]]:
        printed = self.succeed("init", *TOY, *BRIEF, *flags, f"--output={name}.toml")
        self.succeed("simulate", f"{name}.toml")
        (group,) = json.loads((self.folder / f"runs/{name}/partition.json").read_text())["groups"]
        for one in group["hospitals"]:
            self.assertRegex(printed, rf"{one['name']} +{sum(one['patients'].values())} +{one['heldout']}\b")
        self.assertEqual(sum(sum(one["patients"].values()) + one["heldout"] for one in group["hospitals"]), 120)
        return [one["patients"] for one in group["hospitals"]]

    def test_a_table_is_divided_by_a_column_and_the_report_draws_that(self) -> None:
        self.assertEqual(sorted(ward for part in self.simulated_parts("values", "--partition-by=ward")
                                for ward in part), sorted(WARDS))
        skewed = self.simulated_parts("skewed", "--hospitals=2", "--partition-by=Ward", "--dirichlet=0.1")
        self.assertTrue(any(abs(skewed[0].get(ward, 0) - skewed[1].get(ward, 0)) > 15 for ward in WARDS), skewed)
        page = (self.folder / self.succeed("report", "skewed").strip()).read_text()
        self.assertIn("Training patients of each hospital, by Ward", page)
        self.assertNotIn("<b>skin", page)

    def test_a_partition_that_cannot_act_is_named(self) -> None:
        for flags, cause in ((("--partition-by=wing",), "no column 'wing'"), (("--dirichlet=1",), "give all three"),
                             (("--partition-by=ward", "--hospitals=5"), "only 4 of the 5"),
                             (("--hospitals=3", "--hospital=anna"), "only synthetic or public")):
            self.assertIn(cause, self.refusal("init", *TOY, *BRIEF, *flags))
            self.assertFalse((self.folder / "study.toml").exists())
        self.succeed("init", *TOY, *BRIEF, "--hospitals=3")
        plan = ("plan", "study.toml", "--no-calibration", "--set=group.0.skew=0.1")
        self.assertIn("skew gives no label skew", self.succeed(*plan))
        self.assertNotIn("no label skew", self.succeed(*plan, "--set=group.0.partition_by=ward"))
        self.assertIn("has no effect", self.refusal(*plan[:3], "--set=group.0.dirichlet=1", "--set=group.0.patients=9"))

    def test_one_seed_gives_a_table_and_plots_without_a_test(self) -> None:
        self.succeed("init", *TOY, *BRIEF, "--patients=120")
        result = json.loads(self.succeed("compare", "study.toml", "--epsilon=8,inf", "--seeds=1", "--json"))
        folder = self.folder / "comparisons/study"
        rows = list(csv.DictReader((folder / "runs.csv").read_text().splitlines()))
        self.assertEqual([(row["target_epsilon"], [float(row["rouge"])]) for row in rows],
                         [(epsilon, arm["rouge"]["values"])
                          for epsilon, arm in zip(("inf", "inf", "8"), result["arms"], strict=True)])
        self.assertEqual((result["arms"][1]["loss"]["low"], "p" in result["arms"][1]["loss"]), (None, False))
        self.assertIn("<svg", (folder / "rouge.svg").read_text())
        self.assertTrue((folder / "rouge.png").read_bytes().startswith(b"\x89PNG"))

    def test_default_output_is_brief_and_begins_with_what_matters(self) -> None:
        self.succeed("init", *TOY, "--rounds=2", "--hospitals=3")
        self.assertLessEqual(len(self.succeed("plan", "study.toml", "--no-calibration").splitlines()), 24)
        privacy = self.succeed("simulate", "study.toml").partition("privacy:")[2].partition("input:")[0]
        self.assertRegex(privacy, r"\A The model has epsilon 8.00 .*\n.*not for real patients.\n\Z")
        self.assertRegex(self.succeed("budget", "study"), r"(?s)\AEpsilon spent by round.*epsilon spent.*The model has")
        summary, _, details = self.succeed("budget", "study", "--statement").partition("\nDetails\n")
        self.assertRegex(summary, r"(?s)leave the hospital\?\n  Not on .*its own.*guarantee means.*must be checked")
        self.assertLessEqual(len(summary.splitlines()), 28)
        self.assertIn("ledger head", details)

    def test_secrets_come_out_only_without_noise(self) -> None:
        self.seed_entropy()
        self.succeed("init", *TOY, "--patients=120", "--rounds=60", "--set=privacy.sampling_rate=0.2",
                     "--set=training.learning_rate=0.015")
        audit = self.succeed("audit", "--config=study.toml", "--memorisation", "--json")
        found = json.loads(audit)["memorisation"]
        self.assertGreater(found["without_noise"]["leaked"], 0)
        self.assertEqual(found["with_noise"]["leaked"], 0)
        self.assertEqual(max(one["exposure"] for one in found["without_noise"]["secrets"]), 8)

    def test_an_audit_that_shows_nothing_says_so(self) -> None:
        self.seed_entropy()
        self.succeed("init", *TOY, *BRIEF, "--patients=120", "--output=brief.toml")
        self.succeed("train", "brief.toml")
        self.assertIn("Neither model writes a secret", self.succeed("audit", "brief", "--memorisation"))
        self.succeed("train", "brief.toml", "--internal", "--set=run.name=own")
        self.assertIn("only in practice notes", self.refusal("audit", "own", "--memorisation"))
        audit = self.succeed("audit", "own", "--quick")
        self.assertRegex(audit, r"(?s)membership inference +no test.*\nThe model is not private[^\n]*\n[^\n]*\n\Z")
        self.assertNotRegex(audit, r"all \d+ checks passed")


if __name__ == "__main__":
    unittest.main()
