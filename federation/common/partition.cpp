#include "federation/common/partition.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "base/file.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "federation/common/versioned_json.hpp"

namespace hippocrypt::federation {
namespace {

constexpr const char* partition_file = "partition.json";
constexpr JsonFormat partition_format{1, std::size_t{256} << 20, 8, " is damaged; delete it"};

std::vector<std::string> by_frequency(const std::map<std::string, std::size_t>& counts) {
  std::vector<std::string> values;
  values.reserve(counts.size());
  for (const auto& [value, count] : counts) values.push_back(value);
  std::ranges::stable_sort(values, std::greater{},
                           [&counts](const std::string& value) { return counts.at(value); });
  return values;
}

std::string frequent_values_text(const Partition::Part& part) {
  constexpr std::size_t most_values = 3;
  std::vector<std::string> values = by_frequency(part.patients);
  values.resize(std::min(values.size(), most_values));
  for (std::string& value : values) {
    const double share =
        static_cast<double>(part.patients.at(value)) / static_cast<double>(part.size());
    value = fmt::format("{} {:.0f} %", without_controls(shown(value, 24)), 100 * share);
  }
  return fmt::format("{}", fmt::join(values, ", "));
}

}  // namespace

std::size_t Partition::Part::size() const {
  std::size_t all = 0;
  for (const auto& [value, count] : patients) all += count;
  return all;
}

std::vector<std::string> Partition::values() const {
  std::map<std::string, std::size_t> all;
  for (const Part& part : parts) {
    for (const auto& [value, count] : part.patients) all[value] += count;
  }
  return by_frequency(all);
}

std::size_t Partition::largest_part() const {
  return std::ranges::max_element(parts, {}, &Part::size)->size();
}

std::string Partition::sentence() const {
  const std::size_t smallest = std::ranges::min_element(parts, {}, &Part::size)->size();
  const std::size_t largest = largest_part();
  const std::string sizes =
      smallest == largest ? std::to_string(largest) : fmt::format("{} to {}", smallest, largest);
  return without_controls(fmt::format(
      "The patients are divided {}. Each hospital trains on {} of them.", method, sizes));
}

std::string Partition::table() const {
  constexpr std::size_t most_rows = 20;
  std::vector<TextTable::Column> columns{
      {"hospital"}, {"training patients", Align::right}, {"held out", Align::right}};
  const bool has_values = values().size() > 1;
  if (has_values) columns.push_back({"most frequent " + without_controls(column)});
  TextTable rows{std::move(columns)};
  for (const Part& part : std::span{parts}.first(std::min(parts.size(), most_rows))) {
    std::vector cells{part.hospital, std::to_string(part.size()), std::to_string(part.heldout)};
    if (has_values) cells.push_back(frequent_values_text(part));
    rows.add_row(std::move(cells));
  }
  if (parts.size() <= most_rows) return rows.str();
  return rows.str() + fmt::format("A run's report draws all {} hospitals.\n", parts.size());
}

std::vector<Notice> partition_warnings(const std::vector<Partition>& partitions) {
  std::vector<Notice> warnings;
  for (const Partition& partition : partitions) {
    if (partition.skew_key.empty() || partition.values().size() > 1) continue;
    warnings.push_back(Notice::warning(
        "no_label_skew",
        fmt::format("{} gives no label skew, because the patients do not differ in the column {}; "
                    "name another column with partition_by",
                    partition.skew_key, shown(partition.column))));
  }
  return warnings;
}

Status save_partitions(const std::filesystem::path& run_folder,
                       const std::vector<Partition>& partitions) {
  const auto begun = load_partitions(run_folder);
  if (begun && !begun->empty() &&
      !std::ranges::equal(*begun, partitions, {}, &Partition::parts, &Partition::parts)) {
    return Error{Errc::mismatch,
                 "the table is divided differently than when the run began, so its hospitals would "
                 "resume with other patients; restore the table if it has changed, or else end the "
                 "run with `hippocrypt finish`"};
  }
  using Json = nlohmann::ordered_json;
  Json groups = Json::array();
  for (const Partition& partition : partitions) {
    Json hospitals = Json::array();
    for (const Partition::Part& part : partition.parts) {
      hospitals.push_back(
          {{"name", part.hospital}, {"patients", part.patients}, {"heldout", part.heldout}});
    }
    groups.push_back({{"column", partition.column},
                      {"method", partition.method},
                      {"hospitals", std::move(hospitals)}});
  }
  const Json document{{"version", partition_format.version}, {"groups", std::move(groups)}};
  const std::string text = document.dump(1, ' ', false, Json::error_handler_t::replace);
  return write_file_atomically(run_folder / partition_file, as_bytes(text + '\n'));
}

Result<std::vector<Partition>> load_partitions(const std::filesystem::path& run_folder) {
  const auto read = [](const nlohmann::json& document) {
    std::vector<Partition> partitions;
    for (const nlohmann::json& group : document.at("groups")) {
      Partition partition{group.at("column"), group.at("method")};
      for (const nlohmann::json& one : group.at("hospitals"))
        partition.parts.push_back({one.at("name"), one.at("patients"), one.at("heldout")});
      require_json(!partition.parts.empty());
      partitions.push_back(std::move(partition));
    }
    return partitions;
  };
  HIPPOCRYPT_TRY(auto partitions, load_json(run_folder / partition_file, partition_format, read));
  return std::move(partitions).value_or(std::vector<Partition>{});
}

}  // namespace hippocrypt::federation
