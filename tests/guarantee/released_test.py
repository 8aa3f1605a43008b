"""What release 1c0d2f77 stored opens, gives the same rows, and goes on."""

import csv
import io
import json
import os
import re
import shutil
import unittest

from program import SOURCE, ProgramTest

SAMPLE = SOURCE.parent / "shared/released/1c0d2f77"


class ReleasedTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        if not SAMPLE.is_dir() and os.environ.get("CI") != "true":
            self.skipTest("the data of the releases is not here")
        shutil.copytree(SAMPLE, self.folder, dirs_exist_ok=True, copy_function=shutil.copyfile)
        for path in (self.folder, *self.folder.rglob("*")):
            path.chmod(0o700 if path.is_dir() else 0o600)
        for path in self.folder.glob("runs/**/*.json"):
            path.write_text(path.read_text().replace("/srv/study", str(self.folder)))
        self.environment["HIPPOCRYPT_HOME"] = str(self.folder / "home")

    def test_its_runs_open_and_its_nightly_job_goes_on(self) -> None:
        runs = json.loads(self.succeed("runs", "--runs=runs", "--json"))["runs"]
        self.assertEqual({(one["run"], one["status"], one["release"]) for one in runs},
                         {("heads", "finished", ""), ("cut", "interrupted", "")})
        self.succeed("ledger", "verify", "home")
        # That release also gave codes for similar terms, such as that of "chest pain" for "a clear chest".
        stored = re.sub(r",\w+,[a-z ]+,0\.\d+,$", ",,,,", (SAMPLE / "facts.csv").read_text(), flags=re.M)
        self.assertEqual(self.succeed("extract", "note.csv", "--run=heads", "--codes=terms.csv"), stored)
        job = ("extract", "note.csv", "--run=heads", "--format=omop")
        (system,) = {row["nlp_system"] for row in csv.DictReader(io.StringIO(self.succeed(*job)))}
        self.assertIn(json.dumps(system), (SAMPLE / "job.state").read_text())
        self.succeed(*job, "--state=job.state", "-o", "rows.csv")
        self.assertEqual(len((self.folder / "rows.csv").read_text().splitlines()), 1)


if __name__ == "__main__":
    unittest.main()
