#pragma once
// The blind server without its network: request frames in, reply frames out. It holds int8 weights
// and hints; it has no key, and nothing that it sees depends on a patient in a way that it can
// read.

#include <memory>

#include "federation/protocol/core/envelope.hpp"
#include "federation/protocol/core/frame_service.hpp"
#include "federation/protocol/core/messages.hpp"
#include "federation/protocol/server/setup_service.hpp"

namespace hippocrypt::protocol {

/// Serves one set of masks. Any number of threads may call it at once.
class ProductService final : public FrameService {
 public:
  explicit ProductService(std::shared_ptr<ServedMatrices> matrices);

  const SetupService& setup() const { return setup_; }
  ServedMatrices& matrices() const { return *matrices_; }

  /// Product requests get a product_reply, setup requests a setup_reply or a
  /// setup_table, hint requests a hint_reply, requests for low bits a low_bits_reply; anything else
  /// an error_reply with malformed, unsupported, limit_exceeded (the frame itself), mismatch
  /// (fingerprints, features, bits), unsupported (a scheme that is not offered, a composed backward
  /// product), limit_exceeded (an answer larger than a message), stale (masks that have been
  /// replaced), out_of_range (site, direction, tokens, words), not_found (a block that another
  /// server holds) or unavailable (out of memory).
  void answer_all(std::span<const ByteView> requests,
                  const Deliver& deliver) const noexcept override;

 private:
  struct Job;
  Result<Job> open_product(const FrameView& frame) const;
  Result<SharedBytes> answer_low_bits(const FrameView& frame) const;
  void run(std::span<const Job> jobs, const Deliver& deliver) const;
  Result<std::vector<Bytes>> multiply(std::span<const Job> jobs) const;
  Result<std::vector<Bytes>> multiply_scalar(std::span<const Job> jobs) const;
  static ProductReply reply_to(const Job& job, std::uint8_t bits, Scheme scheme);
  Status check_packed(const ProductRequest& request) const;

  crypto::WireFormat wire_of(const ProductRequest& request) const {
    return wires_[static_cast<std::size_t>(request.ids.direction)];
  }

  std::array<crypto::WireFormat, 2> wires_;  ///< by direction
  std::size_t ring_dim_;
  int threads_;
  std::shared_ptr<ServedMatrices> matrices_;
  SetupService setup_;
};

}  // namespace hippocrypt::protocol
