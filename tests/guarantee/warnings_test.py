#!/usr/bin/env python3
"""Every front end warns of the settings that weaken or remove a protection."""

import json
import shutil
import unittest
from pathlib import Path

from front_end import FrontEndTest
from program import MODEL, SOURCE

NO_NOISE = "warning: privacy.noise_multiplier is 0"
TEST_PARAMETERS = "warning: The encryption parameters 'test512'"
SMALL_MARGIN = "warning: The encryption parameters 'rlwe1024'"
WEAK = 'oracle = "encrypted"\nparams = "test512"\ninsecure_test = true\ntrain_tiles = 1\neval_tiles = 1'


class WarningsTest(FrontEndTest):
    is_verbose = True

    def setUp(self) -> None:
        super().setUp()
        self.write_notes("notes.csv", patients=12)

    def write_federation(self, encryption: str = WEAK, privacy: str = 'noise_multiplier = 0\nledger = "run"') -> None:
        self.write_config("federation.toml", {"st-anna": "notes.csv"}, privacy, encryption=encryption)

    def assert_warns_once(self, text: str) -> None:
        self.assertEqual((text.count(NO_NOISE), text.count(TEST_PARAMETERS)), (1, 1), text)

    def assert_stores_warnings(self, pattern: str) -> None:
        events = map(json.loads, next(self.folder.glob(pattern)).read_text().splitlines())
        self.assert_warns_once("\n".join(f"{event['event']}: {event.get('text')}" for event in events))

    def test_train_and_simulate(self) -> None:
        self.write_federation()
        for command in ("train", "simulate"):
            with self.subTest(command):
                self.assert_warns_once(self.finish(command, "federation.toml", "--json", "--runs", command,
                                                   "--events", f"{command}.jsonl"))
                self.assert_stores_warnings(f"{command}.jsonl")
                self.assert_stores_warnings(f"{command}/federation/metrics.jsonl")

    def test_json_and_events_have_codes(self) -> None:
        self.write_federation('oracle = "plain-int8"')
        for command in (("plan", "--no-calibration"), ("train",), ("simulate", "--events", "events.jsonl")):
            with self.subTest(command[0]):
                notices = json.loads(self.succeed(*command, "federation.toml", "--json"))["notices"]
                self.assertTrue(all(notice["code"] for notice in notices), notices)
                (found,) = (notice for notice in notices if notice["code"] == "no_noise")
                self.assertIn(NO_NOISE, f"{found['level']}: {found['text']}")
        events = map(json.loads, (self.folder / "events.jsonl").read_text().splitlines())
        self.assertIn("no_noise", [event.get("code") for event in events])

    def test_a_closed_notice_descriptor_is_never_written_to(self) -> None:
        self.write_federation('oracle = "plain-int8"')
        for number in ("3", "4", "x"):
            self.succeed("train", "federation.toml", "--events", f"{number}.jsonl", HIPPOCRYPT_NOTICE_FD=number)
        for file in filter(Path.is_file, self.folder.rglob("*")):
            self.assertNotIn(b'"level"', file.read_bytes(), file)

    def test_sound_settings_get_no_such_warning(self) -> None:
        self.write_federation('oracle = "plain-int8"\nparams = "rlwe1024"', 'epsilon = 8\nledger = "run"')
        errors = self.finish("simulate", "federation.toml")
        self.assertNotIn(NO_NOISE, errors)
        self.assertNotIn(SMALL_MARGIN, errors)

    def test_compare_warns_once_for_all_its_runs(self) -> None:
        self.write_federation()
        self.assert_warns_once(
            self.finish("compare", "federation.toml", "--epsilon", "8,inf", "--seeds", "2", "--measures", "epsilon"))

    def test_every_party_of_a_federation(self) -> None:
        self.write_federation()
        self.provision()
        server, server_log = self.serve("server")
        aggregator, aggregator_log = self.serve("aggregator")
        self.write_site(aggregator, server)
        for name, text in (("server", server_log.read_text()), ("aggregator", aggregator_log.read_text()),
                           ("join", self.finish("join", "site.toml"))):
            with self.subTest(name):
                self.assert_warns_once(text)
        self.assert_stores_warnings("state/*/metrics.jsonl")
        with self.subTest("generate"):
            self.assertIn(TEST_PARAMETERS,
                          self.finish("generate", "--site", "site.toml", "--prompt", "The", "--max-tokens", "1"))
        with self.subTest("a replaced base model"):
            settings = self.folder / "federation.toml"
            settings.write_text(settings.read_text().replace("data/model", "data/extraction/model"))
            adapter = next(self.folder.glob("state/*/adapter"))
            self.assertIn("; restore", self.refusal("generate", "--site=site.toml", "--adapter", adapter, "--prompt=A"))

    def test_preflight(self) -> None:
        self.write_federation()
        self.provision()
        self.write_site(server=1)
        for file, more in (("site.toml", ()), ("server.toml", ("--set", "listen.port=0"))):
            checks = json.loads(self.succeed("preflight", file, "--offline", "--json", *more))["checks"]
            self.assert_warns_once("\n".join(f"{check['state'].lower()}: {check['text']}" for check in checks))

    def test_inference(self) -> None:
        (self.folder / "text.txt").write_text("The patient went home.")
        self.write_notes("one.csv", patients=1)
        questions = SOURCE / "data/questions/medical.jsonl"
        for command in (("generate", "--prompt", "The", "--max-tokens", "1"),
                        ("eval", "perplexity", "--text", "text.txt"),
                        ("eval", "choice", "--data", questions, "--limit", "1"),
                        ("extract", "one.csv")):
            with self.subTest(command[:2]):
                process = self.start(*command, "--model", MODEL, "--backend", "encrypted", "--params", "rlwe1024")
                self.assertIn(SMALL_MARGIN, next(process.stderr or iter(()), ""))
                process.kill()

    def test_inference_with_an_adapter_that_was_trained_without_noise(self) -> None:
        for privacy, warnings in (("noise_multiplier = 0", 1), ("epsilon = 8", 0)):
            self.write_federation('oracle = "plain-int8"', privacy + '\nledger = "run"')
            adapter = json.loads(self.succeed("train", "federation.toml", "--json"))["adapter"]
            errors = self.finish("generate", "--model", MODEL, "--adapter", adapter, "--prompt", "The",
                                 "--max-tokens", "1")
            self.assertEqual(errors.count("are trained without noise"), warnings, errors)

    def test_first_use_of_a_hospital_that_the_aggregator_remembers(self) -> None:
        self.write_federation('oracle = "plain-int8"', "epsilon = 8")
        self.provision()
        self.write_site(self.serve("aggregator")[0])
        self.finish("join", "site.toml", "--first-use")
        self.service.wait()
        shutil.rmtree(self.folder / "accounts")
        shutil.rmtree(self.folder / "state")
        (self.folder / "notes.csv.account").unlink()
        self.write_site(self.serve("aggregator", "--run", "second")[0])
        self.assertRegex(self.refusal("join", "site.toml", "--first-use"), "the aggregator keeps.*--allow-overlap")
        self.assertFalse((self.folder / "notes.csv.account").exists())
        self.assertIn("an account in another ledger home",
                      " ".join(self.finish("join", "site.toml", "--first-use", "--allow-overlap").split()))


if __name__ == "__main__":
    unittest.main()
