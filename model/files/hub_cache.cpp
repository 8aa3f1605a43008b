#include "model/files/hub_cache.hpp"

#include <pwd.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "base/file.hpp"
#include "base/system_user.hpp"
#include "base/text.hpp"

namespace hippocrypt::model {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view hub_folder_prefix = "models--";
constexpr std::size_t max_hub_part_bytes = 96;
constexpr std::size_t max_hub_ref_bytes = 256;
constexpr std::size_t max_hub_entries = 10'000;

bool is_hub_part(std::string_view part) {
  const auto is_word = [](char c) { return is_lower(c) || is_upper(c) || is_digit(c) || c == '_'; };
  const auto is_allowed = [&](char c) { return is_word(c) || c == '-' || c == '.'; };
  return !part.empty() && part.size() <= max_hub_part_bytes && is_word(part.front()) &&
         is_word(part.back()) && std::all_of(part.begin(), part.end(), is_allowed) &&
         part.find("--") == part.npos && part.find("..") == part.npos;
}

fs::path home_of_user() {
  if (const char* home = std::getenv("HOME"); home != nullptr && *home != '\0') return home;
  return system_user().home;
}

std::string with_home_expanded(const std::string& text) {
  if (!text.starts_with('~')) return text;
  const std::size_t end = std::min(text.find('/'), text.size());
  if (end == 1) return home_of_user().string() + text.substr(end);
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> strings{};
  ::getpwnam_r(text.substr(1, end - 1).c_str(), &entry, strings.data(), strings.size(), &found);
  return found != nullptr ? found->pw_dir + text.substr(end) : text;
}

std::string with_variables_expanded(const std::string& text) {
  if (text.find('$') == text.npos) return text;
  const re2::RE2 next{R"((?s)(.*?)(\$(?:(\w+)|\{([^}]*)\})))", re2::RE2::Latin1};
  re2::StringPiece rest{text};
  std::string out, before, written, bare, braced;
  while (re2::RE2::Consume(&rest, next, &before, &written, &bare, &braced)) {
    const char* const value = std::getenv((bare + braced).c_str());
    out.append(before).append(value != nullptr ? value : written.c_str());
  }
  return out.append(rest.data(), rest.size());
}

/// Returns ORG/NAME for a folder that is called models--ORG--NAME.
std::optional<std::string> name_of_hub_folder(const fs::path& folder) {
  std::string name = folder.filename().string();
  if (!name.starts_with(hub_folder_prefix)) return std::nullopt;
  name.erase(0, hub_folder_prefix.size());
  if (const std::size_t at = name.find("--"); at != name.npos) name.replace(at, 2, "/");
  return is_hub_name(name) ? std::optional{name} : std::nullopt;
}

std::optional<std::string> name_in_hub_layout(fs::path folder) {
  if (!folder.has_filename()) folder = folder.parent_path();
  if (folder.parent_path().filename() == "snapshots") folder = folder.parent_path().parent_path();
  return name_of_hub_folder(folder);
}

std::vector<fs::path> hub_subfolders(const fs::path& folder) {
  std::vector<fs::path> found;
  std::error_code failure, ignored;
  for (fs::directory_iterator entry{folder, failure}, end;
       !failure && entry != end && found.size() < max_hub_entries; entry.increment(failure)) {
    if (entry->is_directory(ignored)) found.push_back(entry->path());
  }
  std::sort(found.begin(), found.end());
  return found;
}

}  // namespace

bool is_hub_name(std::string_view text) {
  const std::string_view organisation = cut_at(text, '/');
  return is_hub_part(organisation) && is_hub_part(text);
}

std::optional<fs::path> path_from_environment(const char* variable) {
  const char* const value = std::getenv(variable);
  if (value == nullptr || *value == '\0') return std::nullopt;
  return with_variables_expanded(with_home_expanded(value));
}

