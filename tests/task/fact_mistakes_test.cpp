#include "clinical/extraction/fact_mistakes.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt::task {
namespace {

constexpr std::string_view mistaken_note = "No fever. Chest pain, rash and cough; aspirin. A rash.";

notes::Mention marked_in_note(const std::string& kind, const std::string& value,
                              std::size_t from = 0) {
  const std::size_t begin = mistaken_note.find(value, from);
  return {kind, value, notes::TextPlace{begin, begin + value.size()}};
}

std::vector<std::string> mistake_lines(const std::vector<notes::Mention>& known,
                                       const std::vector<notes::Mention>& found) {
  std::vector<std::string> lines;
  for (const Mistake& one : fact_mistakes(mistaken_note, known, found))
    lines.push_back(
        fmt::format("{}: {}@{} {}", one.error, one.value, one.place.begin, one.predicted));
  return lines;
}

TEST(FactMistakesTest, EachDifferenceIsOneErrorOfItsKind) {
  EXPECT_THAT(
      mistake_lines(
          {marked_in_note("absent_finding", "fever"), marked_in_note("finding", "Chest pain"),
           marked_in_note("finding", "cough"), marked_in_note("drug", "aspirin")},
          {marked_in_note("finding", "fever"), marked_in_note("finding", "pain"),
           marked_in_note("finding", "rash"), marked_in_note("finding", "aspirin")}),
      testing::UnorderedElementsAre("wrong assertion: fever@3 finding",
                                    "wrong boundary: Chest pain@10 pain", "missed: cough@31 ",
                                    "spurious: rash@22 ", "wrong kind: aspirin@38 finding"));
}

TEST(FactMistakesTest, AnErrorHasItsAnnotatedPlaceAndAValueCountsOnce) {
  const auto first = marked_in_note("finding", "rash"),
             last = marked_in_note("finding", "rash", 30);
  EXPECT_THAT(mistake_lines({last}, {}), testing::ElementsAre("missed: rash@49 "));
  EXPECT_THAT(mistake_lines({first, last}, {last}), testing::IsEmpty());
  EXPECT_THAT(mistake_lines({first, last}, {marked_in_note("finding", "A rash")}),
              testing::ElementsAre("wrong boundary: rash@49 A rash"));
}

}  // namespace
}  // namespace hippocrypt::task
