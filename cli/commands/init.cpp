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
#include "cli/support/output.hpp"
#include "federation/common/ledger_place.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/open_weights.hpp"
#include "notes/note_file.hpp"

namespace hippocrypt::cli {
namespace {

struct InitFlags {
  std::string output = "study.toml";
  std::string model;
  std::vector<std::string> notes;
  std::vector<std::string> hospitals;  ///< one for each of `notes`, or none
  notes::FieldNames fields;            ///< of all notes
  std::string epsilon, patients;
  std::string rounds;  ///< empty: the default
  std::string oracle = "auto";
  bool is_practice = false;
  std::vector<std::string> settings;  ///< KEY=VALUE
  PartyFlags party;
};

constexpr Question base_model_question{
    "--model",
    "Model: a folder, a GGUF file, a Hugging Face name or ollama:NAME (data/model is a small one "
    "to try)"};
constexpr Question notes_question{
    "--notes", "Notes of a hospital: a CSV or JSON file, or a folder of texts (empty: no more)"};
constexpr Question text_question{"--text",
                                 "Which field holds the text? (empty: take another file)"};
constexpr Question patient_question{
    "--patient", "Which field holds the patient's id? (empty: take another file)"};
constexpr Question epsilon_question{
    "--epsilon", "Epsilon that the training may cost a patient (1 is strict, 8 usual)"};
constexpr Question patients_question{
    "--patients", "A round number of patients that no hospital exceeds, such as 500"};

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
                     ": nothing says which patient a text is about; put the texts of each "
                     "patient into a sub-folder with the patient's number as its name"};
  }
  return Error{
      Errc::invalid_config,
      fmt::format("{}: no field is known to hold the patient's id; the fields are {}; name "
                  "it with --patient NAME",
                  source.path, notes::list_names(file.report.ignored))};
}

/// The notes that the user names, with the fields that have to be asked for. Nothing: there are no
/// more. Errors: those of ask.
Result<std::optional<NotesSource>> ask_for_notes(const notes::FieldNames& fields) {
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

std::string file_text(const InitFlags& flags, const std::vector<NotesSource>& hospitals,
                      const std::vector<HospitalName>& names) {
  const std::filesystem::path output{flags.output};
  const auto folder = output.has_parent_path() ? output.parent_path() : std::filesystem::path{"."};
  std::string text = fmt::format(
      "# `hippocrypt plan {0}` shows what else follows from these settings and what the training\n"
      "# costs; `hippocrypt config explain KEY` explains a setting.\n\n"
      "[run]\nname = {1}\n{5}\n"
      "[model]\npath = {2}\n\n"
      "[privacy]\n"
      "epsilon = {3}  # what the whole training may cost a patient; the noise follows from it\n"
      "patients = {4}  # public; no hospital trains on more\n",
      output.filename().string(), toml_text(plain_name_of(output.stem().string())),
      toml_text(model_from_folder(flags.model, folder)), toml_number(flags.epsilon),
      toml_number(flags.patients), rounds_line(flags));
  if (flags.is_practice) {
    text += "ledger = \"run\"  # the notes are nobody's, so no account is charged\n";
  }
  const bool is_set =
      std::any_of(flags.settings.begin(), flags.settings.end(),
                  [](const auto& setting) { return setting.starts_with("encryption.oracle"); });
  if (!is_set) {
    text += fmt::format("\n[encryption]\noracle = {}\n", toml_text(flags.oracle));
  }
  if (hospitals.size() == 2) {
    text +=
        "\n[secagg]\n"
        "enabled = false  # it needs three hospitals; the aggregator sees the update of each\n";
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

/// Returns whether the file of a party in `role` holds what `flag` says.
bool is_flag_of_role(const std::string& flag, const std::string& role) {
  const auto is_among = [&flag](std::initializer_list<std::string_view> flags) {
    return std::find(flags.begin(), flags.end(), flag) != flags.end();
  };
  if (is_among({"--role", "--name", "--federation", "--output"})) return true;
  if (role == "server") return flag == "--model";
  return role == "hospital" &&
         is_among({"--notes", "--text", "--patient", "--aggregator", "--server"});
}

/// Writes the file of one party, and warns of every flag that has no place in it.
Status init_role(const CLI::App& command, const InitFlags& flags) {
  const std::string& role = flags.party.role;
  for (const CLI::Option* option : command.get_options()) {
    if (option->count() == 0 || is_flag_of_role(option->get_name(), role)) continue;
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
                                        "Write a party's own file: hospital, server or aggregator");
  role->check(CLI::IsMember({"hospital", "server", "aggregator"}));
  command.add_option("--name", flags.name, "With --role: its name, as in its certificate")
      ->needs(role);
  add_defaulted(command, "--federation", flags.federation, "With --role: the federation's file")
      ->needs(role);
  command.add_option("--aggregator", flags.aggregator, "Of a hospital: HOST or HOST:PORT")
      ->needs(role);
  add_repeatable(command, "--server", flags.servers,
                 "Of a hospital: HOST or HOST:PORT of a blind server; repeatable")
      ->needs(role);
}

}  // namespace

void add_init(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand("init", "Write a configuration from a few answers");
  const auto flags = std::make_shared<InitFlags>();
  add_defaulted(command, "-o,--output", flags->output, "The file to write");
  command.add_option("--model", flags->model,
                     "A folder, a GGUF file, a Hugging Face name or ollama:NAME");
  command.add_option("--notes", flags->notes, "The notes of each hospital: files or folders");
  command.add_option(
      "--hospital", flags->hospitals,
      "Name of the hospital and of its privacy account; once for each source of notes, "
      "in their order");
  command.add_option("--text", flags->fields.text, "The field or column with the text");
  command.add_option("--patient", flags->fields.patient, "Column that holds the patient ID");
  command.add_option("--epsilon", flags->epsilon, "What the training may cost a patient");
  command.add_option("--patients", flags->patients,
                     "A round number of patients that no hospital exceeds");
  command.add_option("--rounds", flags->rounds, "How long to train; default: 10");
  add_defaulted(command, "--oracle", flags->oracle,
                "Who multiplies: encrypted (a blind server), plain-int8 (this machine), or auto "
                "(the faster)");
  add_repeatable(command, "--set", flags->settings,
                 "Another setting for the file, such as training.learning_rate=1e-4; repeatable");
  command.add_flag("--practice", flags->is_practice,
                   "The notes are invented: charge no account of real patients");
  add_party_flags(command, flags->party);
  command.footer(
      "It asks for what the flags leave open. With --role it writes the file of one party of a "
      "real\n"
      "federation instead: site.toml, server.toml or aggregator.toml.\n"
      "Examples:\n"
      "  hippocrypt init --model data/model --notes export.csv --hospital st-anna --epsilon 8 "
      "--patients 500\n"
      "  hippocrypt init --role hospital --name st-anna --aggregator sums.example.org");
  command.callback([flags, &command, &exit_code] {
    exit_code = conclude(flags->party.role.empty() ? init(*flags) : init_role(command, *flags));
  });
}

}  // namespace hippocrypt::cli
