#include "federation/adapter/adapter_factory.hpp"

#include <algorithm>

#include "base/byte_reader.hpp"
#include "base/gemm/gemm.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::federation {
namespace {

model::LoraInit init_of(AdapterMode mode) {
  switch (mode) {
    case AdapterMode::lora:
      return model::LoraInit::kaiming_uniform;
    case AdapterMode::ffa:
    case AdapterMode::rolora:
      return model::LoraInit::orthonormal;
    case AdapterMode::fed_sb:
      return model::LoraInit::orthonormal_core;
  }
  return model::LoraInit::orthonormal;
}

/// A basis of `rank` orthonormal columns needs as many rows.
Status check_basis(const model::LoraConfig& lora, const model::ModelConfig& model_config) {
  for (const model::LoraTarget target : lora.targets()) {
    const std::size_t out = model::lora_target_shape(model_config, target).out;
    if (lora.rank() <= out) continue;
    return Error{Errc::out_of_range,
                 "fed-sb needs a rank no larger than the outputs of every target, but " +
                     std::to_string(lora.rank()) + " is more than the " + std::to_string(out) +
                     " of " + lora.name_of(target) +
                     "; lower adapter.rank or leave that target out"};
  }
  return {};
}

}  // namespace

model::Trainable trainable_of(AdapterMode mode) {
  switch (mode) {
    case AdapterMode::ffa:
      return model::Trainable::b_only;
    case AdapterMode::lora:
    case AdapterMode::rolora:
      return model::Trainable::both;
    case AdapterMode::fed_sb:
      return model::Trainable::core;
  }
  return model::Trainable::b_only;
}

Result<model::LoraAdapter> make_initial_adapter(const FederationConfig& config,
                                                const model::ModelConfig& model_config) {
  if (model_config->is_encoder())
    HIPPOCRYPT_TRY_VOID(model::expect_decoder(config.model.path.string(), "be trained"));
  if (config.adapter.last_blocks() > model_config->blocks) {
    return Error{Errc::invalid_config,
                 "adapter.blocks is \"" + config.adapter.blocks + "\", but the model has only " +
                     std::to_string(model_config->blocks) + " layers; lower the number"};
  }
  model::LoraLiteral literal;
  literal.first_block = config.adapter.first_block(model_config->blocks);
  literal.targets.clear();
  literal.rank = config.adapter.rank;
  literal.alpha = config.adapter.alpha;
  for (const auto& name : config.adapter.targets) {
    HIPPOCRYPT_TRY(const auto target, model::lora_target_named(model_config->foreign, name));
    literal.targets.push_back(target);
  }
  HIPPOCRYPT_TRY(const auto lora, model::LoraConfig::create(literal, model_config));
  if (config.adapter.mode == AdapterMode::fed_sb) {
    HIPPOCRYPT_TRY_VOID(check_basis(lora, model_config));
  }
  auto adapter =
      model::initial_adapter(model_config, lora, init_of(config.adapter.mode), config.run.seed);
  if (!config.adapter.start.empty()) {
    HIPPOCRYPT_TRY_VOID(begin_with_start(config.adapter, model_config, adapter));
  }
  return adapter;
}

std::vector<float> gather_values(const model::LoraAdapter& adapter, model::Trainable trainable,
                                 const model::ModelConfig& model_config) {
  std::vector<float> values(model::trainable_count(model_config, adapter.config(), trainable));
  model::gather<float>(adapter, trainable, values);
  return values;
}

Result<std::vector<float>> values_of_file(const model::LoraAdapter& loaded,
                                          const model::LoraAdapter& start, AdapterMode mode,
                                          const model::ModelConfig& model_config) {
  if (loaded.config().rank() != start.config().rank() ||
      loaded.first_block() != start.first_block() ||
      loaded.config().targets() != start.config().targets()) {
    return Error{Errc::mismatch, "the adapter does not have the shapes of this run"};
  }
  if (mode != AdapterMode::fed_sb) {
    return gather_values(loaded, trainable_of(mode), model_config);
  }
  model::LoraAdapter cores = start;
  for (std::size_t block = cores.first_block(); block < cores.blocks(); ++block) {
    for (std::size_t i = 0; i < cores.shapes().size(); ++i) {
      auto& factors = cores.at(block, i);
      gemm<float>(Transpose::yes, factors.basis, Transpose::no, loaded.at(block, i).b,
                  factors.core.view());
    }
  }
  return gather_values(cores, trainable_of(mode), model_config);
}

Result<std::vector<float>> continued_values(const std::filesystem::path& folder,
                                            const model::LoraAdapter& start, AdapterMode mode,
                                            const model::ModelConfig& model_config) {
  HIPPOCRYPT_TRY(const auto loaded, model::load_lora_adapter(folder, model_config));
  auto values = values_of_file(loaded, start, mode, model_config);
  if (!values) return Error{values.error().code, folder.string() + ": " + values.error().detail};
  if (mode != AdapterMode::ffa && mode != AdapterMode::fed_sb) return values;
  for (std::size_t block = start.first_block(); block < start.blocks(); ++block) {
    for (std::size_t i = 0; i < start.shapes().size(); ++i) {
      const auto own = start.at(block, i).a.values(), found = loaded.at(block, i).a.values();
      if (std::equal(own.begin(), own.end(), found.begin(), found.end())) continue;
      return Error{
          Errc::mismatch,
          folder.string() +
              ": its frozen LoRA factor differs from this run's; both runs must have the same "
              "run.seed and the same [adapter] section"};
    }
  }
  return values;
}

Hash256 adapter_fingerprint(AdapterMode mode, const model::LoraAdapter& adapter,
                            const model::ModelConfig& model_config) {
  const auto values = gather_values(adapter, model::Trainable::both, model_config);
  Sha256 hash;
  hash.add_field("hippocrypt adapter v1")
      .add_u64(static_cast<std::uint64_t>(mode))
      .add_field(raw_bytes(values));
  if (mode != AdapterMode::fed_sb) return hash.finish();
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      hash.add_field(raw_bytes(adapter.at(block, i).basis.values()));
    }
  }
  return hash.finish();
}

}  // namespace hippocrypt::federation
