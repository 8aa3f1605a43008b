#include "federation/client/data/cohort_selection.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/file.hpp"
#include "base/short_hashes.hpp"
#include "federation/client/data/hidden_withdrawals.hpp"
#include "federation/client/data/note_tagging.hpp"
#include "federation/client/data/other_readings.hpp"
#include "federation/client/data/returning_patients.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/registry/hospital_account.hpp"
#include "task/notes/origin_marks.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/gathering/splits.hpp"

namespace hippocrypt::federation {
namespace {

constexpr notes::Finding other_cohort_finding{
    "other_cohorts", "notes left out, as their patients are in cohorts that the run does not name",
    true};
constexpr notes::Finding withdrawn_finding{
    "withdrawn", "notes left out, as their patients have withdrawn", true};

using Standings = std::vector<privacy::CohortMembers::Standing>;

privacy::PatientTags patients_in(std::span<const NoteDigest> digests) {
  privacy::PatientTags tags;
  tags.reserve(digests.size());
  for (const NoteDigest& note : digests) tags.push_back(note.patient);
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

/// Returns an empty text for a run without an account.
std::string account_name(const FederationConfig& config, const HospitalConfig& hospital) {
  return config.privacy.ledger == LedgerPlace::dataset ? hospital.name : "";
}

/// Decides for each note of a file whether it stays, and in which cohort.
class CohortSelector {
 public:
  CohortSelector(const FederationConfig& config, std::size_t hospital, notes::NoteFile& file,
                 std::filesystem::path home, WithdrawnPatients withdrawn, const FormerIds& former)
      : config_{config},
        hospital_{config.hospitals[hospital]},
        listed_{config.charged_cohorts()},
        file_{file},
        home_{std::move(home)},
        withdrawn_{std::move(withdrawn)},
        former_{former},
        selected_{.digests = digest_notes(file.notes)} {}

  Result<SelectedPatients> select(bool is_real) {
    const std::size_t all_notes = file_.notes.size();
    const bool checks_withdrawals = is_real && !withdrawn_.empty();
    const FormerIds joined =
        checks_withdrawals ? ids_of_first_rules(hospital_, file_) : FormerIds{};
    leave_out_withdrawn();
    Reading reading{.notes = selected_.digests};
    if (file_.report.has_patients) reading.id_forms = usual_id_forms(file_.notes);
    if (has_account() && file_.report.has_patients)
      HIPPOCRYPT_TRY_VOID(divide_into_cohorts(reading.id_forms));
    if (checks_withdrawals && selected_.check.changed_ids.empty())
      HIPPOCRYPT_TRY_VOID(check_withdrawals_apply(reading, joined));
    reading.used = selected_.digests;
    if (is_real) selected_.check.reading = std::make_shared<const Reading>(std::move(reading));
    if (file_.notes.size() == all_notes) return std::move(selected_);
    notes::split_remaining_patients(file_.notes, file_.report);
    if (!file_.notes.empty() || may_lack_patients(config_)) return std::move(selected_);
    if (!selected_.check.changed_ids.empty())
      return Error{Errc::mismatch, selected_.check.changed_ids};
    return Error{
        Errc::invalid_config,
        fmt::format("every patient in {} has withdrawn or belongs to a cohort that this "
                    "run does not name; give notes of new patients, or list their cohort "
                    "in privacy.cohorts (`hippocrypt budget --accounts` shows the cohorts)",
                    hospital_.notes_name())};
  }

 private:
  bool has_account() const { return config_.privacy.ledger == LedgerPlace::dataset; }

  /// Removes each note for whose position `reason_for` returns a finding.
  template <class ReasonFor>
  void leave_out(const ReasonFor& reason_for) {
    std::vector<notes::Note>& all = file_.notes;
    std::size_t kept = 0;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (const notes::Finding* reason = reason_for(i)) {
        file_.report.count(*reason);
      } else if (kept++ != i) {
        all[kept - 1] = std::move(all[i]);
        selected_.digests[kept - 1] = selected_.digests[i];
      }
    }
    all.resize(kept);
    selected_.digests.resize(kept);
  }

  void leave_out_withdrawn() {
    if (withdrawn_.empty() || !file_.report.has_patients) return;
    leave_out([this](std::size_t i) {
      return withdrawn_.has_id(file_.notes[i].patient_id) ? &withdrawn_finding : nullptr;
    });
  }

  Status check_withdrawals_apply(const Reading& reading, const FormerIds& joined) {
    HIPPOCRYPT_TRY(std::string doubt,
                   doubt_about_withdrawals(home_, account_name(config_, hospital_), withdrawn_,
                                           reading, file_.report.has_patients));
    const auto has_withdrawn = [this](const std::string& id) { return withdrawn_.has_id(id); };
    if (std::ranges::any_of(former_, has_withdrawn))
      doubt = "holds patients who have withdrawn under IDs that were read in another encoding";
    if (std::ranges::any_of(joined, has_withdrawn))
      doubt = "holds patients who have withdrawn under IDs that it links to other IDs";
    if (doubt.empty()) return {};
    selected_.check.changed_ids = fmt::format(
        "{} {}; read it with the IDs that they had, or remove their notes and confirm that with "
        "--allow-overlap",
        hospital_.notes_name(), doubt);
    return {};
  }

  Status divide_into_cohorts(const IdForms& forms) {
    privacy::RunPatients& run = selected_.patients;
    run.rule = id_rule_of(file_.report, hospital_.note_fields);
    for (const std::string& cohort : listed_) run.cohorts.push_back({cohort});
    const auto is_joined = [this](const std::string& one) { return one == listed_.back(); };
    const bool is_alone =
        config_.named_cohorts().empty() &&
        std::ranges::all_of(privacy::CohortMembers::cohorts_of(home_, hospital_.name), is_joined);
    // Opening the account checks again that nobody is in another cohort.
    if ((is_alone && withdrawn_.empty()) || !is_there(home_ / "registry.sqlite")) {
      run.cohorts.back().patients = patients_in(selected_.digests);
      return {};
    }
    HIPPOCRYPT_TRY(const auto rows,
                   privacy::HospitalAccount::preview({home_, hospital_.name, hospital_.notes}));
    HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home_));
    HIPPOCRYPT_TRY(const auto members,
                   privacy::CohortMembers::read(home_, hospital_.name, registry.key));
    HIPPOCRYPT_TRY_VOID(members.check_recognised(rows, run.rule, listed_.back()));
    Standings standings = members.standings(patients_in(selected_.digests));
    if (listed_.back() != first_ && members.needs_split_record(rows, run.rule))
      HIPPOCRYPT_TRY_VOID(find_in_split_record(registry.key, standings));
    HIPPOCRYPT_TRY_VOID(
        judge_ids(registry.key, members, count_new_ids(standings), earlier_cohorts(rows), forms));
    leave_out([&](std::size_t i) {
      return place_patient(selected_.digests[i].patient, standings[i].cohort);
    });
    return {};
  }

