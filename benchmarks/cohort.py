#!/usr/bin/env python3
"""Runs the cohort tutorial several times, and fails unless its lesson holds in every run."""

import argparse
import os
import re
import subprocess
import tempfile
from pathlib import Path

from local_runs import ROOT
from results_clinical import find

PAGE = ROOT / "docs/tutorials/5-cohort.md"
DOWNLOADS = {"ncbi-disease/standoff": "standoff", "negex/Annotations-1-120-random.txt": "Annotations-1-120-random.txt",
             "MTS-Dialog/Main-Dataset/MTS-Dialog-TrainingSet.csv": "MTS-Dialog-TrainingSet.csv"}


def run_tutorial(program: Path, corpora: Path, folder: Path) -> str:
    for place, name in DOWNLOADS.items():
        (folder / place).parent.mkdir(parents=True)
        (folder / place).symlink_to(find(corpora.absolute(), name))
    page = PAGE.read_text(encoding="utf-8")
    for name, text in re.findall(r"<!-- file: (\S+) -->\n```\w*\n(.*?)```", page, re.S):
        (folder / name).write_text(text, encoding="utf-8")
    script = "\n".join(re.findall(r"^\$ ((?:.*\\\n)*.*)", page, re.M))
    variables = {"PATH": f"{program.absolute().parent}{os.pathsep}{os.environ['PATH']}",
                 "HIPPOCRYPT_HOME": str(folder / "ledgers")}
    done = subprocess.run(["bash", "-ec", script], cwd=folder, env=os.environ | variables, text=True, check=False,
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode != 0:
        raise SystemExit(done.stdout)
    return done.stdout


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("corpora", type=Path, help="Folder that holds the unpacked corpora, at any depth")
    add("--runs", type=int, default=5, help="Number of runs (default: 5)")
    add("--verbose", action="store_true", help="Print all output of the tutorial's commands")
    add("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt")
    arguments = parser.parse_args()
    for _ in range(arguments.runs):
        with tempfile.TemporaryDirectory() as folder:
            output = run_tutorial(arguments.program, arguments.corpora, Path(folder))
        counts = {code: (int(present), int(absent))
                  for code, present, absent in re.findall(r"^(\w+) (\d+) present, (\d+) absent", output, re.M)}
        print(output if arguments.verbose else counts, flush=True)
        if counts["R07"][0] >= counts["R07"][1] or counts["I10"][0] <= counts["I10"][1]:
            raise SystemExit("the lesson does not hold: chest pain is mostly denied, and hypertension mostly is not")


if __name__ == "__main__":
    main()
