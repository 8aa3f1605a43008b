// Days without a year, and the ratios that look like them.

#include "tests/privacy/deidentify/found_text.hpp"

namespace hippocrypt::privacy {
namespace {

TEST(DaysTest, FindsADayAfterAWordThatTells) {
  EXPECT_THAT(found("Admitted 4/12, discharged 4/15."), ElementsAre("date:4/12", "date:4/15"));
  EXPECT_THAT(found("Follow up on 3/4."), ElementsAre("date:3/4"));
  EXPECT_THAT(found("Seen 3/4 and again 3/11 for a check."), ElementsAre("date:3/4", "date:3/11"));
  EXPECT_THAT(found("CT head 3/4 negative."), ElementsAre("date:3/4"));
  EXPECT_THAT(found("Surgery planned for 4/5."), ElementsAre("date:4/5"));
  EXPECT_THAT(found("Last colonoscopy 06/18; no polyps."), ElementsAre("date:06/18"));
  EXPECT_THAT(found("Pain is controlled, MRI knee 2/3 pending."), ElementsAre("date:2/3"));
  EXPECT_THAT(found("Clinic on Tuesday 3/4."), ElementsAre("date:3/4"));
  EXPECT_THAT(found("In the ward 3/4-3/11."), IsEmpty());
  EXPECT_THAT(found("Hospitalized 3/4-3/11."), ElementsAre("date:3/4", "date:3/11"));
}

TEST(DaysTest, FindsOtherWaysToWriteOne) {
  for (const char* day : {"15 April", "April 15", "Apr 15th", "15th of April", "4-15", "15.4",
                          "04/15", "15/4", "15APR2021", "3mar"}) {
    const std::string text = "Seen on " + std::string{day} + ". Well.";
    EXPECT_THAT(found(text), ElementsAre("date:" + std::string{day})) << text;
  }
  EXPECT_THAT(found("Xmas eve admission."), ElementsAre("date:Xmas eve"));
}

TEST(DaysTest, FindsWhatWasMisread) {
  EXPECT_THAT(found("Discharged 6/l4."), ElementsAre("date:6/l4"));
  EXPECT_THAT(found("Implanted May 2O14."), ElementsAre("date:May 2O14"));
  EXPECT_THAT(found("Since Dccember 1959."), ElementsAre("date:Dccember 1959"));
}

TEST(DaysTest, LeavesRatiosAlone) {
  for (const char* text :
       {"Strength 4/5 in the left arm, 5/5 on the right; pain 3/10; murmur 2/6.",
        "Born at 24 2/7 weeks, now 31 3/7 weeks.", "BP 120/80, later 132/84.", "Apgar 8/9.",
        "Took 1/2 tablet.", "Vision 20/40 in both eyes.", "Pain 7/10 on admission, 3/10 later.",
        "Reflexes 2/4 and symmetric.", "Help is there 24/7.", "Gleason 3/4.", "Disc at L 4/5.",
        "Cancer in 3/12 cores.", "Review in 3/12.", "He sleeps on 2-3 pillows.",
        "Seen 3-4 times a week.", "Hemoglobin was 12.4.", "Oxygen at 2-3 L."}) {
    EXPECT_THAT(found(text), IsEmpty()) << text;
  }
}

}  // namespace
}  // namespace hippocrypt::privacy
