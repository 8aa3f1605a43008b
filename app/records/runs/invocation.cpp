#include "app/records/runs/invocation.hpp"

#include <nlohmann/json.hpp>

#include "app/records/runs/begun_settings.hpp"
#include "app/records/runs/run_summary.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/run_lookup.hpp"
#include "app/settings/site_config.hpp"
#include "app/settings/toml_parser.hpp"
#include "base/file.hpp"
#include "base/sha256.hpp"
#include "federation/common/run_record.hpp"
#include "federation/common/versioned_json.hpp"

namespace hippocrypt::app {
namespace {

constexpr federation::JsonFormat invocation_format{
    1, 1U << 20, 16, ": not a file that a run has written; give the run's configuration file",
    true};

constexpr const char* present_rules_mark = "reading_rules_3";

std::filesystem::path file_in(const std::filesystem::path& run_folder) {
  return run_folder / "invocation.json";
}

Result<std::string> hash_of(const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(const Bytes bytes, read_file(path, max_config_bytes));
  return to_hex(sha256(bytes));
}

struct SavedInvocation {
  Invocation invocation;
  std::string hash;
  bool has_note_sources = false;
};

SavedInvocation invocation_in(const nlohmann::json& json) {
  return {{json.at("config").get<std::string>(), json.at("overrides")},
          json.at("sha256"),
          json.contains("note_sources")};
}

Result<SavedInvocation> load_invocation(const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(auto saved, load_json(file_in(run_folder), invocation_format, invocation_in));
  if (!saved) {
    return Error{Errc::not_found,
                 run_folder.string() +
                     " does not name its configuration file; give that file, or resume a study's "
                     "run with `hippocrypt join` or `hippocrypt-aggregator`"};
  }
  if (saved->has_note_sources) {
    return Error{Errc::invalid_config,
                 run_folder.string() +
                     " read its notes from a note source, which only the program that started it "
                     "has; use that program, or export the notes to a file and name it in a "
                     "configuration of your own"};
  }
  return std::move(*saved);
}

Result<federation::FederationConfig> as_run_has_read(const std::filesystem::path& run_folder,
                                                     Result<federation::FederationConfig> config) {
  if (config) keep_earlier_reading(run_folder, *config);
  return config;
}

/// Reads a file that may have been edited for another run, whose model need not fit this one.
Result<federation::FederationConfig> config_of_edited_file(const std::filesystem::path& run_folder,
                                                           const Result<WrittenSettings>& written) {
  if (!written) return written.error();
  auto config = written->config(begun_settings(run_folder));
  return as_run_has_read(run_folder, config ? std::move(config) : written->config());
}

}  // namespace

Status save_invocation(const std::filesystem::path& run_folder, const Invocation& invocation) {
  HIPPOCRYPT_TRY(const std::string hash, hash_of(invocation.config));
  std::error_code ignored;
  const std::string config = std::filesystem::absolute(invocation.config, ignored);
  HIPPOCRYPT_TRY_VOID(federation::check_recordable(config));
  nlohmann::ordered_json json{{"version", invocation_format.version},
                              {"config", config},
                              {"sha256", hash},
                              {"overrides", invocation.overrides}};
  if (!invocation.note_sources.empty()) json["note_sources"] = invocation.note_sources;
  return write_file_atomically(file_in(run_folder), as_bytes(json.dump(2) + "\n"));
}

Result<Invocation> invocation_of_run(const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(auto saved, load_invocation(run_folder));
  return std::move(saved.invocation);
}

Result<WrittenSettings> written_settings_of(const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(auto kept, WrittenSettings::load(run_folder));
  if (kept && !kept->has_note_sources) return std::move(*kept);
  if (!is_there(file_in(run_folder))) {
    return Error{Errc::not_found,
                 run_folder.string() +
                     " does not say how it was started; give its configuration with --config"};
  }
  HIPPOCRYPT_TRY(const auto saved, load_invocation(run_folder));
  HIPPOCRYPT_TRY(const std::string hash, hash_of(saved.invocation.config));
  if (hash != saved.hash) {
    return Error{Errc::mismatch, saved.invocation.config.string() +
                                     " has changed since the run; give the old one with --config"};
  }
  return WrittenSettings::read(saved.invocation.config, saved.invocation.overrides);
}

Result<Document> document_of_run(const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(const WrittenSettings written, written_settings_of(run_folder));
  return written.document();
}

Status mark_reading_rules(const std::filesystem::path& run_folder) {
  return write_file_atomically(run_folder / present_rules_mark, ByteView{});
}

bool keep_earlier_reading(const std::filesystem::path& run_folder,
                          federation::FederationConfig& config) {
  if (is_there(run_folder / present_rules_mark)) return false;
  for (federation::HospitalConfig& hospital : config.hospitals)
    hospital.note_fields.is_of_earlier_run = true;
  return true;
}

Result<federation::FederationConfig> config_of_run(const std::filesystem::path& run_folder,
                                                   const std::optional<Invocation>& instead) {
  if (instead) {
    HIPPOCRYPT_TRY(const Document file, Document::load(instead->config, instead->overrides));
    const auto begun = begun_settings(run_folder, file);
    return as_run_has_read(run_folder, read_config(file, {.begun = begun}));
  }
  HIPPOCRYPT_TRY(const WrittenSettings written, written_settings_of(run_folder));
  return as_run_has_read(run_folder, written.config(begun_settings(run_folder)));
}

Result<federation::FederationConfig> config_with_notes_of(const std::filesystem::path& run_folder) {
  auto own = config_of_run(run_folder, {});
  if (own) return own;
  if (is_there(file_in(run_folder))) {
    HIPPOCRYPT_TRY(const Invocation invocation, invocation_of_run(run_folder));
    return config_of_edited_file(run_folder,
                                 WrittenSettings::read(invocation.config, invocation.overrides));
  }
  if (const auto file = site_file_of_run(run_folder)) {
    HIPPOCRYPT_TRY(const auto site, load_site(*file, {}));
    return config_of_edited_file(run_folder, WrittenSettings::read(*file, {}, site));
  }
  if (own.error().code != Errc::not_found) return own;
  return Error{Errc::invalid_config,
               "this folder has no held-out notes of the run; choose a file of notes with their "
               "answers"};
}

std::string train_resume_command(const Invocation& invocation, const std::string& hospital) {
  std::string command = "hippocrypt train " + shell_word(invocation.config.string());
  for (const auto& text : invocation.overrides) command += " --set " + shell_word(text);
  if (!hospital.empty()) command += " --hospital " + shell_word(hospital);
  return command + " --resume";
}

}  // namespace hippocrypt::app
