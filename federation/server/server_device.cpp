#include "federation/server/server_device.hpp"

#include <fmt/format.h>

#include <iostream>

#include "base/notice_stream.hpp"
#include "crypto/server/gpu/gpu_device.hpp"

namespace hippocrypt::federation {

Result<ProductDevice> open_product_device(ServerDevice wanted, int threads) {
  const ProductDevice processor{{}, ""};
  if (wanted == ServerDevice::cpu) return processor;
  const auto gpu = crypto::GpuDevice::open([](const std::string& sentence) {
    const auto warning = Notice::warning("gpu_failed", sentence);
    send_notice(warning);
    std::cerr << warning.line() + "\n" << std::flush;
  });
  if (!gpu) {
    if (wanted == ServerDevice::automatic) return processor;
    return gpu.error().with_detail("server.device = \"gpu\": " + gpu.error().detail +
                                   ", or set it to \"cpu\"");
  }
  const double speedup = gpu->speedup(threads);
  const std::string measured =
      fmt::format("{}, {:.2g} times as fast as the processor", gpu->name(), speedup);
  if (wanted == ServerDevice::automatic && speedup < 1) {
    return ProductDevice{{}, "not on " + measured};
  }
  return ProductDevice{[gpu = *gpu](crypto::Int8MatrixView weights) { return gpu.pack(weights); },
                       "on " + measured};
}

}  // namespace hippocrypt::federation
