"""An account over several years: its limit, its cohorts, withdrawals, and what the next run inherits."""

import csv
import io
import json
import shutil
import tomllib
import unittest
from pathlib import Path
from typing import Any

from front_end import FrontEndTest
from program import SOURCE
from released_test import ReleasedTest
from yearly_registry import write_export

ONE_STEP = "sampling_rate = 1\nepsilon = "


class YearsTest(FrontEndTest):
    def finish(self, *arguments: str | Path, code: int = 0, **variables: str) -> str:
        """Undoes the wrapping of lines."""
        return " ".join(super().finish(*arguments, code=code, **variables).split())

    def configure(self, run: str, privacy: str, notes: str = "notes.csv", hospital: str = "anna") -> str:
        self.write_config(f"{run}.toml", {hospital: notes}, privacy=ONE_STEP + privacy)
        return f"{run}.toml"

    def cohorts(self) -> dict[str, dict[str, Any]]:
        (account,) = json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"]
        return {one["cohort"]: one for one in account["cohorts"]}

    def begin(self, privacy: str = "4") -> None:
        self.write_notes("notes.csv", "north")
        self.finish("train", self.configure("first", privacy))

    def write_second_export(self, new: int = 30) -> None:
        """Writes new notes of the first year's 40 patients, and of further ones."""
        rows = "".join(f"north-{i},Patient {i} came to the clinic a year later.\n" for i in range(40 + new))
        (self.folder / "second.csv").write_text("patient_id,text\n" + rows)


class Limit(YearsTest):
    def test_only_a_stated_budget_raises_it_and_the_ledger_records_that(self) -> None:
        self.begin("2\nbudget = 3")
        self.assertIn("nothing is charged", self.finish("train", self.configure("second", "8"), code=3))
        self.assertFalse((self.folder / "runs/second").exists())
        self.assertIn("of its budget of 3 will be left", self.finish("train", self.configure("small", "1")))
        self.assertIn("raises the limit from 3 to 16", self.finish("train", "second.toml", "--set=privacy.budget=16"))
        rows = csv.DictReader(io.StringIO(self.succeed("ledger", "export", "second")))
        self.assertEqual([(row["run"], row["steps"], row["cohorts"]) for row in rows],
                         [("first", "1", "first=3"), ("small", "1", "first=3"), ("second", "0", "first=16"),
                          ("second", "1", "first=16")])
        first = self.cohorts()["first"]
        self.assertEqual([(one["from"], one["to"]) for one in first["raises"]], [(3, 16)])
        self.assertEqual([one["limit"] for one in first["runs"]], [3, 3, 16])
        (old,) = json.loads(self.succeed("budget", "first", "--json"))["hospitals"]
        self.assertEqual((old["budget"], [one["limit"] for one in old["rounds"]]), (16, [3, 3, 16]))
        self.assertIn("the run second raises the limit from 3 to 16", self.succeed("budget", "--accounts"))

    def test_a_larger_delta_and_a_new_cohort_with_a_higher_limit_are_raises_too(self) -> None:
        self.begin("2\nbudget = 3")
        self.assertIn("raises the limit from 3 at delta 1e-05 to 3 at delta 0.001 for the cohort first",
                      self.finish("train", self.configure("loose", "1\ndelta = 1e-3")))
        first = self.cohorts()["first"]
        self.assertEqual(first["limit_delta"], 1e-3)
        self.assertEqual((first["epsilon"], first["delta"]), (first["at_limit_delta"]["epsilon"], 1e-3))
        self.assertAlmostEqual(first["left"], 3 - first["at_limit_delta"]["epsilon"], delta=1e-3)
        self.assertEqual([event["delta"] for event in first["history"]], [1e-5, 1e-3, 1e-3])
        self.assertIn("of 3 spent at delta 1e-05", " ".join(self.succeed("budget", "first").split()))
        self.write_second_export()
        self.assertIn("to 6 at delta 1e-05 for the new cohort 2025",
                      self.finish("train", self.configure("second", "6\nbudget = 6\ncohorts = [2025]", "second.csv")))
        rows = csv.DictReader(io.StringIO(self.succeed("ledger", "export", "second")))
        self.assertEqual([row["run"] for row in rows if row["mechanism"] == "limit_raised"], ["loose", "second"])
        self.assertIn("those of the cohort first;", self.succeed("budget", "first"))

    def test_the_collusion_budget_stays_in_any_folder_until_a_run_states_another(self) -> None:
        def limits() -> list[str]:
            return [row["cohorts"] for row in csv.DictReader(io.StringIO(self.succeed("ledger", "export", "first")))]

        self.begin("1\nbudget = 8\ncollusion_budget = 20")
        self.assertNotIn("raises", self.finish("train", self.configure("silent", "1"), "--runs", "elsewhere"))
        self.assertEqual(limits(), ["first=8/20"] * 2)
        raised = "raises the collusion_budget from 20 to 30 for the cohort first"
        self.assertIn(raised, self.finish("train", self.configure("loose", "1\ncollusion_budget = 30")))
        self.assertEqual(limits()[2:], ["first=8/30"] * 2)
        self.assertIn(raised, " ".join(self.succeed("budget", "--accounts").split()))

    def test_a_new_account_with_the_same_ids_is_refused(self) -> None:
        self.begin()
        self.write_second_export(new=60)
        command = ("train", self.configure("second", "4", "second.csv", "anna-2"))
        self.assertIn("many of its patient IDs are those of 'anna'", self.finish(*command, code=1))
        self.finish(*command, "--allow-overlap")
        accounts = json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"]
        self.assertEqual([one["overlaps"] for one in accounts], [["anna-2"], ["anna"]])


