#include "base/long_work.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/file.hpp"
#include "base/shared_bytes.hpp"
#include "tests/support/errors.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt {
namespace {

TEST(LongWorkTest, AMeterIsSilentAtFirstAndThenGivesTheTimeLeft) {
  double now = 0;
  bool stops = false;
  std::vector<std::string> said;
  WorkMeter meter{
      {[&](const Notice& notice) { said.push_back(notice.text); }, [&] { return stops; }},
      "computing",
      100,
      [&now] { return now; }};
  for (const double time : {1.0, 40.0, 41.0, 60.0}) {
    now = time;
    EXPECT_TRUE(meter.advance(time < 50 ? 10 : 30));
  }
  EXPECT_THAT(said, testing::ElementsAre("computing: 20 %, about 3 min left",
                                         "computing: 60 %, about 40 s left"));
  stops = true;
  EXPECT_TRUE(fails_with(meter.advance(1), Errc::cancelled));
}

TEST(LongWorkTest, WaitingForALockCanBeStopped) {
  const test_support::TemporaryFolder folder;
  const auto held = wait_for_lock(folder.path() / "lock", {});
  ASSERT_TRUE(held);
  EXPECT_TRUE(fails_with(wait_for_lock(folder.path() / "lock", {{}, [] { return true; }}),
                         Errc::cancelled));
}

TEST(LongWorkTest, TooLittleDiskIsRefusedAlsoForAFolderThatIsNotThereYet) {
  const test_support::TemporaryFolder folder;
  const auto below = folder.path() / "a" / "b";
  EXPECT_TRUE(check_disk_for("the hints", 1, below, "move them"));
  EXPECT_TRUE(fails_with(check_disk_for("the hints", UINT64_MAX, below, "move them"),
                         Errc::limit_exceeded, "are free; free some space, or move them"));
}

TEST(LongWorkTest, ReleasingPagesLosesNeitherMappedNorAllocatedBytes) {
  const test_support::TemporaryFolder folder;
  const Bytes allocated(std::size_t{1} << 20, 7);
  ASSERT_TRUE(write_file_atomically(folder.path() / "file", allocated));
  const SharedBytes mapped = map_file(folder.path() / "file", SIZE_MAX).value();
  release_mapped_pages(allocated);
  release_mapped_pages(mapped->subspan(5));
  EXPECT_EQ(allocated.back(), 7);
  EXPECT_TRUE(same_bytes(*mapped, allocated));
}

}  // namespace
}  // namespace hippocrypt
