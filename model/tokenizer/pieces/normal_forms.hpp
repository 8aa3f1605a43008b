#pragma once
// Computes Unicode's normal forms (UAX #15) of traced text, from utf8proc's data.

#include "model/tokenizer/pieces/traced_text.hpp"

namespace hippocrypt::model {

struct NormalForm {
  bool composed = false;
  bool compatible = false;
};

/// Returns false, and leaves the text as it is, if it decomposes into more than `limit` characters.
bool to_normal_form(NormalForm form, TracedText& text, std::size_t limit);

}  // namespace hippocrypt::model
