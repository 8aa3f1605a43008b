#pragma once
// Whether an account is new, and whether other accounts of its home have been charged for the same
// notes. The home keeps the keyed tags of every account's notes in notes/NAME.tags.

#include <cstddef>
#include <filesystem>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "privacy/registry/cohort_members.hpp"
#include "privacy/registry/note_tags.hpp"
#include "privacy/registry/split_record.hpp"

namespace hippocrypt::privacy {

/// Stands in a list of overlapping accounts for one that this ledger home does not hold.
inline constexpr const char* account_of_other_home = "an account in another ledger home";

/// What the notes of a run are recognised by; nothing in it is keyed yet.
struct NotesIdentity {
  NoteTags tags;
  /// The values that earlier releases, which kept no tags, would have put into a ledger's rows.
  /// They are left out where nothing needs them, because they take long.
  std::vector<Hash256> fingerprints;
  std::optional<SplitTags> split = {};  ///< nothing if the notes name their own split
  /// Holds the NotesMarker::digest() of each account that the notes themselves name.
  std::vector<std::string> accounts = {};
  RunPatients patients = {};  ///< by cohort; none where the notes name no patients
};

struct AccountStanding {
  bool is_new = false;
  std::vector<std::string> others;              ///< all other accounts of the home
  std::vector<std::string> overlapping;         ///< those that have some of these notes
  std::vector<std::string> untagged;            ///< those of which only an exact copy is recognised
  std::vector<std::string> with_same_ids = {};  ///< those that have many IDs of a new account
};

/// Includes the accounts that another process is just beginning, which have tags but no ledger.
std::set<std::string> all_accounts(const std::filesystem::path& home);

std::filesystem::path tags_file(const std::filesystem::path& home, const std::string& hospital);

/// Compares notes, whose tags have the key of the home, with the other accounts. An account that
/// cannot be read counts as untagged, so that its damage stops no other hospital.
AccountStanding standing_in(const std::filesystem::path& home, const std::string& hospital,
                            const NotesIdentity& keyed, const std::string& registry = {});

/// Does the same for each of several sets of notes, and reads every account once.
std::vector<AccountStanding> standings_in(const std::filesystem::path& home,
                                          const std::string& hospital,
                                          std::span<const NotesIdentity> keyed,
                                          const std::string& registry);

/// Adds keyed tags to those of the account. Errors: those of read_tags and write_tags.
Status remember_notes(const std::filesystem::path& home, const std::string& hospital,
                      const NoteTags& keyed);

/// Returns the refusal of a new account that overlaps others, with the code mismatch.
Error overlap_refusal(const std::string& hospital, const std::vector<std::string>& overlapping);

/// Returns the first few names, quoted, and how many more there are.
std::string listed_accounts(const std::vector<std::string>& names);

}  // namespace hippocrypt::privacy
