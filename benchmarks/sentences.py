#!/usr/bin/env python3
"""Joins the sentences of three corpora into paragraphs, and scores their ends beside pySBD and PyRuSH."""

import argparse
import csv
import importlib
import random
import sys
from collections.abc import Callable, Iterable
from itertools import accumulate
from pathlib import Path

from local_runs import ROOT
from results_clinical import find, place_sentence

Splitter = Callable[[str], Iterable[int]]
PARAGRAPH, MOST_SENTENCES = 10, 2000


def sentences_of(corpora: Path, name: str, heldout: str) -> list[str]:
    if name == "NegEx":
        with find(corpora, "Annotations-1-120-random.txt").open(encoding="utf-8", newline="") as file:
            texts = [row[2] for row in csv.reader(file, delimiter="\t")]
    elif name == "NUBes":
        files = sorted(find(corpora, "SAMPLE-001").parent.glob("*/*.txt"))
        texts = [line for file in files for line in file.read_text("utf-8").splitlines()]
    else:
        texts = [file.read_text("utf-8") for file in sorted(find(corpora, "clean").glob("*/*.txt"))]
    chosen = list({text.strip().lower(): text.strip() for text in texts
                   if text.strip() and place_sentence(text, heldout)["split"] == "heldout"}.values())
    random.Random(1).shuffle(chosen)
    return chosen[:MOST_SENTENCES]


def splitters(language: str) -> dict[str, Splitter]:
    sys.path.insert(0, str(ROOT / "python/adapter"))
    ours, pysbd, pyrush, loguru = map(importlib.import_module, ("note_structure", "pysbd", "PyRuSH", "loguru"))
    loguru.logger.remove()
    segmenter = pysbd.Segmenter(language=language, char_span=True)
    rush = pyrush.RuSH(str(Path(pyrush.__path__[0]).parent / "conf/rush_rules.tsv"))
    return {"rules 3": lambda text: (one.end for one in ours.find_sentences(text, 3)),
            "rules 1": lambda text: (one.end for one in ours.find_sentences(text, 1)),
            "pySBD": lambda text: (one.end for one in segmenter.segment(text)),
            "PyRuSH": lambda text: (one.end for one in rush.segToSentenceSpans(text))}


def f1_of(split: Splitter, sentences: list[str]) -> float:
    """The end of a paragraph does not count."""
    right = total = 0
    for first in range(0, len(sentences), PARAGRAPH):
        own = sentences[first:first + PARAGRAPH]
        text = " ".join(own)
        true = {end - 1 for end in accumulate(len(one) + 1 for one in own[:-1])}
        found = {len(text[:end].rstrip()) for end in split(text)} - {len(text)}
        right, total = right + len(true & found), total + len(true) + len(found)
    return 200 * right / total


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("corpora", type=Path, help="Folder that holds the unpacked corpora, at any depth")
    parser.add_argument("--heldout", choices=["test", "dev"], default="test", help="Split that is scored")
    arguments = parser.parse_args()
    for name, language in (("NegEx", "en"), ("NUBes", "es"), ("PHEE", "en")):
        sentences = sentences_of(arguments.corpora, name, arguments.heldout)
        scores = ", ".join(f"{title} {f1_of(split, sentences):.2f}" for title, split in splitters(language).items())
        print(f"{name}, {len(sentences)} sentences: {scores}", flush=True)


if __name__ == "__main__":
    main()
