"""What the console's password allows, and what the console refuses to start."""

import http.client
import json
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from urllib.parse import urlencode, urlsplit

from front_end import PATIENCE_S, FrontEndTest
from program import MODEL, PROGRAM

PASSWORD = "a long password"
CONFINED = "is not among the files that this console may use"


class ConsoleTest(FrontEndTest):
    """The console works in `work`; the rest of the test's folder is outside."""

    def open_console(self, *flags: str, password: bool = True) -> None:
        self.work = self.folder / "work"
        self.work.mkdir(exist_ok=True)
        (self.work / "password").write_text(PASSWORD + "\n")
        secret = ("--password-file", "password") if password else ()
        process = subprocess.Popen([PROGRAM, "console", "--port=0", *secret, *flags], cwd=self.work, text=True,
                                   env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, umask=0)
        self.enterContext(process)
        self.addCleanup(process.kill)
        assert process.stdout is not None
        self.link = urlsplit(process.stdout.readline().split()[1])
        self.bearer = {"Authorization": "Bearer " + (self.link.query.removeprefix("token=") or PASSWORD)}

    def connect(self) -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection(self.link.netloc, timeout=PATIENCE_S)
        self.addCleanup(connection.close)
        return connection

    def send(self, path: str, body: str | None, headers: dict[str, str]) -> tuple[int, str]:
        connection = self.connect()
        connection.request("GET" if body is None else "POST", path, body, headers)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()

    def ask(self, path: str, body: object = None, status: int = 200) -> dict[str, Any]:
        got, text = self.send(path, body if body is None or isinstance(body, str) else json.dumps(body), self.bearer)
        self.assertEqual(got, status, text)
        found: dict[str, Any] = json.loads(text)
        return found

    def train(self, config: str, **more: bool) -> None:
        run = self.ask("/api/trainings", {"config": config, **more})["run"]
        deadline = time.monotonic() + PATIENCE_S
        while (state := self.ask(f"/api/runs/{run}"))["status"] in {"starting", "running"}:
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.1)
        self.assertEqual(state["status"], "finished", state)

    def upload_config(self, old: str = "", new: str = "") -> str:
        """Uploads a configuration of the uploaded notes, with one change."""
        self.write_notes("ward.csv")
        self.ask("/api/notes?name=ward.csv", (self.folder / "ward.csv").read_text())
        self.write_config("study.toml", {"ward": "ward.csv"})
        text = (self.folder / "study.toml").read_text()
        self.assertIn(old, text)
        return str(self.ask("/api/notes?name=study.toml", text.replace(old, new))["path"])


class PasswordTest(ConsoleTest):
    def test_one_limit_serves_form_and_bearer_on_all_connections(self) -> None:
        self.open_console()

        def mistype(number: int) -> int:
            if number % 2:
                return self.send("/api/runs", None, {"Authorization": "Bearer mistyped"})[0]
            return self.send("/", urlencode({"password": "mistyped"}), {})[0]

        began = time.monotonic()
        with ThreadPoolExecutor(12) as pool:
            statuses = list(pool.map(mistype, range(12)))
        self.assertLessEqual(statuses.count(401), time.monotonic() - began, "each wrong password takes a second")
        self.assertEqual(set(statuses), {401, 429})
        self.ask("/api/runs")

    def test_the_right_password_waits_for_the_pause_too(self) -> None:
        self.open_console()
        began = time.monotonic()
        self.connect().request("GET", "/api/runs", None, {"Authorization": "Bearer mistyped"})
        time.sleep(0.6)
        self.ask("/api/runs")
        self.assertGreaterEqual(time.monotonic() - began, 1)


