#include "base/allocation.hpp"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <cstdint>
#include <string>
#include <thread>
#include <vector>

namespace hippocrypt {
namespace {

long page_faults() {
  rusage usage{};
  EXPECT_EQ(getrusage(RUSAGE_SELF, &usage), 0);
  return usage.ru_minflt;
}

TEST(AllocationTest, ABlockOfMegabytesIsNotTakenFromTheSystemTwice) {
#if defined(__GLIBC__) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
  keep_freed_memory();
  constexpr std::size_t size = std::size_t{12} << 20;  // 3,072 pages
  for (int i = 0; i < 2; ++i) const std::vector<std::uint8_t> warm(size, 1);
  const long before = page_faults();
  for (int i = 0; i < 10; ++i) const std::vector<std::uint8_t> again(size, 1);
  EXPECT_LT(page_faults() - before, 1000);
#else
  GTEST_SKIP() << "only with glibc's own allocator";
#endif
}

TEST(AllocationTest, AThreadKeepsTheMemoryOfAWholeStep) {
#if defined(__GLIBC__) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
  keep_freed_memory();
  keep_memory_between_steps();
  std::thread{[] {
    const auto step = [] {
      std::vector<std::vector<std::uint8_t>> blocks(20);  // 61,440 pages in four heaps
      for (auto& block : blocks) block.assign(std::size_t{12} << 20, 1);
    };
    step();
    const long before = page_faults();
    step();
    EXPECT_LT(page_faults() - before, 1000);
  }}.join();
#else
  GTEST_SKIP() << "only with glibc's own allocator";
#endif
}

TEST(AllocationTest, SaysWhatTakesTheMemory) {
  EXPECT_NE(std::string{no_memory_text()}.find("GB"), std::string::npos);
  announce_memory("the weights", std::uint64_t{32} << 30);
  announce_memory("a word", 1);
  EXPECT_NE(std::string{no_memory_text()}.find("the weights alone take 34.4 GB"), std::string::npos)
      << no_memory_text();
}

}  // namespace
}  // namespace hippocrypt
