#!/usr/bin/env python3
"""Measures extraction that starts from a list of terms: its F1, and its speed beside spaCy's PhraseMatcher."""

import argparse
import csv
import gzip
import random
import re
import statistics
import tempfile
import time
from pathlib import Path

from document_corpora import Note, marked_places, train
from local_runs import ROOT, Program, write_notes
from results_corpora import convert, part, read_lines, reading_flags, sentences_of, text_of

ANNOTATED = 50


def abstracts(program: Program, corpora: Path, heldout: str) -> tuple[list[Note], list[Note]]:
    """Returns NCBI's whole abstracts for training, and those that are scored."""
    notes = convert(program, *reading_flags("ncbi", corpora, heldout))
    return part(notes, "train"), part(notes, "heldout")


def phee_drugs(program: Program, corpora: Path, heldout: str) -> tuple[list[Note], list[Note]]:
    """Does the same for PHEE's sentences, with only their drugs."""
    notes = convert(program, *reading_flags("phee", corpora, heldout))
    for note in notes:
        note["spans"] = [span for span in note.get("spans", []) if kind_of(span) == "drug"]
    return part(notes, "train"), part(notes, "heldout")


def kind_of(span: Note) -> str:
    return str(span.get("label") or span["kind"])


def list_of_first_half(program: Program, training: list[Note], kind: str) -> tuple[list[Note], str]:
    """Writes the annotations of half the notes as a list. Returns the other half, and the list as KIND=FILE."""
    half, file = len(training) // 2, program.folder / "annotated.csv"
    terms = {" ".join(note["text"][span["start"]:span["end"]].split())
             for note in map(document, training[:half]) for span in note["spans"] if kind_of(span) == kind}
    with file.open("w", encoding="utf-8", newline="") as table:
        csv.writer(table).writerows([("term", "kind"), *((term, kind) for term in sorted(terms))])
    return training[half:], f"{kind}={file}"


def document(note: Note) -> Note:
    return {"patient_id": note["patient_id"], "note_id": note.get("note_id", note["patient_id"]),
            "text": note.get("text") or text_of(note), "spans": note.get("spans", [])}


def strict_f1(program: Program, notes: list[Note], kind: str, *flags: object) -> float:
    table = program.folder / "found.jsonl"
    program.run("extract", write_notes(program.folder / "notes.jsonl", notes), "--output", table, *flags)
    marked = {place for place in marked_places(notes) if place[1] == kind}
    found = {(row["note"], row["kind"], row["begin"], row["end"]) for row in read_lines(table)}
    return 200 * len(marked & found) / (len(marked) + len(found))


def accuracy(program: Program, training: list[Note], scored: list[Note], terms: str, runs: int) -> None:
    if "=" not in terms:
        training, terms = list_of_first_half(program, training, terms)
    kind, scored = terms.partition("=")[0], [document(note) for note in scored]
    plain = [{key: value for key, value in document(note).items() if key != "spans"} for note in training]
    patients = len({note["patient_id"] for note in plain})
    print(f"{patients} patients; the list alone: {strict_f1(program, scored, kind, '--terms', terms):.1f}", flush=True)
    sentences = [document(one) for note in training
                 for one in sentences_of(document(note) | {"split": "train", "prompt": document(note)["text"]})]
    scores: dict[str, list[float]] = {}
    for seed in range(runs):
        fifty = [note | {"spans": [span for span in note["spans"] if kind_of(span) == kind]}
                 for note in random.Random(seed).sample(sentences, ANNOTATED)]
        rows: list[tuple[str, list[Note], int, list[str]]] = [
            ("the list with its head", plain, patients, [f"--terms={terms}"]),
            ("with 50 annotated sentences", fifty + plain, patients + ANNOTATED, [f"--terms={terms}"]),
            ("those 50 alone, without noise", [*fifty, fifty[0] | {"patient_id": "held out"}], ANNOTATED, [])]
        for name, notes, count, flags in rows:
            # Beside a list, a sentence without mentions would otherwise count as not annotated.
            marked = [{"patient_id": note["patient_id"], "prompt": note["text"] + "\nFacts:", "completion": "{}"}
                      if note.get("spans") == [] else note for note in notes]
            run = train(program, marked, count, *flags, epsilon="8" if flags else "inf")
            scores.setdefault(name, []).append(strict_f1(program, scored, kind, "--run", run))
            print(f"  {name}: {scores[name][-1]:.1f}", flush=True)
    print("medians:", "; ".join(f"{name} {statistics.median(own):.1f}" for name, own in scores.items()))


