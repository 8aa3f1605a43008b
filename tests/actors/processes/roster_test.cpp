// A coordinator who certifies keys of its own under the hospitals' names removes no noise.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "actors/processes/known_keys.hpp"
#include "actors/processes/members.hpp"
#include "actors/processes/roster_consent.hpp"
#include "federation/common/shared_noise.hpp"
#include "federation/secagg/aggregator/secagg_collector.hpp"
#include "federation/secagg/client/secagg_client.hpp"
#include "federation/secagg/common/fixed_point.hpp"
#include "privacy/dp_sgd/discrete_gaussian.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/support/test_authority.hpp"

namespace hippocrypt::actors {
namespace {

namespace secagg = federation::secagg;

class PinnedRoster : public testing::Test {
 protected:
  static constexpr std::size_t hospitals = 5, values = 4000;
  struct Party {
    std::shared_ptr<const secagg::IdentityKey> key;
    net::Issued certificate;
    bool adds_noise = true;
  };
  using Parties = std::vector<Party>;

  /// Only the first hospital of `invented` is real.
  PinnedRoster() {
    config.privacy.noise = federation::NoiseMode::shared;
    config.privacy.noise_multiplier = 1;
    config.secagg.colluders = 1;
    config.secagg.min_contributors = hospitals;
    for (std::size_t i = 0; i < hospitals; ++i) {
      config.hospitals.emplace_back().name = "clinic-" + std::to_string(i);
      real.push_back(certify(i, true));
      invented.push_back(i == 0 ? real[0] : certify(i, false));
      config.hospitals[i].public_key = to_hex(real[i].key->public_part());
    }
  }

  std::filesystem::path key_file(std::size_t hospital, bool is_real = true) const {
    return folder.path() / (std::to_string(hospital) + (is_real ? ".key" : "-invented.key"));
  }

  Party certify(std::size_t hospital, bool is_real) {
    const auto key = std::make_shared<const secagg::IdentityKey>(
        secagg::IdentityKey::load_or_create(key_file(hospital, is_real), random).value());
    auto names = coordinator.names(net::Role::hospital, config.hospitals[hospital].name);
    names.signing_key = key->public_part();
    const auto request =
        net::read_request(as_bytes(net::make_request(names, net::KeyPair::create(random)).value()));
    return {key,
            coordinator.authority()
                .sign(request.value(), {}, std::chrono::system_clock::now(), random)
                .value(),
            is_real};
  }

  Result<Members> checked(const federation::FederationConfig& settings,
                          const Parties& parties) const {
    std::vector<Bytes> certificates;
    certificates.reserve(parties.size());
    for (const Party& party : parties)
      certificates.push_back(
          net::to_der(*net::parse_certificate(as_bytes(party.certificate.pem)).value()));
    const auto& authority = coordinator.authority();
    return check_members(
        settings, certificates,
        net::TrustAnchor::load(authority.certificate_path(), authority.revoked_path()).value());
  }

  /// Returns a party's message in one phase of a round, in which all gradients are zero.
  Result<Bytes> reply(secagg::SecAggClient& client, bool adds_noise,
                      federation::RoundMessageKind kind, const Bytes& heard) {
    using Kind = federation::RoundMessageKind;
    if (kind == Kind::key_advert) return client.advert();
    if (kind == Kind::share_bundle) return client.on_key_book(heard);
    if (kind == Kind::signature) return client.on_survivors(heard);
    if (kind == Kind::unmask_shares) return client.on_signatures(heard);
    HIPPOCRYPT_TRY_VOID(client.on_share_book(heard));
    std::vector<std::int64_t> share(values);
    if (adds_noise) privacy::DiscreteGaussian{random, share_log2_sigma(config)}.add_to(share);
    return client.mask(std::vector<std::uint32_t>(share.begin(), share.end()));
  }

