#pragma once
// What the server says about itself: its table, its hints piece by piece, and for a small model
// the setup whole.

#include <memory>
#include <mutex>
#include <utility>

#include "federation/protocol/core/envelope.hpp"
#include "federation/protocol/server/served_matrices.hpp"

namespace hippocrypt::protocol {

/// Serves one set of masks. Any number of threads may call it at once.
class SetupService {
 public:
  explicit SetupService(std::shared_ptr<ServedMatrices> matrices)
      : matrices_{std::move(matrices)} {}

  /// Whether answer() is for messages of this type.
  static bool takes(MessageType type) {
    return type == MessageType::setup_request || type == MessageType::hint_request;
  }
  /// The reply's frame. Errors: malformed (the request), mismatch (another model's or other
  /// parameters'), out_of_range (words beyond the hints' end), not_found (a block that is not
  /// served here), and those of find_site, frame() and ServedMatrices.
  Result<SharedBytes> answer(const FrameView& request) const;

  /// Returns the setup reply, which is made once, with all hints. Errors: limit_exceeded (it would
  /// take more than a gibibyte), those of ServedMatrices.
  Result<SharedBytes> frame() const;
  /// Returns all hints of a product where they lie. Errors: those of find_site and ServedMatrices,
  /// out_of_range (it has no such direction).
  Result<SharedBytes> hints(const ProductIds& ids) const;
  /// The place in the table of the site that a request is for. Errors: mismatch (parameters,
  /// weights), stale (other masks), out_of_range (no such site in the model), not_found (not served
  /// here).
  Result<std::size_t> find_site(const ProductIds& ids) const;

 private:
  Result<SharedBytes> answer_setup(const FrameView& frame) const;
  Result<SharedBytes> answer_hints(const FrameView& frame) const;
  Status check_block(std::uint32_t block) const;

  Result<ServedMatrices::Place> find_hints(const ProductIds& ids) const;
  SharedBytes table_frame() const;

  std::shared_ptr<ServedMatrices> matrices_;
  mutable std::mutex mutex_;  ///< It guards frame_.
  mutable SharedBytes frame_;
};

}  // namespace hippocrypt::protocol
