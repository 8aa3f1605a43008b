#include "model/inference/question_file.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "base/file.hpp"
#include "model/inference/records.hpp"

namespace hippocrypt::model {
namespace {

/// In the order of QuestionFormat.
constexpr std::array format_names{"auto",    "medqa",          "pubmedqa",
                                  "medmcqa", "medmcqa-from-1", "medmcqa-from-0"};
constexpr std::array<const char*, 3> decisions{"yes", "no", "maybe"};
constexpr std::array<const char*, 4> mcq_keys{"opa", "opb", "opc", "opd"};
constexpr std::size_t most_options = 26;

Result<std::string> text_that_is_not_empty(const JsonObject& object, const std::string& key) {
  HIPPOCRYPT_TRY(std::string text, object.text(key));
  if (text.empty()) return object.wrong(key, "a text that is not empty");
  return text;
}

std::string as_prompt(const std::string& question) { return "Question: " + question + "\nAnswer:"; }

Error without_answer(const JsonObject& object, const std::string& what) {
  return Error{Errc::malformed, object.source() + ": " + what +
                                    ", so the question has no answer to compare with; take the "
                                    "part of the data set that has answers"};
}

/// Adds one option; `key` is the letter that answer_idx may name.
Status add_option(const JsonObject& object, const std::string& field, const std::string& key,
                  const std::string& answer, Question& question, bool& is_found) {
  HIPPOCRYPT_TRY(std::string option, text_that_is_not_empty(object, field));
  if (key == answer) {
    question.answer = question.options.size();
    is_found = true;
  }
  question.options.push_back(std::move(option));
  return {};
}

/// {"A": "...", ...} or, in BigBio's export, [{"key": "A", "value": "..."}, ...]. False when no
/// option has the key `answer`.
Result<bool> read_options(const JsonObject& object, const std::string& field,
                          const std::string& answer, Question& question) {
  HIPPOCRYPT_TRY(const Json* const options, object.require(field));
  const std::string source = object.source() + ": " + field;
  bool is_found = false;
  if (!options->is_array()) {
    HIPPOCRYPT_TRY(const JsonObject named, JsonObject::of(*options, source));
    for (const auto& item : options->items()) {
      HIPPOCRYPT_TRY_VOID(add_option(named, item.key(), item.key(), answer, question, is_found));
    }
    return is_found;
  }
  for (const Json& item : *options) {
    HIPPOCRYPT_TRY(const JsonObject option, JsonObject::of(item, source));
    HIPPOCRYPT_TRY(const std::string key, option.text("key"));
    HIPPOCRYPT_TRY_VOID(add_option(option, "value", key, answer, question, is_found));
  }
  return is_found;
}

Result<Question> medqa_question(const JsonObject& object) {
  // openlifescienceai's export has the question one level down, under other names.
  const bool is_nested = object.find("options") == nullptr && object.find("data") != nullptr;
  HIPPOCRYPT_TRY(const JsonObject record, is_nested ? object.object("data") : Result{object});
  const std::string options_key = is_nested ? "Options" : "options";
  const std::string answer_key = is_nested ? "Correct Option" : "answer_idx";
  Question question;
  HIPPOCRYPT_TRY(const std::string text,
                 text_that_is_not_empty(record, is_nested ? "Question" : "question"));
  question.prompt = as_prompt(text);
  HIPPOCRYPT_TRY_VOID(record.require(options_key));
  HIPPOCRYPT_TRY(const std::string answer, record.text(answer_key));
  HIPPOCRYPT_TRY(const bool is_found, read_options(record, options_key, answer, question));
  if (question.options.size() < 2 || question.options.size() > most_options) {
    return record.wrong(options_key, "2 to 26 options");
  }
  if (!is_found) return record.wrong(answer_key, "the key of one of the options");
  HIPPOCRYPT_TRY(question.subject, object.text_or(is_nested ? "subject_name" : "meta_info", ""));
  return question;
}

Result<Question> pubmedqa_question(const JsonObject& object) {
  // The Hub's export has the same in small letters, with the contexts one level down.
  const bool is_hub = object.find("QUESTION") == nullptr && object.find("context") != nullptr;
  Question question;
  HIPPOCRYPT_TRY(const std::string text,
                 text_that_is_not_empty(object, is_hub ? "question" : "QUESTION"));
  const std::string key = is_hub ? "contexts" : "CONTEXTS";
  HIPPOCRYPT_TRY(const JsonObject holder, is_hub ? object.object("context") : Result{object});
  HIPPOCRYPT_TRY(const Json* const contexts, holder.require(key));
  const std::string wanted = "a list of texts";
  if (!contexts->is_array()) return holder.wrong(key, wanted);
  for (const Json& context : *contexts) {
    if (!context.is_string()) return holder.wrong(key, wanted);
    question.prompt += context.get_ref<const std::string&>() + "\n";
  }
  question.prompt += as_prompt(text);
  if (object.find("final_decision") == nullptr) {
    return without_answer(object, "final_decision is missing");
  }
  HIPPOCRYPT_TRY(const std::string decision, object.text("final_decision"));
  const auto found = std::find(decisions.begin(), decisions.end(), decision);
  if (found == decisions.end()) {
    return object.wrong("final_decision", "\"yes\", \"no\" or \"maybe\"");
  }
  question.answer = static_cast<std::size_t>(found - decisions.begin());
  question.options.assign(decisions.begin(), decisions.end());
  return question;
}

/// The answer is left as "cop" says, counted from whatever.
Result<Question> medmcqa_question(const JsonObject& object) {
  Question question;
  HIPPOCRYPT_TRY(const std::string text, text_that_is_not_empty(object, "question"));
  question.prompt = as_prompt(text);
  for (const char* key : mcq_keys) {
    HIPPOCRYPT_TRY(std::string option, text_that_is_not_empty(object, key));
    question.options.push_back(std::move(option));
  }
  const Json* const answer = object.find("cop");
  if (answer == nullptr) return without_answer(object, "cop is missing");
  if (*answer == -1) return without_answer(object, "cop is -1");
  HIPPOCRYPT_TRY(const std::uint64_t number, object.unsigned_value("cop"));
  if (number > mcq_keys.size()) return object.wrong("cop", "1 to 4, or 0 to 3");
  question.answer = static_cast<std::size_t>(number);
  HIPPOCRYPT_TRY(question.subject, object.text_or("subject_name", ""));
  return question;
}

/// What "cop" counts from in a published file whose keys or columns come in this order, or nothing.
/// The authors' files and the Hugging Face Hub's have the same keys: "cop" is between the question
/// and its options where it counts from 1, and between the options and "choice_type" where it
/// counts from 0.
std::optional<std::size_t> medmcqa_first_option(const std::vector<std::string>& keys) {
  const auto has_run = [&keys](const std::vector<std::string>& names) {
    return std::search(keys.begin(), keys.end(), names.begin(), names.end()) != keys.end();
  };
  if (has_run({"opd", "cop", "choice_type"})) return 0;
  if (has_run({"question", "exp", "cop", "opa"})) return 1;
  return {};
}

/// The names of the first object's members, in the order of the text.
class FirstKeys : public JsonEvents {
 public:
  bool key(string_t& value) override {
    keys_.push_back(value);
    return true;
  }
  bool end_object() override { return false; }
  std::vector<std::string> take() { return std::move(keys_); }

