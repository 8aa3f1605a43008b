#include "federation/client/training/local_model.hpp"

#include <algorithm>
#include <cmath>

#include "base/flush_denormals.hpp"
#include "federation/client/features/feature_encoder.hpp"
#include "model/transformer/external_engine.hpp"

namespace hippocrypt::federation {
namespace {

/// Returns about the tokens of two lines of facts. An empty answer has two tokens, whose mean loss
/// would outweigh the facts of other patients after clipping, and teach the model to find nothing.
std::size_t least_loss_divisor(const FederationConfig& config) {
  const bool has_lines = config.task.answer == task::AnswerFormat::lines;
  return has_lines && is_private(config.privacy) ? 12 : 1;
}

std::size_t loss_divisor(const FederationConfig& config,
                         const std::vector<TokenSequence>& sequences) {
  return std::max(predicted_tokens(sequences), least_loss_divisor(config));
}

/// Returns the result of `work`, whose products belong together.
template <class T>
Result<T> compute_whole(model::LinearOracle& backend, const std::function<Result<T>()>& work) {
  T result{};
  HIPPOCRYPT_TRY_VOID(backend.run_whole([&]() -> Status {
    HIPPOCRYPT_TRY(result, work());
    return {};
  }));
  return result;
}

/// Makes each sequence a unit of its own.
MicroBatch one_by_one(const HiddenStates::Sequences& sequences, float weight) {
  MicroBatch batch;
  for (const TokenSequence* sequence : sequences) batch.append({*sequence}, weight);
  batch.units = sequences.size();
  return batch;
}

}  // namespace

const Whitening& LocalModel::whitening() const {
  HIPPOCRYPT_CHECK(first_part->whitening() != nullptr, "the site was not prepared");
  return *first_part->whitening();
}

std::size_t LocalModel::longest_sequence() const {
  return std::min<std::size_t>(config.training.max_note_tokens,
                               shape->max_context - frozen_prefix.tokens.size());
}

TokenSequence LocalModel::step_dummy(std::size_t tokens) const {
  const std::size_t longest = longest_sequence();
  if (!last_stage.skips_inputs) return dummy_sequence(std::min(longest, tokens), head.get());
  TokenSequence dummy = dummy_sequence(longest, nullptr);
  take_as_input(dummy, longest - std::min({tokens, room.max_unit_tokens, longest / 4 + 1}));
  return dummy;
}

Status LocalModel::update_prefix() {
  if (frozen_prefix.tokens.empty() || (prefix && last_stage.skips_inputs)) return {};
  std::vector<float> values = phases.whole().values(adapter);
  // What a blind server sees must not depend on the values.
  if (prefix && !asks_server && values == prefix_values) return {};
  const FloatMode mode = flush_denormals();
  HIPPOCRYPT_TRY(auto computed,
                 transformer.extend_prefix(frozen_prefix, &adapter, adapter.blocks()));
  prefix = std::make_shared<const model::PromptPrefix>(std::move(computed));
  prefix_values = std::move(values);
  if (auto* worker = dynamic_cast<model::DecodingEngine*>(backend.engine()))
    worker->detach_prefix(prefix->tokens);
  return {};
}

MicroBatch LocalModel::pack(std::span<const DataUnit> units,
                            const std::vector<std::size_t>& group) const {
  MicroBatch batch;
  batch.skips_inputs = input_cache != nullptr;
  batch.packed.head_takes_all = is_padded;
  batch.packed.prefix = prefix;
  batch.units = group.size();
  for (const std::size_t unit : group) {
    const std::vector<TokenSequence>& sequences = units[unit].sequences;
    batch.append(sequences, 1.0F / static_cast<float>(loss_divisor(config, sequences)));
  }
  if (is_padded) add_dummies(batch);
  // An empty micro-batch takes the same steps: one token, nothing predicted.
  if (batch.tokens() == 0 && batch.skips_inputs) batch.append({dummy_sequence(1, nullptr)}, 0);
  if (batch.tokens() == 0) model::append_sequence(batch.packed, {0}, 0);
  return batch;
}

double LocalModel::gradient_weight(const std::vector<TokenSequence>& sequences, double loss) const {
  if (config.training.full_weight_loss == 0) return 1;
  const double of_answer = loss * static_cast<double>(loss_divisor(config, sequences)) /
                           static_cast<double>(sequences.size());
  const double share = std::fmin(of_answer / config.training.full_weight_loss, 1.0);
  return share * share;
}

std::vector<float> LocalModel::selector_gradient(std::span<const TokenSequence> sequences,
                                                 double clip) const {
  if (!adapter.config().has_selector()) return {};
  std::vector<float> gradient(model::SentenceSelector::size);
  const model::SentenceSelector selector = selector_of(adapter);
  for (const TokenSequence& sequence : sequences)
    selector.add_gradient(sequence.labelled_input, gradient);
  model::SentenceSelector::fit_to_clip(gradient, clip);
  return gradient;
}

void LocalModel::add_dummies(MicroBatch& batch) const {
  while (batch.tokens() < room.pass_tokens) {
    const std::size_t tokens = std::min(longest_sequence(), room.pass_tokens - batch.tokens());
    TokenSequence dummy =
        batch.skips_inputs ? step_dummy(tokens) : dummy_sequence(tokens, head.get());
    const float weight = 1.0F / static_cast<float>(dummy.adapted_tokens());
    batch.append({std::move(dummy)}, weight);
  }
}

Status LocalModel::replace_inputs(MicroBatch& batch) const {
  if (!inputs) return {};
  FeatureWindows sequences;
  for (std::size_t i = 0; i < batch.units; ++i) add_windows(sequences, batch.members[i]);
  return inputs(batch.packed, sequences);
}

Result<Matrix> LocalModel::states_of(const HiddenStates::Sequences& sequences) {
  MicroBatch batch = one_by_one(sequences, 0);
  if (is_padded || sequences.empty()) add_dummies(batch);
  if (!frozen_prefix.tokens.empty())
    batch.packed.prefix = std::make_shared<const model::PromptPrefix>(frozen_prefix);
  const FloatMode mode = flush_denormals();
  return compute_whole<Matrix>(backend, [&] {
    backend.set_units(batch.lengths);
    return transformer.hidden(batch.packed, nullptr, adapter.first_block());
  });
}

void LocalModel::count_loss(double loss, std::size_t tokens, LossSum& sum) {
  const bool counts = std::isfinite(loss);
  sum.loss += counts ? loss : 0;
  sum.tokens += counts ? tokens : 0;
  rejected_heldout += counts ? 0 : 1;
}

LossSum LocalModel::sum_document_losses(Matrix logits, std::span<const TokenSequence> sequences) {
  LossSum sum;
  for (std::size_t row = 0; !sequences.empty();) {
    const auto next = std::ranges::find_if(
        sequences, [&](const auto& each) { return each.document != sequences.front().document; });
    const std::vector<std::uint8_t> targets = head->targets({sequences.begin(), next});
    const std::size_t rows = targets.size() / head->layout().targets();
    const double loss = head->loss(targets, logits.view().row_block(row, rows));
    count_loss(loss, rows, sum);
    row += rows;
    sequences = {next, sequences.end()};
  }
  return sum;
}

Result<LossSum> LocalModel::sum_losses(const std::vector<float>& values,
                                       const std::vector<TokenSequence>& sequences) {
  FeatureWindows all;
  add_windows(all, sequences);
  MicroBatch batch = one_by_one(all, 1);
  // A blind server must not see that a hospital has no held-out notes.
  if (all.empty()) batch.append({dummy_sequence(2, head.get())}, 1);
  HIPPOCRYPT_TRY_VOID(replace_inputs(batch));
  load(values);
  const FloatMode mode = flush_denormals();
  if (head) {
    const auto encode = [&] {
      return transformer.hidden(batch.packed, &adapter, adapter.blocks());
    };
    HIPPOCRYPT_TRY(const Matrix states, compute_whole<Matrix>(backend, encode));
    const task::HeadRows rows = head->rows_of_states(sequences, states);
    return sum_document_losses(loaded_head()->logits(adapter.head(), rows), sequences);
  }
  HIPPOCRYPT_TRY_VOID(update_prefix());
  batch.packed.prefix = prefix;
  const auto decode = [&] { return transformer.evaluate(batch.packed, &adapter); };
  HIPPOCRYPT_TRY(const auto report, compute_whole<model::LossReport>(backend, decode));
  LossSum sum;
  for (std::size_t s = 0; s < sequences.size(); ++s)
    count_loss(batch.weighted_loss(s, report), sequences[s].predicted(), sum);
  for (std::size_t token = 0; !sequences.empty() && token < batch.tokens(); ++token) {
    if (batch.packed.loss_weight[token] != 0) sum.of_tokens.push_back(report.nll[token]);
  }
  return sum;
}

Result<std::optional<LossSum>> LocalModel::stored_heldout_loss(
    const std::vector<float>& values, const std::vector<TokenSequence>& heldout) {
  load(values);
  if (!features_apply()) return std::optional<LossSum>{};
  const FloatMode mode = flush_denormals();
  HIPPOCRYPT_TRY(LossSum sum, first_part->stored_loss(*this, heldout));
  return std::optional{std::move(sum)};
}

}  // namespace hippocrypt::federation
