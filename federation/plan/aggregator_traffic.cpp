#include "federation/plan/aggregator_traffic.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "federation/common/messages.hpp"
#include "federation/common/round_messages.hpp"
#include "federation/common/shared_noise.hpp"
#include "federation/optimizer/phases.hpp"
#include "federation/secagg/common/configured.hpp"
#include "federation/secagg/common/messages.hpp"
#include "federation/secagg/common/session.hpp"

namespace hippocrypt::federation {
namespace {

using secagg::MemberIndex;

/// A session of a group whose messages have the sizes of the run's.
Result<std::shared_ptr<const secagg::Session>> sample_session(const FederationConfig& config,
                                                              const secagg::GroupPlace& group) {
  std::vector<secagg::Member> members;
  for (std::size_t i = group.first; i < group.first + group.count; ++i) {
    secagg::Member member{config.hospitals[i].name, {}, config.hospitals[i].weight};
    const std::uint64_t number = members.size() + 1;  // identities differ
    member.identity[0] = static_cast<std::uint8_t>(number);
    member.identity[1] = static_cast<std::uint8_t>(number >> 8U);
    members.push_back(std::move(member));
  }
  HIPPOCRYPT_TRY(auto params, secagg::params_of(config, group));
  HIPPOCRYPT_TRY(auto roster, secagg::Roster::create(std::move(members)));
  return secagg::Session::create(std::move(params),
                                 std::make_shared<const secagg::Roster>(std::move(roster)),
                                 {config.run.name, 1, 1});
}

/// An entry for each of the first `count` members but `without`.
template <class Entry>
std::map<MemberIndex, Entry> entries(std::size_t count, std::optional<std::size_t> without = {}) {
  std::map<MemberIndex, Entry> all;
  for (std::size_t i = 0; i < count; ++i) {
    if (i != without) all.emplace(static_cast<MemberIndex>(i), Entry{});
  }
  return all;
}

/// Of one attempt in which everybody takes part (federation/secagg says who sends what), without
/// the masked values.
Traffic secagg_traffic(const secagg::Session& session, std::size_t index) {
  const std::size_t count = session.roster().size();
  const auto size = [&](Bytes body) -> std::uint64_t {
    return encode(RoundMessage{session.roster()[static_cast<MemberIndex>(index)].name, 1, 1,
                               RoundMessageKind::key_advert, std::move(body)})
        .size();
  };
  const secagg::SealedShares shares{entries<secagg::SealedShare>(count, index)};
  const secagg::KeyBook book{entries<secagg::KeyAdvert>(count)};
  Traffic out;
  out.up = size(encode(session, secagg::KeyAdvert{})) + size(encode_bundle(session, shares)) +
           size(encode_masked_update(session, {})) +
           size(encode(session, secagg::SurvivorSignature{})) +
           size(encode(session, secagg::UnmaskShares{entries<secagg::UnmaskShare>(count)}));
  out.down =
      size(encode(session, book)) + size(encode_share_book(session, shares)) +
      size(encode(session, secagg::Survivors{secagg::keys_of(book.adverts)})) +
      size(encode(session,
                  secagg::SignatureBook{entries<secagg::Signature>(session.params().threshold())}));
  return out;
}

RoundSummary full_summary(const FederationConfig& config) {
  RoundSummary summary;
  summary.contributed = config.hospital_names();
  return summary;
}

/// Returns the bytes of a round's messages, without its start and the values of its update.
Result<Traffic> traffic_beside_values(const FederationConfig& config, std::size_t index) {
  Traffic out{0, encode(full_summary(config)).size()};
  if (!config.masks_sums()) {
    Update update;
    update.hospital = config.hospitals[index].name;
    return out + Traffic{encode(update).size(), 0};
  }
  const auto groups = secagg::groups_of(config.hospitals.size());
  const auto own = std::ranges::find_if(
      groups, [index](const auto& group) { return index < group.first + group.count; });
  HIPPOCRYPT_TRY(const auto session, sample_session(config, *own));
  return out + secagg_traffic(*session, index - own->first);
}

std::uint64_t start_bytes(const RoundValues& values, std::uint32_t round) {
  const std::size_t count = round == 1 ? values.all() : values.at(round - 1).changed.count;
  const Bytes empty = count == values.all() ? encode(RoundStart{}) : encode(RoundChange{});
  return empty.size() + count * sizeof(float);
}

}  // namespace

Result<AggregatorTraffic> aggregator_traffic(const FederationConfig& config, std::size_t index,
                                             const model::LoraAdapter& adapter) {
  const std::string& name = config.hospitals[index].name;
  const RoundValues values = round_values_of(config, adapter);
  HIPPOCRYPT_TRY(const Traffic beside_values, traffic_beside_values(config, index));
  AggregatorTraffic out;
  out.join.up = encode(Join{name, {}, {}}).size();
  out.finish.down = encode(FinalAdapter{}).size() + values.all() * sizeof(float);
  out.heartbeat = encode(Heartbeat{name, 1, 1}).size();
  out.round_frames = config.masks_sums() ? FrameCount{5, 6} : FrameCount{1, 2};
  const std::uint32_t rounds = config.training_rounds() + (config.evaluation.is_enabled() ? 1 : 0);
  for (std::uint32_t round = 1; round <= rounds; ++round) {
    const std::size_t sent = values.at(round).update.count + config.evaluation_values() +
                             values_after_share(config, round, adapter.head().cols());
    const Traffic both = beside_values + Traffic{sent * sizeof(float), start_bytes(values, round)};
    out.all_rounds += both;
    out.round = {std::max(out.round.up, both.up), std::max(out.round.down, both.down)};
  }
  return out;
}

}  // namespace hippocrypt::federation
