// The features of a head: their values, their file, and what a blind server sees of them.

#include "federation/client/features/feature_store.hpp"

#include <gtest/gtest.h>

#include <cmath>
#include <mutex>
#include <set>

#include "base/gemm/gemm.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/common/needed_for_run.hpp"
#include "federation/plan/server_traffic.hpp"
#include "federation/server/product_server.hpp"
#include "model/linear/model_packer.hpp"
#include "model/transformer/transformer.hpp"
#include "task/names/name_matches.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/testing_program/step_prf.hpp"

namespace hippocrypt::federation {
namespace {

/// Records the lengths of all requests and responses of a blind server.
class LengthRecorder final : public protocol::ProductTransport {
 public:
  Result<SharedBytes> exchange(SharedBytes request) override {
    SharedBytes reply = service->answer(*request);
    const std::lock_guard lock{mutex_};
    lengths.emplace(request->size(), reply->size());
    return reply;
  }
  std::shared_ptr<const protocol::FrameService> service;
  std::multiset<std::pair<std::size_t, std::size_t>> lengths;

 private:
  std::mutex mutex_;
};

class FeatureStoreTest : public testing::Test {
 protected:
  FeatureStoreTest() {
    config_.task = {.type = "extraction"};
    config_.task.kinds = {"drug"};
    config_.head = {.layer = 1, .rounds = 1, .tokens = 1000};
    config_.privacy.sampling_rate = 1;
    config_.training.max_note_tokens = 32;
    config_.encryption = {.oracle = OracleKind::plain_int8, .eval_tiles = 1, .tile_tokens = 256};
    config_.hospitals.resize(1);
    adapter_ = make_initial_adapter(config_, shape()).value();
    config_.run.rounds = 1;
    set_units(20, 30);
    heldout_ = {window(12)};
    make_parts();
  }

  const model::ModelConfig& shape() const { return bundle_.model.config; }
  std::filesystem::path file() const { return folder_.path() / "features.sealed"; }

  TokenSequence window(std::uint32_t length) {
    TokenSequence made;
    while (made.size() < length)
      made.tokens.push_back(static_cast<std::uint32_t>(random_.below(shape()->vocab)));
    const std::uint32_t width = task::head_layout(config_.task).has_tags() ? 2 : length;
    for (std::uint32_t t = 0; t + width <= length; t += width) {
      made.rows.push_back({t, width});
      made.row_targets.push_back(static_cast<std::uint8_t>(random_.below(2)));
    }
    return made;
  }
  void set_units(std::size_t count, std::uint32_t length) {
    units_.clear();
    while (units_.size() < count) units_.push_back({{window(length)}});
  }
  void make_parts() {
    parts_ =
        OracleParts::create(config_.encryption, shape(), bundle_.model.base, &server_, {}).value();
  }
  void use_server() {
    config_.encryption.oracle = OracleKind::encrypted;
    const auto weights = model::FrozenWeights::of(shape(), bundle_.model.base);
    server_.service =
        start_product_server(config_.encryption, {}, shape(), weights).value().service;
    make_parts();
    ASSERT_TRUE(parts_.check_with(draw_check_key(shape(), weights).value(), &server_));
  }

  /// Opens the store as a new process would. `passes_` counts the micro-batches that it computes.
  Result<std::unique_ptr<FeatureStore>> open(std::size_t most_passes = SIZE_MAX) {
    oracle_ = HospitalOracle::create(config_.encryption, parts_, &server_, threads_,
                                     std::make_shared<testing_program::StepPrf>(1, "test"));
    text_ = whitening_text(config_, text_codec(bundle_), shape()).value();
    server_.lengths.clear();
    passes_ = 0;
    return FeatureStore::open({config_, shape(), bundle_.model.client, *oracle_, *adapter_, units_,
                               heldout_, text_, folder_.path(), threads_},
                              {.is_stopped = [&] { return ++passes_ > most_passes; }});
  }
  static std::vector<float> values(const FeatureStore& store, std::size_t unit) {
    const Matrix rows = store.rows_of(unit).value().features;
    return {rows.values().begin(), rows.values().end()};
  }
  std::vector<float> values(std::size_t unit) { return values(*open().value(), unit); }

  void expect_encoder_rows(const FeatureStore& store, const task::HeadRows& stored,
                           const std::vector<TokenSequence>& windows) {
    model::Batch batch;
    for (const TokenSequence& each : windows) model::append_sequence(batch, each.tokens, 0);
    model::PlainFp32Oracle exact{bundle_.model.base, 1};
    const Matrix states =
        model::Transformer{shape(), bundle_.model.client, exact}.hidden(batch, nullptr, 1).value();
    const task::HeadRows raw = task::make_head(config_.task)->rows_of_states(windows, states);
    const Matrix expected = store.whitening().apply(raw.features);
    EXPECT_EQ(stored.targets, raw.targets);
    ASSERT_EQ(stored.features.size(), expected.size());
    for (std::size_t i = 0; i < expected.size(); ++i)
      ASSERT_NEAR(stored.features.data()[i], expected.data()[i], 0.02);
  }

