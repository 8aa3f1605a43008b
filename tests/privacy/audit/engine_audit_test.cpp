// The real PrivacyEngine passes the checks that the sabotaged mechanisms fail. Its randomness is
// the operating system's, so a check may fail by chance: with probability below 1e-6 for each test.

#include <gtest/gtest.h>

#include "privacy/audit/canaries.hpp"
#include "privacy/audit/engine/engine_subject.hpp"
#include "privacy/audit/noise_checks.hpp"
#include "privacy/audit/sampler_checks.hpp"
#include "privacy/audit/sensitivity_check.hpp"
#include "tests/privacy/audit/checks.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::privacy::audit {
namespace engine_audit_test {

constexpr double significance = 1e-6;

EngineSubject subject(double q, double sigma, double clip) {
  return EngineSubject{{.sampling_rate = q,
                        .noise_multiplier = sigma,
                        .clip = clip,
                        .expected_lot = 12,
                        .delta = 1e-5,
                        .budget = 1}};
}

TEST(EngineAuditTest, AddsTheNoiseThatItCharges) {
  for (const auto& [sigma, clip] : {std::pair{0.7, 1.0}, {3.0, 0.01}}) {
    const EngineSubject engine = subject(0.02, sigma, clip);
    expect_pass(
        check_noise(noise_of(engine.mechanism(), engine.claim(), 2000, 50).value(), sigma * clip),
        significance);
  }
}

TEST(EngineAuditTest, DrawsPoissonLots) {
  const EngineSubject engine = subject(0.02, 0.7, 1);
  expect_pass(check_sampler(engine.lots()(400, 1500).value(), 400, 0.02), significance);
}

TEST(EngineAuditTest, KeepsTheSensitivity) {
  for (const double clip : {1.0, 0.01, 1e4}) {
    const EngineSubject engine = subject(0.02, 0.7, clip);
    SeededSequence sequence{1, "sensitivity"};
    const auto step = engine.noiseless().value();
    expect_pass({check_sensitivity(step, engine.claim(), sequence).value()}, significance);
  }
}

TEST(EngineAuditTest, CanariesDoNotRefuteTheClaim) {
  const EngineSubject engine = subject(0.016, 1, 0.5);
  SystemRandom random;
  for (const double norm : {1.0, 100.0}) {
    const auto scores =
        score_canaries(engine.mechanism(), {engine.claim(), 100}, 500, norm, random);
    // PLD says 1.16 for these 100 steps.
    EXPECT_TRUE(audit_epsilon(scores, 1.16, 1e-5, 0.05).result.passes(significance));
    const CheckResult weight =
        check_canary_weight(scores, std::vector<ClaimedSteps>{{engine.claim(), 100}});
    EXPECT_TRUE(weight.passes(significance)) << weight.finding;
  }
}

TEST(EngineAuditTest, LeavesNoLedgerBehind) {
  const test_support::TemporaryFolder folder;
  const auto before = std::filesystem::current_path();
  std::filesystem::current_path(folder.path());
  EXPECT_TRUE(subject(0.5, 1, 1).lots()(3, 4).has_value());
  std::filesystem::current_path(before);
  EXPECT_TRUE(std::filesystem::is_empty(folder.path()));
}

}  // namespace engine_audit_test
}  // namespace hippocrypt::privacy::audit
