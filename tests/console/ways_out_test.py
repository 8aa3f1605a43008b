"""Every kind of model leaves its run in every way, or the refusal names a way that works."""

import contextlib
import http.client
import io
import json
import os
import re
import shutil
import ssl
import subprocess
import unittest
import zipfile
from pathlib import Path

from console import PROGRAM, SOURCE, Console

ENCODER, DECODER = SOURCE / "data/encoder", SOURCE / "data/model"
NOTE = {"patient_id": "p", "note_id": "n", "text": "Takes aspirin for the lung."}
DRUGS, SITES = ("aspirin", "insulin"), ("lung", "colon")


def service_command(file: str, pattern: str, options: str) -> list[str]:
    """Returns the arguments that a shipped file gives `serve`, but for the loopback address and the current folder."""
    text = (SOURCE / file).read_text()
    (command,) = re.findall(pattern, text, re.S)
    (default,) = re.findall(r'OPTIONS(?:=|:-)(--model [^"}]*)', text)
    command = re.sub(r"\$OPTIONS|\$\{SERVE_OPTIONS[^}]*\}", options or default, command)
    return re.sub(r"(?<= )(/srv|/var/lib/[\w-]+)/", "", command).replace("0.0.0.0", "127.0.0.1").split()


class WaysOut(unittest.TestCase):
    def setUp(self) -> None:
        self.console = self.enterContext(contextlib.closing(Console(PROGRAM)))
        self.folder = self.console.folder
        (self.folder / "new.jsonl").write_text(json.dumps(NOTE) + "\n")
        (self.folder / "drug.txt").write_text("\n".join(DRUGS))
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=test", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", "key.pem", "-out", "certificate.pem"],
                       cwd=self.folder, check=True, capture_output=True)

    def start(self, *arguments: str) -> subprocess.Popen[str]:
        process = self.enterContext(subprocess.Popen(
            [PROGRAM, *arguments], cwd=self.folder, text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.PIPE, env=os.environ | {"HIPPOCRYPT_HOME": str(self.folder / "home")}))
        self.addCleanup(process.kill)
        return process

    def succeed(self, command: str) -> str:
        process = self.start(*command.split())
        output, errors = process.communicate()
        self.assertEqual(process.returncode, 0, errors)
        return output

    def rows(self, command: str, model: str) -> list[object]:
        return list(json.loads(self.succeed(f"{command} new.jsonl --format=json {model}")))

    def check_services(self, command: str, options: str) -> None:
        """Without `options`, the systemd unit and the compose profile serve the folder `model`."""
        rows = self.rows(command, options or "--model model")
        for shipped in (("scripts/systemd/hippocrypt-serve.service", r"ExecStart=\S+ ([^\n]*)"),
                        ("packaging/compose.yaml", r"(serve \$.*?key\.pem)")):
            service = self.start(*service_command(*shipped, options), "--port=0")
            assert service.stdout is not None
            url = service.stdout.readline() or self.fail(service.communicate()[1])
            port = int(url.rpartition(":")[2])
            tls = ssl.create_default_context(cafile=self.folder / "certificate.pem")
            link = (http.client.HTTPSConnection("127.0.0.1", port, context=tls) if "https" in url
                    else http.client.HTTPConnection("127.0.0.1", port))
            self.addCleanup(link.close)
            token = (self.folder / "token").read_text().strip()
            link.request("POST", f"/v1/{command}", json.dumps(NOTE), {"Authorization": f"Bearer {token}"})
            self.assertEqual(json.load(link.getresponse())["rows"], rows)

    def train(self, base: Path | None, answer: str, flags: str) -> None:
        with (self.folder / "notes.jsonl").open("w") as file:
            for i in range(40):
                answers = {"label": SITES[i % 2], "summary": SITES[i % 2], "": "",
                           "spans": [{"start": 6, "end": 13, "kind": "drug"}]}
                note = {"patient_id": i, "text": f"Takes {DRUGS[i % 3 % 2]} for the {SITES[i % 2]}, day {i}."}
                print(json.dumps(note | ({answer: answers[answer]} if answer else {})), file=file)
        if base:
            shutil.copytree(base, self.folder / "base")
        self.succeed(f"init --model {'base' if base else 'none'} --notes notes.jsonl --epsilon inf --patients 40 "
                     f"--practice --backend plain-int8 --rounds 4 {flags}")
        self.succeed("train study.toml")

    def walk(self, command: str, base: Path | None, answer: str, flags: str = "") -> None:
        self.train(base, answer, flags)
        rows = self.rows(command, "--run study")
        self.assertTrue(rows)
        zipfile.ZipFile(io.BytesIO(self.console.send("GET", "/api/runs/study/adapter/peft")[1])).extractall(self.folder)
        self.assertLessEqual({file.name for file in (self.folder / "runs/study/adapter").iterdir()},
                             {file.name for file in (self.folder / "study-peft").iterdir()})
        downloaded = "--adapter study-peft" + (" --model base" if base else "")
        self.assertEqual(self.rows(command, downloaded), rows)
        if (self.folder / "study-peft/labels.py").exists():
            self.assertIn("--adapter", self.start("merge", *downloaded.split(), "-o", "model").communicate()[1])
            self.check_services(command, downloaded)
        else:
            self.succeed(f"merge {downloaded} -o model")
            self.check_services(command, "")
        self.succeed("train --internal study")
        self.assertTrue(self.rows(command, "--run study-own"))

    def test_names_alone(self) -> None:
        self.walk("classify", None, "label")

    def test_names_beside_an_encoder(self) -> None:
        self.walk("classify", ENCODER, "label")

    def test_a_linear_head(self) -> None:
        self.walk("classify", ENCODER, "label", "--set task.matching=0")

    def test_a_head_for_mentions(self) -> None:
        self.walk("extract", ENCODER, "spans")

    def test_a_head_beside_its_list(self) -> None:
        self.walk("extract", ENCODER, "", "--terms drug.txt")

    def test_a_decoder(self) -> None:
        self.walk("generate", DECODER, "summary", "--answer summary")

    def test_a_list_alone(self) -> None:
        self.check_services("extract", "--terms drug.txt")


if __name__ == "__main__":
    unittest.main()
