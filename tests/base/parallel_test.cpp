#include "base/parallel.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <stdexcept>
#include <thread>
#include <vector>

#include "base/flush_denormals.hpp"

namespace hippocrypt {
namespace {

TEST(ParallelTest, EveryPieceFlushesDenormalsIfItsCallerDoes) {
  const auto pieces_that_flush = [] {
    std::atomic<int> flushed{0};
    run_pieces(8, 4, [&](std::size_t, std::size_t) {
      std::this_thread::sleep_for(std::chrono::milliseconds{2});
      volatile float tiny = 1e-30F;
      tiny = tiny * 1e-10F;
      flushed += tiny == 0 ? 1 : 0;
    });
    return flushed.load();
  };
  EXPECT_EQ(pieces_that_flush(), 0);
  {
    const FloatMode mode = flush_denormals();
    EXPECT_EQ(pieces_that_flush(), 8);
  }
  EXPECT_EQ(pieces_that_flush(), 0);
}

TEST(ParallelTest, RunsEveryPieceOnceWhateverTheNumberOfThreads) {
  for (const std::size_t threads : {0U, 1U, 2U, 3U, 9U}) {
    std::vector<std::atomic<int>> seen(7);
    std::atomic<bool> good_worker{true};
    run_pieces(seen.size(), threads, [&](std::size_t index, std::size_t worker) {
      ++seen[index];
      if (worker >= std::max<std::size_t>(threads, 1)) good_worker = false;
    });
    for (const auto& count : seen) EXPECT_EQ(count, 1) << threads;
    EXPECT_TRUE(good_worker);
  }
  run_pieces(0, 2, [](std::size_t, std::size_t) { FAIL(); });
}

TEST(ParallelTest, CutsRangesByTheirSizeOnly) {
  for (const std::size_t threads : {1U, 3U}) {
    std::vector<std::atomic<int>> covered(10);
    std::vector<std::atomic<std::size_t>> count_at(10);
    run_ranges(10, 4, threads, [&](std::size_t begin, std::size_t count) {
      count_at[begin] = count;
      for (std::size_t i = 0; i < count; ++i) ++covered[begin + i];
    });
    for (const auto& times : covered) EXPECT_EQ(times, 1);
    EXPECT_EQ(count_at[0], 4U);
    EXPECT_EQ(count_at[4], 4U);
    EXPECT_EQ(count_at[8], 2U);
  }
}

/// Returns how many threads take part in work that has room for all of the machine's.
std::size_t threads_at_work() {
  std::vector<int> worked(machine_threads());
  run_pieces(20 * worked.size(), worked.size(), [&](std::size_t, std::size_t worker) {
    worked[worker] = 1;
    std::this_thread::sleep_for(std::chrono::milliseconds{10});
  });
  return static_cast<std::size_t>(std::count(worked.begin(), worked.end(), 1));
}

TEST(ParallelTest, ATaskGetsTheCoresOfOneThatHasEnded) {
  const CoreShare own;
  std::thread{[] {
    EXPECT_EQ(threads_at_work(), machine_threads());  // It has no share yet, and so no limit.
    const CoreShare other;
    EXPECT_EQ(threads_at_work(), (machine_threads() + 1) / 2);
  }}.join();
  EXPECT_EQ(threads_at_work(), machine_threads());
}

TEST(ParallelTest, AnExceptionLeavesOnTheCallersThread) {
  for (const std::size_t threads : {1U, 2U, 4U}) {
    const auto run = [&] {
      run_pieces(20, threads, [](std::size_t index, std::size_t) {
        if (index % 5 == 3) throw std::length_error{"piece"};
      });
    };
    EXPECT_THROW(run(), std::length_error);
  }
}

}  // namespace
}  // namespace hippocrypt
