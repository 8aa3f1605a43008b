#include <gtest/gtest.h>

#include <future>
#include <numeric>

#include "model/core/transpose.hpp"
#include "model/inference/logits.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/training/pretrain.hpp"
#include "tests/model/inference/engine_support.hpp"

namespace hippocrypt::model::generation_engine_test {

using Tokens = std::vector<std::uint32_t>;
using Prompts = std::vector<Tokens>;

/// Records the tokens of each pass.
class PassRecorder final : public LinearOracle {
 public:
  explicit PassRecorder(const BaseWeights& weights) : inner_{weights} {}
  Result<Matrix> forward(LinearSite site, ConstMatrixView x) override {
    if (site == LinearSite{0, LinearGroup::qkv}) passes.push_back(x.cols());
    return inner_.forward(site, x);
  }
  Result<Matrix> backward(LinearSite site, ConstMatrixView dy) override {
    return inner_.backward(site, dy);
  }
  std::size_t take_tokens() {
    const auto all = std::exchange(passes, {});
    return std::accumulate(all.begin(), all.end(), std::size_t{0});
  }

  std::vector<std::size_t> passes;

 private:
  PlainFp32Oracle inner_;
};

class GenerationEngineTest : public testing::Test {
 protected:
  Prompts answers(GenerationCall call, ComputePlace place = ComputePlace::local) {
    GenerationEngine engine{decoder_, place};
    const auto reports = reports_of(engine, std::move(call)).value();
    Prompts all;
    for (const auto& report : reports) all.push_back(report.sequences[0].tokens);
    return all;
  }

  /// Returns the log-probabilities from the second token on, by another path than the engine's.
  std::vector<float> logprobs_of(const Tokens& text) {
    KvCache cache = KvCache::create(config_, text.size(), UINT64_MAX).value();
    const Continuation all{&cache, text};
    std::vector<float> values = decoder_.score({&all, 1}).value().front();
    for (float& value : values) value = -value;
    return values;
  }

  /// Returns what guidance makes of the logits behind an answer, computed from empty caches.
  std::vector<float> guided_after(const GenerationRequest& request, const Tokens& answer) {
    const auto logits_after = [&](Tokens text) {
      text.insert(text.end(), answer.begin(), answer.end());
      KvCache cache = KvCache::create(config_, text.size(), UINT64_MAX).value();
      const Continuation all{&cache, text};
      return transposed<float>(decoder_.advance({&all, 1}).value());
    };
    const Matrix own = logits_after(request.prompt), other = logits_after(request.negative_prompt);
    return guided_logprobs(request.options.decoding, {own.row(0), other.row(0)}).value();
  }

  static Tokens long_prompt(std::size_t size) {
    Tokens tokens(size);
    for (std::uint32_t i = 0; i < size; ++i) tokens[i] = i * i % 29;
    return tokens;
  }

