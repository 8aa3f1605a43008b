"""Measures `hippocrypt extract` with a BERT beside PyTorch in fp32 and ONNX Runtime in int8."""

import argparse
import csv
import itertools
import os
import statistics
import time
from pathlib import Path

from encoder_peers import Logits, onnx_logits, sorted_windows, tag, torch_logits
from huggingface_hub import hf_hub_download
from local_runs import ROOT, Program, read_notes, write_notes
from measured_run import MeasuredRun, keep_freed_memory

MODEL = "dslim/bert-base-NER"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("phee", type=Path, help="JSON Lines with a sentence in each prompt")
    parser.add_argument("tcga", type=Path, help="CSV with a report in the column text")
    parser.add_argument("--sentences", type=int, default=300, help="number of sentences")
    parser.add_argument("--reports", type=int, default=10, help="number of reports")
    parser.add_argument("--repeats", type=int, default=3, help="number of alternating runs")
    parser.add_argument("--threads", type=int, default=2, help="number of processors")
    parser.add_argument("--batch-tokens", type=int, default=512, help="size of the peers' batches")
    parser.add_argument("--processor-time", action="store_true", help="use it instead of elapsed time")
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/hippocrypt", help="ours")
    parser.add_argument("--keep", type=Path, default=ROOT / "build/encoder-speed",
                        help="folder for the ONNX export and the packed model")
    return parser.parse_args()


def extract(program: Program, model: Path, texts: list[str]) -> MeasuredRun:
    notes = ({"patient_id": str(i), "note_id": str(i), "text": text} for i, text in enumerate(texts))
    file = write_notes(program.folder / "notes.jsonl", notes)
    return program.run("extract", file, "--model", model, HIPPOCRYPT_CACHE=program.folder)


def compare(program: Program, model: Path, peers: dict[str, Logits], texts: list[str],
            arguments: argparse.Namespace) -> None:
    clock = time.process_time if arguments.processor_time else time.perf_counter
    windows = sorted_windows(model, texts)
    tokens = sum(map(len, windows))
    seconds: dict[str, list[float]] = {name: [] for name in ("hippocrypt", *peers)}
    for logits in peers.values():
        tag(logits, windows[:1], arguments.batch_tokens)
    tags, peak = {}, 0
    for _ in range(arguments.repeats):
        run = extract(program, model, texts)
        seconds["hippocrypt"].append(run.processor_seconds if arguments.processor_time else run.seconds)
        peak = max(peak, run.peak_bytes)
        for name, logits in peers.items():
            start = clock()
            tags[name] = tag(logits, windows, arguments.batch_tokens)
            seconds[name].append(clock() - start)
    print(f"  {tokens} tokens in {len(windows)} windows; our peak memory is {peak / 1e6:.0f} MB")
    for name, own in seconds.items():
        median = statistics.median(own)
        print(f"  {name:18} {tokens / median:6.0f} tokens/s ({min(own):.2f} to {max(own):.2f} s); "
              f"ours over theirs {median / statistics.median(seconds['hippocrypt']):.2f}")
    exact, rounded = tags.values()
    print(f"  ONNX Runtime keeps {(exact == rounded)[exact != 0].sum()} of PyTorch's {(exact != 0).sum()} "
          "tags other than O")


def main() -> None:
    arguments = parse_arguments()
    os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[:arguments.threads])
    keep_freed_memory()
    arguments.keep.mkdir(parents=True, exist_ok=True)
    program = Program(arguments.program, arguments.keep)
    model = Path(hf_hub_download(MODEL, "config.json", local_files_only=True)).parent
    peers = {"PyTorch fp32": torch_logits(model, arguments.threads),
             "ONNX Runtime int8": onnx_logits(model, arguments.threads, arguments.keep / "int8.onnx")}
    sentences = [note["prompt"].removesuffix("\nFacts:")
                 for note in read_notes(arguments.phee, "train")[:arguments.sentences]]
    with arguments.tcga.open(encoding="utf-8", newline="") as file:
        reports = [row["text"] for row in itertools.islice(csv.DictReader(file), arguments.reports)]
    print(f"one sentence, with packing unless it is cached: {extract(program, model, sentences[:1])}")
    for kind, texts in (("sentences", sentences), ("reports", reports)):
        print(f"{len(texts)} {kind}", flush=True)
        compare(program, model, peers, texts, arguments)


if __name__ == "__main__":
    main()
