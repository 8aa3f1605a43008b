#!/usr/bin/env python3
"""Fine-tuned encoders extract and classify with their own heads. encoders/make_encoders.py wrote the models."""

import itertools
import json
import random
import shutil
import socket
import subprocess
import sys
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

from program import PROGRAM, SOURCE, ProgramTest

MODELS = Path(__file__).parent.resolve() / "encoders"
EXPECTED = json.loads((MODELS / "expected.json").read_text())
FAMILIES = ["bert", "distilbert", "xlm-roberta", "modernbert"]
TAGS, LABELS = MODELS / "bert-tags", MODELS / "bert-labels"
LONG = " ".join(random.Random(1).choices([*" ".join(EXPECTED["texts"]).split(), "ödem,", "\r\n", "[SEP]"], k=300))
Rows = list[dict[str, Any]]


def mentions(rows: Rows) -> list[tuple[str, int, int]]:
    return [(row["kind"], row["begin"], row["end"]) for row in rows]


class EncoderTest(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.write_notes(*EXPECTED["texts"])

    def write_notes(self, *texts: str | dict[str, Any]) -> None:
        notes = [{"patient_id": str(i), **({"text": text} if isinstance(text, str) else text)}
                 for i, text in enumerate(texts)]
        (self.folder / "notes.jsonl").write_text("".join(json.dumps(note) + "\n" for note in notes))

    def rows(self, command: str, model: Path | None, *flags: str) -> Rows:
        table = self.succeed(command, "notes.jsonl", "--format=jsonl", *flags, *([f"--model={model}"] if model else []))
        return [json.loads(line) for line in table.splitlines()]

    def changed(self, model: Path, rename: Callable[[str], str] = str, zero: tuple[str, ...] = (),
                **keys: object) -> Path:
        """Returns a copy with other names, with zeros in some tensors, and with other keys in config.json."""
        copy = self.folder / "changed"
        shutil.copytree(model, copy, dirs_exist_ok=True)
        config = json.loads((model / "config.json").read_text()) | keys
        (copy / "config.json").write_text(json.dumps({key: one for key, one in config.items() if one is not None}))
        whole = (model / "model.safetensors").read_bytes()
        size = 8 + int.from_bytes(whole[:8], "little")
        tensors, values = json.loads(whole[8:size]), bytearray(whole[size:])
        del tensors["__metadata__"]
        for begin, end in (one["data_offsets"] for name, one in tensors.items() if name.endswith(zero)):
            values[begin:end] = bytes(end - begin)
        header = json.dumps({rename(name): one for name, one in tensors.items()}).encode()
        (copy / "model.safetensors").write_bytes(len(header).to_bytes(8, "little") + header + values)
        return copy

    def write_config(self, model: Path) -> None:
        (self.folder / "run.toml").write_text(
            f'[model]\npath = "{model}"\n[privacy]\nledger = "run"\n[[hospital]]\nname = "a"\nnotes = "notes.jsonl"\n')

    def test_each_family_agrees_with_the_pipelines_of_transformers(self) -> None:
        for family in FAMILIES:
            with self.subTest(family):
                facts = self.rows("extract", MODELS / f"{family}-tags")
                for row, (*place, score) in zip(facts, EXPECTED[f"{family}-tags"], strict=True):
                    self.assertEqual([row["kind"], row["value"], row["end"]], place)
                    self.assertAlmostEqual(row["confidence"], score, delta=1e-4)
                labels = self.rows("classify", MODELS / f"{family}-labels")
                for row, scores in zip(labels, EXPECTED[f"{family}-labels"], strict=True):
                    for label, score in scores.items():
                        self.assertAlmostEqual(row[f"p_{label}"], score, delta=1e-4)

    def test_old_and_wrapped_layouts_give_the_same(self) -> None:
        def old(name: str) -> str:
            return "module." + name.replace("Norm.weight", "Norm.gamma").replace("Norm.bias", "Norm.beta")

        for family in FAMILIES:
            model = MODELS / f"{family}-tags"
            self.assertEqual(self.rows("extract", self.changed(model, old, model_type=None, architectures=None)),
                             self.rows("extract", model))
        self.assertEqual(self.rows("classify", self.changed(LABELS, lambda name: name.removeprefix("bert."))),
                         self.rows("classify", LABELS))

    def test_windows_cut_no_mention(self) -> None:
        # Without attention and positions, a word has the same tag in every window.
        model = self.changed(TAGS, zero=("value.weight", "position_embeddings.weight"),
                             id2label=dict(enumerate(["O", "I-a", "I-a", "I-b", "I-b"])))
        self.write_notes(LONG)
        rows = self.rows("extract", model)
        self.assertTrue(any(len(row["value"]) > 20 for row in rows))
        self.assertGreater(rows[-1]["end"], len(LONG) - 50)
        self.assertEqual([LONG[row["begin"]:row["end"]] for row in rows], [row["value"] for row in rows])
        self.assertEqual(mentions(self.rows("extract", model, "--window=9")), mentions(rows))
        windows = self.rows("classify", LABELS, "--per=window")
        self.assertEqual((windows[0]["begin"], windows[-1]["end"]), (0, len(LONG.rstrip())))
        for before, after in itertools.pairwise(windows):
            self.assertTrue(before["begin"] < after["begin"] < before["end"])

    def test_a_result_does_not_depend_on_the_other_notes(self) -> None:
        self.write_notes(*EXPECTED["texts"], " ", LONG, "x" * 90 + "\n" * 200 + "😀", *EXPECTED["texts"])
        for command, model in (("extract", MODELS / "modernbert-tags"), ("classify", MODELS / "xlm-roberta-labels")):
            for backend in ("--backend=plain-fp32", "--backend=plain-int8"):
                self.assertEqual(self.rows(command, model, backend, "--batch=1", "--threads=1"),
                                 self.rows(command, model, backend, "--threads=2"))

    def test_eval_scores_the_kinds_and_labels_of_the_model(self) -> None:
        self.assertEqual([row["value"] for row in self.rows("extract", TAGS, "--kind=sign")], ["she takes"])
        text = EXPECTED["texts"][0]
        self.write_notes(text)
        facts, label = self.rows("extract", TAGS), self.rows("classify", LABELS)[0]["label"]
        known = {kind: [row["value"] for row in facts if row["kind"] == kind] for kind in ("drug", "sign")}
        self.write_notes({"prompt": text + "\nFacts:", "completion": json.dumps(known | {"dose": ["dry"]})})
        report = self.succeed("eval", "extraction", "--model", TAGS, "--data=notes.jsonl")
        self.assertRegex(report, r"all +2 +2 +100\.0 +100\.0")
        self.assertIn("1 facts of the notes are left out", report)
        other = "mild" if label != "mild" else "none"
        self.write_notes(*({"prompt": text, "completion": one} for one in (label, label.upper(), label, other)))
        self.assertRegex(self.succeed("eval", "classification", "--model", LABELS, "--data=notes.jsonl"),
                         r"accuracy +75\.0 \(.*\) +75\.0")

    def test_python_and_files_get_the_same_rows(self) -> None:
        self.environment |= {"PYTHONPATH": str(SOURCE / "python"), "HIPPOCRYPT_PROGRAM": str(PROGRAM)}
        code = f"import hippocrypt; hippocrypt.extract('notes.jsonl', model={str(TAGS)!r}, output='facts.jsonl')"
        subprocess.run([sys.executable, "-c", code], cwd=self.folder, check=True, env=self.environment)
        self.assertEqual([json.loads(line) for line in (self.folder / "facts.jsonl").read_text().splitlines()],
                         self.rows("extract", TAGS))

    def test_inspect_describes_the_head(self) -> None:
        described = json.loads(self.succeed("model", "inspect", MODELS / "xlm-roberta-labels", "--json"))
        self.assertEqual((described["shape"]["family"], described["shape"]["max_context"]), ("roberta", 46))
        self.assertEqual(described["classifier"],
                         {"task": "classification", "labels": ["mild", "severe", "none"], "multi_label": True})

    def test_other_commands_say_what_to_use(self) -> None:
        self.write_config(TAGS)
        model = f"--model={TAGS}"
        for command in (["generate", model, "--prompt=a"], ["eval", "perplexity", model, "--text=notes.jsonl"],
                        ["model", "convert", str(TAGS), "out"], ["train", "run.toml"], ["simulate", "run.toml"],
                        ["classify", "notes.jsonl", model]):
            self.assertIn("`hippocrypt extract`", self.refusal(*command))
        for flag, remedy in (("--free", "leave out"),
                             ("--adapter=.", "adapter_config.json"), ("--window=47", "46 or less"),
                             ("--kind=a", "drug, sign")):
            self.assertIn(remedy, self.refusal("extract", "notes.jsonl", model, flag))

    def test_a_model_that_would_be_misread_is_refused(self) -> None:
        cases: list[tuple[dict[str, Any], str]] = [
            ({"rename": lambda name: name.replace("classifier", "cls.predictions")}, "without a head"),
            ({"rename": lambda name: name.replace("classifier.bias", "crf.start")}, "crf.start"),
            ({"rename": lambda name: name.replace("pooler", "encoder.layer.1.adapter")}, "another architecture"),
            ({"position_embedding_type": "relative_key"}, "relative_key"), ({"hidden_act": "relu"}, "relu"),
            ({"problem_type": "regression"}, "regression"), ({"architectures": None}, "architectures"),
            ({"id2label": {"0": "a"}}, "id2label"), ({"id2label": dict(enumerate("aAb"))}, "once"),
            ({"type_vocab_size": 1, "model_type": None, "architectures": None}, "model_type"),
            ({"type_vocab_size": 2**60}, "token_type_embeddings"), ({"num_hidden_layers": 3}, "layer.2")]
        for change, cause in cases:
            self.assertIn(cause, self.refusal("classify", "notes.jsonl", "--model", self.changed(LABELS, **change)))

    def test_doubtful_labels_and_tokenizers_get_a_warning(self) -> None:
        self.write_notes("no rash", "\u200b")
        self.assertNotRegex(self.start("extract", "notes.jsonl", "--model", TAGS).communicate()[1], "warning|not read")
        model = self.changed(TAGS, id2label=None)
        tokenizer = json.loads((model / "tokenizer.json").read_text().replace('"##', '"A'))
        (model / "tokenizer.json").write_text(json.dumps(tokenizer | {"post_processor": None}))
        errors = self.start("extract", "notes.jsonl", "--model", model).communicate()[1]
        for cause in ("do_lower_case", "CLS", "no label O"):
            self.assertRegex(errors, f"warning: .*{cause}")
        tokenizer["normalizer"]["lowercase"] = False
        (model / "tokenizer.json").write_text(json.dumps(tokenizer))
        for config, is_unclear in (("{}", True), ('{"do_lower_case": false}', False)):
            (model / "tokenizer_config.json").write_text(config)
            errors = self.start("extract", "notes.jsonl", "--model", model).communicate()[1]
            self.assertEqual("transformers lowercases" in errors, is_unclear)

    def test_plan_counts_the_windows_that_are_read(self) -> None:
        self.write_notes(LONG, "no rash")
        self.write_config(LABELS)
        windows = self.rows("classify", LABELS, "--per=window")
        plan = json.loads(self.succeed("plan", "run.toml", "--backend=auto", "--json"))
        self.assertEqual((plan["windows"], plan["tokens"]), (len(windows), sum(row["tokens"] + 2 for row in windows)))
        self.assertIsNotNone(plan["time"]["run_seconds"])
        self.assertEqual(plan["server"]["run"], {"up": 0, "down": 0})

    def test_a_client_part_extracts_through_a_real_server(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        subprocess.run([SOURCE / "scripts/make_federation", self.folder, "--server", f"localhost:{port}"], check=True,
                       capture_output=True, env=self.environment | {"PATH": f"{PROGRAM.parent}:/usr/bin:/bin"})
        for party in ("server", "st-anna"):
            shutil.rmtree(self.folder / party / "model")
        shutil.copytree(TAGS, self.folder / "server/model")
        shutil.copy(self.folder / "notes.jsonl", self.folder / "st-anna")
        server = self.enterContext(subprocess.Popen(
            [PROGRAM.parent / "server/hippocrypt-server", "server/site.toml"], cwd=self.folder, env=self.environment,
            text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        self.addCleanup(server.kill)
        self.assertTrue(any(str(port) in line for line in server.stdout or []))
        site = "--site=st-anna/site.toml"
        self.succeed("model", "client-part", TAGS, "st-anna/model")
        self.assertEqual(mentions(self.rows("extract", None, site)), mentions(self.rows("extract", TAGS)))
        self.assertIn("is an encoder", self.refusal("generate", site, "--prompt=a"))
        self.assertIn("is an encoder", self.refusal("join", "st-anna/site.toml"))
        self.assertGreater(json.loads(self.succeed("plan", "st-anna/site.toml", "--json"))["server"]["run"]["up"], 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
