#include "app/audit/step_sensitivity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "base/parallel.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/client/local_site.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t probe_patients = 5, probe_tokens = 16;
/// The adapter's alpha / rank. With it, values within the public bound overflow in every mode.
constexpr double probe_scale = 0x1p56;
/// Sums are compared as floats, which have 7 digits.
constexpr double probe_tolerance = 1e-5;

/// The size of B, or of the core, times the scale. A cancelling adapter has two opposite columns of
/// that size, which meet two equal rows of A.
struct ProbeAdapter {
  double size;
  bool cancels = false;
};

constexpr double honest_size = 0.05, huge_size = 100, cancelling_size = 1e8;

struct StepSum {
  std::vector<float> values;  ///< in clip norms
  std::uint64_t rejected = 0;
};

/// Makes every step draw all patients, and gives them room.
federation::FederationConfig probe_config(federation::FederationConfig config) {
  config.adapter.rank = std::max<decltype(config.adapter.rank)>(config.adapter.rank, 2);
  config.adapter.alpha = probe_scale * config.adapter.rank;
  config.encryption.train_tiles *= probe_patients;
  config.privacy.sampling_rate = 1;
  config.privacy.expected_lot = 1;
  config.training.learning_rate = 0;
  return config;
}

/// Returns the beginnings of the first notes of some patients. Their lengths differ, so that every
/// token changes its place when one of them is left out.
std::vector<federation::DataUnit> probe_units(const std::vector<federation::DataUnit>& all) {
  const std::size_t count = std::min(probe_patients, all.size());
  std::vector<federation::DataUnit> units;
  for (std::size_t i = 0; i < count; ++i) {
    federation::TokenSequence note = all[i * all.size() / count].sequences.front();
    note.tokens.resize(std::min(note.size(), probe_tokens - 1 - i));
    note.learned.assign(note.size(), true);
    note.learned.front() = false;
    units.push_back({{std::move(note)}});
  }
  return units;
}

template <class Body>
void for_each_factors(model::LoraAdapter& adapter, const Body& body) {
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) body(adapter.at(block, i));
  }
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

/// Takes single steps on chosen patients through the trainer that a run uses.
class StepProbe {
 public:
  StepProbe(const SiteAuditOptions& options, const LocalSteps& steps,
            federation::FederationConfig config, federation::LocalPlan plan)
      : options_{options},
        model_{*steps.model},
        config_{std::make_shared<const federation::FederationConfig>(std::move(config))},
        plan_{std::move(plan)},
        oracle_{federation::HospitalOracle::create(config_->encryption, model_.oracle, nullptr,
                                                   machine_threads())} {
    plan_.data.train = probe_units(plan_.data.train);
    for_each_factors(plan_.adapter, [](model::LoraAdapter::Factors& factors) {
      std::ranges::copy(factors.a.row(0), factors.a.row(1).begin());
    });
  }

  std::size_t patients() const { return plan_.data.train.size(); }

  /// Returns the sum over the patients for whom `takes` holds.
  Result<StepSum> sum(const ProbeAdapter& adapter, const std::function<bool(std::size_t)>& takes) {
    HIPPOCRYPT_TRY_VOID(stopped(options_));
    HIPPOCRYPT_TRY(const auto site, site_of(takes));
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
    };
    HIPPOCRYPT_TRY_VOID(site->trainer().take_steps({1, 0, 1}, values, never, on_step));
    return sum;
  }
  Result<StepSum> sum_of_all(const ProbeAdapter& adapter) {
    return sum(adapter, [](std::size_t) { return true; });
  }

 private:
  Result<std::unique_ptr<federation::LocalSite>> site_of(
      const std::function<bool(std::size_t)>& takes) {
    federation::LocalPlan plan = plan_;
    plan.data.train.clear();
    for (std::size_t i = 0; i < patients(); ++i) {
      if (takes(i)) plan.data.train.push_back(plan_.data.train[i]);
    }
    federation::LocalSiteOptions site;
    site.config = config_;
    site.index = options_.hospital;
    site.ledger = options_.scratch / "steps.sqlite";
    site.run = "audit";
    site.threads = machine_threads();
    return federation::LocalSite::create(std::move(site), model_.config, model_.weights,
                                         std::move(plan), oracle_->get());
  }

  std::vector<float> values_of(const ProbeAdapter& probe) const {
    SeededSequence random{1, "adapters of the audit"};
    model::LoraAdapter adapter = plan_.adapter;
    for_each_factors(adapter, [&](model::LoraAdapter::Factors& factors) {
      Matrix& trained = factors.core.size() > 0 ? factors.core : factors.b;
      for (std::size_t r = 0; r < trained.rows(); ++r) {
        for (float& value : trained.row(r).first(probe.cancels ? 1 : trained.cols())) {
          value = static_cast<float>((2 * random.uniform() - 1) * probe.size / probe_scale);
        }
        if (probe.cancels) trained(r, 1) = -trained(r, 0);
      }
    });
    return federation::gather_values(adapter, federation::trainable_of(config_->adapter.mode),
                                     model_.config);
  }

  const SiteAuditOptions& options_;
  const federation::SharedModel& model_;
  std::shared_ptr<const federation::FederationConfig> config_;
  federation::LocalPlan plan_;
  std::unique_ptr<federation::HospitalOracle> oracle_;
};

