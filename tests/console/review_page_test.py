"""Twenty cases are reviewed with the keyboard, in two tabs and across a killed console, and teach an own model."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from console import PROGRAM, Browser, Console, need_a_browser
from doubtful_registry import FIELDS, HOSTILE, read_table, write_registry, write_table
from screens import check_screen
from seeded import seeded_entropy


class ReviewTest(unittest.TestCase):
    def setUp(self) -> None:
        need_a_browser()
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.truth = write_registry(self.folder)
        self.keys: dict[str, str] = {}
        self.train("study", "coded.csv")
        self.browser = Browser()
        self.addCleanup(self.browser.close)
        self.start_console("#/use/study/file")

    def call(self, *arguments: str | Path) -> str:
        environment = os.environ | seeded_entropy(PROGRAM) | {"HIPPOCRYPT_HOME": str(self.folder / "home")}
        return subprocess.run([PROGRAM, *arguments], cwd=self.folder, env=environment, text=True, check=True,
                              capture_output=True).stdout

    def train(self, name: str, notes: str) -> str:
        found = self.call("init", "--effort=quick", "--internal", "--notes", notes, "--label-file=labels", *FIELDS,
                          "-o", f"{name}.toml")
        return found + self.call("train", f"{name}.toml")

    def start_console(self, page: str) -> None:
        self.console = Console(PROGRAM, folder=self.folder, environment=seeded_entropy(PROGRAM))
        self.addCleanup(self.console.close)
        self.browser.open(self.console, page)

    def press(self, keys: str) -> None:
        """Types, and waits until the page has changed."""
        before = self.browser.texts("main")
        self.browser.driver.switch_to.active_element.send_keys(keys)
        self.browser.wait(lambda: self.browser.texts("main") != before, f"change after {keys!r}")

    def patient(self) -> str:
        return str(self.browser.find("main h2").text.split()[1])

    def decide_case(self) -> str:
        """Gives each field its true value: by Enter, by its key, or for a check by typing."""
        patient = self.patient()
        while self.patient() == patient:
            value = self.truth[patient][self.browser.texts("[aria-current=step] h3")[0]]
            offered = self.browser.texts(".values .user-text")
            key = self.browser.texts(".values kbd")[offered.index(value)]
            self.assertEqual(self.keys.setdefault(value, key), key)
            if "random check" in self.browser.text():
                self.assertEqual(self.browser.texts(".review mark, .values [aria-pressed=true]"), [])
                self.browser.driver.switch_to.active_element.send_keys("/")
                self.press(f"{value[:3]}\n")
            else:
                self.press("\n" if self.browser.texts(".values [aria-pressed=true] .user-text") == [value] else key)
        return patient

    def test_from_a_file_to_an_own_model(self) -> None:
        self.classify()
        browser = self.browser
        skipped = self.patient()
        self.assertIn(HOSTILE, browser.text())
        self.assertEqual(browser.texts("main script"), [])
        check_screen(browser, "review")
        self.press("s")
        reviewed = [self.decide_case() for _ in range(10)]
        self.assertEqual((browser.complaints(), browser.driver.title), ([], "Review: study - Hippocrypt"))
        self.console.process.kill()
        self.console.process.communicate()
        self.press("0")
        browser.see("The console does not answer")
        self.start_console("#/review/study")
        browser.see("10 reviewed")
        reviewed += [self.decide_case() for _ in range(9)]
        reviewed.append(self.decide_in_two_tabs())
        self.assertNotIn(skipped, reviewed)
        table = browser.download("Download the labels", "*.csv")
        self.assertEqual({row["patient"]: row["p_stage"] for row in read_table(table)},
                         {patient: self.truth[patient]["p_stage"] for patient in reviewed})
        (self.folder / "labels/reviews.csv").write_bytes(table.read_bytes())
        self.assertRegex(self.train("own", "all.csv"), "(?s)cases with labels from a review: 20.*outcome: finished")
        self.check_correction(reviewed[0])
        self.check_evidence()
        status, _ = self.console.send("GET", "/api/reviews/study/table", headers={"X-Forwarded-For": "192.0.2.1"})
        self.assertEqual(status, 409)

    def classify(self) -> None:
        browser = self.browser
        browser.fill("path", "new.csv")
        browser.click("Add")
        browser.choose("accuracy", "0.95")
        browser.click("Run the file")
        browser.see("Rows 1 to 50 of 120")
        cells = dict(zip(browser.texts(".rows th"), browser.texts(".rows tbody tr:nth-child(2) td"), strict=True))
        self.assertEqual(cells["p_stage"], self.truth[cells["patient"]]["p_stage"])
        self.assertIn("%", cells["p_p_stage=late"])
        self.assertIn("<script>", cells["site_evidence"])
        browser.click("Review the open cases")

    def check_correction(self, patient: str) -> None:
        """A reviewed case is found in the worklist, gets a typed value in a sure field, and then an addendum."""
        browser, typed = self.browser, "=1+<b>liver</b>"
        browser.fill("reviewer", "@<i>Ada</i>\n")
        browser.click("Worklist")
        browser.choose("state", "reviewed")
        browser.see("Cases 1 to 20 of 20")
        check_screen(browser, "worklist")
        browser.fill("search", patient.upper())
        browser.see("Cases 1 to 1 of 1")
        browser.click(patient)
        browser.fill("value", typed)
        browser.click("Use as typed")
        browser.see(f"Accept {typed}")
        browser.click("Worklist")
        browser.see("@<i>Ada</i>")
        self.assertEqual(browser.texts("main b, main i"), [])
        last = read_table(browser.download("Download all decisions", "*-decisions.csv"))[-1]
        self.assertEqual((last["field"], last["value"], last["reviewer"]), ("site", f"'{typed}", "'@<i>Ada</i>"))
        notes = [note for note in read_table(self.folder / "new.csv") if note["patient_id"] == patient]
        write_table(self.folder / "signed.csv", [notes[0], notes[1] | {"text": notes[1]["text"] + " Signed."}])
        self.call("classify", "signed.csv", "--run=study", "--accuracy=0.95", "-o", "signed-rows.csv")
        self.assertEqual(read_table(self.folder / "signed-rows.csv")[0]["site"], f"'{typed}")
        browser.choose("state", "changed")
        browser.wait(lambda: browser.texts("td .badge") == ["new text"], "changed case")
        browser.click(patient)
        browser.see("confirm again")
        self.assertEqual(browser.texts(".text-change ins, .text-change del"), ["Signed."])
        check_screen(browser, "review-changed")
        self.press("\n")
        self.press("\n")
        browser.see("20 reviewed")

    def check_evidence(self) -> None:
        """No site is answered at this target, so the page highlights the sentence that states it."""
        self.call("classify", "new.csv", "--run=study", "--accuracy=0.99", "--sampling-rate=0")
        self.press("s")
        self.assertEqual(self.browser.texts(".notes mark"), [f"{HOSTILE} {self.truth[self.patient()]['site']}."])

    def decide_in_two_tabs(self) -> str:
        """The second tab gets another case. On the same one, it learns of the first tab's decision."""
        driver, patient = self.browser.driver, self.patient()
        first, address = driver.current_window_handle, driver.current_url
        driver.switch_to.new_window("tab")
        second = driver.current_window_handle
        self.browser.open(self.console, "#/review/study")
        self.assertNotEqual(self.patient(), patient)
        driver.get(address)
        self.browser.see(f"Patient {patient}")
        driver.switch_to.window(first)
        self.decide_case()
        driver.switch_to.window(second)
        self.press("x")
        self.browser.see("was decided elsewhere")
        driver.close()
        driver.switch_to.window(first)
        return patient


if __name__ == "__main__":
    unittest.main()
