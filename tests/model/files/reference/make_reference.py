#!/usr/bin/env python3
"""Makes the folders beside this file: small random models and what transformers computes with them.

Each has a model, a LoRA adapter, the losses' gradient with respect to it in the adapter's own
layout, and expected.json: tokens, their logits and the summed loss under the adapter. Equal versions
of the packages give equal files. Needs torch, transformers and safetensors.
"""

import json
from pathlib import Path
from typing import Any

import torch
from safetensors.torch import save_file
from torch import Tensor, nn
from transformers import AutoConfig, AutoModelForCausalLM, Gemma3ForCausalLM, Gemma3TextConfig, PreTrainedModel

RANK = 2
ALPHA = 3.0
TARGETS = ["q_proj", "k_proj", "v_proj", "o_proj", "gate_proj", "up_proj", "down_proj", "qkv_proj", "gate_up_proj",
           "input_linear", "output_linear"]
TOKENS = [(7 * i * i + 3 * i + 1) % 29 for i in range(20)]
# The width is no square, so that the rounded root of it matters.
SHAPE = {
    "vocab_size": 29,
    "hidden_size": 24,
    "intermediate_size": 20,
    "num_hidden_layers": 2,
    "num_attention_heads": 2,
    "num_key_value_heads": 1,
    "head_dim": 8,
    "max_position_embeddings": 64,
}
YARN = {"rope_type": "yarn", "rope_theta": 20.0, "factor": 4.0, "original_max_position_embeddings": 16,
        "mscale": 1.0, "mscale_all_dim": 0.5, "llama_4_scaling_beta": 0.3}
LONGROPE = {"rope_type": "longrope", "partial_rotary_factor": 0.5, "short_factor": [1.0, 1.5, 2.0],
            "long_factor": [3.0, 4.0, 5.0]}
#: Each family's own settings take effect within TOKENS.
FAMILIES: dict[str, dict[str, Any]] = {
    "llama": {},
    "mistral": {"sliding_window": 32},
    "qwen2": {},
    "qwen3": {"tie_word_embeddings": False},
    "smollm3": {"num_hidden_layers": 4},
    "granite": {"embedding_multiplier": 3.0, "residual_multiplier": 0.22, "attention_multiplier": 0.15,
                "logits_scaling": 2.5, "rms_norm_eps": 0.05},
    "phi3": {"head_dim": 12, "original_max_position_embeddings": 32, "rope_parameters": LONGROPE},
    "ministral": {"sliding_window": 6, "layer_types": ["sliding_attention", "full_attention"], "rope_theta": 50.0},
    "ministral3": {"rope_parameters": YARN},
    "granite4": {"embedding_multiplier": 3.0, "residual_multiplier": 0.22, "attention_multiplier": 0.15,
                 "logits_scaling": 2.5, "layer_types": ["attention"] * 2, "num_local_experts": 0, "mamba_n_heads": 1,
                 "position_embedding_type": "rope", "shared_intermediate_size": 28},
}


def of_family(family: str) -> PreTrainedModel:
    tokens = dict.fromkeys(["pad_token_id", "bos_token_id", "eos_token_id"])
    model_type = "granitemoehybrid" if family == "granite4" else family
    model: PreTrainedModel = AutoModelForCausalLM.from_config(
        AutoConfig.for_model(model_type, **SHAPE | tokens | FAMILIES[family]))
    return model


def gemma3() -> PreTrainedModel:
    """One layer has a window shorter than the text."""
    config = Gemma3TextConfig(
        **SHAPE,
        sliding_window=6,
        layer_types=["sliding_attention", "full_attention"],
        query_pre_attn_scalar=5,
    )
    model = Gemma3ForCausalLM(config)
    # As it is when the model runs in bfloat16.
    embedding = model.model.embed_tokens
    embedding.embed_scale = embedding.embed_scale.bfloat16().float()
    return model


def randomise(model: PreTrainedModel, random: torch.Generator) -> None:
    """Values that bfloat16 holds, large enough that no part of the model is nearly linear."""
    for name, values in model.named_parameters():
        drawn = 0.3 * torch.randn(values.shape, generator=random)
        if name.endswith("norm.weight") and not isinstance(model, Gemma3ForCausalLM):
            drawn += 1.0
        values.data = drawn.bfloat16().float()


def add_adapter(model: PreTrainedModel, random: torch.Generator) -> dict[str, nn.Parameter]:
    """Puts a LoRA adapter on every projection; returns its factors by PEFT's names."""
    factors: dict[str, nn.Parameter] = {}
    for name, module in model.named_modules():
        if not isinstance(module, nn.Linear) or name.split(".")[-1] not in TARGETS:
            continue
        a = nn.Parameter(0.3 * torch.randn(RANK, module.in_features, generator=random))
        b = nn.Parameter(0.3 * torch.randn(module.out_features, RANK, generator=random))

        def adapted(_: nn.Module, inputs: tuple[Tensor], out: Tensor, a: Tensor = a, b: Tensor = b) -> Tensor:
            return out + ALPHA / RANK * (inputs[0] @ a.T) @ b.T

        module.register_forward_hook(adapted)
        factors[f"base_model.model.{name}.lora_A.weight"] = a
        factors[f"base_model.model.{name}.lora_B.weight"] = b
    return factors


def save_adapter(tensors: dict[str, Tensor], folder: Path) -> None:
    folder.mkdir(exist_ok=True)
    save_file(
        {name: tensor.detach().contiguous() for name, tensor in tensors.items()}, folder / "adapter_model.safetensors"
    )
    targets = [target for target in TARGETS if any(f".{target}." in name for name in tensors)]
    config = {"peft_type": "LORA", "r": RANK, "lora_alpha": ALPHA, "target_modules": targets, "bias": "none"}
    (folder / "adapter_config.json").write_text(json.dumps(config, indent=2) + "\n")


def write_reference(model: PreTrainedModel, folder: Path) -> None:
    random = torch.Generator().manual_seed(1)
    randomise(model, random)
    model.eval().config._attn_implementation = "eager"
    folder.mkdir(exist_ok=True)
    factors = add_adapter(model, random)
    save_adapter(dict(factors), folder / "adapter")
    ids = torch.tensor([TOKENS])
    logits = model(ids).logits[0]
    loss = nn.functional.cross_entropy(logits[:-1], ids[0, 1:], reduction="sum")
    loss.backward()
    save_adapter(
        {name: factor.grad for name, factor in factors.items() if factor.grad is not None}, folder / "gradient"
    )
    expected = {
        "tokens": TOKENS,
        "loss": round(loss.item(), 5),
        "logits": [[round(value, 5) for value in row] for row in logits.tolist()],
    }
    (folder / "expected.json").write_text(json.dumps(expected) + "\n")
    model.bfloat16().save_pretrained(folder)
    (folder / "generation_config.json").unlink(missing_ok=True)


def main() -> None:
    here = Path(__file__).parent
    for family in FAMILIES:
        write_reference(of_family(family), here / family)
    write_reference(gemma3(), here / "gemma3")


if __name__ == "__main__":
    main()
