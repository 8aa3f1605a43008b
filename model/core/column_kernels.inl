// The kernels of column_kernels.hpp for the instruction set of the including translation unit.

#include <cstddef>
#include <cstdint>

#include "base/gemm/float_lanes.inl"
#include "model/core/column_kernels.hpp"
#include "model/core/gelu.hpp"

namespace hippocrypt::model::column_kernels {
namespace {

using gemm_kernels::Floats;
using gemm_kernels::lanes;
using Words = std::uint32_t __attribute__((vector_size(sizeof(Floats))));

/// Addresses up to one vector of neighbouring columns.
struct Strip {
  std::size_t first, count, rows, stride;

  Floats load(const float* matrix, std::size_t row) const {
    return gemm_kernels::load_first(matrix + row * stride + first, count);
  }
  void store(float* matrix, std::size_t row, Floats values) const {
    gemm_kernels::store_first(matrix + row * stride + first, values, count);
  }
  template <class Term>
  Floats sum(const Term& term) const {
    Floats total{};
    for (std::size_t r = 0; r < rows; ++r) total += term(r);
    return total;
  }
  Floats mean(const float* matrix) const {
    return sum([&](std::size_t r) { return load(matrix, r); }) / static_cast<float>(rows);
  }
};

template <class Body>
[[gnu::flatten]] void for_strips(const Shape shape, const Body body) {
  std::size_t first = 0;
  for (; first + lanes <= shape.columns; first += lanes)
    body(Strip{first, lanes, shape.rows, shape.stride});
  if (first < shape.columns) body(Strip{first, shape.columns - first, shape.rows, shape.stride});
}

void softmax_of_columns(Shape shape, float scale, float* scores) {
  for_strips(shape, [=](const Strip at) {
    Floats largest = at.load(scores, 0);
    for (std::size_t r = 1; r < at.rows; ++r) {
      const Floats score = at.load(scores, r);
      largest = score > largest ? score : largest;
    }
    const Floats share = 1.0F / at.sum([&](std::size_t r) {
      const Floats value = exponential_of<Floats, Words>(scale * (at.load(scores, r) - largest));
      at.store(scores, r, value);
      return value;
    });
    for (std::size_t r = 0; r < at.rows; ++r) at.store(scores, r, at.load(scores, r) * share);
  });
}

void causal_softmax_of_columns(Shape shape, float scale, float* scores) {
  for_strips(shape, [=](const Strip at) {
    const std::size_t common = shape.rows - shape.columns + at.first, seen = common + at.count;
    Words last_row{};
    for (std::size_t lane = 0; lane < lanes; ++lane)
      last_row[lane] = static_cast<std::uint32_t>(common + lane);
    const auto masked = [&](std::size_t r, Floats visible, Floats hidden) {
      if (r <= common) return visible;
      return last_row >= static_cast<std::uint32_t>(r) ? visible : hidden;
    };
    Floats largest = at.load(scores, 0), total{};
    for (std::size_t r = 1; r < seen; ++r) {
      const Floats score = masked(r, at.load(scores, r), largest);
      largest = score > largest ? score : largest;
    }
    for (std::size_t r = 0; r < seen; ++r) {
      const Floats exponent = scale * (at.load(scores, r) - largest);
      const Floats value = masked(r, exponential_of<Floats, Words>(exponent), Floats{});
      at.store(scores, r, value);
      total += value;
    }
    const Floats share = 1.0F / total;
    for (std::size_t r = 0; r < seen; ++r)
      at.store(scores, r, masked(r, at.load(scores, r) * share, Floats{}));
    for (std::size_t r = seen; r < at.rows; ++r) at.store(scores, r, Floats{});
  });
}

void softmax_of_values(std::size_t count, float scale, float* scores) {
  float largest = scores[0], total = 0;
  for (std::size_t i = 1; i < count; ++i) largest = scores[i] > largest ? scores[i] : largest;
  for_strips({1, count, count}, [&](const Strip at) {
    const Floats values = exponential_of<Floats, Words>(scale * (at.load(scores, 0) - largest));
    at.store(scores, 0, values);
    for (std::size_t lane = 0; lane < at.count; ++lane) total += values[lane];
  });
  const float share = 1.0F / total;
  for (std::size_t i = 0; i < count; ++i) scores[i] *= share;
}

void add_bias_to_columns(Shape shape, const float* bias, float* y) {
  for_strips(shape, [=](const Strip at) {
    for (std::size_t r = 0; r < at.rows; ++r) at.store(y, r, at.load(y, r) + bias[r]);
  });
}

void gelu_of_columns(Shape shape, const float* x, float* y) {
  for_strips(shape, [=](const Strip at) {
    for (std::size_t r = 0; r < at.rows; ++r) {
      const Floats value = at.load(x, r);
      at.store(y, r, value * normal_cdf_of<Floats, Words>(value));
    }
  });
}

void gelu_of_columns_backward(Shape shape, float* x, float* d) {
  for_strips(shape, [=](const Strip at) {
    for (std::size_t r = 0; r < at.rows; ++r) {
      const Floats value = at.load(x, r), share = normal_cdf_of<Floats, Words>(value);
      at.store(d, r, at.load(d, r) * (share + value * normal_density_of<Floats, Words>(value)));
      at.store(x, r, value * share);
    }
  });
}

void norm_of_columns(const LayerNorm& given) {
  for_strips(given.shape, [task = given](const Strip at) {
    const Floats mean = at.mean(task.x);
    const Floats squares = at.sum([&](std::size_t r) {
      const Floats centred = at.load(task.x, r) - mean;
      return centred * centred;
    });
    Floats root = squares * (1.0F / static_cast<float>(at.rows)) + task.epsilon;
    for (std::size_t i = 0; i < lanes; ++i) root[i] = __builtin_sqrtf(root[i]);
    const Floats inverse = 1.0F / root + squares * 0.0F;  // It is NaN where the squares overflow.
    at.store(task.inverse_rms, 0, inverse);
    for (std::size_t r = 0; r < at.rows; ++r) {
      const Floats value = task.gain[r] * ((at.load(task.x, r) - mean) * inverse);
      at.store(task.y, r, value + (task.bias == nullptr ? -0.0F : task.bias[r]));
    }
  });
}

void norm_of_columns_backward(const LayerNormBackward& given) {
  for_strips(given.shape, [task = given](const Strip at) {
    const Floats mean = at.mean(task.x), inverse = at.load(task.inverse_rms, 0);
    const auto centred = [&](std::size_t r) { return at.load(task.x, r) - mean; };
    const auto rows = static_cast<float>(at.rows);
    const Floats inner = at.sum([&](std::size_t r) {
      return task.gain[r] * (at.load(task.dy, r) * centred(r));
    }) * (1.0F / rows * (inverse * (inverse * inverse)));
    const auto gradient = [&](std::size_t r) {
      return task.gain[r] * (at.load(task.dy, r) * inverse) - centred(r) * inner;
    };
    const Floats mean_gradient = at.sum(gradient) / rows;
    for (std::size_t r = 0; r < at.rows; ++r)
      at.store(task.dx, r, at.load(task.dx, r) + (gradient(r) - mean_gradient));
  });
}

constexpr Kernels own_column_kernels{
    softmax_of_columns, causal_softmax_of_columns, softmax_of_values, add_bias_to_columns,
    gelu_of_columns,    gelu_of_columns_backward,  norm_of_columns,   norm_of_columns_backward};

}  // namespace
}  // namespace hippocrypt::model::column_kernels
