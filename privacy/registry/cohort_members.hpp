#pragma once
// Which cohort each patient of an account belongs to, and who has withdrawn
// (docs/explanation/cohorts.md). The ledger home keeps keyed hashes of their IDs in
// cohorts/HOSPITAL/COHORT.tags. A cohort's file also says which runs' patients it holds, so that a
// lost or older file is noticed.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "privacy/ledger/ledger_entry.hpp"
#include "privacy/registry/note_tags.hpp"
#include "privacy/registry/tag_keys.hpp"

namespace hippocrypt::privacy {

/// Holds a hash of each patient's ID, which is not keyed yet.
using PatientTags = std::vector<std::uint64_t>;

/// Says how IDs are derived from an export. IDs of different rules cannot be compared.
struct IdRule {
  std::uint64_t tag = 0;
  /// The same as the split record knows it; nothing if that record cannot list all patients.
  std::optional<std::uint64_t> of_split = {};
};

struct CohortPatients {
  std::string cohort;
  PatientTags patients = {};
};

/// Describes the patients that a run uses.
struct RunPatients {
  std::vector<CohortPatients> cohorts = {};  ///< in the run's order; new patients are in the last
  IdRule rule = {};
  Hash256 fingerprint{};          ///< of the training notes, without a key
  bool are_ids_in_doubt = false;  ///< Some of those who join may be in another cohort.
};

/// Functions that write need the lock of the registry, which the caller holds.
class CohortMembers {
 public:
  /// Errors: those of read_tags and withdrawn_from_account.
  static Result<CohortMembers> read(const std::filesystem::path& home, const std::string& hospital,
                                    const HomeKey& key);
  /// Returns the cohorts that have a file, without reading any.
  static std::vector<std::string> cohorts_of(const std::filesystem::path& home,
                                             const std::string& hospital);

  struct Standing {
    const std::string* cohort = nullptr;  ///< null: the patient is in none
    bool has_withdrawn = false;
  };
  /// Returns one for each patient. The names are valid as long as this object.
  std::vector<Standing> standings(std::span<const std::uint64_t> patients) const;
  /// Does the same for an ID that is already keyed.
  Standing standing_of(std::uint64_t keyed) const;
  /// Returns the keyed IDs of the account's withdrawals. Those without an account count too, unless
  /// the account knows the ID as that of a patient of its own.
  const std::vector<std::uint64_t>& withdrawn() const { return withdrawn_.certain; }
  /// Returns the number of IDs in all cohorts.
  std::size_t size() const;

  /// Returns whether only the split record has the patients of some rows, as in releases 0.2 and
  /// 0.3. They belong to the first cohort.
  bool needs_split_record(std::span<const LedgerRow> rows, const IdRule& rule) const;
  /// Returns the runs whose patients could be taken for new ones under this rule. Without a rule,
  /// any that was recorded will do. Runs that charged only the cohort `joined` do not count.
  std::vector<std::string> unrecognised_runs(std::span<const LedgerRow> rows,
                                             const std::optional<IdRule>& rule,
                                             const std::string& joined) const;
  /// Returns the runs of whose patients standings() may know nothing.
  std::vector<std::string> unlisted_runs(std::span<const LedgerRow> rows) const;
  /// Refuses a run that has unrecognised_runs(). Errors: mismatch.
  Status check_recognised(std::span<const LedgerRow> rows, const IdRule& rule,
                          const std::string& joined) const;

  /// Adds the patients to their cohorts, durably. Errors: mismatch (one has meanwhile joined
  /// another cohort, or has withdrawn), those of write_tags.
  Status enrol(const RunPatients& run);
  /// Does the same for a run that has ended, and passes over such patients. Errors: those of
  /// write_tags.
  Status enrol_past_run(RunPatients run);

  /// Returns what rows of the ledger call notes with this fingerprint.
  Hash256 keyed_fingerprint(const Hash256& fingerprint) const;

 private:
  CohortMembers(std::filesystem::path home, std::string hospital, const HomeKey& key);
  Status read_withdrawn();
  bool holds_patients_of(const LedgerEntry& entry, const std::string& cohort,
                         std::optional<std::uint64_t> rule) const;
  bool split_record_has(const LedgerRow& row, const std::optional<IdRule>& rule) const;
  Status add(const std::string& cohort, NoteTags tags, const RunPatients& run);

  std::filesystem::path home_;
  std::string hospital_;
  TagKeys keys_;
  SecretBytes fingerprint_key_, note_key_;
  std::map<std::string, NoteTags> cohorts_;  ///< `certain` has patients, and `likely` data sets
  NoteTags withdrawn_;
  NoteTags split_rule_;  ///< is empty without a split record
};

}  // namespace hippocrypt::privacy
