#include "privacy/registry/cohort_members.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/hmac.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/registry/account_overlap.hpp"
#include "privacy/registry/split_record.hpp"
#include "privacy/registry/withdrawal_record.hpp"

namespace hippocrypt::privacy {
namespace {

std::filesystem::path cohort_folder(const std::filesystem::path& home,
                                    const std::string& hospital) {
  return home / "cohorts" / hospital;
}

std::vector<std::string> names_of_tag_files(const std::filesystem::path& folder) {
  std::vector<std::string> names;
  for (const auto& file : folder_entries(folder)) {
    if (file.extension() == ".tags") names.push_back(file.stem().string());
  }
  return names;
}

/// Unlike the tags of notes, these must not be deleted when they are damaged.
Result<NoteTags> read_patient_tags(const std::filesystem::path& file) {
  auto tags = read_tags(file);
  if (tags || tags.error().code != Errc::malformed) return tags;
  return Error{Errc::malformed, file.string() + " is damaged; restore it from a backup"};
}

/// Without a rule, it says that the data set's patients were recorded under some rule.
std::uint64_t data_set_tag(const Hash256& dataset, std::optional<std::uint64_t> rule) {
  Sha256 hash;
  hash.add(dataset);
  if (rule) hash.add_u64(*rule);
  return tag_of(hash.finish());
}

}  // namespace

CohortMembers::CohortMembers(std::filesystem::path home, std::string hospital, const HomeKey& key)
    : home_{std::move(home)},
      hospital_{std::move(hospital)},
      keys_{key},
      fingerprint_key_{key.for_fingerprints()},
      note_key_{key.for_note_tags()} {}

Result<CohortMembers> CohortMembers::read(const std::filesystem::path& home,
                                          const std::string& hospital, const HomeKey& key) {
  CohortMembers members{home, hospital, key};
  for (const std::string& cohort : cohorts_of(home, hospital)) {
    HIPPOCRYPT_TRY(members.cohorts_[cohort],
                   read_patient_tags(cohort_folder(home, hospital) / (cohort + ".tags")));
  }
  HIPPOCRYPT_TRY_VOID(members.read_withdrawn());
  members.split_rule_ = split_id_rule(home, hospital);
  return members;
}

std::vector<std::string> CohortMembers::cohorts_of(const std::filesystem::path& home,
                                                   const std::string& hospital) {
  return names_of_tag_files(cohort_folder(home, hospital));
}

Status CohortMembers::read_withdrawn() {
  HIPPOCRYPT_TRY(KeyedTags own, withdrawn_from_account(home_, hospital_));
  HIPPOCRYPT_TRY(KeyedTags others, withdrawn_without_account(home_));
  std::erase_if(others, [this](std::uint64_t id) { return standing_of(id).cohort != nullptr; });
  withdrawn_ = NoteTags{std::move(own), {}}.joined({std::move(others), {}});
  return {};
}

std::size_t CohortMembers::size() const {
  std::size_t count = 0;
  for (const auto& [cohort, members] : cohorts_) count += members.certain.size();
  return count;
}

Hash256 CohortMembers::keyed_fingerprint(const Hash256& fingerprint) const {
  return HmacSha256{fingerprint_key_}.add(fingerprint).finish();
}

std::vector<CohortMembers::Standing> CohortMembers::standings(
    std::span<const std::uint64_t> patients) const {
  std::vector<Standing> found(patients.size());
  keys_.for_each_index(patients.size(), [&](const TagKeys& keys, std::size_t i) {
    found[i] = standing_of(keys.patient(patients[i]));
  });
  return found;
}

CohortMembers::Standing CohortMembers::standing_of(std::uint64_t keyed) const {
  Standing found{.has_withdrawn = has_tag(withdrawn_.certain, keyed)};
  for (const auto& [cohort, members] : cohorts_) {
    if (has_tag(members.certain, keyed)) found.cohort = &cohort;
  }
  return found;
}

bool CohortMembers::holds_patients_of(const LedgerEntry& entry, const std::string& cohort,
                                      std::optional<std::uint64_t> rule) const {
  const auto members = cohorts_.find(cohort);
  return members != cohorts_.end() &&
         has_tag(members->second.likely, data_set_tag(entry.dataset, rule));
}

bool CohortMembers::split_record_has(const LedgerRow& row,
                                     const std::optional<IdRule>& rule) const {
  // Some releases that called themselves 0.1.0 wrote such rows without keeping the record.
  const bool was_recorded = row.version == 4 && row.entry.split == PatientSplit::id_hash &&
                            row.entry.software_version != "0.1.0";
  if (!was_recorded || split_rule_.certain.empty()) return false;
  return !rule ||
         (rule->of_split && NoteTags{{*rule->of_split}, {}}.keyed(note_key_) == split_rule_);
}

bool CohortMembers::needs_split_record(std::span<const LedgerRow> rows, const IdRule& rule) const {
  return std::ranges::any_of(rows, [&](const LedgerRow& row) {
    return spends_budget(row.entry) && split_record_has(row, rule) &&
           !holds_patients_of(row.entry, first_cohort, rule.tag);
  });
}

std::vector<std::string> CohortMembers::unrecognised_runs(std::span<const LedgerRow> rows,
                                                          const std::optional<IdRule>& rule,
                                                          const std::string& joined) const {
  const auto tag = rule ? std::optional{rule->tag} : std::nullopt;
  std::vector<std::string> runs;
  for (const LedgerRow& row : rows) {
    if (!spends_budget(row.entry) || std::ranges::count(runs, row.entry.run) > 0) continue;
    const auto is_missing = [&](const std::string& cohort) {
      return cohort != joined && !holds_patients_of(row.entry, cohort, tag) &&
             !split_record_has(row, rule);
    };
    if (std::ranges::any_of(privacy::cohorts_of(row.entry), is_missing))
      runs.push_back(row.entry.run);
  }
  return runs;
}

std::vector<std::string> CohortMembers::unlisted_runs(std::span<const LedgerRow> rows) const {
  std::vector<std::string> runs;
  for (const LedgerRow& row : rows) {
    const LedgerEntry& entry = row.entry;
    if (spends_budget(entry) && std::ranges::count(runs, entry.run) == 0 &&
        !holds_patients_of(entry, privacy::cohorts_of(entry).front(), std::nullopt))
      runs.push_back(entry.run);
  }
  return runs;
}

Status CohortMembers::check_recognised(std::span<const LedgerRow> rows, const IdRule& rule,
                                       const std::string& joined) const {
  const std::vector<std::string> runs = unrecognised_runs(rows, rule, joined);
  if (runs.empty()) return {};
  const std::vector<std::string> unrecorded = unrecognised_runs(rows, std::nullopt, joined);
  if (unrecorded.empty()) {
    return Error{
        Errc::mismatch,
        fmt::format("the patient IDs of {} come from another column or pattern than in the "
                    "run {}, so returning patients could be taken for new ones; if they "
                    "are the same IDs, give the column its earlier name, and keep "
                    "patient_pattern as it was",
                    hospital_, listed_accounts(runs))};
  }
  return Error{
      Errc::mismatch,
      fmt::format("the account '{}' has no record of the patients of the run {}, so nobody "
                  "can be taken for new; record them from that run's notes with "
                  "`hippocrypt ledger recognise {}`, or restore the ledger home if it has "
                  "lost files",
                  hospital_, listed_accounts(unrecorded), unrecorded.front())};
}

Status CohortMembers::add(const std::string& cohort, NoteTags tags, const RunPatients& run) {
  // Rows of early releases, and those beside them, name their notes without a key.
  for (const Hash256& dataset : {keyed_fingerprint(run.fingerprint), run.fingerprint}) {
    tags.likely.push_back(data_set_tag(dataset, run.rule.tag));
    tags.likely.push_back(data_set_tag(dataset, std::nullopt));
  }
  tags.settle();
  NoteTags& members = cohorts_[cohort];
  NoteTags all = members.joined(tags);
  if (all == members) return {};
  HIPPOCRYPT_TRY_VOID(write_tags(cohort_folder(home_, hospital_) / (cohort + ".tags"), all));
  members = std::move(all);
  return {};
}

Status CohortMembers::enrol(const RunPatients& run) {
  std::vector<NoteTags> lists;
  for (const CohortPatients& own : run.cohorts) {
    NoteTags& tags = lists.emplace_back(NoteTags{keys_.patients(own.patients), {}});
    tags.settle();
    bool is_taken = common_notes(tags, withdrawn_) > 0;
    for (const auto& [cohort, members] : cohorts_)
      is_taken |= cohort != own.cohort && common_notes(tags, members) > 0;
    if (!is_taken) continue;
    return Error{Errc::mismatch,
                 fmt::format("since the notes of {} were read, some of their patients have joined "
                             "another cohort or have withdrawn; start the command again",
                             hospital_)};
  }
  for (std::size_t i = 0; i < lists.size(); ++i)
    HIPPOCRYPT_TRY_VOID(add(run.cohorts[i].cohort, std::move(lists[i]), run));
  return {};
}

Status CohortMembers::enrol_past_run(RunPatients run) {
  for (CohortPatients& own : run.cohorts) {
    const std::vector<Standing> known = standings(own.patients);
    PatientTags others;
    for (std::size_t i = 0; i < known.size(); ++i) {
      if (known[i].cohort == nullptr) others.push_back(own.patients[i]);
    }
    HIPPOCRYPT_TRY_VOID(add(own.cohort, {keys_.patients(others), {}}, run));
  }
  return {};
}

}  // namespace hippocrypt::privacy
