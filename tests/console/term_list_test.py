"""Plain notes lead to extraction in the wizard, with an uploaded list of terms."""

import tempfile
import unittest
from pathlib import Path

from console import PROGRAM, Browser, Console, need_a_browser
from screens import check_screen


class TermsTest(unittest.TestCase):
    def test_from_plain_notes_and_a_list_to_a_configuration(self) -> None:
        need_a_browser()
        files = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (files / "notes.csv").write_text("mrn,text\n" + "".join(f"{i},On aspirin all week {i}.\n" for i in range(40)))
        (files / "list.txt").write_text("aspirin\nall\n")
        console, browser = Console(PROGRAM), Browser()
        self.addCleanup(console.close)
        self.addCleanup(browser.close)
        browser.open(console, "#/new")
        browser.choose_file(files / "notes.csv")
        browser.fill("hospital", "north")
        browser.click("Extract facts")
        browser.see("Extraction needs annotations or a list of terms")
        browser.fill("terms-kind", "drug")
        browser.fill("terms-skipped", "all")
        browser.choose_file(files / "list.txt", "terms")
        check_screen(browser, "wizard-terms")
        browser.click("Next")
        browser.click("for trying things out")
        browser.click("toy encoder")
        browser.see("a head is trained on it")
        browser.click("Next")
        for name, value in (("patients", "40"), ("epsilon", "8")):
            browser.fill(name, value)
        browser.see("Epsilon after each round")
        browser.click("Next")
        written = browser.configuration()
        self.assertEqual(written["task"]["terms"], ["drug=aspirin"])
        self.assertEqual(browser.complaints(), [])


if __name__ == "__main__":
    unittest.main()
