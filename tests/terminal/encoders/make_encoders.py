#!/usr/bin/env python3
"""Writes tiny random encoders with heads beside this file, and what transformers' pipelines give for them."""

import json
import string
from pathlib import Path
from typing import Any

import torch
import transformers
from tokenizers import Tokenizer, decoders, models, normalizers, pre_tokenizers, processors

HERE = Path(__file__).parent
TEXTS = ["fever and a dry cough since monday", "no rash", "she takes warfarin at night"]
SPECIAL = ["[CLS]", "[PAD]", "[SEP]", "[UNK]"]
LETTERS = list(string.ascii_lowercase + ",.")
SHAPE = {"hidden_size": 16, "num_hidden_layers": 2, "num_attention_heads": 2, "max_position_embeddings": 48,
         "pad_token_id": 1, "bos_token_id": 0, "eos_token_id": 2}
FAMILIES: dict[str, dict[str, Any]] = {
    "bert": {"intermediate_size": 24},
    "distilbert": {"hidden_dim": 24},
    "xlm-roberta": {"intermediate_size": 24, "type_vocab_size": 1},
    "modernbert": {"intermediate_size": 24, "local_attention": 8, "classifier_pooling": "mean", "cls_token_id": 0,
                   "sep_token_id": 2},
}


def tokenizer_of(family: str) -> Tokenizer:
    def numbered(tokens: list[str]) -> dict[str, int]:
        return {token: index for index, token in enumerate(SPECIAL + tokens)}

    if family == "xlm-roberta":
        pieces = [*SPECIAL, "▁", *LETTERS, *("▁" + letter for letter in LETTERS)]
        made = Tokenizer(models.Unigram([(piece, -1.0) for piece in pieces], 3))
        made.pre_tokenizer = pre_tokenizers.Metaspace()
    elif family == "modernbert":
        tokens = sorted(pre_tokenizers.ByteLevel.alphabet()) + ["Ġ" + letter for letter in LETTERS]
        made = Tokenizer(models.BPE(numbered(tokens), [("Ġ", letter) for letter in LETTERS]))
        made.pre_tokenizer = pre_tokenizers.ByteLevel(add_prefix_space=False)
        made.decoder = decoders.ByteLevel()
    else:
        made = Tokenizer(models.WordPiece(numbered(LETTERS + ["##" + letter for letter in LETTERS])))
        made.normalizer = normalizers.BertNormalizer()
        made.pre_tokenizer = pre_tokenizers.BertPreTokenizer()
    made.add_special_tokens(SPECIAL)
    made.post_processor = processors.TemplateProcessing("[CLS] $A [SEP]", special_tokens=[("[CLS]", 0), ("[SEP]", 2)])
    return made


def write(family: str, head: str) -> list[Any]:
    torch.manual_seed(1)
    tokenizer = tokenizer_of(family)
    tags = head == "tags"
    labels = ["O", "B-drug", "I-drug", "B-sign", "I-sign"] if tags else ["mild", "severe", "none"]
    config = transformers.AutoConfig.for_model(family, **SHAPE, **FAMILIES[family], id2label=dict(enumerate(labels)),
                                               vocab_size=tokenizer.get_vocab_size())
    if family == "xlm-roberta" and not tags:
        config.problem_type = "multi_label_classification"
    kind: Any = getattr(transformers, f"AutoModelFor{'Token' if tags else 'Sequence'}Classification")
    model = kind.from_config(config).eval()
    for name, values in model.named_parameters():
        torch.nn.init.normal_(values, float(name.lower().endswith("norm.weight")), 0.1 if values.dim() == 1 else 0.25)
    model.half().save_pretrained(HERE / f"{family}-{head}")
    tokenizer.save(str(HERE / f"{family}-{head}/tokenizer.json"), pretty=False)
    parts: dict[str, Any] = {"model": model.float(), "tokenizer": transformers.PreTrainedTokenizerFast(
        tokenizer_object=tokenizer, model_input_names=["input_ids", "attention_mask"])}
    if not tags:
        classify: Any = transformers.pipeline("text-classification", top_k=None, **parts)
        return [{one["label"]: round(one["score"], 6) for one in scores} for scores in classify(TEXTS)]
    extract: Any = transformers.pipeline("token-classification", aggregation_strategy="first", **parts)
    return [[one["entity_group"], text[one["start"]:one["end"]].strip(), one["end"], round(float(one["score"]), 6)]
            for text in TEXTS for one in extract(text)]


if __name__ == "__main__":
    results = {f"{family}-{head}": write(family, head) for family in FAMILIES for head in ("tags", "labels")}
    (HERE / "expected.json").write_text(json.dumps({"texts": TEXTS, **results}) + "\n")
