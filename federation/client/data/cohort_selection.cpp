#include "federation/client/data/cohort_selection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/file.hpp"
#include "base/sip_hash.hpp"
#include "federation/client/data/note_tagging.hpp"
#include "federation/common/ledger_place.hpp"
#include "notes/reading/field_names.hpp"
#include "notes/reading/gathering/splits.hpp"
#include "notes/reading/patient_id.hpp"
#include "privacy/registry/hospital_account.hpp"

namespace hippocrypt::federation {
namespace {

constexpr notes::Finding other_cohort_finding{
    "other_cohorts", "notes left out, as their patients are in cohorts that the run does not name",
    true};
constexpr notes::Finding withdrawn_finding{
    "withdrawn", "notes left out, as their patients have withdrawn", true};

privacy::PatientTags tags_of_notes(const std::vector<notes::Note>& notes) {
  privacy::PatientTags tags(notes.size());
  for (std::size_t i = 0; i < notes.size(); ++i) {
    const bool is_repeated = i > 0 && notes[i].patient_id == notes[i - 1].patient_id;
    tags[i] = is_repeated ? tags[i - 1] : patient_id_tag(notes[i].patient_id);
  }
  return tags;
}

privacy::IdRule id_rule_of(const notes::NoteFileReport& report, const notes::ReadOptions& options) {
  const bool tells_spellings_apart = options.similar_ids == "different";
  Sha256 hash;
  hash.add_field(notes::simplified(report.fields.patient)).add_field(options.patient_pattern);
  hash.add_u64(tells_spellings_apart ? 1 : 0).add_u64(options.has_first_rules() ? 1 : 0);
  privacy::IdRule rule{privacy::tag_of(hash.finish())};
  if (!tells_spellings_apart) rule.of_split = id_rule_tag(report, options);
  return rule;
}

/// Decides for each note of a file whether it stays, and in which cohort.
class CohortSelector {
 public:
  CohortSelector(const FederationConfig& config, std::size_t hospital, notes::NoteFile& file,
                 std::filesystem::path home)
      : config_{config},
        hospital_{config.hospitals[hospital]},
        file_{file},
        home_{std::move(home)},
        tags_{tags_of_notes(file.notes)},
        left_out_(file.notes.size()) {}

  Status leave_out_all_withdrawn() {
    HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home_));
    for (const std::string& account : privacy::CohortMembers::accounts_with_withdrawals(home_)) {
      HIPPOCRYPT_TRY(const auto members,
                     privacy::CohortMembers::read(home_, account, registry.key));
      const auto standings = members.standings(tags_);
      for (std::size_t i = 0; i < tags_.size(); ++i) {
        if (standings[i].has_withdrawn) left_out_[i] = &withdrawn_finding;
      }
    }
    return remove_left_out();
  }

