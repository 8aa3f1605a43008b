#include "federation/protocol/server/setup_service.hpp"

#include <algorithm>

#include "base/byte_reader.hpp"
#include "federation/protocol/core/hint_packing.hpp"
#include "federation/protocol/core/setup_layout.hpp"

namespace hippocrypt::protocol {

SharedBytes SetupService::table_frame() const {
  const SetupTable table{matrices_->table()};
  const SetupLayout layout = lay_out_table(table.sites);
  FrameInPlace frame = encode_in_place(table, layout.body_bytes);
  for (std::size_t i = 0; i < layout.sites.size(); ++i) {
    std::ranges::copy(matrices_->row_scales(i),
                      frame.body().data() + layout.sites[i].row_scales.offset);
  }
  return SharedBytes{std::move(frame.bytes)};
}

Result<SharedBytes> SetupService::frame() const {
  const std::scoped_lock lock{mutex_};
  if (frame_) return frame_;
  const SetupLayout layout =
      lay_out_setup(matrices_->sites(), matrices_->sources().params.ring_dim());
  if (layout.body_bytes > gibibyte) {
    return Error{Errc::limit_exceeded,
                 "this model's hints are too large for one message; ask for them in pieces"};
  }
  for (const auto place : matrices_->places()) HIPPOCRYPT_TRY_VOID(matrices_->hint_hash(place));
  FrameInPlace frame = encode_in_place(SetupReply{matrices_->table()}, layout.body_bytes);
  for (const auto place : matrices_->places()) {
    const SiteLayout& site = layout.sites[place.site];
    const BodyRange range =
        place.direction == Direction::forward ? site.forward_hints : site.backward_hints;
    HIPPOCRYPT_TRY(const SharedBytes hints, matrices_->hints(place));
    std::ranges::copy(*hints, frame.body().data() + range.offset);
    std::ranges::copy(matrices_->row_scales(place.site),
                      frame.body().data() + site.row_scales.offset);
  }
  frame_ = SharedBytes{std::move(frame.bytes)};
  return frame_;
}

Result<ServedMatrices::Place> SetupService::find_hints(const ProductIds& ids) const {
  HIPPOCRYPT_TRY(const std::size_t site, find_site(ids));
  if (ids.direction == Direction::forward || matrices_->sites()[site].has_backward())
    return ServedMatrices::Place{site, ids.direction};
  return Error{Errc::out_of_range, "this matrix has no backward product, and so no such hints"};
}

Result<SharedBytes> SetupService::hints(const ProductIds& ids) const {
  HIPPOCRYPT_TRY(const auto place, find_hints(ids));
  return matrices_->hints(place);
}

Result<SharedBytes> SetupService::answer(const FrameView& request) const {
  return request.type == MessageType::setup_request ? answer_setup(request) : answer_hints(request);
}

Result<SharedBytes> SetupService::answer_setup(const FrameView& frame) const {
  HIPPOCRYPT_TRY(const SetupRequest request, decode<SetupRequest>(frame));
  if (request.params_fingerprint != matrices_->sources().params.fingerprint()) {
    return Error{Errc::mismatch,
                 "the request is for different encryption parameters than this server's; choose "
                 "the same parameter set on both sides"};
  }
  if (request.config_fingerprint != matrices_->sources().config.fingerprint()) {
    return Error{Errc::mismatch,
                 "the request is for a model of a different shape than this server's; use the same "
                 "model on both sides"};
  }
  HIPPOCRYPT_TRY_VOID(check_block(request.block));
  if (request.with_hints) return this->frame();
  return table_frame();
}

Result<SharedBytes> SetupService::answer_hints(const FrameView& frame) const {
  HIPPOCRYPT_TRY(const HintRequest request, decode<HintRequest>(frame));
  HIPPOCRYPT_TRY(const auto place, find_hints(request.ids));
  HIPPOCRYPT_TRY_VOID(matrices_->hint_hash(place));
  HIPPOCRYPT_TRY(const SharedBytes hints, matrices_->hints(place));
  const std::size_t words = hints->size() / sizeof(std::uint32_t);
  if (request.first_word > words || request.words > words - request.first_word) {
    return Error{Errc::out_of_range,
                 "these hints have " + std::to_string(words) + " words; there is no piece of " +
                     std::to_string(request.words) + " from " + std::to_string(request.first_word)};
  }
  const HintReply reply{request};
  FrameInPlace out = encode_in_place(reply, reply.body_bytes());
  const std::span piece{reinterpret_cast<const std::uint32_t*>(hints->data()) + request.first_word,
                        request.words};
  pack_hints(piece, out.body());
  release_mapped_pages(raw_bytes(piece));
  return SharedBytes{std::move(out.bytes)};
}

Result<std::size_t> SetupService::find_site(const ProductIds& ids) const {
  if (ids.params_fingerprint != matrices_->sources().params.fingerprint()) {
    return Error{Errc::mismatch,
                 "the request was made with different encryption parameters than this server's; "
                 "choose the same parameter set on both sides"};
  }
  if (ids.model_fingerprint != matrices_->sources().weights.fingerprint) {
    return Error{Errc::mismatch,
                 "the request was made for different weights than this server's; use the same "
                 "model on both sides"};
  }
  if (ids.mask_nonce != matrices_->sources().mask_nonce) {
    return Error{Errc::stale, "the masks have been replaced; fetch the setup again"};
  }
  const std::vector<SiteEntry>& sites = matrices_->sites();
  const std::size_t blocks = matrices_->sources().config->blocks;
  const auto found = std::find_if(sites.begin(), sites.end(), [&](const SiteEntry& site) {
    return site.block == ids.block && site.group == ids.group;
  });
  if (found != sites.end()) {
    return static_cast<std::size_t>(found - sites.begin());
  }
  if (ids.block < blocks && ids.group < model::linear_group_count) {
    HIPPOCRYPT_TRY_VOID(check_block(ids.block));
  }
  return Error{Errc::out_of_range, "this model has no layer " + std::to_string(ids.block) +
                                       ", group " + std::to_string(ids.group) + "; it has " +
                                       std::to_string(blocks) + " layers of " +
                                       std::to_string(model::linear_group_count) + " groups"};
}

Status SetupService::check_block(std::uint32_t block) const {
  const BlockRange range = matrices_->sources().range();
  if (range.holds(block)) return Ok{};
  return Error{Errc::not_found,
               "this server holds " + describe(range) + " only, not layer " +
                   std::to_string(block) +
                   "; the layers that the hospital expects must match those of its servers"};
}

}  // namespace hippocrypt::protocol
