"""Tiny random decoders, each with a tokenizer and a chat template of its family's kind."""

import json
import re
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import tokenizers
import torch
import transformers
from tokenizers import pre_tokenizers

SHAPE = {"hidden_size": 64, "intermediate_size": 96, "num_hidden_layers": 4, "num_attention_heads": 2,
         "num_key_value_heads": 1, "head_dim": 32, "max_position_embeddings": 512, "initializer_range": 0.08,
         "bos_token_id": 0, "eos_token_id": 1, "pad_token_id": 0}
LONGROPE = {"rope_type": "longrope", "partial_rotary_factor": 0.75, "short_factor": [1 + i / 8 for i in range(12)],
            "long_factor": [4.0] * 12}
YARN = {"rope_type": "yarn", "rope_theta": 1e4, "factor": 32.0, "original_max_position_embeddings": 16, "mscale": 1.0,
        "mscale_all_dim": 1.0, "llama_4_scaling_beta": 0.3}
PLAIN_YARN = {"rope_type": "yarn", "rope_theta": 1e4, "factor": 4.0, "original_max_position_embeddings": 128}
DENSE_GRANITE = {"layer_types": ["attention"] * 4, "num_local_experts": 0, "position_embedding_type": "rope",
                 "shared_intermediate_size": 96, "mamba_n_heads": 1, "residual_multiplier": 0.5,
                 "attention_multiplier": 0.1, "tie_word_embeddings": True}
VISION = {"hidden_size": 16, "intermediate_size": 16, "num_hidden_layers": 1, "num_attention_heads": 2}

# These are the split expressions of OpenAI's cl100k_base and o200k_base, and of Mistral's Tekken.
SHORT_FORM, LEAD, SPACES = r"(?i:'s|'t|'re|'ve|'m|'ll|'d)", r"[^\r\n\p{L}\p{N}]?", r"\s*[\r\n]+|\s+(?!\S)|\s+"
UPPER, LOWER, SIGNS = r"[\p{Lu}\p{Lt}\p{Lm}\p{Lo}\p{M}]", r"[\p{Ll}\p{Lm}\p{Lo}\p{M}]", r" ?[^\s\p{L}\p{N}]+"
WORDS = [f"{LEAD}{UPPER}*{LOWER}+", f"{LEAD}{UPPER}+{LOWER}*"]
CL100K = "|".join([SHORT_FORM, LEAD + r"\p{L}+", r"\p{N}{1,3}", SIGNS + r"[\r\n]*", SPACES])
O200K = "|".join([*(word + SHORT_FORM + "?" for word in WORDS), r"\p{N}{1,3}", SIGNS + r"[\r\n/]*", SPACES])
QWEN = CL100K.replace(r"\p{N}{1,3}", r"\p{N}")
TEKKEN = "|".join([*WORDS, r"\p{N}", SIGNS + r"[\r\n/]*", SPACES])

DATE = "Today is {{ strftime_now('%B %d, %Y') }}. "
BRACKETS = ("{{ bos_token }}{% for m in messages %}"
            "{% set around = {'system': ['[SYSTEM_PROMPT]', '[/SYSTEM_PROMPT]'], 'user': ['[INST]', '[/INST]']} %}"
            "{{ around.get(m.role, ['', eos_token]) | join(m.content) }}{% endfor %}")


def with_roles(header: str, closing: str, opening: str = "") -> str:
    turns = "{% for m in messages %}" + header.format("{{ m.role }}") + "{{ m.content }}" + closing + "{% endfor %}"
    return turns + "{% if add_generation_prompt %}" + header.format("assistant") + opening + "{% endif %}"


@dataclass
class Family:
    model_type: str
    settings: dict[str, Any]
    expression: str  #: Without one, digits are split off before GPT-2's expression applies.
    end: str
    template: str
    #: For SentencePiece, it says where a space is put first: at the "start", in "each" stretch, or "never".
    space: str = ""


FAMILIES = {
    "smollm3": Family("smollm3", {}, CL100K, "<|im_end|>", DATE + with_roles(
        "<|im_start|>{}\n", "<|im_end|>\n", "{{ '<think></think>' if enable_thinking is false }}")),
    "granite": Family("granite", {"embedding_multiplier": 12.0, "residual_multiplier": 0.22, "logits_scaling": 2.0,
                                  "attention_multiplier": 0.1}, "", "<|end_of_text|>",
                      DATE + with_roles("<|start_of_role|>{}<|end_of_role|>", "<|end_of_text|>\n")),
    "phi4": Family("phi3", {}, CL100K, "<|im_end|>", with_roles("<|im_start|>{}<|im_sep|>", "<|im_end|>")),
    "phi4_mini": Family("phi3", {"original_max_position_embeddings": 256, "rope_parameters": LONGROPE,
                                 "tie_word_embeddings": True}, O200K, "<|end|>", with_roles("<|{}|>", "<|end|>")),
    "ministral": Family("ministral", {"sliding_window": 8, "layer_types": ["full_attention", "sliding_attention"] * 2},
                        TEKKEN, "</s>", BRACKETS),
    "ministral3": Family("ministral3", {"rope_parameters": YARN}, TEKKEN, "</s>", BRACKETS),
    "granite4": Family("granitemoehybrid", DENSE_GRANITE, CL100K, "<|end_of_text|>",
                       with_roles("<|start_of_role|>{}<|end_of_role|>", "<|end_of_text|>\n")),
}
WITHOUT_SYSTEM = "{% if messages[0].role == 'system' %}{{ raise_exception('No system role') }}{% endif %}"
#: In several of these, only the chat template names the token that ends an answer.
ALL_FAMILIES = FAMILIES | {
    "ministral": replace(FAMILIES["ministral"], settings=FAMILIES["ministral"].settings | {"sliding_window": 256}),
    # With smaller multipliers, a few steps teach it the answers.
    "granite": replace(FAMILIES["granite"], settings={"embedding_multiplier": 1.5, "residual_multiplier": 0.7,
                                                      "logits_scaling": 0.8, "attention_multiplier": 0.15}),
    "llama": Family("llama", {}, "", "</s>", "{{ bos_token }}" + with_roles("<|{}|>\n", "<|done|>"), "start"),
    "mistral": Family("mistral", {}, "", "</s>", "", "start"),
    "qwen2": Family("qwen2", {"rope_parameters": PLAIN_YARN}, QWEN, "<|endoftext|>",
                    with_roles("<|im_start|>{}\n", "<|im_end|>\n")),
    "qwen3": Family("qwen3", {}, QWEN, "<|endoftext|>", with_roles("<|im_start|>{}\n", "<|im_end|>\n", "<think>\n")),
    "gemma3": Family("gemma3_text", {"sliding_window": 8, "query_pre_attn_scalar": 32, "num_hidden_layers": 6}, "",
                     "</s>", WITHOUT_SYSTEM + "{{ bos_token }}" + with_roles("<start_of_turn>{}\n", "<end_of_turn>\n"),
                     "never"),
    "phi3": Family("phi3", {}, "", "<|endoftext|>", with_roles("<|{}|>\n", "<|end|>\n"), "each"),
}


