#pragma once
// Keeps computed inputs in a folder of cache files, each of which is written once.
//
// A file's records are the number of its sequences, their identities, each one's answer states and
// layers, and an empty record that completes it.

#include <mutex>
#include <optional>
#include <set>

#include "base/file_lock.hpp"
#include "federation/client/inputs/computed_input.hpp"

namespace hippocrypt::federation {

/// The run that uses a folder of inputs holds this lock in it.
inline constexpr const char* input_lock_file = "lock";

/// Holds what a micro-batch gets for one sequence.
struct SequenceInput {
  model::PastInput past;
  Matrix answer_states;
};

struct InputShape {
  std::size_t first_layer = 0, layers = 0;  ///< that are adapted
  std::size_t rows = 0;                     ///< of [keys; values]
  std::size_t state_rows = 0;               ///< of the answer states

  static InputShape of(const model::ModelConfig& model, std::size_t first_layer) {
    return {first_layer, model->blocks - first_layer, 2 * model.kv_width(),
            first_layer > 0 ? model->hidden : 0};
  }
  /// Returns about the bytes that so many tokens of inputs and of answers take.
  std::uint64_t bytes(std::uint64_t input_tokens, std::uint64_t answer_tokens) const {
    return layers * model::Int16Rows::bytes_for(rows, input_tokens) +
           state_rows * answer_tokens * sizeof(float);
  }
};

/// Several threads may use it at once.
class InputFiles {
 public:
  struct Source {
    std::filesystem::path folder;  ///< If another run has it, a number is appended.
    Hash256 model{};               ///< of everything besides the notes that decides the values
    InputShape shape;
    HiddenStates::Sequences sequences;  ///< They must outlive the object.
  };

  /// Verifies all files, and deletes those that are incomplete or of other notes. Errors: io.
  static Result<std::unique_ptr<InputFiles>> open(const Source& source);

  const std::filesystem::path& folder() const { return folder_; }
  bool has_file(std::size_t number) const;
  /// Returns nothing if the sequence is not stored, or its file is gone.
  std::optional<SequenceInput> find(const TokenSequence& sequence) const;

  /// Consumes the inputs. Without a number, the file gets the next free one. Errors: io.
  Status write(const HiddenStates::Sequences& sequences, std::span<ComputedInput> inputs,
               std::optional<std::size_t> number = {});

 private:
  /// The files are too many to stay open, so each input has the index of its own records.
  struct Place {
    std::size_t file = 0;
    CacheFile::Index records;
  };
  using Places = std::map<Hash256, Place>;

  InputFiles(const Source& source, std::filesystem::path folder, FileLock lock);
  std::filesystem::path path_of(std::size_t number) const;
  Status check_file(std::size_t number);
  Status write_file(std::size_t number, const HiddenStates::Sequences& sequences,
                    std::span<ComputedInput> inputs);
  void add_file(std::size_t number, Places places);

  std::filesystem::path folder_;
  FileLock lock_;
  InputShape shape_;
  SecretBytes secret_;
  std::map<Hash256, const TokenSequence*> sequences_;
  mutable std::mutex mutex_;
  Places places_;
  std::set<std::size_t> files_;
  std::size_t next_file_ = 0;
};

/// Appends the records of one input, and consumes it. Errors: io.
Status append_input(CacheFile& file, ComputedInput& input);

/// Returns the layer in this record of `file`. Errors: io.
Result<model::PastInput::Layer> read_input_layer(const CacheFile& file, std::size_t record,
                                                 std::size_t rows, std::size_t tokens);

}  // namespace hippocrypt::federation
