#pragma once
// The eight examples of the reference, trained on through an oracle of any kind.

#include <cmath>
#include <map>
#include <string>
#include <utility>

#include "app/inference/session/oracle_session.hpp"
#include "federation/client/training/local_trainer.hpp"
#include "model/files/adapter_file.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/lora/unit_gradient.hpp"
#include "privacy/ledger/ledger.hpp"
#include "tests/integration/real_model.hpp"
#include "tests/support/adapter_tensors.hpp"
#include "tests/support/oracle_session.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::test_support {

inline std::vector<model::AdapterTensor> reference_tensors(const char* name) {
  return read_adapter_tensors(models_folder / "reference" / name, 8).value();
}

/// The start of the reference: rank 8, alpha 16, all seven matrices, B not zero.
inline model::LoraAdapter reference_adapter(const model::ModelConfig& config) {
  model::AdapterFolder folder;
  folder.config.rank = 8;
  folder.config.alpha = 16;
  folder.config.target_modules = {"down_proj", "gate_proj", "k_proj", "o_proj",
                                  "q_proj",    "up_proj",   "v_proj"};
  folder.tensors = reference_tensors("adapter_init.safetensors");
  return model::to_lora_adapter(folder, config).value();
}

inline std::vector<federation::DataUnit> reference_units(const model::Json& training) {
  std::vector<federation::DataUnit> units;
  for (const auto& example : training.at("examples")) {
    federation::TokenSequence sequence;
    sequence.tokens = example.get<std::vector<std::uint32_t>>();
    sequence.learned.assign(sequence.tokens.size(), true);
    sequence.learned.front() = false;
    units.push_back({{std::move(sequence)}});
  }
  return units;
}

/// The model, its oracle and the reference's data.
struct RealTraining {
  explicit RealTraining(federation::OracleKind kind,
                        const federation::EncryptionConfig& encryption = {})
      : model{model::open_weights(real_model_path.string()).value()},
        reference(reference_json("training.json")),  // braces would make it an array
        adapter{reference_adapter(model.config)},
        units{reference_units(reference)} {
    app::OracleSession::Options options;
    options.encryption = encryption;
    options.encryption.oracle = kind;
    head = training_head = options.encryption.head_place();
    options.client_threads = test_threads();
    options.server.hint_cache = shared_fixture_path("real_hints");
    session = session_over(options, {model.config, std::move(model.base), model.client}).value();
    session->set_capacity(0);
  }
  explicit RealTraining(model::ModelBundle packed)
      : model{std::move(packed.model)},
        reference(reference_json("training.json")),
        adapter{reference_adapter(model.config)},
        units{reference_units(reference)},
        session{app::OracleSession::over(nullptr, {}, {.packed = packed.packed}, test_threads())} {}
  RealTraining(const RealTraining&) = delete;
  RealTraining& operator=(const RealTraining&) = delete;

  /// One forward and backward over all examples, each with the mean of its own losses.
  struct FirstStep {
    std::vector<double> losses;
    std::vector<std::vector<float>> gradients;
  };
  FirstStep first_step() {
    const model::Transformer transformer{
        model.config, model.client, session->oracle(), {test_threads(), nullptr, head}};
    model::Batch batch;
    for (const auto& unit : units) {
      federation::append_sequences(
          batch, unit.sequences,
          1.0F / static_cast<float>(federation::predicted_tokens(unit.sequences)));
    }
    const auto step = transformer.forward_backward(batch, adapter, model::Trainable::both).value();
    FirstStep out;
    for (const auto& span : batch.sequences) {
      double loss = 0;
      for (std::size_t t = span.begin; t < span.begin + span.count; ++t) {
        loss += static_cast<double>(step.report.nll[t]);
      }
      out.losses.push_back(loss / static_cast<double>(span.count - 1));
      out.gradients.emplace_back(
          model::trainable_count(model.config, adapter.config(), model::Trainable::both));
      model::unit_gradient<float>(step.tape, {&span, 1}, out.gradients.back(), test_threads());
    }
    return out;
  }

