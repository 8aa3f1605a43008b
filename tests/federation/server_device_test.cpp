#include "federation/server/server_device.hpp"

#include <gtest/gtest.h>

#include <cstdlib>

namespace hippocrypt::federation {
namespace {

/// Processors with an OpenCL driver (PoCL) count as GPUs, or only real ones.
void count_processors(bool yes) { setenv("HIPPOCRYPT_OPENCL_DEVICES", yes ? "all" : "", 1); }

crypto::Int8MatrixView matrix() {
  static const std::vector<std::int8_t> weights(30, 3);
  return {weights, 6, 5};
}

TEST(ServerDeviceTest, TheProcessorNeedsNoNote) {
  const auto device = open_product_device(ServerDevice::cpu, 1).value();
  EXPECT_EQ(device.note, "");
  EXPECT_FALSE(device.pack);
}

TEST(ServerDeviceTest, AMissingGpuIsNamedWhereItIsAskedFor) {
  count_processors(false);
  const auto gpu = open_product_device(ServerDevice::gpu, 1);
  if (gpu) GTEST_SKIP() << "this machine has a GPU: " << gpu.value().note;
  EXPECT_EQ(gpu.error().code, Errc::unsupported);
  EXPECT_EQ(gpu.error().detail.rfind("server.device = \"gpu\": ", 0), 0U) << gpu.error().detail;
  EXPECT_NE(gpu.error().detail.find("set it to \"cpu\""), std::string::npos);
  EXPECT_TRUE(open_product_device(ServerDevice::automatic, 1));
}

TEST(ServerDeviceTest, AGpuMultipliesWhereItIsAskedForOrFaster) {
  count_processors(true);
  const auto gpu = open_product_device(ServerDevice::gpu, 1);
  if (!gpu) {
    if (std::getenv("CI") != nullptr) FAIL() << gpu.error().detail;
    GTEST_SKIP() << gpu.error().detail << " (scripts/setup --test installs PoCL)";
  }
  EXPECT_NE(gpu->note.find(" times as fast as the processor"), std::string::npos) << gpu->note;
  EXPECT_STREQ(gpu->pack(matrix()).value()->kernel_name(), "gpu");
  const auto either = open_product_device(ServerDevice::automatic, 1).value();
  const bool is_slower = either.note.rfind("not on ", 0) == 0;
  EXPECT_EQ(either.pack == nullptr, is_slower);
}

}  // namespace
}  // namespace hippocrypt::federation
