#include "app/compare/alone_comparison.hpp"

#include "app/api/resolve_config.hpp"
#include "tests/app/study_fixture.hpp"
#include "tests/support/errors.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::app {
namespace {

class AloneTraining : public StudyTest {
 protected:
  /// The adapter that the first hospital trains by itself stands for the federation's.
  AloneTraining() {
    const Words comparable{"privacy.noise_multiplier=0", "training.optimizer=sgd",
                           "training.learning_rate=0.5"};
    run_ = succeeded(hippocrypt::simulate(study(1, comparable), options_)).folder();
    config_ = succeeded(resolve_config(study(3, comparable))).config;
  }
  Result<compare::AloneComparison> compared() const {
    ProgressListener quiet;
    return compare::compare_with_alone(config_, run_, options_, quiet);
  }

  std::filesystem::path run_;
  federation::FederationConfig config_;
};

TEST_F(AloneTraining, TrainsAsAHospitalOfTheFederationWould) {
  const auto comparison = succeeded(compared());
  ASSERT_EQ(comparison.alone.size(), 3U);
  EXPECT_EQ(comparison.alone[0].first, "cardiology");
  EXPECT_NEAR(comparison.alone[0].second, comparison.federated, 1e-6);
  EXPECT_NE(comparison.alone[1].second, comparison.federated);
  EXPECT_NE(comparison.start, comparison.federated);
  EXPECT_GT(comparison.pooled_tokens, 100U);
  EXPECT_TRUE(std::filesystem::exists(run_ / "alone/oncology/hospitals/oncology/ledger.sqlite"));
}

TEST_F(AloneTraining, DoesNotSpendThePatientsBudgetTwice) {
  config_.privacy.ledger = federation::LedgerPlace::dataset;
  EXPECT_TRUE(fails_with(compared(), Errc::invalid_config));
  EXPECT_FALSE(std::filesystem::exists(run_ / "alone"));
}

TEST_F(AloneTraining, RefusesAnAdapterOfAnotherModel) {
  config_.model.path = in_source("data/model");
  config_.hospitals.resize(1);
  EXPECT_TRUE(fails_with(compared(), Errc::mismatch));
}

TEST_F(AloneTraining, StopsWhenItIsTold) {
  std::stop_source stopped;
  stopped.request_stop();
  options_.stop = stopped.get_token();
  EXPECT_TRUE(fails_with(compared(), Errc::cancelled));
}

TEST_F(AloneTraining, SkipsTheRoundsThatItsBudgetDoesNotAllow) {
  config_.privacy.noise_multiplier = 1;
  config_.privacy.budget = 1e-3;
  config_.hospitals[0].budget = 4.2;  // one round of the two
  const auto comparison = succeeded(compared());
  const auto first = succeeded(hippocrypt::Run::open(run_ / "alone/cardiology"));
  EXPECT_EQ(succeeded(first.hospitals()).at(0).steps, 1U);
  EXPECT_NE(comparison.alone[0].second, comparison.start);
  EXPECT_EQ(comparison.alone[1].second, comparison.start);
  EXPECT_EQ(comparison.alone[2].second, comparison.start);
}

}  // namespace
}  // namespace hippocrypt::app
