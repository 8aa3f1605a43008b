#include "app/settings/shared_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "app/settings/factor_file.hpp"
#include "base/file.hpp"
#include "base/plain_name.hpp"
#include "federation/common/settings/row.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {
namespace {

/// Each party decides for itself what it keeps on its disk, and where.
constexpr std::array own_path_keys{
    std::pair{"privacy", "ledger_home"},    std::pair{"training", "cache"},
    std::pair{"evaluation", "terminology"}, std::pair{"evaluation", "assertion"},
    std::pair{"server", "hint_cache"},      std::pair{"training", "reuse_hidden_states"},
    std::pair{"adapter", "public_pairs"}};

std::string toml_key(std::string_view key) {
  const bool is_bare = is_plain_name(key) && key.find('.') == std::string_view::npos;
  return is_bare ? std::string{key} : federation::settings::toml_string(key);
}

std::string inline_toml(const toml::node& node) {
  if (const auto* text = node.as_string()) return federation::settings::toml_string(text->get());
  if (const auto* number = node.as_floating_point()) {
    const std::string digits = fmt::format("{}", number->get());
    return digits + (digits.find_first_not_of("-0123456789") == std::string::npos ? ".0" : "");
  }
  std::vector<std::string> parts;
  if (const auto* list = node.as_array()) {
    for (const toml::node& entry : *list) parts.push_back(inline_toml(entry));
    return fmt::format("[{}]", fmt::join(parts, ", "));
  }
  if (const auto* table = node.as_table()) {
    for (const auto& [key, value] : *table) {
      parts.push_back(toml_key(key.str()) + " = " + inline_toml(value));
    }
    return fmt::format("{{{}}}", fmt::join(parts, ", "));
  }
  return printed_toml(node);
}

std::string toml_section(const std::string& header, const toml::table& section) {
  std::string text = '\n' + header + '\n';
  for (const auto& [key, value] : section) {
    text += fmt::format("{} = {}\n", toml_key(key.str()), inline_toml(value));
  }
  return text;
}

std::map<std::string, std::string> flat_settings(toml::table file) {
  std::map<std::string, std::string> flat;
  // Each pinned key is an entry of its own, so that a reader sees whose key has changed.
  for (std::size_t i = 0; toml::table* hospital = file["hospital"][i].as_table(); ++i) {
    const toml::node* key = hospital->get("public_key");
    if (key == nullptr) continue;
    if ((*hospital)["public_key"] != "")
      flat["hospital." + toml_key((*hospital)["name"].value_or("")) + ".public_key"] =
          inline_toml(*key);
    hospital->erase("public_key");
  }
  for (const auto& [name, node] : file) {
    const toml::table* section = node.as_table();
    if (section == nullptr) {
      flat[toml_key(name.str())] = inline_toml(node);
      continue;
    }
    for (const auto& [key, value] : *section) {
      flat[toml_key(name.str()) + '.' + toml_key(key.str())] = inline_toml(value);
    }
  }
  return flat;
}

}  // namespace

std::string toml_file_text(const toml::table& file) {
  std::string values, sections, lists;
  for (const auto& [key, node] : file) {
    const std::string name = toml_key(key.str());
    if (node.is_array_of_tables()) {
      for (const toml::node& entry : *node.as_array()) {
        lists += toml_section("[[" + name + "]]", *entry.as_table());
      }
    } else if (node.is_table()) {
      sections += toml_section('[' + name + ']', *node.as_table());
    } else {
      values += fmt::format("{} = {}\n", name, inline_toml(node));
    }
  }
  return values + sections + lists;
}

Status save_toml(const std::filesystem::path& path, const toml::table& file) {
  if (is_there(path)) {
    const auto present = Document::load(path, {});
    if (present && present->root() == file) return {};
    HIPPOCRYPT_TRY(const Bytes bytes, read_file(path, max_config_bytes));
    HIPPOCRYPT_TRY_VOID(write_file_atomically(path.string() + ".previous", bytes, Readers::owner));
  }
  const std::string text =
      "# `hippocrypt config explain KEY` explains a setting.\n" + toml_file_text(file);
  return write_config_text(path, text);
}

std::vector<std::string> listed_hospitals(const toml::table& file) {
  std::vector<std::string> names;
  for (std::size_t i = 0; file["hospital"][i]; ++i)
    names.emplace_back(file["hospital"][i]["name"].value_or(""));
  return names;
}

bool is_global_model_name(const std::string& name) {
  return model::is_hub_name(name) || model::is_reserved_model_name(name);
}

std::string last_name_of(std::filesystem::path path) {
  if (!path.has_filename()) path = path.parent_path();
  if (path.filename() == "adapter" && path.has_parent_path()) path = path.parent_path();
  return path.filename().string();
}

std::string absolute_model(const std::string& spec) {
  return is_there(spec) ? std::filesystem::absolute(spec).lexically_normal().string() : spec;
}

toml::table shared_settings(toml::table file) {
  for (const auto& [section, key] : own_path_keys) {
    if (toml::table* table = file[section].as_table()) table->erase(key);
  }
  if (toml::array* hospitals = file["hospital"].as_array()) {
    for (toml::node& hospital : *hospitals) {
      if (hospital.is_table()) hospital.as_table()->erase("notes");
    }
  }
  if (auto* start = file["adapter"]["start"].as_string()) *start = last_name_of(start->get());
  auto* base = file["model"]["path"].as_string();
  if (base != nullptr && !is_global_model_name(base->get())) {
    *base = last_name_of(base->get());
  }
  return file;
}

Result<toml::table> parse_shared_settings(std::string_view text) {
  const std::string remedy = "; ask the study's coordinator to correct them";
  auto file = parse_toml(text);
  if (!file) {
    const Errc code = file.error().code;
    const char* fault =
        code == Errc::malformed ? "not valid TOML" : "too long or nested too deeply";
    return Error{code, fmt::format("the study's settings are {}{}", fault, remedy)};
  }
  const auto paths = changed_settings(*file, shared_settings(*file));
  if (paths.empty()) return file;
  return Error{Errc::malformed, "the study's settings give a path for " + paths.front().key +
                                    ", which each party chooses for itself" + remedy};
}

void keep_own_paths(const toml::table& own, toml::table& shared) {
  for (const auto& [section, key] : own_path_keys) {
    const toml::node* path = own[section][key].node();
    if (path == nullptr) continue;
    shared.insert(section, toml::table{});
    if (toml::table* table = shared[section].as_table()) table->insert_or_assign(key, *path);
  }
}

bool SettingChange::concerns_privacy() const {
  return std::ranges::any_of(
      std::array{"privacy.", "evaluation.", "secagg.", "encryption.", "hospital", "run.rounds",
                 "run.steps_per_round", "head.rounds", "training.effort", "training.recipe",
                 "training.epochs", "training.batch_size"},
      [this](const char* start) { return key.starts_with(start); });
}

std::vector<SettingChange> changed_settings(const toml::table& before, const toml::table& after) {
  auto old_values = flat_settings(before), new_values = flat_settings(after);
  for (const auto& [key, value] : old_values) new_values.try_emplace(key);
  std::vector<SettingChange> changes;
  for (const auto& [key, value] : new_values) {
    if (old_values[key] != value) changes.push_back({key, old_values[key], value});
  }
  return changes;
}

}  // namespace hippocrypt::app
