#!/usr/bin/env python3
"""Compares the merged GGUF files of the run "meqsum" in llama-server and Ollama with our answers in fp32.

Both programs must be on the PATH. Ollama gets a server and a home folder of its own.
"""

import argparse
import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import openai
from local_runs import ROOT, Program
from own_ollama import own_ollama
from written_answers import meqsum_rows, write_rows
from written_answers_peers import ADAPTER, client_of, equal, our_answers


@contextmanager
def ollama_client(modelfile: str) -> Iterator[openai.OpenAI]:
    with own_ollama() as environment:
        subprocess.run(["ollama", "create", "meqsum", "-f", modelfile], env=environment, check=True,
                       capture_output=True)
        yield openai.OpenAI(base_url=f"http://{environment['OLLAMA_HOST']}/v1", api_key="none")


def answers_of(client: openai.OpenAI, notes: list[str], **settings: float) -> list[str]:
    replies = (client.chat.completions.create(model="meqsum", messages=[{"role": "user", "content": note}], **settings)
               for note in notes)
    return [reply.choices[0].message.content.strip() for reply in replies]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("corpora", type=Path, help="folder with meqsum/")
    parser.add_argument("work", type=Path, help="folder with runs/meqsum")
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    flags = parser.parse_args()
    program, rows = Program(flags.program.resolve(), flags.work.resolve()), meqsum_rows(flags.corpora, "test")[:25]
    os.chdir(program.folder)
    write_rows(Path("candidates.csv"), rows)
    answers = our_answers(program, "candidates.csv", "--backend=plain-fp32", "--markup=keep")
    # With 20 different answers, a program that ignores its input cannot agree with us.
    by_answer = {answer: row["message"] for answer, row in zip(answers, rows, strict=True)}
    ours, notes = list(by_answer)[:20], list(by_answer.values())[:20]
    for dtype in ("f16", "q8_0"):
        program.run("merge", "--adapter", ADAPTER, "-o", f"{dtype}.gguf", "--dtype", dtype)
        with client_of("llama-server", "-m", f"{dtype}.gguf", "--jinja") as client:
            print(f"llama-server, {dtype}: {equal(ours, answers_of(client, notes))}", flush=True)
        with ollama_client(f"{dtype}.gguf.Modelfile") as client:
            # This API of Ollama takes no temperature from the Modelfile.
            print(f"Ollama, {dtype}: {equal(ours, answers_of(client, notes, temperature=0))}", flush=True)


if __name__ == "__main__":
    main()
