#!/usr/bin/env python3
"""The Python module, over the program of a build folder."""

import unittest
from dataclasses import fields

from module_scratch import ModuleScratch
from scratch import SHORT

# isort: split
import hippocrypt
from hippocrypt import HippocryptError, Round, Run

PLAIN = {**SHORT, "run.rounds": 2}


class Module(ModuleScratch):
    run_: Run
    heard: list[Round]

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.heard = []
        cls.run_ = hippocrypt.simulate("three_hospitals", settings=PLAIN, on_round=cls.heard.append)

    def test_rounds_are_heard_as_they_end_and_read_later(self) -> None:
        self.assertEqual([one.round for one in self.heard], [1, 2])
        self.assertEqual(self.heard, self.run_.metrics())
        first = self.heard[0]
        self.assertEqual((first.outcome, first.contributed, first.absent), ("closed", 3, ""))
        self.assertGreater(first.epsilon or 0, 0)

    def test_a_run_has_results_budgets_and_an_adapter(self) -> None:
        run = Run("three_hospitals")
        self.assertEqual(run.folder, self.run_.folder)
        self.assertEqual([one.hospital for one in run.hospitals()], ["st-anna", "riverside", "northgate"])
        budget = run.budget()[0]
        self.assertEqual((budget.budget, budget.unit), (8.0, "patient"))
        rows = run.budget_by_round()
        self.assertEqual([(row.hospital, row.round) for row in rows[:2]], [("st-anna", 1), ("st-anna", 2)])
        self.assertEqual(rows[1].epsilon, budget.epsilon)
        self.assertTrue((run.adapter / "adapter_config.json").is_file())

    def test_a_stamped_run_is_found_by_its_name_with_its_private_evaluation(self) -> None:
        self.assertIsNone(self.run_.evaluation)
        hippocrypt.simulate("three_hospitals", on_round=None,
                            settings={**PLAIN, "run.name": "heart-20260101T120000", "evaluation.epsilon": 2})
        self.assertEqual((Run("heart").evaluation or {})["measure"], "loss")

    def test_a_report_shows_itself_in_a_notebook(self) -> None:
        report = self.run_.report()
        self.assertTrue(report.path.is_file())
        self.assertIn("&lt;html", report._repr_html_())
        self.assertNotIn("<html", report._repr_html_())
        self.assertIn("may leave the hospital", self.run_.report(shareable=True).path.read_text(encoding="utf-8"))

    def test_the_adapter_generates(self) -> None:
        texts = [hippocrypt.generate("--The patient", adapter=adapter, max_tokens=8, greedy=True)
                 for adapter in (self.run_, self.run_.adapter)]
        self.assertEqual(texts[0], texts[1])

    def test_a_plan_has_figures(self) -> None:
        plan = hippocrypt.plan("three_hospitals", settings=PLAIN)
        self.assertEqual((plan.run, plan.rounds, plan.server_bytes_up), ("three_hospitals", 2, 0))
        unset = [field.name for field in fields(plan) if getattr(plan, field.name) is None]
        self.assertEqual(unset, ["collusion_epsilon"])

    def test_errors_are_the_programs_own(self) -> None:
        with self.assertRaisesRegex(HippocryptError, r"^--set run.rounds=\"none\": .*whole number") as caught:
            hippocrypt.simulate("three_hospitals", settings={"run.rounds": "none"})
        self.assertEqual(caught.exception.exit_code, 2)
        with self.assertRaisesRegex(HippocryptError, "skip the round"):
            hippocrypt.simulate("three_hospitals", settings={**PLAIN, "hospital.st-anna.budget": 0.01,
                                                             "run.name": "poor"}, on_round=None)
        with self.assertRaisesRegex(FileNotFoundError, "no run nowhere"):
            Run("nowhere")

    def test_a_stopped_run_is_kept_and_goes_on(self) -> None:
        def stop(_: Round) -> None:
            raise KeyboardInterrupt

        # The latency keeps the run from ending before the interrupt arrives.
        settings = {**PLAIN, "run.name": "stopped", "run.rounds": 4, "hospital.0.link_ms": 100}
        with self.assertRaises(KeyboardInterrupt):
            hippocrypt.simulate("three_hospitals", settings=settings, on_round=stop)
        self.assertLess(len(Run("stopped").metrics()), 4)
        # A process that was killed leaves half a line behind, which the next one ends.
        with (Run("stopped").folder / "metrics.jsonl").open("a", encoding="utf-8") as metrics:
            metrics.write('{"event": "rou')
        run = hippocrypt.simulate(resume="stopped", on_round=None)
        self.assertEqual([one.round for one in run.metrics()], [1, 2, 3, 4])


if __name__ == "__main__":
    unittest.main()
