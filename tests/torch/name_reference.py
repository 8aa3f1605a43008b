"""Compares runs/step with runs/start plus the sum of each patient's clipped gradient, which autograd computes."""

import csv
import runpy
from collections import defaultdict
from pathlib import Path

import torch

Classifier = runpy.run_path("runs/start/adapter/labels.py")["Classifier"]
start, step = Classifier(), Classifier("runs/step/adapter")
size, width = len(start.labels), start.width
inputs = size + 2048
field_of = torch.tensor([f for f, (members, _) in enumerate(start.fields) for _ in members])
# The trained parameters are: shared, of a field, a label's own, its two biases, and the weights of the inputs.
shapes = [(width,), (len(start.fields), width), (size, width), (size, 1), (size, 1), (inputs, size)]


def moved(parameters: list[torch.Tensor]) -> tuple[torch.Tensor, torch.Tensor]:
    shared, of_field, own, bias, linear_bias, of_inputs = parameters
    features = 0.3 * shared + 0.8 * of_field[field_of] + 0.8 * own
    scales = torch.tensor([0.6] * size + [1.9] * 2048).view(-1, 1)
    return torch.cat([features, 0.67 * bias + 0.2 * linear_bias], 1), scales * of_inputs


def weights_of(model: object) -> tuple[torch.Tensor, torch.Tensor]:
    values = torch.tensor(model.tensors["head.names"])
    of_labels = values[:(width + 1) * size].view(size, width + 1).clone()
    of_labels[:, width] += torch.tensor(model.linear_logits(()))
    return of_labels, values[(width + 1) * size:(width + 1 + inputs) * size].view(inputs, size)


def loss_of(notes: list[dict[str, str]], parameters: list[torch.Tensor]) -> torch.Tensor:
    features, values, _ = start.case(tuple(note["text"] for note in notes))
    of_labels, of_inputs = (a + b for a, b in zip(weights_of(start), moved(parameters), strict=True))
    logits = (of_labels * torch.tensor([[*own, 1] for own in features])).sum(1)
    logits = logits + torch.tensor(list(values.values())) @ of_inputs[list(values)]
    loss = torch.zeros(())
    for name, (members, has_several) in zip(start.task["fields"], start.fields, strict=True):
        known = [f"{name}={value or '(none)'}".lower() for value in notes[0][name].split("; ")]
        truth = torch.tensor([float(start.labels[i].lower() in known) for i in members])
        if has_several:
            loss = loss + torch.nn.functional.binary_cross_entropy_with_logits(
                logits[members], truth, pos_weight=torch.tensor(3.0), reduction="sum")
        else:
            loss = loss - truth @ logits[members].log_softmax(0)
    return loss


patients: dict[str, dict[str, list[dict[str, str]]]] = defaultdict(lambda: defaultdict(list))
with Path("notes.csv").open(newline="", encoding="utf-8") as file:
    for row in csv.DictReader(file):
        if row["split"] == "train":
            patients[row["patient_id"]][row["stay"]].append(row)
total = [torch.zeros(shape) for shape in shapes]
for cases in patients.values():
    zeros = [torch.zeros(shape, requires_grad=True) for shape in shapes]
    gradient = torch.autograd.grad(sum(loss_of(notes, zeros) for notes in cases.values()), zeros)
    length = max(1.0, float(torch.cat([part.flatten() for part in gradient]).norm()))
    total = [a - b / length for a, b in zip(total, gradient, strict=True)]
for before, after, change in zip(weights_of(start), weights_of(step), moved(total), strict=True):
    assert change.abs().max() > 0.1
    torch.testing.assert_close(after - before, change, rtol=1e-3, atol=1e-4)
