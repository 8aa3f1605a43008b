#include "federation/client/inputs/input_files.hpp"

#include "base/folder_entries.hpp"
#include "base/parse.hpp"

namespace hippocrypt::federation {
namespace {

SecretBytes secret_of_inputs(const InputFiles::Source& source) {
  Sha256 hash;
  hash.add_field("hippocrypt inputs 1").add_field(source.model).add_u64(source.shape.first_layer);
  for (const TokenSequence* sequence : source.sequences) hash.add_u64(sequence->input_tokens);
  return secret_of_sequences(hash, source.sequences);
}

}  // namespace

Status append_input(CacheFile& file, ComputedInput& input) {
  HIPPOCRYPT_TRY_VOID(file.append(input.answer_states.values()));
  for (model::Int16Rows& layer : input.layers) HIPPOCRYPT_TRY_VOID(file.append(layer.bytes()));
  input = {};
  return {};
}

Result<model::PastInput::Layer> read_input_layer(const CacheFile& file, std::size_t record,
                                                 std::size_t rows, std::size_t tokens) {
  auto layer = std::make_shared<model::Int16Rows>(rows, tokens);
  HIPPOCRYPT_TRY_VOID(file.read(record, layer->bytes()));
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
  HIPPOCRYPT_TRY(CacheFile file, CacheFile::open(path_of(number), secret_));
  std::uint64_t count = 0;
  HIPPOCRYPT_TRY_VOID(file.read_next(std::span<std::uint64_t>{&count, 1}));
  std::vector<Hash256> identities(count);
  HIPPOCRYPT_TRY_VOID(file.read_next(std::span{identities}));
  Places places;
  for (const Hash256& identity : identities) {
    const TokenSequence& sequence = *sequences_.at(identity);
    HIPPOCRYPT_TRY_VOID(
        file.verify_next(shape_.state_rows * sequence.adapted_tokens() * sizeof(float)));
    for (std::size_t i = 0; i < shape_.layers; ++i) {
      HIPPOCRYPT_TRY_VOID(
          file.verify_next(model::Int16Rows::bytes_for(shape_.rows, sequence.input_tokens)));
    }
    places[identity] = {number, file.index_of_last(1 + shape_.layers)};
  }
  HIPPOCRYPT_TRY_VOID(file.verify_next(0));
  add_file(number, std::move(places));
  return {};
}

Status InputFiles::write_file(std::size_t number, const HiddenStates::Sequences& sequences,
                              std::span<ComputedInput> inputs) {
  HIPPOCRYPT_TRY(CacheFile file, CacheFile::create(path_of(number), secret_));
  std::uint64_t count = sequences.size();
  HIPPOCRYPT_TRY_VOID(file.append(std::span<std::uint64_t>{&count, 1}));
  std::vector<Hash256> identities;
  for (const TokenSequence* sequence : sequences) identities.push_back(sequence->identity);
  HIPPOCRYPT_TRY_VOID(file.append(std::span{identities}));
  Places places;
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    HIPPOCRYPT_TRY_VOID(append_input(file, inputs[i]));
    places[sequences[i]->identity] = {number, file.index_of_last(1 + shape_.layers)};
  }
  HIPPOCRYPT_TRY_VOID(file.append_empty());
  add_file(number, std::move(places));
  return {};
}

void InputFiles::add_file(std::size_t number, Places places) {
  const std::lock_guard guard{mutex_};
  for (auto& [identity, place] : places) places_[identity] = std::move(place);
  files_.insert(number);
  next_file_ = std::max(next_file_, number + 1);
}

bool InputFiles::has_file(std::size_t number) const {
  const std::lock_guard guard{mutex_};
  return files_.contains(number);
}

std::optional<SequenceInput> InputFiles::find(const TokenSequence& sequence) const {
  std::unique_lock guard{mutex_};
  const auto found = places_.find(sequence.identity);
  if (found == places_.end()) return {};
  Place place = found->second;
  guard.unlock();
  auto opened = CacheFile::open(path_of(place.file), secret_, std::move(place.records));
  Matrix states = Matrix::for_overwrite(shape_.state_rows, sequence.adapted_tokens());
  if (!opened || !opened->read(0, states.values())) return {};
  const auto layer = [file = std::make_shared<const CacheFile>(std::move(*opened)), shape = shape_,
                      tokens = sequence.input_tokens](std::size_t block) {
    return read_input_layer(*file, 1 + block - shape.first_layer, shape.rows, tokens);
  };
  return SequenceInput{{sequence.input_tokens, layer}, std::move(states)};
}

Status InputFiles::write(const HiddenStates::Sequences& sequences, std::span<ComputedInput> inputs,
                         std::optional<std::size_t> number) {
  HIPPOCRYPT_CHECK(sequences.size() == inputs.size());
  if (!number) {
    const std::lock_guard guard{mutex_};
    number = next_file_++;
  }
  Status written = write_file(*number, sequences, inputs);
  std::error_code ignored;
  if (!written) std::filesystem::remove(path_of(*number), ignored);
  return written;
}

}  // namespace hippocrypt::federation
