#pragma once
// Lays out passages of plain text as HTML and as Markdown.

#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {

using privacy::Passage;

/// Returns a section for each passage, with a heading of that level.
std::string passages_html(const std::vector<Passage>& passages, int level = 2);
std::string passages_markdown(const std::vector<Passage>& passages);

/// Escapes one line.
std::string markdown_text(const std::string& text);

}  // namespace hippocrypt::app
