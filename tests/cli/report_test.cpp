// The HTML report: a whole, self-contained, well-formed page that hostile text cannot break.

#include <limits>

#include "app/common/quantities.hpp"
#include "app/records/page/svg_text.hpp"
#include "app/records/report/chart.hpp"
#include "app/records/report/html_report.hpp"
#include "cli/support/app_names.hpp"
#include "tests/cli/program_runner.hpp"
#include "tests/cli/report_fixture.hpp"

namespace hippocrypt::cli {
namespace {

/// Nothing that a browser would fetch or run.
void expect_self_contained(const std::string& page) {
  for (const char* part : {"http:", "https:", "url(", "@import", "<script", "<link", "<img",
                           "<iframe", "src=", "href=", "onload", "onclick", "nan", "inf\""}) {
    EXPECT_FALSE(contains(page, part)) << part;
  }
}

TEST(ReportTest, ListsEachEventWithTheBudgetOfItsTime) {
  ReportData data = sample_report(1, 2);
  const auto add = [&data](privacy::AccountEvent kind, const char* run, double epsilon,
                           double limit) {
    privacy::BudgetReportRow& event = data.privacy.front().history.emplace_back();
    event.kind = kind;
    event.run = run;
    event.epsilon = epsilon;
    event.limit = limit;
    if (!event.is_charge()) event.reason = "its reason";
  };
  add(privacy::AccountEvent::round, "earlier", 2.1, 6);
  add(privacy::AccountEvent::round, "earlier", 3.83, 6);
  add(privacy::AccountEvent::overlap, "demo", 4.09, 12);
  add(privacy::AccountEvent::evaluation, "demo", 8.3, 12);
  const std::string page = html_report(data);
  EXPECT_TRUE(contains_all(page, {"3.8300</td><td class=\"number\">6<", "its reason", ">evaluation",
                                  "8.3000</td><td class=\"number\">12<"}));
  EXPECT_FALSE(contains(page, "2.1000"));
}

TEST(ReportTest, ShowsTheRunsFigures) {
  const std::string page = html_report(sample_report(3, 6));
  expect_well_formed(page);
  expect_self_contained(page);
  EXPECT_TRUE(contains_all(page, {"Run demo",
                                  "finished",
                                  "6 of 6",
                                  "encrypted",
                                  "5 m 21 s",
                                  "runs/demo/adapter",
                                  "hospital-1",
                                  "2026-01-31 12:00 UTC",
                                  "Federated compared with training alone",
                                  "4.4500",
                                  "-12.75 %",
                                  "beats 3 of the 3",
                                  "120000 tokens",
                                  "Training loss",
                                  "budget 8",
                                  "more rounds that fit",
                                  "1.003e-05",
                                  "for adding or removing one patient",
                                  "delta 1e-05",
                                  "<h3>Assumed</h3>",
                                  "<h3>Not covered</h3>\n<ul>\n<li>Epsilon does not cover",
                                  "Every hospital took part in every round.",
                                  "secagg.enabled",
                                  "63.0 MB",
                                  "14.5 GB up",
                                  "prefers-color-scheme: dark",
                                  "@media print",
                                  "aria-label="}));
}

TEST(ReportTest, CallsHospitalsByTheirTitles) {
  ReportData data = sample_report(3, 6);
  data.record.hospitals[0].title = "Klinikum Köln-Süd <A>";
  use_titles(data);
  const std::string page = html_report(data);
  expect_well_formed(page);
  EXPECT_TRUE(contains(page, "Klinikum Köln-Süd &lt;A&gt;"));
  EXPECT_FALSE(contains(page, "hospital-1<"));
  EXPECT_TRUE(contains(page, "hospital-2"));
  EXPECT_TRUE(contains(page, "beats 3 of the 3")) << "the comparison finds it still";
}

TEST(ReportTest, AHundredHospitalsStayReadable) {
  const std::string page = html_report(sample_report(100, 50));
  expect_well_formed(page);
  expect_self_contained(page);
  EXPECT_LT(page.size(), 2'000'000U);
  EXPECT_TRUE(
      contains_all(page, {"100 hospitals", "their mean", "best hospital alone", "All 100 accounts",
                          "late: 40 s after the deadline", "hospital-100"}));
}

TEST(ReportTest, AThousandRoundsAreOnePageToo) {
  const std::string page = html_report(sample_report(8, 1000));
  expect_well_formed(page);
  EXPECT_LT(page.size(), 4'000'000U);
}

TEST(ReportTest, AThousandHospitalsStayReadable) {
  auto data = sample_report(1000, 3);
  const std::string page = html_report(data);
  expect_well_formed(page);
  EXPECT_TRUE(contains(page, "The 15 hospitals of 1000 that gained the most, and the 15"));
  EXPECT_TRUE(contains(page, "of 1000 hospitals took part in every round."));
  // What is not shown at once is there all the same.
  EXPECT_TRUE(contains(page, "<summary>All 1000 hospitals</summary>"));
}

TEST(ReportTest, AnEmptyRunSaysSo) {
  ReportData data;
  data.record.run = "empty";
  data.record.status = federation::RunStatus::running;
  const std::string page = html_report(data);
  expect_well_formed(page);
  expect_self_contained(page);
  EXPECT_TRUE(contains_all(
      page, {"There is no final adapter.", "nothing is on record", "No round is on record."}));
}

TEST(ReportTest, HeldOutLossIsACurveWhereHospitalsLooked) {
  auto data = sample_report(3, 6);
  EXPECT_FALSE(contains(html_report(data), "Held-out loss by round</h3>"));
  for (const std::uint32_t round : {1U, 3U, 5U}) {
    data.history.hospitals["hospital-2"][round].heldout_loss = 5.25 - 0.125 * round;
  }
  const std::string page = html_report(data);
  expect_well_formed(page);
  EXPECT_TRUE(contains(page, "Held-out loss by round</h3>"));
  // By the rounds that were over: what round 3 began with is what two rounds made.
  EXPECT_TRUE(
      contains_all(page, {"hospital-2: 0, 5.125", "hospital-2: 2, 4.875", "hospital-2: 4, 4.625"}));
  EXPECT_TRUE(contains(page, "hospital-2: 6, 4.43")) << "at the end";
}

TEST(ReportTest, UnknownFiguresLeaveGaps) {
  auto data = sample_report(3, 6);
  data.record.hospitals[0].loss_after = federation::metrics::unknown;
  data.record.hospitals[1].failure = "io: notes.jsonl: cannot be opened";
  data.history.rounds[2].seconds = federation::metrics::unknown;
  data.history.hospitals["hospital-1"][3].loss = federation::metrics::unknown;
  data.privacy[0].budget = data.epsilon.curves[0].budget = std::numeric_limits<double>::infinity();
  data.comparison->start = federation::metrics::unknown;
  const std::string page = html_report(data);
  expect_well_formed(page);
  expect_self_contained(page);
  EXPECT_TRUE(
      contains_all(page, {"Hospitals that failed", "notes.jsonl: cannot be opened", "unlimited"}));
}

TEST(ReportTest, HostileTextIsShownAndNotRun) {
  const std::string hostile =
      "</title></style><script>alert(1)</script><img src='x' onerror=\"y\">&amp;]]>\x01\xff\n";
  auto data = sample_report(3, 4);
  data.record.run = data.record.adapter = data.record.oracle = data.software = hostile;
  data.unit = hostile;
  data.record.hospitals[0].name = data.record.hospitals[0].failure = hostile;
  data.history.hospitals[hostile] = data.history.hospitals["hospital-1"];
  data.history.hospitals[hostile][2].status = hostile;
  data.history.hospitals[hostile][3] = {hostile, 3, "late", hostile};
  data.history.rounds[1].note = data.history.rounds[1].outcome = hostile;
  data.history.start.settings[hostile] = hostile;
  data.history.notes.push_back({hostile, 1, hostile});
  data.history.end = {hostile, hostile, {{hostile, hostile}}, hostile, 1, 1};
  data.history.started = hostile;
  data.epsilon.curves[0].hospital = data.privacy[0].hospital = hostile;
  data.privacy[0].remarks = {hostile};
  data.comparison->alone[hostile] = 4;
  const std::string page = html_report(data);
  expect_well_formed(page);
  EXPECT_FALSE(contains(page, "<script"));
  EXPECT_FALSE(contains(page, "<img"));
  EXPECT_FALSE(contains(page, "]]>"));
  EXPECT_TRUE(contains(page, "&lt;script&gt;alert(1)"));
}

TEST(ReportTest, RoundsThatCannotBeAreNotBelieved) {
  auto data = sample_report(3, 6);
  data.history.rounds[4'000'000'000].round = 4'000'000'000;
  data.history.hospitals["hospital-1"][4'000'000'000] = {"hospital-1", 4'000'000'000, "late", ""};
  data.history.rounds[0].round = 0;
  expect_well_formed(html_report(data));
}

TEST(ReportTest, TextsOfFigures) {
  EXPECT_EQ(bytes_text(950), "950 B");
  EXPECT_EQ(bytes_text(999.7), "1.00 kB");
  EXPECT_EQ(bytes_text(21'300'000), "21.3 MB");
  EXPECT_EQ(bytes_text(147e6), "147 MB");
  EXPECT_EQ(duration_text(0.42), "0.42 s");
  EXPECT_EQ(duration_text(39.52), "39.5 s");
  EXPECT_EQ(duration_text(238), "3 m 58 s");
  EXPECT_EQ(duration_text(7512), "2 h 05 m");
  EXPECT_EQ(duration_text(NAN), "-");
  EXPECT_EQ(shortened("st-anna"), "st-anna");
  EXPECT_EQ(shortened(std::string(22, 'x')), std::string(22, 'x'));
  EXPECT_EQ(shortened(std::string(21, 'x') + "éy"), std::string(21, 'x') + "…");
  EXPECT_EQ(markup_text("a<b>&\"'\t\x7f\xc3\xa9\xed\xa0\x80"),
            "a&lt;b&gt;&amp;&quot;&#39; \xEF\xBF\xBD\xc3\xa9\xEF\xBF\xBD\xEF\xBF\xBD\xEF\xBF\xBD");
}

TEST(ReportTest, AxesAreOfRoundNumbers) {
  const AxisRange range = axis_range(4.37, 5.24, 5);
  EXPECT_DOUBLE_EQ(range.low, 4.2);
  EXPECT_DOUBLE_EQ(range.high, 5.4);
  EXPECT_DOUBLE_EQ(range.step, 0.2);
  const AxisRange flat = axis_range(3, 3, 5);
  EXPECT_LT(flat.low, 3);
  EXPECT_GT(flat.high, 3);
}

using ComparisonTest = FolderTest;

TEST_F(ComparisonTest, ComesFromAloneJsonIfThereIsOne) {
  EXPECT_FALSE(load_comparison(folder()).value().has_value());
  write("alone.json",
        R"({"pooled_tokens": 12, "start": 5, "federated": 4.5, "alone": {"a": 4.75, "b": null}})");
  const auto comparison = load_comparison(folder()).value();
  ASSERT_TRUE(comparison.has_value());
  EXPECT_EQ(comparison->pooled_tokens, 12U);
  EXPECT_EQ(comparison->start, 5);
  EXPECT_EQ(comparison->federated, 4.5);
  EXPECT_EQ(comparison->alone.at("a"), 4.75);
  EXPECT_TRUE(std::isnan(comparison->alone.at("b")));
}

TEST_F(ComparisonTest, DamageIsAnError) {
  write("alone.json", "{\"pooled_tokens\": 12");
  EXPECT_EQ(load_comparison(folder()).error().code, Errc::malformed);
  write("alone.json", "{\"pooled_tokens\": 12}");
  const auto missing = load_comparison(folder());
  EXPECT_EQ(missing.error().code, Errc::malformed);
  EXPECT_NE(missing.error().detail.find("start"), std::string::npos);
}

TEST_F(ComparisonTest, FactsComeFromExtractionJsonIfThereIsOne) {
  EXPECT_FALSE(load_fact_results(folder()).value().has_value());
  // As the first version is written, less the parts that the report does not show.
  write("extraction.json",
        R"({"version": 1, "notes": 512, "patients": 300, "models": [{"model": "base <model>", )"
        R"("all": {"strict": {"f1": 0.188, "f1_low": 0.17, "f1_high": 0.208}, )"
        R"("lenient": {"f1": 0.243}}}]})");
  ReportData data = sample_report(3, 6);
  data.facts = load_fact_results(folder()).value();
  ASSERT_TRUE(data.facts.has_value());
  const std::string page = html_report(data);
  expect_well_formed(page);
  EXPECT_TRUE(contains_all(page, {"512 notes of 300 held-out patients", "base &lt;model&gt;",
                                  "18.8 %", "17.0 % to 20.8 %", "24.3 %"}));
  write("extraction.json", "{\"version\": 2}");
  EXPECT_EQ(load_fact_results(folder()).error().code, Errc::unsupported);
  write("extraction.json", "{\"version\": 1}");
  EXPECT_EQ(load_fact_results(folder()).error().code, Errc::malformed);
}

}  // namespace
}  // namespace hippocrypt::cli
