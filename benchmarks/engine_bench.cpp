// What it costs to move gradients from the PyTorch worker and to clip them.

#include <algorithm>
#include <numeric>

#include "base/phase_timer.hpp"
#include "benchmarks/sections.hpp"
#include "federation/client/backend/run_engine.hpp"
#include "federation/client/training/engine_gradients.hpp"
#include "model/lora/unit_gradient.hpp"
#include "privacy/dp_sgd/dp_sgd_params.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::bench {
namespace {

constexpr std::size_t engine_patients = 16, engine_tokens = 64;

/// Returns the median of five batches, each of which has a new adapter.
Result<Json> time_engine(const char* name, GradientEngine& engine, const model::ModelConfig& shape,
                         const Options& options) {
  HIPPOCRYPT_TRY(const auto lora, model::LoraConfig::create(
                                      {8, 16, model::all_lora_targets(shape->foreign)}, shape));
  auto adapter = model::initial_adapter(shape, lora, model::LoraInit::kaiming_uniform, 1);
  WeightedTokens note{std::vector<std::uint32_t>(engine_tokens), std::vector(engine_tokens, 1.0F)};
  std::iota(note.tokens.begin(), note.tokens.end(), 100U);
  note.weights.back() = 0;
  const std::vector<PatientTokens> patients(engine_patients, PatientTokens{note});
  constexpr auto trained = model::Trainable::b_only;
  privacy::LotAccumulator sum{model::layer_sizes(adapter, trained),
                              privacy::DpSgdParams{}.rule(1, 1)};
  std::vector<double> seconds(5);
  for (double& one : seconds) {
    adapter.at(0, 0).b(0, 0) += 1e-3F;
    const auto began = std::chrono::steady_clock::now();
    HIPPOCRYPT_TRY_VOID(federation::add_engine_gradients(
        engine, adapter, trained, patients, sum, static_cast<std::size_t>(options.threads)));
    one = seconds_since(began) / engine_patients;
  }
  std::ranges::sort(seconds);
  const auto bytes = static_cast<double>(sum.size() * sizeof(float));
  return Json{{"case", name},
              {"mb", bytes / 1e6},
              {"ms", seconds[2] * 1e3},
              {"gb_per_s", bytes / seconds[2] / 1e9}};
}

Result<Json> engine_rows(const Options& options) {
  const std::string spec = options.model.empty() ? "HuggingFaceTB/SmolLM2-135M" : options.model;
  const federation::EngineConfig torch{.type = federation::EngineKind::torch,
                                       .threads = static_cast<std::uint32_t>(options.threads)};
  HIPPOCRYPT_TRY(const auto shape, model::open_config(spec));
  HIPPOCRYPT_TRY(const auto llama,
                 model::ModelConfig::create({128256, 4096, 32, 32, 8, 128, 14336, 8192}));
  const std::string python = "'" + in_source() + "/build/torch/bin/python'";
  ::setenv("PYTHONPATH", in_source("python").c_str(), 1);
  ::setenv("HIPPOCRYPT_PYTHON", python.c_str(), 1);
  HIPPOCRYPT_TRY(const auto real, federation::start_engine(torch, spec));
  ::setenv("HIPPOCRYPT_PYTHON",
           (python + " '" + in_source() + "/benchmarks/idle_worker.py'").c_str(), 1);
  HIPPOCRYPT_TRY(const auto idle, federation::start_engine(torch, spec));
  Json rows;
  HIPPOCRYPT_TRY(rows[0], time_engine("all work", *real, shape, options));
  HIPPOCRYPT_TRY(rows[1], time_engine("moving and clipping", *idle, shape, options));
  HIPPOCRYPT_TRY(rows[2], time_engine("the same for Llama-3.1-8B", *idle, llama, options));
  return rows;
}

}  // namespace

Section engine_section(const Options& options) {
  Section section{"engine",
                  "one patient of 64 tokens through the PyTorch worker; rank 8, B trained",
                  {{"case", "case"}, {"mb", "MB", 1}, {"ms", "ms", 1}, {"gb_per_s", "GB/s", 2}}};
  if (auto rows = engine_rows(options)) {
    section.rows = std::move(*rows);
  } else {
    section.notes.push_back("skipped, see scripts/setup-torch: " + rows.error().detail);
  }
  return section;
}

}  // namespace hippocrypt::bench
