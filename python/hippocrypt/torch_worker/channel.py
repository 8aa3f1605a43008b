"""Carries requests from the program to all ranks, and their results back. model/engine/README.md has the format."""

import json
import os
import socket
import struct
from datetime import timedelta
from typing import Any

import torch
from torch import distributed


class Channel:
    def __init__(self) -> None:
        self.rank, self.ranks = 0, int(os.environ.get("WORLD_SIZE", "1"))
        if self.ranks > 1:
            # Ranks are idle between rounds for any length of time. It is the program that notices a hung one.
            distributed.init_process_group("gloo", timeout=timedelta(days=365))
            self.rank = distributed.get_rank()
        if self.rank == 0:
            self._program = socket.socket(fileno=os.dup(0))

    def request(self) -> tuple[dict[str, Any], torch.Tensor]:
        """Returns the next request and its values. Every rank must call it."""
        text_bytes, count = self._read(2, torch.int64).tolist()
        return json.loads(self._read(text_bytes, torch.uint8).numpy().tobytes()), self._read(count, torch.float32)

    def answer(self, values: torch.Tensor) -> None:
        """Sends values to the program. Those of other ranks wait until rank 0 relays them."""
        values = values.to("cpu", torch.float32).contiguous()
        if self.rank > 0:
            distributed.send(values, 0)
            return
        self._program.sendall(struct.pack("=Q", values.numel()))
        self._program.sendall(values.numpy().data)

    def relay(self, rank: int, buffer: torch.Tensor) -> None:
        distributed.recv(buffer, rank)
        self.answer(buffer)

    def agrees(self, digest: bytes) -> bool:
        """Returns whether all ranks have this digest."""
        own = torch.tensor(list(digest))
        digests = [own.clone() for _ in range(self.ranks)]
        if self.ranks > 1:
            distributed.all_gather(digests, own)
        return all(torch.equal(own, other) for other in digests)

    def wait_for_all(self) -> None:
        if self.ranks > 1:
            distributed.barrier()

    def _read(self, count: int, dtype: torch.dtype) -> torch.Tensor:
        values = torch.empty(count, dtype=dtype)
        if count == 0:
            return values
        rest = values.numpy().data.cast("B")
        while self.rank == 0 and rest:
            size = self._program.recv_into(rest)
            if size == 0:
                os._exit(0)
            rest = rest[size:]
        if self.ranks > 1:
            distributed.broadcast(values, 0)
        return values
