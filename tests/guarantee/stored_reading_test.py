#!/usr/bin/env python3
"""Runs of release 0.6.0 keep their reading and their accounts, and no run spends a budget on lost text."""

import json
import shutil
import socket
import unittest

from front_end import FrontEndTest
from program import MODEL

WESTERN = "patient_id,text\n" + "".join(f"p{i},Patient {i} hatte nach {i} Tagen Übelkeit.\n" for i in range(40))
CZECH = "text\n" + "".join(f"Pacient {i} má horečku už {i} dní po výkonu.\n" for i in range(40))
RUSSIAN = "patient_id,text\n" + "".join(
    f"Иванов-{i},On visit {i} the patient said жара and asked for a window to be opened.\n" for i in range(40))
TAGGED = "patient_id,prompt,completion\n" + "".join(
    f'p{i},Takes {i} mg aspirin.,"Takes {i} mg <span class=""drug"">aspirin</span>."\n' for i in range(40))
SINGLE_NOTES = 'unit = "note"\nnoise_multiplier = 4\nbudget = 20\nsampling_rate = 1\nexpected_lot = 40'
SPLIT_MOVED = "other patients may be held out"


def notes_with(option: str, file: str = "notes.csv") -> tuple[str, str]:
    return "--set", f'hospital.0.notes={{path = "{file}", {option}}}'


class StoredRunTest(FrontEndTest):
    is_verbose = True

    def setUp(self) -> None:
        super().setUp()
        self.notes = self.folder / "notes.csv"
        self.notes.touch()
        self.write_config("old.toml", {"st-anna": "notes.csv"}, "epsilon = 4\nbudget = 20\nsampling_rate = 1")

    def begin(self, export: bytes, as_read: str) -> None:
        """Leaves the run that release 0.6.0 made of `export`, in which it read the table `as_read`."""
        self.notes.write_text(as_read)
        self.finish("train", "old.toml")
        (self.folder / "runs/old/reading_rules_3").rename(self.folder / "runs/old/reading_rules_2")
        self.notes.write_bytes(export)

    def check_resumes(self) -> None:
        shutil.rmtree(self.folder / "runs/old/adapter")  # as if it was killed after its last step
        self.assertIn("continues after step 1", self.finish("train", "old.toml", "--resume", "old"))

    def check_no_second_account(self, option: str) -> None:
        shutil.copyfile(self.notes, self.folder / "copy.csv")
        (self.folder / "copy.toml").write_text((self.folder / "old.toml").read_text().replace("st-anna", "riverside"))
        self.assertIn("overlap those of 'st-anna'", self.refusal("train", "copy.toml", *notes_with(option, "copy.csv")))

    def test_windows_1252_needs_its_name_only_in_a_new_run(self) -> None:
        self.begin(WESTERN.encode("cp1252"), WESTERN)
        self.check_resumes()
        self.assertIn("windows-1252", self.refusal("train", "old.toml"))
        self.assertNotIn(SPLIT_MOVED, self.finish("train", "old.toml", *notes_with('encoding = "windows-1252"')))

    def test_replaced_characters_stay_and_a_withdrawal_under_them_counts(self) -> None:
        export = RUSSIAN.encode("cp1251")
        self.begin(export, export.decode(errors="replace"))
        self.check_resumes()
        self.check_no_second_account('encoding = "windows-1251"')
        self.succeed("withdraw", "\ufffd" * 6 + "-7", "--yes")
        self.assertIn("withdrawn", self.refusal("train", "old.toml", *notes_with('encoding = "windows-1251"')))

    def test_notes_without_patients_do_not_change_sides_unnoticed(self) -> None:
        self.write_config("old.toml", {"st-anna": "notes.csv"}, SINGLE_NOTES)
        config = self.folder / "old.toml"
        config.write_text(config.read_text().replace("patients = 50\n", ""))
        export = CZECH.encode("cp1250")
        self.begin(export, export.decode("cp1252"))
        self.assertNotIn(SPLIT_MOVED, self.finish("train", "old.toml", *notes_with('encoding = "windows-1252"')))
        self.assertIn(SPLIT_MOVED, self.finish("train", "old.toml", *notes_with('encoding = "windows-1250"')))
        self.check_no_second_account('encoding = "windows-1250"')

    def test_answers_stay_without_their_tags(self) -> None:
        self.begin(TAGGED.encode(), TAGGED.replace('<span class=""drug"">', "").replace("</span>", ""))
        self.check_resumes()
        self.check_no_second_account('markup = "convert"')


