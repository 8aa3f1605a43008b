#pragma once
// Finds the names under which one hospital's patients are on record. An internal run takes its name
// from its file, so one hospital may have several.

#include <filesystem>
#include <map>
#include <set>
#include <span>
#include <string>

#include "app/patients/known_runs.hpp"

namespace hippocrypt::app {

/// Holds the index of every name in the ledger home: of accounts, of recorded runs, and of runs on
/// real notes that were found. Many are empty.
using IndexesByName = std::map<std::string, privacy::TextIndex>;

/// Errors: those of TextIndex::read.
Result<IndexesByName> read_indexes(const std::filesystem::path& home,
                                   std::span<const KnownRun> runs);

/// Returns `hospital`, and all names that give the same patients the same IDs. Those have some of
/// the same notes under the same IDs, or notes that carry the account's mark. If no other account
/// exists, names that were taken from files count too.
std::set<std::string> names_of_hospital(const std::filesystem::path& home,
                                        const std::string& hospital, const IndexesByName& indexes,
                                        std::span<const KnownRun> runs);

}  // namespace hippocrypt::app
