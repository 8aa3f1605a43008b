// What the aggregator learns: its transcript can be made from the sum alone.
//
// The transcript of an attempt is everything that hospitals send. Two facts are tested.
//
// 1. Only masked updates depend on the updates at all: with the same roots, every other byte is the
//    same for any updates.
// 2. For any two sets of updates with the same sum there are pair masks under which the masked
//    updates are equal byte for byte. The map between the two sets of masks is a bijection (it adds
//    constants in Z_2^32), so if pair masks are uniform, as those of AES-256-CTR under keys that
//    the aggregator does not have are computationally, both sets of updates give every transcript
//    with the same probability: the transcript tells nothing but the sum.
//
// A simulator that is given the sum, the public data and fresh keys (no updates) follows from it:
// it runs the protocol with random updates of that sum. The last tests compare what it makes with
// what hospitals with real updates make, as distributions.

#include <gtest/gtest.h>

#include <cmath>
#include <cstring>
#include <numeric>

#include "federation/secagg/common/agreement.hpp"
#include "tests/federation/secagg/rig.hpp"

namespace hippocrypt::federation::secagg {
namespace {

using Words = std::vector<std::uint32_t>;
using Updates = std::map<MemberIndex, Words>;

/// All that hospitals send in an attempt with these words in the ring. Those in `dropped` share
/// keys and are gone before they send an update.
std::vector<RoundMessage> transcript_of(const Rig& rig, const Updates& updates,
                                        const Members& dropped) {
  Play play{rig};
  std::vector<RoundMessage> transcript;
  const auto collect = [&](RoundMessage message) {
    transcript.push_back(message);
    EXPECT_TRUE(play.collector().receive(std::move(message)).has_value());
  };
  play.answer();
  transcript = play.transcript();
  play.close();
  for (int phase = 1; phase < 5; ++phase) {
    const auto pending = play.pending();
    for (const Outgoing& outgoing : pending) {
      const MemberIndex member = rig.index_of(outgoing.to);
      if (phase >= 2 && dropped.contains(member)) continue;
      if (outgoing.message.kind != RoundMessageKind::share_book) {
        collect(play.reply(outgoing).value());
        continue;
      }
      SecAggClient& client = play.client(member);
      EXPECT_TRUE(client.on_share_book(outgoing.message.body).has_value());
      collect(play.said_by(member, RoundMessageKind::masked_update,
                           client.mask(updates.at(member)).value()));
    }
    EXPECT_EQ(play.close().void_reason, "");
  }
  return transcript;
}

/// Random words with a given sum, uniform over all such sets.
Updates random_with_sum(const Members& members, const Words& sum, std::uint64_t seed) {
  SeededSequence random{seed, "updates"};
  Updates updates;
  Words left = sum;
  for (const MemberIndex member : members) {
    Words words(sum.size());
    for (std::size_t i = 0; i < words.size(); ++i) {
      words[i] = static_cast<std::uint32_t>(random.next_u64());
      left[i] -= words[i];
    }
    updates[member] = std::move(words);
  }
  Words& last = updates.rbegin()->second;
  for (std::size_t i = 0; i < last.size(); ++i) last[i] += left[i];
  return updates;
}

Words words_of(const Session& session, const RoundMessage& message) {
  const auto masked = decode_masked_update(session, message.body).value();
  Words words(masked.count());
  std::memcpy(words.data(), masked.bytes.data(), masked.bytes.size());
  return words;
}

struct Setting {
  Rig rig;
  Members everybody;
  Members survivors;
  Members dropped{2};
  Updates real;
  Words sum;

  explicit Setting(std::uint64_t seed = 1, std::size_t values = 200)
      : rig{{.hospitals = 5, .values = values, .seed = seed}} {
    everybody = rig.everybody();
    survivors = everybody;
    for (const MemberIndex member : dropped) survivors.erase(member);
    for (const MemberIndex member : survivors) real[member] = rig.encoded(member);
    sum = rig.plain_sum(survivors);
  }
};

TEST(TranscriptTest, OnlyMaskedUpdatesDependOnTheUpdates) {
  const Setting setting;
  const auto real = transcript_of(setting.rig, setting.real, setting.dropped);
  const auto simulated = transcript_of(
      setting.rig, random_with_sum(setting.survivors, setting.sum, 3), setting.dropped);
  ASSERT_EQ(real.size(), simulated.size());
  std::size_t masked = 0;
  for (std::size_t i = 0; i < real.size(); ++i) {
    EXPECT_EQ(real[i].kind, simulated[i].kind);
    EXPECT_EQ(real[i].hospital, simulated[i].hospital);
    EXPECT_EQ(real[i].body.size(), simulated[i].body.size());
    if (real[i].kind == RoundMessageKind::masked_update) {
      ++masked;
      EXPECT_NE(real[i].body, simulated[i].body);
    } else {
      EXPECT_EQ(real[i].body, simulated[i].body) << to_string(real[i].kind);
    }
  }
  EXPECT_EQ(masked, setting.survivors.size());
}

/// The words that hospitals put on their updates, computed beside the client: the self mask, and
/// one pair mask a neighbour.
struct MaskWords {
  std::map<MemberIndex, Words> self;
  std::map<std::pair<MemberIndex, MemberIndex>, Words> pair;  ///< lower index first; it adds

