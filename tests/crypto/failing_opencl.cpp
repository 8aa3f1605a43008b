#include "tests/crypto/failing_opencl.hpp"

#define CL_TARGET_OPENCL_VERSION 120
#include <CL/cl.h>
#include <dlfcn.h>

#include <chrono>
#include <thread>

namespace hippocrypt::crypto {
namespace {

int healthy_commands = -1;
CommandFault planned_fault = CommandFault::ends_abnormally;
cl_event last_healthy = nullptr;
std::jthread delay;

cl_event user_event(cl_command_queue queue) {
  cl_context context = nullptr;
  clGetCommandQueueInfo(queue, CL_QUEUE_CONTEXT, sizeof(cl_context), &context, nullptr);
  return clCreateUserEvent(context, nullptr);
}

/// Keeps the queue busy for a moment.
void hold_queue(cl_command_queue queue) {
  cl_event gate = user_event(queue);
  clEnqueueBarrierWithWaitList(queue, 1, &gate, &last_healthy);
  delay = std::jthread{[gate] {
    std::this_thread::sleep_for(std::chrono::milliseconds{50});
    clSetUserEventStatus(gate, CL_COMPLETE);
    clReleaseEvent(gate);
  }};
}

template <class... Arguments>
cl_int enqueue(const char* name, cl_command_queue queue, cl_event* event, Arguments... arguments) {
  if (healthy_commands < 0 || healthy_commands-- > 0) {
    using Function = cl_int (*)(cl_command_queue, Arguments..., cl_event*);
    return reinterpret_cast<Function>(::dlsym(RTLD_NEXT, name))(queue, arguments..., event);
  }
  hold_queue(queue);
  if (planned_fault == CommandFault::is_rejected) return CL_OUT_OF_RESOURCES;
  if (event == nullptr) return CL_SUCCESS;
  *event = user_event(queue);
  return clSetUserEventStatus(*event, CL_OUT_OF_RESOURCES);
}

}  // namespace

void fail_opencl_command(int healthy, CommandFault fault) {
  healthy_commands = healthy;
  planned_fault = fault;
}

bool was_opencl_queue_drained() {
  cl_int status = CL_QUEUED;
  clGetEventInfo(last_healthy, CL_EVENT_COMMAND_EXECUTION_STATUS, sizeof status, &status, nullptr);
  clReleaseEvent(last_healthy);
  delay = {};
  return status == CL_COMPLETE;
}

}  // namespace hippocrypt::crypto

cl_int clEnqueueWriteBuffer(cl_command_queue queue, cl_mem buffer, cl_bool blocks, size_t offset,
                            size_t size, const void* from, cl_uint count, const cl_event* waits,
                            cl_event* event) {
  return hippocrypt::crypto::enqueue(__func__, queue, event, buffer, blocks, offset, size, from,
                                     count, waits);
}

cl_int clEnqueueReadBuffer(cl_command_queue queue, cl_mem buffer, cl_bool blocks, size_t offset,
                           size_t size, void* to, cl_uint count, const cl_event* waits,
                           cl_event* event) {
  return hippocrypt::crypto::enqueue(__func__, queue, event, buffer, blocks, offset, size, to,
                                     count, waits);
}

cl_int clEnqueueNDRangeKernel(cl_command_queue queue, cl_kernel kernel, cl_uint dimensions,
                              const size_t* offset, const size_t* global, const size_t* local,
                              cl_uint count, const cl_event* waits, cl_event* event) {
  return hippocrypt::crypto::enqueue(__func__, queue, event, kernel, dimensions, offset, global,
                                     local, count, waits);
}
