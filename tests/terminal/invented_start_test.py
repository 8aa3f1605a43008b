"""Pairs are invented from public inputs alone, and a run learns them first, as its public start."""

import csv
import json
import shutil
import signal
import threading
import tomllib
import unittest
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from label_names_test import write_rows
from pairs import write_chat_model
from program import MODEL, ProgramTest

LISTS = {"harm": ["cuts or gashes", "burn, thermal", "-"], "body_part": ["eye (excl. lid)", "knees"]}
TASK = ("--answer={harm}; {body_part}", "--names=list.csv", "--effort=quick", "--epsilon=8", "--patients=40",
        "--rounds=1", "--backend=plain-int8", "--set=adapter.blocks=last:1", "--set=task.max_answer_tokens=16")
NOTE = "{0} was brought in by {0} after a fall from the old barn roof on the farm"


class ChatService(BaseHTTPRequestHandler):
    """Stands for an OpenAI-compatible service, and keeps what it is sent."""

    requests: list[str]
    reply: dict[str, Any] | None = None

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.requests.append(f"{self.path} {self.headers['Content-Type']} {self.headers['Authorization']} {body}")
        text = "=" + json.loads(body)["messages"][-1]["content"]
        reply = json.dumps(self.reply or {"choices": [{"message": {"content": text}}]}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(reply)))
        self.end_headers()
        self.wfile.write(reply)

    def log_message(self, *_: object) -> None:
        pass


