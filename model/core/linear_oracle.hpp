#pragma once
// Products with the frozen base weights. model/ never sees those weights, a key or a socket.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

#include "base/matrix.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {
class GradientEngine;
}

namespace hippocrypt::model {

/// The frozen matrices of a block that share an input are one group, stacked by rows in this order:
/// qkv = [q; k; v], attention_out = [o], gate_up = [gate; up], down = [down].
/// The blind server's protocol uses these numbers.
enum class LinearGroup : std::uint8_t {
  qkv = 0,
  attention_out = 1,
  gate_up = 2,
  down = 3,
  out_gate_up = 5,  ///< composed of o and gate_up (two_trips.hpp)
  down_qkv = 6      ///< composed of down and the next block's qkv
};
/// The groups of a block.
inline constexpr std::size_t linear_group_count = 4;
/// These have no backward product.
constexpr bool is_composed(LinearGroup group) { return group > LinearGroup::down; }

const char* to_string(LinearGroup group);

/// One stacked matrix W (out, in) of the model.
struct LinearSite {
  std::uint32_t block;
  LinearGroup group;
  friend bool operator==(const LinearSite&, const LinearSite&) = default;
};

/// What an oracle may offer besides the matrices of its blocks.
struct OfferedSites {
  bool composed = false;
};
/// The order of setup tables and check keys: the blocks' matrices, then the composed ones.
std::vector<LinearSite> linear_sites(std::size_t first_block, std::size_t blocks,
                                     OfferedSites offered = {});

/// Calls block until the product is there: the model stays straight-line code on its own thread.
template <class T>
class LinearOracleT {
 public:
  virtual ~LinearOracleT() = default;
  /// Y = W·X. x (in, tokens) → (out, tokens). Errors: not_finite (outside run_whole()),
  /// unavailable, deadline, malformed, mismatch, cancelled.
  virtual Result<MatrixT<T>> forward(LinearSite site, ConstMatrixViewT<T> x) = 0;
  /// dX = Wᵀ·dY. dy (out, tokens) → (in, tokens). The same errors.
  virtual Result<MatrixT<T>> backward(LinearSite site, ConstMatrixViewT<T> dy) = 0;

  /// Takes the next rows of a product, and may change them.
  using RowSink = std::function<void(std::size_t first, MatrixViewT<T> rows)>;
  /// Waits for a product and gives its rows to the sink in order. They count only if the call
  /// succeeds. It may be called once.
  using PendingProduct = std::function<Status(const RowSink&)>;

  /// Begins forward() on at most one tile, without padding, so the number of tokens must be public.
  /// Several products may be pending, but only within one run_whole().
  virtual PendingProduct start_forward(LinearSite site, MatrixT<T> x) {
    return [this, site, input = std::move(x)](const RowSink& sink) -> Status {
      HIPPOCRYPT_TRY(MatrixT<T> y, forward(site, input));
      sink(0, y.view());
      return {};
    };
  }

  /// Returns whether the oracle offers multiply_in_parts().
  virtual bool offers_parts() const { return false; }
  /// Does backward() or forward(), and gives `finish` every part of the result once, while it is in
  /// the cache. Several threads may call it at a time.
  virtual Result<MatrixT<T>> multiply_in_parts(bool /*is_backward*/, LinearSite /*site*/,
                                               ConstMatrixViewT<T> /*x*/,
                                               const PartSinkT<T>& /*finish*/) {
    return Error{Errc::unsupported, "this backend returns only whole products"};
  }

  /// Runs work whose products belong together, such as the micro-batches of a step. Within it, a
  /// column that is not finite is no error: its product is not finite either, and no other column
  /// changes. An oracle may hold other errors back until the end, so nothing that `work` computes
  /// may be used unless this succeeds.
  virtual Status run_whole(const std::function<Status()>& work) {
    const bool before = std::exchange(tolerates_non_finite_, true);
    Status status = work();
    tolerates_non_finite_ = before;
    return status;
  }

  /// An oracle that encrypts runs `work`, a pass over public tokens, to see how large products
  /// get, and uses the checked scale from then on. Others do nothing.
  virtual Status calibrate(const std::function<Status()>& /*work*/) { return {}; }
  /// Runs work on public tokens. Their number may show, so no product is padded.
  virtual Status run_unpadded(const std::function<Status()>& work) { return work(); }
  /// Gives the lengths of the privacy units that lie side by side in the next products. No unit may
  /// influence the result of another. They hold until the next call or the end of run_whole().
  virtual void set_units(std::span<const std::size_t> /*tokens*/) {}
  /// Unless it is null, this engine computes whole passes, and no product may be asked for.
  virtual GradientEngine* engine() const { return nullptr; }
  /// Whether several threads may ask for products at once, with a result that does not depend on
  /// how the columns are split among the calls.
  virtual bool is_thread_safe() const { return false; }

 protected:
  /// Whether the run_whole() of this class is under way.
  bool tolerates_non_finite() const { return tolerates_non_finite_; }

 private:
  bool tolerates_non_finite_ = false;
};

using LinearOracle = LinearOracleT<float>;

}  // namespace hippocrypt::model
