#pragma once
// The settings that say how a decoder chooses its tokens. One table gives their keys in a
// configuration, an adapter's record and a request, and their flags.

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <variant>

#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// The defaults decode greedily.
struct Decoding {
  double temperature = 0;
  std::uint32_t top_k = 0;
  double top_p = 1;
  double min_p = 0;
  std::uint32_t num_beams = 1;
  double length_penalty = 1;
  double repetition_penalty = 1;
  double presence_penalty = 0;
  double frequency_penalty = 0;
  std::uint32_t no_repeat_ngram_size = 0;
  bool loop_guard = false;
  double guidance_scale = 1;
  double quote_threshold = 0.3;
  double mention_bonus = 3;

  bool samples() const { return temperature > 0; }
  bool is_guided() const { return guidance_scale != 1; }
  bool operator==(const Decoding&) const = default;
};

struct DecodingSetting {
  const char* key;
  std::variant<double Decoding::*, std::uint32_t Decoding::*, bool Decoding::*> member;
  double low, high;     ///< Both are allowed.
  const char* allowed;  ///< says the same in words
  const char* help;

  bool is_flag() const { return std::holds_alternative<bool Decoding::*>(member); }
  bool is_real() const { return std::holds_alternative<double Decoding::*>(member); }
  bool accepts(double value) const;
  double value_in(const Decoding& decoding) const;
  /// Returns the value as TOML and JSON write it.
  std::string text_in(const Decoding& decoding) const;
  void set(Decoding& decoding, double value) const;
};

std::span<const DecodingSetting> decoding_settings();
/// Returns null for an unknown key.
const DecodingSetting* find_decoding_setting(std::string_view key);

/// Holds values by their keys. A flag is 0 or 1.
using DecodingChanges = std::map<std::string, double>;

/// Applies the changes. Sampling and beam search exclude each other, so a change that asks for one
/// switches the other off. Errors: invalid_config (a key, a value, or both were asked for).
Result<Decoding> with_changes(Decoding decoding, const DecodingChanges& changes);

/// Returns the settings that differ from their defaults, as in "num_beams = 5, loop_guard = true".
std::string decoding_text(const Decoding& decoding);

}  // namespace hippocrypt
