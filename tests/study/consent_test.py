"""A hospital is held to the figures that it has accepted, and an earlier release's consent stays valid."""

import json
import os
import shutil
import unittest

from parties import EVERY_PATIENT, INVITATION, Process, StudyTest, free_address
from program import PROGRAM, SOURCE

SAMPLE = SOURCE.parent / "shared/released/1920d8ad"


class ConsentTest(StudyTest):
    sampling = EVERY_PATIENT

    def test_spending_after_the_consent_needs_a_new_one(self) -> None:
        announced = self.create("--budget=20", hospitals=["a"])
        terms = self.at("a", *self.acceptance("a"), "--yes", "--set=hospital.report_budget=true")
        self.approve("a")
        self.write_config("local.toml", {"a": "a.csv"})
        self.at("a", "train", "../local.toml")
        aggregator = self.aggregator()
        for _ in range(2):
            refused = self.join("a").ends(1)
            self.assertRegex(refused, "error: .*terms allow epsilon 3.0000 .*study accept")
            self.assertNotIn("takes its epsilon", refused)
        self.assertIn("You spend", self.at("a", "study", "accept", INVITATION, "--yes"))
        self.train(aggregator, hospitals=["a"])
        self.assert_stated("heart", 2, announced, terms)  # The model does not descend from the local run.

    def test_edited_settings_do_not_lift_the_accepted_epsilon(self) -> None:
        self.set_up("--budget=20", hospitals=["a"])
        for settings in (self.folder / "a/federation.toml", self.folder / "centre/aggregator/federation.toml"):
            settings.write_text(settings.read_text().replace("epsilon = 3", "epsilon = 9"))
        self.aggregator()
        self.assertRegex(self.join("a").ends(1), "error: .*terms allow epsilon 3.0000 .*study accept")
        shutil.copy(SOURCE / "tests/study/samples/accepted_terms_1.json", self.folder / "a/accepted_terms.json")
        self.assertIn("terms allow epsilon 2.5000", self.join("a").ends(1))

    def test_a_server_that_cannot_be_checked_is_only_for_practice(self) -> None:
        self.create("--server", free_address(), "--set=encryption.backend=encrypted-lwe", hospitals=["a"])
        self.refuses("a", "checks of the blind server", *self.acceptance("a"), "--yes")

    def copy_sample(self) -> None:
        if not SAMPLE.is_dir() and os.environ.get("CI") != "true":
            self.skipTest("the data of the releases is not here")
        shutil.copytree(SAMPLE, self.folder, dirs_exist_ok=True, copy_function=shutil.copyfile)
        port = free_address().split(":")[1]
        for path in (self.folder, *self.folder.rglob("*")):
            path.chmod(0o700 if path.is_dir() else 0o600)
            if path.suffix == ".toml" or (path.suffix == ".json" and path.name != "invitation.json"):
                text = path.read_text().replace("/srv/study", str(self.folder))
                path.write_text(text.replace("port = 18443", f"port = {port}"))
        self.environment["HIPPOCRYPT_HOME"] = str(self.folder / "home")

    def test_the_released_study_trains_and_its_terms_are_corrected(self) -> None:
        self.copy_sample()
        aggregator = Process(self, "coordinator", PROGRAM.with_name("hippocrypt-aggregator"),
                             "aggregator/aggregator.toml")
        self.assertIn("listening on 127.0.0.1:", aggregator.says("listening on").log.read_text())
        joining = [self.start("join", f"{name}/site.toml", "--json") for name in ("lakeview", "hillside", "seaside")]
        for process in joining:
            output, errors = process.communicate()
            self.assertEqual(process.returncode, 0, errors)
            result = json.loads(output)
            (notice,) = (one["text"] for one in result["notices"] if one["code"] == "terms_corrected")
            self.assertIn(result["privacy"]["headline"], notice)
            self.assertTrue(5.992 < result["collusion_epsilon"] <= result["privacy"]["collusion_epsilon"])
            self.assertLessEqual(result["privacy"]["epsilon"], 4.9)
        aggregator.ends()

    def test_a_released_run_keeps_its_delta(self) -> None:
        self.copy_sample()
        bound = json.loads((self.folder / "runs/cut/planned_run.json").read_text())["runs"][-1]["bound"]
        self.assertEqual(bound["sampling_rate"], 1)
        self.succeed("train", "--resume=cut")
        stated = json.loads((self.folder / "runs/cut/adapter/privacy_statement.json").read_text())["runs"][-1]
        self.assertEqual(stated["bound"], bound)
        # That release charged 0.5 % a run for overflows that full batches cannot have, here for 143 of 400 steps.
        self.assertAlmostEqual(stated["hospitals"][0]["delta"] / 1e-5, 1 + 0.005 * (1 + 143 / 400), places=4)


if __name__ == "__main__":
    unittest.main()
