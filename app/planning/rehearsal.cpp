#include "app/planning/rehearsal.hpp"

#include <fmt/format.h>

#include "app/settings/document.hpp"
#include "app/settings/factor_file.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/shared_settings.hpp"
#include "base/file.hpp"
#include "federation/client/data/run_notes.hpp"
#include "federation/client/state/known_notes.hpp"
#include "federation/common/hospital_files.hpp"
#include "task/notes/option_table.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;

constexpr const char* rehearsal_header =
    "# `hippocrypt rehearse` has written this file, and replaces it the next time.\n";
/// With a smaller share of privacy.patients, the batches are clearly smaller than the real run's.
constexpr double least_share_of_patients = 0.75;

Error real_notes_error(const std::filesystem::path& file, const char* holder) {
  return {Errc::invalid_config,
          fmt::format("{} has notes that {}, and a rehearsal does not protect them; give public or "
                      "synthetic notes",
                      file.string(), holder)};
}

Status check_other_notes(const FederationConfig& real, const std::string& path) {
  if (real.privacy.ledger == federation::LedgerPlace::run) return {};
  for (const federation::HospitalConfig& hospital : real.hospitals) {
    std::error_code ignored;
    if (!std::filesystem::equivalent(hospital.notes, path, ignored)) continue;
    return real_notes_error(path, "the real run uses");
  }
  return {};
}

/// Without reading options of their own, the notes are read as those of the first hospital are.
NotesSource located_source(const FederationConfig& real, NotesSource notes) {
  notes.path = std::filesystem::absolute(notes.path).string();
  for (const auto option : notes::file_options) {
    std::string& file = notes.fields.*option;
    if (is_there(file)) file = std::filesystem::absolute(file).string();
  }
  if (notes.fields != notes::ReadOptions{}) return notes;
  notes.fields = real.hospitals.front().note_fields;
  for (const auto option : notes::file_options) (notes.fields.*option).clear();
  return notes;
}

/// Replaces the hospitals by as many simulated ones, which compute locally.
Result<Document> simulated_settings(Document document, const FederationConfig& real,
                                    const NotesSource& notes, const std::filesystem::path& file) {
  for (const char* key :
       {"hospital", "group", "privacy.cohorts", "evaluation.count_first", "task.input_columns"})
    document.remove(key);
  // With lists, it also says how their values make an answer.
  if (real.task.answer_values->empty()) document.remove("task.answer_column");
  const std::string group =
      fmt::format("\n[[group]]\nname = \"rehearsal\"\ncount = {}\nnotes = {}\n",
                  real.hospitals.size(), notes_value(notes));
  std::vector<std::string> changes{"run.name=" + toml_string(real.run.name + "-rehearsal"),
                                   "privacy.ledger=run"};
  if (real.encryption.uses_server() || real.encryption.is_automatic())
    changes.emplace_back("encryption.oracle=plain-int8");
  return Document::parse(toml_file_text(document.root()) + group, file, changes);
}

/// Returns the training patients of the smallest hospital. Errors: those of check_has_no_account.
Result<std::size_t> checked_patients(const Document& simulation) {
  HIPPOCRYPT_TRY(const FederationConfig config, read_config(simulation));
  federation::RunNotes notes{config};
  std::size_t least = SIZE_MAX;
  for (const std::size_t hospital : config.all_hospitals()) {
    HIPPOCRYPT_TRY(const auto* own, notes.of(hospital));
    least = std::min(least, own->file.report.train_patients);
  }
  const Status is_unknown = federation::check_has_no_account(notes, config.all_hospitals());
  if (!is_unknown && is_unknown.error().code == Errc::mismatch) {
    const auto files = federation::note_files_of(config.hospitals.front());
    return real_notes_error(files.front(), "a privacy account knows");
  }
  HIPPOCRYPT_TRY_VOID(is_unknown);
  return least;
}

Status check_replaceable(const std::filesystem::path& file) {
  if (!is_there(file)) return {};
  HIPPOCRYPT_TRY(const std::string text, read_text_file(file, max_config_bytes));
  if (text.starts_with(rehearsal_header)) return {};
  return Error{Errc::invalid_config,
               file.string() + " exists, and is not from an earlier rehearsal; rename it"};
}

}  // namespace

Result<Rehearsal> write_rehearsal(const std::filesystem::path& config,
                                  const std::vector<std::string>& overrides, NotesSource notes) {
  HIPPOCRYPT_TRY(Document document, Document::load(config, overrides));
  if (document.find("site") != nullptr) {
    return Error{Errc::invalid_config,
                 config.string() +
                     " only says how a party connects; give the study's settings, "
                     "which are in federation.toml"};
  }
  HIPPOCRYPT_TRY(const FederationConfig real, read_config(document, {.all_notes = true}));
  if (real.privacy.is_internal) {
    return Error{Errc::invalid_config,
                 config.string() +
                     " trains without noise and spends no privacy budget, so it needs no "
                     "rehearsal; run it with `hippocrypt train`"};
  }
  HIPPOCRYPT_TRY_VOID(check_other_notes(real, notes.path));
  Rehearsal rehearsal{config.parent_path() / (config.stem().string() + "-rehearsal.toml")};
  HIPPOCRYPT_TRY_VOID(check_replaceable(rehearsal.file));
  HIPPOCRYPT_TRY(Document simulation,
                 simulated_settings(std::move(document), real,
                                    located_source(real, std::move(notes)), rehearsal.file));
  HIPPOCRYPT_TRY(const std::size_t patients, checked_patients(simulation));
  const std::size_t planned = real.privacy.patients;
  if (planned > 0 && patients > planned) {
    HIPPOCRYPT_TRY_VOID(simulation.apply(fmt::format("group.0.patients={}", planned)));
  } else if (static_cast<double>(patients) <
             least_share_of_patients * static_cast<double>(planned)) {
    rehearsal.notices.push_back(Notice::warning(
        "few_rehearsed_patients",
        fmt::format("the notes give each hospital {} training patients, and privacy.patients is "
                    "{}, so the rehearsal learns less than such a run would; give more notes",
                    patients, planned)));
  }
  const std::string text = rehearsal_header + toml_file_text(simulation.root());
  HIPPOCRYPT_TRY_VOID(write_config_text(rehearsal.file, text));
  rehearsal.notices.push_back(Notice::info(
      "rehearsal", fmt::format("rehearsing with {}, which has the same noise and charges no "
                               "privacy account",
                               rehearsal.file.string())));
  return rehearsal;
}

}  // namespace hippocrypt::app