  std::size_t count_new_ids(const Standings& standings) const {
    privacy::PatientTags ids;
    for (std::size_t i = 0; i < standings.size(); ++i) {
      if (standings[i].cohort == nullptr) ids.push_back(selected_.digests[i].patient);
    }
    privacy::settle_tags(ids);
    return ids.size();
  }

  std::vector<std::string> earlier_cohorts(std::span<const privacy::LedgerRow> rows) const {
    std::set<std::string> names;
    for (std::string& one : privacy::CohortMembers::cohorts_of(home_, hospital_.name))
      names.insert(std::move(one));
    if (std::ranges::any_of(rows, privacy::spends_budget, &privacy::LedgerRow::entry)) {
      for (std::string& one : privacy::cohorts_in(rows)) names.insert(std::move(one));
    }
    return {names.begin(), names.end()};
  }

  bool is_listed(const std::string& cohort) const {
    return std::ranges::count(listed_, cohort) > 0;
  }

  /// Adds the patient to their cohort, or returns why they are left out. `of_id` may be null.
  const notes::Finding* place_patient(std::uint64_t patient, const std::string* of_id) {
    auto& cohorts = selected_.patients.cohorts;
    const auto own = std::ranges::find(cohorts, of_id != nullptr ? *of_id : listed_.back(),
                                       &privacy::CohortPatients::cohort);
    if (own == cohorts.end()) return &other_cohort_finding;
    own->patients.push_back(patient);
    return nullptr;
  }

  Status find_in_split_record(const privacy::HomeKey& key, Standings& standings) const {
    HIPPOCRYPT_TRY(const auto known, privacy::tags_of_both_sides(home_, hospital_.name));
    const NumberHmac tag_key{key.for_note_tags()};
    for (std::size_t i = 0; i < standings.size(); ++i) {
      if (standings[i].cohort != nullptr) continue;
      const Hash256 own = tag_key.of(split_id_tag(file_.notes[i].patient_id));
      if (privacy::has_tag(known.certain, privacy::tag_of(own))) standings[i].cohort = &first_;
    }
    return {};
  }

