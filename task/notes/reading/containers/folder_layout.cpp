#include "task/notes/reading/containers/folder_layout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/containers/path_names.hpp"
#include "task/notes/reading/containers/unwrap.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding split_by_path{"split_by_path", "files whose split is derived from their path",
                                false, true};
constexpr Finding wrapper_folder{"wrapper_folders",
                                 "folders that wrap all notes and are no patient", false, true};
constexpr Finding escaped_paths{"escaped_paths", "paths that are not UTF-8, written with %XX",
                                false, true};

/// Returns the folders that all paths begin with, with the '/' at their end.
std::string_view common_folders(std::span<const std::string_view> paths) {
  std::string_view common = paths.front();
  for (const std::string_view path : paths) {
    const auto end = std::ranges::mismatch(common, path).in1;
    common = common.substr(0, static_cast<std::size_t>(end - common.begin()));
  }
  return common.substr(0, common.rfind('/') + 1);
}

std::string_view stem_of_file(std::string_view name) {
  name = without_container_endings(name);
  return name.substr(0, name.rfind('.'));
}

/// Returns 2 for "folder2", and 0 for other words.
std::size_t level_of_option(std::string_view option) {
  constexpr std::string_view word = "folder";
  if (!option.starts_with(word)) return 0;
  return parse_number<std::size_t>(option.substr(word.size())).value_or(0);
}

/// "train_017" may be a patient of the training set, unlike "train_data" and "training_20180910".
bool is_numbered_folder(std::string_view name) {
  constexpr std::ptrdiff_t date_digits = 8;
  const std::ptrdiff_t digits = std::ranges::count_if(name, is_digit);
  return digits > 1 && digits != date_digits && is_digit(name.back());
}

struct FolderTally {
  std::size_t files = 0, folders = 0, largest = 0;
  std::size_t categories = 0, with_digits = 0;  // of the folders
  bool has_split_word = false;
};

FolderTally tally_folders(std::span<const std::string_view> sorted_names) {
  FolderTally tally{.files = sorted_names.size()};
  for (auto name = sorted_names.begin(); name != sorted_names.end();) {
    const auto next = std::upper_bound(name, sorted_names.end(), *name);
    ++tally.folders;
    tally.largest = std::max(tally.largest, static_cast<std::size_t>(next - name));
    if (is_category_name(*name)) ++tally.categories;
    if (std::ranges::any_of(*name, is_digit)) ++tally.with_digits;
    tally.has_split_word = tally.has_split_word || split_in_name(*name).is_whole_name;
    name = next;
  }
  return tally;
}

/// Returns why these folders are probably no patients, or nothing.
std::string_view doubt_about_folders(const FolderTally& tally) {
  constexpr std::size_t many_notes = 50, several_folders = 5;
  if (tally.has_split_word) return "one of the folders is named like a split";
  if (2 * tally.categories >= tally.folders) {
    return "the folders are named like years, wards, types of notes or classes";
  }
  if (tally.folders > 1 && tally.with_digits == 0 && tally.files >= many_notes * tally.folders) {
    return "the folders hold many notes each, and their names are no ids";
  }
  if (tally.folders >= several_folders && tally.largest >= many_notes &&
      2 * tally.largest >= tally.files) {
    return "one folder holds half of all notes";
  }
  return {};
}

/// Returns "P12" for "P12_3", and nothing for a name that has no number or ends with its first.
std::string_view leading_id(std::string_view stem) {
  constexpr std::string_view digits = "0123456789";
  const std::size_t end = stem.find_first_not_of(digits, stem.find_first_of(digits));
  return end == std::string_view::npos ? std::string_view{} : stem.substr(0, end);
}

}  // namespace

