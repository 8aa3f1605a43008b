#include "federation/client/backend/layer_pass.hpp"

#include <fmt/format.h>

#include "base/allocation.hpp"
#include "base/byte_reader.hpp"
#include "base/flush_denormals.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/common/needed_for_run.hpp"
#include "model/transformer/layer_stream.hpp"
#include "model/transformer/transformer.hpp"

namespace hippocrypt::federation {
namespace {

HiddenStates::Source input_of_layer(HiddenStates::Source source, std::size_t layer) {
  if (layer < source.block) source.file += fmt::format(".layer-{}", layer);
  source.block = layer;
  return source;
}

/// The padding repeats the notes, so that its tiles take as long as theirs. Its results are
/// dropped.
std::vector<std::size_t> padded_lengths(const HiddenStates::Sequences& sequences,
                                        std::uint64_t tokens) {
  std::vector<std::size_t> lengths;
  for (std::size_t i = 0; i < sequences.size() || tokens > 0; ++i) {
    const std::size_t length = sequences[i % sequences.size()]->size();
    HIPPOCRYPT_CHECK(i >= sequences.size() || length <= tokens,
                     "more tokens than their public bound");
    lengths.push_back(std::min<std::uint64_t>(length, tokens));
    tokens -= lengths.back();
  }
  return lengths;
}

class LayerPass {
 public:
  LayerPass(const HiddenStates::Source& source, const LayerPassInputs& inputs)
      : source_{source},
        in_{inputs},
        transformer_{inputs.shape, inputs.weights, inputs.oracle.get(), {inputs.threads}},
        lengths_{padded_lengths(source.sequences, sent_state_tokens(inputs.config))} {
    in_.oracle.hold_hints(true);
  }
  LayerPass(const LayerPass&) = delete;
  LayerPass& operator=(const LayerPass&) = delete;
  ~LayerPass() {
    in_.oracle.hold_hints(false);
    return_freed_memory();
  }

  Result<HiddenStates> run(const WorkObserver& observer) {
    const FloatMode mode = flush_denormals();
    HIPPOCRYPT_TRY(HiddenStates states, resume_or_embed());
    if (layer_ > 0) {
      observer.tell(Notice::info(
          "states_resumed",
          fmt::format("resuming the hidden states after {} of {} layers", layer_, source_.block)));
    }
    WorkMeter meter{observer, "computing the hidden states",
                    static_cast<double>((source_.block - layer_) * sent_state_tokens(in_.config))};
    HIPPOCRYPT_TRY_VOID(meter.advance(0));
    for (; layer_ < source_.block; ++layer_) {
      HIPPOCRYPT_TRY(states, through_layer(states, meter));
      std::error_code ignored;
      std::filesystem::remove(input_of_layer(source_, layer_).file, ignored);
    }
    return states;
  }

 private:
  /// Returns the input of the first layer that is left, and sets `layer_`.
  Result<HiddenStates> resume_or_embed() {
    for (layer_ = source_.block - 1; layer_ > 0; --layer_) {
      if (auto found = HiddenStates::open(input_of_layer(source_, layer_))) return found;
    }
    remove_layer_files(source_);
    HIPPOCRYPT_TRY(auto states, HiddenStates::create(input_of_layer(source_, 0)));
    for (const TokenSequence* sequence : source_.sequences) {
      model::Batch batch;
      model::append_sequence(batch, sequence->tokens, 0);
      HIPPOCRYPT_TRY(Matrix embedded, transformer_.hidden(batch, nullptr, 0));
      HIPPOCRYPT_TRY_VOID(states.append(std::move(embedded)));
    }
    const ConstMatrixView table = in_.weights.embedding_table();
    release_mapped_pages(raw_bytes(std::span{table.data(), table.rows() * table.cols()}));
    return states;
  }

