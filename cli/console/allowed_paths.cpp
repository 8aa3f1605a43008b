#include "cli/console/allowed_paths.hpp"

#include <algorithm>
#include <utility>

#include "app/common/shipped_files.hpp"
#include "app/pairing/hospital_pairing.hpp"
#include "app/patients/console_files.hpp"
#include "app/settings/document.hpp"
#include "app/settings/load_config.hpp"
#include "cli/support/app_names.hpp"
#include "federation/common/ledger_place.hpp"
#include "model/files/hub_cache.hpp"
#include "task/notes/option_table.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::cli {
namespace {

namespace fs = std::filesystem;
using Purpose = AllowedPaths::Purpose;

/// Returns the path without links and dots. It is empty where that cannot be known.
fs::path real_path(const fs::path& path) {
  std::error_code failure;
  fs::path real = fs::absolute(path, failure);
  // The first pass only drops "missing/.." and leaves the links behind it to the second.
  for (int pass = 0; pass < 2 && !failure; ++pass) real = fs::weakly_canonical(real, failure);
  if (failure) return {};
  for (fs::path part = real; part.has_relative_path(); part = part.parent_path()) {
    if (fs::is_symlink(part, failure)) return {};  // to something that does not exist yet
  }
  return real.has_filename() ? real : real.parent_path();
}

/// Both paths are real ones.
bool lies_in(const fs::path& path, const fs::path& folder) {
  return !path.empty() && !folder.empty() &&
         std::mismatch(folder.begin(), folder.end(), path.begin(), path.end()).first ==
             folder.end();
}

Error path_refusal(const fs::path& path, Purpose purpose) {
  const char* remedy = purpose == Purpose::cache
                           ? "leave the setting out, or name a folder in the console's own"
                           : "upload the file, or ask whoever runs the console to start it with "
                             "--allow FOLDER";
  return {Errc::invalid_config,
          path.string() + " is not among the files that this console may use; " + remedy};
}

bool names_file(std::string_view key) {
  return notes::has_word("path notes start public_pairs", key) ||
         std::ranges::any_of(notes::option_rows(), [key](const notes::OptionRow& row) {
           return row.key == key && std::ranges::count(notes::file_options, row.word) > 0;
         });
}

/// Adds every string under a key that names a file, however deep it is.
void gather_inputs(const toml::node& node, bool is_input, std::vector<std::string>& inputs) {
  if (const auto* table = node.as_table()) {
    for (const auto& [key, value] : *table) {
      gather_inputs(value, names_file(key.str()), inputs);
    }
  } else if (const auto* array = node.as_array()) {
    for (const toml::node& value : *array) gather_inputs(value, is_input, inputs);
  } else if (is_input && node.is_string()) {
    inputs.push_back(node.as_string()->get());
  }
}

}  // namespace

AllowedPaths::AllowedPaths(Options options) : options_{std::move(options)} {
  for (const char* shipped : {"data", "configs"}) {
    options_.readable.push_back(shipped_folder() / shipped);
  }
  if (const auto home = federation::ledger_home({})) options_.secrets.push_back(*home);
}

bool AllowedPaths::allows(const fs::path& path, Purpose purpose) const {
  const fs::path real = real_path(path);
  if (real.extension() == ".key" || path.native().find('\0') != std::string::npos) return false;
  const auto holds_it = [&real](const fs::path& root) { return lies_in(real, real_path(root)); };
  for (const fs::path& secret : options_.secrets) {
    if (holds_it(secret) || lies_in(real_path(secret), real)) return false;
  }
  if (holds_it(".")) return true;
  if (purpose == Purpose::cache) return false;
  if (purpose == Purpose::model && holds_it(model::default_hub_cache())) return true;
  if (purpose == Purpose::adapter && holds_it(options_.runs)) return true;
  return std::any_of(options_.readable.begin(), options_.readable.end(), holds_it);
}

/// The readers of notes and models follow links to files within a folder.
Status AllowedPaths::check_tree(const fs::path& path, Purpose purpose) const {
  if (!allows(path, purpose)) return path_refusal(path, purpose);
  std::error_code failure, ignored;
  for (fs::recursive_directory_iterator
           entry{path, fs::directory_options::skip_permission_denied, failure},
       end;
       !failure && entry != end; entry.increment(failure)) {
    if (purpose == Purpose::notes && entry->path().extension() == ".key")
      return path_refusal("a key in " + path.string(), purpose);
    if (entry->is_symlink(ignored) && !allows(entry->path(), purpose)) {
      return path_refusal("a link in " + path.string(), purpose);
    }
  }
  return {};
}

