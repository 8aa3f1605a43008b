"""Measures `hippocrypt extract` beside PyTorch in fp32, ONNX Runtime in int8 and the peak of our int8 kernel."""

import argparse
import csv
import itertools
import os
import statistics
import time
from pathlib import Path

import encoder_peers as peers
import torch
from huggingface_hub import hf_hub_download
from local_runs import ROOT, Program, write_notes
from measured_run import keep_freed_memory, measure
from transformers import PreTrainedModel

BERT = "dslim/bert-base-NER"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("table", type=Path, help="CSV with a note in the column text")
    parser.add_argument("--adapter", type=Path, help=f"a trained head, which is measured instead of {BERT}")
    parser.add_argument("--plain", action="store_true", help="give the peers full windows, and not the head's own")
    parser.add_argument("--notes", type=int, default=20, help="number of notes")
    parser.add_argument("--repeats", type=int, default=3, help="number of alternating runs")
    parser.add_argument("--threads", type=int, default=2, help="number of processors")
    parser.add_argument("--batch-tokens", type=int, default=512, help="size of the peers' batches")
    parser.add_argument("--torch", action="store_true", help="also measure PyTorch")
    parser.add_argument("--build", type=Path, default=ROOT / "build/bench", help="holds hippocrypt and int8-peak")
    parser.add_argument("--keep", type=Path, default=ROOT / "build/encoder-speed",
                        help="folder for the ONNX export and the packed model")
    return parser.parse_args()


def compare(flags: list[object], model: PreTrainedModel, windows: list[torch.Tensor], texts: list[str],
            arguments: argparse.Namespace) -> None:
    program, shape = Program(arguments.build / "cli/hippocrypt", arguments.keep), model.config
    export = arguments.keep / f"{shape.num_hidden_layers}x{shape.hidden_size}x{shape.num_labels}.onnx"
    others = {"ONNX Runtime int8": peers.onnx_logits(model, arguments.threads, export)}
    if arguments.torch:
        others["PyTorch fp32"] = peers.torch_logits(model, arguments.threads)
    notes = [{"patient_id": str(i), "note_id": str(i), "text": text} for i, text in enumerate(texts)]
    program.run("extract", write_notes(program.folder / "notes.jsonl", notes[:1]), *flags)  # packs the model
    file = write_notes(program.folder / "notes.jsonl", notes)
    seconds: dict[str, list[float]] = {name: [] for name in ("hippocrypt", *others)}
    peaks = []
    for _ in range(arguments.repeats):
        peaks.append(float(measure(arguments.build / "benchmarks/int8-peak").output))
        run = program.run("extract", file, *flags)
        seconds["hippocrypt"].append(run.seconds)
        for name, logits in others.items():
            peers.tag(logits, windows[:1], arguments.batch_tokens)
            start = time.perf_counter()
            peers.tag(logits, windows, arguments.batch_tokens)
            seconds[name].append(time.perf_counter() - start)
    tokens, ours, peak = sum(map(len, windows)), statistics.median(seconds["hippocrypt"]), statistics.median(peaks)
    print(f"{tokens} tokens in {len(windows)} windows; our peak memory is {run.peak_bytes / 1e6:.0f} MB")
    for name, own in seconds.items():
        median = statistics.median(own)
        print(f"  {name:18} {tokens / median:6.0f} tokens/s ({min(own):.2f} to {max(own):.2f} s); "
              f"ours over theirs {median / ours:.2f}")
    weights = shape.num_hidden_layers * shape.hidden_size * (4 * shape.hidden_size + 2 * shape.intermediate_size)
    print(f"  {tokens * weights / ours / peak:.0%} of the kernel's {peak / 1e9:.0f} G multiply-adds a second")


def main() -> None:
    arguments = parse_arguments()
    os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[:arguments.threads])
    keep_freed_memory()
    arguments.keep.mkdir(parents=True, exist_ok=True)
    with arguments.table.open(encoding="utf-8", newline="") as file:
        texts = [row["text"] for row in itertools.islice(csv.DictReader(file), arguments.notes)]
    if arguments.adapter:
        model, windows = peers.trained_head(arguments.adapter, texts, arguments.plain)
        compare(["--adapter", arguments.adapter], model, windows, texts, arguments)
    else:
        folder = Path(hf_hub_download(BERT, "config.json", local_files_only=True)).parent
        compare(["--model", folder], peers.load(folder), peers.sorted_windows(folder, texts), texts, arguments)


if __name__ == "__main__":
    main()
