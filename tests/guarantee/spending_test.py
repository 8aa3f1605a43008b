#!/usr/bin/env python3
"""No command spends a privacy budget by accident."""

import json
import re
import shutil
import socket
import unittest

from front_end import FrontEndTest, Terminal
from program import MODEL, SOURCE

TOY_MODEL = "is a toy model"
SAMPLED = "sampling_rate = 0.3"
NOISE = f"noise_multiplier = 2\n{SAMPLED}"
FORECAST = (r"st-anna: this run takes its epsilon from ([\d.]+) to ([\d.]+) at most "
            r"\(([\d.]+) if it goes as planned\), so ([\d.]+) of .* left.*final")


class SpendingTest(FrontEndTest):
    def setUp(self) -> None:
        super().setUp()
        self.write_notes("notes.csv")
        self.write_config("federation.toml", {"st-anna": "notes.csv"})

    def assert_nothing_began(self) -> None:
        for name in ("runs", "state", "notes.csv.account", "accounts/hospitals/st-anna"):
            self.assertFalse((self.folder / name).exists(), name)


class NamesakeTest(SpendingTest):
    def test_a_run_is_not_credited_with_the_charges_of_another_of_its_name(self) -> None:
        self.write_config("federation.toml", {"st-anna": "notes.csv"}, f"{NOISE}\nbudget = 8", rounds=2)
        for runs in ("early", "late"):
            self.succeed("train", "federation.toml", "--runs", runs)
        early, late = (json.loads(self.succeed("budget", f"{runs}/federation", "--json"))["hospitals"][0]
                       for runs in ("early", "late"))
        self.assertEqual([early["after_run"]["epsilon"], late["after_run"]["epsilon"]],
                         [event["epsilon"] for event in late["history"][1::2]])
        account = json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"][0]
        self.assertEqual([run["epsilon"] for run in account["runs"]],
                         [early["after_run"]["epsilon"], late["after_run"]["epsilon"]])
        statement = json.loads((self.folder / "late/federation/adapter/privacy_statement.json").read_text())
        hospital = statement["runs"][-1]["hospitals"][0]
        self.assertEqual([hospital["steps"], hospital["earlier_steps"]], [run["steps"] for run in account["runs"]])
        # This makes the later folder that of a run which began after all charges, and stopped at once.
        folder = self.folder / "late/federation"
        record = json.loads((folder / "run.json").read_text())
        record["hospitals"][0]["steps"] = 0
        (folder / "run.json").write_text(json.dumps(record | {"status": "interrupted", "rounds": 0, "delta": 1e-7}))
        start = json.loads((folder / "metrics.jsonl").read_text().splitlines()[0])
        (folder / "metrics.jsonl").write_text(json.dumps(start | {"time": "2200-01-01T00:00:00.000Z"}) + "\n")
        self.assertIn("This run has charged nothing", self.succeed("budget", folder, "--statement"))
        self.succeed("report", folder, "--output", "report.html")
        self.assertRegex((self.folder / "report.html").read_text(), r"Earlier runs count too, [^.]*1e-0?5")


