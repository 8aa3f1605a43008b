"""Writes random models, and adapters such as a hostile aggregator could send."""

import json
import math
import random
import shutil
import struct
from array import array
from collections.abc import Callable
from pathlib import Path

from program import MODEL

Tensors = dict[str, tuple[list[int], array]]

# Each of these words has a channel of its own in the embedding, which one norm amplifies by 1e21. The frozen weights
# ignore the first channel, so that word overflows only through an adapter. The second overflows in the base model.
ADAPTER_WORD, MODEL_WORD = "steroid", "insulin"
MASSIVE_GAIN = 1e21


def write_tensors(path: Path, tensors: Tensors) -> None:
    header, end = {}, 0
    for name, (shape, values) in tensors.items():
        header[name] = {"dtype": "F32", "shape": shape, "data_offsets": [end, end + 4 * len(values)]}
        end += 4 * len(values)
    text = json.dumps(header).encode()
    text += b" " * (-len(text) % 8)
    path.write_bytes(b"".join([struct.pack("<Q", len(text)), text, *(v.tobytes() for _, v in tensors.values())]))


def read_tensors(path: Path) -> Tensors:
    data = path.read_bytes()
    begin = 8 + struct.unpack_from("<Q", data)[0]
    return {name: (entry["shape"], array("f", data[begin + entry["data_offsets"][0]:begin + entry["data_offsets"][1]]))
            for name, entry in json.loads(data[8:begin]).items() if name != "__metadata__"}


def set_column(tensor: tuple[list[int], array], column: int, values: list[float]) -> None:
    (_, columns), data = tensor
    data[column::columns] = array("f", values)


def write_model(folder: Path, hidden: int, ffn: int) -> None:
    """Writes a model of two layers with the shipped tokenizer."""
    draw = random.Random(1)
    config = json.loads((MODEL / "config.json").read_text())
    config |= {"hidden_size": hidden, "intermediate_size": ffn, "num_hidden_layers": 2, "head_dim": hidden // 4}
    vocab = config["vocab_size"]

    def matrix(rows: int, columns: int) -> tuple[list[int], array]:
        pool = array("f", (draw.gauss(0, 1 / math.sqrt(columns)) for _ in range(min(rows * columns, 20011))))
        return [rows, columns], (pool * (rows * columns // len(pool) + 1))[:rows * columns]

    def gains() -> tuple[list[int], array]:
        return [hidden], array("f", [1]) * hidden

    tensors = {"model.embed_tokens.weight": matrix(vocab, hidden), "model.norm.weight": gains()}
    shapes = {"self_attn.q": (hidden, hidden), "self_attn.k": (hidden // 2, hidden),
              "self_attn.v": (hidden // 2, hidden), "self_attn.o": (hidden, hidden),
              "mlp.gate": (ffn, hidden), "mlp.up": (ffn, hidden), "mlp.down": (hidden, ffn)}
    for layer in ("model.layers.0", "model.layers.1"):
        tensors |= {f"{layer}.{name}_proj.weight": matrix(*shape) for name, shape in shapes.items()}
        tensors |= {f"{layer}.{name}_layernorm.weight": gains() for name in ("input", "post_attention")}
    tokens = json.loads((MODEL / "tokenizer.json").read_text())["model"]["vocab"]
    for channel, word in enumerate((ADAPTER_WORD, MODEL_WORD)):
        set_column(tensors["model.embed_tokens.weight"], channel, [t == tokens["Ġ" + word] for t in range(vocab)])
        tensors["model.layers.0.input_layernorm.weight"][1][channel] = MASSIVE_GAIN
    for name in "qkv":
        weights = tensors[f"model.layers.0.self_attn.{name}_proj.weight"]
        set_column(weights, 0, [0] * weights[0][0])
    folder.mkdir()
    (folder / "config.json").write_text(json.dumps(config))
    shutil.copy(MODEL / "tokenizer.json", folder)
    write_tensors(folder / "model.safetensors", tensors)


def write_adapter(folder: Path, start: Path, sizes: tuple[float, float], cancels: bool, trains_a: bool) -> None:
    """Copies the adapter `start` with random values. `sizes` bounds those of B and those of a head.

    A cancelling adapter has two opposite columns of B and, where A may change, two equal rows of A.
    """
    draw: Callable[[float, float], float] = random.Random(2).uniform
    size, head = sizes
    tensors = read_tensors(start / "adapter_model.safetensors")
    for name, tensor in tensors.items():
        if "classifier" in name:
            tensor[1][:] = array("f", (draw(-head, head) for _ in tensor[1]))
        if "lora_" not in name:
            continue
        (rows, columns), values = tensor
        if "lora_A" in name:
            if cancels and trains_a:
                values[columns:2 * columns] = values[:columns]
            continue
        for column in range(columns):
            set_column(tensor, column, [draw(-size, size) for _ in range(rows)])
        if cancels:
            set_column(tensor, 1, [-value for value in values[::columns]])
    folder.mkdir()
    for file in (start / "adapter_config.json", *start.glob("head.json")):
        shutil.copy(file, folder)
    write_tensors(folder / "adapter_model.safetensors", tensors)
