// Targets, gradients and decoding of the heads that our runs train.

#include "clinical/heads/trained_head.hpp"
#include "task/notes/prompt_pair.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <random>

#include "app/inference/scoring/unit_counts.hpp"
#include "app/inference/session/model_session.hpp"
#include "base/gemm/gemm.hpp"
#include "clinical/classification/cases.hpp"
#include "clinical/heads/head_mentions.hpp"
#include "clinical/heads/tag_paths.hpp"
#include "federation/client/data/participants.hpp"
#include "federation/client/data/task_windows.hpp"
#include "federation/client/data/window_draw.hpp"
#include "hippocrypt/model.hpp"
#include "task/heads/head.hpp"
#include "task/heads/head_tasks.hpp"
#include "task/heads/row_memo.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::task {
namespace trained_head_test {

using testing::ElementsAre;
using testing::Pair;

Matrix random_matrix(std::size_t rows, std::size_t cols, unsigned seed) {
  std::mt19937 random{seed};
  Matrix out{rows, cols};
  for (float& value : out.values()) value = static_cast<float>(random() % 2001) / 1000 - 1;
  return out;
}

TEST(HeadLossTest, GradientOfTheStatesMatchesFiniteDifferences) {
  for (const TaskConfig& config :
       {TaskConfig{"extraction", {"a", "b"}}, TaskConfig{"classification", {}, {"a", "b"}},
        TaskConfig{"classification", {}, {"a", "b"}, {}, true},
        TaskConfig{.type = "classification",
        .labels = {"t=1", "t=2", "code=a", "n=0", "n=1"},
        .fields = {"t", "code", "n"},
        .multi_label_fields = {"code"}}}) {
    const auto rules = make_head(config);
    const HeadLayout layout = rules->layout();
    Sequences sequences{{TokenIds(5), {}}, {TokenIds(4), {}}, {TokenIds(4), {}}};
    for (TokenSequence& one : sequences) {
      one.rows = {{1, 2}, {3, 1}};
      one.row_targets = {0, 1, 1, 2};
      if (layout.has_tags()) continue;
      one.rows = rules->most_ranges(static_cast<std::uint32_t>(one.size()));
      one.row_targets = {0, 1, 1, unannotated_target, unannotated_target};
      one.row_targets.resize(layout.targets());
    }
    sequences.back().document = 1;
    Matrix head = random_matrix(layout.outputs(), 7, 1);
    if (layout.has_tags()) std::ranges::fill(head.row(0).first(6), 0.0F);  // O is constant.
    Matrix states = random_matrix(6, 13, 2), logits, gradient{6, 13};
    const auto loss = [&] {
      const HeadRows rows = rules->rows_of_states(sequences, states);
      logits = rules->logits(head, rows);
      return rules->loss(rows.targets, logits.view());
    };
    loss();
    ASSERT_EQ(logits.rows(), layout.has_tags() ? 6U : 2U);
    rules->pool_backward(sequences, states, rules->row_gradient(head, logits), gradient.view());
    EXPECT_GT(std::ranges::max(gradient.values()), 0.05F);
    for (std::size_t i = 0; i < states.size(); ++i) {
      float& state = states.values()[i];
      const float kept = std::exchange(state, state + 0.01F);
      const double above = loss();
      state = kept - 0.01F;
      EXPECT_NEAR((above - loss()) / 0.02, static_cast<double>(gradient.values()[i]), 1e-3) << i;
      state = kept;
    }
  }
}

TEST(TagPathsTest, AgreesWithAllPathsEnumerated) {
  using Runs = std::vector<std::pair<std::size_t, std::size_t>>;
  for (unsigned seed = 0; seed < 20; ++seed) {
    const Matrix logits = random_matrix(5, 3, seed);
    std::vector<TagProbabilities> words(5);
    for (std::size_t w = 0; w < 5; ++w) words[w] = tag_probabilities(logits.row(w), 0);
    std::map<Runs::value_type, double> masses;
    std::pair<double, Runs> best;
    double all = 0;
    for (std::size_t path = 0; path < 243; ++path) {
      Runs runs;
      double mass = 1;
      for (std::size_t w = 0, rest = path; w < 5; ++w, rest /= 3) {
        mass *= static_cast<double>(words[w][rest % 3]);
        if (rest % 3 == begin_tag && !runs.empty() && runs.back().second == w) mass /= 2;
        if (rest % 3 == begin_tag) runs.emplace_back(w, w + 1);
        if (rest % 3 == inside_tag && (runs.empty() || runs.back().second++ != w)) mass = 0;
      }
      all += mass;
      for (const auto& run : runs) masses[run] += mass;
      best = std::max(best, {mass, runs});
    }
    Runs found;
    for (const TaggedRun& run : likeliest_mentions(words, 0.5))
      EXPECT_NEAR(run.probability, masses[found.emplace_back(run.begin, run.end)] / all, 1e-9);
    EXPECT_EQ(found, best.second);
  }
  const auto endless =
      likeliest_mentions(std::vector(5000, TagProbabilities{1e-13F, 1e-13F, 1}), 0.5);
  ASSERT_EQ(endless.size(), 1U);
  EXPECT_NEAR(endless.front().probability, 1, 1e-6);
}

TEST(HeadMentionsTest, KindsOverlapUnlessTheyContradictEachOther) {
  const TaskConfig task{.kinds = {"absent_finding", "finding", "organ"}};
  const WordWindows cut{.tokens = {}, .words = {{{0, 5}}, {{6, 10}}, {{11, 16}}}, .windows = {}};
  const float logits[] = {0, 9,  -9, 4, -9, 9,  -9, 0,  -9, 9, -9,
                          4, -9, -9, 0, -9, -9, 9,  -9, -9, -9};
  std::string found;
  for (const auto& one : head_mentions(task, "chest pain fever", cut, {logits, 3, 7}))
    found += one.kind + ": " + one.value + "; ";
  EXPECT_EQ(found, "absent_finding: chest pain; organ: chest; finding: fever; ");
}

class TrainedHeadTest : public testing::Test {
 protected:
  TrainedHeadTest() {
    config.model.path = in_source("tests/terminal/encoders/bert-tags");
    config.head.layer = 1;
    config.task = {.type = "extraction", .kinds = {"a", "b"}, .window = 12};
    open_with_head(1);
  }

