"""The file mentions.py finds our mentions with transformers, and PyTorch's autograd gives our gradient."""

import json
import re
import shlex
import subprocess
import textwrap
import unittest
from pathlib import Path

import warm_worker
from program import SOURCE
from with_torch import TorchTest, flags

ENCODER = SOURCE / "data/encoder"
# One step of plain SGD on the head and LoRA together, which nothing clips.
ONE_STEP = flags("run.name=step", "adapter.start=runs/study", "head.rounds=0", "run.rounds=1", "run.steps_per_round=1",
                 "training.optimizer=sgd", "training.learning_rate=0.001", "training.warmup_steps=0",
                 "training.schedule=constant", "privacy.clip=1e5", "privacy.sampling_rate=1", "privacy.expected_lot=1",
                 "hospital.notes.notes=one.jsonl")


class MentionsTest(TorchTest):
    def write_lines(self, name: str, rows: list[dict]) -> None:
        (self.folder / name).write_text("".join(json.dumps(row) + "\n" for row in rows))

    def test_transformers_gives_our_mentions_and_our_gradient(self) -> None:
        lines = (SOURCE / "data/extraction/st-anna.jsonl").read_text().splitlines()[:130]
        notes = [{"patient_id": str(i), "prompt": note["prompt"], "completion": note["completion"]}
                 for i, note in enumerate(map(json.loads, lines))]
        self.write_lines("notes.jsonl", notes[:100])
        texts = [note["prompt"].removesuffix("\nFacts:") for note in notes[100:]]
        joined = [gap.join(texts[i::5]).replace(" mg", "mg")
                  for i, gap in enumerate((" ", "\n", "\r\n\r\n", " Dr. É. (e.g. 2.5) ", ", "))]
        joined += [textwrap.fill(joined[0], 43), "MEDICATIONS\n- " + "\n- ".join(texts[:3]),
                   "Denies:\n  " + joined[4].replace(". ", ", ") + "\nPlan: aspirin\t75 mg | fever",
                   "\u2028".join(texts[3:6]).replace(". ", "."), "Plan :  - " + "  - ".join(texts[6:9]),
                   "[ ] " + texts[9].replace(". ", " (-). [ ] "), "No " + joined[0].replace(". ", " but "),
                   " Denies Hep C. ".join(texts[10:12]) + " No C. diff. Takes no K. " + texts[12],
                   f"Family:\nMother: {texts[13]}\nPMH: {texts[14]}"]
        self.write_lines("new.jsonl", [{"note_id": str(i), "text": text} for i, text in enumerate(joined)])
        self.succeed("init", "--model", ENCODER, "--notes=notes.jsonl", "--epsilon=inf", "--patients=100", "--practice",
                     "--backend=plain-fp32", "--rounds=8", *flags("head.rounds=7", "privacy.sampling_rate=0.5"))
        self.succeed("train", "study.toml")
        self.succeed("merge", "--adapter=runs/study", "-o", "merged")
        self.succeed("extract", "new.jsonl", "--run=study", "--backend=plain-fp32", "-o", "ours.jsonl")
        one = {"text": "takes aspirin daily for chest pain", "spans": [{"start": 6, "end": 19, "kind": "drug"}]}
        self.write_lines("one.jsonl", [one | {"patient_id": split, "split": split} for split in ("train", "heldout")])
        self.succeed("train", "study.toml", *ONE_STEP)
        pages = (self.folder / "runs/study/adapter/README.md", SOURCE / "docs/how-to/other-software.md")
        for name, page in zip(("card", "manual"), pages, strict=True):
            (lines,) = re.findall(r"^import sys\n.*?(?=^```)", page.read_text(), re.M | re.S)
            (self.folder / f"{name}.txt").write_text(lines)
        command = warm_worker.command(Path(__file__).with_name("mentions_reference.py"), str(ENCODER))
        subprocess.check_call(shlex.split(command), cwd=self.folder)


if __name__ == "__main__":
    unittest.main()
