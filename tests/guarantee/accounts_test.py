"""An account follows its patients, gets secret batches, and is charged what privacy.patients really costs."""

import csv
import io
import json
import math
import os
import re
import shutil
import unittest
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from program import MODEL, SOURCE, ProgramTest

RELEASED = SOURCE.parent / "shared/released"
Rows = Iterable[tuple[str, str]]


def ward(name: str, patients: Iterable[int] = range(40), ids: str = "") -> list[tuple[str, str]]:
    return [(f"{ids}{i}", f"Patient {i} left the ward {name} after {i % 7} days and is well.") for i in patients]


def replace_one_delta(q: float, sigma: float, epsilon: float) -> float:
    """Integrates the hockey-stick divergence of one step whose two patients have opposite gradients."""
    def density(z: float, mean: float) -> float:
        mixed = (1 - q) * math.exp(-z * z / 2 / sigma**2) + q * math.exp(-((z - mean) ** 2) / 2 / sigma**2)
        return mixed / sigma / math.sqrt(2 * math.pi)
    width = sigma / 2000
    return width * sum(max(0, density(i * width, 1) - math.exp(epsilon) * density(i * width, -1)) for i in range(30000))


class AccountsTest(ProgramTest):
    is_verbose = True

    def study(self, run: str, hospitals: dict[str, Rows | Path], privacy: str = "", hospital: str = "") -> str:
        """Writes a run of one step and its notes, and returns the name of its file."""
        text = (f'[run]\nname = "{run}"\nrounds = 1\nsteps_per_round = 1\n[model]\npath = "{MODEL}"\n'
                '[adapter]\nblocks = "last:1"\n[training]\nmax_note_tokens = 16\nmax_patient_tokens = 16\n'
                f'[privacy]\nsampling_rate = 0.3\nnoise_multiplier = 2\n{privacy}\n'
                '[encryption]\noracle = "plain-int8"\n[secagg]\nenabled = false\n')
        for name, rows in hospitals.items():
            notes = rows if isinstance(rows, Path) else self.folder / f"{run}-{name}.csv"
            if not isinstance(rows, Path):
                notes.write_text("patient_id,text\n" + "".join(f"{patient},{note}\n" for patient, note in rows))
            text += f'[[hospital]]\nname = "{name}"\nnotes = "{notes}"\n{hospital}\n'
        (self.folder / f"{run}.toml").write_text(text)
        return f"{run}.toml"

    def said(self, *arguments: str) -> str:
        """Returns all that a command prints, which must succeed."""
        process = self.start(*arguments)
        printed = "".join(process.communicate())
        self.assertEqual(process.returncode, 0, printed)
        return printed

    def statement(self, run: str) -> dict[str, Any]:
        return json.loads(self.succeed("budget", run, "--statement", "--json"))["hospitals"][0]

    def spent(self) -> dict[str, float]:
        return {one["hospital"]: one["epsilon"]
                for one in json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"]}

    def rows(self, target: str) -> list[dict[str, str]]:
        return list(csv.DictReader(io.StringIO(self.succeed("ledger", "export", target))))

    def released(self, commit: str) -> Path:
        """Makes a copy of a release's ledger home the home of this test, and returns the release's folder."""
        if not (RELEASED / commit).is_dir() and os.environ.get("CI") != "true":
            self.skipTest("the data of the releases is not here")
        shutil.rmtree(self.folder / "accounts", ignore_errors=True)
        shutil.copytree(RELEASED / commit / "home", self.folder / "accounts", copy_function=shutil.copyfile)
        for path in (self.folder / "accounts", *(self.folder / "accounts").rglob("*")):
            path.chmod(0o700 if path.is_dir() else 0o600)
        return RELEASED / commit

    def test_the_same_patients_get_no_second_account(self) -> None:
        self.assertIn("this account is new", self.said("train", self.study("first", {"january": ward("A")})))
        exports = {"copy": ward("A"), "reversed": ward("A")[::-1], "longer": ward("A", range(400)),
                   "renumbered": ward("A", ids="x"), "two-in-common": ward("B", range(2, 40)) + ward("A", range(2)),
                   "respaced": [(patient, note.replace(" ", "  ")) for patient, note in ward("A")]}
        for name, rows in exports.items():
            with self.subTest(name):
                self.assertRegex(self.refusal("train", self.study(name, {name: rows})), "'january'.*--allow-overlap")
                self.assertFalse(list(self.folder.glob(f"{name}-*.account")))
        self.assertEqual(list(self.spent()), ["january"])
        self.assertIn("will be refused", self.succeed("plan", "copy.toml", "--no-calibration"))
        self.assertIn("add up", self.said("train", "copy.toml", "--allow-overlap"))
        self.succeed("train", "copy.toml")

    def test_later_notes_of_an_account_are_remembered_too(self) -> None:
        self.succeed("train", self.study("first", {"anna": ward("A")}))
        self.succeed("train", self.study("second", {"anna": ward("B")}))
        for name in "AB":
            self.assertIn("'anna'", self.refusal("train", self.study(name, {"other": ward(name, ids="x")})))

    def test_an_existing_account_takes_no_notes_of_another(self) -> None:
        self.succeed("simulate", self.study("first", {"anna": ward("A"), "berta": ward("B")}))
        mixed_up = self.study("second", {"berta": ward("A")})
        self.assertIn("the notes of 'berta' overlap those of 'anna'", self.refusal("train", mixed_up))
        self.succeed("train", mixed_up, "--allow-overlap")
        self.succeed("train", mixed_up)

    def test_a_few_equal_ids_and_boilerplate_are_no_overlap(self) -> None:
        form = [(str(i), "The patient was informed of all risks and has given written consent.") for i in range(40)]
        self.succeed("train", self.study("first", {"anna": [*ward("A"), *form, ("7", "No show.")]}))
        others = [(f"b{patient}", note) for patient, note in ward("B") + form]
        others += [*ward("C", range(9)), ("7", "No show.")]
        printed = self.said("train", self.study("second", {"berta": others}))
        self.assertRegex(printed, "this account is new; the others in .* are 'anna'")
        self.assertNotIn("no earlier run", printed)

    def test_two_hospitals_of_one_run_cannot_share_patients(self) -> None:
        self.assertIn("overlap", self.refusal("simulate", self.study("twins", {"anna": ward("A"), "berta": ward("A")})))
        self.assertEqual(self.spent(), {})

    def test_a_run_with_its_own_ledger_takes_no_notes_of_an_account(self) -> None:
        self.succeed("train", self.study("first", {"anna": ward("A")}))
        for notes, evidence in ((self.folder / "first-anna.csv", "carry the mark"), (ward("A"), "overlap those"),
                                (ward("B", range(500)) + ward("A", range(3), "x"), "overlap those")):
            self.assertIn(f"{evidence} of the privacy account 'anna'",
                          self.refusal("simulate", self.study("practice", {"trial": notes}, 'ledger = "run"')))
        self.succeed("simulate", self.study("practice", {"trial": ward("B")}, 'ledger = "run"'))

    def test_a_test_file_belongs_to_the_account(self) -> None:
        self.study("held", {"out": ward("T", ids="t")})
        self.succeed("train", self.study("first", {"anna": ward("A")}), "--set",
                     'hospital.0.notes={path = "first-anna.csv", test_file = "held-out.csv"}')
        self.assertIn("mark of the privacy account 'anna'",
                      self.refusal("train", "held.toml", "--public", HIPPOCRYPT_HOME=str(self.folder / "elsewhere")))
        self.assertIn("'anna'", self.refusal("train", self.study("copy", {"berta": ward("T", ids="t")})))

    def test_another_spelling_of_a_name_opens_no_account(self) -> None:
        self.succeed("simulate", self.study("first", {"Köln-Süd": ward("A", ids="a"), "Z-rich": ward("Z", ids="z")}))
        for name, known in (("KÖLNSÜD", "Köln-Süd"), ("Ko\u0308ln_Su\u0308d", "Köln-Süd"), ("Zürich", "Z-rich")):
            self.assertIn(f"another spelling of '{known}'", self.refusal("train", self.study("new", {name: ward("B")})))
        self.succeed("simulate", self.study("japan", {"東京病院": ward("T", ids="t"), "大阪病院": ward("O", ids="o")}))
        self.assertEqual(set(self.spent()), {"Köln-Süd", "Z-rich", "東京病院", "大阪病院"})

    def test_an_earlier_run_shows_that_the_ledger_home_is_lost(self) -> None:
        self.succeed("train", self.study("first", {"anna": ward("A")}))
        shutil.rmtree(self.folder / "accounts")
        second = self.study("second", {"anna": ward("B")})
        for flags in ((), ("--runs=elsewhere", "--set=adapter.start=runs/first")):
            self.assertIn("the run first charged an account of anna", self.refusal("train", second, *flags))
        self.succeed("train", second, "--allow-overlap")
        stated = json.loads((self.folder / "runs/second/adapter/privacy_statement.json").read_text())
        self.assertNotEqual(stated["status"], "private")

    def test_a_simulation_on_real_accounts_draws_secret_batches(self) -> None:
        study = self.study("real", {"anna": ward("A"), "berta": ward("B")})
        self.succeed("simulate", study)
        self.succeed("simulate", study)
        self.assertEqual({row["sampler"] for row in self.rows("accounts/hospitals/anna/ledger.sqlite")},
                         {"system_random"})
        self.assertNotIn("seeded", self.succeed("budget", "real", "--statement"))

    def test_the_fingerprint_cannot_be_recomputed_from_the_notes(self) -> None:
        fingerprints = set()
        for run, privacy in enumerate(('ledger = "run"', 'ledger = "run"', "", 'ledger_home = "elsewhere"')):
            self.succeed("train", self.study(f"run{run}", {"anna": ward("A")}, privacy), f"--runs=runs{run}")
            fingerprints.add(self.rows(f"runs{run}/run{run}")[0]["dataset"])
        self.assertEqual(len(fingerprints), 4)
        tags = {(self.folder / home / "notes/anna.tags").read_bytes()[24:32] for home in ("accounts", "elsewhere")}
        self.assertEqual(len(tags), 2)

    def test_above_the_cap_the_replace_one_figure_is_charged(self) -> None:
        self.assertIn("replace_one", self.said("train", self.study("cut", {"anna": ward("A")}, "patients = 20")))
        stated = self.statement("cut")
        self.assertEqual(stated["relation"], "replace_one")
        self.assertLessEqual(replace_one_delta(0.3, 2, stated["epsilon"]), 1e-5)
        self.assertGreater(replace_one_delta(0.3, 2, stated["epsilon"] - 1e-3), 1e-5)
        self.assertEqual(self.spent(), {"anna": stated["epsilon"]})

        self.succeed("train", self.study("whole", {"anna": ward("A")}, "patients = 50"))
        self.assertEqual([row["relation"] for row in self.rows("whole")], ["replace_one", "add_remove"])
        self.assertRegex(self.succeed("budget", "whole", "--statement"), "1 of 2 steps are charged as replace_one")

    def test_the_budget_is_held_against_the_replace_one_figure(self) -> None:
        def forecast(patients: int, budget: float) -> dict[str, Any]:
            study = self.study("plan", {"anna": ward("A")}, f"patients = {patients}\nbudget = {budget}")
            return json.loads(self.succeed("plan", study, "--no-calibration", "--json"))["hospitals"][0]["privacy"]
        budget = forecast(50, 9)["end"]["epsilon"] + 1e-3
        self.assertEqual(forecast(50, budget)["rounds_allowed"], 1)
        self.assertEqual(forecast(20, budget)["rounds_allowed"], 0)
        self.assertIn("budget", self.refusal("train", "plan.toml"))

    def test_noise_that_is_derived_from_epsilon_still_keeps_to_it(self) -> None:
        for run, patients in (("whole", 50), ("cut", 20)):
            study = self.folder / self.study(run, {run: ward(run, ids=run)}, f"patients = {patients}\nepsilon = 2")
            study.write_text(study.read_text().replace("noise_multiplier = 2\n", ""))
            self.succeed("train", study)
        whole, cut = self.statement("whole"), self.statement("cut")
        self.assertEqual(cut["relation"], "replace_one")
        self.assertLessEqual(cut["epsilon"], 2)
        self.assertGreater(cut["steps"][0]["sigma"], whole["steps"][0]["sigma"])

    def test_the_advised_share_restores_add_remove(self) -> None:
        capped = self.study("cut", {"anna": ward("A", range(100))}, "patients = 50")
        share = re.search(r"share = 0\.\d+", self.succeed("plan", capped, "--no-calibration"))
        self.assertIsNotNone(share)
        self.succeed("train", self.study("shared", {"anna": ward("A", range(100))}, "patients = 50", share[0]))
        self.assertEqual(self.statement("shared")["relation"], "add_remove")
        self.assertIn("no patient", self.refusal("train", self.study("none", {"anna": ward("A")}, "", "share = 1e-9")))

    def test_accounts_of_the_releases_go_on_and_tell_of_their_seeded_steps(self) -> None:
        for commit in ("362f703", "522d9b0"):
            with self.subTest(commit):
                notes = self.folder / f"{commit}.jsonl"
                shutil.copyfile(self.released(commit) / "st-anna.jsonl", notes)
                before = self.spent()
                self.assertIn("'st-anna'", self.refusal("train", self.study("copy", {"copy": notes}, "patients = 50")))
                self.succeed("train", self.study(f"after{commit}", {"st-anna": notes}, "patients = 100"))
                self.assertGreater(self.spent()["st-anna"], before["st-anna"])
                self.assertIn("the sampler was seeded", self.succeed("budget", f"after{commit}", "--statement"))
                self.succeed("ledger", "verify", "accounts")


if __name__ == "__main__":
    unittest.main()