  federation::FederationConfig training_config(std::uint64_t steps) const {
    federation::FederationConfig config;
    const auto& optimizer = reference.at("optimizer");
    config.training.learning_rate = optimizer.at("lr").get<double>();
    config.training.beta1 = optimizer.at("betas").at(0).get<double>();
    config.training.beta2 = optimizer.at("betas").at(1).get<double>();
    config.training.epsilon = optimizer.at("eps").get<double>();
    config.training.weight_decay = optimizer.at("weight_decay").get<double>();
    config.run.rounds = 1;
    config.run.steps_per_round = static_cast<std::uint32_t>(steps);
    config.adapter.mode = federation::AdapterMode::lora;
    config.encryption.oracle = session->has_server() ? federation::OracleKind::encrypted
                                                     : federation::OracleKind::plain_fp32;
    return config;
  }

  /// Ten AdamW steps of a hospital's own trainer without noise: every example in every lot, no
  /// clipping. Gives the losses before each step and the adapter after all.
  std::pair<std::vector<double>, model::LoraAdapter> train(std::uint64_t steps) {
    const TemporaryFolder folder;
    auto ledger = privacy::Ledger::open(folder.path() / "ledger.sqlite").value();
    privacy::SeededUniformSource sampler{SeededSequence{1, "reference"}};
    SystemRandom noise;
    privacy::DpSgdParams params;
    params.sampling_rate = 1;
    params.clip = 1e30;
    params.expected_lot = static_cast<double>(units.size());
    params.delta = 1e-5;
    params.budget = std::numeric_limits<double>::infinity();
    auto engine = privacy::PrivacyEngine::create(
                      params, ledger, {{}, privacy::PrivacyUnit::note, units.size()},
                      {"reference", "reference", "test"}, sampler, noise, [] { return 0; })
                      .value();
    const federation::FederationConfig config = training_config(steps);
    const model::Transformer transformer{
        model.config, model.client, session->oracle(), {test_threads(), nullptr, training_head}};
    federation::LocalModel local{config,      model.config, engine.params(), session->oracle(),
                                 transformer, adapter,      test_threads()};
    local.room = {1, 2048, 256};
    local.tokens_in_memory = SIZE_MAX;
    local.local_tokens = 256;
    local.local_parallel = test_threads();
    federation::LocalTrainer trainer{
        local, federation::AdapterOptimizer::create(config, local.adapter, params.clip).value(),
        units, engine};
    std::vector<float> values(
        model::trainable_count(model.config, adapter.config(), model::Trainable::both));
    model::gather<float>(adapter, model::Trainable::both, values);
    std::vector<double> losses;
    const std::atomic<bool> never{false};
    const Status status =
        trainer.take_steps({1, 0, steps}, values, never,
                           [&losses](const auto& report) { losses.push_back(report.loss); });
    EXPECT_TRUE(status) << status.error().detail;
    return {std::move(losses), trainer.adapter_of(values)};
  }

  model::Model model;  // its base weights are with the oracle
  model::Json reference;
  model::LoraAdapter adapter;
  std::vector<federation::DataUnit> units;
  std::unique_ptr<app::OracleSession> session;
  model::HeadPlace head = model::HeadPlace::local;
  model::HeadPlace training_head = model::HeadPlace::rounded;
};

/// All of an adapter's tensors beside those of a reference file, and the worst of them.
struct AdapterAgreement {
  Agreement whole;
  double worst = 1;
  std::string worst_name;

  AdapterAgreement(const model::LoraAdapter& own, const char* file) {
    std::map<std::pair<std::size_t, std::string>, model::AdapterTensor> mine;
    for (auto& tensor : model::to_adapter_folder(own, "").tensors) {
      mine.emplace(std::pair{tensor.block, tensor.module}, std::move(tensor));
    }
    for (const auto& theirs : reference_tensors(file)) {
      const auto& tensor = mine.at({theirs.block, theirs.module});
      compare(tensor.a, theirs.a, theirs, "A");
      compare(tensor.b, theirs.b, theirs, "B");
    }
  }

 private:
  void compare(const Matrix& mine, const Matrix& theirs, const model::AdapterTensor& at,
               const char* factor) {
    const Agreement here = agreement_of(mine.values(), theirs.values());
    whole.add(mine.values(), theirs.values());
    if (here.cosine() >= worst) return;
    worst = here.cosine();
    worst_name = "block " + std::to_string(at.block) + " " + at.module + " " + factor;
  }
};

}  // namespace hippocrypt::test_support
