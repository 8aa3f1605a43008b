"""The frozen products of a training step, and the time that oneDNN takes for them in int8."""

import dataclasses
import statistics
import time
from typing import Any

import torch


@dataclasses.dataclass
class Product:
    outputs: int
    inputs: int
    tokens: int
    count: int

    def multiply_adds(self) -> int:
        return self.outputs * self.inputs * self.tokens * self.count

    def onednn_seconds(self) -> float:
        """Times u8 by s8 with packed weights and a float result; the first call warms up."""
        x = torch.randint(128, (self.tokens, self.inputs), dtype=torch.uint8)
        weights = torch.randint(-127, 128, (self.outputs, self.inputs), dtype=torch.int8)
        packed = torch.ops.onednn.qlinear_prepack(weights, list(x.shape))
        scales, zeros = torch.ones(self.outputs), torch.zeros(self.outputs, dtype=torch.int64)
        times = []
        for _ in range(4):
            start = time.perf_counter()
            torch.ops.onednn.qlinear_pointwise(x, 1.0, 0, packed, scales, zeros, None, 1.0, 0,
                                               torch.float32, "none", [], "")
            times.append(time.perf_counter() - start)
        return statistics.median(times[1:]) * self.count


def step_products(config: dict[str, Any], tokens: int, learned: int) -> list[Product]:
    """Lists both directions. The first layer's input needs no gradient."""
    hidden, ffn = config["hidden_size"], config["intermediate_size"]
    layers, vocabulary = config["num_hidden_layers"], config["vocab_size"]
    queries = config["num_attention_heads"] * config["head_dim"]
    qkv = queries + 2 * config["num_key_value_heads"] * config["head_dim"]
    products = [Product(qkv, hidden, tokens, layers), Product(hidden, qkv, tokens, layers - 1),
                Product(vocabulary, hidden, learned, 1), Product(hidden, vocabulary, learned, 1)]
    for rows, columns in ((hidden, queries), (2 * ffn, hidden), (hidden, ffn)):
        products += [Product(rows, columns, tokens, layers), Product(columns, rows, tokens, layers)]
    return products
