#!/usr/bin/env python3
"""The console in a real browser: from an empty folder to a sentence of the new model, and what comes in between."""

import csv
import gzip
import json
import os
import subprocess
import tempfile
import unittest
import urllib.error
import urllib.request
from collections.abc import Callable
from pathlib import Path

from console import PROGRAM, SOURCE, Browser, Console, need_a_browser
from screens import axe_source, check_screen
from tls_proxy import tls_proxy

PROMPT = "The patient presents with"
FEDERATION = """
[run]
name = "odd"
rounds = {rounds}
steps_per_round = 1
[model]
path = "{source}/data/model"
[training]
max_note_tokens = 16
max_patient_tokens = 16
[privacy]
noise_multiplier = 5.0
sampling_rate = 1.0
patients = 20
budget = 100.0
ledger = "run"
[secagg]
enabled = false
[encryption]
oracle = "plain-int8"
{hospitals}
"""
HOSTILE = ["<script>document.title = 'owned'</script>", "\"quotes' & <b>bold</b>", "long " + "x" * 10_000, "مستشفى"]


def hospital(name: str, title: str = "", more: str = "") -> str:
    titled = f"title = {json.dumps(title, ensure_ascii=False)}\n" if title else ""
    return f'[[hospital]]\nname = "{name}"\n{titled}notes = "{SOURCE}/data/hospitals/{name}.jsonl"\n{more}'


