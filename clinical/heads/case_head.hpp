#pragma once
// The head that answers all fields of a case from the mean of its windows.

#include "task/config/label_fields.hpp"
#include "task/heads/head.hpp"

namespace hippocrypt::task {

/// A window's feature is the mean over its tokens, layer-normalised without weights, and a case has
/// the mean of its windows' features, weighted by their tokens.
class CaseHead : public Head {
 public:
  /// `positive_weight` is that of field_loss().
  explicit CaseHead(const TaskConfig& task, float positive_weight = 1)
      : Head{task}, fields_{label_fields(task)}, positive_weight_{positive_weight} {}

  void pool(ConstMatrixView states, std::span<float> feature) const override;
  HeadRows rows(Windows windows, Matrix pooled) const override;
  std::vector<std::uint8_t> targets(Windows windows) const override;
  std::vector<TokenRange> most_ranges(std::uint32_t tokens) const override { return {{0, tokens}}; }
  double loss(std::span<const std::uint8_t> wanted, MatrixView outputs) const override;
  void pool_backward(Windows windows, ConstMatrixView states, ConstMatrixView of_rows,
                     MatrixView state_gradient) const override;

 private:
  std::vector<LabelField> fields_;
  float positive_weight_;
};

/// The windows of each case must follow each other.
std::vector<Windows> windows_by_case(Windows windows);

}  // namespace hippocrypt::task
