"""Continues texts. Those of one request share a pass, so the rounding of one may depend on the others."""

import abc
import copy
from collections import Counter, defaultdict
from typing import Any

import torch

from hippocrypt.torch_worker import reasons
from hippocrypt.torch_worker.adapted_model import AdaptedModel, input_mask
from hippocrypt.torch_worker.kernels import token_losses
from hippocrypt.torch_worker.kv_pool import Cached, length_class, place
from hippocrypt.torch_worker.shared_pass import NewTokens, SharedPass

ATTENTION_LAYERS = {"full_attention", "sliding_attention"}
CACHE_NAMES = ("cache", "past_key_values")  # The model's output shows which one this release of transformers uses.
PROBE_TOKENS = 16


def wanted_logits(sequence: dict[str, Any], scores: bool) -> int:
    """Returns for how many of its last tokens a sequence needs logits."""
    return len(sequence["tokens"]) - int(sequence["past"]) if scores else 1


class Decoder(abc.ABC):
    """A sequence has all its `tokens`, of which the first `past` are those of the cache with the ID `parent`."""

    def __init__(self, model: AdaptedModel, base: torch.nn.Module) -> None:
        self._model, self._device, self._config = model, base.device, base.config.get_text_config()
        self._caches: dict[int, Any] = {}

    def keep(self, kept: list[int]) -> None:
        self._caches = {key: self._caches[key] for key in kept if key in self._caches}

    def advance(self, sequences: list[dict[str, Any]], scores: bool) -> list[torch.Tensor]:
        """Returns for each sequence the logits after its last token, or the losses of its new tokens but the first."""
        found = self.logits(sequences, scores)
        if not scores:
            return list(torch.cat(found).cpu())
        new = [torch.tensor(sequence["tokens"][sequence["past"]:], device=self._device) for sequence in sequences]
        return [token_losses(logits[:-1], tokens[1:]) for logits, tokens in zip(found, new, strict=True)]

    @abc.abstractmethod
    def logits(self, sequences: list[dict[str, Any]], scores: bool) -> list[torch.Tensor]:
        """Returns the wanted logits of each sequence, and caches it under its ID."""


class BatchDecoder(Decoder):
    def logits(self, sequences: list[dict[str, Any]], scores: bool) -> list[torch.Tensor]:
        passes = defaultdict(list)
        for sequence in sequences:
            tokens = len(sequence["tokens"])
            passes[length_class(tokens), self._has_long_rope(tokens)].append(sequence)
        found = {key: logits for alike in passes.values() for key, logits in self._pass(alike, scores).items()}
        return [found[sequence["id"]] for sequence in sequences]

    def _has_long_rope(self, tokens: int) -> bool:
        """LongRoPE changes its frequencies for a whole pass if any text exceeds a length."""
        rope = getattr(self._config, "rope_parameters", None) or {}
        return bool(rope.get("rope_type") == "longrope" and tokens > rope["original_max_position_embeddings"])

    def _past_of(self, sequence: dict[str, Any]) -> Cached | None:
        parent = self._caches.get(sequence["parent"])
        if parent is None or self._has_long_rope(parent.tokens) != self._has_long_rope(len(sequence["tokens"])):
            return None
        return Cached(parent.pool, parent.row, sequence["past"])

    def _pass(self, sequences: list[dict[str, Any]], scores: bool) -> dict[int, torch.Tensor]:
        pasts = [self._past_of(sequence) for sequence in sequences]
        rows = place(pasts, [len(sequence["tokens"]) for sequence in sequences], list(self._caches.values()))
        texts, wanted, is_input, end = [], {}, [], 0
        for cached, past, sequence in sorted(zip(rows, pasts, sequences, strict=True), key=lambda text: text[0].row):
            self._caches[sequence["id"]] = cached
            known = 0 if past is None else past.tokens
            texts.append(NewTokens(cached.row, known, sequence["tokens"][known:]))
            is_input += input_mask(sequence, known)
            end += cached.tokens - known
            wanted[sequence["id"]] = torch.arange(end - wanted_logits(sequence, scores), end)
        shared = SharedPass(rows[0].pool, texts, self._device)
        with shared.as_attention_of(self._config):
            # Without a padding mask, transformers would add a rule of its own for packed sequences.
            logits, _ = self._model.forward(
                shared.tokens, torch.cat(list(wanted.values())).to(self._device), is_input,
                position_ids=shared.positions[None], attention_mask=torch.ones_like(shared.tokens)[None],
                use_cache=False)
        return dict(zip(wanted, logits.split([len(places) for places in wanted.values()]), strict=True))


