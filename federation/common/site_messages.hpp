#pragma once
// What parties of a real federation say to each other besides what a simulation's do.

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "federation/common/message_codec.hpp"
#include "federation/common/run_settings.hpp"

namespace hippocrypt::federation {

/// Longest ledger witness.
inline constexpr std::size_t max_witness_bytes = 1024;
/// Longest certificate, bytes of DER.
inline constexpr std::size_t max_certificate_bytes = 16'384;

/// aggregator → hospital, first of all: the run that it may join. A hospital whose own settings
/// differ refuses, and believes a certificate only by its own authority.
struct Welcome {
  static constexpr MessageType message_type = MessageType::welcome;
  std::string run;
  std::vector<Setting> settings;    ///< agreed_settings() of the aggregator's configuration
  std::vector<Bytes> certificates;  ///< DER, one a hospital, in the order of the configuration

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.text("run", self.run);
    codec.list("settings", self.settings, [](auto& entry, auto& setting) {
      entry.text("setting", setting.key);
      entry.text("value", setting.value);
    });
    codec.list("certificates", self.certificates, [](auto& entry, auto& certificate) {
      entry.bytes("certificate", certificate, max_certificate_bytes);
    });
  }
};

/// hospital → aggregator: what it chooses to report of its privacy budget, with all that is on
/// record for its patients.
struct BudgetStatement {
  static constexpr MessageType message_type = MessageType::budget_statement;
  std::string hospital;
  std::string run;
  std::uint32_t round = 0;  ///< after which it holds
  double epsilon = 0;       ///< infinite where there was no noise
  double delta = 0;
  std::uint64_t steps = 0;  ///< of this run
  std::string unit;         ///< what epsilon is of, "patient"
  /// By the key of the hospital's certificate (urn:hippocrypt:signing-key) of statement_bytes().
  std::array<std::uint8_t, 64> signature{};

  /// Errors: malformed (a figure that cannot be).
  Status validate() const;

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.text("hospital", self.hospital);
    codec.text("run", self.run);
    codec.numbers(self.round, self.epsilon, self.delta, self.steps);
    codec.text("unit", self.unit);
    codec.raw(self.signature);
  }
};

/// What the aggregator keeps for a hospital: where its privacy ledger ended, sealed so that only
/// the hospital can read it. aggregator → hospital after the welcome, empty the first time;
/// hospital → aggregator after every round, if the aggregator has shown that it keeps them.
struct LedgerWitness {
  static constexpr MessageType message_type = MessageType::ledger_witness;
  std::string hospital;
  Bytes sealed;

  /// Errors: malformed (longer than max_witness_bytes).
  Status validate() const;

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.text("hospital", self.hospital);
    codec.rest(self.sealed);
  }
};

/// aggregator → hospital: a sentence for its people, such as for whom the run waits.
struct SiteNotice {
  static constexpr MessageType message_type = MessageType::notice;
  std::string text;

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.text("text", self.text);
  }
};

/// aggregator → hospital, after the welcome: the history of the models that the run depends on. It
/// comes again whenever that grows.
struct RunOrigin {
  static constexpr MessageType message_type = MessageType::run_origin;
  Bytes document;  ///< of StudyOrigin

  template <class Codec, class Self>
  static void code(Codec& codec, Self& self) {
    codec.values(self.document);
  }
};

/// Whether a hospital may take part in the aggregator's run: its own file has the same settings.
/// Errors: mismatch, naming the first key that differs and both values.
Status check_settings(const Welcome& welcome, const FederationConfig& own);

/// What is signed: every field but the signature, one way to write each.
Bytes statement_bytes(const BudgetStatement& statement);

}  // namespace hippocrypt::federation
