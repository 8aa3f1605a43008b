"""A withdrawal reaches every place that the program has put a note in, and says what it could not reach."""

import json
import os
import re
import shutil
import signal
import sqlite3
import subprocess
import time
import unittest
import zipfile
from contextlib import closing, suppress
from pathlib import Path

from console_access_test import ConsoleTest
from front_end import PATIENCE_S, FrontEndTest, Terminal
from program import MODEL
from released_test import ReleasedTest
from yearly_registry import write_export

PRIVATE = ("--epsilon=8", "--patients=300", "--accept-found")


class WithdrawalTest(FrontEndTest):
    def train(self, run: str, export: str, *flags: str, starting: tuple[str, ...] = ()) -> str:
        self.finish("init", f"--notes={export}.csv", f"--label-file={export}-registry.csv", "--label=site",
                    "--effort=quick", "--rounds=3", "-o", f"{run}.toml", *flags)
        return " ".join(self.finish("train", f"{run}.toml", *starting).split())

    def queue(self, run: str, export: str, *flags: str) -> None:
        self.finish("classify", f"{export}.csv", f"--run={run}", "--accuracy=0.999", *flags)

    def withdraw(self, *arguments: str | Path) -> str:
        return " ".join(self.succeed("withdraw", *arguments, "--yes").split())

    def files_with(self, text: str) -> list[str]:
        return [file.name for file in self.folder.rglob("*")
                if file.is_file() and file.suffix != ".csv" and text.encode() in file.read_bytes()]


