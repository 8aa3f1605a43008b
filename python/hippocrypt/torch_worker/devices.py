"""Chooses the device of a rank, and says why a GPU is not used."""

import os
import warnings

import torch
import transformers

from hippocrypt.torch_worker import reasons


def why_no_gpu() -> str | None:
    """Returns PyTorch's reason for having no CUDA or ROCm device, or None if it has one."""
    with warnings.catch_warnings(record=True) as warned:
        warnings.simplefilter("always")
        if torch.cuda.is_available():
            return None
    if torch.version.cuda is None and torch.version.hip is None:
        return "this build has neither CUDA nor ROCm"
    if os.environ.get("CUDA_VISIBLE_DEVICES") in {"", "-1"}:
        return "CUDA_VISIBLE_DEVICES hides all GPUs"
    reason: object = warned[0].message if warned else "the driver shows no GPU"
    try:
        torch.cuda.init()  # PyTorch warns only once, possibly during an import, but it raises every time.
    except RuntimeError as error:
        reason = error
    return reasons.first_line(reason).partition(". ")[0]


def try_kernel(device: torch.device) -> None:
    """A GPU counts as available even if the build has no code for it."""
    try:
        torch.ones(1, device=device).item()
    except RuntimeError as error:
        if "no kernel image" not in str(error) and "invalid device function" not in str(error):
            raise
        raise RuntimeError(f"PyTorch {torch.__version__} has no kernels for the {hardware_of(device)}; "
                           "install a build for this GPU, such as one for an older CUDA") from error


def choose_device(name: str) -> torch.device:
    """Gives each rank of a machine its own GPU. An index in the name is that of the first rank."""
    device = torch.device("cuda" if name == "auto" else name)
    if device.type == "cpu":
        return device
    reason = why_no_gpu() if device.type == "cuda" else None
    remedy = "install the build that fits your GPU and its driver"
    if reason and name == "auto":
        reasons.notices["gpu_unused"] = (f"PyTorch {torch.__version__} computes on the CPU: {reason}; "
                                         f"{remedy}, or choose the device cpu")
        return torch.device("cpu")
    device = torch.device(device.type, (device.index or 0) + int(os.environ.get("LOCAL_RANK", "0")))
    backend = torch.get_device_module(device)
    missing = f"PyTorch {torch.__version__} finds no device {device}"
    if reason or not backend.is_available():
        raise RuntimeError(f"{missing}: {reason or 'it has none of this type'}; {remedy}, or choose another device")
    if device.index >= backend.device_count():
        raise RuntimeError(f"{missing}: it sees {backend.device_count()}, and each rank needs its own; "
                           "choose a lower index, or start fewer ranks")
    backend.set_device(device.index)
    try_kernel(device)
    return device


def has_bf16(device: torch.device) -> bool:
    return device.type != "cuda" or bool(torch.cuda.is_bf16_supported(including_emulation=False))


def hardware_of(device: torch.device) -> str:
    if device.type == "cpu":
        return f"the CPU ({torch.backends.cpu.get_cpu_capability()}, threads: {torch.get_num_threads()})"
    if device.type != "cuda":
        return str(torch.get_device_module(device).get_device_name(device))
    card = torch.cuda.get_device_properties(device)
    toolkit = f"ROCm {torch.version.hip}" if torch.version.hip else f"CUDA {torch.version.cuda}"
    return f"{card.name} ({card.total_memory / 2**30:.0f} GiB, compute capability {card.major}.{card.minor}, {toolkit})"


def describe(device: torch.device) -> str:
    """Names everything that decides how results are rounded."""
    return f"PyTorch {torch.__version__} and transformers {transformers.__version__} on {hardware_of(device)}"
