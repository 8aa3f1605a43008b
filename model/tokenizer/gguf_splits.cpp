#include "model/tokenizer/gguf_splits.hpp"

#include <algorithm>

#include "base/text_table.hpp"

namespace hippocrypt::model {
namespace {

// These are the expressions of Mistral's Tekken, OpenAI's o200k_base and Qwen3.5.
constexpr std::string_view tekken_expression =
    R"([^\r\n\p{L}\p{N}]?[\p{Lu}\p{Lt}\p{Lm}\p{Lo}\p{M}]*[\p{Ll}\p{Lm}\p{Lo}\p{M}]+|)"
    R"([^\r\n\p{L}\p{N}]?[\p{Lu}\p{Lt}\p{Lm}\p{Lo}\p{M}]+[\p{Ll}\p{Lm}\p{Lo}\p{M}]*|)"
    R"(\p{N}| ?[^\s\p{L}\p{N}]+[\r\n/]*|\s*[\r\n]+|\s+(?!\S)|\s+)";
constexpr std::string_view o200k_expression =
    R"([^\r\n\p{L}\p{N}]?[\p{Lu}\p{Lt}\p{Lm}\p{Lo}\p{M}]*[\p{Ll}\p{Lm}\p{Lo}\p{M}]+)"
    R"((?i:'s|'t|'re|'ve|'m|'ll|'d)?|)"
    R"([^\r\n\p{L}\p{N}]?[\p{Lu}\p{Lt}\p{Lm}\p{Lo}\p{M}]+[\p{Ll}\p{Lm}\p{Lo}\p{M}]*)"
    R"((?i:'s|'t|'re|'ve|'m|'ll|'d)?|)"
    R"(\p{N}{1,3}| ?[^\s\p{L}\p{N}]+[\r\n/]*|\s*[\r\n]+|\s+(?!\S)|\s+)";
constexpr std::string_view qwen35_expression =
    R"((?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\r\n\p{L}\p{N}]?[\p{L}\p{M}]+|\p{N}|)"
    R"( ?[^\s\p{L}\p{M}\p{N}]+[\r\n]*|\s*[\r\n]+|\s+(?!\S)|\s+)";

struct GgufSplit {
  std::string_view name;
  SplitPattern pattern = SplitPattern::gpt2;
  std::string_view expression = {};  ///< replaces the pattern, and matches every character
  bool ignore_merges = false, normalize_nfc = false;

  bool divides_as(const TokenizerParts& parts) const {
    if (expression.empty()) return parts.split_steps.empty() && parts.split == pattern;
    return parts.split_steps.size() == 1 && parts.split_steps.front().expression == expression;
  }
};

/// Of several names for the same, the first is written.
constexpr GgufSplit gguf_splits[] = {
    {.name = "gpt-2"},
    {.name = "gpt2"},
    {.name = "llama-bpe", .pattern = SplitPattern::llama3, .ignore_merges = true},
    {.name = "llama3", .pattern = SplitPattern::llama3, .ignore_merges = true},
    {.name = "llama-v3", .pattern = SplitPattern::llama3, .ignore_merges = true},
    {.name = "smaug-bpe", .pattern = SplitPattern::llama3},
    {.name = "dbrx", .pattern = SplitPattern::llama3},
    {.name = "qwen2", .pattern = SplitPattern::qwen2, .normalize_nfc = true},
    {.name = "deepseek-r1-qwen", .pattern = SplitPattern::qwen2, .normalize_nfc = true},
    {.name = "smollm", .pattern = SplitPattern::smollm},
    {.name = "refact", .pattern = SplitPattern::smollm},
    {.name = "starcoder", .pattern = SplitPattern::smollm},
    {.name = "tekken", .expression = tekken_expression, .ignore_merges = true},
    {.name = "pixtral", .expression = tekken_expression, .ignore_merges = true},
    {.name = "gpt-4o", .expression = o200k_expression},
    {.name = "qwen35", .expression = qwen35_expression, .normalize_nfc = true}};

}  // namespace

Status set_gguf_split(const std::string& name, TokenizerParts& parts) {
  const GgufSplit* const row = std::ranges::find(gguf_splits, name, &GgufSplit::name);
  if (row == std::end(gguf_splits)) {
    std::vector<std::string> known;
    for (const GgufSplit& split : gguf_splits) known.emplace_back(split.name);
    const std::string what = name.empty() ? "a byte-level vocabulary without a pre-tokenizer"
                                          : "the pre-tokenizer " + name;
    return Error{Errc::unsupported, "tokenizer.ggml.pre: " + what + " is not supported (" +
                                        word_list(known, "and") +
                                        " are); use the model as a folder"};
  }
  parts.split = row->pattern;
  if (!row->expression.empty()) parts.split_steps = {{std::string{row->expression}}};
  parts.ignore_merges = row->ignore_merges;
  parts.normalize_nfc = row->normalize_nfc;
  return {};
}

Result<std::string> gguf_split_name(const TokenizerParts& parts) {
  for (const GgufSplit& row : gguf_splits) {
    if (row.divides_as(parts) && row.ignore_merges == parts.ignore_merges &&
        !parts.adds_prefix_space)
      return std::string{row.name};
  }
  return Error{Errc::unsupported,
               "GGUF has no name for the way in which this tokenizer splits text; use the model as "
               "a folder"};
}

}  // namespace hippocrypt::model
