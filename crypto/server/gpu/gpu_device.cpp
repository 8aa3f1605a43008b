#include "crypto/server/gpu/gpu_device.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <string_view>

#include "base/phase_timer.hpp"
#include "base/random.hpp"
#include "crypto/server/gpu/opencl_device.hpp"

namespace hippocrypt::crypto {
namespace {

std::string sentence_of(const cl::Error& error) {
  const bool lacks_memory = error.err() == CL_MEM_OBJECT_ALLOCATION_FAILURE ||
                            error.err() == CL_OUT_OF_RESOURCES ||
                            error.err() == CL_INVALID_BUFFER_SIZE;
  return std::string{error.what()} + " failed with OpenCL's error " + std::to_string(error.err()) +
         (lacks_memory ? ", which mostly means that its memory does not suffice" : "");
}

/// A random matrix and requests, for checks and measurements.
struct SampleProduct {
  SampleProduct(std::size_t outputs, std::size_t inputs, std::size_t token_count)
      : out{outputs}, in{inputs}, tokens{token_count}, weights(out * in), body(in * tokens * 3) {
    SeededSequence random{1, "sample product"};
    for (auto& weight : weights) {
      weight = static_cast<std::int8_t>(static_cast<int>(random.below(255)) - 127);
    }
    for (auto& value : body) value = static_cast<std::uint8_t>(random.next_u64());
  }
  Int8MatrixView view() const { return {weights, out, in}; }
  ByteView body_of(WireFormat format) const {
    return ByteView{body}.first(in * row_bytes(format.upload_bits, tokens));
  }

  std::size_t out, in, tokens;
  std::vector<std::int8_t> weights;
  Bytes body;
};

class GpuWeights final : public PackedWeights {
 public:
  GpuWeights(std::shared_ptr<OpenClDevice> device, cl::Buffer buffer,
             std::unique_ptr<PackedWeights> on_processor)
      : device_{std::move(device)},
        buffer_{std::move(buffer)},
        on_processor_{std::move(on_processor)} {}

  std::size_t out() const override { return on_processor_->out(); }
  std::size_t in() const override { return on_processor_->in(); }
  const char* kernel_name() const override {
    return device_->has_failed() ? on_processor_->kernel_name() : "gpu";
  }
  std::size_t memory_bytes() const override { return on_processor_->memory_bytes(); }

 private:
  void run(std::span<const ProductInput> inputs, WireFormat format, std::size_t threads,
           std::span<const WritableBytes> answers) const override {
    if (!device_->has_failed()) {
      try {
        return device_->multiply(buffer_, out(), in(), inputs, format, answers);
      } catch (const cl::Error& error) {
        device_->give_up(sentence_of(error));
      }
    }
    HIPPOCRYPT_CHECK(
        on_processor_->multiply_into(inputs, format, static_cast<int>(threads), answers));
  }

