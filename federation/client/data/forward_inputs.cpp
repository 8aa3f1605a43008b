#include "federation/client/data/forward_inputs.hpp"

#include <algorithm>

#include "base/byte_reader.hpp"
#include "base/shared_bytes.hpp"
#include "hippocrypt/check.hpp"
#include "model/transformer/head.hpp"
#include "privacy/accounting/analytic_gaussian.hpp"

namespace hippocrypt::federation {

Result<privacy::MatrixGaussianParams> forward_params(const FederationConfig& config,
                                                     std::size_t features) {
  const DpForwardConfig& forward = *config.dp_forward;
  privacy::MatrixGaussianParams params;
  params.clip = forward.clip;
  params.features = features;
  params.tokens = forward.tokens > 0 ? forward.tokens : config.training.max_note_tokens;
  params.noise_multiplier = forward.noise_multiplier;
  if (!(forward.noise_multiplier > 0)) {
    HIPPOCRYPT_TRY(params.noise_multiplier,
                   privacy::gaussian_noise_multiplier({forward.epsilon, forward.delta}));
  }
  HIPPOCRYPT_TRY_VOID(params.check());
  return params;
}

Result<std::optional<ForwardRecord>> forward_record(const FederationConfig& config,
                                                    std::size_t features) {
  if (!config.dp_forward) return std::optional<ForwardRecord>{};
  HIPPOCRYPT_TRY(const auto params, forward_params(config, features));
  return std::optional{ForwardRecord{config.dp_forward->delta, config.dp_forward->budget,
                                     params.clip, params.noise_multiplier, params.features,
                                     params.tokens}};
}

Hash256 embedding_fingerprint(ConstMatrixView embedding) {
  Sha256 hash;
  hash.add_u64(embedding.rows()).add_u64(embedding.cols());
  HIPPOCRYPT_CHECK(embedding.stride() == embedding.cols());
  // A mapped table can be as large as a hospital's layers, so only one piece stays in memory.
  constexpr std::size_t piece_rows = 4096;
  for (std::size_t row = 0; row < embedding.rows(); row += piece_rows) {
    const std::size_t values = std::min(piece_rows, embedding.rows() - row) * embedding.cols();
    const ByteView piece = raw_bytes(std::span{embedding.row(row).data(), values});
    hash.add(piece);
    release_mapped_pages(piece);
  }
  return hash.finish();
}

void ForwardInputs::fill(model::Batch& batch,
                         const std::vector<const TokenSequence*>& sequences) const {
  batch.inputs = Matrix{release_.params().features, batch.tokens.size()};
  HIPPOCRYPT_CHECK(sequences.size() <= batch.sequences.size());
  for (std::size_t s = 0; s < sequences.size(); ++s) {
    const TokenSequence& sequence = *sequences[s];
    const model::SequenceSpan& span = batch.sequences[s];
    HIPPOCRYPT_CHECK(span.count == sequence.size());
    const Matrix clean = model::embed<float>(weights_.embedding_table(), sequence.tokens);
    const Matrix noisy = release_.matrix(sequence.identity, clean.view());
    for (std::size_t r = 0; r < noisy.rows(); ++r) {
      for (std::size_t t = 0; t < span.count; ++t) batch.inputs(r, span.begin + t) = noisy(r, t);
    }
  }
}

std::vector<Hash256> identities_of(const std::vector<DataUnit>& units,
                                   const std::vector<TokenSequence>& heldout) {
  std::vector<Hash256> out;
  for (const DataUnit& unit : units) {
    for (const TokenSequence& sequence : unit.sequences) out.push_back(sequence.identity);
  }
  for (const TokenSequence& sequence : heldout) out.push_back(sequence.identity);
  return out;
}

}  // namespace hippocrypt::federation
