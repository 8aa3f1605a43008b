// Gathers rows with one word each into a record with a list of tokens and lists of tags.

#include <re2/re2.h>

#include <nlohmann/json.hpp>

#include "clinical/annotations/label_fields.hpp"
#include "clinical/annotations/record_marks.hpp"
#include "clinical/annotations/tokens.hpp"
#include "task/notes/reading/json_record.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

class WordRows final : public AnnotatedRecords {
 public:
  explicit WordRows(NoteSource& source) : source_{&source}, marks_{source} {}

  Status add(std::vector<JsonField> fields, std::size_t line) override;
  Status flush() override;

 private:
  Status add_word(const std::vector<JsonField>& fields, std::size_t line);
  Status take(std::vector<JsonField> fields, std::size_t line) {
    return take_fields(std::move(fields), line, *source_,
                       std::bind_front(&RecordMarks::read, &marks_));
  }

  NoteSource* source_;
  RecordMarks marks_;
  std::vector<JsonField> words_;  // the IDs of those rows, and an open list for each other field
  std::size_t first_line_ = 0, last_line_ = 0;
  std::string last_id_;
  bool has_id_repeated_ = false;
};

Status WordRows::add(std::vector<JsonField> fields, std::size_t line) {
  const JsonField* word = first_field(fields, token_fields);
  // A list, or a sentence with its tags, has several entries in two fields.
  const auto has_several = [](const JsonField& field) { return words_in(field).size() > 1; };
  const auto is_text = [this](const JsonField& field) {
    return marks_.role_of(field) >= FieldRole::text || is_abstract_name(field.name);
  };
  const JsonField* tag = first_field(fields, "tag nertag ner label");
  // The labels B, I and O may also be classes, beside a token that is no word of the text.
  const auto has_token = [&](const JsonField& f) {
    return is_text(f) && lower(f.value).find(lower(word->value.substr(0, 64))) != f.value.npos;
  };
  const bool repeats_text = first_field(fields, "token word") != nullptr && tag != nullptr &&
                            is_token_tag(tag->value) && !source_->options().has_first_rules() &&
                            (tag->value.size() > 1 || lower(tag->name) != "label" ||
                             std::ranges::any_of(fields, has_token));
  const bool is_word = word != nullptr && !parsed_cell(*word).is_nested() &&
                       (std::ranges::none_of(fields, is_text) || repeats_text) &&
                       (!lower(word->name).ends_with('s') || !has_several(*word) ||
                        std::ranges::count_if(fields, has_several) < 2);
  if (is_word) return add_word(fields, line);
  HIPPOCRYPT_TRY_VOID(flush());
  return take(std::move(fields), line);
}

Status WordRows::add_word(const std::vector<JsonField>& fields, std::size_t line) {
  static const RE2 sentence{"sent(ence)?(id|idx|index|no|nr|num|number|#)?"};
  static const RE2 document{"(doc|document|text|file|record|annotator)(id|no|name)?|pmid"};
  const bool has_blank_line =
      source_->report.format != NoteFormat::json_list && line > last_line_ + 1;
  bool ends_note = !std::ranges::equal(fields, words_, {}, &JsonField::name, &JsonField::name);
  bool ends_sentence = has_blank_line, has_documents = false;
  std::vector<JsonField> start = fields;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const std::string name = simplified(fields[i].name);
    const FieldRole role = marks_.role_of(fields[i]);
    const bool is_sentence = role == FieldRole::other && RE2::FullMatch(name, sentence);
    const bool is_id = (role > FieldRole::other && role < FieldRole::line) ||
                       role == FieldRole::text || RE2::FullMatch(name, document) ||
                       rank_id_name(fields[i].name).kind == IdName::personal ||
                       fields[i].type == JsonType::object;
    if (!is_sentence && !is_id) start[i] = {fields[i].name, JsonType::array, ""};
    has_documents |= role == FieldRole::note;
    // An ID may stand only beside its first word, but a patient is never assumed.
    const bool is_given = fields[i].type != JsonType::null && !fields[i].value.empty();
    if (role == FieldRole::patient && !is_given) {
      return Error{Errc::malformed,
                   "this word has no patient; repeat the patient's ID in each row"};
    }
    if (ends_note || !(is_sentence || is_id) || !is_given || fields[i].value == words_[i].value)
      continue;
    (is_sentence ? ends_sentence : ends_note) = true;
    if (is_sentence) words_[i].value = fields[i].value;
  }
  // A column "id" numbers the words, unless it repeats.
  if (const JsonField* id = first_field(fields, "id")) {
    const bool repeats = std::exchange(last_id_, id->value) == id->value;
    ends_sentence |= std::exchange(has_id_repeated_, repeats) && !repeats;
  }
  last_line_ = line;
  for (const JsonField& field : fields) {
    if (source_->report.format == NoteFormat::table)
      last_line_ += static_cast<std::size_t>(std::ranges::count(field.value, '\n'));
  }
  if (ends_note || (ends_sentence && !has_documents)) {
    HIPPOCRYPT_TRY_VOID(flush());
    words_ = std::move(start);
    first_line_ = line;
    ends_sentence = false;
  }
  const JsonField* word = first_field(fields, token_fields);
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (words_[i].type != JsonType::array) continue;
    std::string& list = words_[i].value;
    if (ends_sentence) list += &fields[i] == word ? R"(,"\n")" : R"(,"O")";
    list += (list.empty() ? '[' : ',') +
            nlohmann::json(fields[i].type == JsonType::null ? "" : fields[i].value)
                .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    bytes += list.size();
  }
  if (bytes <= max_note_line_bytes / 4) return {};
  return Error{Errc::limit_exceeded,
               "the words and tags of one text take more than 1 MiB; add a column 'note_id' or "
               "'sentence_id' that says where a text ends"};
}

Status WordRows::flush() {
  for (JsonField& field : words_) field.value += field.type == JsonType::array ? "]" : "";
  return words_.empty() ? Status{} : take(std::exchange(words_, {}), first_line_);
}

}  // namespace

std::unique_ptr<AnnotatedRecords> AnnotatedRecords::create(NoteSource& source) {
  return std::make_unique<WordRows>(source);
}

}  // namespace hippocrypt::notes
