#!/usr/bin/env python3
"""Compares an activated LoRA with a plain one, and with PEFT, Opacus and llama-server; see README.md."""

import argparse
import itertools
import os
import statistics
import time
from pathlib import Path

import gguf
import peft
import torch
import transformers
from gguf_files import write_weights
from local_runs import ALPHA, RANK, ROOT, Note, Program
from local_step import OpacusTrainer
from measured_run import keep_freed_memory
from model_files import ModelFiles, Sentence
from torch_peer import TARGETS, load_model
from written_answers import MEQSUM, MODEL, QUESTION, meqsum_rows, write_rows
from written_answers_peers import ADAPTER, ANSWER_TOKENS, CardRecipe, client_of, equal, our_answers

BATCH, STEPS, TIMED_STEPS = 64, 48, 3
SETTINGS = (f"adapter.rank={RANK}", f"adapter.alpha={ALPHA}", "adapter.mode=ffa", "adapter.blocks=all",
            "adapter.frozen_factor=[]", "training.log_every=1", "training.notes_per_patient=1", "task.window=1024",
            "training.max_note_tokens=1200")


def step_ends(program: Program, rows: list[Note], batch: int, steps: int, *flags: str) -> list[float]:
    """Returns when each step of a private run ended, in seconds since its process began."""
    notes = write_rows(Path("pairs.csv"), [*(row | {"split": "train"} for row in rows),
                                           {"patient_id": "h", "split": "heldout", "message": "No", "summary": "No"}])
    settings = (*SETTINGS, f"run.steps_per_round={steps}", f"privacy.sampling_rate={batch / len(rows)}")
    Path("steps.toml").unlink(missing_ok=True)
    program.run("init", "--output=steps.toml", "--practice", "--model", MODEL, "--notes", notes, *MEQSUM, QUESTION,
                "--epsilon=8", f"--patients={len(rows)}", "--rounds=1", "--backend=plain-int8", *flags,
                *(f"--set={one}" for one in settings))
    return program.train("train", "steps.toml").times("step")


def long_rows(rows: list[Note], files: ModelFiles, count: int) -> list[Note]:
    """Joins messages to inputs of 1,000 tokens, and their summaries to answers of 30."""
    tokenizer = transformers.AutoTokenizer.from_pretrained(files.folder)

    def piece(column: str, at: int, size: int) -> str:
        tokens = files.encode(" ".join(" ".join(row[column] for row in rows).split()))
        return str(tokenizer.decode(tokens[at * size:(at + 1) * size]))

    return [rows[at] | {"message": piece("message", at, 1000), "summary": piece("summary", at, 30)}
            for at in range(count)]


def steps(program: Program, corpora: Path) -> None:
    """Every step takes all patients. The first is left out, because it also reads the inputs."""
    rows = meqsum_rows(corpora, "train")
    for name, batch in (("MeQSum", rows[:BATCH]), ("1,000 and 30 tokens", long_rows(rows, ModelFiles(MODEL), 8))):
        seconds = []
        for flags in ((), ("--activated",)):
            ends = step_ends(program, batch, len(batch), 1 + TIMED_STEPS, *flags)
            seconds.append(statistics.median(b - a for a, b in itertools.pairwise(ends)))
        plain, activated = seconds
        print(f"{name}, {len(batch)} patients: plain {plain:.2f} s, activated {activated:.2f} s, "
              f"ratio {plain / activated:.1f}", flush=True)


def sentences_of(rows: list[Note], files: ModelFiles) -> list[Sentence]:
    tokenizer = transformers.AutoTokenizer.from_pretrained(files.folder)
    found = []
    for row in rows:
        chat = [{"role": "system", "content": QUESTION.partition("=")[2]}, {"role": "user", "content": row["message"]}]
        prompt = files.encode(tokenizer.apply_chat_template(chat, tokenize=False, add_generation_prompt=True))
        answer = [*files.encode(row["summary"]), files.end]
        found.append(Sentence(row, prompt + answer, len(answer)))
    return found


