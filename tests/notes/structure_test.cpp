// A note has the same sentences in every layout, and headings reach what stands under them.
#include "task/notes/structure.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.hpp"
#include "task/notes/negation_cues.hpp"
#include "task/notes/synth/assertion_notes.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes::structure_test {

/// Prints each sentence in one line, behind its heading in brackets.
std::string outline(std::string_view note, StructureRules rules = StructureRules::newest) {
  std::string all;
  for (const Sentence& one : find_structure(note, rules)) {
    if (one.heading.end > 0) all += fmt::format("[{}] ", text_at(note, one.heading));
    all += single_spaced(text_at(note, one.place)) + '|';
  }
  return all;
}

std::string wrapped(std::string_view text, std::size_t width, std::string_view line_break) {
  std::string out;
  for (std::size_t column = 0; !text.empty();) {
    const std::string_view word = cut_at(text, ' ');
    const bool fits = column + 1 + word.size() <= width;
    if (!out.empty()) out += fits ? " " : line_break;
    column = (fits && column > 0 ? column + 1 : 0) + word.size();
    out += word;
  }
  return out;
}

TEST(StructureTest, EveryLayoutGivesTheSameSentences) {
  SeededSequence random{1, "layouts"};
  for (std::size_t index = 0; index < 2000;) {
    std::string wanted, prose, bullets, numbered, lines;
    const std::size_t width = 40 + random.below(60);
    for (std::size_t count = 0; count < 12;) {
      const std::string text = assertion_note(index++, "finding").text;
      if (!text.ends_with('.') || text.find(':') != text.npos) continue;
      wanted += text + '|';
      prose += text + ' ';
      bullets += "- " + wrapped(text, width, "\n  ") + '\n';
      numbered += fmt::format("{}) {}\r\n", ++count, text);
      lines += text + '\n';
    }
    for (const std::string& note : {prose, wrapped(prose, width, "\n"),
                                    wrapped(prose, width, "\r\n"), bullets, numbered, lines}) {
      EXPECT_EQ(outline(note), wanted) << note;
      EXPECT_EQ(outline(upper(note)), upper(wanted)) << note;
    }
  }
}

TEST(StructureTest, ABreakEndsAnItemUnlessItOnlyWraps) {
  for (const auto& [note, wanted] :
       {std::pair{"no fever\ncough for two days", "no fever|cough for two days|"},
        {"No known allergies\nasthma since childhood",
         "No known allergies|asthma since childhood|"},
        {"No history of\nCrohn's disease", "No history of Crohn's disease|"},
        {"Sin antecedentes de\nÚlcera. Él toma AAS.", "Sin antecedentes de Úlcera.|Él toma AAS.|"},
        {"ASPIRIN 75 MG DAILY\nRAMIPRIL 5 MG DAILY\nDIGOXIN",
         "ASPIRIN 75 MG DAILY|RAMIPRIL 5 MG DAILY|DIGOXIN|"},
        {"Dr. J. Smith gave 2.5 mg i.v. daily. Takes vitamin D. No E. coli.",
         "Dr. J. Smith gave 2.5 mg i.v. daily.|Takes vitamin D.|No E. coli.|"},
        {"无发热。有咳嗽。", "无发热。|有咳嗽。|"},
        {" \n-----\n", ""}})
    EXPECT_EQ(outline(note), wanted);
}

TEST(StructureTest, AHeadingReachesToTheEndOfItsListOrParagraph) {
  for (const auto& [note, wanted] :
       {std::pair{"Denies:\n\n- fever\n\n- rash\nCough",
                  "Denies:|[Denies:] fever|[Denies:] rash|Cough|"},
        {"Denies:\nFever\nRash\n\nCough", "Denies:|[Denies:] Fever|[Denies:] Rash|Cough|"},
        {"Denies:\nFever\nDrugs: ASA", "Denies:|[Denies:] Fever|Drugs: ASA|"},
        {"- Denies:\n  - fever\n- Cough", "Denies:|[Denies:] fever|Cough|"},
        {"Family history\nStroke", "Family history|[Family history] Stroke|"},
        {"Mother: Gout. Stroke.\nCough", "Mother: Gout.|[Mother:] Stroke.|Cough|"}})
    EXPECT_EQ(outline(note), wanted);
}

