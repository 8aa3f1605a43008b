// A round carries only the values of its phase, to the aggregator and back.

#include "federation/common/round_values.hpp"

#include <gmock/gmock.h>

#include "federation/aggregator/plain_collector.hpp"
#include "federation/aggregator/start_sender.hpp"
#include "federation/session/received_start.hpp"
#include "tests/federation/secagg/rig.hpp"

namespace hippocrypt::federation::round_values_test {

using ::testing::ElementsAre;
using Values = std::vector<float>;

/// Rounds 1 and 2 fill a table at the end of five values, and later ones train the first two.
RoundValues table_then_rows() { return {5, {{2, {3, 2}, {2, 3}}, {4, {0, 2}, {0, 2}}}}; }

TEST(RoundValuesTest, ACollectorTakesOnlyTheValuesOfTheRoundAndGivesAllToTheStrategy) {
  Values update{0, 0, 0, 4, 5};
  table_then_rows().narrow(2, update);
  ASSERT_THAT(update, ElementsAre(4, 5));
  constexpr float count = 9;
  PlainCollector collector{{{"a", 1}}, 6, table_then_rows()};
  collector.begin(2, 1, {"a"});
  const auto send = [&](Values values) {
    return collector.receive_update({"a", 2, 1, UpdateStatus::contributed, {}, std::move(values)});
  };
  EXPECT_FALSE(send({0, 0, 0, 4, 5, count}));
  ASSERT_TRUE(send({4, 5, count}));
  ASSERT_TRUE(collector.close_phase().done);
  EXPECT_THAT(collector.take()->updates.front(), ElementsAre(0, 0, 0, 4, 5, count));
}

TEST(RoundValuesTest, AStoredSumOfAllValuesIsStillOpened) {
  secagg::PlayOfFive five{3};
  secagg::CollectorSetup setup = five.rig.setup();
  setup.sent = {setup.value_count, {{1, {10, 5}, {10, 5}}}};
  auto collector = secagg::secagg_collectors(setup).value()();
  ASSERT_TRUE(collector->restore(1, 1, five.rig.names(), five.play.journal()));
  five.play.replace_collector(std::move(collector));
  five.play.advance(2);
  EXPECT_EQ(five.play.collector().take()->updates.front(), five.rig.mean_of(five.rig.everybody()));
}

class StartSenderTest : public testing::Test {
 protected:
  /// Tells hospitals of a round, checks what they make of it, and returns who got all values.
  std::vector<std::string> tell(std::uint32_t round, std::vector<std::string> to, Values values) {
    std::vector<std::string> got_all;
    std::size_t told = 0;
    for (const StartFrame& sent : sender_.frames_for({round, 1, to, values})) {
      for (const std::string& name : sent.to) {
        const auto whole = decode<RoundStart>(sent.frame);
        if (whole) got_all.push_back(name);
        known_[name] =
            whole ? received_start(*whole)
                  : received_start(decode<RoundChange>(sent.frame).value(), known_[name]).value();
        EXPECT_EQ(known_[name]->values, values);
        EXPECT_EQ(known_[name]->hash(), start_hash(values));
        ++told;
      }
    }
    EXPECT_EQ(told, to.size());
    return got_all;
  }

  StartSender sender_{table_then_rows()};
  std::map<std::string, ReceivedStart> known_;
};

TEST_F(StartSenderTest, OnlyAHospitalThatLacksTheRoundBeforeGetsAllValues) {
  EXPECT_THAT(tell(1, {"a", "b", "c"}, {1, 1, 1, 1, 1}), ElementsAre("a", "b", "c"));
  EXPECT_THAT(tell(2, {"a", "b"}, {1, 1, 2, 2, 2}), ElementsAre());
  EXPECT_EQ(known_["a"], known_["b"]);
  sender_.forget("b");
  EXPECT_THAT(tell(3, {"a", "b", "c"}, {1, 1, 3, 0, 0}), ElementsAre("b", "c"));
  EXPECT_THAT(tell(3, {"a"}, {1, 1, 3, 0, 0}), ElementsAre("a"));
  EXPECT_THAT(tell(4, {"a", "b", "c"}, {4, 4, 3, 0, 0}), ElementsAre());
}

TEST_F(StartSenderTest, AChangeOutsideThePhaseIsSentWhole) {
  tell(3, {"a"}, {1, 1, 1, 1, 1});
  EXPECT_THAT(tell(4, {"a"}, {2, 2, 1, 1, 2}), ElementsAre("a"));
}

TEST(ReceivedStartTest, AChangeMustFitWhatTheHospitalHas) {
  const ReceivedStart before = received_start({1, 1, {1, 2, 3}});
  EXPECT_FALSE(received_start({2, 1, before->hash(), 0, {7}}, nullptr));
  EXPECT_FALSE(received_start({2, 1, Hash256{}, 0, {7}}, before));
  EXPECT_FALSE(received_start({2, 1, before->hash(), 3, {7}}, before));
  EXPECT_FALSE(received_start({2, 1, before->hash(), UINT64_MAX, {7, 7}}, before));
}

TEST(ReceivedStartTest, HospitalsThatWereSentDifferentValuesDoNotShareThem) {
  const ReceivedStart before = received_start({1, 1, {1, 2}}),
                      other = received_start({1, 1, {1, 3}});
  EXPECT_NE(before->hash(), other->hash());
  const ReceivedStart one = received_start({2, 1, before->hash(), 0, {7}}, before).value();
  EXPECT_THAT(received_start({2, 1, before->hash(), 1, {7}}, before).value()->values,
              ElementsAre(1, 7));
  EXPECT_THAT(one->values, ElementsAre(7, 2));
  const ReceivedStart again = received_start({2, 1, before->hash(), 0, {7}}, before).value();
  EXPECT_THAT(received_start({2, 1, other->hash(), 0, {7}}, other).value()->values,
              ElementsAre(7, 3));
}

}  // namespace hippocrypt::federation::round_values_test
