#include "privacy/registry/hospital_account.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include <fmt/core.h>

#include "base/file.hpp"
#include "base/file_system.hpp"
#include "base/hmac.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/registry/tag_store.hpp"

namespace hippocrypt::privacy {
namespace {

/// The ledger that earlier versions kept beside the notes.
std::filesystem::path ledger_beside(const std::filesystem::path& notes) {
  return notes.string() + ".ledger.sqlite";
}

/// Rows of the ledger beside the notes that the hospital's ledger does not hold yet. `registry` may
/// be null.
Result<std::vector<LedgerRow>> rows_to_take_over(const std::filesystem::path& notes,
                                                 RegistryFile* registry) {
  std::vector<LedgerRow> rows;
  const auto path = ledger_beside(notes);
  if (notes.empty() || !is_there(path)) return rows;
  HIPPOCRYPT_TRY(const auto old, Ledger::open_to_read(path));
  for (const LedgerRow& row : old.rows()) {
    if (registry != nullptr) {
      HIPPOCRYPT_TRY(const bool is_known, registry->has_imported(row.hash));
      if (is_known) continue;
    }
    rows.push_back(row);
  }
  return rows;
}

/// Errors: tampered, mismatch (see HospitalAccount::open).
Status check_marker(const std::optional<NotesMarker>& marker, const std::string& registry,
                    const AccountPlace& place) {
  if (marker && marker->registry != registry) {
    return Error{Errc::tampered,
                 fmt::format("{} says that these notes belong to an account in another ledger home "
                             "than {}, so it is not known here what was spent on them; set "
                             "privacy.ledger_home to that home, or restore it from a backup",
                             NotesMarker::file_of(place.notes).string(), place.home.string())};
  }
  if (marker && marker->hospital != place.hospital) {
    return Error{
        Errc::mismatch,
        fmt::format(
            "{} says that these notes belong to the account of hospital '{}', but this "
            "configuration calls it '{}'; the name is part of the account, so keep the first one",
            NotesMarker::file_of(place.notes).string(), marker->hospital, place.hospital)};
  }
  return {};
}

/// Returns the digests of the accounts that the notes or the markers of held-out files name.
std::vector<std::string> marked_accounts(const AccountPlace& place) {
  std::vector<std::string> digests = place.identity.accounts;
  for (const std::filesystem::path& file : place.heldout_files) {
    const auto marker = NotesMarker::read(file);
    if (marker && *marker) digests.push_back((*marker)->digest());
  }
  return digests;
}

NotesIdentity marks_of(const AccountPlace& place) {
  return {.tags = {}, .fingerprints = {}, .accounts = marked_accounts(place)};
}

NotesIdentity keyed_identity(const AccountPlace& place, const HomeKey& key) {
  const NotesIdentity& given = place.identity;
  return {given.tags.keyed(key.for_note_tags()), given.fingerprints, {}, marked_accounts(place)};
}

Status check_local_home(const std::filesystem::path& home) {
  const std::string network = network_file_system(home);
  if (network.empty()) return {};
  return Error{Errc::unsupported,
               fmt::format("{} is on a network file system ({}), where two machines could charge a "
                           "privacy ledger at once and neither see the other's rows; move it to a "
                           "local disk, and set HIPPOCRYPT_HOME or privacy.ledger_home to that",
                           home.string(), network)};
}

/// Says only what the home knows: other homes, and other exports of the same patients, may exist.
std::string new_account_text(const AccountStanding& standing, const std::filesystem::path& home) {
  if (standing.others.empty()) return "this account is new, and the only one in " + home.string();
  std::string text = fmt::format("this account is new; the others in {} are {}", home.string(),
                                 listed_accounts(standing.others));
  if (standing.untagged.empty()) return text;
  return text +
         fmt::format(
             "; the ledger home has no hashes of the notes of {}, so only an exact copy of those "
             "would have been noticed",
             listed_accounts(standing.untagged));
}

/// Returns the other accounts with which the patients share a fifth of the smaller set of IDs.
std::vector<std::string> accounts_with_same_ids(const AccountPlace& place, const HomeKey& key,
                                                const std::vector<std::string>& others) {
  constexpr std::size_t fewest_patients = 10;  // Fewer short IDs are often equal by chance.
  PatientTags ids;
  for (const CohortPatients& own : place.identity.patients.cohorts) ids.append_range(own.patients);
  settle_tags(ids);
  std::vector<std::string> names;
  for (const std::string& other : others) {
    const auto members = CohortMembers::read(place.home, other, key);
    if (!members) continue;
    std::size_t known = 0;
    for (const auto& standing : members->standings(ids))
      known += standing.cohort != nullptr ? 1 : 0;
    if (known >= fewest_patients && 5 * known >= std::min(ids.size(), members->size()))
      names.push_back(other);
  }
  return names;
}

}  // namespace

Status HospitalAccount::enrol_patients(const RunPatients& patients,
                                       std::span<const LedgerRow> rows) {
  HIPPOCRYPT_TRY(auto members, CohortMembers::read(place_.home, place_.hospital, file_.key));
  HIPPOCRYPT_TRY_VOID(members.check_recognised(rows, patients.rule, place_.cohorts.back()));
  // A crash must not leave the patients on record without the doubt about them.
  if (patients.are_ids_in_doubt) {
    HIPPOCRYPT_TRY_VOID(record_overlaps(place_.home, place_.hospital,
                                        {.doubtful_cohorts = {place_.cohorts.back()}}));
  }
  return members.enrol(patients);
}

Status HospitalAccount::leave_marker() {
  const Status written = place_.notes.empty()
                             ? Status{Error{Errc::unsupported, "a note source has no file"}}
                             : NotesMarker{file_.id, place_.hospital}.write(place_.notes);
  if (written) return {};
  unmarked_ = written.error().detail;
  if (place_.is_home_chosen || is_there(own_ledger())) return {};
  return Error{
      Errc::invalid_config,
      fmt::format("the notes cannot be marked as having a privacy account ({}), and the ledger "
                  "home {} is only the default, so another container or user would start at "
                  "epsilon 0; set HIPPOCRYPT_HOME or privacy.ledger_home to a permanent folder",
                  unmarked_, place_.home.string())};
}

void HospitalAccount::mark_heldout_files() const {
  for (const std::filesystem::path& file : place_.heldout_files) {
    // Where that fails, the ledger home still knows these notes by their texts.
    if (!is_there(NotesMarker::file_of(file)))
      static_cast<void>(NotesMarker{file_.id, place_.hospital}.write(file));
  }
}

Status HospitalAccount::enrol(bool is_marked) {
  NotesIdentity keyed = keyed_identity(place_, file_.key);
  if (place_.identity.split) keyed.split = place_.identity.split->keyed(file_.key.for_note_tags());
  HIPPOCRYPT_TRY(const auto public_runs,
                 TagStore::of_public_runs(place_.home).sharing(place_.identity.tags));
  const RunPatients patients = std::move(place_.identity.patients);
  place_.identity = {};
  HIPPOCRYPT_TRY(auto rows, rows_to_take_over(place_.notes, &file_));
  if (is_there(own_ledger())) {
    HIPPOCRYPT_TRY(const auto ledger, Ledger::open_to_read(own_ledger()));
    rows.insert(rows.end(), ledger.rows().begin(), ledger.rows().end());
  }
  return file_.database.in_transaction([&]() -> Status {
    standing_ = standing_in(place_.home, place_.hospital, keyed, file_.id);
    if (standing_.is_new && !standing_.overlapping.empty() && !place_.allows_overlap) {
      return overlap_refusal(place_.hospital, standing_.overlapping);
    }
    if (!is_marked) HIPPOCRYPT_TRY_VOID(leave_marker());
    mark_heldout_files();
    HIPPOCRYPT_TRY_VOID(enrol_patients(patients, rows));
    HIPPOCRYPT_TRY_VOID(
        record_overlaps(place_.home, place_.hospital, {standing_.overlapping, public_runs}));
    if (keyed.split) {
      HIPPOCRYPT_TRY(const bool is_kept,
                     remember_split(place_.home, place_.hospital, *keyed.split));
      moves_split_ = !is_kept;
    }
    return remember_notes(place_.home, place_.hospital, keyed.tags);
  });
}

Result<AccountStanding> HospitalAccount::standing(const AccountPlace& place) {
  const NotesIdentity marks = marks_of(place);
  if (!is_there(place.home / "registry.sqlite"))
    return standing_in(place.home, place.hospital, marks);
  HIPPOCRYPT_TRY(const auto file, RegistryFile::open(place.home));
  const bool is_alone = std::ranges::all_of(
      all_accounts(place.home), [&place](const auto& name) { return name == place.hospital; });
  const NotesIdentity keyed = is_alone ? marks : keyed_identity(place, file.key);
  AccountStanding standing = standing_in(place.home, place.hospital, keyed, file.id);
  if (standing.is_new)
    standing.with_same_ids = accounts_with_same_ids(place, file.key, standing.others);
  return standing;
}

Result<std::vector<AccountStanding>> HospitalAccount::standings_of_notes(
    const std::filesystem::path& home, std::span<const AccountPlace> places) {
  std::vector<NotesIdentity> keyed;
  if (!is_there(home / "registry.sqlite")) {
    for (const AccountPlace& place : places) keyed.push_back(marks_of(place));
    return standings_in(home, {}, keyed, {});
  }
  HIPPOCRYPT_TRY(const auto file, RegistryFile::open(home));
  for (const AccountPlace& place : places) keyed.push_back(keyed_identity(place, file.key));
  return standings_in(home, {}, keyed, file.id);
}

bool HospitalAccount::would_move_split(const AccountPlace& place, const SplitTags& split) {
  if (!all_accounts(place.home).contains(place.hospital) ||
      !is_there(place.home / "registry.sqlite"))
    return false;
  const auto file = RegistryFile::open(place.home);
  return file && !keeps_split(place.home, place.hospital, split.keyed(file->key.for_note_tags()));
}

Hash256 HospitalAccount::dataset_in(const Ledger& ledger, const Hash256& fingerprint) const {
  // DP-Forward's noise depends on the name, so notes that an earlier release charged keep theirs.
  const bool is_named = std::ranges::any_of(ledger.rows(), [&](const LedgerRow& row) {
    return !is_dp_sgd(row.entry) && row.entry.dataset == fingerprint;
  });
  if (is_named) return fingerprint;
  return HmacSha256{file_.key.for_fingerprints()}.add(fingerprint).finish();
}

Result<std::vector<HospitalAccount::SeenHead>> HospitalAccount::known_heads() {
  std::vector<SeenHead> heads;
  HIPPOCRYPT_TRY(const auto noted, file_.head_of(place_.hospital));
  if (noted) heads.emplace_back(*noted, "before");
  const auto add = [&](const std::filesystem::path& path) {
    const auto head = read_head(path);
    // Another home has other accounts.
    if (!head || head->registry != file_.id || head->hospital != place_.hospital) return;
    heads.emplace_back(*head, "when " + path.string() + " was written");
  };
  if (!place_.head.empty()) add(place_.head);
  for (const auto& path : place_.other_heads) add(path);
  return heads;
}

std::filesystem::path HospitalAccount::ledger_file(const std::filesystem::path& home,
                                                   const std::string& hospital) {
  return home / "hospitals" / hospital / "ledger.sqlite";
}

Status HospitalAccount::check_home(const std::filesystem::path& home) {
  return is_there(home / "registry.sqlite") ? Status{} : check_local_home(home);
}

bool HospitalAccount::is_known(const AccountPlace& place) {
  if (is_there(ledger_file(place.home, place.hospital))) return true;
  if (place.notes.empty()) return false;
  return is_there(NotesMarker::file_of(place.notes)) || is_there(ledger_beside(place.notes));
}

Result<std::shared_ptr<HospitalAccount>> HospitalAccount::open(AccountPlace place) {
  HIPPOCRYPT_TRY(const auto marker, NotesMarker::read(place.notes));
  HIPPOCRYPT_TRY_VOID(check_local_home(place.home));
  HIPPOCRYPT_TRY(auto file, RegistryFile::open(place.home));
  HIPPOCRYPT_TRY_VOID(check_marker(marker, file.id, place));
  HospitalAccount account{std::move(file), std::move(place)};
  HIPPOCRYPT_TRY_VOID(account.enrol(marker.has_value()));
  return std::make_shared<HospitalAccount>(std::move(account));
}

Result<std::vector<LedgerRow>> HospitalAccount::preview(const AccountPlace& place) {
  HIPPOCRYPT_TRY(const auto marker, NotesMarker::read(place.notes));
  if (!is_there(place.home / "registry.sqlite") && !is_there(place.home / "hospitals")) {
    HIPPOCRYPT_TRY_VOID(check_marker(marker, {}, place));
    return rows_to_take_over(place.notes, nullptr);
  }
  HIPPOCRYPT_TRY(auto file, RegistryFile::open(place.home));
  HIPPOCRYPT_TRY_VOID(check_marker(marker, file.id, place));
  HospitalAccount account{std::move(file), place};
  HIPPOCRYPT_TRY(const auto heads, account.known_heads());
  std::vector<LedgerRow> rows;
  if (!heads.empty() || is_there(account.own_ledger())) {
    HIPPOCRYPT_TRY(const auto ledger, Ledger::open_to_read(account.own_ledger()));
    for (const auto& [head, where] : heads) {
      HIPPOCRYPT_TRY_VOID(check_head(ledger.rows(), head, where));
    }
    rows.assign(ledger.rows().begin(), ledger.rows().end());
  }
  HIPPOCRYPT_TRY(const auto beside, rows_to_take_over(place.notes, &account.file_));
  rows.insert(rows.end(), beside.begin(), beside.end());
  return rows;
}

Result<Ledger> HospitalAccount::open_ledger(LedgerMode mode) {
  HIPPOCRYPT_TRY(const auto heads, known_heads());  // before the ledger is read
  if (!heads.empty()) mode = LedgerMode::must_exist;
  HIPPOCRYPT_TRY(auto ledger, Ledger::open(own_ledger(), mode));
  for (const auto& [head, where] : heads) {
    HIPPOCRYPT_TRY_VOID(check_head(ledger.rows(), head, where));
  }
  HIPPOCRYPT_TRY(const auto beside, rows_to_take_over(place_.notes, &file_));
  for (const LedgerRow& row : beside) {
    LedgerEntry entry = row.entry;
    entry.dataset = dataset_in(ledger, entry.dataset);
    // Charged first: a crash in between counts it twice rather than never.
    HIPPOCRYPT_TRY(const LedgerRow charged, ledger.charge(entry));
    HIPPOCRYPT_TRY_VOID(note_head(charged.id, charged.hash));
    HIPPOCRYPT_TRY_VOID(file_.note_import(row.hash));
  }
  return ledger;
}

Status HospitalAccount::note_head(std::uint64_t rows, const Hash256& hash) {
  const LedgerHead head{file_.id, place_.hospital, rows, hash};
  HIPPOCRYPT_TRY_VOID(file_.note_head(head));
  return place_.head.empty() ? Status{} : write_head(place_.head, head);
}

std::optional<Notice> HospitalAccount::home_warning(const std::filesystem::path& home) {
  if (is_known_local(home)) return std::nullopt;
  const std::string network = network_file_system(home);
  return Notice::warning(
      "account_on_network",
      fmt::format(
          "the ledger home {}, where two machines could charge it at once: move {} to a local disk",
          network.empty() ? "may be on a shared file system, such as GPFS"
                          : "is on a network file system (" + network + ")",
          home.string()));
}

std::vector<Notice> HospitalAccount::warnings() const {
  std::vector<Notice> found;
  if (auto doubt = home_warning(place_.home)) found.push_back(std::move(*doubt));
  const KnownOverlaps known = known_overlaps(place_.home, place_.hospital);
  if (!known.public_runs.empty()) {
    found.push_back(
        Notice::warning("notes_declared_public",
                        fmt::format("`train --public` has learned notes of this account without "
                                    "noise, in {}; do not share the weights of such a run",
                                    listed_accounts(known.public_runs))));
  }
  if (!known.accounts.empty()) {
    found.push_back(Notice::warning(
        "accounts_overlap",
        fmt::format(
            "this account's notes overlap those of {}, and for a patient on several accounts the "
            "epsilons add up",
            listed_accounts(known.accounts))));
  }
  return found;
}

std::string HospitalAccount::explanation(const Ledger& ledger) const {
  std::string remarks;
  if (!unmarked_.empty()) {
    remarks = fmt::format("; the notes could not be marked ({}), so only {} knows of this account",
                          unmarked_, place_.home.string());
  }
  std::map<std::string, std::uint64_t> steps;
  for (const LedgerRow& row : ledger.rows()) {
    const auto is_charged = [&row](const std::string& one) { return is_of_cohort(row.entry, one); };
    if (!spends_budget(row.entry) || std::ranges::none_of(place_.cohorts, is_charged)) continue;
    steps[row.entry.run] += is_dp_sgd(row.entry) ? row.entry.steps : 0;
  }
  const bool has_cohorts = place_.cohorts != cohorts_in(ledger.rows());
  const std::string cohorts = "the cohort " + listed_accounts(place_.cohorts);
  if (steps.empty() && has_cohorts && !standing_.is_new)
    return fmt::format("no earlier run of {} has charged {}{}", place_.hospital, cohorts, remarks);
  if (steps.empty()) return new_account_text(standing_, place_.home) + remarks;
  constexpr std::size_t most_shown = 5;
  std::string runs;
  std::size_t shown = 0;
  for (const auto& [run, count] : steps) {
    if (++shown > most_shown) break;
    runs += fmt::format("{}{} ({} step{})", runs.empty() ? "" : ", ", run, count,
                        count == 1 ? "" : "s");
  }
  if (steps.size() > most_shown) runs += fmt::format(" and {} more", steps.size() - most_shown);
  return fmt::format(
      "all earlier runs of {} count, whichever patients they trained on: the budget continues from "
      "{}; for a patient who was in only some of these, it is an upper bound{}",
      has_cohorts ? place_.hospital + " on " + cohorts : place_.hospital, runs, remarks);
}

}  // namespace hippocrypt::privacy
