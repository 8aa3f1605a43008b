// What a process may use of its machine, with the files that Linux has in containers.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "base/file_system.hpp"
#include "base/machine_limits.hpp"
#include "base/percent_encoding.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt {
namespace {

class MachineLimitsTest : public ::testing::Test {
 protected:
  void write(const std::string& path, const std::string& text) const {
    std::filesystem::create_directories((root() / path).parent_path());
    std::ofstream{root() / path} << text;
  }
  const std::filesystem::path& root() const { return folder_.path(); }
  test_support::TemporaryFolder folder_;
};

TEST_F(MachineLimitsTest, FollowsTheQuotasOfVersion2AndOfAllGroupsAbove) {
  write("proc/meminfo", "MemTotal: 16000000 kB\nMemAvailable: 8000000 kB\n");
  EXPECT_EQ(available_memory(root()), 8'192'000'000U);
  const std::size_t all = allowed_processors(root());
  write("proc/self/cgroup", "0::/system.slice/hippocrypt.service\n");
  write("sys/fs/cgroup/system.slice/cpu.max", "max 100000\n");
  EXPECT_EQ(allowed_processors(root()), all);
  write("sys/fs/cgroup/system.slice/cpu.max", "90000 100000\n");
  EXPECT_EQ(allowed_processors(root()), 1U) << "nine tenths of one";
  const std::string own = "sys/fs/cgroup/system.slice/hippocrypt.service/";
  write(own + "memory.max", "1000000000\n");
  write(own + "memory.current", "900000000\n");
  write(own + "memory.stat", "anon 200000000\nactive_file 300000000\ninactive_file 400000000\n");
  EXPECT_EQ(available_memory(root()), 800'000'000U) << "the page cache gives way";
  write("sys/fs/cgroup/system.slice/memory.max", "500000000\n");
  write("sys/fs/cgroup/system.slice/memory.current", "450000000\n");
  EXPECT_EQ(available_memory(root()), 50'000'000U);
  write(own + "memory.high", "210000000\n");
  EXPECT_EQ(available_memory(root()), 10'000'000U);
  write("proc/meminfo", "SwapFree: 1000 kB\n");
  EXPECT_EQ(available_swap(root()), 1'024'000U);
  write(own + "memory.swap.max", "0\n");
  write(own + "memory.swap.current", "0\n");
  EXPECT_EQ(available_swap(root()), 0U);
}

TEST_F(MachineLimitsTest, FollowsVersion1AsContainersHaveIt) {
  write("proc/meminfo", "MemAvailable: 8000000 kB\n");
  // The group's path is that of the host; its files lie at the top.
  write("proc/self/cgroup", "5:cpu,cpuacct:/docker/1f2e\n4:memory:/docker/1f2e\n0::/\n");
  write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "-1\n");
  write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000\n");
  const std::size_t all = allowed_processors(root());
  EXPECT_EQ(all, allowed_processors("/nowhere"));
  write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "50000\n");
  EXPECT_EQ(allowed_processors(root()), 1U);
  write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
  write("sys/fs/cgroup/memory/memory.usage_in_bytes", "5000000\n");
  EXPECT_EQ(available_memory(root()), 8'192'000'000U);
  write("sys/fs/cgroup/memory/memory.limit_in_bytes", "6000000\n");
  write("sys/fs/cgroup/memory/memory.stat", "cache 9\ntotal_inactive_file 1000000\n");
  EXPECT_EQ(available_memory(root()), 2'000'000U);
}

TEST(MachineTest, RefusesWhatHasNoRoom) {
  EXPECT_TRUE(check_room_for("a word", 8));
  const Status none = check_room_for("the weights", std::uint64_t{1} << 55);
  ASSERT_FALSE(none);
  EXPECT_EQ(none.error().code, Errc::limit_exceeded);
  EXPECT_THAT(none.error().detail, testing::MatchesRegex("not enough memory: the weights take "
                                                         "36028797.02 GB, and .* are available.*"));
}

TEST(FileSystemTest, PutsAFileInPlaceOnce) {
  const test_support::TemporaryFolder folder;
  const auto place = folder.path() / "place";
  std::ofstream{folder.path() / "a"} << "a";
  std::ofstream{folder.path() / "b"} << "b";
  EXPECT_TRUE(put_in_place(folder.path() / "a", place));
  EXPECT_FALSE(put_in_place(folder.path() / "b", place));
  EXPECT_EQ(errno, EEXIST);
  std::string text;
  std::ifstream{place} >> text;
  EXPECT_EQ(text, "a");
  EXPECT_FALSE(std::filesystem::exists(folder.path() / "b"));
}

TEST(PercentTest, ReadsBytesAndRefusesOthers) {
  EXPECT_EQ(percent_decoded("a%20b%C3%A4").value(), "a b\xC3\xA4");
  for (const char* text : {"%", "%2", "%zz", "%00"}) EXPECT_FALSE(percent_decoded(text)) << text;
}

}  // namespace
}  // namespace hippocrypt
