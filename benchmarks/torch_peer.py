"""A model with a LoRA adapter in PyTorch, transformers and PEFT, in fp32."""

from collections.abc import Iterator
from pathlib import Path

import peft
import torch
import transformers
from local_runs import ALPHA, RANK
from model_files import Sentence
from torch import Tensor, nn
from torch.nn import functional

TARGETS = [f"{name}_proj" for name in ("q", "k", "v", "o", "gate", "up", "down")]


def load_model(folder: Path) -> nn.Module:
    transformers.logging.disable_progress_bar()
    return transformers.AutoModelForCausalLM.from_pretrained(folder, dtype=torch.float32)


def add_adapter(model: nn.Module, rank: int = RANK, alpha: int = ALPHA) -> nn.Module:
    torch.manual_seed(1)
    config = peft.LoraConfig(r=rank, lora_alpha=alpha, target_modules=TARGETS,
                             task_type="CAUSAL_LM")
    return peft.get_peft_model(model, config)


def micro_batches(sentences: list[Sentence], size: int) -> Iterator[list[Sentence]]:
    ordered = sorted(sentences, key=lambda sentence: len(sentence.tokens))
    return (ordered[first:first + size] for first in range(0, len(ordered), size))


def summed_loss(model: nn.Module, sentences: list[Sentence]) -> Tensor:
    """Returns the sum of the sentences' mean losses. The head sees only tokens that are learned.

    Padding stands on the right, where causal attention needs no mask for it.
    """
    tokens = nn.utils.rnn.pad_sequence([torch.tensor(each.tokens) for each in sentences],
                                       batch_first=True)
    weights = torch.zeros(tokens.shape)
    for row, each in zip(weights, sentences, strict=True):
        row[len(each.tokens) - each.learned:len(each.tokens)] = 1 / each.learned
    learned = weights[:, 1:] > 0
    hidden = model.get_decoder()(input_ids=tokens[:, :-1], use_cache=False).last_hidden_state
    logits = model.get_output_embeddings()(hidden[learned])
    losses = functional.cross_entropy(logits, tokens[:, 1:][learned], reduction="none")
    return losses @ weights[:, 1:][learned]
