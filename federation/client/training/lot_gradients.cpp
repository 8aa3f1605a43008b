#include "federation/client/training/lot_gradients.hpp"

#include <algorithm>

#include "base/parallel.hpp"
#include "model/lora/unit_gradient.hpp"

namespace hippocrypt::federation {
namespace {

/// Clips and adds units whose last layer may come from `heads`.
void add_with_heads(const privacy::UnitGradients& lora, HeadGradients heads,
                    privacy::LotAccumulator& lot, std::size_t threads) {
  if (heads.values.cols() == 0) return lot.add_units(lora, threads);
  HIPPOCRYPT_CHECK(heads.values.rows() == lora.units);
  const std::size_t last = lot.layers().size() - 1;
  std::vector<double> squares;
  for (std::size_t unit = 0; unit < lora.units; ++unit) {
    const auto own = lora.squares.subspan(unit * lora.layers, last);
    squares.insert(squares.end(), own.begin(), own.end());
    squares.push_back(model::square_of_layer(heads.values.row(unit)));
  }
  const auto layer_of = [&](std::size_t unit, std::size_t layer, std::size_t worker) {
    return layer == last ? heads.values.row(unit) : lora.layer(unit, layer, worker);
  };
  lot.add_units({lora.units, last + 1, squares, layer_of, lora.weights, heads.is_separate},
                threads);
}

}  // namespace

void add_units(const model::LoraTape& tape, UnitSpans units, privacy::LotAccumulator& lot,
               std::size_t threads, HeadGradients heads, std::span<const double> weights) {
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
  add_with_heads({units.size(), layers, squares, layer_of, weights}, heads, lot, threads);
}

LayerGradients::LayerGradients(UnitSpans units, privacy::LotAccumulator& sum, SealedFile* file,
                               std::size_t threads)
    : units_{units},
      sum_{sum},
      file_{file},
      threads_{threads},
      squares_(units.size() * sum.layers().size()),
      places_(squares_.size()),
      gradients_(sum.layers().size()) {}

Status LayerGradients::take_layer(std::size_t layer, const model::LoraTape& tape,
                                  std::size_t target) {
  const bool spills = file_ != nullptr;
  Matrix rows = Matrix::for_overwrite(spills ? 1 : units_.size(), sum_.layers()[layer]);
  for (std::size_t unit = 0; unit < units_.size(); ++unit) {
    const std::span<float> values = rows.row(spills ? 0 : unit);
    const std::size_t at = unit * sum_.layers().size() + layer;
    model::layer_gradient<float>(tape, target, units_[unit], values);
    squares_[at] = model::square_of_layer(values);
    if (!spills) continue;
    HIPPOCRYPT_TRY(places_[at], file_->append(std::as_writable_bytes(values)));
  }
  if (!spills) gradients_[layer] = std::move(rows);
  return {};
}

Status LayerGradients::take_tape(std::size_t block, const model::LoraTape& tape) {
  if (units_.empty()) return {};
  const std::size_t targets = tape.shapes.size();
  std::vector<Status> outcomes(targets);
  // Only one thread can append to a file.
  run_pieces(targets, file_ != nullptr ? 1 : threads_, [&](std::size_t target, std::size_t) {
    outcomes[target] = take_layer(block * targets + target, tape, target);
  });
  for (const Status& outcome : outcomes) HIPPOCRYPT_TRY_VOID(outcome);
  return {};
}

Status LayerGradients::add_to_sum(HeadGradients heads, std::span<const double> weights) {
  if (units_.empty()) return {};
  const std::vector<std::size_t>& sizes = sum_.layers();
  std::vector<std::vector<float>> memory(threads_);
  std::vector<Status> outcomes(threads_);
  const auto layer_of = [&](std::size_t unit, std::size_t layer,
                            std::size_t worker) -> std::span<const float> {
    if (file_ == nullptr) return gradients_[layer].row(unit);
    std::vector<float>& values = memory[worker];
    values.resize(sizes[layer]);
    const std::uint64_t place = places_[unit * sizes.size() + layer];
    if (Status read = file_->read(place, std::as_writable_bytes(std::span{values})); !read) {
      std::ranges::fill(values, 0.0F);
      outcomes[worker] = std::move(read);
    }
    return values;
  };
  add_with_heads({units_.size(), sizes.size(), squares_, layer_of, weights}, heads, sum_, threads_);
  for (const Status& outcome : outcomes) HIPPOCRYPT_TRY_VOID(outcome);
  return {};
}

}  // namespace hippocrypt::federation
