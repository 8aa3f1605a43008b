#pragma once
// Many processors take a hundred times as long for a denormal number as for any other, so the time
// of a computation would show whether its values were that small.

#include <xmmintrin.h>

namespace hippocrypt {

/// Sets this thread's floating-point mode (MXCSR) while it lives. parallel::run() gives every piece
/// the mode of its caller.
class FloatMode {
 public:
  explicit FloatMode(unsigned mode) : before_{current()} { _mm_setcsr(mode); }
  ~FloatMode() { _mm_setcsr(before_); }
  FloatMode(const FloatMode&) = delete;
  FloatMode& operator=(const FloatMode&) = delete;

  static unsigned current() { return _mm_getcsr(); }

 private:
  unsigned before_;
};

/// Denormal operands and results are zero while the returned object lives.
[[nodiscard]] inline FloatMode flush_denormals() {
  constexpr unsigned flush_to_zero = 0x8000, denormals_are_zero = 0x0040;
  return FloatMode{FloatMode::current() | flush_to_zero | denormals_are_zero};
}

}  // namespace hippocrypt
