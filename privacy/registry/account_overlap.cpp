#include "privacy/registry/account_overlap.hpp"

#include <algorithm>
#include <set>

#include <fmt/core.h>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "privacy/registry/account_list.hpp"
#include "privacy/registry/hospital_account.hpp"

namespace hippocrypt::privacy {
namespace {

bool has_charged_for(const std::filesystem::path& ledger_file,
                     const std::vector<Hash256>& fingerprints) {
  const auto ledger = Ledger::open_to_read(ledger_file);
  return ledger && std::ranges::any_of(ledger->rows(), [&](const LedgerRow& row) {
           return std::ranges::find(fingerprints, row.entry.dataset) != fingerprints.end();
         });
}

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
  std::set<std::string> names = all_accounts(home);
  AccountStanding standing;
  standing.is_new = names.erase(hospital) == 0;
  standing.others.assign(names.begin(), names.end());
  std::set<std::string> named{keyed.accounts.begin(), keyed.accounts.end()};
  named.erase(NotesMarker{registry, hospital}.digest());
  for (const std::string& name : standing.others) {
    const auto tags = read_tags(tags_file(home, name));
    const bool overlaps =
        named.erase(NotesMarker{registry, name}.digest()) > 0 ||
        (tags && common_notes(keyed.tags, *tags) > 0) ||
        (standing.is_new &&
         has_charged_for(HospitalAccount::ledger_file(home, name), keyed.fingerprints));
    if (overlaps) {
      standing.overlapping.push_back(name);
    } else if (!tags) {
      standing.untagged.push_back(name);
    }
  }
  if (!named.empty()) standing.overlapping.emplace_back(account_of_other_home);
  return standing;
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