 private:
  std::vector<std::string> keys_;
};

/// The keys of the first object in a text of JSON, as they come there.
std::vector<std::string> first_keys(std::string_view text) {
  FirstKeys keys;
  if (!parse_json_events(text, "", keys)) return {};
  return keys.take();
}

/// What "cop" counts from in a file of MedMCQA: what its numbers show, or else the order of its
/// keys. Errors: malformed.
Result<std::size_t> first_option(const std::vector<Question>& questions,
                                 const std::vector<std::string>& keys, const std::string& source) {
  const auto has = [&](std::size_t answer) {
    return std::any_of(questions.begin(), questions.end(),
                       [&](const Question& question) { return question.answer == answer; });
  };
  if (has(0) && has(mcq_keys.size())) {
    return Error{Errc::malformed, source +
                                      ": cop must be 1 to 4 in the whole file, or 0 to 3; here "
                                      "there are 0 and 4"};
  }
  if (has(0)) return std::size_t{0};
  if (has(mcq_keys.size())) return std::size_t{1};
  if (const auto first = medmcqa_first_option(keys)) return *first;
  return Error{Errc::malformed,
               source +
                   ": cop may count the options from 1, as the authors of MedMCQA do, or from "
                   "0, as the Hugging Face Hub does, and nothing in the file shows which; say "
                   "it with --format medmcqa-from-1 or --format medmcqa-from-0"};
}

Status count_answers_from_zero(std::vector<Question>& questions, std::size_t first,
                               const std::string& source) {
  for (Question& question : questions) {
    if (question.answer < first || question.answer >= first + mcq_keys.size()) {
      return Error{Errc::malformed, source + ": cop is " + std::to_string(question.answer) +
                                        ", but is said to count from " + std::to_string(first)};
    }
    question.answer -= first;
  }
  return {};
}

Result<QuestionFormat> detect(const JsonObject& object) {
  if (object.find("opa") != nullptr) return QuestionFormat::medmcqa;
  for (const char* key : {"QUESTION", "final_decision", "long_answer"}) {
    if (object.find(key) != nullptr) return QuestionFormat::pubmedqa;
  }
  for (const char* key : {"options", "data"}) {
    if (object.find(key) != nullptr) return QuestionFormat::medqa;
  }
  return Error{Errc::malformed,
               object.source() +
                   ": has none of the keys options (medqa), QUESTION (pubmedqa) and opa (medmcqa); "
                   "is this a file of questions?"};
}

/// Reads one question after another, of the format that the first one shows.
class Reader {
 public:
  explicit Reader(QuestionFormat format) : format_{format} {}

