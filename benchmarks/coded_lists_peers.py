#!/usr/bin/env python3
"""Times the classifier's steps beside Opacus's, and `classify` beside scikit-learn, on one core each.

Opacus trains a head of the same shape on random features. It uses ghost clipping for the encoder's mean and the
selected words, and per-sample gradients for the labels' own features, which is faster there. A second run is spared
those. The script also compares the run's epsilon with dp-accounting's.
"""

import argparse
import json
import os
import runpy
import time
from pathlib import Path

import dp_accounting
import torch
from coded_lists import FIELDS, Visits, add_arguments
from opacus import PrivacyEngine
from opacus.grad_sample import register_grad_sampler
from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.svm import LinearSVC
from written_answers import read_rows, write_rows

TIMED_STEPS = 5
NAME_FEATURES = 20


class FieldLoss(torch.nn.Module):
    reduction = "mean"

    def __init__(self, sizes: list[int]) -> None:
        super().__init__()
        self.sizes = sizes

    def forward(self, logits: torch.Tensor, targets: torch.Tensor) -> torch.Tensor:
        return torch.stack([torch.nn.functional.cross_entropy(own, target, reduction=self.reduction)
                            for own, target in zip(logits.split(self.sizes, 1), targets.T, strict=True)]).sum(0)


class NameWeights(torch.nn.Module):
    def __init__(self, labels: int) -> None:
        super().__init__()
        self.weight = torch.nn.Parameter(torch.zeros(labels, NAME_FEATURES))

    def forward(self, features: torch.Tensor) -> torch.Tensor:
        return (features * self.weight).sum(2)


def name_gradients(layer: NameWeights, inputs: list[torch.Tensor],
                   errors: torch.Tensor) -> dict[torch.nn.Parameter, torch.Tensor]:
    return {layer.weight: inputs[0] * errors[:, :, None]}


class Head(torch.nn.Module):
    def __init__(self, width: int, labels: int, has_names: bool) -> None:
        super().__init__()
        self.linear, self.names = torch.nn.Linear(width, labels), NameWeights(labels) if has_names else None

    def forward(self, inputs: torch.Tensor, features: torch.Tensor) -> torch.Tensor:
        return self.linear(inputs) + (self.names(features) if self.names else 0)


def opacus_step_seconds(adapter: Path, patients: int, has_names: bool) -> float:
    task = json.loads((adapter / "adapter_record.json").read_text())["task"]
    script = runpy.run_path(str(adapter / "labels.py"))
    tensors = script["read_tensors"](adapter / "adapter_model.safetensors")
    words = sum(rarity > 0 for rarity in tensors["head.names"][-script["SLOTS"]:])
    sizes = [sum(label.startswith(f"{field}=") for label in task["labels"]) for field in FIELDS]
    width = len(tensors["head.linear"]) // sum(sizes) - 1 + words
    inputs, targets = torch.randn(patients, width), torch.zeros(patients, len(sizes), dtype=torch.long)
    features = torch.rand(patients, sum(sizes), NAME_FEATURES)
    head = Head(width, sum(sizes), has_names)
    model, optimizer, loss, _ = PrivacyEngine().make_private(
        module=head, optimizer=torch.optim.SGD(head.parameters(), lr=1, momentum=0.8), criterion=FieldLoss(sizes),
        data_loader=torch.utils.data.DataLoader(torch.utils.data.TensorDataset(inputs), batch_size=patients),
        noise_multiplier=4, max_grad_norm=1, poisson_sampling=False, grad_sample_mode="ghost")
    began = time.process_time()
    for _ in range(TIMED_STEPS):
        loss(model(inputs, features), targets).backward()
        optimizer.step()
        optimizer.zero_grad()
    return (time.process_time() - began) / TIMED_STEPS


def time_steps(visits: Visits) -> Path:
    run = visits.train_one("timed", visits.training, visits.flags.epsilon[0])
    ends = run.times("step")[-31:]
    ours = (ends[-1] - ends[0]) / 30
    for peer, has_names in (("Opacus", True), ("Opacus without names", False)):
        theirs = opacus_step_seconds(run.folder / "adapter", len(visits.training), has_names)
        print(f"a step: {ours:.2f} s, and {peer} {theirs:.2f} s; the ratio is {theirs / ours:.1f}", flush=True)
    return run.folder / "adapter"


def compare_epsilon(adapter: Path) -> None:
    (run,) = json.loads((adapter / "privacy_statement.json").read_text())["runs"]
    (hospital,) = run["hospitals"]
    step = dp_accounting.PoissonSampledDpEvent(run["sampling_rate"],
                                               dp_accounting.GaussianDpEvent(run["noise_multiplier"]))
    theirs = dp_accounting.pld.PLDAccountant().compose(step, hospital["steps"]).get_epsilon(run["delta"])
    print(f"epsilon of {hospital['steps']} steps: {hospital['epsilon']:.4f}, and dp-accounting {theirs:.4f}")


def time_classify(visits: Visits, adapter: Path) -> None:
    """The peer's time leaves out the start of Python and the loading of its model."""
    words = TfidfVectorizer(ngram_range=(1, 2), min_df=2, sublinear_tf=True)
    matrix = words.fit_transform(row["text"] for row in visits.training)
    models = [LinearSVC().fit(matrix, [row[field] for row in visits.training]) for field in FIELDS]
    for count in visits.flags.notes:
        notes = write_rows(visits.flags.work / "many.csv", [
            {"patient_id": str(i), "text": f"{i} {visits.development[i % len(visits.development)]['text']}"}
            for i in range(count)])
        table = visits.flags.work / "many-answers.csv"
        table.unlink(missing_ok=True)
        ours = visits.program.run("classify", notes, "--adapter", adapter, "-o", table).seconds
        began = time.perf_counter()
        matrix = words.transform(row["text"] for row in read_rows(notes))
        write_rows(table, [dict(zip(FIELDS, row, strict=True))
                           for row in zip(*(model.predict(matrix) for model in models), strict=True)])
        theirs = time.perf_counter() - began
        print(f"{count} notes: {ours:.2f} s, and scikit-learn {theirs:.3f} s; the ratio is {theirs / ours:.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    add_arguments(parser)
    parser.add_argument("--notes", type=int, nargs="*", default=[10, 100_000], help="numbers of notes to classify")
    flags = parser.parse_args()
    flags.work.mkdir(parents=True, exist_ok=True)
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
    torch.set_num_threads(1)
    register_grad_sampler(NameWeights)(name_gradients)
    visits = Visits(flags)
    adapter = time_steps(visits)
    compare_epsilon(adapter)
    time_classify(visits, adapter)


if __name__ == "__main__":
    main()
