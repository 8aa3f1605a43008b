#include "app/audit/step_probe.hpp"

#include <algorithm>
#include <cmath>

#include "base/parallel.hpp"
#include "federation/adapter/adapter_factory.hpp"

namespace hippocrypt::app {
namespace {

/// Sums are compared as floats, which have 7 digits.
constexpr double probe_tolerance = 1e-5;

/// Makes every step draw all patients, and gives them room.
federation::FederationConfig probe_config(federation::FederationConfig config, double scale) {
  if (config.adapter.rank < 2) config.adapter.frozen_factor = {};
  config.adapter.rank = std::max<decltype(config.adapter.rank)>(config.adapter.rank, 2);
  config.adapter.alpha = scale * config.adapter.rank;
  config.encryption.train_tiles *= most_probe_units;
  if (config.training.max_patient_answer_tokens > 0)
    config.training.max_patient_answer_tokens = config.training.max_patient_tokens;
  config.privacy.sampling_rate = 1;
  config.privacy.expected_lot = 1;
  config.training.learning_rate = config.head.learning_rate = 0;
  return config;
}

double norm_of_difference(const StepSum& a, const StepSum& b, const StepSum* c = nullptr) {
  double square = 0;
  for (std::size_t i = 0; i < a.values.size(); ++i) {
    const double rest = c != nullptr ? static_cast<double>(c->values[i]) : 0;
    square +=
        std::pow(static_cast<double>(a.values[i]) - static_cast<double>(b.values[i]) - rest, 2);
  }
  return std::isnan(square) ? HUGE_VAL : std::sqrt(square);
}

}  // namespace

void UnitEffect::add(const StepSum& all, const StepSum& without, const StepSum& alone) {
  moved = std::max(moved, norm_of_difference(all, without));
  by_others = std::max(by_others, norm_of_difference(all, without, &alone));
}

bool UnitEffect::is_bounded() const {
  return moved <= 1 + probe_tolerance && by_others <= probe_tolerance;
}

Result<StepProbe> StepProbe::create(const SiteAuditOptions& options, const LocalSteps& steps,
                                    double scale) {
  federation::FederationConfig config = probe_config(steps.config, scale);
  HIPPOCRYPT_TRY(auto plan, federation::make_local_plan(config, options.hospital,
                                                        steps.model->codec(), steps.model->config));
  return StepProbe{options, steps, std::move(config), std::move(plan)};
}

StepProbe::StepProbe(const SiteAuditOptions& options, const LocalSteps& steps,
                     federation::FederationConfig config, federation::LocalPlan plan)
    : options_{options},
      model_{*steps.model},
      config_{std::make_shared<const federation::FederationConfig>(std::move(config))},
      plan_{std::move(plan)},
      oracle_{federation::HospitalOracle::create(config_->encryption, model_.oracle, nullptr,
                                                 machine_threads())} {
  units_.swap(plan_.data.train);
  plan_.data.heldout.clear();
  for_each_adapted(plan_.adapter, [](model::LoraAdapter::Factors& factors) {
    std::ranges::copy(factors.a.row(0), factors.a.row(1).begin());
  });
}

std::vector<ProbeAdapter> StepProbe::phases() const {
  std::vector<ProbeAdapter> honest;
  const federation::TrainingPhases training{*config_};
  for (const federation::Phase& phase : training.all()) {
    if (phase.steps == 0) continue;
    honest.push_back({.step = phase.first_step});
    if (!phase.passes_model()) honest.back().size = 0;
  }
  return honest;
}

Result<StepSum> StepProbe::sum(const ProbeAdapter& adapter,
                               std::vector<federation::DataUnit> units) {
  HIPPOCRYPT_TRY_VOID(stopped(options_));
  const auto part = federation::first_local_part(*config_);
  for (federation::DataUnit& unit : units) {
    for (federation::TokenSequence& sequence : unit.sequences) part->mark_trial(sequence);
  }
  HIPPOCRYPT_TRY(const auto site, site_of(std::move(units)));
  const federation::Phase phase = site->model().phases.at(adapter.step);
  if (!phase.passes_model() || site->model().last_stage.skips_inputs) {
    HIPPOCRYPT_TRY_VOID(
        site->prepare(*oracle_, {.is_stopped = [&] { return !stopped(options_); }}));
  }
  StepSum sum;
  site->trainer().keep_updates([&](std::uint64_t, std::span<const float> update, double) {
    for (const float value : update) {
      sum.values.push_back(static_cast<float>(static_cast<double>(value) / plan_.params.clip));
    }
    return Status{};
  });
  std::vector<float> values = values_of(adapter);
  const std::atomic<bool> never{false};
  const auto on_step = [&](const federation::StepReport& report) {
    sum.rejected = report.rejected;
    sum.loss = report.loss;
    sum.seconds = report.work.count();
  };
  HIPPOCRYPT_TRY_VOID(site->trainer().take_steps({1, adapter.step, 1}, values, never, on_step));
  if (phase.trains_head) sum.head_values = plan_.adapter.head().size();
  if (!phase.passes_model()) sum.head_values = sum.values.size();
  return sum;
}

Result<std::unique_ptr<federation::LocalSite>> StepProbe::site_of(
    std::vector<federation::DataUnit> units) {
  federation::LocalPlan plan = plan_;
  plan.data.train = std::move(units);
  plan.synthetic.clear();  // Their gradient is the same with and without any patient.
  federation::LocalSiteOptions site;
  site.config = config_;
  site.index = options_.hospital;
  site.ledger = options_.scratch / "steps.sqlite";
  site.run = "audit";
  site.threads = machine_threads();
  return federation::LocalSite::create(std::move(site), model_.config, model_.weights,
                                       std::move(plan), oracle_->get());
}

std::vector<float> StepProbe::values_of(const ProbeAdapter& probe) const {
  SeededSequence random{1, "adapters of the audit"};
  model::LoraAdapter adapter = plan_.adapter;
  for_each_adapted(adapter, [&](model::LoraAdapter::Factors& factors) {
    if (probe.size == 0) return;
    Matrix& trained = factors.core.size() > 0 ? factors.core : factors.b;
    for (std::size_t r = 0; r < trained.rows(); ++r) {
      for (float& value : trained.row(r).first(probe.cancels ? 1 : trained.cols())) {
        value =
            static_cast<float>((2 * random.uniform() - 1) * probe.size / adapter.config().scale());
      }
      if (probe.cancels) trained(r, 1) = -trained(r, 0);
    }
  });
  for (Matrix* part : {&adapter.head(), &adapter.names()}) {
    for (float& value : part->values())
      value = static_cast<float>((2 * random.uniform() - 1) * probe.head);
  }
  for (const auto& part : federation::Parts{*config_})
    part->fill_for_audit(probe.head, random, adapter);
  return federation::gather_values(adapter, federation::trainable_of(config_->adapter.mode),
                                   model_.config);
}

}  // namespace hippocrypt::app
