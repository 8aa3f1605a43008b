#include "model/linear/packed_model.hpp"

#include <algorithm>

#include "base/byte_reader.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::uint64_t least_packed_weights = std::uint64_t{1} << 24;
/// An encoder has no output head, which takes most of a small decoder's time.
constexpr std::uint64_t least_packed_encoder_weights = std::uint64_t{1} << 22;
/// Up to this PackedWeights::coarse_error, single bytes give LoRA gradients a cosine of 0.996 with
/// those of float32 (model/linear/README.md).
constexpr float most_coarse_error = 0.055F;

/// Later layers amplify the errors of the first ones, so the first third gets a second byte for
/// each weight, as far as that takes little memory. In an encoder, two thirds do.
Precision finest_precision(const ModelConfig& config, std::size_t block) {
  constexpr std::uint64_t most_second_bytes = std::uint64_t{1} << 28;
  const std::uint64_t fitting =
      most_second_bytes / (parameter_counts(config).frozen / config->blocks);
  const std::size_t wanted = (config->is_encoder() ? 2 : 1) * config->blocks / 3;
  return block < std::min<std::uint64_t>(fitting, wanted) ? Precision::wide_both
                                                          : Precision::wide_inputs;
}

/// The most frequent words have most of the probability, so their logits matter most.
Precision head_precision(std::size_t row) {
  return row < 4 * packed_head_rows ? Precision::wide_both : Precision::bytes;
}

Result<ConstMatrixView> take_table(ByteReader& reader, const ModelConfig& config) {
  HIPPOCRYPT_TRY(const ByteView bytes, reader.take(config->vocab * config->hidden * sizeof(float)));
  return ConstMatrixView{static_cast<const float*>(static_cast<const void*>(bytes.data())),
                         config->vocab, config->hidden};
}

/// Reads the matrices from the layer model.weights.first_block on, and the head.
Status view_packed_matrices(ByteReader& reader, const ModelConfig& config, PackedModel& model) {
  const bool is_coarse = model.weights.coarse_error <= most_coarse_error;
  const std::vector<PackedLayout> layouts = packed_layouts(config);
  for (std::size_t i = model.weights.first_block * linear_group_count; i < layouts.size(); ++i) {
    HIPPOCRYPT_TRY(const ByteView own, reader.take(layouts[i].size));
    HIPPOCRYPT_TRY(const PackedMatrix matrix, is_coarse ? view_coarsely(own, layouts[i])
                                                        : PackedMatrix::view(own, layouts[i]));
    const bool is_head = i >= config->blocks * linear_group_count;
    (is_head ? model.client.packed_head : model.weights.matrices).push_back(matrix);
  }
  return {};
}

}  // namespace

Status view_client_weights(ByteReader& reader, const ModelConfig& config, const SharedBytes& bytes,
                           ClientWeights& client) {
  HIPPOCRYPT_TRY(const ConstMatrixView embedding, take_table(reader, config));
  client.mapped = ClientWeights::MappedTables{bytes, embedding, embedding};
  if (!config->tied_head) {
    HIPPOCRYPT_TRY(client.mapped->head, take_table(reader, config));
  }
  for (const BlockVector vector : block_vectors) {
    if (!has_vector(vector, config.literal())) continue;
    client.of(vector).resize(config->blocks);
    for (auto& values : client.of(vector)) {
      HIPPOCRYPT_TRY(values, reader.read_list<float>(size_of(vector, config)));
    }
  }
  for (const ModelVector vector : model_vectors) {
    if (size_of(vector, config) == 0) continue;
    HIPPOCRYPT_TRY(client.of(vector), reader.read_list<float>(size_of(vector, config)));
  }
  return {};
}

Status write_client_weights(const ClientWeights& client, const ByteSink& write) {
  HIPPOCRYPT_TRY_VOID(write(raw_bytes(client.embedding.values())));
  HIPPOCRYPT_TRY_VOID(write(raw_bytes(client.head.values())));
  for (const BlockVector vector : block_vectors) {
    for (const auto& values : client.of(vector)) HIPPOCRYPT_TRY_VOID(write(raw_bytes(values)));
  }
  for (const ModelVector vector : model_vectors) {
    HIPPOCRYPT_TRY_VOID(write(raw_bytes(client.of(vector))));
  }
  return {};
}

