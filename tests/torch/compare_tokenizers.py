#!/usr/bin/env python3
"""Compares token IDs, offsets and words with those of Hugging Face's `tokenizers` 0.23 (1.0 has no offsets).

Two differences are intended, and `Reference` makes up for them. Their Unigram model finds special tokens in plain
text, and all their offsets are too small if a character map deletes the first character of a text.
"""

import argparse
import csv
import json
import random
import subprocess
import sys
import tarfile
import tempfile
import time
import unicodedata
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

from tokenizers import Tokenizer
from transformers import AutoTokenizer

PHRASES = ["The patient", "fever", "FEVER", "120/80", "0000000", "....", "'s", " ", " ", "  ", "\r\n", "\t", "naïve",
           "İ", "ΟΔΟΣ", "e\u0301", "\u0323", "\u0307", "ﬁ", "½", "㎎", "中", "한", "\u1112\u1161", "\u11ab", "\u11a7",
           "\u200d", "\ufe0f", "\ufeff", "\ufffd", "\0", "▁", "##", "``", "🇩🇪", "[SEP]", "[UNK]", "[unused1]", "</s>",
           "<mask>", "<unk>", "x" * 50]


def strings_in(value: object) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, dict | list):
        for item in value.values() if isinstance(value, dict) else value:
            yield from strings_in(item)


def corpus_texts(folder: Path) -> Iterator[str]:
    csv.field_size_limit(sys.maxsize)
    for path in sorted(folder.rglob("*")):
        if path.name.endswith(".tar.gz"):
            with tarfile.open(path) as archive:
                for member in archive:
                    if member.name.endswith(".txt") and (content := archive.extractfile(member)):
                        yield content.read().decode(errors="replace")
        elif path.suffix in (".csv", ".jsonl", ".txt"):
            with path.open(newline="", encoding="utf-8", errors="replace") as lines:
                for row in csv.reader(lines) if path.suffix == ".csv" else lines:
                    yield from strings_in(json.loads(str(row)) if path.suffix == ".jsonl" else row)


def random_texts(count: int) -> Iterator[str]:
    """Mixes phrases and characters. Every category of Unicode, including the unassigned, is equally likely."""
    by_category = defaultdict(list)
    for code in (*range(0xD800), *range(0xE000, 0x34000), *range(0xE0000, 0xE0200), 0x10FFFD, 0x10FFFF):
        by_category[unicodedata.category(chr(code))].append(chr(code))
    pools = [*by_category.values(), *[PHRASES] * 20, *[[chr(code) for code in range(0x400)]] * 10]
    draw = random.Random(1)
    for _ in range(count):
        yield "".join(map(draw.choice, draw.choices(pools, k=draw.randrange(30))))


class Reference:
    def __init__(self, folder: Path) -> None:
        if (folder / "tokenizer.json").exists():
            file = json.loads((folder / "tokenizer.json").read_bytes())
        else:
            file = json.loads(AutoTokenizer.from_pretrained(folder).backend_tokenizer.to_str())
        if isinstance(pieces := file["model"]["vocab"], list):
            for token in file["added_tokens"]:
                if token["special"] and token["id"] < len(pieces):
                    token["content"] = pieces[token["id"]][0] = f"special token {token['id']}"
        self.tokenizer = Tokenizer.from_str(json.dumps(file | {"truncation": None, "padding": None}))
        self.tokenizer.encode_special_tokens = True
        self.has_character_map = "Precompiled" in str(file["normalizer"])
        self.seconds = 0.0

    def locate(self, text: str) -> list[int]:
        skip = 0
        while self.has_character_map and skip < len(text) and self.deletes(text[skip]):
            skip += 1
        self.seconds -= time.perf_counter()
        encoding = self.tokenizer.encode(text[skip:])
        self.seconds += time.perf_counter()
        numbers: list[int] = []
        for token, (begin, end), word in zip(encoding.ids, encoding.offsets, encoding.word_ids, strict=True):
            numbers += (token, 0, 0, -1) if word is None else (token, begin + skip, end + skip, word)
        return numbers

    def deletes(self, character: str) -> bool:
        return bool(self.tokenizer.normalizer.normalize_str(f"0{character}0") == "00")


def count_differences(program: Path, folder: Path, texts: list[str]) -> int:
    reference, differences, tokens = Reference(folder), 0, 0
    with tempfile.TemporaryFile() as lines:
        run = subprocess.run([program, folder], input="".join(json.dumps(text) + "\n" for text in texts), text=True,
                             stdout=lines, stderr=subprocess.PIPE, check=False)
        assert run.returncode == 0, run.stderr
        lines.seek(0)
        for text, line in zip(texts, lines, strict=True):
            ours, theirs = json.loads(line), reference.locate(text)
            tokens += len(theirs) // 4
            differences += ours != theirs
            if ours != theirs and differences <= 5:
                at = next(i for i in range(0, len(ours) + 1, 4) if ours[i:i + 4] != theirs[i:i + 4])
                begin = max(0, (ours[at:] or theirs[at:])[1] - 3)
                print(f"  from {begin}, {text[begin:begin + 12]!a}: {ours[at:at + 8]}, not {theirs[at:at + 8]}")
    print(f"{folder}: {differences} of {len(texts)} texts differ; {tokens} tokens in {float(run.stderr):.2f} s "
          f"(tokenizers: {reference.seconds:.2f} s)", flush=True)
    return differences


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the built tests/torch/locate_tokens")
    parser.add_argument("models", type=Path, nargs="+", help="folders with tokenizers")
    parser.add_argument("--corpora", type=Path, help="folder with CSV, JSON Lines, text and brat archives")
    parser.add_argument("--random", type=int, default=50_000, help="number of seeded random texts")
    flags = parser.parse_args()
    texts = list(dict.fromkeys([*random_texts(flags.random), *(corpus_texts(flags.corpora) if flags.corpora else ())]))
    sys.exit(sum(count_differences(flags.program, folder, texts) for folder in flags.models) > 0)


if __name__ == "__main__":
    main()
