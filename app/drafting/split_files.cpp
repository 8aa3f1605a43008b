#include "app/drafting/split_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "task/notes/reading/containers/path_names.hpp"
#include "task/notes/reading/field_names.hpp"

namespace hippocrypt::app {
namespace {

/// Returns "train", "dev", "test" or the like by the file's name, or else by its folder's.
std::string split_of_path(const std::string& text) {
  const auto path = (std::filesystem::path{text} / "").parent_path();
  const std::string own = notes::split_in_name(path.filename().string()).word;
  const notes::NamedSplit of_folder = notes::split_in_name(path.parent_path().filename().string());
  return own.empty() && of_folder.is_whole_name ? of_folder.word : own;
}

bool is_heldout_word(const std::string& split) { return !split.empty() && split != "train"; }

/// Returns null unless one source is nearest, and is named like a training file.
NotesSource* nearest_training_file(const std::string& path, std::vector<NotesSource>& sources) {
  const std::vector<std::string> words = notes::words_of_path_part(path);
  NotesSource* nearest = nullptr;
  std::pair<std::ptrdiff_t, bool> most{-1, false};
  for (NotesSource& source : sources) {
    const std::string split = split_of_path(source.path);
    if (is_heldout_word(split)) continue;
    const std::ptrdiff_t shared = std::ranges::count_if(
        notes::words_of_path_part(source.path),
        [&words](const std::string& word) { return std::ranges::count(words, word) > 0; });
    const bool is_train = split == "train";
    const std::pair nearness{shared, is_train};
    if (nearness >= most) nearest = nearness > most && is_train ? &source : nullptr;
    most = std::max(most, nearness);
  }
  return nearest;
}

/// Returns the first source that is named like a held-out split, or null. A folder that holds all
/// sources, such as ~/dev, tells none of them apart.
const NotesSource* first_heldout_source(std::span<const NotesSource> sources) {
  const auto path_of = [](const NotesSource& source) {
    return (std::filesystem::path{source.path} / "").parent_path();
  };
  const bool share_folder = std::ranges::all_of(sources, [&](const NotesSource& source) {
    return path_of(source).parent_path() == path_of(sources.front()).parent_path();
  });
  for (const NotesSource& source : sources) {
    const std::string name = share_folder ? path_of(source).filename().string() : source.path;
    if (is_heldout_word(split_of_path(name))) return &source;
  }
  return nullptr;
}

}  // namespace

std::vector<NotesSource> sources_of_paths(std::span<const std::string> paths) {
  std::vector<NotesSource> sources;
  for (const std::string& path : paths) sources.push_back({path, {}});
  for (const std::string& path : paths) {
    const std::string split = split_of_path(path);
    NotesSource* train = is_heldout_word(split) ? nearest_training_file(path, sources) : nullptr;
    if (train == nullptr) continue;
    std::string& file = split == "dev" ? train->fields.validation_file : train->fields.test_file;
    if (!file.empty()) continue;
    file = path;
    std::erase_if(sources, [&path](const NotesSource& source) { return source.path == path; });
  }
  return sources;
}

Status join_split_files(DraftOptions& options, const OnNotice& note) {
  if (options.fields.has_split_files() && options.notes.size() > 1) {
    return Error{Errc::invalid_config,
                 "--test-file and --validation-file belong to one hospital; give --notes once, or "
                 "list all files in --notes, named like north-train.csv and north-test.csv"};
  }
  if (options.hospitals.size() == options.notes.size() ||
      notes::is_switched_off(options.fields.split))
    return {};
  options.with_splits = sources_of_paths(std::exchange(options.notes, {}));
  for (const NotesSource& source : options.with_splits) {
    options.notes.push_back(source.path);
    for (const auto option : notes::split_file_options) {
      if ((source.fields.*option).empty()) continue;
      note(Notice::info("heldout_file", fmt::format("{} is held out, as a split of {}",
                                                    source.fields.*option, source.path)));
    }
  }
  return {};
}

Status check_no_split_is_trained(std::span<const NotesSource> sources,
                                 std::span<const std::string> hospitals) {
  if (sources.size() < 2 || sources.front().path.empty()) return {};
  for (const std::string& hospital : hospitals) {
    const notes::NamedSplit split = notes::split_in_name(hospital);
    if (!split.is_whole_name || !is_heldout_word(split.word)) continue;
    return Error{Errc::invalid_config,
                 fmt::format("the notes of the hospital '{}' would be trained on, although it is "
                             "named like a held-out split; hold them out with --test-file, or "
                             "give the hospital another name",
                             hospital)};
  }
  const NotesSource* heldout = first_heldout_source(sources);
  if (heldout == nullptr || hospitals.size() == sources.size()) return {};
  return Error{Errc::invalid_config,
               fmt::format("{} is named like a held-out split, but would be trained on as a "
                           "hospital of its own; give it as --test-file or --validation-file, "
                           "leave it out and score it later with `eval`, or name each file's "
                           "hospital with --hospital",
                           heldout->path)};
}

}  // namespace hippocrypt::app
