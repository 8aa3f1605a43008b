"""The whole job in a browser: from an export to a table of labels, and from annotations to highlighted facts."""

import csv
import json
import subprocess
import tempfile
import threading
import unittest
import zipfile
from dataclasses import replace
from pathlib import Path

from console import PROGRAM, SOURCE, Browser, Console, need_a_browser
from exports import write_annotated, write_labelled
from mock_hub import NAME, MockHub
from pairs import INSTRUCTION, write_pairs
from screens import check_screen, printed_pages
from seeded import seeded_entropy


class TasksTest(unittest.TestCase):
    def setUp(self) -> None:
        need_a_browser()
        self.files = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.hub = MockHub({path.name: path.read_bytes() for path in (SOURCE / "data/model").iterdir()})
        self.addCleanup(self.hub.close)
        self.console = Console(PROGRAM, environment={"HF_ENDPOINT": self.hub.url, "no_proxy": "127.0.0.1",
                                                     "HF_HUB_CACHE": str(self.files / "hub"),
                                                     "HF_HUB_DOWNLOAD_TIMEOUT": "120"} | seeded_entropy(PROGRAM))
        self.addCleanup(self.console.close)
        self.browser = Browser()
        self.addCleanup(self.browser.close)
        self.browser.open(self.console)
        self.browser.click("Train on your notes")

    def screen(self, name: str, words: str) -> None:
        self.browser.see(words)
        check_screen(self.browser, name)

    def command(self, *arguments: str) -> str:
        return subprocess.run([PROGRAM, *arguments], cwd=self.console.folder, check=True, capture_output=True,
                              encoding="utf-8").stdout

    def answer_privacy(self, rounds: int, settings: dict[str, str], *, has_start: bool = False) -> None:
        self.browser.see("million")
        self.browser.click("Next")
        self.browser.click("More settings")
        for key, value in settings.items():
            self.browser.find("#settings option")
            self.browser.answer("Setting", key)
            if key == "privacy.clipping":
                self.browser.find("details select").send_keys(value + "\t")
            else:
                self.browser.answer(key, value)
        for name, value in (("rounds", str(rounds)), ("budget", "20"), ("patients", "100"), ("epsilon", "8")):
            self.browser.fill(name, value)
        if has_start:  # The start's labels are public already, so nobody is asked about them again.
            self.browser.see("What the model learns from these notes")
        else:
            self.browser.click("They identify nobody")
        # The browser logs the refusal that led to this question.
        self.assertEqual([one for one in self.browser.complaints() if "/api/drafts - " not in one], [])

    def start(self, name: str) -> None:
        self.browser.see("Memory")
        self.browser.fill("name", name)
        self.browser.click("Start")
        self.browser.see("Use the model", 300)

    def test_three_hospitals_can_choose_shared_noise(self) -> None:
        browser = self.browser
        for name in ("north", "south", "west"):
            export = self.files / f"{name}.csv"
            export.write_text("patient_id,text\n" + "".join(f"{name}{at},Day {at} in {name}.\n" for at in range(90)))
            browser.choose_file(export)
            browser.see(export.name)
        for at in range(3):
            browser.find(f"section:nth-child({at + 1}) [name=hospital]").send_keys(f"clinic-{at}")
        browser.click("Next")
        browser.click("toy model, for trying")
        browser.see("million")
        browser.click("Next")
        browser.fill("patients", "100")
        browser.fill("epsilon", "8")
        self.assertNotIn("(chosen)", browser.see("Shared noise is recommended"))
        browser.click("Alone, own noise and shared noise")
        browser.see("own noise (chosen)")
        browser.click("Shared noise:")
        browser.see("colludes")
        for fold in ("Alone, own noise and shared noise", "Epsilon after each round"):
            browser.click(fold)
        self.screen("wizard-shared-noise", "shared noise (chosen)")
        self.assertRegex(browser.find(".facts").text, r"If all other hospitals collude\s+1\d\.\d\d")
        browser.click("Next")
        self.assertEqual(browser.configuration()["privacy"]["noise"], "shared")
        self.assertEqual(browser.complaints(), [])

    def test_from_two_columns_to_answers_side_by_side(self) -> None:
        browser = self.browser
        write_pairs(self.files / "pairs.csv")
        browser.choose_file(self.files / "pairs.csv")
        browser.choose("text", "complaint")
        browser.see("needs a column with the answer")
        browser.choose("answer", "advice")
        browser.see("Instruction (optional)")
        browser.fill("hospital", "st-anna")
        browser.fill("instruction", INSTRUCTION)
        browser.click("Next")
        browser.click("toy model, for trying")
        browser.see("million")
        (self.files / "examples.csv").write_text("input,answer\nHe has asthma,salbutamol\n")
        browser.fill("examples", str(self.files / "examples.csv"))
        browser.click("Next")
        for name, value in (("rounds", "1"), ("patients", "10"), ("epsilon", "8")):
            browser.fill(name, value)
        browser.see("Epsilon after each round")
        browser.click("Next")
        self.screen("wizard-adapter", "Activated LoRA, which acts only on the answer: takes")
        browser.find("input[value=activated]").click()
        self.start("advice")
        browser.see("Before training")
        record = json.loads((self.console.folder / "runs/advice/adapter/adapter_record.json").read_text())
        self.assertEqual(record["task"]["instruction"], INSTRUCTION)
        self.assertEqual(record["task"]["example_answers"], ["salbutamol"])
        self.assertIn("alora_", (self.console.folder / "runs/advice/adapter/adapter_config.json").read_text())
        browser.click("Use the model")
        browser.fill("note", "She has a rash")
        browser.click("Write the answer")
        browser.see(self.command("generate", "--run=advice", "--prompt=She has a rash").strip())
        (self.console.folder / "one.csv").write_text("patient_id,complaint\n1,She has a rash\n")
        new_words = json.loads(self.command("generate", "one.csv", "--run=advice", "--json"))["new_words"]
        marked = browser.texts(".beside section:last-child mark.k1")  # The base model's answer comes first.
        self.assertEqual(set(map(str.lower, marked)), set(map(str.lower, new_words)))
        self.screen("written-answer", "The highlighted words are not in the note" if new_words else "Write the answer")
        browser.go("#/use/advice/evaluation")
        browser.click("Evaluate on the held-out notes")
        self.screen("result-answers", "the commonest answer")
        self.assertEqual(browser.texts("td.compared")[:2], ["She has a cough", "codeine 30 mg"])
        self.assertEqual(browser.complaints(), [])

    def test_from_a_spreadsheet_to_a_table_of_labels(self) -> None:
        self.choose_columns()
        self.download_a_model()
        self.answer_privacy(3, {})
        self.screen("wizard-privacy", "Epsilon after each round")
        self.browser.click("Next")
        self.screen("wizard-cost", "Memory")
        self.start("befunde")
        self.screen("run-finished", "Held-out loss before and after")
        self.assertRegex(self.browser.find(".answers").text, r"(?s)% → .*macro F1.*ε \d\.\d\d of 20.*Download PEFT")
        self.assertLess(self.browser.driver.execute_script(
            "return document.querySelector('.answers').getBoundingClientRect().bottom + scrollY"), 800)
        self.download_the_adapter()
        self.classify_a_note_and_a_file()
        self.find_confused_labels()
        self.train_further_compare_and_delete()
        self.delete_the_upload()
        self.print_the_documents()
        self.assertEqual(self.browser.complaints(), [])

    def choose_columns(self) -> None:
        browser = self.browser
        browser.choose_file(write_labelled(self.files / "Befunde März.csv"))
        self.screen("notes-unknown", "Choose the column with the text")
        self.assertEqual(browser.texts(".rows th"), ["Kürzel", "Station", "Beurteilung", "Einstufung"])
        self.assertIn("<b>Süd</b>", browser.texts(".rows td"))
        browser.choose("text", "Beurteilung")
        browser.see("Choose the column with the patient ID")
        browser.choose("patient", "Station")
        browser.see("120 notes of 2 patients")
        browser.choose("patient", "Kürzel")
        browser.see("120 notes of 60 patients")
        browser.choose("label", "Einstufung")
        browser.fill("hospital", "st-anna")
        browser.see("Labels: 2")
        browser.driver.refresh()
        self.screen("notes-chosen", "Labels: 2")
        self.assertEqual(browser.find("[name=task]:checked").get_attribute("value"), "classification")
        browser.click("Next")

    def download_a_model(self) -> None:
        rest = threading.Event()
        self.hub.alter = lambda request, reply: (replace(reply, cut_after=len(reply.body) // 2, holds=rest)
                                                 if request.path.endswith(".safetensors") else reply)
        self.browser.fill("download", NAME)
        self.browser.click("Download")
        self.browser.wait(lambda: 40 < float(self.browser.find("progress").get_attribute("value")) <= 50, "half")
        check_screen(self.browser, "wizard-model")
        rest.set()
        self.browser.wait(lambda: self.browser.texts("label:has([name=model]:checked)") == [NAME], "downloaded model")

    def download_the_adapter(self) -> None:
        weights = (self.console.folder / "runs/befunde/adapter/adapter_model.safetensors").read_bytes()
        for form, file, begins in (("peft", "adapter_model.safetensors", weights), ("gguf", "adapter.gguf", b"GGUF")):
            with zipfile.ZipFile(self.browser.download(f"Download {form.upper()}", f"befunde-{form}.zip")) as archive:
                self.assertTrue(archive.read(f"befunde-{form}/{file}").startswith(begins))
                statement = json.loads(archive.read(f"befunde-{form}/privacy_statement.json"))
                self.assertEqual(statement["status"], "private")

    def classify_a_note_and_a_file(self) -> None:
        browser = self.browser
        browser.click("Use the model")
        browser.fill("note", "Chest pain and fever; day 0.")
        browser.click("Classify")
        browser.wait(lambda: len(browser.texts(".beside .shares")) == 2, "both answers")
        base, tuned = (float(browser.find(f".beside > :{side}-child [aria-label=auffällig]").get_attribute("value"))
                       for side in ("first", "last"))
        self.assertNotEqual(base, tuned)
        check_screen(browser, "use-labels")
        browser.click("A whole file")
        browser.click("Earlier uploads")
        browser.find("[aria-label='Use Befunde März.csv']").click()
        browser.choose("text", "Beurteilung")
        browser.find("input[value=Station]:not([name])").click()
        self.screen("use-file", "Run the file")
        browser.click("Run the file")
        table = browser.download("Download the whole table", "befunde-table.csv").read_text(encoding="utf-8-sig")
        self.assertEqual(table, self.command("classify", "notes/Befunde März.csv", "--run=befunde", "--keep=Station",
                                             "--text=Beurteilung", f"--model={SOURCE}/data/model"))
        rows = list(csv.DictReader(table.splitlines()))
        self.assertAlmostEqual(float(rows[0]["p_auffällig"]), tuned, places=4)
        self.assertEqual(rows[1]["Station"], "'=1+1")
        browser.see("Rows 1 to 50 of 120")
        browser.click("Next")
        self.screen("result-table", "Rows 51 to 100 of 120")
        browser.fill("search", "<B>SÜD")
        browser.see("Rows 1 to 40 of 40")
        self.assertEqual(browser.texts("main b"), [])

    def find_confused_labels(self) -> None:
        browser = self.browser
        browser.go("#/use/befunde/evaluation")
        browser.fill("path", "notes/Befunde März.csv")
        browser.click("Add")
        browser.choose("text", "Beurteilung")
        browser.see("120 notes")
        browser.choose("label", "Einstufung")
        self.screen("use-evaluation", "Labels: 2")
        browser.click("Evaluate on this file")
        browser.see("Confusion matrix")
        cell = browser.find(".confusion button")
        browser.see("Rows 1 to")
        cell.click()
        self.screen("result-labels", f"Rows 1 to {min(int(cell.text), 10)} of {cell.text}")

    def train_further_compare_and_delete(self) -> None:
        browser = self.browser
        browser.go("#/runs/befunde")
        browser.click("Train further")
        browser.choose_file(self.files / "Befunde März.csv")
        for name, column, words in (("text", "Beurteilung", "120 notes"), ("patient", "Kürzel", "60 patients"),
                                    ("label", "Einstufung", "Labels: 2")):
            browser.choose(name, column)
            browser.see(words)
        browser.click("st-anna (epsilon")
        browser.click("Next")
        self.answer_privacy(2, {}, has_start=True)
        browser.click("Next")
        self.start("further")
        self.assertTrue((self.console.folder / "runs/further/start").is_dir())
        browser.go("#/")
        for run in ("befunde", "further"):
            browser.find(f"[aria-label='Compare {run}']").click()
        self.screen("runs", "macro F1")
        browser.click("Compare the ticked runs")
        self.screen("compare", "run.rounds 3 2")
        accounts = self.console.ask("/api/accounts")
        browser.go("#/runs/further")
        browser.see("Held-out loss before and after")
        browser.click("Delete the run")
        self.screen("delete", "stays charged")
        browser.click("Yes, delete")
        self.assertNotIn("further", browser.see("Compare the ticked runs"))
        self.assertEqual(self.console.ask("/api/accounts"), accounts)

    def delete_the_upload(self) -> None:
        self.browser.go("#/new")
        for words in ("Earlier uploads", "Delete", "Yes, delete"):
            self.browser.click(words)
        self.browser.wait(lambda: "Earlier uploads" not in self.browser.text(), "empty list")
        self.assertEqual(list((self.console.folder / "notes").iterdir()), [])

    def print_the_documents(self) -> None:
        browser = self.browser
        browser.go("#/budget/befunde")
        self.screen("budget", "Signature")
        self.assertEqual(printed_pages(browser, "budget"), 2)
        address = self.console.link.partition("?")[0] + "api/runs/befunde"
        browser.driver.get(address + "/statement/st-anna")
        self.screen("statement", "Signature")
        self.assertEqual(printed_pages(browser, "statement"), 2)
        self.assertNotRegex(browser.text().partition("Signature")[0], "delta|sigma|RDP|ledger|_")
        browser.driver.get(address + "/report")
        self.screen("report", "Did it help?")

    def test_from_an_annotated_archive_to_highlighted_facts(self) -> None:
        browser = self.browser
        browser.choose_file(write_annotated(self.files / "annotated.zip"))
        browser.fill("hospital", "st-anna")
        self.screen("notes-annotated", "Kinds of fact")
        self.assertIn("palpitations", browser.texts("mark"))
        browser.click("Next")
        browser.click("toy encoder")
        self.screen("wizard-encoder", "a head is trained on it")
        self.answer_privacy(20, {"head.layer": "3", "privacy.clipping": "flat"})
        browser.click("Next")
        self.start("facts")
        self.screen("run-facts", "The model at work")
        self.assertTrue(browser.find(".report mark").is_displayed())
        self.assertNotIn("→", browser.find(".answers").text)
        status, report = self.console.send("GET", "/api/runs/facts/report", None, {"X-Forwarded-For": "192.0.2.1"})
        self.assertEqual((status, b"The model at work" in report), (200, False))
        self.assertNotIn("GGUF", browser.see("Download PEFT"))
        self.screen("run-head", "Held-out loss before and after")
        browser.click("Use the model")
        note = "🙂 <b>80</b> y/o F\nPMH: asthma\nDx: pneumonia\nDrugs: aspirin 75 mg once daily"
        browser.driver.execute_script("arguments[0].value = arguments[1]", browser.find("[name=note]"), note)
        browser.click("Find the facts")
        browser.wait(lambda: browser.texts(".marked") == [note], "the answer")
        answer = self.console.ask("/api/runs/facts/answer", {"text": note})
        facts = [dict(zip(answer["columns"], row, strict=True)) for row in answer["rows"]]
        places = sorted({place for fact in facts for place in range(fact["begin"], fact["end"])})
        self.assertTrue(places)
        self.assertEqual("".join(browser.texts("mark")), "".join(note[place] for place in places))
        self.assertNotIn("Text and chat", browser.text())
        (self.files / "terms.csv").write_text("term,code\n" + "".join(f'"{one["value"]}",X42\n' for one in facts))
        browser.click("Assertions and codes")
        browser.choose_file(self.files / "terms.csv", "terminology")
        browser.wait(lambda: browser.find("[name=codes]").get_attribute("value"), "the upload")
        browser.click("Find the facts")
        browser.wait(lambda: any(cell.startswith("X42 (") for cell in browser.texts("td")), "the code")
        check_screen(browser, "use-facts")

        browser.click("Evaluation")
        browser.click("Evaluate on the held-out notes")
        browser.see("Strict F1")
        self.screen("result-facts", "Rows 1 to")
        scores = json.loads(self.command("eval", "extraction", "--run=facts", "--no-base", "--json"))
        scores = scores["models"][0]["all"]
        self.assertEqual(self.console.ask("/api/jobs/evaluation")["result"]["models"][1]["all"], scores)
        right = round(scores["strict"]["recall"] * scores["facts"])
        errors = self.console.ask("/api/jobs/evaluation")["result"]["errors"]
        self.assertEqual(sum(errors.values()) - errors.get("spurious", 0), scores["facts"] - right)
        self.assertEqual(sum(errors.values()) - errors.get("missed", 0), scores["found"] - right)
        for error, count in errors.items():
            browser.click(f"{error}: {count}")
            browser.see(f" of {count} (" if len(errors) > 1 else f" of {count}")
        self.assertEqual(browser.complaints(), [])


if __name__ == "__main__":
    unittest.main()