bool gains_by_packing(const ModelConfig& config) {
  return parameter_counts(config).frozen >=
         (config->is_encoder() ? least_packed_encoder_weights : least_packed_weights);
}

std::vector<PackedLayout> packed_layouts(const ModelConfig& config) {
  std::vector<PackedLayout> layouts;
  for (const LinearSite site : linear_sites(0, config->blocks)) {
    layouts.emplace_back(config.out_features(site.group), config.in_features(site.group),
                         finest_precision(config, site.block));
  }
  if (config->is_encoder()) return layouts;
  for (std::size_t row = 0; row < config->vocab; row += packed_head_rows) {
    layouts.emplace_back(std::min(packed_head_rows, config->vocab - row), config->hidden,
                         head_precision(row));
  }
  return layouts;
}

std::uint64_t packed_model_bytes(const ModelConfig& config) {
  std::uint64_t bytes =
      (parameter_counts(config).client() + 1) * sizeof(float) + 2 * sizeof(Hash256);
  for (const PackedLayout& layout : packed_layouts(config)) bytes += layout.size;
  return bytes;
}

Result<PackedModel> view_packed_model(const ModelConfig& config, const SharedBytes& bytes) {
  if (bytes->size() != packed_model_bytes(config)) {
    return Error{Errc::malformed, "a packed model does not have the size of its shape"};
  }
  PackedModel model{{}, {bytes, {}}};
  HIPPOCRYPT_TRY(model.weights.coarse_error, ByteReader{bytes->last(sizeof(float))}.read<float>());
  ByteReader reader{*bytes};
  HIPPOCRYPT_TRY_VOID(view_packed_matrices(reader, config, model));
  HIPPOCRYPT_TRY_VOID(view_client_weights(reader, config, bytes, model.client));
  for (Hash256* hash : {&model.weights.fingerprint, &model.weights.identity}) {
    HIPPOCRYPT_TRY(const ByteView own, reader.take(hash->size()));
    std::ranges::copy(own, hash->begin());
  }
  return model;
}

std::uint64_t last_layers_bytes(const ModelConfig& config, std::size_t count) {
  const std::vector<PackedLayout> layouts = packed_layouts(config);
  std::uint64_t bytes = 0;
  for (std::size_t i = (config->blocks - count) * linear_group_count; i < layouts.size(); ++i)
    bytes += layouts[i].size;
  return bytes;
}

ByteView last_layers_of(const ModelConfig& config, const PackedWeights& whole, std::size_t count) {
  return whole.bytes->first(last_layers_bytes(config, config->blocks))
      .last(last_layers_bytes(config, count));
}

Result<PackedModel> view_last_layers(const ModelConfig& config, const SharedBytes& bytes,
                                     std::size_t count, float coarse_error) {
  PackedModel model{{}, {bytes, {}}};
  model.weights.coarse_error = coarse_error;
  model.weights.first_block = config->blocks - count;
  ByteReader reader{*bytes};
  HIPPOCRYPT_TRY_VOID(view_packed_matrices(reader, config, model));
  return model;
}

std::shared_ptr<const PackedWeights> finer_weights(const ModelConfig& config,
                                                   const PackedWeights& weights) {
  if (weights.coarse_error > most_coarse_error) return nullptr;
  auto finer = std::make_shared<PackedWeights>(weights);
  const std::vector<PackedLayout> layouts = packed_layouts(config);
  ByteReader reader{*weights.bytes};  // view_packed_model() has checked them.
  for (std::size_t i = 0; i < finer->matrices.size(); ++i) {
    finer->matrices[i] =
        PackedMatrix::view(reader.take(layouts[i].size).value(), layouts[i]).value();
  }
  return finer;
}

Result<PackedMatrix> view_coarsely(ByteView bytes, const PackedLayout& layout) {
  const PackedLayout coarse{layout.rows, layout.cols, Precision::bytes};
  return PackedMatrix::view(bytes.first(coarse.size), coarse);
}

}  // namespace hippocrypt::model
