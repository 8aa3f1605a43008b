#include "federation/client/inputs/input_files.hpp"

#include "base/folder_entries.hpp"
#include "base/parse.hpp"

namespace hippocrypt::federation {
namespace {

std::uint64_t sealed_bytes(std::uint64_t content) { return content + SealedFile::tag_bytes; }

std::uint64_t first_input_place(std::size_t sequences) {
  return SealedFile::first_record + sealed_bytes(sizeof(std::uint64_t)) +
         sealed_bytes(sequences * sizeof(Hash256));
}

std::uint64_t state_record_bytes(const InputShape& shape, const TokenSequence& sequence) {
  return sealed_bytes(shape.state_rows * sequence.adapted_tokens() * sizeof(float));
}

std::uint64_t layer_record_bytes(const InputShape& shape, const TokenSequence& sequence) {
  return sealed_bytes(model::Int16Rows::bytes_for(shape.rows, sequence.input_tokens));
}

std::uint64_t input_record_bytes(const InputShape& shape, const TokenSequence& sequence) {
  return state_record_bytes(shape, sequence) + shape.layers * layer_record_bytes(shape, sequence);
}

SecretBytes secret_of_inputs(const InputFiles::Source& source) {
  Sha256 hash;
  hash.add_field("hippocrypt inputs 1").add_field(source.model).add_u64(source.shape.first_layer);
  for (const TokenSequence* sequence : source.sequences) hash.add_u64(sequence->input_tokens);
  return secret_of_sequences(hash, source.sequences);
}

Status write_inputs(SealedFile& file, const HiddenStates::Sequences& sequences,
                    std::span<ComputedInput> inputs) {
  std::uint64_t count = sequences.size();
  HIPPOCRYPT_TRY_VOID(file.append(std::as_writable_bytes(std::span{&count, 1})));
  std::vector<Hash256> identities;
  for (const TokenSequence* sequence : sequences) identities.push_back(sequence->identity);
  HIPPOCRYPT_TRY_VOID(file.append(std::as_writable_bytes(std::span{identities})));
  for (ComputedInput& input : inputs) HIPPOCRYPT_TRY_VOID(append_input(file, input));
  HIPPOCRYPT_TRY_VOID(file.append({}));
  return {};
}

}  // namespace

Status append_input(SealedFile& file, ComputedInput& input) {
  HIPPOCRYPT_TRY_VOID(file.append(std::as_writable_bytes(input.answer_states.values())));
  for (model::Int16Rows& layer : input.layers) HIPPOCRYPT_TRY_VOID(file.append(layer.bytes()));
  input = {};
  return {};
}

Result<model::PastInput::Layer> read_input_layer(const SealedFile& file, std::uint64_t place,
                                                 std::size_t rows, std::size_t tokens) {
  auto layer = std::make_shared<model::Int16Rows>(rows, tokens);
  HIPPOCRYPT_TRY_VOID(file.read(place, layer->bytes()));
  return model::PastInput::Layer{std::move(layer)};
}

InputFiles::InputFiles(const Source& source, std::filesystem::path folder, FileLock lock)
    : folder_{std::move(folder)},
      lock_{std::move(lock)},
      shape_{source.shape},
      secret_{secret_of_inputs(source)} {
  for (const TokenSequence* sequence : source.sequences)
    sequences_.emplace(sequence->identity, sequence);
}

Result<std::unique_ptr<InputFiles>> InputFiles::open(const Source& source) {
  std::filesystem::path folder = source.folder;
  Result<FileLock> lock = FileLock::take_unshared(folder / input_lock_file);
  for (int other = 2; !lock && lock.error().code == Errc::unavailable; ++other) {
    folder = source.folder.string() + '-' + std::to_string(other);
    lock = FileLock::take_unshared(folder / input_lock_file);
  }
  if (!lock) return lock.error();
  std::unique_ptr<InputFiles> files{new InputFiles{source, folder, std::move(lock).value()}};
  for (const auto& path : folder_entries(folder)) {
    const auto number = parse_number<std::size_t>(path.filename().string());
    if (path.filename() == input_lock_file || (number && files->check_file(*number))) continue;
    std::error_code ignored;  // A file that stays is encrypted, and only takes space.
    std::filesystem::remove(path, ignored);
  }
  return files;
}

std::filesystem::path InputFiles::path_of(std::size_t number) const {
  return folder_ / std::to_string(number);
}

Status InputFiles::check_file(std::size_t number) {
  HIPPOCRYPT_TRY(const std::shared_ptr<const SealedFile> file,
                 SealedFile::open(path_of(number), secret_.reveal()));
  std::uint64_t count = 0;
  HIPPOCRYPT_TRY_VOID(
      file->read(SealedFile::first_record, std::as_writable_bytes(std::span{&count, 1})));
  std::vector<Hash256> identities(count);
  HIPPOCRYPT_TRY_VOID(file->read(SealedFile::first_record + sealed_bytes(sizeof count),
                                 std::as_writable_bytes(std::span{identities})));
  HiddenStates::Sequences sequences;
  std::uint64_t place = first_input_place(count);
  for (const Hash256& identity : identities) {
    const TokenSequence& sequence = *sequences.emplace_back(sequences_.at(identity));
    HIPPOCRYPT_TRY(const SequenceInput input, read(file, place, sequence));
    for (std::size_t i = 0; i < shape_.layers; ++i)
      HIPPOCRYPT_TRY_VOID(input.past.layer(shape_.first_layer + i));
    place += input_record_bytes(shape_, sequence);
  }
  HIPPOCRYPT_TRY_VOID(file->read(place, {}));
  add_file(number, sequences);
  return {};
}

void InputFiles::add_file(std::size_t number, const HiddenStates::Sequences& sequences) {
  const std::lock_guard guard{mutex_};
  std::uint64_t place = first_input_place(sequences.size());
  for (const TokenSequence* sequence : sequences) {
    places_[sequence->identity] = {number, place};
    place += input_record_bytes(shape_, *sequence);
  }
  files_.insert(number);
  next_file_ = std::max(next_file_, number + 1);
}

bool InputFiles::has_file(std::size_t number) const {
  const std::lock_guard guard{mutex_};
  return files_.contains(number);
}

Result<SequenceInput> InputFiles::read(std::shared_ptr<const SealedFile> file, std::uint64_t begin,
                                       const TokenSequence& sequence) const {
  Matrix states = Matrix::for_overwrite(shape_.state_rows, sequence.adapted_tokens());
  HIPPOCRYPT_TRY_VOID(file->read(begin, std::as_writable_bytes(states.values())));
  const std::uint64_t first = begin + state_record_bytes(shape_, sequence);
  const std::uint64_t stride = layer_record_bytes(shape_, sequence);
  const std::size_t tokens = sequence.input_tokens;
  const auto layer = [shape = shape_, own = std::move(file), first, stride,
                      tokens](std::size_t block) {
    return read_input_layer(*own, first + (block - shape.first_layer) * stride, shape.rows, tokens);
  };
  return SequenceInput{{tokens, layer}, std::move(states)};
}

std::optional<SequenceInput> InputFiles::find(const TokenSequence& sequence) const {
  std::unique_lock guard{mutex_};
  const auto found = places_.find(sequence.identity);
  if (found == places_.end()) return {};
  const Place place = found->second;
  guard.unlock();
  auto file = SealedFile::open(path_of(place.file), secret_.reveal());
  if (!file) return {};
  auto input = read(std::move(file).value(), place.begin, sequence);
  if (!input) return {};
  return std::move(input).value();
}

Status InputFiles::write(const HiddenStates::Sequences& sequences, std::span<ComputedInput> inputs,
                         std::optional<std::size_t> number) {
  HIPPOCRYPT_CHECK(sequences.size() == inputs.size());
  if (!number) {
    const std::lock_guard guard{mutex_};
    number = next_file_++;
  }
  HIPPOCRYPT_TRY(const auto file, SealedFile::create(path_of(*number), secret_.reveal()));
  Status written = write_inputs(*file, sequences, inputs);
  std::error_code ignored;
  if (!written) std::filesystem::remove(path_of(*number), ignored);
  if (written) add_file(*number, sequences);
  return written;
}

}  // namespace hippocrypt::federation
