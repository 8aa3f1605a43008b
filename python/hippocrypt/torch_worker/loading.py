"""Opens a base model on a device."""

from __future__ import annotations

import importlib.util
import os
from typing import Any

import torch
import transformers


def choose_device(name: str) -> torch.device:
    """Gives each rank of a machine its own GPU, unless the name has an index."""
    if name == "auto":
        name = "cuda" if torch.cuda.is_available() else "cpu"
    device = torch.device(name)
    if device.type == "cpu":
        return device
    index = int(os.environ.get("LOCAL_RANK", "0")) if device.index is None else device.index
    backend = torch.get_device_module(device)
    if not backend.is_available() or index >= backend.device_count():
        raise RuntimeError(f"PyTorch {torch.__version__} finds no device {device.type}:{index}; "
                           "install its build for your GPU, or choose another device")
    backend.set_device(index)
    return torch.device(device.type, index)


def describe(device: torch.device) -> str:
    """Names everything that decides how results are rounded."""
    if device.type == "cpu":
        hardware = f"the CPU ({torch.backends.cpu.get_cpu_capability()}, threads: {torch.get_num_threads()})"
    else:
        hardware = torch.get_device_module(device).get_device_name(device)
    return f"PyTorch {torch.__version__} and transformers {transformers.__version__} on {hardware}"


def load_model(folder: str, device: torch.device, precision: str) -> torch.nn.Module:
    options: dict[str, Any] = {"dtype": torch.float32 if precision == "fp32" else torch.bfloat16}
    if precision == "nf4":
        if importlib.util.find_spec("bitsandbytes") is None:
            raise RuntimeError("the precision nf4 needs the package bitsandbytes; install it, or choose bf16")
        options["quantization_config"] = transformers.BitsAndBytesConfig(
            load_in_4bit=True, bnb_4bit_quant_type="nf4", bnb_4bit_compute_dtype=torch.bfloat16)
    model, report = transformers.AutoModelForCausalLM.from_pretrained(
        folder, device_map={"": device}, local_files_only=True, trust_remote_code=False, use_safetensors=True,
        output_loading_info=True, **options)
    if report["missing_keys"]:  # transformers would fill them with random values.
        raise RuntimeError(f"{folder} lacks the tensor {min(report['missing_keys'])}; download the model again")
    for module in model.modules():
        if hasattr(module, "support_avx512bf16_for_cpu"):
            module.support_avx512bf16_for_cpu = False  # This kernel of bitsandbytes has no backward pass.
    return model.eval().requires_grad_(False)