  ModelConfig config_ = ModelConfig::create({.vocab = 30,
                                             .hidden = 16,
                                             .blocks = 2,
                                             .heads = 2,
                                             .kv_heads = 1,
                                             .ffn = 24,
                                             .max_context = 700})
                            .value();
  Model model_ = initial_model(config_, 1, 0.5);
  PassRecorder oracle_{model_.base};
  Decoder decoder_{config_, model_.client, oracle_, nullptr, 700};
  GenerationOptions brief_{.max_tokens = 6};
};

TEST_F(GenerationEngineTest, ACommonBeginningIsComputedOnceButNeverThroughAServer) {
  const std::vector<std::pair<Prompts, std::size_t>> saved{
      {{{1, 2, 3, 4, 5}, {1, 2, 3, 9}, {1, 2, 3, 4, 7, 8}}, 6},
      {{{1, 2, 3}, {1, 2, 3}}, 2},  // The last token of each is needed for its logits.
      {{{1, 2, 3}, {1}}, 0},
      {{{1, 2}, {2, 2}}, 0},
      {{}, 0}};
  for (const auto& [prompts, tokens] : saved) {
    GenerationCall call = call_for(prompts, brief_);
    call.shares_beginning = true;
    const Prompts apart = answers(call, ComputePlace::server);
    const std::size_t computed = oracle_.take_tokens();
    EXPECT_EQ(answers(call), apart);
    EXPECT_EQ(computed - oracle_.take_tokens(), tokens);
  }
}

TEST_F(GenerationEngineTest, ChunksChangeNoAnswerAndComputeNoTokenTwice) {
  const GenerationCall call = call_for(Prompts{long_prompt(600), {1, 9}, long_prompt(257)}, brief_);
  const Prompts in_chunks = answers(call);
  EXPECT_EQ(std::ranges::max(oracle_.passes), 480U);
  EXPECT_EQ(oracle_.take_tokens(), 859U + 3 * 5);
  EXPECT_EQ(answers(call, ComputePlace::server), in_chunks);
}

TEST_F(GenerationEngineTest, TheWorkForAPromptDoesNotShowWhatWasAskedBefore) {
  decoder_.use_prefix(std::make_shared<PrefixCache>(PrefixCache{{1, 2, 3}, true}));
  GenerationEngine engine{decoder_, ComputePlace::local};
  ASSERT_TRUE(engine.share());
  EXPECT_EQ(oracle_.take_tokens(), 3U);
  for (const std::uint32_t secret : {7U, 7U, 8U}) {
    ASSERT_TRUE(engine.run(call_for(Prompts{{1, 2, secret, 5, 6}}, brief_)));
    EXPECT_EQ(oracle_.take_tokens(), 3U + 5);
  }
}

TEST_F(GenerationEngineTest, RequestsOfEveryKindShareTheirPassesAndAreAnsweredAsEachAlone) {
  GenerationCall call{{{{1, 2}, {.max_tokens = 4}},
                       {{3}, {.decoding = {.temperature = 1}, .seed = 5, .max_tokens = 9}},
                       {{4, 5, 6}, {.decoding = {.num_beams = 3}, .max_tokens = 5}},
                       {{7}, {.decoding = {.frequency_penalty = 2}, .max_tokens = 7}}}};
  const Prompts together = answers(call);
  EXPECT_EQ(oracle_.passes, (std::vector<std::size_t>{7, 6, 6, 6, 5, 2, 2, 1, 1}));
  for (std::size_t i = 0; i < together.size(); ++i)
    EXPECT_EQ(answers({{call.requests[i]}})[0], together[i]) << i;
  oracle_.passes.clear();
  call.cache_limit_bytes = 24 * KvCache::bytes_per_token(config_);  // The beams need all of it.
  EXPECT_EQ(answers(call), together);
  EXPECT_EQ(oracle_.passes[1], 3U);
}

TEST_F(GenerationEngineTest, ACallerThatFailsOrLeavesDisturbsNoOtherThread) {
  const GenerationCall usual = call_for(Prompts{{1, 2}, {3}}, {.max_tokens = 20});
  const Prompts expected = answers(usual);
  GenerationCall failing = usual, leaving = usual;
  failing.requests[0].choose = [](auto) -> Result<ChosenToken> { throw std::bad_alloc{}; };
  leaving.continues = [] { return false; };
  GenerationEngine engine{decoder_, ComputePlace::local};
  ASSERT_TRUE(engine.share());
  const auto start = [&engine](const GenerationCall& call) {
    return std::async(std::launch::async, reports_of, std::ref(engine), call);
  };
  for (int round = 0; round < 20; ++round) {
    auto first = start(usual), failed = start(failing), left = start(leaving), last = start(usual);
    EXPECT_EQ(failed.get().error().code, Errc::limit_exceeded);
    EXPECT_TRUE(left.get());
    EXPECT_EQ(first.get()->at(0).sequences[0].tokens, expected[0]);
    EXPECT_EQ(last.get()->at(1).sequences[0].tokens, expected[1]);
  }
}

TEST_F(GenerationEngineTest, ASharedPrefixChangesNoBitOfAnyBeam) {
  const GenerationOptions options{.decoding = {.num_beams = 3}, .max_tokens = 8, .logprobs = 0};
  Decoder sharing = decoder_;
  sharing.use_prefix(std::make_shared<PrefixCache>(PrefixCache{long_prompt(70), true}));
  KvCache history = KvCache::create(config_, 200, UINT64_MAX).value();
  for (const std::size_t agreeing : {90U, 40U, 3U}) {
    Tokens prompt = long_prompt(agreeing);
    prompt.insert(prompt.end(), 60, 29);
    const auto expected = generate_alone(decoder_, {prompt, options})->sequences[0];
    history.truncate(std::min(history.tokens(), agreeing));
    for (KvCache* cache : {&history, static_cast<KvCache*>(nullptr)}) {
      const auto found =
          generate_alone(sharing, {.prompt = prompt, .options = options, .history = cache})
              ->sequences[0];
      EXPECT_EQ(found.tokens, expected.tokens);
      EXPECT_EQ(found.scores.back().chosen.logprob, expected.scores.back().chosen.logprob);
    }
  }
}

TEST_F(GenerationEngineTest, ACallerThatGivesUpGetsWhatWasWritten) {
  GenerationCall call = call_for(Prompts{{1, 2}, {3}}, brief_);
  call.side_by_side = 1;
  call.continues = [this] { return oracle_.passes.size() < 2; };
  GenerationEngine engine{decoder_, ComputePlace::local};
  const auto reports = reports_of(engine, call).value();
  EXPECT_EQ(reports[0].sequences[0].tokens.size(), 2U);
  EXPECT_TRUE(reports[1].sequences[0].tokens.empty());
  for (const auto& report : reports)
    EXPECT_EQ(report.sequences[0].reason, FinishReason::interrupted);
}

TEST_F(GenerationEngineTest, TheScoresOfAPromptAndOfEachBeamAreThoseOfTheWholeText) {
  const Tokens prompt = long_prompt(300);
  const GenerationOptions options{.decoding = {.num_beams = 4},
                                  .max_tokens = 12,
                                  .copies = 4,
                                  .logprobs = 1,
                                  .scores_prompt = true};
  const auto report = generate_alone(decoder_, {prompt, options}).value();
  for (const GeneratedSequence& beam : report.sequences) {
    Tokens text = prompt;
    text.insert(text.end(), beam.tokens.begin(), beam.tokens.end());
    std::vector<TokenScore> scores = report.prompt_scores;
    scores.insert(scores.end(), beam.scores.begin(), beam.scores.end());
    const std::vector<float> expected = logprobs_of(text);
    ASSERT_EQ(scores.size(), expected.size());
    for (std::size_t i = 0; i < scores.size(); ++i) {
      EXPECT_NEAR(scores[i].chosen.logprob, expected[i], 1e-3) << i;
      EXPECT_GE(scores[i].likeliest.at(0).logprob, scores[i].chosen.logprob);
    }
  }
}

TEST(Guidance, APlausibleTokenGainsAndAnImplausibleOneCanOnlyLose) {
  const auto logs = [](std::vector<float> values) {
    for (float& value : values) value = std::log(value);
    return values;
  };
  const auto guided = guided_logprobs({.guidance_scale = 2}, {logs({0.6F, 0.36F, 0.03F, 0.01F}),
                                                              logs({0.9F, 0.04F, 0.01F, 0.05F})});
  const auto expected = log_softmax(logs({0.4F, 3.24F, 0.03F, 0.002F})).value();
  for (std::size_t i = 0; i < expected.size(); ++i) EXPECT_NEAR(guided->at(i), expected[i], 1e-4);
}

TEST_F(GenerationEngineTest, GuidanceContinuesTheNegativePromptWithTheSameAnswer) {
  GenerationRequest request{.prompt = long_prompt(600),
                            .options = {.max_tokens = 10, .logprobs = 0, .scores_prompt = true},
                            .negative_prompt = {3, 1, 4}};
  const Tokens unguided = generate_alone(decoder_, request)->sequences[0].tokens;
  request.options.decoding.guidance_scale = 3;
  const GeneratedSequence guided = generate_alone(decoder_, request)->sequences[0];
  EXPECT_NE(guided.tokens, unguided);
  Tokens expected, text = request.prompt;
  while (expected.size() < 10)
    expected.push_back(highest_logprobs(guided_after(request, expected), 1).front().token);
  EXPECT_EQ(guided.tokens, expected);
  text.insert(text.end(), expected.begin(), expected.end());
  EXPECT_NEAR(guided.scores.back().chosen.logprob, logprobs_of(text).back(), 1e-3);
}

TEST_F(GenerationEngineTest, BeamsAreRankedByTheirGuidedScores) {
  const GenerationRequest request{
      .prompt = long_prompt(20),
      .options = {.decoding = {.num_beams = 8, .guidance_scale = 3}, .max_tokens = 10, .copies = 8},
      .negative_prompt = {3, 1, 4}};
  const auto report = generate_alone(decoder_, request).value();
  float previous = std::numeric_limits<float>::max();
  for (const GeneratedSequence& beam : report.sequences) {
    float score = 0;
    for (Tokens answer; const std::uint32_t token : beam.tokens) {
      score += guided_after(request, answer)[token];
      answer.push_back(token);
    }
    EXPECT_LE(score, std::exchange(previous, score) + 1e-3F);
  }
}

TEST_F(GenerationEngineTest, TheNegativePromptCountsTowardsTheMemoryAndTheContext) {
  GenerationCall call{{{.prompt = {1, 2, 3},
                        .options = {.decoding = {.guidance_scale = 2}, .max_tokens = 4},
                        .negative_prompt = {1, 2}}}};
  const GenerationEngine engine{decoder_, ComputePlace::local};
  call.cache_limit_bytes = (7 + 6) * KvCache::bytes_per_token(config_);
  EXPECT_TRUE(engine.check(call));
  --call.cache_limit_bytes;
  EXPECT_EQ(engine.check(call).error().code, Errc::limit_exceeded);
  call.cache_limit_bytes = UINT64_MAX;
  call.requests[0].negative_prompt = long_prompt(697);
  EXPECT_EQ(engine.check(call).error().code, Errc::limit_exceeded);
}

TEST_F(GenerationEngineTest, ABeamForEachTokenFindsTheLikeliestPair) {
  std::map<float, Tokens> pairs;
  for (std::uint32_t pair = 0; pair < 900; ++pair) {
    const std::vector<float> both = logprobs_of({5, pair / 30, pair % 30});
    pairs[both[0] + both[1]] = {pair / 30, pair % 30};
  }
  EXPECT_EQ(answers(call_for(Prompts{{5}}, {.decoding = {.num_beams = 30}, .max_tokens = 2}))[0],
            pairs.rbegin()->second);
}

TEST(PenaltyTest, EachFollowsItsDefinition) {
  using Logits = std::vector<float>;
  const auto after = [](const Decoding& decoding) {
    Logits logits{4, -4, 4, 1};
    apply_penalties(decoding, Tokens{2, 0}, Tokens{1, 2, 2}, logits);
    apply_min_p(decoding, logits);
    return logits;
  };
  EXPECT_EQ(after({}), (Logits{4, -4, 4, 1}));
  EXPECT_EQ(after({.repetition_penalty = 2}), (Logits{2, -8, 2, 1}));
  EXPECT_EQ(after({.presence_penalty = 1, .frequency_penalty = 0.5}), (Logits{4, -5.5, 2, 1}));
  EXPECT_EQ(after({.no_repeat_ngram_size = 2}), (Logits{forbidden_logit, -4, forbidden_logit, 1}));
  EXPECT_EQ(after({.temperature = 2, .min_p = 0.2}), (Logits{4, forbidden_logit, 4, 1}));
}

}  // namespace hippocrypt::model::generation_engine_test
