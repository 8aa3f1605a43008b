// A plan as people read it.

#include <fmt/format.h>

#include <cmath>

#include "app/common/quantities.hpp"
#include "app/common/text_wrap.hpp"
#include "app/planning/adapter_kinds.hpp"
#include "app/planning/effort_table.hpp"
#include "app/planning/gpu_forecast.hpp"
#include "app/planning/head_plan.hpp"
#include "app/planning/planned_budgets.hpp"
#include "app/planning/recent_timing.hpp"
#include "app/planning/run_plan.hpp"
#include "base/text_table.hpp"
#include "federation/common/config_warnings.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {
namespace {

using federation::Traffic;

/// With more digits than bytes_text(), because a plan knows its traffic to the byte.
std::string planned_bytes_text(std::uint64_t bytes) {
  const double value = static_cast<double>(bytes);
  if (value >= 1e9) return fmt::format("{:.3f} GB", value / 1e9);
  if (value >= 1e6) return fmt::format("{:.2f} MB", value / 1e6);
  return fmt::format("{:.2f} kB", value / 1e3);
}

std::string traffic_table(const RunPlan& plan) {
  TextTable table{{{"hospital"},
                   {"to the server per round", Align::right},
                   {"back", Align::right},
                   {"in the run", Align::right},
                   {"to the aggregator per round", Align::right},
                   {"back", Align::right},
                   {"in the run", Align::right}}};
  const auto row = [&](const std::string& name, const Traffic& server, const Traffic& products,
                       const Traffic& aggregator, const Traffic& total) {
    table.add_row({name, planned_bytes_text(server.up), planned_bytes_text(server.down),
                   planned_bytes_text(products.both()), planned_bytes_text(aggregator.up),
                   planned_bytes_text(aggregator.down), planned_bytes_text(total.both())});
  };
  Traffic server, products, aggregator, total;
  for (const auto& hospital : plan.hospitals) {
    const Traffic& round = hospital.aggregator.round;
    row(hospital.name, plan.server_round(), plan.server_products(hospital), round,
        plan.aggregator_total(hospital));
    server += plan.server_round();
    products += plan.server_products(hospital);
    aggregator += round;
    total += plan.aggregator_total(hospital);
  }
  if (plan.hospitals.size() > 1) row("all", server, products, aggregator, total);
  return table.str();
}

std::string server_text(const RunPlan& plan) {
  std::string text = fmt::format(
      "and once, before the first round, {} of hints (precomputed decryption data) to each "
      "hospital{}\n{:.0f} % of the tokens that the blind server gets are padding\n",
      planned_bytes_text(plan.server.setup.both()),
      plan.is_hospital_process() ? ", unless it computes them" : "", 100 * plan.padding);
  const auto& training = plan.config.training;
  const bool pads_patients = plan.server.step.both() > 0 || plan.config.token_bound() == 0;
  const bool is_derived = std::ranges::count(plan.config.derived, "training.max_patient_tokens",
                                             &federation::DerivedSetting::key) > 0;
  if (pads_patients && is_derived && plan.has_one_note_each &&
      training.max_patient_tokens >= 2 * training.max_note_tokens) {
    text +=
        "if each patient has one note by design, training.notes_per_patient = 1 halves the "
        "traffic\n";
  }
  if (plan.server.preparation_hints.down > 0) {
    text +=
        fmt::format("the run's traffic includes {} of hints that are used once and not stored\n",
                    planned_bytes_text(plan.server.preparation_hints.both()));
  }
  if (plan.all_layers_bytes == 0) return text;
  return text + fmt::format(
                    "{}; with an adapter on all layers and as many steps, each hospital's traffic "
                    "would be {}\n",
                    plan.server.step.both() == 0 ? "each note crosses the server once"
                                                 : "the layers below the adapter are computed once",
                    planned_bytes_text(plan.all_layers_bytes));
}

/// After "N hospital".
std::string command_text(const RunPlan& plan) {
  switch (plan.command) {
    case PlannedFor::train:
      return " (as `train` runs it)";
    case PlannedFor::simulate:
      return plan.hospitals.size() == 1 ? "" : "s";
    case PlannedFor::join:
      break;
  }
  return fmt::format("s, of which {} joins from here", plan.hospitals.front().name);
}

/// Who may be absent, where there are others.
std::string rounds_text(const RunPlan& plan) {
  if (plan.is_alone()) return {};
  const auto& rules = plan.config.rounds;
  std::string text = "rounds:   ";
  text += fmt::format("a round counts with {} contributors", plan.quorum());
  text += fmt::format("; it waits {:g} s for silent hospitals and up to {:g} s for the others\n",
                      rules.grace_s, rules.deadline_s);
  return text + "sums:     " +
         (plan.secagg
              ? plan.secagg->describe()
              : std::string{"secure aggregation is off: the aggregator sees every update"}) +
         '\n';
}

/// What a line must carry where hospital, server and aggregator are processes of their own.
std::string network_text(const RunPlan& plan) {
  if (plan.is_alone() && !plan.config.encryption.uses_server()) return {};
  std::string text = "network:  ";
  const Traffic step = plan.server.step;
  if (step.both() > 0) {
    const auto tokens = static_cast<double>(step_tokens(plan.config));
    text += fmt::format(
        "each token of a step takes {:.2f} kB to the blind server and {:.2f} kB back; a step of {} "
        "tokens takes {} and {}\n          ",
        static_cast<double>(step.up) / tokens / 1e3, static_cast<double>(step.down) / tokens / 1e3,
        step_tokens(plan.config), planned_bytes_text(step.up), planned_bytes_text(step.down));
    if (plan.server.step_hints.down > 0) {
      text +=
          fmt::format("{} of that are hints beyond the {} that the hint_cache keeps\n          ",
                      planned_bytes_text(plan.server.step_hints.both()),
                      planned_bytes_text(plan.server.kept_hint_bytes));
    }
  }
  const Traffic round = plan.network_round(plan.hospitals.front());
  text += fmt::format(
      "between machines, a round of one hospital takes {} up and {} down including TLS: {} at {:g} "
      "Mbit/s\n",
      planned_bytes_text(round.up), planned_bytes_text(round.down),
      duration_text(federation::seconds_on_link(std::max(round.up, round.down),
                                                federation::usual_link_megabits)),
      federation::usual_link_megabits);
  if (!plan.is_alone()) {
    text +=
        fmt::format("          heartbeats add {} bytes every {:g} s\n",
                    plan.hospitals.front().aggregator.heartbeat, plan.config.rounds.heartbeat_s);
  }
  if (!plan.calibration || step.both() == 0) return text;
  const double seconds = plan.config.run.steps_per_round * plan.calibration->last_step().seconds;
  return text + fmt::format(
                    "          {:.0f} Mbit/s up and {:.0f} down transfer a round as fast as one "
                    "hospital computes it here\n",
                    federation::seconds_on_link(round.up, 1) / seconds,
                    federation::seconds_on_link(round.down, 1) / seconds);
}

/// What the peak is made of.
std::string memory_text(const RunPlan& plan) {
  if (plan.config.encryption.engine.is_external()) return "without the worker, which has the model";
  const auto& memory = plan.memory;
  if (plan.is_hospital_process()) {
    return fmt::format("{} for the model, {} for a micro-batch; estimated",
                       planned_bytes_text(memory.model + memory.shared),
                       planned_bytes_text(memory.working));
  }
  if (plan.calibration) {
    const Calibration& calibration = *plan.calibration;
    const std::string idle = calibration.idle_bytes == 0
                                 ? ""
                                 : fmt::format(" at work and {} for each that waits",
                                               planned_bytes_text(calibration.idle_bytes));
    return fmt::format("{} before any hospital, {} for each{}; measured",
                       planned_bytes_text(calibration.base_bytes),
                       planned_bytes_text(calibration.hospital_bytes), idle);
  }
  return fmt::format("{} for the model, {} for the server, {} for each hospital; estimated",
                     planned_bytes_text(memory.model + memory.shared),
                     planned_bytes_text(memory.server), planned_bytes_text(memory.working));
}

std::string machine_text(const RunPlan& plan) {
  std::string text = fmt::format("memory:   {} at the peak in one process ({})\n",
                                 planned_bytes_text(plan.peak_bytes()), memory_text(plan));
  text += "disk:     " + plan.disk.text() + '\n';
  if (plan.verdict) text += "verdict:  " + plan.verdict->text() + '\n';
  if (plan.start) text += "start:    " + plan.start->sentence() + '\n';
  if (!plan.calibration) {
    const char* lead = plan.placement ? "only the table's estimate: " : "unknown: ";
    return text + "time:     " + lead + plan.calibration_missing + '\n';
  }
  const Calibration& calibration = *plan.calibration;
  text += fmt::format(
      "time:     {} on this machine's {} processors, including {} of set-up; {} per round\n",
      duration_text(plan.seconds_with_start().value_or(0)), plan.processors,
      duration_text(calibration.set_up_seconds), duration_text(plan.round_seconds(calibration)));
  text += fmt::format(
      "          measured: {} step{} of one hospital on {} thread{}, {:.3f} s each ({:.3f} s of "
      "processor "
      "time){}\n",
      calibration.steps, calibration.steps == 1 ? "" : "s", plan.hospital_threads(),
      plan.hospital_threads() == 1 ? "" : "s", calibration.last_step().seconds,
      calibration.last_step().processor_seconds,
      calibration.share < 1
          ? fmt::format(", scaled up from {:.0f} % of its tokens", 100 * calibration.share)
          : std::string{});
  if (calibration.is_reused) {
    text += fmt::format("          these timings are reused from a plan of the last {} minutes\n",
                        timing_lifetime.count());
  }
  return text;
}

/// What the file leaves open, and why it became what it is.
std::string derived_text(const RunPlan& plan) {
  if (plan.config.derived.empty()) return {};
  TextTable table{{{"derived setting"}, {"value", Align::right}, {"because"}}};
  for (const auto& setting : plan.config.derived) {
    table.add_row({setting.key, setting.value, setting.reason});
  }
  return table.str() + '\n';
}

std::string plan_task_text(const task::TaskConfig& task) {
  if (!task.is_declared()) return {};
  if (type_of(task).has_key("format")) {
    return fmt::format("task: generation, in the {} format, with inputs of up to {} tokens\n\n",
                       to_string(task.format), task.window);
  }
  const std::size_t values = task.kinds.size() + task.labels.size();
  const std::string list =
      fmt::format(" (public {}: {})", task.kinds.empty() ? "labels" : "kinds", values);
  const std::string assertions = fmt::format(" (public assertions: {})", task.assertions.size());
  return fmt::format(
      "task: {}{}{}, in windows of {} tokens\n\n", task.type, values > 0 ? list : "",
      (task.assertions.empty() ? "" : assertions) +
          (task.links.empty() ? "" : fmt::format(" (public links: {})", task.links.size())),
      task.window);
}

std::string warnings_text(const RunPlan& plan) {
  std::string text;
  for (const Notice& warning : hospital_warnings(plan, plan.config.warnings))
    text += warning.line() + '\n';
  return text.empty() ? text : text + '\n';
}

}  // namespace

