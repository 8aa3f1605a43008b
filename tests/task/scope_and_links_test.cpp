// The scopes of assertions and the pairs of links: their gradients, and what they decide.
#include <gtest/gtest.h>

#include <cmath>

#include "clinical/extraction/mention_links.hpp"
#include "clinical/heads/assertion_head.hpp"
#include "clinical/heads/assertion_pooling.hpp"
#include "clinical/heads/head_loss.hpp"
#include "clinical/heads/link_head.hpp"
#include "task/config/assertion_outputs.hpp"

namespace hippocrypt::task::scope_and_links_test {

const TaskConfig linking{.type = "extraction",
                         .kinds = {"drug", "dose"},
                         .assertions = {"absent"},
                         .tagging = Tagging::mentions,
                         .links = {"dose:drug"}};

/// Takes one letter for each word: D is a drug, and x a dose. Each window has six words.
struct MarkedLetters {
  std::string text;
  WordWindows cut;
  std::vector<notes::Mention> mentions;

  explicit MarkedLetters(std::string letters) : text{std::move(letters)} {
    for (std::size_t at = 0; at < text.size(); ++at) {
      const notes::TextPlace place{at, at + 1};
      cut.words.push_back({place});
      if (at % 6 == 0) cut.windows.emplace_back(at, std::min(at + 6, text.size()));
      if (text[at] != '.')
        mentions.push_back({.kind = text[at] == 'D' ? "drug" : "dose",
                            .value = {},
                            .place = place,
                            .anchor = place});
    }
  }

  std::vector<std::uint8_t> targets(AnnotatedValues annotated = {}) const {
    const std::size_t width = head_layout(linking).targets();
    std::vector<std::uint8_t> all(text.size() * width);
    for (std::size_t at = 0; at < text.size(); ++at) {
      if (text[at] != '.') all[at * width + (text[at] == 'D' ? 0 : 1)] = begin_tag;
      all[(at + 1) * width - 1] = cut.row_marks()[at];
    }
    set_assertion_targets(linking, annotated, text, cut, mentions, all);
    set_link_targets(linking, annotated, cut, mentions, all);
    return all;
  }