  Result<model::PromptPrefix> examples_after_layer(const HiddenStates& input) const {
    model::PromptPrefix prefix{in_.examples, std::vector<Matrix>(layer_)};
    if (prefix.tokens.empty()) return prefix;
    if (layer_ > 0) {
      HIPPOCRYPT_TRY(prefix.stream, input.prefix());
    }
    return transformer_.extend_prefix(std::move(prefix), nullptr, layer_ + 1);
  }

  /// The padding is written too, or the pauses between tiles would show where it begins.
  Status write_padding(Matrix states) {
    if (!waste_ || wasted_tokens_ >= in_.config.encryption.tile_tokens) {
      HIPPOCRYPT_TRY(waste_, SealedFile::temporary(source_.file.parent_path()));
      wasted_tokens_ = 0;
    }
    wasted_tokens_ += states.cols();
    HIPPOCRYPT_TRY_VOID(waste_->append(std::as_writable_bytes(states.values())));
    return {};
  }

  Result<HiddenStates> through_layer(const HiddenStates& input, WorkMeter& meter) {
    HIPPOCRYPT_TRY(auto output, HiddenStates::create(input_of_layer(source_, layer_ + 1)));
    HIPPOCRYPT_TRY(model::PromptPrefix prefix, examples_after_layer(input));
    const std::size_t notes = source_.sequences.size();
    const model::LayerStream stream{
        .layer = layer_,
        .lengths = lengths_,
        .tile_tokens = in_.config.encryption.tile_tokens,
        .prefix = prefix.tokens.empty() ? nullptr : &prefix,
        .read = [&](std::size_t i) { return input.sequence(i % notes, lengths_[i]); },
        .write =
            [&](std::size_t i, Matrix states) {
              return i < notes ? output.append(std::move(states))
                               : write_padding(std::move(states));
            },
        .on_tile =
            [&meter](std::size_t tokens) { return meter.advance(static_cast<double>(tokens)); }};
    HIPPOCRYPT_TRY_VOID(
        stream_through_layer(in_.shape, in_.weights, in_.oracle.get(), stream, in_.threads));
    // Only this record completes the file. So a layer counts once its last check has passed, and a
    // server that breaks off within it does not learn whether the notes had ended.
    HIPPOCRYPT_TRY_VOID(output.append(std::move(prefix.stream)));
    return output;
  }

  const HiddenStates::Source& source_;
  const LayerPassInputs& in_;
  const model::Transformer transformer_;
  const std::vector<std::size_t> lengths_;
  std::size_t layer_ = 0;
  std::unique_ptr<SealedFile> waste_;
  std::size_t wasted_tokens_ = 0;
};

}  // namespace

bool passes_by_layer(const EncryptionConfig& encryption) {
  return encryption.uses_server() && !encryption.checks_scale() &&
         encryption.oracle != OracleKind::encrypted_lwe;
}

std::uint64_t sent_state_tokens(const FederationConfig& config) {
  if (passes_by_layer(config.encryption))
    return feature_token_bound(config) + eval_capacity(config.encryption);
  return hidden_state_passes(config) * step_room(config.training, config.encryption).pass_tokens;
}

protocol::NeededProducts needed_at_site(const FederationConfig& config,
                                        const model::ModelConfig& shape, std::uint64_t hint_cache) {
  protocol::NeededProducts needed = needed_for_training(config, shape->blocks);
  if (hint_cache == UINT64_MAX && passes_by_layer(config.encryption))
    needed.first_stored = static_cast<std::uint32_t>(skipped_blocks(config, shape));
  return needed;
}

Result<HiddenStates> compute_by_layer(const HiddenStates::Source& source,
                                      const LayerPassInputs& inputs, const WorkObserver& observer) {
  HIPPOCRYPT_CHECK(source.block > 0 && !source.sequences.empty());
  return LayerPass{source, inputs}.run(observer);
}

void remove_layer_files(const HiddenStates::Source& source) {
  std::error_code ignored;  // A file that stays is encrypted, and only takes space.
  for (std::size_t layer = 0; layer < source.block; ++layer)
    std::filesystem::remove(input_of_layer(source, layer).file, ignored);
}

}  // namespace hippocrypt::federation
