#pragma once
// Many processors take a hundred times as long for a denormal number as for any other, so the time
// of a computation would show whether its values were that small.

#if defined(__x86_64__)
#include <xmmintrin.h>
#else
#include <fpu_control.h>
#endif

namespace hippocrypt {

/// Sets this thread's floating-point mode (MXCSR or FPCR) while it lives. parallel::run() gives
/// every piece the mode of its caller.
class FloatMode {
 public:
  explicit FloatMode(unsigned mode) : before_{current()} { set(mode); }
  ~FloatMode() { set(before_); }
  FloatMode(const FloatMode&) = delete;
  FloatMode& operator=(const FloatMode&) = delete;

#if defined(__x86_64__)
  static constexpr unsigned without_denormals = 0x8040;  // flush to zero, denormals are zero
  static unsigned current() { return _mm_getcsr(); }

 private:
  static void set(unsigned mode) { _mm_setcsr(mode); }
#else
  static constexpr unsigned without_denormals = 1U << 24;  // FZ covers operands and results.
  static unsigned current() {
    fpu_control_t mode = 0;
    _FPU_GETCW(mode);
    return mode;
  }

 private:
  static void set(unsigned mode) { _FPU_SETCW(mode); }
#endif

  unsigned before_;
};

/// Denormal operands and results are zero while the returned object lives.
[[nodiscard]] inline FloatMode flush_denormals() {
  return FloatMode{FloatMode::current() | FloatMode::without_denormals};
}

}  // namespace hippocrypt
