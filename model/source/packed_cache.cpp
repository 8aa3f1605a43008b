#include "model/source/packed_cache.hpp"

#include <fmt/format.h>

#include <utility>

#include "base/byte_reader.hpp"
#include "base/parallel.hpp"
#include "model/files/model_cache.hpp"
#include "model/linear/model_packer.hpp"

namespace hippocrypt::model {

Result<PackedModel> open_packed_weights(const std::filesystem::path& place,
                                        const ModelConfig& config, const PackingOptions& options,
                                        const SequenceFrame& frame) {
  const WorkObserver observer{options.note, options.is_stopped};
  const auto pack = [&](const ByteSink& write) -> Status {
    ModelPacker packer{config, write, machine_threads(), frame};
    const auto sink = [&](Model& model, std::uint32_t block) {
      return packer.add_block(model, block);
    };
    HIPPOCRYPT_TRY(const Model rest, read_by_layer(place, config, options.layers, observer,
                                                   "packing the model", sink));
    return packer.finish(rest);
  };
  CachedForm form{{0x4d505048, 1},  // "HPPM"
                  (options.layers > 0 ? fmt::format("-{}", options.layers) : "") + ".packed",
                  {},
                  packed_model_bytes(config),
                  "the packed model",
                  "packing the model for local compute",
                  pack};
  form.source.add_field(config.fingerprint());
  if (config->is_encoder())
    form.source.add_field(raw_bytes(frame.prefix)).add_field(raw_bytes(frame.suffix));
  HIPPOCRYPT_TRY(const SharedBytes bytes,
                 open_cached_form(place, std::move(form), options.cache, observer));
  return view_packed_model(config, bytes);
}

}  // namespace hippocrypt::model