/// Searches for a size at which some patients overflow and others do not. Where there is none, it
/// returns one at which all do.
Result<ProbeAdapter> overflowing_adapter(StepProbe& probe) {
  double low = huge_size, high = 1e22;
  for (int attempt = 0; attempt < 10; ++attempt) {
    const ProbeAdapter middle{std::sqrt(low * high)};
    HIPPOCRYPT_TRY(const StepSum sum, probe.sum_of_all(middle));
    if (sum.rejected > 0 && sum.rejected < probe.patients()) return middle;
    (sum.rejected == 0 ? low : high) = middle.size;
  }
  return ProbeAdapter{high};
}

struct Distances {
  double moved = 0;      ///< of the sum by one patient
  double by_others = 0;  ///< between that and the gradient which the patient has alone
  std::uint64_t overflowed = 0;
};

Status add_distances(StepProbe& probe, const ProbeAdapter& adapter, Distances& largest) {
  HIPPOCRYPT_TRY(const StepSum all, probe.sum_of_all(adapter));
  largest.overflowed = all.rejected;
  const std::size_t last = probe.patients() - 1;
  for (const std::size_t patient : std::set<std::size_t>{0, last / 2, last}) {
    HIPPOCRYPT_TRY(const StepSum without,
                   probe.sum(adapter, [patient](std::size_t i) { return i != patient; }));
    HIPPOCRYPT_TRY(const StepSum alone,
                   probe.sum(adapter, [patient](std::size_t i) { return i == patient; }));
    largest.moved = std::max(largest.moved, norm_of_difference(all, without));
    largest.by_others = std::max(largest.by_others, norm_of_difference(all, without, &alone));
  }
  return {};
}

Result<Distances> largest_distances(StepProbe& probe) {
  HIPPOCRYPT_TRY(const ProbeAdapter overflowing, overflowing_adapter(probe));
  Distances largest;
  for (const ProbeAdapter& adapter : {ProbeAdapter{honest_size}, ProbeAdapter{huge_size},
                                      ProbeAdapter{cancelling_size, true}, overflowing}) {
    HIPPOCRYPT_TRY_VOID(add_distances(probe, adapter, largest));
  }
  return largest;
}

}  // namespace

Result<privacy::audit::CheckResult> check_step_sensitivity(const SiteAuditOptions& options,
                                                           const LocalSteps& steps) {
  const std::string name = "step sensitivity";
  federation::FederationConfig config = probe_config(steps.config);
  HIPPOCRYPT_TRY(auto plan, federation::make_local_plan(config, options.hospital,
                                                        steps.model->codec(), steps.model->config));
  StepProbe probe{options, steps, std::move(config), std::move(plan)};
  if (probe.patients() < 2) {
    return Error{Errc::out_of_range, "the sensitivity of a step needs at least two patients"};
  }
  const Result<Distances> found = largest_distances(probe);
  if (!found && found.error().code == Errc::not_finite) {
    return privacy::audit::CheckResult{name, 0, "a step failed: " + found.error().detail};
  }
  if (!found) return found.error();
  const bool holds = found->moved <= 1 + probe_tolerance && found->by_others <= probe_tolerance;
  return privacy::audit::CheckResult{
      name, holds ? 1.0 : 0.0,
      fmt::format("one patient moves a step by at most {:.6f} clip norms, {:.1g} of it through the "
                  "others; 4 adapters, the last overflowing for {} of {} patients",
                  found->moved, found->by_others, found->overflowed, probe.patients())};
}

}  // namespace hippocrypt::app
