// The checked scale, its retry tile, and the narrow values that it is for.

#include <gtest/gtest.h>

#include "crypto/core/noise.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/linear/split_oracle.hpp"
#include "tests/protocol/small_world.hpp"
#include "tests/support/crypto_formulas.hpp"

namespace hippocrypt::protocol {
namespace {

constexpr LinearSite wide_site{0, LinearGroup::down};
constexpr std::size_t wide_inputs = 1024, pass_width = 256;

struct CheckedRig {
  explicit CheckedRig(crypto::WireFormat wire, std::size_t ffn = wide_inputs)
      : small{test::make_small_model("rlwe1024", literal(ffn), wire)} {}
  static model::ModelLiteral literal(std::size_t ffn) {
    model::ModelLiteral wide = test::small_literal();
    wide.ffn = ffn;
    return wide;
  }
  void calibrate(const Matrix& x) {
    ASSERT_TRUE(oracle.calibrate([&]() -> Status {
      HIPPOCRYPT_TRY_VOID(oracle.forward(wide_site, x));
      return {};
    }));
  }
  /// Random tokens, of which some point along a row of the weights.
  Matrix input(const std::vector<std::size_t>& aligned = {}) const {
    Matrix x = random_matrix(small.config->ffn, pass_width, 3);
    for (const std::size_t t : aligned) {
      for (std::size_t r = 0; r < x.rows(); ++r) x(r, t) = small.base.at(wide_site)(1 + t % 40, r);
    }
    return x;
  }
  std::vector<double> errors(const Matrix& x) {
    const Matrix got = oracle.forward(wide_site, x).value(),
                 want = plain.forward(wide_site, x).value();
    std::vector<double> all(x.cols());
    for (std::size_t t = 0; t < x.cols(); ++t) {
      all[t] = relative_error(got.view().columns(t, 1), want.view().columns(t, 1));
    }
    return all;
  }
  double mean_error() {
    double sum = 0;
    for (const double error : errors(input())) sum += error;
    return sum / pass_width;
  }

  SmallModel small;
  SeededRandom random{1};
  InProcessTransport line{small.service};
  model::PlainInt8Oracle plain = model::PlainInt8Oracle::create(small.base).value();
  std::shared_ptr<ServerSetup> setup = ServerSetup::fetch(line, small.params, small.config).value();
  EncryptedOracle oracle{
      setup,
      line,
      random,
      {.capacity_tokens = pass_width,
       .tile_tokens = 101,
       .check_key = std::make_shared<CheckKey>(
           CheckKey::draw(frozen(small), small.config->blocks, random, 1).value())}};
};

TEST(CheckedScale, EveryWidthPassesBothChecksWithTheDerivedNoise) {
  for (unsigned up = 18; up <= 24; ++up) {
    for (unsigned down = 8; down <= std::min(16U, up - 4); ++down) {
      CheckedRig rig{{up, down}, 40};
      const double norm = rig.setup->at(wide_site).forward.bounds.max_l2;
      const double derived = crypto::expected_noise_to_signal(4, 0.75 * norm, norm, 40, {up, down});
      EXPECT_NEAR(rig.mean_error() / derived, 1, 0.2) << up << " up, " << down << " down";
    }
  }
}

TEST(CheckedScale, WinsTwoBitsAt1024Inputs) {
  CheckedRig usual{{24, 16}}, narrow{{22, 14}};
  EXPECT_GT(narrow.mean_error(), 3 * usual.mean_error());
  narrow.calibrate(narrow.input());
  EXPECT_LT(narrow.mean_error(), usual.mean_error());
  EXPECT_EQ(narrow.oracle.wraps().wrapped, 0U);
}

TEST(CheckedScale, MendsWrappedTokensWithTheSameTraffic) {
  CheckedRig rig{{22, 14}};
  rig.calibrate(rig.input());
  const std::uint64_t start = rig.oracle.bytes_up();
  rig.errors(rig.input());
  const std::uint64_t calm = rig.oracle.bytes_up() - start;
  for (const double error : rig.errors(rig.input({0, 100, 101, 255}))) EXPECT_LT(error, 0.01);
  EXPECT_EQ(rig.oracle.wraps().wrapped, 4U);
  EXPECT_EQ(rig.oracle.wraps().dropped, 0U);
  EXPECT_EQ(rig.oracle.bytes_up() - start, 2 * calm);
}

TEST(CheckedScale, OnePatientCannotUseUpAnothersRetries) {
  CheckedRig rig{{22, 14}};
  rig.calibrate(rig.input());
  rig.oracle.set_units(std::vector<std::size_t>{100, 156});
  const auto errors = rig.errors(rig.input({1, 2, 3, 4, 5, 120, 250}));
  for (std::size_t t = 0; t < errors.size(); ++t) {
    EXPECT_NEAR(errors[t], t >= 2 && t <= 5 ? 1 : 0, 0.01) << t;
  }
  EXPECT_EQ(rig.oracle.wraps().dropped, 4U);
}

TEST(CheckedScale, AProductThatReachesFarKeepsTheGuaranteedScale) {
  CheckedRig rig{{22, 14}};
  const Matrix x = rig.input({1, 2, 3, 4, 5, 6, 7, 8});
  rig.calibrate(x);
  rig.errors(x);
  EXPECT_EQ(rig.oracle.wraps().wrapped, 0U);
}

TEST(SplitOracleTest, ALocalOverflowStaysInItsColumnAtTheServer) {
  CheckedRig rig{{24, 16}, 40};
  model::SplitOracle split{rig.oracle, 1, rig.plain};
  Matrix broken = rig.input(), dx;
  broken(0, 0) = NAN;
  const Status status = split.run_whole([&]() -> Status {
    HIPPOCRYPT_TRY(const Matrix y, split.forward({1, wide_site.group}, broken));
    HIPPOCRYPT_TRY(dx, split.backward(wide_site, y));
    return {};
  });
  ASSERT_TRUE(status);
  EXPECT_EQ(rig.oracle.requests(), 3U);
  for (std::size_t t = 0; t < dx.cols(); ++t) EXPECT_EQ(std::isnan(dx(7, t)), t == 0) << t;
  EXPECT_EQ(split.forward({1, wide_site.group}, broken).error().code, Errc::not_finite);
}

TEST(CheckedScale, TokensThatAreNotFiniteOrHugeLeaveTheRetriedOnesAlone) {
  CheckedRig rig{{22, 14}};
  rig.calibrate(rig.input());
  Matrix x = rig.input({9});
  x(0, 3) = NAN;
  for (std::size_t r = 0; r < x.rows(); ++r) x(r, 4) = std::copysign(3e38F, x(r, 9));
  std::vector<double> errors;
  const auto measure = [&] {
    errors = rig.errors(x);
    return Status{};
  };
  ASSERT_TRUE(rig.oracle.run_whole([&] { return rig.plain.run_whole(measure); }));
  EXPECT_EQ(rig.oracle.wraps().wrapped, 1U);
  for (std::size_t t = 0; t < errors.size(); ++t)
    EXPECT_EQ(errors[t] < 0.05, t != 3 && t != 4) << t;
}

}  // namespace

}  // namespace hippocrypt::protocol
