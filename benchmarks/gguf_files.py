"""Writes GGUF files of the Llama family: a model's weights, or random ones in Q4_1."""

import json
import math
from pathlib import Path
from typing import Any

import gguf
import numpy as np
from local_runs import ROOT
from model_files import ModelFiles

Q4_1, Q8_0 = gguf.GGMLQuantizationType.Q4_1, gguf.GGMLQuantizationType.Q8_0


def describe(file: Path, config: dict[str, Any], tokenizer: Path) -> gguf.GGUFWriter:
    """Adds the shape and a byte-level BPE tokenizer, which is padded to the vocabulary's size."""
    writer = gguf.GGUFWriter(file, "llama")
    writer.add_block_count(config["num_hidden_layers"])
    writer.add_context_length(config["max_position_embeddings"])
    writer.add_embedding_length(config["hidden_size"])
    writer.add_feed_forward_length(config["intermediate_size"])
    writer.add_head_count(config["num_attention_heads"])
    writer.add_head_count_kv(config["num_key_value_heads"])
    writer.add_layer_norm_rms_eps(config["rms_norm_eps"])
    writer.add_rope_freq_base(config["rope_theta"])
    parts = json.loads(tokenizer.read_text(encoding="utf-8"))
    known = {i: (text, gguf.TokenType.NORMAL) for text, i in parts["model"]["vocab"].items()}
    known |= {each["id"]: (each["content"], gguf.TokenType.CONTROL) for each in parts["added_tokens"]}
    if config["vocab_size"] < len(known):
        raise SystemExit(f"the vocabulary must hold the tokenizer's {len(known)} tokens")
    tokens = [known.get(i, (f"<|unused{i}|>", gguf.TokenType.UNUSED))
              for i in range(config["vocab_size"])]
    writer.add_tokenizer_model("gpt2")
    writer.add_tokenizer_pre("smollm" if "Digits" in str(parts["pre_tokenizer"]) else "gpt-2")
    writer.add_token_list([text for text, _ in tokens])
    writer.add_token_types([kind for _, kind in tokens])
    writer.add_token_merges([merge if isinstance(merge, str) else " ".join(merge)
                             for merge in parts["model"]["merges"]])
    writer.add_bos_token_id(config["bos_token_id"])
    writer.add_eos_token_id(config["eos_token_id"])
    return writer


def write_q8_0(file: Path, files: ModelFiles) -> None:
    write_weights(file, files, Q8_0)


def write_weights(file: Path, files: ModelFiles, kind: gguf.GGMLQuantizationType) -> None:
    from safetensors.torch import load_file  # noqa: PLC0415 (only this needs PyTorch, for bf16)

    config = files.config | {"eos_token_id": files.end}
    if config["model_type"] != "llama" or config.get("rope_scaling"):
        raise SystemExit("only Llama models without rope scaling are converted; use --gguf")
    writer = describe(file, config, files.folder / "tokenizer.json")
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.LLAMA, config["num_hidden_layers"])
    for shard in sorted(files.folder.glob("*.safetensors")):
        for name, tensor in load_file(shard).items():
            values = tensor.float().numpy()
            if ".q_proj." in name or ".k_proj." in name:  # GGUF has a rotary pair side by side
                halves = values.reshape(-1, 2, config["head_dim"] // 2, values.shape[1])
                values = halves.transpose(0, 2, 1, 3).reshape(values.shape)
            renamed = names.get_name(name, try_suffixes=[".weight"])
            if values.ndim == 1:
                writer.add_tensor(renamed, values)
            else:
                writer.add_tensor(renamed, gguf.quantize(values, kind), raw_dtype=kind)
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()


def write_llama_8b_shape(file: Path, layers: int, vocabulary: int) -> None:
    """The weights repeat a prime number of normally distributed blocks, so that rows differ."""
    hidden, ffn, keys = 4096, 14336, 1024
    shipped = ModelFiles(str(ROOT / "data/model"))
    config = shipped.config | {
        "hidden_size": hidden, "intermediate_size": ffn, "num_hidden_layers": layers,
        "num_attention_heads": 32, "num_key_value_heads": 8, "vocab_size": vocabulary,
        "max_position_embeddings": 131072, "rope_theta": 500000.0}
    writer = describe(file, config, shipped.folder / "tokenizer.json")
    layer = {"attn_norm": [hidden], "attn_q": [hidden, hidden], "attn_k": [keys, hidden],
             "attn_v": [keys, hidden], "attn_output": [hidden, hidden], "ffn_norm": [hidden],
             "ffn_gate": [ffn, hidden], "ffn_up": [ffn, hidden], "ffn_down": [hidden, ffn]}
    shapes = {"token_embd": [vocabulary, hidden], "output_norm": [hidden],
              "output": [vocabulary, hidden]}
    shapes |= {f"blk.{i}.{name}": shape for i in range(layers) for name, shape in layer.items()}
    generator = np.random.default_rng(1)
    blocks = gguf.quantize(generator.normal(0, 0.01, (131071, 32)).astype(np.float32), Q4_1)
    for name, shape in shapes.items():
        if len(shape) == 1:
            writer.add_tensor_info(f"{name}.weight", shape, np.dtype(np.float32), 4 * shape[0])
        else:
            stored = gguf.quant_shape_to_byte_shape(shape, Q4_1)
            writer.add_tensor_info(f"{name}.weight", stored, blocks.dtype, math.prod(stored), Q4_1)
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_ti_data_to_file()
    for shape in shapes.values():
        if len(shape) == 1:
            writer.write_tensor_data(np.ones(shape, np.float32))
        else:
            shifted = np.roll(blocks, generator.integers(len(blocks)), axis=0)
            writer.write_tensor_data(np.resize(shifted, gguf.quant_shape_to_byte_shape(shape, Q4_1)))
    writer.close()
