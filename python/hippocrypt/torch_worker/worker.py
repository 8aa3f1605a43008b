"""Answers the program's requests until it ends."""

from __future__ import annotations

import hashlib
from typing import Any, NoReturn

import torch

from hippocrypt.torch_worker.adapted_model import AdaptedModel
from hippocrypt.torch_worker.channel import Channel
from hippocrypt.torch_worker.loading import choose_device, describe, load_model

PROTOCOL = 1
DESCRIPTION_BYTES = 256


def open_model(channel: Channel, request: dict[str, Any]) -> AdaptedModel:
    if request["protocol"] != PROTOCOL:
        raise RuntimeError("the Python package and the program are of different releases; install both from the same")
    torch.use_deterministic_algorithms(True, warn_only=True)
    torch.utils.deterministic.fill_uninitialized_memory = False
    if request["threads"] > 0:
        torch.set_num_threads(request["threads"])
    device = choose_device(request["device"])
    model = AdaptedModel(load_model(request["model"], device, request["precision"]), device)
    description = describe(device) + (f", {channel.ranks} ranks" if channel.ranks > 1 else "")
    # Which rank gets a patient depends on the other patients, so it must not change the gradient.
    probe = model.losses({"tokens": list(range(16)), "weights": [1] * 15 + [0]})
    if not channel.agrees(hashlib.sha256(f"{description} {probe.tolist()}".encode()).digest()):
        raise RuntimeError("the ranks do not compute alike; give all of them the same model, packages and hardware")
    if channel.rank == 0:
        text = bytearray(description.encode().ljust(DESCRIPTION_BYTES)[:DESCRIPTION_BYTES])
        channel.answer(torch.frombuffer(text, dtype=torch.float32))
    return model


def send_gradients(channel: Channel, model: AdaptedModel, patients: list[Any]) -> None:
    """Deals the patients to the ranks in turn, and answers in the order of the patients."""
    for index in range(channel.rank, len(patients), channel.ranks):
        gradient = model.gradient(patients[index]).cpu()
        channel.answer(gradient)
        if channel.rank == 0:
            for rank in range(1, min(channel.ranks, len(patients) - index)):
                channel.relay(rank, gradient)


def infer(channel: Channel, model: AdaptedModel, request: dict[str, Any]) -> None:
    with torch.no_grad():
        if request["kind"] == "losses":
            channel.answer(model.losses(request))
            return
        model.keep_caches(request["kept"])
        for sequence in request["sequences"]:
            channel.answer(model.advance(sequence, request["scores"]))


def serve() -> NoReturn:
    channel = Channel()
    model = open_model(channel, channel.request()[0])
    while True:
        request, values = channel.request()
        if request["kind"] == "adapter":
            model.set_adapter(request, values)
        elif request["kind"] == "gradients":
            model.keep_caches([])
            send_gradients(channel, model, request["patients"])
        elif channel.rank == 0:
            infer(channel, model, request)
