#!/usr/bin/env python3
"""Trains an extraction adapter with PEFT, without privacy, as a peer of one of our runs without noise."""

import argparse
import json
import random
import shutil
import time
from pathlib import Path

import torch
import transformers
from local_runs import Note, read_notes
from model_files import ModelFiles, Sentence
from torch_peer import add_adapter, load_model, micro_batches, summed_loss

RANK, BATCH, MICRO_BATCH, WARMUP_STEPS = 16, 8, 4, 10


def with_answer_lines(files: ModelFiles, note: Note) -> Sentence:
    """Tokenizes a note as training does with task.answer = "lines"."""
    facts = sorted(json.loads(note["completion"]).items())
    lines = [f"{kind}: {' '.join(value.split())}\n" for kind, values in facts for value in values]
    answer = [*files.encode("\n" + "".join(lines)), files.end]
    return Sentence(note, files.beginning + files.encode(note["prompt"]) + answer, len(answer))


def train_one_epoch(model: torch.nn.Module, sentences: list[Sentence], learning_rate: float) -> None:
    shuffled = random.Random(1).sample(sentences, len(sentences))
    batches = [shuffled[first:first + BATCH] for first in range(0, len(shuffled), BATCH)]
    trained = [parameter for parameter in model.parameters() if parameter.requires_grad]
    optimizer = torch.optim.AdamW(trained, lr=learning_rate, weight_decay=0, fused=True)
    schedule = transformers.get_linear_schedule_with_warmup(optimizer, WARMUP_STEPS, len(batches))
    for step, batch in enumerate(batches, 1):
        for part in micro_batches(batch, MICRO_BATCH):
            (summed_loss(model, part) / len(batch)).backward()
        torch.nn.utils.clip_grad_norm_(trained, 1.0)
        optimizer.step()
        schedule.step()
        optimizer.zero_grad()
        if step % 20 == 0:
            print(f"step {step} of {len(batches)}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("notes", type=Path, help="annotated sentences, as `hippocrypt notes convert` writes them")
    parser.add_argument("ours", type=Path, help="our adapter, whose record of the task is copied")
    parser.add_argument("output", type=Path, help="folder for PEFT's adapter")
    parser.add_argument("--model", default="HuggingFaceTB/SmolLM2-135M")
    parser.add_argument("--learning-rate", type=float, default=1e-3)
    arguments = parser.parse_args()
    arguments.output.mkdir(parents=True, exist_ok=True)
    shutil.copy(arguments.ours / "adapter_record.json", arguments.output)
    files = ModelFiles(arguments.model)
    sentences = [with_answer_lines(files, note) for note in read_notes(arguments.notes, "train")]
    model = add_adapter(load_model(files.folder), RANK, 2 * RANK)
    began = time.monotonic()
    train_one_epoch(model, sentences, arguments.learning_rate)
    model.save_pretrained(arguments.output)
    tokens = sum(len(sentence.tokens) for sentence in sentences)
    print(f"{len(sentences)} sentences of {tokens} tokens took {time.monotonic() - began:.0f} s")


if __name__ == "__main__":
    main()
