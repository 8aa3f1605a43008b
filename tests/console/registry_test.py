"""A registry is the wizard's second file, and its fields and cases reach the pages that use the model."""

import tempfile
import tomllib
import unittest
from pathlib import Path

from console import PROGRAM, SOURCE, Browser, Console, need_a_browser
from screens import check_screen
from seeded import seeded_entropy


class RegistryTest(unittest.TestCase):
    def setUp(self) -> None:
        need_a_browser()
        self.files = Path(self.enterContext(tempfile.TemporaryDirectory()))
        notes = ["mrn,tumour_id,note_date,type,text"]
        rows = ["mrn,tumour_id,diagnosis_date,site,<b>codes</b>"]
        for patient in range(1, 41):
            for tumour, site in enumerate(("lung", "colon"), 1):
                notes += [f"{patient},{tumour},202{tumour}-04-05,{kind},The {kind} of the {site} in week {patient}."
                          for kind in ("biopsy", "scan", "call")]
                if patient > 2:
                    rows.append(f"{patient},{tumour},03/04/202{tumour},{site},{('', 'a', 'a;b')[patient % 3]}")
        (self.files / "notes.csv").write_text("\n".join(notes))
        (self.files / "registry.csv").write_text("\n".join(rows))
        self.console = Console(PROGRAM, "--allow", str(SOURCE / "data"), environment=seeded_entropy(PROGRAM))
        self.addCleanup(self.console.close)
        self.browser = Browser()
        self.addCleanup(self.browser.close)
        self.browser.open(self.console, "#/new")

    def test_from_a_registry_to_its_scores(self) -> None:
        self.join_the_registry()

    def join_the_registry(self) -> None:
        browser = self.browser
        browser.choose_file(self.files / "notes.csv")
        browser.see("240 notes")
        browser.choose_file(self.files / "registry.csv")
        browser.click("as the registry")
        browser.click("Remove the registry")
        browser.choose_file(self.files / "registry.csv", "registry")
        browser.see("Choose the registry's columns")
        browser.find("input[value=site]").click()
        browser.see("joined on mrn, tumour_id; cases: 80, uncoded: 4")
        browser.click("<b>codes</b>")
        browser.see("Say above what a case without any label means")
        browser.click("They are not coded yet")
        browser.see("What should the model learn?")
        browser.answer("so many days", "10")
        browser.see("whether the day or the month comes first")
        browser.choose("date-1", "diagnosis_date:dmy")
        browser.see("note_date=diagnosis_date")
        browser.choose("where-column", "type")
        browser.answer("one of these values", "biopsy, scan")
        browser.see("160 notes")
        check_screen(browser, "wizard-registry")


if __name__ == "__main__":
    unittest.main()
