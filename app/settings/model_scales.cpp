#include "app/settings/model_scales.hpp"

#include <algorithm>
#include <cmath>

#include "app/settings/open_settings.hpp"
#include "federation/adapter/matrix_scales.hpp"
#include "model/files/half.hpp"
#include "model/files/matrix_sizes.hpp"
#include "model/files/model_sample.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {
namespace {

/// Stands in for a model without weights. It is at the low end, where no run diverges.
constexpr double assumed_weight_scale = 0.02;
/// The step sizes were tuned on matrices within this factor of weight_scale, which stay unscaled.
constexpr double usual_spread = 2;
/// Copies of one model differ by less than this factor in any measured size.
constexpr double copy_spread = 1.5;

double spread_of(double ratio) { return std::max(ratio, 1 / ratio); }

std::vector<double> last_layer_sizes(const std::string& model) {
  std::vector<double> scales;
  for (const auto& [name, values] : model::sample_model(model, model::Sampled::weights).weights) {
    if (name == "embedding" || name == "norm") continue;
    double squares = 0;
    for (const std::uint16_t bits : values.bfloat16) {
      const double value = model::bfloat16_to_float(bits);
      squares += value * value;
    }
    const double scale = std::sqrt(squares / static_cast<double>(values.bfloat16.size()));
    if (std::isnormal(scale)) scales.push_back(scale);
  }
  return scales;
}

/// Returns whether the file's own value holds.
bool settle_weight_scale(federation::FederationConfig& config) {
  double& scale = config.model.weight_scale;
  const std::optional<double> found = measure_weight_scale(config.model.path.string());
  const double own = found.value_or(scale > 0 ? scale : assumed_weight_scale);
  if (own < copy_spread * scale && scale < copy_spread * own) return true;
  const char* reason = scale > 0 ? "measured, as the file's value is of another model" : "measured";
  scale = own;
  config.derived.push_back({"model.weight_scale", fmt::format("{}", scale),
                            found ? reason : "assumed, as the model's files have no matrices"});
  return false;
}

bool matrix_scales_fit(const federation::ModelSource& source) {
  const auto scales = federation::parse_matrix_scales(source.matrix_scales).value();
  return std::ranges::all_of(model::measure_matrices(source.path.string()), [&](const auto& size) {
    const auto listed = scales.find({size.block, size.target});
    const double expected = source.weight_scale * (listed == scales.end() ? 1 : listed->second);
    return spread_of(size.rms / expected) < usual_spread * copy_spread;
  });
}

}  // namespace

std::optional<double> measure_weight_scale(const std::string& model) {
  std::vector<double> sizes;
  if (model::is_encoder(model)) {
    for (const auto& size : model::measure_matrices(model)) sizes.push_back(size.rms);
  } else {
    sizes = last_layer_sizes(model);
  }
  if (sizes.empty()) return std::nullopt;
  std::ranges::sort(sizes);
  return with_digits(sizes[sizes.size() / 2], 2);
}

std::vector<std::string> measure_matrix_scales(const std::string& model, double weight_scale) {
  constexpr double largest = federation::largest_matrix_scale;
  federation::MatrixScales scales;
  for (const model::MatrixSize& size : model::measure_matrices(model)) {
    const double ratio = std::clamp(size.rms / weight_scale, 1 / largest, largest);
    if (spread_of(ratio) <= usual_spread) continue;
    // A power of two scales a factor without rounding it.
    scales[{size.block, size.target}] = std::exp2(std::round(std::log2(ratio)));
  }
  return federation::matrix_scale_entries(scales);
}

void settle_model_scales(federation::FederationConfig& config) {
  federation::ModelSource& source = config.model;
  if (settle_weight_scale(config) && matrix_scales_fit(source)) return;
  source.matrix_scales = measure_matrix_scales(source.path.string(), source.weight_scale);
  if (source.matrix_scales.empty()) return;
  config.derived.push_back({"model.matrix_scales",
                            fmt::format("{} entries", source.matrix_scales.size()),
                            "measured; these matrices are far from weight_scale"});
}

}  // namespace hippocrypt::app