class Cohorts(YearsTest):
    def second(self, code: int = 0, notes: str = "second.csv", **variables: str) -> str:
        return self.finish("train", self.configure("second", "4\ncohorts = [2025]", notes),
                           "--set=adapter.start=runs/first", code=code, **variables)

    def test_new_patients_have_their_own_budget_and_the_model_the_larger_epsilon(self) -> None:
        self.begin()
        self.write_second_export()
        said = self.second()
        self.assertRegex(said, r"in cohorts that the run does not name: 40\b")
        self.assertRegex(said, r"step 1/1: .*? spent in the cohort 2025,")
        spent = self.cohorts()
        self.assertEqual(spent["first"]["epsilon"], spent["2025"]["epsilon"])
        first, second = (json.loads((self.folder / f"runs/{run}/adapter/privacy_statement.json").read_text())
                         for run in ("first", "second"))
        self.assertEqual((second["version"], second["status"]), (5, "private"))
        self.assertAlmostEqual(second["epsilon"], first["epsilon"])
        self.assertIn("separate_cohorts", [one["code"] for one in second["assumptions"]])
        both = self.configure("both", '1\ncohorts = ["2025", "2026"]', "second.csv")
        self.assertIn("nothing is charged", self.finish("train", both, "--set=privacy.epsilon=16", code=3))
        again = self.configure("again", "4\ncohorts = [2026]", "second.csv")
        self.assertIn("every patient in", self.finish("train", again, code=2))

    def test_nobody_is_taken_for_new_if_ids_or_records_have_changed(self) -> None:
        self.begin()
        notes = (self.folder / "notes.csv").read_text()
        (self.folder / "renamed.csv").write_text(notes.replace("north-", "south-"))
        self.assertIn("used before under other IDs", self.second(1, "renamed.csv"))
        (self.folder / "column.csv").write_text(notes.replace("patient_id", "mrn"))
        self.assertIn("another column or pattern", self.second(1, "column.csv"))
        self.write_second_export()
        self.assertIn("on another account", self.second(1, HIPPOCRYPT_HOME=str(self.folder / "other")))
        shutil.rmtree(self.folder / "accounts/cohorts")
        self.assertIn("`hippocrypt ledger recognise first`", self.second(1))
        (self.folder / "notes.csv").write_text(notes.replace("left", "entered"))
        self.assertIn("restore that run's export", self.refusal("ledger", "recognise", "first"))
        (self.folder / "notes.csv").write_text(notes)
        self.assertIn("new cohorts can begin", self.succeed("ledger", "recognise", "first"))
        self.assertRegex(self.second(), r"does not name: 40\b")

    def test_ids_of_another_form_stop_the_run_or_compose_the_cohorts(self) -> None:
        self.begin()
        self.write_notes("other.csv", "a-new-numbering")
        self.assertIn("have another form than in earlier exports", self.second(1, "other.csv"))
        self.assertEqual(list(self.cohorts()), ["first"])
        self.finish("train", "second.toml", "--set=adapter.start=runs/first", "--allow-overlap")
        stated = json.loads((self.folder / "runs/second/adapter/privacy_statement.json").read_text())
        self.assertEqual((stated["version"], stated["status"], [one["code"] for one in stated["reservations"]]),
                         (5, "unconfirmed", ["ids_in_doubt"]))
        (account,) = json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"]
        self.assertGreaterEqual(stated["epsilon"], account["epsilon_of_all_cohorts"])
        self.assertGreater(account["epsilon_of_all_cohorts"], 1.4 * account["epsilon"])

    def test_a_stored_statement_with_cohorts_gives_its_figure_again(self) -> None:
        self.begin()
        file = self.folder / "runs/first/adapter/privacy_statement.json"
        for version in (3, 4):
            stored = json.loads((SOURCE / f"tests/guarantee/privacy_statement_{version}.json").read_text())
            file.write_text(json.dumps(stored | {"adapter_sha256": json.loads(file.read_text())["adapter_sha256"]}))
            model = json.loads(self.succeed("budget", "first", "--statement", "--json"))["model"]
            self.assertAlmostEqual(model["epsilon"], stored["epsilon"])


