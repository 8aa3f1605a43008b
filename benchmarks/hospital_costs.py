#!/usr/bin/env python3
"""Measures what a blind server spares one hospital; README.md describes the commands."""

import argparse
import contextlib
import dataclasses
import itertools
import json
import os
import re
import shutil
import subprocess
import time
from datetime import datetime
from pathlib import Path

from local_parties import Parties, run
from local_runs import ROOT, write_notes
from written_answers import meqsum_rows, write_rows

HELDOUT_NOTES = 8
INSTRUCTION = "Summarize the patient's message as one short question."


@dataclasses.dataclass
class Moment:
    seconds: float
    processor_seconds: float
    bytes_up: int
    bytes_down: int


@dataclasses.dataclass
class Party:
    process: subprocess.Popen[bytes]
    log: Path
    private_bytes: int = 0  # the most so far, without mapped files
    resident_bytes: int = 0
    processor_seconds: float = 0

    def look(self) -> int:
        """Updates the figures, and returns the private memory of this moment."""
        if self.process.poll() not in (None, 0):
            raise SystemExit(self.log.read_text())
        with contextlib.suppress(OSError, KeyError):  # The process may just have ended.
            proc = Path(f"/proc/{self.process.pid}")
            sizes = dict(re.findall(r"(\w+):\s+(\d+) kB", (proc / "status").read_text()))
            private = 1024 * int(sizes["RssAnon"])
            self.private_bytes = max(self.private_bytes, private)
            self.resident_bytes = 1024 * int(sizes["VmHWM"])
            ticks = sum(map(int, (proc / "stat").read_text().split()[13:15]))
            self.processor_seconds = ticks / os.sysconf("SC_CLK_TCK")
            return private
        return 0


def size_of(*folders: Path) -> int:
    total = 0
    for folder in folders:
        for file in folder.rglob("*"):
            with contextlib.suppress(OSError):  # The file may just have been removed.
                total += file.stat().st_size
    return total


def configure(parties: Parties, flags: argparse.Namespace, model: Path, backend: str) -> None:
    rows = meqsum_rows(flags.corpora, "train")[:flags.notes + HELDOUT_NOTES]
    write_notes(parties.site.parent / "notes.jsonl",
                ({"patient_id": row["patient_id"], "prompt": row["message"], "completion": row["summary"],
                  "split": "train" if at < flags.notes else "heldout"} for at, row in enumerate(rows)))
    settings = f"""
        model.path = "{model}"
        run = {{rounds = {flags.steps}, steps_per_round = 1}}
        task = {{type = "generation", instruction = "{INSTRUCTION}", max_answer_tokens = 32}}
        adapter = {{blocks = "last:{flags.layers}", mode = "ffa", invocation_tokens = {flags.invocation_tokens}}}
        training = {{hidden_states = "keep", max_hospital_tokens = {flags.tokens}}}
        privacy = {{epsilon = 8, patients = {flags.notes}, sampling_rate = {flags.sampling_rate}, ledger = "run"}}
        encryption = {{oracle = "{backend}", local_layers = {flags.layers}, eval_tiles = 1}}
        secagg.enabled = false
        hospital = [{{name = "st-anna"}}]
        """
    for party in ("st-anna", "server", "aggregator"):
        (parties.folder / party / "federation.toml").write_text(settings)


def train(parties: Parties, *model_folders: Path) -> None:
    """Takes the time between the first and the last change of the hidden states as the frozen layers'."""
    state, line = parties.site.parent / "state", parties.line
    plan = json.loads(run("hippocrypt", "plan", parties.site, "--no-calibration", "--json"))
    changes: list[Moment] = []
    states = disk = training_memory = 0
    with parties.aggregator(), parties.hospital() as process:
        hospital = Party(process, parties.folder / "hippocrypt.log")
        while process.poll() is None:
            time.sleep(0.2)
            hospital.look()
            disk = max(disk, size_of(state))
            if (size := size_of(state / "hidden_states")) > 0:  # They are deleted before the verdict.
                training_memory = hospital.resident_bytes
            if size not in (0, states):
                states = size
                changes.append(Moment(time.monotonic(), hospital.processor_seconds,
                                      line.bytes - line.bytes_down, line.bytes_down))
        hospital.look()
    first, last = changes[0], changes[-1]
    events = map(json.loads, next(state.glob("*/metrics.jsonl")).read_text().splitlines())
    ends = [datetime.fromisoformat(event["time"]).timestamp() for event in events if event["event"] == "step"]
    print(f"seconds of each round after the first: {[round(b - a, 1) for a, b in itertools.pairwise(ends)]}")
    seconds = last.seconds - first.seconds
    busier = max(last.bytes_up - first.bytes_up, last.bytes_down - first.bytes_down)
    planned = sum(plan["server"]["run"].values()) + sum(plan["server"]["setup"].values())
    print(f"memory with mapped files: {training_memory / 1e9:.2f} GB, "
          f"in the plan {plan['memory']['peak_bytes'] / 1e9:.2f} GB; "
          f"with the verdict {hospital.resident_bytes / 1e9:.2f} GB\n"
          f"disk: {(disk + size_of(*model_folders)) / 1e9:.2f} GB, in the plan {plan['disk']['bytes'] / 1e9:.2f} GB\n"
          f"processor time: {hospital.processor_seconds:.0f} s, of which the frozen layers took "
          f"{last.processor_seconds - first.processor_seconds:.0f} s within {seconds:.0f} s\n"
          f"traffic: {line.bytes / 1e9:.2f} GB, in the plan {planned / 1e9:.2f} GB; "
          f"the busier direction carried {busier * 8e-6 / seconds:.0f} Mbit/s")


