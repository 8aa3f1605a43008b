#include "federation/client/training/lot_gradients.hpp"

#include <algorithm>

#include "base/parallel.hpp"
#include "model/lora/unit_gradient.hpp"

namespace hippocrypt::federation {

void add_units(const model::LoraTape& tape, std::span<const std::vector<model::SequenceSpan>> units,
               privacy::LotAccumulator& lot, std::size_t threads) {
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
  lot.add_units({units.size(), sizes.size(), squares, layer_of}, threads);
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

void KeptGradients::add_to(privacy::LotAccumulator& lot) const {
  const auto layer_of = [this](std::size_t unit, std::size_t layer, std::size_t) {
    return gradients_[layer].row(unit);
  };
  lot.add_units({units_.size(), sizes_.size(), squares_, layer_of}, threads_);
}

}  // namespace hippocrypt::federation
