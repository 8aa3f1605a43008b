#pragma once
// The words of answers, which training teaches and inference expects.

#include "base/text.hpp"
#include "task/config/task_config.hpp"
#include "task/notes/facts.hpp"

namespace hippocrypt::task {

inline std::string print_answer(const std::vector<notes::Mention>& facts, AnswerFormat format) {
  return format == AnswerFormat::lines ? print_fact_lines(facts) : print_facts(facts);
}

/// Returns a written answer as it follows a plain prompt.
inline std::string plain_answer(const TaskConfig& task, const std::string& answer) {
  return is_space(template_of(task).back()) ? answer : ' ' + answer;
}

/// Returns what follows the prompt of a document with one label, before the end-of-text token.
inline std::string label_answer(const TaskConfig& task, std::size_t label) {
  return " " + label_name(task, label);
}

/// With multi_label, the prompt is followed by each label's question and its answer in turn. Every
/// one of these texts is tokenised on its own, and only the answers are learned.
inline std::string label_question(const TaskConfig& task, std::size_t label) {
  return "\n" + label_name(task, label) + ":";
}
inline constexpr std::string_view yes_answer = " yes", no_answer = " no";

}  // namespace hippocrypt::task