std::string plan_heading(const RunPlan& plan) {
  const auto& run = plan.config.run;
  return fmt::format(
      "{}: {} hospital{}, {} round{} of {} step{}, backend {}, {} trainable parameters\n\n",
      run.name, plan.config.hospitals.size(), command_text(plan), plan.config.training_rounds(),
      plan.config.training_rounds() == 1 ? "" : "s", run.steps_per_round,
      run.steps_per_round == 1 ? "" : "s", plan.config.encryption.backend_name(), plan.values);
}

std::string plan_text(const RunPlan& plan) {
  std::string text = plan_heading(plan);
  for (const federation::Partition& partition : plan.partitions)
    text += wrap_text(partition.sentence()) + partition.table() + '\n';
  if (const std::string training = training_sentence(plan); !training.empty())
    text += wrap_text("training: " + training) + '\n';
  text += plan_task_text(plan.config.task) + derived_text(plan) + efforts_text(plan) +
          warnings_text(plan) + head_plan_text(plan) + traffic_table(plan);
  if (plan.config.encryption.uses_server()) text += server_text(plan);
  text += '\n' + planned_budgets_text(plan);
  text += privacy::claim_line(to_string(plan.config.privacy.unit)) +
          wrap_text(without_controls(planned_headline(plan.statement))) + "nothing was charged\n\n";
  if (plan.evaluation) text += plan.evaluation->text() + '\n';
  if (plan.placement) text += placement_text(*plan.placement, plan.calibration.has_value()) + '\n';
  return text + rounds_text(plan) + network_text(plan) + machine_text(plan) +
         adapter_kinds_text(plan) + gpu_text(plan);
}

}  // namespace hippocrypt::app
