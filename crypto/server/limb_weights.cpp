#include "crypto/server/limb_weights.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include "crypto/server/kernel_choice.hpp"
#include "crypto/server/limb_product.hpp"

namespace hippocrypt::crypto {
namespace {

/// From so many tokens on, mapping the weights again costs nothing beside their product.
constexpr std::size_t least_releasing_tokens = 128;

std::size_t packed_lines(const LimbMatrix& matrix) {
  const std::size_t bytes = matrix.row_blocks() * matrix.groups() * matrix.group_bytes();
  return (bytes + sizeof(Line) - 1) / sizeof(Line);
}

/// [row block][group][tile_rows][group_inputs].
SharedBytes packed_rows(Int8MatrixView weights, const LimbMatrix& matrix) {
  const std::size_t rows = matrix.kernel->tile_rows, group = matrix.kernel->group_inputs;
  const std::size_t row_bytes = matrix.groups() * group;
  const auto lines = std::make_shared<std::vector<Line>>(packed_lines(matrix));
  auto* const to = reinterpret_cast<std::uint8_t*>(lines->data());
  for (std::size_t i = 0; i < weights.out; ++i) {
    const std::int8_t* const from = weights.values.data() + i * weights.in;
    std::uint8_t* const row = to + (i / rows * rows * row_bytes + i % rows * group);
    for (std::size_t j = 0; j < weights.in; j += group)
      std::memcpy(row + j * rows, from + j, std::min(group, weights.in - j));
  }
  return {lines, {to, lines->size() * sizeof(Line)}};
}

class LimbWeights final : public PackedWeights {
 public:
  explicit LimbWeights(LimbMatrix matrix) : matrix_{std::move(matrix)} {}

  std::size_t out() const override { return matrix_.out; }
  std::size_t in() const override { return matrix_.in; }
  const char* kernel_name() const override { return matrix_.kernel->name; }
  std::size_t memory_bytes() const override { return matrix_.bytes->size(); }
  SharedBytes stored_form() const override { return matrix_.bytes; }

 private:
  void run(std::span<const ProductInput> inputs, WireFormat format, std::size_t threads,
           std::span<const WritableBytes> answers) const override {
    multiply_limbs(matrix_, inputs, format, threads, answers);
    if (inputs.front().tokens >= least_releasing_tokens) release_mapped_pages(*matrix_.bytes);
  }

  LimbMatrix matrix_;
};

}  // namespace

std::unique_ptr<PackedWeights> pack_limb_weights(const LimbKernel& kernel, Int8MatrixView weights) {
  LimbMatrix matrix{&kernel, weights.out, weights.in};
  matrix.bytes = packed_rows(weights, matrix);
  return std::make_unique<LimbWeights>(std::move(matrix));
}

std::unique_ptr<PackedWeights> view_packed_weights(std::size_t out, std::size_t in,
                                                   SharedBytes bytes) {
  LimbMatrix matrix{chosen_kernel(out, in).limbs, out, in, std::move(bytes)};
  if (matrix.kernel == nullptr || matrix.bytes->size() != packed_lines(matrix) * sizeof(Line))
    return nullptr;
  HIPPOCRYPT_CHECK(reinterpret_cast<std::uintptr_t>(matrix.bytes->data()) % alignof(Line) == 0);
  return std::make_unique<LimbWeights>(std::move(matrix));
}

std::string stored_layout(std::size_t out, std::size_t in) {
  const LimbKernel* const kernel = chosen_kernel(out, in).limbs;
  if (kernel == nullptr) return {};
  return std::to_string(kernel->tile_rows) + 'x' + std::to_string(kernel->group_inputs);
}

}  // namespace hippocrypt::crypto
