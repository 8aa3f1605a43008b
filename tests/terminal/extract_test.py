"""The table of `extract` joins back to its input, and survives every interruption."""

import csv
import io
import json
import os
import resource
import signal
import subprocess
import time
import unittest
from typing import Any

from program import MODEL, PROGRAM, SOURCE, ProgramTest

FLAGS = ("--model", str(SOURCE / "data/extraction/model"), "--backend", "plain-int8", "--threads", "1")
NOTE = "We diagnosed empyema."
TEXTS = [f"  \r\n Examination: Müdigkeit 😀.\r\n\r\n{NOTE}\r\nHe takes aspirin 75 mg\r\ndaily. ", f"\t{NOTE}\n\n{NOTE}"]


def is_empyema(row: dict[str, Any]) -> bool:
    return (row["kind"], row["value"]) == ("diagnosis", "empyema")


class ExtractTest(ProgramTest):
    def write(self, name: str, text: str) -> None:
        (self.folder / name).parent.mkdir(exist_ok=True)
        (self.folder / name).write_text(text, newline="")

    def write_table(self, name: str, rows: list[list[Any]]) -> None:
        with (self.folder / name).open("w", newline="") as file:
            csv.writer(file).writerows(rows)

    def facts(self, notes: str, *flags: str) -> list[dict[str, Any]]:
        process = self.start("extract", notes, *FLAGS, "--format", "jsonl", *flags)
        output, self.said = process.communicate()
        self.assertEqual(process.returncode, 0, self.said)
        return [json.loads(line) for line in output.splitlines()]

    def notes_with_empyema(self, notes: str) -> list[tuple[str, str]]:
        return [(row["patient"], row["note"]) for row in self.facts(notes) if is_empyema(row)]