class ConsoleTest(unittest.TestCase):
    console: Console
    browser: Browser

    @classmethod
    def setUpClass(cls) -> None:
        need_a_browser()
        cls.console = Console(PROGRAM)
        cls.addClassCleanup(cls.console.close)
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.close)
        cls.browser.driver.get(cls.console.link)
        cls.browser.see("Nothing has been trained here yet")

    def go(self, page: str) -> None:
        self.browser.driver.execute_script("location.hash = arguments[0]", page)

    def ask(self, path: str, body: object = None) -> dict[str, object]:
        """As a program does, with the link's token."""
        address, token = self.console.link.split("?token=")
        request = urllib.request.Request(address.rstrip("/") + path, headers={"Authorization": f"Bearer {token}"},
                                         data=None if body is None else json.dumps(body).encode())
        with urllib.request.urlopen(request) as answer:
            found: dict[str, object] = json.load(answer)
            return found

    def start(self, rounds: int, *hospitals: str) -> str:
        config = self.console.folder / "odd.toml"
        text = FEDERATION.format(rounds=rounds, source=SOURCE, hospitals="\n".join(hospitals))
        config.write_text(text, encoding="utf-8")
        run = str(self.ask("/api/trainings", {"config": "odd.toml"})["run"])
        self.go(f"#/runs/{run}")
        return run

    def test_1_from_notes_to_a_sentence(self) -> None:
        browser = self.browser
        browser.clicks = 0
        browser.click("Train on your notes")
        browser.click("Use synthetic notes")
        browser.see("notes of")
        browser.click("Next")
        browser.see("million")
        browser.click("Next")
        browser.fill("epsilon", "8")
        browser.fill("patients", "500")
        browser.fill("rounds", "2")
        browser.see("Epsilon after each round")
        browser.click("Next")
        browser.see("Memory")
        browser.click("Start")
        browser.see("Try the model", 300)
        self.assertLessEqual(browser.clicks, 8, "clicks from notes to a trained adapter")
        browser.see("finished")
        browser.see("Held-out loss before and after", 60)
        browser.click("Try the model")
        browser.fill("max-tokens", "0")
        browser.click("Continue the text")
        self.assertEqual(browser.texts("label:has([name=max-tokens]) .error"), ["Give a whole number from 1 to 2000."])
        browser.fill("max-tokens", "40")
        browser.click("Continue the text")
        browser.see("Base model")
        browser.wait(lambda: any(len(one) > len(PROMPT) + 20 for one in self.answers()), "sentence")
        # The base model answers after the fine-tuned one.
        browser.wait(lambda: [one.startswith(PROMPT) for one in self.answers()] == [True, True], "second answer")
        browser.click("What does the server see?")
        browser.see("First time")
        self.assertEqual(browser.complaints(), [])
        self.check_that_a_replaced_base_model_answers_nothing()

    def check_that_a_replaced_base_model_answers_nothing(self) -> None:
        (file,) = self.console.folder.glob("runs/*/adapter/adapter_record.json")
        self.addCleanup(file.write_text, file.read_text())
        record = json.loads(file.read_text())
        record["base_model"]["fingerprint"]["vocabulary"] = "0" * 64
        file.write_text(json.dumps(record))
        self.browser.click("Continue the text")
        self.browser.see("restore that model")
        self.browser.complaints()  # The browser logs the refused requests.

    def answers(self) -> list[str]:
        return [one.text for one in self.browser.driver.find_elements("class name", "answer")]

    def test_2_hostile_names_are_text(self) -> None:
        names = ["st-anna", "riverside", "northgate", "lakeview"]
        run = self.start(1, *(hospital(name, title) for name, title in zip(names, HOSTILE, strict=True)))
        self.browser.see("finished", 120)
        text = self.browser.see("Held-out loss before and after")
        for title in HOSTILE:
            self.assertIn(title[:12], text)
        self.assertNotIn("owned", self.browser.driver.title)
        self.assertEqual(self.browser.driver.find_elements("css selector", "main script, main b"), [])
        self.go(f"#/budget/{run}")
        self.browser.see("Privacy statement")
        self.assertEqual(self.browser.complaints(), [])

    def test_3_stops_and_goes_on(self) -> None:
        # The latency leaves the processors to the browser, and keeps the run from ending between two clicks.
        names = ("st-anna", "riverside", "northgate")
        run = self.start(500, *(hospital(name, more="link_ms = 200\n") for name in names))
        self.browser.see("of 500")
        rounds = 0
        for press in ("Stop after this step", "Resume", "Stop after this step"):
            self.browser.click(press)
            self.browser.see("running" if press == "Resume" else "interrupted")
            done = int(str(self.ask(f"/api/runs/{run}")["rounds"]))
            self.assertGreaterEqual(done, rounds)
            rounds = done

    def test_4_says_why_a_hospital_is_missing(self) -> None:
        away = 'failures = ["crash@2"]\n'
        self.start(3, hospital("st-anna"), hospital("riverside", more="budget = 1.7\n"),
                   hospital("northgate", more=away), hospital("lakeview"), "[federation]\nquorum = 2")
        self.browser.see("skipped", 180)
        self.browser.see("failed", 180)
        self.assertIn("budget", self.browser.see("finished", 180))

    def test_5_a_wrong_configuration_is_named(self) -> None:
        (self.console.folder / "wrong.toml").write_text("[run]\nroundz = 3\n", encoding="utf-8")
        with self.assertRaises(urllib.error.HTTPError) as refused:
            self.ask("/api/trainings", {"config": "wrong.toml"})
        self.assertIn("roundz", json.load(refused.exception)["error"])

    def test_6_runs_of_others_are_listed_too(self) -> None:
        subprocess.run([PROGRAM, "simulate", "three_hospitals", "--set=run.rounds=1", "--set=run.steps_per_round=1",
                        "--set=training.max_note_tokens=16", "--set=training.max_patient_tokens=16",
                        "--backend=plain-int8"], cwd=self.console.folder, check=True, capture_output=True,
                       env=os.environ | {"OMP_WAIT_POLICY": "passive"})
        self.go("#/")
        self.browser.see("three_hospitals")

    def test_7_strangers_are_kept_out(self) -> None:
        address = self.console.link.split("?")[0]

        def status(path: str, **headers: str) -> int:
            try:
                with urllib.request.urlopen(urllib.request.Request(address + path, headers=headers)) as answer:
                    return int(answer.status)
            except urllib.error.HTTPError as error:
                return error.code

        token = {"Authorization": f"Bearer {self.console.link.split('?token=')[1]}"}
        self.assertEqual(status("api/runs", **token), 200)
        self.assertEqual(status("api/runs"), 401)
        self.assertEqual(status("?token=guessed"), 401)
        self.assertEqual(status("api/runs", Host="evil.example", **token), 403)
        self.assertEqual(status("api/runs", Origin="https://evil.example", **token), 403)
        self.assertEqual(status("api/runs/..%2F..%2Fetc", **token), 404)

    def test_8_nothing_keeps_people_out(self) -> None:
        """axe-core finds no violation on any page, in light and dark."""
        if not axe_source():
            self.skipTest("npm: not installed")
        for page, words in (("", "three_hospitals"), ("new", "Which notes?"), ("try", "Continue the text"),
                            ("runs/odd-2", "Resume"), ("use", "No model here")):
            self.go(f"#/{page}")
            self.browser.see(words)
            check_screen(self.browser, "page-" + page.partition("/")[0])

    def test_9_an_export_from_a_spreadsheet(self) -> None:
        """As a clinic has it: semicolons, columns of its own, letters that are not ASCII."""
        notes = [json.loads(line) for line in (SOURCE / "data/hospitals/lakeview.jsonl").read_text().splitlines()]
        export = self.console.folder / "Befunde März.csv"
        with export.open("w", encoding="cp1252", newline="") as file:
            rows = csv.writer(file, delimiter=";")
            rows.writerow(["Aufnahmekürzel", "Befundtext"])
            rows.writerows([note["patient_id"], f"Für {note['text']}"] for note in notes)
        browser = self.browser
        self.go("#/new")
        browser.see("Which notes?")
        browser.choose_file(export)
        browser.see("windows-1252 in the box above")
        browser.fill("encoding", "windows-1252\t")
        browser.choose("patient", "Aufnahmekürzel")
        browser.see("923 notes of 500 patients")
        browser.fill("hospital", "Klinik Süd")
        browser.click("Next")
        browser.see("The bundled toy model, for trying")
        self.assertEqual(browser.texts("label:has([name=model]:checked)"), [])
        browser.click("toy model, for trying")
        browser.see("million")
        browser.click("Next")
        browser.fill("epsilon", "8")
        browser.fill("patients", "500")
        browser.fill("rounds", "1")
        browser.click("More settings")
        browser.answer("Setting", "training.learning_rate")
        browser.answer("learning_rate", "0.002")
        browser.see("Epsilon after each round")
        browser.click("Next")
        browser.fill("name", "Befunde <2026>")
        browser.click("Start")
        browser.see("Try the model", 120)
        written = (self.console.folder / "Befunde-2026.toml").read_text(encoding="utf-8")
        self.assertIn("[training]\nlearning_rate = 0.002\n", written)
        self.go("#/budget")
        browser.see("Accounts on this machine")

    def test_9_one_click_on_next_is_enough_right_after_typing(self) -> None:
        browser = self.browser

        def type_and_go_on(box: str, text: str, outcome: str) -> None:
            browser.find(box).send_keys(text)
            browser.driver.find_element("xpath", "//button[.='Next']").click()
            browser.see(outcome)

        self.go("#/new")
        type_and_go_on("[name=path]", "data/hospitals/lakeview.jsonl", "million")
        type_and_go_on("[name=other-model]", "nowhere.gguf", "nowhere.gguf")
        browser.find(".error")
        type_and_go_on("[name=other-model]", "data/model", "How much privacy?")
        browser.fill("rounds", "1")
        browser.fill("patients", "500")
        type_and_go_on("[name=epsilon]", "many", "many")
        browser.fill("epsilon", "8")
        browser.see("Epsilon after each round")  # The refused click is forgotten.
        browser.click("More settings")
        browser.answer("Setting", "adapter.blocks")
        type_and_go_on("details div input", "last:1", "What will it cost?")
        browser.see("Memory")
        self.assertIn('blocks = "last:1"', "".join(browser.texts("pre")))
        self.go("#/")
        browser.see("Training runs")
        browser.complaints()  # The two refusals were expected.

    def test_9_a_doubt_about_the_patient_is_settled_in_the_wizard(self) -> None:
        export = self.console.folder / "visits.csv.gz"
        export.write_bytes(gzip.compress(b"mrn,befund\n0004711,Admitted.\n4711,Discharged.\n5120,Chest clear.\n"))
        browser = self.browser
        self.go("#/new")
        browser.see("Which notes?")
        browser.choose_file(export)
        browser.choose("text", "befund")
        self.assertNotIn("--similar-ids", browser.see("leading zeros"))
        self.assertFalse(browser.driver.find_element("xpath", "//button[.='Next']").is_enabled())
        browser.choose("similar_ids", "same")
        browser.see("3 notes of 2 patients")
        browser.click("Remove")
        self.go("#/")  # The next test needs an empty file box.
        browser.see("New training")

    def wizard_to_cost(self, export: Path, hospital: Callable[[], None], budget: str = "") -> None:
        browser = self.browser
        self.go("#/")
        browser.click("New training")
        browser.see("Which notes?")
        browser.choose_file(export)
        browser.see("Its privacy account goes by this name")
        self.assertFalse(browser.driver.find_element("xpath", "//button[.='Next']").is_enabled())
        hospital()
        browser.click("Next")
        browser.click("toy model, for trying")
        browser.see("million")
        browser.click("Next")
        for name, value in (("rounds", "1"), ("budget", budget), ("epsilon", "3"), ("patients", "50")):
            browser.fill(name, value)
        browser.see("Epsilon after each round")
        browser.click("Next")
        browser.see("This is final")

    def test_a_second_export_stays_on_its_account(self) -> None:
        browser = self.browser
        rows = "patient_id,text\n" + "".join(f"W{i},Patient {i} left after {i % 7} days.\n" for i in range(40))
        exports = [self.console.folder / f"export_{month}.csv" for month in ("jan", "feb")]
        for export in exports:
            export.write_text(rows, encoding="utf-8")
        self.wizard_to_cost(exports[0], lambda: browser.fill("hospital", "ward"), budget="8")
        self.assertRegex(browser.see("ward: this account is new"), r"ward 0\.00 3\.00 8\.00 5\.00")
        browser.see("toy")
        browser.click("Start")
        browser.see("Try the model")

        self.wizard_to_cost(exports[1], lambda: browser.click("ward (epsilon 2.1"), budget="8")
        self.assertIn("ward 2.1", browser.text())
        self.assertNotIn("Train anyway", browser.text())

        self.wizard_to_cost(exports[1], lambda: browser.fill("hospital", "february"))
        browser.see("Go back and choose that account")
        self.assertFalse(browser.driver.find_element("xpath", "//button[.='Start']").is_enabled())
        browser.click("Train anyway")
        browser.click("Start")
        browser.see("Try the model")

    def test_a_page_that_names_no_icon_gets_one(self) -> None:
        """A browser asks for it now and then on its way through the welcome page."""
        answer = self.browser.driver.execute_async_script(
            "fetch('/favicon.ico').then(got => arguments[0]([got.status, got.headers.get('Content-Type')]))")
        self.assertEqual(answer, [200, "image/svg+xml"])


