#!/usr/bin/env python3
"""What a new user gets wrong in the wizard, and what becomes of a run that is stopped."""

import unittest
from pathlib import Path
from typing import Any

from console import PROGRAM, Browser, Console, need_a_browser
from screens import check_screen, emulate

PARTS = ("eye", "skin", "ear", "knee")
COMMAND_LINE = r"\.toml|TOML|--[a-z]|privacy\.|head\.tokens|adapter\.start|\d{20}"


def write_pairs(file: Path, heldout: int = 10, empty: int = 0) -> None:
    """Writes 100 patients, of whom the first are held out, and the last have no input."""
    rows = ["patient_id,input,answer,split"]
    for i in range(100):
        visit = "" if i >= 100 - empty else f"Visit {file.stem} {i} for a sore {PARTS[i % 4]}."
        rows.append(f"{file.stem}{i},{visit},{PARTS[i % 4]} clinic,{'test' if i < heldout else 'train'}")
    file.write_text("\n".join(rows) + "\n", encoding="utf-8")


class WizardTest(unittest.TestCase):
    console: Console
    browser: Browser

    @classmethod
    def setUpClass(cls) -> None:
        need_a_browser()
        cls.console = Console(PROGRAM)
        cls.addClassCleanup(cls.console.close)
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.close)
        cls.browser.open(cls.console)

    def begin(self, notes: str, page: str = "#/new") -> None:
        self.browser.go("#/")
        self.browser.see("Run the example")
        self.browser.go(page)
        self.add(notes)

    def add(self, notes: str) -> None:
        self.browser.fill("path", notes)
        self.browser.click("Add")
        self.browser.see("Held out for evaluation")

    def go_to_privacy(self, **answers: str) -> None:
        self.browser.click("Next")
        self.browser.click("toy model, for trying")
        self.browser.see("million")
        self.browser.click("Next")
        for name, value in answers.items():
            self.browser.fill(name, value)

    def is_enabled(self, button: str) -> bool:
        return bool(self.browser.driver.find_element("xpath", f"//button[.='{button}']").is_enabled())

    def beside(self, name: str) -> str:
        """Returns the message beside a box, which must be in the form's words."""
        message = self.browser.find(f"label:has([name={name}]) .error")
        self.assertNotRegex(message.text, COMMAND_LINE)
        return str(message.text)

    def train(self, name: str, notes: str, **answers: object) -> dict[str, Any]:
        draft = self.console.ask("/api/drafts", answers | {
            "name": name, "model": "data/model", "notes": [notes], "patients": "100", "rounds": "1",
            "oracle": "plain-int8"})
        run = self.console.ask("/api/trainings", {"config": draft["file"]})["run"]
        return self.console.finished(f"/api/runs/{run}")

    def test_the_notes_step_warns_of_what_training_would_find(self) -> None:
        folder = self.console.folder
        write_pairs(folder / "all.csv", heldout=100)
        write_pairs(folder / "one.csv", heldout=1, empty=30)
        self.begin("all.csv")
        self.browser.fill("hospital", "ward")
        self.browser.see("all notes are held out")
        self.assertFalse(self.is_enabled("Next"))
        self.browser.click("Remove")
        self.add("one.csv")
        self.browser.see("1 patient is held out, but it takes 6")
        self.browser.see("Warning: left out, as there is no text to learn from: 30")

    def test_the_notes_step_asks_what_blank_answers_mean(self) -> None:
        file = self.console.folder / "blank.csv"
        write_pairs(file)
        file.write_text(file.read_text(encoding="utf-8").replace(f"{PARTS[0]} clinic", ""), encoding="utf-8")
        self.begin("blank.csv")
        self.browser.see("Blank answers: 25")
        self.browser.see("Say above what a blank answer means")
        self.browser.click("Nothing applies")
        self.browser.see("100 notes of 100 patients")

    def test_mistakes_stand_beside_their_fields_and_a_draft_leaves_nothing(self) -> None:
        browser = self.browser
        write_pairs(self.console.folder / "typed.csv")
        before = {*self.console.folder.iterdir(), self.console.folder / "home"}
        self.begin("typed.csv")
        browser.click("Practice: these notes")
        self.go_to_privacy(epsilon="8", patients="1,000")
        self.assertRegex(self.beside("patients"), "^Number of patients: must be a whole number .*, not '1,000'$")
        browser.fill("patients", "5000")
        browser.fill("epsilon", "0")
        self.assertEqual(self.beside("epsilon"), "Epsilon of this run: must be a number above 0 and finite")
        check_screen(browser, "wizard-mistake")
        browser.fill("epsilon", "8")
        self.assertIn("is unlikely to learn", browser.see("counts the 90 patients"))

        browser.click("More settings")
        browser.answer("Setting", "training.learning_rat")
        browser.see("such as training.learning_rate")
        self.assertFalse(self.is_enabled("Next"))
        browser.answer("Setting", "e")
        browser.see("Epsilon after each round")
        browser.click("Next")
        browser.fill("name", "kept")
        browser.click("Compute backend")
        browser.answer("Tokens per hospital", "0")
        self.assertRegex(self.beside("head-tokens"), "^Tokens per hospital: must be a whole number from 1")
        self.assertFalse(self.is_enabled("Start"))
        browser.click("Back")
        browser.see("Epsilon after each round")
        browser.click("Next")
        browser.see("Memory")
        browser.driver.refresh()
        browser.see("Memory")
        self.assertEqual(browser.find("[name=name]").get_property("value"), "kept")
        self.assertEqual(browser.configuration()["privacy"]["patients"], 5000)
        browser.wait(lambda: {*self.console.folder.iterdir()} <= before, "folder without drafts", 30)
        self.stay_in_the_wizard_if_the_run_is_refused()

    def stay_in_the_wizard_if_the_run_is_refused(self) -> None:
        write_pairs(self.console.folder / "typed.csv", heldout=100)
        self.browser.fill("name", " ")  # With a name, the draft is made again and meets the fault first.
        self.browser.click("Start")
        self.assertIn("What will it cost?", self.browser.see("has no usable note"))
        self.assertEqual(self.console.send("GET", "/api/runs/training")[0], 404)

    def test_a_stopped_run(self) -> None:
        write_pairs(self.console.folder / "ward.csv")
        stopped = self.stop_a_run()
        self.refuse_its_repetition()
        self.refuse_practice_on_its_notes()
        later = self.train("later", "ward.csv", hospitals=["東京病院"], epsilon="4", budget="30")
        self.assertGreater(later["hospitals"][0]["epsilon"], stopped["hospitals"][0]["epsilon"])
        self.keep_its_own_epsilon(stopped)
        self.finish_and_score_it()
        self.assertEqual(self.console.ask("/api/runs/M%C3%A4rz-2027")["hospitals"][0]["epsilon_text"],
                         stopped["hospitals"][0]["epsilon_text"])
        self.keep_the_pasted_note()
        self.show_answers_on_a_phone()
        self.refuse_a_start_without_noise()

    def stop_a_run(self) -> dict[str, Any]:
        browser = self.browser
        self.begin("ward.csv")
        browser.fill("hospital", "東京病院")
        self.go_to_privacy(rounds="3000", budget="20", patients="100", epsilon="8")
        browser.see("Epsilon after each round")
        browser.click("Next")
        browser.fill("name", "März/2027")
        browser.click("Start")
        browser.see("How far is it?")
        self.assertEqual(browser.texts("h1"), ["März-2027"])
        self.console.until("/api/runs/M%C3%A4rz-2027", lambda state: state["rounds"] > 0)
        browser.click("Stop after this step")
        browser.see("Resume")
        self.assertEqual([one["hospital"] for one in self.console.ask("/api/accounts")["accounts"]], ["東京病院"])
        return self.console.ask("/api/runs/M%C3%A4rz-2027")

    def refuse_its_repetition(self) -> None:
        self.browser.driver.back()
        self.browser.see("The stopped run März-2027 has the same notes and settings")
        self.browser.see("This is final")
        self.assertFalse(self.is_enabled("Start"))

    def refuse_practice_on_its_notes(self) -> None:
        self.begin("ward.csv")
        self.browser.click("Practice: these notes")
        self.browser.see("These notes belong to the privacy account 東京病院")
        self.assertFalse(self.is_enabled("Next"))

    def keep_its_own_epsilon(self, stopped: dict[str, Any]) -> None:
        """A second console remembers nothing, like one that was restarted."""
        second = Console(PROGRAM, folder=self.console.folder)
        self.addCleanup(second.close)
        listed = next(run for run in second.ask("/api/runs")["runs"] if run["run"] == "März-2027")
        compared = second.ask("/api/comparison", {"runs": ["März-2027", "later"]})["runs"][0]
        own = stopped["hospitals"][0]
        for shown in (listed["worst_account"], compared["hospitals"][0],
                      second.ask("/api/runs/M%C3%A4rz-2027")["hospitals"][0]):
            self.assertEqual((shown["epsilon_text"], shown["budget"]), (own["epsilon_text"], 20))

    def finish_and_score_it(self) -> None:
        browser = self.browser
        browser.go("#/runs/März-2027")
        for words in ("Finish", "Yes, finish", "Score it on the held-out notes", "Evaluate on the held-out notes"):
            browser.click(words)
        browser.see("Answers side by side")
        browser.go("#/runs/März-2027")
        browser.see("Did it help?")
        score = browser.texts(".answers .figure")[0]
        self.assertRegex(score, "% → .*%")
        browser.go("#/")
        self.assertIn(score, browser.find("tr:has([aria-label='Compare März-2027'])").get_property("textContent"))
        browser.go("#/compare/März-2027/later")
        self.assertRegex(browser.see("Settings that differ"), r"(?s)privacy\.budget 20 30.*privacy\.epsilon 8 4")
        self.assertEqual(browser.texts("td strong")[0], score)

    def keep_the_pasted_note(self) -> None:
        self.browser.go("#/use/later")
        self.browser.fill("note", "A sore knee.")
        first = self.browser.find("[name=note]")
        self.browser.choose("run", "März-2027")
        self.browser.wait(lambda: self.browser.find("[name=note]") != first, "page of the other run")
        self.assertEqual(self.browser.find("[name=note]").get_property("value"), "A sore knee.")

    def show_answers_on_a_phone(self) -> None:
        self.browser.go("#/runs/later")
        emulate(self.browser, 390)
        answer = self.browser.find("td[data-label='After training']")
        self.assertLessEqual(answer.rect["x"] + answer.rect["width"], 390)
        check_screen(self.browser, "run-answers")

    def refuse_a_start_without_noise(self) -> None:
        browser = self.browser
        write_pairs(self.console.folder / "other.csv")
        self.train("open", "other.csv", internal=True)
        self.begin("ward.csv", "#/new/open")
        browser.fill("hospital", "東京病院")
        self.go_to_privacy(rounds="1", patients="100", epsilon="1")
        browser.see("descends from training without noise")
        self.assertNotRegex(browser.find(".error").text, COMMAND_LINE)
        self.assertFalse(self.is_enabled("Next"))
        browser.go("#/compare/open/later")
        self.assertIn("hospital.0.notes other.csv ward.csv", browser.see("Settings that differ"))


if __name__ == "__main__":
    unittest.main()
