"""The wizard joins a table's splits, composes an answer, and divides practice notes among hospitals."""

import tempfile
import unittest
from pathlib import Path

from console import PROGRAM, Browser, Console, need_a_browser
from screens import check_screen


class DividedTableTest(unittest.TestCase):
    def test_from_two_splits_to_three_simulated_hospitals(self) -> None:
        need_a_browser()
        files = Path(self.enterContext(tempfile.TemporaryDirectory()))
        console, browser = Console(PROGRAM), Browser()
        self.addCleanup(console.close)
        self.addCleanup(browser.close)
        browser.open(console, "#/new")
        for name, patients in (("test.csv", range(90, 102)), ("train.csv", range(90))):
            rows = "".join(f"p{i},Visit {i}.,eye,rest\n" for i in patients)
            (files / name).write_text("mrn,text,part,advice\n" + rows)
            browser.choose_file(files / name)
            browser.see(f"notes/{name}")
        browser.see("Held out for evaluation: 12 patients")
        browser.click("Practice: these notes")
        browser.answer("Hospitals", "3")
        browser.find("select[name=answer] option:last-child").click()
        browser.answer("Column with the answer", "{part}; {advice}")
        browser.wait(lambda: browser.find("input[value=generation]").is_selected(), "the task generation")
        check_screen(browser, "wizard-divided")
        browser.click("Next")
        browser.see("million")
        browser.click("Next")
        browser.click("More options")
        browser.answer("Template", "Note: {text}")
        browser.fill("epsilon", "8")
        browser.see("Epsilon after each round")
        check_screen(browser, "wizard-options")
        browser.click("Next")
        written = browser.configuration()
        self.assertEqual(written["group"], [{"name": "hospital", "count": 3, "notes": {
            "path": "notes/train.csv", "test_file": "notes/test.csv", "answer": "{part}; {advice}"}}])
        self.assertEqual((written["task"]["template"], written["privacy"]["patients"]), ("Note: {text}", 30))
        self.assertEqual(browser.complaints(), [])


if __name__ == "__main__":
    unittest.main()
