#include "federation/protocol/server/deployment.hpp"

#include <exception>
#include <utility>

#include "base/folder_entries.hpp"
#include "federation/protocol/core/error_frame.hpp"

namespace hippocrypt::protocol {
namespace {

/// Names one (weights, parameters, blocks).
std::string cache_key(const Hash256& model_fingerprint, const Deployment::Options& options) {
  Sha256 hash;
  hash.add_field("hippocrypt hint cache v1")
      .add_field(model_fingerprint)
      .add_field(options.params.fingerprint());
  if (options.blocks != BlockRange{})
    hash.add_u64(options.blocks.first).add_u64(options.blocks.last);
  return to_hex(hash.finish()).substr(0, 32);
}

std::string nonce_suffix(const crypto::MaskNonce& nonce) {
  return '-' + to_hex(nonce).substr(0, 16);
}

/// Removes the hints of masks that were replaced. Whoever maps them keeps them.
void remove_other_hints(const std::filesystem::path& prefix, const std::filesystem::path& hints,
                        const std::filesystem::path& weights) {
  if (prefix.empty()) return;
  std::error_code ignored;  // A file that stays only costs space.
  for (const std::filesystem::path& entry : folder_entries(prefix.parent_path())) {
    if (entry.filename().string().starts_with(prefix.filename().string()) &&
        entry.filename() != hints.filename() && entry.filename() != weights.filename()) {
      std::filesystem::remove_all(entry, ignored);
    }
  }
}

bool is_product(ByteView reply) {
  const Result<FrameView> frame = open_frame(reply);
  return frame && frame->type == MessageType::product_reply;
}

}  // namespace

Result<std::unique_ptr<Deployment>> Deployment::create(const model::ModelConfig& config,
                                                       model::FrozenWeights weights,
                                                       Options options, RandomSource& random,
                                                       const WorkObserver& observer) {
  std::unique_ptr<Deployment> made{new Deployment{config, std::move(weights), std::move(options)}};
  if (const auto use = made->in_cache(".use"); !use.empty()) {
    HIPPOCRYPT_TRY(made->use_, FileLock::share(use));
    std::error_code ignored;
    std::filesystem::last_write_time(use, std::filesystem::file_time_type::clock::now(), ignored);
  }
  HIPPOCRYPT_TRY(made->book_, MaskBook::open(made->in_cache(".masks.json"),
                                             made->options_.tiles_per_nonce, random));
  HIPPOCRYPT_TRY(made->state_, made->make_state(observer));
  return made;
}

Deployment::Deployment(const model::ModelConfig& config, model::FrozenWeights weights,
                       Options options)
    : config_{config}, weights_{std::move(weights)}, options_{std::move(options)} {}

Deployment::State Deployment::state() const {
  const std::scoped_lock lock{mutex_};
  return state_;
}

/// Returns an empty path without a cache.
std::filesystem::path Deployment::in_cache(const std::string& suffix) const {
  if (options_.cache.empty()) return {};
  return options_.cache / (cache_key(weights_.fingerprint, options_) + suffix);
}

void Deployment::answer_all(std::span<const ByteView> requests,
                            const Deliver& deliver) const noexcept {
  const State serving = state();
  serving.service->answer_all(requests, [&](std::size_t index, SharedBytes reply) {
    const Status allowed = is_product(*reply) ? charge(serving) : Status{};
    deliver(index, allowed ? std::move(reply) : error_frame(allowed.error()));
  });
}

/// Counts one tile. Errors: stale (the nonce is used up or replaced; a new one serves by now),
/// unavailable (out of memory) and those of rotate.
Status Deployment::charge(const State& state) const {
  try {
    HIPPOCRYPT_TRY(const bool allowed, book_->take(state.nonce, 1));
    if (allowed) return Ok{};
    HIPPOCRYPT_TRY_VOID(rotate(state.nonce));
    return Error{Errc::stale, "the masks have been replaced; fetch the setup again"};
  } catch (const std::exception&) {
    return Error{Errc::unavailable, "the server could not make new masks; try again later"};
  }
}

Status Deployment::rotate(const crypto::MaskNonce& spent) const {
  const std::scoped_lock lock{rotation_};
  if (state().nonce != spent) return Ok{};  // another thread was here first
  HIPPOCRYPT_TRY_VOID(book_->rotate(spent));
  HIPPOCRYPT_TRY(State fresh, make_state({}));
  const std::scoped_lock state_lock{mutex_};
  state_ = std::move(fresh);
  return Ok{};
}

Result<Deployment::State> Deployment::make_state(const WorkObserver& observer) const {
  const crypto::MaskNonce nonce = book_->nonce();
  remove_other_hints(in_cache("-"), in_cache(nonce_suffix(nonce)), in_cache("-weights"));
  HIPPOCRYPT_TRY(auto matrices,
                 ServedMatrices::create({config_, weights_, options_.params, nonce,
                                         options_.threads, options_.offer_scalar, options_.blocks,
                                         options_.pack, StoredPieces{in_cache("-weights")},
                                         StoredPieces{in_cache(nonce_suffix(nonce))}}));
  HIPPOCRYPT_TRY(const auto prepared,
                 matrices->prepare(options_.needed, options_.states_hashes, observer));
  return State{std::make_shared<const ProductService>(std::move(matrices)), nonce, prepared};
}

}  // namespace hippocrypt::protocol