class LostTextTest(FrontEndTest):
    def write_table(self, rows: list[str]) -> None:
        kept = [f"p{i},Patient {i} left the ward after {i % 7} days. Why??" for i in range(30)]
        (self.folder / "notes.csv").write_text("\n".join(["patient_id,text", *kept, *rows, ""]))
        self.write_config("federation.toml", {"st-anna": "notes.csv"})

    def init(self) -> str:
        return self.finish("init", "--model", MODEL, "--notes", "notes.csv", "--internal", "--effort", "quick")

    def planned_notices(self) -> str:
        plan = json.loads(self.succeed("plan", "federation.toml", "--no-calibration", "--json"))
        return "\n".join(notice["text"] for notice in plan["notices"])

    def test_init_plan_and_train_show_what_reading_drops_and_changes(self) -> None:
        self.write_table([f",Nobody knows who had visit {i}." for i in range(10)]
                         + ["p30,<html><p>Chest clear.</p></html>", "p31,It was 38\ufffdC on the day of admission."]
                         + [f"p{i}," for i in range(40)])
        for output in (self.init(), self.planned_notices(), self.finish("train", "federation.toml")):
            for words in ("patient ID is empty: 10", "no text to learn from: 40", "(U+FFFD): 1", "from HTML: 1"):
                self.assertEqual(output.count(words), 1, output)
            self.assertNotIn("refused", output)

    def test_init_shows_a_loss_once_although_it_reads_pairs_twice(self) -> None:
        (self.folder / "notes.csv").write_text(TAGGED + ",Takes nothing.,None at all.\n")
        self.assertEqual(self.init().count("patient ID is empty: 1"), 1)

    def test_a_large_loss_is_refused_before_any_charge(self) -> None:
        for row, cause in (("q{0},????{0}??????", "have lost many characters"),
                           ("q{0},Visit {0}: \ufffd\ufffd\ufffd\ufffd", "have lost many characters"),
                           (",Nobody knows who had visit {0}.", "have no patient ID")):
            self.write_table([row.format(i) for i in range(11)])
            self.assertIn(f"11 of 41 notes {cause}", self.refusal("train", "federation.toml"))
        self.assertIn("11 of 41 notes", self.refusal("simulate", "federation.toml"))
        for output in (self.init(), self.planned_notices()):
            self.assertIn("will be refused: ", output)
        for name in ("runs", "notes.csv.account", "accounts/hospitals/st-anna"):
            self.assertFalse((self.folder / name).exists(), name)
        self.provision()
        with socket.create_server(("127.0.0.1", 0)) as aggregator:
            self.write_site(aggregator.getsockname()[1])
            self.assertIn("11 of 41 notes", self.refusal("join", "site.toml", "--first-use"))
            aggregator.setblocking(False)
            self.assertRaises(BlockingIOError, aggregator.accept)

    def test_notes_that_the_user_leaves_out_are_no_loss(self) -> None:
        rows = [f"p{i},letter,Patient {i} went home.\nq{i},scan,????{i}??????\n,scan,Page {i}.\n" for i in range(30)]
        (self.folder / "notes.csv").write_text("patient_id,kind,text\n" + "".join(rows))
        self.write_config("federation.toml", {"st-anna": "notes.csv"})
        self.finish("train", "federation.toml", *notes_with('where = ["kind=letter"]'))


if __name__ == "__main__":
    unittest.main()
