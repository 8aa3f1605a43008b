#pragma once
// Values of a LoRA adapter, y = W·x + (alpha/rank)·B·(A·x), and its flat form, the one that
// clipping, noise, optimizers and updates work on. An encoder's adapter may also hold a head.

#include <complex>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "base/matrix.hpp"
#include "model/lora/lora_config.hpp"
#include "model/lora/sentence_selector.hpp"

namespace hippocrypt::model {

/// Which factors are trained: B alone (FFA-LoRA, Sun et al. 2024: A stays frozen), A and B, A
/// alone (every second round of RoLoRA, Chen et al. 2024, arXiv:2409.02346), or the core R of
/// W + s·(P·R)·A with P and A frozen (Fed-SB, Singhal et al. 2025, arXiv:2502.15436).
enum class Trainable : std::uint8_t { b_only, both, a_only, core };
constexpr bool trains_a(Trainable trainable) {
  return trainable == Trainable::both || trainable == Trainable::a_only;
}
constexpr bool trains_b(Trainable trainable) {
  return trainable == Trainable::both || trainable == Trainable::b_only;
}
constexpr bool trains_core(Trainable trainable) { return trainable == Trainable::core; }

/// Selects a part of the flat form, which holds the values of LoRA, those of the head, and then
/// names() and output().
enum class FlatPart : std::uint8_t { all, lora, head, lora_and_head };

/// How A starts; B always starts at zero, so that a new adapter changes nothing.
enum class LoraInit : std::uint8_t {
  orthonormal,      ///< orthonormal rows, the default of FFA-LoRA
  kaiming_uniform,  ///< uniform in ±1/sqrt(in), the default of PEFT
  orthonormal_core  ///< the same A, a basis with orthonormal columns, and a core of zeros between
};

template <class T>
class LoraAdapterT {
 public:
  struct Factors {
    MatrixT<T> a;  ///< (rank, in)
    MatrixT<T> b;  ///< (out, rank)
    /// Fed-SB's, both empty in other adapters: B = basis·core, whoever sets the core.
    MatrixT<T> basis = {};  ///< P (out, rank), frozen
    MatrixT<T> core = {};   ///< R (rank, rank)
  };

  /// All zero.
  LoraAdapterT(const ModelConfig& model, const LoraConfig& lora);

  const LoraConfig& config() const { return config_; }
  /// Returns the number of layers that run, which with a head is the layer that it reads.
  std::size_t blocks() const { return factors_.size(); }
  /// The factors of the blocks below stay zero, and are in no flat form and no file.
  std::size_t first_block() const { return config_.first_block(); }
  std::size_t adapted_blocks() const { return blocks() - first_block(); }
  /// Where each adapted matrix sits, in enum order; the second index of at().
  const std::vector<LoraTargetShape>& shapes() const { return shapes_; }
  const Factors& at(std::size_t block, std::size_t index) const {
    return factors_.at(block).at(index);
  }
  Factors& at(std::size_t block, std::size_t index) { return factors_.at(block).at(index); }
  T scale() const { return static_cast<T>(config_.scale()); }
  /// Returns (outputs, hidden + 1), whose last column is the bias. A decoder's adapter has the one
  /// row of its sentence selector here, or else nothing.
  const MatrixT<T>& head() const { return head_; }
  MatrixT<T>& head() { return head_; }
  /// Returns (1, name_values + scratch_values) of the head's shape. Only FlatPart::all has them.
  const MatrixT<T>& names() const { return names_; }
  MatrixT<T>& names() { return names_; }
  /// Returns the values of the output adapter, in the layout config().output(). Only FlatPart::all
  /// has them.
  const MatrixT<T>& output() const { return output_; }
  MatrixT<T>& output() { return output_; }

 private:
  LoraConfig config_;
  std::vector<LoraTargetShape> shapes_;
  std::vector<std::vector<Factors>> factors_;
  MatrixT<T> head_, names_, output_;
};
using LoraAdapter = LoraAdapterT<float>;

extern template class LoraAdapterT<float>;
extern template class LoraAdapterT<double>;
extern template class LoraAdapterT<std::complex<double>>;

/// Returns a view of the adapter's sentence selector, which is never active if it has none.
SentenceSelector selector_of(const LoraAdapter& adapter);

/// Returns a copy of the adapter's output adapter, which is empty if it has none or is null.
OutputRows output_rows_of(const LoraAdapter* adapter);

/// A and the basis drawn from the seed (not secret: every hospital draws the same ones), B = 0. A
/// basis needs a rank of at most every target's outputs, which the caller has checked.
LoraAdapter initial_adapter(const ModelConfig& model, const LoraConfig& lora, LoraInit init,
                            std::uint64_t seed);

/// Makes the new adapter `to` change the model exactly as `from` does. Its A gets orthonormal rows
/// that span those of `from`, so that a learning rate means the same for every start; further rows
/// come from its own A. It must have no core, and at least the rank and the targets of `from`.
/// The head is left as it is.
void take_over_update(const LoraAdapter& from, LoraAdapter& to);

/// Calls body(factors) for every adapted matrix in flat order.
template <class Adapter, class Body>
void for_each_adapted(Adapter& adapter, const Body& body) {
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) body(adapter.at(block, i));
  }
}

/// Length of the flat form: for block, for target in enum order: [A row-major, if trained], then [B
/// row-major, if trained]; or the core, row-major. The head follows, row-major, then names()
/// and output().
std::size_t trainable_count(const ModelConfig& model, const LoraConfig& lora, Trainable trainable,
                            FlatPart part = FlatPart::all);
/// adapter → flat; flat must have trainable_count values.
template <class T>
void gather(const LoraAdapterT<T>& adapter, Trainable trainable, std::span<T> flat,
            FlatPart part = FlatPart::all);
/// flat → adapter; what is not trained keeps its value, but B follows its core.
template <class T>
void scatter(std::span<const T> flat, Trainable trainable, LoraAdapterT<T>& adapter,
             FlatPart part = FlatPart::all);

}  // namespace hippocrypt::model
