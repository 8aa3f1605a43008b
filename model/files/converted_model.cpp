#include "model/files/converted_model.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "base/byte_reader.hpp"
#include "base/parallel.hpp"
#include "model/core/model_fingerprint.hpp"
#include "model/files/model_cache.hpp"
#include "model/files/open_weights.hpp"
#include "model/linear/composed_weights.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::uint32_t int8_magic = 0x38495048, hospital_magic = 0x53485048;
constexpr std::size_t int8_alignment = 64;

/// Reads the model once, and shows each layer to the sink.
using LayerReader = std::function<Result<const Model*>(const BlockSink&)>;

/// Returns the matrices that are known once a layer has been read.
std::vector<LinearSite> sites_after(std::uint32_t block, bool composed) {
  std::vector<LinearSite> sites = linear_sites(block, 1, {.composed = composed});
  if (composed && block > 0) sites.push_back({block - 1, LinearGroup::down_qkv});
  return sites;
}

/// Returns the matrices in the order of the form.
std::vector<LinearSite> stored_sites(const ModelConfig& config, bool composed) {
  std::vector<LinearSite> sites;
  for (std::uint32_t block = 0; block < config->blocks; ++block) {
    for (const LinearSite site : sites_after(block, composed)) sites.push_back(site);
  }
  return sites;
}

std::size_t stored_bytes(std::size_t rows, std::size_t cols) {
  return (rows * (sizeof(float) + cols) + int8_alignment - 1) / int8_alignment * int8_alignment;
}

std::uint64_t int8_model_bytes(const ModelConfig& config, bool composed) {
  std::uint64_t bytes = 2 * sizeof(Hash256);
  for (const LinearSite site : stored_sites(config, composed))
    bytes += stored_bytes(config.out_features(site.group), config.in_features(site.group));
  return bytes;
}

Status write_int8(const Matrix& weights, const ByteSink& write) {
  HIPPOCRYPT_TRY(QuantizedMatrix matrix, quantize_rows(weights));
  HIPPOCRYPT_TRY_VOID(write(raw_bytes(matrix.row_scale)));
  matrix.values.resize(stored_bytes(matrix.rows, matrix.cols) - matrix.rows * sizeof(float));
  return write(raw_bytes(matrix.values));
}

Status write_int8_model(const ModelConfig& config, bool composed, const LayerReader& read,
                        const ByteSink& write) {
  ModelFingerprint hash{config, config->blocks};
  Matrix down;  // of the layer before, which a composed matrix needs
  const auto sink = [&](Model& model, std::uint32_t block) -> Status {
    hash.add(model.base.blocks[block]);
    if (composed && block > 0) model.base.at({block - 1, LinearGroup::down}) = std::move(down);
    for (const LinearSite site : sites_after(block, composed)) {
      HIPPOCRYPT_TRY_VOID(is_composed(site.group)
                              ? write_int8(composed_matrix(model, site, machine_threads()), write)
                              : write_int8(model.base.at(site), write));
    }
    if (block > 0) model.base.blocks[block - 1] = {};
    if (composed) down = model.base.at({block, LinearGroup::down});
    return {};
  };
  HIPPOCRYPT_TRY(const Model* const rest, read(sink));
  HIPPOCRYPT_TRY_VOID(write(hash.finish({})));
  return write(hash.finish(rest->client.output_head()));
}

Hash256 hash_before_end(ByteView bytes, std::size_t hashes_after) {
  Hash256 hash{};
  std::ranges::copy(bytes.last((hashes_after + 1) * hash.size()).first(hash.size()), hash.begin());
  return hash;
}

/// The pages of a matrix leave the process when its last view does.
FrozenWeights view_int8_model(const ModelConfig& config, OfferedSites offered,
                              const SharedBytes& bytes) {
  const auto read = [config, bytes, sites = stored_sites(config, offered.composed)](
                        LinearSite wanted) -> Result<QuantizedView> {
    ByteView rest = *bytes;
    for (const LinearSite site : sites) {
      const std::size_t rows = config.out_features(site.group),
                        cols = config.in_features(site.group);
      const ByteView own = rest.first(stored_bytes(rows, cols));
      rest = rest.subspan(own.size());
      if (site != wanted) continue;
      const auto* const scales = static_cast<const float*>(static_cast<const void*>(own.data()));
      const auto release = [bytes, own](const void*) { release_mapped_pages(own); };
      return QuantizedView{rows,
                           cols,
                           {reinterpret_cast<const std::int8_t*>(scales + rows), rows * cols},
                           {scales, rows},
                           {scales, release}};
    }
    return Error{Errc::mismatch, "the model was converted without this matrix"};
  };
  return {hash_before_end(*bytes, 1), offered, read};
}

std::size_t residual_channels(const ModelConfig& config, LinearGroup group, std::size_t asked) {
  return std::min(asked, config.in_features(group) / least_inputs_a_channel);
}

std::size_t hospital_form_bytes(const ModelConfig& config, std::size_t exact_channels) {
  std::size_t words = parameter_counts(config).client();
  for (const auto [block, group] : linear_sites(0, config->blocks))
    words += residual_channels(config, group, exact_channels) * (1 + config.out_features(group));
  return words * sizeof(float) + sizeof(Hash256);
}

Result<ChannelResiduals> read_residuals(ByteReader& reader, const ModelConfig& config,
                                        std::size_t exact_channels) {
  ChannelResiduals residuals(exact_channels > 0 ? config->blocks : 0);
  for (const auto [block, group] : linear_sites(0, residuals.size())) {
    ChannelResidual& residual = residuals[block][static_cast<std::size_t>(group)];
    const std::size_t count = residual_channels(config, group, exact_channels);
    HIPPOCRYPT_TRY(residual.channels, reader.read_list<std::uint32_t>(count));
    if (count > 0 && std::ranges::max(residual.channels) >= config.in_features(group))
      return Error{Errc::malformed, "the converted model is damaged; delete it from the cache"};
    residual.values = Matrix{config.out_features(group), count};
    HIPPOCRYPT_TRY(const auto values, reader.read_list<float>(residual.values.size()));
    std::ranges::copy(values, residual.values.data());
  }
  return residuals;
}

