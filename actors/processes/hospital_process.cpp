#include "actors/processes/hospital_process.hpp"

#include <fmt/format.h>

#include <caf/all.hpp>
#include <chrono>

#include "actors/actor_threads.hpp"
#include "actors/processes/known_keys.hpp"
#include "actors/processes/members.hpp"
#include "actors/processes/participation.hpp"
#include "actors/processes/roster_consent.hpp"
#include "actors/run_observer.hpp"
#include "base/file.hpp"
#include "base/file_lock.hpp"
#include "base/net/identity/revoked.hpp"
#include "base/phase_timer.hpp"
#include "base/plain_name.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/adapter/cap_rule.hpp"
#include "federation/adapter/study_origin.hpp"
#include "federation/client/state/ledger_statement.hpp"
#include "federation/client/state/own_account.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/round_messages.hpp"
#include "federation/common/run_name.hpp"
#include "federation/common/site_messages.hpp"
#include "federation/report/run_start.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::actors {
namespace {

using Clock = std::chrono::steady_clock;
using federation::Welcome;

Result<Own> make_own(const HospitalProcessOptions& options) {
  const auto& tls = options.aggregator.tls;
  HIPPOCRYPT_TRY(auto authority, net::TrustAnchor::load(tls.authority, tls.revoked));
  if (options.config.encryption.uses_server() && options.servers.empty()) {
    return Error{Errc::invalid_config,
                 "the federation's backend needs blind servers, but this hospital's file has no "
                 "[[server]] section"};
  }
  HIPPOCRYPT_CHECK(options.hints != nullptr || !options.config.encryption.uses_server());
  HIPPOCRYPT_TRY_VOID(federation::begins_account(options.config, options.index));
  auto key = federation::secagg::IdentityKey::load(options.signing_key);
  if (!key && key.error().code == Errc::not_found) {
    return Error{Errc::not_found, options.signing_key.string() +
                                      ": no such file; it must be the signing key that `hippocrypt "
                                      "provision request` made next to the certificate's key"};
  }
  if (!key) return std::move(key).error();
  return Own{options, options.config.hospitals[options.index], std::move(authority),
             std::make_shared<const federation::secagg::IdentityKey>(std::move(*key))};
}

/// Errors: malformed, those of federation::check_settings.
Status check_welcome(const Own& own, const Welcome& welcome) {
  if (is_plain_name(welcome.run)) return check_settings(welcome, own.options.config);
  return Error{Errc::malformed, "the aggregator sent an invalid run name"};
}

/// Errors: those of check_members and check_known_keys, mismatch.
Result<SecurePart> secure_part(const Own& own, const Welcome& welcome) {
  const auto& config = own.options.config;
  HIPPOCRYPT_TRY(const auto members, check_members(config, welcome.certificates, own.authority));
  if (members.facts[own.options.index].signing_key != own.identity->public_part()) {
    return Error{Errc::mismatch, own.options.signing_key.string() +
                                     " is not the signing key of this hospital's certificate; "
                                     "restore the key that the certificate was requested with"};
  }
  if (config.masks_sums())
    HIPPOCRYPT_TRY_VOID(check_known_keys(config, members, own.options.folder));
  HIPPOCRYPT_TRY(const auto terms, secure_terms(config, members, welcome.run));
  return SecurePart{terms, own.identity};
}

/// A run is paid for anew, so nobody slips from one into another because an aggregator has lost its
/// folder. Errors: invalid_config (the aggregator holds another run than the user has named, or
/// than the one that this hospital has paid for and not finished).
Status check_run(const Own& own, const std::string& run) {
  const auto& options = own.options;
  if (!options.run.empty()) {
    if (federation::is_run_of(run, options.run)) return {};
    return Error{
        Errc::invalid_config,
        fmt::format("the aggregator's run is {}, but this hospital was told to take part in {}",
                    run, options.run)};
  }
  const auto open = federation::unfinished_run(options.folder, own.hospital.name);
  if (!open || *open == run) return {};
  return Error{
      Errc::invalid_config,
      fmt::format(
          "the aggregator's run is {}, but this hospital has not finished {}; a new run spends "
          "privacy budget from its first round, so join with --run {} only if you want that",
          run, *open, run)};
}

/// This hospital's folder of the run, whether it is new or not; what was finished stays so.
Result<RunResult> open_own_run(const Own& own, const std::string& run) {
  const auto folder = own.options.folder / run;
  auto record = federation::start_record(own.options.config, {&own.hospital, 1}, folder);
  const auto before = federation::load_run_record(folder);
  if (!before && before.error().code != Errc::not_found) return before.error();
  if (!before) HIPPOCRYPT_TRY_VOID(own.options.may_begin);
  if (before && before->status == federation::RunStatus::finished)
    return RunResult{folder, *before};
  if (before) {
    record.rounds = before->rounds;
    record.seconds = before->seconds;
  }
  HIPPOCRYPT_TRY_VOID(create_private_folder(folder));
  std::error_code failure;
  std::filesystem::create_directories(folder / "hospitals" / own.hospital.name, failure);
  if (failure) return Error{Errc::io, folder.string() + ": " + failure.message()};
  HIPPOCRYPT_TRY_VOID(federation::save_run_record(folder, record));
  return RunResult{folder, std::move(record)};
}

/// A hospital cannot know whether the others will be able to continue.
Error stopped(const federation::RunEnded& end, bool is_spent = false, bool has_rounds = false) {
  std::string text = "the run stopped: " + end.reason +
                     (is_spent ? "; this hospital pays for no further round"
                               : "; the same command continues it once the aggregator does");
  if (has_rounds)
    text += ", and `hippocrypt finish RUN` keeps the model of the last completed round";
  return {is_spent ? Errc::budget_exhausted : Errc::unavailable, std::move(text)};
}

/// Whether the hospital's budget did not allow the round that this is about; `before` for all else.
bool is_spent_after(const Heard& heard, bool before) {
  const auto* event = std::get_if<federation::metrics::Event>(&heard);
  const auto* part = event == nullptr ? nullptr : std::get_if<federation::metrics::Hospital>(event);
  if (part == nullptr) return before;
  return part->status == to_string(federation::AbsenceCause::sat_out);
}

/// Errors: cancelled, unavailable (the run stopped), those of ledger_status and of decoding a
/// Welcome.
Result<Welcome> wait_for_welcome(const Own& own, Participation& participation) {
  std::optional<Result<Welcome>> welcome;
  while (!welcome) {
    if (*own.options.stop) return Error{Errc::cancelled, "stopped before the run began"};
    HIPPOCRYPT_TRY_VOID(participation.ledger_status());
    participation.receive([&](const Heard& heard) {
      if (const auto* event = std::get_if<Event>(&heard)) {
        own.options.on_event(*event);
      } else if (const auto* ended = std::get_if<federation::RunEnded>(&heard)) {
        welcome = stopped(*ended);
      } else if (const auto* error = std::get_if<Error>(&heard)) {
        welcome = *error;
      } else if (const auto* first = std::get_if<Welcome>(&heard)) {
        welcome = *first;
      }
    });
  }
  return std::move(*welcome);
}

/// Until the hospital's actor has ended. Errors: cancelled, unavailable (the run stopped), those of
/// check_welcome, ledger_status and origin_status, mismatch (the aggregator holds another run by
/// now), and why the hospital could not begin or go on.
Status take_part(const Own& own, const Welcome& first, Participation& participation,
                 RunObserver& observer, const std::function<Status(ByteView)>& check_origin) {
  Status outcome;
  std::optional<Error> cause;
  bool is_spent = false;
  while (outcome && !participation.hospital_end()) {
    if (*own.options.stop) {
      return Error{Errc::cancelled, "stopped by the user; the same command continues the run"};
    }
    HIPPOCRYPT_TRY_VOID(participation.ledger_status());
    HIPPOCRYPT_TRY_VOID(participation.origin_status());
    participation.receive([&](const Heard& heard) {
      if (const auto* again = std::get_if<Welcome>(&heard)) {
        if (again->run != first.run) {
          outcome = Error{Errc::mismatch, "the aggregator has begun another run, " + again->run};
        } else {
          outcome = check_welcome(own, *again);
        }
      } else if (const auto* ended = std::get_if<federation::RunEnded>(&heard)) {
        outcome = stopped(*ended, is_spent, observer.rounds() > 0);
      } else if (const auto* error = std::get_if<Error>(&heard)) {
        cause = *error;  // the aggregator is yet to hear that
        if (participation.is_shut_out()) outcome = *error;
      } else {
        const auto* origin = std::get_if<federation::RunOrigin>(&heard);
        if (origin != nullptr && own.options.is_capped == true)
          outcome = federation::check_cap_rule(origin->document, own.options.config);
        is_spent = is_spent_after(heard, is_spent);
        observer.hear(heard);
        if (origin != nullptr && outcome) outcome = check_origin(origin->document);
      }
    });
  }
  // A service is started again after a run has stopped, but must not be after a failed check.
  return cause && (outcome || cause->code == Errc::tampered) ? Status{*cause} : outcome;
}

/// Errors: unavailable (why the hospital could not take part).
Status conclude(const Own& own, const Participation& participation, RunObserver& observer,
                RunResult& result) {
  auto& record = result.record;
  const std::string& failure = record.hospitals.front().failure;
  if (!failure.empty()) return Error{Errc::unavailable, own.hospital.name + ": " + failure};
  if (!observer.final_adapter()) {
    return Error{Errc::unavailable, "the hospital's actor ended: " + *participation.hospital_end()};
  }
  const auto& config = own.options.config;
  HIPPOCRYPT_TRY(const auto model_config, model::open_config(config.model.path.string()));
  HIPPOCRYPT_TRY(auto start, federation::make_initial_adapter(config, model_config));
  HIPPOCRYPT_TRY_VOID(observer.keep_evaluation(config));
  HIPPOCRYPT_TRY_VOID(observer.keep_adapter(
      config, std::move(start), federation::run_in_ledgers(config, record, result.run_folder)));
  result.heldout = observer.heldout_sizes();
  return {};
}

/// Returns a signed statement of what the hospital has spent after its part in a round.
federation::BudgetStatement statement_of(const Own& own, const std::string& run,
                                         const federation::metrics::Hospital& part) {
  const std::string unit =
      federation::reported_unit(own.options.config.privacy, own.hospital.name) +
      federation::reported_collusion(federation::collusion_of(part));
  federation::BudgetStatement statement{own.hospital.name, run,        part.round, part.epsilon,
                                        part.delta,        part.steps, unit};
  statement.signature = own.identity->sign(federation::statement_bytes(statement));
  return statement;
}

/// Returns the same for the end of its part in the run.
federation::BudgetStatement statement_of(const Own& own, const federation::RunRecord& record) {
  const auto& spent = record.hospitals.front();
  federation::metrics::Hospital part;
  part.round = record.rounds;
  part.epsilon = spent.epsilon;
  federation::set_collusion(part, spent.collusion);
  part.delta = record.delta + spent.delta_overflow;
  part.steps = spent.steps;
  return statement_of(own, record.run, part);
}

/// Whom the run's observer tells: the user, and the aggregator of every round's budget where the
/// hospital wants that. The parts outlive it.
OnEvent listeners(const Own& own, const std::string& run, Participation& participation) {
  const auto& options = own.options;
  return [&](const federation::metrics::Event& event) {
    options.on_event(event);
    const auto* part = std::get_if<federation::metrics::Hospital>(&event);
    if (part == nullptr) return;
    participation.leave_witness();
    // The last round's figure counts as final, so it waits for the last evaluation.
    const bool is_early =
        options.config.evaluation.is_enabled() && part->round == options.config.run.rounds;
    if (options.report_budget && !is_early)
      participation.report_budget(statement_of(own, run, *part));
  };
}

/// The rest of a run that this hospital may join. Errors: those of its parts.
Status hold_run(const Own& own, const Welcome& welcome, Participation& participation,
                RunObserver& observer, RunResult& result) {
  HIPPOCRYPT_TRY(const auto secure, secure_part(own, welcome));
  std::vector<std::string> public_runs;
  const auto& notes = own.options.resources.notes;
  if (notes && notes->config().privacy.ledger == federation::LedgerPlace::dataset) {
    // Starting the hospital reports notes that cannot be read.
    if (const auto read = notes->of(own.options.index)) {
      HIPPOCRYPT_TRY(public_runs, federation::public_runs_on_notes(notes->config(), **read));
    }
  }
  privacy::ModelHistory told = own.options.inherited;
  const auto check_origin = [&](ByteView document) -> Status {
    HIPPOCRYPT_TRY(const auto origin, federation::ReceivedOrigin::decode(document));
    for (const Notice& notice : origin.news(own.options.config, own.options.stated_hospitals, told))
      observer.take(federation::metrics::event_of(notice));
    return federation::check_received_origin(public_runs, result.run_folder);
  };
  HIPPOCRYPT_TRY_VOID(participation.start_hospital(result, secure));
  HIPPOCRYPT_TRY_VOID(take_part(own, welcome, participation, observer, check_origin));
  if (own.options.config.evaluation.is_enabled()) participation.leave_witness();
  return conclude(own, participation, observer, result);
}

Result<RunResult> take_part(const Own& own, Participation& participation) {
  const auto began = Clock::now();
  if (const Status connected = participation.connect(); !connected) {
    return net::is_revocation(connected.error()) ? revoked_hospital_error() : connected.error();
  }
  HIPPOCRYPT_TRY(const auto welcome, wait_for_welcome(own, participation));
  HIPPOCRYPT_TRY_VOID(check_welcome(own, welcome));
  HIPPOCRYPT_TRY_VOID(check_run(own, welcome.run));
  // The origin follows the welcome, and other settings are the more telling cause.
  HIPPOCRYPT_TRY_VOID(participation.origin_status());
  HIPPOCRYPT_TRY(auto result, open_own_run(own, welcome.run));
  if (result.record.status != federation::RunStatus::finished) {
    const auto& options = own.options;
    HIPPOCRYPT_TRY(const auto claim, federation::claim_run(result.run_folder));
    if (options.on_run_folder) HIPPOCRYPT_TRY_VOID(options.on_run_folder(result.run_folder));
    RunObserver observer{result.run_folder, result.record,
                         listeners(own, welcome.run, participation)};
    observer.take(federation::metrics::run_start(options.config, result.record, options.is_capped));
    const auto outcome = hold_run(own, welcome, participation, observer, result);
    result.record.seconds += seconds_since(began);
    // Whatever went wrong, the same command may go on.
    HIPPOCRYPT_TRY_VOID(observer.end(outcome, true));
  }
  if (own.options.report_budget) participation.report_budget(statement_of(own, result.record));
  participation.say_done();
  return result;
}

/// A second process for the same hospital would take the session of the first. Errors: unavailable,
/// io.
Result<FileLock> claim_hospital(const HospitalProcessOptions& options) {
  auto claim = FileLock::try_take(options.folder / "lock");
  if (claim || claim.error().code != Errc::unavailable) return claim;
  return Error{Errc::unavailable,
               "another process already takes part for this hospital, with the "
               "folder " +
                   options.folder.string() + "; stop it first, or let it continue"};
}

}  // namespace

Result<RunResult> join_federation(const HospitalProcessOptions& options) {
  HIPPOCRYPT_TRY_VOID(
      check_consent(options.config, options.index, options.signing_key, options.shared_noise));
  HIPPOCRYPT_TRY(const auto claim, claim_hospital(options));
  HIPPOCRYPT_TRY(const auto own, make_own(options));
  ActorThreads threads;
  Participation participation{threads.system, own};
  return take_part(own, participation);
}

}  // namespace hippocrypt::actors