Status AllowedPaths::check(const std::string& name, Purpose purpose) const {
  if (!options_.has_password || name.empty()) return {};
  return check_tree(own_or_shipped(name), purpose);
}

Status AllowedPaths::check_setting(const std::string& setting) const {
  const std::string key = setting.substr(0, setting.find('='));
  const bool is_plain = key.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_.") == key.npos;
  const bool is_input = key.ends_with("path") || key.ends_with("ledger_home") ||
                        key.ends_with("start") || key.ends_with("site") || key.ends_with("pairs") ||
                        key.starts_with("hospital") || key.starts_with("group");
  if (!options_.has_password || (is_plain && !is_input)) return {};
  return Error{Errc::invalid_config,
               "the setting " + key + " cannot be given with the console's password; leave it out"};
}

Status AllowedPaths::check_address(const std::string& url) const {
  if (!options_.has_password) return {};
  return Error{Errc::invalid_config,
               url + " cannot be contacted with the console's password; use the terminal for that"};
}

bool AllowedPaths::is_upload(const fs::path& file) {
  return lies_in(real_path(file), real_path(app::upload_folder));
}

bool AllowedPaths::confines(const fs::path& file) const {
  return options_.has_password || is_upload(file);
}

Status AllowedPaths::check_loaded(const federation::FederationConfig& config) const {
  HIPPOCRYPT_TRY_VOID(check_tree(config.model.path, Purpose::model));
  if (!config.adapter.start.empty()) {
    HIPPOCRYPT_TRY_VOID(check_tree(config.adapter.start, Purpose::adapter));
  }
  if (!config.adapter.public_pairs.empty())
    HIPPOCRYPT_TRY_VOID(check_tree(config.adapter.public_pairs, Purpose::notes));
  for (const auto& hospital : config.hospitals) {
    if (!hospital.notes.empty()) HIPPOCRYPT_TRY_VOID(check_tree(hospital.notes, Purpose::notes));
    for (const auto option : notes::file_options) {
      const std::string& table = hospital.note_fields.*option;
      if (!table.empty()) HIPPOCRYPT_TRY_VOID(check_tree(table, Purpose::notes));
    }
    for (const auto& file : hospital.deal.pool) {
      HIPPOCRYPT_TRY_VOID(check_tree(file, Purpose::notes));
    }
  }
  const federation::PatientCountConfig& counting = config.evaluation.counting;
  if (!counting.terminology.empty())
    HIPPOCRYPT_TRY_VOID(check_tree(counting.terminology, Purpose::notes));
  if (!counting.assertion.empty())
    HIPPOCRYPT_TRY_VOID(check_tree(counting.assertion, Purpose::adapter));
  for (const fs::path& cache : {config.training.cache, config.server.hint_cache}) {
    if (!cache.empty()) HIPPOCRYPT_TRY_VOID(check_tree(cache, Purpose::cache));
  }
  const auto paired = paired_servers_folder();
  const fs::path& site = config.server.site;
  if (!site.empty() && !(paired && lies_in(real_path(site), real_path(*paired))))
    HIPPOCRYPT_TRY_VOID(check_tree(site, Purpose::notes));
  const fs::path& home = config.privacy.ledger_home;
  const auto own = federation::ledger_home({});
  if (home.empty() || (own && real_path(home) == real_path(*own))) return {};
  return Error{Errc::invalid_config,
               "privacy.ledger_home would give the same patients a second budget; leave it out, "
               "so that the console's own accounts are charged"};
}

Result<federation::FederationConfig> AllowedPaths::load(const fs::path& file) const {
  if (!confines(file)) return load_config(file, {});
  if (!allows(file, Purpose::config)) return path_refusal(file, Purpose::config);
  HIPPOCRYPT_TRY(const Document document, Document::load(file, {}));
  // Loading opens the inputs, and its errors would tell what exists outside.
  std::vector<std::string> inputs;
  gather_inputs(document.root(), false, inputs);
  for (const std::string& input : inputs) {
    const fs::path path = (file.parent_path() / input).lexically_normal();
    if (!allows(path, Purpose::model)) return path_refusal(input, Purpose::model);
  }
  HIPPOCRYPT_TRY(auto config, read_config(document));
  HIPPOCRYPT_TRY_VOID(check_loaded(config));
  return config;
}

}  // namespace hippocrypt::cli
