#include "privacy/registry/note_tags.hpp"

#include <gtest/gtest.h>

#include "base/file.hpp"
#include "tests/privacy/registry/account_fixture.hpp"

namespace hippocrypt::privacy {
namespace {

TEST_F(AccountTest, ANewAccountOnKnownNotesIsRefusedAndLeavesNothing) {
  auto first = notes_in("january");
  first.identity.tags.certain = {1, 2, 3};
  spend(first, "first");
  auto second = notes_in("february");
  second.hospital = "other";
  second.identity.tags.certain = {3, 4};
  const auto refused = HospitalAccount::open(second);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::mismatch);
  EXPECT_FALSE(HospitalAccount::is_known(second));
  EXPECT_TRUE(HospitalAccount::standing(second)->is_new);
  second.allows_overlap = true;
  EXPECT_TRUE(HospitalAccount::open(second));
}

TEST_F(AccountTest, ReadsTagsOfVersion1AndRefusesWhatIsCutShort) {
  const Bytes sample = *from_hex(
      "4850435254414753"
      "0100000000000000"
      "0100000000000000"
      "0700000000000000"
      "0100000000000000"
      "0900000000000000");
  const auto path = tags_file(home_, "sample");
  ASSERT_TRUE(write_file_atomically(path, sample));
  EXPECT_EQ(read_tags(path).value(), (NoteTags{{7}, {9}}));
  for (std::size_t size = 0; size < sample.size(); size += 7) {
    ASSERT_TRUE(write_file_atomically(path, ByteView{sample}.first(size)));
    EXPECT_EQ(read_tags(path).error().code, Errc::malformed) << size;
  }
}

}  // namespace
}  // namespace hippocrypt::privacy