class Converter {
 public:
  Converter(std::filesystem::path place, const ModelConfig& config,
            const ConversionOptions& options)
      : place_{std::move(place)}, config_{config}, options_{options} {}

  /// If the model must be read for it, `also` sees each layer too.
  Result<SharedBytes> int8_form(const BlockSink& also = {}) {
    const bool composed = options_.offered.composed;
    if (composed) HIPPOCRYPT_TRY_VOID(check_composable(config_));
    const auto read_for_both = [&](const BlockSink& sink) {
      return read([&](Model& model, std::uint32_t block) -> Status {
        if (also) HIPPOCRYPT_TRY_VOID(also(model, block));
        return sink(model, block);
      });
    };
    const auto write = [&](const ByteSink& to) {
      return write_int8_model(config_, composed, read_for_both, to);
    };
    return open({{int8_magic, 2},
                 composed ? "-composed.int8" : ".int8",
                 {},
                 int8_model_bytes(config_, composed),
                 "the model in int8",
                 "converting the model to int8 for the blind server",
                 write},
                "server");
  }

  Result<SharedBytes> hospital_form(const SequenceFrame& frame) {
    CachedForm form{{hospital_magic, 1},
                    '-' + std::to_string(options_.exact_channels) + ".part",
                    {},
                    hospital_form_bytes(config_, options_.exact_channels),
                    "the hospital's part of the model",
                    "making the hospital's part of the model",
                    [&](const ByteSink& write) { return write_hospital_form(frame, write); }};
    if (config_->is_encoder())
      form.source.add_field(raw_bytes(frame.prefix)).add_field(raw_bytes(frame.suffix));
    return open(std::move(form), "hospital");
  }

  /// Holds the server's form if that was opened on the way.
  SharedBytes int8;

 private:
  /// Each form has a folder, and so a lock, of its own.
  Result<SharedBytes> open(CachedForm form, const char* folder) const {
    if (!gains_by_packing(config_)) return make_form_in_memory(form);
    form.source.add_field(config_.fingerprint());
    return open_cached_form(place_, std::move(form),
                            options_.cache.empty() ? options_.cache : options_.cache / folder,
                            options_.observer);
  }

  Result<const Model*> read(const BlockSink& sink) {
    HIPPOCRYPT_TRY(
        rest_, read_by_layer(place_, config_, 0, options_.observer, "converting the model", sink));
    return &*rest_;
  }

  Status write_hospital_form(const SequenceFrame& frame, const ByteSink& write) {
    std::optional<ResidualFinder> finder;
    std::uint32_t done = 0;  // A reading starts again if the cache fails in its middle.
    const auto sink = [&](Model& model, std::uint32_t block) -> Status {
      if (options_.exact_channels == 0) return {};
      if (block == 0) finder.emplace(model, options_.exact_channels, machine_threads(), frame);
      HIPPOCRYPT_TRY(const auto residuals, finder->next_block());
      if (block < done) return {};
      ++done;
      for (const ChannelResidual& residual : residuals) {
        HIPPOCRYPT_TRY_VOID(write(raw_bytes(residual.channels)));
        HIPPOCRYPT_TRY_VOID(write(raw_bytes(residual.values.values())));
      }
      return {};
    };
    rest_.reset();
    HIPPOCRYPT_TRY(int8, int8_form(sink));
    if (!rest_) HIPPOCRYPT_TRY_VOID(read(sink));
    HIPPOCRYPT_TRY_VOID(write_client_weights(rest_->client, write));
    return write(model_identity(hash_before_end(*int8, 1), rest_->client));
  }

  const std::filesystem::path place_;
  const ModelConfig& config_;
  const ConversionOptions& options_;
  std::optional<Model> rest_;  ///< the weights that are in no layer, once the model has been read
};

}  // namespace

Result<FrozenWeights> open_frozen_weights(const std::string& spec, const ModelConfig& config,
                                          const ConversionOptions& options) {
  HIPPOCRYPT_TRY(const std::filesystem::path place, locate_model(spec));
  HIPPOCRYPT_TRY(const SharedBytes bytes, Converter(place, config, options).int8_form());
  return view_int8_model(config, options.offered, bytes);
}

Result<ConvertedModel> open_converted_model(const std::string& spec, const ModelConfig& config,
                                            const ConversionOptions& options,
                                            const SequenceFrame& frame, ClientWeights& client) {
  HIPPOCRYPT_TRY(const std::filesystem::path place, locate_model(spec));
  Converter converter{place, config, options};
  HIPPOCRYPT_TRY(const SharedBytes own, converter.hospital_form(frame));
  HIPPOCRYPT_TRY(const SharedBytes int8,
                 converter.int8 ? Result<SharedBytes>{converter.int8} : converter.int8_form());
  ByteReader reader{*own};
  HIPPOCRYPT_TRY(ChannelResiduals residuals,
                 read_residuals(reader, config, options.exact_channels));
  HIPPOCRYPT_TRY_VOID(view_client_weights(reader, config, own, client));
  release_mapped_pages(*own);
  return ConvertedModel{view_int8_model(config, options.offered, int8),
                        {options.exact_channels, std::move(residuals), hash_before_end(*int8, 1),
                         hash_before_end(*int8, 0)},
                        hash_before_end(*own, 0)};
}

}  // namespace hippocrypt::model