  /// Opens a masked sum, and returns its variance as a multiple of the one that epsilon assumes.
  Result<double> opened_variance(const Members& members, const Parties& parties) {
    using Kind = federation::RoundMessageKind;
    const SecureGroup group = secure_terms(config, members, "run").value()->groups.front();
    const auto session = secagg::Session::create(group.params, group.roster, {"run"}).value();
    const auto collector =
        secagg::secagg_collectors({group.params, group.roster, "run", values}).value()();
    const auto names = config.hospital_names();
    std::vector<secagg::SecAggClient> clients;
    for (std::size_t i = 0; i < hospitals; ++i) {
      SecretBytes root(32);
      random.fill(root.reveal());
      clients.push_back(
          secagg::SecAggClient::create(session, names[i], parties[i].key, std::move(root)).value());
    }
    collector->begin(1, 1, names);
    std::vector<federation::Outgoing> sent(hospitals);
    for (const Kind kind : {Kind::key_advert, Kind::share_bundle, Kind::masked_update,
                            Kind::signature, Kind::unmask_shares}) {
      for (std::size_t i = 0; i < hospitals; ++i) {
        HIPPOCRYPT_TRY(Bytes body,
                       reply(clients[i], parties[i].adds_noise, kind, sent.at(i).message.body));
        HIPPOCRYPT_TRY_VOID(collector->receive({names[i], 1, 1, kind, std::move(body)}));
      }
      sent = collector->close_phase().send;
    }
    const std::vector<std::uint32_t> scale{1U << share_log2_sigma(config)};
    const float one_share = secagg::decode_mean(scale, hospitals, group.params).front();
    HIPPOCRYPT_TRY(const auto sum, collector->take());
    double squares = 0;
    for (const float value : sum.updates.front())
      squares += std::pow(static_cast<double>(value / one_share), 2);
    return squares / values / config.noise_sharing().honest();
  }

  test_support::TemporaryFolder folder;
  test_support::SeededRandom random{7};
  test_support::TestAuthority coordinator{folder.path()};
  federation::FederationConfig config;
  Parties real, invented;
};

TEST_F(PinnedRoster, InventedHospitalsWouldRemoveNoiseAndAreRefused) {
  EXPECT_NEAR(opened_variance(checked(config, real).value(), real).value(), 1.25, 0.1);

  // Certificates alone let them in, and the sum is one hospital's update with a single share.
  auto certificates_only = config;
  certificates_only.privacy.noise = federation::NoiseMode::own;
  for (auto& hospital : certificates_only.hospitals) hospital.public_key.clear();
  EXPECT_NEAR(opened_variance(checked(certificates_only, invented).value(), invented).value(), 0.25,
              0.02);

  EXPECT_THAT(checked(config, invented).error().detail,
              testing::HasSubstr("clinic-1 has another signing key"));
  certificates_only.privacy.noise = federation::NoiseMode::shared;
  EXPECT_THAT(checked(certificates_only, invented).error().detail,
              testing::HasSubstr("needs the public_key"));
}

TEST_F(PinnedRoster, WithoutARosterTheFirstKeysHoldUntilTheSettingsPinOthers) {
  auto unpinned = config;
  unpinned.privacy.noise = federation::NoiseMode::own;
  for (auto& hospital : unpinned.hospitals) hospital.public_key.clear();
  const auto meet = [&](const federation::FederationConfig& settings, const Parties& parties) {
    return check_known_keys(settings, checked(settings, parties).value(), folder.path());
  };
  ASSERT_TRUE(meet(unpinned, invented));
  EXPECT_TRUE(meet(unpinned, invented));
  EXPECT_THAT(meet(unpinned, real).error().detail,
              testing::HasSubstr("clinic-1 has another signing key than before"));
  EXPECT_TRUE(meet(config, real));
  EXPECT_TRUE(meet(unpinned, real));
  EXPECT_FALSE(meet(unpinned, invented));
}

TEST_F(PinnedRoster, NoRealHospitalConfirmsARosterThatReplacesItsKey) {
  const std::string confirmed = own_roster_fingerprint(config, 1, key_file(1)).value();
  EXPECT_TRUE(check_consent(config, 0, key_file(0), confirmed));
  EXPECT_FALSE(check_consent(config, 0, key_file(0), ""));
  auto forged = config;
  forged.hospitals[1].public_key = to_hex(invented[1].key->public_part());
  EXPECT_FALSE(own_roster_fingerprint(forged, 1, key_file(1)));
  EXPECT_FALSE(check_consent(forged, 0, key_file(0), confirmed));
  config.secagg.colluders = 2;
  EXPECT_FALSE(check_consent(config, 0, key_file(0), confirmed));
}

TEST_F(PinnedRoster, ARevokedKeyDoesNotCountTowardsASum) {
  // One hospital colludes, which is tolerated, and the key of a second one was stolen.
  real[3].adds_noise = real[4].adds_noise = false;
  EXPECT_NEAR(opened_variance(checked(config, real).value(), real).value(), 0.75, 0.06);
  ASSERT_TRUE(coordinator.authority().revoke({real[4].certificate.facts.serial},
                                             std::chrono::system_clock::now()));
  EXPECT_THAT(opened_variance(checked(config, real).value(), real).error().detail,
              testing::HasSubstr("revoked"));
}

}  // namespace
}  // namespace hippocrypt::actors
