// hippocrypt init: writes the configuration of a training from a few answers.

#include <fmt/format.h>
#include <toml++/toml.h>

#include <algorithm>
#include <iostream>
#include <memory>
#include <optional>

#include "app/common/shipped_files.hpp"
#include "app/config/load_config.hpp"
#include "base/file.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/init_hospital.hpp"
#include "cli/commands/init_party.hpp"
#include "cli/support/help.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/output.hpp"
#include "federation/common/ledger_place.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/open_weights.hpp"
#include "notes/note_file.hpp"
#include "notes/reading/fields.hpp"

namespace hippocrypt::cli {
namespace {

struct InitFlags {
  std::string output = "study.toml";
  std::string model;
  std::vector<std::string> notes;
  std::vector<std::string> hospitals;  ///< one for each of `notes`, or none
  notes::ReadOptions fields;           ///< of all notes
  std::string epsilon, patients;
  std::string rounds;  ///< empty: the default
  std::string oracle = "auto";
  bool is_practice = false;
  std::vector<std::string> settings;  ///< KEY=VALUE
  PartyFlags party;
};

constexpr Question base_model_question{"--model",
                                       "Base model: a folder, a GGUF file, a Hugging Face name or "
                                       "ollama:NAME (data/model is a small one to try)"};
constexpr Question notes_question{
    "--notes", "Notes of a hospital: an exported file, an archive or a folder (empty: no more)"};
constexpr Question text_question{"--text",
                                 "Which field holds the text? (empty: take another file)"};
constexpr Question patient_question{"--patient",
                                    "Which field holds the patient ID? (empty: take another file)"};
constexpr Question epsilon_question{
    "--epsilon",
    "Privacy budget (epsilon) for the whole run; lower is more private (1 is strict, 8 is usual)"};
constexpr Question patients_question{
    "--patients", "Public upper bound on the patients per hospital, as a round number such as 500"};

/// Asks until there is a model where the answer says.
Result<std::string> ask_for_model() {
  for (;;) {
    HIPPOCRYPT_TRY(const std::string answer, ask(base_model_question));
    std::string spec = own_or_shipped(answer);
    const auto config = model::open_config(spec);
    if (config) return spec;
    std::cerr << config.error().detail << '\n';
  }
}

/// Errors: those of read_notes, invalid_config (no field names the patient), unsupported (a folder
/// does not say whose the texts are).
Status check_source(const NotesSource& source) {
  HIPPOCRYPT_TRY(const auto file, notes::read_notes(source.path, source.fields));
  if (file.report.has_patients) return {};
  if (file.report.format == notes::NoteFormat::folder) {
    return Error{Errc::unsupported,
                 source.path +
                     ": the texts are not assigned to patients; put the texts of each patient into "
                     "a sub-folder named after the patient ID"};
  }
  return Error{
      Errc::invalid_config,
      fmt::format("{}: no field is known to hold the patient's id; the fields are {}; name "
                  "it with --patient NAME",
                  source.path, notes::list_names(file.report.ignored))};
}

/// The notes that the user names, with the fields that have to be asked for. Nothing: there are no
/// more. Errors: those of ask.
Result<std::optional<NotesSource>> ask_for_notes(const notes::ReadOptions& fields) {
  for (;;) {
    HIPPOCRYPT_TRY(std::string path, ask(notes_question));
    if (path.empty()) return std::optional<NotesSource>{};
    NotesSource source{std::move(path), fields};
    Status checked = check_source(source);
    const auto retry = [&](const Question& question, std::string& field) -> Result<bool> {
      std::cerr << checked.error().detail << '\n';
      HIPPOCRYPT_TRY(field, ask(question));
      if (!field.empty()) checked = check_source(source);
      return !field.empty();
    };
    bool goes_on = true;
    if (!checked && checked.error().code == Errc::malformed) {
      HIPPOCRYPT_TRY(goes_on, retry(text_question, source.fields.text));
    }
    if (goes_on && !checked && checked.error().code == Errc::invalid_config) {
      HIPPOCRYPT_TRY(goes_on, retry(patient_question, source.fields.patient));
    }
    if (checked) return std::optional{std::move(source)};
    if (goes_on) std::cerr << checked.error().detail << '\n';
  }
}

Result<std::vector<NotesSource>> notes_of(const InitFlags& flags) {
  std::vector<NotesSource> all;
  for (const std::string& path : flags.notes) {
    all.push_back({path, flags.fields});
    HIPPOCRYPT_TRY_VOID(check_source(all.back()));
  }
  while (flags.notes.empty()) {
    HIPPOCRYPT_TRY(auto source, ask_for_notes(flags.fields));
    if (!source) break;
    all.push_back(std::move(*source));
  }
  return all;
}

Status ask_for_rest(InitFlags& flags) {
  if (flags.epsilon.empty()) {
    HIPPOCRYPT_TRY(flags.epsilon, ask(epsilon_question));
  }
  if (flags.patients.empty()) {
    HIPPOCRYPT_TRY(flags.patients, ask(patients_question));
  }
  return {};
}

/// Numbers as they are, so that what is wrong with one is said; other answers as text.
std::string toml_number(const std::string& answer) {
  return answer.find_first_of("+-0123456789") == 0 ? answer : toml_text(answer);
}

/// A path as the file in `folder` has to name it.
std::string from_folder(const std::string& path, const std::filesystem::path& folder) {
  if (path.starts_with("ollama:") || std::filesystem::path{path}.is_absolute()) return path;
  return std::filesystem::absolute(path)
      .lexically_proximate(std::filesystem::absolute(folder))
      .string();
}

/// Returns the model as the file in `folder` has to name it. A Hub name stays as it is.
std::string model_from_folder(const std::string& spec, const std::filesystem::path& folder) {
  return model::is_hub_name(spec) && !is_there(spec) ? spec : from_folder(spec, folder);
}

std::string hospital_section(const HospitalName& hospital, const NotesSource& notes,
                             const std::filesystem::path& folder) {
  std::string text = fmt::format("\n[[hospital]]\nname = {}\n", toml_text(hospital.name));
  if (!hospital.title.empty()) text += fmt::format("title = {}\n", toml_text(hospital.title));
  return text +
         fmt::format("notes = {}\n", notes_value({from_folder(notes.path, folder), notes.fields}));
}

/// Returns the text that the last --set gives `key`; empty if none does.
std::string setting_of(const InitFlags& flags, const std::string& key) {
  std::string value;
  for (const std::string& setting : flags.settings) {
    if (setting.starts_with(key + '=')) value = setting.substr(key.size() + 1);
  }
  try {
    return toml::parse("x = " + value)["x"].value_or(value);
  } catch (const toml::parse_error&) {
    return value;
  }
}

/// Returns the ledger home that the new file will charge; empty if it charges no account.
std::filesystem::path charged_home(const InitFlags& flags) {
  if (flags.is_practice || setting_of(flags, "privacy.ledger") == "run") return {};
  const std::string chosen = setting_of(flags, "privacy.ledger_home");
  if (!chosen.empty()) return std::filesystem::path{flags.output}.parent_path() / chosen;
  const auto home = federation::ledger_home({});
  return home ? *home : std::filesystem::path{};
}

/// Writes SECTION.KEY=VALUE into its section, which is made where there is none.
void add_setting(std::string& text, const std::string& setting) {
  const std::size_t equals = std::min(setting.find('='), setting.size());
  const std::size_t point = std::min(setting.find('.'), equals);
  const std::string header = fmt::format("\n[{}]\n", setting.substr(0, point));
  const std::string key = setting.substr(std::min(point + 1, equals), equals - point - 1);
  std::string value = setting.substr(std::min(equals + 1, setting.size()));
  try {
    (void)toml::parse("x = " + value);
  } catch (const toml::parse_error&) {
    value = toml_text(value);
  }
  std::size_t at = text.find(header);
  if (at == std::string::npos) {
    at = text.size();
    text += header;
  }
  text.insert(at + header.size(), fmt::format("{} = {}\n", key, value));
}

std::string rounds_line(const InitFlags& flags) {
  return flags.rounds.empty() ? "" : fmt::format("rounds = {}\n", toml_number(flags.rounds));
}

bool is_without_noise(const InitFlags& flags) {
  const std::string word = CLI::detail::to_lower(flags.epsilon);
  return word == "inf" || word == "+inf" || word == "infinity";
}

std::string epsilon_line(const InitFlags& flags) {
  if (is_without_noise(flags))
    return "noise_multiplier = 0  # a baseline without any privacy guarantee";
  return fmt::format(
      "epsilon = {}  # privacy budget of the whole run; the noise is derived from it",
      toml_number(flags.epsilon));
}

std::string file_text(const InitFlags& flags, const std::vector<NotesSource>& hospitals,
                      const std::vector<HospitalName>& names) {
  const std::filesystem::path output{flags.output};
  const auto folder = output.has_parent_path() ? output.parent_path() : std::filesystem::path{"."};
  std::string text = fmt::format(
      "# `hippocrypt plan {0}` shows the settings derived from these and the cost of the\n"
      "# training run; `hippocrypt config explain KEY` explains a setting.\n\n"
      "[run]\n"
      "name = {1}\n"
      "{5}\n"
      "[model]\n"
      "path = {2}\n\n"
      "[privacy]\n"
      "{3}\n"
      "patients = {4}  # public upper bound on the patients per hospital\n",
      output.filename().string(), toml_text(plain_name_of(output.stem().string())),
      toml_text(model_from_folder(flags.model, folder)), epsilon_line(flags),
      toml_number(flags.patients), rounds_line(flags));
  if (flags.is_practice) {
    text += "ledger = \"run\"  # the notes are synthetic, so no privacy account is charged\n";
  }
  if (setting_of(flags, "encryption.oracle").empty() &&
      setting_of(flags, "encryption.backend").empty()) {
    text += fmt::format(
        "\n"
        "[encryption]\n"
        "oracle = {}  # the compute backend\n",
        toml_text(flags.oracle));
  }
  if (hospitals.size() == 2) {
    text +=
        "\n"
        "[secagg]\n"
        "enabled = false  # secure aggregation needs three hospitals; the aggregator sees each "
        "update\n";
  }
  for (std::size_t i = 0; i < hospitals.size(); ++i) {
    text += hospital_section(names[i], hospitals[i], folder);
  }
  for (const std::string& setting : flags.settings) add_setting(text, setting);
  return text;
}

/// Errors: invalid_config, and then no file is left.
Status init(InitFlags flags) {
  std::error_code error;
  if (std::filesystem::exists(flags.output, error)) {
    return Error{Errc::invalid_config,
                 flags.output + " exists already; remove it, or choose another name with --output"};
  }
  if (flags.model.empty()) {
    HIPPOCRYPT_TRY(flags.model, ask_for_model());
  } else {
    HIPPOCRYPT_TRY_VOID(model::open_config(flags.model));
  }
  HIPPOCRYPT_TRY(const auto hospitals, notes_of(flags));
  HIPPOCRYPT_TRY(const auto names, name_hospitals(hospitals, flags.hospitals, charged_home(flags)));
  HIPPOCRYPT_TRY_VOID(ask_for_rest(flags));
  if (is_without_noise(flags) && !flags.is_practice &&
      setting_of(flags, "privacy.ledger") != "run") {
    return Error{Errc::invalid_config,
                 "epsilon inf trains without noise (privacy.noise_multiplier = 0), which would "
                 "exhaust the patients' privacy account for good; give a finite epsilon, or add "
                 "--practice if the notes are synthetic"};
  }
  HIPPOCRYPT_TRY_VOID(
      write_file_atomically(flags.output, as_bytes(file_text(flags, hospitals, names))));
  const auto config = load_config(flags.output, {});
  if (!config) {
    std::filesystem::remove(flags.output, error);
    return config.error();
  }
  report_accounts(*config);
  const char* command = config->hospitals.size() == 1 ? "train" : "simulate";
  std::cout << fmt::format("wrote {0}\nnext: hippocrypt plan {0}, then hippocrypt {1} {0}\n",
                           flags.output, command);
  return {};
}

/// Returns whether the file of a party in `role` holds what `option` says.
bool is_flag_of_role(const CLI::Option& option, const std::string& role) {
  const std::string flag = option.get_name();
  const auto is_among = [&flag](std::initializer_list<std::string_view> flags) {
    return std::find(flags.begin(), flags.end(), flag) != flags.end();
  };
  if (is_among({"--role", "--name", "--federation", "--output"})) return true;
  if (role == "server") return flag == "--model";
  return role == "hospital" && (option.get_group() == note_flags_heading ||
                                is_among({"--notes", "--aggregator", "--server"}));
}

/// Writes the file of one party, and warns of every flag that has no place in it.
Status init_role(const CLI::App& command, const InitFlags& flags) {
  const std::string& role = flags.party.role;
  for (const CLI::Option* option : command.get_options()) {
    if (option->count() == 0 || is_flag_of_role(*option, role)) continue;
    std::cerr << fmt::format(
        "warning: {} is ignored with --role {}; --name names the party, and settings that all "
        "parties share belong in {}\n",
        option->get_name(), role, flags.party.federation);
  }
  if (role == "hospital" && flags.notes.size() > 1) {
    std::cerr << fmt::format(
        "warning: a hospital has one source of notes, so only {} is used; merge the files to train "
        "on all of them\n",
        flags.notes.front());
  }
  if (role == "hospital" && flags.party.name.empty()) {
    if (const auto home = federation::ledger_home({})) offer_accounts(*home);
  }
  return init_party(flags.party, command.count("--output") > 0 ? flags.output : "",
                    {flags.notes.empty() ? "" : flags.notes.front(), flags.fields}, flags.model);
}

void add_party_flags(CLI::App& command, PartyFlags& flags) {
  auto* const role = command.add_option("--role", flags.role,
                                        "Instead, write a site file: the name, addresses and "
                                        "certificate of one party of a real federation");
  role->check(CLI::IsMember({"hospital", "server", "aggregator"}));
  command.add_option("--name", flags.name, "Name of the party, as in its certificate")->needs(role);
  add_defaulted(command, "--federation", flags.federation,
                "The federation's configuration file, which all parties share")
      ->needs(role);
  command
      .add_option("--aggregator", flags.aggregator,
                  "Address at which this hospital reaches the aggregator")
      ->needs(role);
  add_repeatable(command, "--server", flags.servers,
                 "Address at which this hospital reaches a blind server; repeatable")
      ->needs(role);
}

}  // namespace

void add_init(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("init", "Create the configuration file of a training run");
  const auto flags = std::make_shared<InitFlags>();
  add_defaulted(command, "-o,--output,--out", flags->output, "Configuration file to write");
  command.add_option("--model", flags->model,
                     "Base model: a folder, a GGUF file, a Hugging Face name or ollama:NAME");
  command.add_option("--notes", flags->notes,
                     "Clinical notes to train on: one file or folder for each hospital");
  command.add_option(
      "--hospital", flags->hospitals,
      "Name of the hospital and of its privacy account; once for each source of notes, "
      "in their order");
  command.add_option("--epsilon", flags->epsilon,
                     "Privacy budget (epsilon) for the whole run; lower is more private. Earlier "
                     "runs on the same patients count against it. With --practice, inf trains a "
                     "baseline without noise");
  command.add_option(
      "--patients", flags->patients,
      "Public upper bound on the patients per hospital; give a round number, not the true count");
  command.add_option("--rounds", flags->rounds, "Number of training rounds; default: 10");
  add_defaulted(command, "--backend,--oracle", flags->oracle,
                "Compute backend for the frozen base model: plain-int8 (local), encrypted (a blind "
                "server), or auto (the faster)");
  add_repeatable(command, "--set", flags->settings,
                 "Another setting for the file, such as training.learning_rate=1e-4; repeatable");
  command.add_flag("--practice", flags->is_practice,
                   "Declare the notes synthetic, so that no hospital's privacy account is charged");
  add_party_flags(command, flags->party);
  add_note_flags(command, flags->fields);
  command.footer(
      "Asks for whatever the flags leave open. With --role it writes site.toml, server.toml or "
      "aggregator.toml.\n"
      "Examples:\n"
      "  hippocrypt init --model data/model --notes a.csv --hospital st-anna --epsilon 8 "
      "--patients 500\n"
      "  hippocrypt init --role hospital --name st-anna --aggregator sums.example.org");
  command.callback([flags, &command, &exit_code] {
    exit_code = conclude(flags->party.role.empty() ? init(*flags) : init_role(command, *flags));
  });
}

}  // namespace hippocrypt::cli
