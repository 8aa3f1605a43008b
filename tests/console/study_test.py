"""A study of three consoles in a browser: a coordinator and two hospitals, through three runs."""

import json
import math
import signal
import socket
import tempfile
import unittest
from pathlib import Path

from console import PROGRAM, Browser, Console, need_a_browser
from exports import FINDINGS, write_labelled
from screens import check_screen
from selenium.webdriver.common.keys import Keys

HOSPITALS = ["st-anna", "riverside"]


def rounded_up(epsilon: float) -> str:
    return f"{math.ceil(100 * epsilon - 1e-9) / 100:.2f}"


class StudyTest(unittest.TestCase):
    def setUp(self) -> None:
        need_a_browser()
        self.files = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.consoles = {name: Console(PROGRAM) for name in ("centre", *HOSPITALS)}
        for console in self.consoles.values():
            self.addCleanup(console.close)
        self.browser = Browser()
        self.addCleanup(self.browser.close)
        self.checked: set[str] = set()

    def at(self, party: str, page: str = "#/study") -> Browser:
        self.browser.open(self.consoles[party], page)
        return self.browser

    def rows(self, table: str) -> list[list[str]]:
        """Returns the cells of the table that this selector finds."""
        self.browser.find(f"{table} td")
        script = ("return [...document.querySelectorAll(arguments[0])]"
                  ".map((row) => [...row.cells].map((cell) => cell.textContent))")
        return list(self.browser.driver.execute_script(script, f"{table} tbody tr"))

    def beside(self, box: str) -> str:
        """Waits for an error beside the box with this name."""
        return str(self.browser.find(f"[name={box}] ~ .error").text)

    def focus(self) -> str:
        active = self.browser.driver.switch_to.active_element
        return str(active.get_attribute("name") or active.text)

    def last_run(self, party: str) -> str:
        roles = self.consoles[party].ask("/api/study")
        return str((roles["hospital"] or roles["coordinator"])["run"])

    def screen(self, name: str, words: str) -> None:
        self.browser.see(words)
        if name not in self.checked:
            check_screen(self.browser, "study-" + name)
        self.checked.add(name)

    def test_three_runs_without_a_command_line(self) -> None:
        invitation = self.create()
        answers = {name: self.approve(name, *self.accept(name, *invitation)) for name in HOSPITALS}
        self.browser.click("Start the run heart")
        self.browser.see("st-anna not connected since")
        self.join("st-anna", answers["st-anna"])
        self.kill_stop_and_resume("st-anna")
        self.join("riverside", answers["riverside"])
        self.read_the_result("heart")
        first, past = self.last_run("st-anna"), self.read_the_history("st-anna")
        self.serve_again()
        stopped = self.stop_before_the_first_round("st-anna", past[-1][1])
        self.change_the_settings()
        self.read_the_result("second")
        self.compare_the_epsilons("st-anna", first, stopped, past)
        self.name_the_slow()
        self.ask_what_if()
        self.renew_and_revoke("riverside")

    def create(self) -> tuple[Path, str]:
        browser = self.at("centre")
        self.screen("empty", "Coordinate a study")
        browser.click("Set up a new study")
        # A socket that does not listen keeps the port from other tests while the aggregator is not running.
        reserved = self.enterContext(socket.socket())
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("127.0.0.1", 0))
        address = f"localhost:{reserved.getsockname()[1]}"
        browser.choose("task", "classification")
        for name, value in {"study": "heart", "hospitals": ", ".join(HOSPITALS), "aggregator": address, "rounds": "2",
                            "values": ", ".join(FINDINGS), "epsilon": "8", "budget": "4", "patients": "100"}.items():
            browser.fill(name, value)
        browser.click("for trying things out")
        self.screen("create", "million")
        browser.click("Create the study")
        self.assertIn("Limit for all runs", browser.find(".fields .error").text)
        self.assertFalse((self.consoles["centre"].folder / "aggregator").exists())
        browser.fill("epsilon", "4")
        browser.fill("budget", "6")
        browser.click("Create the study")
        self.screen("advice", "secure aggregation needs three hospitals")
        self.assertEqual([item.partition(":")[0] for item in browser.texts(".advice li")],
                         ["Training alone, with noise", "Training with own noise (chosen)"])
        self.assertNotIn("--", browser.find(".advice").text)
        site = self.consoles["centre"].folder / "aggregator/aggregator.toml"
        site.write_text(site.read_text().replace("[listen]", '[listen]\naddress = "127.0.0.1"'))
        return browser.download("Download heart.invitation", "heart.invitation"), browser.find(".fingerprint").text

    def accept(self, name: str, invitation: Path, fingerprint: str) -> tuple[Path, str]:
        browser = self.at(name)
        browser.choose_file(invitation, "invitation")
        browser.choose("own-name", name)
        browser.choose_file(write_labelled(self.files / "export.csv"))
        for key, column, words in (("text", "Beurteilung", "120 notes"), ("patient", "Kürzel", "60 patients"),
                                   ("label", "Einstufung", "Labels: 2")):
            browser.choose(key, column)
            browser.see(words)
        browser.click("for trying things out")
        if name == HOSPITALS[0]:
            self.review_with_too_little_budget(fingerprint)
        browser.click("Review the terms")
        self.screen("terms", fingerprint)
        self.assertIn("You spend", browser.texts(".terms dt"))
        self.assertFalse((self.consoles[name].folder / "site.toml").exists())
        self.assertIn("Accept the invitation", browser.texts("button:disabled"))
        browser.click("has told me this fingerprint")
        browser.click("Accept the invitation")
        self.screen("request", "Send the coordinator your request")
        return browser.download(f"Download {name}.request", f"{name}.request"), browser.find(".fingerprint").text

    def review_with_too_little_budget(self, fingerprint: str) -> None:
        browser = self.browser
        browser.fill("own-budget", "0,01")
        browser.click("Review the terms")
        self.screen("failed-check", "You cannot accept while a check fails")
        self.assertRegex(browser.find(".checks .error").text, "^Failed: privacy budget: .*no round.*Your own budget")
        self.assertNotIn("Accept the invitation", browser.texts("button"))
        browser.fill("own-budget", "3")
        browser.click("Review the terms")
        self.assertRegex(browser.see(fingerprint), "Warning: privacy budget: .*covers only 1 of 2 rounds")
        self.assertIn("Accept the invitation", browser.texts("button"))
        browser.find("[name=own-budget]").send_keys(Keys.BACKSPACE)

    def approve(self, name: str, request: Path, fingerprint: str) -> Path:
        browser = self.at("centre")
        browser.choose_file(request, "request")
        self.screen("approve", fingerprint)
        self.assertFalse((self.consoles["centre"].folder / f"{name}.answer").exists())
        browser.click("has told me this fingerprint")
        browser.click(f"Approve hospital {name}")
        return browser.download(f"Download {name}.answer", f"{name}.answer")

    def join(self, name: str, answer: Path) -> None:
        browser = self.at(name)
        browser.choose_file(answer, "answer")
        browser.click("never trained on")
        browser.click("Join the run heart")
        self.consoles[name].until("/api/study", lambda roles: roles["hospital"]["has_begun"])

    def kill_stop_and_resume(self, name: str) -> None:
        browser = self.at("centre")
        browser.click("heart-")
        self.screen("aggregator", "Not connected: riverside.")
        self.consoles[name].signal_background(signal.SIGKILL)
        self.assertNotIn("Time left", browser.see(f"{name} not connected"))
        self.consoles[name].until("/api/study", lambda roles: roles["hospital"]["process"]["status"] != "running")
        self.consoles[name].ask("/api/study/join", {"first_use": True})
        browser.see(f"{name} connected")
        self.at(name).click("Stop taking part")
        browser.see("Join the run heart")
        self.at("centre").click("Stop the aggregator")
        browser.click("Resume the run heart")
        browser.see("Stop the aggregator")
        self.consoles[name].ask("/api/study/join", {"first_use": True})

    def read_the_result(self, name: str) -> None:
        for party, console in self.consoles.items():
            role = "hospital" if party in HOSPITALS else "coordinator"
            console.until("/api/study", lambda roles: any(
                roles[key] and roles[key]["has_begun"] and roles[key]["process"]["status"] != "running"
                for key in ("hospital", "coordinator")))
            self.at(party)
            self.screen(f"result-{role}", "Download PEFT")
        self.browser.see("macro F1")
        adapters = [path.read_bytes() for console in self.consoles.values()
                    for path in console.folder.rglob(f"{name}-*/adapter/adapter_model.safetensors")]
        self.assertEqual((len(adapters), len(set(adapters))), (3, 1))

    def read_the_history(self, name: str) -> list[list[str]]:
        self.at(name, "#/budget").click(f"Every round of {name}")
        return self.rows(".history")

    def serve_again(self) -> None:
        browser = self.at("centre")
        browser.click("Serve its adapter again")
        browser.see("finished The aggregator serves")
        centre = self.consoles["centre"]
        centre.until("/api/study/status", lambda status: status["settings_fingerprint"])
        self.assertEqual(centre.ask("/api/study/status")["status"], "finished")
        browser.click("Stop the aggregator")
        browser.see("The run has finished.")

    def stop_before_the_first_round(self, name: str, spent: str) -> str:
        centre, hospital = self.consoles["centre"], self.consoles[name]
        browser = self.at(name)
        browser.click("Check this machine")
        self.assertRegex(browser.find(".checks .error").text, "^Failed: port of localhost")
        centre.ask("/api/study/update", {"run": "halted", "from_adapter": "none"})
        centre.ask("/api/study/aggregate", {})
        centre.until("/api/study/status", lambda status: status["settings_fingerprint"])
        hospital.ask("/api/study/accept", {"fingerprint": hospital.ask("/api/study/accept", {})["fingerprint"]})
        browser.click("Join the run halted")
        browser.see("connected The hospital takes part")
        hospital.until("/api/study", lambda roles: roles["hospital"]["has_begun"])
        browser.click("Stop taking part")
        browser.see("Join the run halted")
        centre.ask("/api/study/aggregate/stop", {})
        centre.until("/api/study", lambda roles: roles["coordinator"]["process"]["status"] == "stopped")
        self.assertIn(f"has spent {spent} of 6", browser.see("paid for 0, of which 0 counted"))
        self.at("centre", "#/budget").see("has trained nothing")
        self.assertEqual(browser.texts(".picture, .run-budget"), [])
        return self.last_run(name)

    def change_the_settings(self) -> None:
        browser = self.at("centre")
        browser.click("Change the settings")
        for name, value in {"next-run": "second", "next-epsilon": "8", "next-budget": "12"}.items():
            browser.fill(name, value)
        browser.click("Save the settings")
        self.screen("update", "Start the run second")
        browser.see("Start from the adapter of heart")
        browser.click("Start the run second")
        browser.see("not connected since")
        for name in HOSPITALS:
            self.at(name).see("offers other settings")
            status, text = self.consoles[name].send("POST", "/api/study/accept", {"fingerprint": "of other settings"})
            self.assertEqual((status, b"review them again" in text), (400, True))
            browser.click("Review the aggregator's settings")
            self.screen("changes", "privacy.epsilon 4 8 yes")
            self.assertIn("Start", browser.texts(".terms dt"))
            browser.click("Accept these settings")
            if name == "st-anna":
                browser.click("Leave the unfinished run")
            browser.click("Join the run second")
            browser.see("Run second-" if name == HOSPITALS[-1] else "Stop taking part")

    def compare_the_epsilons(self, name: str, first: str, stopped: str, past: list[list[str]]) -> None:
        """`past` is the history as the page showed it after the first run."""
        browser, last = self.browser, self.last_run(name)
        cohort = self.consoles[name].ask("/api/accounts")["accounts"][0]["cohorts"][0]
        then, today = past[-1][1], rounded_up(cohort["epsilon"])
        self.assertTrue(2 < float(then) <= 4 and 6 < float(today) <= 12, (then, today))
        left = f"{name} has spent {today} of 12, and has {12 - float(today):.2f} left."
        self.at(name)
        self.screen("standing", left)
        browser.see(f"{name} paid for 2, of which 2 counted")
        browser.see(f"has spent ε {today} of 12")
        self.at(name, f"#/runs/{first}").see(f"has spent ε {then} of 6")
        listed = {run["run"]: run["worst_account"] for run in self.consoles[name].ask("/api/runs")["runs"]}
        self.assertEqual([listed[run]["epsilon_text"] for run in (first, last)], [then, today])

        history = self.read_the_history(name)
        self.assertEqual(history[:len(past)], past)
        self.assertEqual(browser.texts(".history strong"), [f"Run {first}", f"Run {last}"])
        self.assertEqual(history[-1][1:3], [today, "12"])
        self.assertEqual([row[0] for row in history[-2:]], ["Round 2", "Evaluation"])
        self.assertIn("changed the limit from 6 to 12", history[len(past)][0])
        self.assertEqual([[row[1], *row[3:5]] for row in self.rows("table[aria-label=Accounts]")],
                         [[first, then, "6"], [last, today, "12"]])
        self.screen("budget", left)
        browser.find("[name=run]").send_keys("")
        for run, own in ((last, f"{today} of 12"), (stopped, "charged nothing"), (first, f"{then} of 6")):
            browser.see(f"Privacy statement of the run {run}")
            self.assertEqual(self.rows("table[aria-label=Budgets]")[0][1:3], [own, f"{today} of 12"])
            self.assertEqual("has used its" in browser.text(), run != stopped)
            self.assertEqual(self.focus(), "run")
            browser.driver.switch_to.active_element.send_keys(Keys.ARROW_DOWN)

    def name_the_slow(self) -> None:
        """Gives the page its figures directly, because a real deadline would depend on the machine's load."""
        attendance = [{"name": name, "rounds_paid": 4, "rounds_counted": 4 - late, "late_rounds": late,
                       "round_seconds": seconds}
                      for name, late, seconds in (("a", 0, 20), ("b", 0, 25), ("late", 3, 22), ("slow", 0, 80))]
        text = self.browser.driver.execute_async_script(
            "const [attendance, done] = arguments;"
            "import('/standing.js').then(({ standingView }) => done(standingView([], { attendance }).textContent))",
            attendance)
        self.assertIn("late paid for 4, of which 1 counted.", text)
        self.assertRegex(text, r"slow\?late, slowlate missed the deadline of 3 rounds.*80 s at slow, and usually 22 s")

    def ask_what_if(self) -> None:
        browser = self.browser
        browser.click("What if the run continued?")
        browser.click("How many more rounds?")
        self.assertIn("Give a number", self.beside("target-epsilon"))
        browser.fill("target-epsilon", "11,5" + Keys.ENTER)
        browser.see(" more rounds\n")
        browser.fill("sigma-for-rounds", "2.5" + Keys.ENTER)
        self.assertIn("whole number", self.beside("sigma-for-rounds"))
        browser.go("#/budget/UNKNOWN")
        self.assertNotIn("Privacy statement", browser.see("there is no run 'UNKNOWN'"))

    def renew_and_revoke(self, name: str) -> None:
        centre, hospital = self.consoles["centre"], self.consoles[name]
        job = hospital.ask("/api/jobs", {"work": "evaluation", "run": hospital.ask("/api/study")["hospital"]["run"]})
        self.assertEqual(hospital.finished(f"/api/jobs/{job['job']}")["result"]["scored"], "heldout")
        before = (hospital.folder / f"{name}.crt").read_bytes()
        request = hospital.ask("/api/study/renew", {})
        request["file"] = json.dumps(hospital.ask(f"/api/study/files/{name}.request"))
        centre.ask("/api/study/approve", request)
        hospital.ask("/api/study/answer", {"file": json.dumps(centre.ask(f"/api/study/files/{name}.answer"))})
        self.assertNotEqual((hospital.folder / f"{name}.crt").read_bytes(), before)
        self.assertEqual(hospital.send("GET", f"/api/study/files/{name}.key")[0], 404)
        browser = self.at("centre")
        browser.click("Shut a hospital out")
        browser.choose("revoked", name)
        browser.click("Revoke")
        browser.click("Cancel")
        browser.wait(lambda: self.focus() == "Revoke", "focus on the button")
        browser.click("Revoke")
        browser.click("Yes, revoke")
        browser.see(f"The certificate of {name} is revoked")
        self.assertEqual({row[0]: row[1] for row in self.rows("table.hospitals")}[name], "revoked")


if __name__ == "__main__":
    unittest.main()
