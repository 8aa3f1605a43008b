#!/usr/bin/env python3
"""hippocrypt.call runs every command, whatever it prints."""

import os
import re
import signal
import subprocess
import sys
import unittest
from pathlib import Path

from module_scratch import ModuleScratch
from scratch import SHORT, SOURCE

# isort: split
import hippocrypt
from hippocrypt import HippocryptError, HippocryptWarning, call
from hippocrypt._program import flags_by_command, takes_json

NOTES = "patient_id,text\n1,This man of 43 years has a cough.\u2028He has no fever. We diagnosed empyema.\n"
EXTRACT = ("extract", "notes.csv", "--model", "data/extraction/model", "--backend", "plain-int8")
CIPHER = ("--tokenizer", SOURCE / "data/model/tokenizer.json", "--key", "cipher.key")


class Call(ModuleScratch):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        Path("notes.csv").write_text(NOTES, encoding="utf-8")

    def commands(self) -> list[list[str]]:
        """Returns the commands that have none below them."""
        names = flags_by_command()
        return [name.split()[1:] for name in names if not any(other.startswith(name + " ") for other in names)]

    def test_json_is_asked_of_exactly_the_commands_that_offer_it(self) -> None:
        self.assertGreater(len(self.commands()), 40)
        for command in self.commands():
            offers = re.search(r"^ +--json\b", call(*command, "--help", text=True), re.M) is not None
            self.assertEqual(takes_json([*command, "--out", "file"]), offers, command)

    def test_every_command_without_json_runs(self) -> None:
        run = hippocrypt.train("train_one_hospital", on_round=None,
                               settings={**SHORT, "run.rounds": 1, "training.warmup_steps": 0})
        cases: dict[str, tuple[tuple[object, ...], type]] = {
            "init": (("--model", "data/model", "--notes", "data/hospitals/lakeview.jsonl", "--hospital", "lakeview",
                      "--epsilon", 8, "--patients", 800, "--practice"), str),
            "extract": ((*EXTRACT[1:], "-o", "facts.csv"), str),
            "classify": (("notes.csv", "--model", "data/model", "--labels", "a,b", "--format", "jsonl"), list),
            "cipher keygen": (CIPHER, str),
            "cipher encode": ((*CIPHER, "--notes", "notes.csv", "--out", "coded.jsonl"), str),
            "cipher decode": ((*CIPHER, "--in", "coded.jsonl", "--out", "decoded.jsonl"), str),
            "ledger export": ((run.folder, "--format", "json"), list),
            "config reference": ((), str),
            "config schema": ((), dict),
            "config example": (("three_hospitals",), str),
            "completion": (("bash",), str),
            "help": (("train",), str),
            "study create": (("heart", "--aggregator", "localhost", "--hospital", "ward", "--model", "data/model",
                              "--task", "none", "--epsilon", 8, "--patients", 800, "--folder", "centre"), str),
            "study accept": (("centre/heart.invitation", "--name", "ward", "--model", "data/model", "--yes",
                              "--notes", "data/hospitals/lakeview.jsonl", "--folder", "ward"), str),
            "study approve": (("ward/ward.request", "--yes", "--folder", "centre"), str),
            "study renew": (("--folder", "ward"), str),
            "study update": (("--run", "second", "--folder", "centre"), str),
            "study revoke": (("ward", "--folder", "centre"), str),
        }
        for command, (arguments, kind) in cases.items():
            self.assertIsInstance(call(*command.split(), *arguments), kind, command)
        self.assertIn("empyema", Path("facts.csv").read_text(encoding="utf-8"))
        self.assertIn("empyema", Path("decoded.jsonl").read_text(encoding="utf-8"))
        self.assertTrue(Path("study.toml").is_file())
        with self.assertRaisesRegex(HippocryptError, "train_one_hospital"):
            call("stop", run.folder)
        with self.assertRaisesRegex(HippocryptError, "has charged no account"):
            call("ledger", "recognise", run.folder)
        without = {" ".join(command) for command in self.commands() if not takes_json([*command, "--out", "file"])}
        self.assertLessEqual(without, {*cases, "ledger recognise", "stop", "console", "serve"})

    def test_the_console_shows_its_address_and_ends_with_an_interrupt(self) -> None:
        script = "import hippocrypt; hippocrypt.call('console', '--port=0')"
        with subprocess.Popen([sys.executable, "-c", script], env={**os.environ, "PYTHONPATH": str(SOURCE / "python")},
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True,
                              preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as caller:  # noqa: PLW1509
            assert caller.stdout is not None
            line = caller.stdout.readline()
            caller.send_signal(signal.SIGINT)
            caller.communicate(timeout=60)
        self.assertIn("?token=", line)

    def test_output_is_a_dict_a_list_or_text(self) -> None:
        self.assertEqual(call("notes", "check", "--", "notes.csv")["notes"], 1)
        self.assertEqual(call("notes", "check", "notes.csv", "--json")["notes"], 1)
        self.assertIn("notes.csv: 1 note", call("notes", "check", "notes.csv", text=True))
        self.assertIn("empyema", [fact["value"] for fact in call(*EXTRACT, "--format", "jsonl")])
        self.assertEqual([note["patient_id"] for note in call("deidentify", "notes.csv")], ["1"])
        self.assertIsInstance(call("deidentify", "notes.csv", "-o", "masked.jsonl"), dict)
        self.assertIn("hippocrypt ", call("--version"))

    def test_a_failure_keeps_what_was_printed(self) -> None:
        Path("broken.sqlite").write_text("no ledger", encoding="utf-8")
        with self.assertRaises(HippocryptError) as caught:
            call("ledger", "verify", "broken.sqlite")
        self.assertIn("'is_sound': False", str(caught.exception.result))

    def test_warnings_point_at_the_caller(self) -> None:
        with self.assertWarnsRegex(HippocryptWarning, "rlwe1024") as caught:
            call("generate", "--model", "data/model", "--backend", "encrypted", "--params", "rlwe1024",
                 "--prompt", "On", "--max-tokens", 1)
        self.assertEqual(caught.filename, __file__)
        self.assertEqual(vars(caught.warning)["code"], "weak_parameters")

    def test_an_error_has_a_code(self) -> None:
        with self.assertRaises(HippocryptError) as caught:
            call("notes", "check", "missing.csv")
        self.assertEqual(caught.exception.code, "not_found")


if __name__ == "__main__":
    unittest.main()
