#pragma once
// A tiny federation of the test's own, and short words for training its hospitals.

#include <gtest/gtest.h>

#include <atomic>
#include <string>
#include <vector>

#include "federation/client/hospital.hpp"
#include "tests/support/tiny_site.hpp"

namespace hippocrypt::federation {

using test_support::TinyFederation;
using test_support::TinySite;

inline const std::atomic<bool> never_stops{false};
inline void ignore_step(const StepReport& /*report*/) {}

inline Status take_steps(TinySite& tiny, const Stretch& stretch, std::vector<float>& values,
                         const StepCallback& on_step = ignore_step) {
  return tiny.site->trainer().take_steps(stretch, values, never_stops, on_step);
}

inline Result<std::vector<float>> train_round(TinySite& tiny, std::uint32_t round,
                                              std::uint32_t steps, const std::vector<float>& global,
                                              const StepCallback& on_step = ignore_step) {
  return tiny.site->trainer().train_round(round, steps, global, never_stops, on_step);
}

inline std::vector<float> plus_update(std::vector<float> global, const std::vector<float>& update) {
  for (std::size_t i = 0; i < global.size(); ++i) global[i] += update[i];
  return global;
}

/// Of the hospital `index`, with its ledger and rounds in a `folder` of the federation's.
inline HospitalOptions hospital_options(const TinyFederation& tiny, std::size_t index,
                                        const std::string& folder, const std::string& run) {
  HospitalOptions options;
  options.config = std::make_shared<const FederationConfig>(tiny.config);
  options.index = index;
  options.run = run;
  options.folder = tiny.folder() / folder;
  options.ledger = options.folder / "ledger.sqlite";
  std::filesystem::create_directories(options.folder);
  return options;
}

class TrainingTest : public testing::Test {
 protected:
  TinyFederation tiny_{testing::UnitTest::GetInstance()->current_test_info()->name()};
};

}  // namespace hippocrypt::federation
