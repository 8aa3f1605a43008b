// A program's own gradient engine, through the public API.

#include "hippocrypt/gradient_engine.hpp"
#include "hippocrypt/model.hpp"
#include "model/files/adapter_file.hpp"
#include "tests/app/api_fixture.hpp"

namespace hippocrypt::app {
namespace {

/// Lets the test decide what becomes of each gradient, except in the trial before the first charge.
class FaultyEngine : public GradientEngine {
 public:
  using Fault = std::function<void(const Sink&, std::span<const float>)>;
  FaultyEngine(std::shared_ptr<GradientEngine> inner, Fault fault)
      : inner_{std::move(inner)}, fault_{std::move(fault)} {}

  Status gradients(const LoraValues& adapter, std::span<const PatientTokens> patients,
                   const Sink& sink) override {
    if (batches_++ == 0) return inner_->gradients(adapter, patients, sink);
    return inner_->gradients(adapter, patients, [&](double, std::span<const float> gradient) {
      fault_(sink, gradient);
      return Status{};
    });
  }
  Result<std::vector<float>> losses(const LoraValues& adapter,
                                    const WeightedTokens& sequence) override {
    return inner_->losses(adapter, sequence);
  }
  int charged_batches() const { return batches_ - 1; }

 private:
  std::shared_ptr<GradientEngine> inner_;
  Fault fault_;
  int batches_ = 0;
};

class ApiEngineTest : public ApiRunTest {
 protected:
  std::shared_ptr<GradientEngine> own_transformer() const {
    return succeeded(
        GradientEngine::open({.model = tiny_.config.model.path, .backend = "plain-fp32"}));
  }
  std::vector<float> trained_values(const Config& config) {
    const auto run = succeeded(hippocrypt::train(config, options_));
    std::vector<float> values;
    for (const auto& tensor :
         succeeded(model::read_adapter_folder(run.folder() / "adapter")).tensors) {
      for (const Matrix* factor : {&tensor.a, &tensor.b})
        values.insert(values.end(), factor->values().begin(), factor->values().end());
    }
    return values;
  }
};

TEST_F(ApiEngineTest, OurTransformerAsAnEngineTrainsTheSameAdapterInEveryMode) {
  Config config = config_of({"a"}, "noise_multiplier = 0\nledger = 'run'\n");
  ASSERT_TRUE(config.set("training.optimizer", "sgd"));
  ASSERT_TRUE(config.set("training.learning_rate", 1.0));
  for (const char* mode : {"ffa", "lora", "fed-sb"}) {
    ASSERT_TRUE(config.set("adapter.mode", mode));
    options_.engine = nullptr;
    const auto usual = trained_values(config);
    options_.engine = own_transformer();
    EXPECT_THAT(trained_values(config), testing::Pointwise(testing::FloatNear(1e-5F), usual))
        << mode;
  }
}

TEST_F(ApiEngineTest, AFaultyEngineCostsOneBatch) {
  using Sink = GradientEngine::Sink;
  using Values = std::span<const float>;
  const std::pair<const char*, FaultyEngine::Fault> faults[] = {
      {"exactly one gradient", [](const Sink&, Values) {}},
      {"exactly one gradient",
       [](const Sink& sink, Values all) { EXPECT_FALSE(sink(0, all.first(1))); }},
      {"exactly one gradient",
       [](const Sink& sink, Values all) {
         while (sink(0, all)) {
         }
       }},
      {"threw an exception: lost", [](const Sink&, Values) { throw std::runtime_error{"lost"}; }}};
  Config config = config_of({"a"}, "ledger = 'run'\n");
  ASSERT_TRUE(config.set("privacy.sampling_rate", 1.0));
  for (const auto& [cause, fault] : faults) {
    const auto engine = std::make_shared<FaultyEngine>(own_transformer(), fault);
    options_.engine = engine;
    EXPECT_THAT(refusal(hippocrypt::simulate(config, options_)), testing::HasSubstr(cause));
    EXPECT_EQ(engine->charged_batches(), 1);
  }
}

}  // namespace
}  // namespace hippocrypt::app
