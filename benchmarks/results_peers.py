"""Trains another library on NOTES, and writes its predictions for the held-out ones to TABLE.

It prints the processor time of training alone, without imports, loading and prediction.
"""

import argparse
import random
import time
from collections.abc import Iterator
from pathlib import Path

import opacus
import peft
import torch
import transformers
from local_runs import write_notes
from measured_run import keep_freed_memory
from results_corpora import Note, part, read_lines, text_of

IGNORED, BATCH, EPOCHS = -100, 16, 3
PRIVATE_BATCH, PRIVATE_EPOCHS = 192, 5


def by_length(notes: list[Note]) -> list[list[Note]]:
    """Returns batches that need little padding."""
    ordered = sorted(notes, key=lambda note: (len(note["tokens"]), random.random()))
    return [ordered[first:first + BATCH] for first in range(0, len(ordered), BATCH)]


def padded(notes: list[Note], key: str, filler: int) -> torch.Tensor:
    rows = [torch.tensor(note[key]) for note in notes]
    return torch.nn.utils.rnn.pad_sequence(rows, batch_first=True, padding_value=filler)


class Tagger:
    """PEFT's token classification: LoRA on all matrices, and a BIO tag on a word's first token."""

    def __init__(self, name: str, notes: list[Note], rank: int) -> None:
        self.kinds = sorted({span["kind"] for note in notes for span in note.get("spans", [])})
        self.tokenizer = transformers.AutoTokenizer.from_pretrained(name)
        base = transformers.AutoModelForTokenClassification.from_pretrained(
            name, num_labels=2 * len(self.kinds) + 1)
        self.model = peft.get_peft_model(base, peft.LoraConfig(
            task_type="TOKEN_CLS", r=rank, lora_alpha=2 * rank,
            target_modules=["query", "key", "value", "dense"])).train()
        self.trained = [each for each in self.model.parameters() if each.requires_grad]
        self.notes = [self.encode(note) for note in notes]

    def encode(self, note: Note) -> Note:
        """Where mentions overlap, the shorter one keeps its words."""
        encoded = self.tokenizer(text_of(note), truncation=True)
        words = {encoded.word_to_tokens(word).start: encoded.word_to_chars(word)
                 for word in encoded.word_ids() if word is not None}
        tags = [0 if token in words else IGNORED for token in range(len(encoded.input_ids))]
        for span in sorted(note.get("spans", []), key=lambda span: span["start"] - span["end"]):
            inside = [token for token, word in words.items()
                      if word.start < span["end"] and span["start"] < word.end]
            for token in inside:
                tags[token] = 2 * self.kinds.index(span["kind"]) + (1 if token == inside[0] else 2)
        return note | {"tokens": encoded.input_ids, "tags": tags, "words": words}

    def logits(self, notes: list[Note]) -> torch.Tensor:
        padding = self.tokenizer.pad_token_id
        tokens = padded(notes, "tokens", padding)
        return self.model(input_ids=tokens, attention_mask=tokens != padding).logits

    def loss(self, notes: list[Note]) -> torch.Tensor:
        return torch.nn.functional.cross_entropy(
            self.logits(notes).mT, padded(notes, "tags", IGNORED), reduction="sum") / len(notes)

    def train(self) -> None:
        epochs = [by_length(part(self.notes, "train")) for _ in range(EPOCHS)]
        batches = [batch for epoch in epochs for batch in random.sample(epoch, len(epoch))]
        optimizer = torch.optim.AdamW(self.trained, lr=2e-3)
        schedule = transformers.get_linear_schedule_with_warmup(optimizer, 10, len(batches))
        for batch in batches:
            self.loss(batch).backward()
            torch.nn.utils.clip_grad_norm_(self.trained, 1)
            optimizer.step()
            optimizer.zero_grad()
            schedule.step()

    def train_privately(self, epsilon: float) -> None:
        notes = part(self.notes, "train")
        rate = PRIVATE_BATCH / len(notes)
        steps = round(PRIVATE_EPOCHS / rate)
        noise = opacus.accountants.utils.get_noise_multiplier(
            target_epsilon=epsilon, target_delta=1e-5, sample_rate=rate, steps=steps,
            accountant="prv")
        self.model = opacus.GradSampleModule(self.model, strict=False)
        adam = torch.optim.AdamW(self.trained, lr=8e-3)
        schedule = transformers.get_linear_schedule_with_warmup(adam, 3, steps)
        optimizer = opacus.optimizers.DPOptimizer(adam, noise_multiplier=noise, max_grad_norm=1,
                                                  expected_batch_size=PRIVATE_BATCH)
        for _ in range(steps):
            batches = by_length([note for note in notes if random.random() < rate])
            for batch in batches:
                self.loss(batch).backward()
                optimizer.signal_skip_step(batch is not batches[-1])
                optimizer.step()
                optimizer.zero_grad()
            schedule.step()

    def facts(self, note: Note, tags: list[int]) -> Iterator[Note]:
        """A mention is a B and the I of its kind that follow."""
        words = [(tags[token], word) for token, word in note["words"].items()]
        for first, (tag, word) in enumerate(words):
            if tag % 2 == 0:
                continue
            last = first
            while last + 1 < len(words) and words[last + 1][0] == tag + 1:
                last += 1
            yield {"note": note["note_id"], "kind": self.kinds[tag // 2],
                   "value": text_of(note)[word.start:words[last][1].end]}

    def predict(self) -> Iterator[Note]:
        self.model.eval().requires_grad_(False)
        for batch in by_length(part(self.notes, "heldout")):
            for note, tags in zip(batch, self.logits(batch).argmax(-1).tolist(), strict=True):
                yield from self.facts(note, tags)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("peer", choices=["peft", "opacus"])
    parser.add_argument("notes", type=Path, metavar="NOTES")
    parser.add_argument("table", type=Path, metavar="TABLE")
    parser.add_argument("--model", required=True)
    parser.add_argument("--epsilon", type=float, required=True)
    parser.add_argument("--seed", type=int, required=True)
    arguments = parser.parse_args()
    keep_freed_memory()
    torch.set_num_threads(1)  # Idle threads would add to the processor time.
    transformers.set_seed(arguments.seed)
    notes, is_private = read_lines(arguments.notes), arguments.peer == "opacus"
    peer = Tagger(arguments.model, notes, rank=8 if is_private else 16)
    began = time.process_time()
    if is_private:
        peer.train_privately(arguments.epsilon)
    else:
        peer.train()
    print(time.process_time() - began)
    write_notes(arguments.table, peer.predict())


if __name__ == "__main__":
    main()
