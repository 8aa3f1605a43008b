#pragma once
// Lets one OpenCL command of this test program fail. All others reach the driver.

namespace hippocrypt::crypto {

enum class CommandFault { ends_abnormally, is_rejected };

/// Lets the command fail that follows `healthy` others. Its queue stays busy for a moment.
void fail_opencl_command(int healthy, CommandFault fault);

/// Returns whether that queue has finished its work. Call it once after each failure.
bool was_opencl_queue_drained();

}  // namespace hippocrypt::crypto