  std::shared_ptr<OpenClDevice> device_;
  cl::Buffer buffer_;
  std::unique_ptr<PackedWeights> on_processor_;
};

bool multiplies_rightly(const OpenClDevice& device) {
  const SampleProduct sample{70, 131, 67};
  const auto packed = pack_weights(sample.view()).value();
  const cl::Buffer buffer = device.upload(sample.view());
  for (const WireFormat format : {WireFormat{24, 16}, WireFormat{20, 12}}) {
    const ProductInput input{sample.body_of(format), sample.tokens};
    Bytes answer(packed->answer_bytes(sample.tokens, format));
    const WritableBytes to{answer};
    device.multiply(buffer, sample.out, sample.in, {&input, 1}, format, {&to, 1});
    if (answer != packed->multiply(input.body, input.tokens, 1, format).value()) return false;
  }
  return true;
}

/// Ways to multiply four bytes at once that the device may have, the plain one last.
std::vector<std::string> build_options(const cl::Device& device) {
  std::vector<std::string> options;
  const cl::Platform platform{device.getInfo<CL_DEVICE_PLATFORM>()};
  if (platform.getInfo<CL_PLATFORM_NAME>().find("NVIDIA") != std::string::npos) {
    options.emplace_back("-DNVIDIA_DP4A");
  }
  if (device.getInfo<CL_DEVICE_EXTENSIONS>().find("cl_khr_integer_dot_product") !=
      std::string::npos) {
    options.emplace_back("-cl-std=CL3.0 -DKHRONOS_DOT");
  }
  options.emplace_back("");
  return options;
}

/// Devices that may do, the best first.
std::vector<cl::Device> find_devices() {
  const char* const asked = std::getenv("HIPPOCRYPT_OPENCL_DEVICES");
  const cl_device_type kinds = asked != nullptr && std::string_view{asked} == "all"
                                   ? CL_DEVICE_TYPE_ALL
                                   : CL_DEVICE_TYPE_GPU | CL_DEVICE_TYPE_ACCELERATOR;
  std::vector<cl::Device> found;
  std::vector<cl::Platform> platforms;
  try {
    cl::Platform::get(&platforms);
  } catch (const cl::Error&) {  // no driver is installed
  }
  for (const cl::Platform& platform : platforms) {
    try {
      std::vector<cl::Device> devices;
      platform.getDevices(kinds, &devices);
      found.insert(found.end(), devices.begin(), devices.end());
    } catch (const cl::Error&) {  // none of these kinds
    }
  }
  std::stable_partition(found.begin(), found.end(), [](const cl::Device& device) {
    return device.getInfo<CL_DEVICE_HOST_UNIFIED_MEMORY>() == CL_FALSE;
  });
  return found;
}

double median_seconds(const std::function<void()>& work) {
  std::vector<double> times(3);
  for (double& seconds : times) {
    const auto began = std::chrono::steady_clock::now();
    work();
    seconds = seconds_since(began);
  }
  std::nth_element(times.begin(), times.begin() + 1, times.end());
  return times[1];
}

}  // namespace

Result<GpuDevice> GpuDevice::open(Report report) {
  std::string tried;
  for (const cl::Device& found : find_devices()) {
    std::string cause = "its products are wrong";
    for (const std::string& options : build_options(found)) {
      try {
        auto device = std::make_shared<OpenClDevice>(found, options, report);
        if (multiplies_rightly(*device)) return GpuDevice{std::move(device)};
      } catch (const cl::Error& error) {
        cause = sentence_of(error);
      }
    }
    tried += "; " + found.getInfo<CL_DEVICE_NAME>() + ": " + cause;
  }
  if (!tried.empty()) return Error{Errc::unsupported, "no GPU here can be used" + tried};
  return Error{Errc::unsupported,
               "this machine shows no GPU; install the OpenCL driver of its vendor"};
}

const std::string& GpuDevice::name() const { return device_->name(); }

double GpuDevice::speedup(int threads) const {
  const SampleProduct sample{1024, 512, 256};
  const auto on_device = pack(sample.view()).value(),
             on_processor = pack_weights(sample.view()).value();
  const auto seconds = [&](const PackedWeights& weights) {
    return median_seconds([&] { weights.multiply(sample.body, sample.tokens, threads).value(); });
  };
  const double ratio = seconds(*on_processor) / seconds(*on_device);
  return device_->has_failed() ? 0 : ratio;
}

Result<std::unique_ptr<PackedWeights>> GpuDevice::pack(Int8MatrixView weights) const {
  HIPPOCRYPT_TRY(auto on_processor, pack_weights(weights));
  if (device_->has_failed()) return on_processor;
  cl::Buffer buffer;
  try {
    buffer = device_->upload(weights);
  } catch (const cl::Error& error) {
    device_->give_up(sentence_of(error));
    return on_processor;
  }
  return std::unique_ptr<PackedWeights>{
      std::make_unique<GpuWeights>(device_, std::move(buffer), std::move(on_processor))};
}

}  // namespace hippocrypt::crypto
