#include "cli/plan/calibration.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cmath>
#include <limits>
#include <memory>
#include <vector>

#include "base/phase_timer.hpp"
#include "base/resident_memory.hpp"
#include "cli/session/oracle_session.hpp"
#include "federation/client/local_site.hpp"
#include "federation/client/lot_packing.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::cli {
namespace {

using federation::FederationConfig;

/// Multiplications of frozen weights with which a step is surely short, and a model whose hints
/// take longer than anybody waits for a plan.
constexpr double surely_short = 5e10;
constexpr double most_frozen_values = 4e8;
constexpr std::uint64_t most_steps = 20;
/// From so many hospitals on the memory of those that wait counts, and how many show how much.
constexpr std::size_t many_sites = 20, sample_sites = 16;
/// What a simulated hospital has besides, measured with 300 and with 1,000 of them: two actors, a
/// thread with its stack, two connections to SQLite.
constexpr std::uint64_t actor_bytes = 760'000;

/// Processor time of all threads so far, user and system.
double processor_seconds() {
  rusage usage{};
  if (::getrusage(RUSAGE_SELF, &usage) != 0) return 0;
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) * 1e-6;
  };
  return seconds(usage.ru_utime) + seconds(usage.ru_stime);
}

/// Wall and processor time since it was made.
class Stopwatch {
 public:
  double seconds() const { return seconds_since(began_); }
  double processor() const { return processor_seconds() - processor_began_; }

 private:
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  double processor_began_ = processor_seconds();
};

double frozen_values(const model::ModelConfig& config) {
  return static_cast<double>(model::parameter_counts(config).frozen);
}

std::size_t step_tokens(const FederationConfig& config) {
  const auto room = federation::step_room(config.training, config.encryption);
  return room.passes * room.pass_tokens;
}

/// The same with as few tiles as hold a patient.
FederationConfig with_small_steps(FederationConfig config) {
  const std::uint32_t tile = config.encryption.tile_tokens;
  config.training.accumulate = 1;
  config.encryption.train_tiles = std::min(config.encryption.train_tiles,
                                           (config.training.max_patient_tokens + tile - 1) / tile);
  return config;
}

class Bench {
 public:
  explicit Bench(const CalibrationOptions& options) : options_{options} {}

  Result<Calibration> run() {
    const Stopwatch all;
    const FederationConfig& config = options_.config;
    HIPPOCRYPT_TRY(auto bundle, model::open_model(config.model.path.string()));
    HIPPOCRYPT_TRY_VOID(check_size(bundle.model.config));
    HIPPOCRYPT_TRY(session_, OracleSession::of_run(config, bundle.model, options_.threads));
    weights_ = std::make_shared<const model::ClientWeights>(std::move(bundle.model.client));
    out_.base_bytes = resident_bytes();
    out_.set_up_seconds = all.seconds();
    const FederationConfig small = with_small_steps(config);
    double share =
        static_cast<double>(step_tokens(small)) / static_cast<double>(step_tokens(config));
    const double products =
        2 * frozen_values(bundle.model.config) * static_cast<double>(step_tokens(config));
    bool whole = share >= 1 || products < surely_short;
    if (!whole) {
      HIPPOCRYPT_TRY_VOID(measure(small, bundle));
      // Without a server a step is only as large as its lot.
      if (!config.encryption.uses_server())
        share = std::min(1.0, static_cast<double>(step_tokens(small)) / lot_tokens_);
      whole = out_.step_seconds / share < options_.seconds - all.seconds() + out_.set_up_seconds;
      out_.share = share;
    }
    if (whole) {
      HIPPOCRYPT_TRY_VOID(measure(config, bundle));
      out_.share = 1;
    }
    scale();
    return out_;
  }

 private:
  Status check_size(const model::ModelConfig& config) const {
    if (frozen_values(config) <= most_frozen_values) return {};
    return Error{Errc::limit_exceeded,
                 "the model is too large to set up for a calibration; run one round, or use the "
                 "figures of a small model, instead"};
  }

  /// Steps, as many as there is time for, and an evaluation.
  Status measure(const FederationConfig& config, const model::ModelBundle& bundle) {
    const Stopwatch set_up;
    HIPPOCRYPT_TRY(const auto hospital, make_site(config, bundle));
    HIPPOCRYPT_TRY_VOID(hospital->prepare_scale(session_->hospital_oracle()));
    out_.site_seconds = set_up.seconds();
    const Stopwatch preparation;
    HIPPOCRYPT_TRY_VOID(hospital->prepare_states(session_->hospital_oracle(), {}));
    out_.site_seconds += preparation.seconds() / prepared_share_;
    HIPPOCRYPT_TRY_VOID(take_steps(config, *hospital));
    HIPPOCRYPT_TRY_VOID(evaluate(config, *hospital));
    out_.hospital_bytes = peak_resident_bytes() - std::min(peak_resident_bytes(), out_.base_bytes);
    return measure_idle(config, bundle);
  }

