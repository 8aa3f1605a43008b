#!/usr/bin/env python3
"""Runs the lines of a decoder's model card in llama.cpp and Ollama, and compares their text with ours.

llama-completion and ollama must be on the PATH. Ollama gets a server and a home folder of its own.
"""

import argparse
import json
import os
import re
import subprocess
import tempfile
from pathlib import Path

from own_ollama import own_ollama


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("adapter", type=Path, help="an adapter's folder, whose card is executed")
    parser.add_argument("base", type=Path, help="its base model as GGUF")
    parser.add_argument("prompt", help="a whole prompt, whose answer the adapter changes")
    parser.add_argument("--program", type=Path, default=Path(__file__).parents[1] / "build/release/cli/hippocrypt")
    flags = parser.parse_args()
    generate = [flags.program, "generate", "--model", flags.base, "--prompt", flags.prompt, "--raw-prompt", "--greedy",
                "--max-tokens=8", "--json"]
    plain, ours = (json.loads(subprocess.check_output(generate + more))["outputs"][0]["text"].strip()
                   for more in ([], ["--adapter", flags.adapter]))
    print(f"base model: {plain!r}\nHippocrypt: {ours!r}")
    assert ours and not plain.startswith(ours), "the adapter does not change this answer; choose another prompt"
    blocks = re.findall(r"^#+ With (llama\S+|Ollama)\n.*?^```text\n(.*?)^```",
                        (flags.adapter / "README.md").read_text(), re.M | re.S)
    assert len(blocks) == 2, "this card has no lines for llama.cpp and Ollama"
    with tempfile.TemporaryDirectory() as folder, own_ollama() as environment:
        Path(folder, "ADAPTER").symlink_to(flags.adapter.absolute())
        Path(folder, "base.gguf").symlink_to(flags.base.absolute())
        Path(folder, "BASE").symlink_to(flags.base.absolute())
        Path(folder, "prompt.txt").write_text(flags.prompt)
        environment["PATH"] = f"{flags.program.absolute().parent}:{os.environ['PATH']}"
        for name, lines in blocks:
            theirs = subprocess.check_output(["sh", "-ec", lines], cwd=folder, env=environment, text=True,
                                             stdin=subprocess.DEVNULL)
            print(f"{name}: {theirs!r}")
            assert ours in theirs


if __name__ == "__main__":
    main()
