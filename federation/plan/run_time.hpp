#pragma once
// The model of time: it follows one hospital's passes through the layers at given speeds. Placement
// gives it tokens that are derived from public settings, and `plan` those of the notes.

#include <optional>

#include "federation/client/data/hospital_data.hpp"
#include "federation/plan/run_passes.hpp"

namespace hippocrypt::federation {

/// Seconds for one token, with all threads at work.
struct Speeds {
  double home_weight = 0;    ///< a multiplication by one int8 weight at the hospital
  double server_weight = 0;  ///< the same on ciphertexts at the server
  double cipher_value = 0;   ///< to encrypt or decrypt one value, with its checks
  double block_rest = 0;     ///< attention, norms and adapter of a block, forward and backward
  double head = 0;           ///< forward and backward
  double packed_weight = 0;  ///< replaces home_weight for packed layers; 0: there are none
};

struct ServerLine {
  double up_bytes_per_s = 0, down_bytes_per_s = 0, round_trip_s = 0;

  static ServerLine of_megabits(double megabits, double round_trip_s) {
    return {megabits * 1e6 / 8, megabits * 1e6 / 8, round_trip_s};
  }
};

/// A forecast assumes that so many tokens open an answer.
inline constexpr std::size_t usual_invocation_tokens = 4;

/// Counts a hospital's tokens, which decide the time of local passes.
struct NoteTokens {
  double epoch = 0, answers = 0;  ///< of one epoch: all, and those of its answers
  double sequences = 0;           ///< that they form
  double heldout = 0;
  double prepared = 0;          ///< These pass the model once, for stored rows or inputs.
  double states = 0;            ///< The hidden states of these are kept.
  std::uint64_t most_rows = 0;  ///< No hospital that was added stores more.

  /// Adds the share `weight` of a hospital's notes.
  void add(const FederationConfig& config, const HospitalData& data, double weight = 1);
};

/// Holds seconds.
struct RunTime {
  double set_up = 0;       ///< The notes do not change it.
  double preparation = 0;  ///< of the notes, before the first step
  double step = 0;         ///< Steps on stored rows take the same with every backend, and count 0.
  double evaluations = 0;  ///< before and after the run

  double total(std::uint64_t steps) const {
    return set_up + preparation + evaluations + step * static_cast<double>(steps);
  }
};

/// The configuration must have decided which layers a blind server gets, and must outlive the model
/// like the shape. Without a line, the server shares the hospital's processor.
class TimeModel {
 public:
  TimeModel(const FederationConfig& config, const model::ModelConfig& shape, const Speeds& speeds,
            std::optional<ServerLine> line = {});

  RunTime of_run(const NoteTokens& notes) const;
  /// Returns the seconds of a forward pass through the layers from `first` up to `end`.
  double forward(std::size_t first, std::size_t end, double tokens) const;

 private:
  double tokens_of(const ModelPass& pass, double of_notes) const;
  double seconds(const ModelPass& pass, double of_notes) const;
  double hidden_states(double tokens) const;
  double backward(std::size_t end, double tokens) const;
  double product(model::LinearSite site, bool is_backward, double tokens) const;
  double at_server(double in, double out, crypto::WireFormat wire, double tokens) const;

  const FederationConfig& config_;
  const model::ModelConfig& shape_;
  Speeds speeds_;
  std::optional<ServerLine> line_;
  std::size_t server_blocks_;
};

}  // namespace hippocrypt::federation