  Result<std::unique_ptr<federation::LocalSite>> make_site(const FederationConfig& config,
                                                           const model::ModelBundle& bundle) {
    // The real settings: lots may be too large for the few tiles that are measured.
    HIPPOCRYPT_TRY(auto plan,
                   federation::make_local_plan(options_.config, options_.hospital,
                                               federation::text_codec(bundle), bundle.model.config,
                                               options_.notes.get()));
    lot_tokens_ = plan.params.sampling_rate * static_cast<double>(plan.data.training_tokens());
    plan.params.budget = std::numeric_limits<double>::infinity();
    plan.params.overflow_probability = 1;  // nothing is claimed
    federation::LocalSiteOptions site;
    FederationConfig apart = config;
    apart.privacy.ledger = federation::LedgerPlace::run;
    apart.training.hidden_states = federation::StateKeeping::recompute;
    if (skipped_blocks(options_.config, bundle.model.config) > 0) keep_one_lot(apart, plan);
    site.config = std::make_shared<const FederationConfig>(std::move(apart));
    site.index = options_.hospital;
    site.ledger = options_.scratch / fmt::format("site-{}", ++sites_) / "ledger.sqlite";
    site.run = "plan";
    site.lots = federation::LotSource::secret;
    site.threads = options_.threads;
    return federation::LocalSite::create(std::move(site), bundle.model.config, weights_,
                                         std::move(plan), session_->oracle());
  }

  /// The hidden states of all notes would take too long, so every step gets the same patients.
  void keep_one_lot(FederationConfig& config, federation::LocalPlan& plan) {
    const auto tokens_of = [&plan](const FederationConfig& of) {
      if (of.encryption.uses_server()) {
        return static_cast<double>(hidden_state_passes(of) *
                                   step_room(of.training, of.encryption).pass_tokens);
      }
      return static_cast<double>(plan.data.training_tokens() +
                                 federation::predicted_tokens(plan.data.heldout));
    };
    const double all = tokens_of(options_.config);
    auto& units = plan.data.train;
    units.resize(static_cast<std::size_t>(
        std::ceil(plan.params.sampling_rate * static_cast<double>(units.size()))));
    plan.params.sampling_rate = 1;
    config.privacy.patients = units.size();
    config.training.hidden_states = federation::StateKeeping::keep;
    prepared_share_ = tokens_of(config) / all;
  }

  /// Where many hospitals are in one process, most of them wait.
  Status measure_idle(const FederationConfig& config, const model::ModelBundle& bundle) {
    if (config.hospitals.size() < many_sites) return {};
    std::vector<std::unique_ptr<federation::LocalSite>> idle;
    const std::uint64_t before = resident_bytes();
    for (std::size_t i = 0; i < sample_sites; ++i) {
      HIPPOCRYPT_TRY(idle.emplace_back(), make_site(config, bundle));
    }
    const std::uint64_t after = std::max(before, resident_bytes());
    out_.idle_bytes = (after - before) / sample_sites + actor_bytes;
    return {};
  }

  Status take_steps(const FederationConfig& config, federation::LocalSite& hospital) {
    session_->set_capacity(federation::step_room(config.training, config.encryption).pass_tokens);
    std::vector<float> values = hospital.start_values();
    const std::atomic<bool> never{false};
    const Stopwatch all;
    out_.steps = 0;
    do {
      HIPPOCRYPT_TRY_VOID(
          hospital.trainer().take_steps({1, out_.steps, 1}, values, never, [](const auto&) {}));
      ++out_.steps;
    } while (out_.steps < most_steps &&
             all.seconds() * (1 + 1 / static_cast<double>(out_.steps)) < options_.seconds / 3);
    out_.step_seconds = all.seconds() / static_cast<double>(out_.steps);
    out_.step_processor_seconds = all.processor() / static_cast<double>(out_.steps);
    return {};
  }

  Status evaluate(const FederationConfig& config, federation::LocalSite& hospital) {
    session_->set_capacity(federation::eval_capacity(config.encryption));
    const Stopwatch watch;
    HIPPOCRYPT_TRY_VOID(hospital.trainer().evaluate(hospital.start_values(), hospital.heldout()));
    out_.evaluation_seconds = watch.seconds();
    out_.evaluation_processor_seconds = watch.processor();
    return {};
  }

  /// To a step of all its tokens.
  void scale() {
    out_.step_seconds /= out_.share;
    out_.step_processor_seconds /= out_.share;
    out_.hospital_bytes =
        static_cast<std::uint64_t>(static_cast<double>(out_.hospital_bytes) / out_.share);
  }

  const CalibrationOptions& options_;
  Calibration out_;
  std::unique_ptr<OracleSession> session_;
  std::shared_ptr<const model::ClientWeights> weights_;
  double prepared_share_ = 1;  ///< of the hidden states
  double lot_tokens_ = 0;      ///< on average
  int sites_ = 0;
};

}  // namespace

Result<Calibration> calibrate(const CalibrationOptions& options) { return Bench{options}.run(); }

}  // namespace hippocrypt::cli
