#include "crypto/server/gpu/opencl_device.hpp"

#include <vector>

namespace hippocrypt::crypto {
namespace {

// As in product.cl.
constexpr std::size_t tile = 64, step_quads = 8, item_width = 4;

constexpr std::size_t round_up(std::size_t value, std::size_t step) {
  return (value + step - 1) / step * step;
}

constexpr std::size_t padded_quads(std::size_t in) { return round_up((in + 3) / 4, step_quads); }

/// Where the pairs of columns of one direction lie, and how many bytes all take.
struct Places {
  std::vector<cl_uint4> pairs;
  std::size_t bytes = 0;

  void add(std::size_t tokens, unsigned bits, std::size_t rows) {
    const std::size_t stride = row_bytes(bits, tokens);
    for (std::size_t t = 0; t < tokens; t += 2) {
      const std::uint64_t offset = bytes + row_bytes(bits, t);
      pairs.push_back({{static_cast<cl_uint>(offset), static_cast<cl_uint>(offset >> 32),
                        static_cast<cl_uint>(stride),
                        static_cast<cl_uint>(std::min<std::size_t>(2, tokens - t))}});
    }
    bytes += rows * stride;
  }
  /// Zeros up to a whole tile.
  std::size_t fill_up() {
    pairs.resize(round_up(pairs.size(), tile / 2));
    return 2 * pairs.size();
  }
};

cl::Buffer copy_of(const cl::Context& context, std::vector<cl_uint4>& pairs) {
  return {context, CL_MEM_READ_ONLY | CL_MEM_COPY_HOST_PTR, pairs.size() * sizeof pairs[0],
          pairs.data()};
}

template <class... Arguments>
cl::Kernel kernel_with(const cl::Program& program, const char* name, const Arguments&... values) {
  cl::Kernel kernel{program, name};
  cl_uint index = 0;
  (kernel.setArg(index++, values), ...);
  return kernel;
}

cl_uint number(std::size_t value) { return static_cast<cl_uint>(value); }

/// A queue that keeps the event of each command. A command that is accepted and then ends
/// abnormally says so only through its event: clFinish still succeeds.
class CheckedQueue {
 public:
  CheckedQueue(const cl::Context& context, const cl::Device& device) : queue_{context, device} {}
  CheckedQueue(const CheckedQueue&) = delete;
  CheckedQueue& operator=(const CheckedQueue&) = delete;
  /// Drains the queue, so that after an error no command touches memory that is reused or freed.
  ~CheckedQueue() { ::clFinish(queue_.get()); }

  void write(const cl::Buffer& to, std::size_t offset, std::size_t size, const void* from) {
    queue_.enqueueWriteBuffer(to, CL_FALSE, offset, size, from, nullptr, &events_.emplace_back());
  }
  void run(const cl::Kernel& kernel, const cl::NDRange& global, const cl::NDRange& local) {
    queue_.enqueueNDRangeKernel(kernel, cl::NullRange, global, local, nullptr,
                                &events_.emplace_back());
  }
  void read(const cl::Buffer& from, std::size_t offset, WritableBytes to) {
    queue_.enqueueReadBuffer(from, CL_FALSE, offset, to.size(), to.data(), nullptr,
                             &events_.emplace_back());
  }

  /// Waits for all commands, and throws the error of the first one that failed.
  void wait() const {
    queue_.flush();
    for (const cl::Event& event : events_) {
      const cl_int waited = ::clWaitForEvents(1, &event());
      const cl_int status = event.getInfo<CL_EVENT_COMMAND_EXECUTION_STATUS>();
      if (status < 0) throw cl::Error{status, "a command"};
      if (waited != CL_SUCCESS) throw cl::Error{waited, "clWaitForEvents"};
    }
  }

 private:
  cl::CommandQueue queue_;
  std::vector<cl::Event> events_;
};

}  // namespace

OpenClDevice::OpenClDevice(const cl::Device& device, const std::string& options,
                           GpuDevice::Report report)
    : device_{device},
      context_{device},
      program_{context_, std::string{opencl_source("product")}},
      name_{device.getInfo<CL_DEVICE_NAME>()},
      report_{std::move(report)} {
  program_.build(device, options.c_str());
}

void OpenClDevice::give_up(const std::string& cause) {
  if (failed_.exchange(true) || !report_) return;
  report_("the GPU " + name_ + " is given up, so the CPU computes the products: " + cause);
}

cl::Buffer OpenClDevice::upload(Int8MatrixView weights) const {
  const std::size_t outputs = round_up(weights.out, tile);
  std::vector<std::int8_t> words(padded_quads(weights.in) * outputs * 4);
  for (std::size_t i = 0; i < weights.out; ++i) {
    for (std::size_t j = 0; j < weights.in; ++j) {
      words[(j / 4 * outputs + i) * 4 + j % 4] = weights.values[i * weights.in + j];
    }
  }
  // Copied by a command, since some drivers allocate only when a buffer is first used.
  cl::Buffer buffer{context_, CL_MEM_READ_ONLY, words.size()};
  CheckedQueue queue{context_, device_};
  queue.write(buffer, 0, words.size(), words.data());
  queue.wait();
  return buffer;
}

void OpenClDevice::multiply(const cl::Buffer& weights, std::size_t out, std::size_t in,
                            std::span<const ProductInput> inputs, WireFormat format,
                            std::span<const WritableBytes> answers) const {
  Places from, to;
  for (const ProductInput& input : inputs) {
    from.add(input.tokens, format.upload_bits, in);
    to.add(input.tokens, format.download_bits, out);
  }
  const std::size_t columns = from.fill_up(), outputs = round_up(out, tile);
  to.fill_up();
  const cl::Buffer sources = copy_of(context_, from.pairs), targets = copy_of(context_, to.pairs);
  const cl::Buffer bodies{context_, CL_MEM_READ_ONLY, from.bytes};
  const cl::Buffer limbs{context_, CL_MEM_READ_WRITE, padded_quads(in) * 3 * columns * 4};
  const cl::Buffer results{context_, CL_MEM_WRITE_ONLY, to.bytes};

  // A queue for each call: products of several threads overlap with each other's copies.
  CheckedQueue queue{context_, device_};
  std::size_t offset = 0;
  for (const ProductInput& input : inputs) {
    if (input.tokens == 0) continue;
    queue.write(bodies, offset, input.body.size(), input.body.data());
    offset += input.body.size();
  }
  queue.run(kernel_with(program_, "split_values", bodies, sources, cl_uint{format.upload_bits},
                        number(in), number(columns), limbs),
            cl::NDRange{columns / 2, (in + 3) / 4}, cl::NullRange);
  queue.run(kernel_with(program_, "multiply", weights, limbs, targets, number(padded_quads(in)),
                        number(out), number(outputs), number(columns),
                        cl_uint{format.download_bits}, results),
            cl::NDRange{columns / item_width, outputs / item_width},
            cl::NDRange{tile / item_width, tile / item_width});
  offset = 0;
  for (const WritableBytes& answer : answers) {
    if (answer.empty()) continue;
    queue.read(results, offset, answer);
    offset += answer.size();
  }
  queue.wait();
}

}  // namespace hippocrypt::crypto
