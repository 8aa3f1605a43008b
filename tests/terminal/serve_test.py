"""`hippocrypt serve` as its clients and its service manager meet it."""

import base64
import http.client
import json
import socket
import ssl
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from program import MODEL, SOURCE, ProgramTest

TAGS = f"--model={SOURCE}/tests/terminal/encoders/bert-tags"
LABELS = f"--model={SOURCE}/tests/terminal/encoders/bert-labels"
TEXTS = ["Zebulon takes aspirin 75 mg.", "", "\ufeffFi\u00e8vre \U0001f912\r\n and a rash ", "No fever today. " * 20,
         "N/A", "<html><p>No <b>fever</b>.</p></html>"]
NOTES = [{"patient_id": "p", "note_id": f"n{i}", "text": text} for i, text in enumerate(TEXTS)]


class Serve(ProgramTest):
    tls: ssl.SSLContext | None = None

    def serve(self, *flags: str | Path) -> None:
        self.service = self.start("serve", "--port=0", *flags)
        assert self.service.stdout is not None
        line = self.service.stdout.readline() or self.fail(self.service.communicate()[1])
        self.port = int(line.rpartition(":")[2])

    def stop(self) -> str:
        self.service.terminate()
        log = "".join(self.service.communicate())
        self.assertEqual(self.service.returncode, 0, log)
        return log

    def ask(self, path: str, body: object = None, **headers: str) -> tuple[int, Any]:
        link = (http.client.HTTPSConnection("127.0.0.1", self.port, context=self.tls) if self.tls
                else http.client.HTTPConnection("127.0.0.1", self.port))
        self.addCleanup(link.close)
        sent = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        link.request("GET" if body is None else "POST", path, sent, headers)
        reply = link.getresponse()
        text = reply.read().decode()
        return reply.status, json.loads(text) if reply.headers["Content-Type"] == "application/json" else text

    def test_rows_are_those_of_the_commands(self) -> None:
        for command, notes, *flags in (("extract", NOTES, TAGS, "--backend=plain-int8"), ("classify", NOTES, LABELS),
                                       ("classify", NOTES[:3], f"--model={MODEL}", "--labels=yes,no")):
            (self.folder / "notes.jsonl").write_text("".join(json.dumps(note) + "\n" for note in notes))
            table = self.succeed(command, "notes.jsonl", "--format=jsonl", *flags)
            rows = [json.loads(line) for line in table.splitlines()]
            self.serve(*flags)
            self.assertEqual(self.ask(f"/v1/{command}", {"notes": notes})[1]["rows"], rows)
            with ThreadPoolExecutor(8) as pool:
                replies = pool.map(self.ask, [f"/v1/{command}"] * 4 * len(notes), notes * 4)
            self.assertEqual([row for _, reply in replies for row in reply["rows"]], rows * 4)
            self.assertEqual(self.ask("/openapi.json")[1]["components"]["schemas"]["Row"]["required"], list(rows[0]))
            self.assertIn(f"hippocrypt_serve_notes_total {5 * len(notes)}\n", self.ask("/metrics")[1])

    def test_ids_keep_their_type_or_count_the_notes(self) -> None:
        self.serve(LABELS)
        rows = self.ask("/v1/classify", {"notes": [{"text": "a", "note_id": 2**62 + 1}, {"text": "b"}]})[1]["rows"]
        self.assertEqual([row["note"] for row in rows], [2**62 + 1, "2"])
        self.assertEqual(self.ask("/v1/classify", {"notes": []})[1]["rows"], [])

    def test_the_reply_has_the_text_in_which_offsets_count(self) -> None:
        for markup, converted in (("convert", [{"note": "n5", "text": "No fever."}]), ("keep", [])):
            self.serve(TAGS, "--markup", markup)
            self.assertEqual(self.ask("/v1/extract", {"notes": NOTES})[1]["converted"], converted)

    def test_no_refusal_log_or_metric_quotes_a_request(self) -> None:
        self.serve(TAGS)
        note, said = {"text": "Zebulon"}, []
        for status, body in ((400, b'{"text": "Zebulon'), (400, b'{"text": "Zebulon\xff"}'), (400, b"[" * 100_000),
                             (400, note | {"Zebulon": ""}), (400, {"notes": ["Zebulon"]}),
                             (400, {"text": "", "note_id": ["Zebulon"]}), (400, {"notes": [note] * 1001}),
                             (413, {"text": "Zebulon " * 25_001}), (413, b"Zebulon " * 2**20)):
            said.append(self.ask("/v1/extract", body))
            self.assertEqual(said[-1][0], status, said[-1])
        self.assertEqual(self.ask("/v1/extract?Zebulon", note)[0], 200)
        said += [self.ask("/Zebulon"), self.ask("/setup", {"schema": "<Zebulon>"}), self.ask("/metrics")]
        self.assertNotIn("Zebulon", str(said) + self.stop())

    def test_overload_is_refused_and_sigterm_finishes_what_was_accepted(self) -> None:
        self.serve(LABELS, "--max-requests=1")
        body = json.dumps(NOTES[0]).encode()
        accepted = self.enterContext(socket.create_connection(("127.0.0.1", self.port)))
        accepted.sendall(b"POST /v1/classify HTTP/1.1\r\nExpect: 100-continue\r\n"
                         b"Content-Length: %d\r\n\r\n" % len(body))
        self.assertIn(b"100 Continue", accepted.recv(100))
        self.assertEqual([self.ask("/v1/classify", body)[0], self.ask("/ready")[0]], [429, 200])
        self.service.terminate()
        while self.ask("/ready")[0] != 503:
            time.sleep(0.02)
        self.assertEqual([self.ask("/v1/classify", body)[0], self.ask("/health")[0]], [503, 200])
        accepted.sendall(body)
        self.assertIn(b'"note":"n0"', self.enterContext(accepted.makefile("rb")).read())
        self.assertEqual(self.service.wait(), 0)

    def test_the_token_survives_a_restart_and_works_over_tls(self) -> None:
        self.serve(LABELS, "--token-file=token")
        token = (self.folder / "token").read_text().strip()
        self.assertEqual((self.folder / "token").stat().st_mode & 0o077, 0)
        self.assertNotIn(token, self.stop())
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout", "key", "-out", "cert",
                        "-subj", "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1"],
                       cwd=self.folder, check=True, capture_output=True)
        self.tls = ssl.create_default_context(cafile=self.folder / "cert")
        self.serve(LABELS, "--token-file=token", "--certificate=cert", "--key=key")
        basic = "Basic " + base64.b64encode(f"user:{token}".encode()).decode()
        for given, status in ((f"Bearer {token}", 200), (basic, 200), (f"Bearer {token[:-1]}", 401), ("Basic", 401)):
            self.assertEqual(self.ask("/v1/classify", NOTES[0], Authorization=given)[0], status)
        self.assertEqual([self.ask(path)[0] for path in ("/health", "/ready", "/metrics")], [200, 200, 401])
        self.assertEqual(self.ask("/api/runs", Authorization=basic)[0], 404)
        self.assertEqual(self.ask("/v1/classify", b" " * 2**23, Authorization=basic)[0], 413)

    def test_only_this_machine_may_ask_without_a_token(self) -> None:
        for flags in ([], ["--token-file=token"], ["--certificate=cert", "--key=key"]):
            self.assertIn("a token and TLS", self.refusal("serve", "--model=missing", "--address=0.0.0.0", *flags))
        (self.folder / "token").write_text("\n")
        self.assertIn("fewer than 16", self.refusal("serve", TAGS, "--token-file=token"))
        self.serve(TAGS)
        for header in ("Host", "Origin"):
            self.assertEqual(self.ask("/v1/extract", NOTES[0], **{header: "other.example"})[0], 403)

    def test_a_model_without_a_task_is_refused(self) -> None:
        self.assertIn("neither extraction nor classification", self.refusal("serve", "--model", MODEL))

    def test_label_studio_gets_spans_in_the_names_of_its_project(self) -> None:
        self.serve(TAGS)
        rows = self.ask("/v1/extract", NOTES[2])[1]["rows"]
        kind = rows[0]["kind"]
        for label, stored in ((f'value="{kind.swapcase()}"', kind.swapcase()), (f'value="{kind}" alias="A"', "A"),
                              (f'value="Own" predicted_values="x,{kind}"', "Own")):
            xml = (f'<View><Labels name="ner" toName="t"><Label {label}/></Labels>'
                   '<Text name="t" value="$body"/></View>')
            reply = self.ask("/predict", {"label_config": xml, "tasks": [{"data": {"body": TEXTS[2]}}]})[1]
            self.assertEqual(self.ask("/setup", {"schema": xml})[1]["model_version"], reply["model_version"])
            self.assertEqual(
                [(one["from_name"], one["to_name"], one["value"]) for one in reply["results"][0]["result"]],
                [("ner", "t", {"start": row["begin"], "end": row["end"], "text": row["value"], "labels": [stored]})
                 for row in rows if row["kind"] == kind])
        self.assertEqual(self.ask("/setup", {"schema": "<View/>"})[0], 409)
        self.assertEqual(self.ask("/predict", {"tasks": [{"data": {"body": ""}}]})[0], 409)
        self.assertEqual(self.stop().count("the labeling interface lacks"), 1)

    def test_a_bad_task_costs_label_studio_only_its_own_suggestions(self) -> None:
        self.serve(LABELS)
        tasks = [{"data": data} for data in ({"other": "Zebulon"}, {"text": "Zebulon " * 25_001}, NOTES[0])]
        reply = self.ask("/predict", {"label_config": self.ask("/labeling-interface")[1], "tasks": tasks})[1]
        self.assertEqual(["result" in one for one in reply["results"]], [False, False, True])
        self.assertEqual(self.ask("/v1/classify", {"notes": [0] * 200_000})[0], 400)
        log = self.stop()
        self.assertIn("has no text in the field", log)
        self.assertIn("send fewer notes", log)
        self.assertNotIn("Zebulon", log)

    def test_label_studio_gets_choices(self) -> None:
        self.serve(LABELS)
        asked = {"label_config": self.ask("/labeling-interface")[1], "tasks": [{"data": note} for note in NOTES[:2]]}
        first, blank = self.ask("/predict", asked)[1]["results"]
        label = self.ask("/v1/classify", NOTES[0])[1]["rows"][0]["label"]
        self.assertEqual((first["result"][0]["value"], blank["result"]), ({"choices": [label]}, []))


if __name__ == "__main__":
    unittest.main()
