#include "federation/client/features/feature_encoder.hpp"

#include <mutex>

#include "base/byte_reader.hpp"
#include "base/flush_denormals.hpp"
#include "base/parallel.hpp"
#include "federation/client/data/forward_inputs.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "model/core/model_fingerprint.hpp"
#include "model/files/hospital_part.hpp"
#include "model/transformer/transformer.hpp"
#include "task/config/head_traits.hpp"
#include "task/heads/head.hpp"

namespace hippocrypt::federation {
namespace {

Result<std::shared_ptr<const Whitening>> fit_whitening(const FeatureSource& source) {
  FeatureWindows windows;
  add_windows(windows, source.public_text);
  HIPPOCRYPT_TRY(Matrix rows, encode_windows(source, windows, whitening_tokens(source.shape)));
  const task::HeadLayout layout = task::head_layout(source.config.task);
  const double of_words = layout.scores_mentions() ? 0.3 : 0.1;
  // The passages for labels overlap, so they show only the strongest directions of the covariance.
  const double ridge_share = layout.has_tags() ? of_words : 5;
  const double scale = head_traits(source.config.task).encoder_share;
  HIPPOCRYPT_TRY(Whitening fitted, Whitening::fit(std::move(rows), ridge_share, scale));
  return std::make_shared<const Whitening>(std::move(fitted));
}

}  // namespace

void add_windows(FeatureWindows& windows, std::span<const TokenSequence> sequences) {
  for (const TokenSequence& sequence : sequences) windows.push_back(&sequence);
}

Result<Matrix> encode_windows(const FeatureSource& source, const FeatureWindows& windows,
                              std::size_t capacity) {
  model::Batch batch;
  std::vector<std::size_t> lengths, first_rows{0};
  for (const TokenSequence* window : windows) {
    model::append_sequence(batch, window->tokens, 0);
    lengths.push_back(window->size());
    first_rows.push_back(first_rows.back() + window->rows.size());
  }
  source.oracle.set_capacity(capacity);
  model::LinearOracle& oracle = source.oracle.get();
  const model::Transformer encoder{source.shape, source.weights, oracle, {source.threads}};
  const FloatMode mode = flush_denormals();
  Matrix states;
  const auto forward = [&]() -> Status {
    oracle.set_units(lengths);
    HIPPOCRYPT_TRY(states, encoder.hidden(batch, &source.adapter, source.config.head.layer));
    return {};
  };
  HIPPOCRYPT_TRY_VOID(oracle.run_whole(forward));
  const auto head = task::make_head(source.config.task);
  Matrix rows = Matrix::for_overwrite(first_rows.back(), states.rows());
  run_pieces(windows.size(), source.threads, [&](std::size_t w, std::size_t) {
    const ConstMatrixView own = states.view().columns(batch.sequences[w].begin, lengths[w]);
    for (std::size_t row = first_rows[w]; const task::TokenRange& range : windows[w]->rows)
      head->pool(own.columns(range.begin, range.count), rows.row(row++));
  });
  return rows;
}

Hash256 lora_update_hash(const model::LoraAdapter& adapter) {
  Sha256 hash;
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      const auto& factors = adapter.at(block, i);
      if (std::ranges::all_of(factors.b.values(), [](float value) { return value == 0; })) continue;
      hash.add_u64(block).add_u64(static_cast<std::uint64_t>(adapter.shapes()[i].target));
      hash.add_field(raw_bytes(std::array{adapter.scale()}));
      hash.add_field(raw_bytes(factors.a.values())).add_field(raw_bytes(factors.b.values()));
    }
  }
  return hash.finish();
}

Hash256 feature_origin(const FeatureSource& source, std::optional<std::uint64_t> row_kind) {
  Sha256 hash;
  hash.add_field("hippocrypt features 1").add_field(source.shape.fingerprint());
  hash.add_u64(source.config.head.layer).add_field(lora_update_hash(source.adapter));
  if (row_kind) hash.add_u64(*row_kind);
  if (source.adapter.names().size() > 0) hash.add_field("names");
  for (const TokenSequence& sequence : source.public_text)
    hash.add_field(raw_bytes(sequence.tokens));
  source.oracle.identify(hash);
  if (source.config.encryption.uses_server() && !model::is_hospital_part(source.config.model.path))
    return model::identity_with_tables(hash.finish(), source.weights);
  // A packed model's identity covers its mapped embedding, and that of a blind server does not.
  if (source.weights.mapped && !packs_model(source.config.encryption))
    hash.add_field(embedding_fingerprint(source.weights.embedding_table()));
  return model::model_identity(hash.finish(), source.weights);
}

Result<std::shared_ptr<const Whitening>> whitening_for(const FeatureSource& source,
                                                       const Hash256& origin) {
  if (source.config.encryption.uses_server()) return fit_whitening(source);
  static std::mutex mutex;
  static std::pair<Hash256, std::shared_ptr<const Whitening>> last;
  const std::lock_guard lock{mutex};
  if (last.first != origin) {
    HIPPOCRYPT_TRY(last.second, fit_whitening(source));
    last.first = origin;
  }
  return last.second;
}

}  // namespace hippocrypt::federation
