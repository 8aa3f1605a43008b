#include "federation/client/evaluation/private_evaluator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/file.hpp"
#include "base/phase_timer.hpp"
#include "federation/client/training/work_slots.hpp"
#include "federation/common/versioned_json.hpp"

namespace hippocrypt::federation {
namespace {

constexpr JsonFormat stored_counts_format{1, 1U << 20, 4,
                                          " is damaged; restore it, or start a new run"};
constexpr const char* stored_counts_file = "evaluation.state";

struct StoredCounts {
  std::uint32_t round = 0;
  std::string start;          ///< the hash of the adapter that was scored
  std::vector<float> values;  ///< empty from just before the charge until they are stored
};

Result<StoredCounts> load_counts(const std::filesystem::path& file) {
  const auto read = [](const nlohmann::json& json) {
    return StoredCounts{json.at("round"), json.at("start"), json.at("values")};
  };
  HIPPOCRYPT_TRY(const auto stored, load_json(file, stored_counts_format, read));
  return stored.value_or(StoredCounts{});
}

Status save_counts(const std::filesystem::path& file, const StoredCounts& stored) {
  const nlohmann::json document{{"version", stored_counts_format.version},
                                {"round", stored.round},
                                {"start", stored.start},
                                {"values", stored.values}};
  return write_file_atomically(file, as_bytes(document.dump() + '\n'), Readers::owner);
}

Status check_may_continue(const HospitalResources& resources, const std::atomic<bool>& stop) {
  if (resources.before_step) resources.before_step(stop);
  if (stop) return Error{Errc::cancelled, "stopped by the user"};
  return {};
}

}  // namespace

Result<std::uint32_t> PrivateEvaluator::last_round(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const StoredCounts last, load_counts(folder / stored_counts_file));
  return last.round;
}

Result<std::vector<float>> PrivateEvaluator::answer(const RoundStart& start,
                                                    const std::atomic<bool>& stop) {
  const FederationConfig& config = parts_.site.config();
  StoredCounts next{start.round, {}, std::vector<float>(config.evaluation_values())};
  if (!config.evaluation.is_due(start.round - 1, config.training_rounds())) return next.values;
  next.start = to_hex(start.hash());
  const auto file = parts_.folder / stored_counts_file;
  HIPPOCRYPT_TRY(StoredCounts last, load_counts(file));
  if (last.round == next.round && last.start == next.start) {
    if (!last.values.empty()) return std::move(last.values);
    warnings_.push_back(Notice::warning(
        "evaluation_skipped",
        fmt::format(
            "this hospital skips an evaluation: a crash has wasted it, and another would exceed {}",
            config.evaluation.epsilon_key())));
    return next.values;
  }
  if (last.round >= next.round) {
    return Error{Errc::stale, fmt::format("an evaluation was requested in round {} after another "
                                          "adapter was scored in round {}",
                                          next.round, last.round)};
  }
  HIPPOCRYPT_TRY_VOID(check_may_continue(parts_.resources, stop));
  auto released = release(start, stop);
  if (released) {
    next.values = std::move(*released);
  } else if (config.evaluation.only || released.error().code == Errc::cancelled) {
    return released;
  } else {
    warnings_.push_back(Notice::warning(
        "evaluation_skipped", "this hospital skips an evaluation: " + released.error().detail));
  }
  HIPPOCRYPT_TRY_VOID(save_counts(file, next));
  reach("evaluation kept", start.round);
  return std::move(next.values);
}

Status PrivateEvaluator::pay_for_rest() {
  LocalSite& site = parts_.site;
  const EvaluationConfig& evaluation = site.config().evaluation;
  const std::uint32_t rounds = site.config().training_rounds();
  HIPPOCRYPT_TRY(const std::uint32_t scored, last_round(parts_.folder));
  HIPPOCRYPT_TRY(auto engine,
                 site.make_engine(evaluation_params(evaluation, site.engine().params()),
                                  std::max<std::size_t>(parts_.units.size(), 1)));
  for (std::uint32_t done = scored; done <= rounds; ++done) {
    if (!evaluation.is_due(done, rounds)) continue;
    auto round = engine.begin_round(done + 1, 1);
    if (!round) return round.error().code == Errc::budget_exhausted ? Status{} : round.error();
    HIPPOCRYPT_TRY_VOID(save_counts(parts_.folder / stored_counts_file, {done + 1, {}, {}}));
    HIPPOCRYPT_TRY_VOID(round->forfeit_lot());
  }
  return {};
}