class RowsTest(ExtractTest):
    def test_offsets_count_the_characters_of_the_file(self) -> None:
        self.write_table("a.csv", [["text"], *([text] for text in TEXTS)])
        self.write("a.json", json.dumps([{"text": text} for text in TEXTS], indent=1))
        self.write("alpaca.jsonl", "\n".join(json.dumps({"instruction": "Facts?", "input": text}) for text in TEXTS))
        self.write("prompts.jsonl", "\n".join(json.dumps({"prompt": text + "\nFacts:"}) for text in TEXTS))
        self.write("chat.jsonl", "\n".join(json.dumps({"messages": [{"role": "user", "content": t}]}) for t in TEXTS))
        self.write("spans.jsonl", json.dumps({"text": TEXTS[0], "label": [[5, 16, "X"]]}) + "\n"
                   + json.dumps({"text": TEXTS[1], "label": []}))
        texts = {"1": TEXTS[0], "2": TEXTS[1], "a.txt": TEXTS[0], "b.txt": "\ufeff" + TEXTS[1]}
        for name in ("a.txt", "b.txt"):
            self.write(f"texts/{name}", texts[name])
        for notes in ("a.csv", "a.json", "alpaca.jsonl", "prompts.jsonl", "chat.jsonl", "spans.jsonl", "texts"):
            with self.subTest(notes):
                rows = [row for row in self.facts(notes) if row["in_note"]]
                self.assertEqual(len({row["note"] for row in rows}), 2)
                for row in rows:
                    self.assertEqual(texts[row["note"]][row["begin"]:row["end"]], row["value"])
                self.assertNotIn("warning", self.said)

    def test_converted_texts_are_named_once(self) -> None:
        self.write_table("a.csv", [["text"], [f"<p>{NOTE}</p>"], [f"<p>{NOTE}</p>"]])
        self.assertEqual([row["begin"] for row in self.facts("a.csv") if is_empyema(row)], [13, 13])
        self.assertEqual(self.said.count("and not in the file"), 1)

    def test_every_row_joins_back(self) -> None:
        for table, expected, words in (
                ("id,text\nR7,{0}\nR8,{0}\n", [("", "R7"), ("", "R8")], "2 notes without a patient"),
                ("id,text\nR7,{0}\nR7,{0}\n", [("", "1"), ("", "2")], "2 notes, "),
                ("mrn,text\n5,{0}\n,\n\n6,NULL\n,{0}\n5,{0}\n", [("5", "1"), ("", "4"), ("5", "5")], "2 empty notes"),
                ("mrn,note_id,split,text\n5,N,train,{0}\n5,N,test,{0}\n5,,x,{0}\n",
                 [("5", "N"), ("5", "N"), ("5", "#3")], "all kept: 1"),
                ('{{"text":null}}\n\n{{"text":"{0}"}}\n', [("", "2")], "1 empty notes")):
            self.write("notes", table.format(NOTE))
            self.assertEqual(self.notes_with_empyema("notes"), expected)
            self.assertIn(words, self.said)
        for name in ("a", "b"):
            self.write(f"exports/{name}.csv", f"mrn,text\n5,{NOTE}\n")
        self.assertEqual(self.notes_with_empyema("exports"), [("5", "a.csv:1"), ("5", "b.csv:1")])

    def test_kept_columns(self) -> None:
        self.write_table("a.csv", [["Ward", "kind", "text"], ["B2, left", "=1", NOTE]])
        table = self.succeed("extract", "--keep", "ward", "--keep", "kind", "a.csv", *FLAGS)
        header, first = list(csv.reader(io.StringIO(table)))[:2]
        self.assertEqual(",".join(header),
                         "patient,note,kind,value,begin,end,in_note,confidence,assertion,ward,input_kind")
        self.assertEqual(first[9:], ["B2, left", "'=1"])
        self.assertRegex(self.refusal("extract", "a.csv", *FLAGS, "--keep", "room"), "'room'.* Ward, kind, text$")
        self.write("a.jsonl", json.dumps({"text": NOTE, "tags": [1], "meta": {"ward": "B2"}}))
        row = self.facts("a.jsonl", "--keep", "tags", "--keep", "meta.ward")[0]
        self.assertEqual((row["tags"], row["meta.ward"]), ("[1]", "B2"))

    def test_the_threshold_filters_by_the_printed_confidence(self) -> None:
        self.write_table("a.csv", [["text"], *([text] for text in TEXTS)])
        rows = self.facts("a.csv")
        highest = max(row["confidence"] for row in rows)
        self.assertEqual(self.facts("a.csv", "--threshold", str(highest)),
                         [row for row in rows if row["confidence"] == highest])
        self.assertIn("below the threshold", self.said)


