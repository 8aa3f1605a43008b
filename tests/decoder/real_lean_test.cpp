// What the checked scale and two trips a block cost the real model in accuracy.

#include <cstdio>

#include "federation/client/backend/scale_calibration.hpp"
#include "federation/protocol/in_process_transport.hpp"
#include "model/inference/perplexity.hpp"
#include "model/linear/composed_weights.hpp"
#include "model/source/open_model.hpp"
#include "model/transformer/decoder.hpp"
#include "tests/decoder/real_training.hpp"

namespace hippocrypt {
namespace {

/// Returns the perplexity of the reference's text over PyTorch's. It takes two windows of 512
/// tokens, or as many as HIPPOCRYPT_WINDOWS says; the whole text has five.
double relative_perplexity(const model::Decoder& decoder, const model::ModelConfig& config) {
  const std::vector<model::Tokens> documents{
      model::open_model_text(test_support::real_model_path.string())
          ->tokenizer.encode(test_support::reference_text())
          .value()};
  auto windows = model::windows_of(documents, 512, {});
  const char* const asked = std::getenv("HIPPOCRYPT_WINDOWS");
  windows.resize(std::min<std::size_t>(windows.size(), asked == nullptr ? 2 : std::stoul(asked)));
  const auto wanted = test_support::reference_json("perplexity.json")
                          .at("window_mean_nll")
                          .get<std::vector<double>>();
  double sum = 0, count = 0;
  for (std::size_t i = 0; i < windows.size(); ++i) {
    auto cache = model::KvCache::create(config, 512, SIZE_MAX).value();
    const model::Continuation next{&cache, windows[i]};
    const auto losses = decoder.score({&next, 1}).value();
    for (const float loss : losses.front()) sum += static_cast<double>(loss) - wanted.at(i);
    count += static_cast<double>(losses.front().size());
  }
  const double ratio = std::exp(sum / count);
  std::printf("perplexity %+.2f %%\n", 100 * (ratio - 1));
  return ratio;
}

TEST(RealLeanTest, TheCheckedScaleKeepsGradientsAndPerplexity) {
  HIPPOCRYPT_NEED_REAL_MODEL();
  const federation::EncryptionConfig lean{.upload_bits = 22,
                                          .download_bits = 14,
                                          .backward_upload_bits = 20,
                                          .backward_download_bits = 11};
  test_support::RealTraining training{federation::OracleKind::encrypted, lean};
  const model::Model& model = training.model;
  model::LinearOracle& oracle = training.session->oracle();
  const model::TransformerOptions options{test_support::test_threads()};
  ASSERT_TRUE(federation::calibrate_scale(oracle, {model.config, model.client, oracle, options},
                                          model.config, training.adapter));
  training.units.assign(5, federation::DataUnit{training.units.front()});  // each has its own noise
  std::vector<double> cosines;
  for (const auto& values : training.first_step().gradients) {
    auto gradient = training.adapter;
    model::scatter<float>(values, model::Trainable::both, gradient);
    cosines.push_back(
        test_support::AdapterAgreement{gradient, "gradients.safetensors"}.whole.cosine());
  }
  std::sort(cosines.begin(), cosines.end());
  std::printf("gradient cosine %.5f (%.5f to %.5f)\n", cosines[2], cosines[0], cosines[4]);
  EXPECT_GE(cosines[2], 0.994);
  EXPECT_NEAR(relative_perplexity({model.config, model.client, oracle, nullptr, 512, options},
                                  model.config),
              1, 0.01);
  const protocol::WrapCounts counts = training.session->hospital_oracle().wraps();
  std::cout << counts.wrapped << " of " << counts.tokens << " wrapped, " << counts.dropped
            << " dropped\n";
  EXPECT_LT(counts.wrapped * 1000, counts.tokens);
}

TEST(RealLeanTest, TwoTripsKeepThePerplexity) {
  HIPPOCRYPT_NEED_REAL_MODEL();
  const std::size_t threads = test_support::test_threads();
  const federation::EncryptionConfig encryption{.two_trips = true};
  auto model = model::open_weights(test_support::real_model_path.string()).value();
  ASSERT_TRUE(model::offer_composed(model, threads));
  auto residuals = federation::residuals_for(encryption, model, threads).value();
  const auto needed = protocol::NeededProducts::forward_only(true);
  const auto server = federation::start_product_server(
                          encryption, {}, model.config,
                          model::FrozenWeights::of(model.config, std::move(model.base)),
                          {.needed = needed, .may_cache = false})
                          .value();
  auto line = std::make_unique<protocol::InProcessTransport>(server.service);
  const auto parts = federation::OracleParts::create(
                         encryption, model.config, {}, line.get(), std::move(residuals),
                         std::make_shared<protocol::SharedHints>(server.hints, needed))
                         .value();
  const auto session = app::OracleSession::over(std::move(line), encryption, parts, threads);
  session->set_capacity(0);
  model::Decoder decoder{model.config, model.client, session->oracle(), nullptr, 512, {threads}};
  const auto oracles = session->trip_oracles();
  if (!oracles) FAIL() << "the server does not offer the composed matrices";
  decoder.use_two_trips(*oracles, 512);
  EXPECT_NEAR(relative_perplexity(decoder, model.config), 1, 0.01);
}

}  // namespace

}  // namespace hippocrypt