  Status add(const JsonObject& object) {
    if (format_ == QuestionFormat::detect) {
      HIPPOCRYPT_TRY(format_, detect(object));
    }
    Result<Question> question = format_ == QuestionFormat::medqa      ? medqa_question(object)
                                : format_ == QuestionFormat::pubmedqa ? pubmedqa_question(object)
                                                                      : medmcqa_question(object);
    if (!question) return question.error();
    questions_.push_back(std::move(question).value());
    return {};
  }

  std::size_t size() const { return questions_.size(); }

  /// `keys` are the first question's, in the order of the file.
  Result<std::vector<Question>> finish(const std::vector<std::string>& keys,
                                       const std::string& source) {
    if (questions_.empty()) return Error{Errc::malformed, source + ": no questions"};
    if (format_ == QuestionFormat::medqa || format_ == QuestionFormat::pubmedqa) {
      return std::move(questions_);
    }
    std::size_t first = format_ == QuestionFormat::medmcqa_from_one ? 1 : 0;
    if (format_ == QuestionFormat::medmcqa) {
      HIPPOCRYPT_TRY(first, first_option(questions_, keys, source));
    }
    HIPPOCRYPT_TRY_VOID(count_answers_from_zero(questions_, first, source));
    return std::move(questions_);
  }

 private:
  QuestionFormat format_;
  std::vector<Question> questions_;
};

/// Whether the text is one list or object, rather than an object a line.
bool is_one_value(std::string_view text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  const Result<Json> first = parse_json(line, "");
  if (!first || first->is_array()) return true;
  return first->is_object() && !first->empty() && first->begin()->is_object() &&
         first->begin()->contains("QUESTION");
}

/// Questions as the items of a list or the members of an object, or a single one.
Status add_all(const Json& whole, const std::string& source, Reader& reader) {
  if (const auto object = JsonObject::of(whole, source); object && detect(*object)) {
    return reader.add(*object);
  }
  for (const auto& item : whole.items()) {
    const std::string name =
        whole.is_array() ? "question " + std::to_string(reader.size() + 1) : item.key();
    HIPPOCRYPT_TRY(const JsonObject object, JsonObject::of(item.value(), source + ": " + name));
    HIPPOCRYPT_TRY_VOID(reader.add(object));
  }
  return {};
}

}  // namespace

const char* to_string(QuestionFormat format) {
  return format_names.at(static_cast<std::size_t>(format));
}

Result<QuestionFormat> question_format(std::string_view name) {
  for (std::size_t i = 0; i < format_names.size(); ++i) {
    if (name == format_names[i]) return static_cast<QuestionFormat>(i);
  }
  return Error{
      Errc::invalid_config,
      "a question format is auto, medqa, pubmedqa, medmcqa, medmcqa-from-0 or medmcqa-from-1"};
}

Result<std::vector<Question>> read_questions(const std::filesystem::path& path,
                                             QuestionFormat format) {
  HIPPOCRYPT_TRY(const std::string text, read_text_file(path, max_evaluation_file_bytes));
  const std::string source = path.string();
  Reader reader{format};
  const auto add = [&reader](const JsonObject& object) { return reader.add(object); };
  if (path.extension() == ".csv") {
    const std::vector<std::string> json_columns{"cop", "options", "context", "CONTEXTS"};
    HIPPOCRYPT_TRY(const auto columns, for_each_csv_record(text, source, json_columns, add));
    return reader.finish(columns, source);
  }
  if (is_one_value(text)) {
    // A broken first line of JSON Lines fails here too, and below with its place.
    if (const Result<Json> whole = parse_json(text, source); whole && whole->is_structured()) {
      HIPPOCRYPT_TRY_VOID(add_all(*whole, source, reader));
      return reader.finish(first_keys(text), source);
    }
  }
  HIPPOCRYPT_TRY_VOID(for_each_json_line(text, source, add));
  return reader.finish(first_keys(text), source);
}

}  // namespace hippocrypt::model