fs::path default_hub_home() {
  if (const auto home = path_from_environment("HF_HOME")) return *home;
  const auto caches = path_from_environment("XDG_CACHE_HOME");
  return (caches ? *caches : home_of_user() / ".cache") / "huggingface";
}

fs::path default_hub_cache() {
  auto cache = path_from_environment("HF_HUB_CACHE");
  if (!cache) cache = path_from_environment("HUGGINGFACE_HUB_CACHE");
  if (!cache) cache = default_hub_home() / "hub";
  std::error_code failure;
  const fs::path absolute = fs::absolute(*cache, failure);
  return failure ? *cache : absolute;
}

std::string hub_folder_name(std::string_view name) {
  const std::string_view organisation = cut_at(name, '/');
  return std::string{hub_folder_prefix}.append(organisation).append("--").append(name);
}

std::optional<std::string> hub_name_of(const fs::path& folder) {
  if (auto name = name_in_hub_layout(folder.lexically_normal())) return name;
  std::error_code failure;
  const fs::path real = fs::canonical(folder, failure);
  return failure ? std::nullopt : name_in_hub_layout(real);
}

Result<fs::path> find_hub_snapshot(const fs::path& model_folder) {
  const std::string remedy =
      "; run: " + hub_download_command(hub_name_of(model_folder).value_or("NAME"));
  const fs::path ref = model_folder / "refs" / "main";
  const auto text = read_text_file(ref, max_hub_ref_bytes);
  if (!text && text.error().code == Errc::not_found) {
    const auto snapshots = hub_subfolders(model_folder / "snapshots");
    if (snapshots.size() == 1) return snapshots.front();
    const std::string what = snapshots.empty() ? ": its download is not finished"
                                               : ": no refs/main says which snapshot to use";
    return Error{Errc::not_found, model_folder.string() + what + remedy};
  }
  if (!text && text.error().code == Errc::io) return text.error();
  std::string commit = text ? *text : std::string{};
  while (!commit.empty() && is_space(commit.back())) commit.pop_back();
  if (!is_hub_part(commit)) {
    return Error{Errc::malformed, ref.string() + ": does not hold a commit" + remedy};
  }
  fs::path snapshot = model_folder / "snapshots" / commit;
  if (is_there(snapshot)) return snapshot;
  return Error{Errc::not_found,
               snapshot.string() + ": does not exist, though refs/main names it" + remedy};
}

std::string pinned_hub_commit(const fs::path& snapshot) {
  std::error_code failure;
  const fs::path real = fs::canonical(snapshot, failure);
  if (failure || real.parent_path().filename() != "snapshots" || !hub_name_of(real)) return {};
  const fs::path model_folder = real.parent_path().parent_path();
  const auto newest = find_hub_snapshot(model_folder);
  const bool is_main = newest && *newest == real && is_there(model_folder / "refs" / "main");
  return is_main ? std::string{} : real.filename().string();
}

Result<fs::path> resolve_hub_model(const std::string& text, const fs::path& local) {
  if (is_there(local)) {
    const bool is_model_folder =
        !is_there(local / "config.json") && is_there(local / "snapshots") && hub_name_of(local);
    if (is_model_folder) return find_hub_snapshot(local);
    return local;
  }
  if (!is_hub_name(text)) return local;
  const fs::path cached = default_hub_cache() / hub_folder_name(text);
  if (is_there(cached)) return find_hub_snapshot(cached);
  return local;
}

std::vector<std::string> list_hub_models(const fs::path& cache) {
  std::vector<std::string> names;
  for (const fs::path& folder : hub_subfolders(cache)) {
    if (auto name = name_of_hub_folder(folder)) names.push_back(std::move(*name));
  }
  return names;
}

std::string hub_download_command(std::string_view name) {
  return "hippocrypt model download " + std::string{name};
}

std::string uncached_hub_advice(std::string_view name) {
  return ", and " + default_hub_cache().string() +
         " has no such model; if it is a name on Hugging Face, run: " + hub_download_command(name);
}

}  // namespace hippocrypt::model
