#pragma once
// What a simulated hospital says in secure aggregation, by the real client. Its root, the messages
// that it got and its masked update are durable: after a restart the client is made anew of them.

#include <memory>
#include <optional>
#include <vector>

#include "federation/common/round_messages.hpp"
#include "federation/secagg/aggregator/secagg_collector.hpp"
#include "federation/secagg/client/secagg_client.hpp"
#include "federation/secagg/common/fixed_point.hpp"
#include "tests/federation/simulator/scenario.hpp"
#include "tests/support/seeded_random.hpp"

namespace hippocrypt::federation::simulator {

/// What all parties of a simulated federation know of each other, and the hospitals' keys.
struct SecAggWorld {
  explicit SecAggWorld(const Scenario& scenario)
      : setup{secagg::Params::create({.weights = {1, 1, 1}}).value(), nullptr, "simulated",
              update_values, 1} {
    test_support::SeededRandom random{scenario.seed};
    secagg::ParamsLiteral literal;
    literal.range = 32;
    std::vector<secagg::Member> members;
    for (std::uint32_t i = 0; i < scenario.hospitals; ++i) {
      const std::uint32_t weight = weight_of(scenario, i);
      identities.push_back(
          std::make_shared<const secagg::IdentityKey>(secagg::IdentityKey::create(random)));
      members.push_back({"h" + std::to_string(i), identities.back()->public_part(), weight});
      literal.weights.push_back(weight);
    }
    setup.params = secagg::Params::create(literal).value();
    setup.roster =
        std::make_shared<const secagg::Roster>(secagg::Roster::create(std::move(members)).value());
  }

  secagg::CollectorSetup setup;
  std::vector<std::shared_ptr<const secagg::IdentityKey>> identities;
};

class SecAggTalk {
 public:
  SecAggTalk(std::shared_ptr<const SecAggWorld> world, std::uint64_t seed, std::uint32_t index)
      : world_{std::move(world)}, seed_{seed}, index_{index}, name_{"h" + std::to_string(index)} {}

  /// The round's start has come, perhaps again; its answer.
  RoundMessage begin(std::uint32_t round, std::uint32_t attempt, const Hash256& start) {
    if (journal_.round != round || journal_.attempt != attempt) {
      journal_ = {round, attempt, start, {}, {}, {}, {}};
      client_.reset();
    }
    rebuild();
    return said(RoundMessageKind::key_advert, client_->advert());
  }

  /// The answer to a message of the attempt, if it has one.
  std::optional<RoundMessage> hear(const RoundMessage& message) {
    rebuild();
    // What comes in the wrong order is refused, and comes again when the hospital is reminded.
    if (message.kind == RoundMessageKind::key_book) {
      auto bundle = client_->on_key_book(message.body);
      if (!bundle) return std::nullopt;
      journal_.key_book = message.body;
      return said(RoundMessageKind::share_bundle, std::move(bundle).value());
    }
    if (message.kind == RoundMessageKind::share_book) {
      if (client_->on_share_book(message.body)) journal_.share_book = message.body;
      return std::nullopt;
    }
    if (message.kind == RoundMessageKind::survivors) {
      auto signature = client_->on_survivors(message.body);
      if (!signature) return std::nullopt;
      journal_.survivors = message.body;
      return said(RoundMessageKind::signature, std::move(signature).value());
    }
    auto shares = client_->on_signatures(message.body);
    if (!shares) return std::nullopt;
    return said(RoundMessageKind::unmask_shares, std::move(shares).value());
  }

  /// The masked update; nothing before the share book has come.
  std::optional<RoundMessage> mask(const std::vector<float>& values) {
    rebuild();
    if (journal_.share_book.empty()) return std::nullopt;
    if (journal_.masked.empty()) {
      const auto weight = world_->setup.params.weights().at(index_);
      const auto encoded = secagg::encode(values, weight, world_->setup.params).value();
      journal_.masked = client_->mask(encoded.words.reveal()).value();
    }
    return said(RoundMessageKind::masked_update, journal_.masked);
  }

  void restart() { client_.reset(); }

 private:
  struct Journal {
    std::uint32_t round = 0, attempt = 0;
    Hash256 start{};
    Bytes key_book, share_book, masked, survivors;
  };

  /// From the journal, as after a restart. What it answers then it has answered before.
  void rebuild() {
    if (client_) return;
    const auto& setup = world_->setup;
    auto session = secagg::Session::create(
        setup.params, setup.roster, {setup.run, journal_.round, journal_.attempt, journal_.start});
    test_support::SeededRandom random{((seed_ * 1009 + index_) * 100003 + journal_.round) * 101 +
                                      journal_.attempt};
    SecretBytes root(32);
    random.fill(root.reveal());
    client_.emplace(secagg::SecAggClient::create(std::move(session).value(), name_,
                                                 world_->identities.at(index_), std::move(root))
                        .value());
    if (!journal_.key_book.empty()) (void)client_->on_key_book(journal_.key_book).value();
    if (!journal_.share_book.empty()) client_->on_share_book(journal_.share_book).value();
    if (!journal_.masked.empty()) client_->restore_masked(sha256(journal_.masked)).value();
    if (!journal_.survivors.empty()) (void)client_->on_survivors(journal_.survivors).value();
  }

  RoundMessage said(RoundMessageKind kind, Bytes body) const {
    return {name_, journal_.round, journal_.attempt, kind, std::move(body)};
  }

  std::shared_ptr<const SecAggWorld> world_;
  std::uint64_t seed_;
  std::uint32_t index_;
  std::string name_;
  Journal journal_;
  std::optional<secagg::SecAggClient> client_;
};

}  // namespace hippocrypt::federation::simulator
