#pragma once
// What the name of a file or a folder says about it.

#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt::notes {

/// "MTS-TrainingSet2" has the words "mts", "training", "set" and "2".
std::vector<std::string> words_of_path_part(std::string_view name);

/// Returns whether a file describes or accompanies notes, as a README or a stylesheet does.
bool is_auxiliary_file(std::string_view file_name);

struct NamedSplit {
  std::string word = {};       ///< "train", "dev", ...; empty if the name gives none, or two
  bool is_whole_name = false;  ///< "train", unlike "ncbi_train.conll"
  bool is_ambiguous = false;   ///< "train_dev.tsv"
};

NamedSplit split_in_name(std::string_view name);

/// Returns whether a folder is called "data", "notes" or the like.
bool is_generic_folder_name(std::string_view name);

/// Returns whether a folder is evidently named after a year, a ward, a type of note or a class.
bool is_category_name(std::string_view name);

/// Returns the name as UTF-8. Other bytes become "%E9", so that different names stay different.
std::string escape_non_utf8(std::string_view name);

}  // namespace hippocrypt::notes
