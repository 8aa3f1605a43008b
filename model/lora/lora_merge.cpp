#include "model/lora/lora_merge.hpp"

#include <algorithm>
#include <vector>

namespace hippocrypt::model {

void add_low_rank(double scale, ConstMatrixView a, ConstMatrixView b, MatrixView weights) {
  std::vector<double> update(weights.cols());
  for (std::size_t r = 0; r < weights.rows(); ++r) {
    std::fill(update.begin(), update.end(), 0.0);
    for (std::size_t k = 0; k < a.rows(); ++k) {
      const double factor = scale * static_cast<double>(b(r, k));
      const auto row = a.row(k);
      for (std::size_t c = 0; c < row.size(); ++c)
        update[c] += factor * static_cast<double>(row[c]);
    }
    const auto row = weights.row(r);
    for (std::size_t c = 0; c < row.size(); ++c) {
      row[c] = static_cast<float>(static_cast<double>(row[c]) + update[c]);
    }
  }
}

void merge_layer(const LoraAdapter& adapter, std::size_t block, BaseWeights& base) {
  HIPPOCRYPT_CHECK(!adapter.config().is_activated());
  if (block < adapter.first_block() || block >= adapter.blocks()) return;
  for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
    const LoraTargetShape& shape = adapter.shapes()[i];
    Matrix& stacked = base.at({static_cast<std::uint32_t>(block), shape.group});
    HIPPOCRYPT_CHECK(stacked.cols() == shape.in);
    const auto& factors = adapter.at(block, i);
    add_low_rank(adapter.config().scale(), factors.a, factors.b,
                 stacked.view().row_block(shape.row_begin, shape.out));
  }
}

void merge_adapter(const LoraAdapter& adapter, BaseWeights& base) {
  HIPPOCRYPT_CHECK(adapter.blocks() <= base.blocks.size());
  for (std::size_t block = 0; block < adapter.blocks(); ++block) merge_layer(adapter, block, base);
}

}  // namespace hippocrypt::model
