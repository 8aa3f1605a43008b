#pragma once
// Cuts a document into windows that a model sees one at a time. Training and inference cut alike.

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/notes/fact_place.hpp"

namespace hippocrypt::notes {

using TokenCounter = std::function<Result<std::size_t>(std::string_view text)>;

/// Returns a window as the model sees it: CRLF and CR become LF.
std::string with_line_feeds(std::string_view text);

/// Returns the sentences of a text in order, without the white space between them. A line is a
/// sentence too, unless it was only wrapped.
std::vector<TextPlace> find_sentences(std::string_view text);

/// Returns runs of whole sentences of similar length, in order, which together hold all of `text`
/// but the white space between them. A paragraph that fits is not divided. A sentence above `limit`
/// tokens is divided at a clause, a word or a character. Sentences are counted one by one, so a
/// window that is tokenised whole may have a few tokens more. Errors: those of `count`.
Result<std::vector<TextPlace>> cut_windows(std::string_view text, std::size_t limit,
                                           const TokenCounter& count);

}  // namespace hippocrypt::notes
