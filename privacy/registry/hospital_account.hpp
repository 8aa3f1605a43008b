#pragma once
// The privacy account of a hospital: one ledger in the user's ledger home. Every run counts for the
// cohorts that it names, so what a run may still spend follows from earlier runs alone:
// no single patient can move it, and whoever sees a hospital sit out learns nothing of any.
//
// A home is a folder: registry.sqlite, key, and for every hospital hospitals/NAME/ledger.sqlite,
// notes/NAME.tags and the files of cohort_members.hpp.
// The registry notes each ledger's head, and so does every run in its own folder, outside of the
// home: an older copy of a ledger, or of the whole home, is recognised by them.

#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/sha256.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/ledger/ledger.hpp"
#include "privacy/registry/account_overlap.hpp"
#include "privacy/registry/overlap_record.hpp"
#include "privacy/registry/registry_file.hpp"

namespace hippocrypt::privacy {

/// Where an account lies, and what outside of its home knows of it.
struct AccountPlace {
  std::filesystem::path home;
  std::string hospital;
  /// That are trained on; a marker NOTES.account is kept beside them. Empty: they are no file.
  std::filesystem::path notes;
  /// The user has named the home, so it will be there next time.
  bool is_home_chosen = false;
  std::filesystem::path head = {};  ///< kept up to date for later runs; empty: none is
  std::vector<std::filesystem::path> other_heads = {};    ///< that earlier runs have kept
  NotesIdentity identity = {};                            ///< of the notes
  bool allows_overlap = false;                            ///< a new account may overlap others
  std::vector<std::string> cohorts = {first_cohort};      ///< that the run charges
  std::vector<std::filesystem::path> heldout_files = {};  ///< that get a marker too
};

class HospitalAccount {
 public:
  /// Finds the account, or begins one: makes the home, for its owner only, and leaves the marker
  /// beside the notes. Errors: io, malformed, unsupported (a file of another version), unavailable,
  /// tampered (the registry or its key is missing or of another home although there are ledgers;
  /// the notes' marker names an account that this home does not hold), mismatch (the marker names
  /// another hospital; the account is new and overlaps another, without allows_overlap),
  /// invalid_config (the marker cannot be left, and nothing says that the home will last), those of
  /// check_home, CohortMembers::check_recognised and CohortMembers::enrol.
  static Result<std::shared_ptr<HospitalAccount>> open(AccountPlace place);
  /// The rows that count already, for a look ahead. Makes and charges nothing. Errors: those of
  /// open() and open_ledger().
  static Result<std::vector<LedgerRow>> preview(const AccountPlace& place);
  /// Returns how the account stands among the others, for a look ahead. Makes nothing. Errors:
  /// those of RegistryFile::open.
  static Result<AccountStanding> standing(const AccountPlace& place);
  /// Returns for the notes of each place how they stand among all accounts of `home`, whatever the
  /// places call their hospitals. It leaves with_same_ids empty. Errors: the same.
  static Result<std::vector<AccountStanding>> standings_of_notes(
      const std::filesystem::path& home, std::span<const AccountPlace> places);
  /// Returns what moves_split() will, for a look ahead. Makes nothing.
  static bool would_move_split(const AccountPlace& place, const SplitTags& split);
  /// Whether anything is known of an account: in the home, or beside the notes.
  static bool is_known(const AccountPlace& place);
  /// Whether a home may begin there. One that is there already can be read and can record
  /// withdrawals, but open() refuses it. Errors: unsupported (a network file system).
  static Status check_home(const std::filesystem::path& home);
  /// Returns a warning unless the home is on a file system that is known to be local.
  static std::optional<Notice> home_warning(const std::filesystem::path& home);
  /// The file of a hospital's ledger in `home`.
  static std::filesystem::path ledger_file(const std::filesystem::path& home,
                                           const std::string& hospital);

  /// Opens the ledger; it must exist once anything was charged to it. Takes over what a ledger
  /// beside the notes (NOTES.ledger.sqlite, as earlier versions kept it) holds, each row once,
  /// whatever copies of it there are. Errors: those of Ledger::open and Ledger::charge; tampered
  /// too where the ledger is an older copy or another one.
  Result<Ledger> open_ledger(LedgerMode mode = LedgerMode::create_if_missing);
  /// To be told of every charge: how many rows the ledger holds now, and the last one's hash.
  /// Errors: those of SQLite and write_head.
  Status note_head(std::uint64_t rows, const Hash256& hash);
  /// Returns the fingerprint under the key of the home, as the rows of `ledger` name those notes.
  Hash256 dataset_in(const Ledger& ledger, const Hash256& fingerprint) const;
  /// Returns whether the hash of the ID may put a patient on another side than in earlier runs.
  bool moves_split() const { return moves_split_; }
  /// One line for people: which earlier runs count for the run's cohorts, or that the account is
  /// new and which others there are, and what could not be written.
  std::string explanation(const Ledger& ledger) const;
  /// Returns the warnings of a home on a network file system, and of known_overlaps.
  std::vector<Notice> warnings() const;

 private:
  /// A head, and where it was seen.
  using SeenHead = std::pair<LedgerHead, std::string>;

  HospitalAccount(RegistryFile file, AccountPlace place)
      : file_{std::move(file)}, place_{std::move(place)} {}
  std::filesystem::path own_ledger() const { return ledger_file(place_.home, place_.hospital); }
  /// Without the marker another home would not know that these notes have an account.
  Status leave_marker();
  void mark_heldout_files() const;
  /// Refuses or records an overlap, marks the notes and remembers them. Other processes wait
  /// meanwhile, so that two of them cannot both begin an account for the same notes.
  Status enrol(bool is_marked);
  /// Adds the run's patients to their cohorts. The caller holds the registry's lock.
  Status enrol_patients(const RunPatients& patients, std::span<const LedgerRow> rows);
  /// What the registry and other runs saw of this ledger.
  Result<std::vector<SeenHead>> known_heads();

  RegistryFile file_;
  AccountPlace place_;
  AccountStanding standing_;
  bool moves_split_ = false;
  std::string unmarked_;  ///< why there is no marker beside the notes, or empty
};

}  // namespace hippocrypt::privacy
