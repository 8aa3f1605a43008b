"""The program's LoRA gradient and perplexity beside those of PyTorch in fp32."""

import argparse
import math
import statistics
from pathlib import Path

import peft
import torch
from local_runs import Note, Program, read_notes
from model_files import ModelFiles, Sentence
from safetensors.torch import load_file
from torch import Tensor, nn
from torch.nn import functional
from torch_peer import add_adapter, load_model, micro_batches, summed_loss

B_DEVIATION = 0.01  # with B = 0, A would have no gradient
CLIP = 100  # above any sentence's norm, yet low enough for the grid to which gradients are rounded
WINDOW = 256

Gradient = dict[str, Tensor]


def compare_perplexity(program: Program, files: ModelFiles, model: nn.Module, notes: list[Note],
                       arguments: argparse.Namespace) -> None:
    text = ""
    for note in notes:
        text += note["prompt"].splitlines()[0] + "\n"
        if len(tokens := files.encode(text)) >= arguments.tokens:
            break
    file = program.folder / "heldout.txt"
    file.write_text(text, encoding="utf-8")
    width = WINDOW - len(files.beginning)
    windows = [files.beginning + tokens[at:at + width] for at in range(0, len(tokens), width)]
    sentences = [Sentence({}, window, len(window) - 1) for window in windows if len(window) > 1]
    predicted = sum(each.learned for each in sentences)
    with torch.no_grad():
        total = sum(summed_loss(model, [each]).item() * each.learned for each in sentences)
    reference = math.exp(total / predicted)
    print(f"perplexity on {predicted} tokens: PyTorch {reference:.4f}")
    for oracle in arguments.backend:
        result = program.run("eval", "perplexity", "--model", files.folder, "--text", file,
                             "--window", WINDOW, "--backend", oracle, "--json").result()
        if result["predicted"] != predicted:
            raise SystemExit(f"the program predicted {result['predicted']} tokens, not {predicted}")
        print(f"  {oracle}: {result['perplexity']:.4f}, "
              f"{100 * (result['perplexity'] / reference - 1):+.3f} %")


def torch_gradient(model: nn.Module, sentences: list[Sentence]) -> Gradient:
    model.zero_grad()
    for batch in micro_batches(sentences, 5):
        summed_loss(model, batch).backward()
    named = {name: value.grad / len(sentences) for name, value in model.named_parameters()
             if value.requires_grad}
    return dict(peft.get_peft_model_state_dict(model, named, save_embedding_layers=False))


def program_gradient(program: Program, files: ModelFiles, start: Path, sentences: list[Sentence],
                     oracle: str, *settings: str) -> Gradient:
    """Returns what one step of SGD at rate 1, without noise, subtracts from the adapter."""
    config = program.configure(files.folder, [each.note for each in sentences],
                               "run.steps_per_round = 1", 'adapter.mode = "lora"',
                               'training.optimizer = "sgd"', "training.learning_rate = 1.0",
                               "privacy.noise_multiplier = 0", f"privacy.clip = {CLIP}",
                               "secagg.enabled = false", *settings)
    run = program.train("simulate", config, "--backend", oracle, "--from-adapter", start)
    before, after = (load_file(folder / "adapter_model.safetensors")
                     for folder in (start, run.folder / "adapter"))
    return {name: before[name] - after[name] for name in before}


def compare(ours: Gradient, reference: Gradient) -> list[float]:
    """Returns the cosines of the whole, of A and of B, and the ratio of the norms."""
    def flat(gradient: Gradient, part: str) -> Tensor:
        return torch.cat([gradient[name].flatten() for name in reference if part in name]).double()

    cosines = [functional.cosine_similarity(flat(ours, part), flat(reference, part), dim=0).item()
               for part in ("", "lora_A", "lora_B")]
    return [*cosines, (flat(ours, "").norm() / flat(reference, "").norm()).item()]


def print_row(label: str, oracle: str, figures: list[float]) -> None:
    print(f"  {label:<22}{oracle:<11}" + "".join(f"{figure:9.4f}" for figure in figures))


def save_random_start(model: nn.Module, folder: Path) -> Path:
    for name, value in model.named_parameters():
        if "lora_B" in name:
            nn.init.normal_(value, std=B_DEVIATION)
    model.save_pretrained(folder, save_embedding_layers=False)
    return folder


def compare_gradients(program: Program, files: ModelFiles, model: nn.Module, notes: list[Note],
                      arguments: argparse.Namespace) -> None:
    start = save_random_start(model, program.folder / "start")

    def measure_group(label: str, group: list[Sentence], oracles: list[str]) -> list[list[float]]:
        reference = torch_gradient(model, group)
        rows = []
        for oracle in oracles:
            rows.append(compare(program_gradient(program, files, start, group, oracle), reference))
            print_row(label, oracle, rows[-1])
        return rows

    print(f"{'gradient beside PyTorch':<35}   cosine     of A     of B     norm")
    size, oracles = arguments.sentences, arguments.backend
    sentences = files.sample(notes, size * arguments.groups)
    groups = [measure_group(f"sentences {at + 1} to {at + size}", sentences[at:at + size], oracles)
              for at in range(0, len(sentences), size)]
    for oracle, rows in zip(oracles, zip(*groups, strict=True), strict=True):
        print_row("median", oracle, [statistics.median(each) for each in zip(*rows, strict=True)])
    if arguments.batch > 0:
        measure_group(f"{arguments.batch} sentences", files.sample(notes, arguments.batch), oracles)


def main(program: Program, arguments: argparse.Namespace) -> None:
    torch.set_num_threads(arguments.threads)
    files = ModelFiles(arguments.model)
    model = load_model(files.folder)
    if arguments.tokens > 0:
        compare_perplexity(program, files, model, read_notes(arguments.corpus, "heldout"), arguments)
    compare_gradients(program, files, add_adapter(model), read_notes(arguments.corpus, "train"),
                      arguments)
