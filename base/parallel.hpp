#pragma once
// Work in pieces on several threads. No result may depend on the number of threads: a sum that
// crosses pieces needs pieces of a fixed size, and adds them up in one order.

#include <algorithm>
#include <cstddef>

namespace hippocrypt {

/// Threads that this machine can run at once, at least 1.
std::size_t machine_threads();

/// While it lives, the thread that made it shares the machine's cores evenly with the other
/// threads that have one. Each call of parallel::run() takes no more than the share of that moment,
/// so the cores of a task that ends go to those that are still working.
class CoreShare {
 public:
  CoreShare();
  ~CoreShare();
  CoreShare(const CoreShare&) = delete;
  CoreShare& operator=(const CoreShare&) = delete;
};

namespace parallel {
/// One piece of work; `worker` is below the number of threads and names the one that runs it.
using Piece = void (*)(const void* context, std::size_t index, std::size_t worker);
/// Runs every piece once on up to `threads` threads, the caller's among them, in any order; returns
/// when all are done. The first exception of a piece (out of memory) leaves on the caller's thread;
/// pieces that had not started by then are left out. A call from a piece that runs beside others
/// stays on its thread.
void run(std::size_t pieces, std::size_t threads, Piece piece, const void* context);
}  // namespace parallel

/// body(index, worker) for every index in [0, pieces), as parallel::run says.
template <class Body>
void run_pieces(std::size_t pieces, std::size_t threads, const Body& body) {
  parallel::run(
      pieces, threads,
      [](const void* context, std::size_t index, std::size_t worker) {
        (*static_cast<const Body*>(context))(index, worker);
      },
      &body);
}

/// body(begin, count) for the ranges of `width` (the last may be shorter) that make up [0, total).
template <class Body>
void run_ranges(std::size_t total, std::size_t width, std::size_t threads, const Body& body) {
  run_pieces((total + width - 1) / width, threads, [&](std::size_t index, std::size_t) {
    body(index * width, std::min(width, total - index * width));
  });
}

}  // namespace hippocrypt
