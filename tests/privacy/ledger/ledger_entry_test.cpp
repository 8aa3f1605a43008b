#include "privacy/ledger/ledger_entry.hpp"

#include <cmath>
#include <functional>
#include <set>

#include <gtest/gtest.h>

#include "privacy/accounting/infinity.hpp"
#include "tests/privacy/ledger/ledger_fixture.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::privacy {
namespace {

using Change = std::function<void(LedgerEntry&)>;

TEST(LedgerEntry, AcceptsTheSample) { EXPECT_TRUE(sample_entry(1).check().has_value()); }

TEST(LedgerEntry, NamesTheFieldThatIsOutOfRange) {
  const std::vector<std::pair<std::string, Change>> changes{
      {"run", [](LedgerEntry& e) { e.run.clear(); }},
      {"run", [](LedgerEntry& e) { e.run.assign(257, 'x'); }},
      {"hospital", [](LedgerEntry& e) { e.hospital.clear(); }},
      {"sampler", [](LedgerEntry& e) { e.sampler.clear(); }},
      {"noise source", [](LedgerEntry& e) { e.noise_source.clear(); }},
      {"software version", [](LedgerEntry& e) { e.software_version.clear(); }},
      {"round", [](LedgerEntry& e) { e.round = UINT64_MAX; }},
      {"steps", [](LedgerEntry& e) { e.steps = 0; }},
      {"steps", [](LedgerEntry& e) { e.steps = max_ledger_steps + 1; }},
      {"sampling rate", [](LedgerEntry& e) { e.sampling_rate = 0.0; }},
      {"sampling rate", [](LedgerEntry& e) { e.sampling_rate = 1.5; }},
      {"sampling rate", [](LedgerEntry& e) { e.sampling_rate = std::nan(""); }},
      {"noise multiplier", [](LedgerEntry& e) { e.noise_multiplier = -0.0; }},
      {"noise multiplier", [](LedgerEntry& e) { e.noise_multiplier = infinity; }},
      {"noise multiplier", [](LedgerEntry& e) { e.noise_multiplier = 1e308; }},
      {"clip", [](LedgerEntry& e) { e.clip = 0.0; }},
      {"clip", [](LedgerEntry& e) { e.clip = 1e308; }},
      {"clip", [](LedgerEntry& e) { e.clip = infinity; }},
      {"delta", [](LedgerEntry& e) { e.delta = 0.0; }},
      {"delta", [](LedgerEntry& e) { e.delta = 1.0; }},
      {"overflow probability", [](LedgerEntry& e) { e.overflow_probability = 1.5; }},
      {"overflow probability", [](LedgerEntry& e) { e.overflow_probability = std::nan(""); }}};
  for (const auto& [field, change] : changes) {
    LedgerEntry entry = sample_entry(1);
    change(entry);
    EXPECT_TRUE(fails_with(entry.check(), Errc::out_of_range, {field})) << field;
  }
}

TEST(LedgerEntry, NeverMixesTheClaimsOfTwoMechanisms) {
  LedgerEntry release = sample_entry(1);
  release.unit = PrivacyUnit::sequence;
  release.relation = NeighbouringRelation::any_pair;
  release.mechanism = Mechanism::matrix_gaussian;
  release.sampling_rate = 1.0;
  EXPECT_TRUE(release.check().has_value());
  const std::vector<Change> changes{
      [](LedgerEntry& e) { e.sampling_rate = 0.5; },
      [](LedgerEntry& e) { e.unit = PrivacyUnit::patient; },
      [](LedgerEntry& e) { e.relation = NeighbouringRelation::add_remove; },
      [](LedgerEntry& e) { e.mechanism = Mechanism::poisson_sampled_gaussian; }};
  for (const Change& change : changes) {
    LedgerEntry entry = release;
    change(entry);
    EXPECT_EQ(entry.check().error().code, Errc::out_of_range);
  }
}

// Ledgers of today must open tomorrow.
TEST(RowHash, NeverChanges) {
  EXPECT_EQ(to_hex(row_hash({1, 1, sample_entry(3), {}, {}})),
            "460f82852bbb7d11f71d3d8b8c535b0aa9ca46a4cf7d694dab14c6d307a5f34d");
  EXPECT_EQ(to_hex(row_hash({1, 2, sample_entry(3), {}, {}})),
            "1663360159d75a025e7be2c4264ea004a72a1aff890f8b7e529ef12483d02b1f");
}

TEST(RowHash, DependsOnEveryField) {
  const std::vector<Change> changes{[](LedgerEntry& e) { e.run = "run-2"; },
                                    [](LedgerEntry& e) { e.hospital = "other"; },
                                    [](LedgerEntry& e) { e.round += 1; },
                                    [](LedgerEntry& e) { e.dataset[31] ^= 1; },
                                    [](LedgerEntry& e) { e.unit = PrivacyUnit::note; },
                                    [](LedgerEntry& e) { e.sampler = "x"; },
                                    [](LedgerEntry& e) { e.sampling_rate = 0.03; },
                                    [](LedgerEntry& e) { e.noise_multiplier = 1.2; },
                                    [](LedgerEntry& e) { e.clip = 0.6; },
                                    [](LedgerEntry& e) { e.steps += 1; },
                                    [](LedgerEntry& e) { e.delta = 2e-5; },
                                    [](LedgerEntry& e) { e.overflow_probability = 0.0; },
                                    [](LedgerEntry& e) { e.noise_source = "x"; },
                                    [](LedgerEntry& e) { e.unix_time_s -= 1; },
                                    [](LedgerEntry& e) { e.software_version = "0.1.1"; },
                                    [](LedgerEntry& e) { e.clipping = Clipping::adaptive; },
                                    [](LedgerEntry& e) { e.noise = NoiseKind::discrete_gaussian; },
                                    [](LedgerEntry& e) { e.sharing.contributors = 3; },
                                    [](LedgerEntry& e) { e.sharing.colluders = 3; },
                                    [](LedgerEntry& e) { e.roster[0] = 1; },
                                    [](LedgerEntry& e) { std::swap(e.run, e.hospital); }};
  LedgerRow row;
  row.id = 1;
  row.entry = sample_entry(1);
  std::set<Hash256> hashes{row_hash(row)};
  for (const Change& change : changes) {
    LedgerRow other = row;
    change(other.entry);
    hashes.insert(row_hash(other));
  }
  LedgerRow later = row;
  later.id = 2;
  hashes.insert(row_hash(later));
  LedgerRow elsewhere = row;
  elsewhere.previous[0] = 1;
  hashes.insert(row_hash(elsewhere));
  EXPECT_EQ(hashes.size(), changes.size() + 3);
}

}  // namespace
}  // namespace hippocrypt::privacy
