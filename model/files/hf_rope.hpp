#pragma once
// The rotary settings of a config.json.

#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "model/core/config.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::model {

/// Kinds of layers, in layer_types and as keys of rope_parameters.
inline constexpr const char* whole_layer = "full_attention";
inline constexpr const char* windowed_layer = "sliding_attention";

/// Sets rope_theta and rope_scaling of `literal` from rope_theta and rope_scaling, or
/// rope_parameters, which may also have the rope_theta of its sliding_window; adds a phrase to
/// `unsupported` for what we lack. Errors: malformed.
Status read_hf_rope(const JsonObject& config, ModelLiteral& literal,
                    std::vector<std::string>& unsupported);

/// Completes those settings that depend on the sizes of `literal`: YaRN, LongRoPE, the rotated part
/// of a head and the growth of queries. Errors: malformed.
Status read_hf_rope_sizes(const JsonObject& config, ModelLiteral& literal);

/// Adds all rotary settings to a config.json. The kind of scaling must not be `factors`.
void render_hf_rope(const ModelLiteral& literal, Json& out);

/// The same rotation without divisors, of which config.json knows nothing: the parameters of
/// Llama 3's scaling (low_frequency 1 and high_frequency 4, as in every published model), or a
/// linear factor, that give the divisors to 1e-4. Errors: unsupported (there are none).
Result<RopeScaling> rope_without_divisors(const ModelLiteral& literal);

/// Returns which layers have a sliding window, by "layer_types". Errors: malformed.
Result<std::vector<bool>> read_layer_types(const JsonObject& config, std::size_t blocks);

}  // namespace hippocrypt::model