class LoginTest(unittest.TestCase):
    def test_the_right_password_opens_the_console_also_behind_a_proxy(self) -> None:
        need_a_browser()
        password = Path(self.enterContext(tempfile.TemporaryDirectory())) / "password"
        password.write_text("grüne Tür + 100 %\n", encoding="utf-8")
        console = Console(PROGRAM, f"--password-file={password}")
        self.addCleanup(console.close)
        browser = Browser()
        self.addCleanup(browser.close)
        browser.driver.get(console.link)
        browser.fill("password", "mistyped\n")
        browser.see("That password is wrong", 20)
        check_screen(browser, "login")
        browser.fill("password", "grüne Tür + 100 %\n")
        browser.click("Train on your notes", 20)
        browser.click("Use synthetic notes")
        self.assertIn("The first rows are shown only", browser.see("923 notes of"))

        for keeps_host in (True, False):
            browser.driver.delete_all_cookies()
            browser.driver.get(self.enterContext(tls_proxy(console.link, password.parent, keeps_host)))
            browser.fill("password", "grüne Tür + 100 %\n")
            browser.click("Train on your notes", 20)
            browser.click("Use synthetic notes")
            browser.see("923 notes of")
            self.assertEqual([cookie["secure"] for cookie in browser.driver.get_cookies()], [True])


if __name__ == "__main__":
    unittest.main()
