"""A base model with the program's LoRA adapter.

For gradients and losses, each sequence goes through the model alone and without padding, so no shape or value depends
on another patient.
"""

import inspect
from functools import cached_property, partial
from typing import Any

import peft
import torch

from hippocrypt.torch_worker.backward import flat_gradient
from hippocrypt.torch_worker.kernels import token_losses
from hippocrypt.torch_worker.output_matrix import OutputMatrix


def input_mask(sequence: dict[str, Any], first: int = 0) -> list[bool]:
    """Returns for the tokens from `first` on whether they come before an activated adapter begins to act."""
    return [position < sequence.get("input", 0) for position in range(first, len(sequence["tokens"]))]


class AdaptedModel:
    def __init__(self, model: torch.nn.Module, device: torch.device) -> None:
        self._model, self._device = model, device
        self._selects_logits = "logits_to_keep" in inspect.signature(model.forward).parameters
        # The program names the text part of a multimodal model as if it stood alone.
        self._paths = {name.replace("language_model.", ""): name for name, _ in model.named_modules()}
        self._lora: peft.LoraModel | None = None
        self._layout: object = None
        self._trained: list[torch.Tensor] = []
        self._prefix_tokens = 0
        self._is_input: torch.Tensor | None = None

    @cached_property
    def output(self) -> OutputMatrix:
        """Is attached when it is first needed, so a model without an output adapter stays as it is."""
        probe = torch.arange(4, device=self._device)
        with torch.no_grad():
            return OutputMatrix(self._model, lambda: self.forward(probe, probe, use_cache=False)[0])

    def set_adapter(self, adapter: dict[str, Any], values: torch.Tensor) -> None:
        rank, matrices = adapter["rank"], adapter["matrices"]
        output = self.output if adapter["output_tokens"] or "output" in vars(self) else None
        layout = (rank, adapter["scale"], matrices)
        if layout != self._layout:
            self._attach(rank, adapter["scale"], [name for name, _, _ in matrices])
            self._layout = layout
        self._trained = []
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
        if output is not None:
            output.set_adapter(adapter["output_tokens"], rest)

    def gradient(self, sequences: list[dict[str, Any]]) -> torch.Tensor:
        """Returns one patient's gradient, followed by the weighted loss."""
        total = None
        for sequence in sequences:
            if not any(sequence["weights"]):
                continue
            self._prefix_tokens = sequence.get("prefix", 0)
            flat = flat_gradient(partial(self._weighted_loss, sequence), self._trained, self._model.dtype)
            total = flat if total is None else total.add_(flat)
        return torch.zeros(sum(part.numel() for part in self._trained) + 1) if total is None else total

    def losses(self, sequence: dict[str, Any]) -> torch.Tensor:
        """Returns the loss of predicting the next token at each position, and 0 where the weight is 0."""
        tokens = torch.tensor(sequence["tokens"], device=self._device)
        losses = torch.zeros(len(tokens), device=self._device)
        learned = torch.tensor([t for t, weight in enumerate(sequence["weights"]) if weight], device=self._device)
        if len(learned) == 0:
            return losses
        logits, _ = self.forward(tokens, learned, input_mask(sequence), use_cache=False)
        return losses.index_put((learned,), token_losses(logits, tokens[learned + 1]))

    def answer_states(self, sequence: dict[str, Any]) -> torch.Tensor:
        """Returns what training an output adapter needs at each position that has a weight."""
        tokens = torch.tensor(sequence["tokens"], device=self._device)
        learned = torch.tensor([t for t, weight in enumerate(sequence["weights"]) if weight], device=self._device)
        return self.output.answer_states(lambda: self.forward(tokens, learned, use_cache=False)[0], learned,
                                         tokens[learned + 1], sequence["likeliest"])

    def forward(self, tokens: torch.Tensor, places: torch.Tensor, is_input: list[bool] | None = None,
                **options: object) -> tuple[torch.Tensor, dict[str, Any]]:
        """Returns the logits at these places of the tokens, and the model's whole output.

        The adapter leaves the tokens that `is_input` marks unchanged.
        """
        # The mask outlives the call, because gradient checkpointing repeats layers in the backward pass.
        self._is_input = torch.tensor(is_input, device=self._device) if is_input and any(is_input) else None
        if self._selects_logits:
            options["logits_to_keep"] = places
        output = self._model(input_ids=tokens[None], **options)
        logits = output.logits[0] if self._selects_logits else output.logits[0, places]
        return logits.float(), output

    def _weighted_loss(self, sequence: dict[str, Any]) -> torch.Tensor:
        return self.losses(sequence) @ torch.tensor(sequence["weights"], dtype=torch.float32, device=self._device)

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
            for target in targets:
                factor = self._model.get_submodule(target).lora_B["default"]
                factor.register_forward_hook(self._detach_prefix)
                factor.register_forward_hook(self._skip_input)

    def _skip_input(self, _module: object, _inputs: object, output: torch.Tensor) -> torch.Tensor:
        return output if self._is_input is None else output.masked_fill(self._is_input[:, None], 0)

    def _detach_prefix(self, _module: object, _inputs: object, output: torch.Tensor) -> torch.Tensor:
        """Passes no gradient to the adapter from the tokens of the few-shot examples, as in the built-in engine."""
        count = self._prefix_tokens
        if count == 0 or not output.requires_grad:
            return output
        return torch.cat([output[..., :count, :].detach(), output[..., count:, :]], dim=-2)
