#!/usr/bin/env python3
"""Compares a published decoder with transformers: its perplexity, and its answer after two private steps."""

import argparse
import os
import re
from pathlib import Path
from typing import Any

from local_runs import ROOT, Program
from written_answers import MEQSUM, QUESTION, meqsum_rows, write_rows

TEXT, NOTE, ADAPTER = Path("text.txt"), Path("note.txt"), Path("runs/two-steps/adapter")


def score(program: Program, model: str, backend: str) -> None:
    for start in ("first", "second"):
        done = program.run("eval", "perplexity", "--model", model, "--text", TEXT, "--window=1024",
                           "--backend", backend, "--json")
        print(f"{backend}, {start} start: {done.result()}; {done}", flush=True)


def train(program: Program, model: str, rows: list[dict[str, str]]) -> None:
    """Each step takes four patients through all layers, and a fifth is held out."""
    notes = write_rows(Path("pairs.csv"), [*rows[:4], rows[4] | {"split": "heldout"}])
    settings = ("run.steps_per_round=2", "privacy.sampling_rate=1", "task.max_answer_tokens=24",
                "adapter.sentence_selector=false", "training.full_weight_loss=0")
    program.run("init", "--output=two-steps.toml", "--practice", "--model", model, "--notes", notes, *MEQSUM, QUESTION,
                "--epsilon=8", "--patients=4", "--rounds=1", "--backend=plain-int8",
                *(f"--set={one}" for one in settings))
    done = program.run("train", "two-steps.toml")
    print(f"{done.output}two steps with their verdict: {done}")
    answer = program.run("generate", "--adapter", ADAPTER, "--prompt-file", NOTE, "--json").result()
    print(f"our answer after {answer['prompt_tokens']} tokens: {answer['outputs'][0]['text']!r}", flush=True)


def ask_transformers(model: str) -> None:
    """Runs the lines of the model card, which load the adapter with PEFT."""
    (lines,) = re.findall(r"^import torch\n.*?(?=^```)", (ADAPTER / "README.md").read_text(), re.M | re.S)
    card: dict[str, Any] = {"BASE": model, "ADAPTER": ADAPTER, "NOTE": NOTE.read_text()}
    exec(lines, card)
    print(f"PEFT's answer after {len(card['ids'])} tokens: {card['answer']!r}")
    ids = card["tokenizer"](TEXT.read_text(), return_tensors="pt").input_ids
    with card["torch"].no_grad(), card["model"].disable_adapter():
        perplexity = card["model"](ids, labels=ids).loss.exp().item()
    print(f"transformers in {card['model'].dtype}: perplexity {perplexity:.4f} on {ids.numel()} tokens")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("model", help="a downloaded model, such as HuggingFaceTB/SmolLM3-3B")
    parser.add_argument("corpora", type=Path, help="folder with meqsum/")
    parser.add_argument("work", type=Path, help="an empty folder")
    parser.add_argument("--backends", nargs="*", default=["plain-int8", "encrypted"])
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    flags = parser.parse_args()
    program, rows = Program(flags.program.resolve(), flags.work.resolve()), meqsum_rows(flags.corpora, "train")
    os.chdir(program.folder)
    TEXT.write_text(" ".join(" ".join(row["message"] for row in rows[5:]).split()[:380]))
    NOTE.write_text(rows[4]["message"])
    for backend in flags.backends:
        score(program, flags.model, backend)
    train(program, flags.model, rows)
    ask_transformers(flags.model)


if __name__ == "__main__":
    main()
