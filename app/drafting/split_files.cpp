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

/// Returns null if there is no training file, or if several are equally near.
NotesSource* nearest_training_file(const std::string& path, std::vector<NotesSource>& sources) {
  const std::vector<std::string> words = notes::words_of_path_part(path);
  NotesSource* nearest = nullptr;
  std::ptrdiff_t most = -1;
  for (NotesSource& source : sources) {
    if (split_of_path(source.path) != "train") continue;
    const std::ptrdiff_t shared = std::ranges::count_if(
        notes::words_of_path_part(source.path),
        [&words](const std::string& word) { return std::ranges::count(words, word) > 0; });
    if (shared >= most) nearest = shared > most ? &source : nullptr;
    most = std::max(most, shared);
  }
  return nearest;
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

void warn_of_trained_splits(const std::vector<NotesSource>& sources,
                            const std::vector<HospitalName>& names, const OnNotice& note) {
  for (std::size_t i = 0; sources.size() > 1 && i < sources.size(); ++i) {
    const notes::NamedSplit of_name = notes::split_in_name(names[i].name);
    const std::string split = of_name.is_whole_name ? of_name.word : split_of_path(sources[i].path);
    if (sources[i].path.empty() || !is_heldout_word(split)) continue;
    note(Notice::warning(
        "split_is_trained",
        fmt::format("{} becomes the hospital {} and is trained on, although its name suggests a "
                    "held-out split; to hold it out, give it as --test-file",
                    sources[i].path, names[i].name)));
  }
}

}  // namespace hippocrypt::app