class ReleasedAccount(YearsTest):
    copy_sample = ReleasedTest.copy_sample

    def test_it_becomes_the_first_cohort_and_keeps_its_limit(self) -> None:
        self.copy_sample("fb56348c")
        spent = self.cohorts()["first"]["epsilon"]
        with (self.folder / "reports.csv").open() as file:
            known = sorted({row["patient_id"] for row in csv.DictReader(file)})[:25]
        rows = "".join(f"{one},Patient {one} came a year later.\n" for one in known + [f"N{i}" for i in range(30)])
        (self.folder / "second.csv").write_text("patient_id,text\n" + rows)
        self.assertIn("nothing is charged",
                      self.finish("train", self.configure("more", "40", "second.csv", "hillside"), code=3))
        said = self.finish("train", self.configure("second", "4\ncohorts = [2025]", "second.csv", "hillside"))
        self.assertRegex(said, r"does not name: 25\b")
        self.assertEqual(self.cohorts()["first"]["epsilon"], spent)


class AccountOfAnEarlierRelease(YearsTest):
    def test_it_learns_the_form_of_its_ids_from_the_export_or_knows_only_its_notes(self) -> None:
        self.begin()
        shutil.rmtree(self.folder / "accounts/readings")  # Release 0.4.0 kept none.
        self.write_notes("other.csv", "a-new-numbering")
        self.assertIn("another form",
                      self.finish("train", self.configure("other", "4\ncohorts = [2025]", "other.csv"), code=1))
        shutil.rmtree(self.folder / "accounts/readings")
        old_notes = (self.folder / "notes.csv").read_text().replace("north-", "north-9").splitlines()[1:16]
        (self.folder / "notes.csv").unlink()
        self.write_second_export()
        with (self.folder / "second.csv").open("a") as export:
            export.write("\n".join(old_notes) + "\n")
        self.assertIn("used before under other IDs",
                      self.finish("train", self.configure("second", "4\ncohorts = [2025]", "second.csv"), code=1))


