#include "federation/client/inputs/input_cache.hpp"

#include "base/flush_denormals.hpp"
#include "base/matrix_copy.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/training/local_model.hpp"

namespace hippocrypt::federation {
namespace {

constexpr std::size_t local_input_tokens = 480;
constexpr std::uint64_t most_computed_bytes = std::uint64_t{256} << 20;
constexpr const char* other_cache_remedy = "name another folder with training.cache";

SequenceInput in_memory(ComputedInput computed, std::size_t tokens, std::size_t first_layer) {
  const auto layers =
      std::make_shared<const std::vector<model::Int16Rows>>(std::move(computed.layers));
  const auto layer = [layers, first_layer](std::size_t block) -> Result<model::PastInput::Layer> {
    return model::PastInput::Layer{layers, &layers->at(block - first_layer)};
  };
  return {{tokens, layer}, std::move(computed.answer_states)};
}

/// Leaves out groups without a sequence.
std::vector<HiddenStates::Sequences> local_groups(const HiddenStates::Sequences& sequences) {
  auto groups = group_into_passes(sequences, local_input_tokens, 0);
  std::erase_if(groups, [](const auto& group) { return group.empty(); });
  return groups;
}

std::uint64_t bytes_of_inputs(const InputShape& shape, const HiddenStates::Sequences& sequences) {
  std::uint64_t bytes = 0;
  for (const TokenSequence* sequence : sequences)
    bytes += shape.bytes(sequence->input_tokens, sequence->adapted_tokens());
  return bytes;
}

}  // namespace

Notice inputs_not_stored(const std::string& cause) {
  return Notice::warning("inputs_not_stored",
                         "some inputs are computed again in every step, which takes longer and "
                         "gives the same results, because " +
                             cause + "; free some space, or " + other_cache_remedy);
}

InputCache::InputCache(const LocalModel& local, std::unique_ptr<InputFiles> files)
    : local_{local},
      shape_{InputShape::of(local.shape, local.adapter.first_block())},
      files_{std::move(files)} {}

Status InputCache::compute_all(const HiddenStates::Sequences& sequences, HospitalOracle& oracle,
                               const WorkObserver& observer,
                               const std::function<void(std::size_t)>& before_pass) {
  HIPPOCRYPT_CHECK(files_ != nullptr);
  HiddenStates::Sequences missing = sequences;
  std::erase_if(missing, [this](const auto* one) { return files_->find(*one).has_value(); });
  HIPPOCRYPT_TRY_VOID(check_disk_for("the keys and values of the inputs",
                                     bytes_of_inputs(shape_, missing), files_->folder(),
                                     other_cache_remedy));
  const FederationConfig& config = local_.config;
  const auto passes = local_.asks_server ? group_into_passes(sequences, feature_pass_tokens(config),
                                                             feature_passes(config))
                                         : local_groups(missing);
  if (local_.asks_server) oracle.set_capacity(feature_pass_tokens(config));
  WorkMeter meter{observer, "reading the inputs", static_cast<double>(passes.size())};
  const FloatMode mode = flush_denormals();
  for (std::size_t i = 0; i < passes.size(); ++i) {
    HIPPOCRYPT_TRY_VOID(meter.advance(i == 0 ? 0 : 1));
    if (local_.asks_server && files_->has_file(i)) continue;
    before_pass(i);
    HIPPOCRYPT_TRY_VOID(compute_pass(passes[i], i));
  }
  return prepare_dummy();
}

Status InputCache::compute_pass(const HiddenStates::Sequences& sequences, std::size_t number) {
  std::vector<TokenSequence> dummies;
  std::size_t tokens = 0;
  for (const TokenSequence* sequence : sequences) tokens += sequence->size();
  const std::size_t full = local_.asks_server ? feature_pass_tokens(local_.config) : tokens;
  for (; tokens < full; tokens += dummies.back().size()) {
    dummies.push_back(dummy_sequence(std::min(local_.longest_sequence(), full - tokens), nullptr));
    take_as_input(dummies.back(), dummies.back().size() - 1);
  }
  HiddenStates::Sequences all = sequences;
  for (const TokenSequence& dummy : dummies) all.push_back(&dummy);
  std::vector<ComputedInput> inputs;
  HIPPOCRYPT_TRY_VOID(local_.backend.run_whole([&]() -> Status {
    HIPPOCRYPT_TRY(inputs, compute_inputs(local_, all));
    return {};
  }));
  const auto of_patients = std::span{inputs}.first(sequences.size());
  if (!local_.asks_server) return files_->write(sequences, of_patients);
  // Dummies are written too, or the pause after a pass would show how many there were.
  HIPPOCRYPT_TRY(CacheFile waste, CacheFile::temporary(files_->folder()));
  for (ComputedInput& dummy : std::span{inputs}.last(dummies.size()))
    HIPPOCRYPT_TRY_VOID(append_input(waste, dummy));
  return files_->write(sequences, of_patients, number);
}

Status InputCache::prepare_dummy() {
  HIPPOCRYPT_TRY(CacheFile file, CacheFile::temporary(files_->folder()));
  model::Int16Rows zeros{Matrix{shape_.rows, local_.longest_sequence()}};
  HIPPOCRYPT_TRY_VOID(file.append(zeros.bytes()));
  dummy_file_ = std::make_shared<const CacheFile>(std::move(file));
  return {};
}

/// A dummy reads from the disk too, so that it takes as long as a patient.
SequenceInput InputCache::dummy_input(const TokenSequence& dummy) const {
  const auto layer = [file = dummy_file_, rows = shape_.rows, longest = local_.longest_sequence()](
                         std::size_t) { return read_input_layer(*file, 0, rows, longest); };
  Matrix states = Matrix::for_overwrite(shape_.state_rows, dummy.adapted_tokens());
  write_padding_states(states.view());
  return {{dummy.input_tokens, layer}, std::move(states)};
}

/// Takes a copy, because a file encrypts its records in place and the step still needs them.
void InputCache::try_to_store(const HiddenStates::Sequences& sequences,
                              std::vector<ComputedInput> inputs) {
  if (!has_spare_disk(bytes_of_inputs(shape_, sequences), files_->folder()) ||
      !files_->write(sequences, inputs))
    is_disk_full_ = true;
}

Result<std::vector<SequenceInput>> InputCache::compute_missing(
    const HiddenStates::Sequences& sequences) {
  if (local_.asks_server && !sequences.empty()) {
    return Error{Errc::io, "the inputs in " + files_->folder().string() +
                               " can no longer be read; resume the run, which computes them again"};
  }
  std::vector<SequenceInput> found;
  for (const HiddenStates::Sequences& group : local_groups(sequences)) {
    HIPPOCRYPT_TRY(std::vector<ComputedInput> inputs, compute_inputs(local_, group));
    if (files_ && !is_disk_full_ && !is_dummy(*group.back())) try_to_store(group, inputs);
    for (std::size_t i = 0; i < group.size(); ++i)
      found.push_back(in_memory(std::move(inputs[i]), group[i]->input_tokens, shape_.first_layer));
  }
  return found;
}

Status InputCache::fill(MicroBatch& batch) {
  HiddenStates::Sequences missing;
  std::vector<std::optional<SequenceInput>> inputs;
  for (const std::vector<TokenSequence>& member : batch.members) {
    for (const TokenSequence& sequence : member) {
      std::optional<SequenceInput>& input = inputs.emplace_back();
      if (files_) input = files_->find(sequence);
      if (dummy_file_ && is_dummy(sequence)) input = dummy_input(sequence);
      if (!input) missing.push_back(&sequence);
    }
  }
  HIPPOCRYPT_TRY(std::vector<SequenceInput> computed, compute_missing(missing));
  model::Batch& packed = batch.packed;
  packed.first_block = shape_.first_layer;
  packed.inputs = Matrix::for_overwrite(shape_.state_rows, packed.tokens.size());
  for (std::size_t s = 0, next = 0; s < inputs.size(); ++s) {
    SequenceInput input = std::move(inputs[s] ? *inputs[s] : computed[next++]);
    const model::SequenceSpan& span = packed.sequences.at(s);
    if (shape_.state_rows > 0)
      copy_leading(input.answer_states, packed.inputs.view().columns(span.begin, span.count));
    packed.past_inputs.push_back(std::move(input.past));
  }
  return {};
}

std::size_t InputCache::weight_in_micro_batch(const DataUnit& unit, std::size_t tokens) const {
  const std::size_t adapted = unit.adapted_tokens();
  const std::uint64_t bytes = shape_.bytes(unit.token_count() - adapted, 0);
  return std::max<std::uint64_t>(adapted, bytes * tokens / most_computed_bytes);
}

std::optional<Notice> InputCache::take_warning() {
  if (!is_disk_full_ || std::exchange(has_warned_, true)) return {};
  return inputs_not_stored(files_->folder().string() + " has no room for them");
}

}  // namespace hippocrypt::federation
