#pragma once
// What hospitals and the aggregator say to each other in the course of a round, besides its start
// and the updates (messages.hpp).

#include <cstdint>
#include <string>
#include <vector>

#include "federation/common/message_codec.hpp"

namespace hippocrypt::federation {

/// hospital → aggregator, every federation.heartbeat_s: it is alive.
struct Heartbeat {
  static constexpr MessageType message_type = MessageType::heartbeat;
  std::string hospital;
  std::uint32_t round = 0;  ///< that it works on; 0: none
  /// It is sent as 0 and never read. Earlier releases sent the step, whose pace shows the batches.
  std::uint32_t reserved = 0;

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.text("hospital", self.hospital);
    codec.numbers(self.round, self.reserved);
  }
};

/// The messages of secure aggregation, in the order of their first use (federation/secagg says what
/// they carry). Numbers are part of the format.
enum class RoundMessageKind : std::uint8_t {
  key_advert = 0,      ///< hospital →
  key_book = 1,        ///< → hospital
  share_bundle = 2,    ///< hospital →
  share_book = 3,      ///< → hospital
  masked_update = 4,   ///< hospital →
  survivors = 5,       ///< → hospital
  signature = 6,       ///< hospital →
  signature_book = 7,  ///< → hospital
  unmask_shares = 8    ///< hospital →
};
const char* to_string(RoundMessageKind kind);

/// One of them, opaque to whoever carries it.
struct RoundMessage {
  static constexpr MessageType message_type = MessageType::round_message;
  std::string hospital;  ///< the hospital that sends it, or that it is for
  std::uint32_t round = 0;
  std::uint32_t attempt = 0;
  RoundMessageKind kind = RoundMessageKind::key_advert;
  Bytes body;

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.text("hospital", self.hospital);
    codec.numbers(self.round, self.attempt);
    codec.choice("kind of round message", self.kind, RoundMessageKind::unmask_shares);
    codec.values(self.body);
  }
};

/// Why a hospital is not in a round.
enum class AbsenceCause : std::uint8_t {
  silent = 0,       ///< no sign of life for a grace period, or its connection was lost
  late = 1,         ///< alive, but not done in time
  failed = 2,       ///< it said that it cannot contribute
  sat_out = 3,      ///< its privacy budget does not allow the round
  refused = 4,      ///< it sent something that cannot be used
  never_joined = 5  ///< it has not joined yet
};
const char* to_string(AbsenceCause cause);

struct Absence {
  std::string hospital;
  AbsenceCause cause = AbsenceCause::silent;
  std::string detail;  ///< for people; may be empty
};

enum class RoundOutcome : std::uint8_t {
  closed = 0,   ///< it counts
  retried = 1,  ///< too few contributed: the attempt is void, the round is tried again
  skipped = 2   ///< void, and not tried again: the global adapter stays as it was
};
const char* to_string(RoundOutcome outcome);

/// aggregator → everybody, when an attempt of a round is over: who is in it, and who is not and
/// why. Hospitals that were pruned learn it here and are in the next round again.
struct RoundSummary {
  static constexpr MessageType message_type = MessageType::round_summary;
  std::uint32_t round = 0;
  std::uint32_t attempt = 0;
  RoundOutcome outcome = RoundOutcome::closed;
  std::vector<std::string> contributed;  ///< in the order of the configuration
  std::vector<Absence> absent;           ///< likewise
  double seconds = 0;                    ///< that the attempt took
  std::string note;  ///< for people: what else there is to say, as on dropouts recovered

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.numbers(self.round, self.attempt);
    codec.choice("outcome", self.outcome, RoundOutcome::skipped);
    codec.numbers(self.seconds);
    codec.text("note", self.note);
    codec.list("contributors", self.contributed,
               [](auto& entry, auto& name) { entry.text("contributor", name); });
    codec.list("absentees", self.absent, [](auto& entry, auto& absence) {
      entry.text("absentee", absence.hospital);
      entry.choice("cause", absence.cause, AbsenceCause::never_joined);
      entry.text("detail", absence.detail);
    });
  }
};

/// aggregator → hospitals: the run stops before its last round, and can be resumed.
struct RunEnded {
  static constexpr MessageType message_type = MessageType::run_ended;
  std::string reason;

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.text("reason", self.reason);
  }
};

}  // namespace hippocrypt::federation
