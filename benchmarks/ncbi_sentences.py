#!/usr/bin/env python3
"""Cuts the NCBI disease corpus into annotated notes of one sentence each, and prints JSON Lines."""

import argparse
import json
import re
from collections.abc import Iterator
from pathlib import Path

SENTENCE_BREAK = re.compile(r"(?<=[.!?])\s+(?=[A-Z])|\n|\Z")
MENTION = re.compile(r"^T\d+\t\S+ (\d+) (\d+)\t", re.MULTILINE)
SPLITS = {"train": "train", "test": "heldout"}
MIN_CHARACTERS = 3  # Shorter pieces are initials.


def sentences_of(abstract: Path) -> Iterator[tuple[str, list[str]]]:
    """Yields each sentence with its distinct diseases. No mention is divided."""
    text = abstract.read_text(encoding="utf-8")
    annotations = abstract.with_suffix(".ann").read_text(encoding="utf-8")
    mentions = sorted((int(begin), int(end)) for begin, end in MENTION.findall(annotations))
    start = 0
    for gap in SENTENCE_BREAK.finditer(text):
        if any(begin < gap.start() < end for begin, end in mentions):
            continue
        diseases = (text[begin:end] for begin, end in mentions if start <= begin < gap.start())
        yield text[start:gap.start()].strip(), list(dict.fromkeys(diseases))
        start = gap.end()


def notes_of(abstract: Path, split: str) -> Iterator[dict[str, str]]:
    for number, (sentence, diseases) in enumerate(sentences_of(abstract)):
        if len(sentence) < MIN_CHARACTERS:
            continue
        name = f"{abstract.stem}_{number}"
        facts = json.dumps({"disease": diseases} if diseases else {}, separators=(",", ":"))
        yield {"patient_id": name, "note_id": name, "pmid": abstract.stem, "split": split,
               "prompt": f"{sentence}\nFacts:", "completion": facts}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("corpus", type=Path, help="Folder with the brat files in train/ and test/")
    corpus = parser.parse_args().corpus
    if not all((corpus / folder).is_dir() for folder in SPLITS):
        raise SystemExit(f"{corpus} lacks train/ or test/; name the corpus's folder standoff")
    for folder, split in SPLITS.items():
        for abstract in sorted((corpus / folder).glob("*.txt")):
            # An abstract that the corpus holds twice is read once, from its copy NAME.1.txt.
            if abstract.with_suffix(".1.txt").exists():
                continue
            for note in notes_of(abstract, split):
                print(json.dumps(note))


if __name__ == "__main__":
    main()
