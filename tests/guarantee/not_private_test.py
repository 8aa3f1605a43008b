"""What a model without noise has touched says so, and neither its weights nor real notes leave by accident."""

import csv
import io
import json
import os
import re
import shutil
import subprocess
import unittest

from front_end import PATIENCE_S, FrontEndTest, Terminal
from program import PROGRAM, SOURCE
from served import TOKEN_FLAG, token_opener

MARK = "hippocrypt-model:not-private-own"
INIT = ("init", f"--model={SOURCE}/data/encoder", "--hospital=st-anna", "--effort=quick", "--set=training.recipe=3")
PRIVATE = ("--epsilon=8", "--patients=50", "--rounds=2")
LABELS = ("--notes=notes.csv", "--labels", "cough", "fever")


class NotPrivateTest(FrontEndTest):
    def setUp(self) -> None:
        super().setUp()
        self.addCleanup(os.umask, os.umask(0o022))
        signs = ["cough", "fever"] * 20
        (self.folder / "notes.csv").write_text("patient_id,note_id,text,label\n" + "".join(
            f"p{i},{i + 1},Reports {sign} in bed {i}.,{sign}\n" for i, sign in enumerate(signs)))
        self.spans = [{"patient_id": f"p{i}", "text": f"Reports {sign} in bed {i}.",
                       "label": [{"start": 8, "end": 13, "labels": ["sign"]}]} for i, sign in enumerate(signs)]
        (self.folder / "spans.json").write_text(json.dumps(self.spans))

    def train_own(self) -> None:
        self.assertNotIn("shared", self.succeed(*INIT, *LABELS, "--internal", "--rounds=2", "-o", "own.toml"))
        self.succeed("train", "own.toml")

    def test_every_table_has_the_mark_and_stops_a_private_run(self) -> None:
        self.train_own()
        self.succeed("merge", "--adapter=own", "-o", "merged")
        for table, *flags in (("a.csv", "--run=own"), ("b.jsonl", "--run=own", "--per=patient"),
                              ("c.tsv", "--model=merged")):
            self.succeed("classify", "notes.csv", *flags, "-o", table)
            self.assertEqual((self.folder / table).read_text().count(MARK), 40)
            self.succeed(*INIT, *LABELS, *PRIVATE, "--label-file", table, "-o", f"{table[0]}.toml")
            self.assertRegex(self.refusal("train", f"{table[0]}.toml"), "model own .* without noise")
        self.assertFalse((self.folder / "accounts/hospitals").exists())
        self.assertIn("The model is not private", self.succeed("train", "a.toml", "--allow-not-private"))
        rows = csv.DictReader(io.StringIO(self.succeed("classify", "notes.csv", "--run=a", "--format=omop")))
        self.assertEqual({row["term_modifiers"].split(";")[-1] for row in rows}, {f"hippocrypt_origin={MARK}"})
        self.succeed("eval", "classification", "--run=own", "--errors=errors.csv")
        self.assertIn(",hippocrypt_origin\n", (self.folder / "errors.csv").read_text())

        self.succeed("merge", "--adapter=own", "-o", "merged")
        shutil.copytree(self.folder / "runs/own/adapter", self.folder / "bare",
                        ignore=shutil.ignore_patterns("privacy_statement.json"))
        for source in ("--run=own", "--model=merged", "--adapter=bare"):
            self.assertIn("--token-file", self.refusal("serve", source, "--port=0"))
        service = self.start("serve", TOKEN_FLAG, "--run=own", "--port=0")
        assert service.stdout is not None
        address = re.findall(r"http://\S+", service.stdout.readline())[0]
        with token_opener(self.folder).open(
                f"{address}/v1/classify", b'{"text": "Reports fever."}') as answer:
            self.assertEqual(json.load(answer)["rows"][0]["hippocrypt_origin"], MARK)

    def test_only_the_owner_reads_its_copies(self) -> None:
        self.train_own()
        self.succeed(*INIT, *LABELS, *PRIVATE, "-o", "noisy.toml")
        self.succeed("train", "noisy.toml")
        self.assertNotIn("hippocrypt_origin", self.succeed("classify", "notes.csv", "--run=noisy"))
        for run, mode in (("own", 0o600), ("noisy", 0o644)):
            (self.folder / f"{run}-peft").mkdir()
            self.succeed("merge", "--adapter", run, "-o", f"{run}-merged")
            self.succeed("adapter", "export", "--adapter", run, "--peft", f"{run}-peft")
            self.succeed("report", run, "--shareable", "-o", f"{run}.html")
            files = [*self.folder.glob(f"{run}-*/*"), self.folder / f"{run}.html"]
            self.assertEqual({file.stat().st_mode & 0o777 for file in files}, {mode})

    def test_the_aggregator_refuses_it_before_it_listens(self) -> None:
        def refuses(*flags: str) -> None:
            program = PROGRAM.with_name("hippocrypt-aggregator")
            ended = subprocess.run([program, "aggregator.toml", "--set=listen.port=0", *flags],
                                   cwd=self.folder, env=self.environment, capture_output=True, text=True, check=False,
                                   timeout=PATIENCE_S)
            self.assertRegex(ended.stderr, "error: .*without noise.*--allow-not-private")
            self.assertNotIn("listening", ended.stderr)

        self.train_own()
        self.succeed(*INIT, *LABELS, *PRIVATE, "-o", "federation.toml")
        self.provision()
        refuses("--from-adapter=own")
        self.assertFalse(list(self.folder.glob("runs/federation*")))
        self.serve("aggregator", "--from-adapter=own", "--allow-not-private")
        self.service.terminate()
        self.service.wait()
        refuses()

    def test_exports_without_room_for_marks_say_so(self) -> None:
        short = [note | {"id": i, "annotator": 1, "annotation_id": i} for i, note in enumerate(self.spans)]
        (self.folder / "short.json").write_text(json.dumps(short))
        (self.folder / "short.csv").write_text("patient_id,text,label,annotator,annotation_id\n" + "".join(
            f"p{i},Bed {i}.,cough,1,{i}\n" for i in range(40)))
        for source in (["short.json"], ["short.csv"], ["notes.csv", "--label-file=short.csv"], ["spans.json"]):
            notices = json.loads(self.succeed("notes", "check", *source, "--json")).get("notices", [])
            codes = [one["code"] for one in notices]
            self.assertEqual("marks_dropped" in codes, "short" in source[-1], source)

    def test_only_notes_without_a_sign_of_being_real_are_printed(self) -> None:
        self.succeed(*INIT, "--notes=spans.json", "--kinds=sign", "--practice", "--epsilon=inf", "--patients=50",
                     "--rounds=4", "--set=head.rounds=4", "-o", "trial.toml")
        self.assertIn("in bed", self.succeed("simulate", "trial.toml"))
        self.succeed(*INIT, "--notes=spans.json", "--kinds=sign", *PRIVATE, "-o", "real.toml")
        self.succeed("train", "real.toml")
        shutil.copy(self.folder / "spans.json", self.folder / "copy.json")
        self.assertIn("account", self.refusal("simulate", "trial.toml", HIPPOCRYPT_HOME=str(self.folder / "other")))
        self.assertIn("account", self.refusal("simulate", "trial.toml", "--set=hospital.0.notes=copy.json"))

    def test_an_empty_answer_takes_no_token_bound_from_the_notes(self) -> None:
        terminal = Terminal(self, *INIT, *LABELS, *PRIVATE, "--backend=encrypted")
        terminal.answer("\n")
        self.assertEqual(terminal.wait(), 0, terminal.shown)
        self.assertNotIn("\ntokens =", (self.folder / "study.toml").read_text())

    def test_full_batches_have_no_overflow(self) -> None:
        self.succeed(*INIT, *LABELS, *PRIVATE, "--practice")
        for rate in (1, 0.5):
            result = json.loads(self.succeed("simulate", "study.toml", f"--set=privacy.sampling_rate={rate}",
                                             "--set=privacy.noise_multiplier=4", "--json"))
            self.assertEqual(result["privacy"]["status"], "private")
            self.assertEqual({result["privacy"]["delta"] == 1e-5, result["delta_total"] == 1e-5}, {rate == 1})


if __name__ == "__main__":
    unittest.main()
