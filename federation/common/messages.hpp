#pragma once
// What hospitals and the aggregator say to each other, and what the observer of a run hears.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/byte_reader.hpp"
#include "base/sha256.hpp"
#include "federation/common/message_codec.hpp"
#include "privacy/accounting/collusion.hpp"

namespace hippocrypt::privacy {
class NoiseShare;
}

namespace hippocrypt::federation {

/// hospital → aggregator.
struct Join {
  static constexpr MessageType message_type = MessageType::join;
  std::string hospital;
  Hash256 adapter_fingerprint;  ///< of the frozen part and the shapes: everybody must start alike
  Hash256 identity{};  ///< Ed25519 public key, for signatures of secure aggregation; 0: none

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.text("hospital", self.hospital);
    codec.raw(self.adapter_fingerprint);
    codec.raw(self.identity);
  }
};

/// SHA-256 of the values that a round starts from.
inline Hash256 start_hash(std::span<const float> values) { return sha256(raw_bytes(values)); }

/// aggregator → hospital: train round `round` from `values`.
struct RoundStart {
  static constexpr MessageType message_type = MessageType::round_start;
  std::uint32_t round = 0;    ///< from 1
  std::uint32_t attempt = 0;  ///< from 1 within the round
  std::vector<float> values;
  std::optional<Hash256> known_hash = {};  ///< The receiver computes it. It is never encoded.

  Hash256 hash() const { return known_hash ? *known_hash : start_hash(values); }

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.numbers(self.round, self.attempt);
    codec.values(self.values);
  }
};

/// aggregator → hospital, in place of a RoundStart: the round starts from the values of the one
/// before, with `values` from the place `first` on.
struct RoundChange {
  static constexpr MessageType message_type = MessageType::round_change;
  std::uint32_t round = 0;
  std::uint32_t attempt = 0;
  Hash256 before{};  ///< start_hash() of the values that it changes
  std::uint64_t first = 0;
  std::vector<float> values;

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.numbers(self.round, self.attempt);
    codec.raw(self.before);
    codec.numbers(self.first);
    codec.values(self.values);
  }
};

enum class UpdateStatus : std::uint8_t { contributed = 0, sat_out = 1, failed = 2 };

/// hospital → aggregator: new values minus the round's start, or why there are none. It has only
/// the values that RoundValues names for its round.
struct Update {
  static constexpr MessageType message_type = MessageType::update;
  std::string hospital;
  std::uint32_t round = 0;
  std::uint32_t attempt = 0;
  UpdateStatus status = UpdateStatus::contributed;
  std::string reason;  ///< stays within the hospital's process (for_aggregator)
  std::vector<float> values;
  /// With shared noise it is masked in front of `values`, even without budget. It is never encoded.
  std::shared_ptr<const privacy::NoiseShare> share = {};

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.text("hospital", self.hospital);
    codec.numbers(self.round, self.attempt);
    codec.choice("update status", self.status, UpdateStatus::failed);
    codec.text("reason", self.reason);
    codec.values(self.values);
  }
};

/// The update as the aggregator may see it: that there is none, and whether for want of budget. Why
/// stays at the hospital, since a reason can name files, notes and patients, or say what is spent;
/// and without one, every update that is none has the same length.
inline Update for_aggregator(Update update) {
  update.reason.clear();
  return update;
}

/// aggregator → hospital: the final adapter.
struct FinalAdapter {
  static constexpr MessageType message_type = MessageType::finish;
  std::vector<float> values;

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.values(self.values);
  }
};

/// aggregator → hospital, just before the final adapter of a run with [evaluation].
struct FinalEvaluation {
  static constexpr MessageType message_type = MessageType::evaluation;
  Bytes document;  ///< of encode_evaluation

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.values(self.document);
  }
};

enum class ProgressKind : std::uint8_t { step = 0, round = 1, note = 2 };

/// No party sends this message. It is defined because this version of the protocol lists its type.
struct Progress {
  static constexpr MessageType message_type = MessageType::progress;
  ProgressKind kind = ProgressKind::step;
  std::string source;
  std::uint32_t round = 0;
  std::uint32_t step = 0;
  double loss = 0;  ///< of a step: mean over the lot's units; NaN where there is none
  std::string text;

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.choice("kind of progress", self.kind, ProgressKind::note);
    codec.text("source", self.source);
    codec.numbers(self.round, self.step, self.loss);
    codec.text("text", self.text);
  }
};

/// hospital → observer of a simulation, at the end. Losses and figures stay at the hospital in a
/// real federation.
struct Report {
  static constexpr MessageType message_type = MessageType::report;
  std::string hospital;
  double loss_before = 0;
  double loss_after = 0;
  double epsilon = 0;
  double delta_overflow = 0;
  std::uint64_t steps = 0;
  std::uint32_t rounds_sat_out = 0;
  std::uint64_t bytes_up = 0;
  std::uint64_t bytes_down = 0;
  std::string failure;                               ///< empty when the hospital ended well
  std::optional<privacy::Collusion> collusion = {};  ///< It is passed within a process only.

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.text("hospital", self.hospital);
    codec.numbers(self.loss_before, self.loss_after, self.epsilon, self.delta_overflow, self.steps,
                  self.rounds_sat_out, self.bytes_up, self.bytes_down);
    codec.text("failure", self.failure);
  }
};

}  // namespace hippocrypt::federation
