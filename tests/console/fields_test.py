"""A registry is the wizard's second file, and its fields and cases reach the pages that use the model."""

import tempfile
import unittest
from pathlib import Path

from console import PROGRAM, Browser, Console, need_a_browser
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
        self.console = Console(PROGRAM, environment=seeded_entropy(PROGRAM))
        self.addCleanup(self.console.close)
        self.browser = Browser()
        self.addCleanup(self.browser.close)
        self.browser.open(self.console, "#/new")

    def test_from_a_registry_to_its_scores(self) -> None:
        self.join_the_registry()
        self.train()
        self.use_the_model()
        # The browser logs the refusal that leads to the question about public labels.
        self.assertEqual([one for one in self.browser.complaints() if "/api/drafts - " not in one], [])

    def test_names_need_no_encoder(self) -> None:
        browser = self.browser
        (self.files / "labelled.csv").write_text("mrn,text,label\n" + "".join(
            f"{i},Seen in week {i}. It is in the {('lung.,C34', 'colon.,C18')[i % 2]}\n" for i in range(40)))
        (self.files / "names.csv").write_text("value,name\nC34,lung\nC18,colon\n")
        browser.choose_file(self.files / "labelled.csv")
        browser.fill("hospital", "north")
        browser.click("Next")
        browser.click("for trying things out")
        browser.click("No model")
        browser.choose_file(self.files / "names.csv", "names-upload")
        browser.wait(lambda: browser.find("input[name=names]").get_attribute("value") or None, "the uploaded names")
        check_screen(browser, "wizard-names")
        browser.click("Next")
        for name, value in (("patients", "40"), ("epsilon", "8")):
            browser.fill(name, value)
        browser.see("Epsilon after each round")  # The table lists all labels, so nobody must confirm them.
        browser.click("Next")
        browser.see("Memory")
        browser.click("Start")
        browser.click("Use the model")
        browser.fill("note", "Seen today. A tumour of the colon.")
        browser.click("Classify")
        browser.see("C18")
        check_screen(browser, "note-evidence")
        self.assertEqual(browser.texts("mark"), ["A tumour of the colon."])
        browser.go("#/")
        self.assertRegex(browser.see("no encoder"), r"no encoder\s+labelled\.csv")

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

    def train(self) -> None:
        browser = self.browser
        browser.fill("hospital", "north")
        browser.click("Next")
        browser.click("for trying things out")
        browser.see("Several fields need an encoder")
        browser.click("toy encoder")
        browser.see("a head is trained on it")
        browser.click("Next")
        for name, value in (("patients", "40"), ("epsilon", "8")):
            browser.fill(name, value)
        browser.click("They identify nobody")
        browser.see("Epsilon after each round")
        browser.click("Next")
        written = browser.configuration()
        self.assertEqual(written["task"]["case"], "tumour_id")
        notes = written["hospital"][0]["notes"]
        self.assertEqual([notes[key] for key in ("within", "uncoded", "where")],
                         ["10", "unknown", ["type=biopsy", "type=scan"]])
        browser.see("Memory")
        browser.click("Start")
        browser.click("Use the model")

    def use_the_model(self) -> None:
        browser = self.browser
        browser.fill("note", "The biopsy of the lung.")
        browser.click("Classify")
        browser.see("<b>codes</b>")
        self.assertCountEqual(browser.texts(".shares .user-text"), ["lung", "colon", "(none)", "a", "b"])
        check_screen(browser, "note-fields")
        browser.click("A whole file")
        browser.fill("path", "notes/notes.csv")
        browser.click("Add")
        browser.click("Run the file")
        browser.see("Rows 1 to 50 of 80")
        self.assertLessEqual({"case", "site", "<b>codes</b>"}, set(browser.texts(".rows th")))
        browser.click("Use a model")
        browser.click("Evaluation")
        browser.click("Evaluate on the held-out notes")
        self.assertRegex(browser.see("Mean F1 of the fields"), r"scored on \d+ cases")
        browser.click("site")
        browser.see("Confusion matrix")
        check_screen(browser, "evaluation-fields")


if __name__ == "__main__":
    unittest.main()
