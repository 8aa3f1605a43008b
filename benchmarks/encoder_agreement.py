#!/usr/bin/env python3
"""Measures how the compute backends change an encoder's mentions, and how `extract` grows with the notes.

It fails if a backend finds less than 99 % of the mentions of fp32, or more than 1 % others.
"""

import argparse
import json
import random
import tempfile
from pathlib import Path
from typing import Any

from measured_run import MeasuredRun, measure

Mentions = set[tuple[int, str, int, int]]


def extract(options: argparse.Namespace, texts: list[str], backend: str) -> tuple[Mentions, MeasuredRun]:
    with tempfile.NamedTemporaryFile("w", suffix=".jsonl") as notes:
        notes.writelines(json.dumps({"patient_id": str(i), "text": text}) + "\n" for i, text in enumerate(texts))
        notes.flush()
        run = measure(options.program, "extract", notes.name, "--model", options.model, "--backend", backend,
                      "--threads", options.threads, "--format=jsonl")
    rows = [json.loads(line) for line in run.output.split("\n") if line]
    return {(int(row["patient"]), row["kind"], row["begin"], row["end"]) for row in rows}, run


def pipeline_mentions(model: str, texts: list[str]) -> Mentions:
    import transformers  # noqa: PLC0415

    tagger: Any = transformers.pipeline("token-classification", model, aggregation_strategy="first")
    return {(i, one["entity_group"], one["start"], one["end"]) for i, text in enumerate(texts) for one in tagger(text)}


def agrees(name: str, found: Mentions, exact: Mentions) -> bool:
    same, others = len(found & exact), len(found - exact)
    print(f"{name}: {same} of {len(exact)} mentions ({same / len(exact):.2%}), "
          f"{others} others ({others / len(exact):.2%})", flush=True)
    return same >= 0.99 * len(exact) and others <= 0.01 * len(exact)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("notes", type=Path, help="JSON Lines with a sentence as text or prompt")
    parser.add_argument("--program", default="hippocrypt")
    parser.add_argument("--model", default="dslim/bert-base-NER")
    parser.add_argument("--sentences", type=int, default=1000)
    parser.add_argument("--threads", type=int, default=0)
    parser.add_argument("--backends", nargs="*", default=["plain-int8", "encrypted"])
    parser.add_argument("--pipeline", action="store_true", help="also compare with transformers")
    options = parser.parse_args()
    with options.notes.open() as lines:
        texts = [note.get("text") or note["prompt"].removesuffix("\nFacts:") for note in map(json.loads, lines)]
    texts = random.Random(1).sample(texts, min(options.sentences, len(texts)))
    exact, run = extract(options, texts, "plain-fp32")
    print(f"plain-fp32, {len(texts)} sentences: {run}")
    if not exact:
        raise SystemExit("the model finds no mention in these sentences; take more, or other notes")
    print(f"plain-int8, first start: {extract(options, texts[:1], 'plain-int8')[1]}")
    tenth = texts[:max(1, len(texts) // 10)]
    for some in (texts[:1], tenth, tenth * 10):
        print(f"plain-int8, {len(some)} sentences: {extract(options, some, 'plain-int8')[1]}", flush=True)
    passes = not options.pipeline or agrees("transformers", pipeline_mentions(options.model, texts), exact)
    for backend in options.backends:
        found, run = extract(options, texts, backend)
        passes &= agrees(f"{backend} ({run})", found, exact)
    raise SystemExit(0 if passes else 1)


if __name__ == "__main__":
    main()
