"""Answers the program's requests until it ends."""

import hashlib
import json
from collections.abc import Callable
from functools import partial
from typing import Any, NoReturn

import torch

from hippocrypt.torch_worker import reasons
from hippocrypt.torch_worker.adapted_model import AdaptedModel
from hippocrypt.torch_worker.backward import checkpoint_layers
from hippocrypt.torch_worker.channel import Channel
from hippocrypt.torch_worker.decoding import Decoder, open_decoder
from hippocrypt.torch_worker.devices import choose_device, describe
from hippocrypt.torch_worker.encoder import AdaptedEncoder, receive_encoder, send_states
from hippocrypt.torch_worker.kernels import choose_kernels
from hippocrypt.torch_worker.loading import load_model

PROTOCOL = 4
GREETING_BYTES = 8192


def open_device(request: dict[str, Any]) -> torch.device:
    if request["protocol"] != PROTOCOL:
        raise RuntimeError("the Python package and the program are of different releases; install both from the same")
    choose_kernels()
    if request["threads"] > 0:
        torch.set_num_threads(request["threads"])
    return choose_device(request["device"])


def greet(channel: Channel, base: torch.nn.Module, probe: torch.Tensor) -> None:
    """Answers `open`, unless the model's output for a fixed input shows a problem."""
    if base.dtype == torch.float16 and not probe.isfinite().all():
        raise RuntimeError("this model overflows in fp16; choose the precision bf16 or fp32")
    description = describe(base.device) + (f", {channel.ranks} ranks" if channel.ranks > 1 else "")
    # Which rank gets a patient depends on the other patients, so it must not change the gradient.
    if not channel.agrees(hashlib.sha256(description.encode() + probe.float().cpu().numpy().tobytes()).digest()):
        raise RuntimeError("the ranks do not compute alike; give all of them the same model, packages and hardware")
    if channel.rank == 0:
        text = json.dumps({"description": description, **reasons.notices}).encode()
        channel.answer(torch.frombuffer(bytearray(text.ljust(GREETING_BYTES)), dtype=torch.float32))


def open_model(channel: Channel, request: dict[str, Any]) -> tuple[AdaptedModel, Decoder]:
    device = open_device(request)
    base = load_model(request["model"], device, request["precision"])
    model = AdaptedModel(base, device)
    decoder, probe = open_decoder(model, base)
    if request["checkpointing"]:
        checkpoint_layers(base)
    greet(channel, base, probe)
    return model, decoder


def send_gradients(channel: Channel, model: AdaptedModel, patients: list[Any]) -> None:
    """Deals the patients to the ranks in turn, and answers in the order of the patients."""
    if len(patients) == 1:
        # The trial before the first charge has one patient, and must succeed on every rank.
        gradient = model.gradient(patients[0]).cpu()
        channel.wait_for_all()
        if channel.rank == 0:
            channel.answer(gradient)
        return
    for index in range(channel.rank, len(patients), channel.ranks):
        gradient = model.gradient(patients[index]).cpu()
        channel.answer(gradient)
        if channel.rank == 0:
            for rank in range(1, min(channel.ranks, len(patients) - index)):
                channel.relay(rank, gradient)


def infer(channel: Channel, model: AdaptedModel, decoder: Decoder, request: dict[str, Any]) -> None:
    with torch.no_grad():
        if request["kind"] == "losses":
            channel.answer(model.losses(request))
        elif request["kind"] == "answer_states":
            channel.answer(model.answer_states(request))
        elif request["kind"] == "output_rows":
            channel.answer(model.output.base_rows(request["tokens"]))
        else:
            decoder.keep(request["kept"])
            for answer in decoder.advance(request["sequences"], request["scores"]):
                channel.answer(answer)


def answer_for_decoder(channel: Channel, model: AdaptedModel, decoder: Decoder, request: dict[str, Any],
                       values: torch.Tensor) -> None:
    if request["kind"] == "adapter":
        decoder.keep([])
        model.set_adapter(request, values)
    elif request["kind"] == "gradients":
        decoder.keep([])
        send_gradients(channel, model, request["patients"])
    elif channel.rank == 0:
        infer(channel, model, decoder, request)


def open_encoder(channel: Channel, request: dict[str, Any]) -> AdaptedEncoder:
    base, layers = receive_encoder(channel, request, open_device(request))
    model = AdaptedEncoder(base, layers)
    if request["checkpointing"]:
        checkpoint_layers(base)
    greet(channel, base, model.states([list(range(8))]))
    return model


def answer_for_encoder(channel: Channel, model: AdaptedEncoder, request: dict[str, Any], values: torch.Tensor) -> None:
    if request["kind"] == "adapter":
        model.set_adapter(request, values)
        return
    with model.under_head(request["layers"], request["pooling"]):
        if request["kind"] != "gradients":
            send_states(channel, model, request)
            return
        for patient in request["patients"]:
            for sequence in patient:
                sequence["gradient"] = values.view(-1, model.width)[sequence["begin"]:][:len(sequence["tokens"])]
        send_gradients(channel, model, request["patients"])


def serve() -> NoReturn:
    channel = Channel()
    request, _ = channel.request()
    try:
        answer: Callable[[dict[str, Any], torch.Tensor], None] = (
            partial(answer_for_encoder, channel, open_encoder(channel, request)) if request.get("encoder")
            else partial(answer_for_decoder, channel, *open_model(channel, request)))
        while True:
            request, values = channel.request()
            answer(request, values)
    except Exception as error:
        reasons.explain_memory(error, request["kind"])
        raise