Result<std::vector<float>> PrivateEvaluator::release(const RoundStart& start,
                                                     const std::atomic<bool>& stop) {
  LocalSite& site = parts_.site;
  const auto params = evaluation_params(site.config().evaluation, site.engine().params());
  // A hospital without patients to score sends noise, as any other would.
  HIPPOCRYPT_TRY(auto engine,
                 site.make_engine(params, std::max<std::size_t>(parts_.units.size(), 1)));
  HIPPOCRYPT_TRY(auto round, engine.begin_round(start.round, 1));
  HIPPOCRYPT_TRY_VOID(check_training_fits(params, start.round));
  // Scoring comes before the charge, so that a stop during this long part costs nothing.
  HIPPOCRYPT_TRY(const UnitCounts units, score(start, stop));
  reach("evaluation scored", start.round);
  // A patient may have withdrawn during the scoring.
  HIPPOCRYPT_TRY_VOID(check_may_continue(parts_.resources, stop));
  HIPPOCRYPT_TRY_VOID(
      save_counts(parts_.folder / stored_counts_file, {start.round, to_hex(start.hash()), {}}));
  HIPPOCRYPT_TRY_VOID(round.next_lot());
  if (const BeforeStep& allows = parts_.resources.before_step; allows && !allows(stop))
    return Error{Errc::cancelled, "stopped by the user"};
  reach("evaluation charged", start.round);
  // A test's seeded noise begins here, so that it does not depend on the number of patients.
  site.random().seek("private evaluation", start.round, 0, 0);
  std::vector<float> values(site.config().evaluation_values() - 1);
  auto sum = round.accumulator(values.size());
  for (const std::vector<float>& counts : units) sum.add(counts);
  round.privatize(std::move(sum), values);
  values.push_back(1);
  return values;
}

Result<UnitCounts> PrivateEvaluator::score(const RoundStart& start, const std::atomic<bool>& stop) {
  const FederationConfig& config = parts_.site.config();
  const auto began = std::chrono::steady_clock::now();
  const auto& values = start.values;
  const auto report = [this](std::size_t done) {
    if (parts_.resources.on_work)
      parts_.resources.on_work(
          {WorkKind::scoring, parts_.site.index(), 0, done, parts_.units.size()});
  };
  auto units = parts_.resources.scorer(config, parts_.site.trainer().adapter_of(values),
                                       parts_.units, stop, report, parts_.resources.engine);
  if (!units || !config.privacy.constant_time) return units;
  // The length of an answer has no useful bound, so the time is a public part of the deadline.
  const double allowed = config.rounds.deadline_s / 4, used = seconds_since(began);
  if (used > allowed) {
    warnings_.push_back(Notice::warning(
        "time_exceeded",
        fmt::format("an evaluation took longer than the {:g} s that privacy.constant_time allows, "
                    "which other parties can see; raise federation.deadline_s",
                    allowed)));
  }
  wait_out(Seconds{allowed - std::fmod(used, allowed)}, stop);
  if (stop) return Error{Errc::cancelled, "stopped during an evaluation"};
  return units;
}

/// Where evaluation and training add up, the rounds that are left come first.
Status PrivateEvaluator::check_training_fits(const privacy::DpSgdParams& params,
                                             std::uint32_t round) const {
  const FederationConfig& config = parts_.site.config();
  if (round >= config.training_rounds()) return {};
  const std::uint64_t steps = config.run.steps_per_round;
  const privacy::DpAccount& training = parts_.site.engine().account();
  const auto rest = training.entry(round, round * steps, (config.run.rounds - round) * steps, 1);
  auto entry = rest;
  entry.mechanism = params.mechanism;
  const privacy::SampledGaussian event{1, params.noise_multiplier, 1};
  const auto fits = [&](const privacy::CohortAccount& cohort) {
    privacy::LedgerAccountant planned = cohort.accountant;
    planned.add(rest);
    return planned.account_for(entry).fits(event, params.delta, cohort.limit) &&
           (!planned.has_shared_noise() || planned.collusion_account_for(entry).fits(
                                               event, params.delta, params.collusion_budget));
  };
  if (std::ranges::all_of(training.cohorts(), fits)) return {};
  return Error{Errc::budget_exhausted,
               "the rest of its budget is needed for training; have a larger budget approved"};
}

}  // namespace hippocrypt::federation
