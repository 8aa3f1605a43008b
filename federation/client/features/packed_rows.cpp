#include "federation/client/features/packed_rows.hpp"

#include "federation/client/features/whitening.hpp"
#include "model/files/half.hpp"

namespace hippocrypt::federation {

PackedRows pack_rows(ConstMatrixView whitened) {
  const std::size_t hidden = whitened.cols() - 1;
  PackedRows packed(whitened.rows() * hidden);
  for (std::size_t r = 0; r < whitened.rows(); ++r)
    std::ranges::transform(whitened.row(r).first(hidden), &packed[r * hidden],
                           model::float_to_bfloat16);
  return packed;
}

task::HeadRows unpack_rows(const PackedRows& packed, std::span<const task::TokenSequence> windows,
                           task::HeadLayout layout, std::size_t hidden) {
  HIPPOCRYPT_CHECK(packed.size() == hidden * task::head_row_count({task::HeadKind::tags}, windows));
  task::HeadRows rows{Matrix::for_overwrite(task::head_row_count(layout, windows), hidden + 1)};
  const std::uint16_t* from = packed.data();
  std::size_t filled = 0, document_tokens = 0;
  for (std::size_t w = 0; w < windows.size(); ++w) {
    const task::TokenSequence& window = windows[w];
    if (!layout.has_tags() && w > 0 && window.document == windows[w - 1].document) {
      document_tokens += window.size();
      const float share = static_cast<float>(window.size()) / static_cast<float>(document_tokens);
      for (float& mean : rows.features.row(filled - 1).first(hidden))
        mean += share * (model::bfloat16_to_float(*from++) - mean);
      continue;
    }
    document_tokens = window.size();
    rows.targets.insert(rows.targets.end(), window.row_targets.begin(), window.row_targets.end());
    for (std::size_t r = 0; r < window.rows.size(); ++r, from += hidden) {
      float* const to = rows.features.row(filled++).data();
      for (std::size_t h = 0; h < hidden; ++h) to[h] = model::bfloat16_to_float(from[h]);
      to[hidden] = whitened_constant;
    }
  }
  return rows;
}

}  // namespace hippocrypt::federation
