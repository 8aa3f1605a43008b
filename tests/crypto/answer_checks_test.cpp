// How often the checks let a lie pass, beside the rates that crypto/client/README.md
// derives.

#include <gtest/gtest.h>

#include <cmath>
#include <functional>
#include <iostream>

#include "crypto/client/exact_check.hpp"
#include "crypto/client/hint_check.hpp"
#include "crypto/client/rough_check.hpp"
#include "crypto/client/tile_cipher.hpp"
#include "crypto/core/masks.hpp"
#include "crypto/core/modulus.hpp"
#include "crypto/core/noise.hpp"
#include "crypto/server/product.hpp"
#include "tests/support/crypto_formulas.hpp"
#include "tests/support/seeded_random.hpp"

namespace hippocrypt::crypto {
namespace answer_checks_test {

constexpr std::size_t outputs = 50, inputs = 37, usual_tokens = 64;
constexpr int tries = 1000;

/// The values of an answer, row after row.
using Values = std::vector<std::uint32_t>;
using Lie = std::function<void(Values&)>;

class AnswerChecksTest : public testing::Test {
 protected:
  struct Passed {
    int rough = 0, exact = 0;
  };

  std::vector<std::int8_t> draw_weights() {
    std::vector<std::int8_t> values(outputs * inputs);
    for (auto& value : values) value = static_cast<std::int8_t>(sequence.below(2) * 80 - 40);
    return values;
  }
  Values values_of(const Bytes& rows, unsigned bits) const {
    Values values(outputs * tokens);
    for (std::size_t i = 0; i < outputs; ++i) {
      unpack_row(bits, &rows[i * row_bytes(bits, tokens)], tokens, &values[i * tokens]);
    }
    return values;
  }
  void tell(const Lie& lie, Bytes& rows, unsigned bits) const {
    Values values = values_of(rows, bits);
    lie(values);
    for (std::size_t i = 0; i < outputs; ++i) {
      pack_row(bits, &values[i * tokens], tokens, &rows[i * row_bytes(bits, tokens)]);
    }
  }

  /// Every try has new vectors, activations and secrets.
  Passed count_passed(const Lie& lie, int count = tries) {
    const Params params = Params::named("rlwe1024", wire).value();
    const LanePolys masks = make_masks(params, {}, {}, inputs);
    const LanePolys hints = compute_hints({weights, outputs, inputs}, masks.view(), 1);
    Passed passed;
    for (int i = 0; i < count; ++i) {
      const auto vectors = CheckVectors::draw(weights, outputs, Transpose::no, random);
      Matrix x{inputs, tokens}, y{outputs, tokens};
      for (float& value : x.values()) value = static_cast<float>(size * sequence.normal());
      RoughCheck rough{vectors, tokens, 1};
      request.resize(tile_body_bytes(params, inputs, tokens));
      const auto opener =
          encrypt_tile_into(params, masks.view(), bounds, x, OneTimeSecret::sample(params, random),
                            random, request, 1, &rough)
              .value();
      Bytes answer = server->multiply(request, tokens, 1, wire).value();
      if (lie) tell(lie, answer, wire.download_bits);
      EXPECT_TRUE(decrypt_tile_into(params, hints.view(), answer, opener.token_scale, opener.key,
                                    {}, y.view(), 1, &rough));
      passed.rough += rough.passes(params);
      ExactCheck exact{vectors, wire, sequence.below(sample_stride)};
      exact.add(request, answer, tokens);
      Bytes low =
          server->multiply_low_bits(exact.question(), exact.tokens(), wire.low_bits(), 1).value();
      low[sequence.below(low.size())] ^= wrong_low_bits;
      passed.exact += exact.passes(low);
    }
    std::cout << "of " << count << " answers, " << passed.rough << " passed the rough check and "
              << passed.exact << " the exact one\n";
    return passed;
  }
  void expect_caught_by_both(const Lie& lie) {
    const Passed passed = count_passed(lie);
    EXPECT_EQ(passed.rough, 0);
    EXPECT_EQ(passed.exact, 0);
  }
  static void expect_rate(int passed, double rate) {
    EXPECT_NEAR(passed, tries * rate, 3.5 * std::sqrt(tries * rate * (1 - rate)));
  }
  /// The norm of the noise in one token's outputs, in steps of an answer of 16 bits.
  double noise_norm() const {
    return expected_noise(4, bounds.max_l2) * std::sqrt(outputs) / 16384;
  }

