#pragma once
// The model as one hospital computes it. Gradient sources and held-out losses both work on it.

#include <filesystem>
#include <functional>
#include <limits>
#include <memory>

#include "federation/client/backend/hidden_states.hpp"
#include "federation/client/inputs/input_cache.hpp"
#include "federation/client/training/head_gradients.hpp"
#include "federation/client/training/local_part.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/client/training/micro_batch_size.hpp"
#include "federation/optimizer/phases.hpp"
#include "model/transformer/transformer.hpp"
#include "privacy/dp_sgd/privacy_engine.hpp"

namespace hippocrypt::federation {

/// The negative log-likelihood of some learned tokens, or of a head's rows.
struct LossSum {
  double loss = 0;
  std::size_t tokens = 0;
  std::vector<float> of_tokens = {};  ///< of a decoder's learned tokens, also if not finite

  double mean() const {
    return tokens > 0 ? loss / static_cast<double>(tokens)
                      : std::numeric_limits<double>::quiet_NaN();
  }
};

/// One worker thread owns it. The references must outlive it.
struct LocalModel {
  const FederationConfig& config;
  const model::ModelConfig& shape;
  const privacy::DpSgdParams& params;
  model::LinearOracle& backend;
  model::Transformer transformer;
  model::LoraAdapter adapter;  ///< It has the values that were loaded last.
  std::size_t threads = 1;
  /// Every micro-batch is filled with dummies, so that the time between a step's messages does not
  /// follow its batch.
  bool is_padded = false;
  std::filesystem::path spill_folder = {};
  TrainingPhases phases{config};
  Stage last_stage = phases.parts().last_stage();
  /// It leads the run's first stage, and holds its store.
  std::unique_ptr<LocalPart> first_part = first_local_part(config);
  StepRoom room = step_room(config.training, config.encryption);
  std::size_t tokens_in_memory = most_tokens_in_memory(config, shape);
  bool asks_server = steps_ask_server(config, shape);
  /// Unless steps ask a blind server, micro-batches have this size, and so many are computed at
  /// once.
  std::size_t local_tokens = micro_batch_tokens(config, shape, threads);
  std::size_t local_parallel = parallel_micro_batches(config, shape, threads);

  /// Unless it is empty, it replaces the embeddings of a batch that begins with these sequences: by
  /// DP-Forward's noisy ones, or by stored hidden states. It is not thread-safe.
  std::function<Status(model::Batch&, const HiddenStates::Sequences&)> inputs = {};
  /// With it, the steps of an activated adapter compute only answers. Without it, as in an external
  /// engine, they compute whole sequences.
  std::unique_ptr<InputCache> input_cache = {};
  /// A decoder has none.
  std::unique_ptr<const task::Head> head = first_part->task_head();
  Status engine_status = {};           ///< It has the error of an engine's last batch.
  std::uint64_t rejected_heldout = 0;  ///< It counts the losses that were not finite.
  /// Holds the task's examples, with the layers below the kept hidden states if there are any.
  model::PromptPrefix frozen_prefix = {};
  /// Holds them with all layers, under the adapter `prefix_values`. It is null without examples.
  std::shared_ptr<const model::PromptPrefix> prefix = {};
  std::vector<float> prefix_values = {};

  void load(std::span<const float> values) { model::scatter(values, phases.trainable(), adapter); }
  /// Returns the length of the adapter's flat form.
  std::size_t flat_size() const {
    return phases.whole().size(adapter) + adapter.names().size() + adapter.output().size();
  }
  /// Returns whether the stored features stand in for the model under the current adapter. It
  /// depends on public values only. A run without LoRA steps ignores changes to the LoRA values.
  bool features_apply() const {
    return last_stage.passes_model() ? first_part->has_store_for(adapter) : first_part->has_store();
  }
  const Whitening& whitening() const;
  /// Returns the head with the adapter's values, until those change.
  std::unique_ptr<const task::Head> loaded_head() const {
    return task::make_head(config.task, adapter.names().values(), config.head.learning_rate);
  }

  /// Returns the tokens of the longest sequence that the settings allow.
  std::size_t longest_sequence() const;
  /// Returns a sequence of no patient that takes `tokens` of a step's capacity, or fewer if it
  /// cannot be that long. For an activated adapter, it has the longest input that fits.
  TokenSequence step_dummy(std::size_t tokens) const;
  /// Computes `prefix` under the loaded adapter. It depends on no patient of the next batch.
  /// Errors: the backend's.
  Status update_prefix();
  /// Packs the units that `group` names, each with the weight of its mean loss, and pads them.
  MicroBatch pack(std::span<const DataUnit> units, const std::vector<std::size_t>& group) const;
  /// Returns the weight of a unit's clipped gradient, from its loss as pack() weighs it.
  double gradient_weight(const std::vector<TokenSequence>& sequences, double loss) const;
  /// Returns a unit's gradient for the sentence selector, or nothing if the adapter has none.
  std::vector<float> selector_gradient(std::span<const TokenSequence> sequences, double clip) const;
  /// Fills a micro-batch up to the size that a blind server sees.
  void add_dummies(MicroBatch& batch) const;
  /// Applies `inputs`, if there are any.
  Status replace_inputs(MicroBatch& batch) const;

  /// Takes one padded micro-batch through the layers below the adapter. Errors: the backend's.
  Result<Matrix> states_of(const HiddenStates::Sequences& sequences);
  /// Adds a held-out loss to `sum`, unless it is not finite.
  void count_loss(double loss, std::size_t tokens, LossSum& sum);
  /// Sums the head's losses of the documents that have these logits.
  LossSum sum_document_losses(Matrix logits, std::span<const TokenSequence> sequences);
  /// Sums the losses of `sequences` with adapter `values`, except those that are not finite.
  Result<LossSum> sum_losses(const std::vector<float>& values,
                             const std::vector<TokenSequence>& sequences);
  /// Does the same for the held-out notes from stored features, if those apply to `values`.
  Result<std::optional<LossSum>> stored_heldout_loss(const std::vector<float>& values,
                                                     const std::vector<TokenSequence>& heldout);
};

}  // namespace hippocrypt::federation
