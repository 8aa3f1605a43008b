"""What the releases 1c0d2f77, 1920d8ad, fb56348c and 10c0b9bb stored opens, gives the same rows, and goes on."""

import csv
import io
import json
import re
import shutil
import time
import unittest

from released_samples import SampleTest

JOB = ("extract", "note.csv", "--run=heads", "--format=omop")


class ReleasedTest(SampleTest):
    def test_its_runs_open_and_its_nightly_job_goes_on(self) -> None:
        self.copy_sample("1c0d2f77")
        runs = json.loads(self.succeed("runs", "--runs=runs", "--json"))["runs"]
        self.assertEqual({(one["run"], one["status"], one["release"]) for one in runs},
                         {("heads", "finished", ""), ("cut", "interrupted", "")})
        self.succeed("ledger", "verify", "home")
        # That release also gave codes for similar terms, such as that of "chest pain" for "a clear chest".
        stored = re.sub(r",\w+,[a-z ]+,0\.\d+,$", ",,,,", (self.folder / "facts.csv").read_text(), flags=re.M)
        self.assertEqual(self.succeed("extract", "note.csv", "--run=heads", "--codes=terms.csv"), stored)
        (system,) = {row["nlp_system"] for row in csv.DictReader(io.StringIO(self.succeed(*JOB)))}
        self.assertIn(json.dumps(system), (self.folder / "job.state").read_text())
        self.succeed(*JOB, "--state=job.state", "-o", "rows.csv")
        self.assertEqual(len((self.folder / "rows.csv").read_text().splitlines()), 1)

    def test_rows_that_differ_get_a_new_name_and_replace_those_under_the_old(self) -> None:
        self.copy_sample("1920d8ad")  # Its head has links, whose values are now escaped.
        stored = json.loads((self.folder / "job.state").read_text().splitlines()[1])[-1]
        notes = self.folder / "note.csv"
        notes.write_text(notes.read_text().replace("cough", "fever", 1))
        self.succeed(*JOB, "--state=job.state", "-o", "rows.csv")
        for name, system in (("rows.replaced.csv", stored), ("rows.csv", f"{stored} (rows of 0.3.0)")):
            rows = csv.DictReader(io.StringIO((self.folder / name).read_text()))
            self.assertEqual({(row["note_id"], row["nlp_system"]) for row in rows}, {("1", system)})

    def test_a_classifier_keeps_its_answers_and_decisions_and_gets_corrected_thresholds(self) -> None:
        self.copy_sample("fb56348c")
        self.assertEqual(self.succeed("classify", "new.csv", "--run=fields"), (self.folder / "classes.csv").read_text())
        self.assertEqual(self.succeed("extract", "plain.jsonl", "--run=listed"),
                         (self.folder / "facts.csv").read_text())
        counts = json.loads(self.succeed("review", "--run=fields", "--json"))
        self.assertEqual((counts["reviewed"], counts["waiting"]), (5, 12))
        classify = ("classify", "new.csv", "--run=fields", "--accuracy=0.9")
        self.assertIn("now set again", self.start(*classify).communicate()[1])
        self.assertNotIn("earlier release", self.start(*classify).communicate()[1])
        self.succeed("review", "--run=fields", "-o", "again.csv")
        self.assertEqual((self.folder / "again.csv").read_text(), (self.folder / "reviews.csv").read_text())

    def test_thresholds_for_values_and_blanks_together_are_set_again_once(self) -> None:
        self.copy_sample("10c0b9bb")
        classify = ("classify", "new.csv", "--run=fields", "--accuracy=0.9")
        notes = (self.folder / "reports.csv.gz").rename(self.folder / "moved.csv.gz")
        self.assertIn("set them with `eval classification", self.refusal(*classify))
        notes.rename(self.folder / "reports.csv.gz")
        said = " ".join(self.start(*classify).communicate()[1].split())
        self.assertIn("for filled cells and blanks together, so they are now set again", said)
        self.assertNotIn("earlier release", self.start(*classify).communicate()[1])
        self.succeed("review", "--run=fields", "-o", "again.csv")
        self.assertEqual((self.folder / "again.csv").read_text(), (self.folder / "reviews.csv").read_text())

    def check_decisions_of_0_3_0(self, run: str) -> None:
        counts = json.loads(self.succeed("review", "--run", run, "--json", "--format=history", "-o", "all.csv"))
        self.assertEqual((counts["reviewed"], counts["waiting"]), (5, 12))
        self.assertEqual(len((self.folder / "all.csv").read_text().splitlines()), 1 + 15)
        self.succeed("review", "--run", run, "-o", "again.csv")
        self.assertEqual((self.folder / "again.csv").read_text(), (self.folder / "reviews.csv").read_text())

    def test_its_queue_survives_a_migration_that_is_killed(self) -> None:
        self.copy_sample("fb56348c")
        queue, stores = self.folder / "runs/fields/review.sqlite", self.folder / "home/reviews"
        old = queue.read_bytes()
        for delay_ms in range(0, 20, 2):
            shutil.rmtree(stores, ignore_errors=True)
            queue.write_bytes(old)
            process = self.start("review", "--run=fields")
            while not stores.exists() and process.poll() is None:
                time.sleep(0.0002)
            time.sleep(delay_ms / 1000)
            process.kill()
            process.communicate()
            self.check_decisions_of_0_3_0("fields")
        # This is what a kill leaves after the store has committed, and before the run's file has.
        queue.write_bytes(old)
        self.check_decisions_of_0_3_0("fields")

    def test_a_new_model_takes_over_the_queue_of_an_earlier_run(self) -> None:
        self.copy_sample("fb56348c")
        self.succeed("train", "fields.toml", "--set=run.name=next")
        rows = json.loads(self.succeed("classify", "new.csv", "--run=next", "--accuracy=0.9", "--format=json"))
        self.assertEqual({row["patient"]: row["t"] for row in rows if row["reviewed"]},
                         {row["patient"]: row["t"] for row in csv.DictReader(
                             io.StringIO((self.folder / "reviews.csv").read_text()))})


if __name__ == "__main__":
    unittest.main()