def invent_terms(reports: list[str], real: list[str], count: int) -> list[str]:
    """Adds terms that join a stretch of the reports and the end of a real term, so that many begin to match."""
    draw, words, terms = random.Random(1), re.findall(r"[a-z]+", " ".join(reports).lower()), dict.fromkeys(real)
    while len(terms) < count:
        first = draw.randrange(len(words))
        start = words[first:first + draw.randint(2, 4)]
        terms[" ".join(start + draw.choice(real).split()[-draw.randint(1, 2):])] = None
    return list(terms)


def phrase_matcher_seconds(terms: list[str], reports: list[str]) -> tuple[float, float]:
    """Returns the processor time for adding the terms, and for the longest matches of the reports."""
    import spacy  # noqa: PLC0415
    from spacy.matcher import PhraseMatcher  # noqa: PLC0415

    language, began = spacy.blank("en"), time.process_time()
    matcher = PhraseMatcher(language.vocab, attr="LOWER")
    for first in range(0, len(terms), 10_000):
        matcher.add("term", list(language.tokenizer.pipe(terms[first:first + 10_000])))
    built = time.process_time()
    for report in language.tokenizer.pipe(reports):
        spacy.util.filter_spans(matcher(report, as_spans=True))
    return built - began, time.process_time() - built


def speed(program: Program, table: Path, real: Path, count: int) -> None:
    with gzip.open(table, "rt", encoding="utf-8", newline="") as file:
        reports = [row["text"] for row in csv.DictReader(file)]
    terms = invent_terms(reports, [row["name"] for row in csv.DictReader(real.read_text("utf-8").splitlines())], count)
    listed = program.folder / "terms.txt"
    listed.write_text("\n".join(terms), encoding="utf-8")

    def seconds(name: str, texts: list[str]) -> float:
        notes = write_notes(program.folder / "reports.jsonl",
                            ({"patient_id": str(i), "text": text} for i, text in enumerate(texts)))
        run = program.run("extract", notes, "--terms", listed, "--threads=1", "--output", program.folder / "found.csv",
                          HIPPOCRYPT_CACHE=program.folder / "cache")
        print(f"{name}, {sum(map(len, texts)) / 1e6:.1f} MB: {run}", flush=True)
        return run.processor_seconds

    first = seconds("first start", reports)
    opening = seconds("later start", ["None."])
    matching = [seconds(f"{times} times the reports", reports * times) - opening for times in (1, 4)]
    adding, peer = phrase_matcher_seconds(terms, reports)
    print(f"PhraseMatcher: {adding:.1f} s for the terms and {peer:.1f} s for the reports, which is "
          f"{(adding + peer) / first:.1f} times our first start, and {4 * peer / matching[1]:.1f} times our matching")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("terms", help="The list, as KIND=FILE; for --reports, a table with the column 'name'. With only KIND, the "
                      "annotations of half the training part are the list")
    add("--ncbi", type=Path, metavar="CORPORA", help="Folder that holds the unpacked NCBI disease corpus")
    add("--phee", type=Path, metavar="CORPORA", help="Folder that holds the unpacked PHEE corpus; only drugs count")
    add("--documents", type=Path, metavar="SPLITS", help="Folder with train, development and test.jsonl")
    add("--reports", type=Path, help="Table with the column 'text', as .csv.gz; the comparison needs spaCy")
    add("--heldout", choices=["test", "dev"], default="test", help="Split that is scored")
    add("--runs", type=int, default=3, help="Runs of each row")
    add("--size", type=int, default=2_000_000, help="Terms of the large list")
    add("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        program = Program(arguments.program, Path(folder))
        if arguments.ncbi:
            accuracy(program, *abstracts(program, arguments.ncbi, arguments.heldout), arguments.terms, arguments.runs)
        if arguments.phee:
            accuracy(program, *phee_drugs(program, arguments.phee, arguments.heldout), arguments.terms, arguments.runs)
        if arguments.documents:
            training, scored = (read_lines(arguments.documents / f"{split}.jsonl")
                                for split in ("train", "test" if arguments.heldout == "test" else "development"))
            accuracy(program, training, scored, arguments.terms, arguments.runs)
        if arguments.reports:
            speed(program, arguments.reports, Path(arguments.terms.partition("=")[2]), arguments.size)


if __name__ == "__main__":
    main()
