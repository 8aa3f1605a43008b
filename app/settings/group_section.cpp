#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <system_error>

#include "app/settings/section_reader.hpp"
#include "app/settings/sections.hpp"
#include "base/plain_name.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;
using federation::GroupConfig;
using federation::HospitalConfig;
using federation::most_hospitals;

void check_pool(SectionReader& reader, GroupConfig& group) {
  for (const auto& file : group.each.deal.pool) {
    std::error_code error;
    if (std::filesystem::exists(file, error)) continue;
    reader.complain(
        "notes", "there is no file " + file.string() + "; give note files, one or a list of them");
  }
  if (!group.each.deal.pool.empty()) group.each.notes = group.each.deal.pool.front();
}

/// How much of the pool each hospital gets.
void check_deal(SectionReader& reader, const GroupConfig& group) {
  const auto& deal = group.each.deal;
  if (reader.has("patients") && reader.has("share")) {
    reader.complain("share", "sets the same thing as patients; give only one of the two");
  }
  if (reader.has("dirichlet") && reader.has("skew"))
    reader.complain("skew",
                    "is another kind of label skew than dirichlet; give only one of the two");
  for (const char* key : {"patients", "share"}) {
    if (!deal.has_free_sizes() || !reader.has(key)) continue;
    reader.complain(key,
                    "has no effect, because the column's values decide the hospitals' sizes; "
                    "leave it out, or use skew for hospitals of fixed sizes");
  }
  if (deal.share * static_cast<double>(group.count) > 1 + 1e-9) {
    reader.complain("share",
                    fmt::format("count ({}) times share ({:g}) is more than the whole pool",
                                group.count, deal.share));
  }
}

Result<GroupConfig> read_group(const Document& document, std::size_t position,
                               const std::vector<GroupConfig>& before) {
  GroupConfig group;
  SectionReader reader{document, "group." + std::to_string(position)};
  reader.read(settings_of(group));
  if (std::any_of(before.begin(), before.end(),
                  [&](const GroupConfig& other) { return other.name == group.name; })) {
    reader.complain("name", "another group has the same name; every group needs its own");
  }
  check_pool(reader, group);
  check_deal(reader, group);
  group.each.deal.group = group.name;
  HIPPOCRYPT_TRY_VOID(reader.finish());
  return group;
}

Result<std::vector<GroupConfig>> read_all(const Document& document) {
  std::vector<GroupConfig> groups;
  const toml::node* node = document.find("group");
  if (node == nullptr) return groups;
  const toml::array* array = node->as_array();
  if (array == nullptr) {
    return document.problem("group", "must be a list, not " + kind_text(*node) +
                                         ": write one [[group]] section for each kind of hospital");
  }
  for (std::size_t i = 0; i < array->size(); ++i) {
    HIPPOCRYPT_TRY(GroupConfig group, read_group(document, i, groups));
    groups.push_back(std::move(group));
  }
  return groups;
}

/// NAME-001; as many digits as the last one needs, at least three.
std::string name_of(const GroupConfig& group, std::uint64_t number) {
  const std::size_t digits = std::max<std::size_t>(3, std::to_string(group.count).size());
  return fmt::format("{}-{:0{}}", group.name, number, digits);
}

/// Errors: invalid_config (a name twice, or too long; a hospital's own notes in a pool).
Status check_against(const Document& document, std::size_t position, const GroupConfig& group,
                     const std::vector<HospitalConfig>& hospitals) {
  const std::string key = "group." + std::to_string(position);
  if (!is_plain_name(name_of(group, group.count))) {
    return document.problem(
        key + ".name", "is too long to have a number appended; " + std::string{plain_name_rule});
  }
  std::set<std::string> names;
  for (std::uint64_t i = 1; i <= group.count; ++i) names.insert(name_of(group, i));
  for (const HospitalConfig& hospital : hospitals) {
    if (names.contains(hospital.name)) {
      return document.problem(key + ".name", "a hospital is already called " + hospital.name +
                                                 "; choose another name for the group");
    }
    const auto& pool = group.each.deal.pool;
    const bool divides_alone = hospital.deal.has_free_sizes() || group.each.deal.has_free_sizes() ||
                               hospital.deal.partition_by != group.each.deal.partition_by;
    if (divides_alone && std::ranges::find_first_of(pool, hospital.deal.pool) != pool.end()) {
      return document.problem(key + ".notes",
                              "are also those of the group " + hospital.deal.group +
                                  ", which only works with fixed sizes and the same partition_by; "
                                  "merge the groups, or give each its own files");
    }
    if (!hospital.deal.pool.empty()) continue;
    if (std::find(pool.begin(), pool.end(), hospital.notes) == pool.end()) continue;
    return document.problem(key + ".notes", hospital.notes.string() + " belongs to hospital " +
                                                hospital.name +
                                                ", so its patients cannot be assigned to others");
  }
  return {};
}

}  // namespace

Status add_groups(const Document& document, std::vector<HospitalConfig>& hospitals) {
  HIPPOCRYPT_TRY(const auto groups, read_all(document));
  std::uint64_t total = hospitals.size();
  for (std::size_t position = 0; position < groups.size(); ++position) {
    const GroupConfig& group = groups[position];
    total += group.count;
    if (total > most_hospitals) {
      return document.problem("group." + std::to_string(position) + ".count",
                              fmt::format("makes {} hospitals in all; at most {} can take part",
                                          total, most_hospitals));
    }
    HIPPOCRYPT_TRY_VOID(check_against(document, position, group, hospitals));
    for (std::uint64_t i = 1; i <= group.count; ++i) {
      hospitals.push_back(group.each);
      hospitals.back().name = name_of(group, i);
    }
  }
  return {};
}

Status check_groups(const Document& document, const FederationConfig& config) {
  const bool dealt = std::any_of(config.hospitals.begin(), config.hospitals.end(),
                                 [](const auto& hospital) { return !hospital.deal.pool.empty(); });
  if (!dealt || config.privacy.ledger == federation::LedgerPlace::run) return {};
  return document.problem_at_first(
      {"privacy.ledger", "group"},
      "the hospitals of a [[group]] are simulated and share note files, which can have only one "
      "account; set privacy.ledger = \"run\"");
}

std::string hospital_section(const Document& document, const FederationConfig& config,
                             std::size_t index) {
  const std::string& group = config.hospitals[index].deal.group;
  const toml::node* node = document.find("group");
  if (group.empty() || node == nullptr) return "hospital." + std::to_string(index);
  const toml::array& groups = *node->as_array();
  std::size_t position = 0;
  while (position + 1 < groups.size() &&
         toml::node_view{groups.get(position)}["name"].value_or(std::string{}) != group) {
    ++position;
  }
  return "group." + std::to_string(position);
}

}  // namespace hippocrypt::app