class PathsTest(ConsoleTest):
    def changes_that_lead_outside(self) -> list[tuple[str, str]]:
        self.write_notes("outside.csv")
        (self.work / "link.csv").symlink_to(self.folder / "outside.csv")
        (self.work / "up").symlink_to(self.folder)
        (self.work / "dangling").symlink_to(self.folder / "not-yet")
        (self.work / "texts/P1").mkdir(parents=True)
        (self.work / "texts/P1/a.txt").symlink_to(self.folder / "outside.csv")
        notes = [f"{self.folder}/outside.csv", f"{self.folder}/absent.csv", "../../outside.csv", "../link.csv",
                 "../up/outside.csv", "../absent/../link.csv", "../texts", f"{self.work}-2/x.csv", "../password", ".."]
        return [*(('"ward.csv"', f'"{path}"') for path in notes),
                ('"ward.csv"', '{path = "../../outside.csv", text = "text"}'),
                ("[secagg]", '[[group]]\nname = "g"\ncount = 2\nnotes = ["ward.csv", "../../outside.csv"]\n[secagg]'),
                (str(MODEL), str(self.folder)),
                ("[training]", '[training]\ncache = "../../cache"'),
                ("[training]", '[training]\ncache = "../dangling/cache"'),
                ("[secagg]", f'[server]\nhint_cache = "{self.folder}/hints"\n[secagg]')]

    def test_an_uploaded_configuration_names_nothing_outside(self) -> None:
        self.open_console()
        for old, new in self.changes_that_lead_outside():
            config = self.upload_config(old, new)
            for path in ("/api/trainings", "/api/plan"):
                with self.subTest(change=new, request=path):
                    self.assertIn(CONFINED, self.ask(path, {"config": config}, 400)["error"])
        for old, new, key in (("[privacy]", '[privacy]\nledger_home = "fresh"', "ledger_home"),
                              ('name = "study"', 'name = "../../run"', "run.name")):
            self.assertIn(key, self.ask("/api/trainings", {"config": self.upload_config(old, new)}, 400)["error"])
        self.assertFalse((self.work / "runs").exists())
        self.train(self.upload_config())

    def test_every_path_setting_is_one_that_the_console_knows(self) -> None:
        """Whoever adds a path to a federation's file must add it to cli/console/allowed_paths.cpp, too."""
        tables = (MODEL.parents[1] / "federation/common/settings").glob("*_settings.cpp")
        rows = [line.split('"')[1] for table in tables if table.name != "site_settings.cpp"
                for line in table.read_text().splitlines()
                if any(kind in line for kind in (", path(", ", Path{", ", Paths{", ", Notes{"))]
        self.assertEqual(set(rows), {"path", "notes", "start", "cache", "hint_cache", "ledger_home", "terminology",
                                     "assertion", "site", "public_pairs"})

    def test_no_other_request_names_anything_outside(self) -> None:
        self.open_console()
        self.write_notes("outside.csv")
        self.write_notes("work/own.csv")
        self.write_config("outside.toml", {"ward": "work/own.csv"})
        outside = str(self.folder / "outside.csv")
        draft = {"model": "data/model", "notes": ["own.csv"], "hospitals": ["anna"], "epsilon": "8", "patients": "50"}
        for path, body in (("/api/notes/check", {"path": outside}), ("/api/models/check", {"model": ".."}),
                           ("/api/generate", {"model": "data/model", "adapter": "../x", "prompt": "a"}),
                           ("/api/sent-bytes", {"model": "../x", "prompt": "a"}),
                           ("/api/plan", {"config": "../outside.toml"}),
                           ("/api/drafts", draft | {"notes": [outside]}),
                           ("/api/drafts", draft | {"label_file": outside}),
                           ("/api/drafts", draft | {"test_file": outside}),
                           ("/api/drafts", draft | {"names": ["own.csv", outside]}),
                           ("/api/drafts", draft | {"public_pairs": outside}),
                           ("/api/notes/summary", {"path": "own.csv", "validation_file": outside}),
                           ("/api/notes/check", {"path": "own.csv", "label_file": outside}),
                           ("/api/drafts", draft | {"settings": ["training.cache=../cache"]})):
            with self.subTest(request=path, body=body):
                self.assertIn(CONFINED, self.ask(path, body, 400)["error"])
        for setting in (f"[group].notes={outside}", "privacy.ledger_home=..", "model.path=..",
                        f"adapter.public_pairs={outside}"):
            self.assertIn("cannot be given", self.ask("/api/drafts", draft | {"settings": [setting]}, 400)["error"])
        address = {"inventor": "large", "inventor_url": "http://127.0.0.1:9/v1"}
        self.assertIn("cannot be contacted", self.ask("/api/drafts", draft | address, 400)["error"])
        self.assertIn("line break", self.ask("/api/drafts", draft | {"patients": "50\nclip = 2"}, 400)["error"])
        self.assertEqual(list(self.work.glob("*.toml")), [])
        self.ask("/api/drafts", draft)

    def test_an_allowed_folder_may_be_read_but_not_written(self) -> None:
        exports = self.folder / "exports"
        exports.mkdir()
        self.write_notes("exports/ward.csv")
        self.open_console("--allow", str(exports))
        self.assertEqual(self.ask("/api/notes/check", {"path": "../exports/ward.csv"})["notes"], 40)
        config = self.upload_config("[training]", f'[training]\ncache = "{exports}"')
        self.assertIn(CONFINED, self.ask("/api/trainings", {"config": config}, 400)["error"])

    def test_the_link_may_name_any_path_but_an_upload_may_not(self) -> None:
        self.open_console(password=False)
        self.write_notes("outside.csv")
        self.ask("/api/notes/check", {"path": "../outside.csv"})
        config = self.upload_config('"ward.csv"', '"../../outside.csv"')
        self.assertIn(CONFINED, self.ask("/api/trainings", {"config": config}, 400)["error"])