  Matrix logits(float spread) const {
    const std::vector<float> biases = initial_head_biases(linking);
    Matrix all{text.size(), biases.size()};
    for (std::size_t i = 0; i < all.size(); ++i)
      all.values()[i] = biases[i % biases.size()] + spread * std::sin(static_cast<float>(i * i));
    return all;
  }
};

TEST(ScopeAndLinksTest, TheGradientIsThatOfTheLoss) {
  MarkedLetters note{"D.xD.xx..D"};
  note.mentions[0].kind = "absent_drug";
  note.mentions[0].links = {{"dose", note.mentions[1].anchor}, {"dose", note.mentions[3].anchor}};
  const std::vector<std::uint8_t> targets = note.targets();
  const auto loss_of = [&](Matrix& logits) {
    return head_loss(head_layout(linking), targets, logits.view());
  };
  const Matrix logits = note.logits(9);
  Matrix gradient = logits;
  loss_of(gradient);
  for (std::size_t i = 0; i < logits.size(); ++i) {
    Matrix above = logits, below = logits;
    above.values()[i] += 0x1p-5F;
    below.values()[i] -= 0x1p-5F;
    EXPECT_NEAR(16 * (loss_of(above) - loss_of(below)), static_cast<double>(gradient.values()[i]),
                5e-3)
        << i;
  }
  Matrix masked = logits;
  EXPECT_EQ(link_loss(head_layout(linking), note.targets(std::vector<std::string>{"drug"}),
                      masked.view()),
            0);
}

TEST(ScopeAndLinksTest, ACueReachesAnyDistanceUntilAWordClosesItsScope) {
  Matrix outputs{120, assertion_zones.size()};
  std::ranges::fill(outputs.values(), assertion_offset);
  const auto is_absent = [&](std::size_t at) {
    return pool_by_scope(outputs, {0, at, at + 1, 120}).logit > 0;
  };
  EXPECT_FALSE(is_absent(5));
  outputs(0, 1) += 15;
  outputs(110, 1) -= 20;
  EXPECT_TRUE(is_absent(1) && is_absent(109));
  EXPECT_FALSE(is_absent(111));
}

TEST(ScopeAndLinksTest, AnUntrainedHeadTakesTheNearestMentionOfTheWindow) {
  MarkedLetters note{"Dx..D.x....."};
  decide_links(linking, note.cut, note.logits(0), 0, note.mentions);
  EXPECT_EQ(predicted_links(link_types(linking.links).front(), note.mentions),
            (LinkedPlaces{{1, 2, 0, 1}}));
}

TEST(ScopeAndLinksTest, TheRuleStaysInItsClauseAndItsItem) {
  const std::string text = "ASA oral 75 mg, warfarin 5 mg. Then 1 mg.\n- Digoxin. 2 mg.\n- 3 mg";
  std::vector<notes::Mention> mentions;
  for (const std::string value :
       {"ASA", "75 mg", "warfarin", " 5 mg", "1 mg", "Digoxin", "2 mg", "3 mg"})
    mentions.push_back({value.ends_with("mg") ? "dose" : "absent_drug", value,
                        notes::TextPlace{text.find(value), text.find(value) + value.size()}});
  link_to_nearest(link_types(linking.links).front(), text, notes::find_structure(text), mentions);
  std::string found;
  for (const notes::Mention& one : mentions) {
    for (const notes::Link& link : one.links)
      found += one.value + '>' + std::string{text_at(text, link.other)} + ';';
  }
  EXPECT_EQ(found, "75 mg>ASA; 5 mg>warfarin;2 mg>Digoxin;");
}

TEST(ScopeAndLinksTest, TheRuleAssignsTheDosesOfAnItemTogether) {
  // X and Y are drugs, digits are doses, and the result has the drug of each dose.
  for (const auto& [text, wanted] : {std::pair<std::string, std::string>{"4 of X and 2 of Y", "XY"},
                                     {"4 X 2 Y", "XY"},
                                     {"X 4 Y 2", "XY"},
                                     {"X, 4 daily with Y, 2", "XY"},
                                     {"X orally, 4 then Y 2", "XY"},
                                     {"X, 4 of Y", "Y"},
                                     {"4 of X then 2 of Y", "XY"},
                                     {"X 4 then 2 and Y", "XX"},
                                     {"4 of X and Y 2", "XY"},
                                     {"X and Y at 4 and 2, respectively", "XY"},
                                     {"- X\n  - 4\n- Y\n  - oral\n  - 2\n- 3", "XY-"},
                                     {"X\nDose: 4\nY\nDose: 2\nPulse: 3", "XY-"},
                                     {"Drugs:\n  - X\n  - other 4", "-"}}) {
    std::vector<notes::Mention> mentions;
    for (std::size_t at = text.find_first_of("XY234"); at != text.npos;
         at = text.find_first_of("XY234", at + 1))
      mentions.push_back({text[at] < 'X' ? "dose" : "drug", "", notes::TextPlace{at, at + 1}});
    link_to_nearest(link_types(linking.links).front(), text, notes::find_structure(text), mentions);
    std::string found;
    for (const notes::Mention& one : mentions) {
      if (one.kind == "dose") found += one.links.empty() ? '-' : text[one.links[0].other.begin];
    }
    EXPECT_EQ(found, wanted) << text;
  }
}

TEST(ScopeAndLinksTest, AHeadReachesTheDetailsOfAnItemAndCountsOtherLinks) {
  MarkedLetters note{"....D.x....."};
  note.mentions[1].links = {{"dose", note.mentions[0].anchor}};
  const auto unlearned = [&note] {
    std::vector<std::uint8_t> targets = note.targets();
    return set_link_targets(linking, {}, note.cut, note.mentions, targets)["dose"];
  };
  EXPECT_EQ(unlearned(), 1U);
  note.cut.words[6].marks = detail_mark;
  EXPECT_EQ(unlearned(), 0U);
  decide_links(linking, note.cut, note.logits(0), 0, note.mentions);
  EXPECT_EQ(note.mentions[1].links.size(), 1U);
}

TEST(ScopeAndLinksTest, AContrastEndsANegationAndASignDecides) {
  MarkedLetters note{".D.DD."};
  Matrix logits = note.logits(0);
  logits(0, head_layout(linking).first_assertion_output() + 1) += 15;
  note.cut.words[2].marks = contrast_mark;
  note.cut.signs = {{{4, 5}, true}};
  decide_assertions(linking, note.text, note.cut, logits, note.mentions);
  EXPECT_EQ(note.mentions[0].kind, "absent_drug");
  EXPECT_EQ(note.mentions[1].kind, "drug");
  EXPECT_EQ(note.mentions[2].kind, "absent_drug");
}

}  // namespace hippocrypt::task::scope_and_links_test
