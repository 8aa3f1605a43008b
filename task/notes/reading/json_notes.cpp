// Notes from JSON: one object a line, or objects in a list.

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/json_depth.hpp"
#include "base/text.hpp"
#include "task/notes/reading/chat_messages.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/json_record.hpp"
#include "task/notes/reading/readers.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

std::string with_pandas_remedy(const std::string& cause) {
  return cause + "; with pandas, write it with to_json(orient=\"records\", lines=True)";
}

/// Returns whether an object is a whole table, as every orient of pandas but "records" writes it.
bool is_whole_table(std::string_view json, const NoteSource& source) {
  const std::string_view first_value = after_spaces(json.substr(json.find(':') + 1));
  if (!first_value.starts_with('{') && !first_value.starts_with('[')) return false;
  const auto fields = split_json(json);
  if (!fields || fields->empty() || !std::ranges::all_of(*fields, &JsonField::is_nested))
    return false;
  if (fields->back().name == "data" && has_word("columns schema", fields->front().name))
    return true;
  const auto keys_of = [](const JsonField& field) {
    std::vector<std::string> keys;
    if (const auto inner = split_json(field.value))
      std::ranges::transform(*inner, std::back_inserter(keys), &JsonField::name);
    return keys;
  };
  const std::vector<std::string> keys = keys_of(fields->front());
  const auto is_alike = [&](const JsonField& field) {
    return keys_of(field) == keys && !begins_with_message(field.value, source.options());
  };
  if (keys.empty() || !std::ranges::all_of(*fields, is_alike)) return false;
  if (first_value.starts_with('{')) return fields->size() > 1 || keys.front() == "0";
  // Tokens and their tags are lists of one length too.
  return keys.size() > 1 && std::ranges::any_of(*fields, [&](const JsonField& field) {
           return is_answer_role(source.catalogue.finder().role_of(field.name)) ||
                  is_pair_name(field.name);
         });
}

/// Returns whether a text whose first character is '{' or '[' has one object a line.
bool has_json_lines(std::string_view start) {
  start = after_spaces(start);
  if (start.starts_with('[')) return false;
  JsonDepth depth;
  for (const char c : start) {
    if (c == '\n') return depth.is_in_string();
    depth.add(c);
    if (depth.depth() == 0) break;
  }
  return true;
}

/// The objects of a JSON list, or of a file where each takes several lines, one after another.
class JsonObjects {
 public:
  explicit JsonObjects(TextFile& file) : file_{file} {}

  /// Finds the next object; false if there is none. Only brackets and quotes are looked at; what is
  /// between them is for a parser. Errors: malformed (something else than objects in a list, an
  /// object without end), limit_exceeded (an object larger than max_note_line_bytes), io.
  Result<bool> next();
  /// Returns the object, which is valid until next().
  std::string_view line() const { return raw_; }
  /// Returns the line where it begins, from 1, or the last line once there is no object left.
  std::size_t number() const { return line_; }

 private:
  Result<bool> next_character(char& c);
  Result<bool> find_start();

  TextFile& file_;
  std::string piece_, raw_;
  std::size_t at_ = 0;  // in the piece
  std::size_t line_ = 0, lines_ = 1;
  bool is_in_list_ = false, is_after_list_ = false;
};

Result<bool> JsonObjects::next_character(char& c) {
  while (at_ == piece_.size()) {
    piece_.clear();
    at_ = 0;
    HIPPOCRYPT_TRY(const bool is_more, file_.read_piece(piece_));
    if (!is_more) return false;
  }
  c = piece_[at_++];
  if (c == '\n') ++lines_;
  return true;
}

Result<bool> JsonObjects::find_start() {
  char c = ' ';
  while (true) {
    HIPPOCRYPT_TRY(const bool is_more, next_character(c));
    line_ = lines_;
    if (!is_more) {
      if (!is_in_list_) return false;
      return Error{Errc::malformed, "the list does not end; is the file complete?"};
    }
    if (is_space(c) || (c == ',' && is_in_list_)) continue;
    if (c == '{' && !is_after_list_) return true;
    if (c == '[' && !is_in_list_ && !is_after_list_) {
      is_in_list_ = true;
    } else if (c == ']' && is_in_list_) {
      is_in_list_ = false;
      is_after_list_ = true;
    } else {
      return Error{Errc::malformed,
                   with_pandas_remedy("not a JSON object; a list of notes has only objects")};
    }
  }
}

Result<bool> JsonObjects::next() {
  HIPPOCRYPT_TRY(const bool is_object, find_start());
  if (!is_object) return false;
  raw_ = "{";
  JsonDepth depth;
  depth.add('{');
  while (depth.depth() > 0) {
    char c = ' ';
    HIPPOCRYPT_TRY(const bool is_more, next_character(c));
    if (!is_more) {
      return Error{Errc::malformed, "not a JSON object: it has no end; is the file complete?"};
    }
    if (raw_.size() == max_note_line_bytes) {
      return Error{Errc::limit_exceeded,
                   fmt::format("the note is longer than {} bytes", max_note_line_bytes)};
    }
    raw_.push_back(c);
    depth.add(c);
  }
  return true;
}

}  // namespace

bool has_own_fields(const TextFile& file) {
  std::string_view start = after_spaces(file.start());
  if (start.empty()) return true;
  if (start.front() != '{' || !has_json_lines(start)) return false;
  const auto fields = split_json(cut_at(start, '\n'), [](const std::string& name) {
    return name == "text" || name == "prompt" || name == "completion" || name == "messages";
  });
  if (!fields) return true;  // which is for the reader of lines to say
  const auto is_text = [](const JsonField& field) {
    return field.type == (field.name == "messages" ? JsonType::array : JsonType::string);
  };
  const auto is_structure = [](const JsonField& field) {
    return field.is_nested() && field.name != "messages";
  };
  const bool has_plain_text = std::ranges::any_of(
      *fields, [&](const JsonField& field) { return field.name == "text" && is_text(field); });
  return has_plain_text ||
         (std::ranges::any_of(*fields, is_text) && std::ranges::none_of(*fields, is_structure));
}

bool holds_many_notes(TextFile& file, std::string_view text) {
  const std::string_view start = after_spaces(text);
  const bool is_json =
      (start.starts_with('{') || start.starts_with('[')) &&
      (nlohmann::json::accept(start) || split_json(start.substr(0, start.find('\n'))));
  return is_json || is_note_table(file);
}

Status read_json_notes(TextFile& file, NoteSource& source) {
  FieldRecords records{source};
  const bool may_be_table =
      after_spaces(file.start()).starts_with('{') && !source.options().is_of_earlier_run;
  std::size_t objects = 0;
  bool is_table = false;  // The first object may be one, unless another follows.
  const auto take = [&](std::string_view line, std::size_t number) {
    if (line.find_first_not_of(" \t") == line.npos) {
      ++source.report.blank_lines;
      return Status{};
    }
    is_table = objects++ == 0 && may_be_table && is_whole_table(line, source);
    return records.add_object(line, number);
  };
  const auto flush = [&records] { return records.flush(); };
  Status read = has_json_lines(file.start()) ? source.read_lines(LineReader{file}, take, flush)
                                             : source.read_lines(JsonObjects{file}, take, flush);
  if (is_table)
    return source.at(
        0, {Errc::unsupported, with_pandas_remedy("this is a whole table in one JSON object")});
  if (read || objects > 0 || read.error().code != Errc::limit_exceeded) return read;
  return read.error().with_detail(with_pandas_remedy(read.error().detail));
}

}  // namespace hippocrypt::notes
