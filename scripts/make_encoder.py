#!/usr/bin/env python3
"""Pretrains data/encoder, a tiny BERT, on synthetic notes.

    scripts/setup-torch
    build/torch/bin/python scripts/make_encoder.py [PROGRAM]

The model learns to fill in masked words, to name the speciality, and to tag facts in the
specialities that no example hospital has. The output layers are then discarded.
PROGRAM is hippocrypt, by default through scripts/run.
"""

import json
import random
import re
import string
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path
from typing import Any

import torch
from torch.nn.functional import cross_entropy
from torch.nn.utils.rnn import pad_sequence
from transformers import BertConfig, BertModel, BertTokenizer

ROOT = Path(__file__).resolve().parent.parent
EXAMPLES = ["cardiology", "neurology", "oncology"]
OTHERS = ["dermatology", "endocrinology", "gastroenterology", "general_surgery",
          "infectious_disease", "nephrology", "ophthalmology", "orthopaedics", "paediatrics",
          "psychiatry", "pulmonology", "urology"]
SPECIAL = ["[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]"]
WIDTH, CONTEXT, STEPS, BATCH = 64, 128, 3000, 16
IGNORED = -100

Note = dict[str, Any]
Example = tuple[torch.Tensor, torch.Tensor, int]  # tokens, their tags, and the speciality


def synthesize(program: str, specialities: list[str], *flags: str) -> list[Note]:
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "notes.jsonl"
        subprocess.run([program, "synth", "--speciality", *specialities, "--out", path, *flags],
                       check=True)
        rows = [json.loads(line) for line in path.read_text().splitlines()]
    return [{"text": row.get("text") or row["prompt"].removesuffix("\nFacts:" if i % 4 else ""),
             "speciality": (EXAMPLES + OTHERS).index(row["speciality"]),
             "facts": json.loads(row["completion"])
             if "completion" in row and specialities == OTHERS else None}
            for i, row in enumerate(rows)]


def make_tokenizer(notes: list[Note]) -> BertTokenizer:
    """Takes all characters, the common words, and common pieces of the other words."""
    words = Counter(word for note in notes
                    for word in re.findall(r"[a-z0-9]{2,}", note["text"].lower()))
    ranked = [word for word, _ in words.most_common()]
    pieces = Counter(("##" if i else "") + word[i:i + size]
                     for word in ranked[2000:] for size in (2, 3)
                     for i in range(len(word) - size + 1))
    letters = string.ascii_lowercase + string.digits
    tokens = [*SPECIAL, *string.punctuation, *letters, *("##" + letter for letter in letters),
              *ranked[:2000], *(piece for piece, _ in pieces.most_common())]
    vocabulary = list(dict.fromkeys(tokens))[:2560]
    return BertTokenizer(vocab={token: i for i, token in enumerate(vocabulary)},
                         model_max_length=CONTEXT)


def encode(note: Note, tokenizer: BertTokenizer, kinds: list[str]) -> Example:
    encoded = tokenizer(note["text"], truncation=True, return_offsets_mapping=True)
    tags = [IGNORED if note["facts"] is None else 0] * len(encoded["input_ids"])
    for kind, facts in (note["facts"] or {}).items():
        for fact in facts:
            first = note["text"].index(fact)
            for i, (begin, end) in enumerate(encoded["offset_mapping"]):
                if first <= begin < end <= first + len(fact):
                    tags[i] = 1 + 2 * kinds.index(kind) + (not note["text"][first:end].isalnum())
    return torch.tensor(encoded["input_ids"]), torch.tensor(tags), note["speciality"]