class ResumeTest(ExtractTest):
    command = ("extract", "notes.csv", *FLAGS, "-o", "facts.csv")

    def setUp(self) -> None:
        super().setUp()
        self.write_notes(NOTE)
        self.partial, self.log = self.folder / "facts.csv.partial", self.folder / "facts.csv.progress"

    def write_notes(self, last: str) -> None:
        rows = [[i, f"{NOTE} He takes aspirin {i} mg daily."] for i in range(300)]
        self.write_table("notes.csv", [["mrn", "text"], *rows, [300, last]])

    def start_and_advance(self, *command: str) -> subprocess.Popen[str]:
        """Returns the command once it has stored another piece."""
        def pieces() -> int:
            return max(1, self.log.read_text().count("\n")) if self.log.exists() else 1
        before = pieces()
        process = self.start(*(command or self.command))
        while pieces() <= before:
            self.assertIsNone(process.poll(), "the command ended too early")
            time.sleep(0.002)
        return process

    def kill(self, *command: str) -> None:
        process = self.start_and_advance(*command)
        process.kill()
        process.wait()

    def test_interruptions_change_no_byte(self) -> None:
        whole, summary = self.start("extract", "notes.csv", *FLAGS, "--batch", "7").communicate()
        self.write("facts.csv", "earlier")
        (self.folder / "facts.csv").chmod(0o600)
        self.kill()
        self.assertEqual({file.stat().st_mode & 0o777 for file in (self.partial, self.log)}, {0o600})
        for file in (self.partial, self.log):
            with file.open("a") as end:
                end.write('{"cut off')
        self.kill()

        process = self.start_and_advance()
        process.send_signal(signal.SIGSTOP)
        self.assertIn("another command is writing", self.refusal(*self.command))
        process.send_signal(signal.SIGINT)
        process.send_signal(signal.SIGCONT)
        self.assertRegex(process.communicate()[1], r"facts.csv.partial holds \d+ of 301 notes, and the same command")
        self.assertEqual(process.returncode, 130)

        size = self.partial.stat().st_size + 10
        def fill_disk() -> None:
            signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
            resource.setrlimit(resource.RLIMIT_FSIZE, (size, size))
        full = subprocess.run([PROGRAM, *self.command], cwd=self.folder, env=self.environment, text=True,
                              capture_output=True, preexec_fn=fill_disk, check=False)
        self.assertRegex(full.stderr, "cannot write.*the same command continues")
        self.assertEqual((self.folder / "facts.csv").read_text(), "earlier")

        (self.folder / "notes.csv").rename(self.folder / "moved.csv")
        _, said = self.start("extract", "moved.csv", *FLAGS[:-1], "2", "-o", "facts.csv").communicate()
        self.assertIn("continuing: ", said)
        self.assertEqual((self.folder / "facts.csv").read_text(), whole)
        self.assertEqual(said.splitlines()[-1], summary.splitlines()[-1])
        self.assertEqual([file.name for file in self.folder.glob("*facts*")], ["facts.csv"])

    def test_another_command_does_not_continue(self) -> None:
        self.kill()
        kept = self.partial.read_bytes()
        for flags, words in ((("--threshold", "0.5"), "other options"), (("--kind", "drug"), "other options"),
                             (("--format", "jsonl"), "other options"), (("--keep", "mrn"), "other")):
            self.assertRegex(self.refusal(*self.command, *flags), f"begun with {words}.*--restart")
        for model in ((*FLAGS[:3], "plain-fp32"), ("--model", str(MODEL), *FLAGS[2:])):
            self.assertIn("another model", self.refusal("extract", "notes.csv", *model, "-o", "facts.csv"))
        self.write_notes("Changed.")
        self.assertIn("other notes", self.refusal(*self.command))
        self.assertEqual(self.partial.read_bytes(), kept)
        self.write_table("notes.csv", [["text"], [NOTE]])
        self.succeed(*self.command, "--restart")
        self.assertNotIn("aspirin", (self.folder / "facts.csv").read_text())

    def test_files_of_others_are_left_alone(self) -> None:
        self.write("facts.csv.partial", f"text\n{NOTE}\n")
        self.assertIn("cannot be continued", self.refusal(*self.command))
        self.assertFalse(self.log.exists())
        self.assertIn("is an input", self.refusal("extract", self.partial, *self.command[2:], "--restart"))
        self.log.write_text('{"format":"hippocrypt-table-progress","sources":{},"version":2}\n')
        self.assertIn("another release", self.refusal(*self.command))
        self.assertEqual(self.partial.read_text(), f"text\n{NOTE}\n")

    def test_a_changed_piece_is_written_again(self) -> None:
        self.kill()
        self.partial.write_text(self.partial.read_text().replace("empyema", "changed"))
        self.assertEqual(json.loads(self.log.read_text().splitlines()[0])["version"], 1)
        self.succeed(*self.command)
        self.assertNotIn("changed", (self.folder / "facts.csv").read_text())

    def test_a_pipe_is_written_and_not_replaced(self) -> None:
        self.write_table("notes.csv", [["text"], [NOTE]])
        os.mkfifo(self.folder / "facts.csv")
        process = self.start(*self.command)
        self.assertIn("empyema", (self.folder / "facts.csv").read_text())
        self.assertEqual(process.wait(), 0)
        self.assertEqual([file.is_fifo() for file in self.folder.glob("facts*")], [True])


if __name__ == "__main__":
    unittest.main()
