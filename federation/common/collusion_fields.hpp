#pragma once
// Writes and reads the second epsilon of shared noise beside the first. Without one, nothing is
// written.

#include <cmath>
#include <optional>
#include <string>

#include "hippocrypt/events.hpp"
#include "privacy/accounting/collusion.hpp"
#include "privacy/accounting/noise_sharing.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::federation {

/// An infinite epsilon is null, and an infinite budget is left out.
template <class Json>
void write_collusion(Json& object, const std::optional<privacy::Collusion>& collusion) {
  if (!collusion) return;
  object["collusion_epsilon"] = collusion->epsilon;
  object["colluders"] = collusion->colluders;
  if (std::isfinite(collusion->budget)) object["collusion_budget"] = collusion->budget;
}

/// Throws the JSON library's exception for a field of the wrong type.
template <class Json>
std::optional<privacy::Collusion> read_collusion(const Json& object) {
  if (!object.contains("collusion_epsilon")) return std::nullopt;
  const Json& epsilon = object.at("collusion_epsilon");
  return privacy::Collusion{epsilon.is_null() ? HUGE_VAL : epsilon.template get<double>(),
                            object.value("colluders", 0U),
                            object.value("collusion_budget", HUGE_VAL)};
}

template <class Json>
void write_sharing(Json& object, const privacy::NoiseSharing& sharing) {
  if (!sharing.is_shared()) return;
  object["contributors"] = sharing.contributors;
  object["colluders"] = sharing.colluders;
}

/// Throws like read_collusion. The caller checks the numbers.
template <class Json>
privacy::NoiseSharing read_sharing(const Json& object) {
  return {object.value("contributors", 0U), object.value("colluders", 0U)};
}

/// Returns the figure as events hold it.
inline double collusion_epsilon_of(const std::optional<privacy::Collusion>& collusion) {
  return collusion ? collusion->epsilon : events::unknown;
}
void set_collusion(events::Hospital& event, const std::optional<privacy::Collusion>& collusion);
std::optional<privacy::Collusion> collusion_of(const events::Hospital& event);

/// Returns what follows the unit of a BudgetStatement, such as ", collusion_epsilon 113.2000 above
/// 2 colluders". There it is signed, and an aggregator of any release shows it.
std::string reported_collusion(const std::optional<privacy::Collusion>& collusion);
/// Reads it from such a unit. A figure that cannot be read counts as infinite.
std::optional<privacy::Collusion> collusion_in_unit(const std::string& unit);
std::string unit_without_collusion(const std::string& unit);

/// Returns what an event says that its hospital has spent.
template <class Event>
privacy::Spending spending_in(const Event& event) {
  if (std::isnan(event.collusion_epsilon)) return {event.epsilon};
  return {event.epsilon, privacy::Collusion{event.collusion_epsilon}};
}

}  // namespace hippocrypt::federation
