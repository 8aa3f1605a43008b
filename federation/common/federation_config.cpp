#include "federation/common/federation_config.hpp"
#include <charconv>

namespace hippocrypt::federation {

const char* to_string(Effort effort) {
  return std::array{"quick", "standard", "thorough"}.at(static_cast<std::size_t>(effort));
}

const char* to_string(OracleKind kind) {
  switch (kind) {
    case OracleKind::plain_fp32:
      return "plain-fp32";
    case OracleKind::plain_int8:
      return "plain-int8";
    case OracleKind::encrypted:
      return "encrypted";
    case OracleKind::encrypted_lwe:
      return "encrypted-lwe";
    case OracleKind::automatic:
      return "auto";
  }
  return "unknown";
}

const char* to_string(ServerDevice device) {
  switch (device) {
    case ServerDevice::cpu:
      return "cpu";
    case ServerDevice::gpu:
      return "gpu";
    case ServerDevice::automatic:
      return "auto";
  }
  return "unknown";
}

const char* to_string(AdapterMode mode) {
  switch (mode) {
    case AdapterMode::ffa:
      return "ffa";
    case AdapterMode::lora:
      return "lora";
    case AdapterMode::rolora:
      return "rolora";
    case AdapterMode::fed_sb:
      return "fed-sb";
  }
  return "unknown";
}

const char* to_string(OptimizerKind kind) {
  switch (kind) {
    case OptimizerKind::sgd:
      return "sgd";
    case OptimizerKind::adamw:
      return "adamw";
  }
  return "unknown";
}

const char* to_string(LossTokens tokens) {
  switch (tokens) {
    case LossTokens::all:
      return "all";
    case LossTokens::completion:
      return "completion";
  }
  return "unknown";
}

const char* to_string(LedgerPlace place) {
  switch (place) {
    case LedgerPlace::dataset:
      return "dataset";
    case LedgerPlace::run:
      return "run";
  }
  return "unknown";
}

const char* to_string(ScaleKind kind) {
  return kind == ScaleKind::checked ? "checked" : "guaranteed";
}

const char* to_string(StateKeeping keeping) {
  if (keeping == StateKeeping::automatic) return "auto";
  return keeping == StateKeeping::keep ? "keep" : "recompute";
}

std::size_t AdapterConfig::last_blocks() const {
  constexpr std::string_view prefix = "last:";
  if (!blocks.starts_with(prefix)) return 0;
  const char* const end = blocks.data() + blocks.size();
  std::size_t count = 0;
  return std::from_chars(blocks.data() + prefix.size(), end, count).ptr == end ? count : 0;
}

std::size_t AdapterConfig::first_block(std::size_t model_blocks) const {
  const std::size_t count = last_blocks();
  return count == 0 ? 0 : model_blocks - std::min(count, model_blocks);
}

Result<crypto::Params> params_of(const EncryptionConfig& encryption) {
  return crypto::Params::named(encryption.params, encryption.wire(), encryption.insecure_test,
                               encryption.backward_wire());
}

}  // namespace hippocrypt::federation