class ForecastTest(SpendingTest):
    is_verbose = True

    def test_the_forecast_is_what_the_run_then_spends(self) -> None:
        self.write_config("federation.toml", {"st-anna": "notes.csv"}, f"{NOISE}\nbudget = 8", rounds=2)
        spent = 0.0
        for command in ("train", "simulate"):
            output, errors = self.start(command, "federation.toml", "--json").communicate()
            self.assertRegex(errors, FORECAST)
            before, worst, after, left = map(float, re.findall(FORECAST, errors)[0])
            self.assertAlmostEqual(before, spent, delta=0.006)
            result = json.loads(output)
            spent = result.get("hospitals", [result])[0]["epsilon"]
            self.assertAlmostEqual(after, spent, delta=0.006)
            self.assertAlmostEqual(left, 8 - worst, delta=0.011)

    def test_a_resumed_run_is_not_counted_twice_and_not_asked_again(self) -> None:
        self.write_config("federation.toml", {"st-anna": "notes.csv"}, f"epsilon = 8\n{SAMPLED}", rounds=3)
        steps = ("--set", "run.steps_per_round=50", "--set", "training.log_every=1")
        first = self.start("train", "federation.toml", *steps)
        errors = ""
        for line in first.stderr or ():
            errors += line
            if line.startswith("step 60/"):
                first.terminate()
        self.assertEqual(first.wait(), 130, errors)
        self.assertRegex(errors, FORECAST)
        for command, *flags in (("train", "--set=run.name=again"), ("simulate", "--runs=elsewhere")):
            self.assertRegex(self.refusal(command, "federation.toml", *steps, *flags), "--resume .*runs/federation")
        terminal = Terminal(self, "train", "federation.toml", *steps, "--resume", "federation")
        self.assertEqual(terminal.wait(), 0, terminal.shown)
        whole, rest = (re.findall(FORECAST, text)[0] for text in (errors, terminal.shown))
        self.assertGreater(float(rest[0]), 0)
        self.assertEqual(rest[1:], whole[1:])

    def test_a_run_that_its_budget_cannot_take_to_its_end_does_not_begin(self) -> None:
        self.write_config("federation.toml", {"st-anna": "notes.csv"}, f"{NOISE}\nbudget = 3", 100_000)
        errors = self.finish("train", "federation.toml", code=3)
        self.assertRegex(errors, r"covers only \d+ of 100000 rounds")
        self.assert_nothing_began()

    def test_practice_has_no_forecast_and_no_question(self) -> None:
        terminal = Terminal(self, "train", "federation.toml", "--set", "privacy.ledger=run")
        self.assertEqual(terminal.wait(), 0)
        self.assertNotRegex(terminal.shown, f"{FORECAST}|{TOY_MODEL}")

    def test_results_say_when_the_cap_has_left_patients_out(self) -> None:
        self.write_notes("notes.csv", patients=120)
        self.write_config("federation.toml", {"st-anna": "notes.csv"}, f'{NOISE}\nledger = "run"')
        for command in (("train",), ("simulate",), ("compare", "--epsilon", "4,inf", "--seeds", "2")):
            result = json.loads(self.succeed(*command, "federation.toml", "--json"))
            self.assertEqual(result["relation"], "replace_one", command)
        self.assertIn("charged as replace_one", self.succeed("train", "federation.toml"))

    def test_a_simulation_samples_secretly_with_and_without_an_account(self) -> None:
        sampled = ("--set=privacy.sampling_rate=0.5", "--set=privacy.noise_multiplier=2")
        for ledger in ("run", "dataset"):
            self.assertNotIn("seed", self.succeed("simulate", "federation.toml", f"--set=privacy.ledger={ledger}",
                                                  *sampled))


class CapRuleTest(SpendingTest):
    def test_a_hospital_refuses_to_spend_more_than_the_aggregator_states(self) -> None:
        self.write_notes("notes.csv", patients=120)
        self.write_config("federation.toml", {"st-anna": "notes.csv"}, f"epsilon = 8\n{SAMPLED}")
        plan = self.succeed("plan", "federation.toml", "--no-calibration", "--verbose")
        noise = re.findall(r"noise_multiplier\D+([\d.]+)", plan)
        self.provision()
        self.write_site(self.serve("aggregator")[0])
        self.write_config("federation.toml", {"st-anna": "notes.csv"}, f"noise_multiplier = {noise[0]}\n{SAMPLED}")
        self.assertIn("more than the aggregator states", self.refusal("join", "site.toml", "--first-use"))
        self.write_config("federation.toml", {"st-anna": "notes.csv"}, f"epsilon = 8\n{SAMPLED}")
        self.assertIn("its epsilon from 0.0000", self.finish("join", "site.toml", "--first-use"))


class ToyModelTest(SpendingTest):
    is_verbose = True

    def test_anything_but_yes_stops_before_anything_is_charged(self) -> None:
        self.provision()
        self.write_site()
        for command in (("train", "federation.toml"), ("simulate", "federation.toml"),
                        ("join", "site.toml", "--first-use")):
            for keys in ("no\n", "\n", "\x04", "\x03"):
                with self.subTest(command=command[0], keys=keys):
                    terminal = Terminal(self, *command)
                    terminal.answer(keys)
                    self.assertEqual(terminal.wait(), 130, terminal.shown)
                    self.assertRegex(terminal.shown, f"(?s){FORECAST}.*{TOY_MODEL}.*nothing was charged")
                    self.assert_nothing_began()

    def test_yes_trains(self) -> None:
        terminal = Terminal(self, "train", "federation.toml")
        terminal.answer(" Yes\n")
        self.assertEqual(terminal.wait(), 0, terminal.shown)
        self.assertTrue((self.folder / "runs/federation/adapter").exists())

    def test_the_flag_answers(self) -> None:
        terminal = Terminal(self, "simulate", "federation.toml", "--yes")
        self.assertEqual(terminal.wait(), 0, terminal.shown)
        self.assertIn(TOY_MODEL, terminal.shown)

    def test_a_script_is_warned_of_a_copy_too(self) -> None:
        shutil.copytree(MODEL, self.folder / "copy")
        errors = self.finish("train", "federation.toml", "--set", f"model.path={self.folder}/copy")
        self.assertRegex(errors, f"warning: .*copy {TOY_MODEL}")

    def test_a_hospitals_part_of_a_toy_model_counts(self) -> None:
        self.succeed("model", "client-part", MODEL, "part")
        file = self.folder / "federation.toml"
        file.write_text(file.read_text().replace(str(MODEL), "part").replace("plain-int8", "encrypted"))
        self.provision()
        self.write_site(server=1)
        self.assertIn(TOY_MODEL, self.start("preflight", "site.toml", "--offline").communicate()[0])

    def test_another_model_or_shipped_notes_get_no_warning(self) -> None:
        weights = shutil.copytree(MODEL, self.folder / "own") / "model.safetensors"
        changed = bytearray(weights.read_bytes())
        changed[-4] ^= 1
        weights.write_bytes(changed)
        self.assertNotIn(TOY_MODEL, self.finish("train", "federation.toml", "--set", f"model.path={weights.parent}"))
        shutil.copy(SOURCE / "data/hospitals/lakeview.jsonl", self.folder)
        self.write_config("shipped.toml", {"lakeview": "lakeview.jsonl"})
        self.assertNotIn(TOY_MODEL, self.finish("train", "shipped.toml"))


