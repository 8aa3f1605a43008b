// The configuration of every arm, checked before the first run.

#include <fmt/format.h>

#include <cmath>
#include <optional>
#include <sstream>

#include "app/compare/comparison.hpp"
#include "app/settings/document.hpp"
#include "app/settings/load_config.hpp"

namespace hippocrypt::app::compare {
namespace {

Status change(Document& document, const Changes& changes) {
  for (const std::string& key : changes.unset) {
    if (document.remove(key)) continue;
    return Error{Errc::invalid_config, fmt::format("{} does not set {}; take it out of `unset`",
                                                   document.path().string(), key)};
  }
  for (const std::string& text : changes.set) HIPPOCRYPT_TRY_VOID(document.apply(text));
  return {};
}

Result<Arm> make_arm(const Comparison& comparison, const ArmSection& section,
                     std::optional<double> epsilon) {
  HIPPOCRYPT_TRY(Document document, Document::load(comparison.config, {}));
  HIPPOCRYPT_TRY_VOID(change(document, comparison.common));
  HIPPOCRYPT_TRY_VOID(change(document, section.changes));
  if (epsilon) HIPPOCRYPT_TRY_VOID(set_epsilon(document, *epsilon));
  HIPPOCRYPT_TRY(auto config, read_config(document));
  if (config.privacy.ledger != federation::LedgerPlace::run) {
    return Error{Errc::invalid_config,
                 "a comparison is for synthetic or public notes only, because on patients the "
                 "arms' epsilons add up (1 to 16 with five seeds: over 41); if these notes are "
                 "synthetic, set privacy.ledger = \"run\""};
  }
  std::string name = section.name;
  if (epsilon) name += fmt::format("{}epsilon {}", name.empty() ? "" : ", ", *epsilon);
  std::ostringstream text;
  text << document.root();
  return Arm{std::move(name), section.hospitals, std::move(config), text.str()};
}

Error at_place(const std::string& place, Error error) {
  if (place.empty()) return error;
  // The file's changes are laid over the federation as overrides, but nobody typed --set.
  constexpr std::string_view flag = "--set ";
  if (error.detail.starts_with(flag)) error.detail.erase(0, flag.size());
  return error.with_detail(place + ": " + error.detail);
}

}  // namespace

Status set_epsilon(Document& document, double epsilon) {
  for (const char* key : {"privacy.epsilon", "privacy.noise_multiplier", "privacy.budget",
                          "hospital.budget", "group.budget", "privacy.collusion_budget",
                          "hospital.collusion_budget", "group.collusion_budget"}) {
    document.remove(key);
  }
  if (std::isinf(epsilon)) document.remove("privacy.noise");  // There is no noise to share.
  return document.apply(std::isinf(epsilon) ? "privacy.noise_multiplier=0"
                                            : fmt::format("privacy.epsilon={}", epsilon));
}

Result<Arms> make_arms(const Comparison& comparison) {
  const auto base = make_arm(comparison, {}, {});
  if (!base) return at_place(comparison.common.place, base.error());
  Arms arms{base->config, {}};
  std::vector<std::optional<double>> epsilons{comparison.epsilons.begin(),
                                              comparison.epsilons.end()};
  if (epsilons.empty()) epsilons.emplace_back();
  for (const ArmSection& section : comparison.sections) {
    for (const auto& epsilon : epsilons) {
      auto arm = make_arm(comparison, section, epsilon);
      if (!arm) return at_place(section.changes.place, arm.error());
      if (arm->config.run.seed != arms.base.run.seed) {
        return at_place(section.changes.place, {Errc::invalid_config,
                                                "arms are paired by seed, so none can have a "
                                                "run.seed of its own; set it in [compare]"});
      }
      arms.all.push_back(std::move(arm).value());
    }
  }
  if (arms.all.size() >= 2) return arms;
  return Error{Errc::invalid_config,
               "a comparison needs at least two arms; give --epsilon 2,8,inf, or a file with "
               "[[arm]] sections such as configs/compare/adapter.toml"};
}

}  // namespace hippocrypt::app::compare
