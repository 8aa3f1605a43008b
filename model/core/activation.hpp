#pragma once
// The functions that a gate may have, gate·sigmoid(z). As in exponential.hpp, everything is inlined
// always: translation units compiled for different instruction sets use it.

#include <cstdint>

namespace hippocrypt::model {

enum class Activation : std::uint8_t {
  silu,        ///< z = gate (SwiGLU, Shazeer 2020)
  gelu,        ///< z = sqrt(8/π)·(gate + 0.044715·gate³), GELU's tanh approximation (GeGLU)
  exact_gelu,  ///< gate·Φ(gate), which has no z (gelu.hpp)
};

/// z.
template <Activation activation, class T>
[[gnu::always_inline]] inline T gate_exponent(T gate) {
  if constexpr (activation == Activation::silu) return gate;
  return static_cast<T>(1.5957691216057308) *
         (gate + static_cast<T>(0.044715) * (gate * gate * gate));
}

/// dz/dgate.
template <Activation activation, class T>
[[gnu::always_inline]] inline T gate_exponent_slope(T gate) {
  if constexpr (activation == Activation::silu) return T{1};
  return static_cast<T>(1.5957691216057308) * (T{1} + static_cast<T>(0.134145) * (gate * gate));
}

}  // namespace hippocrypt::model
