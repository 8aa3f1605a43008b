#include "federation/protocol/core/message_type.hpp"

namespace hippocrypt::protocol {
namespace {

struct MessageRow {
  MessageType type;
  const char* name;
  bool goes_to_aggregator;
};

#define HIPPOCRYPT_ROW(name, number, to_aggregator) {MessageType::name, #name, (to_aggregator)},
constexpr MessageRow message_rows[] = {HIPPOCRYPT_MESSAGE_TYPES(HIPPOCRYPT_ROW)};
#undef HIPPOCRYPT_ROW

constexpr const MessageRow* row_of(MessageType type) {
  for (const MessageRow& row : message_rows) {
    if (row.type == type) return &row;
  }
  return nullptr;
}

constexpr bool numbers_differ() {
  for (const MessageRow& row : message_rows) {
    if (row_of(row.type) != &row) return false;
  }
  return true;
}
static_assert(numbers_differ());

}  // namespace

bool is_known(MessageType type) { return row_of(type) != nullptr; }

const char* to_string(MessageType type) { return is_known(type) ? row_of(type)->name : "unknown"; }

bool goes_to_aggregator(MessageType type) {
  return is_known(type) && row_of(type)->goes_to_aggregator;
}

}  // namespace hippocrypt::protocol
