#pragma once
// The number of every message that crosses a process. Numbers are part of the wire format: they are
// added to, never changed or reused.

#include <cstdint>

namespace hippocrypt::protocol {

/// ROW(name, number, whether hospitals send it to the aggregator). Such messages begin with the
/// hospital's name. Numbers from 16 on belong to federation/, which defines what they carry.
#define HIPPOCRYPT_MESSAGE_TYPES(ROW) \
  ROW(product_request, 1, false)      \
  ROW(product_reply, 2, false)        \
  ROW(error_reply, 3, false)          \
  ROW(setup_request, 4, false)        \
  ROW(setup_reply, 5, false)          \
  ROW(setup_table, 6, false)          \
  ROW(hint_request, 7, false)         \
  ROW(hint_reply, 8, false)           \
  ROW(low_bits_request, 9, false)     \
  ROW(low_bits_reply, 10, false)      \
  ROW(join, 16, true)                 \
  ROW(round_start, 17, false)         \
  ROW(update, 18, true)               \
  ROW(finish, 19, false)              \
  ROW(report, 20, false)              \
  ROW(progress, 21, false)            \
  ROW(heartbeat, 22, true)            \
  ROW(round_message, 23, true)        \
  ROW(round_summary, 24, false)       \
  ROW(run_ended, 25, false)           \
  ROW(chunk, 26, true)                \
  ROW(welcome, 27, false)             \
  ROW(budget_statement, 28, true)     \
  ROW(ledger_witness, 29, true)       \
  ROW(notice, 30, false)              \
  ROW(evaluation, 31, false)          \
  ROW(run_origin, 32, false)          \
  ROW(round_change, 33, false)

#define HIPPOCRYPT_ENUMERATOR(name, number, to_aggregator) name = (number),
enum class MessageType : std::uint16_t { HIPPOCRYPT_MESSAGE_TYPES(HIPPOCRYPT_ENUMERATOR) };
#undef HIPPOCRYPT_ENUMERATOR

/// Whether a number read from the wire is one of the enumerators.
bool is_known(MessageType type);
/// The enumerator's name, or "unknown".
const char* to_string(MessageType type);
bool goes_to_aggregator(MessageType type);

}  // namespace hippocrypt::protocol
