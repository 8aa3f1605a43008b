"""The PyTorch worker with a model that takes no time, so that `scripts/bench engine` can time everything else."""

from typing import Any
from unittest.mock import patch

import torch
from hippocrypt.torch_worker import __main__, worker
from hippocrypt.torch_worker.adapted_model import AdaptedModel


class IdleModel(AdaptedModel):
    def set_adapter(self, adapter: dict[str, Any], values: torch.Tensor) -> None:
        size = adapter["rank"] * sum(outputs for _, _, outputs in adapter["matrices"])
        self._gradient = values[:size + 1]

    def gradient(self, sequences: list[dict[str, Any]]) -> torch.Tensor:
        return self._gradient.clone()  # The real worker also copies its gradient once.


with patch.object(worker, "AdaptedModel", IdleModel):
    __main__.main()
