#include "app/settings/setting_keys.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/settings/load_config.hpp"
#include "app/settings/other_names.hpp"
#include "app/settings/reference.hpp"
#include "app/settings/section_reader.hpp"
#include "app/settings/suggest.hpp"
#include "federation/common/parts/parts.hpp"

namespace hippocrypt::app {
namespace {

/// Where a key is among the tables of settings.
struct KeyPlace {
  std::string key;     ///< with a position for a name: "hospital.0.budget"
  std::string prefix;  ///< "hospital.0"
  const SectionReference* section = nullptr;
  std::size_t position = 0;  ///< in a list of sections
  const federation::settings::Row* row = nullptr;
};

Error unknown_setting(std::string_view key, const char* what, const std::string& word,
                      const std::vector<std::string>& known) {
  if (const std::string advice = advice_on_other_name(word); !advice.empty())
    return Error{Errc::invalid_config, fmt::format("{}: unknown {}; {}", key, what, advice)};
  const std::string suggestion = nearest(word, known);
  return Error{Errc::invalid_config,
               fmt::format("{}: unknown {}{} the {}s are: {}", key, what,
                           suggestion.empty() ? ";" : ", did you mean '" + suggestion + "'?", what,
                           word_list(known, "and"))};
}

Status find_section_of(const Document& document, const Reference& reference, KeyPlace& place) {
  const bool is_site = document.find("site") != nullptr;
  const std::string first = place.key.substr(0, place.key.find('.'));
  std::vector<std::string> names;
  for (const auto& section : is_site ? reference.site_file() : reference.federation_file()) {
    names.push_back(section.name);
    if (section.name == (section.is_list ? first : place.prefix)) place.section = &section;
  }
  if (place.section == nullptr) return unknown_setting(place.key, "section", place.prefix, names);
  if (!place.section->is_list) return {};
  const toml::node* list = document.find(first);
  const std::size_t size = list != nullptr && list->is_array() ? list->as_array()->size() : 0;
  for (; place.position < size; ++place.position) {
    if (place.prefix == fmt::format("{}.{}", first, place.position)) return {};
  }
  return Error{Errc::invalid_config,
               fmt::format("{0}: name one of the file's {1} [[{2}]] sections, as in {2}.0.KEY",
                           place.key, size, first)};
}

Result<KeyPlace> place_of_key(const Document& document, const Reference& reference,
                              std::string_view key) {
  KeyPlace place;
  HIPPOCRYPT_TRY(place.key, document.resolved_key(key));
  const std::size_t dot = place.key.rfind('.');
  if (dot == std::string::npos) {
    if (!advice_on_other_name(place.key).empty()) return unknown_setting(key, "key", place.key, {});
    return Error{Errc::invalid_config,
                 place.key + ": a key has a section and a name, for example privacy.delta"};
  }
  place.prefix = place.key.substr(0, dot);
  HIPPOCRYPT_TRY_VOID(find_section_of(document, reference, place));
  const std::string name = place.key.substr(dot + 1);
  std::vector<std::string> keys;
  for (const auto& row : place.section->rows) {
    keys.emplace_back(row.key);
    if (name == row.key) place.row = &row;
  }
  if (place.row == nullptr) return unknown_setting(key, "key", name, keys);
  return place;
}

template <class... Kinds>
bool is_one_of_kinds(const federation::settings::Field& field) {
  return (std::holds_alternative<Kinds>(field) || ...);
}

bool takes_as_text(const federation::settings::Field& field, std::string_view text) {
  namespace kinds = federation::settings;
  if (is_one_of_kinds<kinds::Notes>(field)) return !text.starts_with('{');
  if (is_one_of_kinds<kinds::Paths>(field)) return !text.starts_with('[') && !text.starts_with('{');
  return is_one_of_kinds<kinds::Choice, kinds::Text, kinds::Name, kinds::Path, kinds::Formed>(
      field);
}

federation::SettingRows rows_in(federation::FederationConfig& config, const KeyPlace& place) {
  const std::string& name = place.section->name;
  if (name == "run") return settings_of(config.run);
  if (name == "model") return settings_of(config.model);
  if (name == "task" && config.task.is_declared()) return federation::settings_of(config.task);
  if (name == "head" && federation::Parts{config}.stored_rows()) return settings_of(config.head);
  if (name == "adapter") return settings_of(config.adapter);
  if (name == "training") return settings_of(config.training);
  if (name == "privacy") return settings_of(config.privacy);
  if (name == "privacy.dp_forward" && config.dp_forward) return settings_of(*config.dp_forward);
  if (name == "encryption") return settings_of(config.encryption);
  if (name == "engine") return settings_of(config.encryption.engine);
  if (name == "server") return settings_of(config.server);
  if (name == "federation") return settings_of(config.rounds);
  if (name == "secagg") return settings_of(config.secagg);
  if (name == "aggregation") return settings_of(config.aggregation);
  if (name == "evaluation") return settings_of(config.evaluation);
  if (name == "simulation") return settings_of(config.simulation);
  if (name != "hospital") return {};
  federation::HospitalConfig& hospital = config.hospitals[place.position];
  hospital.budget = config.budget_of(hospital);
  return settings_of(hospital);
}

/// Returns the value of the key's row among `rows`; empty where the row has no text for it.
std::string value_among(const federation::SettingRows& rows, const KeyPlace& place) {
  for (const auto& row : rows) {
    if (std::string_view{row.key} != place.row->key) continue;
    const auto* const whole = std::get_if<federation::settings::Whole>(&row.field);
    if (whole != nullptr && whole->now == federation::left_open) return {};
    return federation::settings::value_text(row.field);
  }
  return {};
}

std::string written_value(const toml::node& node) {
  if (node.is_string()) return node.as_string()->get();
  if (node.is_floating_point()) return fmt::format("{}", node.as_floating_point()->get());
  return printed_toml(node);
}

}  // namespace

std::string override_value(const Document& document, std::string_view key, std::string_view text) {
  const Reference reference;
  const auto place = place_of_key(document, reference, key);
  const bool is_text = place && takes_as_text(place->row->field, text);
  return text.empty() || (is_text && is_toml_value(text)) ? toml_string(text) : std::string{text};
}

Status check_setting(const Document& document, std::string_view key) {
  const Reference reference;
  HIPPOCRYPT_TRY(const KeyPlace place, place_of_key(document, reference, key));
  SectionReader reader{document, place.prefix};
  reader.read({*place.row});
  return reader.first_problem();
}

Result<std::string> setting_value(const Document& document, std::string_view key) {
  const Reference reference;
  HIPPOCRYPT_TRY(const KeyPlace place, place_of_key(document, reference, key));
  if (document.find("site") == nullptr) {
    HIPPOCRYPT_TRY(auto config, read_config(document, {.all_notes = true}));
    std::string value = value_among(rows_in(config, place), place);
    if (!value.empty()) return value;
  }
  if (const toml::node* node = document.find(place.key)) return written_value(*node);
  // A default that the table gives in words, such as "the federation's", is no value.
  if (place.row->default_text != nullptr) return std::string{};
  return federation::settings::value_text(place.row->field);
}

}  // namespace hippocrypt::app
