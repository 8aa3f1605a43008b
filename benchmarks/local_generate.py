"""The speed of `hippocrypt generate` beside that of llama.cpp with Q8_0."""

import argparse
import shutil
import statistics
import sys
from pathlib import Path

from gguf_files import write_q8_0
from local_runs import Program
from measured_run import measure
from model_files import ModelFiles


def main(program: Program, arguments: argparse.Namespace) -> None:
    llama_bench = (shutil.which(arguments.llama_bench) or
                   shutil.which(arguments.llama_bench, path=Path(sys.executable).parent))
    if llama_bench is None:
        raise SystemExit(f"{arguments.llama_bench} was not found; install llama.cpp")
    files = ModelFiles(arguments.model)
    file = arguments.gguf or program.folder / "q8_0.gguf"
    if arguments.gguf is None:
        write_q8_0(file, files)
    ours, theirs = [], []
    for _ in range(arguments.repeats):
        result = program.run("generate", "--model", files.folder, "--prompt", arguments.prompt,
                             "--greedy", "--max-tokens", arguments.tokens, "--json").result()
        if (written := len(result["outputs"][0]["tokens"])) < arguments.tokens:
            raise SystemExit(f"the text ended after {written} tokens; choose another --prompt")
        ours.append(1 / result["seconds_per_token"])
        peer = measure(llama_bench, "-m", file, "-p", 0, "-n", arguments.tokens, "-r", 1,
                       "-t", arguments.threads, "-ngl", 0, "-o", "json").result()[0]
        theirs.append(peer["avg_ts"])
        print(f"  hippocrypt {ours[-1]:.1f} tokens/s, llama.cpp {theirs[-1]:.1f}")
    speed, peer_speed = statistics.median(ours), statistics.median(theirs)
    print(f"hippocrypt: {speed:.1f} tokens/s over {arguments.tokens} tokens")
    print(f"llama.cpp, build {peer['build_number']}: {peer_speed:.1f} tokens/s")
    print(f"speed, ours over theirs: {speed / peer_speed:.2f}")
