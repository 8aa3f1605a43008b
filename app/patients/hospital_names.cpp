#include "app/patients/hospital_names.hpp"

#include <algorithm>

#include "base/plain_name.hpp"
#include "privacy/registry/account_list.hpp"
#include "privacy/registry/account_overlap.hpp"
#include "privacy/registry/overlap_record.hpp"

namespace hippocrypt::app {
namespace {

/// Answers questions about the names of one ledger home.
class NameLinks {
 public:
  NameLinks(const std::filesystem::path& home, const IndexesByName& indexes,
            std::span<const KnownRun> runs)
      : home_{home}, indexes_{indexes}, runs_{runs}, accounts_{privacy::account_names(home)} {}

  /// Adds all names that are linked to any of these, also through others.
  void add_linked(std::set<std::string>& names) const {
    for (std::vector<std::string> open{names.begin(), names.end()}; !open.empty();) {
      const std::string name = std::move(open.back());
      open.pop_back();
      for (const auto& [other, index] : indexes_) {
        if (names.contains(other) || !are_linked(name, other)) continue;
        names.insert(other);
        open.push_back(other);
      }
    }
  }

  bool has_all_accounts(const std::set<std::string>& names) const {
    return std::ranges::all_of(accounts_,
                               [&names](const auto& one) { return names.contains(one); });
  }

  /// Returns whether nobody has chosen the name for a hospital.
  bool is_name_of_file(const std::string& name) const {
    return !is_account(name) && std::ranges::all_of(runs_, [&name](const KnownRun& run) {
      if (run.about.hospital != name || run.about.notes.empty()) return true;
      const std::filesystem::path notes = (run.about.notes / "").parent_path();
      const std::string file = plain_name_of(notes.filename().string());
      return file == name || file.starts_with(name + '.');
    });
  }

 private:
  bool is_account(const std::string& name) const { return std::ranges::count(accounts_, name) > 0; }

  bool are_linked(const std::string& first, const std::string& second) const {
    const auto index = indexes_.find(first);
    if (index != indexes_.end() && index->second.has_patients_of(indexes_.at(second))) return true;
    if (is_account(first) && is_account(second)) return have_same_note(first, second);
    return has_run_on_account(first, second) || has_run_on_account(second, first);
  }

  /// Compares the tags that all releases have kept, each of an ID with a text.
  bool have_same_note(const std::string& first, const std::string& second) const {
    auto own = privacy::read_tags(privacy::tags_file(home_, first));
    const auto other = privacy::read_tags(privacy::tags_file(home_, second));
    return own && other && privacy::common_notes({std::move(own->certain), {}}, *other) > 0;
  }

  bool has_run_on_account(const std::string& name, const std::string& account) const {
    if (is_account(name) || !is_account(account)) return false;
    const std::vector<std::string> internal = privacy::known_overlaps(home_, account).internal_runs;
    return std::ranges::any_of(runs_, [&](const KnownRun& run) {
      if (run.about.hospital != name) return false;
      const auto marker = privacy::NotesMarker::read(run.about.notes);
      return (marker && *marker && (*marker)->hospital == account) ||
             (!run.is_recorded && std::ranges::count(internal, run.about.run) > 0);
    });
  }

  const std::filesystem::path& home_;
  const IndexesByName& indexes_;
  std::span<const KnownRun> runs_;
  std::vector<std::string> accounts_;
};

}  // namespace

Result<IndexesByName> read_indexes(const std::filesystem::path& home,
                                   std::span<const KnownRun> runs) {
  IndexesByName indexes;
  for (const std::string& name : privacy::names_with_readings(home)) {
    HIPPOCRYPT_TRY(indexes[name], privacy::TextIndex::read(home, name));
  }
  for (const std::string& name : privacy::account_names(home)) indexes.try_emplace(name);
  for (const KnownRun& run : runs) {
    if (!run.is_practice) indexes.try_emplace(run.about.hospital);
  }
  return indexes;
}

std::set<std::string> names_of_hospital(const std::filesystem::path& home,
                                        const std::string& hospital, const IndexesByName& indexes,
                                        std::span<const KnownRun> runs) {
  const NameLinks links{home, indexes, runs};
  std::set<std::string> names{hospital};
  links.add_linked(names);
  if (!links.has_all_accounts(names)) return names;
  for (const auto& [name, index] : indexes) {
    if (links.is_name_of_file(name)) names.insert(name);
  }
  links.add_linked(names);
  return names;
}

}  // namespace hippocrypt::app