TEST(StructureTest, ASectionLastsUntilTheNextAndAPlaceIsDividedAtItems) {
  const std::string note = "Hello\n\nREVIEW OF SYSTEMS:\nFever: no\n\nRash\nPlan: rest\n- ASA";
  const std::vector<Sentence> sentences = find_structure(note);
  for (const auto& [word, section] : {std::pair{"Hello", ""},
                                      {"no", "REVIEW OF SYSTEMS"},
                                      {"Rash", "REVIEW OF SYSTEMS"},
                                      {"ASA", "Plan"}})
    EXPECT_EQ(section_at(note, sentences, note.find(word)), section);
  const TextPlace place{note.find("rest"), note.size()};
  EXPECT_EQ(text_at(note, divide_place(sentences, place, Opening::item).at(1)), "ASA");
  EXPECT_EQ(divide_place(sentences, place, Opening::paragraph).size(), 1U);
}

TEST(StructureTest, AFullStopIsDecidedFromBothSides) {
  for (const std::string wanted :
       {"Trace TR, no MR.|Aorta is dilated.|", "NO MS.|AORTA IS DILATED.|",
        "Seen with Ms. Okafor today.|", "SEEN BY MR. OKAFOR.|", "QTc 450 ms.|Axis normal.|",
        "No lung CA.|Gout since May.|", "Declined PT.|COPD is stable.|",
        "Lives on Elm St.|He smokes.|", "No periph. edema.|", "no abd. pain.|", "No prev. MI.|",
        "Viral vs. Lyme disease.|", "No fever.|cough since May.|", "No clot.|eGFR is low.|",
        "Write to a.Lee@example.org today.|",
        "Calle Mayor 3. Lugo. (España).|Acude por fiebre.|"}) {
    std::string note = wanted;
    std::ranges::replace(note, '|', ' ');
    EXPECT_EQ(outline(note), wanted);
  }
  EXPECT_EQ(outline("No rash.Itching.CT is due"), "No rash.|Itching.|CT is due|");
}

TEST(StructureTest, TheFirstRulesNeverChange) {
  EXPECT_EQ(outline("No MR. Gout.Rash. No pulm. edema\vPlan :  - a  - b", StructureRules::first),
            "No MR. Gout.Rash.|No pulm.|edema\vPlan : - a - b|");
}

TEST(StructureTest, EveryFormOfLineBreakGivesTheSameItems) {
  for (const char* gap : {"\n", "\r", "\v", "\f", "\xc2\x85", "\u2028", "\u2029", "  ", "    ",
                          "\\n", "\\r\\n", "\\.br\\", "<br/>", "_x000D_\n"}) {
    EXPECT_EQ(outline(fmt::format("Denies:{0}- rash{0}- pain{0}Drugs:{0}1. ASA", gap)),
              "Denies:|[Denies:] rash|[Denies:] pain|Drugs:|[Drugs:] ASA|")
        << gap;
  }
  EXPECT_EQ(outline("Denies  Crohn's disease"), "Denies Crohn's disease|");
  EXPECT_EQ(outline("Site: lung,. left. No sign of. Paget disease."),
            "Site: lung,. left.|No sign of. Paget disease.|");
}

TEST(StructureTest, ALetterEndsASentenceUnlessItIsAnInitial) {
  for (const std::string first : {"Denies Hep C.", "NO HEP B.", "Not on vit D.", "Takes no K."})
    EXPECT_EQ(outline(first + " Gout is mild."), first + "|Gout is mild.|");
  for (const std::string text : {"No sign of C. diff colitis.", "She had C. Diff colitis.",
                                 "Seen by J. Li today.", "John F. Li came."})
    EXPECT_EQ(outline(text), text + '|');
  EXPECT_EQ(outline("Denies Hep C. Gout is mild.", StructureRules::second),
            "Denies Hep C. Gout is mild.|");
}

