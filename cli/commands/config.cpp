// hippocrypt config: what the settings of TOML files are.

#include <fmt/format.h>

#include <iostream>
#include <memory>

#include "app/common/shipped_files.hpp"
#include "app/common/text_table.hpp"
#include "app/config/reference.hpp"
#include "app/config/schema.hpp"
#include "app/config/suggest.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/output.hpp"

namespace hippocrypt::cli {
namespace {

using federation::settings::Use;
using nlohmann::ordered_json;

struct ConfigFlags {
  std::string key;
  std::string example;
  bool site = false;
  bool json = false;
};

/// A setting that was asked for.
struct FoundSetting {
  const SectionReference* section;
  const federation::settings::Row* row;
  bool is_of_site;

  std::string name() const { return section->name + '.' + row->key; }
  const char* file() const { return is_of_site ? "a party's own file" : "the federation's file"; }
};

std::vector<FoundSetting> all_settings(const Reference& reference) {
  std::vector<FoundSetting> all;
  for (const bool is_of_site : {false, true}) {
    for (const auto& section : is_of_site ? reference.site_file() : reference.federation_file()) {
      for (const auto& row : section.rows) all.push_back({&section, &row, is_of_site});
    }
  }
  return all;
}

/// Those of a section, else those whose full or short name it is. Errors: invalid_config (none).
Result<std::vector<FoundSetting>> find_settings(const Reference& reference,
                                                const std::string& name) {
  const std::vector<FoundSetting> all = all_settings(reference);
  std::vector<FoundSetting> of_section, of_name;
  std::vector<std::string> known;
  for (const FoundSetting& setting : all) {
    if (setting.section->name == name) of_section.push_back(setting);
    if (setting.name() == name || setting.row->key == name) of_name.push_back(setting);
    known.insert(known.end(), {setting.section->name, setting.name(), setting.row->key});
  }
  if (!of_section.empty()) return of_section;
  if (!of_name.empty()) return of_name;
  const std::string suggestion = nearest(name, known);
  return Error{Errc::invalid_config,
               "there is no setting '" + name + "'" +
                   (suggestion.empty() ? "; hippocrypt config reference lists all"
                                       : ", did you mean '" + suggestion + "'?")};
}

ordered_json to_json(const FoundSetting& setting) {
  return {{"key", setting.name()},
          {"file", setting.is_of_site ? "site" : "federation"},
          {"default", plain_text(default_text(*setting.row))},
          {"values", plain_text(allowed_text(setting.row->field))},
          {"decides_result", setting.row->use != Use::other},
          {"meaning", plain_text(setting.row->help)}};
}

std::string in_full(const FoundSetting& setting) {
  std::string text =
      fmt::format("{}, in {}\n  {}\n  values:  {}\n  default: {}\n", setting.name(), setting.file(),
                  plain_text(setting.row->help), plain_text(allowed_text(setting.row->field)),
                  plain_text(default_text(*setting.row)));
  if (setting.row->use != Use::other) {
    text +=
        "  It decides a run's result: all parties need the same value, and a resumed run the one "
        "it began with.\n";
  }
  return text;
}

/// One line for each, with the first sentence of its meaning, under the name of its file.
std::string in_short(const std::vector<FoundSetting>& settings) {
  std::string text;
  for (auto next = settings.begin(); next != settings.end();) {
    const auto& first = *next;
    TextTable table{{{"key"}, {"default"}, {"meaning"}}};
    for (; next != settings.end() && next->is_of_site == first.is_of_site; ++next) {
      const std::string meaning = plain_text(next->row->help);
      table.add_row({next->name(), plain_text(default_text(*next->row)),
                     meaning.substr(0, meaning.find(". "))});
    }
    text += fmt::format("{}in {}:\n{}", text.empty() ? "" : "\n", first.file(), table.str());
  }
  return text;
}

Status explain(const ConfigFlags& flags) {
  const Reference reference;
  HIPPOCRYPT_TRY(const auto settings, find_settings(reference, flags.key));
  if (flags.json) {
    ordered_json list = ordered_json::array();
    for (const FoundSetting& setting : settings) list.push_back(to_json(setting));
    print_json(std::cout, {{"settings", std::move(list)}});
  } else if (settings.size() == 1 || settings.front().name() == flags.key) {
    for (const FoundSetting& setting : settings) std::cout << in_full(setting);
  } else {
    std::cout << in_short(settings);
  }
  return {};
}

Status print_reference(const ConfigFlags& flags) {
  const Reference reference;
  std::cout << (flags.site ? markdown_of(reference.site_file(), "###")
                           : markdown_of(reference.federation_file(), "##"));
  return {};
}

Status print_schema(const ConfigFlags& flags) {
  const Reference reference;
  print_json(std::cout,
             schema_of(flags.site ? reference.site_file() : reference.federation_file()));
  return {};
}

Status print_example(const ConfigFlags& flags) {
  if (!flags.example.empty()) {
    HIPPOCRYPT_TRY(const std::string text, text_of_example(flags.example));
    std::cout << text;
    return {};
  }
  HIPPOCRYPT_TRY(const auto examples, list_examples());
  TextTable table{{{"example"}, {"what it shows"}}};
  for (const Example& example : examples) table.add_row({example.name, example.purpose});
  std::cout << table.str();
  return {};
}

}  // namespace

void add_config(CLI::App& app, int& exit_code) {
  CLI::App& command = add_group(app, "config", "Explain the settings of configuration files");
  const auto flags = std::make_shared<ConfigFlags>();
  const auto add = [&](const char* name, const char* help, Status (*action)(const ConfigFlags&)) {
    CLI::App* task = command.add_subcommand(name, help);
    task->callback([flags, action, &exit_code] { exit_code = conclude(action(*flags)); });
    return task;
  };
  CLI::App* one = add("explain", "Say what a setting means, or list those of a section", explain);
  add_required(*one, "key", flags->key, "privacy.delta, delta or privacy");
  one->add_flag("--json", flags->json, "Print JSON");
  constexpr const char* site = "Of a party's own file (site.toml), not of the federation's";
  add("reference", "Print all settings as Markdown tables", print_reference)
      ->add_flag("--site", flags->site, site);
  add("schema", "Print a JSON Schema, with which editors complete and check a file", print_schema)
      ->add_flag("--site", flags->site, site);
  add("example", "Print a configuration that ships with the program, to start from, or list all",
      print_example)
      ->add_option("name", flags->example, "Such as three_hospitals; default: list them");
  command.footer(
      "Examples:\n  hippocrypt config explain privacy.delta\n"
      "  hippocrypt config example three_hospitals >study.toml\n"
      "  hippocrypt config schema >federation.schema.json");
}

}  // namespace hippocrypt::cli
