#define PCRE2_CODE_UNIT_WIDTH 8
#include "model/tokenizer/expression_splitter.hpp"

#include <pcre2.h>

#include <algorithm>
#include <array>

#include "base/utf8.hpp"
#include "model/tokenizer/regex_dialect.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::size_t most_split_steps = 16, most_expression_bytes = 8192;
/// One unit of work is an item of an expression that is tried, or a byte that it passes.
constexpr std::size_t split_work_per_byte = 500, least_split_work = 10'000;
constexpr std::uint32_t most_match_kib = 16 << 10;

Error unusable_split(const std::string& cause) {
  return {Errc::unsupported,
          "the tokenizer's Split " + cause + "; correct tokenizer.json, or use another model"};
}

}  // namespace

struct ExpressionSplitter::Step {
  std::unique_ptr<pcre2_code, decltype(&pcre2_code_free)> code{nullptr, pcre2_code_free};
  bool drops_unmatched = false;
};

/// Holds the state of one call of split(). PCRE2's own limit begins again with each match, and so
/// would not stop an expression whose time is quadratic.
class ExpressionSplitter::Matcher {
 public:
  Matcher(const ExpressionSplitter& splitter, std::size_t bytes, const WordSink& take)
      : steps_{splitter.steps_},
        take_{take},
        most_work_{least_split_work + split_work_per_byte * bytes} {
    HIPPOCRYPT_CHECK(data_ != nullptr && context_ != nullptr, "out of memory");
    pcre2_set_callout(context_.get(), count_work, this);
    pcre2_set_match_limit(context_.get(), UINT32_MAX);
    pcre2_set_heap_limit(context_.get(), most_match_kib);
  }

  /// Applies the steps from `index` on to valid UTF-8.
  Status divide(std::string_view text, std::size_t index) {
    if (text.empty()) return {};
    if (index == steps_.size()) {
      take_(text);
      return {};
    }
    const Step& step = *steps_[index];
    for (std::size_t at = 0; at < text.size();) {
      HIPPOCRYPT_TRY(const auto match, find(step, text, at));
      const auto [begin, end] = match;
      if (!step.drops_unmatched)
        HIPPOCRYPT_TRY_VOID(divide(text.substr(at, begin - at), index + 1));
      HIPPOCRYPT_TRY_VOID(divide(text.substr(begin, end - begin), index + 1));
      at = end;
    }
    return {};
  }

 private:
  static int count_work(pcre2_callout_block* block, void* matcher) {
    Matcher& self = *static_cast<Matcher*>(matcher);
    const std::size_t position = block->current_position;
    self.work_ += 1 + position - std::min(position, self.position_);
    self.position_ = position;
    return self.work_ > self.most_work_ ? PCRE2_ERROR_CALLOUT : 0;
  }

  /// Returns the next match that ends after `at`, or else an empty one at the end.
  Result<std::pair<std::size_t, std::size_t>> find(const Step& step, std::string_view text,
                                                   std::size_t at) {
    position_ = at;
    const int found =
        pcre2_match(step.code.get(), reinterpret_cast<PCRE2_SPTR>(text.data()), text.size(), at,
                    PCRE2_NO_UTF_CHECK | PCRE2_NOTEMPTY_ATSTART, data_.get(), context_.get());
    if (found == PCRE2_ERROR_NOMATCH) return std::pair{text.size(), text.size()};
    if (found < 0) {
      return Error{Errc::limit_exceeded,
                   "the tokenizer's Split expression takes too much time or memory on a text; use "
                   "a model with another tokenizer"};
    }
    const PCRE2_SIZE* const ends = pcre2_get_ovector_pointer(data_.get());
    return std::pair{ends[0], ends[1]};
  }

  const std::vector<std::shared_ptr<const Step>>& steps_;
  const WordSink& take_;
  std::size_t most_work_, work_ = 0, position_ = 0;
  std::unique_ptr<pcre2_match_data, decltype(&pcre2_match_data_free)> data_{
      pcre2_match_data_create(1, nullptr), pcre2_match_data_free};
  std::unique_ptr<pcre2_match_context, decltype(&pcre2_match_context_free)> context_{
      pcre2_match_context_create(nullptr), pcre2_match_context_free};
};

Result<ExpressionSplitter> ExpressionSplitter::create(std::span<const SplitStep> steps) {
  if (steps.size() > most_split_steps) return unusable_split("has too many steps");
  ExpressionSplitter splitter;
  for (const SplitStep& given : steps) {
    if (given.expression.size() > most_expression_bytes)
      return unusable_split("expression is too long");
    const auto expression = pcre2_expression(given.expression);
    if (!expression)
      return unusable_split("expression has the unsupported construct " +
                            shown(expression.error().detail));
    constexpr std::uint32_t options =
        PCRE2_UTF | PCRE2_UCP | PCRE2_MULTILINE | PCRE2_AUTO_CALLOUT | PCRE2_NO_START_OPTIMIZE;
    int failure = 0;
    PCRE2_SIZE place = 0;
    auto step = std::make_shared<Step>();
    step->drops_unmatched = given.drops_unmatched;
    step->code.reset(pcre2_compile(reinterpret_cast<PCRE2_SPTR>(expression->data()),
                                   expression->size(), options, &failure, &place, nullptr));
    if (!step->code) {
      std::array<char, 256> cause{};
      pcre2_get_error_message(failure, reinterpret_cast<PCRE2_UCHAR*>(cause.data()), cause.size());
      return unusable_split(std::string{"expression is invalid ("} + cause.data() + ')');
    }
    pcre2_jit_compile(step->code.get(), PCRE2_JIT_COMPLETE);  // If this fails, it is interpreted.
    splitter.steps_.push_back(std::move(step));
  }
  return splitter;
}

ExpressionSplitter ExpressionSplitter::of_pattern(SplitPattern pattern) {
  return create(std::array{SplitStep{std::string{word_regex(pattern)}}}).value();
}

Status ExpressionSplitter::split(std::string_view text, const WordSink& take) const {
  Matcher matcher{*this, text.size(), take};
  while (!text.empty()) {
    const std::size_t valid = valid_utf8_prefix(text);
    HIPPOCRYPT_TRY_VOID(matcher.divide(text.substr(0, valid), 0));
    const std::size_t end = valid + invalid_utf8_prefix(text.substr(valid));
    if (end > valid) take(text.substr(valid, end - valid));
    text.remove_prefix(end);
  }
  return {};
}

}  // namespace hippocrypt::model
