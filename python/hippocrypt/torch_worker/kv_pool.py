"""Holds the keys and values of texts that are continued together. Each text has a row, which grows in place."""

import itertools
from typing import NamedTuple

import torch

SHORT_TOKENS = 2048


def length_class(tokens: int) -> int:
    """A pool's rows are equally long, so long texts share one only with texts of at least half their length."""
    return ((tokens - 1) // SHORT_TOKENS).bit_length()


class Pool:
    def __init__(self, tokens: int) -> None:
        self.length_class = length_class(tokens)
        self.tensors: list[torch.Tensor] = []  # the keys, then the values, of each layer: (rows, tokens, heads, size)
        self._rows = self._tokens = 0
        self._written: dict[int, int] = {}  # the number of tokens in each row

    def tensor(self, index: int, like: torch.Tensor) -> torch.Tensor:
        """Returns a tensor of the pool, which is made on its first use."""
        if index == len(self.tensors):
            self.tensors.append(like.new_zeros(self._rows, self._tokens, *like.shape[-2:]))
        return self.tensors[index]

    def reserve(self, rows: int, tokens: int) -> None:
        if rows <= self._rows and tokens <= self._tokens:
            return
        self._rows = max(self._rows, rows)
        if tokens > self._tokens:
            self._tokens = tokens + max(64, tokens // 4)
        for index, old in enumerate(self.tensors):
            self.tensors[index] = torch.nn.functional.pad(
                old, (0, 0, 0, 0, 0, self._tokens - old.shape[1], 0, self._rows - old.shape[0]))

    def prepare(self, text: Cached, past: Cached | None) -> None:
        """Makes the text's row hold only its past."""
        known = 0 if past is None else past.tokens
        if self._written.get(text.row, 0) > known:
            for tensor in self.tensors:
                tensor[text.row, known:] = 0  # A mask would not hide an earlier text's NaN.
        self._written[text.row] = text.tokens
        if past is not None and (past.pool, past.row) != (self, text.row):
            for index, source in enumerate(past.pool.tensors):
                self.tensor(index, source)[text.row, :known] = source[past.row, :known]


class Cached(NamedTuple):
    """The first tokens of a row."""

    pool: Pool
    row: int
    tokens: int


def place(pasts: list[Cached | None], lengths: list[int], kept: list[Cached]) -> list[Cached]:
    """Gives each text a row in one pool, without overwriting anything that is kept.

    Texts that continue nothing get a new pool. So no shape depends on what other callers have asked for, and the
    patients of a private evaluation stay independent.
    """
    new = Pool(max(lengths))
    pool = next((past.pool for past in pasts if past is not None and past.pool.length_class == new.length_class), new)
    ends: dict[int, int] = {}
    for cached in kept:
        if cached.pool is pool:
            ends[cached.row] = max(cached.tokens, ends.get(cached.row, 0))
    free = (row for row in itertools.count() if row not in ends)
    texts = []
    for past, length in zip(pasts, lengths, strict=True):
        row = past.row if past is not None and past.pool is pool and ends[past.row] == past.tokens else next(free)
        ends[row] = length
        texts.append(Cached(pool, row, length))
    pool.reserve(max(ends) + 1, max(lengths))
    for text, past in zip(texts, pasts, strict=True):
        pool.prepare(text, past)
    return texts
