#include "federation/aggregator/grouped_collector.hpp"

#include <gtest/gtest.h>

#include "tests/federation/phased_collector.hpp"

namespace hippocrypt::federation {
namespace {

using Names = std::vector<std::string>;

/// Three hospitals and two; a phase of either needs two answers.
std::unique_ptr<Collector> in_groups() {
  const CollectorFactory phased = [] { return std::make_unique<PhasedCollector>(2, 2); };
  return grouped_collectors({{phased, {"a", "b", "c"}}, {phased, {"d", "e"}}})();
}

const Names everybody{"a", "b", "c", "d", "e"};

void answer(Collector& collector, const Names& names, RoundMessageKind kind,
            const std::vector<float>& values = {}) {
  for (const auto& name : names) {
    EXPECT_TRUE(collector.receive(PhasedCollector::message_of(name, 4, 1, kind, values))) << name;
  }
}

TEST(GroupedCollectorTest, TheMeanOfAllIsThatOfTheGroups) {
  const auto collector = in_groups();
  collector->begin(4, 1, everybody);
  EXPECT_EQ(collector->phase(), PhaseKind::setup);
  answer(*collector, everybody, RoundMessageKind::key_advert);
  EXPECT_EQ(collector->close_phase().send.size(), 5U);
  answer(*collector, {"a", "b", "c"}, RoundMessageKind::masked_update, {3, 0});
  answer(*collector, {"d", "e"}, RoundMessageKind::masked_update, {0, 10});
  EXPECT_EQ(collector->contributors(), everybody);
  ASSERT_TRUE(collector->close_phase().persist_first.has_value());
  answer(*collector, everybody, RoundMessageKind::unmask_shares);
  EXPECT_TRUE(collector->close_phase().done);
  const auto all = collector->take().value();
  EXPECT_TRUE(all.summed);
  EXPECT_EQ(all.round, 4U);
  EXPECT_EQ(all.hospitals, everybody);
  EXPECT_EQ(all.weights.size(), 5U);
  EXPECT_EQ(all.updates, (std::vector<std::vector<float>>{{1.8F, 4}}));
  EXPECT_EQ(collector->note(), "group 1: unmasked by 3; group 2: unmasked by 2");
}

TEST(GroupedCollectorTest, AGroupThatCannotGoOnIsLeftOutAlsoAfterARestart) {
  const auto first = in_groups();
  first->begin(4, 1, everybody);
  answer(*first, {"a", "b", "c", "d"}, RoundMessageKind::key_advert);
  EXPECT_EQ(first->awaited(), std::set<std::string>{"e"});
  EXPECT_TRUE(first->can_go_on());
  const PhaseResult keys = first->close_phase();
  EXPECT_EQ(keys.void_reason, "");
  EXPECT_EQ(first->awaited(), (std::set<std::string>{"a", "b", "c"}));
  EXPECT_EQ(
      first
          ->receive(PhasedCollector::message_of("d", 4, 1, RoundMessageKind::masked_update, {1, 1}))
          .error()
          .code,
      Errc::stale);

  const auto second = in_groups();
  ASSERT_TRUE(second->restore(4, 1, everybody, {&*keys.persist_first, 1}));
  EXPECT_EQ(second->phase(), PhaseKind::updates);
  EXPECT_TRUE(second->remind("d").empty());
  EXPECT_EQ(second->remind("a").size(), 1U);
  answer(*second, {"a", "b"}, RoundMessageKind::masked_update, {2, 4});
  EXPECT_EQ(second->close_phase().void_reason, "");
  answer(*second, {"a", "b"}, RoundMessageKind::unmask_shares);
  EXPECT_TRUE(second->close_phase().done);
  EXPECT_EQ(second->take().value().updates, (std::vector<std::vector<float>>{{2, 4}}));
}

TEST(GroupedCollectorTest, WithoutAGroupTheAttemptIsVoid) {
  const auto collector = in_groups();
  collector->begin(4, 1, everybody);
  answer(*collector, {"a", "d"}, RoundMessageKind::key_advert);
  EXPECT_FALSE(collector->can_go_on());
  EXPECT_EQ(collector->close_phase().void_reason,
            "no group could continue; the first because fewer than the threshold");
  JournalEntry other{4, 1, 7, {}};
  EXPECT_EQ(in_groups()->restore(4, 1, everybody, {&other, 1}).error().code, Errc::malformed);
}

}  // namespace
}  // namespace hippocrypt::federation
