#!/usr/bin/env python3
"""Compares the generation engine with its peers on the run "meqsum"; README.md describes the commands."""

import argparse
import json
import os
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any, Literal

import ctranslate2
import lm_eval
import pydantic
import torch
import transformers
from local_runs import ROOT, Note, Program
from model_files import ModelFiles
from written_answers import MODEL, meqsum_rows, write_rows
from written_answers_peers import (
    ADAPTER,
    ANSWER_TOKENS,
    SLOTS,
    CardRecipe,
    client_of,
    compare_speed,
    equal,
    our_answers,
)


def merged_model(program: Program) -> str:
    program.run("merge", "--adapter", ADAPTER, "-o", "merged", "--dtype=f32")
    return "merged"


def ctranslate2_writers(program: Program, notes: list[str]) -> dict[str, Callable[[], list[str]]]:
    """Returns CTranslate2 with all threads on one batch, and with a batch for each thread."""
    merged = merged_model(program)
    ctranslate2.converters.TransformersConverter(merged).convert("ctranslate2", quantization="int8", force=True)
    tokenizer, card = transformers.AutoTokenizer.from_pretrained(merged), CardRecipe(ModelFiles(MODEL).folder)
    prompts = [tokenizer.convert_ids_to_tokens(card.prompt(note)) for note in notes]
    prefix = os.path.commonprefix(prompts)  # noqa: RUF071 (these are lists of tokens)

    def write(generator: ctranslate2.Generator, batch: int) -> list[str]:
        results = generator.generate_batch([one[len(prefix):] for one in prompts], static_prompt=prefix,
                                           max_batch_size=batch, max_length=ANSWER_TOKENS,
                                           include_prompt_in_result=False)
        return [tokenizer.decode(one.sequences_ids[0], skip_special_tokens=True).strip() for one in results]

    writers: dict[str, Callable[[], list[str]]] = {}
    cores = len(os.sched_getaffinity(0))
    for workers, batch in ((1, 8), (cores, 8)):
        generator = ctranslate2.Generator("ctranslate2", compute_type="int8", inter_threads=workers,
                                          intra_threads=cores // workers)
        generator.generate_batch([prompts[0][len(prefix):]] * workers, static_prompt=prefix, max_batch_size=1,
                                 max_length=1, include_prompt_in_result=False)
        writers[f"CTranslate2, {workers} x {batch} prompts"] = partial(write, generator, batch)
    return writers


def speed(program: Program, rows: list[Note], repeats: int) -> None:
    notes = [row["message"] for row in rows]
    write_rows(Path("test.csv"), rows)
    peers = ctranslate2_writers(program, notes)
    with client_of(program.path, "serve", "--run=meqsum") as client, ThreadPoolExecutor(SLOTS) as pool:
        def chat(note: str) -> str:
            reply = client.chat.completions.create(model="meqsum", messages=[{"role": "user", "content": note}])
            return str(reply.choices[0].message.content)

        compare_speed({"Hippocrypt": lambda: our_answers(program, "test.csv"),
                       f"{SLOTS} chats": lambda: list(pool.map(chat, notes)), **peers}, repeats)


def beams(program: Program, rows: list[Note]) -> None:
    merged, card = merged_model(program), CardRecipe(ModelFiles(MODEL).folder)
    tokenizer = transformers.AutoTokenizer.from_pretrained(merged)
    model = transformers.AutoModelForCausalLM.from_pretrained(merged, dtype=torch.float32)
    write_rows(Path("twenty.csv"), rows)
    exact = ("--backend=plain-fp32", "--markup=keep", "--no-loop-guard", "--max-tokens=48")
    ours, theirs = our_answers(program, "twenty.csv", *exact, "--num-beams=5"), []
    for row in rows:
        ids = torch.tensor([card.prompt(row["message"])])
        output = model.generate(ids, attention_mask=torch.ones_like(ids), num_beams=5, max_new_tokens=48)
        theirs.append(tokenizer.decode(output[0, ids.shape[1]:], skip_special_tokens=True).strip())
    print(f"transformers with five beams: {equal(ours, theirs)}")
    print(f"greedy decoding: {equal(ours, our_answers(program, 'twenty.csv', *exact))}")


class Triage(pydantic.BaseModel):
    urgent: bool
    topic: Literal["treatment", "diagnosis", "other"]
    question: str = pydantic.Field(max_length=80)


def choice_task(rows: list[Note]) -> dict[str, Any]:
    """Asks which of four summaries belongs to a message."""
    questions = [{"text": f"{row['message'][:300]}\nSummary:", "label": 0,
                  "choices": [rows[at - back]["summary"] for back in range(4)]} for at, row in enumerate(rows)]
    Path("choices.jsonl").write_text("".join(json.dumps(one) + "\n" for one in questions))
    return {"task": "choices", "dataset_path": "json", "dataset_kwargs": {"data_files": {"test": "choices.jsonl"}},
            "test_split": "test", "output_type": "multiple_choice", "doc_to_text": "text", "doc_to_choice": "choices",
            "doc_to_target": "label",
            "metric_list": [{"metric": "acc", "aggregation": "mean", "higher_is_better": True}]}


def clients(program: Program, rows: list[Note]) -> None:
    merged, logprobs = merged_model(program), []
    with client_of(program.path, "serve", "--run=meqsum", "--backend=plain-fp32") as client:
        reply = client.chat.completions.parse(model="meqsum", response_format=Triage,
                                              messages=[{"role": "user", "content": rows[0]["message"]}])
        print(f"parse: {reply.choices[0].message.parsed!r}")
        for kind, arguments in (
                ("local-completions", f"model=meqsum,tokenizer={merged},base_url={client.base_url}completions"),
                ("hf", f"pretrained={merged},dtype=float32")):
            found = lm_eval.simple_evaluate(kind, arguments, [choice_task(rows)], batch_size=4, device="cpu")
            print(f"lm-evaluation-harness, {kind}: accuracy {found['results']['choices']['acc,none']}")
            logprobs.append([one[0] for sample in found["samples"]["choices"] for one in sample["filtered_resps"]])
    print(f"the log-likelihoods differ by at most {max(abs(a - b) for a, b in zip(*logprobs, strict=True)):.2g}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", choices=["speed", "beams", "clients"])
    parser.add_argument("corpora", type=Path, help="folder with meqsum/")
    parser.add_argument("work", type=Path, help="folder with runs/meqsum")
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    parser.add_argument("--repeats", type=int, default=3, help="timed runs of each peer")
    flags = parser.parse_args()
    program, rows = Program(flags.program.resolve(), flags.work.resolve()), meqsum_rows(flags.corpora, "test")
    os.chdir(program.folder)
    if flags.command == "speed":
        speed(program, rows, flags.repeats)
    elif flags.command == "beams":
        beams(program, rows[:20])
    else:
        clients(program, rows[:20])


if __name__ == "__main__":
    main()
