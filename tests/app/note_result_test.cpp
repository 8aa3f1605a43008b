// One note's result as rows of NOTE_NLP, and as spans for doccano and brat.

#include <gtest/gtest.h>

#include <array>
#include <string>
#include <vector>

#include "clinical/writers/note_nlp.hpp"
#include "clinical/writers/suggested_spans.hpp"
#include "task/config/assertions.hpp"

namespace hippocrypt::app {
namespace {

notes::Mention mention_at(const std::string& kind, const std::string& value, std::size_t begin,
                          std::size_t end) {
  return {kind, value, notes::TextPlace{}, 1, {}, {begin, end}};
}

NoteNlpRow note_nlp_row(const notes::Mention& mention, std::string_view text,
                        const std::vector<std::string>& taught = {}) {
  const NlpSource source{{}, {.assertions = taught}};
  return note_nlp_rows({{{mention}}, nullptr, text}, 7, 1, source, 0).at(0);
}

TEST(NoteNlp, PrefixesSayWhetherAndWhenATermHolds) {
  const std::vector<std::array<std::string, 4>> cases{
      {"pasta", "Y", "present", "kind=pasta;negation=false;subject=patient"},
      {"past_drug", "Y", "past", "history=true"},
      {"absent_past_drug", "N", "past", "kind=drug;negation=true"},
      {"possible_drug", "N", "present", "uncertain=true"},
      {"conditional_drug", "N", "present", "conditional=true"},
      {"hypothetical_drug", "N", "present", "hypothetical=true"},
      {"family_drug", "N", "present", "subject=family"},
      {"nonpatient_drug", "N", "present", "subject=other"}};
  for (const auto& [kind, exists, temporal, modifier] : cases) {
    const NoteNlpRow row =
        note_nlp_row(mention_at(kind, "zinc", 0, 4), "zinc", task::names_of_assertions(~0U));
    EXPECT_EQ(row[11].get<std::string>(), exists) << kind;
    EXPECT_EQ(row[12].get<std::string>(), temporal) << kind;
    EXPECT_NE(row[13].get<std::string>().find(modifier), std::string::npos) << kind;
  }
}

TEST(NoteNlp, NothingIsClaimedThatTheModelWasNotTaught) {
  const auto status = [](const char* kind, const std::vector<std::string>& taught) {
    const NoteNlpRow row = note_nlp_row(mention_at(kind, "zinc", 0, 4), "zinc", taught);
    const auto modifiers = row[13].get<std::string>();
    return row[11].dump() + ' ' + row[12].dump() + ' ' + modifiers.substr(0, modifiers.find(";c"));
  };
  EXPECT_EQ(status("a", {}), "null null kind=a;negation=unknown;subject=unknown");
  EXPECT_EQ(status("a", {"absent"}), R"("Y" null kind=a;negation=false;subject=unknown)");
  EXPECT_EQ(status("past_a", {"past"}), R"(null "past" kind=a;negation=unknown;subject=unknown)");
}

TEST(NoteNlp, TextsAreCutToTheirColumnsByBytes) {
  std::string value;
  for (int i = 0; i < 300; ++i) value += "ä";
  const NoteNlpRow row = note_nlp_row(mention_at("drug", value, 2, 302), "ö " + value);
  EXPECT_EQ(row[3].get<std::string>(), value.substr(0, 250));
  EXPECT_EQ(row[5].get<std::string>(), value.substr(0, 250));
}

TEST(SuggestedSpans, EachToolGetsItsOwnOffsetsAndAMarkOutsideTheMentions) {
  NoteResult note{{}, nullptr, "dry\r\neye 😀 zinc"};
  note.mentions = {mention_at("side effect", "dry\r\neye", 0, 8),
                   mention_at("drug", "zinc", 11, 15)};
  EXPECT_EQ(doccano_labels(note, true).dump(),
            R"([[9,11,"UNREVIEWED_SUGGESTIONS"],[0,8,"side effect"],[12,16,"drug"]])");
  EXPECT_EQ(brat_annotations(note, false),
            "T1\tUNREVIEWED_SUGGESTIONS 9 10\t😀\nT2\tside_effect 0 3;5 8\tdry eye\nT3\tdrug 11 "
            "15\tzinc\n");
}

}  // namespace
}  // namespace hippocrypt::app
