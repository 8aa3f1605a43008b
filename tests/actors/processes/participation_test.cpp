#include "actors/processes/participation.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "federation/adapter/adapter_statement.hpp"
#include "federation/adapter/cap_rule.hpp"

namespace hippocrypt::actors {
namespace {

TEST(AnswerOrigin, RefusesAnAggregatorThatCannotRecordTheHospitalsModels) {
  const std::string without_reports = federation::history_text({});
  HospitalProcessOptions options;
  options.inherited.unknown_models = {"masker"};
  const auto refused = answer_origin(options, as_bytes(without_reports));
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().detail, testing::HasSubstr("ask the coordinator to update"));
}

TEST(CapRule, IsReadFromAnOriginOfTheNewestVersion) {
  federation::FederationConfig config;
  const Bytes without_cap = with_cap_rule(as_bytes(federation::history_text({})), config);
  config.privacy.patients = 100;
  const Bytes with_cap = with_cap_rule(as_bytes(federation::history_text({})), config);
  EXPECT_TRUE(check_cap_rule(with_cap, config));
  const Status refused = check_cap_rule(without_cap, config);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::mismatch);
}

}  // namespace
}  // namespace hippocrypt::actors
