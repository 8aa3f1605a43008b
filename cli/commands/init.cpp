// hippocrypt init: writes the configuration of a training from four answers.

#include <fmt/format.h>
#include <toml++/toml.h>

#include <algorithm>
#include <iostream>
#include <memory>
#include <optional>

#include "base/file.hpp"
#include "base/plain_name.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/init_party.hpp"
#include "cli/config/load_config.hpp"
#include "cli/support/output.hpp"
#include "cli/support/shipped_files.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/open_weights.hpp"
#include "notes/note_file.hpp"

namespace hippocrypt::cli {
namespace {

struct InitFlags {
  std::string output = "study.toml";
  std::string model;
  std::vector<std::string> notes;
  notes::FieldNames fields;  ///< of all notes
  std::string epsilon, patients;
  std::string rounds;  ///< empty: the default
  std::string oracle = "auto";
  bool is_practice = false;
  std::vector<std::string> settings;  ///< KEY=VALUE
  PartyFlags party;
};

/// A hospital's notes, and the fields that their names do not tell.
struct NotesSource {
  std::string path;
  notes::FieldNames fields;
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
    "--patients", "A round number of patients that no hospital exceeds by much, such as 500"};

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

/// A name that can be a folder's, from that of the notes.
std::string plain_name_of(const std::string& stem) {
  std::string name;
  for (const char c : stem) {
    const bool is_plain = is_plain_name(std::string{'x', c});
    if (is_plain || name.empty() || name.back() != '-') name.push_back(is_plain ? c : '-');
  }
  name.erase(0, std::min(name.find_first_not_of("-."), name.size()));
  name.resize(std::min(name.size(), max_plain_name_bytes / 2));
  return name.empty() ? "hospital" : name;
}

/// The path, or a table where fields must be named.
std::string notes_value(const NotesSource& notes, const std::filesystem::path& folder) {
  const std::string path = toml_text(from_folder(notes.path, folder));
  std::string fields;
  const auto add = [&fields](const char* key, const std::string& name) {
    if (!name.empty()) fields += fmt::format(", {} = {}", key, toml_text(name));
  };
  add("text", notes.fields.text);
  add("patient", notes.fields.patient);
  return fields.empty() ? path : fmt::format("{{path = {}{}}}", path, fields);
}

std::string hospital_section(const NotesSource& notes, const std::filesystem::path& folder,
                             std::vector<std::string>& names) {
  const std::filesystem::path path{notes.path};
  std::string stem = path.stem().string();
  if (stem.empty()) stem = path.parent_path().filename().string();
  const std::string wanted = plain_name_of(stem);
  std::string name = wanted;
  for (int i = 2; std::find(names.begin(), names.end(), name) != names.end(); ++i) {
    name = fmt::format("{}-{}", wanted, i);
  }
  names.push_back(name);
  std::string text = fmt::format("\n[[hospital]]\nname = {}\n", toml_text(name));
  if (wanted != stem) text += fmt::format("title = {}\n", toml_text(stem));
  return text + fmt::format("notes = {}\n", notes_value(notes, folder));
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

std::string file_text(const InitFlags& flags, const std::vector<NotesSource>& hospitals) {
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
  std::vector<std::string> names;
  for (const NotesSource& notes : hospitals) text += hospital_section(notes, folder, names);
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
  HIPPOCRYPT_TRY_VOID(ask_for_rest(flags));
  HIPPOCRYPT_TRY_VOID(write_file_atomically(flags.output, as_bytes(file_text(flags, hospitals))));
  const auto config = load_config(flags.output, {});
  if (!config) {
    std::filesystem::remove(flags.output, error);
    return config.error();
  }
  const char* command = config->hospitals.size() == 1 ? "train" : "simulate";
  std::cout << fmt::format("wrote {0}\nnext: hippocrypt plan {0}, then hippocrypt {1} {0}\n",
                           flags.output, command);
  return {};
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
  CLI::App& command = *app.add_subcommand("init", "Write a configuration from four answers");
  const auto flags = std::make_shared<InitFlags>();
  auto* const output = add_defaulted(command, "-o,--output", flags->output, "The file to write");
  command.add_option("--model", flags->model,
                     "A folder, a GGUF file, a Hugging Face name or ollama:NAME");
  command.add_option("--notes", flags->notes, "The notes of each hospital: files or folders");
  command.add_option("--text", flags->fields.text, "The field or column with the text");
  command.add_option("--patient", flags->fields.patient, "The one with the patient's id");
  command.add_option("--epsilon", flags->epsilon, "What the training may cost a patient");
  command.add_option("--patients", flags->patients,
                     "A round number of patients that no hospital exceeds by much");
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
      "  hippocrypt init --model data/model --notes export.csv --epsilon 8 --patients 500\n"
      "  hippocrypt init --role hospital --name st-anna --aggregator sums.example.org");
  command.callback([flags, output, &exit_code] {
    const std::string notes = flags->notes.empty() ? "" : flags->notes.front();
    exit_code = conclude(flags->party.role.empty()
                             ? init(*flags)
                             : init_party(flags->party, output->count() > 0 ? flags->output : "",
                                          notes, flags->model));
  });
}

}  // namespace hippocrypt::cli
