#include "federation/adapter/matrix_scales.hpp"

#include <fmt/format.h>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::federation {

Result<MatrixScales> parse_matrix_scales(const std::vector<std::string>& entries) {
  MatrixScales scales;
  for (const std::string& entry : entries) {
    std::string_view rest = entry;
    const auto block = parse_number<std::size_t>(cut_at(rest, '.'));
    const std::string target{cut_at(rest, '=')};
    const double scale = parse_number<double>(rest).value_or(0);
    if (!block || !(scale >= 1 / largest_matrix_scale && scale <= largest_matrix_scale)) {
      return Error{Errc::invalid_config,
                   fmt::format("'{0}' must be a layer, a matrix and a scale from 1/{1} to {1}, as "
                               "in \"0.v_proj=0.25\"",
                               shown(entry), largest_matrix_scale)};
    }
    scales[{*block, target}] = scale;
  }
  return scales;
}

std::vector<std::string> matrix_scale_entries(const MatrixScales& scales) {
  std::vector<std::string> entries;
  for (const auto& [matrix, scale] : scales)
    entries.push_back(fmt::format("{}.{}={}", matrix.first, matrix.second, scale));
  return entries;
}

Status scale_factors(const std::vector<std::string>& entries, model::LoraAdapter& adapter) {
  HIPPOCRYPT_TRY(const MatrixScales scales, parse_matrix_scales(entries));
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      const auto found = scales.find({block, adapter.config().name_of(adapter.shapes()[i].target)});
      if (found == scales.end()) continue;
      const auto scale = static_cast<float>(found->second);
      for (float& value : adapter.at(block, i).a.values()) value *= scale;
      for (float& value : adapter.at(block, i).b.values()) value /= scale;
    }
  }
  return {};
}

}  // namespace hippocrypt::federation
