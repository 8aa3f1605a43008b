// An error keeps its reason when it is reworded or sent to a parent process.

#include <gtest/gtest.h>

#include "base/guarded_call.hpp"
#include "base/notice_stream.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {
namespace {

TEST(ErrorReasonTest, SurvivesAnotherSentence) {
  const Error error{Errc::stale, "revoked", ErrorReason::revoked_certificate};
  const Status wrapped = guarded_call("the peer", [&]() -> Status { return error; });
  EXPECT_EQ(wrapped.error().code, Errc::stale);
  EXPECT_EQ(wrapped.error().detail, "the peer failed: revoked");
  EXPECT_EQ(wrapped.error().reason, ErrorReason::revoked_certificate);
}

TEST(ErrorReasonTest, IsFoundByItsName) {
  for (const auto reason : {ErrorReason::changed_setting, ErrorReason::unclosed_quote})
    EXPECT_EQ(error_reason_named(to_string(reason)), reason);
  EXPECT_EQ(error_reason_named(""), ErrorReason::none);
  EXPECT_EQ(error_reason_named("of_a_later_release"), ErrorReason::none);
}

TEST(ErrorReasonTest, ProgramsThatKnowOnlyCodeAndDetailStillCompile) {
  Error error{.code = Errc::io, .detail = "a"};
  EXPECT_EQ(error.reason, ErrorReason::none);
  auto& [code, detail] = error;
  code = Errc::deadline;
  detail += "b";
  const auto& [seen_code, seen_detail] = error;
  EXPECT_EQ(seen_code, Errc::deadline);
  EXPECT_EQ(seen_detail, "ab");
  const auto [copied_code, copied_detail] = error;
  EXPECT_EQ(copied_code, Errc::deadline);
  EXPECT_EQ(copied_detail, "ab");
  auto [moved_code, moved_detail] = Error{Errc::io, "c"};
  EXPECT_EQ(moved_code, Errc::io);
  EXPECT_EQ(moved_detail, "c");
}

}  // namespace
}  // namespace hippocrypt
