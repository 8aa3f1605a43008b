"""A study of three consoles in a browser: a coordinator and two hospitals, through two runs."""

import json
import signal
import socket
import tempfile
import unittest
from pathlib import Path

from console import PROGRAM, Browser, Console, need_a_browser
from exports import FINDINGS, write_labelled
from screens import check_screen

HOSPITALS = ["st-anna", "riverside"]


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

    def at(self, party: str) -> Browser:
        self.browser.open(self.consoles[party], "#/study")
        return self.browser

    def screen(self, name: str, words: str) -> None:
        self.browser.see(words)
        if name not in self.checked:
            check_screen(self.browser, "study-" + name)
        self.checked.add(name)

    def test_two_runs_without_a_command_line(self) -> None:
        invitation = self.create()
        answers = {name: self.approve(name, *self.accept(name, *invitation)) for name in HOSPITALS}
        self.browser.click("Start the run heart")
        self.browser.see("Stop the aggregator")
        self.join("st-anna", answers["st-anna"])
        self.kill_stop_and_resume("st-anna")
        self.join("riverside", answers["riverside"])
        self.read_the_result("heart")
        self.change_the_settings()
        self.read_the_result("second")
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
                            "values": ", ".join(FINDINGS), "epsilon": "3", "patients": "100"}.items():
            browser.fill(name, value)
        browser.click("for trying things out")
        self.screen("create", "million")
        browser.click("Create the study")
        browser.see("secure aggregation needs three hospitals")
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
        browser.click("Review the terms")
        self.screen("terms", fingerprint)
        self.assertIn("You spend", browser.texts(".terms dt"))
        self.assertFalse((self.consoles[name].folder / "site.toml").exists())
        self.assertIn("Accept the invitation", browser.texts("button:disabled"))
        browser.click("has told me this fingerprint")
        browser.click("Accept the invitation")
        self.screen("request", "Send the coordinator your request")
        return browser.download(f"Download {name}.request", f"{name}.request"), browser.find(".fingerprint").text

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
        self.consoles[name].until("/api/study", lambda roles: roles["hospital"]["process"]["last_line"])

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

    def change_the_settings(self) -> None:
        browser = self.at("centre")
        browser.click("Change the settings")
        for name, value in {"next-run": "second", "next-epsilon": "2", "next-budget": "9"}.items():
            browser.fill(name, value)
        browser.click("Save the settings")
        browser.click("Start from the adapter")
        self.screen("update", "Start the run second")
        browser.click("Start the run second")
        browser.see("awaited")
        for name in HOSPITALS:
            self.at(name).see("offers other settings")
            status, text = self.consoles[name].send("POST", "/api/study/accept", {"fingerprint": "of other settings"})
            self.assertEqual((status, b"review them again" in text), (400, True))
            browser.click("Review the aggregator's settings")
            self.screen("changes", "privacy.epsilon 3 2 yes")
            browser.click("Accept these settings")
            browser.click("Join the run second")
            browser.see("Run second-" if name == HOSPITALS[-1] else "Stop taking part")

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
        browser.click("Yes, revoke")
        browser.see(f"The certificate of {name} is revoked")


if __name__ == "__main__":
    unittest.main()
