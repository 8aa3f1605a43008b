#include "privacy/statement/dependencies.hpp"

#include <fmt/format.h>

#include "base/utf8.hpp"
#include "privacy/statement/statement.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr std::size_t most_named_run_bytes = 400;

Error not_private_refusal(const Dependency& model, NotPrivate decision) {
  return {Errc::invalid_config,
          fmt::format("{} descends from training without noise, so the result would not be "
                      "private; use a private or public model instead, or accept that with {}",
                      model.role,
                      decision == NotPrivate::needs_flag
                          ? "--allow-not-private"
                          : "hospital.allow_not_private = true in this hospital's site file")};
}

void add_dependency_notices(const Dependency& model, std::vector<Notice>& notices) {
  std::vector<std::string> names;
  for (const StatedRun* run : model.history.charged()) names.push_back(run->run);
  if (!names.empty() && !model.history.lacks_noise()) {
    notices.push_back(Notice::info(
        "composed",
        fmt::format("the result depends on {}, so its epsilon also counts these runs: {}",
                    model.role,
                    shown(fmt::to_string(fmt::join(names, ", ")), most_named_run_bytes))));
  }
  for (const Clause& one : reservations_of(model.history)) {
    notices.push_back(
        Notice::warning("inherited_weakness",
                        fmt::format("the result inherits this from {}: {}", model.role, one.text)));
  }
  for (const Clause& one : named_assumptions(model.history))
    notices.push_back(Notice::warning("unknown_model", one.text));
}

}  // namespace

ModelHistory inherited_history(std::span<const Dependency> dependencies) {
  ModelHistory history;
  for (const Dependency& model : dependencies) history.depend_on(model.history);
  return history;
}

Result<std::vector<Notice>> admit_dependencies(std::span<const Dependency> dependencies,
                                               NotPrivate decision) {
  std::vector<Notice> notices;
  for (const Dependency& model : dependencies) {
    if (model.history.lacks_noise() && decision != NotPrivate::accepted)
      return not_private_refusal(model, decision);
    add_dependency_notices(model, notices);
  }
  return notices;
}

}  // namespace hippocrypt::privacy
