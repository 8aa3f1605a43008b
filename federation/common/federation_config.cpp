#include "federation/common/federation_config.hpp"
#include <array>

#include "base/parse.hpp"

namespace hippocrypt::federation {

const char* to_string(Effort effort) {
  return std::array{"quick", "standard", "thorough"}.at(static_cast<std::size_t>(effort));
}

const char* to_string(OracleKind kind) {
  return std::array{"plain-fp32", "plain-int8", "encrypted", "encrypted-lwe", "auto"}.at(
      static_cast<std::size_t>(kind));
}

const char* to_string(ServerDevice device) {
  return std::array{"cpu", "gpu", "auto"}.at(static_cast<std::size_t>(device));
}

const char* to_string(AdapterMode mode) {
  return std::array{"ffa", "lora", "rolora", "fed-sb"}.at(static_cast<std::size_t>(mode));
}

const char* to_string(OptimizerKind kind) {
  return std::array{"sgd", "adamw"}.at(static_cast<std::size_t>(kind));
}

const char* to_string(LossTokens tokens) {
  return std::array{"all", "completion"}.at(static_cast<std::size_t>(tokens));
}

const char* to_string(LedgerPlace place) {
  return std::array{"dataset", "run"}.at(static_cast<std::size_t>(place));
}

const char* to_string(NoiseMode mode) { return mode == NoiseMode::shared ? "shared" : "own"; }

const char* to_string(ScaleKind kind) {
  return kind == ScaleKind::checked ? "checked" : "guaranteed";
}

const char* to_string(StateKeeping keeping) {
  if (keeping == StateKeeping::automatic) return "auto";
  return keeping == StateKeeping::keep ? "keep" : "recompute";
}

std::vector<std::uint32_t> AdapterConfig::invocation() const {
  std::vector<std::uint32_t> tokens;
  for (const std::string& text : invocation_tokens) {
    if (const auto token = parse_number<std::uint32_t>(text)) tokens.push_back(*token);
  }
  return tokens;
}

std::size_t AdapterConfig::last_blocks() const {
  constexpr std::string_view prefix = "last:";
  if (!blocks.starts_with(prefix)) return 0;
  return parse_number<std::size_t>(blocks.substr(prefix.size())).value_or(0);
}

std::size_t AdapterConfig::first_block(std::size_t model_blocks) const {
  const std::size_t count = last_blocks();
  return count == 0 ? 0 : model_blocks - std::min(count, model_blocks);
}

privacy::NoiseSharing FederationConfig::noise_sharing() const {
  if (!shares_noise()) return {};
  const auto least_safe = static_cast<std::uint32_t>((hospitals.size() + secagg.colluders) / 2 + 1);
  return {std::max({secagg.min_contributors, secagg.threshold, least_safe}), secagg.colluders};
}

Result<crypto::Params> params_of(const EncryptionConfig& encryption) {
  return crypto::Params::named(encryption.params, encryption.wire(), encryption.insecure_test,
                               encryption.backward_wire());
}

std::vector<std::string> FederationConfig::annotated_anywhere() const {
  std::vector<std::string> values;
  for (const HospitalConfig& hospital : hospitals) {
    const std::vector<std::string>& own = hospital.note_fields.annotated;
    if (own.empty()) return {};
    values.insert(values.end(), own.begin(), own.end());
  }
  return values;
}

}  // namespace hippocrypt::federation
