#pragma once
// The section [task]. It is public: all parties share it, and the adapter records it.

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/decoding.hpp"

namespace hippocrypt::task {

/// How a model writes the facts that it extracts: as print_facts or as print_fact_lines does.
enum class AnswerFormat : std::uint8_t { json, lines };
inline constexpr std::array answer_formats{AnswerFormat::json, AnswerFormat::lines};

inline const char* to_string(AnswerFormat format) {
  return format == AnswerFormat::json ? "json" : "lines";
}

/// What an encoder's head scores: each word's tag by itself, or whole mentions within the structure
/// of their note.
enum class Tagging : std::uint8_t { words, mentions };
inline constexpr std::array taggings{Tagging::words, Tagging::mentions};

inline const char* to_string(Tagging tagging) {
  return tagging == Tagging::words ? "words" : "mentions";
}

/// How a decoder is asked to write an answer: in its chat template, or as plain text.
enum class PromptFormat : std::uint8_t { chat, plain };
inline constexpr std::array prompt_formats{PromptFormat::chat, PromptFormat::plain};

inline const char* to_string(PromptFormat format) {
  return format == PromptFormat::chat ? "chat" : "plain";
}

inline constexpr std::uint32_t newest_structure = 3;

/// Marks the place of the document in a template.
inline constexpr std::string_view text_placeholder = "{text}";

inline constexpr std::uint32_t newest_matching = 3;
inline constexpr std::uint32_t newest_reading = 2;

/// Holds a list that may have megabytes, and which copies of a task share until one changes it.
class SharedList {
 public:
  const std::vector<std::string>& operator*() const { return *entries_; }
  const std::vector<std::string>* operator->() const { return entries_.get(); }
  std::vector<std::string>& edit() {
    if (entries_.use_count() > 1) entries_ = std::make_shared<std::vector<std::string>>(*entries_);
    return *entries_;
  }
  bool operator==(const SharedList& other) const {
    return entries_ == other.entries_ || *entries_ == *other.entries_;
  }

  SharedList() = default;
  SharedList(const SharedList&) = default;  // It also stands in for a move, which would empty it.
  SharedList& operator=(const SharedList&) = default;

 private:
  std::shared_ptr<std::vector<std::string>> entries_ = std::make_shared<std::vector<std::string>>();
};

struct TaskConfig {
  std::string type = {};                 ///< names a TaskType; empty: no task is declared
  std::vector<std::string> kinds = {};   ///< of extraction
  std::vector<std::string> labels = {};  ///< of classification, as the notes write them
  /// The words that the model learns for each label; empty: the labels themselves.
  std::vector<std::string> label_names = {};
  bool multi_label = false;          ///< a document may have several labels, or none
  std::string prompt_template = {};  ///< holds text_placeholder once; empty: the type's default
  std::uint32_t window = 0;          ///< tokens of a document that the model sees at once
  AnswerFormat answer = AnswerFormat::json;  ///< of extraction
  /// What a second head learns about each mention (task/config/assertions.hpp); empty: no such
  /// head.
  std::vector<std::string> assertions = {};
  Tagging tagging = Tagging::words;  ///< of extraction and assertion
  /// What a head on pairs of mentions learns (task/config/links.hpp); empty: no such head.
  std::vector<std::string> links = {};
  /// The names of the fields (task/config/label_fields.hpp); empty: all labels are one field.
  std::vector<std::string> fields = {};
  std::vector<std::string> multi_label_fields = {};  ///< those that may have several values
  /// What has labels: "note", "patient", or the column that names a patient's case. If it is empty,
  /// each note is learned and scored alone.
  std::string case_field = {};
  /// The version of the rules by which a head for whole mentions reads a note and its terms.
  std::uint32_t structure = 1;
  SharedList terms = {};  ///< A head for whole mentions learns from these, each "KIND=TERM".
  /// Above 0, a head for labels compares notes with the labels' names by this version of the rules.
  std::uint32_t matching = 0;
  /// Further public names, each as "LABEL: NAME" or "LABEL: /PATTERN/" (task/config/name_list.hpp).
  SharedList names = {};
  bool selected_words = false;  ///< such a head also has weights for words that a run selects
  bool uses_encoder = true;     ///< It is false for such a head on the model "none".
  /// Such a head reports its odds as it was trained, because its record does not correct them.
  bool keeps_weighted_odds = false;
  // The next four belong to the task generation.
  std::string instruction = {};  ///< is the system message, or the first paragraph of plain text
  PromptFormat format = PromptFormat::chat;
  std::string chat_date = {};  ///< is written by a chat template as today; empty: a fixed default
  std::uint32_t max_answer_tokens = 0;  ///< limits the answers that are written, not those learned
  /// A decoder sees these invented examples before every note (task/config/prompt_examples.hpp).
  std::vector<std::string> example_inputs = {}, example_answers = {};
  // The next four say how the task generation reads its records.
  std::uint32_t reading = 1;  ///< the version of the rules
  std::string input = {};     ///< composes {text} of columns, as in "{indication} {findings}"
  std::vector<std::string> input_columns = {};  ///< as `init` has found them; empty: unknown
  std::string answer_column = {};
  /// The valid values of an answer's fields (task/config/answer_form.hpp); empty: any text.
  SharedList answer_values = {};
  Decoding decoding = {};  ///< of the task generation

  /// Returns whether the head has name features, and so gives evidence for its answers.
  bool matches_names() const { return matching > 0; }
  /// Returns whether it also reads each value in its context.
  bool reads_context() const { return matching > 1; }
  /// Returns whether it also finds the phrases of names.
  bool reads_phrases() const { return matching > 2; }
  /// Returns whether the task is to write an answer in free text.
  bool writes_answers() const { return type == "generation"; }
  bool has_examples() const { return !example_inputs.empty(); }
  bool is_declared() const { return !type.empty(); }
  bool operator==(const TaskConfig&) const = default;
};

/// Returns the task's template, or the default of its type.
std::string_view template_of(const TaskConfig& task);

/// Returns whether `form` holds text_placeholder exactly once.
bool is_template(std::string_view form);

/// Returns the prompt for one window of a document.
inline std::string prompt_of(const TaskConfig& task, std::string_view window) {
  std::string prompt{template_of(task)};
  return prompt.replace(prompt.find(text_placeholder), text_placeholder.size(), window);
}

inline const std::string& label_name(const TaskConfig& task, std::size_t label) {
  return task.label_names.empty() ? task.labels[label] : task.label_names[label];
}

inline constexpr std::size_t most_task_values = 1000;  ///< kinds, or the labels of a decoder
inline constexpr std::size_t most_head_labels = 10'000;
inline constexpr std::size_t most_task_value_bytes = 200;
inline constexpr std::size_t most_template_bytes = 8192;

/// Returns whether `value` can be a kind, a label or a label's name: a short line of UTF-8.
bool is_task_value(std::string_view value);

/// Returns what is wrong with task.terms, or nothing.
std::string term_fault(const TaskConfig& task);

/// Returns the form in which labels are compared: case, outer spaces and the ".0" that
/// spreadsheets put behind a whole number do not count.
std::string label_key(std::string_view label);

}  // namespace hippocrypt::task
