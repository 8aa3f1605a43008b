#include "app/settings/section_reader.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <system_error>

#include "app/settings/other_names.hpp"
#include "app/settings/reading_rows.hpp"
#include "app/settings/suggest.hpp"
#include "base/plain_name.hpp"
#include "task/notes/option_table.hpp"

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
  if (const std::string advice = advice_on_other_name(key); !advice.empty())
    return document.problem(full, "unknown key; " + advice);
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

bool SectionReader::has(const char* key) const {
  return table_ != nullptr && table_->contains(key);
}

void SectionReader::complain(const char* key, std::string_view sentence) {
  if (!problem_) problem_ = document_.problem(name(key), sentence);
}

void SectionReader::require(const char* key, std::string_view meaning) {
  if (!has(key)) complain(key, "missing: give " + std::string{meaning});
}

/// Reads the value that a row's key has into the row's field.
struct SectionReader::ValueReader {
  SectionReader& reader;
  const settings::Row& row;
  const toml::node& node;

  void complain(std::string_view sentence) const { reader.complain(row.key, sentence); }
  void wrong_type(const std::string& allowed) const {
    complain(allowed + ", not " + kind_text(node));
  }

  std::filesystem::path resolved(const std::string& path) const {
    return (reader.document_.path().parent_path() / path).lexically_normal();
  }

  void operator()(const settings::Whole& field) const {
    const std::string allowed =
        fmt::format("must be a whole number from {} to {}", field.rule.low, field.rule.high);
    if (!node.is_integer()) return wrong_type(allowed);
    const std::int64_t value = node.as_integer()->get();
    if (value < field.rule.low || value > field.rule.high) return complain(allowed);
    field.set(static_cast<std::uint64_t>(value));
  }

  void operator()(const settings::Real& field) const {
    const std::string allowed = std::string{"must be a number "} + field.rule.allowed;
    if (!node.is_number()) return wrong_type(allowed);
    const double value = *node.value<double>();
    if (!field.rule.accepts(value)) return complain(allowed);
    *field.value = value;
  }

  void operator()(const settings::Flag& field) const {
    if (!node.is_boolean()) return wrong_type("must be true or false");
    *field.value = node.as_boolean()->get();
  }

  void operator()(const settings::Notes& field) const {
    const settings::Path path{field.path, field.exists};
    if (!node.is_table()) return (*this)(path);
    take_notes_table(path, *field.fields);
  }

  void operator()(const settings::Paths& field) const {
    if (node.is_table() && field.fields != nullptr) {
      return take_notes_table(settings::Paths{field.value}, *field.fields);
    }
    field.value->clear();
    for (const std::string& text :
         node.is_string() ? std::vector{node.as_string()->get()} : words()) {
      if (text.empty()) return complain("must be a path or a list of paths, none of them empty");
      field.value->push_back(resolved(text));
    }
  }

  void operator()(const settings::Words& field) const { *field.value = words(); }

  void operator()(const settings::Values& field) const {
    const std::string allowed = "must be a list of strings or numbers";
    if (!node.is_array()) return wrong_type(allowed);
    for (const toml::node& entry : *node.as_array()) {
      if (!entry.is_string() && !entry.is_number() && !entry.is_boolean())
        return complain(allowed + "; one entry is " + kind_text(entry));
      field.value->push_back(entry.is_string() ? entry.as_string()->get() : value_text(entry));
    }
  }

  void operator()(const settings::FormedList& field) const {
    for (const std::string& text : words()) {
      if (const Status status = field.add(text); !status) complain(status.error().detail);
    }
  }

  /// All other fields are written as one string.
  void operator()(const auto& field) const {
    if (node.is_date()) return take(field, value_text(node));
    if (!node.is_string()) return wrong_type("must be a string in quotes");
    take(field, node.as_string()->get());
  }

  void take(const settings::Choice& field, const std::string& text) const {
    const auto found = std::find(field.words.begin(), field.words.end(), text);
    if (found == field.words.end()) return complain("must be " + word_list(field.words, "or"));
    field.set(static_cast<std::size_t>(found - field.words.begin()));
  }

  void take(const settings::Text& field, const std::string& text) const { *field.value = text; }

  void take(const settings::Name& field, const std::string& text) const {
    if (!is_plain_name(text)) return complain(plain_name_rule);
    *field.value = text;
  }

  void take(const settings::Path& field, const std::string& text) const {
    if (text.empty()) return complain("must be a path, not an empty string");
    *field.value = resolved(text);
    if (const char* const kind = missing_kind(*field.value, field.exists)) {
      complain(fmt::format("there is no {} {}; give {}", kind, field.value->string(), row.meaning));
    }
  }

  void take(const settings::Formed& field, const std::string& text) const {
    if (const Status status = field.set(text); !status) complain(status.error().detail);
  }

  /// Lets columns be a list, and days a number, although both are kept as a string.
  static void accept_other_forms(const notes::OptionRow& option, const toml::node& given,
                                 std::string& word, settings::Field& field) {
    const auto add = [&word](const std::string& part) {
      word += (word.empty() ? "" : ",") + part;
      return Status{};
    };
    if (option.joins_with_commas && given.is_array()) field = settings::FormedList{add, ""};
    if (option.word != &notes::ReadOptions::within || !given.is_integer()) return;
    field = settings::Whole{
        0, [&word](std::uint64_t days) { word = std::to_string(days); }, {0, UINT16_MAX}};
  }

  void take_notes_table(const settings::Field& path, notes::ReadOptions& options) const {
    SectionReader inner{reader.document_, reader.name(row.key)};
    const char* meaning = row.meaning == nullptr ? "the notes' file or folder" : row.meaning;
    inner.read({{"path", path, row.use, row.help, settings::required, meaning}});
    federation::SettingRows rows = reading_rows(options);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const notes::OptionRow& option = notes::option_rows()[i];
      const toml::node* given = node.as_table()->get(option.key);
      if (given != nullptr && option.word != nullptr)
        accept_other_forms(option, *given, options.*option.word, rows[i].field);
    }
    // The settings of a stored run may have this key. RunNotes refuses it to a new run.
    if (node.as_table()->contains("rules"))
      rows.push_back({"rules", settings::text(options.rules), settings::Use::other, ""});
    inner.read(rows);
    for (const auto file : notes::file_options) {
      if (!(options.*file).empty()) options.*file = resolved(options.*file).string();
    }
    const Status status = inner.finish();
    if (!status && !reader.problem_) reader.problem_ = status.error();
  }

  /// Returns an empty list after a complaint.
  std::vector<std::string> words() const {
    if (!node.is_array()) {
      wrong_type("must be a list of strings");
      return {};
    }
    std::vector<std::string> texts;
    for (const toml::node& entry : *node.as_array()) {
      if (!entry.is_string()) {
        complain("must be a list of strings; one entry is " + kind_text(entry));
        return {};
      }
      texts.push_back(entry.as_string()->get());
    }
    return texts;
  }
};

void SectionReader::read(const federation::SettingRows& rows) {
  for (const settings::Row& row : rows) {
    known_.emplace_back(row.key);
    if (row.is_required() && row.meaning != nullptr) require(row.key, row.meaning);
    if (has(row.key)) std::visit(ValueReader{*this, row, *table_->get(row.key)}, row.field);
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
