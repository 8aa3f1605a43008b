#pragma once
// Which of the places of a value in its window are mentions of the fact.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/inference/quote_writer.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::task {

/// Removes the places that lie inside a longer value of the same kind, unless none would remain.
void drop_nested_places(std::vector<model::Quote>& quotes);

/// The probability of the last fact of `answer`, given `text`, says whether one place is a mention.
struct MentionTest {
  std::string text;    ///< the window without the sentences or clauses of the value's other places
  std::string answer;  ///< the window's answer up to the fact, as far as `text` still holds it
};

/// Returns a test for each place of quotes[index]. A sentence alone would be cheaper, but models
/// that were trained on whole windows often overlook its facts.
std::vector<MentionTest> mention_tests(std::string_view window,
                                       std::span<const model::Quote> quotes, std::size_t index,
                                       std::span<const std::string> kinds, AnswerFormat format);

}  // namespace hippocrypt::task