  void open_with_head(unsigned seed) {
    session = app::ModelSession::of_run(config, "", stop).value();
    model::LoraAdapter adapter = *session->adapter();
    adapter.head() = random_matrix(adapter.head().rows(), adapter.head().cols(), seed);
    session->use_adapter(std::move(adapter), config.task);
  }

  static notes::Note note(const std::string& text, const char* answer,
                          notes::Annotations marks = {}) {
    notes::Note made{"p", text, "", ""};
    for (notes::Mention& mention : marks.mentions) mention.value = text_at(text, mention.span());
    made.annotate(std::move(marks));
    notes::set_prompt_pair(made, {text + "\nFacts:", answer});
    return made;
  }

  federation::DataUnit unit_of(std::vector<notes::Note> own, bool deidentify = false) {
    notes::NoteFile file;
    file.report.has_patients = true;
    file.notes = std::move(own);
    file.notes.push_back(note("x", "{}", {.labels = {config.task.fields.empty() ? "a" : "t=1"}}));
    file.notes.back().patient_id = "q";
    file.notes.back().split = notes::Split::heldout;
    TextCodec codec = session->codec(config.task);
    codec.deidentify = deidentify;
    auto data =
        make_hospital_data(std::move(file), "", codec, config.training, config.privacy.unit, 64, 64)
            .value();
    report = data.report;
    return data.train.front();
  }

