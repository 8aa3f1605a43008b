#pragma once
// HIPPOCRYPT_KERNEL_AT(level, scope, name) is scope::LEVEL_name, for a level that this machine has.
// It is a macro because the kernels of the other processor family are not linked, and so must not
// be named.

#include "base/cpu.hpp"

// NOLINTBEGIN(bugprone-macro-parentheses): a namespace cannot stand in parentheses.
#if defined(__x86_64__)
#define HIPPOCRYPT_KERNEL_AT(level, scope, name)       \
  ((level) == SimdLevel::avx512 ? scope::avx512_##name \
   : (level) == SimdLevel::avx2 ? scope::avx2_##name   \
                                : scope::portable_##name)
#else
#define HIPPOCRYPT_KERNEL_AT(level, scope, name) \
  ((level) == SimdLevel::neon ? scope::neon_##name : scope::portable_##name)
#endif
// NOLINTEND(bugprone-macro-parentheses)
