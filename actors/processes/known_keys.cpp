#include "actors/processes/known_keys.hpp"

#include <fmt/format.h>

#include <map>
#include <sstream>

#include "base/file.hpp"

namespace hippocrypt::actors {
namespace {

constexpr std::size_t most_known_keys_bytes = std::size_t{1} << 24;

/// Maps a hospital's name to its key in hexadecimal digits. The file has a line for each, with
/// the key first.
using KnownKeys = std::map<std::string, std::string>;

Result<KnownKeys> read_known_keys(const std::filesystem::path& file) {
  KnownKeys known;
  if (!is_there(file)) return known;
  HIPPOCRYPT_TRY(const std::string text, read_text_file(file, most_known_keys_bytes));
  std::istringstream lines{text};
  for (std::string key, name; std::getline(lines >> key >> std::ws, name);) known[name] = key;
  return known;
}

Status write_known_keys(const std::filesystem::path& file, const KnownKeys& known) {
  std::string text;
  for (const auto& [name, key] : known) text += fmt::format("{} {}\n", key, name);
  return write_file_atomically(file, as_bytes(text));
}

}  // namespace

Status check_known_keys(const federation::FederationConfig& config, const Members& members,
                        const std::filesystem::path& folder) {
  const auto file = folder / "signing_keys.txt";
  HIPPOCRYPT_TRY(const KnownKeys before, read_known_keys(file));
  KnownKeys known = before;
  for (std::size_t i = 0; i < config.hospitals.size(); ++i) {
    const federation::HospitalConfig& hospital = config.hospitals[i];
    const auto& signing_key = members.facts[i].signing_key;
    HIPPOCRYPT_CHECK(signing_key.has_value());  // Every hospital's certificate has one.
    const std::string key = to_hex(*signing_key);
    std::string& remembered = known[hospital.name];
    if (remembered.empty() || key == hospital.public_key) remembered = key;
    if (remembered == key) continue;
    return Error{Errc::mismatch,
                 fmt::format("the certificate of hospital {0} has another signing key than before, "
                             "so somebody else may be acting in its name; if {0} itself confirms "
                             "the key {1}, delete its line in {2}",
                             hospital.name, key, file.string())};
  }
  return known == before ? Status{} : write_known_keys(file, known);
}

}  // namespace hippocrypt::actors
