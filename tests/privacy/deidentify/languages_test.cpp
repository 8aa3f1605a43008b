// What becomes of a model's scores, and of notes that are not in English.

#include <gtest/gtest.h>

#include "clinical/deidentify/corpus/evaluate.hpp"
#include "clinical/deidentify/kinds.hpp"
#include "clinical/deidentify/replace.hpp"

namespace hippocrypt::privacy::languages_test {

struct ScoredWord {
  std::string_view text;
  Category category = Category::name;
  double score = 1;
};

/// Returns finders whose model scores the next occurrence of each word.
Finders scoring(const std::vector<ScoredWord>& words) {
  const auto model = [words](std::string_view text) -> Result<std::vector<Span>> {
    std::vector<Span> spans;
    for (const ScoredWord& word : words) {
      const std::size_t at = text.find(word.text, spans.empty() ? 0 : spans.back().end);
      spans.push_back({at, at + word.text.size(), word.category, word.score});
    }
    return spans;
  };
  return {RuleChoice::neutral, model, 0.2};
}

std::string tagged(std::string_view text, const std::vector<ScoredWord>& words = {}) {
  Deidentifier deidentifier{{.finders = scoring(words)}};
  NoteText note{std::string{text}};
  EXPECT_TRUE(deidentifier.replace_note("p", {&note, 1}).has_value());
  return note.text;
}

TEST(ModelMaskingTest, JoinsWordsFromTheThresholdOnAndLeavesPunctuation) {
  EXPECT_EQ(tagged("Vió a Íñigo Ruiz-Peña, hoy", {{"Íñigo"},
                                                  {"Ruiz"},
                                                  {"Peña", Category::location, 0.2},
                                                  {","},
                                                  {"hoy", Category::date, 0.19}}),
            "Vió a [NAME], hoy");
  EXPECT_EQ(tagged("患者王芳的电话13812345678已停", {{"王"}, {"芳"}}), "患者[NAME]的电话[ID]已停");
}

TEST(ModelMaskingTest, TheEnglishRulesStayOnExceptInAnotherLanguage) {
  const auto masked = [](std::string text) {
    Finders finders = scoring({});
    finders.rules = RuleChoice::by_language;
    NoteText note{std::move(text)};
    EXPECT_TRUE(Deidentifier{{.finders = finders}}.replace_note("p", {&note, 1}).has_value());
    return note.text;
  };
  EXPECT_EQ(masked("WE PHONED MR. PETER KOWALCZYK TODAY."), "WE PHONED MR. [NAME] TODAY.");
  const std::string spanish =
      "Refiere molestias en la espalda y el costado desde hace varias semanas, aunque niega "
      "mareos, vómitos y otros hallazgos, según comenta al Dr. Miller.";
  EXPECT_EQ(masked(spanish), spanish);
  const std::string names =
      "YEVGENIA NWACHUKWU, ELIN QORVATH, ADAEZE OKONKWO, NADEZHDA THORVALDSEN, DR. KOWALCZYK";
  EXPECT_TRUE(masked(names).ends_with("[NAME]"));
}

TEST(ModelMaskingTest, RulesFindWhatIsJoinedOrDivided) {
  for (const auto& [text, wanted] :
       {std::pair{"Seen on03/14/2021in clinic.", "Seen on[DATE 2021]in clinic."},
        {"Seen by Mrs. Vander-\r\nmeulen today.", "Seen by Mrs. [NAME] today."},
        {"Call 555-010-\n4477 today.", "Call [PHONE] today."},
        {"See scan_2020-11-05_v2.pdf", "See scan_[DATE 2020]_v2.pdf"},
        {"Her HbA1c is high. Repeat HgbA1c.", "Her HbA1c is high. Repeat HgbA1c."},
        {"See a_20201105.pdf or b_11_05_2020.pdf", "See a_[DATE 2020].pdf or b_[DATE 2020].pdf"},
        {"Her IgG4 is high.", "Her IgG4 is high."},
        {"Stage T2N1M0, follow-\nup", "Stage T2N1M0, follow-\nup"}}) {
    NoteText note{text};
    EXPECT_TRUE(Deidentifier{{}}.replace_note("p", {&note, 1}).has_value());
    EXPECT_EQ(note.text, wanted);
  }
}

TEST(ModelMaskingTest, ShowsTheModelComposedAccentsAndNoEmoji) {
  EXPECT_EQ(tagged("\u2764\uFE0F Jose\u0301, hoy", {{"  ", Category::other, 0}, {"José"}}),
            "\u2764\uFE0F [NAME], hoy");
}

TEST(ModelMaskingTest, RepeatsOnlySureNames) {
  EXPECT_EQ(tagged("Blanco, de blanco, es Blanco", {{"Blanco"}}), "[NAME], de blanco, es [NAME]");
  EXPECT_EQ(tagged("Blanco es Blanco", {{"Blanco", Category::name, 0.5}}), "[NAME] es Blanco");
  EXPECT_EQ(tagged("Иванов и снова Иванов", {{"Иванов"}}), "[NAME] и снова [NAME]");
}

TEST(ModelMaskingTest, TagsKeepOnlyTheYearOfARealDate) {
  EXPECT_EQ(tagged("32 años; 28007; 2005; mayo de 2011", {{"32 años", Category::age},
                                                          {"28007", Category::location},
                                                          {"2005", Category::date},
                                                          {"mayo de 2011", Category::date}}),
            "[AGE]; [LOCATION]; [DATE]; [DATE 2011]");
}

TEST(ModelMaskingTest, FailsWithItsModel) {
  const auto fail = [](std::string_view) -> Result<std::vector<Span>> {
    return Error{Errc::io, "gone"};
  };
  Deidentifier failing{{.finders = {.model = fail}}};
  NoteText note{"Ana"};
  EXPECT_FALSE(failing.replace_note("p", {&note, 1}).has_value());
}

TEST(ModelMaskingTest, IsScoredByWordsAndByMentions) {
  const GoldNote note{"Ana Peña, de alta", {{0, 9, Category::name}}};
  const auto all = evaluate({&note, 1}, {}, nullptr,
                            {.finders = scoring({{"Ana"}, {"Pe", Category::other}, {"de alta"}})})
                       .value()
                       .all;
  EXPECT_EQ(all.recall.count, 0U);
  EXPECT_EQ(all.word_recall.value(), 0.5);
  EXPECT_EQ(all.word_precision.count, 2U);
  EXPECT_EQ(all.word_precision.of, 4U);
}

TEST(NeutralRulesTest, FindFormsButNoWordsOrDoses) {
  EXPECT_EQ(tagged("Am 3.4.21 an josé@klinik.de. Dann www.x.de/a, +49 30 1234567; 28 28 57403"),
            "Am [DATE] an [EMAIL]. Dann [URL], [PHONE]; [ID]");
  EXPECT_EQ(tagged("1/2/2020,3/2/2020"), "[DATE 2020],[DATE 2020]");
  EXPECT_EQ(tagged("12.345.678-Z, (0221) 478123, 03.04.2021"), "[ID], [PHONE], [DATE 2021]");
  EXPECT_EQ(tagged("生于１９２８年3月4日，2021年3月4日入院"), "生于[DATE]，[DATE 2021]入院");
  EXPECT_EQ(tagged("(555) 010-4477, ID_123-45-6789, 06 12 34 56 78 06 98 76 54 32"),
            "[PHONE], ID_[ID], [ID]");
  EXPECT_EQ(tagged("cœur@x.fr, иван@почта.рф"), "[EMAIL], [EMAIL]");
  EXPECT_TRUE(tagged("12-15/03/2021").starts_with("[DATE"));
  const std::string plain = "Historia Actual: 2400000 UI, 12.281.000/ul, 120/80, 1-0-1";
  EXPECT_EQ(tagged(plain), plain);
}

TEST(ShiftDateTest, WritesMonthsInTheLanguageOfTheNote) {
  EXPECT_EQ(shift_date("3 de marzo de 2015", -4, true), "27 de febrero de 2015");
  EXPECT_EQ(shift_date("3 marzo 2015", -4, true, date_language_of("il figlio di")),
            "27 febbraio 2015");
  EXPECT_EQ(shift_date("3. April 2015", -4, true, date_language_of("wurde mit")), "30. März 2015");
  EXPECT_EQ(shift_date("1er août 2015", -1, true), "31 juillet 2015");
  EXPECT_EQ(shift_date("2015年3月3日", -4, false), "2015年2月27日");
  EXPECT_EQ(shift_date("Monday, 3/8/2021 9:15 pm", -7, false), "Monday, 3/1/2021 9:15 pm");
}

TEST(ShiftDateTest, CopiesNothingThatItDoesNotUnderstand) {
  for (const char* date :
       {"3 marca 2015", "3 марта 2015", "3/4/2015 Ruiz", "3/4/2015 10:15 Ruiz", "March 4-6, 2021",
        "marzo abril 2015", "46895187", "3/4/１９２８", "3/4/2015 28", ""}) {
    EXPECT_EQ(shift_date(date, -40, true), "") << date;
  }
}

TEST(LanguageCountsTest, TellsEnglishFromOtherLanguages) {
  LanguageCounts counts;
  counts.add("Pt c/o SOB x3d, denies chest pain. Meds: metoprolol, lisinopril. Plan: echo, labs.");
  counts.add("Sin fiebre.");
  EXPECT_FALSE(counts.warning());
  counts.add(
      "Sie wurde heute früh wegen zunehmender Atemnot bei bekannter Herzschwäche aufgenommen.");
  counts.add("患者因呼吸困难加重入院治疗");
  EXPECT_EQ(counts.judged, 3U);
  EXPECT_EQ(counts.foreign, 2U);
  EXPECT_TRUE(counts.warning());
}

TEST(KindCategoriesTest, PutsTheUserBeforeTheSchemes) {
  const auto kinds =
      KindCategories::parse(std::vector<std::string>{"Arzt=name", "pais=keep"}).value();
  for (const char* kind : {"PER", "DOCTOR", "NOMBRE_SUJETO_ASISTENCIA", "arzt", "Name"})
    EXPECT_EQ(kinds.category(kind), Category::name) << kind;
  EXPECT_FALSE(kinds.category("PAIS"));
  EXPECT_EQ(kinds.category("Station"), Category::other);
  EXPECT_FALSE(kinds.is_known("Station"));
  EXPECT_TRUE(kinds.check_choices({"arzt", "PAIS"}));
  EXPECT_FALSE(kinds.check_choices({"arzt"}));
  EXPECT_FALSE(KindCategories::parse(std::vector<std::string>{"Arzt=doctor"}));
}

}  // namespace hippocrypt::privacy::languages_test
