#!/usr/bin/env python3
"""`plan` knows both phases of an encoder's run behind a blind server."""

import json
import time
import unittest

from program import SOURCE, ProgramTest


class HeadPlanTest(ProgramTest):
    is_verbose = True

    def setUp(self) -> None:
        super().setUp()
        notes = (SOURCE / "data/extraction/st-anna.jsonl").read_text().splitlines(keepends=True)
        (self.folder / "a.jsonl").write_text("".join(notes[:30]))
        (self.folder / "run.toml").write_text(f"""
            run = {{name = "run", rounds = 2, steps_per_round = 1}}
            model.path = "{SOURCE / 'data/encoder'}"
            task = {{type = "extraction", kinds = ["drug"]}}
            head = {{layer = 1, rounds = 1, tokens = 4000}}
            privacy = {{noise_multiplier = 0, patients = 30, sampling_rate = 0.5, ledger = "run"}}
            simulation.evaluate_every = 1
            encryption = {{oracle = "encrypted", scale = "checked", eval_tiles = 1}}
            hospital = [{{name = "a", notes = "a.jsonl"}}]""")

    def test_train_resumes_after_a_kill_during_its_features(self) -> None:
        train = ("train", "run.toml", "--set=head.tokens=30000")
        process = self.start(*train)
        while process.poll() is None and not (self.folder / "runs/run/hospitals/a/features.sealed").exists():
            time.sleep(0.005)
        process.kill()
        process.wait()
        self.assertRegex(self.succeed(*train, "--resume=run"), r"held-out loss [0-9.]+ before")

    def test_the_traffic_is_as_planned_and_no_features_remain(self) -> None:
        plan = json.loads(self.succeed("plan", "run.toml", "--json", "--no-calibration"))
        self.succeed("simulate", "run.toml")
        sent = json.loads((self.folder / "runs/run/run.json").read_text())
        self.assertEqual(plan["server"]["run"], {"up": sent["bytes_up"], "down": sent["bytes_down"]})
        self.assertEqual(list(self.folder.rglob("*sealed*")), [])

        local = json.loads(self.succeed("plan", "run.toml", "--json", "--backend=auto", "--set=run.rounds=1"))
        self.assertEqual([phase for phase, took in local["head"]["seconds"].items() if took], ["features", "head"])
        self.assertIn("set head.tokens", self.refusal("plan", "run.toml", "--no-calibration", "--set=head.tokens=500"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