class UploadTest(ConsoleTest):
    def test_an_upload_is_private_while_it_arrives(self) -> None:
        self.open_console()
        connection = self.connect()
        connection.request("POST", "/api/notes?name=a.csv", b"first", self.bearer | {"Content-Length": "9"})
        deadline = time.monotonic() + PATIENCE_S
        while not (parts := list(self.work.glob("notes/*"))):
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.02)
        self.assertEqual([path.stat().st_mode & 0o77 for path in (self.work / "notes", *parts)], [0, 0])
        connection.send(b"half")
        self.assertEqual(connection.getresponse().status, 200)

    def test_an_upload_replaces_neither_a_file_nor_a_mark(self) -> None:
        self.open_console()
        paths = [self.ask("/api/notes?name=a.csv", text)["path"] for text in ("one", "two", "one")]
        self.assertEqual(paths, ["notes/a.csv", "notes/a-2.csv", "notes/a.csv"])
        self.ask("/api/notes?name=a.csv.account", "x", 400)
        self.assertEqual(sorted(path.name for path in (self.work / "notes").iterdir()), ["a-2.csv", "a.csv"])


class AccountsTest(ConsoleTest):
    def test_a_second_account_needs_allow_overlap_and_a_mark_forbids_a_ledger_of_the_run(self) -> None:
        self.open_console()
        self.train(self.upload_config())
        practice = self.upload_config("[privacy]", '[privacy]\nledger = "run"')
        self.assertIn('ledger = "run"', self.ask("/api/trainings", {"config": practice}, 400)["error"])

        self.ask("/api/notes?name=february.csv", (self.folder / "ward.csv").read_text())
        second = self.upload_config('name = "ward"\nnotes = "ward.csv"', 'name = "other"\nnotes = "february.csv"')
        self.assertIn("'ward'", self.ask("/api/trainings", {"config": second}, 400)["error"])
        spending = self.ask("/api/spending", {"config": second})
        self.assertIn("'ward'", spending["overlap"])
        self.assertEqual(spending["hospitals"][0]["others"], ["ward"])
        self.train(second, allow_overlap=True)
        spent = {one["hospital"]: one["epsilon"] for one in self.ask("/api/accounts")["accounts"]}
        self.assertAlmostEqual(spent["other"], spending["hospitals"][0]["after"], places=3)


if __name__ == "__main__":
    unittest.main()
