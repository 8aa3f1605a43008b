"""Writes what transformers and PEFT compute with encoders, for encoders_test.cpp.

    encoder_reference.py FOLDER HEADS [MODEL_FOLDER...]

Without models, it makes a tiny random one of each family. The loss is sum(hidden * dhidden).
It also checks the cases in HEADS, which saves importing PyTorch twice.
"""

import sys
from pathlib import Path

import torch
from head_reference import check_heads
from peft import LoraConfig, get_peft_model
from safetensors.torch import save_file
from transformers import AutoConfig, AutoModelForTokenClassification

LENGTHS = (150, 1, 65)  # Attention works in tiles of 64 tokens.
COMMON = {"vocab_size": 90, "hidden_size": 32, "num_hidden_layers": 3, "num_attention_heads": 4,
          "max_position_embeddings": 152, "pad_token_id": 1}
BERT = {"intermediate_size": 40}
MODERN = BERT | {"local_attention": 20, "global_attn_every_n_layers": 2, "bos_token_id": 2,
                 "eos_token_id": 3, "cls_token_id": 2, "sep_token_id": 3}
TINY = [("bert", BERT), ("bert", BERT | {"hidden_act": "gelu_new"}), ("distilbert", {"hidden_dim": 40}),
        ("roberta", BERT), ("xlm-roberta", BERT), ("camembert", BERT), ("modernbert", MODERN),
        ("modernbert", MODERN | {"attention_bias": True, "mlp_bias": True, "norm_bias": True})]


def write_tiny_model(family: str, settings: dict, folder: Path) -> None:
    model = AutoModelForTokenClassification.from_config(AutoConfig.for_model(family, **COMMON, **settings))
    for values in model.parameters():  # Biases begin as 0 and gains as 1, which would hide mistakes.
        values.data += 0.2 * torch.randn_like(values)
    model.save_pretrained(folder)


def write_reference(case: Path) -> None:
    model = AutoModelForTokenClassification.from_pretrained(
        case / "model", attn_implementation="eager", dtype=torch.float32)
    targets = [name for name, module in model.named_modules()
               if isinstance(module, torch.nn.Linear) and ".layer" in name]
    get_peft_model(model, LoraConfig(r=4, lora_alpha=8, target_modules=targets)).eval()
    factors = {name: values for name, values in model.named_parameters() if ".lora_" in name}
    for values in factors.values():
        values.data.normal_(std=0.02)
    sequences = [torch.randint(4, model.config.vocab_size, (1, length)) for length in LENGTHS]
    outputs = [model.base_model(tokens, output_hidden_states=True) for tokens in sequences]
    hidden = torch.cat([output.last_hidden_state[0] for output in outputs]).T
    tensors = {"hidden": hidden, "dhidden": torch.randn_like(hidden),
               "after_two": torch.cat([output.hidden_states[2][0] for output in outputs]).T}
    (hidden * tensors["dhidden"]).sum().backward()
    tensors |= {f"tokens.{i}": tokens.float() for i, tokens in enumerate(sequences)}
    for name, values in factors.items():
        stem = name.removesuffix(".default.weight")
        tensors |= {stem: values, f"{stem}.gradient": values.grad}
    save_file({name: values.detach().contiguous() for name, values in tensors.items()},
              case / "expected.safetensors")


def main() -> None:
    torch.manual_seed(1)
    torch.set_num_threads(1)
    folder, heads, *models = map(Path, sys.argv[1:])
    for i, model in enumerate(models):
        (folder / str(i)).mkdir()
        (folder / str(i) / "model").symlink_to(model.resolve())
    for i, (family, settings) in enumerate([] if models else TINY):
        write_tiny_model(family, settings, folder / f"{i}-{family}" / "model")
    for case in sorted(folder.iterdir()):
        write_reference(case)
    check_heads(heads)


if __name__ == "__main__":
    main()
