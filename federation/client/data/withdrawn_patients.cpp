#include "federation/client/data/withdrawn_patients.hpp"

#include <fmt/core.h>
#include <re2/re2.h>

#include <algorithm>
#include <list>
#include <set>

#include "base/file.hpp"
#include "federation/client/data/run_readings.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::federation {
namespace {

/// A pattern that would shorten its own result again could turn one patient's ID into another's.
std::optional<std::string_view> inner_id(const RE2& pattern, std::string_view id) {
  const auto found = pattern.ok() ? notes::id_by_pattern(pattern, id) : std::nullopt;
  if (!found || *found == id || notes::id_by_pattern(pattern, *found).value_or(*found) != *found)
    return std::nullopt;
  return found;
}

Result<WithdrawnPatients> with_patterns(const std::filesystem::path& home,
                                        const privacy::HomeKey& key, privacy::KeyedTags ids,
                                        const std::vector<std::string>& names) {
  if (ids.empty()) return WithdrawnPatients{};
  std::set<std::string> patterns;
  for (const std::string& name : names) {
    HIPPOCRYPT_TRY(const auto runs, recorded_runs(home, name));
    for (const RecordedRun& run : runs) patterns.insert(run.id_pattern);
  }
  return WithdrawnPatients{key, std::move(ids), {patterns.begin(), patterns.end()}};
}

/// The file has the IDs as its certain tags, and the ledger home as its likely one.
std::filesystem::path kept_withdrawals_file(const std::filesystem::path& run_folder) {
  return run_folder / "withdrawals.tags";
}

Result<WithdrawnPatients> withdrawn_of_account(const std::filesystem::path& home,
                                               const std::string& hospital) {
  if (!privacy::may_have_withdrawals(home)) {
    // The account's ledger has its withdrawals even if the home has lost other files.
    const auto own = privacy::withdrawn_from_account(home, hospital);
    if (!own || own->empty()) return WithdrawnPatients{};
  }
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home));
  HIPPOCRYPT_TRY(const auto members, privacy::CohortMembers::read(home, hospital, registry.key));
  return with_patterns(home, registry.key, members.withdrawn(), {hospital});
}

Result<WithdrawnPatients> withdrawn_of_home(const std::filesystem::path& home) {
  if (!privacy::may_have_withdrawals(home)) return WithdrawnPatients{};
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home));
  HIPPOCRYPT_TRY(auto ids, privacy::withdrawn_anywhere(home));
  return with_patterns(home, registry.key, std::move(ids), privacy::names_with_readings(home));
}

std::uint64_t tag_of_home(const privacy::RegistryFile& registry) {
  return privacy::tag_of(sha256(as_bytes(registry.id)));
}

}  // namespace

struct WithdrawnPatients::State {
  privacy::TagKeys keys;
  privacy::KeyedTags ids;
  std::list<RE2> patterns = {};

  bool has_exact_id(std::string_view id) const {
    return privacy::has_tag(ids, keys.patient(patient_id_tag(notes::plain_id(id))));
  }
};

WithdrawnPatients::WithdrawnPatients(const privacy::HomeKey& key, privacy::KeyedTags ids,
                                     const std::vector<std::string>& id_patterns) {
  privacy::settle_tags(ids);
  auto state = std::make_shared<State>(State{privacy::TagKeys{key}, std::move(ids)});
  for (const std::string& pattern : id_patterns) {
    if (!pattern.empty()) state->patterns.emplace_back(pattern, RE2::Quiet);
  }
  state_ = std::move(state);
}

Result<WithdrawnPatients> WithdrawnPatients::read(const std::filesystem::path& home,
                                                  const std::string& account) {
  return account.empty() ? withdrawn_of_home(home) : withdrawn_of_account(home, account);
}

bool WithdrawnPatients::has_id(std::string_view id) const {
  if (empty() || id.empty()) return false;
  return state_->has_exact_id(id) || std::ranges::any_of(state_->patterns, [&](const RE2& pattern) {
           const auto found = inner_id(pattern, id);
           return found && state_->has_exact_id(*found);
         });
}

bool WithdrawnPatients::has_keyed_id(std::uint64_t id) const {
  return !empty() && privacy::has_tag(state_->ids, id);
}

std::optional<std::string> id_within(const std::string& pattern, std::string_view id) {
  const auto found = inner_id(RE2{pattern, RE2::Quiet}, id);
  return found ? std::optional{std::string{*found}} : std::nullopt;
}

Status keep_withdrawals(const std::filesystem::path& run_folder,
                        const privacy::RegistryFile& registry, privacy::KeyedTags ids) {
  privacy::NoteTags tags{std::move(ids), {tag_of_home(registry)}};
  tags.settle();
  const auto file = kept_withdrawals_file(run_folder);
  const auto kept = privacy::read_tags(file);
  return privacy::write_tags(file, kept && kept->likely == tags.likely ? kept->joined(tags) : tags);
}

bool keeps_withdrawals(const std::filesystem::path& run_folder) {
  return is_there(kept_withdrawals_file(run_folder));
}

Result<std::vector<std::filesystem::path>> check_kept_withdrawals(
    const std::filesystem::path& home, std::span<const std::filesystem::path> run_folders) {
  std::vector<std::filesystem::path> folders, of_other_homes;
  std::ranges::copy_if(run_folders, std::back_inserter(folders), keeps_withdrawals);
  if (!is_there(home / "registry.sqlite")) return folders;
  // An older home still knows the folders of its own runs, wherever they are.
  for (const std::string& name : privacy::names_with_readings(home)) {
    HIPPOCRYPT_TRY(const auto runs, recorded_runs(home, name));
    for (const RecordedRun& run : runs) {
      if (keeps_withdrawals(run.folder)) folders.push_back(run.folder);
    }
  }
  if (folders.empty()) return folders;
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home));
  HIPPOCRYPT_TRY(const privacy::KeyedTags known, privacy::withdrawn_anywhere(home));
  for (const std::filesystem::path& folder : folders) {
    const auto kept = privacy::read_tags(kept_withdrawals_file(folder));
    if (!kept) continue;  // A damaged copy proves nothing.
    if (!privacy::has_tag(kept->likely, tag_of_home(registry))) {
      if (std::ranges::count(run_folders, folder) > 0) of_other_homes.push_back(folder);
    } else if (!std::ranges::includes(known, kept->certain)) {
      return Error{
          Errc::tampered,
          fmt::format("the ledger home {} lacks a withdrawal that {} has kept, so it is an "
                      "older copy; restore its newest backup, or run `hippocrypt "
                      "withdraw` again for all patients who have withdrawn since",
                      home.string(), folder.string())};
    }
  }
  return of_other_homes;
}

}  // namespace hippocrypt::federation