TEST(StructureTest, OnlyLayoutNestsAHeading) {
  for (const auto& [note, section] : {std::pair{"Allergies:\n\nProblems:\ngout", "Problems"},
                                      {"Allergies:\nProblems:\ngout", "Problems"},
                                      {"Family history:\n\nProblems: gout", "Problems"},
                                      {"History:\n  Joints:\n    gout", "History"},
                                      {"HISTORY:\nJoints:\ngout", "HISTORY"},
                                      {"FAMILY:\nMother had a stroke.\nPMH: gout", "PMH"},
                                      {"Famille :\nUn AVC.\nBilan : gout", "Bilan"},
                                      {"EXAM:\nLooks well.\nJoints: gout", "EXAM"},
                                      {"Family:\nMother: stroke\nAunt: gout", "Family"},
                                      {"Family:\nMother: stroke\nPMH: gout", "PMH"},
                                      {"## History\n### Joints\ngout", "History"},
                                      {"## History\n## Joints\ngout", "Joints"},
                                      {"Antécédents : gout", "Antécédents"},
                                      {"Antécédents\u00a0:\ngout", "Antécédents"},
                                      {"Motif\u202f: gout", "Motif"}})
    EXPECT_EQ(section_at(note, find_structure(note), std::string_view{note}.find("gout")), section)
        << note;
}

TEST(StructureTest, ASignDecidesAboutTheWordsOnItsSide) {
  for (const auto& [text, wanted] : {std::pair{"[ ] A [x] B ☐ C", "-A-C"},
                                     {"A [ ] B [x]", "-A"},
                                     {"ros: (-) A, B (+) C, D", "-A-B+C"},
                                     {"A (-) B (+)", "-A+B"},
                                     {"A: (-) B: (+)", "-A+B"},
                                     {"A -ve, B +ve", "-A+B"},
                                     {"swab -ve for A", "-A"},
                                     {"gram -ve A", ""},
                                     {"+bad A, -B", "+A-B"},
                                     {"plan: -A, -B", ""},
                                     {"A : no, B: +", "-A+B"},
                                     {"A: no change", ""},
                                     {"A (-) B", "-A"},
                                     {"(-) A but B", "-A"},
                                     {"A: [ ] yes [x] no", "-A"},
                                     {"A? yes [x] no [ ]", "+A"},
                                     {"A [ ] yes [ ] no", ""}}) {
    std::string found;
    for (const SignedPlace& sign : signed_places(text)) {
      for (const char c : text_at(text, sign.place)) {
        if (is_upper(c)) found += {sign.is_denied ? '-' : '+', c};
      }
    }
    EXPECT_EQ(found, wanted) << text;
  }
  EXPECT_EQ(contrast_ends("No A But B, butter; no sign, however, of C"),
            std::vector<std::size_t>{8});
}

TEST(StructureTest, AnyBytesGiveOrderedSentences) {
  constexpr std::string_view parts[] = {
      "\n",     "\r", " ",  "\u00a0", "\xc2",         ".",  ":",  "-",   "1",  "A",  "of", "(",
      "\u3002", "#",  "\t", ",",      "aaaaaaaaaaaa", "  ", "\v", ",. ", "Ab", "[ ]"};
  SeededSequence random{1, "bytes of notes"};
  for (int i = 0; i < 5000; ++i) {
    std::string note;
    for (std::size_t n = random.below(40); n > 0; --n)
      note += parts[random.below(std::size(parts))];
    std::size_t end = 0;
    for (const Sentence& one : find_structure(note)) {
      ASSERT_TRUE(end <= one.place.begin && one.place.begin < one.place.end &&
                  one.place.end <= note.size())
          << note;
      end = one.place.end;
    }
  }
}

}  // namespace hippocrypt::notes::structure_test
