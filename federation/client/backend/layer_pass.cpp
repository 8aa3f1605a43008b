#include "federation/client/backend/layer_pass.hpp"

#include <fmt/format.h>

#include <cstring>
#include <future>
#include "base/allocation.hpp"
#include "base/byte_reader.hpp"
#include "base/flush_denormals.hpp"
#include "base/folder_entries.hpp"
#include "federation/client/features/feature_bounds.hpp"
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

/// Lists the notes, and then the padding, whose results are dropped.
struct PaddedNotes {
  std::vector<std::size_t> indices, lengths;
};

/// The padding consists of notes, so that its tiles take as long as theirs. They are drawn by a
/// secret hash: a period in the timing would show where the notes end, and so would a new draw in a
/// resumed pass.
PaddedNotes pad_notes(const HiddenStates::Sequences& notes, std::uint64_t tokens) {
  Sha256 hash;
  const SecretBytes secret = secret_of_sequences(hash.add_field("hippocrypt padding 1"), notes);
  PaddedNotes padded;
  for (std::size_t i = 0; i < notes.size() || tokens > 0; ++i) {
    std::uint64_t drawn = 0;
    std::memcpy(&drawn, Sha256{}.add_field(secret.reveal()).add_u64(i).finish().data(),
                sizeof drawn);
    const std::size_t index = i < notes.size() ? i : drawn % notes.size();
    const std::size_t length = notes[index]->size();
    HIPPOCRYPT_CHECK(i >= notes.size() || length <= tokens, "more tokens than their public bound");
    padded.indices.push_back(index);
    padded.lengths.push_back(std::min<std::uint64_t>(length, tokens));
    tokens -= padded.lengths.back();
  }
  return padded;
}

class LayerPass {
 public:
  LayerPass(const HiddenStates::Source& source, const LayerPassInputs& inputs)
      : source_{source},
        in_{inputs},
        transformer_{inputs.shape, inputs.weights, inputs.oracle.get(), {inputs.threads}},
        padded_{pad_notes(source.sequences, sent_state_tokens(inputs.config))} {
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
    resume();
    if (layer_ > 0) {
      observer.tell(Notice::info(
          "states_resumed",
          fmt::format("resuming the hidden states after {} of {} layers", layer_, source_.block)));
    }
    WorkMeter meter{observer, "computing the hidden states",
                    static_cast<double>((source_.block - layer_) * sent_state_tokens(in_.config))};
    HIPPOCRYPT_TRY_VOID(meter.advance(0));
    for (auto next = create_output(layer_); layer_ < source_.block; ++layer_) {
      HIPPOCRYPT_TRY(HiddenStates output, next.get());
      if (layer_ + 1 < source_.block) next = create_output(layer_ + 1);
      HIPPOCRYPT_TRY_VOID(through_layer(output, meter));
      replace_input(std::move(output));
    }
    return std::move(*input_);
  }

 private:
  /// Sets `layer_` to the first layer that is left, and opens its input.
  void resume() {
    for (layer_ = source_.block - 1; layer_ > 0; --layer_) {
      if (auto found = HiddenStates::open(input_of_layer(source_, layer_))) {
        input_ = std::make_unique<HiddenStates>(std::move(*found));
        return;
      }
    }
    remove_layer_files(source_);
  }

  /// Deriving a file's key takes a time that grows with the notes, so it is done a layer ahead.
  std::future<Result<HiddenStates>> create_output(std::size_t layer) const {
    return std::async(
        [this, layer] { return HiddenStates::create(input_of_layer(source_, layer + 1)); });
  }

  /// Freeing a file takes a time that depends on its size, so no product waits for it.
  void replace_input(HiddenStates output) {
    std::error_code ignored;  // The file is still open, so this only removes its name.
    std::filesystem::remove(input_of_layer(source_, layer_).file, ignored);
    closing_ = std::async([used = std::move(input_)]() mutable { used.reset(); });
    input_ = std::make_unique<HiddenStates>(std::move(output));
  }

