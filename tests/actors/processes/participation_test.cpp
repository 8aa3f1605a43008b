#include "actors/processes/participation.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "federation/adapter/adapter_statement.hpp"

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

}  // namespace
}  // namespace hippocrypt::actors
