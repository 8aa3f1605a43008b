#include "base/parallel.hpp"

#include <omp.h>

#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <exception>

#include "base/flush_denormals.hpp"
#include "base/machine_limits.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt {
namespace {

std::atomic<std::size_t> core_shares{0};
thread_local bool has_core_share = false;

}  // namespace

CoreShare::CoreShare() {
  HIPPOCRYPT_CHECK(!has_core_share);
  has_core_share = true;
  ++core_shares;
}

CoreShare::~CoreShare() {
  --core_shares;
  has_core_share = false;
}

std::size_t machine_threads() {
  static const std::size_t count = allowed_processors();
  return count;
}

}  // namespace hippocrypt

namespace hippocrypt::parallel {
namespace {

/// Before main(), and before OpenMP looks: a thread that waits sleeps, instead of keeping a
/// processor busy that another process could use.
[[gnu::constructor(101)]] void let_waiting_threads_sleep() {
  ::setenv("OMP_WAIT_POLICY", "passive", 0);
}

}  // namespace

void run(std::size_t pieces, std::size_t threads, Piece piece, const void* context) {
  if (has_core_share) threads = std::min(threads, (machine_threads() - 1) / core_shares + 1);
  const std::size_t workers = std::min(threads, pieces);
  if (workers <= 1 || omp_in_parallel() != 0) {
    for (std::size_t i = 0; i < pieces; ++i) piece(context, i, 0);
    return;
  }
  std::atomic<bool> failed{false};
  std::exception_ptr failure;
  const unsigned callers_mode = FloatMode::current();
#pragma omp parallel for schedule(dynamic) num_threads(static_cast <int>(workers))
  for (std::int64_t i = 0; i < static_cast<std::int64_t>(pieces); ++i) {
    if (failed.load(std::memory_order_relaxed)) continue;
    const FloatMode mode{callers_mode};
    try {
      piece(context, static_cast<std::size_t>(i), static_cast<std::size_t>(omp_get_thread_num()));
    } catch (...) {
      if (!failed.exchange(true)) failure = std::current_exception();
    }
  }
  if (failure) std::rethrow_exception(failure);
}

}  // namespace hippocrypt::parallel
