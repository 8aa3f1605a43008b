#include "app/inference/writers/table_format.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "base/text.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::app {
namespace {

bool is_table_syntax(const std::string& word) {
  return word == "csv" || word == "tsv" || word == "jsonl" || word == "json";
}

Error misleading_output_name(const std::string& path, const std::string& endings) {
  return {Errc::invalid_config,
          fmt::format("{}: this output cannot be written as {}; end its name with .{}", path,
                      format_in_name(path), endings)};
}

}  // namespace

std::string format_in_name(const std::string& path) {
  constexpr auto others =
      "xlsx xls ods parquet feather arrow avro orc sqlite db pkl xml html pdf docx yaml gz tgz bz2 "
      "xz zst zip tar 7z";
  std::string ending = lower(std::filesystem::path{path}.extension().string());
  if (ending.size() < 2) return {};
  ending.erase(0, 1);
  if (ending == "ndjson") return "jsonl";
  return is_table_syntax(ending) || notes::has_word(others, ending) ? ending : "";
}

Result<TableFormat> table_format(const std::string& asked, const std::string& path) {
  if (is_table_syntax(asked)) return TableFormat{asked};
  const std::string named = format_in_name(path);
  if (asked.empty() || asked == "omop") {
    if (named.empty()) return TableFormat{"csv", asked};
    if (is_table_syntax(named)) return TableFormat{named, asked};
    return misleading_output_name(path, "csv, .tsv, .jsonl or .json");
  }
  if (asked == "brat" && (path == "-" || !named.empty()))
    return Error{Errc::invalid_config, "brat reads a folder; name a new one with --output"};
  const std::string syntax = asked == "label-studio" ? "json" : "jsonl";
  if (!named.empty() && named != syntax) return misleading_output_name(path, syntax);
  return TableFormat{syntax, asked};
}

Status check_json_lines_name(const std::string& path) {
  const std::string named = format_in_name(path);
  if (named.empty() || named.starts_with("json")) return {};
  return misleading_output_name(path, "jsonl");
}

}  // namespace hippocrypt::app
