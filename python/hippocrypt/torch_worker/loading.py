"""Opens a base model on a device."""

import contextlib
import importlib.util
import io
import logging
import re
from collections.abc import Iterator
from typing import Any

import torch
import transformers

from hippocrypt.torch_worker import reasons
from hippocrypt.torch_worker.devices import has_bf16

DTYPES = {"fp32": torch.float32, "bf16": torch.bfloat16, "fp16": torch.float16}


def precision_options(precision: str, device: torch.device) -> dict[str, Any]:
    if precision == "bf16" and not has_bf16(device):
        reasons.notices["engine_precision"] = ("this GPU only emulates bf16, which is slow and takes more memory; "
                                               "choose the precision fp16")
    if precision != "nf4":
        return {"dtype": DTYPES[precision]}
    if importlib.util.find_spec("bitsandbytes") is None:
        raise RuntimeError("the precision nf4 needs the package bitsandbytes; install it, or choose bf16")
    dtype = torch.bfloat16 if has_bf16(device) else torch.float16
    return {"dtype": dtype, "quantization_config": transformers.BitsAndBytesConfig(
        load_in_4bit=True, bnb_4bit_quant_type="nf4", bnb_4bit_compute_dtype=dtype)}


@contextlib.contextmanager
def causes_from_log() -> Iterator[None]:
    """transformers only logs why it could not convert a tensor, and raises an error that points to the log."""
    log = io.StringIO()
    handler = logging.StreamHandler(log)
    transformers.logging.set_verbosity_warning()
    transformers.logging.add_handler(handler)
    try:
        yield
    except RuntimeError as error:
        cause = re.search(r"^[\w.]*(Error|Exception)(: .*)?$", log.getvalue(), re.MULTILINE)
        if cause is None or "above report" not in str(error):
            raise
        raise RuntimeError(f"a tensor could not be converted ({cause[0].strip()})") from error
    finally:
        logging.getLogger("transformers").removeHandler(handler)


def report_unquantised(model: torch.nn.Module) -> None:
    """bitsandbytes replaces only linear modules. That it leaves the embeddings and the output layer is expected."""
    tables = {id(getattr(module, "weight", None)) for module in model.modules()
              if isinstance(module, torch.nn.Embedding) or module is model.get_output_embeddings()}
    left = {name: value.nbytes for name, value in model.named_parameters()
            if value.ndim > 1 and value.is_floating_point() and id(value) not in tables}
    size, total = sum(left.values()), sum(value.nbytes for value in model.parameters())
    if size > total / 20:
        largest = max(left, key=left.__getitem__)
        reasons.notices["engine_precision"] = (
            f"nf4 does not quantise {'the experts' if 'expert' in largest else 'some matrices'}, such as {largest}; "
            f"they stay in 16 bits and take {size / 1e6:,.1f} of the weights' {total / 1e6:,.1f} MB")


def decoder_class(folder: str) -> transformers.AutoModel:
    """Some language models with a vision part have no class for text alone."""
    config = transformers.AutoConfig.from_pretrained(folder, local_files_only=True, trust_remote_code=False)
    needs_vision = type(config) not in transformers.MODEL_FOR_CAUSAL_LM_MAPPING and hasattr(config, "vision_config")
    return transformers.AutoModelForImageTextToText if needs_vision else transformers.AutoModelForCausalLM


def load_model(folder: str, device: torch.device, precision: str,
               auto_class: type[transformers.AutoModel] | None = None, **options: object) -> torch.nn.Module:
    with causes_from_log():
        model, report = (auto_class or decoder_class(folder)).from_pretrained(
            None if "state_dict" in options else folder,
            device_map={"": device}, local_files_only=True, trust_remote_code=False, use_safetensors=True,
            output_loading_info=True, ignore_mismatched_sizes=True, **precision_options(precision, device), **options)
    # transformers has filled both kinds of tensor with random values.
    if report["missing_keys"]:
        raise RuntimeError(f"{folder} lacks the tensor {min(report['missing_keys'])}; download the model again")
    if report["mismatched_keys"]:
        raise RuntimeError(f"the tensor {min(report['mismatched_keys'])[0]} has another shape than config.json says; "
                           "download the model again")
    for module in model.modules():
        if hasattr(module, "support_avx512bf16_for_cpu"):
            module.support_avx512bf16_for_cpu = False  # This kernel of bitsandbytes has no backward pass.
    if precision == "nf4":
        report_unquantised(model)
    text = model.config.get_text_config()
    if getattr(text, "use_bidirectional_attention", None) == "vision":
        text.use_bidirectional_attention = None  # Gemma 4's mask for images does not fit a shared pass.
    return model.eval().requires_grad_(False)
