#include "app/patients/patient_uses.hpp"

#include <algorithm>

#include "federation/client/state/ledger_statement.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/registry/account_list.hpp"
#include "privacy/registry/hospital_account.hpp"

namespace hippocrypt::app {
namespace {

bool has_name(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::count(names, name) > 0;
}

void add_name(std::vector<std::string>& names, const std::string& name) {
  if (!has_name(names, name)) names.push_back(name);
}

bool has_any_tag(std::span<const std::uint64_t> all, const privacy::KeyedTags& tags) {
  return std::ranges::any_of(tags, [all](std::uint64_t tag) { return privacy::has_tag(all, tag); });
}

/// Holds what is needed to look up many patients in one account.
class AccountReader {
 public:
  AccountReader(AccountUse blank, std::vector<privacy::LedgerRow> rows,
                const privacy::CohortMembers& members)
      : blank_{std::move(blank)}, rows_{std::move(rows)}, members_{members} {}

  AccountUse use_of(const privacy::KeyedTags& ids) {
    std::vector<std::string> cohorts;
    for (const std::uint64_t id : ids) {
      if (const std::string* cohort = members_.standing_of(id).cohort) add_name(cohorts, *cohort);
    }
    if (!by_cohorts_.contains(cohorts)) by_cohorts_.emplace(cohorts, use_in(cohorts));
    return by_cohorts_.at(cohorts);
  }

 private:
  /// Composes the rows that may have used a patient of these cohorts, as if they were one account.
  AccountUse use_in(const std::vector<std::string>& cohorts) const {
    AccountUse use = blank_;
    use.cohorts = cohorts;
    use.are_ids_in_doubt &= !cohorts.empty();
    // A patient of a named cohort was found to be new, so no unlisted run has used them.
    const auto unlisted =
        cohorts.empty() ? members_.unlisted_runs(rows_) : std::vector<std::string>{};
    std::vector<privacy::LedgerRow> own;
    for (const privacy::LedgerRow& row : rows_) {
      const auto is_charged = [&row](const auto& cohort) {
        return is_of_cohort(row.entry, cohort);
      };
      const bool may_have_used = use.are_ids_in_doubt || std::ranges::any_of(cohorts, is_charged) ||
                                 has_name(unlisted, row.entry.run);
      if (!privacy::spends_budget(row.entry) || !may_have_used) continue;
      own.emplace_back(row).entry.cohorts.clear();
      // Under two IDs, a patient may have been both trained on and scored.
      if (use.are_ids_in_doubt || cohorts.size() > 1)
        own.back().entry.split = privacy::PatientSplit::unknown;
      add_name(use.runs, row.entry.run);
    }
    if (!own.empty()) use.spent = privacy::guarantee_of(own, own.back().entry.delta);
    return use;
  }

  const AccountUse blank_;
  const std::vector<privacy::LedgerRow> rows_;
  const privacy::CohortMembers& members_;
  std::map<std::vector<std::string>, AccountUse> by_cohorts_;
};

Status add_account_uses(const WithdrawalScope& scope, const std::string& account,
                        std::vector<PatientUse>& uses) {
  const std::filesystem::path& home = scope.request.home;
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home));
  const auto members = privacy::CohortMembers::read(home, account, registry.key);
  if (!scope.names.contains(account)) {
    // The damage of another hospital's account stops no withdrawal.
    for (std::size_t i = 0; members && i < uses.size(); ++i) {
      const auto is_member = [&members](auto id) {
        return members->standing_of(id).cohort != nullptr;
      };
      if (std::ranges::any_of(scope.patients[i], is_member))
        uses[i].other_hospitals.insert(account);
    }
    return {};
  }
  if (!members) return members.error();
  HIPPOCRYPT_TRY(auto rows, privacy::HospitalAccount::preview({home, account, {}}));
  const bool is_in_doubt = !privacy::known_overlaps(home, account).doubtful_cohorts.empty();
  AccountReader reader{
      {.hospital = account, .are_ids_in_doubt = is_in_doubt}, std::move(rows), *members};
  for (std::size_t i = 0; i < uses.size(); ++i) {
    uses[i].accounts.push_back(reader.use_of(scope.patients[i]));
    uses[i].had_withdrawn |= has_any_tag(members->withdrawn(), scope.patients[i]);
  }
  return {};
}

