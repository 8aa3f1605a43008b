"""Steers PyTorch to kernels that are deterministic, and to attention whose memory is linear in the tokens."""

from types import SimpleNamespace

import torch
import transformers
from transformers.integrations.sdpa_attention import repeat_kv, sdpa_attention_forward


def choose_kernels() -> None:
    # With warn_only, flash and memory-efficient attention would keep their nondeterministic backward pass.
    torch.use_deterministic_algorithms(True)
    torch.utils.deterministic.fill_uninitialized_memory = False
    # cuDNN compiles its attention for each new length, so a step's time would depend on earlier patients.
    torch.backends.cuda.enable_cudnn_sdp(False)
    transformers.AttentionInterface.register("sdpa", attend_ungrouped)


def attend_ungrouped(module: torch.nn.Module, query: torch.Tensor, key: torch.Tensor, value: torch.Tensor,
                     attention_mask: torch.Tensor | None, **options: object) -> tuple[torch.Tensor, None]:
    """Does what "sdpa" does in transformers, but never passes enable_gqa.

    Memory-efficient attention rejects that option, and is the only fused kernel for fp32 and for older GPUs.
    """
    texts, heads, tokens, size = query.shape
    group = heads // key.shape[1]
    is_alike_for_heads = options.get("position_bias") is None and (
        attention_mask is None or attention_mask.shape[1] == 1)
    if tokens == 1 and is_alike_for_heads:
        # The heads of a group are treated as tokens, so that the cache is not copied for them.
        output, _ = sdpa_attention_forward(None, query.reshape(texts, -1, group, size), key, value, attention_mask,
                                           **{**options, "is_causal": False})
        return output.transpose(1, 2).reshape(texts, 1, heads, -1), None
    ungrouped = SimpleNamespace(is_causal=getattr(module, "is_causal", True))
    output, _ = sdpa_attention_forward(ungrouped, query, repeat_kv(key, group), repeat_kv(value, group), attention_mask,
                                       **options)
    return output, None


def token_losses(logits: torch.Tensor, targets: torch.Tensor) -> torch.Tensor:
    """Returns each row's cross-entropy. PyTorch lists its NLLLoss among what deterministic mode refuses on CUDA."""
    return -logits.log_softmax(-1).gather(-1, targets[:, None])[:, 0]
