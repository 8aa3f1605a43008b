#pragma once
// What computes a hospital's gradients. Each hospital chooses for itself, and no other party knows.

#include <array>
#include <cstdint>
#include <string>

namespace hippocrypt::federation {

/// `supplied` is the engine of RunOptions, which no file can name.
enum class EngineKind : std::uint8_t { builtin, torch, supplied };
inline constexpr std::array engine_kinds{EngineKind::builtin, EngineKind::torch};
inline const char* to_string(EngineKind kind) {
  return std::array{"builtin", "torch", "supplied"}.at(static_cast<std::size_t>(kind));
}

enum class Precision : std::uint8_t { fp32, bf16, fp16, nf4 };
inline constexpr std::array precisions{Precision::fp32, Precision::bf16, Precision::fp16,
                                       Precision::nf4};
inline constexpr std::array precision_names{"fp32", "bf16", "fp16", "nf4"};
inline const char* to_string(Precision precision) {
  return precision_names.at(static_cast<std::size_t>(precision));
}

struct EngineConfig {
  EngineKind type = EngineKind::builtin;
  std::string device = "auto";
  Precision precision = Precision::fp32;
  double timeout_s = 600;
  std::uint32_t threads = 0;  ///< of the worker; 0: PyTorch decides
  bool gradient_checkpointing = false;

  bool is_external() const { return type != EngineKind::builtin; }
};

}  // namespace hippocrypt::federation
