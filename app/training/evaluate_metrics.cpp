#include "app/training/evaluate_metrics.hpp"

#include <fmt/format.h>

#include <cmath>
#include <set>

#include "app/inference/session/model_flags.hpp"
#include "base/guarded_call.hpp"
#include "federation/common/parts/parts.hpp"
#include "hippocrypt/model.hpp"
#include "task/notes/prompt_pair.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t most_metric_name_bytes = 100;

struct MetricOutcome {
  std::string name;
  double value = 0;
  std::string warning = {};  ///< a whole sentence on why there is no value; empty: there is one
};

/// What all metrics of one hospital and adapter share.
struct MetricInputs {
  Model model;
  std::vector<hippocrypt::Note> heldout;
};

Result<std::string> name_of_metric(const Metric& metric) {
  return guarded_call("a metric's name()", [&] { return Result<std::string>{metric.name()}; });
}

Result<MetricInputs> metric_inputs(const federation::FederationConfig& config,
                                   federation::RunNotes& notes, std::size_t hospital,
                                   const std::filesystem::path& adapter) {
  HIPPOCRYPT_TRY(auto held, notes.heldout(hospital));
  std::vector<hippocrypt::Note> heldout;
  for (notes::Note& note : held) {
    notes::PromptPair pair = notes::prompt_pair(note);
    std::string text = note.turns.empty() ? std::move(pair.completion) : notes::whole_text(note);
    heldout.push_back({std::move(note.patient_id), std::move(text), std::move(note.note_id),
                       std::move(pair.prompt), true});
  }
  // The backend is local: requests would show a blind server how long the held-out notes are.
  HIPPOCRYPT_TRY(Model opened, Model::open(local_options(config, adapter)));
  return MetricInputs{std::move(opened), std::move(heldout)};
}

Result<double> value_of_metric(Metric& metric, MetricInputs& inputs) {
  HIPPOCRYPT_TRY(const double value,
                 guarded_call("it", [&] { return metric.evaluate(inputs.model, inputs.heldout); }));
  if (std::isfinite(value)) return value;
  return Error{Errc::not_finite, "it returned NaN or infinity"};
}

std::vector<MetricOutcome> evaluate_metrics(std::span<const std::shared_ptr<Metric>> metrics,
                                            const federation::FederationConfig& config,
                                            federation::RunNotes& notes, std::size_t hospital,
                                            const std::filesystem::path& adapter) {
  std::vector<MetricOutcome> outcomes;
  const bool has_answers =
      !adapter.empty() || federation::Parts{config}.readout().answers_untrained;
  if (metrics.empty() || !has_answers) return outcomes;
  auto inputs = metric_inputs(config, notes, hospital, adapter);
  for (const auto& metric : metrics) {
    MetricOutcome& outcome = outcomes.emplace_back();
    if (const auto name = name_of_metric(*metric))
      outcome.name = shown(*name, most_metric_name_bytes);
    const auto value = inputs ? value_of_metric(*metric, *inputs) : Result<double>{inputs.error()};
    if (value) {
      outcome.value = *value;
    } else {
      outcome.warning = fmt::format("the metric '{}' has no value at {}: {}", outcome.name,
                                    config.hospitals[hospital].name, value.error().detail);
    }
  }
  return outcomes;
}

}  // namespace

Status check_metrics(std::span<const std::shared_ptr<Metric>> metrics) {
  std::set<std::string> names;
  for (const auto& metric : metrics) {
    if (!metric) return Error{Errc::invalid_config, "a metric is a null pointer; remove it"};
    HIPPOCRYPT_TRY(const std::string name, name_of_metric(*metric));
    if (name.empty() || name != shown(name, most_metric_name_bytes)) {
      return Error{Errc::invalid_config,
                   fmt::format("a metric is named '{}'; give it one line of 1 to {} bytes of UTF-8",
                               shown(name), most_metric_name_bytes)};
    }
    if (names.insert(name).second) continue;
    return Error{Errc::invalid_config,
                 fmt::format("two metrics are named '{}'; give each its own name", name)};
  }
  return {};
}

void tell_metrics(std::span<const std::shared_ptr<Metric>> metrics, const FinishedRun& run,
                  RunChannel& channel) {
  channel.attach(run.result.run_folder);
  channel.monitor().show("evaluating metrics");
  const auto tell = [&](std::size_t hospital, std::uint32_t round, const auto& adapter) {
    if (channel.stop()) return;
    const std::string& name = run.config.hospitals[hospital].name;
    for (const MetricOutcome& outcome :
         evaluate_metrics(metrics, run.config, *run.resources.notes, hospital, adapter)) {
      if (outcome.warning.empty()) {
        channel.tell(events::MetricValue{name, round, outcome.name, outcome.value});
      } else {
        channel.tell(federation::metrics::event_of(Notice::warning("not_measured", outcome.warning),
                                                   name, round));
      }
    }
  };
  for (const std::size_t hospital : run.hospitals) {
    if (!run.start.is_lost) tell(hospital, 0, run.start.adapter);
    tell(hospital, run.result.record.rounds, run.result.run_folder / "adapter");
  }
}

}  // namespace hippocrypt::app
