#include "federation/adapter/adapter_factory.hpp"

#include <algorithm>

#include "base/byte_reader.hpp"
#include "base/gemm/gemm.hpp"
#include "federation/adapter/frozen_factor.hpp"
#include "federation/adapter/matrix_scales.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/common/parts/parts.hpp"
#include "model/files/adapter_lora.hpp"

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

/// Returns `loaded` in the shape `wanted`, which differs only by more room for an output adapter or
/// by a sentence selector. Errors: mismatch (it has less room).
Result<model::LoraAdapter> with_output_of(const model::LoraAdapter& loaded,
                                          const model::LoraConfig& wanted,
                                          const model::ModelConfig& model_config) {
  const model::OutputRows output = output_rows_of(&loaded);
  if (output.tokens.size() > wanted.output().slots) {
    return Error{Errc::mismatch,
                 "the adapter changes the logits of more tokens than this run can keep; keep its "
                 "run's head.output_tokens, or begin a new run from it with adapter.start"};
  }
  model::LoraAdapter adapter{model_config, wanted};
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i)
      adapter.at(block, i) = loaded.at(block, i);
  }
  std::ranges::copy(loaded.head().values(), adapter.head().data());
  wanted.output().initialize(adapter.output().values());
  wanted.output().write(output, adapter.output().values());
  return adapter;
}

}  // namespace

Result<model::LoraAdapter> make_initial_adapter(const FederationConfig& config,
                                                const model::ModelConfig& model_config) {
  const Parts parts{config};
  if (model_config->is_encoder() && parts.readout().generates) {
    return Error{Errc::unsupported,
                 config.model.path.string() +
                     " is an encoder, which learns only extraction and classification; set "
                     "task.type to one of them, choose a decoder, or use a fine-tuned encoder as "
                     "it is with `hippocrypt extract` or `hippocrypt classify`"};
  }
  model::LoraLiteral literal{.targets = {}};
  if (!config.adapter.start.empty()) {
    // The run carries what it does not train, except a selector, which its settings must name.
    HIPPOCRYPT_TRY(const auto start, model::load_lora_adapter(config.adapter.start, model_config));
    literal = start.config().literal();
    literal.has_selector = false;
  }
  for (const auto& part : parts) {
    HIPPOCRYPT_TRY_VOID(part->add_shape(model_config, literal));
    part->add_training_room(literal);
  }
  HIPPOCRYPT_TRY(const auto lora, model::LoraConfig::create(literal, model_config));
  if (config.adapter.mode == AdapterMode::fed_sb) {
    HIPPOCRYPT_TRY_VOID(check_basis(lora, model_config));
  }
  auto adapter =
      model::initial_adapter(model_config, lora, init_of(config.adapter.mode), config.run.seed);
  for (const auto& part : parts) part->initialize(adapter);
  if (!config.adapter.start.empty()) {
    HIPPOCRYPT_TRY_VOID(begin_with_start(config, model_config, adapter));
  }
  HIPPOCRYPT_TRY_VOID(scale_factors(config.model.matrix_scales, adapter));
  if (!config.adapter.frozen_factor->empty())
    HIPPOCRYPT_TRY_VOID(load_frozen_factor(*config.adapter.frozen_factor, adapter));
  return adapter;
}

Result<model::LoraAdapter> with_output_of_run(model::LoraAdapter loaded,
                                              const FederationConfig& config,
                                              const model::ModelConfig& model_config) {
  model::LoraLiteral trained = loaded.config().literal();
  for (const auto& part : Parts{config}) part->add_training_room(trained);
  if (!trained.trains_output) return loaded;
  HIPPOCRYPT_TRY(const auto wanted, model::LoraConfig::create(std::move(trained), model_config));
  return with_output_of(loaded, wanted, model_config);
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
  if (loaded.config().head() != start.config().head()) {
    return Error{Errc::mismatch,
                 "the adapter's head does not fit this run; use the same head.layer, and the same "
                 "kinds or labels, or begin a new run from it with adapter.start"};
  }
  if (loaded.config().rank() != start.config().rank() ||
      loaded.first_block() != start.first_block() ||
      loaded.config().targets() != start.config().targets()) {
    return Error{Errc::mismatch,
                 "the adapter does not have the shapes of this run; keep its run's rank, layers, "
                 "targets and effort, or begin a new run from it with adapter.start"};
  }
  if (loaded.config().invocation() != start.config().invocation()) {
    return Error{Errc::mismatch,
                 "the adapter is not activated as this run's is; keep its run's "
                 "adapter.invocation_tokens"};
  }
  if (loaded.config().has_selector() && !start.config().has_selector()) {
    return Error{Errc::mismatch,
                 "the adapter has a sentence selector, which this run would lose; set "
                 "adapter.sentence_selector = true"};
  }
  if (loaded.config().has_output() || start.config().has_output()) {
    HIPPOCRYPT_TRY(const auto fitted, with_output_of(loaded, start.config(), model_config));
    return gather_values(fitted, trainable_of(mode), model_config);
  }
  if (mode != AdapterMode::fed_sb) {
    std::vector<float> values = gather_values(loaded, trainable_of(mode), model_config);
    // A selector that the file lacks begins at zero.
    values.resize(model::trainable_count(model_config, start.config(), trainable_of(mode)));
    return values;
  }
  model::LoraAdapter cores = start;
  std::ranges::copy(loaded.head().values(), cores.head().data());
  cores.names() = loaded.names();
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
  return continued_values(loaded, folder, start, mode, model_config);
}

Result<std::vector<float>> continued_values(const model::LoraAdapter& loaded,
                                            const std::filesystem::path& folder,
                                            const model::LoraAdapter& start, AdapterMode mode,
                                            const model::ModelConfig& model_config) {
  auto values = values_of_file(loaded, start, mode, model_config);
  if (!values) return values.error().with_detail(folder.string() + ": " + values.error().detail);
  if (mode != AdapterMode::ffa && mode != AdapterMode::fed_sb) return values;
  for (std::size_t block = start.first_block(); block < start.blocks(); ++block) {
    for (std::size_t i = 0; i < start.shapes().size(); ++i) {
      const auto own = start.at(block, i).a.values(), found = loaded.at(block, i).a.values();
      if (std::equal(own.begin(), own.end(), found.begin(), found.end())) continue;
      return Error{
          Errc::mismatch,
          folder.string() +
              ": its frozen LoRA factor differs from this run's; both runs must have the same "
              "run.seed, the same model.matrix_scales and the same [adapter] section"};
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
  if (adapter.config().has_head()) hash.add(adapter.config().fingerprint());
  if (mode != AdapterMode::fed_sb) return hash.finish();
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      hash.add_field(raw_bytes(adapter.at(block, i).basis.values()));
    }
  }
  return hash.finish();
}

}  // namespace hippocrypt::federation
