#include "federation/client/training/lot_gradients.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/parallel.hpp"
#include "model/lora/unit_gradient.hpp"

namespace hippocrypt::federation {

double mean_finite_loss(std::span<const double> losses) {
  double sum = 0, count = 0;
  for (const double loss : losses) {
    sum += std::isfinite(loss) ? loss : 0;
    count += std::isfinite(loss) ? 1 : 0;
  }
  return count > 0 ? sum / count : std::numeric_limits<double>::quiet_NaN();
}

void add_head_gradient(std::span<const float> gradient, privacy::LotAccumulator& lot) {
  add_with_heads({1, 0, {}, {}}, {gradient.data(), 1, gradient.size()}, lot, 1);
}

void add_with_heads(const privacy::UnitGradients& lora, HeadGradients heads,
                    privacy::LotAccumulator& lot, std::size_t threads) {
  if (heads.cols() == 0) return lot.add_units(lora, threads);
  HIPPOCRYPT_CHECK(heads.rows() == lora.units);
  const std::size_t last = lot.layers().size() - 1;
  std::vector<double> squares;
  for (std::size_t unit = 0; unit < lora.units; ++unit) {
    const auto own = lora.squares.subspan(unit * lora.layers, last);
    squares.insert(squares.end(), own.begin(), own.end());
    squares.push_back(model::square_of_layer(heads.row(unit)));
  }
  const auto layer_of = [&](std::size_t unit, std::size_t layer, std::size_t worker) {
    return layer == last ? heads.row(unit) : lora.layer(unit, layer, worker);
  };
  lot.add_units({lora.units, last + 1, squares, layer_of}, threads);
}

void add_units(const model::LoraTape& tape, std::span<const std::vector<model::SequenceSpan>> units,
               privacy::LotAccumulator& lot, std::size_t threads, HeadGradients heads) {
  const auto squares = model::unit_squares(tape, units, threads);
  const std::vector<std::size_t>& sizes = lot.layers();
  std::vector<std::vector<float>> memory(threads);
  const auto layer_of = [&](std::size_t unit, std::size_t layer, std::size_t worker) {
    auto& values = memory[worker];
    if (values.size() < sizes[layer]) values.resize(sizes[layer]);
    const std::span<float> out{values.data(), sizes[layer]};
    model::layer_gradient<float>(tape, layer, units[unit], out);
    return std::span<const float>{out};
  };
  const std::size_t layers = tape.blocks.size() * tape.shapes.size();
  add_with_heads({units.size(), layers, squares, layer_of}, heads, lot, threads);
}

KeptGradients::KeptGradients(std::span<const std::vector<model::SequenceSpan>> units,
                             std::span<const std::size_t> sizes, std::size_t threads)
    : units_{units},
      sizes_{sizes},
      threads_{threads},
      squares_(units.size() * sizes.size()),
      gradients_(sizes.size()) {}

void KeptGradients::take_tape(std::size_t block, const model::LoraTape& tape) {
  run_pieces(tape.shapes.size(), threads_, [&](std::size_t target, std::size_t) {
    const std::size_t layer = block * tape.shapes.size() + target;
    gradients_[layer] = Matrix::for_overwrite(units_.size(), sizes_[layer]);
    for (std::size_t unit = 0; unit < units_.size(); ++unit) {
      const std::span<float> values = gradients_[layer].row(unit);
      model::layer_gradient<float>(tape, target, units_[unit], values);
      squares_[unit * sizes_.size() + layer] = model::square_of_layer(values);
    }
  });
}

void KeptGradients::add_to(privacy::LotAccumulator& lot, HeadGradients heads) const {
  const auto layer_of = [this](std::size_t unit, std::size_t layer, std::size_t) {
    return gradients_[layer].row(unit);
  };
  add_with_heads({units_.size(), sizes_.size(), squares_, layer_of}, heads, lot, threads_);
}

}  // namespace hippocrypt::federation
