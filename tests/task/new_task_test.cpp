// Adds a fourth task through the interface alone, then trains and scores it.

#include <gmock/gmock.h>
#include <fstream>
#include "app/inference/scoring/evaluation.hpp"
#include "hippocrypt/run.hpp"
#include "model/transformer/decoder.hpp"
#include "task/task.hpp"
#include "tests/app/config_fixture.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::task {
namespace {

/// Returns the token that stands for a side: 0 is left, and 1 is right.
std::uint32_t side_token(const TextCodec& codec, std::size_t side) {
  return codec.encode(side == 0 ? "o" : "a").value().front();
}

/// The tokens are arbitrary, so only training can tell a model which is which.
std::size_t side_of(const notes::Note& note) { return note.text.ends_with("left") ? 0 : 1; }

class SidePredictor final : public Predictor {
 public:
  SidePredictor(TaskModel& model, const TaskConfig& config)
      : model_{model}, codec_{model.codec(config)} {}

  Result<Predictions> predict(std::span<const Document> documents, ProgressListener&,
                              const std::atomic<bool>&) override {
    Predictions predictions;
    for (const Document& document : documents) {
      HIPPOCRYPT_TRY(const TokenIds prompt, codec_.prompt(document.text));
      HIPPOCRYPT_TRY(auto cache, model::KvCache::create(model_.config(), prompt.size(), 1U << 24));
      const std::vector<model::Continuation> next{{&cache, prompt}};
      HIPPOCRYPT_TRY(const Matrix logits, model_.decoder(prompt.size()).advance(next));
      const double right =
          logits(side_token(codec_, 1), 0) > logits(side_token(codec_, 0), 0) ? 1 : 0;
      predictions.push_back({.probabilities = {1 - right, right}});
    }
    return predictions;
  }

 private:
  TaskModel& model_;
  TextCodec codec_;
};

class Laterality final : public Task {
  const TaskType& type() const override {
    static const TaskType type{
        .name = "laterality",
        .purpose = [](auto&) { return std::string{"to tell left from right"}; },
        .description = [](auto&) { return std::string{"laterality of findings"}; },
        .counts =
            [](auto&) {
              return task::CountLayout{task::CountKind::confusion, 2};
            },
        .lengths = {.window = 16}};
    return type;
  }

  /// The answer is only a target, and never an input.
  Result<Sequences> sequences(const notes::Note& note,
                              const SequenceBuilder& builder) const override {
    return builder.windows(note, [&](notes::TextPlace, TokenSequence& sequence) {
      builder.add_end(sequence);
      sequence.targets = sequence.tokens;
      sequence.targets.back() = side_token(builder.codec, side_of(note));
      return Status{};
    });
  }

  Result<std::unique_ptr<Predictor>> predictor(TaskModel& model,
                                               const Request& request) const override {
    return std::unique_ptr<Predictor>{std::make_unique<SidePredictor>(model, request.task)};
  }

  void count(const Request&, const Document& document, const Prediction& prediction,
             std::span<double> counts) const override {
    ++counts[2 * side_of(*document.note) + (prediction.probabilities[1] > 0.5 ? 1 : 0)];
  }
};

class NewTask : public app::FolderTest {
 protected:
  /// Writes the notes of two hospitals, and a configuration that declares the task.
  Config configure() {
    std::string text =
        "[run]\nrounds = 3\nsteps_per_round = 12\n[model]\npath = '" + in_source() +
        "/data/model'\n"
        "[task]\ntype = 'laterality'\n[training]\nlearning_rate = 0.005\n"
        "[privacy]\nnoise_multiplier = 0\nsampling_rate = 1\nexpected_lot = 6\nledger = 'run'\n"
        "[encryption]\noracle = 'plain-fp32'\n[evaluation]\nepsilon = 100\n[secagg]\nenabled = "
        "false\n";
    for (const std::string name : {"north", "south"}) {
      std::string table = "patient_id,split,text\n";
      for (int i = 0; i < 36; ++i) {
        table += fmt::format("{}{},{},Day {}: pain on the {}\n", name, i,
                             i < 6 ? "train" : "heldout", i / 2, i % 2 == 0 ? "left" : "right");
      }
      write(name + ".csv", table);
      text += fmt::format("[[hospital]]\nname = '{0}'\nnotes = '{0}.csv'\n", name);
    }
    write("sides.toml", text);
    return Config::load(folder() / "sides.toml").value();
  }
};

TEST_F(NewTask, IsTrainedAndScoredThroughTheInterfaceAlone) {
  static const Laterality laterality;
  add_task(laterality);
  const auto run = simulate(configure(), {.runs = folder() / "runs"});
  ASSERT_TRUE(run) << run.error().detail;

  const auto verdict = nlohmann::json::parse(std::ifstream{run->folder() / "verdict.json"});
  EXPECT_EQ(verdict["measure"], "macro F1");
  EXPECT_LT(verdict["before"], 0.7);
  EXPECT_GT(verdict["after"], 0.9);

  const auto scored_privately =
      nlohmann::json::parse(std::ifstream{run->folder() / "adapter/evaluation.json"});
  EXPECT_THAT(scored_privately.dump(), testing::HasSubstr("Training helped: macro F1"));

  app::EvaluationOptions options;
  options.request.flags.type = "laterality";
  options.model.run = run->folder();
  const auto plan = app::plan_evaluation(options).value();
  const std::atomic<bool> stop{false};
  const auto open = [&stop](const ModelOptions& model) {
    return app::ModelSession::open(model, stop);
  };
  ProgressListener silent;
  const auto scores = app::evaluate(options, plan, open, silent, stop).value().json["models"];
  EXPECT_LT(scores[0]["value"], 0.7);
  EXPECT_GT(scores[1]["value"], 0.9);
}

}  // namespace

}  // namespace hippocrypt::task