  /// The first layer embeds each note only now, so that its first product does not wait for all.
  Result<Matrix> read(std::size_t position) const {
    const std::size_t index = padded_.indices[position], length = padded_.lengths[position];
    if (input_) return input_->sequence(index, length);
    std::vector<std::uint32_t> tokens = source_.sequences[index]->tokens;
    tokens.resize(length);
    model::Batch batch;
    model::append_sequence(batch, tokens, 0);
    Result<Matrix> embedded = transformer_.hidden(batch, nullptr, 0);
    const ConstMatrixView table = in_.weights.embedding_table();
    release_mapped_pages(raw_bytes(std::span{table.data(), table.rows() * table.cols()}));
    return embedded;
  }

  Result<model::PromptPrefix> examples_after_layer() const {
    model::PromptPrefix prefix{in_.examples, std::vector<Matrix>(layer_)};
    if (prefix.tokens.empty()) return prefix;
    if (input_) {
      HIPPOCRYPT_TRY(prefix.stream, input_->prefix());
    }
    return transformer_.extend_prefix(std::move(prefix), nullptr, layer_ + 1);
  }

  /// The padding is written too, or the pauses between tiles would show where it begins.
  Status write_padding(Matrix states) {
    if (!waste_ || wasted_tokens_ >= in_.config.encryption.tile_tokens) {
      HIPPOCRYPT_TRY(waste_, CacheFile::temporary(source_.file.parent_path()));
      wasted_tokens_ = 0;
    }
    wasted_tokens_ += states.cols();
    return waste_->append(states.values());
  }

  Status through_layer(HiddenStates& output, WorkMeter& meter) {
    HIPPOCRYPT_TRY(model::PromptPrefix prefix, examples_after_layer());
    const std::size_t notes = source_.sequences.size();
    const model::LayerStream stream{
        .layer = layer_,
        .lengths = padded_.lengths,
        .tile_tokens = in_.config.encryption.tile_tokens,
        .prefix = prefix.tokens.empty() ? nullptr : &prefix,
        .read = [this](std::size_t i) { return read(i); },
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
    return output.append(std::move(prefix.stream));
  }

  const HiddenStates::Source& source_;
  const LayerPassInputs& in_;
  const model::Transformer transformer_;
  const PaddedNotes padded_;
  std::size_t layer_ = 0;
  std::unique_ptr<HiddenStates> input_;  // It is null at the first layer.
  std::future<void> closing_;
  std::optional<CacheFile> waste_;
  std::size_t wasted_tokens_ = 0;
};

}  // namespace

bool passes_by_layer(const EncryptionConfig& encryption) {
  return encryption.uses_server() && !encryption.checks_scale() &&
         encryption.oracle != OracleKind::encrypted_lwe;
}

std::uint64_t sent_state_tokens(const FederationConfig& config) {
  if (passes_by_layer(config.encryption)) return sent_token_bound(config);
  return hidden_state_passes(config) * step_room(config.training, config.encryption).pass_tokens;
}

protocol::NeededProducts needed_at_site(const FederationConfig& config,
                                        const model::ModelConfig& shape,
                                        const HintStorage& storage) {
  protocol::NeededProducts needed = needed_for_training(config, shape->blocks);
  if (!storage.keeps_single_use && passes_by_layer(config.encryption))
    needed.first_stored = static_cast<std::uint32_t>(skipped_blocks(config, shape));
  return needed;
}

Result<HiddenStates> compute_by_layer(const HiddenStates::Source& source,
                                      const LayerPassInputs& inputs, const WorkObserver& observer) {
  HIPPOCRYPT_CHECK(source.block > 0 && !source.sequences.empty());
  return LayerPass{source, inputs}.run(observer);
}

std::uint64_t state_file_bytes(const EncryptionConfig& encryption, std::uint64_t tokens,
                               std::size_t width) {
  return tokens * width * sizeof(float) * (passes_by_layer(encryption) ? 2 : 1);
}

std::uint64_t layer_file_bytes(const HiddenStates::Source& source) {
  std::uint64_t bytes = 0;
  for (std::size_t layer = 0; layer <= source.block; ++layer)
    bytes += bytes_below(input_of_layer(source, layer).file);
  return bytes;
}

void remove_layer_files(const HiddenStates::Source& source) {
  std::error_code ignored;  // A file that stays is encrypted, and only takes space.
  for (std::size_t layer = 0; layer < source.block; ++layer)
    std::filesystem::remove(input_of_layer(source, layer).file, ignored);
}

}  // namespace hippocrypt::federation
