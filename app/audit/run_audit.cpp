#include "app/audit/run_audit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <tuple>

#include "app/audit/round_time.hpp"
#include "app/audit/site_audit.hpp"
#include "app/audit/step_sensitivity.hpp"
#include "app/audit/unit_sensitivity.hpp"
#include "app/common/scratch_folder.hpp"
#include "app/planning/placement/choice.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/records/runs/run_result.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "app/settings/run_lookup.hpp"
#include "base/file.hpp"
#include "base/phase_timer.hpp"
#include "federation/client/backend/hidden_states.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/common/run_record.hpp"
#include "model/files/open_weights.hpp"
#include "privacy/ledger/ledger.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {
namespace {

/// Hospitals whose rows have the same constants and steps.
struct SameMechanism {
  std::string hospitals;
  std::vector<privacy::LedgerRow> rows;
};

bool same_rows(const std::vector<privacy::LedgerRow>& a, const std::vector<privacy::LedgerRow>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const auto& x, const auto& y) {
    const auto key = [](const privacy::LedgerEntry& entry) {
      return std::tuple{entry.sampling_rate, entry.noise_multiplier, entry.clip, entry.steps,
                        entry.clipping};
    };
    return key(x.entry) == key(y.entry);
  });
}

class RunAudit {
 public:
  RunAudit(const AuditOptions& options, std::filesystem::path folder, federation::RunRecord record,
           ScratchFolder& scratch, ProgressListener& progress)
      : request_{options},
        folder_{std::move(folder)},
        record_{std::move(record)},
        scratch_{scratch},
        progress_{progress} {
    report_.run = record_.run;
    report_.delta = record_.delta;
  }

  Result<AuditReport> run() {
    const auto begin = std::chrono::steady_clock::now();
    HIPPOCRYPT_TRY_VOID(find_config());
    HIPPOCRYPT_TRY_VOID(audit_mechanisms());
    name_second_epsilon();
    if (config_) {
      HIPPOCRYPT_TRY_VOID(audit_members());
      HIPPOCRYPT_TRY_VOID(audit_steps());
      HIPPOCRYPT_TRY_VOID(audit_server_view());
    }
    if (report_.checks.empty()) {
      return Error{Errc::out_of_range, "there is nothing to audit: " + report_.skipped.front()};
    }
    report_.set_thresholds();
    const privacy::Statement model = statement_of_run(record_, folder_);
    if (model.status == privacy::StatementStatus::not_private)
      report_.not_private = headline(model);
    report_.seconds = seconds_since(begin);
    return std::move(report_);
  }

 private:
  bool is_chosen(const std::string& hospital) const {
    return request_.hospital.empty() || request_.hospital == hospital;
  }

  void name_second_epsilon() {
    std::optional<privacy::Collusion> worst;
    for (const auto& hospital : record_.hospitals) {
      const auto& own = hospital.collusion;
      if (is_chosen(hospital.name) && own && (!worst || own->epsilon > worst->epsilon)) worst = own;
    }
    if (worst)
      report_.skipped.push_back("the accounts' second epsilon: " + collusion_remark(*worst));
  }

  Status find_config() {
    std::optional<Invocation> named;
    if (!request_.config.empty()) named = Invocation{request_.config, request_.overrides};
    auto config = config_of_run(folder_, named);
    if (config) {
      config_ = std::move(config).value();
      if (config_->shares_noise())
        report_.skipped.emplace_back(
            "the shares of the noise: only masking can read one, so each check adds the whole "
            "noise of a sum");
      return restore_placement(config_->encryption, folder_);
    }
    if (named) return config.error();
    report_.skipped.push_back("membership inference, real steps and the server's view: " +
                              config.error().detail);
    return {};
  }

  Result<std::vector<privacy::LedgerRow>> rows_of(const federation::HospitalRecord& hospital) {
    std::vector<privacy::LedgerRow> rows;
    if (hospital.steps == 0) return rows;
    HIPPOCRYPT_TRY(const auto ledger, privacy::Ledger::open_to_read(folder_ / hospital.ledger));
    for (const auto& row : ledger.rows()) {
      const bool is_ours = row.entry.run == record_.run && row.entry.hospital == hospital.name;
      if (is_ours && is_dp_sgd(row.entry)) {
        rows.push_back(row);
      }
    }
    return rows;
  }