  /// Returns a letter for each word, by kind.
  std::array<std::string, 2> tags_of(const notes::Note& one, bool deidentify = false) {
    std::array<std::string, 2> tags;
    for (const TokenSequence& window : unit_of({one}, deidentify).sequences) {
      for (std::size_t i = 0; i < window.row_targets.size(); ++i)
        tags[i % 2] += ".BI"[window.row_targets[i]];
    }
    return tags;
  }

  Result<Predictions> predict(std::string_view text, RowMemo* memo = nullptr) {
    ProgressListener silent;
    return make_head_predictor(*session, {.task = config.task, .batch = 2, .memo = memo})
        ->predict(Documents{{.text = " "}, {.text = text}}, silent, stop);
  }

  const std::string long_text =
      "no pain in the chest and no fever in the last days, but a cough at night and in the cold";
  std::atomic<bool> stop{false};
  federation::FederationConfig config;
  federation::DataReport report;
  std::unique_ptr<app::ModelSession> session;
};

TEST(HeadMentionsTest, OnlyAClearBeginningDividesAMention) {
  const WordWindows cut{.tokens = {}, .words = {{{0, 1}}, {{2, 3}}, {{4, 5}}}, .windows = {}};
  const float logits[] = {0, 9, 0, 0, 9, 6, 0, 9, 0};
  const auto found = head_mentions({.kinds = {"k"}}, "a b c", cut, {logits, 3, 3});
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(found.front().value, "a b");
}

TEST_F(TrainedHeadTest, SpansMayTouchNestAndOverlap) {
  const notes::Annotations marks{{{"a", "", {{0, 1}}},
                                  {"a", "", {{0, 3}}},
                                  {"b", "", {{2, 7}}},
                                  {"a", "", {{4, 5}}},
                                  {"a", "", {{9, 10}}}}};
  EXPECT_THAT(tags_of(note("a b c d no a", "{}", marks)), ElementsAre("BIB.B.", ".BII.."));
  EXPECT_EQ(report.nested_facts, 1U);
}

TEST_F(TrainedHeadTest, ValuesMarkAllTheirPlacesAndOthersAreCounted) {
  const auto one = note("Pain as in AS, pain", R"({"a":["pain","ache"],"b":["AS"],"c":["in"]})");
  EXPECT_THAT(tags_of(one), ElementsAre("B....B", "...B.."));
  EXPECT_THAT(report.unquoted_facts, ElementsAre(Pair("a", 1)));
  EXPECT_EQ(report.outside_values, 1U);
  EXPECT_THAT(training_warnings(config, report, 1, 64).back().text, testing::HasSubstr("(a: 1)"));
}

TEST_F(TrainedHeadTest, EachWordIsLearnedOnceAtAnyWindowLength) {
  for (config.task.window = 6; config.task.window < 70; config.task.window += 3) {
    EXPECT_THAT(tags_of(note(long_text, R"({"a":["in the"],"b":["and no fever in the last"]})")),
                ElementsAre("..BI....BI.........BI.", ".....BIIIII..........."));
  }
}

TEST_F(TrainedHeadTest, TheLinesOfALongNoteAreReadLikeShortNotes) {
  config.task.window = 16;  // Two lines would fit.
  const std::string line = "A b c. A b.";
  const auto windows = unit_of({note(line + '\n' + line + "\r\n" + line, "{}")}).sequences;
  ASSERT_EQ(windows.size(), 3U);
  for (const TokenSequence& window : windows)
    EXPECT_EQ(window.tokens, unit_of({note(line, "{}")}).sequences.front().tokens);
}

TEST_F(TrainedHeadTest, EachSentenceOrItemIsReadBehindItsHeading) {
  const model::Tokenizer& tokenizer = session->bundle().tokenizer;
  const auto windows_of = [&](std::string_view text, std::string_view longest) {
    const WordWindows cut = cut_word_windows(tokenizer, text, tokenizer.encode(longest)->size(),
                                             notes::StructureRules::newest)
                                .value();
    std::string all;
    for (std::size_t w = 0; w < cut.windows.size(); ++w) {
      for (const Word& word : cut.words_of(w)) {
        if (word.role == WordRole::begins_cell) all += '/';
        if (!word.is_blank())
          all +=
              word.role == WordRole::context ? "^" : std::string{text_at(text, word.place)} + ' ';
      }
      all += '|';
    }
    return all;
  };
  const std::string_view wide = "a b c a b c a b c a b c a b c a";
  EXPECT_EQ(windows_of("A b\n\nA b c! A,\nb", wide), "A b |A b c ! |A , b |");
  EXPECT_EQ(windows_of("A:\n- b c\n- b\tc\nA b", wide), "A : |^^b c |^^b /c |A b |");
  EXPECT_EQ(windows_of("a b c a, b c a b c", "a b c a b c a b"), "a b c a , |^^b c a b c |");
  EXPECT_EQ(windows_of(" \n", "a"), "");
}

TEST_F(TrainedHeadTest, SpansKeepTheirWordsWhenIdentifiersAreMasked) {
  const auto one =
      note("pain on 03/04/2021 no pain", "{}", {{{"b", "", {{11, 13}}}, {"a", "", {{22, 26}}}}});
  EXPECT_THAT(tags_of(one, true), ElementsAre(".......B", "..BIII.."));  // [DATE 2021]
}

TEST_F(TrainedHeadTest, AResumedRunNoticesOtherTags) {
  const auto hash = [&](const char* facts) {
    return federation::windows_setting({unit_of({note("pain", facts)})}).value;
  };
  EXPECT_NE(hash(R"({"a":["pain"]})"), hash(R"({"b":["pain"]})"));
}

TEST_F(TrainedHeadTest, ACaseIsPredictedAsItIsLearnedAndBlankFieldsHaveNoLoss) {
  config.task = {.type = "classification",
                 .labels = {"t=1", "t=2", "code=a", "n=0", "n=1"},
                 .window = 8,
                 .fields = {"t", "code", "n"},
                 .multi_label_fields = {"code"},
                 .case_field = "stay"};
  open_with_head(2);
  const auto of_stay = [&](const std::string& text, const char* stay,
                           std::vector<std::string> labels) {
    notes::Note one = note(text, "");
    one.case_id = stay;
    one.annotate({.labels = std::move(labels)});
    return one;
  };
  // The second stay has two values of t, which is therefore unknown.
  const auto unit = unit_of({of_stay(long_text, "1", {"T=2.0", "code="}),
                             of_stay("pain", "2", {"t=1", "t=2", "n=0"}),
                             of_stay("no fever", "1", {"T=2.0", "code="})});
  EXPECT_EQ(make_head(config.task)->row_count(unit.sequences), 2U);
  const Predictions of_notes{predict(long_text).value()[1], predict("no fever").value()[1]};
  const auto first = combine_notes(config.task, of_notes, true).probabilities;
  const auto second = predict("pain").value()[1].probabilities;
  EXPECT_NEAR(summed_head_loss(*session, unit.sequences).value(),
              -std::log(first[1] * (1 - first[2]) * second[3]), 1e-4);
}

TEST_F(TrainedHeadTest, ALongDocumentIsPredictedAsItIsLearned) {
  EXPECT_EQ(session->config()->blocks, 1U);
  for (const bool several : {false, true}) {
    config.task = {
        .type = "classification", .labels = {"a", "b"}, .multi_label = several, .window = 8};
    open_with_head(2);
    const auto both = predict(long_text).value();
    EXPECT_TRUE(both[0].probabilities.empty());
    EXPECT_GT(both[1].windows, 2U);
    const auto& p = both[1].probabilities;
    EXPECT_NEAR(summed_head_loss(*session, unit_of({note(long_text, "b")}).sequences).value(),
                -std::log(p[1] * (several ? 1 - p[0] : 1)), 1e-4);
  }
  auto unit = unit_of({note(long_text, "a"), note(long_text + '.', "b")});
  unit.step_tokens = unit.token_count() - 1;
  for (std::uint64_t step = 0; step < 5; ++step)
    EXPECT_EQ(make_head(config.task)->row_count(draw_windows(unit, 1, step).sequences), 2U);
}

TEST_F(TrainedHeadTest, KeptRowsServeAnotherHeadWithoutTheEncoder) {
  RowMemo memo;
  const auto confidences = [&](RowMemo* used) {
    const Predictions both = predict(long_text, used).value();
    std::vector<double> all;
    for (const notes::Mention& one : both[1].mentions) all.push_back(one.confidence);
    return all;
  };
  const auto first = confidences(&memo);
  open_with_head(2);
  const auto second = confidences(nullptr);
  EXPECT_NE(first, second);
  config.head.layer = 2;  // It would show if this encoder ran.
  open_with_head(2);
  EXPECT_EQ(confidences(&memo), second);
  EXPECT_NE(confidences(nullptr), second);
}

TEST_F(TrainedHeadTest, PrivateCountsFollowLoraAndSurviveAnOverflow) {
  model::LoraLiteral shape = session->adapter()->config().literal();
  shape.targets = {model::LoraTarget::v};
  model::LoraAdapter adapter{session->config(),
                             model::LoraConfig::create(shape, session->config()).value()};
  adapter.head() = *session->trained_head();
  std::ranges::fill(adapter.head().row(0), 0.0F);
  for (float& value : adapter.head().values()) value *= 10;
  const auto counts = [&](const federation::UnitScorer& score) {
    return score(config, adapter, {{note(long_text, R"({"a":["pain"]})")}}, stop,
                 [](std::size_t) {}, {})
        .value();
  };
  const federation::UnitScorer scorer = app::unit_scorer(std::nullopt);
  const auto before = counts(scorer);
  for (Matrix* factor : {&adapter.at(0, 0).a, &adapter.at(0, 0).b})
    *factor = random_matrix(factor->rows(), factor->cols(), 3);
  EXPECT_NE(counts(scorer), before);
  EXPECT_EQ(counts(scorer), counts(app::unit_scorer(std::nullopt)));
  std::ranges::fill(adapter.head().values(), 3e38F);
  EXPECT_THAT(counts(scorer), ElementsAre(ElementsAre(0, 0, 0)));
}

TEST(TaskApiTest, EncodersAndDecodersAnswerOnlyTheirOwnTask) {
  Model labels = Model::open({in_source("tests/terminal/encoders/bert-labels")}).value();
  double sum = 0;
  const auto found = labels.classify("no fever").value();
  const auto answers =
      labels.classify_case(std::vector<std::string>{"no fever", " ", "no fever"}).value();
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_EQ(answers[0].field, "label");
  EXPECT_NEAR(answers[0].probabilities.at(1).probability, found.at(1).probability, 1e-6);
  EXPECT_THAT(labels.classify_case({}).value(), ElementsAre());
  for (const LabelProbability& one : found) sum += one.probability;
  EXPECT_NEAR(sum, 1, 1e-6);
  EXPECT_EQ(labels.extract("no fever").error().code, Errc::invalid_config);
  EXPECT_EQ(labels.generate("no").error().code, Errc::unsupported);
  EXPECT_EQ(labels.score("no fever").error().code, Errc::unsupported);
  Model facts = Model::open({in_source("data/extraction/model")}).value();
  EXPECT_THAT(
      facts.extract("This 51 year old woman came with a dry cough. We diagnosed empyema.").value(),
      testing::Contains(testing::FieldsAre("diagnosis", "empyema", 59, 66, testing::Gt(0.9))));
}

}  // namespace trained_head_test
}  // namespace hippocrypt::task
