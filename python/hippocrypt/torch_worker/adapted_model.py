"""A base model with the program's LoRA adapter.

Each sequence goes through the model alone and without padding, so no shape or value depends on another patient.
"""

from __future__ import annotations

import copy
import inspect
from typing import Any

import peft
import torch


class AdaptedModel:
    def __init__(self, model: torch.nn.Module, device: torch.device) -> None:
        self._model, self._device = model, device
        self._selects_logits = "logits_to_keep" in inspect.signature(model.forward).parameters
        # The program names the text part of a multimodal model as if it stood alone.
        self._paths = {name.replace("language_model.", ""): name for name, _ in model.named_modules()}
        self._lora: peft.LoraModel | None = None
        self._layout: object = None
        self._trained: list[torch.Tensor] = []
        self._caches: dict[int, tuple[int, Any]] = {}

    def set_adapter(self, adapter: dict[str, Any], values: torch.Tensor) -> None:
        rank, matrices = adapter["rank"], adapter["matrices"]
        layout = (rank, adapter["scale"], matrices)
        if layout != self._layout:
            self._attach(rank, adapter["scale"], [name for name, _, _ in matrices])
            self._layout = layout
        self._trained, self._caches = [], {}
        rest = values.to(self._device)
        for name, inputs, outputs in matrices:
            layer = self._model.get_submodule(self._paths[name])
            for factor, shape, is_trained in ((layer.lora_A["default"], (rank, inputs), adapter["trains_a"]),
                                              (layer.lora_B["default"], (outputs, rank), adapter["trains_b"])):
                if factor.weight.shape != shape:
                    raise RuntimeError(f"{name} has another shape in transformers than in the model's files; "
                                       "leave it out of adapter.targets")
                size = factor.weight.numel()
                # The adapter stays in fp32, whatever the precision of the base model.
                factor.weight = torch.nn.Parameter(rest[:size].view(shape), requires_grad=is_trained)
                rest = rest[size:]
                if is_trained:
                    self._trained.append(factor.weight)

    def gradient(self, sequences: list[dict[str, Any]]) -> torch.Tensor:
        """Returns one patient's gradient, followed by the weighted loss."""
        total = None
        for sequence in sequences:
            weights = torch.tensor(sequence["weights"], dtype=torch.float32, device=self._device)
            loss = self.losses(sequence) @ weights
            if not loss.requires_grad:  # No token of it is learned.
                continue
            parts = torch.autograd.grad(loss, self._trained, materialize_grads=True)
            flat = torch.cat([part.reshape(-1) for part in (*parts, loss.detach())])
            total = flat if total is None else total.add_(flat)
        return torch.zeros(sum(part.numel() for part in self._trained) + 1) if total is None else total

    def losses(self, sequence: dict[str, Any]) -> torch.Tensor:
        """Returns the loss of predicting the next token at each position, and 0 where the weight is 0."""
        tokens = torch.tensor(sequence["tokens"], device=self._device)
        losses = torch.zeros(len(tokens), device=self._device)
        learned = torch.tensor([t for t, weight in enumerate(sequence["weights"]) if weight], device=self._device)
        if len(learned) == 0:
            return losses
        logits, _ = self._forward(tokens, learned, use_cache=False)
        found = torch.nn.functional.cross_entropy(logits, tokens[learned + 1], reduction="none")
        return losses.index_put((learned,), found)

    def advance(self, sequence: dict[str, Any], scores: bool) -> torch.Tensor:
        """Returns the logits after the last token, or the losses of all new tokens but the first."""
        cache = self._cache_of(sequence["parent"], sequence["past"])
        known = 0 if cache is None else sequence["past"]
        tokens = torch.tensor(sequence["tokens"][known:], device=self._device)
        first = sequence["past"] - known if scores else len(tokens) - 1
        positions = torch.arange(first, len(tokens), device=self._device)
        logits, cache = self._forward(tokens, positions, use_cache=True, past_key_values=cache)
        self._caches[sequence["id"]] = (len(sequence["tokens"]), cache)
        if scores:
            return torch.nn.functional.cross_entropy(logits[:-1], tokens[first + 1:], reduction="none")
        return logits[0]

    def keep_caches(self, kept: list[int]) -> None:
        self._caches = {key: self._caches[key] for key in kept if key in self._caches}

    def _cache_of(self, parent: int, tokens: int) -> object:
        """Returns a copy of the cache with so many tokens, or None if they must be computed again."""
        length, cache = self._caches.get(parent, (0, None))
        if cache is None or tokens == 0:
            return None
        # Only the cache of full attention can be shortened.
        if tokens < length and {type(layer).__name__ for layer in getattr(cache, "layers", [])} != {"DynamicLayer"}:
            return None
        cache = copy.deepcopy(cache)
        if tokens < length:
            cache.crop(tokens - length)
        return cache

    def _forward(self, tokens: torch.Tensor, positions: torch.Tensor, **options: object) -> tuple[torch.Tensor, object]:
        if self._selects_logits:
            options["logits_to_keep"] = positions
        output = self._model(input_ids=tokens[None], **options)
        logits = output.logits[0] if self._selects_logits else output.logits[0, positions]
        return logits.float(), output.get("past_key_values")

    def _attach(self, rank: int, scale: float, names: list[str]) -> None:
        if self._lora is not None:
            self._lora.unload()
            self._lora = None
        for name in names:
            if name not in self._paths:
                raise RuntimeError(f"transformers has no module {name} in this model; leave it out of adapter.targets")
        if names:
            targets = [self._paths[name] for name in names]
            config = peft.LoraConfig(r=rank, lora_alpha=scale * rank, target_modules=targets)
            self._lora = peft.LoraModel(self._model, config, "default").eval()