class Registry(YearsTest):
    def init(self, year: str, *flags: str) -> str:
        return self.finish("init", f"--notes={year}.csv", f"--label-file={year}-registry.csv", "-o", f"{year}.toml",
                           *flags)

    def setUp(self) -> None:
        super().setUp()
        write_export(self.folder / "one", range(300))
        self.init("one", "--label=site,t", "--where=status=final", "--effort=quick", "--epsilon=8", "--patients=300",
                  "--hospital=anna", "--accept-found")
        self.finish("train", "one.toml")

    def test_next_year_inherits_what_is_not_changed(self) -> None:
        write_export(self.folder / "two", range(1000, 1300), ("lung", "colon"))
        self.assertIn("keep the start's site=breast", self.init("two", "--start=runs/one", "--cohort=2025"))
        one, two = (tomllib.loads((self.folder / f"{year}.toml").read_text()) for year in ("one", "two"))
        self.assertEqual(two["task"]["labels"], one["task"]["labels"])
        self.assertEqual(two["hospital"], [{"name": "anna", "notes": one["hospital"][0]["notes"] | {
            "path": "two.csv", "label_file": "two-registry.csv"}}])
        self.assertEqual(two["privacy"], one["privacy"] | {"cohorts": ["2025"]})

    def test_next_year_inherits_settings_of_every_section_and_says_what_changes(self) -> None:
        settings = ("privacy.deidentify=true", "privacy.delta=1e-6", "privacy.budget=20", "hospital.anna.share=0.9",
                    "training.log_every=7")
        self.finish("train", "one.toml", "--set=run.name=set", *(f"--set={one}" for one in settings))
        write_export(self.folder / "two", range(1000, 1300))
        said = self.init("two", "--start=runs/set", "--cohort=2025", "--epsilon=4", "--set=training.log_every=")
        self.assertIn("changed since the start: privacy.cohorts is [\"2025\"] (was the default), privacy.epsilon is 4 "
                      "(was 8), training.log_every is the default (was 7)", said)
        two = tomllib.loads((self.folder / "two.toml").read_text())
        self.assertEqual(two["privacy"], {"epsilon": 4, "patients": 300, "cohorts": ["2025"], "deidentify": True,
                                          "delta": 1e-6, "budget": 20})
        self.assertEqual(two["hospital"][0]["share"], 0.9)
        self.assertIn("warning: the start was trained with privacy.deidentify = true",
                      self.finish("train", "two.toml", "--set=privacy.deidentify=false"))

    def test_a_rest_that_would_go_on_selecting_words_is_not_spent(self) -> None:
        before = self.succeed("ledger", "export", "one")
        self.assertIn("so the run does not start and nothing is charged",
                      self.finish("train", "one.toml", "--set=task.selected_words=true",
                                  "--set=privacy.budget=8.3", code=3))
        self.assertEqual(self.succeed("ledger", "export", "one"), before)

    def test_a_withdrawal_erases_the_notes_and_holds_for_every_later_run(self) -> None:
        self.finish("classify", "one.csv", "--run=one", "--accuracy=0.999", "-o", "rows.csv")
        self.finish("report", "one")
        run = self.folder / "runs/one"

        def quoting_files() -> list[str]:
            return [file.name for folder in (run, self.folder / "accounts") for file in folder.rglob("*")
                    if file.is_file() and b"Specimen 17 of" in file.read_bytes()]

        self.assertTrue(quoting_files())
        self.assertIn("--yes", self.refusal("withdraw", "P17"))
        said = " ".join(self.succeed("withdraw", "p017", "--yes").split())
        self.assertRegex(said, r"may have used them: one\. .* do not change\. .* epsilon 7\.\d+ at delta")
        self.assertEqual(quoting_files(), [])
        self.assertFalse((run / "report.html").exists())
        self.finish("classify", "one.csv", "--run=one", "--accuracy=0.999", "-o", "rows.csv")
        self.assertEqual(quoting_files(), [])
        self.assertEqual(json.loads(self.succeed("review", "--run=one", "--json"))["waiting"], 299)
        write_export(self.folder / "own", range(100))
        self.init("own", "--label=site", "--effort=quick", "--internal")
        for run_file, flags in (("own.toml", ()), ("one.toml", ("--set=privacy.budget=16",))):
            self.assertRegex(self.finish("train", run_file, *flags), r"have withdrawn: 1\b")


