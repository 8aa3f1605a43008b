#include "model/lora/lora_adapter.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "base/gemm/gemm.hpp"
#include "base/random.hpp"
#include "model/core/numeric.hpp"
#include "model/core/transpose.hpp"

namespace hippocrypt::model {
namespace {

/// Removes from `row` its components along the orthonormal rows before it, twice: one pass of
/// Gram-Schmidt leaves an error that grows with the cancellation, the second removes it (Giraud et
/// al. 2005).
void orthogonalise(const MatrixT<double>& a, std::size_t r, std::span<double> row) {
  for (int pass = 0; pass < 2; ++pass) {
    for (std::size_t before = 0; before < r; ++before) {
      const auto other = a.row(before);
      double inner = 0.0;
      for (std::size_t c = 0; c < row.size(); ++c) inner += row[c] * other[c];
      for (std::size_t c = 0; c < row.size(); ++c) row[c] -= inner * other[c];
    }
  }
}

/// Orthonormal rows with a rotation-invariant distribution.
void draw_orthonormal(SeededSequence& random, Matrix& out) {
  MatrixT<double> a{out.rows(), out.cols()};
  for (std::size_t r = 0; r < a.rows(); ++r) {
    double norm = 0.0;
    do {  // a redraw is needed only where the draw is almost in the span of the rows before it
      for (double& value : a.row(r)) value = random.normal();
      orthogonalise(a, r, a.row(r));
      norm = 0.0;
      for (const double value : a.row(r)) norm += value * value;
      norm = std::sqrt(norm);
    } while (norm < 1e-6);
    for (double& value : a.row(r)) value /= norm;
  }
  std::transform(a.values().begin(), a.values().end(), out.values().begin(),
                 [](double value) { return static_cast<float>(value); });
}

void draw_uniform(SeededSequence& random, Matrix& out) {
  const double bound = 1.0 / std::sqrt(static_cast<double>(out.cols()));
  for (float& value : out.values()) {
    value = static_cast<float>(bound * (2.0 * random.uniform() - 1.0));
  }
}

/// Orthonormal columns.
void draw_basis(SeededSequence& random, Matrix& out) {
  Matrix rows{out.cols(), out.rows()};
  draw_orthonormal(random, rows);
  transpose_into<float>(rows, out.view());
}

/// Returns as many orthonormal rows as `second` has, from the rows of `first` and then its own.
MatrixT<double> orthonormal_rows(const Matrix& first, const Matrix& second) {
  constexpr double least_new_share = 1e-6;  // of a row's length
  MatrixT<double> rows{second.rows(), second.cols()};
  std::size_t found = 0;
  for (const Matrix* source : {&first, &second}) {
    for (std::size_t r = 0; r < source->rows() && found < rows.rows(); ++r) {
      const std::span<double> row = rows.row(found);
      const auto length = [row] {
        return std::sqrt(std::inner_product(row.begin(), row.end(), row.begin(), 0.0));
      };
      std::ranges::copy(source->row(r), row.begin());
      const double whole = length();
      orthogonalise(rows, found, row);
      const double rest = length();
      const bool is_new = rest > least_new_share * whole;
      for (double& value : row) value = is_new ? value / rest : 0.0;
      found += is_new ? 1 : 0;
    }
  }
  return rows;
}

/// Sums in a fixed order and without kernels, so that all machines get the same bits.
void take_over_factors(const LoraAdapter::Factors& from, double scale, LoraAdapter::Factors& to) {
  const MatrixT<double> a = orthonormal_rows(from.a, to.a);
  std::ranges::transform(a.values(), to.a.values().begin(),
                         [](double value) { return static_cast<float>(value); });
  std::vector<double> shares(from.a.rows());  // of one new row in each old one
  for (std::size_t r = 0; r < a.rows(); ++r) {
    for (std::size_t k = 0; k < shares.size(); ++k) {
      shares[k] = std::inner_product(a.row(r).begin(), a.row(r).end(), from.a.row(k).begin(), 0.0);
    }
    for (std::size_t out = 0; out < to.b.rows(); ++out) {
      const double sum =
          std::inner_product(shares.begin(), shares.end(), from.b.row(out).begin(), 0.0);
      to.b(out, r) = static_cast<float>(scale * sum);
    }
  }
}

/// Calls body(matrix) for every trained matrix in flat order.
template <class Adapter, class Body>
void for_each_trained(Adapter& adapter, Trainable trainable, FlatPart part, const Body& body) {
  for_each_adapted(adapter, [&](auto& factors) {
    if (part == FlatPart::head) return;
    if (trains_a(trainable)) body(factors.a);
    if (trains_b(trainable)) body(factors.b);
    if (trains_core(trainable)) body(factors.core);
  });
  if (part != FlatPart::lora) body(adapter.head());
  if (part != FlatPart::all) return;
  body(adapter.names());
  body(adapter.output());
}

}  // namespace

template <class T>
LoraAdapterT<T>::LoraAdapterT(const ModelConfig& model, const LoraConfig& lora) : config_{lora} {
  for (const LoraTarget target : lora.targets()) {
    shapes_.push_back(lora_target_shape(model, target));
  }
  std::vector<Factors> block;
  for (const LoraTargetShape& shape : shapes_) {
    block.push_back({MatrixT<T>{lora.rank(), shape.in}, MatrixT<T>{shape.out, lora.rank()}});
  }
  factors_.assign(lora.layers_of(model), block);
  if (lora.has_selector()) head_ = MatrixT<T>{1, SentenceSelector::size};
  if (lora.has_output()) output_ = MatrixT<T>{1, lora.output().size()};
  if (!lora.has_head()) return;
  head_ = MatrixT<T>{lora.head().outputs.size(), model->hidden + 1};
  names_ = MatrixT<T>{1, lora.head().name_values + lora.head().scratch_values};
}

SentenceSelector selector_of(const LoraAdapter& adapter) {
  if (!adapter.config().has_selector()) return SentenceSelector{};
  return SentenceSelector{adapter.head().values()};
}

OutputRows output_rows_of(const LoraAdapter* adapter) {
  if (adapter == nullptr || !adapter->config().has_output()) return {};
  return adapter->config().output().read(adapter->output().values());
}

LoraAdapter initial_adapter(const ModelConfig& model, const LoraConfig& lora, LoraInit init,
                            std::uint64_t seed) {
  LoraAdapter adapter{model, lora};
  lora.output().initialize(adapter.output().values());
  SeededSequence random{seed, "lora initial A"};
  const auto draw = init == LoraInit::kaiming_uniform ? draw_uniform : draw_orthonormal;
  for_each_adapted(adapter, [&](LoraAdapter::Factors& factors) { draw(random, factors.a); });
  if (init != LoraInit::orthonormal_core) return adapter;
  SeededSequence basis{seed, "lora basis"};
  for_each_adapted(adapter, [&](LoraAdapter::Factors& factors) {
    HIPPOCRYPT_CHECK(lora.rank() <= factors.b.rows());
    factors.basis = Matrix{factors.b.rows(), lora.rank()};
    factors.core = Matrix{lora.rank(), lora.rank()};
    draw_basis(basis, factors.basis);
  });
  return adapter;
}

void take_over_update(const LoraAdapter& from, LoraAdapter& to) {
  if (from.shapes().empty()) return;
  HIPPOCRYPT_CHECK(from.config().rank() <= to.config().rank());
  HIPPOCRYPT_CHECK(from.first_block() >= to.first_block() && from.blocks() == to.blocks());
  const std::vector<LoraTarget>& targets = to.config().targets();
  const double scale = from.config().scale() / to.config().scale();
  for (std::size_t i = 0; i < from.shapes().size(); ++i) {
    const auto same = std::ranges::find(targets, from.shapes()[i].target);
    HIPPOCRYPT_CHECK(same != targets.end());
    const auto index = static_cast<std::size_t>(same - targets.begin());
    for (std::size_t block = from.first_block(); block < from.blocks(); ++block) {
      take_over_factors(from.at(block, i), scale, to.at(block, index));
    }
  }
}

std::size_t trainable_count(const ModelConfig& model, const LoraConfig& lora, Trainable trainable,
                            FlatPart part) {
  const std::size_t of_head = lora.has_selector()
                                  ? SentenceSelector::size
                                  : lora.head().outputs.size() * (model->hidden + 1);
  if (part == FlatPart::head) return of_head;
  std::size_t of_block = 0;
  for (const LoraTarget target : lora.targets()) {
    const LoraTargetShape shape = lora_target_shape(model, target);
    of_block += lora.rank() *
                ((trains_b(trainable) ? shape.out : 0) + (trains_a(trainable) ? shape.in : 0) +
                 (trains_core(trainable) ? lora.rank() : 0));
  }
  const std::size_t of_lora = (lora.layers_of(model) - lora.first_block()) * of_block;
  if (part == FlatPart::lora) return of_lora;
  if (part == FlatPart::lora_and_head) return of_lora + of_head;
  return of_lora + of_head + lora.head().name_values + lora.head().scratch_values +
         lora.output().size();
}

template <class T>
void gather(const LoraAdapterT<T>& adapter, Trainable trainable, std::span<T> flat, FlatPart part) {
  std::size_t at = 0;
  for_each_trained(adapter, trainable, part, [&](const MatrixT<T>& matrix) {
    HIPPOCRYPT_CHECK(at + matrix.size() <= flat.size());
    std::copy(matrix.values().begin(), matrix.values().end(), flat.subspan(at).begin());
    at += matrix.size();
  });
  HIPPOCRYPT_CHECK(at == flat.size());
}

template <class T>
void scatter(std::span<const T> flat, Trainable trainable, LoraAdapterT<T>& adapter,
             FlatPart part) {
  std::size_t at = 0;
  for_each_trained(adapter, trainable, part, [&](MatrixT<T>& matrix) {
    HIPPOCRYPT_CHECK(at + matrix.size() <= flat.size());
    std::copy_n(flat.subspan(at).begin(), matrix.size(), matrix.values().begin());
    at += matrix.size();
  });
  HIPPOCRYPT_CHECK(at == flat.size());
  if (!trains_core(trainable) || part == FlatPart::head) return;
  for_each_adapted(adapter, [](auto& factors) {  // B = basis·core.
    gemm<T>(Transpose::no, factors.basis, Transpose::no, factors.core, factors.b.view());
  });
}

#define HIPPOCRYPT_INSTANTIATE(T)                                                     \
  template class LoraAdapterT<T>;                                                     \
  template void gather<T>(const LoraAdapterT<T>&, Trainable, std::span<T>, FlatPart); \
  template void scatter<T>(std::span<const T>, Trainable, LoraAdapterT<T>&, FlatPart);
HIPPOCRYPT_FOR_EACH_SCALAR(HIPPOCRYPT_INSTANTIATE)
#undef HIPPOCRYPT_INSTANTIATE

}  // namespace hippocrypt::model