def activated_peft_seconds(files: ModelFiles, batches: list[list[Sentence]]) -> list[float]:
    """PEFT's activated layers flatten a batch, which Opacus cannot clip, so each patient is a pass of its own."""
    config = peft.LoraConfig(r=RANK, lora_alpha=ALPHA, target_modules=TARGETS, task_type="CAUSAL_LM",
                             alora_invocation_tokens=files.encode("<|im_start|>assistant\n"))
    model = peft.get_peft_model(load_model(files.folder), config)
    for name, value in model.named_parameters():
        value.requires_grad_("lora_B" in name)
    trained = [value for value in model.parameters() if value.requires_grad]
    seconds = []
    for batch in batches:
        began = time.perf_counter()
        for each in batch:
            logits = model(input_ids=torch.tensor([each.tokens[:-1]]), logits_to_keep=each.learned).logits[0]
            torch.nn.functional.cross_entropy(logits, torch.tensor(each.tokens[-each.learned:])).backward()
            torch.nn.utils.clip_grad_norm_(trained, 1.0)
            model.zero_grad()
        seconds.append(time.perf_counter() - began)
    return seconds


def whole_run(program: Program, corpora: Path) -> None:
    rows, files = meqsum_rows(corpora, "train"), ModelFiles(MODEL)
    ours = step_ends(program, rows, BATCH, STEPS, "--activated")[-1]
    print(f"{STEPS} steps, with the start and the inputs: {ours:.0f} s", flush=True)
    keep_freed_memory()
    batches = [sentences_of(rows[at * BATCH:(at + 1) * BATCH], files) for at in range(TIMED_STEPS)]
    opacus = OpacusTrainer(files, "ffa", BATCH)
    size = opacus.fastest_size(batches[0][:BATCH // 4], [2, 4, 8])
    for name, seconds in (("Opacus with plain PEFT", [opacus.step_seconds(batch, size) for batch in batches]),
                          ("PEFT's activated LoRA", activated_peft_seconds(files, batches))):
        whole = STEPS * statistics.mean(seconds)
        print(f"{name}: {whole:.0f} s, extrapolated from {TIMED_STEPS} steps; {whole / ours:.1f} times ours")


def answers(program: Program, corpora: Path) -> None:
    rows, files = meqsum_rows(corpora, "test")[:20], ModelFiles(MODEL)
    write_rows(Path("twenty.csv"), rows)
    notes, card = [row["message"] for row in rows], CardRecipe(files.folder)
    ours = our_answers(program, "twenty.csv", "--backend=plain-fp32", "--markup=keep")
    print(f"{len(set(ours))} of our answers differ from each other")
    print(f"PEFT: {equal(ours, list(map(card.answer, notes)))}", flush=True)
    for kind in (gguf.GGMLQuantizationType.F16, gguf.GGMLQuantizationType.Q8_0):
        write_weights(Path("base.gguf"), files, kind)
        program.run("adapter", "export", "--model=base.gguf", "--adapter", ADAPTER, "--gguf=adapter.gguf")
        with client_of("llama-server", "-m", "base.gguf", "--lora", "adapter.gguf") as llama:
            replies = [llama.completions.create(model="base", prompt=card.prompt(note), temperature=0,
                                                max_tokens=ANSWER_TOKENS) for note in notes]
        theirs = [reply.choices[0].text.strip() for reply in replies]
        print(f"llama-server in {kind.name}: {equal(ours, theirs)}", flush=True)


def main() -> None:
    commands = {"steps": steps, "run": whole_run, "answers": answers}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", choices=commands)
    parser.add_argument("corpora", type=Path, help="folder with meqsum/")
    parser.add_argument("work", type=Path, help="folder for the runs")
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    flags = parser.parse_args()
    program, corpora = Program(flags.program.resolve(), flags.work.resolve()), flags.corpora.resolve()
    program.folder.mkdir(parents=True, exist_ok=True)
    os.chdir(program.folder)
    program.run("model", "download", MODEL)
    commands[flags.command](program, corpora)


if __name__ == "__main__":
    main()