class PublicText(YearsTest):
    def init(self, *flags: str) -> tuple[str, ...]:
        write_export(self.folder / "one", range(60))
        return ("init", "--notes=one.csv", "--label-file=one-registry.csv", "--label=site", "--effort=quick",
                "--patients=100", *flags)

    def test_a_table_of_patients_is_refused_and_the_card_lists_public_names(self) -> None:
        rows = "".join(f"P{i},lung,bronchial cancer{' in a lighthouse keeper' * (i == 3)}\n" for i in range(9))
        (self.folder / "billing.csv").write_text("MRN,value,description\n" + rows)
        self.assertIn("names patients in its column 'MRN'",
                      self.refusal(*self.init("--names=billing.csv", "--epsilon=8", "--practice")))
        (self.folder / "names.csv").write_text("value,name\nlung,bronchial cancer\n")
        self.finish(*self.init("--names=names.csv", "--epsilon=8", "--practice"))
        self.finish("train", "study.toml")
        card = (self.folder / "runs/study/adapter/README.md").read_text()
        self.assertIn("lung: bronchial cancer", card)
        self.assertIn("No privacy account was charged", card)

    def test_no_public_text_repeats_a_note_of_this_year_or_an_earlier_one(self) -> None:
        rare = "The keeper of the lighthouse has had a purple tongue ever since the last regatta."
        common = "Name the clinic to which the visitor in the following referral letter must go."
        for year, first in (("one", 0), ("two", 100)):
            rows = "".join(f"P{i},{common} Visitor {i} has a cough.,Chest clinic.\n" for i in range(first, first + 20))
            rows += f"P999,{rare},Tongue.\n" * (not first)
            (self.folder / f"{year}.csv").write_text("patient_id,input,answer\n" + rows)
        init = ("init", f"--model={SOURCE / 'data/model'}", "--hospital=anna", "--epsilon=8", "--patients=30",
                "--rounds=1", "--set=privacy.sampling_rate=1", "--set=adapter.frozen_factor=[]",
                "--set=adapter.blocks=last:1", "--set=task.max_answer_tokens=4")
        self.finish(*init, "--notes=one.csv", f"--instruction={common}", "-o", "one.toml")
        passage = f"--set=task.instruction=Answer like this: {rare[4:-9].upper()}"
        self.assertIn("the instruction repeats a passage of a note", self.refusal("train", "one.toml", passage))
        self.finish("train", "one.toml")
        second = (*init, "--notes=two.csv", "--cohort=2025", "-o", "two.toml")
        self.assertIn("one.csv (line 22)", self.refusal(*second, passage))
        (self.folder / "one.csv").unlink()
        self.assertIn("a note that an earlier run of anna has read",
                      self.refusal(*second, f'--instruction=For "{rare}" answer Tongue.'))
        self.assertFalse((self.folder / "two.toml").exists())

    def test_marks_are_refused_unless_the_model_stays_in_the_hospital(self) -> None:
        mark = "hippocrypt-model:not-private-own"
        (self.folder / "names.csv").write_text(f"value,name,hippocrypt_origin\nlung,bronchus,{mark}\n")
        self.assertIn("is not private", self.refusal(*self.init("--names=names.csv", "--epsilon=8", "--practice")))
        self.finish(*self.init("--names=names.csv", "--internal"))
        self.assertIn("name 1 carries the mark",
                      self.refusal("plan", "study.toml", f'--set=task.names=["lung: {mark}"]'))


if __name__ == "__main__":
    del ReleasedTest  # Its own file runs it.
    unittest.main()
