"""The real worker, which fails after the first patient of a chosen batch."""

import itertools
import os
import signal
import sys

import torch
from hippocrypt.torch_worker import __main__, worker

FAULTS = {"kill": lambda _: os.kill(os.getpid(), signal.SIGKILL),
          "hang": lambda _: os.kill(os.getpid(), signal.SIGSTOP),
          "memory": lambda _: torch.empty(1 << 55),
          "length": lambda channel: channel.answer(torch.zeros(3))}
batches, send_gradients = itertools.count(), worker.send_gradients


def send_or_fail(channel: worker.Channel, model: worker.AdaptedModel, patients: list) -> None:
    if next(batches) == int(sys.argv[2]):
        send_gradients(channel, model, patients[:-1][:1])
        FAULTS[sys.argv[1]](channel)
    send_gradients(channel, model, patients)


worker.send_gradients = send_or_fail
__main__.main()
