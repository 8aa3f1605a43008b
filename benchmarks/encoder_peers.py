"""Tags texts with an encoder in PyTorch and in ONNX Runtime, for encoder_speed.py."""

import importlib
import sys
import tempfile
import types
from collections.abc import Callable
from pathlib import Path

import torch  # It comes first, since it may need a newer C++ library than ONNX Runtime would load.
from onnxruntime import InferenceSession, SessionOptions
from onnxruntime.quantization import quantize_dynamic
from onnxruntime.transformers.optimizer import optimize_model
from transformers import AutoModelForTokenClassification, AutoTokenizer, PreTrainedModel

WINDOW, OVERLAP = 510, 127  # without [CLS] and [SEP]
Logits = Callable[[torch.Tensor, torch.Tensor], torch.Tensor]  # of token IDs and their mask


def load(folder: Path) -> PreTrainedModel:
    return AutoModelForTokenClassification.from_pretrained(folder, dtype=torch.float32).eval()


def torch_logits(model: PreTrainedModel, threads: int) -> Logits:
    torch.set_grad_enabled(False)
    torch.set_num_threads(threads)
    return lambda ids, mask: model(ids, attention_mask=mask).logits


class FusableBert(torch.nn.Module):
    """Spells attention in the way that ONNX Runtime's optimizer replaces by its fused operator."""

    def __init__(self, model: PreTrainedModel) -> None:
        super().__init__()
        self.model = model

    def forward(self, ids: torch.Tensor, mask: torch.Tensor) -> torch.Tensor:
        x = self.model.bert.embeddings(ids, token_type_ids=torch.zeros_like(ids))
        penalty = (1.0 - mask[:, None, None, :].float()) * -10000.0
        for layer in self.model.bert.encoder.layer:
            own = layer.attention.self
            shape = (own.num_attention_heads, own.attention_head_size)
            q, k, v = (y.view(y.shape[:2] + shape).permute(0, 2, 1, 3)
                       for y in (own.query(x), own.key(x), own.value(x)))
            weights = (q @ k.transpose(-1, -2) / shape[1]**0.5 + penalty).softmax(-1)
            taken = (weights @ v).permute(0, 2, 1, 3)
            x = layer.attention.output(taken.reshape(*taken.shape[:2], own.all_head_size), x)
            x = layer.output(layer.intermediate(x), x)
        return self.model.classifier(x)


def export_int8(bert: PreTrainedModel, file: Path) -> None:
    model, ids = FusableBert(bert).eval(), torch.ones((2, 8), dtype=torch.long)
    config, axes = model.model.config, {0: "batch", 1: "tokens"}
    with tempfile.TemporaryDirectory(dir=file.parent) as scratch:
        plain, rounded = f"{scratch}/fp32.onnx", Path(scratch, "int8.onnx")
        torch.onnx.export(model, (ids, ids.clone()), plain, input_names=["ids", "mask"], dynamo=False,
                          dynamic_axes={"ids": axes, "mask": axes}, opset_version=17)
        fused = optimize_model(plain, "bert", config.num_attention_heads, config.hidden_size)
        if fused.get_fused_operator_statistics()["Attention"] != config.num_hidden_layers:
            raise SystemExit("ONNX Runtime did not fuse attention, so the comparison would be unfair")
        fused.save_model_to_file(plain)
        quantize_dynamic(plain, rounded, extra_options={"DefaultTensorType": 1})  # float32
        rounded.rename(file)


def onnx_logits(model: PreTrainedModel, threads: int, file: Path) -> Logits:
    if not file.exists():
        export_int8(model, file)
    options = SessionOptions()
    options.intra_op_num_threads = threads
    session = InferenceSession(file, options, providers=["CPUExecutionProvider"])
    return lambda ids, mask: torch.from_numpy(session.run(None, {"ids": ids.numpy(), "mask": mask.numpy()})[0])


def sorted_windows(folder: Path, texts: list[str]) -> list[torch.Tensor]:
    """Cuts windows of 512 tokens that share a quarter, as `extract` does. The longest comes first."""
    windows = [torch.tensor([first, *ids[begin:begin + WINDOW], last])
               for first, *ids, last in AutoTokenizer.from_pretrained(folder)(texts, verbose=False)["input_ids"]
               for begin in range(0, max(1, len(ids) - OVERLAP), WINDOW - OVERLAP)]
    return sorted(windows, key=len, reverse=True)


def trained_head(adapter: Path, texts: list[str], are_plain: bool) -> tuple[PreTrainedModel, list[torch.Tensor]]:
    """Returns the layers and the head of one of our adapters, and the windows that it reads, or else plain ones."""
    sys.path.insert(0, str(adapter))
    finder = importlib.import_module("mentions").MentionFinder(adapter)
    model, windows = finder.model.merge_and_unload(), []
    if are_plain:
        size = finder.task["window"]
        windows = [torch.tensor([first, *ids[begin:begin + size], last])
                   for first, *ids, last in finder.tokenizer(texts, verbose=False)["input_ids"]
                   for begin in range(0, len(ids), size)]
        return model, sorted(windows, key=len, reverse=True)

    def record(input_ids: torch.Tensor) -> types.SimpleNamespace:
        windows.append(input_ids[0])
        return types.SimpleNamespace(logits=torch.zeros(1, input_ids.shape[1], model.num_labels))

    record.device = model.device  # type: ignore[attr-defined]
    finder.model, finder.decode = record, lambda *_: []
    for text in texts:
        finder.find(text)
    return model, sorted(windows, key=len, reverse=True)


def tag(logits: Logits, windows: list[torch.Tensor], batch_tokens: int) -> torch.Tensor:
    """Returns the tag of every token."""
    tags = []
    while windows:
        count = max(1, batch_tokens // len(windows[0]))
        ids = torch.nn.utils.rnn.pad_sequence(windows[:count], batch_first=True, padding_value=-1)
        tags.append(logits(ids.clamp(min=0), (ids >= 0).long()).argmax(-1)[ids >= 0])
        windows = windows[count:]
    return torch.cat(tags)
