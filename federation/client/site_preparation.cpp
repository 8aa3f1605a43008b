// What a LocalSite computes once, before its first evaluation.

#include <fmt/format.h>

#include <algorithm>

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/client/backend/layer_pass.hpp"
#include "federation/client/backend/scale_calibration.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/local_site.hpp"
#include "federation/client/state/first_adapter.hpp"
#include "federation/client/state/run_leftovers.hpp"
#include "federation/client/training/full_batch.hpp"
#include "federation/client/training/head_gradients.hpp"
#include "federation/common/activated_run.hpp"

namespace hippocrypt::federation {
namespace {

/// Adds what decides the hidden states besides the frozen matrices, and returns the hash.
Hash256 with_client_weights(Sha256& hash, const model::ClientWeights& weights) {
  hash.add_field(embedding_fingerprint(weights.embedding_table()));
  for (const model::BlockVector vector : model::block_vectors) {
    for (const auto& values : weights.of(vector)) hash.add_field(raw_bytes(values));
  }
  return hash.finish();
}

bool is_all_packed(const LocalSite& site, const model::ClientWeights& weights) {
  return !weights.packed_head.empty() && !site.config().encryption.uses_server();
}

/// Names what the hidden states before `block` are computed with.
Hash256 state_origin(const LocalSite& site, const HospitalOracle& oracle,
                     const model::ModelConfig& shape, const model::ClientWeights& weights,
                     std::size_t block) {
  Sha256 hash;
  hash.add_field(shape.fingerprint()).add_u64(block);
  oracle.identify(hash);
  // The identity of a packed model covers all of its weights.
  return is_all_packed(site, weights) ? hash.finish() : with_client_weights(hash, weights);
}

Hash256 with_prefix(const Hash256& origin, const model::PromptPrefix& prefix) {
  if (prefix.tokens.empty()) return origin;
  return Sha256{}.add_field(origin).add_field(raw_bytes(prefix.tokens)).finish();
}

HiddenStates::Sequences training_sequences(const LocalTrainer& trainer) {
  HiddenStates::Sequences sequences;
  for (const DataUnit& unit : trainer.units()) {
    for (const TokenSequence& sequence : unit.sequences) sequences.push_back(&sequence);
  }
  return sequences;
}

std::size_t filler_tokens(const FederationConfig& config, std::uint64_t longest) {
  const std::uint64_t bound = sent_token_bound(config);
  return bound == 0 ? longest : std::min(longest, bound);
}

std::filesystem::path states_file(const std::filesystem::path& folder, const LocalSite& site,
                                  const Hash256& origin) {
  return folder / fmt::format("{}-{:.16}.states", site.name(), to_hex(origin));
}

bool has_any_states(const std::filesystem::path& folder, const LocalSite& site) {
  for (const auto& path : folder_entries(folder)) {
    const std::string file = path.filename().string();
    if (file.starts_with(site.name() + "-") && file.ends_with(".states")) return true;
  }
  return false;
}

/// Points `source` to the states that a release without packed weights has left, if there are any.
Status adopt_unpacked_states(const LocalSite& site, const model::ModelConfig& shape,
                             const model::ClientWeights& weights, HiddenStates::Source& source) {
  const std::filesystem::path folder = source.file.parent_path();
  if (!is_all_packed(site, weights) || is_there(source.file) || !has_any_states(folder, site))
    return {};
  Sha256 hash;
  hash.add_field(shape.fingerprint()).add_u64(source.block);
  HIPPOCRYPT_TRY_VOID(
      identify_unpacked(site.config().encryption, site.config().model.path.string(), hash));
  HiddenStates::Source earlier = source;
  earlier.model = with_client_weights(hash, weights);
  earlier.file = states_file(folder, site, earlier.model);
  if (HiddenStates::open(earlier)) source = std::move(earlier);
  return {};
}

}  // namespace

std::filesystem::path LocalSite::cache_folder() const {
  if (options_.run_folder.empty()) return options_.ledger.parent_path();
  if (!config().training.cache.empty()) return config().training.cache;
  return (options_.run_folder / "..").lexically_normal() / hidden_states_folder;
}

Status LocalSite::prepare(HospitalOracle& oracle, const Watcher& watcher) {
  HIPPOCRYPT_TRY_VOID(try_engine(*model_));
  HIPPOCRYPT_TRY_VOID(prepare_scale(oracle));
  return prepare_states(oracle, watcher);
}

Status LocalSite::prepare_scale(HospitalOracle& oracle) {
  random_->seek("preparation", 0, 0, 0);
  if (!config().encryption.checks_scale()) return {};
  const model::Transformer transformer{model_config_, *weights_, oracle.get(), {options_.threads}};
  return calibrate_scale(oracle.get(), transformer, model_config_,
                         trainer_->adapter_of(start_values_));
}

Result<std::vector<float>> LocalSite::first_values() const {
  const auto kept = kept_first_adapter(options_.run_folder);
  if (kept.empty()) return start_values_;
  return continued_values(kept, trainer_->adapter_of(start_values_), config().adapter.mode,
                          model_config_);
}

std::filesystem::path LocalSite::features_folder() const {
  if (options_.run_folder.empty()) return {};
  return options_.run_folder / "hospitals" / name();
}

Status LocalSite::prepare_features(HospitalOracle& oracle, const model::LoraAdapter& first,
                                   const Watcher& watcher) {
  if (config().head.rounds == 0 || config().evaluation.only) return {};
  if (model().first_part->has_store_for(first)) return {};
  const FeatureSource source{
      config(), model_config_, *weights_,         oracle,           first,     trainer_->units(),
      heldout_, public_text_,  features_folder(), options_.threads, synthetic_};
  return model().first_part->open_store(source, watcher);
}

Status LocalSite::delete_at_end(const std::filesystem::path& cached) const {
  if (config().training.reuse_hidden_states || features_folder().empty()) return {};
  return note_cached_inputs(features_folder(), cached);
}

Status LocalSite::prepare_states(HospitalOracle& oracle, const Watcher& watcher) {
  if (model().phases.parts().stored_rows()) {
    HIPPOCRYPT_TRY(const auto first, first_values());
    return prepare_features(oracle, trainer_->adapter_of(first), watcher);
  }
  if (!model().last_stage.skips_inputs) return prepare_hidden_states(oracle, watcher);
  if (oracle.get().engine() != nullptr) return {};  // An external engine keeps no inputs.
  if (sends_inputs(config())) HIPPOCRYPT_TRY_VOID(prepare_hidden_states(oracle, watcher));
  return prepare_inputs(oracle, watcher);
}

Status LocalSite::prepare_inputs(HospitalOracle& oracle, const Watcher& watcher) {
  const std::size_t block = model_->adapter.first_block();
  const Hash256 origin = with_prefix(state_origin(*this, oracle, model_config_, *weights_, block),
                                     model_->frozen_prefix);
  InputFiles::Source source{states_file(cache_folder(), *this, origin).concat(".inputs"), origin,
                            InputShape::of(model_config_, block), training_sequences(*trainer_)};
  const bool needs_all =
      model_->asks_server || config().privacy.constant_time || options_.computes_all_inputs;
  const bool keeps =
      sends_inputs(config()) || config().training.hidden_states != StateKeeping::recompute;
  std::unique_ptr<InputFiles> files;
  if (keeps) {
    static_cast<void>(create_private_folder(cache_folder()));  // Opening reports a failure.
    auto opened = InputFiles::open(source);
    if (!opened && needs_all) return opened.error();
    if (!opened) watcher.note(inputs_not_stored(opened.error().detail));
    if (opened) files = std::move(opened).value();
    if (files) HIPPOCRYPT_TRY_VOID(delete_at_end(files->folder()));
  }
  HIPPOCRYPT_TRY_VOID(model_->update_prefix());
  model_->input_cache = std::make_unique<InputCache>(*model_, std::move(files));
  if (!keeps || !needs_all) return {};
  return model_->input_cache->compute_all(
      source.sequences, oracle, watcher.observer(),
      [this](std::size_t pass) { random_->seek("inputs", 0, pass, 0); });
}

Status LocalSite::prepare_hidden_states(HospitalOracle& oracle, const Watcher& watcher) {
  const std::size_t block = skipped_blocks(config(), model_config_);
  if (block == 0) return {};
  model::PromptPrefix& prefix = model_->frozen_prefix;
  const Hash256 origin =
      with_prefix(state_origin(*this, oracle, model_config_, *weights_, block), prefix);
  HiddenStates::Source source{states_file(cache_folder(), *this, origin),
                              origin,
                              block,
                              model_config_->hidden,
                              training_sequences(*trainer_),
                              prefix.tokens.size()};
  for (const TokenSequence& sequence : heldout_) source.sequences.push_back(&sequence);
  // Padding is made of stored sequences, so a hospital with an empty cohort needs one too.
  const TokenSequence filler =
      dummy_sequence(filler_tokens(config(), model_->longest_sequence()), nullptr);
  if (source.sequences.empty()) source.sequences.push_back(&filler);
  HIPPOCRYPT_TRY_VOID(adopt_unpacked_states(*this, model_config_, *weights_, source));
  HIPPOCRYPT_TRY_VOID(delete_at_end(source.file));

  Result<HiddenStates> states = HiddenStates::open(source);
  watcher.note(Notice::info(
      "hidden_states", fmt::format("{} the hidden states below layer {} in {}",
                                   states ? "found" : "computing", block, source.file.string())));
  if (!states) states = compute_states(source, oracle, watcher);
  if (!states) return states.error();
  remove_layer_files(source);
  HIPPOCRYPT_TRY(prefix.stream, states->prefix());
  prefix.layers.assign(block, {});
  model_->prefix.reset();
  states_ = std::move(*states);
  model_->inputs = std::bind_front(&HiddenStates::fill, &*states_);
  // Steps that no longer ask a server need no dummies.
  model_->is_padded &= model_->asks_server;
  return {};
}

Result<HiddenStates> LocalSite::compute_states(const HiddenStates::Source& source,
                                               HospitalOracle& oracle, const Watcher& watcher) {
  const bool by_layer = passes_by_layer(config().encryption);
  std::uint64_t tokens = 0;
  for (const TokenSequence* sequence : source.sequences) tokens += sequence->size();
  const std::uint64_t bytes = state_file_bytes(config().encryption, tokens, source.width);
  const char* const remedy =
      "name another folder with training.cache, or set training.hidden_states = \"recompute\"";
  HIPPOCRYPT_TRY_VOID(check_disk_for("the hidden states",
                                     bytes - std::min(bytes, layer_file_bytes(source)),
                                     source.file.parent_path(), remedy));
  const LayerPassInputs inputs{
      config(), model_config_, *weights_, oracle, model_->frozen_prefix.tokens, options_.threads};
  Result<HiddenStates> states = by_layer ? compute_by_layer(source, inputs, watcher.observer())
                                         : compute_by_micro_batch(source, oracle, watcher);
  if (states || states.error().code != Errc::io) return states;
  return Error{Errc::io, states.error().detail + "; " + remedy};
}

Result<HiddenStates> LocalSite::compute_by_micro_batch(const HiddenStates::Source& source,
                                                       HospitalOracle& oracle,
                                                       const Watcher& watcher) {
  HiddenStates::Work work;
  work.pass_tokens = model_->room.pass_tokens;
  if (config().encryption.uses_server()) {
    work.constant_passes = hidden_state_passes(config());
  } else {
    work.pass_tokens =
        std::max<std::size_t>(config().training.max_note_tokens, model_->local_tokens);
  }
  oracle.set_capacity(work.pass_tokens);
  if (model::PromptPrefix& prefix = model_->frozen_prefix; !prefix.tokens.empty()) {
    HIPPOCRYPT_TRY(prefix,
                   model_->transformer.extend_prefix({prefix.tokens}, nullptr, source.block));
    work.prefix = prefix.stream;
  }
  // A blind server's micro-batch can take minutes, so each of its products counts.
  const std::size_t remote = config().encryption.blocks_at_server(model_config_->blocks);
  const std::uint64_t layer_weights =
      model::parameter_counts(model_config_).frozen / model_config_->blocks;
  const std::uint64_t sent = work.constant_passes * std::min(remote, source.block) * layer_weights;
  WorkMeter meter{watcher.observer(), "computing the hidden states",
                  static_cast<double>(sent > 0 ? sent : source.sequences.size())};
  work.pass = [&](const HiddenStates::Sequences& sequences) -> Result<Matrix> {
    HIPPOCRYPT_TRY(Matrix states, model_->states_of(sequences));
    HIPPOCRYPT_TRY_VOID(meter.advance(sent > 0 ? 0 : static_cast<double>(sequences.size())));
    return states;
  };
  HIPPOCRYPT_TRY_VOID(meter.advance(0));
  oracle.set_listener([&meter](double weights) { return meter.advance(weights); });
  Result<HiddenStates> states = HiddenStates::compute(source, work);
  oracle.set_listener({});
  return states;
}

}  // namespace hippocrypt::federation