def markers_of(family: Family) -> list[str]:
    return ["<s>", family.end, "<|system|>", "<|user|>", *re.findall(r"<\|\w+\|>|\[/?[A-Z_]+\]|<\w+_of_turn>",
                                                                     family.template)]


def train_pieces(family: Family, text: str) -> tokenizers.Tokenizer:
    """As in Phi-3, the role tokens of that type take the white space behind them."""
    markers = [tokenizers.AddedToken(name, special=True, normalized=False,
                                     rstrip=family.model_type == "phi3" and name not in ("<s>", "<unk>", family.end))
               for name in [*markers_of(family), "<unk>", "</s>"]]
    trained = tokenizers.Tokenizer(tokenizers.models.BPE(unk_token="<unk>", byte_fallback=True, fuse_unk=True))
    trained.pre_tokenizer = pre_tokenizers.Metaspace()
    trained.train_from_iterator(text.splitlines(), tokenizers.trainers.BpeTrainer(
        vocab_size=150, special_tokens=markers, show_progress=False))
    written = json.loads(trained.to_str())
    vocabulary = written["model"]["vocab"]
    vocabulary |= {f"<0x{byte:02X}>": len(vocabulary) + byte for byte in range(256)}
    tokenizer = tokenizers.Tokenizer.from_str(json.dumps(written | {"pre_tokenizer": None}))
    normalizers, decoders = tokenizers.normalizers, tokenizers.decoders
    if family.space == "start":
        tokenizer.pre_tokenizer = pre_tokenizers.Metaspace(prepend_scheme="first", split=False)
    else:
        spaces = normalizers.Replace(" ", "\u2581")
        tokenizer.normalizer = (normalizers.Sequence([normalizers.Prepend("\u2581"), spaces])
                                if family.space == "each" else spaces)
    tokenizer.decoder = decoders.Sequence([decoders.Replace("\u2581", " "), decoders.ByteFallback(), decoders.Fuse(),
                                           *([] if family.space == "never" else [decoders.Strip(" ", 1, 0)])])
    return tokenizer


def train_bytes(family: Family, text: str) -> tokenizers.Tokenizer:
    tokenizer = tokenizers.Tokenizer(tokenizers.models.BPE(ignore_merges=family.expression == TEKKEN))
    split = (pre_tokenizers.Split(tokenizers.Regex(family.expression), "isolated") if family.expression
             else pre_tokenizers.Digits(individual_digits=True))
    tokenizer.pre_tokenizer = pre_tokenizers.Sequence(
        [split, pre_tokenizers.ByteLevel(add_prefix_space=False, use_regex=not family.expression)])
    tokenizer.decoder = tokenizers.decoders.ByteLevel()
    tokenizer.train_from_iterator([text], tokenizers.trainers.BpeTrainer(
        vocab_size=400, special_tokens=markers_of(family),
        initial_alphabet=pre_tokenizers.ByteLevel.alphabet(), show_progress=False))
    return tokenizer


def train_tokenizer(family: Family, text: str) -> transformers.PreTrainedTokenizerFast:
    tokenizer = train_pieces(family, text) if family.space else train_bytes(family, text)
    if family.expression == TEKKEN or family.space in ("start", "never"):
        tokenizer.post_processor = tokenizers.processors.TemplateProcessing("<s> $A", special_tokens=[("<s>", 0)])
    return transformers.PreTrainedTokenizerFast(tokenizer_object=tokenizer, bos_token="<s>", eos_token=family.end,
                                                chat_template=family.template or None)


def write_decoder(family: Family, text: str, folder: Path) -> None:
    """Writes the model as it is published, which for Ministral 3 is with a vision part."""
    tokenizer = train_tokenizer(family, text)
    tokenizer.save_pretrained(folder)
    torch.manual_seed(1)
    config = transformers.AutoConfig.for_model(family.model_type, vocab_size=len(tokenizer), **SHAPE | family.settings)
    if family.model_type == "ministral3":
        whole = transformers.Mistral3Config(text_config=config, vision_config=dict(VISION), tie_word_embeddings=False)
        transformers.AutoModelForImageTextToText.from_config(whole).save_pretrained(folder)
    else:
        transformers.AutoModelForCausalLM.from_config(config).save_pretrained(folder)