class InventedStart(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        write_rows(self.folder / "list.csv",
                   [{"field": field, "name": name} for field, names in LISTS.items() for name in names])
        write_rows(self.folder / "examples.csv",
                   [{"input": "7yo got a gash on one knee", "answer": "cuts or gashes; knees"}])
        self.write_notes("quokka", 40)

    def write_notes(self, word: str, count: int) -> None:
        write_rows(self.folder / "visits.csv", [{"patient_id": f"{word}{i}", "text": NOTE.format(f"{word}{i}"),
                                                 "harm": LISTS["harm"][len(word) % 2], "body_part": "knees"}
                                                for i in range(count)])

    def init(self, *flags: str) -> tuple[str, ...]:
        return "init", f"--model={MODEL}", "--notes=visits.csv", "--text=text", "--practice", *TASK, *flags

    def pairs(self, config: str = "study.toml") -> list[dict[str, str]]:
        table = tomllib.loads((self.folder / config).read_text())["adapter"]["public_pairs"]
        with (self.folder / table).open(newline="") as rows:
            return list(csv.DictReader(rows))

    def starts(self) -> list[Path]:
        return [one for one in (self.folder / "runs").glob("start-*") if one.is_dir()]

    def serve_chat(self, reply: dict[str, Any] | None = None) -> tuple[tuple[str, ...], list[str]]:
        """Returns the flags that name a new service, and the list of its requests."""
        requests: list[str] = []
        handler = type("Handler", (ChatService,), {"requests": requests, "reply": reply})
        server = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), handler))
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.shutdown)
        return ("--inventor=large", f"--inventor-url=http://127.0.0.1:{server.server_port}/v1/",
                "--examples=examples.csv"), requests

    def test_patterns_mention_evenly_dealt_values(self) -> None:
        (self.folder / "patterns.txt").write_bytes("\ufeff{age} hurt {Body Part}: {harm}\r\n\r\n".encode("utf-16-le"))
        self.succeed(*self.init("--patterns=patterns.txt", "--examples=examples.csv"))
        pairs = self.pairs()
        counts = Counter(pair["answer"].lstrip("'").split("; ")[0] for pair in pairs)
        self.assertEqual(set(counts), set(LISTS["harm"]))
        self.assertLessEqual(max(counts.values()) - min(counts.values()), 1)
        self.assertEqual({pair["invented_by"] for pair in pairs}, {"patterns"})
        for pair in pairs:
            self.assertRegex(pair["input"], "eye" if "eye" in pair["answer"] else "knee")
            self.assertNotRegex(pair["input"], "excl|{" + ("|knee" if "eye" in pair["answer"] else ""))
            self.assertNotRegex(pair["answer"], "^-")
        self.assertTrue(any(" hurt knee: burn" in pair["input"] for pair in pairs))
        self.assertTrue(any("got a thermal on one eye" in pair["input"] for pair in pairs))

    def test_flags_that_cannot_work_are_refused(self) -> None:
        (self.folder / "plain.txt").write_text("no field here\n")
        (self.folder / "copied.txt").write_text("{harm}\n" + NOTE.format("quokka3") + " {harm}\n")
        for flags, cause in ((("--patterns=plain.txt",), "names no field"),
                             (("--patterns=copied.txt",), "pattern 2 "),
                             (("--public-pairs=visits.csv",), "names the notes"),
                             (("--public-pairs=missing.csv",), "missing.csv"),
                             (("--patterns=plain.txt", "--inventor=large"), "one source"),
                             (("--inventor=large",), "add --examples")):
            self.assertIn(cause, self.refusal(*self.init(*flags)))
        self.assertEqual(list(self.folder.glob("invented-*")), [])

    def test_a_start_is_forecast_trained_once_and_resumed(self) -> None:
        self.succeed(*self.init())
        self.assertRegex(self.succeed("plan", "study.toml", "--no-calibration"), r"public start first learns [1-9]")
        stopped = self.start("train", "study.toml")
        assert stopped.stderr is not None
        self.assertTrue(any("training the public start" in line for line in stopped.stderr))
        stopped.send_signal(signal.SIGINT)
        stopped.communicate()
        self.succeed("train", "study.toml", "--set=run.name=first")
        (start,) = self.starts()
        trained = (start / "adapter/adapter_model.safetensors").stat().st_mtime_ns
        statement = json.loads((self.folder / "runs/first/adapter/privacy_statement.json").read_text())
        self.assertEqual(statement["public_runs"], [start.name])
        self.assertNotIn("public start", self.succeed("plan", "study.toml", "--no-calibration"))

        self.succeed(*self.init("--hospitals=3", "-o", "federation.toml"))
        self.succeed("simulate", "federation.toml")
        self.assertEqual(self.starts(), [start])
        self.assertEqual((start / "adapter/adapter_model.safetensors").stat().st_mtime_ns, trained)

    def test_a_budget_that_would_add_nothing_to_the_start_is_foreseen(self) -> None:
        self.succeed(*(flag for flag in self.init() if not flag.startswith(("--rounds", "--set=adapter"))))
        for patients, is_in_vain in ((40, True), (1000, False)):
            plan = self.succeed("plan", "study.toml", "--no-calibration", "--json",
                                f"--set=privacy.patients={patients}")
            self.assertEqual("would buy nothing" in json.loads(plan)["advice"]["text"], is_in_vain)

    def test_a_table_of_the_user_is_a_start_unless_it_has_the_notes(self) -> None:
        shutil.copy(self.folder / "visits.csv", self.folder / "public.csv")
        flags = [flag for flag in self.init("--public-pairs=public.csv", "--hospital=a") if flag != "--practice"]
        self.succeed(*flags, "--accept-found")
        self.assertIn("learned some of the notes", self.refusal("train", "study.toml", "--yes"))
        write_rows(self.folder / "public.csv",
                   [{"input": f"gash {i}", "answer": "cuts or gashes; knees"} for i in range(20)])
        self.succeed("train", "study.toml", "--yes")
        self.assertEqual(len(self.starts()), 2)

    def test_an_invitation_carries_the_start(self) -> None:
        self.succeed("study", "create", "codes", "--folder=centre", "--hospital", "a", "b", "c", "--practice",
                     "--aggregator=localhost:21399", f"--model={MODEL}", *TASK)
        (start,) = (self.folder / "centre/runs").glob("start-*/adapter/adapter_model.safetensors")
        accept = ("study", "accept", "centre/codes.invitation", "--folder=a", "--name=a", "--notes=visits.csv",
                  "--text=text", f"--model={MODEL}", "--practice")
        self.refusal(*accept)
        self.assertFalse((self.folder / "a").exists())
        self.succeed(*accept, "--yes")
        self.assertRegex((self.folder / "a/accepted_terms.txt").read_text(), r"start-\w+ has the fingerprint\s+\w{16}")
        copy = Path(tomllib.loads((self.folder / "a/federation.toml").read_text())["adapter"]["start"])
        self.assertTrue(copy.is_relative_to(self.folder / "a"))
        self.assertEqual((copy / start.name).read_bytes(), start.read_bytes())

    def test_the_inventing_model_gets_the_same_whatever_the_notes_are(self) -> None:
        sent = []
        for word, count in (("quokka", 40), ("axolotl", 25)):
            self.write_notes(word, count)
            flags, requests = self.serve_chat()
            self.succeed(*self.init(*flags, "-o", f"{word}.toml"), HIPPOCRYPT_INVENTOR_KEY="key",
                         HIPPOCRYPT_CACHE=word)
            self.assertNotRegex("".join(requests), f"{word}|barn")
            sent.append(sorted(requests))
        self.assertEqual(sent[0], sent[1])
        self.assertIn("/v1/chat/completions application/json Bearer key {", sent[0][0])
        pairs = self.pairs("axolotl.toml")
        self.assertEqual(len(pairs), len(requests))
        for pair in pairs:
            self.assertRegex(pair["input"], "^'=")
            self.assertTrue(pair["input"].endswith(pair["answer"].lstrip("'")))
        self.succeed(*self.init(*flags, "-o", "again.toml"), HIPPOCRYPT_CACHE="axolotl")
        self.assertEqual((self.pairs("again.toml"), len(requests)), (pairs, len(pairs)))

    def test_an_example_from_a_note_is_not_sent(self) -> None:
        write_rows(self.folder / "examples.csv", [{"input": NOTE.format("she"), "answer": "-; knees"},
                                                  {"input": NOTE.format("quokka3"), "answer": "-; knees"}])
        flags, requests = self.serve_chat()
        self.assertIn("examples become public", self.refusal(*self.init(*flags)))
        self.assertEqual(requests, [])

    def test_replies_that_are_of_no_use_are_refused(self) -> None:
        for reply, cause in (({"models": []}, "did not answer with a chat completion"),
                             ({"choices": [{"message": {"content": "the same"}}]}, "most replies"),
                             ({"origin": "hippocrypt-model:not-private"}, "may have learned from patients")):
            self.assertIn(cause, self.refusal(*self.init(*self.serve_chat(reply)[0])))

    def test_a_local_model_that_has_learned_from_patients_invents_nothing(self) -> None:
        write_chat_model(MODEL, self.folder / "chat")
        self.succeed("init", "--model=chat", "--notes=visits.csv", "--text=text", "--answer=harm", "--internal",
                     "--rounds=1", "--set=run.steps_per_round=1", "--set=task.max_answer_tokens=4", "-o", "own.toml")
        self.succeed("train", "own.toml")
        self.succeed("merge", "--adapter=own", "-o", "merged")
        self.assertIn("may have learned from patients",
                      self.refusal(*self.init("--inventor=merged", "--examples=examples.csv")))


if __name__ == "__main__":
    unittest.main()
