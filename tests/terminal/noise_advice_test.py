#!/usr/bin/env python3
"""Shared noise is recommended only where it helps, and a plan never shows one of its epsilons alone."""

import json
import unittest
from typing import Any

from program import MODEL, ProgramTest

SHARED = "privacy.noise=shared"


class NoiseAdvice(ProgramTest):
    def init(self, hospitals: int, patients: int) -> str:
        files = [self.folder / f"h{at}.jsonl" for at in range(hospitals)]
        for file in files:
            file.write_text("".join(json.dumps({"patient_id": file.stem + split, "split": split, "text": "Well."})
                                    + "\n" for split in ("train", "heldout")))
        return self.succeed("init", "--model", MODEL, "--notes", *files, "--epsilon", "8", "--patients", str(patients),
                            "--practice", "--backend", "plain-int8", "--set", "privacy.noise_multiplier=1.1")

    def plan(self, *settings: str) -> dict[str, Any]:
        flags = [f"--set={setting}" for setting in settings]
        return dict(json.loads(self.succeed("plan", "study.toml", "--no-calibration", "--json", *flags)))

    def assert_own_noise(self, reason: str, *settings: str) -> None:
        advice = self.plan(*settings)["advice"]["noise"]
        self.assertEqual(advice["recommended"], "own")
        self.assertIn(reason, advice["text"])

    def test_many_small_hospitals_get_the_figures_that_the_advice_announces(self) -> None:
        self.assertIn('set privacy.noise = "shared"', self.init(20, 50))
        for settings, shares in (([], 16), (["secagg.colluders=5", "secagg.min_contributors=14"], 9)):
            options = self.plan(*settings)["advice"]["noise"]["options"]
            self.assertEqual([one["outlook"] for one in options], ["poor", "partial", "good"])
            alone, own, shared = options
            self.assertAlmostEqual(alone["remaining_noise"] / own["remaining_noise"], 20 ** 0.5)
            self.assertAlmostEqual(own["remaining_noise"] / shared["remaining_noise"], shares ** 0.5)
            privacy = self.plan(SHARED, *settings)["hospitals"][0]["privacy"]
            self.assertAlmostEqual(shared["epsilon"], privacy["at_most"], places=2)
            self.assertAlmostEqual(shared["collusion_epsilon"], privacy["collusion_at_most"], places=1)

    def test_it_is_not_recommended_where_it_cannot_help(self) -> None:
        self.init(20, 50)
        self.assert_own_noise("even with shared noise", "privacy.patients=3")
        self.assert_own_noise("collusion_budget of 20", "hospital.7.collusion_budget=20")
        self.assert_own_noise("only own noise: shared noise protects only a masked sum.", "secagg.enabled=false")
        self.assert_own_noise("before the next step", "run.steps_per_round=2")

    def test_three_large_hospitals_gain_too_little(self) -> None:
        self.assertIn("gains too little", self.init(3, 1000))
        text = self.succeed("plan", "study.toml", "--verbose", "--no-calibration", "--set", SHARED,
                            "--set", "hospital.1.collusion_budget=6")
        self.assertIn('set privacy.noise = "own"', text)
        rows = [line for line in text.splitlines() if line.startswith("  if all collude")]
        self.assertEqual(["collusion_budget is the limit" in row for row in rows], [False, True, False])


if __name__ == "__main__":
    unittest.main()
