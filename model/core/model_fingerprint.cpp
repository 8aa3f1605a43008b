#include "model/core/model_fingerprint.hpp"

#include "base/byte_reader.hpp"

namespace hippocrypt::model {
namespace {

void add_matrix(Sha256& hash, const Matrix& weights) {
  hash.add_u64(weights.rows()).add_u64(weights.cols()).add_field(raw_bytes(weights.values()));
}

Hash256 fingerprint_of(const ModelConfig& config, const BaseWeights& base, const Matrix& head) {
  ModelFingerprint hash{config, base.blocks.size()};
  for (const auto& block : base.blocks) hash.add(block);
  return hash.finish(head);
}

Hash256 identity_of(const Hash256& frozen, ConstMatrixView embedding, ConstMatrixView head,
                    const ClientWeights& client) {
  Sha256 hash;
  hash.add_field("hippocrypt training model 1").add_field(frozen);
  for (const ConstMatrixView table : {embedding, head})
    hash.add_field(raw_bytes(std::span{table.data(), table.rows() * table.cols()}));
  for (const BlockVector vector : block_vectors) {
    for (const auto& values : client.of(vector)) hash.add_field(raw_bytes(values));
  }
  for (const ModelVector vector : model_vectors) {
    if (vector == ModelVector::final_norm || !client.of(vector).empty()) {
      hash.add_field(raw_bytes(client.of(vector)));
    }
  }
  return hash.finish();
}

}  // namespace

ModelFingerprint::ModelFingerprint(const ModelConfig& config, std::size_t blocks) {
  hash_.add_field("hippocrypt model v1").add_field(config.fingerprint()).add_u64(blocks);
}

void ModelFingerprint::add(const BlockWeights& block) {
  for (const Matrix& weights : block) add_matrix(hash_, weights);
}

Hash256 ModelFingerprint::finish(const Matrix& head) {
  if (head.size() != 0) add_matrix(hash_, head);
  return hash_.so_far();
}

Hash256 model_fingerprint(const ModelConfig& config, const BaseWeights& base) {
  return fingerprint_of(config, base, {});
}

Hash256 model_fingerprint(const Model& model, bool with_head) {
  const Matrix none;
  return fingerprint_of(model.config, model.base, with_head ? model.client.output_head() : none);
}

Hash256 model_identity(const Hash256& frozen, const ClientWeights& client) {
  return identity_of(frozen, client.embedding, client.head, client);
}

Hash256 identity_with_tables(const Hash256& frozen, const ClientWeights& client) {
  const ConstMatrixView embedding = client.embedding_table(), head = client.head_table();
  return identity_of(frozen, embedding,
                     head.data() == embedding.data() ? head.row_block(0, 0) : head, client);
}

}  // namespace hippocrypt::model
