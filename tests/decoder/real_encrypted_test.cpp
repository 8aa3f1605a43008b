// The real model through the encrypted oracle: how far its outputs are from fp32.

#include <algorithm>
#include <array>
#include <cmath>

#include "app/inference/session/oracle_session.hpp"
#include "model/inference/perplexity.hpp"
#include "model/source/open_model.hpp"
#include "tests/integration/real_model.hpp"
#include "tests/support/oracle_session.hpp"

namespace hippocrypt {
namespace real_encrypted_test {

using test_support::column;
using test_support::largest;

// What llama.cpp's int8 path reaches on a prompt of 50 tokens. On these three prompts it
// reaches 1.36 and 79 of 81.
constexpr float largest_difference = 1.8F;
constexpr double least_agreement = 0.96;
// Every token gets new noise, so each prompt has so many copies. The agreement is taken over all of
// them. The difference is bounded for their median, and by twice as much for each.
constexpr std::size_t copies = 8;

constexpr std::size_t window = 512;

struct Agreement {
  float worst = 0.0F;
  std::size_t same = 0, positions = 0;
};

class RealEncrypted : public testing::Test {
 protected:
  static std::unique_ptr<app::OracleSession> session(const model::Model& model) {
    app::OracleSession::Options options;
    options.encryption.oracle = federation::OracleKind::encrypted;
    options.client_threads = test_support::test_threads();
    options.needed = protocol::NeededProducts::forward_only(false);
    options.server.hint_cache = test_support::shared_fixture_path("real_hints");
    auto made = test_support::session_over(options, model).value();
    made->set_capacity(0);
    return made;
  }

  static Matrix logits(const model::Model& model, model::LinearOracle& oracle,
                       const model::Batch& batch) {
    const model::Transformer transformer{
        model.config, model.client, oracle, {.threads = test_support::test_threads()}};
    return transformer.logits(batch, nullptr, model::LogitPositions::all).value();
  }

  static Agreement compare(const Matrix& exact, const Matrix& encrypted,
                           const model::SequenceSpan& span) {
    Agreement agreement{.positions = span.count};
    for (std::size_t t = span.begin; t < span.begin + span.count; ++t) {
      const auto a = column(exact, t);
      const auto b = column(encrypted, t);
      for (std::size_t v = 0; v < a.size(); ++v) {
        agreement.worst = std::max(agreement.worst, std::abs(a[v] - b[v]));
      }
      agreement.same += largest(a) == largest(b) ? 1U : 0U;
    }
    return agreement;
  }

  static double perplexity(const model::Model& model, model::LinearOracle& oracle,
                           std::span<const model::Tokens> windows) {
    const model::Transformer transformer{
        model.config, model.client, oracle, {.threads = test_support::test_threads()}};
    return model::perplexity(transformer, nullptr, windows, 4 * window,
                             [](std::size_t) { return true; })
        ->perplexity();
  }
};

// One test, as the hints of a real model take long to make.
TEST_F(RealEncrypted, IsAsNearToFp32AsInt8WeightsAre) {
  HIPPOCRYPT_NEED_REAL_MODEL();
  const auto bundle = model::open_model(test_support::real_model_path.string()).value();
  model::PlainFp32Oracle plain{bundle.model.base, test_support::test_threads()};
  const auto encrypted = session(bundle.model);

  model::Batch batch;
  const model::Json prompts = test_support::reference_json("logits.json");
  for (std::size_t i = 0; i < 3 * copies; ++i) {
    append_sequence(batch, prompts[i % 3].at("ids").get<std::vector<std::uint32_t>>(), 1.0F);
  }
  const Matrix exact = logits(bundle.model, plain, batch);
  const Matrix blind = logits(bundle.model, encrypted->oracle(), batch);
  Agreement all;
  std::array<std::vector<float>, 3> differences;
  for (std::size_t i = 0; i < batch.sequences.size(); ++i) {
    const model::SequenceSpan& span = batch.sequences[i];
    const Agreement one = compare(exact, blind, span);
    std::cout << "prompt of " << span.count << " tokens: largest difference " << one.worst
              << ", argmax agrees at " << one.same << "\n";
    differences[i % 3].push_back(one.worst);
    all.same += one.same;
    all.positions += one.positions;
  }
  for (std::vector<float>& of_prompt : differences) {
    std::ranges::sort(of_prompt);
    EXPECT_LT(of_prompt[copies / 2], largest_difference);
    EXPECT_LT(of_prompt.back(), 2 * largest_difference);
  }
  EXPECT_GE(static_cast<double>(all.same), least_agreement * static_cast<double>(all.positions));

  const std::vector<model::Tokens> documents{
      bundle.tokenizer.encode(test_support::reference_text()).value()};
  const auto windows = model::windows_of(documents, window, {});
  const model::Json reference = test_support::reference_json("perplexity.json");
  ASSERT_EQ(documents[0].size(), reference.at("tokens").get<std::size_t>());
  const double wanted = reference.at("perplexity").get<double>();
  const double through_encryption = perplexity(bundle.model, encrypted->oracle(), windows);
  std::cout << "perplexity " << through_encryption << ", fp32 " << wanted << "\n";
  EXPECT_NEAR(through_encryption, wanted, 0.01 * wanted);
}

}  // namespace real_encrypted_test
}  // namespace hippocrypt
