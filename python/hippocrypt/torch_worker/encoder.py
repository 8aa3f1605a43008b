"""An encoder with the program's LoRA adapter. The program pools its hidden states, and computes the head and its loss.

Only inference pads sequences. Otherwise each goes through the model alone, so that no value depends on another patient,
and no patient needs more memory for activations than the longest sequence does.
"""

import contextlib
import inspect
from collections.abc import Iterator
from functools import partial
from typing import Any

import torch
import transformers

from hippocrypt.torch_worker.adapted_model import AdaptedModel
from hippocrypt.torch_worker.backward import flat_gradient
from hippocrypt.torch_worker.channel import Channel
from hippocrypt.torch_worker.loading import load_model

# These keys of config.json concern a head, or choose code and outputs. None of them changes the hidden states.
IGNORED_KEYS = ("auto_map", "attn_implementation", "id2label", "label2id", "num_labels", "problem_type",
                "gradient_checkpointing", "output_attentions", "output_hidden_states", "return_dict")


def receive_encoder(channel: Channel, opening: dict[str, Any], device: torch.device) -> tuple[torch.nn.Module, str]:
    """Returns the bare encoder whose tensors the program sends, and the path of its layers in a model with a head."""
    if channel.rank == 0:
        channel.answer(torch.zeros(1))
    tensors = {}
    request, values = channel.request()
    while request["kind"] == "tensor":
        tensors[request["name"]] = values.view(request["shape"])
        request, values = channel.request()
    config = transformers.AutoConfig.for_model(**{
        key: value for key, value in request["config"].items() if key not in IGNORED_KEYS and not key.startswith("_")})
    family = transformers.MODEL_MAPPING[type(config)]
    options = {"add_pooling_layer": False} if "add_pooling_layer" in inspect.signature(family).parameters else {}
    base = load_model(opening["model"], device, opening["precision"], family, config=config, state_dict=tensors,
                      **options)
    return base, request["layers"]


class AdaptedEncoder(AdaptedModel):
    def __init__(self, model: torch.nn.Module, layers: str) -> None:
        super().__init__(model, model.device)
        prefix, _, self._layers = layers.partition(".")
        self._paths = {f"{prefix}.{name}": name for name in self._paths}
        self._config, self._pooling = model.config, "none"
        self._window = max(model.config.attention_window) if model.config.model_type == "longformer" else 0
        self.width: int = model.config.hidden_size

    @contextlib.contextmanager
    def under_head(self, layers: int, pooling: str) -> Iterator[None]:
        """Makes the model end with what a head reads. HeadInput in the program explains `pooling`."""
        self._pooling = pooling
        changed = {self._layers: self._model.get_submodule(self._layers)[:layers]}
        if self._config.model_type == "megatron-bert" and pooling == "mean":
            changed["encoder.ln"] = torch.nn.LayerNorm(self.width, self._config.layer_norm_eps, False)
        with contextlib.ExitStack() as restore:
            # DeBERTa has scripted functions, whose kernels would otherwise depend on earlier patients' lengths.
            restore.enter_context(torch.jit.optimized_execution(False))
            for path, module in changed.items():
                restore.callback(self._model.set_submodule, path, self._model.get_submodule(path))
                self._model.set_submodule(path, module)
            yield

    def states(self, sequences: list[list[int]]) -> torch.Tensor:
        """Returns (sequences, tokens of the longest, width) in fp32."""
        longest, padding = max(map(len, sequences)), self._config.pad_token_id or 0
        tokens = torch.tensor([one + [padding] * (longest - len(one)) for one in sequences], device=self._device)
        mask = torch.tensor([[1] * len(one) + [0] * (longest - len(one)) for one in sequences], device=self._device)
        options = self._prepare_longformer(mask) if self._window else {}
        return self._model(input_ids=tokens, attention_mask=mask, **options)[0].float()

    def gradient(self, sequences: list[dict[str, Any]]) -> torch.Tensor:
        """Returns one patient's gradient, given that of each sequence's states."""
        total = torch.zeros(sum(part.numel() for part in self._trained), device=self._device)
        for sequence in sequences:
            total += flat_gradient(partial(self._linear_loss, sequence), self._trained, self._model.dtype)[:-1]
        return total

    def _linear_loss(self, sequence: dict[str, Any]) -> torch.Tensor:
        return (self.states([sequence["tokens"]])[0] * sequence["gradient"].to(self._device)).sum()

    def _prepare_longformer(self, mask: torch.Tensor) -> dict[str, torch.Tensor]:
        # transformers pads to whole windows of attention. A short text sees all of itself in a narrower window too.
        reach = min(self._window // 2, mask.shape[1] + 1)
        self._config.attention_window = 2 * reach
        for layer in self._model.encoder.layer:
            layer.attention.self.one_sided_attn_window_size = reach
        is_global = torch.zeros_like(mask)
        is_global[:, 0] = self._pooling != "none"
        return {"global_attention_mask": is_global}


def send_states(channel: Channel, model: AdaptedEncoder, request: dict[str, Any]) -> None:
    """Answers for one sequence after another. Unless they share a pass, the ranks take them in turn."""
    sequences = [sequence["tokens"] for sequence in request["sequences"]]
    with torch.no_grad():
        if request["kind"] == "states":
            for index, tokens in enumerate(sequences):
                if index % channel.ranks == channel.rank:
                    channel.answer(model.states([tokens])[0])
                elif channel.rank == 0:
                    channel.relay(index % channel.ranks, torch.empty(len(tokens), model.width))
        elif channel.rank == 0:
            for states, tokens in zip(model.states(sequences).cpu(), sequences, strict=True):
                channel.answer(states[:len(tokens)])