  Result<privacy::RunPatients> select() {
    privacy::AccountPlace place{home_, hospital_.name, hospital_.notes};
    HIPPOCRYPT_TRY(const auto rows, privacy::HospitalAccount::preview(place));
    HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home_));
    HIPPOCRYPT_TRY(const auto members,
                   privacy::CohortMembers::read(home_, hospital_.name, registry.key));
    privacy::RunPatients run{.rule = id_rule_of(file_.report, hospital_.note_fields)};
    for (const std::string& cohort : config_.charged_cohorts()) run.cohorts.push_back({cohort});
    const std::string joined = run.cohorts.back().cohort;
    HIPPOCRYPT_TRY_VOID(members.check_recognised(rows, run.rule, joined));
    auto standings = members.standings(tags_);
    if (joined != first_ && members.needs_split_record(rows, run.rule))
      HIPPOCRYPT_TRY_VOID(find_in_split_record(registry.key, standings));
    if (!config_.named_cohorts().empty() || has_other_cohorts())
      HIPPOCRYPT_TRY_VOID(check_ids_are_stable(registry.key, standings));
    for (std::size_t i = 0; i < tags_.size(); ++i) {
      const std::string& cohort = standings[i].cohort != nullptr ? *standings[i].cohort : joined;
      const auto own = std::ranges::find(run.cohorts, cohort, &privacy::CohortPatients::cohort);
      if (standings[i].has_withdrawn) {
        left_out_[i] = &withdrawn_finding;
      } else if (own == run.cohorts.end()) {
        left_out_[i] = &other_cohort_finding;
      } else if (own->patients.empty() || own->patients.back() != tags_[i]) {
        own->patients.push_back(tags_[i]);
      }
    }
    HIPPOCRYPT_TRY_VOID(remove_left_out());
    return run;
  }

 private:
  using Standings = std::vector<privacy::CohortMembers::Standing>;

  bool has_other_cohorts() const {
    return std::ranges::any_of(privacy::CohortMembers::cohorts_of(home_, hospital_.name),
                               [this](const std::string& one) { return one != first_; });
  }

  Status find_in_split_record(const privacy::HomeKey& key, Standings& standings) const {
    HIPPOCRYPT_TRY(const auto known, privacy::tags_of_both_sides(home_, hospital_.name));
    const SecretBytes tag_key = key.for_note_tags();
    for (std::size_t i = 0; i < standings.size(); ++i) {
      if (standings[i].cohort != nullptr) continue;
      const privacy::NoteTags own{{split_id_tag(file_.notes[i].patient_id)}, {}};
      if (privacy::has_tag(known.certain, own.keyed(tag_key).certain.front()))
        standings[i].cohort = &first_;
    }
    return {};
  }

  /// Looks for the account's notes among those of a sample of the patients who seem to be new.
  Status check_ids_are_stable(const privacy::HomeKey& key, const Standings& standings) const {
    constexpr std::size_t sampled_notes = 10'000;
    const auto file = privacy::tags_file(home_, hospital_.name);
    if (!is_there(file)) return {};
    const std::size_t stride = 1 + tags_.size() / sampled_notes;
    std::vector<notes::Note> sample;
    for (std::size_t i = 0; i < tags_.size(); ++i) {
      if (standings[i].cohort == nullptr && tags_[i] % stride == 0)
        sample.push_back(file_.notes[i]);
    }
    if (sample.empty()) return {};
    HIPPOCRYPT_TRY(const auto known, privacy::read_tags(file));
    const auto fresh = tags_of(sample).keyed(key.for_note_tags());
    const std::size_t renamed = privacy::renamed_notes(fresh, known);
    if (renamed < 3 || 5 * renamed < std::min(fresh.likely.size(), known.likely.size() / stride))
      return {};
    return Error{Errc::mismatch,
                 fmt::format("many notes of the patients who seem new in {} were used before under "
                             "other IDs, so those patients would get a second budget; export them "
                             "with the IDs that they had",
                             hospital_.notes_name())};
  }

  Status remove_left_out() {
    std::vector<notes::Note>& all = file_.notes;
    std::size_t kept = 0;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (left_out_[i] != nullptr) {
        file_.report.count(*left_out_[i]);
      } else if (kept++ != i) {
        all[kept - 1] = std::move(all[i]);
      }
    }
    if (kept == all.size()) return {};
    all.resize(kept);
    notes::split_remaining_patients(all, file_.report);
    if (kept > 0 || may_lack_patients(config_)) return {};
    return Error{
        Errc::invalid_config,
        fmt::format("every patient in {} has withdrawn or belongs to a cohort that this "
                    "run does not name; give notes of new patients, or list their cohort "
                    "in privacy.cohorts (`hippocrypt budget --accounts` shows the cohorts)",
                    hospital_.notes_name())};
  }

  const std::string first_ = privacy::first_cohort;
  const FederationConfig& config_;
  const HospitalConfig& hospital_;
  notes::NoteFile& file_;
  std::filesystem::path home_;
  privacy::PatientTags tags_;
  std::vector<const notes::Finding*> left_out_;  ///< for each note, why; null if it stays
};

}  // namespace

std::uint64_t patient_id_tag(std::string_view id) {
  // The ledger home hashes the result again, under its secret key.
  constexpr std::array<std::uint8_t, SipHash::key_bytes> public_key{};
  thread_local SipHash hash{public_key};
  return hash.of(as_bytes(notes::canonical_id(id, false)));
}

privacy::RunPatients patients_of_file(const notes::NoteFile& file,
                                      const notes::ReadOptions& options,
                                      const std::string& cohort) {
  if (!file.report.has_patients) return {};
  privacy::PatientTags tags = tags_of_notes(file.notes);
  tags.erase(std::unique(tags.begin(), tags.end()), tags.end());
  return {{{cohort, std::move(tags)}}, id_rule_of(file.report, options)};
}

Result<privacy::RunPatients> select_cohorts(const FederationConfig& config, std::size_t hospital,
                                            notes::NoteFile& file) {
  const HospitalConfig& own = config.hospitals[hospital];
  const auto home = ledger_home(config.privacy.ledger_home);
  if (!home || !file.report.has_patients) return privacy::RunPatients{};
  const auto withdrawals = privacy::CohortMembers::accounts_with_withdrawals(*home);
  if (config.privacy.ledger == LedgerPlace::run) {
    if (!withdrawals.empty() && !config.privacy.is_public)
      HIPPOCRYPT_TRY_VOID(CohortSelector(config, hospital, file, *home).leave_out_all_withdrawn());
    return privacy::RunPatients{};
  }
  const std::vector<std::string> charged = config.charged_cohorts();
  if (!config.named_cohorts().empty() && own.note_fields.similar_ids == "different") {
    return Error{Errc::invalid_config,
                 "cohorts take IDs that differ only in zeros, case or spaces for one patient, so "
                 "they cannot be used with similar_ids = \"different\"; give such patients clearly "
                 "different IDs"};
  }
  // Opening the account checks again that nobody is in another cohort.
  const bool keeps_all =
      std::ranges::count(withdrawals, own.name) == 0 && config.named_cohorts().empty() &&
      std::ranges::all_of(privacy::CohortMembers::cohorts_of(*home, own.name),
                          [&](const auto& one) { return one == charged.back(); });
  if (!keeps_all && is_there(*home / "registry.sqlite"))
    return CohortSelector{config, hospital, file, *home}.select();
  privacy::RunPatients run = patients_of_file(file, own.note_fields, charged.back());
  for (std::size_t i = charged.size() - 1; i-- > 0;)
    run.cohorts.insert(run.cohorts.begin(), privacy::CohortPatients{charged[i]});
  return run;
}

}  // namespace hippocrypt::federation