/// Returns whether the run may have read any of the patients.
Result<bool> add_reader(const WithdrawalScope& scope, const KnownRun& run,
                        std::vector<PatientUse>& uses) {
  if (!run.is_recorded) return scope.concerns(run);
  HIPPOCRYPT_TRY(const auto read, federation::patients_of_run(scope.request.home, run.about));
  bool may_have_read = !run.about.has_ids && scope.concerns(run);
  for (std::size_t i = 0; i < uses.size(); ++i) {
    if (!has_any_tag(read, scope.patients[i])) continue;
    if (scope.concerns(run)) {
      uses[i].read_by.insert(run.about.run);
      may_have_read = true;
    } else {
      uses[i].other_hospitals.insert(run.about.hospital);
    }
  }
  return may_have_read;
}

bool descends_from_any(const KnownRun& run, const std::vector<std::string>& ancestors) {
  const auto record = federation::load_run_record(run.folder);
  if (run.folder.empty() || !record) return false;
  const auto history = federation::history_of_run(*record, run.folder);
  return history && std::ranges::any_of(history->runs, [&ancestors](const auto& earlier) {
           return earlier.lacks_noise() && has_name(ancestors, earlier.run);
         });
}

/// Adds the runs that only the accounts name.
void add_runs_of_accounts(const WithdrawalScope& scope, PatientUses& uses) {
  const auto is_known = [&scope](const std::string& name) {
    return std::ranges::any_of(scope.runs,
                               [&name](const auto& run) { return run.about.run == name; });
  };
  for (const std::string& name : scope.names) {
    const privacy::KnownOverlaps known = privacy::known_overlaps(scope.request.home, name);
    for (const std::string& run : known.public_runs) add_name(uses.runs_without_noise, run);
    for (const std::string& run : known.internal_runs) {
      if (is_known(run)) continue;
      add_name(uses.runs_without_noise, run);
      add_name(uses.runs_not_found, run);
    }
  }
  for (const PatientUse& patient : uses.patients) {
    for (const AccountUse& account : patient.accounts) {
      for (const std::string& run : account.runs) {
        if (!is_known(run)) add_name(uses.runs_not_found, run);
      }
    }
  }
}

}  // namespace

bool PatientUse::is_on_record() const {
  return !read_by.empty() ||
         std::ranges::any_of(accounts, [](const AccountUse& one) { return !one.cohorts.empty(); });
}

Result<PatientUses> find_uses(const WithdrawalScope& scope) {
  PatientUses uses{std::vector<PatientUse>(scope.patients.size())};
  HIPPOCRYPT_TRY(const auto withdrawn, privacy::withdrawn_without_account(scope.request.home));
  std::vector<std::string> accounts = privacy::account_names(scope.request.home);
  std::stable_partition(accounts.begin(), accounts.end(),
                        [&](const auto& one) { return one == scope.request.hospital; });
  for (const std::string& account : accounts)
    HIPPOCRYPT_TRY_VOID(add_account_uses(scope, account, uses.patients));
  for (std::size_t i = 0; i < scope.patients.size(); ++i) {
    PatientUse& use = uses.patients[i];
    if (use.accounts.empty()) use.had_withdrawn = has_any_tag(withdrawn, scope.patients[i]);
  }
  for (const KnownRun& run : scope.runs) {
    HIPPOCRYPT_TRY(const bool may_have_read, add_reader(scope, run, uses.patients));
    if (may_have_read && run.about.lacks_noise) add_name(uses.runs_without_noise, run.about.run);
    if (may_have_read && run.folder.empty()) add_name(uses.runs_not_found, run.about.run);
  }
  add_runs_of_accounts(scope, uses);
  for (const KnownRun& run : scope.runs) {
    if (!uses.runs_without_noise.empty() && descends_from_any(run, uses.runs_without_noise))
      add_name(uses.runs_without_noise, run.about.run);
  }
  return uses;
}

}  // namespace hippocrypt::app
