#include "app/planning/remembered_notes.hpp"

#include <algorithm>
#include <set>

#include "app/records/runs/invocation.hpp"
#include "base/file.hpp"
#include "base/short_hashes.hpp"
#include "federation/client/data/run_readings.hpp"
#include "privacy/registry/account_list.hpp"
#include "privacy/registry/account_overlap.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the digests of the text, and of every part of it between two boundaries.
std::vector<federation::TextDigest> digests_of_parts(std::string_view text) {
  constexpr std::size_t most_boundaries = 200;
  std::set<std::size_t> boundaries{0, text.size()};
  for (std::size_t at = 0; at < text.size() && boundaries.size() < most_boundaries; ++at) {
    if (std::string_view{".!?:\n"}.find(text[at]) != std::string_view::npos)
      boundaries.insert(at + 1);
    if (std::string_view{"\"'{}"}.find(text[at]) != std::string_view::npos)
      boundaries.insert({at, at + 1});
  }
  std::vector<federation::TextDigest> digests;
  for (auto begin = boundaries.begin(); begin != boundaries.end(); ++begin) {
    for (auto end = std::next(begin); end != boundaries.end(); ++end) {
      const auto digest = federation::digest_text(text.substr(*begin, *end - *begin));
      if (!digest.is_short) digests.push_back(digest);
    }
  }
  return digests;
}

}  // namespace

Result<std::vector<RememberedNote>> find_remembered_notes(const std::filesystem::path& home,
                                                          std::span<const std::string> texts) {
  std::vector<RememberedNote> found;
  if (!is_there(home / "registry.sqlite")) return found;
  std::vector<std::vector<federation::TextDigest>> parts;
  for (const std::string& text : texts) parts.push_back(digests_of_parts(text));
  if (std::ranges::all_of(parts, [](const auto& own) { return own.empty(); })) return found;
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home));
  const privacy::TagKeys keys{registry.key};
  const NumberHmac earlier_key{registry.key.for_note_tags()};
  std::set<std::string> names;
  for (const auto& list : {privacy::names_with_readings(home), privacy::account_names(home)})
    names.insert(list.begin(), list.end());
  for (const std::string& name : names) {
    HIPPOCRYPT_TRY(const auto index, privacy::TextIndex::read(home, name));
    // Releases up to 0.4.0 kept only these tags, and a hospital without an account has none.
    const auto earlier = privacy::read_tags(privacy::tags_file(home, name));
    const auto is_note = [&](const federation::TextDigest& part) {
      const privacy::TextOwners known = index.find(keys.text(part.tag));
      if (known.is_stock || !known.owners.empty()) return !known.is_stock;
      return earlier &&
             privacy::has_tag(earlier->likely, privacy::tag_of(earlier_key.of(part.tag)));
    };
    for (std::size_t i = 0; i < parts.size(); ++i) {
      if (std::ranges::any_of(parts[i], is_note)) found.push_back({i, name});
    }
  }
  return found;
}

std::vector<NotesSource> earlier_exports(const std::filesystem::path& home) {
  std::vector<NotesSource> exports;
  for (const std::string& name : privacy::names_with_readings(home)) {
    const auto runs = federation::recorded_runs(home, name);
    if (!runs) continue;
    for (const federation::RecordedRun& run : *runs) {
      const std::string path = run.notes.string();
      if (!is_there(run.notes) || std::ranges::count(exports, path, &NotesSource::path) > 0)
        continue;
      NotesSource& source = exports.emplace_back(NotesSource{path, {}});
      const auto config = config_with_notes_of(run.folder);
      for (std::size_t i = 0; config && i < config->hospitals.size(); ++i) {
        if (config->hospitals[i].name == name) source.fields = config->hospitals[i].note_fields;
      }
    }
  }
  return exports;
}

}  // namespace hippocrypt::app
