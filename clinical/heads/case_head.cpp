#include "clinical/heads/case_head.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "clinical/heads/head_loss.hpp"

namespace hippocrypt::task {
namespace {

constexpr double window_norm_epsilon = 1e-12;

struct WindowFeature {
  std::vector<double> values;
  double deviation = 1;  ///< by which they were divided
};

WindowFeature window_feature(ConstMatrixView states) {
  std::vector<double> values(states.rows());
  for (std::size_t h = 0; h < values.size(); ++h) values[h] = mean_of_states(states.row(h));
  const auto width = static_cast<double>(values.size());
  const double mean = std::accumulate(values.begin(), values.end(), 0.0) / width;
  for (double& value : values) value -= mean;
  const double squares = std::inner_product(values.begin(), values.end(), values.begin(), 0.0);
  const double deviation = std::sqrt(squares / width + window_norm_epsilon);
  for (double& value : values) value /= deviation;
  return {std::move(values), deviation};
}

void window_backward(ConstMatrixView states, std::span<const float> gradient,
                     std::size_t document_tokens, MatrixView state_gradient) {
  const WindowFeature feature = window_feature(states);
  const double mean = mean_of_states(gradient);
  const double along =
      std::inner_product(feature.values.begin(), feature.values.end(), gradient.begin(), 0.0) /
      static_cast<double>(gradient.size());
  const double divisor = feature.deviation * static_cast<double>(document_tokens);
  for (std::size_t h = 0; h < gradient.size(); ++h) {
    const double own = static_cast<double>(gradient[h]) - mean - along * feature.values[h];
    for (float& value : state_gradient.row(h)) value += static_cast<float>(own / divisor);
  }
}

}  // namespace

std::vector<Windows> windows_by_case(Windows windows) {
  std::vector<Windows> cases;
  for (std::size_t begin = 0, end = 1; begin < windows.size(); ++end) {
    if (end < windows.size() && windows[end].document == windows[begin].document) continue;
    cases.push_back(windows.subspan(begin, end - begin));
    begin = end;
  }
  return cases;
}

void CaseHead::pool(ConstMatrixView states, std::span<float> feature) const {
  std::ranges::transform(window_feature(states).values, feature.begin(),
                         [](double value) { return static_cast<float>(value); });
}

HeadRows CaseHead::rows(Windows windows, Matrix pooled) const {
  HIPPOCRYPT_CHECK(pooled.rows() == windows.size());
  const std::vector<Windows> cases = windows_by_case(windows);
  Matrix means{cases.size(), pooled.cols()};
  for (std::size_t row = 0, next = 0; row < cases.size(); ++row) {
    for (std::size_t tokens = 0; const TokenSequence& window : cases[row]) {
      tokens += window.size();
      const float share = static_cast<float>(window.size()) / static_cast<float>(tokens);
      const float* own = pooled.row(next++).data();
      for (float& mean : means.row(row)) mean += share * (*own++ - mean);
    }
  }
  HeadRows found{std::move(means), targets(windows)};
  for (const Windows own : cases) found.matches.push_back(own.front().matches.get());
  return found;
}

std::vector<std::uint8_t> CaseHead::targets(Windows windows) const {
  std::vector<std::uint8_t> all;
  for (const Windows own : windows_by_case(windows))
    all.insert(all.end(), own.front().row_targets.begin(), own.front().row_targets.end());
  return all;
}

double CaseHead::loss(std::span<const std::uint8_t> wanted, MatrixView outputs) const {
  HIPPOCRYPT_CHECK(wanted.size() == outputs.rows() * layout().targets());
  double sum = 0;
  for (std::size_t row = 0; row < outputs.rows(); ++row) {
    for (const LabelField& field : fields_) {
      sum += field_loss(field, wanted.subspan(row * layout().targets()), outputs.row(row),
                        positive_weight_);
    }
  }
  return sum;
}

void CaseHead::pool_backward(Windows windows, ConstMatrixView states, ConstMatrixView of_rows,
                             MatrixView state_gradient) const {
  for (std::size_t row = 0, column = 0; const Windows own : windows_by_case(windows)) {
    std::size_t tokens = 0;
    for (const TokenSequence& window : own) tokens += window.size();
    for (const TokenSequence& window : own) {
      window_backward(states.columns(column, window.size()), of_rows.row(row), tokens,
                      state_gradient.columns(column, window.size()));
      column += window.size();
    }
    ++row;
  }
}

}  // namespace hippocrypt::task
