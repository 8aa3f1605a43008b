// Models with Gaussian kernel attention, from pretraining to generated text.

#include "tests/cli/program_runner.hpp"

#include "tests/support/paths.hpp"

namespace hippocrypt::cli {
namespace {

class KernelAttentionTest : public ProgramRunner {
 protected:
  std::string output_of(const std::string& arguments) const {
    return succeeded(run(arguments)).out;
  }
};

TEST_F(KernelAttentionTest, AModelKeepsItThroughTrainingAndMerging) {
  output_of("pretrain --notes data/hospitals/lakeview.jsonl --tokenizer " + in_source() +
            "/data/model/tokenizer.json --hidden 32 --layers 1 --ffn 32 --steps 3 --attention "
            "gaussian --out made");
  output_of(
      "train train_one_hospital --set model.path=$PWD/made --set model.attention=gaussian "
      "--set run.rounds=1 --set run.steps_per_round=2 --set training.warmup_steps=0 --set "
      "run.name=one");
  output_of("merge --model made --adapter runs/one/adapter --out merged");
  EXPECT_THAT(read("merged/config.json"), HasSubstr("\"gaussian_llama\""));
  EXPECT_THAT(output_of("model inspect merged"), HasSubstr("Gaussian kernel"));
}

TEST_F(KernelAttentionTest, TheShippedModelWritesNotes) {
  EXPECT_THAT(output_of("generate --model data/gaussian_model --temperature 0 --max-tokens 20 "
                        "--prompt 'I saw this 54 year'"),
              HasSubstr(" old "));
}

TEST_F(KernelAttentionTest, AModelWithTheOtherKindIsRefused) {
  expect_failure(run("simulate three_hospitals --set model.attention=gaussian"), 2,
                 {"pretrain --attention gaussian"});
  EXPECT_THAT(run("simulate three_hospitals --set model.attention=gauss").err,
              HasSubstr("must be softmax or gaussian"));
}

}  // namespace

}  // namespace hippocrypt::cli
