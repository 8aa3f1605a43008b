#pragma once
// Finds the words of an answer that its input does not have. They show a reader where to look for
// invented facts.

#include <string>
#include <string_view>
#include <vector>

#include "task/answers/exchange.hpp"
#include "task/notes/fact_place.hpp"

namespace hippocrypt::task {

/// Case and endings do not count, so "opacities" is known from "opacity". Numbers and words such as
/// "of" are left out.
std::vector<notes::TextPlace> new_word_places(std::string_view answer, const Messages& asked);

/// Returns each such word once, as the answer first writes it.
std::vector<std::string> new_words(std::string_view answer, const Messages& asked);

}  // namespace hippocrypt::task
