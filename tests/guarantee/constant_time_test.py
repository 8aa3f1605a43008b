"""With privacy.constant_time a round ends when one of full batches would have, and `audit` tests real steps."""

import json
import re
import signal
import time
import unittest

from front_end import FrontEndTest
from program import MODEL, ProgramTest

STEPS = 2
CONSTANT = ("--set", "privacy.constant_time=true")


def step_times(printed: str) -> dict[str, float]:
    return {name: float(seconds) for name, seconds in re.findall(r"(\S+): .*every step takes (\S+) s", printed)}


class ConstantTimeTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        for name, patients in (("many", 24), ("few", 2)):
            notes = [{"patient_id": f"{name}-{i}", "split": "heldout" if i < 2 else "train",
                      "text": f"Patient {i} of {name} was seen in the clinic with a cough. " * 3}
                     for i in range(patients + 2)]
            (self.folder / f"{name}.jsonl").write_text("".join(json.dumps(note) + "\n" for note in notes))
        (self.folder / "study.toml").write_text(f"""
            run = {{name = "timed", rounds = 2, steps_per_round = {STEPS}}}
            model.path = "{MODEL}"
            training = {{max_note_tokens = 32, max_patient_tokens = 32}}
            privacy = {{ledger = "run", noise_multiplier = 5.0, sampling_rate = 0.9, expected_lot = 20.0}}
            encryption = {{oracle = "plain-int8", tile_tokens = 256, train_tiles = 4, eval_tiles = 1}}
            secagg.enabled = false
            hospital = [{{name = "many", notes = "many.jsonl"}}, {{name = "few", notes = "few.jsonl"}}]
            """)

    def simulate(self, *arguments: str) -> dict[str, float]:
        return self.finish("simulate", "study.toml", *arguments)

    def finish(self, *arguments: str) -> dict[str, float]:
        """Returns the time of a step that each hospital has announced."""
        process = self.start(*arguments)
        printed = "".join(process.communicate())
        self.assertEqual(process.returncode, 0, printed)
        return step_times(printed)

    def events(self, kind: str, run: str = "timed") -> list[dict]:
        file = self.folder / "runs" / run / "metrics.jsonl"
        lines = file.read_text().split("\n")[:-1] if file.exists() else []
        return [event for event in map(json.loads, lines) if event["event"] == kind]

    def audit(self, *arguments: str) -> dict[str, dict]:
        report = json.loads(self.succeed("audit", "timed", "--quick", "--json", "--hospital", "many", *arguments))
        self.skipped = "\n".join(report["skipped"])
        return {check["name"]: check for check in report["checks"]}

    def test_every_round_takes_the_time_of_full_batches_and_gives_the_same_result(self) -> None:
        without_noise = ("--set", "privacy.noise_multiplier=0")
        step_time = self.simulate(*CONSTANT, *without_noise)
        rounds = self.events("hospital")
        self.assertEqual(len(rounds), 4)
        for part in rounds:
            self.assertGreaterEqual(part["seconds"], 0.99 * STEPS * step_time[part["hospital"]], part)
        self.assertEqual(self.simulate(*without_noise, "--set", "run.name=quick"), {})
        quickest = min(part["seconds"] for part in self.events("hospital", "quick"))
        self.assertLess(quickest, STEPS * step_time["few"] / 2)
        adapters = {(self.folder / "runs" / run / "adapter/adapter_model.safetensors").read_bytes()
                    for run in ("timed", "quick")}
        self.assertEqual(len(adapters), 1)

    def test_ctrl_c_ends_the_wait_and_the_resumed_round_waits_for_its_remaining_step(self) -> None:
        settings = (*CONSTANT, "--set", "encryption.train_tiles=16", "--set", "run.rounds=1")
        process = self.start("simulate", "study.toml", *settings)
        while len(self.events("step")) < 2:
            self.assertIsNone(process.poll())
            time.sleep(0.01)
        interrupted = time.monotonic()
        process.send_signal(signal.SIGINT)
        printed = "".join(process.communicate())
        self.assertEqual(process.returncode, 130, printed)
        self.assertLess(time.monotonic() - interrupted, min(step_times(printed).values()) / 2)
        self.assertNotIn("contributed", [part["status"] for part in self.events("hospital")])
        step_time = self.finish("simulate", "--resume", "runs/timed")
        for part in self.events("hospital")[-2:]:
            self.assertEqual((part["status"], part["steps"]), ("contributed", STEPS))
            self.assertGreaterEqual(part["seconds"], 0.99 * step_time[part["hospital"]], part)

    def test_audit_times_rounds_or_says_that_their_time_is_not_covered(self) -> None:
        self.simulate()
        self.assertNotIn("round time", self.audit())
        self.assertIn("without privacy.constant_time the duration of a round depends on its batch sizes", self.skipped)
        self.assertTrue(self.audit("--config", "study.toml", *CONSTANT)["round time"]["passed"])

    def test_audit_takes_real_steps_and_charges_no_account(self) -> None:
        self.simulate("--set", "privacy.ledger=dataset", "--set", "encryption.oracle=encrypted", *CONSTANT,
                      "--set", "run.rounds=1", "--set", "adapter.blocks=last:1", "--set", "adapter.mode=lora")
        before = self.succeed("budget", "--accounts", "--json")
        checks = self.audit("--server-steps", "3")
        self.assertEqual(self.succeed("budget", "--accounts", "--json"), before)
        self.assertTrue(checks["step sensitivity"]["passed"])
        self.assertRegex(json.dumps(checks["step sensitivity"]), "overflowing for [1-5] of 5")
        self.assertIn("server bytes", checks)


class JoinedHospitalTest(FrontEndTest):
    def test_a_hospital_turns_it_on_for_itself_and_ctrl_c_ends_its_wait(self) -> None:
        self.write_notes("notes.csv")
        self.write_config("federation.toml", {"st-anna": "notes.csv"}, rounds=2,
                          encryption='oracle = "plain-int8"\ntrain_tiles = 6\neval_tiles = 1')
        self.provision()
        port, log = self.serve("aggregator")
        self.write_site(aggregator=port)
        join = ("join", "site.toml", "--first-use", "--set", "hospital.constant_time=true")
        process = self.start(*join)
        while "round 1/2" not in log.read_text():
            self.assertIsNone(process.poll())
            time.sleep(0.01)
        interrupted = time.monotonic()
        process.send_signal(signal.SIGINT)
        printed = "".join(process.communicate())
        self.assertLess(time.monotonic() - interrupted, step_times(printed)["st-anna"] / 2, printed)
        self.assertNotIn("round 2/2: 1 contributed", log.read_text())
        self.finish(*join)


if __name__ == "__main__":
    unittest.main()