class SerialDecoder(Decoder):
    """Gives each text its own pass and the model's own cache, which works for any architecture."""

    def logits(self, sequences: list[dict[str, Any]], scores: bool) -> list[torch.Tensor]:
        found, heirs = [], Counter(sequence["parent"] for sequence in sequences)
        for sequence in sequences:
            heirs[sequence["parent"]] -= 1
            cache = self._take_cache(sequence, is_last_heir=heirs[sequence["parent"]] == 0)
            known = sequence["past"] if cache else 0
            tokens = torch.tensor(sequence["tokens"][known:], device=self._device)
            places = torch.arange(len(tokens) - wanted_logits(sequence, scores), len(tokens), device=self._device)
            logits, output = self._model.forward(tokens, places, input_mask(sequence, known), use_cache=True, **cache)
            self._caches[sequence["id"]] = (len(sequence["tokens"]),
                                            {name: value for name, value in output.items() if name in CACHE_NAMES})
            found.append(logits)
        return found

    def _take_cache(self, sequence: dict[str, Any], is_last_heir: bool) -> dict[str, Any]:
        """Returns the argument with the sequence's past, or nothing if that must be computed again."""
        length, argument = self._caches.get(sequence["parent"], (0, {}))
        past = sequence["past"]
        layers = {type(layer).__name__ for cache in argument.values() for layer in getattr(cache, "layers", [])}
        # Only the cache of full attention can be shortened, and some recurrent states take only one token at a time.
        is_next_token = length == past == len(sequence["tokens"]) - 1
        if past == 0 or not (is_next_token or layers == {"DynamicLayer"}):
            return {}
        taken: dict[str, Any] = self._caches.pop(sequence["parent"])[1] if is_last_heir else copy.deepcopy(argument)
        if past < length:
            for cache in taken.values():
                cache.crop(past - length)
        return taken


def can_share_passes(model: AdaptedModel, base: torch.nn.Module, expected: torch.Tensor) -> bool:
    """Returns whether only attention mixes tokens, and two texts in one pass get the logits that they get alone."""
    layers = getattr(base.config.get_text_config(), "layer_types", None) or []
    if getattr(base, "_is_stateful", False) or not ATTENTION_LAYERS.issuperset(layers):
        return False
    twice = [{"id": key, "parent": 0, "past": 0, "tokens": list(range(PROBE_TOKENS))} for key in (1, 2)]
    try:
        found = BatchDecoder(model, base).logits(twice, scores=True)
    except Exception as error:  # A model with attention code of its own may fail in any way.
        reasons.explain_memory(error, "open")
        return False
    tolerance = 1e-3 if base.dtype == torch.float32 else 0.1
    return all((logits - expected).norm() <= tolerance * expected.norm() for logits in found)


def open_decoder(model: AdaptedModel, base: torch.nn.Module) -> tuple[Decoder, torch.Tensor]:
    """Returns the fastest decoder that fits the model, and the logits of a fixed text."""
    tokens = torch.arange(PROBE_TOKENS, device=base.device)
    probe, _ = model.forward(tokens, tokens, use_cache=False)
    if can_share_passes(model, base, probe):
        return BatchDecoder(model, base), probe
    reasons.notices["engine_unbatched"] = (f"the layers of {base.config.model_type} cannot share a pass between texts, "
                                           "so --batch does not make inference faster")
    return SerialDecoder(model, base), probe
