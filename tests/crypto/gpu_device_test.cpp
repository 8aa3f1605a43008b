// The server's products through OpenCL. Where there is no GPU, PoCL's driver for processors runs
// the same program.

#include <gtest/gtest.h>

#include <cstdlib>
#include <optional>
#include <thread>

#include "crypto/server/gpu/gpu_device.hpp"
#include "tests/crypto/failing_opencl.hpp"
#include "tests/crypto/product_case.hpp"
#include "tests/support/values.hpp"

namespace hippocrypt::crypto {
namespace {

class GpuDeviceTest : public testing::Test {
 protected:
  void SetUp() override {
    setenv("HIPPOCRYPT_OPENCL_DEVICES", "all", 1);
    auto opened = GpuDevice::open([this](const std::string& sentence) { reports_ += sentence; });
    if (opened) {
      device_ = std::move(opened).value();
      return;
    }
    const std::string why = opened.error().detail + " (scripts/setup --test installs PoCL)";
    if (std::getenv("CI") != nullptr) FAIL() << why;
    GTEST_SKIP() << why;
  }
  void TearDown() override { EXPECT_EQ(reports_, ""); }

  std::string reports_;
  std::optional<GpuDevice> device_;
};

TEST_F(GpuDeviceTest, AnswersLikeThePlainSum) {
  for (const bool extreme : {false, true}) {
    for (const WireFormat format : all_formats) {
      for (const ProductShape& shape : std::vector<ProductShape>{
               {1, 1, 1}, {3, 5, 7}, {64, 32, 64}, {65, 33, 65}, {100, 300, 2}, {70, 129, 200}}) {
        const ProductCase test{shape, extreme, format};
        const auto packed = device_->pack(test.view()).value();
        EXPECT_STREQ(packed->kernel_name(), "gpu");
        ASSERT_EQ(packed->multiply(test.body, test.tokens, 1, format).value(), test.reference())
            << shape.out << 'x' << shape.in << 'x' << shape.tokens
            << (extreme ? " extreme, " : ", ") << format.upload_bits << " to "
            << format.download_bits << " bits";
      }
    }
  }
}

TEST_F(GpuDeviceTest, AnswersManyRequestsOfManyThreadsLikeEachAlone) {
  constexpr std::size_t out = 35, in = 70;
  const ProductCase weights{{out, in, 1}};
  const auto packed = device_->pack(weights.view()).value();
  const auto on_processor = pack_weights(weights.view()).value();
  const auto ask = [&](WireFormat format) {
    std::vector<ProductCase> cases;
    for (const std::size_t tokens : std::vector<std::size_t>{1, 0, 3, 16, 2, 100, 0, 33, 1}) {
      cases.emplace_back(ProductShape{out, in, tokens}, false, format);
    }
    std::vector<ProductInput> inputs;
    inputs.reserve(cases.size());
    for (const ProductCase& one : cases) inputs.push_back({one.body, one.tokens});
    const auto answers = multiply_many(*packed, inputs, format, 1).value();
    EXPECT_EQ(answers, multiply_many(*on_processor, inputs, format, 1).value());
  };
  std::vector<std::thread> threads;
  for (const WireFormat format : all_formats) threads.emplace_back(ask, format);
  for (std::thread& thread : threads) thread.join();
}

TEST_F(GpuDeviceTest, TheProcessorAnswersWhenAnyCommandFails) {
  const ProductCase test{{65, 33, 65}};
  for (const auto fault : {CommandFault::ends_abnormally, CommandFault::is_rejected}) {
    // The commands write the weights and the request, run two kernels, and read the answer.
    for (int healthy = 0; healthy < 5; ++healthy) {
      SCOPED_TRACE(healthy);
      int reports = 0;
      const auto device = GpuDevice::open([&reports](const std::string&) { ++reports; }).value();
      fail_opencl_command(healthy, fault);
      const auto packed = device.pack(test.view()).value();
      const Bytes answer = packed->multiply(test.body, test.tokens, 1).value();
      EXPECT_TRUE(was_opencl_queue_drained());
      EXPECT_EQ(answer, test.reference());
      EXPECT_EQ(packed->multiply(test.body, test.tokens, 1).value(), answer);
      EXPECT_STRNE(packed->kernel_name(), "gpu");
      EXPECT_EQ(reports, 1);
    }
  }
}

TEST_F(GpuDeviceTest, MeasuresItselfAgainstTheProcessor) {
  EXPECT_GT(device_->speedup(1), 0.0);
  EXPECT_FALSE(device_->name().empty());
}

TEST_F(GpuDeviceTest, RefusesWhatTheProcessorRefuses) {
  const std::vector<std::int8_t> weights(4, -128);
  EXPECT_EQ(errc_of(device_->pack({weights, 2, 2})), Errc::out_of_range);
}

}  // namespace
}  // namespace hippocrypt::crypto