  test_support::TemporaryFolder folder_;
  model::ModelBundle bundle_ = model::open_model(in_source("data/encoder"), 2).value();
  SeededSequence random_{1, "windows"};
  FederationConfig config_;
  std::optional<model::LoraAdapter> adapter_;
  std::vector<DataUnit> units_;
  std::vector<TokenSequence> heldout_, text_;
  LengthRecorder server_;
  OracleParts parts_;
  std::unique_ptr<HospitalOracle> oracle_;
  std::size_t threads_ = 1, passes_ = 0;
};

TEST(WhiteningTest, CentresDecorrelatesAndCanBeUndone) {
  SeededSequence random{1, "rows"};
  Matrix rows{500, 2};
  for (std::size_t r = 0; r < rows.rows(); ++r) {
    rows(r, 0) = static_cast<float>(10 + random.uniform());
    rows(r, 1) = rows(r, 0) + static_cast<float>(random.uniform());
  }
  const Whitening whitening = Whitening::fit(rows, 0.1).value();
  const Matrix z = whitening.apply(rows);
  Matrix moments{3, 3}, back{500, 3};
  gemm<float>(Transpose::yes, z, Transpose::no, z, moments.view());
  EXPECT_NEAR(moments(0, 0) + moments(1, 1), 500, 0.5);
  EXPECT_NEAR(moments(0, 1), 0, 50);
  EXPECT_NEAR(moments(1, 2), 0, 0.01);
  gemm<float>(Transpose::no, z, Transpose::yes, whitening.inverse, back.view());
  EXPECT_NEAR(back(7, 1), rows(7, 1), 1e-4);
  EXPECT_NEAR(back(7, 2), 1, 1e-6);
  rows(0, 0) = NAN;
  EXPECT_FALSE(Whitening::fit(rows, 0.1));
  EXPECT_FALSE(Whitening::fit(Matrix{4, 2}, 0.1));
}

TEST_F(FeatureStoreTest, ADocumentMaySpanMicroBatches) {
  config_.task = {.type = "classification"};
  config_.task.labels = {"yes", "no"};
  heldout_ = {window(12)};
  set_units(1, 5);
  for (std::uint32_t w = 0; w < 150; ++w)
    units_[0].sequences.emplace_back(window(3 + w % 29)).document = (w + 2) / 3;
  const auto store = open().value();
  EXPECT_EQ(passes_, 2U);
  expect_encoder_rows(*store, store->rows_of(0).value(), units_[0].sequences);
}

TEST_F(FeatureStoreTest, APatientsBitsDependOnNoOtherPatient) {
  const auto packed =
      std::make_shared<model::PackedWeights>(model::pack_model(bundle_.model, 1).value().weights);
  for (const OracleParts& parts : {parts_, OracleParts{.packed = packed}}) {
    parts_ = parts;
    threads_ = 1;
    set_units(20, 30);
    const DataUnit own = units_[3];
    const auto before = values(3);
    threads_ = 2;
    set_units(90, 17);
    units_[71] = own;
    EXPECT_EQ(values(71), before);
  }
}

TEST_F(FeatureStoreTest, WithTheSameEncryptionNoiseTheyDependOnNoOtherPatientEither) {
  config_.head.tokens = 200;
  use_server();
  set_units(6, 30);
  const DataUnit own = units_[1];
  const auto before = values(1);
  set_units(3, 15);
  units_[2] = own;  // It lies in the same columns, and so gets the same noise.
  EXPECT_EQ(values(2), before);
}

TEST_F(FeatureStoreTest, TheFileIsPrivateAndNeverStale) {
  const auto first = values(0);
  EXPECT_EQ(std::filesystem::status(file()).permissions(), std::filesystem::perms{0600});
  EXPECT_EQ(values(0), first);
  const std::vector<std::function<void()>> changes{
      [&] { units_[0].sequences[0].tokens[1] ^= 1; },
      [&] { units_[0].sequences[0].rows[0].count = 1; },
      [&] { bundle_.model.client.positions[0] += 1; },
      [&] { bundle_.model.base.blocks[0][3](0, 0) += 9; }, [&] { adapter_->at(0, 3).b(0, 0) = 1; }};
  for (const auto& change : changes) {
    const auto before = values(0);
    EXPECT_EQ(passes_, 0U);
    change();
    make_parts();
    EXPECT_NE(values(0), before);
  }
  const auto whole = values(19);
  std::filesystem::resize_file(file(), std::filesystem::file_size(file()) - 2000);
  EXPECT_EQ(values(19), whole);
  EXPECT_EQ(passes_, 1U);
  remove_features(folder_.path());
  EXPECT_TRUE(std::filesystem::is_empty(folder_.path()));
}

TEST_F(FeatureStoreTest, AboveTheMemoryLimitTheyComeFromDisk) {
  const auto in_memory = open().value();
  config_.training.activation_mib = 0;
  const auto on_disk = open().value();
  EXPECT_EQ(values(*on_disk, 7), values(*in_memory, 7));
  std::filesystem::resize_file(file(), 0);
  EXPECT_TRUE(in_memory->rows_of(7));
  EXPECT_FALSE(on_disk->rows_of(7));
}

TEST_F(FeatureStoreTest, RarelySampledPatientsWaitUnlessARoundCouldBeLate) {
  const auto eager = values(7);
  remove_features(folder_.path());
  config_.privacy.sampling_rate = 0.01;
  config_.hospitals.resize(3);
  const auto store = open().value();
  EXPECT_FALSE(std::filesystem::exists(file())) << "only a store of all patients is kept";
  EXPECT_TRUE(store->fetch(std::vector<std::size_t>{2, 7}));
  EXPECT_EQ(values(*store, 7), eager);
  config_.rounds.deadline_s = 1e-12;
  EXPECT_EQ(values(7), eager) << "nothing is left to fetch";
  EXPECT_TRUE(std::filesystem::exists(file()));
}

TEST_F(FeatureStoreTest, PatientsMayWaitInARunWithoutHeldOutNotes) {
  heldout_.clear();
  const auto eager = values(7);
  config_.privacy.sampling_rate = 0.01;
  config_.hospitals.resize(3);
  const auto store = open().value();
  ASSERT_TRUE(store->fetch(std::vector<std::size_t>{2, 7}));
  EXPECT_EQ(values(*store, 7), eager);
}

TEST_F(FeatureStoreTest, TheServerSeesPublicBoundsOnlyAndEachMicroBatchOnce) {
  use_server();
  set_units(32, 31);
  const auto store = open().value();
  expect_encoder_rows(*store, store->rows_of(31).value(), units_[31].sequences);
  expect_encoder_rows(*store, store->heldout_rows().value(), heldout_);
  const Traffic sent{oracle_->bytes_up(), oracle_->bytes_down()};
  EXPECT_EQ(server_traffic(config_, shape()).value().products(config_.head_steps()), sent);
  const auto of_many = server_.lengths;

  set_units(1, 4);
  EXPECT_EQ(open(2).error().code, Errc::cancelled);
  auto of_one = server_.lengths;
  EXPECT_TRUE(open());
  of_one.merge(server_.lengths);
  EXPECT_EQ(of_one, of_many);
  EXPECT_TRUE(open());
  EXPECT_TRUE(server_.lengths.empty());
}

TEST_F(FeatureStoreTest, AHeadAloneNeedsOnlyTheForwardHintsBelowIt) {
  using enum protocol::Direction;
  config_.encryption.oracle = OracleKind::encrypted;
  const auto needs = [&](std::uint32_t layer, protocol::Direction direction) {
    return needed_for_training(config_, shape()->blocks)
        .has(layer, static_cast<std::uint8_t>(model::LinearGroup::down), direction);
  };
  EXPECT_TRUE(needs(0, forward));
  EXPECT_FALSE(needs(1, forward));
  EXPECT_FALSE(needs(0, backward));
  config_.run.rounds = 2;
  EXPECT_TRUE(needs(0, backward));
}

TEST_F(FeatureStoreTest, ConstantTimeLeavesAUnitTheCasesThatAStepAllowsFor) {
  units_[0].sequences.assign(20, window(3));
  for (std::uint64_t i = 0; TokenSequence & one : units_[0].sequences) {
    one.document = i++ / 2;
    one.matches = std::make_shared<const task::NameMatches>();
  }
  ASSERT_TRUE(bound_feature_units(config_, units_));
  EXPECT_EQ(units_[0].sequences.size(), 20U);
  config_.privacy.constant_time = true;
  ASSERT_TRUE(bound_feature_units(config_, units_));
  EXPECT_EQ(units_[0].sequences.size(), 2 * most_timed_cases);
}

TEST_F(FeatureStoreTest, NotesMustFitThePublicBounds) {
  config_.encryption.oracle = OracleKind::encrypted;
  units_[0].sequences.resize(15, window(30));
  EXPECT_TRUE(bound_feature_units(config_, units_).error().detail.ends_with("such as 2000"));
  config_.head.tokens = 0;
  config_.privacy.patients = 20;
  EXPECT_TRUE(bound_feature_units(config_, units_));
  EXPECT_EQ(units_[0].token_count(), 240U);
  EXPECT_TRUE(padding_warning(config_, units_));
  config_.head.tokens = 1'000'000'000'000;
  EXPECT_FALSE(bound_feature_units(config_, units_));
}

}  // namespace
}  // namespace hippocrypt::federation
