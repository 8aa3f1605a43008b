#include "clinical/review/store_place.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "app/records/runs/invocation.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/text.hpp"
#include "clinical/registry/case_columns.hpp"
#include "clinical/review/review_sql.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/run_record.hpp"
#include "privacy/registry/account_list.hpp"
#include "privacy/registry/overlap_record.hpp"
#include "task/config/label_fields.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* stores_folder = "reviews";

std::vector<std::string> common_values(const ReviewField& first, const ReviewField& second) {
  const std::set<std::string> known{first.values.begin(), first.values.end()};
  std::vector<std::string> common;
  for (const std::string& value : second.values) {
    if (value != task::no_value && known.contains(value)) common.push_back(value);
  }
  return common;
}

/// Returns whether a value says what its task is about, which "yes" and "2" do not.
bool names_its_subject(const std::string& value) {
  constexpr std::array common{"yes",     "no",       "true",  "false",  "positive", "negative",
                              "present", "absent",   "none",  "other",  "unknown",  "unclear",
                              "low",     "medium",   "high",  "normal", "abnormal", "possible",
                              "mild",    "moderate", "severe"};
  return value.size() > 1 && std::ranges::any_of(value, is_letter) &&
         std::ranges::count(common, lower(value)) == 0;
}

bool has_named_fields(const StoreDescription& about) {
  return about.fields.size() != 1 || about.fields.front().name != "label";
}

/// All tasks with a single label call it "label", so its column or its values must agree too.
bool is_same_task(const StoreDescription& first, const StoreDescription& second) {
  if (!are_related(first.fields, second.fields)) return false;
  if (has_named_fields(first) || has_named_fields(second)) return true;
  if (!first.label_column.empty() && !second.label_column.empty())
    return first.label_column == second.label_column;
  const auto common = common_values(first.fields.front(), second.fields.front());
  return 2 * static_cast<std::size_t>(std::ranges::count_if(common, names_its_subject)) >
         std::min(first.fields.front().values.size(), second.fields.front().values.size());
}

std::string label_column_of(const federation::FederationConfig& config) {
  if (config.hospitals.empty()) return {};
  const std::string column =
      lower(notes::NamePair{config.hospitals.front().note_fields.label}.left);
  constexpr std::array general{"label", "labels", "class", "target", "y"};
  return std::ranges::count(general, column) > 0 ? "" : column;
}

std::string as_file_name(const std::string& text) {
  std::string name = lower(text).substr(0, 40);
  std::ranges::replace_if(
      name, [](char c) { return !is_alnum(c); }, '-');
  return name;
}

/// An internal run belongs to the account that has its notes, whatever it calls its hospital.
std::string reviewing_hospital(const federation::RunRecord& record,
                               const std::filesystem::path& home) {
  std::string name;
  for (const auto& hospital : record.hospitals) name += (name.empty() ? "" : "+") + hospital.name;
  if (record.hospitals.size() != 1)
    return fmt::format("{}.{}", as_file_name(name), to_hex(sha256(as_bytes(name))).substr(0, 8));
  const std::vector<std::string> accounts = privacy::account_names(home);
  if (federation::is_private(record) || std::ranges::count(accounts, name) > 0) return name;
  for (const std::string& account : accounts) {
    if (std::ranges::count(privacy::known_overlaps(home, account).internal_runs, record.run) > 0)
      return account;
  }
  return name;
}

/// Returns the store of the nearest model that the run descends from and that has one.
std::filesystem::path store_of_starts(std::filesystem::path start) {
  for (int generation = 0; generation < 50 && !start.empty(); ++generation) {
    const auto run = is_there(start / "run.json") ? start : (start / "..").lexically_normal();
    if (const auto own = CaseStore::open(run / review_file_name)) return own->about().cases_file;
    const auto config = config_with_notes_of(run);
    start = config ? config->adapter.start : std::filesystem::path{};
  }
  return {};
}

/// Two commands that begin the same task at once arrive at the same name.
std::string new_store_name(const StoreDescription& about, const std::filesystem::path& run) {
  std::string name = has_named_fields(about) ? "" : about.label_column;
  for (const ReviewField& field : about.fields) {
    if (has_named_fields(about) || name.empty()) name += (name.empty() ? "" : "-") + field.name;
  }
  Sha256 hash;
  hash.add_field(review_text(about));
  // Nothing says what such a task is about, so only the run and its descendants use the store.
  std::error_code failure;
  if (!is_same_task(about, about)) {
    const auto written = std::filesystem::last_write_time(run / "run.json", failure);
    hash.add_field(fmt::format("{} {}", run.string(), written.time_since_epoch().count()));
  }
  return fmt::format("{}.{}.sqlite", as_file_name(name), to_hex(hash.finish()).substr(0, 8));
}

