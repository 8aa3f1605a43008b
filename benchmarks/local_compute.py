"""Measures local training and inference through the `hippocrypt` program, beside other software."""

import argparse
import importlib
import os
import platform
import re
import shutil
import sys
import tempfile
from pathlib import Path

from local_runs import ROOT, Program

MODEL = "HuggingFaceTB/SmolLM2-135M"


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(text)


def add_count(parser: argparse.ArgumentParser, flag: str, default: int, meaning: str) -> None:
    parser.add_argument(flag, type=positive, default=default, help=f"{meaning}; default: {default}")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)

    def add_command(name: str, summary: str) -> argparse.ArgumentParser:
        command = commands.add_parser(name, help=summary, description=summary)
        command.add_argument("--program", default=ROOT / "build/release/cli/hippocrypt",
                             help="Program to measure; default: the one in build/release")
        command.add_argument("--keep", type=Path, metavar="FOLDER",
                             help="New folder that keeps inputs and runs; default: a temporary one")
        add_count(command, "--threads", 2, "Processors that every contestant may use")
        return command

    step = add_command("step", "A DP-SGD step beside Opacus with PEFT")
    accuracy = add_command("accuracy", "LoRA gradient and perplexity beside PyTorch in fp32")
    generate = add_command("generate", "Text generation beside llama.cpp with Q8_0")
    large = add_command("large", "Memory and start time in the shape of Llama-3.1-8B")
    federation = add_command("federation", "Three hospitals train at epsilon 8; time, memory and F1")
    for command in (step, accuracy, generate, federation):
        command.add_argument("model", nargs="?", default=MODEL,
                             help=f"Folder or cached Hugging Face name; default: {MODEL}")
    for command in (step, accuracy, federation):
        command.add_argument("--corpus", type=Path, required=True,
                             help="JSON Lines with patient_id, split, prompt and completion")
    for command in (step, generate):
        add_count(command, "--repeats", 3, "Turns of each contestant")

    add_count(step, "--sentences", 50, "Sentences in the step")
    step.add_argument("--mode", choices=["lora", "ffa"], default="lora",
                      help="Train A and B (lora, the default), or B alone (ffa)")
    step.add_argument("--micro-batches", type=positive, nargs="+", default=[4, 8, 16],
                      help="Sizes to try for Opacus, which then uses the fastest; default: 4 8 16")

    add_count(accuracy, "--sentences", 5, "Sentences in a group")
    add_count(accuracy, "--groups", 5, "Disjoint groups")
    accuracy.add_argument("--batch", type=int, default=50,
                          help="Sentences in one more, larger group; 0: none; default: 50")
    accuracy.add_argument("--tokens", type=int, default=8000,
                          help="Held-out tokens for the perplexity; 0: none; default: 8000")
    accuracy.add_argument("--backend", nargs="+", default=["plain-int8", "plain-fp32"],
                          help="Compute backends; default: plain-int8 plain-fp32")

    add_count(generate, "--tokens", 128, "Tokens to generate")
    generate.add_argument("--prompt", default="The patient was admitted with", help="Text to continue")
    generate.add_argument("--gguf", type=Path, help="File for llama.cpp; default: the model in Q8_0")
    generate.add_argument("--llama-bench", default="llama-bench",
                          help="llama.cpp's benchmark; default: the one in PATH or beside Python")

    add_count(large, "--layers", 32, "Layers of the model")
    add_count(large, "--vocab", 128256, "Size of its vocabulary, from 2048")
    add_count(large, "--sentences", 4, "Sentences in the step")

    federation.add_argument("--sentences", type=positive,
                            help="Use only the first sentences of each split; default: all")
    federation.add_argument("--set", action="append", default=[], metavar="KEY=VALUE",
                            help="Override a setting of the simulation; repeatable")
    return parser.parse_args()


def processor_name() -> str:
    info = Path("/proc/cpuinfo").read_text()
    name = re.search(r"model name\s*: (.*)", info)
    sets = [each for each in ("avx2", "avx_vnni", "avx512_vnni", "amx_int8") if each in info.split()]
    return ", ".join([name[1] if name else platform.machine(), *sets])


def main() -> None:
    arguments = parse_arguments()
    path = shutil.which(arguments.program)
    if path is None:
        raise SystemExit(f"{arguments.program} was not found; build it, or name it with --program")
    if arguments.keep is not None and arguments.keep.exists():
        raise SystemExit(f"{arguments.keep} exists already; name a new folder with --keep")
    # The program takes a thread for each processor that it may use.
    os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[:arguments.threads])
    arguments.threads = len(os.sched_getaffinity(0))
    sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]
    print(f"{processor_name()}; threads: {arguments.threads}")
    try:  # Each command needs other packages, so only its own module is loaded.
        module = importlib.import_module(f"local_{arguments.command}")
    except ModuleNotFoundError as error:
        raise SystemExit(f"{arguments.command} needs the Python package {error.name}") from None
    with tempfile.TemporaryDirectory() as temporary:
        folder = (arguments.keep or Path(temporary)).resolve()
        folder.mkdir(parents=True, exist_ok=True)
        module.main(Program(Path(path), folder), arguments)


if __name__ == "__main__":
    main()
