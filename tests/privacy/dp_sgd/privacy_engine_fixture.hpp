#pragma once
// An engine over a ledger in a temporary folder.

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "privacy/dp_sgd/privacy_engine.hpp"
#include "tests/privacy/ledger/ledger_fixture.hpp"
#include "tests/support/seeded_random.hpp"

namespace hippocrypt::privacy {

inline DpSgdParams usual_params() {
  return {.sampling_rate = 0.02,
          .noise_multiplier = 1.0,
          .clip = 0.5,
          .expected_lot = 10.0,
          .delta = 1e-5,
          .budget = 2.0,
          .overflow_probability = 0.0};
}

/// One step that adds no gradient: the noise that it releases. Errors: those of next_lot.
inline Result<std::vector<float>> idle_step(PrivateRound& round, std::size_t size = 1) {
  HIPPOCRYPT_TRY_VOID(round.next_lot());
  std::vector<float> out(size);
  round.privatize(round.accumulator(size), out);
  return out;
}

/// A whole round of `steps` steps. Errors: those of begin_round and next_lot.
inline Status spend_round(PrivacyEngine& engine, std::uint64_t number, std::uint64_t steps) {
  HIPPOCRYPT_TRY(auto round, engine.begin_round(number, steps));
  while (round.steps_left() > 0) HIPPOCRYPT_TRY_VOID(idle_step(round));
  return {};
}

class PrivacyEngineTest : public LedgerTest {
 protected:
  PrivacyEngineTest() {
    dataset_.fingerprint.fill(3);
    dataset_.units = 500;
  }

  Result<PrivacyEngine> make_on(Ledger& ledger, const std::string& run) {
    return PrivacyEngine::create(params_, ledger, dataset_, {run, "st-elsewhere", "0.1.0"},
                                 sampler_, noise_, [] { return std::int64_t{1'700'000'000}; });
  }
  Result<PrivacyEngine> make(const std::string& run = "run-a") { return make_on(ledger_, run); }
  PrivacyEngine make_or_die(const std::string& run = "run-a") { return make(run).value(); }
  /// The first round of a new engine, which it outlives.
  PrivateRound round_of(std::uint64_t steps, std::uint64_t first_step = 0) {
    return make_or_die().begin_round(1, steps, first_step).value();
  }

  DpSgdParams params_ = usual_params();
  DatasetId dataset_;
  SeededUniformSource sampler_{SeededSequence{1, "sampler"}};
  test_support::SeededRandom noise_{2};
  Ledger ledger_ = open_or_die();
};

}  // namespace hippocrypt::privacy
