"""The runs of every release since 522d9b0 open and end, and their models give the stored answers.

tests/cli/released_program_test.cpp does the same for 362f703.
"""

import csv
import io
import json
import shutil
import socket
import subprocess
import unittest
from pathlib import Path

from program import MODEL, PROGRAM, SOURCE
from released_samples import SampleTest


def first_columns(table: str, count: int) -> list[list[str]]:
    return [row[:count] for row in csv.reader(io.StringIO(table))]


class ReleasedRunsTest(SampleTest):
    def open_sample(self, release: str, run: str, **models: Path) -> None:
        """Copies a sample with the shipped models that it used, and checks that `run` opens."""
        self.copy_sample(release)
        for name, model in models.items():
            shutil.copytree(model, self.folder / name)
        self.assertNotIn("damaged", self.statuses().values())
        self.assertIn("hash chain intact", self.succeed("ledger", "verify", run))
        self.assertIn("epsilon", self.succeed("budget", run, "--statement"))
        self.succeed("report", run)

    def statuses(self) -> dict[str, str]:
        return {one["run"]: one["status"] for one in json.loads(self.succeed("runs", "--json"))["runs"]}

    def check_resumes(self, command: str) -> None:
        run = "cut"
        self.assertNotEqual(self.statuses()[run], "finished")
        self.succeed("budget", run)
        self.succeed(command, "--resume", run)
        self.assertEqual(self.statuses()[run], "finished")

    def check_only_finishes(self, run: str, rounds: int) -> None:
        """The run has no allowance of steps, so resuming could change its noise."""
        spent = self.succeed("ledger", "export", run)
        self.assertIn("hippocrypt finish", " ".join(self.refusal("simulate", "--resume", run).split()))
        self.assertEqual(json.loads(self.succeed("finish", run, "--json"))["rounds"], rounds)
        self.assertEqual(self.succeed("ledger", "export", run), spent)

    def check_table(self, stored: str, columns: int, *command: str) -> None:
        self.succeed(*command, "-o", "again.csv")
        again = self.folder / "again.csv"
        self.assertEqual(first_columns(again.read_text(), columns),
                         first_columns((self.folder / stored).read_text(), columns))
        again.unlink()

    def start_at(self, party: str, *command: str | Path) -> subprocess.Popen[str]:
        process = self.enterContext(subprocess.Popen(command, cwd=self.folder / party, env=self.environment, text=True,
                                                     stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                                     stderr=subprocess.STDOUT))
        self.addCleanup(process.kill)
        return process

    def output_of(self, process: subprocess.Popen[str]) -> str:
        output = process.communicate(timeout=300)[0]
        self.assertEqual(process.returncode, 0, output)
        return output

    def check_study(self, run: str) -> None:
        for party, words in (("lakeview", ("budget", run, "--statement")),
                             ("lakeview", ("preflight", "site.toml", "--offline")),
                             ("coordinator", ("study", "status")),
                             ("coordinator", ("study", "update", "--run=second"))):
            self.output_of(self.start_at(party, PROGRAM, *words))
        self.assertIn("second", (self.folder / "coordinator/aggregator/federation.toml").read_text())

    def generated(self, model: str, run: str, tokens: int) -> str:
        return self.succeed("generate", "--model", model, "--adapter", f"runs/{run}/adapter", "--greedy",
                            f"--max-tokens={tokens}", "--prompt=The patient")

    def test_522d9b0(self) -> None:
        self.open_sample("522d9b0", "ten", model=MODEL)
        self.check_only_finishes("ten", 4)
        self.succeed("report", "last")
        self.succeed("compare", "arms.toml")
        self.assertIn("fingerprint", self.succeed("provision", "show", "authority"))
        self.assertTrue(self.generated("model", "last", 4).strip())

    def test_389884b4(self) -> None:
        self.open_sample("389884b4", "facts", model=SOURCE / "data/extraction/model")
        self.succeed("report", "facts", "--shareable")
        self.check_only_finishes("cut", 4)
        self.check_table("facts.csv", 6, "extract", "st-anna.jsonl", "--run=facts", "--threshold=0")
        self.check_study("heart")

    def test_1c0d2f77(self) -> None:
        self.open_sample("1c0d2f77", "heads")
        self.succeed("report", "heads", "--shareable")
        self.check_resumes("simulate")
        self.check_table("facts.csv", 6, "extract", "note.csv", "--model=merged")
        self.check_study("lungs")

    def test_1920d8ad(self) -> None:
        self.open_sample("1920d8ad", "heads")
        self.succeed("report", "heads-st-anna-own")
        self.check_resumes("train")
        self.check_table("facts.csv", 6, "extract", "note.csv", "--run=heads")
        self.check_table("classes.csv", 3, "classify", "reports.csv", "--run=labels")

    def test_the_study_of_1920d8ad_finishes(self) -> None:
        self.copy_sample("1920d8ad")
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = str(free.getsockname()[1])
        for site in (*self.folder.glob("*/site.toml"), self.folder / "coordinator/aggregator/aggregator.toml"):
            site.write_text(site.read_text().replace("18443", port))
        aggregator = self.start_at("coordinator", PROGRAM.with_name("hippocrypt-aggregator"),
                                   "aggregator/aggregator.toml", "--set=listen.address=127.0.0.1")
        hospitals = [self.start_at(name, PROGRAM, "join", "site.toml") for name in ("lakeview", "hillside", "seaside")]
        for hospital in hospitals:
            self.assertIn("outcome: finished", self.output_of(hospital))
        self.output_of(aggregator)

    def test_killed_runs_finish_with_all_their_steps_without_notes_or_configuration(self) -> None:
        for release, rounds in (("1920d8ad", 143), ("fb56348c", 20), ("10c0b9bb", 20), ("f161feaa", 20)):
            with self.subTest(release):
                for folder in filter(Path.is_dir, self.folder.iterdir()):
                    shutil.rmtree(folder)
                self.copy_sample(release)
                shutil.copytree(MODEL, self.folder / "decoder")
                for file in filter(Path.is_file, [*self.folder.iterdir(), self.folder / "runs/cut/settings.json"]):
                    file.unlink()
                self.assertEqual(json.loads(self.succeed("finish", "cut", "--json"))["rounds"], rounds)

    def test_fb56348c(self) -> None:
        """Its run without an encoder spells adapter.targets differently."""
        self.open_sample("fb56348c", "fields", decoder=MODEL)
        self.check_resumes("train")
        self.succeed("classify", "night.csv", "--run=fields", "--per=note", "--state=job.state", "-o", "rows.csv")
        self.assertEqual(self.generated("decoder", "text", 12), (self.folder / "written.txt").read_text())

    def test_10c0b9bb(self) -> None:
        self.open_sample("10c0b9bb", "first", decoder=MODEL)
        self.assertRegex(self.succeed("budget", "--accounts"), r"7\.8[56]")
        self.check_resumes("train")
        self.check_table("answers.csv", 4, "generate", "new.csv", "--run=first")
        self.check_table("classes.csv", 5, "classify", "cases.csv", "--run=fields")
        again = self.start_at(".", PROGRAM, "train", "first.toml", "--set=run.name=again", "--set=run.rounds=2",
                              "--set=privacy.budget=30")
        self.assertIn("withdr", again.communicate()[0])

    def test_f161feaa(self) -> None:
        self.open_sample("f161feaa", "first", decoder=MODEL)
        accounts = self.output_of(self.start_at(".", PROGRAM, "budget", "--accounts"))
        for spent in (r"7\.8[56]", r"1\.77", "withdr"):
            self.assertRegex(accounts, spent)
        self.succeed("budget", "ended", "--statement")
        self.check_resumes("train")
        self.check_table("answers.csv", 4, "generate", "new.csv", "--run=first")
        self.check_table("ended.csv", 3, "generate", "new.csv", "--run=ended")


if __name__ == "__main__":
    unittest.main()