  Status audit_mechanisms() {
    std::vector<SameMechanism> mechanisms;
    for (const auto& hospital : record_.hospitals) {
      if (!is_chosen(hospital.name)) continue;
      HIPPOCRYPT_TRY(auto rows, rows_of(hospital));
      if (rows.empty()) {
        report_.skipped.push_back(hospital.name + "'s mechanism: it took no step in this run");
        continue;
      }
      const auto known =
          std::find_if(mechanisms.begin(), mechanisms.end(),
                       [&](const SameMechanism& other) { return same_rows(other.rows, rows); });
      if (known == mechanisms.end()) {
        mechanisms.push_back({hospital.name, std::move(rows)});
      } else {
        known->hospitals += ", " + hospital.name;
      }
    }
    for (auto& mechanism : mechanisms) HIPPOCRYPT_TRY_VOID(audit_one(std::move(mechanism)));
    return {};
  }

  Status audit_one(SameMechanism mechanism) {
    progress_.begin("mechanism of " + mechanism.hospitals, 4);
    MechanismAuditOptions options;
    options.rows = std::move(mechanism.rows);
    options.expected_lot = config_ ? config_->privacy.expected_lot : 1;
    options.delta = record_.delta;
    options.quick = request_.quick;
    options.on_stage = [this](const std::string& what) { progress_.advance(1, what); };
    auto audited = audit_mechanism(options);
    if (!audited && audited.error().code == Errc::out_of_range) {
      report_.skipped.push_back(mechanism.hospitals + "'s mechanism: " + audited.error().detail);
      return {};
    }
    HIPPOCRYPT_TRY(auto audit, std::move(audited));
    progress_.end("done");
    if (audit.checked_kinds < audit.kinds_of_steps) {
      report_.skipped.push_back(fmt::format(
          "{}: noise, sampler and sensitivity of {} of {} kinds of steps, those with more noise",
          mechanism.hospitals, audit.kinds_of_steps - audit.checked_kinds, audit.kinds_of_steps));
    }
    report_.add(mechanism.hospitals, std::move(audit.results));
    audit.results.clear();
    report_.epsilons.push_back({mechanism.hospitals, std::move(audit)});
    return {};
  }

  /// Index in the configuration, if it is there.
  std::optional<std::size_t> index_of(const std::string& hospital) const {
    for (std::size_t i = 0; i < config_->hospitals.size(); ++i) {
      if (config_->hospitals[i].name == hospital) return i;
    }
    return {};
  }

  SiteAuditOptions site_options(std::size_t hospital) {
    federation::FederationConfig probed = *config_;
    probed.privacy.noise = federation::NoiseMode::own;  // A probe cannot read a share.
    return {std::move(probed), hospital, scratch_.next(), request_.stop};
  }

  Status audit_members() {
    if (record_.adapter.empty()) {
      report_.skipped.push_back("membership inference: the run has no adapter yet");
      return {};
    }
    const auto warnings = check_evaluated_notes(folder_, *config_);
    if (!warnings) {
      report_.skipped.push_back("membership inference: " + warnings.error().detail);
      return {};
    }
    for (const Notice& warning : *warnings) progress_.note(warning);
    for (const auto& hospital : record_.hospitals) {
      const auto index = index_of(hospital.name);
      if (!is_chosen(hospital.name) || !index || hospital.steps == 0) continue;
      const std::size_t most = request_.quick ? 100 : 0;
      progress_.begin("patients of " + hospital.name, 1);
      auto scores = membership_scores(site_options(*index), adapter_folder(), most);
      if (!scores && scores.error().code == Errc::out_of_range) {
        report_.skipped.push_back(hospital.name + ": " + scores.error().detail);
        continue;
      }
      HIPPOCRYPT_TRY(const auto found, std::move(scores));
      progress_.end("done");
      auto report = privacy::audit::membership_inference(found.trained_on, found.held_out,
                                                         hospital.epsilon, record_.delta);
      report_.add(hospital.name, {report.result});
      report_.memberships.push_back({hospital.name, std::move(report)});
    }
    return {};
  }

  /// As recorded, or where the run folder is now.
  std::filesystem::path adapter_folder() const {
    const std::filesystem::path recorded{record_.adapter};
    return is_there(recorded) ? recorded : folder_ / recorded.filename();
  }

