#pragma once
// The aggregator of another process as an actor of a hospital's: to the hospital's actor it is the
// aggregator.

#include <atomic>
#include <caf/actor_system.hpp>
#include <functional>
#include <memory>

#include "actors/gateways/link_messages.hpp"
#include "actors/interfaces.hpp"

namespace hippocrypt::actors {

using close_atom = caf::atom_constant<caf::atom("close")>;
using budget_atom = caf::atom_constant<caf::atom("budget")>;
using witness_atom = caf::atom_constant<caf::atom("witness")>;

using AggregatorGatewayActor = AggregatorActor::extend<
    // What the connector tells, by a LinkRelay.
    caf::reacts_to<LinkEvent>,
    // A BudgetStatement for the aggregator.
    caf::reacts_to<budget_atom, Frame>,
    // A LedgerWitness for it, if it keeps them.
    caf::reacts_to<witness_atom, Frame>,
    // End the session, for this reason.
    caf::reacts_to<close_atom, std::string>>;

struct AggregatorGatewaySpec {
  /// Hears notes; every Welcome, whether to go on after it is the observer's to decide; and the
  /// run's end where the hospital has not joined yet.
  caf::actor observer;
  std::string hospital;             ///< whose the notes are
  bool is_short_of_budget = false;  ///< Every join then follows an update that skips round 0.
  /// Whether the hospital's ledger goes on from the witness that the aggregator has kept. If not,
  /// nothing more of the aggregator gets through to the hospital, and the session ends. Empty:
  /// nobody asks.
  std::function<Status(ByteView sealed)> check_witness = {};
  /// Whether there is a session.
  std::shared_ptr<std::atomic<bool>> is_up = std::make_shared<std::atomic<bool>>(false);
  /// Another process has taken this one's place, or the certificate is revoked: there will be no
  /// other session. It is set before the observer hears the error.
  std::shared_ptr<std::atomic<bool>> is_shut_out = std::make_shared<std::atomic<bool>>(false);
  /// Judges the models that the run depends on before the hospital hears of any round, with the
  /// same consequences as check_witness. It returns what to report once the hospital has joined, if
  /// any.
  std::function<Result<std::optional<Frame>>(ByteView document)> check_origin = {};
};

/// Outlives sessions: when there is a new one the hospital joins again by itself, and goes on with
/// the next round. What it says while there is none is lost, as the round is.
AggregatorGatewayActor spawn_aggregator_gateway(caf::actor_system& system,
                                                AggregatorGatewaySpec spec);

}  // namespace hippocrypt::actors
