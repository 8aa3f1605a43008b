// Measures LoRA's frozen factor on public text.

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <cmath>

#include "app/drafting/steps.hpp"
#include "app/inference/session/model_session.hpp"
#include "app/settings/factor_setting.hpp"
#include "base/byte_reader.hpp"
#include "base/flush_denormals.hpp"
#include "base/local_cache.hpp"
#include "base/long_work.hpp"
#include "base/random.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/adapter/frozen_factor.hpp"
#include "federation/client/data/synthetic_answers.hpp"
#include "federation/client/training/factor_fit.hpp"
#include "federation/client/training/micro_batch.hpp"
#include "federation/common/run_settings.hpp"
#include "model/files/open_weights.hpp"
#include "model/lora/unit_gradient.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t public_factor_rank = 16, least_factor_rank = 4;
constexpr std::size_t public_examples = 96, public_batch = 8;
/// In base64, so many fit into the settings that an aggregator offers.
constexpr std::size_t most_factor_values = std::size_t{2} << 20;
constexpr std::chrono::days factor_lifetime{30};
constexpr const char* factor_activity = "measuring LoRA's frozen factor on public text";

/// With A = 0 the model is unchanged, and the gradient of A is Bᵀ times that of the frozen matrix.
/// A random B thus gives the sketches of fit_frozen_factor().
Result<Matrix> sketch_public_gradients(ModelSession& session, const task::TaskConfig& task,
                                       const model::LoraConfig& lora, std::size_t count,
                                       const OnNotice& note) {
  constexpr auto trained = model::Trainable::a_only;
  task::TextCodec codec = session.codec(task);
  codec.invocation_tokens = lora.invocation().size();
  HIPPOCRYPT_TRY(const auto sequences, federation::synthetic_answers(codec, count));
  const FloatMode mode = flush_denormals();
  HIPPOCRYPT_TRY(const auto prefix, session.batch_prefix(task));
  model::LoraAdapter probe{session.config(), lora};
  const double deviation = 1 / (std::sqrt(static_cast<double>(lora.rank())) * lora.scale());
  SeededSequence random{1, "gradient sketch"};
  Matrix sketches{count, model::trainable_count(session.config(), lora, trained)};
  WorkMeter meter{{note}, factor_activity, static_cast<double>(count)};
  for (std::size_t first = 0; first < count; first += public_batch) {
    model::for_each_adapted(probe, [&](model::LoraAdapter::Factors& factors) {
      for (float& value : factors.b.values())
        value = static_cast<float>(deviation * random.normal());
    });
    federation::MicroBatch batch;
    batch.packed.prefix = prefix;
    for (const task::TokenSequence& one : std::span{sequences}.subspan(first, public_batch))
      batch.append({one}, 1 / static_cast<float>(one.predicted()));
    HIPPOCRYPT_TRY(const auto step,
                   session.transformer().forward_backward(batch.packed, probe, trained));
    for (std::size_t i = 0; i < public_batch; ++i)
      model::unit_gradient<float>(step.tape, batch.spans[i], sketches.row(first + i));
    HIPPOCRYPT_TRY_VOID(meter.advance(public_batch));
  }
  return sketches;
}

/// The console writes its draft again after each change, so the result is cached. One batch's
/// gradients identify the model, the prompt and the adapter's shape.
Result<std::vector<std::string>> fit_or_load_factor(ModelSession& session,
                                                    const task::TaskConfig& task,
                                                    model::LoraAdapter adapter,
                                                    const OnNotice& note) {
  HIPPOCRYPT_TRY(const Matrix sample,
                 sketch_public_gradients(session, task, adapter.config(), public_batch, {}));
  const ByteView key = raw_bytes(sample.values());
  const CachedValue cache{"factors", std::string{key.begin(), key.end()}, factor_lifetime};
  const std::string cached = cache.load_text(2 * most_factor_values);
  std::vector<std::string> entries;
  for (std::string_view rest = cached; !rest.empty();) entries.emplace_back(cut_at(rest, '\n'));
  if (!entries.empty() && federation::load_frozen_factor(entries, adapter)) return entries;
  HIPPOCRYPT_TRY(Matrix sketches,
                 sketch_public_gradients(session, task, adapter.config(), public_examples, note));
  HIPPOCRYPT_TRY_VOID(federation::fit_frozen_factor(std::move(sketches), adapter));
  entries = federation::frozen_factor_entries(adapter);
  cache.store_text(fmt::format("{}", fmt::join(entries, "\n")));
  return entries;
}

Result<std::vector<std::string>> measure_public_factor(federation::FederationConfig config,
                                                       bool is_rank_open, const OnNotice& note) {
  const Error other_engine{Errc::unsupported, "the built-in engine does not compute this run"};
  if (config.encryption.engine.is_external()) return other_engine;
  HIPPOCRYPT_TRY(const auto shape, model::open_config(config.model.path.string()));
  config.adapter.sentence_selector = false;  // It has no factor to measure.
  if (is_rank_open)
    config.adapter.rank = static_cast<std::uint32_t>(std::min(public_factor_rank, shape->hidden));
  HIPPOCRYPT_TRY(auto adapter, federation::make_initial_adapter(config, shape));
  const auto is_too_large = [&] {
    return model::trainable_count(shape, adapter.config(), model::Trainable::a_only) >
           most_factor_values;
  };
  // An activated adapter usually has all layers, and so needs a lower rank.
  while (is_rank_open && config.adapter.is_activated() && is_too_large() &&
         config.adapter.rank > least_factor_rank) {
    config.adapter.rank /= 2;
    HIPPOCRYPT_TRY(adapter, federation::make_initial_adapter(config, shape));
  }
  if (is_too_large()) {
    return Error{
        Errc::limit_exceeded,
        "it would be too large for a study's settings; a lower adapter.rank makes it smaller"};
  }
  note(Notice::info("frozen_factor", factor_activity));
  const std::atomic<bool> stop{false};  // Nothing is written yet, so a signal may end the process.
  HIPPOCRYPT_TRY(const auto session, ModelSession::of_run(config, "", stop));
  if (session->bundle().engine) return other_engine;
  return fit_or_load_factor(*session, config.task, std::move(adapter), note);
}

}  // namespace

bool wants_public_factor(const federation::FederationConfig& config, const DraftOptions& options) {
  return options.measures_weights && !options.plans_start() && trains_on_kept_states(config) &&
         takes_frozen_factor(config) &&
         std::ranges::count(config.derived, "training.learning_rate",
                            &federation::DerivedSetting::key) > 0 &&
         options.setting(federation::frozen_factor_key).empty();
}

void add_public_factor(const federation::FederationConfig& config, DraftOptions& options,
                       const OnNotice& note) {
  auto entries = measure_public_factor(config, options.setting("adapter.rank").empty(), note);
  if (entries) {
    options.frozen_factor = std::move(*entries);
    return;
  }
  note(Notice::warning("random_factor",
                       "LoRA's frozen factor will be random, because it cannot be measured: " +
                           entries.error().detail));
}

}  // namespace hippocrypt::app