  /// Changed IDs matter only if they could hide a withdrawal, or a patient of another cohort.
  Status judge_ids(const privacy::HomeKey& key, const privacy::CohortMembers& members,
                   std::size_t new_ids, const std::vector<std::string>& earlier,
                   const IdForms& forms) {
    HIPPOCRYPT_TRY(const IdForms known_forms, recorded_id_forms(home_, hospital_.name));
    privacy::PatientTags former;
    for (const std::string& id : former_) former.push_back(patient_id_tag(id));
    const auto is_member = [](const auto& standing) { return standing.cohort != nullptr; };
    const bool has_new_form =
        (new_ids >= fewest_changed_ids && are_new_id_forms(forms, known_forms)) ||
        std::ranges::any_of(members.standings(former), is_member);
    if (!has_new_form) {
      HIPPOCRYPT_TRY(const bool have_returned, have_patients_returned(home_, hospital_.name, key,
                                                                      members, selected_.digests));
      if (!have_returned) return {};
    }
    const std::string cause =
        has_new_form
            ? fmt::format("the patient IDs in {} have another form than in earlier exports",
                          hospital_.notes_name())
            : fmt::format("notes of patients in {} were used before under other IDs",
                          hospital_.notes_name());
    const bool has_other_cohort =
        std::ranges::any_of(earlier, [this](const auto& one) { return one != listed_.back(); });
    const bool has_unlisted_cohort =
        !std::ranges::all_of(earlier, [this](const auto& one) { return is_listed(one); });
    if (has_other_cohort) doubt_ids(cause);
    if (has_unlisted_cohort || !members.withdrawn().empty()) {
      selected_.check.changed_ids = fmt::format(
          "{}, so returning patients could {}; export them with the IDs that they had, or accept "
          "that with --allow-overlap",
          cause,
          has_unlisted_cohort ? "get a second budget" : "be used although they have withdrawn");
    }
    return {};
  }

  void doubt_ids(const std::string& cause) {
    selected_.patients.are_ids_in_doubt = true;
    selected_.check.warnings.push_back(Notice::warning(
        "ids_in_doubt",
        cause + ", so a patient may be in several cohorts; the privacy statement will have a "
                "reservation, and will compose the epsilons of all cohorts"));
  }

  const std::string first_ = privacy::first_cohort;
  const FederationConfig& config_;
  const HospitalConfig& hospital_;
  const std::vector<std::string> listed_;  ///< New patients join the last of these cohorts.
  notes::NoteFile& file_;
  const std::filesystem::path home_;
  const WithdrawnPatients withdrawn_;
  const FormerIds& former_;
  SelectedPatients selected_;
};

/// Other runs with a ledger of their own are for synthetic or public notes.
bool has_real_notes(const FederationConfig& config, const HospitalConfig& hospital,
                    const notes::NoteFileReport& report) {
  return config.privacy.ledger == LedgerPlace::dataset || config.privacy.is_internal ||
         notes::has_account_mark(report.origins) ||
         (!hospital.notes.empty() && is_there(privacy::NotesMarker::file_of(hospital.notes)));
}

}  // namespace

privacy::RunPatients patients_of_file(const notes::NoteFile& file,
                                      const notes::ReadOptions& options,
                                      const std::string& cohort) {
  if (!file.report.has_patients) return {};
  privacy::PatientTags tags;
  for (const notes::Note& note : file.notes) tags.push_back(patient_id_tag(note.patient_id));
  return {{{cohort, std::move(tags)}}, id_rule_of(file.report, options)};
}

Result<WithdrawnPatients> withdrawn_for(const FederationConfig& config, std::size_t hospital,
                                        const std::filesystem::path& home) {
  return WithdrawnPatients::read(home, account_name(config, config.hospitals[hospital]));
}

Result<SelectedPatients> select_cohorts(const FederationConfig& config, std::size_t hospital,
                                        notes::NoteFile& file, const FormerIds& former) {
  const HospitalConfig& own = config.hospitals[hospital];
  const auto home = ledger_home(config.privacy.ledger_home);
  if (!home || config.privacy.is_public) return SelectedPatients{};
  const bool has_account = config.privacy.ledger == LedgerPlace::dataset;
  if (has_account && file.report.has_patients && !config.named_cohorts().empty() &&
      own.note_fields.similar_ids == "different") {
    return Error{Errc::invalid_config,
                 "cohorts take IDs that differ only in zeros, case or spaces for one patient, so "
                 "they cannot be used with similar_ids = \"different\"; give such patients clearly "
                 "different IDs"};
  }
  HIPPOCRYPT_TRY(auto withdrawn, withdrawn_for(config, hospital, *home));
  const bool is_real = has_real_notes(config, own, file.report);
  if (!is_real && withdrawn.empty()) return SelectedPatients{};
  return CohortSelector{config, hospital, file, *home, std::move(withdrawn), former}.select(
      is_real);
}

}  // namespace hippocrypt::federation