class OverlapTest(SpendingTest):
    def setUp(self) -> None:
        super().setUp()
        self.write_notes("january.csv", ward="notes")
        self.write_config("first.toml", {"january": "january.csv"})
        self.finish("train", "first.toml", "--runs", "earlier")

    def test_train_and_simulate_refuse_the_same_patients_under_another_name(self) -> None:
        for command in ("train", "simulate"):
            self.assertRegex(self.refusal(command, "federation.toml", "--first-use"), "january.*--allow-overlap")
            self.assert_nothing_began()

    def test_allow_overlap_overrides_with_a_warning(self) -> None:
        for command in ("train", "simulate"):
            self.write_notes(f"{command}.csv", ward="notes")
            self.write_config("again.toml", {command: f"{command}.csv"})
            self.assertRegex(self.finish(command, "again.toml", "--allow-overlap"), "warning: .*notes overlap those of")

    def test_join_refuses_before_it_contacts_anybody(self) -> None:
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        port = listener.getsockname()[1]
        self.write_config("federation.toml", {"st-anna": "notes.csv"}, encryption='oracle = "auto"')
        self.provision()
        self.write_site(port, port)
        self.assertRegex(self.finish("join", "site.toml", "--first-use", code=1), "error: .*january.*--allow-overlap")
        listener.setblocking(False)
        self.assertRaises(BlockingIOError, listener.accept)
        self.assertRegex(self.succeed("preflight", "site.toml", "--offline"), "WARNING +other accounts .*january")

    def test_a_ledger_of_the_run_on_marked_notes_is_refused(self) -> None:
        for command in (("train",), ("simulate",), ("compare", "--epsilon", "4,8", "--seeds", "2")):
            self.assertRegex(self.refusal(*command, "first.toml", "--set", "privacy.ledger=run"),
                             "the mark of the privacy account 'january'")


class PreflightTest(SpendingTest):
    def check(self, code: int) -> dict[str, str]:
        process = self.start("preflight", "site.toml", "--offline", "--json")
        checks = json.loads(process.communicate()[0])["checks"]
        self.assertEqual(process.returncode, code, checks)
        return {check["check"]: f"{check['state']} {check['text']}" for check in checks}

    def test_the_budget_must_cover_the_run(self) -> None:
        self.write_config("federation.toml", {"st-anna": "notes.csv"}, rounds=8)
        self.provision()
        self.write_site()
        fresh = self.check(0)
        self.assertRegex(fresh["privacy budget"], f"PASSED {FORECAST}")
        self.assertIn(TOY_MODEL, fresh["toy model"])
        self.finish("train", "federation.toml")
        self.assertRegex(self.check(0)["privacy budget"], "WARNING .* covers only [1-7] of 8 rounds")
        self.assertRegex(self.finish("train", "federation.toml", code=3), "error: .* budget covers only [1-7] of")
        self.write_config("federation.toml", {"st-anna": "notes.csv"}, rounds=1)
        self.assertRegex(self.check(1)["privacy budget"], "FAILED .* covers no round")

    def test_more_patients_than_the_cap_get_advice_on_share(self) -> None:
        self.write_notes("notes.csv", patients=120)
        self.provision()
        self.write_site()
        self.assertRegex(self.succeed("preflight", "site.toml", "--offline"), r"WARNING +notes .*share = 0\.\d")


if __name__ == "__main__":
    unittest.main()
