#include "federation/common/round_messages.hpp"

#include <initializer_list>

namespace hippocrypt::federation {
namespace {

/// `names` are in the order of the numbers, which are part of the format.
template <class Enum>
const char* name_by_number(Enum value, std::initializer_list<const char*> names) {
  const auto number = static_cast<std::size_t>(value);
  return number < names.size() ? names.begin()[number] : "unknown";
}

}  // namespace

const char* to_string(RoundMessageKind kind) {
  return name_by_number(kind,
                        {"key advert", "key book", "share bundle", "share book", "masked update",
                         "survivor set", "signature", "signature book", "unmasking shares"});
}

const char* to_string(AbsenceCause cause) {
  return name_by_number(cause, {"silent", "late", "failed", "sat out", "refused", "never joined"});
}

const char* to_string(RoundOutcome outcome) {
  return name_by_number(outcome, {"closed", "retried", "skipped"});
}

}  // namespace hippocrypt::federation
