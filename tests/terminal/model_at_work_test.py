"""A run says little, and shows what its model finds and gets wrong, but only inside the hospital."""

import csv
import json
import subprocess
import sys
import unittest
from typing import Any

from program import PROGRAM, SOURCE, ProgramTest

HOSTILE = "<script>alert(1)</script>"
NAMES = ("st-anna", "riverside", "northgate")


class ModelAtWorkTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.seed_entropy()
        for name in NAMES:
            notes: list[dict[str, Any]] = [
                {"patient_id": f"{name}{i}", "text": f"Takes {drug} {HOSTILE} in {name}, bed {i}, a bed.",
                 "entities": [[6, 6 + len(drug), "drug"]], "split": "train" if i < 80 else "heldout"}
                for i, drug in enumerate(["aspirin", "warfarin"] * 45)]
            notes[-1]["entities"] = [[0, 5, "drug"]]
            for note in notes[-4:-1]:
                note["entities"].append([len(note["text"]) - 4, len(note["text"]) - 1, "drug"])
            (self.folder / f"{name}.jsonl").write_text("".join(json.dumps(note) + "\n" for note in notes))

    def init(self, *flags: str) -> None:
        self.succeed("init", "--model", SOURCE / "data/encoder", "--notes", *(f"{name}.jsonl" for name in NAMES),
                     "--hospital", *NAMES, "--kinds=drug", "--epsilon=8", "--patients=100", "--effort=quick",
                     "-o", "drugs.toml", *flags)

    def simulate(self, *flags: str) -> str:
        self.init("--backend=plain-int8", "--set=evaluation.epsilon=4", *flags)
        output, errors = self.start("simulate", "drugs.toml").communicate()
        lines = (errors + output).splitlines()
        self.assertLessEqual(len(lines), 26, errors + output)
        self.assertLessEqual(max(map(len, lines)), 120, errors + output)
        self.assertRegex(output, r"(?s)result: .*privacy: .*epsilon \d.*next: +hippocrypt eval extraction")
        return errors + output

    def test_a_practice_run_ends_with_a_note_and_scores_no_untrained_head(self) -> None:
        self.assertRegex(self.simulate("--practice"), r"note: +Takes .*\nfacts: +drug +(aspirin|warfarin)")
        evaluation = json.loads((self.folder / "runs/drugs/adapter/evaluation.json").read_text())
        self.assertEqual([one["round"] for one in evaluation["evaluations"]], [evaluation["rounds_planned"]])
        self.assertIn("spent on 1 evaluation", self.succeed("budget", "drugs"))

        sample = (SOURCE / "tests/study/samples/examples_1.json").read_text()
        (self.folder / "runs/drugs/examples.json").write_text(sample)
        page = (self.folder / self.succeed("report", "drugs").strip()).read_text()
        self.assertIn("fever<small>finding: absent, R50</small>", page)
        (self.folder / "runs/drugs/examples.json").write_text(sample.replace('"end": 23', '"end": 99'))
        self.assertIn("examples.json", self.refusal("report", "drugs"))

    def test_errors_are_the_same_everywhere_and_reach_nothing_that_is_shared(self) -> None:
        self.assertNotIn("Takes", self.simulate())
        self.assertRegex(self.succeed("eval", "extraction", "--run=drugs", "--errors=errors.csv"), r"missed +12 +bed")
        with (self.folder / "errors.csv").open(newline="") as file:
            rows = list(csv.DictReader(file))
        self.assertEqual([(row["error"], row["count"]) for row in rows[:10]],
                         [("missed", "9")] * 9 + [("missed", "3")])
        self.assertEqual({row["error"] for row in rows[12:]}, {"spurious"})
        for row in rows:
            self.assertTrue(row["passage"][int(row["offset"]):].startswith(row["value"]), row)
        self.assertEqual(rows[0]["passage"][int(rows[0]["offset"]):], "bed.")
        script = "import hippocrypt, json; print(json.dumps(hippocrypt.Run('drugs').errors()))"
        python = {"PYTHONPATH": str(SOURCE / "python"), "HIPPOCRYPT_PROGRAM": str(PROGRAM)}
        listed = subprocess.check_output([sys.executable, "-c", script], cwd=self.folder, env=self.environment | python)
        self.assertEqual([{key: str(cell) for key, cell in row.items()} for row in json.loads(listed)], rows)

        self.succeed("eval", "extraction", "--run=drugs", "--errors=tasks.json", "--format=label-studio")
        tasks = [task["data"] for task in json.loads((self.folder / "tasks.json").read_text())]
        self.assertEqual({task["patient_id"] for task in tasks}, {row["patient"] for row in rows})
        self.assertIn("missed: bed (drug)", tasks[0]["errors"])
        self.refusal("eval", "extraction", "--run=drugs", "--data=st-anna.jsonl", "--errors=st-anna.jsonl")
        (self.folder / "copy.jsonl").write_text((self.folder / "st-anna.jsonl").read_text())
        (self.folder / "copy.jsonl.account").write_text("damaged\n")
        self.assertIn("copy.jsonl.account", self.refusal("eval", "extraction", "--run=drugs", "--data=copy.jsonl",
                                                         "--errors=unmarked.json", "--format=label-studio"))
        self.assertFalse((self.folder / "unmarked.json").exists())

        page = (self.folder / self.succeed("report", "drugs").strip()).read_text()
        self.assertRegex(page, r"(?s)<mark [^>]*>(aspirin|warfarin)<small>drug.*missed: 12")
        self.assertNotIn("<script>alert", page)
        shareable = self.folder / self.succeed("report", "drugs", "--shareable").strip()
        for shared in [shareable, *(self.folder / "runs/drugs/adapter").iterdir()]:
            self.assertNotIn(b"warfarin", shared.read_bytes(), shared)

    def test_the_bound_of_tokens_comes_from_the_notes_only_when_asked(self) -> None:
        self.init("--backend=encrypted")
        self.assertNotRegex((self.folder / "drugs.toml").read_text(), r"\btokens =")
        (self.folder / "drugs.toml").unlink()
        self.init("--backend=encrypted", "--accept-found", "--set=head.tokens=")
        self.assertNotRegex((self.folder / "drugs.toml").read_text(), r"\btokens =")
        (self.folder / "drugs.toml").unlink()
        self.init("--backend=encrypted", "--accept-found")
        self.assertRegex((self.folder / "drugs.toml").read_text(), r"\btokens = \d\d?0+\b")


if __name__ == "__main__":
    unittest.main()
