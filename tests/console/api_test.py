"""The console's HTTP API: mistakes, uploads, long jobs, large tables and what the password may do."""

import csv
import gzip
import io
import json
import os
import re
import shutil
import signal
import subprocess
import unittest
import zipfile
from pathlib import Path

import openpyxl  # type: ignore[import-untyped]
from console import PROGRAM, SOURCE, Console
from exports import write_labelled

COLUMNS = {"text": "Beurteilung", "patient": "Kürzel", "label": "Einstufung"}


class ApiTest(unittest.TestCase):
    console: Console

    @classmethod
    def setUpClass(cls) -> None:
        cls.console = Console(PROGRAM, "--address=127.0.0.2")
        cls.addClassCleanup(cls.console.close)
        write_labelled(cls.console.folder / "export.csv")
        cls.train("labels", "8")

    @classmethod
    def train(cls, name: str, epsilon: str) -> None:
        draft = cls.console.ask("/api/drafts", COLUMNS | {
            "name": name, "model": "data/model", "notes": ["export.csv"], "hospitals": ["ward"], "epsilon": epsilon,
            "patients": "100", "rounds": "1", "oracle": "plain-int8", "practice": True})
        cls.console.finished("/api/runs/" + cls.console.ask("/api/trainings", {"config": draft["file"]})["run"])

    def second_console(self, *flags: str) -> Console:
        console = Console(PROGRAM, *flags, folder=self.console.folder)
        self.addCleanup(console.close)
        return console

    def start_table(self, console: Console, file: str) -> str:
        request = {"work": "table", "run": "labels", "notes": COLUMNS | {"path": file}}
        return f"/api/jobs/{console.ask('/api/jobs', request)['job']}"

    def test_a_stopped_run_is_finished_once(self) -> None:
        self.train("stopped", "8")
        record = self.console.folder / "runs/stopped/run.json"
        record.write_text(json.dumps(json.loads(record.read_text()) | {"status": "interrupted"}))
        self.console.ask("/api/runs/stopped/finish", {})
        self.assertEqual(self.console.ask("/api/runs/stopped")["status"], "finished")
        self.assertIn(b"has already finished", self.console.send("POST", "/api/runs/stopped/finish", {})[1])
        self.console.send("DELETE", "/api/runs/stopped")

    def test_a_mistake_is_a_4xx_with_its_cause(self) -> None:
        for request, body, status, cause in (
                ("POST /api/notes/check", {"path": "export.csv"}, 400, "no field is known"),
                ("POST /api/notes/summary", {"path": "absent.csv"}, 404, "absent.csv"),
                ("POST /api/notes/preview", {"path": 7}, 400, "no notes are named"),
                ("POST /api/generate", {"model": "absent", "prompt": "a", "greedy": "yes"}, 400, "absent"),
                ("POST /api/runs/labels/answer", {"text": " "}, 400, "empty"),
                ("POST /api/runs/labels/answer", {"text": "a" * 20_001}, 413, "as a file"),
                ("POST /api/jobs", {"work": "table", "run": "labels", "notes": []}, 400, "no notes are named"),
                ("POST /api/jobs", {"work": "download", "model": "a b"}, 400, "OWNER/NAME"),
                ("POST /api/study/invitation", {"file": "a;b", "file_name": "a.csv"}, 400, "^a.csv"),
                ("POST /api/study/join", {}, 400, "site.toml"),
                ("GET /api/runs/labels/adapter/onnx", None, 404, "peft or gguf"),
                ("GET /api/runs/labels/statement/nobody", None, 404, "nobody"),
                ("DELETE /api/jobs/..", None, 404, "no result"), ("DELETE /api/notes/..", None, 404, "no upload")):
            with self.subTest(request=request, cause=cause):
                method, path = request.split()
                got, text = self.console.send(method, path, body)
                self.assertEqual(got, status, text)
                self.assertRegex(json.loads(text)["error"], cause)

    def test_unknown_columns_are_previewed_in_any_container(self) -> None:
        columns = [f"Größe der Spalte {letter}" for letter in "ABCDEFGHIJKLMNOP"]
        cells = [f"eins, zwei, {letter}" for letter in "abcdefghijklmnop"]
        table = f"{';'.join(columns)}\r\n{';'.join(cells)}\r\n"
        book, sheet = openpyxl.Workbook(), io.BytesIO()
        for row in (["Export, März"], columns, cells):
            book.active.append(row)
        book.save(sheet)
        packed = io.BytesIO()
        with zipfile.ZipFile(packed, "w") as archive:
            archive.writestr("export.csv", table)
        for name, content in {"a.csv": table.encode("utf-16"), "a.csv.gz": gzip.compress(table.encode()),
                              "a.zip": packed.getvalue(), "a.xlsx": sheet.getvalue(),
                              "titled.csv": f"Export, März\n{table}".encode("utf-8-sig"),
                              "a.jsonl": json.dumps(dict(zip(columns, cells, strict=True))).encode()}.items():
            with self.subTest(name):
                preview = self.console.ask("/api/notes/preview", self.console.ask(f"/api/notes?name={name}", content))
                self.assertEqual((preview["columns"], preview["rows"]), (columns, [cells]))

    def test_a_deleted_upload_frees_its_name_unless_it_was_a_configuration(self) -> None:
        for name, content, again in (("b.csv", b"a;b\n", "notes/b.csv"), ("b.toml", b"[run]\n", "notes/b-2.toml")):
            self.console.ask(f"/api/notes?name={name}", content)
            self.assertEqual(self.console.send("DELETE", f"/api/notes/{name}")[0], 200)
            self.assertFalse((self.console.folder / "notes" / name).exists())
            self.assertEqual(self.console.ask(f"/api/notes?name={name}", b"other")["path"], again)

    def test_a_model_in_the_folder_is_offered(self) -> None:
        shutil.copytree(SOURCE / "data/model", self.console.folder / "models/own")
        self.assertIn("models/own", self.console.ask("/api/models")["models"])

    def test_a_job_outlives_its_console_and_continues_after_a_stop(self) -> None:
        write_labelled(self.console.folder / "many.csv", 8000)
        first = self.second_console()
        job = self.start_table(first, "many.csv")
        first.until(job + "/rows", lambda page: page["total"] > 0)
        first.signal_background(signal.SIGSTOP)
        first.interrupt()
        process = int((self.console.folder / "results" / Path(job).name / "log.pid").read_text())
        for method, rest in (("DELETE", ""), ("POST", "/resume"), ("GET", "/table")):
            self.assertEqual(self.console.send(method, job + rest)[0], 409)
        self.console.ask(job + "/stop", {})
        os.kill(process, signal.SIGCONT)
        self.console.until(job, lambda state: state["status"] == "stopped")
        self.console.ask(job + "/resume", {})
        self.assertEqual(self.console.finished(job)["progress"]["total"], 8000)
        rows = csv.DictReader(self.console.send("GET", job + "/table")[1].decode("utf-8-sig").splitlines())
        self.assertEqual([row["note"] for row in rows], [str(i + 1) for i in range(8000)])
        self.assertEqual([self.console.send(method, job)[0] for method in ("DELETE", "GET")], [200, 404])

    def test_a_table_larger_than_the_console_is_filtered_and_downloaded(self) -> None:
        job = self.start_table(self.console, "export.csv")
        self.console.finished(job)
        table = self.console.folder / "results" / Path(job).name / "table.csv"
        with table.open("w", encoding="utf-8") as file:
            file.write("note,kind,confidence,text\n")
            file.writelines(f'{i},k{i % 4},0.{i % 10},"\'=a,\n{"x" * 1600}"\n' for i in range(100_000))
        page = self.console.ask(job + "/rows?is.kind=k1&confidence=0.9&offset=4999")
        self.assertEqual((page["total"], page["matches"], len(page["rows"])), (100_000, 5000, 1))
        self.assertEqual([cell[:5] for cell in page["rows"][0]], ["99989", "k1", "0.9", "=a, x"])
        self.assertEqual(self.console.send("GET", job + "/rows?offset=-1")[0], 400)
        self.assertEqual(len(self.console.send("GET", job + "/table")[1]), table.stat().st_size + 3)
        peak = re.findall(r"VmHWM:\s*(\d+) kB", Path(f"/proc/{self.console.process.pid}/status").read_text())
        self.assertLess(int(peak[0]) * 1024, 150e6)

    def test_a_studys_result_is_shown_and_packed_but_no_other_file(self) -> None:
        config = next(self.console.folder.rglob("labels.toml"))
        subprocess.run([PROGRAM, "simulate", config, "--set=run.name=scored", "--set=evaluation.epsilon=2000",
                        "--set=privacy.budget=inf"], cwd=self.console.folder, capture_output=True, check=True)
        adapter = self.console.folder / "runs/scored/adapter"
        (adapter / "patients.csv").write_text("K1")
        stored = json.loads((adapter / "evaluation.json").read_text())
        shown = self.console.ask("/api/runs/scored")["study_result"]
        self.assertEqual((shown["sentence"], shown["after"]), (stored["sentence"], stored["after"]["value"]))
        self.assertEqual(self.console.send("GET", "/api/runs/scored/result")[1], (adapter / "result.html").read_bytes())
        self.assertIn(b"2 of evaluation", self.console.send("GET", "/api/runs/scored/statement/ward")[1])
        files = {"evaluation.json", "result.html", "README.md"}
        with zipfile.ZipFile(io.BytesIO(self.console.send("GET", "/api/runs/scored/adapter/peft")[1])) as archive:
            self.assertEqual({Path(name).name for name in archive.namelist()} & {*files, "patients.csv"}, files)

    def test_a_statement_says_where_its_guarantee_is_void(self) -> None:
        self.train("exact", "inf")
        exact, practice = (self.console.send("GET", f"/api/runs/{run}/statement/ward")[1].decode()
                           for run in ("exact", "labels"))
        self.assertIn("There is no privacy guarantee", exact)
        self.assertNotIn("How patients are protected", exact)
        self.assertIn("other training on the same patients is not counted", practice)

    def test_the_password_gets_no_rows_no_keys_and_no_say_in_a_study(self) -> None:
        for name in ("password", "ward.key"):
            (self.console.folder / name).write_text("a long password\n")
        console, bearer = self.second_console("--password-file=password"), {"Authorization": "Bearer a long password"}
        for asked, headers in ((console, bearer), (self.console, {"X-Forwarded-For": "192.0.2.1"})):
            preview = json.loads(asked.send("POST", "/api/notes/preview", {"path": "export.csv"}, headers)[1])
            self.assertEqual((len(preview["columns"]), preview["rows"]), (4, None))
        for notes in ({"path": "ward.key"}, {"path": "../a.csv"}, {"path": "export.csv", "label_file": "../a.csv"}):
            for path, body in (("/api/notes/preview", notes), ("/api/notes/summary", notes),
                               ("/api/jobs", {"work": "evaluation", "run": "labels", "notes": notes})):
                self.assertIn(b"is not among the files", console.send("POST", path, body, bearer)[1])
        coded = {"text": "No fever.", "codes": "../terms.csv"}
        self.assertIn(b"is not among the files", console.send("POST", "/api/runs/labels/answer", coded, bearer)[1])
        self.assertIn(b"--control", console.send("POST", "/api/study/create", {}, bearer)[1])
        other_site = {"Origin": "https://other.example", "Sec-Fetch-Site": "same-site"}
        self.assertEqual(console.send("DELETE", "/api/runs/labels", None, bearer | other_site)[0], 403)


if __name__ == "__main__":
    unittest.main()
