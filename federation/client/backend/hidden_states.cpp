#include "federation/client/backend/hidden_states.hpp"

#include <algorithm>

#include "base/matrix_copy.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/common/parts/parts.hpp"

namespace hippocrypt::federation {
namespace {

SecretBytes secret_of(const HiddenStates::Source& source) {
  Sha256 hash;
  hash.add_field("hippocrypt hidden states 1").add_field(source.model).add_u64(source.block);
  return secret_of_sequences(hash, source.sequences);
}

}  // namespace

void write_padding_states(MatrixView to) {
  for (std::size_t r = 0; r < to.rows(); ++r) {
    std::ranges::fill(to.row(r), r % 2 == 0 ? 1.0F : -1.0F);
  }
}

std::vector<HiddenStates::Sequences> group_into_passes(const HiddenStates::Sequences& sequences,
                                                       std::size_t pass_tokens,
                                                       std::size_t constant_passes) {
  std::vector<HiddenStates::Sequences> passes(1);
  std::size_t used = 0;
  for (const TokenSequence* sequence : sequences) {
    if (used + sequence->size() > pass_tokens) {
      passes.emplace_back();
      used = 0;
    }
    used += sequence->size();
    passes.back().push_back(sequence);
  }
  if (constant_passes == 0) return passes;
  HIPPOCRYPT_CHECK(passes.size() <= constant_passes, "more tokens than their public bound");
  passes.resize(constant_passes);
  return passes;
}

std::size_t hidden_state_passes(const FederationConfig& config) {
  const TrainingConfig& training = config.training;
  const std::size_t tokens = sent_token_bound(config);
  const std::size_t surely_used =
      step_room(training, config.encryption).pass_tokens - training.max_note_tokens + 1;
  return (tokens + surely_used - 1) / surely_used;
}

std::size_t skipped_blocks(const FederationConfig& config, const model::ModelConfig& shape) {
  const Stage first = Parts{config}.stages().front();
  if (config.encryption.engine.is_external() || !first.passes_model()) return 0;
  if (first.skips_inputs) return config.adapter.first_block(shape->blocks);
  const StateKeeping keeping = config.training.hidden_states;
  const bool is_watched = config.encryption.uses_server();
  if (keeping == StateKeeping::recompute || config.dp_forward) return 0;
  // A task draws new windows in every step, and few of them come twice.
  if (config.task.is_declared() && keeping != StateKeeping::keep) return 0;
  if (is_watched && feature_token_bound(config) == 0) return 0;
  const std::uint64_t steps = std::uint64_t{config.run.rounds} * config.run.steps_per_round;
  const bool pays = is_watched ? steps * config.training.accumulate >= hidden_state_passes(config)
                               : static_cast<double>(steps) * config.privacy.sampling_rate >= 1;
  return pays || keeping == StateKeeping::keep ? config.adapter.first_block(shape->blocks) : 0;
}

bool steps_ask_server(const FederationConfig& config, const model::ModelConfig& shape) {
  return config.encryption.blocks_at_server(shape->blocks) > skipped_blocks(config, shape);
}

HiddenStates::HiddenStates(const Source& source, CacheFile file)
    : file_{std::move(file)},
      block_{source.block},
      width_{source.width},
      sequences_{source.sequences.size()} {
  HIPPOCRYPT_CHECK(sequences_ > 0);
  for (std::size_t i = 0; i < sequences_; ++i) records_.emplace(source.sequences[i]->identity, i);
}

Result<HiddenStates> HiddenStates::open(const Source& source) {
  HIPPOCRYPT_TRY(CacheFile file, CacheFile::open(source.file, secret_of(source)));
  const std::size_t token_bytes = source.width * sizeof(float);
  for (const TokenSequence* sequence : source.sequences)
    HIPPOCRYPT_TRY_VOID(file.verify_next(sequence->size() * token_bytes));
  HIPPOCRYPT_TRY_VOID(file.verify_next(source.prefix_tokens * token_bytes));
  return HiddenStates{source, std::move(file)};
}

Result<HiddenStates> HiddenStates::compute(const Source& source, const Work& work) {
  HIPPOCRYPT_TRY(HiddenStates all, create(source));
  for (const Sequences& sequences :
       group_into_passes(source.sequences, work.pass_tokens, work.constant_passes)) {
    HIPPOCRYPT_TRY(const Matrix states, work.pass(sequences));
    std::size_t at = 0;
    for (const TokenSequence* sequence : sequences) {
      HIPPOCRYPT_TRY_VOID(all.append(dense_copy(states.view().columns(at, sequence->size()))));
      at += sequence->size();
    }
    Matrix dummies = dense_copy(states.view().columns(at, states.cols() - at));
    HIPPOCRYPT_TRY_VOID(write_and_drop(source.file.parent_path(), dummies.values()));
  }
  // Only this record, which may be empty, completes the file. A server that breaks off earlier sees
  // all passes again, and so does not learn where the notes ended.
  HIPPOCRYPT_TRY_VOID(all.append(work.prefix));
  return all;
}

Result<HiddenStates> HiddenStates::create(const Source& source) {
  HIPPOCRYPT_TRY(CacheFile file, CacheFile::create(source.file, secret_of(source)));
  return HiddenStates{source, std::move(file)};
}

Result<Matrix> HiddenStates::read(std::size_t record) const {
  Matrix states = Matrix::for_overwrite(width_, file_.bytes_of(record) / (width_ * sizeof(float)));
  HIPPOCRYPT_TRY_VOID(file_.read(record, states.values()));
  return states;
}

Result<Matrix> HiddenStates::sequence(std::size_t index, std::size_t tokens) const {
  HIPPOCRYPT_TRY(const Matrix states, read(index));
  return dense_copy(states.view().columns(0, tokens));
}

Status HiddenStates::fill(model::Batch& batch, const Sequences& sequences) {
  batch.first_block = block_;
  batch.inputs = Matrix::for_overwrite(width_, batch.tokens.size());
  std::size_t at = 0;
  for (const TokenSequence* sequence : sequences) {
    HIPPOCRYPT_TRY(const Matrix states, read(records_.at(sequence->identity)));
    copy_leading(states, batch.inputs.view().columns(at, states.cols()));
    at += states.cols();
  }
  write_padding_states(batch.inputs.view().columns(at, batch.tokens.size() - at));
  // Records are read and thrown away, so that padding takes as long as notes do.
  while (at < batch.tokens.size()) {
    HIPPOCRYPT_TRY(const Matrix states, read(next_dummy_++ % sequences_));
    at += states.cols();
  }
  return {};
}

}  // namespace hippocrypt::federation