  Words on(MemberIndex member, Words words) const {
    for (std::size_t i = 0; i < words.size(); ++i) words[i] += self.at(member)[i];
    for (const auto& [members, mask] : pair) {
      for (std::size_t i = 0; i < words.size(); ++i) {
        if (members.first == member) words[i] += mask[i];
        if (members.second == member) words[i] -= mask[i];
      }
    }
    return words;
  }
};

MaskWords masks_of(const Setting& setting) {
  const auto session = setting.rig.session();
  const std::size_t count = setting.sum.size();
  MaskWords masks;
  std::map<MemberIndex, AttemptKeys> keys;
  for (const MemberIndex member : setting.everybody) {
    keys.emplace(member, AttemptKeys{*session, setting.rig.root(member)});
  }
  for (const MemberIndex member : setting.everybody) {
    Words own(count, 0);
    apply_masks(
        own, std::array{self_mask(*session, keys.at(member).self_mask_seed(), MaskSign::add)}, 1);
    masks.self[member] = std::move(own);
    for (const MemberIndex other : setting.everybody) {
      if (other <= member) continue;
      Words shared(count, 0);
      apply_masks(shared,
                  std::array{pair_mask(*session, session->hash(), member, keys.at(member).mask(),
                                       other, keys.at(other).mask().public_key())
                                 .value()},
                  1);
      masks.pair[{member, other}] = std::move(shared);
    }
  }
  return masks;
}

TEST(TranscriptTest, TwoSetsOfUpdatesWithOneSumGiveEqualBytes) {
  const Setting setting;
  const auto session = setting.rig.session();
  const auto transcript = transcript_of(setting.rig, setting.real, setting.dropped);
  MaskWords masks = masks_of(setting);
  const auto expect_transcript = [&](const Updates& updates) {
    std::size_t seen = 0;
    for (const RoundMessage& message : transcript) {
      if (message.kind != RoundMessageKind::masked_update) continue;
      const MemberIndex member = setting.rig.index_of(message.hospital);
      EXPECT_EQ(encode_masked_update(*session, masks.on(member, updates.at(member))), message.body)
          << member;
      ++seen;
    }
    EXPECT_EQ(seen, setting.survivors.size());
  };
  expect_transcript(setting.real);  // the masks are those that the hospitals used

  // The bijection: along a chain of survivors the masks of neighbours take up the difference. The
  // self masks, and the pair masks with the hospital that dropped out, which the aggregator opens,
  // stay as they are.
  for (const std::uint64_t seed : {5U, 6U, 7U}) {
    const Updates other = random_with_sum(setting.survivors, setting.sum, seed);
    const MaskWords before = masks;
    Words carried(setting.sum.size(), 0);
    for (auto member = setting.survivors.begin(); std::next(member) != setting.survivors.end();
         ++member) {
      Words& shared = masks.pair.at({*member, *std::next(member)});
      for (std::size_t i = 0; i < carried.size(); ++i) {
        carried[i] += setting.real.at(*member)[i] - other.at(*member)[i];
        shared[i] += carried[i];
      }
    }
    expect_transcript(other);
    for (const MemberIndex survivor : setting.survivors) {
      const MemberIndex dropped = *setting.dropped.begin();
      const auto with_dropped =
          std::make_pair(std::min(survivor, dropped), std::max(survivor, dropped));
      EXPECT_EQ(masks.pair.at(with_dropped), before.pair.at(with_dropped));
    }
    masks = before;
  }
}

/// Chi-square of the words' bytes against the uniform distribution over 256 values.
double chi_square(const std::vector<std::uint64_t>& counts) {
  const double total = static_cast<double>(std::accumulate(counts.begin(), counts.end(), 0ULL));
  const double expected = total / static_cast<double>(counts.size());
  double sum = 0;
  for (const std::uint64_t count : counts) {
    const double off = static_cast<double>(count) - expected;
    sum += off * off / expected;
  }
  return sum;
}

/// Chi-square of two samples of equal size having one distribution (Press et al., section 14.3).
double chi_square(const std::vector<std::uint64_t>& left, const std::vector<std::uint64_t>& right) {
  double sum = 0;
  for (std::size_t i = 0; i < left.size(); ++i) {
    const double a = static_cast<double>(left[i]), b = static_cast<double>(right[i]);
    if (a + b > 0) sum += (a - b) * (a - b) / (a + b);
  }
  return sum;
}

/// Counts how often each byte value stands at each of the four places of a word.
void count_bytes(const Words& words, std::vector<std::uint64_t>& counts) {
  for (const std::uint32_t word : words) {
    for (std::uint32_t place = 0; place < 4; ++place) {
      ++counts[256 * place + ((word >> (8 * place)) & 0xffU)];
    }
  }
}

std::vector<std::uint64_t> histogram(const Session& session,
                                     const std::vector<RoundMessage>& transcript) {
  std::vector<std::uint64_t> counts(4 * 256, 0);
  for (const RoundMessage& message : transcript) {
    if (message.kind != RoundMessageKind::masked_update) continue;
    count_bytes(words_of(session, message), counts);
  }
  return counts;
}

// With 4·255 = 1020 degrees of freedom chi-square is above 1269 with probability 1e-7 (Wilson and
// Hilferty, z = 5.2). Seeds are fixed, so the tests do not fail by chance now and then; each had
// this chance of failing when it was written.
constexpr double chi_square_limit = 1269;

TEST(TranscriptTest, MaskedWordsAreUniform) {
  const Setting setting{11, 50000};
  const auto transcript = transcript_of(setting.rig, setting.real, setting.dropped);
  EXPECT_LT(chi_square(histogram(*setting.rig.session(), transcript)), chi_square_limit);
  // What is masked is not: the top bytes of small numbers take two values, and the limit is met
  // only through the masks.
  std::vector<std::uint64_t> plain(4 * 256, 0);
  for (const auto& [member, words] : setting.real) count_bytes(words, plain);
  EXPECT_GT(chi_square(plain), 100 * chi_square_limit);
}

TEST(TranscriptTest, SimulatedFromTheSumItLooksTheSame) {
  const Setting real{12, 50000};
  // The simulator has other keys, as it cannot know the hospitals', and random updates.
  const Setting fresh{13, 50000};
  const auto simulated =
      transcript_of(fresh.rig, random_with_sum(real.survivors, real.sum, 14), real.dropped);
  const auto observed = transcript_of(real.rig, real.real, real.dropped);
  ASSERT_EQ(observed.size(), simulated.size());
  for (std::size_t i = 0; i < observed.size(); ++i) {
    EXPECT_EQ(observed[i].kind, simulated[i].kind);
    EXPECT_EQ(observed[i].body.size(), simulated[i].body.size());
  }
  EXPECT_LT(chi_square(histogram(*real.rig.session(), observed),
                       histogram(*fresh.rig.session(), simulated)),
            chi_square_limit);
}

TEST(TranscriptTest, MaskedWordsDoNotCorrelateWithUpdates) {
  const Setting setting{15, 50000};
  const auto transcript = transcript_of(setting.rig, setting.real, setting.dropped);
  const auto session = setting.rig.session();
  for (const RoundMessage& message : transcript) {
    if (message.kind != RoundMessageKind::masked_update) continue;
    const Words masked = words_of(*session, message);
    const Words& plain = setting.real.at(setting.rig.index_of(message.hospital));
    // Signs, as an aggregator would guess them: right in half of the cases. The standard deviation
    // of the share is 0.5 / sqrt(50000) = 0.0022; 0.012 are 5.4 of them (probability 1e-7).
    std::size_t alike = 0;
    for (std::size_t i = 0; i < plain.size(); ++i) {
      alike += (masked[i] >> 31U) == (plain[i] >> 31U) ? 1U : 0U;
    }
    EXPECT_NEAR(static_cast<double>(alike) / static_cast<double>(plain.size()), 0.5, 0.012);
  }
}

}  // namespace
}  // namespace hippocrypt::federation::secagg
