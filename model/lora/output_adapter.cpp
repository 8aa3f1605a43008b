#include "model/lora/output_adapter.hpp"

#include <algorithm>
#include <cmath>

#include "base/gemm/gemm.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::model {
namespace {

void add_to_token_rows(std::span<const std::uint32_t> tokens, const Matrix& added, MatrixView to) {
  for (std::size_t slot = 0; slot < tokens.size(); ++slot) {
    const std::span<float> row = to.row(tokens[slot]);
    std::ranges::transform(row, added.row(slot), row.begin(), std::plus{});
  }
}

}  // namespace

std::vector<std::uint32_t> OutputLayout::tokens_in(std::span<const float> values) const {
  std::vector<std::uint32_t> tokens;
  std::vector<bool> is_taken(slots > 0 ? vocab : 0);
  for (const float slot : slots_in(values)) {
    if (!(slot >= 1 && slot <= static_cast<float>(vocab))) break;
    const auto token = static_cast<std::uint32_t>(std::lround(slot) - 1);
    if (is_taken[token]) break;
    is_taken[token] = true;
    tokens.push_back(token);
  }
  return tokens;
}

OutputRows OutputLayout::read(std::span<const float> values) const {
  OutputRows output{tokens_in(values)};
  output.rows = Matrix{output.tokens.size(), hidden};
  std::ranges::copy(rows_in(values).first(output.rows.size()), output.rows.data());
  return output;
}

void OutputLayout::write(const OutputRows& output, std::span<float> values) const {
  HIPPOCRYPT_CHECK(output.tokens.size() <= slots);
  HIPPOCRYPT_CHECK(output.rows.size() == output.tokens.size() * hidden);
  std::ranges::transform(output.tokens, slots_in(values).begin(),
                         [](std::uint32_t token) { return static_cast<float>(token + 1); });
  std::ranges::copy(output.rows.values(), rows_in(values).begin());
}

void OutputLayout::initialize(std::span<float> values) const {
  if (!is_trained) return;
  // The entries of a normalized hidden state are about 1 in size, so this gives it a length near 1.
  const float diagonal = 1 / std::sqrt(static_cast<float>(hidden));
  for (std::size_t i = 0; i < hidden; ++i) whitening_in(values)[i * hidden + i] = diagonal;
}

void add_output_logits(const OutputRows& output, ConstMatrixView x, MatrixView logits) {
  if (output.empty()) return;
  Matrix changes = Matrix::for_overwrite(output.tokens.size(), x.cols());
  gemm<float>(Transpose::no, output.rows, Transpose::no, x, changes.view());
  add_to_token_rows(output.tokens, changes, logits);
}

void merge_output_rows(const OutputRows& output, MatrixView head) {
  add_to_token_rows(output.tokens, output.rows, head);
}

}  // namespace hippocrypt::model
