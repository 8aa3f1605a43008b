#pragma once
// How a transformer works.

#include <cstddef>
#include <cstdint>

#include "base/phase_timer.hpp"

namespace hippocrypt::model {

/// How the gradients of the adapters are found.
///
/// `top_gradient` never sends a gradient back through a frozen matrix. Let d be the gradient of the
/// loss at the output of the last block, exact through the head and the final norm. Every block's
/// output and middle are taken to be that top plus something without influence: d is carried down
/// the residual stream unchanged, past the branches that read it. What writes to the stream, o and
/// down, then trains exactly with respect to d (dB = s·d·(A·x)ᵀ, dA = s·Bᵀ·d·xᵀ). For q, k, v, gate
/// and up even the first step, from the stream to the matrix's output, needs a transposed frozen
/// product; their gradient is 0.
enum class Backprop : std::uint8_t { exact, top_gradient };
inline const char* to_string(Backprop backprop) {
  return backprop == Backprop::exact ? "exact" : "top_gradient";
}

/// With `rounded`, a loss may take the output head's products in 16 bits where that is faster.
enum class HeadPlace : std::uint8_t { local, rounded };

struct TransformerOptions {
  /// Share attention, head, adapters and element-wise operations; at least 1.
  std::size_t threads = 1;
  /// Receives the time of "attention", "head", "adapter" and "elementwise", unless null.
  PhaseTimer* timer = nullptr;
  /// Threads and timer change no result; this does.
  HeadPlace head = HeadPlace::local;
};

}  // namespace hippocrypt::model