Result<FolderLayout> FolderLayout::find(const Contents& contents, NoteSource& source) {
  FolderLayout layout{contents};
  const std::string_view common = common_folders(contents.paths);
  layout.wrapper_bytes_ = common.size();
  HIPPOCRYPT_TRY_VOID(layout.find_splits(source));
  // On disk, a single sub-folder may be a single patient.
  if (!contents.is_packed && layout.split_names_ == SplitNames::none) layout.wrapper_bytes_ = 0;
  std::size_t escaped = 0;
  for (const std::string_view path : contents.paths) {
    layout.depth_ = std::max(layout.depth_, layout.parts_of(path).levels.size());
    if (valid_utf8_prefix(path) < path.size()) ++escaped;
  }
  HIPPOCRYPT_TRY_VOID(layout.choose_patient(source));
  const ReadOptions& options = source.options();
  layout.merges_patients_ = !options.patient_pattern.empty() || options.similar_ids == "same";
  if (layout.patient_level_ > 0) {
    source.name_fields({.patient = fmt::format("folder{}", layout.patient_level_)});
  }
  if (layout.is_file_patient_) source.name_fields({.patient = "file"});
  if (!contents.are_exports) {
    source.report.count(escaped_paths, escaped);
    layout.add_hints(source);
  }
  return layout;
}

FolderLayout::Parts FolderLayout::parts_of(std::string_view path) const {
  Parts parts{path.substr(wrapper_bytes_)};
  bool is_outermost = true;
  for (std::string_view rest = parts.path; !rest.empty(); is_outermost = false) {
    const std::string_view name = cut_at(rest, '/');
    const bool is_file = rest.empty();
    NamedSplit split;
    if (parts.split.empty() && (split_names_ == SplitNames::any ||
                                (split_names_ == SplitNames::outermost && is_outermost))) {
      split = split_in_name(name);
      const bool is_plain = is_file ? contents_.are_exports : split.is_whole_name;
      if (split_names_ == SplitNames::outermost && !is_plain) split = {};
      parts.split = split.word;
    }
    if (is_file) {
      parts.file = name;
    } else if (!split.is_whole_name && (split.word.empty() || is_numbered_folder(name))) {
      parts.levels.push_back(name);
    }
  }
  return parts;
}

/// "test" also names a blood test. Names therefore give the split only if every file has one, or
/// if the outermost of them include "train".
Status FolderLayout::find_splits(NoteSource& source) {
  if (lower(source.options().split) == "none") return {};
  for (const SplitNames names : {SplitNames::any, SplitNames::outermost}) {
    split_names_ = names;
    std::set<std::string> words;
    std::size_t files = 0;
    for (const std::string_view path : contents_.paths) {
      std::string word = parts_of(path).split;
      if (word.empty() && names == SplitNames::any) break;
      if (word.empty()) continue;
      words.insert(std::move(word));
      ++files;
    }
    const bool has_train = words.contains("train");
    const bool gives_split =
        names == SplitNames::any
            ? files == contents_.paths.size() && words.size() > 1 &&
                  (has_train || words == std::set<std::string>{"dev", "test"})
            : has_train && (files < contents_.paths.size() || words.size() > 1);
    if (!gives_split) continue;
    const auto is_ambiguous = [this](std::string_view path) {
      const Parts parts = parts_of(path);
      return parts.split.empty() && split_in_name(parts.file).is_ambiguous;
    };
    if (contents_.are_exports && std::ranges::any_of(contents_.paths, is_ambiguous)) {
      return in_file(source.path,
                     {Errc::malformed,
                      "a file is named after two splits, as train_dev.tsv is, and may repeat "
                      "held-out notes; move it out of the folder"});
    }
    source.report.count(split_by_path, files);
    return {};
  }
  split_names_ = SplitNames::none;
  return {};
}

Status FolderLayout::choose_patient(NoteSource& source) {
  const std::string option = lower(source.options().patient);
  patient_level_ = level_of_option(option);
  is_file_patient_ = option == "file";
  if (patient_level_ > depth_) {
    return in_file(source.path,
                   {Errc::invalid_config,
                    fmt::format("there is no folder{}, as the notes lie {} folder{} deep apart "
                                "from those of the split; name another level, or set {}",
                                patient_level_, depth_, depth_ == 1 ? "" : "s",
                                how_to_set("patient", "file"))});
  }
  if (patient_level_ > 0 || is_file_patient_ || option == "none" || contents_.are_exports)
    return {};
  if (!option.empty()) {
    source.report.remarks.push_back(fmt::format(
        "a folder of texts has no field '{}'; its fields are folder1, folder2 and so on, and file",
        shown(source.options().patient)));
  }
  choose_patient_unasked(source);
  return {};
}

