// The head that tags words, for mentions with their assertions and links.

#include "clinical/heads/head_loss.hpp"
#include "task/heads/head.hpp"

namespace hippocrypt::task {
namespace {

void words_backward(std::span<const TokenRange> words, ConstMatrixView gradient,
                    MatrixView state_gradient) {
  for (std::size_t h = 0; h < state_gradient.rows(); ++h) {
    for (std::size_t w = 0; w < words.size(); ++w) {
      const float share = gradient(w, h) / static_cast<float>(words[w].count);
      for (float& value : state_gradient.row(h).subspan(words[w].begin, words[w].count))
        value += share;
    }
  }
}

class WordHead final : public Head {
 public:
  using Head::Head;

  void pool(ConstMatrixView states, std::span<float> feature) const override {
    for (std::size_t h = 0; h < feature.size(); ++h)
      feature[h] = static_cast<float>(mean_of_states(states.row(h)));
  }

  HeadRows rows(Windows windows, Matrix pooled) const override {
    return {std::move(pooled), targets(windows)};
  }

  std::vector<std::uint8_t> targets(Windows windows) const override {
    std::vector<std::uint8_t> all;
    for (const TokenSequence& window : windows)
      all.insert(all.end(), window.row_targets.begin(), window.row_targets.end());
    return all;
  }

  std::vector<TokenRange> most_ranges(std::uint32_t tokens) const override {
    std::vector<TokenRange> ranges(tokens);
    for (std::uint32_t at = 0; at < tokens; ++at) ranges[at] = {at, 1};
    return ranges;
  }

  double loss(std::span<const std::uint8_t> wanted, MatrixView outputs) const override {
    return head_loss(layout(), wanted, outputs);
  }

  void pool_backward(Windows windows, ConstMatrixView /*states*/, ConstMatrixView of_rows,
                     MatrixView state_gradient) const override {
    for (std::size_t row = 0, column = 0; const TokenSequence& window : windows) {
      words_backward(window.rows, of_rows.row_block(row, window.rows.size()),
                     state_gradient.columns(column, window.size()));
      row += window.rows.size();
      column += window.size();
    }
  }
};

}  // namespace

std::unique_ptr<const Head> make_word_head(const TaskConfig& task) {
  return std::make_unique<WordHead>(task);
}

}  // namespace hippocrypt::task
