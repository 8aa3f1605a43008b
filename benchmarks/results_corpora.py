"""Reads the corpora of the results page from their authors' files."""

import json
import random
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from local_runs import Program, write_notes
from results_clinical import cantemist_folders, find, nubes_sentences, place_sentence

Note = dict[str, Any]

PHEE_KINDS = ("Age", "Treat-Disorder=disorder", "Dosage=dose", "Drug", "Effect", "Route")
NCBI_KINDS = ("SpecificDisease", "DiseaseClass", "Modifier", "CompositeMention")
PHRASE_CORPORA = ("negex", "nubes")
PROMPT_END = "\nFacts:"
SENTENCE_BREAK = re.compile(r"(?<=[.!?])\s+(?=[A-Z])|\n|\Z")
MIN_CHARACTERS = 3  # Shorter pieces are initials.


def read_lines(file: Path) -> list[Note]:
    with file.open(encoding="utf-8") as lines:
        return [json.loads(line) for line in lines]


def part(notes: list[Note], split: str) -> list[Note]:
    return [note for note in notes if note["split"] == split]


def text_of(note: Note) -> str:
    return str(note["prompt"]).removesuffix(PROMPT_END)


def sentences_of(abstract: Note) -> Iterator[Note]:
    """Yields each sentence as a patient of its own. No mention is divided."""
    text, mentions, start = text_of(abstract), abstract.get("spans", []), 0
    for gap in SENTENCE_BREAK.finditer(text):
        if any(span["start"] < gap.start() < span["end"] for span in mentions):
            continue
        sentence, name = text[start:gap.start()], f"{abstract['patient_id']}_{start}"
        spans = [span | {"start": span["start"] - start, "end": span["end"] - start}
                 for span in mentions if start <= span["start"] < gap.start()]
        diseases = list(dict.fromkeys(sentence[span["start"]:span["end"]] for span in spans))
        if len(sentence.strip()) >= MIN_CHARACTERS:
            yield {"patient_id": name, "note_id": name, "split": abstract["split"],
                   "prompt": sentence + PROMPT_END, "spans": spans,
                   "completion": json.dumps({"disease": diseases} if diseases else {})}
        start = gap.end()


def reading_flags(corpus: str, folder: Path, heldout: str) -> list[object]:
    brat = ["--patient", "file", "--heldout", heldout]
    if corpus == "phee":
        return [find(folder, "data/clean"), *brat, *(f"--kind={kind}" for kind in PHEE_KINDS)]
    return [find(folder, "standoff"), *brat, *(f"--kind={kind}=disease" for kind in NCBI_KINDS)]


def convert(program: Program, *flags: object) -> list[Note]:
    file = program.folder / "corpus.jsonl"
    file.unlink(missing_ok=True)
    program.run("notes", "convert", *flags, "--output", file)
    return read_lines(file)


def read_corpus(program: Program, corpus: str, folder: Path, heldout: str) -> list[Note]:
    if corpus in PHRASE_CORPORA:
        source = (find(folder, "Annotations-1-120-random.txt") if corpus == "negex"
                  else write_notes(program.folder / "nubes.jsonl", nubes_sentences(folder)))
        placed = [note | place_sentence(text_of(note), heldout) | {"note_id": str(row)}
                  for row, note in enumerate(convert(program, source, "--patient", "none"))]
        return part(placed, "train") + part(placed, "heldout")
    if corpus == "cantemist":
        return [note | {"split": split} for split, name in (("train", "train"), ("heldout", heldout))
                for cases in cantemist_folders(folder, name)
                for note in convert(program, cases, "--patient", "file", "--empty-annotations", "keep")]
    notes = convert(program, *reading_flags(corpus, folder, heldout))
    if corpus.startswith("ncbi"):
        # The corpus holds one abstract twice, as NAME.txt and NAME.1.txt.
        notes = list({text_of(note): note for note in notes}.values())
    if corpus == "ncbi":
        return [sentence for abstract in notes for sentence in sentences_of(abstract)]
    return notes


def deal(notes: list[Note], hospitals: int, seed: int) -> list[list[Note]]:
    """Divides the patients of each split evenly and at random."""
    patients: dict[object, list[Note]] = {}
    for row, note in enumerate(notes):
        patients.setdefault(note.get("patient_id", row), []).append(note)
    shuffled = random.Random(seed).sample(list(patients.values()), len(patients))
    shuffled.sort(key=lambda own: own[0]["split"])
    return [[note for own in shuffled[first::hospitals] for note in own] for first in range(hospitals)]
