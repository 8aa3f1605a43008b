#pragma once
// The blocks below the adapter never change, so a hospital takes its notes through them once and
// keeps the result on disk. The file has a record for each sequence, and then one for the examples.

#include <filesystem>
#include <functional>
#include <map>
#include <vector>

#include "federation/client/backend/cache_file.hpp"

namespace hippocrypt::federation {

/// The folder beside the runs that has the files, unless training.cache names another.
inline constexpr const char* hidden_states_folder = "hidden_states";

/// Passes that hold any training notes within the public bound, and those of an evaluation.
std::size_t hidden_state_passes(const FederationConfig& config);

/// The blocks that steps skip because their hidden states are kept, or 0. It follows from public
/// settings alone.
std::size_t skipped_blocks(const FederationConfig& config, const model::ModelConfig& shape);

/// Returns whether steps and evaluations send anything to a blind server.
bool steps_ask_server(const FederationConfig& config, const model::ModelConfig& shape);

class HiddenStates {
 public:
  using Sequences = std::vector<const TokenSequence*>;
  struct Source {
    std::filesystem::path file;
    Hash256 model{};                   ///< of everything besides the notes that decides the states
    std::size_t block = 0, width = 0;  ///< the states are this block's input
    Sequences sequences;               ///< at least one
    std::size_t prefix_tokens = 0;     ///< of the examples that all sequences continue
  };
  struct Work {
    std::size_t pass_tokens = 0;
    std::size_t constant_passes = 0;  ///< 0: as many as the sequences need
    /// Returns the states (width, tokens) of these sequences side by side. Dummies may follow them.
    std::function<Result<Matrix>(const Sequences&)> pass;
    Matrix prefix = {};  ///< has the states of those examples
  };

  /// Errors: io (the file is missing, incomplete, damaged, or of other notes).
  static Result<HiddenStates> open(const Source& source);
  /// Errors: io, those of work.pass.
  static Result<HiddenStates> compute(const Source& source, const Work& work);

  /// Begins an empty file. Errors: io.
  static Result<HiddenStates> create(const Source& source);
  /// Adds the states of the next sequence. After the last come those of the examples, which may be
  /// empty and complete the file. Errors: io.
  Status append(Matrix states) { return file_.append(states.values()); }
  /// Returns the states of the first tokens of one of the source's sequences. Errors: io.
  Result<Matrix> sequence(std::size_t index, std::size_t tokens) const;

  /// Lets the batch start from the states. It begins with `sequences`, which must be among the
  /// source's. The dummies behind them get a fixed public state. Errors: io.
  Status fill(model::Batch& batch, const Sequences& sequences);
  /// Returns the states of the examples (width, prefix_tokens). Errors: io.
  Result<Matrix> prefix() const { return read(sequences_); }

 private:
  HiddenStates(const Source& source, CacheFile file);
  Result<Matrix> read(std::size_t record) const;

  CacheFile file_;
  std::size_t block_, width_, sequences_;
  std::map<Hash256, std::size_t> records_;  ///< by the sequence's identity
  std::size_t next_dummy_ = 0;
};

/// Gives every column the same public state. Its values have the size of real ones.
void write_padding_states(MatrixView to);

/// Groups the sequences in order, and adds empty groups up to `constant_passes`, unless that is 0.
std::vector<HiddenStates::Sequences> group_into_passes(const HiddenStates::Sequences& sequences,
                                                       std::size_t pass_tokens,
                                                       std::size_t constant_passes);

}  // namespace hippocrypt::federation
