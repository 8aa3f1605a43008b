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

}  // namespace
}  // namespace hippocrypt