  SeededSequence sequence{1, "answer checks"};
  test_support::SeededRandom random{1};
  const std::vector<std::int8_t> weights = draw_weights();
  const RowNormBounds bounds{40 * std::sqrt(inputs), 40 * inputs};
  const std::unique_ptr<PackedWeights> server = pack_weights({weights, outputs, inputs}).value();
  WireFormat wire;
  std::size_t tokens = usual_tokens;
  double size = 1;  ///< of the activations
  std::uint8_t wrong_low_bits = 0;
  Bytes request;
};

TEST_F(AnswerChecksTest, AMillionHonestTokensRaiseNoAlarm) {
  tokens = 1001;
  for (const WireFormat each : {WireFormat{24, 16}, {24, 12}, {20, 16}, {20, 12}}) {
    wire = each;
    for (const double magnitude : {0.0, 1e-42, 1e-6, 1.0, 1e37}) {
      size = magnitude;
      const Passed passed = count_passed({}, 50);
      EXPECT_EQ(passed.rough, 50);
      EXPECT_EQ(passed.exact, 50);
    }
  }
}

// It takes minutes: run it with --gtest_also_run_disabled_tests.
TEST_F(AnswerChecksTest, DISABLED_AMillionHonestTilesRaiseNoAlarm) {
  tokens = 2;
  const Passed passed = count_passed({}, 1'000'000);
  EXPECT_EQ(passed.rough, 1'000'000);
  EXPECT_EQ(passed.exact, 1'000'000);
}

TEST_F(AnswerChecksTest, OneValuePassesAtTheDerivedRatesInTextAndInPadding) {
  for (const double magnitude : {1.0, 0.0}) {
    size = magnitude;
    for (const double times_noise : {5, 10, 20, 100}) {
      const double step = std::round(times_noise * noise_norm());
      const Passed passed = count_passed([&](Values& values) {
        values[sequence.below(values.size())] += static_cast<std::uint32_t>(step);
      });
      const double spread = std::hypot(1, step / noise_norm());
      expect_rate(passed.rough, std::pow(std::erf(8 / spread / std::sqrt(2)), 4));
      expect_rate(passed.exact, 63.0 / 64);
    }
  }
}

TEST_F(AnswerChecksTest, AWrongTokenIsCaught) {
  const Passed passed = count_passed([&](Values& values) {
    for (std::size_t i = 0; i < outputs; ++i) values[i * tokens + 7] = values[i * tokens + 8];
  });
  EXPECT_EQ(passed.rough, 0);
  expect_rate(passed.exact, 63.0 / 64);
}

TEST_F(AnswerChecksTest, TheSmallestLieInARowIsCaughtExactlyInEveryFormat) {
  for (const WireFormat each : {WireFormat{24, 16}, {24, 12}, {20, 16}, {20, 12}}) {
    wire = each;
    const Passed passed = count_passed([&](Values& values) {
      for (std::size_t t = 0; t < tokens; ++t) ++values[(outputs - 1) * tokens + t];
    });
    EXPECT_EQ(passed.rough, tries);
    EXPECT_EQ(passed.exact, 0);
  }
}

TEST_F(AnswerChecksTest, HalfTheModulusInTwoRowsIsCaught) {
  expect_caught_by_both([&](Values& values) {
    for (std::size_t i = 0; i < 2 * tokens; ++i) values[i] += 1U << 15;
  });
}

TEST_F(AnswerChecksTest, AWrongBlockIsCaught) {
  const Passed passed = count_passed([&](Values& values) {
    for (std::size_t i = 16; i < 32; ++i) std::fill_n(&values[i * tokens + 16], 16, 0);
  });
  EXPECT_EQ(passed.rough, 0);
  expect_rate(passed.exact, 48.0 / 64);
}

TEST_F(AnswerChecksTest, ShiftedTokensAreCaught) {
  expect_caught_by_both(
      [](Values& values) { std::rotate(values.begin(), values.begin() + 1, values.end()); });
}

TEST_F(AnswerChecksTest, AReplayedAnswerIsCaught) {
  Values earlier(outputs * tokens);
  expect_caught_by_both([&](Values& values) { std::swap(values, earlier); });
}

TEST_F(AnswerChecksTest, AMatrixThatDiffersInOneWeightIsCaught) {
  std::vector<std::int8_t> changed = weights;
  ++changed[100];
  const auto other = pack_weights({changed, outputs, inputs}).value();
  expect_caught_by_both(
      [&](Values& values) { values = values_of(other->multiply(request, tokens, 1).value(), 16); });
}

TEST_F(AnswerChecksTest, LowBitsThatDoNotFitAreCaught) {
  wrong_low_bits = 1;
  EXPECT_EQ(count_passed({}).exact, 0);
}

TEST_F(AnswerChecksTest, OneWrongWordOfTheHintsIsCaught) {
  const LanePolys masks = make_masks(Params::named("rlwe1024").value(), {}, {}, inputs + 30);
  const LanePolys right = compute_hints({weights, outputs, inputs}, masks.view(), 1);
  for (int i = 0; i < tries; ++i) {
    const auto vectors = CheckVectors::draw(weights, outputs, Transpose::no, random);
    const auto passes = [&](const LanePolys& hints) {
      HintCheck check{vectors, masks.view()};
      check.add(hints.view());
      return check.passes();
    };
    LanePolys wrong = right;
    std::uint32_t& word = wrong.at(sequence.below(outputs), sequence.below(1024));
    word = add_mod(word, 1);
    ASSERT_TRUE(passes(right));
    ASSERT_FALSE(passes(wrong));
  }
}

}  // namespace answer_checks_test
}  // namespace hippocrypt::crypto
