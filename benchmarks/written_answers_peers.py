"""Compares the run "meqsum" with PEFT, llama.cpp's server and rouge-score, and asks it with OpenAI's client."""

import contextlib
import json
import re
import statistics
import subprocess
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import openai
import torch
from gguf_files import write_q8_0
from local_parties import free_port
from local_runs import Note, Program
from measured_run import keep_freed_memory
from model_files import ModelFiles
from rouge_score.rouge_scorer import RougeScorer

ADAPTER = Path("runs/meqsum/adapter")
ANSWER_TOKENS, SLOTS = 256, 16


def our_answers(program: Program, notes: str, *flags: str) -> list[str]:
    program.run("generate", notes, "--run=meqsum", "-o", "answers.jsonl", *flags)
    return [json.loads(line)["answer"] for line in Path("answers.jsonl").read_bytes().splitlines()]


def equal(ours: list[str], theirs: list[str]) -> str:
    return f"{sum(a == b for a, b in zip(ours, theirs, strict=True))} of {len(ours)} answers equal ours"


def check_rouge(program: Program, rows: list[Note]) -> None:
    answers = our_answers(program, "ascii.csv")
    scores = program.run("eval", "generation", "--predictions=answers.jsonl", "--data=ascii.csv", "--text=message",
                         "--answer=summary", "--markup=keep", "--json").result()
    for ours, texts in ((scores["models"][0], answers), (scores["baselines"][0], [row["message"] for row in rows])):
        for key in ("rouge1", "rouge2", "rougeL"):
            theirs = statistics.mean(RougeScorer([key]).score(row["summary"], text)[key].fmeasure
                                     for row, text in zip(rows, texts, strict=True))
            print(f"{ours['model']}, {key}: {ours[key]['value']:.12f}, and by rouge-score {theirs:.12f}")


class CardRecipe:
    """Runs the model card's lines in three parts: loading, the prompt, and the answer."""

    def __init__(self, base: Path) -> None:
        (lines,) = re.findall(r"^import torch\n.*?(?=^```)", (ADAPTER / "README.md").read_text(), re.M | re.S)
        loading, self._prompting, self._answering = re.split(r"(?m)^(?=text = NOTE|output = )", lines)
        self._names: dict[str, Any] = {"BASE": str(base), "ADAPTER": str(ADAPTER)}
        exec(loading, self._names)

    def prompt(self, note: str) -> list[int]:
        self._names["NOTE"] = note
        exec(self._prompting, self._names)
        return list(self._names["ids"])

    def answer(self, note: str) -> str:
        self.prompt(note)
        exec(self._answering, self._names)
        return str(self._names["answer"])

    def answer_in_batches(self, prompts: list[list[int]], size: int) -> list[str]:
        tokenizer, answers = self._names["tokenizer"], [""] * len(prompts)
        order = sorted(range(len(prompts)), key=lambda at: len(prompts[at]))
        for first in range(0, len(order), size):
            part = order[first:first + size]
            batch = tokenizer.pad({"input_ids": [prompts[at] for at in part]}, padding_side="left", return_tensors="pt")
            with torch.inference_mode():
                output = self._names["model"].generate(**batch, do_sample=False, max_new_tokens=ANSWER_TOKENS)
            for at, tokens in zip(part, output[:, batch["input_ids"].shape[1]:], strict=True):
                answers[at] = tokenizer.decode(tokens, skip_special_tokens=True).strip()
        return answers


@contextlib.contextmanager
def client_of(*words: object) -> Iterator[Any]:
    """Starts a server on the loopback address."""
    port = free_port()
    with subprocess.Popen([*map(str, words), "--port", str(port)], stdout=subprocess.DEVNULL,
                          stderr=subprocess.DEVNULL) as server:
        try:
            client = openai.OpenAI(base_url=f"http://127.0.0.1:{port}/v1", api_key="none", max_retries=10)
            client.models.list()
            yield client
        finally:
            server.terminate()


def check_client(program: Program, notes: list[str]) -> None:
    ours = our_answers(program, "twenty.csv")
    with client_of(program.path, "serve", "--run=meqsum") as client:
        (model,) = client.models.list()
        requests = [{"model": model.id, "messages": [{"role": "user", "content": note}]} for note in notes]
        create = client.chat.completions.create
        whole = [create(**one).choices[0].message.content for one in requests]
        streamed = ["".join(chunk.choices[0].delta.content or "" for chunk in create(**one, stream=True))
                    for one in requests]
    print(f"openai {openai.__version__}: {equal(ours, whole)}; streamed, {equal(ours, streamed)}", flush=True)


def compare_speed(writers: dict[str, Callable[[], list[str]]], repeats: int) -> None:
    seconds: dict[str, list[float]] = {name: [] for name in writers}
    answers = {}
    for _ in range(repeats):
        for name, write in writers.items():
            began = time.monotonic()
            answers[name] = write()
            seconds[name].append(round(time.monotonic() - began, 1))
    for name, times in seconds.items():
        ratio = statistics.median(times) / statistics.median(seconds["Hippocrypt"])
        print(f"{name}: {times} s, {ratio:.2f} times ours; {equal(answers['Hippocrypt'], answers[name])}")


def compare(program: Program, model: str, rows: list[Note], ascii_rows: list[Note], repeats: int) -> None:
    keep_freed_memory()
    files, notes = ModelFiles(model), [row["message"] for row in rows]
    card = CardRecipe(files.folder)
    check_rouge(program, ascii_rows)
    exact = our_answers(program, "twenty.csv", "--backend=plain-fp32")
    print(f"the card's recipe: {equal(exact, list(map(card.answer, notes[:20])))} in fp32")
    check_client(program, notes[:20])
    write_q8_0(Path("base.gguf"), files)
    program.run("adapter", "export", "--model=base.gguf", "--adapter", ADAPTER, "--gguf=adapter.gguf")
    prompts = list(map(card.prompt, notes))
    # A cache of whole prompts would answer the repeated runs. Each slot still keeps the common beginning.
    with client_of("llama-server", "-m", "base.gguf", "--lora", "adapter.gguf", "--parallel", SLOTS, "-c", 1280 * SLOTS,
                   "--threads", torch.get_num_threads(), "--cache-ram", 0) as llama, ThreadPoolExecutor(SLOTS) as pool:
        def ask(prompt: list[int]) -> str:
            reply = llama.completions.create(model="base", prompt=prompt, temperature=0, max_tokens=ANSWER_TOKENS)
            return str(reply.choices[0].text).strip()

        compare_speed({"Hippocrypt": lambda: our_answers(program, "test.csv"),
                       "transformers with PEFT": lambda: card.answer_in_batches(prompts, SLOTS),
                       "llama-server": lambda: list(pool.map(ask, prompts))}, repeats)
