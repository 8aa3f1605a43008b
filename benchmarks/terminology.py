#!/usr/bin/env python3
"""Measures how often CANTEMIST's marked mentions get their code, and the speed of a large table."""

import argparse
import collections
import csv
import itertools
import random
import re
import string
import tempfile
from pathlib import Path

from local_runs import ROOT
from measured_run import measure
from results_clinical import coded_mentions, find, write_training_terms

QUERIES = 10_000
DOMAINS = ["Drug"] * 12 + ["Observation"] * 7 + ["Condition"]


def match(program: Path, table: Path, mentions: list[str], *limits: str,
          quiet: bool = False) -> list[tuple[str, float]]:
    file = table.with_name("mentions.txt")
    file.write_text("".join(f"{mention}\n" for mention in mentions), encoding="utf-8")
    run = measure(program, table, table.with_name("cache"), file, *limits)
    *lines, last = run.output.splitlines()
    terms, wall, opening, matching = map(float, last.split())
    if not quiet:
        print(f"  {terms:,.0f} terms open in {wall:.2f} s ({opening:.2f} s of processor time); "
              f"{len(mentions) / matching:,.0f} mentions a second; {run.peak_bytes / 1e9:.2f} GB")
    return [(code, float(score)) for code, score in (line.split("\t") for line in lines)]


def accuracy(program: Path, corpora: Path, heldout: str, folder: Path) -> None:
    marked = list(coded_mentions(corpora, heldout))
    print(f"CANTEMIST, {len(marked):,} mentions of the {heldout} split")
    table, texts = write_training_terms(corpora, folder), [m.text for m in marked]
    found = match(program, table, texts)
    # A mention whose code is not in the table should get none. Each tenth of the codes is removed in turn.
    header, *rows = csv.reader(table.read_text("utf-8").splitlines())
    column = header.index("code")
    codes = sorted({row[column] for row in rows})
    random.Random(1).shuffle(codes)
    orphans = []
    for tenth in range(10):
        removed, smaller = set(codes[tenth::10]), folder / f"without-{tenth}.csv"
        with smaller.open("w", encoding="utf-8", newline="") as file:
            csv.writer(file).writerows([header, *(row for row in rows if row[column] not in removed)])
        orphans += match(program, smaller, [m.text for m in marked if m.code in removed], quiet=True)
    for threshold in (0.3, 0.5, 0.7, 1):
        given = [code == mention.code for mention, (code, score) in zip(marked, found, strict=True)
                 if code and score >= threshold]
        others = sum(bool(code) and score >= threshold for code, score in orphans)
        print(f"  threshold {threshold}: {sum(given) / len(marked):.1%} right, "
              f"{given.count(False) / len(marked):.1%} wrong, {sum(given) / len(given):.1%} of the given are right; "
              f"{others / len(orphans):.1%} of the mentions of a removed code get another")


def invent_terms(corpora: Path, count: int, draw: random.Random) -> list[str]:
    """Joins two stretches of the case reports, so that words keep their frequency and company."""
    files = sorted(find(corpora, "train-set").parent.glob("*/cantemist-norm/*.txt"))
    words = re.findall(r"[^\W\d_]+|\d+", " ".join(file.read_text("utf-8").lower() for file in files))
    rare = [word for word, uses in collections.Counter(words).items() if uses < 5]
    terms: dict[str, None] = {}
    while len(terms) < count:
        first, second = draw.randrange(len(words)), draw.randrange(len(words))
        parts = words[first:first + draw.randint(1, 4)] + words[second:second + draw.randint(1, 4)]
        if draw.random() < 0.15:  # Names of products and species give vocabularies a long tail.
            parts.append(draw.choice(rare)[:5] + draw.choice(rare)[-5:])
        terms[" ".join(parts)] = None
    return list(terms)


def distort(term: str, draw: random.Random) -> str:
    """Shuffles the words, and changes a letter in each of the two longest that have five."""
    words = sorted(term.split(), key=len, reverse=True)
    for i, word in enumerate(words[:2]):
        if i == 0 or len(word) >= 5:
            at = draw.randrange(len(word))
            letter = draw.choice(string.ascii_lowercase.replace(word[at], ""))
            words[i] = word[:at] + letter + word[at + 1:]
    return " ".join(draw.sample(words, len(words)))


def speed(program: Path, corpora: Path, count: int, folder: Path) -> None:
    draw = random.Random(1)
    terms, table = invent_terms(corpora, count, draw), folder / "CONCEPT.csv"
    with table.open("w", encoding="utf-8") as file:
        file.write("concept_id\tconcept_name\tdomain_id\tconcept_code\n")
        file.writelines(f"{i + 1}\t{term}\t{domain}\t{i}\n"
                        for i, (term, domain) in enumerate(zip(terms, itertools.cycle(DOMAINS))))
    conditions = range(len(DOMAINS) - 1, count, len(DOMAINS))
    sources = {distort(terms[i], draw): str(i)
               for i in draw.sample(conditions, min(QUERIES, len(conditions)))}
    print("First start, with the distinct mentions of CANTEMIST")
    match(program, table, sorted({mention.text for mention in coded_mentions(corpora, "train")}))
    for limits in (["Condition"], []):
        print("Second start, with misspelled and shuffled terms", *limits, sep=", limited to ")
        found = match(program, table, list(sources), *limits)
        right = sum(code == source for (code, _), source in zip(found, sources.values(), strict=True))
        other = sum(bool(code) for code, _ in found) - right
        print(f"  {right / len(found):.1%} get the code of the term that they were made of, "
              f"and {other / len(found):.1%} another")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("corpora", type=Path, help="Folder that holds the unpacked corpus, at any depth")
    add("--heldout", choices=["test", "dev"], default="test", help="Split that is scored")
    add("--terms", type=int, default=2_000_000, help="Size of the large table; 0 skips it")
    add("--program", type=Path, default=ROOT / "build/bench/benchmarks/match-terms")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        accuracy(arguments.program, arguments.corpora, arguments.heldout, Path(folder))
        if arguments.terms:
            speed(arguments.program, arguments.corpora, arguments.terms, Path(folder))


if __name__ == "__main__":
    main()