def write(parties: Parties, flags: argparse.Namespace) -> None:
    """Times the whole command, once the hospital has its hints."""
    generate = ("hippocrypt", "generate", "--site", parties.site)
    run(*generate, "--prompt=Hello", "--max-tokens=1")
    parties.line.mbit, parties.line.round_trip = flags.mbit, flags.latency / 1000
    for count in (1, 1, 1, 64):  # The first may have to read the hints from disk.
        rows = write_rows(parties.folder / "rows.csv", meqsum_rows(flags.corpora, "test")[:count])
        began = time.monotonic()
        lines = run(*generate, rows, "--text=message", "--instruction", INSTRUCTION, "--max-tokens=32", "--json")
        seconds = time.monotonic() - began
        tokens = count_tokens(flags.model, [json.loads(line)["answer"] for line in lines.splitlines()])
        print(f"{count} answers: {tokens} tokens in {seconds:.0f} s, {tokens / seconds:.2f} a second", flush=True)


def count_tokens(model: Path, texts: list[str]) -> int:
    from tokenizers import Tokenizer  # noqa: PLC0415 (only one command needs it)

    return sum(map(len, Tokenizer.from_file(str(model / "tokenizer.json")).encode_batch(texts)))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", choices=("local", "blind", "write"))
    parser.add_argument("corpora", type=Path, help="folder with meqsum/")
    parser.add_argument("model", type=Path, help="folder of the whole model")
    parser.add_argument("work", type=Path, help="folder for the runs of this model")
    parser.add_argument("--layers", type=int, default=6, help="that have an adapter")
    parser.add_argument("--notes", type=int, default=58, help="to train on")
    parser.add_argument("--tokens", type=int, default=8000, help="public bound on their tokens")
    parser.add_argument("--steps", type=int, default=2)
    parser.add_argument("--sampling-rate", type=float, default=0.1)
    parser.add_argument("--invocation-tokens", type=int, nargs="+", default=[], help="of an activated LoRA")
    parser.add_argument("--mbit", type=float, default=float("inf"), help="bandwidth of each direction")
    parser.add_argument("--latency", type=float, default=0, help="round-trip time in milliseconds")
    parser.add_argument("--build", type=Path, default=ROOT / "build/release", help="folder with the programs")
    flags = parser.parse_args()
    programs, work, model = flags.build.resolve() / "cli", flags.work.resolve(), flags.model.resolve()
    os.environ["PATH"] = os.pathsep.join([str(programs), str(programs / "server"), os.environ["PATH"]])
    os.environ.update(HIPPOCRYPT_CACHE=str(work / "cache"), HIPPOCRYPT_HOME=str(work / "ledgers"),
                      OMP_WAIT_POLICY="passive")  # A thread that spins would count as work.
    shutil.rmtree(work / "parties", ignore_errors=True)
    parties = Parties(work / "parties")
    if flags.command == "local":
        run("hippocrypt", "generate", "--model", model, "--prompt=Hello", "--max-tokens=1")  # It packs the model.
        configure(parties, flags, model, "plain-int8")
        train(parties, model, work / "cache/packed")
        return
    part = work / f"part-{flags.layers}"
    if not part.exists():
        run("hippocrypt", "model", "client-part", model, "--out", part, "--local-layers", flags.layers)
    configure(parties, flags, part, "encrypted")
    with parties.server(model):
        if flags.command == "write":
            write(parties, flags)
        else:
            parties.line.mbit, parties.line.round_trip = flags.mbit, flags.latency / 1000
            train(parties, part)


if __name__ == "__main__":
    main()
