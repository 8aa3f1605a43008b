"""The lines of a decoder's model card, and those of the manual, give our answers in transformers."""

import json
import re
import subprocess
import unittest
from pathlib import Path

from pairs import INSTRUCTION, write_chat_model, write_pairs
from program import MODEL, SOURCE
from with_torch import PYTHON, TORCH, TorchTest, flags

NOTE = "This man of 43 years has a cough. We diagnosed"
RUN_LINES = """
import json, sys
for names in json.load(sys.stdin):
    exec(names["lines"], names)
    print(json.dumps(names["answer"], default=float))
"""
LABELS = ("task.type=classification", 'task.labels=["0", "1", "2"]',
          'task.label_names=["dry cough", "dry rash", "fever"]',
          r'task.template="\"{x}\" {text}\nSign:"')
EXAMPLES = ('task.example_inputs=["A rash.", "A \\"{fever}\\"."]', 'task.example_answers=["1", "2"]')
SEVERAL = (*LABELS, "task.multi_label=true")
TASKS = {"text": (), "one": LABELS, "several": SEVERAL, "several-examples": (*SEVERAL, *EXAMPLES)}
FORMS = {"chat": ("task.format=chat",), "chat-examples": ("task.format=chat", *EXAMPLES),
         "plain": ("task.format=plain",)}


class CardTest(TorchTest):
    def train(self, name: str) -> dict[str, str]:
        """Returns the card's lines and the names that they use."""
        self.succeed("train", "study.toml", *flags(f"run.name={name}", "training.learning_rate=0.02", *TASKS[name],
                                                   "training.max_note_tokens=96", "training.max_patient_tokens=96"))
        return self.card_of(name, MODEL)

    def train_answers(self, form: str) -> dict[str, str]:
        """Does the same for written answers. The note is longer than the window."""
        self.succeed("init", "--model=chat", "--notes=pairs.csv", "--text=complaint", "--answer=advice", "--internal",
                     "--instruction", INSTRUCTION, "--hospital=a", "--rounds=2", f"--output={form}.toml",
                     *flags(*FORMS[form], "task.window=7", "task.max_answer_tokens=8",
                            "training.max_note_tokens=96"))
        self.succeed("train", f"{form}.toml")
        card = self.card_of(form, self.folder / "chat")
        return card | {"lines": card["lines"] + "answer = [answer, len(ids)]"}

    def card_of(self, name: str, base: Path) -> dict[str, str]:
        adapter = self.folder / "runs" / name / "adapter"
        (lines,) = re.findall(r"^import torch\n.*?(?=^```)", (adapter / "README.md").read_text(), re.M | re.S)
        return {"lines": lines, "BASE": str(base), "ADAPTER": str(adapter), "NOTE": NOTE}

    def test_the_lines_give_our_answers(self) -> None:
        (self.folder / "a.csv").write_text(
            "patient_id,text,label\n" + "".join(f"{i},Cough for {i} days.,{i % 3}\n" for i in range(12)))
        (self.folder / "new.csv").write_text(f"patient_id,text\n1,{NOTE}\n")
        self.write_config("study.toml", {"a": "a.csv"}, 'ledger = "run"\nnoise_multiplier = 0\nsampling_rate = 1')
        cases = [self.train(name) for name in TASKS]
        write_chat_model(MODEL, self.folder / "chat")
        write_pairs(self.folder / "pairs.csv")
        cases += [self.train_answers(form) for form in FORMS]
        page = (SOURCE / "docs/how-to/other-software.md").read_text()
        _, encoder, decoder = re.findall(r"^```python\n(.*?)^```", page, re.M | re.S)
        self.assertEqual(decoder, cases[0]["lines"])
        card = (self.folder / "runs/text/adapter/README.md").read_text()
        for lines in re.findall(r"^```sh\n(.*?)^```", page, re.M | re.S):
            self.assertIn(lines, card)
        (self.folder / "merged").symlink_to(SOURCE / "tests/terminal/encoders/bert-tags")
        printed = subprocess.check_output([PYTHON, "-c", RUN_LINES], text=True, cwd=self.folder, env=self.environment,
                                          input=json.dumps([*cases, {"lines": encoder, "NOTE": "a dry cough"}]))
        *results, mentions = map(json.loads, printed.splitlines())
        theirs = dict(zip([*TASKS, *FORMS], results, strict=True))
        for form in FORMS:
            written = self.result("generate", "--run", form, "--backend=plain-fp32", "--prompt", NOTE)
            self.assertEqual([written["outputs"][0]["text"], written["prompt_tokens"]], theirs[form])
        self.assertEqual(self.result("generate", "new.csv", "--run=chat-examples", *TORCH)["answer"],
                         theirs["chat-examples"][0])
        ours = self.result("generate", "--run=text", "--backend=plain-fp32", "--greedy", "--max-tokens=16",
                           "--prompt", NOTE)["outputs"][0]["text"]
        self.assertTrue(ours and theirs["text"].startswith(ours), (ours, theirs["text"]))
        for name in ("one", "several", "several-examples"):
            row = json.loads(self.succeed("classify", "new.csv", "--run", name, "--backend=plain-fp32",
                                          "--format=jsonl"))
            for label in "012":
                self.assertAlmostEqual(theirs[name][label] / row[f"p_{label}"], 1, delta=1e-3)
        self.assertIn(mentions[0]["entity_group"], ("drug", "sign"))


if __name__ == "__main__":
    unittest.main()
