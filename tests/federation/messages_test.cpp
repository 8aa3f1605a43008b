#include "federation/common/messages.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>

#include "base/random.hpp"
#include "tests/federation/sample_messages.hpp"

namespace hippocrypt::federation {
namespace messages_test {

using namespace test;  // NOLINT(google-build-using-namespace): the samples of these tests

struct Kind {
  std::string_view name;
  Bytes bytes;
  std::function<bool(ByteView)> accepts;
};

template <class M>
Kind kind_of(const M& message) {
  return {to_string(M::message_type), encode(message),
          [](ByteView bytes) { return decode<M>(bytes).has_value(); }};
}

std::vector<Kind> kinds() {
  static const Bytes piece{9, 8, 7};
  return {kind_of(sample_join()),
          kind_of(RoundStart{3, 2, {1, 2, 3}}),
          kind_of(RoundChange{3, 2, Hash256{7}, 1, {2, 3}}),
          kind_of(sample_update()),
          kind_of(FinalAdapter{{4, 5}}),
          kind_of(sample_progress()),
          kind_of(sample_report()),
          kind_of(Heartbeat{"st-anna", 3, 2}),
          kind_of(sample_round_message()),
          kind_of(sample_summary()),
          kind_of(RunEnded{"no quorum"}),
          kind_of(Chunk{"st-anna", 5, 64, 100, piece}),
          kind_of(sample_welcome()),
          kind_of(sample_statement()),
          kind_of(sample_witness())};
}

TEST(MessagesTest, EveryTruncationIsRefused) {
  for (const auto& kind : kinds()) {
    EXPECT_TRUE(kind.accepts(kind.bytes)) << kind.name;
    for (std::size_t length = 0; length < kind.bytes.size(); ++length) {
      EXPECT_FALSE(kind.accepts(ByteView{kind.bytes}.first(length))) << kind.name << ' ' << length;
    }
  }
}

TEST(MessagesTest, NoMessageIsTakenForAnother) {
  const auto all = kinds();
  for (const auto& left : all) {
    for (const auto& right : all) {
      EXPECT_EQ(left.accepts(right.bytes), left.name == right.name) << left.name << right.name;
    }
  }
  EXPECT_EQ(decode<Heartbeat>(encode(sample_summary())).error().code, Errc::malformed);
}

TEST(MessagesTest, DamagedFramesNeverCrash) {
  SeededSequence random{5, "mutations"};
  for (const auto& kind : kinds()) {
    for (int i = 0; i < 2000; ++i) {
      Bytes bytes = kind.bytes;
      const std::uint64_t change = i % 2 == 0 ? 1 + random.below(255) : 1U << random.below(8);
      bytes[random.below(bytes.size())] ^= static_cast<std::uint8_t>(change);
      static_cast<void>(kind.accepts(bytes));
    }
  }
}

TEST(MessagesTest, OneOfSeveralIsToldByItsType) {
  const auto read = [](const Bytes& frame) { return decode_one_of<Heartbeat, RunEnded>(frame); };
  EXPECT_EQ(std::get<RunEnded>(read(encode(RunEnded{"why"})).value()).reason, "why");
  EXPECT_EQ(std::get<Heartbeat>(read(encode(Heartbeat{"a", 3, 2})).value()).round, 3U);
  EXPECT_EQ(read(encode(sample_join())).error().code, Errc::malformed);
  EXPECT_EQ(read(Bytes(30)).error().code, Errc::malformed);
}

TEST(MessagesTest, RoundTrip) {
  const auto update = decode<Update>(encode(sample_update())).value();
  EXPECT_EQ(update.hospital, "st-anna");
  EXPECT_EQ(update.round, 7U);
  EXPECT_EQ(update.status, UpdateStatus::sat_out);
  EXPECT_EQ(update.reason, "no budget left");
  EXPECT_EQ(update.values, (std::vector<float>{1.5F, -2.0F, 0.0F}));
  const auto start = decode<RoundStart>(encode(RoundStart{3, 2, {1, 2}})).value();
  EXPECT_EQ(start.round, 3U);
  EXPECT_EQ(start.values, (std::vector<float>{1, 2}));
  EXPECT_EQ(decode<FinalAdapter>(encode(FinalAdapter{{4}})).value().values,
            (std::vector<float>{4}));
  const auto report = decode<Report>(encode(sample_report())).value();
  EXPECT_EQ(report.loss_after, 2.25);
  EXPECT_EQ(report.steps, 32U);
  const auto progress = decode<Progress>(encode(sample_progress())).value();
  EXPECT_EQ(progress.kind, ProgressKind::round);
  EXPECT_EQ(progress.text, "3 contributed");
  Hash256 hash{};
  hash[31] = 9;
  EXPECT_EQ(decode<Join>(encode(Join{"x", hash, {}})).value().adapter_fingerprint, hash);
}

TEST(MessagesTest, RoundTripInTheCourseOfARound) {
  const auto heartbeat = decode<Heartbeat>(encode(Heartbeat{"st-anna", 3, 2})).value();
  EXPECT_EQ(heartbeat.hospital, "st-anna");
  EXPECT_EQ(heartbeat.round, 3U);
  EXPECT_EQ(heartbeat.reserved, 2U);
  const auto message =
      decode<RoundMessage>(encode(RoundMessage{"a", 4, 5, RoundMessageKind::masked_update, {9, 8}}))
          .value();
  EXPECT_EQ(message.hospital, "a");
  EXPECT_EQ(message.round, 4U);
  EXPECT_EQ(message.attempt, 5U);
  EXPECT_EQ(message.kind, RoundMessageKind::masked_update);
  EXPECT_EQ(message.body, (Bytes{9, 8}));
}

TEST(MessagesTest, RoundTripBetweenSites) {
  const auto welcome = decode<Welcome>(encode(sample_welcome())).value();
  EXPECT_EQ(welcome.run, "trial-2");
  EXPECT_EQ(welcome.settings, sample_welcome().settings);
  EXPECT_EQ(welcome.certificates, sample_welcome().certificates);
  const auto statement = decode<BudgetStatement>(encode(sample_statement())).value();
  EXPECT_EQ(statement.hospital, "st-anna");
  EXPECT_EQ(statement.run, "trial-2");
  EXPECT_EQ(statement.round, 3U);
  EXPECT_EQ(statement.epsilon, 1.5);
  EXPECT_EQ(statement.delta, 1e-5);
  EXPECT_EQ(statement.steps, 12U);
  EXPECT_EQ(statement.unit, "patient");
  EXPECT_EQ(statement.signature, sample_statement().signature);
  const auto witness = decode<LedgerWitness>(encode(sample_witness())).value();
  EXPECT_EQ(witness.hospital, "st-anna");
  EXPECT_EQ(witness.sealed, sample_witness().sealed);
}

TEST(MessagesTest, LongReasonsOfOurOwnAreCut) {
  Update update = sample_update();
  update.reason.assign(5000, 'x');
  EXPECT_EQ(decode<Update>(encode(update)).value().reason.size(), max_text_bytes);
}

TEST(MessagesTest, SummariesNameEverybody) {
  auto summary = decode<RoundSummary>(encode(sample_summary())).value();
  EXPECT_EQ(summary.round, 7U);
  EXPECT_EQ(summary.attempt, 2U);
  EXPECT_EQ(summary.outcome, RoundOutcome::retried);
  EXPECT_EQ(summary.contributed, (std::vector<std::string>{"st-anna", "riverside"}));
  ASSERT_EQ(summary.absent.size(), 1U);
  EXPECT_EQ(summary.absent[0].hospital, "northgate");
  EXPECT_EQ(summary.absent[0].cause, AbsenceCause::late);
  EXPECT_EQ(summary.absent[0].detail, "step 3 of 4");
  EXPECT_EQ(summary.seconds, 1.5);
  EXPECT_EQ(summary.note, "one dropout recovered");
  summary.absent[0].cause = static_cast<AbsenceCause>(6);
  EXPECT_EQ(decode<RoundSummary>(encode(summary)).error().code, Errc::malformed);
  // Ten thousand hospitals fit.
  RoundSummary large;
  for (int i = 0; i < 10'000; ++i) large.contributed.push_back("hospital-" + std::to_string(i));
  EXPECT_EQ(decode<RoundSummary>(encode(large)).value().contributed.size(), 10'000U);
}

TEST(MessagesTest, EveryFieldButTheSignatureIsSigned) {
  const auto sample = sample_statement();
  const Bytes bytes = statement_bytes(sample);
  EXPECT_EQ(to_hex(sha256(bytes)),
            "58cd9216f3db5639b2ee3945df188ad1c9e48af953ae8598b52bcc78a6fd331d");
  std::vector<BudgetStatement> others(7, sample);
  others[0].hospital = "st-ann";
  others[1].run = "atrial-2";
  others[2].round = 4;
  others[3].epsilon = 1.25;
  others[4].delta = 1e-6;
  others[5].steps = 13;
  others[6].unit = "note";
  for (const auto& other : others) EXPECT_NE(statement_bytes(other), bytes);
  auto signed_otherwise = sample;
  signed_otherwise.signature[0] = 8;
  EXPECT_EQ(statement_bytes(signed_otherwise), bytes);
}

TEST(MessagesTest, FiguresThatCannotBeAreMalformed) {
  auto endless = sample_statement();
  endless.epsilon = std::numeric_limits<double>::infinity();
  EXPECT_TRUE(std::isinf(decode<BudgetStatement>(encode(endless)).value().epsilon));
  // A peer that does not check itself: the figures lie behind the texts, so they are found by
  // value.
  const auto with = [](double epsilon) {
    Bytes bytes = encode(sample_statement());
    const double old = sample_statement().epsilon;
    const auto at =
        std::search(bytes.begin(), bytes.end(), reinterpret_cast<const std::uint8_t*>(&old),
                    reinterpret_cast<const std::uint8_t*>(&old) + sizeof old);
    std::copy_n(reinterpret_cast<const std::uint8_t*>(&epsilon), sizeof epsilon, at);
    return bytes;
  };
  EXPECT_TRUE(decode<BudgetStatement>(with(2.5)).has_value());
  for (const double epsilon : {-1.0, std::numeric_limits<double>::quiet_NaN()}) {
    EXPECT_EQ(decode<BudgetStatement>(with(epsilon)).error().code, Errc::malformed);
  }
}

}  // namespace messages_test
}  // namespace hippocrypt::federation
