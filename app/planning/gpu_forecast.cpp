#include "app/planning/gpu_forecast.hpp"

#include <fmt/format.h>

#include "app/common/quantities.hpp"
#include "app/planning/gpu_memory.hpp"
#include "app/planning/run_plan.hpp"
#include "federation/common/parts/parts.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::app {
namespace {

// These are assumptions, which app/planning/README.md states.
constexpr double gpu_flops = 30e12;
constexpr double launch_seconds_per_layer = 0.004, worker_start_seconds = 30;
constexpr double gradient_bytes_per_second = 1e9, noise_seconds_per_value = 50e-9;

struct GpuForecast {
  double seconds = 0, seconds_without = 0, weight_bytes = 0;
  bool pays() const { return seconds_without > 2 * seconds && seconds_without > seconds + 600; }
};

std::optional<GpuForecast> forecast_gpu(const RunPlan& plan) {
  double steps = 0;
  for (const auto& hospital : plan.hospitals) steps += static_cast<double>(hospital.budget.steps);
  if (steps == 0 || federation::Parts{plan.config}.stored_rows() ||
      plan.config.encryption.engine.is_external())
    return std::nullopt;
  const auto weights = static_cast<double>(model::parameter_counts(plan.shape).total());
  const double rate = plan.config.privacy.sampling_rate;
  const auto values = static_cast<double>(plan.values);
  // The forward and the backward pass each multiply and add once for every weight.
  const double flops = 4 * weights * plan.batch_tokens;
  const double step = std::max(flops / gpu_flops, rate * plan.tokens.sequences *
                                                      static_cast<double>(plan.shape->blocks) *
                                                      launch_seconds_per_layer) +
                      rate * plan.units * values * sizeof(float) / gradient_bytes_per_second +
                      values * noise_seconds_per_value;
  const double without = plan.calibration
                             ? plan.phase_seconds(plan.config, plan.allowed_rounds()).model_steps
                             : steps * plan.modelled_time(plan.config).step;
  return GpuForecast{worker_start_seconds + steps * step, without, 2 * weights};
}

/// Returns the run's engine, or the usual choice for a GPU if it has none.
federation::EngineConfig engine_on_gpu(const RunPlan& plan) {
  federation::EngineConfig engine = plan.config.encryption.engine;
  if (!engine.is_external()) engine.precision = federation::Precision::bf16;
  return engine;
}

std::string gpu_memory_text(const RunPlan& plan, const char* label) {
  federation::EngineConfig engine = engine_on_gpu(plan);
  const auto memory = forecast_gpu_memory(plan.config, plan.shape, engine);
  engine.gradient_checkpointing = true;
  const auto least = forecast_gpu_memory(plan.config, plan.shape, engine);
  if (!memory || !least) return {};
  std::string text = fmt::format(
      "{:10}the worker's tensors need about {} in {}, by an estimate (docs/how-to/gpu.md):\n"
      "          weights {}, adapter {}, activations of {} tokens {}\n",
      label, bytes_text(memory->total()), to_string(engine.precision), bytes_text(memory->weights),
      bytes_text(memory->adapter), memory->tokens, bytes_text(memory->activations()));
  if (least->total() < 0.9 * memory->total())
    text +=
        "          with engine.gradient_checkpointing, " + bytes_text(least->total()) + " in all\n";
  return text;
}

}  // namespace

std::string gpu_text(const RunPlan& plan) {
  if (plan.config.encryption.engine.type == federation::EngineKind::torch)
    return gpu_memory_text(plan, "GPU:");
  const auto gpu = forecast_gpu(plan);
  if (!gpu) return {};
  if (!gpu->pays()) return "GPU:      one would save little on this run, by an estimate\n";
  return fmt::format(
      "GPU:      one would pay: the steps would take roughly {} instead of {}, by an estimate\n{}",
      duration_text(gpu->seconds), duration_text(gpu->seconds_without), gpu_memory_text(plan, ""));
}

nlohmann::ordered_json gpu_json(const RunPlan& plan) {
  const auto gpu = forecast_gpu(plan);
  if (!gpu) return nullptr;
  return {{"pays", gpu->pays()},
          {"estimated_seconds", gpu->seconds},
          {"seconds_without", gpu->seconds_without},
          {"weight_bytes", gpu->weight_bytes}};
}

nlohmann::ordered_json gpu_memory_json(const RunPlan& plan) {
  const federation::EngineConfig engine = engine_on_gpu(plan);
  const auto memory = forecast_gpu_memory(plan.config, plan.shape, engine);
  if (!memory) return nullptr;
  return {{"precision", to_string(engine.precision)},
          {"tokens", memory->tokens},
          {"weight_bytes", memory->weights},
          {"adapter_bytes", memory->adapter},
          {"saved_bytes", memory->saved},
          {"working_bytes", memory->working},
          {"total_bytes", memory->total()}};
}

}  // namespace hippocrypt::app