void FolderLayout::choose_patient_unasked(NoteSource& source) {
  std::size_t level = 1;
  for (; level <= depth_; ++level) {
    const std::vector<std::string_view> names = names_at(level);
    const bool wraps_all = names.size() == contents_.paths.size() && names.front() == names.back();
    if (!wraps_all ||
        !(is_generic_folder_name(names.front()) || split_in_name(names.front()).is_whole_name)) {
      break;
    }
    source.report.count(wrapper_folder);
  }
  if (level > depth_) {
    is_file_patient_ = !source.options().patient_pattern.empty();
    return;
  }
  patient_level_ = level;
  doubt_level(source);
}

std::vector<std::string_view> FolderLayout::names_at(std::size_t level) const {
  std::vector<std::string_view> names;
  for (const std::string_view path : contents_.paths) {
    const Parts parts = parts_of(path);
    if (parts.levels.size() >= level) names.push_back(parts.levels[level - 1]);
  }
  std::ranges::sort(names);
  return names;
}

void FolderLayout::doubt_level(NoteSource& source) const {
  constexpr std::size_t most_levels_named = 6;
  const FolderTally chosen = tally_folders(names_at(patient_level_));
  std::string_view cause = doubt_about_folders(chosen);
  if (depth_ > patient_level_) {
    // A few sub-folders such as "letters" leave no doubt about the folders above them.
    const FolderTally below = tally_folders(names_at(patient_level_ + 1));
    if (depth_ > patient_level_ + 1 || below.categories < below.folders ||
        2 * below.files > chosen.files) {
      cause = "the notes lie in folders within folders";
    }
  }
  if (cause.empty()) return;
  std::string candidates;
  for (std::size_t level = patient_level_;
       level <= std::min(depth_, patient_level_ + most_levels_named - 1); ++level) {
    const std::size_t folders = tally_folders(names_at(level)).folders;
    candidates +=
        fmt::format("folder{} gives {} patient{}, ", level, folders, folders == 1 ? "" : "s");
  }
  source.report.doubts.push_back(fmt::format(
      "the patient is in doubt, as {}: {}file takes the patient from each file's name, and none "
      "makes every note a patient of its own; name the right one with {}",
      cause, candidates, how_to_set("patient", "NAME")));
}

void FolderLayout::add_hints(NoteSource& source) const {
  if (patient_level_ > 0) {
    const std::size_t beside = contents_.paths.size() - names_at(patient_level_).size();
    if (beside == 0) return;
    source.report.remarks.push_back(fmt::format(
        "files that lie beside the patients' folders, and so have no patient: {}; move each into "
        "its patient's folder",
        beside));
    return;
  }
  if (is_file_patient_ || lower(source.options().patient) == "none") return;
  std::vector<std::string_view> ids;
  for (const std::string_view path : contents_.paths) {
    const std::string_view id = leading_id(stem_of_file(parts_of(path).file));
    if (!id.empty()) ids.push_back(id);
  }
  std::ranges::sort(ids);
  const FolderTally tally = tally_folders(ids);
  if (2 * tally.files <= contents_.paths.size() || tally.folders == tally.files ||
      tally.categories == tally.folders) {
    return;
  }
  source.report.remarks.push_back(fmt::format(
      "the names of {} files begin with {} different id{}; if these are patients, set {}, and {}",
      tally.files, tally.folders, tally.folders == 1 ? "" : "s", how_to_set("patient", "file"),
      how_to_set("patient_pattern", "^([^0-9]*[0-9]+)")));
}

FilePlace FolderLayout::place_of(std::string_view path) const {
  Parts parts = parts_of(path);
  std::string_view patient;
  std::string id{parts.path};
  if (is_file_patient_) patient = stem_of_file(parts.file);
  if (patient_level_ > 0 && parts.levels.size() >= patient_level_) {
    patient = parts.levels[patient_level_ - 1];
    const auto at = static_cast<std::size_t>(patient.data() - parts.path.data());
    if (!merges_patients_) id.erase(at, patient.size() + 1);
  }
  id = escape_non_utf8(id);
  if (!is_fit_name(id)) id.clear();  // the note is then numbered
  return {std::move(parts.split), escape_non_utf8(patient), std::move(id)};
}

}  // namespace hippocrypt::notes
