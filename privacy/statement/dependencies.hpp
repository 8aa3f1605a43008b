#pragma once
// A result descends from every model that it depends on: its base and start, a second model, and
// any model that suggested, chose or masked its notes. A private one is composed, one without noise
// makes the result not private, and an unknown one is named in the statement.

#include <span>

#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/statement/model_history.hpp"

namespace hippocrypt::privacy {

struct Dependency {
  std::string role;  ///< names the model in messages, as in "adapter.start (runs/pilot)"
  ModelHistory history;
};

/// Says what the user has decided about a result that is not private.
enum class NotPrivate : std::uint8_t {
  needs_flag,     ///< It is refused, and the command line can allow it.
  needs_setting,  ///< It is refused, and only the hospital's site file can allow it.
  accepted
};

ModelHistory inherited_history(std::span<const Dependency> dependencies);

/// Returns what the user must know about these models. Every party calls it before its first
/// charge. Errors: invalid_config (a model had no noise, and that is not accepted).
Result<std::vector<Notice>> admit_dependencies(std::span<const Dependency> dependencies,
                                               NotPrivate decision);

}  // namespace hippocrypt::privacy
