#include "cli/console/draft_requests.hpp"

#include <algorithm>

#include "app/drafting/option_table.hpp"
#include "app/drafting/split_files.hpp"
#include "cli/console/json_api.hpp"
#include "task/notes/option_table.hpp"

namespace hippocrypt::cli {
namespace {

/// A list may be given as its only value. Two rows share the key "hospitals", and there a list
/// gives their names and a single value their number.
std::vector<std::string> values_in(const Json& body, const app::DraftOption& row) {
  const Json value = field_in(body, row.key);
  if (value.is_array()) return row.is_list() ? texts_in(body, row.key) : std::vector<std::string>{};
  if (row.is_list() && std::string_view{row.key} == "hospitals") return {};
  return {value.is_number() ? value.dump() : text_in(body, row.key)};
}

/// Returns the value for the flag, if the request may name it.
Result<std::string> checked_value(const app::DraftOption& row, const std::string& value,
                                  const Json& body, const Workplace& workplace) {
  using Purpose = AllowedPaths::Purpose;
  const AllowedPaths& paths = workplace.paths();
  const std::string_view name = row.value_name;
  if (name == "DIR") {
    HIPPOCRYPT_TRY(const auto adapter, workplace.adapter_of(value));
    return adapter.string();
  }
  if (name == "KEY=VALUE") HIPPOCRYPT_TRY_VOID(paths.check_setting(value));
  if (name == "URL") HIPPOCRYPT_TRY_VOID(paths.check_address(value));
  if (name == "MODEL") HIPPOCRYPT_TRY_VOID(paths.check(value, Purpose::model));
  if (name == "FILE" || name.ends_with("PATH"))
    HIPPOCRYPT_TRY_VOID(paths.check(value, Purpose::notes));
  if (name != "[KIND=]PATH") return value;
  std::string kind = text_in(body, "term_kind");
  std::erase_if(kind, [](char c) { return c == '=' || c == '/'; });  // It must add no other path.
  return kind + '=' + value;
}

std::string usual_flag(const app::DraftOption& row) {
  const std::string flags = row.flags;
  return flags.substr(0, flags.find(','));
}

}  // namespace

Status check_reading_files(const notes::ReadOptions& reading, const AllowedPaths& paths) {
  for (const auto file : notes::file_options)
    HIPPOCRYPT_TRY_VOID(paths.check(reading.*file, AllowedPaths::Purpose::notes));
  return {};
}

Status add_reading_flags(std::vector<std::string>& flags, const Json& body,
                         const AllowedPaths& paths) {
  HIPPOCRYPT_TRY_VOID(check_reading_files(reading_in(body), paths));
  for (const notes::OptionRow& row : notes::option_rows()) {
    const auto values =
        row.list != nullptr ? texts_in(body, row.key) : std::vector{text_in(body, row.key)};
    for (const std::string& value : values) add_flag(flags, "--" + row.flag(), value);
  }
  return {};
}

Result<std::vector<std::string>> draft_flags_of(const Json& body, const Workplace& workplace,
                                                bool is_study) {
  std::vector<std::string> flags;
  if (!is_study) HIPPOCRYPT_TRY_VOID(add_reading_flags(flags, body, workplace.paths()));
  app::DraftOptions options;
  options.is_study = is_study;
  for (const app::DraftOption& row : option_rows(options)) {
    if (std::holds_alternative<bool*>(row.value)) {
      if (is_set(body, row.key)) flags.push_back(usual_flag(row));
      continue;
    }
    for (const std::string& value : values_in(body, row)) {
      if (value.empty()) continue;
      HIPPOCRYPT_TRY(const std::string checked, checked_value(row, value, body, workplace));
      add_flag(flags, usual_flag(row), checked);
    }
  }
  const auto has_lines = [](const std::string& flag) { return flag.find('\n') != flag.npos; };
  if (std::ranges::none_of(flags, has_lines)) return flags;
  return Error{Errc::invalid_config, "an answer holds a line break; give each on one line"};
}

Json draft_options_json() {
  Json all;
  for (const bool is_study : {false, true}) {
    app::DraftOptions options;
    options.is_study = is_study;
    for (const app::DraftOption& row : option_rows(options)) {
      all[is_study ? "study" : "run"].push_back(
          {{"key", row.key},
           {"flag", usual_flag(row)},
           {"help", row.help},
           {"choices", row.choices},
           {"is_list", row.is_list()},
           {"is_switch", std::holds_alternative<bool*>(row.value)}});
    }
  }
  return all;
}

Json sources_json(const std::vector<std::string>& paths) {
  Json sources = Json::array();
  for (const app::NotesSource& source : app::sources_of_paths(paths)) {
    Json files = Json::object();
    for (const notes::OptionRow& row : notes::option_rows()) {
      if (row.word != nullptr && !(source.fields.*row.word).empty())
        files[row.key] = source.fields.*row.word;
    }
    sources.push_back({{"path", source.path}, {"files", std::move(files)}});
  }
  return {{"sources", std::move(sources)}};
}

}  // namespace hippocrypt::cli