class Places(WithdrawalTest):
    def test_runs_and_queues_are_found_from_another_folder_unless_they_have_moved(self) -> None:
        write_export(self.folder / "one", range(100))
        self.train("own", "one", "--internal")
        self.queue("own", "one", "--review=queue.sqlite")
        self.assertIn("queue.sqlite", self.files_with("Specimen 17 of"))
        work, self.folder = self.folder, self.folder / "desk"
        self.folder.mkdir()
        said = self.withdraw("P17")
        self.assertIn("one has no privacy account", said)
        self.assertIn("train them again: own.", said)
        self.assertRegex(self.succeed("budget", "--accounts"), r"without an account: 1 patient has withdrawn, at 20")
        (work / "runs").rename(work / "archive")
        self.assertIn("not found, so nothing was erased from them", self.withdraw("P18"))
        self.assertNotIn("not found", self.withdraw("P18", "--runs", work / "archive"))
        self.folder = work
        self.assertEqual(self.files_with("Specimen 17 of"), [])

    def test_cross_validation_leaves_the_patient_out(self) -> None:
        write_export(self.folder / "one", range(100))
        self.train("own", "one", "--internal")
        self.withdraw("P17")
        self.assertRegex(self.finish("classify", "one.csv", "--run=own", "--accuracy=0.9"), r"\b99 cases")
        self.assertIn("train them again: own.", self.withdraw("P18"))

    def test_a_later_evaluation_quotes_no_withdrawn_patient(self) -> None:
        write_export(self.folder / "one", range(100))
        self.train("first", "one", "--hospital=anna", *PRIVATE)
        registry = self.folder / "one-registry.csv"
        (self.folder / "wrong.csv").write_text(registry.read_text().replace("lung", "colon"))
        evaluate = ("eval", "classification", "--run=first", "--data=one.csv", "--label-file=wrong.csv", "--label=site",
                    "--errors=errors.jsonl")
        self.succeed(*evaluate)
        patient = json.loads((self.folder / "errors.jsonl").read_text().splitlines()[0])["patient"]
        self.withdraw(patient)
        self.assertIn("scored, but not quoted", self.succeed(*evaluate))
        self.assertEqual(self.files_with(f'"{patient}"'), [])

    def test_a_patient_is_known_only_by_an_id_of_their_hospital(self) -> None:
        write_export(self.folder / "north", range(100))
        write_export(self.folder / "south", range(100))
        for name in ("", "-registry"):
            text = (self.folder / f"north{name}.csv").read_text()
            (self.folder / f"masked{name}.csv").write_text(text.replace("\nP", "\nQ"))
        self.train("north", "north", "--hospital=north", *PRIVATE)
        self.train("south", "south", "--hospital=south", *PRIVATE, starting=("--allow-overlap",))
        self.train("masked", "masked", "--internal")
        for run in ("south", "masked"):
            self.queue(run, run)
        said = self.withdraw("P17", "--hospital=north")
        self.assertIn("The same ID is on record at south", said)
        self.assertTrue(self.files_with("Specimen 17 of north"))
        self.assertIn("train them again: masked.", self.withdraw("Q17", "--hospital=masked"))
        self.assertEqual(self.files_with("Specimen 17 of north"), [])
        self.assertTrue(self.files_with("Specimen 17 of south"))
        self.assertRegex(self.train("again", "masked", "--internal"), r"have withdrawn: 1\b")
        self.assertNotIn("withdrawn", self.finish("train", "south.toml", "--set=privacy.budget=20"))

    def test_a_queue_without_ids_is_named(self) -> None:
        write_export(self.folder / "one", range(100))
        self.train("first", "one", "--hospital=anna", *PRIVATE)
        self.queue("first", "one", "--patient=none")
        self.assertIn("have cases without patient IDs", self.withdraw("P17"))
        self.assertTrue(self.files_with("Specimen 17 of"))

    def test_what_cannot_be_erased_is_reported_and_the_rest_is_done(self) -> None:
        write_export(self.folder / "one", range(100))
        self.train("first", "one", "--hospital=anna", *PRIVATE)
        self.queue("first", "one")
        (self.folder / "damaged.sqlite").write_text("This is no queue. " * 100)
        self.assertIn("recorded, but not everything was erased",
                      self.refusal("withdraw", "P17", "--yes", "--review=damaged.sqlite"))
        self.assertEqual(self.files_with("Specimen 17 of"), [])
        self.assertIn("has withdrawn before", self.withdraw("P17"))
        rows = json.loads(self.succeed("ledger", "export", "first", "--format=json"))
        self.assertEqual([row["mechanism"] for row in rows].count("withdrawal"), 1)
        self.assertIn("anna: 1 patient has withdrawn", self.succeed("budget", "first"))

    def test_the_copies_that_python_keeps_lose_the_rows_of_the_patient(self) -> None:
        def write_copy(ward: str) -> str:
            rows = ({"Fall": f"P{n}", "site": ("lung", "colon")[n % 2], "text": f"Specimen {n} of {ward}."}
                    for n in range(100))
            (self.folder / "runs/.notes").mkdir(parents=True, exist_ok=True)
            (self.folder / f"runs/.notes/{ward}.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows))
            return f"--notes=runs/.notes/{ward}.jsonl"

        for ward in ("north", "south"):
            self.finish("init", write_copy(ward), "--patient=Fall", "--label=site", "--effort=quick", "--rounds=3",
                        f"--hospital={ward}", *PRIVATE, "-o", f"{ward}.toml")
            self.finish("train", f"{ward}.toml", "--allow-overlap")
        shutil.copy(self.folder / "runs/.notes/north.jsonl", self.folder / "runs/.notes/north.jsonl.tmp.1")
        self.assertIn("removed their rows from", self.withdraw("P17", "--hospital=north"))
        self.assertEqual([self.files_with(f"Specimen {one}") for one in ("17 of north", "17 of south")],
                         [[], ["south.jsonl"]])
        self.assertEqual(len((self.folder / "runs/.notes/north.jsonl").read_text().splitlines()), 99)
        self.assertNotIn("may have trained", self.finish("eval", "classification", "--run=north"))
        write_copy("north")
        self.finish("train", "north.toml", "--set=privacy.budget=20")
        self.assertEqual(self.files_with("Specimen 17 of north"), [])


class InTheConsole(WithdrawalTest, ConsoleTest):
    def upload(self, name: str, content: bytes) -> None:
        connection = self.connect()
        connection.request("POST", f"/api/notes?name={name}", content, self.bearer)
        self.assertEqual(json.load(connection.getresponse())["path"], f"notes/{name}")

    def finish_job(self, work: str, **request: object) -> None:
        job = self.ask("/api/jobs", {"work": work, "run": "first", **request})["job"]
        deadline = time.monotonic() + PATIENCE_S
        while (state := self.ask(f"/api/jobs/{job}"))["status"] == "running" and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertEqual(state["status"], "finished", state)

    def test_uploads_and_results_keep_nothing_of_the_patient(self) -> None:
        write_export(self.folder / "one", range(100))
        notes = (self.folder / "one.csv").read_bytes()
        self.open_console(password=False)
        self.upload("one.csv", notes)
        self.upload("one-registry.csv", (self.folder / "one-registry.csv").read_bytes())
        kept = "Fall;MRN;Befund\r\n1;P16;Größe 2 cm\r\n".encode("cp1252")
        self.upload("unread.csv", kept + b'2;P017;"Specimen 17 of one.\r\nSecond line"\r\n')
        line = b'{"patient_id": "P16", "text": "No tumour.", "weight": NaN}\n'
        self.upload("python.jsonl", line + line.replace(b"P16", b"P17"))
        self.upload("others.csv", b"patient_id,text\nP18,Carcinoma of the lung.\n")
        self.upload("letter.txt", b"Dear colleague, thank you.")
        (self.work / "notes/own.csv").write_bytes(notes)
        (self.work / "notes/own.csv").chmod(0o600)
        self.upload("own.csv", notes)
        desk, self.folder = self.folder, self.work
        self.train("first", "notes/one", "--hospital=anna", *PRIVATE)
        self.finish_job("table", notes={"path": "notes/one.csv"})
        self.finish_job("table", notes={"path": "notes/others.csv"})
        self.finish_job("table", notes={"path": "notes/one.csv", "patient": "none"})
        self.finish_job("evaluation")
        self.folder = desk
        said = self.withdraw("P17")
        self.assertIn("are your own or were uploaded to release 0.6.0", said)
        self.assertRegex(said, r"No patient IDs were found in these uploads.*: \S*notes/letter.txt\.")
        self.assertEqual([job["job"] for job in self.ask("/api/jobs")["jobs"]], ["table-2"])
        self.assertEqual([file.name for file in self.work.rglob("*.csv") if b"P17," in file.read_bytes()], ["own.csv"])
        self.assertEqual((self.work / "notes/unread.csv").read_bytes(), kept)
        self.assertEqual((self.work / "notes/python.jsonl").read_bytes(), line)
        self.assertEqual(len((self.work / "notes/one.csv").read_text().splitlines()), 100)
        self.finish_job("evaluation")
        self.check_that_a_running_job_leaves_nothing(notes)

    def check_that_a_running_job_leaves_nothing(self, notes: bytes) -> None:
        os.mkfifo(self.work / "slow.csv")
        job = self.ask("/api/jobs", {"work": "table", "run": "first", "notes": {"path": "slow.csv"}})["job"]
        folder = self.work / "results" / job
        with (self.work / "slow.csv").open("wb") as pipe:
            process = Path("/proc", (folder / "log.pid").read_text())
            self.withdraw("P19")
            pipe.write(notes)
        deadline = time.monotonic() + PATIENCE_S
        while process.exists() and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertFalse(folder.exists())

    def test_a_stopped_run_resumes_with_what_is_left_or_with_a_new_upload(self) -> None:
        def archive_without(patient: str) -> bytes:
            with zipfile.ZipFile(self.folder / "export.zip", "w") as archive:
                archive.writestr("south.csv", "".join(row for row in rows if not row.startswith(f"{patient},")))
            return (self.folder / "export.zip").read_bytes()

        for ward in ("north", "south"):
            self.write_notes(f"{ward}.csv")
        rows = (self.folder / "south.csv").read_text().splitlines(keepends=True)
        self.open_console(password=False)
        self.upload("north.csv", (self.folder / "north.csv").read_bytes())
        self.upload("south.zip", archive_without("nobody"))
        for ward, upload in (("north", "north.csv"), ("south", "south.zip")):
            self.write_config(f"{ward}.toml", {ward: f"work/notes/{upload}"})
            self.finish("train", f"{ward}.toml")
            (self.folder / f"runs/{ward}/adapter/adapter_model.safetensors").unlink()  # A kill can leave that.
            self.withdraw(f"{ward}-3", f"--hospital={ward}")
        self.assertIn("continues without 1 patient", self.finish("train", "--resume=north"))
        self.assertIn("upload the notes under this name again", self.refusal("train", "--resume=south"))
        self.upload("south.zip", archive_without("nobody"))
        self.assertIn("held patients who have withdrawn, and was deleted", self.refusal("train", "--resume=south"))
        self.upload("south.zip", archive_without("south-3"))
        self.assertIn("continues without 1 patient", self.finish("train", "--resume=south"))


class DuringOtherWork(WithdrawalTest):
    def test_the_epsilon_covers_a_run_that_ends_while_the_question_is_open(self) -> None:
        write_export(self.folder / "one", range(100))
        self.train("first", "one", "--hospital=anna", *PRIVATE)
        terminal = Terminal(self, "withdraw", "P17")
        while "for good" not in terminal.shown:
            self.assertTrue(terminal.read_more(), terminal.shown)
        self.train("second", "one", "--hospital=anna", "--budget=20", *PRIVATE)
        terminal.answer("yes\n")
        self.assertEqual(terminal.wait(), 0, terminal.shown)
        (stated,) = re.findall(r"with epsilon ([\d.]+)", " ".join(terminal.shown.split()))
        (account,) = json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"]
        self.assertAlmostEqual(float(stated), account["epsilon"], places=3)

    def test_a_run_that_is_scoring_its_result_quotes_no_withdrawn_patient(self) -> None:
        rows = (f"P{n},{'test' if n < 20 else 'train'},Specimen {n} of the {('lung', 'colon')[n % 2]}.,Benign.\n"
                for n in range(50))
        (self.folder / "pairs.csv").write_text("patient_id,split,input,answer\n" + "".join(rows))
        self.finish("init", "--notes=pairs.csv", "--model", MODEL, "--hospital=anna", "--epsilon=8", "--patients=50",
                    "--rounds=1", "--effort=quick", "--set=adapter.blocks=last:1", "--set=adapter.frozen_factor=[]",
                    "--set=task.max_answer_tokens=4", "--set=training.max_note_tokens=40", "-o", "run.toml")
        run = self.start("train", "run.toml", "--yes")
        while run.poll() is None and not (self.folder / "runs/run/adapter/privacy_statement.json").exists():
            time.sleep(0.005)
        run.send_signal(signal.SIGSTOP)
        withdrawal = self.start("withdraw", *(f"P{n}" for n in range(20)), "--yes")
        with suppress(subprocess.TimeoutExpired):  # The stopped run may hold the ledger's lock.
            withdrawal.wait(3)
        run.send_signal(signal.SIGCONT)
        for process in (run, withdrawal):
            errors = process.communicate()[1]
            self.assertEqual(process.returncode, 0, errors)
        self.assertEqual(self.files_with("Specimen "), [])


class Refusals(WithdrawalTest):
    def test_a_run_that_cannot_recognise_the_patient_does_not_begin(self) -> None:
        write_export(self.folder / "one", range(100))
        self.train("first", "one", "--hospital=anna", *PRIVATE)
        self.withdraw("P17")
        texts = [line.split(",")[2] for line in (self.folder / "one.csv").read_text().splitlines()[1:]]
        exports = {"prefix": ("patient_id", "CASE-{},Later:"), "renamed": ("patient_id", "Q{},"),
                   "unnamed": ("ward", "east,")}
        for name, (column, start) in exports.items():
            rows = (f"{start.format(n)}{text},{('lung', 'colon')[n % 2]}\n" for n, text in enumerate(texts))
            (self.folder / f"{name}.csv").write_text(f"{column},text,site\n" + "".join(rows))
            self.finish("init", f"--notes={name}.csv", "--label=site", "--effort=quick", "--rounds=3", "--internal",
                        "--patient=" + ("none" if name == "unnamed" else column), "-o", f"{name}.toml")
            self.assertIn("may hold patients who have withdrawn", self.refusal("train", f"{name}.toml"))
        self.finish("train", "unnamed.toml", "--allow-overlap")
        self.assertIn("cannot tell which of their patients have withdrawn",
                      self.refusal("classify", "one.csv", "--run=unnamed", "--accuracy=0.9"))
        other_home = {"HIPPOCRYPT_HOME": str(self.folder / "other")}
        self.assertIn("have withdrawn in another ledger home", self.refusal("train", "prefix.toml", **other_home))
        self.assertIn("an account in another ledger home",
                      self.refusal("train", "first.toml", "--internal", "--runs=elsewhere", **other_home))

    def test_a_release_of_embeddings_leaves_the_patient_out_or_is_refused(self) -> None:
        write_export(self.folder / "one", range(100))
        self.train("first", "one", "--hospital=anna", *PRIVATE)
        self.withdraw("P17")
        rows = "".join(f"P{n},train,Seen again after {n} days.\n" for n in range(15, 20))
        (self.folder / "later.csv").write_text("patient_id,split,text\n" + rows)
        embed = ("embed", "--model", MODEL, "--tokens=4", "--epsilon=8", "--notes=later.csv", "-o", "release")
        self.assertIn("may hold patients who have withdrawn", self.refusal(*embed, "--patient=none"))
        self.assertIn("4 sequences", self.succeed(*embed))

    def test_an_account_does_not_protect_single_notes_that_have_patient_ids(self) -> None:
        self.write_notes("notes.csv")
        privacy = 'unit = "note"\nnoise_multiplier = 2\nexpected_lot = 1\nsampling_rate = 0.02'
        self.write_config("run.toml", {"anna": "notes.csv"}, privacy)
        config = self.folder / "run.toml"
        config.write_text(config.read_text().replace("patients = 50\n", ""))
        for flags in ((), ('--set=hospital.anna.notes={path="notes.csv", patient="none"}',)):
            self.assertIn("has patient IDs in the field 'patient_id'", self.refusal("train", "run.toml", *flags))
        self.succeed("study", "create", "ward", "--aggregator=localhost:8443", "--hospital=anna", "--model", MODEL,
                     "--task=text", "--epsilon=8", "--patients=100", "--patient=none")
        self.assertIn("has patient IDs", self.finish("study", "accept", "ward.invitation", "--folder=anna", "--yes",
                                                     "--name=anna", "--notes=notes.csv", "--model", MODEL, code=2))


class ReleasedWithdrawal(WithdrawalTest):
    copy_sample = ReleasedTest.copy_sample

    def account(self) -> dict[str, object]:
        accounts = json.loads(self.succeed("budget", "--accounts", "--json"))["accounts"]
        (own,) = (one for one in accounts if one["hospital"] == "st-anna")
        return {"withdrawals": [one["time"] is None for one in own["withdrawals"]],
                "spent": {one["cohort"]: one["epsilon"] for one in own["cohorts"]}}

    def test_an_account_of_0_4_0_keeps_everything_through_a_migration_that_is_killed(self) -> None:
        self.copy_sample("10c0b9bb")
        home, saved = self.folder / "home", self.folder / "saved"
        shutil.copytree(home, saved)
        before = self.account()
        self.assertEqual((before["withdrawals"], list(before["spent"])), ([True], ["first", "2027"]))
        began = time.monotonic()
        self.withdraw("S-0001", "--hospital=st-anna")
        took = time.monotonic() - began
        for step in range(8):
            shutil.rmtree(home)
            shutil.copytree(saved, home)
            process = self.start("withdraw", "S-0001", "--hospital=st-anna", "--yes")
            time.sleep(took * (step + 1) / 8)
            process.kill()
            process.wait()
            self.assertIn(self.account(), (before, before | {"withdrawals": [True, False]}))
        self.withdraw("S-0001", "--hospital=st-anna")
        self.assertEqual(self.account(), before | {"withdrawals": [True, False]})
        self.assertIn("2 patients have withdrawn", self.succeed("budget", "first"))
        with closing(sqlite3.connect(home / "hospitals/st-anna/ledger.sqlite")) as ledger:
            self.assertEqual(ledger.execute("PRAGMA user_version").fetchone(), (8,))
        self.assertIn("has withdrawn before", self.withdraw("S-0109", "--hospital=st-anna"))
        self.assertEqual(self.account()["withdrawals"], [False, False])


if __name__ == "__main__":
    del ReleasedTest  # Its own file runs it.
    unittest.main()
