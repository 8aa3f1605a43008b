"""A DP-SGD step of `hippocrypt train` beside the same step in Opacus with PEFT."""

import argparse
import statistics
import time
import warnings

import opacus
import torch
from local_runs import Program, read_notes
from measured_run import keep_freed_memory
from model_files import ModelFiles, Sentence
from onednn_step import step_products
from torch_peer import add_adapter, load_model, micro_batches, summed_loss


class OpacusTrainer:
    def __init__(self, files: ModelFiles, mode: str, batch_size: int) -> None:
        warnings.filterwarnings("ignore", "Full backward hook")  # the embedding is frozen
        self._model = add_adapter(load_model(files.folder)).train()
        for name, value in self._model.named_parameters():
            if mode == "ffa" and "lora_A" in name:
                value.requires_grad_(False)
        self._hooks = opacus.GradSampleModule(self._model, loss_reduction="sum")
        trained = [value for value in self._model.parameters() if value.requires_grad]
        self._optimizer = opacus.optimizers.DPOptimizer(
            torch.optim.AdamW(trained, lr=1e-3, weight_decay=0, fused=True), noise_multiplier=1.0,
            max_grad_norm=1.0, expected_batch_size=batch_size)

    def step_seconds(self, sentences: list[Sentence], size: int) -> float:
        start = time.perf_counter()
        batches = list(micro_batches(sentences, size))
        for batch in batches:
            summed_loss(self._model, batch).backward()
            self._optimizer.signal_skip_step(batch is not batches[-1])  # then it only clips and adds
            self._optimizer.step()
            self._optimizer.zero_grad()
        return time.perf_counter() - start

    def fastest_size(self, sentences: list[Sentence], sizes: list[int]) -> int:
        self.step_seconds(sentences[:max(sizes)], max(sizes))  # warms up
        if len(sizes) == 1:
            return sizes[0]
        times = {}
        for size in sizes:
            times[size] = self.step_seconds(sentences, size)
            print(f"  Opacus with micro-batches of {size}: {times[size]:.2f} s")
        return min(sizes, key=times.__getitem__)


def main(program: Program, arguments: argparse.Namespace) -> None:
    keep_freed_memory()
    torch.set_num_threads(arguments.threads)
    files = ModelFiles(arguments.model)
    sentences = files.sample(read_notes(arguments.corpus, "train"), arguments.sentences)
    tokens = sum(len(each.tokens) for each in sentences)
    learned = sum(each.learned for each in sentences)
    print(f"{len(sentences)} sentences, {tokens} tokens, {learned} learned; mode {arguments.mode}")
    config = program.configure(files.folder, [each.note for each in sentences],
                               "run.steps_per_round = 2", f'adapter.mode = "{arguments.mode}"',
                               "privacy.noise_multiplier = 1.0")
    products = step_products(files.config, tokens, learned)
    peer = OpacusTrainer(files, arguments.mode, len(sentences))
    size = peer.fastest_size(sentences, arguments.micro_batches)
    ours, theirs, onednn, peaks = [], [], [], []
    for _ in range(arguments.repeats):
        run = program.train("train", config, "--backend", "plain-int8")
        first, second = run.times("step")
        counted = run.events("steps")[1]["tokens_per_second"] * (second - first)
        if abs(counted / tokens - 1) > 0.01 + 0.005 / (second - first):  # times are in whole ms
            raise SystemExit(f"the program trained on about {counted:.0f} tokens, not on {tokens}")
        ours.append(second - first)
        peaks.append(run.process.peak_bytes)
        theirs.append(peer.step_seconds(sentences, size))
        if torch.backends.mkldnn.is_available():
            onednn.append(sum(product.onednn_seconds() for product in products))
        print(f"  hippocrypt {ours[-1]:.2f} s in {peaks[-1] / 1e9:.2f} GB, Opacus {theirs[-1]:.2f} s")
    step, peer_step = statistics.median(ours), statistics.median(theirs)
    print(f"hippocrypt: {step:.2f} s, {tokens / step:.0f} tokens/s, "
          f"peak memory {statistics.median(peaks) / 1e9:.2f} GB")
    print(f"Opacus {opacus.__version__} with PEFT, micro-batches of {size}: {peer_step:.2f} s, "
          f"{tokens / peer_step:.0f} tokens/s")
    print(f"speed, ours over theirs: {peer_step / step:.2f}")
    work = sum(product.multiply_adds() for product in products) / 1e9
    print(f"frozen matrices: {work:.1f} G multiply-adds, {work / step:.1f} G/s over the whole step")
    if onednn:
        print(f"oneDNN int8 on these shapes: {work / statistics.median(onednn):.1f} G/s, "
              f"of which the step reaches {statistics.median(onednn) / step:.2f}")
    else:
        print("oneDNN is left out: this PyTorch was built without it")
