#include "privacy/registry/account_overlap.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include <fmt/core.h>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "privacy/registry/account_list.hpp"
#include "privacy/registry/hospital_account.hpp"

namespace hippocrypt::privacy {
namespace {

/// Holds what the ledger home knows of the notes of one account.
class NotesOfAccount {
 public:
  NotesOfAccount(const std::filesystem::path& home, const std::string& name)
      : tags_{read_tags(tags_file(home, name))},
        ledger_file_{HospitalAccount::ledger_file(home, name)} {}

  bool has_tags() const { return tags_.has_value(); }
  bool shares(const NoteTags& keyed) const { return tags_ && common_notes(keyed, *tags_) > 0; }

  bool was_charged_for(const std::vector<Hash256>& fingerprints) {
    if (fingerprints.empty()) return false;
    if (!datasets_) datasets_ = charged_datasets();
    return std::ranges::find_first_of(fingerprints, *datasets_) != fingerprints.end();
  }

 private:
  std::set<Hash256> charged_datasets() const {
    std::set<Hash256> datasets;
    if (const auto ledger = Ledger::open_to_read(ledger_file_)) {
      for (const LedgerRow& row : ledger->rows()) datasets.insert(row.entry.dataset);
    }
    return datasets;
  }

  Result<NoteTags> tags_;
  std::filesystem::path ledger_file_;
  std::optional<std::set<Hash256>> datasets_;  ///< are read when they are first needed
};

}  // namespace

std::set<std::string> all_accounts(const std::filesystem::path& home) {
  const std::vector<std::string> with_ledger = account_names(home);
  std::set<std::string> names{with_ledger.begin(), with_ledger.end()};
  for (const auto& entry : folder_entries(home / "notes")) {
    if (entry.extension() == ".tags") names.insert(entry.stem().string());
  }
  return names;
}

std::filesystem::path tags_file(const std::filesystem::path& home, const std::string& hospital) {
  return home / "notes" / (hospital + ".tags");
}

AccountStanding standing_in(const std::filesystem::path& home, const std::string& hospital,
                            const NotesIdentity& keyed, const std::string& registry) {
  return std::move(standings_in(home, hospital, {&keyed, 1}, registry).front());
}

std::vector<AccountStanding> standings_in(const std::filesystem::path& home,
                                          const std::string& hospital,
                                          std::span<const NotesIdentity> keyed,
                                          const std::string& registry) {
  std::set<std::string> others = all_accounts(home);
  const bool is_new = others.erase(hospital) == 0;
  std::vector<AccountStanding> standings(keyed.size(),
                                         {is_new, {others.begin(), others.end()}, {}, {}});
  std::set<std::string> marks_of_home{NotesMarker{registry, hospital}.digest()};
  for (const std::string& name : others) {
    NotesOfAccount account{home, name};
    const std::string mark = NotesMarker{registry, name}.digest();
    marks_of_home.insert(mark);
    for (auto&& [notes, standing] : std::views::zip(keyed, standings)) {
      if (std::ranges::contains(notes.accounts, mark) || account.shares(notes.tags) ||
          (is_new && account.was_charged_for(notes.fingerprints))) {
        standing.overlapping.push_back(name);
      } else if (!account.has_tags()) {
        standing.untagged.push_back(name);
      }
    }
  }
  const auto is_of_home = [&](const std::string& mark) { return marks_of_home.contains(mark); };
  for (auto&& [notes, standing] : std::views::zip(keyed, standings)) {
    if (!std::ranges::all_of(notes.accounts, is_of_home))
      standing.overlapping.emplace_back(account_of_other_home);
  }
  return standings;
}

Status remember_notes(const std::filesystem::path& home, const std::string& hospital,
                      const NoteTags& keyed) {
  return add_tags(tags_file(home, hospital), keyed);
}

Error overlap_refusal(const std::string& hospital, const std::vector<std::string>& overlapping) {
  return {Errc::mismatch,
          fmt::format("the account '{}' would be new, but its notes overlap those of {}, so the "
                      "same patients would get a second budget; use the name of the existing "
                      "account, or have the overlap recorded in both accounts with --allow-overlap",
                      hospital, listed_accounts(overlapping)),
          ErrorReason::notes_overlap};
}

std::string listed_accounts(const std::vector<std::string>& names) {
  constexpr std::size_t most_named = 10;
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), most_named); ++i) {
    text += fmt::format("{}'{}'", i == 0 ? "" : ", ", names[i]);
  }
  if (names.size() > most_named) text += fmt::format(" and {} more", names.size() - most_named);
  return text;
}

}  // namespace hippocrypt::privacy