  /// All hospitals run the same code on the same settings, so the first one stands for them.
  Status audit_steps() {
    const auto hospital = std::ranges::find_if(record_.hospitals, [this](const auto& each) {
      return is_chosen(each.name) && index_of(each.name) && each.steps > 0;
    });
    if (hospital == record_.hospitals.end()) return {};
    const SiteAuditOptions options = site_options(*index_of(hospital->name));
    progress_.begin("steps of " + hospital->name, 2);
    HIPPOCRYPT_TRY(const LocalSteps steps, open_local_steps(options));
    HIPPOCRYPT_TRY_VOID(audit_sensitivity(hospital->name, options, steps));
    progress_.advance(1);
    if (config_->privacy.constant_time) {
      for (const federation::Stage& stage : federation::Parts{options.config}.stages()) {
        if (stage.steps == 0) continue;
        HIPPOCRYPT_TRY_VOID(
            add_or_skip(hospital->name, check_round_time(options, steps, !stage.passes_model())));
      }
    } else if (!config_->encryption.uses_server() || config_->head.rounds > 0) {
      report_.skipped.emplace_back(
          "round time: without privacy.constant_time the duration of a round depends on its batch "
          "sizes");
    }
    progress_.end("done");
    return {};
  }

  Status audit_sensitivity(const std::string& hospital, const SiteAuditOptions& options,
                           const LocalSteps& steps) {
    auto probe = StepProbe::create(options, steps);
    if (!probe) return add_or_skip(hospital, probe.error());
    HIPPOCRYPT_TRY_VOID(add_or_skip(hospital, check_step_sensitivity(*probe)));
    for (const auto unit : {privacy::PrivacyUnit::patient, privacy::PrivacyUnit::note}) {
      HIPPOCRYPT_TRY_VOID(add_or_skip(hospital, check_unit_sensitivity(*probe, unit)));
    }
    return {};
  }

  Status add_or_skip(const std::string& hospital, Result<privacy::audit::CheckResult> result) {
    if (result) {
      report_.add(hospital, {std::move(result).value()});
      return {};
    }
    if (result.error().code != Errc::out_of_range) return result.error();
    report_.skipped.push_back(hospital + ": " + result.error().detail);
    return {};
  }

  Status audit_server_view() {
    if (!config_->encryption.uses_server()) {
      report_.skipped.push_back("the server's view: a local backend sends nothing to a server");
      return {};
    }
    HIPPOCRYPT_TRY(const auto shape, model::open_config(config_->model.path.string()));
    if (config_->encryption.blocks_at_server(shape->blocks) <= skipped_blocks(*config_, shape)) {
      report_.skipped.emplace_back(
          "the server's view: it only computes hidden states, and sees no step");
      return {};
    }
    for (const auto& hospital : record_.hospitals) {
      const auto index = index_of(hospital.name);
      if (!is_chosen(hospital.name) || !index) continue;
      if (config_->head.rounds > 0) {
        progress_.begin("features of " + hospital.name, 1);
        HIPPOCRYPT_TRY_VOID(
            add_or_skip(hospital.name, check_feature_traffic(site_options(*index))));
        progress_.end("done");
      }
      if (!config_ || !federation::Parts{*config_}.model_stage()) return {};
      const std::size_t usual = request_.quick ? 8 : 30;
      const std::size_t steps = request_.server_steps > 0 ? request_.server_steps : usual;
      progress_.begin("server's view of " + hospital.name, steps + 1);
      HIPPOCRYPT_TRY(const auto observed,
                     observe_steps(site_options(*index), steps, SentTiles::constant,
                                   [this] { progress_.advance(1); }));
      progress_.end("done");
      SeededSequence sequence{1, "permutations of steps"};
      report_.add(hospital.name, privacy::audit::check_server_view(observed, sequence));
      return {};  // one hospital shows what all of them send
    }
    return {};
  }

  const AuditOptions& request_;
  std::filesystem::path folder_;
  federation::RunRecord record_;
  ScratchFolder& scratch_;
  ProgressListener& progress_;
  std::optional<federation::FederationConfig> config_;
  AuditReport report_;
};

}  // namespace

Result<AuditReport> audit_run(const AuditOptions& options, ProgressListener& progress) {
  HIPPOCRYPT_TRY(const auto folder, find_run(options.run));
  HIPPOCRYPT_TRY(auto record, federation::load_run_record(folder));
  const auto has_name = [&](const auto& hospital) { return hospital.name == options.hospital; };
  if (!options.hospital.empty() &&
      std::none_of(record.hospitals.begin(), record.hospitals.end(), has_name)) {
    return Error{Errc::invalid_config,
                 "--hospital " + options.hospital + ": the run has no such hospital"};
  }
  HIPPOCRYPT_TRY(const auto scratch, ScratchFolder::create("audit"));
  return RunAudit{options, folder, std::move(record), *scratch, progress}.run();
}

}  // namespace hippocrypt::app
