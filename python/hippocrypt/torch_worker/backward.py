"""Computes the gradient of one sequence. Nothing here carries over from one sequence to the next."""

from collections.abc import Callable
from functools import partial

import torch
from torch.utils.checkpoint import checkpoint
from transformers.modeling_layers import GradientCheckpointingLayer

# Small gradients vanish in fp16 unless the loss is scaled. The usual scaler adapts to earlier overflows, which would
# let one patient change another's gradient, so every sequence begins with the first of these.
FP16_LOSS_SCALES = (1024.0, 16.0, 0.25)


def flat_gradient(loss_of: Callable[[], torch.Tensor], trained: list[torch.Tensor], dtype: torch.dtype) -> torch.Tensor:
    """Returns the gradient, followed by the loss. `dtype` is the one in which the model computes."""
    if dtype != torch.float16:
        return gradient_and_loss(loss_of(), trained)
    for scale in FP16_LOSS_SCALES:
        flat = gradient_and_loss(loss_of() * scale, trained).div_(scale)
        if flat.isfinite().all() or not flat[-1].isfinite():  # No scale helps if the forward pass overflows.
            break
    return flat


def gradient_and_loss(loss: torch.Tensor, trained: list[torch.Tensor]) -> torch.Tensor:
    parts = torch.autograd.grad(loss, trained, materialize_grads=True)
    return torch.cat([part.reshape(-1) for part in (*parts, loss.detach())])


def checkpoint_layers(model: torch.nn.Module) -> None:
    """Makes each layer keep only its input, and compute the rest again in the backward pass.

    The switch of transformers works only in training mode, which would also turn on dropout.
    """
    def recomputed(forward: Callable[..., object], /, *arguments: object, **options: object) -> object:
        if not torch.is_grad_enabled():
            return forward(*arguments, **options)
        return checkpoint(partial(forward, **options), *arguments, use_reentrant=False, preserve_rng_state=False)

    layers = [module for module in model.modules() if isinstance(module, GradientCheckpointingLayer)]
    if not layers:
        raise RuntimeError("transformers marks no layer of this model for gradient checkpointing; "
                           "leave out engine.gradient_checkpointing")
    for layer in layers:
        layer.forward = partial(recomputed, layer.forward)