def new_model(vocabulary: int) -> BertModel:
    model = BertModel(BertConfig.from_dict({
        "vocab_size": vocabulary, "hidden_size": WIDTH, "num_hidden_layers": 3,
        "num_attention_heads": 4, "intermediate_size": 2 * WIDTH,
        "max_position_embeddings": CONTEXT, "initializer_range": 0.06,
        "hidden_dropout_prob": 0.0, "attention_probs_dropout_prob": 0.0}))
    # Positions that begin as waves let attention find a word's neighbours within this short run.
    angles = torch.arange(CONTEXT)[:, None] * torch.logspace(0.2, -1.7, WIDTH // 2)
    model.embeddings.position_embeddings.weight.data = 0.1 * torch.cat(
        [angles.sin(), angles.cos()], 1)
    return model


def pretrain(model: BertModel, examples: list[Example], tag_count: int) -> None:
    tagger, filler = (torch.nn.Linear(WIDTH, tag_count),
                      torch.nn.Linear(WIDTH, model.config.vocab_size))
    namer = torch.nn.Linear(WIDTH, len(EXAMPLES + OTHERS))
    weights = [values for part in (model, tagger, filler, namer) for values in part.parameters()]
    optimizer = torch.optim.AdamW(weights, fused=True)
    schedule = torch.optim.lr_scheduler.OneCycleLR(
        optimizer, 4e-3, total_steps=STEPS, pct_start=0.1)
    # Sorted examples give batches that need little padding.
    examples.sort(key=lambda example: (len(example[0]), random.random()))
    for step in range(STEPS):
        first = random.randrange(len(examples) - BATCH)
        batch = examples[first:first + BATCH]
        tokens = pad_sequence([example[0] for example in batch], True)
        tags = pad_sequence([example[1] for example in batch], True, IGNORED)
        masked = (torch.rand(tokens.shape) < 0.1) & (tokens >= len(SPECIAL))
        # Random words inside facts teach the model to tag by context.
        swapped = (torch.rand(tokens.shape) < 0.15) & (tags > 0)
        inputs = torch.where(
            swapped, torch.randint_like(tokens, 128, model.config.vocab_size), tokens)
        inputs[masked] = SPECIAL.index("[MASK]")
        states = model(inputs, attention_mask=tokens > 0, output_hidden_states=True).hidden_states
        tagging = sum(cross_entropy(tagger(one).flatten(0, 1), tags.flatten(), reduction="sum")
                      for one in states[2:]) / tags.numel()
        filling = cross_entropy(filler(states[-1][masked]), tokens[masked])
        specialities = torch.tensor([example[2] for example in batch])
        naming = sum(cross_entropy(namer(one.mean(1)), specialities) for one in states[2:])
        optimizer.zero_grad()
        (tagging + 0.2 * filling + 0.05 * naming).backward()
        torch.nn.utils.clip_grad_norm_(weights, 1.0)
        optimizer.step()
        schedule.step()
        if step % 500 == 499:
            print(f"step {step + 1}: tagging loss {tagging:.3f}, masked-word loss {filling:.3f}",
                  flush=True)


def main() -> None:
    program = sys.argv[1] if len(sys.argv) > 1 else str(ROOT / "scripts/run")
    random.seed(1)
    torch.manual_seed(1)
    torch.set_num_threads(1)
    notes = [*synthesize(program, OTHERS, "--task=extraction", "--seed=11", "--patients=7000",
                         "--invented=0.2"),
             *synthesize(program, EXAMPLES, "--task=extraction", "--seed=12", "--patients=1200"),
             *synthesize(program, EXAMPLES + OTHERS, "--seed=13", "--patients=1200")]
    kinds = sorted({kind for note in notes for kind in note["facts"] or {}})
    tokenizer = make_tokenizer(notes)
    model = new_model(len(tokenizer))
    pretrain(model, [encode(note, tokenizer, kinds) for note in notes], 1 + 2 * len(kinds))
    model.save_pretrained(ROOT / "data/encoder")
    (ROOT / "data/encoder/model.safetensors").chmod(0o644)
    tokenizer.backend_tokenizer.no_truncation()
    tokenizer.save_pretrained(ROOT / "data/encoder")


if __name__ == "__main__":
    main()
