#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "federation/client/data/window_draw.hpp"
#include "model/tokenizer/tokenizer_json.hpp"
#include "task/notes/prompt_pair.hpp"
#include "task/task.hpp"
#include "tests/federation/training_fixture.hpp"

namespace hippocrypt::federation {
namespace {

class TaskWindowsTest : public TrainingTest {
 protected:
  using Texts = std::vector<std::string>;

  /// Returns each window's text, with a bar before every run of learned tokens.
  Texts windows(const notes::Note& note, std::size_t max_tokens = 96) {
    const auto sequences =
        task_of(codec_.task).sequences(note, {codec_, false, max_tokens, report_});
    Texts texts;
    for (const TokenSequence& sequence : sequences.value()) {
      EXPECT_LE(sequence.size(), max_tokens);
      std::string& text = texts.emplace_back();
      for (std::size_t t = codec_.beginning().size(); t < sequence.size(); ++t) {
        if (t > 0 && sequence.learned[t] && !sequence.learned[t - 1]) text += '|';
        const std::vector<model::TokenId> token{sequence.tokens[t]};
        text += token[0] == codec_.special.eos ? "$" : tokenizer_.decode(token).value();
      }
    }
    return texts;
  }
  /// Declares a task whose windows hold `sentence`, but not two of its length.
  void declare(task::TaskConfig task, const std::string& sentence) {
    task.window = static_cast<std::uint32_t>(tokenizer_.encode(sentence).value().size() + 2);
    codec_.task = std::move(task);
  }
  static notes::Note annotated(const std::string& text, const std::string& facts,
                               std::vector<notes::Mention> spans = {}) {
    notes::Note note{"p", "n", "", ""};
    note.annotate({std::move(spans)});
    notes::set_prompt_pair(note, {text + "\nFacts:", facts});
    return note;
  }
  static notes::Note labelled(std::vector<std::string> labels) {
    notes::Note note{"p", "n", "", "He has gout.\r\nHe has pain."};
    note.annotations =
        std::make_shared<notes::Annotations>(notes::Annotations{{}, std::move(labels)});
    return note;
  }

  model::Tokenizer tokenizer_{
      model::read_tokenizer_json(tiny_.config.model.path / "tokenizer.json").value()};
  TextCodec codec_{tokenizer_, model::load_special_token_ids(tiny_.config.model.path).value()};
  DataReport report_;
};

TEST_F(TaskWindowsTest, AMentionGoesToItsOwnWindow) {
  declare({"extraction", {"no", "yes"}}, "He has gout.");
  const auto note = annotated(
      "He has gout. He had gout.", R"({"no":["gout"],"other":["He"],"yes":["gout"]})",
      {{"other", "He", {{0, 2}}}, {"yes", "gout", {{7, 11}}}, {"no", "gout", {{20, 24}}}});
  EXPECT_EQ(windows(note), (Texts{"He has gout.\nFacts:|{\"yes\":[\"gout\"]}$",
                                  "He had gout.\nFacts:|{\"no\":[\"gout\"]}$"}));
  EXPECT_EQ(report_.outside_values, 1U);
  EXPECT_EQ(report_.unplaced_facts, 0U);
}

TEST_F(TaskWindowsTest, AFactWithoutASpanGoesWhereItsWordsAre) {
  declare({"extraction", {"is"}}, "He has gout.");
  EXPECT_EQ(windows(annotated("He has pain. He has gout.", R"({"is":["gout","flu"]})")),
            (Texts{"He has pain.\nFacts:|{}$", "He has gout.\nFacts:|{\"is\":[\"gout\"]}$"}));
  EXPECT_EQ(report_.unplaced_facts, 1U);
}

TEST_F(TaskWindowsTest, AValueThatWasMaskedInItsNoteIsNotLearned) {
  declare({"extraction", {"is"}}, "He is [NAME].");
  const auto note = annotated("He is [NAME].", R"({"is":["Rose"]})");
  EXPECT_EQ(windows(note), Texts{"He is [NAME].\nFacts:|{\"is\":[\"Rose\"]}$"});
  codec_.deidentify = true;
  EXPECT_EQ(windows(note), Texts{"He is [NAME].\nFacts:|{}$"});
}

TEST_F(TaskWindowsTest, AnAnswerIsNeverCut) {
  const std::string text = "He has gout. He has pain.";
  declare({"extraction", {"is"}}, text);
  const auto note = annotated(text, R"({"is":["gout","pain"]})");
  const auto whole = task_of(codec_.task).sequences(note, {codec_, false, 96, report_}).value();
  ASSERT_EQ(whole.size(), 1U);
  EXPECT_EQ(windows(note, whole[0].size() - 1),
            (Texts{"He has gout.\nFacts:|{\"is\":[\"gout\"]}$",
                   "He has pain.\nFacts:|{\"is\":[\"pain\"]}$"}));
}

TEST_F(TaskWindowsTest, EveryWindowCarriesTheLabel) {
  declare({"classification", {}, {"1", "2"}, {"mild", "severe"}}, "He has gout.");
  EXPECT_EQ(windows(labelled({"2.0"})),
            (Texts{"He has gout.\nLabel:| severe$", "He has pain.\nLabel:| severe$"}));
  EXPECT_EQ(windows(labelled({"3"})), Texts{});
  EXPECT_EQ(report_.outside_values, 1U);
  EXPECT_EQ(report_.unannotated_notes, 1U);
}

TEST_F(TaskWindowsTest, SeveralLabelsAreAskedInTurn) {
  declare({"classification", {}, {"a", "b"}, {}, true}, "He has gout.\nHe has pain.");
  EXPECT_EQ(windows(labelled({"B"})), Texts{"He has gout.\nHe has pain.\nLabel:\na:| no\nb:| yes"});
}

TEST(WindowDraw, EveryWindowIsDrawnAndNoStepTakesMoreThanItsShare) {
  DataUnit unit{{}, 25};
  for (std::uint32_t i = 0; i < 20; ++i) {
    const std::size_t size = 5 + i % 8;
    unit.sequences.push_back({std::vector<std::uint32_t>(size, i), std::vector<bool>(size, true)});
  }
  std::map<std::uint32_t, int> drawn;
  for (std::uint64_t step = 0; step < 1000; ++step) {
    const DataUnit part = draw_windows(unit, 1, step);
    ASSERT_LE(part.token_count(), 25U);
    ASSERT_GE(part.sequences.size(), 2U);
    ASSERT_NE(part.sequences[0].tokens, part.sequences[1].tokens);
    ASSERT_EQ(part.sequences[0].tokens, draw_windows(unit, 1, step).sequences[0].tokens);
    for (const TokenSequence& window : part.sequences) ++drawn[window.tokens[0]];
  }
  EXPECT_EQ(token_counts({unit}), std::vector<std::uint32_t>{25});
  ASSERT_EQ(drawn.size(), 20U);
  for (const auto& [window, times] : drawn) EXPECT_GT(times, 70) << window;
}

}  // namespace
}  // namespace hippocrypt::federation
