#!/usr/bin/env python3
"""Measures how much a note's layout changes its mentions and assertions."""

import argparse
import collections
import csv
import re
import tempfile
import textwrap
from collections.abc import Iterator
from pathlib import Path

from document_corpora import Note, extract, lines_of, strict_f1, train
from local_runs import ROOT, Program
from results_clinical import find
from results_corpora import part, read_corpus, read_lines, text_of

DENIED_LIST = re.compile(r"\b(?:denies|denied|negative for)(?: any)? ((?:[a-z ]{3,30}, ){2,}[a-z ]{3,30})\.", re.I)
LAST_POSITION = 6


def joined(notes: list[Note], count: int) -> Iterator[Note]:
    for first in range(0, len(notes), count):
        text, spans = "", []
        for note in notes[first:first + count]:
            spans += [span | {"start": span["start"] + len(text), "end": span["end"] + len(text)}
                      for span in note["spans"]]
            text += note["text"] + " "
        yield notes[first] | {"text": text[:-1], "spans": spans}


def wrapped(note: Note, width: int) -> Note:
    """Replaces blanks with line breaks, so that the offsets stay."""
    lines = textwrap.wrap(note["text"], width + 1, break_long_words=False, break_on_hyphens=False,
                          drop_whitespace=False)
    return note | {"text": re.sub(" \0|\0 ", "\n", "\0".join(lines)).replace("\0", "")}


def sentences(program: Program, corpora: Path, heldout: str) -> None:
    notes = [{"patient_id": str(i), "note_id": str(i), "split": note["split"], "text": text_of(note),
              "spans": [span for span in note.get("spans", []) if "value" not in span]}
             for i, note in enumerate(read_corpus(program, "phee", corpora, heldout))]
    run, scored = train(program, part(notes, "train"), 3000), part(notes, "heldout")
    paragraphs = list(joined(scored, 15))
    for title, own in (("single sentences", scored), ("wrapped at 60", [wrapped(note, 60) for note in scored]),
                       ("paragraphs of 15", paragraphs), ("… wrapped", [wrapped(note, 60) for note in paragraphs])):
        print(f"PHEE, {title}: {strict_f1(program, run, own):.1f}", flush=True)


def documents(program: Program, folder: Path, heldout: str, by_lines: bool) -> None:
    notes = read_lines(folder / "train.jsonl")
    scored = read_lines(folder / ("test.jsonl" if heldout == "test" else "development.jsonl"))
    patients = len({note["patient_id"] for note in notes})
    print(f"{folder.name}, documents: {strict_f1(program, train(program, notes, patients), scored):.1f}", flush=True)
    if by_lines:
        run = train(program, list(lines_of(notes)), patients)
        print(f"{folder.name}, lines as notes: {strict_f1(program, run, list(lines_of(scored))):.1f}", flush=True)


def denied_lists(corpora: Path, pattern: str) -> Iterator[Note]:
    for file in sorted(find(corpora, "MTS-Dialog-TrainingSet.csv").parent.glob(pattern)):
        with file.open(encoding="utf-8", newline="") as rows:
            for row in csv.DictReader(rows):
                for match in DENIED_LIST.finditer(row["section_text"]):
                    at, name = match.start(1), f"{file.stem} {row['ID']} {match.start()}"
                    yield {"patient_id": name, "note_id": name, "text": row["section_text"],
                           "spans": [{"start": at + item.start(1), "end": at + item.end(1), "label": "phrase"}
                                     for item in re.finditer(r"(?:^|, )(?:or |and )?([^,]+)", match[1])]}


def negation(program: Program, corpora: Path) -> None:
    notes = part(read_corpus(program, "negex", corpora, "test"), "train")
    run = train(program, notes, 1100, "--task=assertion")
    for title, pattern in (("training file", "*Training*.csv"), ("other files", "*-[TV][ea]*.csv")):
        seen: collections.Counter[str] = collections.Counter()
        absent: dict[int, list[bool]] = {}
        for row in extract(program, run, denied_lists(corpora, pattern)):
            seen[row["note"]] += 1
            absent.setdefault(min(seen[row["note"]], LAST_POSITION), []).append(row["assertion"] == "absent")
        shares = "; ".join(f"{position}: {sum(own)} of {len(own)}" for position, own in absent.items())
        print(f"MTS-Dialog, {title}, absent by position: {shares}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("corpora", type=Path, help="Folder that holds the unpacked corpora, at any depth")
    add("--documents", type=Path, nargs="*", default=[], help="Folders with train, development and test.jsonl")
    add("--lines", action="store_true", help="Also train and score the documents' lines as separate notes")
    add("--parts", nargs="*", choices=["sentences", "negation"], default=["sentences", "negation"])
    add("--heldout", choices=["test", "dev"], default="test", help="Split that is scored")
    add("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        program = Program(arguments.program.absolute(), Path(folder))
        for own in arguments.documents:
            documents(program, own, arguments.heldout, arguments.lines)
        if "sentences" in arguments.parts:
            sentences(program, arguments.corpora, arguments.heldout)
        if "negation" in arguments.parts:
            negation(program, arguments.corpora)


if __name__ == "__main__":
    main()
