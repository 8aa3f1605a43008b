#pragma once
// What a model is trained to do with a document, and the texts that it sees for that. Everything
// here is public: all parties share it, and the adapter records it. Using it does not require
// linking the readers.

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt::notes {

/// `none` stands for a configuration or an adapter that declares no task.
enum class TaskType : std::uint8_t { none, text, extraction, classification };
inline constexpr std::array task_types{TaskType::text, TaskType::extraction,
                                       TaskType::classification};

inline const char* to_string(TaskType type) {
  constexpr std::array names{"none", "text", "extraction", "classification"};
  return names[static_cast<std::size_t>(type)];
}

/// How a model writes the facts that it extracts: as print_facts or as print_fact_lines does.
enum class AnswerFormat : std::uint8_t { json, lines };
inline constexpr std::array answer_formats{AnswerFormat::json, AnswerFormat::lines};

inline const char* to_string(AnswerFormat format) {
  return format == AnswerFormat::json ? "json" : "lines";
}

/// Marks the place of the document in a template.
inline constexpr std::string_view text_placeholder = "{text}";

struct Task {
  TaskType type = TaskType::none;
  std::vector<std::string> kinds = {};   ///< of extraction
  std::vector<std::string> labels = {};  ///< of classification, as the notes write them
  /// The words that the model learns for each label; empty: the labels themselves.
  std::vector<std::string> label_names = {};
  bool multi_label = false;          ///< a document may have several labels, or none
  std::string prompt_template = {};  ///< holds text_placeholder once; empty: the type's default
  std::uint32_t window = 0;          ///< tokens of a document that the model sees at once
  AnswerFormat answer = AnswerFormat::json;  ///< of extraction

  bool is_declared() const { return type != TaskType::none; }
  bool operator==(const Task&) const = default;
};

/// Returns the task's template, or the default of its type.
inline std::string_view template_of(const Task& task) {
  if (!task.prompt_template.empty()) return task.prompt_template;
  if (task.type == TaskType::extraction) return "{text}\nFacts:";
  return task.type == TaskType::classification ? "{text}\nLabel:" : text_placeholder;
}

/// Returns the prompt for one window of a document.
inline std::string prompt_of(const Task& task, std::string_view window) {
  std::string prompt{template_of(task)};
  return prompt.replace(prompt.find(text_placeholder), text_placeholder.size(), window);
}

inline const std::string& label_name(const Task& task, std::size_t label) {
  return task.label_names.empty() ? task.labels[label] : task.label_names[label];
}

/// Returns what follows the prompt of a document with one label, before the end-of-text token.
inline std::string label_answer(const Task& task, std::size_t label) {
  return " " + label_name(task, label);
}

/// With multi_label, the prompt is followed by each label's question and its answer in turn. Every
/// one of these texts is tokenised on its own, and only the answers are learned.
inline std::string label_question(const Task& task, std::size_t label) {
  return "\n" + label_name(task, label) + ":";
}
inline constexpr std::string_view yes_answer = " yes", no_answer = " no";

}  // namespace hippocrypt::notes
