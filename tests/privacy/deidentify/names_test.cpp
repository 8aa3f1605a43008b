// Names in lower case, names that are words, and words that look like names.

#include "tests/privacy/deidentify/found_text.hpp"

namespace hippocrypt::privacy {
namespace {

TEST(NamesTest, FindsNamesInLowerCase) {
  EXPECT_THAT(found("spoke to sarah today, sarah will bring her list"),
              ElementsAre("name:sarah", "name:sarah"));
  EXPECT_THAT(found("john smith came in with a cough"), ElementsAre("name:john smith"));
  EXPECT_THAT(found("patient michael johnson reports pain"), ElementsAre("name:michael johnson"));
  EXPECT_THAT(found("spoke with qorvath, her aunt"), ElementsAre("name:qorvath"));
  EXPECT_THAT(found("my name is elin qorvath"), ElementsAre("name:elin qorvath"));
  EXPECT_THAT(found("patient grace field feels better"), ElementsAre("name:grace field"));
}

TEST(NamesTest, LeavesTextInLowerCaseAlone) {
  for (const char* text :
       {"patient ambulating with a walker, spoke with cardiology", "pt denies pain, will follow",
        "hope is limited; mark the site and grant access", "discussed with patient and son",
        "graves disease, parkinson disease and a foley catheter", "spoke with art therapy",
        "there was a long field of view", "today qorvath feels better"}) {
    EXPECT_THAT(found(text), IsEmpty()) << text;
  }
}

TEST(NamesTest, FindsTheWholeNameWhereAPartIsAWord) {
  EXPECT_THAT(found("Nguyen Thi Bich Hang is a 54 year old woman."),
              ElementsAre("name:Nguyen Thi Bich Hang"));
  EXPECT_THAT(found("Grace Field came with her son."), ElementsAre("name:Grace Field"));
  EXPECT_THAT(found("Ms. Hope Young reports fatigue. Hope was advised to rest."),
              ElementsAre("name:Hope Young", "name:Hope"));
  EXPECT_THAT(found("Xiaoming was seen in the clinic."), ElementsAre("name:Xiaoming"));
}

TEST(NamesTest, FindsNamesWhoseFirstLetterWasMisread) {
  EXPECT_THAT(found("Seen by 5arah 8rown."), ElementsAre("name:5arah 8rown"));
  EXPECT_THAT(found("Took 5mcg for 8hrs."), IsEmpty());
}

TEST(NamesTest, KnowsWhatOnlyLooksLikeAName) {
  for (const char* text :
       {"No results found for: TP, ALKPHOS, AST, ALT, ALBUMIN, BILITOT, BILIDIR.",
        "Seen in the ED. ED course: TROP negative, ANA negative.",
        "Tapentadol ER 50 mg, Stelara every 8 weeks, Zzyvorix 5 mg daily.",
        "A Foley was placed. Norton 14. Hickman removed, Kirschner wires in place.",
        "Glasgow coma scale 15, Babinski absent, Crohn disease, Parkinson disease.",
        "Penny-sized lesion. Palpation: tender. Dressings changed.",
        "Examined at bedside. No acute events.", "HGBA1C, TSHREFLEX and CBCD ordered. SpO2 98%.",
        "Quinolones were stopped. The Quadriceps is weak."}) {
    EXPECT_THAT(found(text), IsEmpty()) << text;
  }
}

}  // namespace
}  // namespace hippocrypt::privacy
