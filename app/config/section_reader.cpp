#include "app/config/section_reader.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <system_error>

#include "app/config/reading_rows.hpp"
#include "app/config/suggest.hpp"
#include "base/plain_name.hpp"

namespace hippocrypt::app {

namespace settings = federation::settings;

namespace {

/// What should be at `path` and is not; null if all is well.
const char* missing_kind(const std::filesystem::path& path, settings::Exists expected) {
  std::error_code error;
  const auto status = std::filesystem::status(path, error);
  switch (expected) {
    case settings::Exists::unchecked:
      return nullptr;
    case settings::Exists::file:
      return std::filesystem::is_regular_file(status) ? nullptr : "file";
    case settings::Exists::folder:
      return std::filesystem::is_directory(status) ? nullptr : "folder";
    case settings::Exists::file_or_folder:
      return std::filesystem::exists(status) ? nullptr : "file or folder";
  }
  return nullptr;
}

/// The complaint about `key`, which is not among `known` (the keys of `section`, "" for the file).
Error unknown_key(const Document& document, const std::string& key, std::string_view section,
                  const std::vector<std::string>& known) {
  const std::string full = section.empty() ? key : std::string{section} + "." + key;
  std::string sentence = "unknown key";
  const std::string suggestion = nearest(key, known);
  if (!suggestion.empty()) sentence.append(", did you mean '").append(suggestion).append("'?");
  sentence.append(suggestion.empty() ? "; " : " ");
  sentence.append(section.empty() ? "the file's sections are: " : "the section's keys are: ");
  return document.problem(full, sentence.append(word_list(known, "and")));
}

Status check_known(const Document& document, const toml::table& table, std::string_view section,
                   const std::vector<std::string>& known) {
  for (const auto& [key, node] : table) {
    const std::string word{key.str()};
    if (std::find(known.begin(), known.end(), word) == known.end())
      return unknown_key(document, word, section, known);
  }
  return {};
}

}  // namespace

SectionReader::SectionReader(const Document& document, std::string prefix)
    : document_{document}, prefix_{std::move(prefix)} {
  const toml::node* node = document_.find(prefix_);
  if (node == nullptr) return;
  table_ = node->as_table();
  if (table_ == nullptr) {
    problem_ = document_.problem(
        prefix_, "must be a section ([" + prefix_ + "] with keys), not " + kind_text(*node));
  }
}

const toml::node* SectionReader::node_of(const char* key) const {
  return table_ == nullptr ? nullptr : table_->get(key);
}

bool SectionReader::has(const char* key) const {
  return table_ != nullptr && table_->contains(key);
}

void SectionReader::complain(const char* key, std::string_view sentence) {
  if (!problem_) problem_ = document_.problem(name(key), sentence);
}

void SectionReader::require(const char* key, std::string_view meaning) {
  if (!has(key)) complain(key, "missing: give " + std::string{meaning});
}

std::optional<std::string> SectionReader::text_of(const char* key) {
  const toml::node* node = node_of(key);
  if (node == nullptr) return std::nullopt;
  if (node->is_string()) return node->as_string()->get();
  complain(key, "must be a string in quotes, not " + kind_text(*node));
  return std::nullopt;
}

std::optional<std::vector<std::string>> SectionReader::words_of(const char* key) {
  const toml::node* node = node_of(key);
  if (node == nullptr) return std::nullopt;
  const toml::array* array = node->as_array();
  if (array == nullptr) {
    complain(key, "must be a list of strings, not " + kind_text(*node));
    return std::nullopt;
  }
  std::vector<std::string> words;
  for (const toml::node& entry : *array) {
    if (!entry.is_string()) {
      complain(key, "must be a list of strings; one entry is " + kind_text(entry));
      return std::nullopt;
    }
    words.push_back(entry.as_string()->get());
  }
  return words;
}

std::filesystem::path SectionReader::resolved(const std::string& path) const {
  return (document_.path().parent_path() / path).lexically_normal();
}

void SectionReader::read(const federation::SettingRows& rows) {
  for (const Row& row : rows) {
    known_.emplace_back(row.key);
    if (row.is_required() && row.meaning != nullptr) require(row.key, row.meaning);
    std::visit([&](const auto& field) { take(row, field); }, row.field);
  }
}

void SectionReader::take(const Row& row, const settings::Whole& field) {
  const toml::node* node = node_of(row.key);
  if (node == nullptr) return;
  const std::string allowed = "must be a whole number from " + std::to_string(field.rule.low) +
                              " to " + std::to_string(field.rule.high);
  const toml::value<std::int64_t>* integer = node->as_integer();
  if (integer == nullptr) return complain(row.key, allowed + ", not " + kind_text(*node));
  const std::int64_t value = integer->get();
  if (value < field.rule.low || value > field.rule.high) return complain(row.key, allowed);
  field.set(static_cast<std::uint64_t>(value));
}

void SectionReader::take(const Row& row, const settings::Real& field) {
  const toml::node* node = node_of(row.key);
  if (node == nullptr) return;
  const std::string allowed = std::string{"must be a number "} + field.rule.allowed;
  if (!node->is_number()) return complain(row.key, allowed + ", not " + kind_text(*node));
  const double value = *node->value<double>();
  if (!field.rule.accepts(value)) return complain(row.key, allowed);
  *field.value = value;
}

void SectionReader::take(const Row& row, const settings::Flag& field) {
  const toml::node* node = node_of(row.key);
  if (node == nullptr) return;
  if (!node->is_boolean())
    return complain(row.key, "must be true or false, not " + kind_text(*node));
  *field.value = node->as_boolean()->get();
}

void SectionReader::take(const Row& row, const settings::Choice& field) {
  const std::optional<std::string> text = text_of(row.key);
  if (!text) return;
  const auto found = std::find(field.words.begin(), field.words.end(), *text);
  if (found == field.words.end())
    return complain(row.key, "must be " + word_list(field.words, "or"));
  field.set(static_cast<std::size_t>(found - field.words.begin()));
}

void SectionReader::take(const Row& row, const settings::Text& field) {
  if (auto text = text_of(row.key)) *field.value = std::move(*text);
}

void SectionReader::take(const Row& row, const settings::Name& field) {
  std::optional<std::string> text = text_of(row.key);
  if (!text) return;
  if (!is_plain_name(*text)) return complain(row.key, plain_name_rule);
  *field.value = std::move(*text);
}

void SectionReader::take(const Row& row, const settings::Path& field) {
  const std::optional<std::string> text = text_of(row.key);
  if (!text) return;
  if (text->empty()) return complain(row.key, "must be a path, not an empty string");
  *field.value = resolved(*text);
  if (const char* const kind = missing_kind(*field.value, field.exists)) {
    complain(row.key,
             fmt::format("there is no {} {}; give {}", kind, field.value->string(), row.meaning));
  }
}

void SectionReader::take(const Row& row, const settings::Notes& field) {
  const settings::Path path{field.path, field.exists};
  const toml::node* node = node_of(row.key);
  if (node == nullptr || !node->is_table()) return take(row, path);
  take_notes_table(row, path, *field.fields);
}

void SectionReader::take_notes_table(const Row& row, const settings::Field& path,
                                     notes::ReadOptions& options) {
  SectionReader inner{document_, name(row.key)};
  const char* meaning = row.meaning == nullptr ? "the notes' file or folder" : row.meaning;
  inner.read({{"path", path, row.use, row.help, settings::required, meaning}});
  inner.read(reading_rows(options));
  if (!options.label_file.empty()) options.label_file = resolved(options.label_file).string();
  if (const Status status = inner.finish(); !status && !problem_) problem_ = status.error();
}

void SectionReader::take(const Row& row, const settings::Paths& field) {
  const toml::node* node = node_of(row.key);
  if (node != nullptr && node->is_table() && field.fields != nullptr) {
    return take_notes_table(row, settings::Paths{field.value}, *field.fields);
  }
  const bool is_one = node != nullptr && node->is_string();
  const auto texts =
      is_one ? std::optional{std::vector{node->as_string()->get()}} : words_of(row.key);
  if (!texts) return;
  field.value->clear();
  for (const std::string& text : *texts) {
    if (text.empty())
      return complain(row.key, "must be a path or a list of paths, none of them empty");
    field.value->push_back(resolved(text));
  }
}

void SectionReader::take(const Row& row, const settings::Words& field) {
  if (auto words = words_of(row.key)) *field.value = std::move(*words);
}

void SectionReader::take(const Row& row, const settings::Values& field) {
  const toml::node* node = node_of(row.key);
  if (node == nullptr) return;
  const std::string allowed = "must be a list of strings or numbers";
  if (!node->is_array()) return complain(row.key, allowed + ", not " + kind_text(*node));
  for (const toml::node& entry : *node->as_array()) {
    if (!entry.is_string() && !entry.is_number() && !entry.is_boolean())
      return complain(row.key, allowed + "; one entry is " + kind_text(entry));
    field.value->push_back(entry.is_string() ? entry.as_string()->get() : value_text(entry));
  }
}

void SectionReader::take(const Row& row, const settings::Formed& field) {
  const std::optional<std::string> text = text_of(row.key);
  if (!text) return;
  if (const Status status = field.set(*text); !status) complain(row.key, status.error().detail);
}

void SectionReader::take(const Row& row, const settings::FormedList& field) {
  const auto texts = words_of(row.key);
  if (!texts) return;
  for (const std::string& text : *texts) {
    if (const Status status = field.add(text); !status) complain(row.key, status.error().detail);
  }
}

Status SectionReader::finish() {
  if (table_ != nullptr) HIPPOCRYPT_TRY_VOID(check_known(document_, *table_, prefix_, known_));
  return first_problem();
}

Status check_sections(const Document& document, const std::vector<std::string>& known) {
  return check_known(document, document.root(), "", known);
}

Status read_section(const Document& document, std::string name,
                    const federation::SettingRows& rows) {
  SectionReader reader{document, std::move(name)};
  reader.read(rows);
  return reader.finish();
}

}  // namespace hippocrypt::app
