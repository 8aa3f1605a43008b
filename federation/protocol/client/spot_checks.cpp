#include "federation/protocol/client/spot_checks.hpp"

#include <utility>

namespace hippocrypt::protocol {

void SpotChecks::begin(bool constant_traffic) {
  constant_traffic_ = constant_traffic;
  growing_.reset();
}

Status SpotChecks::add(const PendingTile& tile, ByteView answer, crypto::WireFormat wire) {
  if (!growing_) {
    const ProductIds& ids = tile.request.ids;
    const std::size_t offset = random_.next_u64() % crypto::sample_stride;
    growing_ = std::make_unique<Sample>(
        Sample{ids, {key_.product(kind_of(ids)).vectors, wire, offset}, {}});
  }
  growing_->check.add(tile.frame->last(tile.request.body_bytes()), answer, tile.request.tokens);
  return growing_->check.tiles() == max_sampled_tiles ? ask() : Status{};
}

LowBits SpotChecks::shape_of(const Sample& sample, std::size_t rows) {
  return {sample.ids, static_cast<std::uint32_t>(rows),
          static_cast<std::uint32_t>(sample.check.tokens()),
          static_cast<std::uint8_t>(sample.check.low_bits())};
}

Status SpotChecks::ask(std::size_t most_open) {
  std::unique_ptr<Sample> sample = std::move(growing_);
  if (!sample || !(constant_traffic_ || sample->check.has_token())) return {};
  while (asked_.size() >= most_open) HIPPOCRYPT_TRY_VOID(settle_oldest());
  const LowBitsRequest request{
      shape_of(*sample, key_.product(kind_of(sample->ids)).vectors.inputs())};
  const SharedBytes frame{encode(request, sample->check.question())};
  sample->exchanged =
      launch(true, [&transport = transport_, frame] { return exchange(transport, frame); });
  asked_.push_back(std::move(sample));
  return {};
}

Status SpotChecks::settle() {
  Status worst;
  while (!asked_.empty()) {
    Status next = settle_oldest();
    if (!next && (worst || worst.error().code != Errc::tampered)) worst = std::move(next);
  }
  return worst;
}

Status SpotChecks::settle_oldest() {
  const std::unique_ptr<Sample> sample = std::move(asked_.front());
  asked_.pop_front();
  const Exchanged exchanged = sample->exchanged.get();
  bytes_up_ += exchanged.bytes_up;
  bytes_down_ += exchanged.bytes_down;
  if (!exchanged.reply) return exchanged.reply.error();
  const TileKind kind = kind_of(sample->ids);
  const Result<FrameView> frame = open_answer(**exchanged.reply);
  if (!frame) {
    // Low bits need no masks, and a product would go on after this error.
    if (frame.error().code != Errc::stale) return frame.error();
    return caught_server(transport_, kind.site, "a refusal of the exact check");
  }
  const Result<LowBitsReply> reply = decode<LowBitsReply>(*frame);
  const LowBits due = shape_of(*sample, key_.product(kind).vectors.outputs());
  if (reply && due == *reply && sample->check.passes(frame->body)) return {};
  return caught_server(transport_, kind.site, "an answer that fails the exact check");
}

}  // namespace hippocrypt::protocol