Result<CaseStore> create_store(const std::filesystem::path& file, const StoreDescription& about) {
  const std::filesystem::path of_all = file.parent_path().parent_path();
  for (const auto& folder : {of_all.parent_path(), of_all, file.parent_path()})
    HIPPOCRYPT_TRY_VOID(create_private_folder(folder));
  HIPPOCRYPT_TRY_VOID(create_review_file(file, about));
  return CaseStore::open(file);
}

}  // namespace

bool is_review_file_of_run(const std::filesystem::path& file) {
  return file.filename() == review_file_name && is_there(file.parent_path() / "run.json");
}

std::vector<std::filesystem::path> stores_of_hospital(const std::filesystem::path& home,
                                                      const std::string& hospital) {
  std::vector<std::filesystem::path> files = folder_entries(home / stores_folder / hospital);
  std::erase_if(files, [](const auto& file) { return file.extension() != ".sqlite"; });
  return files;
}

bool are_related(std::span<const ReviewField> first, std::span<const ReviewField> second) {
  std::size_t common = 0;
  for (const ReviewField& field : first) {
    const auto other = std::ranges::find(second, field.name, &ReviewField::name);
    if (other == second.end()) continue;
    if (common_values(field, *other).empty()) return false;
    ++common;
  }
  return 2 * common > std::min(first.size(), second.size());
}

Result<CaseStore> store_of_run(const std::filesystem::path& run,
                               const std::vector<ReviewField>& fields) {
  HIPPOCRYPT_TRY(const federation::RunRecord record, federation::load_run_record(run));
  const auto config = config_with_notes_of(run);
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home(config ? config->privacy.ledger_home
                                                                 : std::filesystem::path{}));
  const StoreDescription about{fields, config ? label_column_of(*config) : "",
                               record.hospitals.size() != 1};
  const std::string hospital = reviewing_hospital(record, home);
  const auto inherited = config ? store_of_starts(config->adapter.start) : std::filesystem::path{};
  std::vector<std::filesystem::path> files = stores_of_hospital(home, hospital);
  const auto is_inherited = [&](const auto& file) {
    return file.filename() == inherited.filename();
  };
  std::stable_partition(files.begin(), files.end(), is_inherited);
  for (const std::filesystem::path& file : files) {
    HIPPOCRYPT_TRY(CaseStore store, CaseStore::open(file));
    const bool is_unnamed = about.label_column.empty() || store.about().label_column.empty();
    if (is_same_task(about, store.about()) ||
        (is_inherited(file) && is_unnamed && are_related(fields, store.about().fields)))
      return store;
  }
  return create_store(home / stores_folder / hospital / new_store_name(about, run), about);
}

std::vector<std::filesystem::path> stores_of_other_hospitals(const CaseStore& own) {
  const std::filesystem::path of_all = own.file().parent_path().parent_path();
  std::vector<std::filesystem::path> found;
  if (of_all.filename() != stores_folder) return found;
  for (const std::filesystem::path& folder : folder_entries(of_all)) {
    if (folder == own.file().parent_path()) continue;
    for (const auto& file : stores_of_hospital(of_all.parent_path(), folder.filename().string())) {
      auto other = CaseStore::open(file);
      if (!other || !is_same_task(own.about(), other->about())) continue;
      if (const auto patients = other->decided_patients(); patients && !patients->empty())
        found.push_back(file);
    }
  }
  return found;
}

Result<CaseStore> open_named_store(const CaseStore& of_run) {
  const std::filesystem::path named = of_run.about().cases_file;
  std::vector<std::filesystem::path> files{named};
  if (const auto home = federation::ledger_home({}))
    files.insert(files.begin(),
                 *home / stores_folder / named.parent_path().filename() / named.filename());
  for (const std::filesystem::path& file : files) {
    if (!is_there(file)) continue;
    HIPPOCRYPT_TRY(CaseStore store, CaseStore::open(file));
    if (store.about().salt == of_run.about().salt) return store;
  }
  return Error{Errc::not_found,
               fmt::format("this run's reviews are kept in {}, which is gone; restore it, set "
                           "HIPPOCRYPT_HOME if it has moved, or delete {} to go on without them",
                           named.string(), of_run.file().string())};
}

}  // namespace hippocrypt::app
