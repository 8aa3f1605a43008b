// 20 and 12 bits a value instead of 24 and 16: what they save on the wire, to the byte, and what
// they cost in accuracy.

#include <gtest/gtest.h>

#include "model/linear/plain_oracle.hpp"
#include "tests/protocol/small_world.hpp"

namespace hippocrypt::protocol {
namespace narrow_values_test {

constexpr std::size_t tokens = 1024;  // of one tile

struct Format {
  crypto::WireFormat wire;
  double up_bytes, down_bytes;  ///< a value
  double most_noise;            ///< over the signal: crypto/README.md, for in = 576
};

constexpr Format formats[] = {{{24, 16}, 3, 2, 0.96e-3},
                              {{24, 12}, 3, 1.5, 3.7e-3},
                              {{20, 16}, 2.5, 2, 14e-3},
                              {{20, 12}, 2.5, 1.5, 14e-3}};

/// A forward product of the last block: its noise over the signal.
double product_noise(const Format& format) {
  const auto m = test::make_small_model("rlwe1024", test::small_literal(), format.wire);
  Hospital h{m, 1, {tokens, tokens}};
  const LinearSite site{1, LinearGroup::gate_up};
  const Matrix x = random_matrix(m.config.in_features(site.group), tokens, 1);
  const auto y = h.oracle.forward(site, x);
  EXPECT_TRUE(y);
  const auto in = static_cast<double>(x.rows()), out = static_cast<double>(y->rows());
  const auto& request = *h.transport.requests.at(0);
  const auto body = static_cast<double>(open_frame(request).value().body.size());
  EXPECT_EQ(body, in * tokens * format.up_bytes);
  EXPECT_EQ(h.oracle.bytes_up(), request.size());
  const double down = out * tokens * format.down_bytes;
  EXPECT_GE(static_cast<double>(h.oracle.bytes_down()), down);
  EXPECT_LE(static_cast<double>(h.oracle.bytes_down()), down + 256) << "more than an envelope";
  auto plain = model::PlainInt8Oracle::create(m.base).value();
  return relative_error(*y, plain.forward(site, x).value());
}

TEST(NarrowValuesTest, SaveWhatTheySayAndCostWhatTheReadmeSays) {
  double before = 0;
  for (const Format& format : formats) {
    const double noise = product_noise(format);
    std::printf("%u bits up, %u down: noise over signal %.2e\n", format.wire.upload_bits,
                format.wire.download_bits, noise);
    EXPECT_GT(noise, 0);
    EXPECT_LT(noise, format.most_noise)
        << format.wire.upload_bits << ' ' << format.wire.download_bits;
    const bool is_other_download_only = format.wire == crypto::WireFormat{20, 12};
    if (!is_other_download_only) {
      EXPECT_GT(noise, before) << "fewer bits are more noise";
    }
    before = noise;
  }
}

}  // namespace narrow_values_test
}  // namespace hippocrypt::protocol
