#!/usr/bin/env python3
"""`init` finds out whose notes they are, and drops nothing that it was told."""

import json
import tomllib
import unittest

from front_end import FrontEndTest, Terminal
from program import MODEL

INIT = ("init", "--model", MODEL, "--epsilon", "8", "--patients", "50", "--backend", "plain-int8")
ROLE = ("init", "--role", "hospital", "--name", "st-anna", "--aggregator", "localhost:8443")


class InitTest(FrontEndTest):
    is_verbose = True

    def setUp(self) -> None:
        super().setUp()
        self.write_notes("jan.csv", ward="anna")
        self.write_notes("feb.csv", ward="anna")
        self.write_notes("other.csv")

    def written(self, file: str = "study.toml") -> dict:
        return tomllib.loads((self.folder / file).read_text())

    def names(self) -> list[str]:
        return [hospital["name"] for hospital in self.written()["hospital"]]

    def train_on_january(self) -> None:
        self.write_config("first.toml", {"st-anna": "jan.csv"})
        self.finish("train", "first.toml")

    def write_lines(self, rows: list[dict], rare: dict) -> tuple[str, ...]:
        """Gives each row to 10 patients, and `rare` to one patient 6 times. Returns the flags for the file."""
        lines = [{"patient_id": f"p{min(i, 10 * len(rows))}", "note_id": i, **row}
                 for i, row in enumerate(rows * 10 + [rare] * 6)]
        (self.folder / "lines.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))
        (self.folder / "study.toml").unlink(missing_ok=True)
        return "--notes", "lines.jsonl", "--hospital", "st-anna"

    def test_found_labels_need_a_confirmation_and_one_patient_changes_nothing(self) -> None:
        rows = [{"text": "Gout.", "labels": ["ill"]}, {"text": "No pain.", "labels": ["Well"]}]
        rare = {"text": "Tremor.", "labels": ["Kuru", "ILL", "Well"]}
        flags = self.write_lines(rows, rare)
        self.assertRegex(self.refusal(*INIT, *flags), r'labels = \["ill","Well"\], .*--labels.*--accept-found')
        for answer, code in (("\n", 2), ("yes\n", 0)):
            self.assertFalse((self.folder / "study.toml").exists())
            terminal = Terminal(self, *INIT, *flags)
            terminal.answer(answer)
            self.assertEqual(terminal.wait(), code, terminal.shown)
        self.assertEqual(self.written()["task"], {"type": "classification", "labels": ["ill", "Well"], "case": "note"})
        self.finish(*INIT, *self.write_lines(rows, rare), "--labels", "ill,Kuru")
        self.assertEqual(self.written()["task"], {"type": "classification", "labels": ["ill", "Kuru"], "case": "note"})
        self.assertIn("too few remain", self.refusal(*INIT, *self.write_lines(rows[:1], rare), "--accept-found"))

    def test_notes_with_a_rare_label_are_left_out_of_training(self) -> None:
        rows = [{"text": "Gout.", "label": "ill"}, {"text": "No pain.", "label": "well"}]
        flags = self.write_lines(rows, {"text": "Tremor.", "label": "Kuru"})
        said = self.finish(*INIT, *flags, "--accept-found", "--rounds", "1", "--set", "run.steps_per_round=1")
        self.assertIn("fewer than 5 patients have 'Kuru'", said)
        self.assertIn("6 of 26 notes are left out", self.finish("train", "study.toml"))
        for file in (self.folder / "runs/study/adapter").iterdir():
            self.assertNotIn(b"Kuru", file.read_bytes())

    def test_found_kinds_and_a_found_template_are_each_confirmed_or_named(self) -> None:
        *rows, rare = [{"prompt": f"Ward 7\n{word}", "completion": json.dumps({kind: [word]})}
                       for kind, word in (("drug", "aspirin"), ("drug", "insulin"), ("kuru", "tremor"))]
        flags = self.write_lines(rows, rare)
        self.assertIn('kinds = ["drug"] and template = "Ward 7', self.refusal(*INIT, *flags))
        self.assertIn("give template =", self.refusal(*INIT, *flags, "--kinds", "drug"))
        self.finish(*INIT, *flags, "--kinds", "drug", "--set", "task.template=Note: {text}")

    def test_the_flag_names_each_hospital(self) -> None:
        errors = self.finish(*INIT, "--notes", "jan.csv", "other.csv", "--hospital", "st-anna", "Köln Süd")
        self.assertEqual(self.names(), ["st-anna", "Köln-Süd"])
        self.assertEqual(self.written()["hospital"][1]["title"], "Köln Süd")
        self.assertIn("the privacy account of Köln Süd is called 'Köln-Süd'", errors)
        self.assertNotIn("warning", errors)

    def test_names_that_do_not_fit_the_notes_leave_no_file(self) -> None:
        for names, cause in ((("a",), "once for each source"), (("a", "a"), "would have the account 'a'"),
                             (("a", ""), "needs a name"), (("a", "???"), "needs a name"),
                             (("a", "病院" * 11), "more than 64 bytes")):
            self.assertIn(cause, self.refusal(*INIT, "--notes", "jan.csv", "other.csv", "--hospital", *names))
            self.assertFalse((self.folder / "study.toml").exists())

    def test_an_account_is_never_named_after_a_file(self) -> None:
        self.assertIn("give --hospital NAME", self.refusal(*INIT, "--notes", "jan.csv"))
        self.finish(*INIT, "--notes", "jan.csv", "--practice")
        self.assertEqual(self.names(), ["jan"])

    def test_a_terminal_is_asked_and_offered_the_accounts(self) -> None:
        self.train_on_january()
        terminal = Terminal(self, *INIT, "--notes", "feb.csv")
        terminal.answer("\n")
        terminal.answer("st-anna\n")
        self.assertEqual(terminal.wait(), 0, terminal.shown)
        self.assertRegex(terminal.shown, r"(?s)st-anna \(epsilon [1-8]\.\d+ spent\).*Which hospital.*needs a name")
        self.assertEqual(self.names(), ["st-anna"])
        self.assertNotIn("is new", terminal.shown)

    def test_marked_notes_suggest_their_account(self) -> None:
        self.train_on_january()
        self.finish(*INIT, "--notes", "jan.csv")
        self.assertEqual(self.names(), ["st-anna"])
        terminal = Terminal(self, *INIT, "--notes", "jan.csv", "-o", "asked.toml")
        terminal.answer("\n")
        self.assertEqual(terminal.wait(), 0, terminal.shown)
        self.assertEqual(self.written("asked.toml")["hospital"][0]["name"], "st-anna")

    def test_the_end_of_input_leaves_no_file(self) -> None:
        terminal = Terminal(self, *INIT, "--notes", "jan.csv")
        terminal.answer("\x04")
        self.assertEqual(terminal.wait(), 2)
        self.assertIn("give --hospital", terminal.shown)
        self.assertFalse((self.folder / "study.toml").exists())

    def test_practice_is_not_asked(self) -> None:
        self.assertEqual(Terminal(self, *INIT, "--notes", "jan.csv", "--practice").wait(), 0)

    def test_a_new_account_is_named_beside_the_others(self) -> None:
        self.train_on_january()
        self.assertIn("riverside: this account is new; the other accounts are st-anna",
                      self.finish(*INIT, "--notes", "other.csv", "--hospital", "riverside"))
        self.assertRegex(self.finish(*INIT, "--notes", "feb.csv", "--hospital", "feb", "-o", "feb.toml"),
                         "warning: a run will be refused: .*st-anna")

    def test_a_hospitals_file_keeps_the_columns(self) -> None:
        (self.folder / "cases.csv").write_text("patient_id,MRN,Brief\n7001,A17,First stay.\n7002,A17,Second stay.\n")
        self.assertEqual(self.finish(*ROLE, "--notes", "cases.csv", "--patient", "MRN", "--text", "Brief"), "")
        self.assertEqual(self.written("site.toml")["hospital"]["notes"],
                         {"path": "cases.csv", "patient": "MRN", "text": "Brief"})

    def test_a_role_refuses_a_flag_that_it_would_ignore(self) -> None:
        for flag in ("--epsilon=1", "--practice", "--set=a.b=1"):
            self.assertIn(flag.partition("=")[0] + " has no effect", self.refusal(*ROLE, flag))
        self.assertIn("one source of notes", self.refusal(*ROLE, "--notes", "jan.csv", "feb.csv"))
        self.assertIn("--patient has no effect", self.refusal("init", "--role=server", "--name=s", "--patient=a"))
        self.assertEqual(list(self.folder.glob("s*.toml")), [])


if __name__ == "__main__":
    unittest.main()
