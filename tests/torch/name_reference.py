"""Compares runs/step with runs/start plus the sum of each patient's clipped gradient, which autograd computes."""

import csv
import runpy
from collections import defaultdict
from pathlib import Path

import torch

script = runpy.run_path("runs/start/adapter/labels.py")
start, step = script["Classifier"](), script["Classifier"]("runs/step/adapter")
size, width = len(start.labels), start.width
inputs = start.label_inputs + 2048
neighbours = 5 * 512 * start.has_neighbours
assert start.has_neighbours == (size > 128)
field_of = torch.tensor([f for f, (members, _) in enumerate(start.fields) for _ in members])
# The trained parameters are: shared, of a field, a label's own, its two biases, and the weights of the inputs and of
# each field's neighbours.
shapes = [(width,), (len(start.fields), width), (size, width), (size, 1), (size, 1), (inputs, size),
          (len(start.fields), neighbours)]
RATE = 20
# With counted words, these are the rates at which the shared weights, those of a field and the biases learn.
shared_scale, field_scale, bias_scale, word_scale = (
    (*((rate / RATE)**0.5 for rate in (0.8, 4, 5)), 2) if start.counts_words else (0.3, 0.8, 0.67, 1.9))


def moved(parameters: list[torch.Tensor]) -> tuple[torch.Tensor, ...]:
    shared, of_field, own, bias, linear_bias, of_inputs, of_neighbours = parameters
    features = shared_scale * shared + field_scale * of_field[field_of] + 0.8 * own
    scales = torch.tensor([0.6] * start.label_inputs + [word_scale] * 2048).view(-1, 1)
    return torch.cat([features, bias_scale * bias + 0.2 * linear_bias], 1), scales * of_inputs, 0.6 * of_neighbours


def weights_of(model: object) -> tuple[torch.Tensor, ...]:
    values = torch.tensor(model.tensors["head.names"])
    of_labels = values[:(width + 1) * size].view(size, width + 1).clone()
    of_labels[:, width] += torch.tensor(model.linear_logits(()))
    return (of_labels, values[start.first_input:][:inputs * size].view(inputs, size),
            values[(width + 1) * size:start.first_input].view(len(start.fields), neighbours))


def loss_of(notes: list[dict[str, str]], parameters: list[torch.Tensor]) -> torch.Tensor:
    features, values, beside = start.case(tuple(note["text"] for note in notes))
    of_labels, of_inputs, of_neighbours = (a + b for a, b in zip(start_weights, moved(parameters), strict=True))
    logits = (of_labels * torch.tensor([[*own, 1] for own in features])).sum(1)
    logits = logits + torch.tensor(list(values.values())) @ of_inputs[list(values)]
    for label, places in beside.items() if neighbours else ():
        logits[label] += features[label][script["BEST_PHRASE"]] * of_neighbours[field_of[label], places].sum()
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


start_weights = weights_of(start)
patients: dict[str, dict[str, list[dict[str, str]]]] = defaultdict(lambda: defaultdict(list))
with Path("notes.csv").open(newline="", encoding="utf-8") as file:
    for row in csv.DictReader(file):
        if row["split"] == "train":
            patients[row["patient_id"]][row["stay"]].append(row)
total = [torch.zeros(shape) for shape in shapes]
for cases in patients.values():
    zeros = [torch.zeros(shape, requires_grad=True) for shape in shapes]
    gradient = torch.autograd.grad(sum(loss_of(notes, zeros) for notes in cases.values()), zeros,
                                   materialize_grads=True)
    length = max(1.0, float(torch.cat([part.flatten() for part in gradient]).norm()))
    total = [a - b / length for a, b in zip(total, gradient, strict=True)]
# Counted words move less, and rounding the errors of many labels to the grid changes a step by up to 0.5 %.
least_change, tolerance = (0.03, 1e-2) if start.counts_words else (0.1, 1e-3)
for before, after, change in zip(start_weights, weights_of(step), moved(total), strict=True):
    assert change.numel() == 0 or change.abs().max() > least_change
    torch.testing.assert_close(after - before, change, rtol=tolerance, atol=1e-4)
