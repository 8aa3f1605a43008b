"""One pass through a decoder for the new tokens of several texts.

The model sees them as one sequence without padding. Only attention tells the texts apart, and it is replaced through
the interface that transformers has for inference servers.
"""

import contextlib
import itertools
import math
import sys
from collections.abc import Callable, Iterator
from typing import NamedTuple

import torch
import transformers

from hippocrypt.torch_worker.kernels import attend_ungrouped
from hippocrypt.torch_worker.kv_pool import Pool

IMPLEMENTATION = "hippocrypt"
MOST_SCORES = 1 << 21  # Texts share a call of attention up to so many scores for each head, which bounds the padding.
MOST_QUERIES = 1024  # A longer prompt attends in parts, so that its masks take linear memory.

# Takes the indices of the text, the head, the query and the key, and returns whether the query sees the key.
MaskRule = Callable[..., torch.Tensor]


class NewTokens(NamedTuple):
    row: int
    past: int
    tokens: list[int]


def extent(texts: list[NewTokens]) -> tuple[int, int, int]:
    """Returns the numbers of rows, queries and keys to which these texts are padded."""
    return (texts[-1].row - texts[0].row + 1, max(len(text.tokens) for text in texts),
            max(text.past + len(text.tokens) for text in texts))


class Group:
    """Texts in neighbouring rows, which share a call of attention."""

    def __init__(self, texts: list[NewTokens], first_token: int, device: torch.device) -> None:
        rows, queries, keys = extent(texts)
        self.window = (slice(texts[0].row, texts[-1].row + 1), slice(None), slice(keys))
        lengths, pasts = torch.zeros(2, rows, 1, dtype=torch.long)
        own = [text.row - texts[0].row for text in texts]
        lengths[own, 0] = torch.tensor([len(text.tokens) for text in texts])
        pasts[own, 0] = torch.tensor([text.past for text in texts])
        is_real = torch.arange(queries) < lengths
        steps = torch.arange(queries) * is_real  # Padding repeats a real query, and its results are dropped.
        self.queries = (first_token + lengths.cumsum(0) - lengths + steps).to(device)
        self.real = is_real.flatten().nonzero()[:, 0].to(device)
        self._positions = (pasts + steps).to(device)[:, None, :, None]
        self._keys = torch.arange(keys, device=device)[None, None, None]
        self._masks: dict[MaskRule, torch.Tensor] = {}

    def mask(self, rule: MaskRule, dtype: torch.dtype) -> torch.Tensor:
        if rule in self._masks:
            return self._masks[rule]
        zero = self._keys[..., :1]
        is_seen = rule(zero, zero, self._positions, self._keys)
        mask = torch.zeros_like(is_seen, dtype=dtype).masked_fill_(~is_seen, -torch.inf)
        if mask.numel() <= MOST_SCORES:
            self._masks[rule] = mask
        return mask


def grouped(texts: list[NewTokens]) -> Iterator[list[NewTokens]]:
    group: list[NewTokens] = []
    parts = (NewTokens(text.row, text.past + first, text.tokens[first:first + MOST_QUERIES])
             for text in texts for first in range(0, len(text.tokens), MOST_QUERIES))
    for part in parts:
        if group and (part.row == group[-1].row or math.prod(extent([*group, part])) > MOST_SCORES):
            yield group
            group = []
        group.append(part)
    yield group


class SharedPass:
    def __init__(self, pool: Pool, texts: list[NewTokens], device: torch.device) -> None:
        """Takes the texts in the order of their rows."""
        self._pool, self._tensors = pool, itertools.count()
        self.tokens, self.positions, self._rows = torch.tensor(
            [(token, position, text.row) for text in texts for position, token in enumerate(text.tokens, text.past)],
            device=device).T.contiguous()
        self._groups, first_token = [], 0
        for group in grouped(texts):
            self._groups.append(Group(group, first_token, device))
            first_token += sum(len(text.tokens) for text in group)

    @contextlib.contextmanager
    def as_attention_of(self, config: transformers.PreTrainedConfig) -> Iterator[None]:
        self._usual = config._attn_implementation
        transformers.AttentionInterface.register(IMPLEMENTATION, self._attend)
        # Each layer is handed the rule of its mask, such as a sliding window, in place of a mask.
        transformers.AttentionMaskInterface.register(IMPLEMENTATION, lambda mask_function, **_: mask_function)
        config._attn_implementation = IMPLEMENTATION
        try:
            yield
        finally:
            config._attn_implementation = self._usual
            transformers.AttentionInterface.register(IMPLEMENTATION, None)  # It would keep the pool alive.

    def _attend(self, module: torch.nn.Module, query: torch.Tensor, key: torch.Tensor, value: torch.Tensor,
                attention_mask: MaskRule, **options: object) -> tuple[torch.Tensor, None]:
        # Models with attention sinks or capped scores bring their own function.
        attend = attend_ungrouped if self._usual == "sdpa" else sys.modules[module.__module__].eager_attention_forward
        keys, values = self._store(key), self._store(value)
        parts = []
        for group in self._groups:
            queries = query[0].transpose(0, 1)[group.queries].transpose(1, 2)
            output, _ = attend(module, queries, keys[group.window], values[group.window],
                               group.mask(attention_mask, query.dtype), **options)
            parts.append(output.flatten(0, 1)[group.real])
        return torch.cat(parts)[None], None

    def _store(self, new: torch.Tensor) -> torch.Tensor:
        new = new[0].transpose(0, 1)
        stored = self._pool.tensor(next(self._tensors), new)
        stored[self._rows, self.positions] = new
        return stored.transpose(1, 2)
