#pragma once
// Files of multiple-choice questions in the layouts of three public data sets.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "model/inference/question.hpp"

namespace hippocrypt::model {

/// The largest file of questions.
inline constexpr std::size_t max_evaluation_file_bytes = std::size_t{256} << 20;

enum class QuestionFormat : std::uint8_t {
  detect,  ///< by the keys of the first question
  /// {"question", "options": {"A": ...}, "answer_idx": "A", "meta_info"?} (Jin et al. 2021); the
  /// options may be a list of {"key", "value"}, as BigBio has them; or openlifescienceai's
  /// {"data": {"Question", "Options", "Correct Option"}}
  medqa,
  /// {"QUESTION", "CONTEXTS": [...], "final_decision": "yes" | "no" | "maybe"}, one a line or as
  /// the values of one object (Jin et al. 2019), or the Hugging Face Hub's {"question", "context":
  /// {"contexts"}, "final_decision"}
  pubmedqa,
  /// {"question", "opa", "opb", "opc", "opd", "cop", "subject_name"?} (Pal et al. 2022). Whether
  /// cop counts from 1, as its authors publish it, or from 0, as the Hub does, is taken from the
  /// file where that is certain
  medmcqa,
  medmcqa_from_one,
  medmcqa_from_zero
};

const char* to_string(QuestionFormat format);
/// "auto", "medqa", "pubmedqa", "medmcqa", "medmcqa-from-1" or "medmcqa-from-0". Errors:
/// invalid_config.
Result<QuestionFormat> question_format(std::string_view name);

/// JSON Lines, one JSON list, or a table whose name ends in .csv. Errors: not_found, io,
/// limit_exceeded (larger than max_evaluation_file_bytes, or JSON too deep), malformed (names the
/// line, or the key in one object, and the field; no question; a layout or a count of answers that
/// cannot be told; questions without answers).
Result<std::vector<Question>> read_questions(const std::filesystem::path& path,
                                             QuestionFormat format);

}  // namespace hippocrypt::model
