#pragma once
// Divides text into words by regular expressions. Those of a tokenizer's own file are outside
// input, so their work is counted, and limited in proportion to the text.

#include <functional>
#include <memory>
#include <span>

#include "model/tokenizer/tokenizer_parts.hpp"

namespace hippocrypt::model {

/// Copies share the compiled expressions, and any number of threads may use one.
class ExpressionSplitter {
 public:
  using WordSink = std::function<void(std::string_view word)>;

  /// Errors: unsupported (an expression is invalid or too large, or there are too many).
  static Result<ExpressionSplitter> create(std::span<const SplitStep> steps);
  static ExpressionSplitter of_pattern(SplitPattern pattern);

  /// Passes on views of `text`. Bytes that are not UTF-8 form words of their own. Errors:
  /// limit_exceeded.
  Status split(std::string_view text, const WordSink& take) const;

 private:
  struct Step;
  class Matcher;
  std::vector<std::shared_ptr<const Step>> steps_;
};

}  // namespace hippocrypt::model
