#include "task/notes/reading/containers/path_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/origin_marks.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

// Each list has a space before and after every word.
constexpr std::string_view auxiliary_stems =
    " changelog checksums citation copying dataset_dict dataset_info dataset_infos licence license "
    "manifest md5sum md5sums readme sha1sums sha256sum sha256sums ";
constexpr std::string_view auxiliary_names =
    " desktop.ini index.htm log.ndjson metadata.json state.json thumbs.db ";
constexpr std::string_view auxiliary_endings =
    " account ann conf crc css dtd js md5 py sh sha256 xsd xsl xslt ";
constexpr std::string_view generic_folder_words =
    " all annotated annotations brat clean corpus data dataset docs documents export exports files "
    "notes raw standoff text texts txt ";
constexpr std::string_view category_words =
    " abnormal admission admissions ambulanz arztbrief arztbriefe batch befund befunde benign "
    "briefe category class clinic consult consultation consults control controls ct department "
    "dept discharge ecg echo ed emergency encounter er false fold group hospital icu imaging "
    "inpatient lab label labs letter letters malignant medicine misc mri neg negative no normal "
    "note nursing operative other outpatient part physician pos positive progress referral report "
    "reports shard site station summaries summary surgery true unit unknown unsup visit visits "
    "ward wards xray year yes ";

/// Returns one spelling for each split, and nothing for other words.
std::string split_of_name_word(std::string word) {
  if (word == "testa") return "dev";  // as in the CoNLL-2003 corpus
  if (word == "testb") return "test";
  for (const std::string_view ending : {"set", "data"}) {
    if (word.ends_with(ending)) word.resize(word.size() - ending.size());
  }
  if (word.empty() || !is_split_word(word)) return {};
  if (word.starts_with("train")) return "train";
  if (word.starts_with("test")) return "test";
  return word.starts_with("dev") || word.starts_with("val") ? "dev" : word;
}

bool is_year_word(std::string_view word) {
  return word.size() == 4 && (word.starts_with("19") || word.starts_with("20"));
}

bool is_category_word(std::string_view word) {
  for (const std::string_view ending : {"ology", "ologie", "iatry", "iatrie", "iatrics"}) {
    if (word.ends_with(ending)) return true;
  }
  return has_word(category_words, word) || has_word(generic_folder_words, word);
}

}  // namespace

std::vector<std::string> words_of_path_part(std::string_view name) {
  std::vector<std::string> words;
  char before = ' ';
  for (const char c : name) {
    if (is_alnum(c)) {
      const bool begins =
          !is_alnum(before) || is_digit(c) != is_digit(before) || (is_upper(c) && is_lower(before));
      if (begins) words.emplace_back();
      words.back().push_back(to_lower(c));
    }
    before = c;
  }
  return words;
}

bool is_auxiliary_file(std::string_view file_name) {
  const std::string name = lower(file_name);
  const std::string_view view = name;
  const std::size_t dot = view.rfind('.');
  return view.starts_with("~$") ||  // Excel's and Word's lock files
         view == origin_file_name || view.starts_with("readme") ||
         has_word(auxiliary_names, view) ||
         has_word(auxiliary_stems, view.substr(0, view.find('.'))) ||
         (dot != std::string_view::npos && has_word(auxiliary_endings, view.substr(dot + 1)));
}

NamedSplit split_in_name(std::string_view name) {
  if (std::string whole = split_of_name_word(lower(name)); !whole.empty()) {
    return {.word = std::move(whole), .is_whole_name = true};
  }
  NamedSplit split;
  for (std::string& part : words_of_path_part(name)) {
    std::string word = split_of_name_word(std::move(part));
    if (word.empty()) continue;
    if (!split.word.empty() && split.word != word) return {.is_ambiguous = true};
    split.word = std::move(word);
  }
  return split;
}

bool is_generic_folder_name(std::string_view name) {
  return has_word(generic_folder_words, lower(name));
}

bool is_category_name(std::string_view name) {
  constexpr std::size_t id_digits = 4;  // fewer also number wards and batches
  const std::vector<std::string> words = words_of_path_part(name);
  bool is_category = false;
  for (const std::string& word : words) {
    if (word == "patient" || word == "pat" || word == "subject" || word == "mrn") return false;
    if (!is_digit(word.front())) {
      is_category = is_category || is_category_word(word) || !split_of_name_word(word).empty();
    } else if (word.size() >= id_digits && !is_year_word(word)) {
      return false;
    }
  }
  const auto is_short = [](const std::string& word) { return word.size() <= 2; };
  const bool is_date = !words.empty() && is_digit(words[0].front()) && is_year_word(words[0]) &&
                       std::all_of(words.begin() + 1, words.end(), is_short);
  return is_category || is_date;
}

std::string escape_non_utf8(std::string_view name) {
  std::string escaped;
  while (true) {
    const std::size_t valid = valid_utf8_prefix(name);
    escaped.append(name.substr(0, valid));
    if (valid == name.size()) return escaped;
    escaped += fmt::format("%{:02X}", static_cast<unsigned char>(name[valid]));
    name.remove_prefix(valid + 1);
  }
}

}  // namespace hippocrypt::notes
