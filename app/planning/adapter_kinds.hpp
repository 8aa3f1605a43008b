#pragma once
// Compares a plain LoRA with an activated one: the software that runs each, and a run's time.

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <span>
#include <string>

#include "app/settings/document.hpp"
#include "federation/client/data/run_notes.hpp"

namespace hippocrypt::app {

struct RunPlan;

/// Reads the settings of `own` with the other kind, for forecasts only. It returns nothing if they
/// do not allow that kind.
std::optional<federation::FederationConfig> other_adapter_kind(
    const federation::FederationConfig& own, Document settings,
    const std::function<Result<federation::FederationConfig>(const Document&)>& read);
/// Does the same for a configuration file.
std::optional<federation::FederationConfig> other_adapter_kind(
    const federation::FederationConfig& own, const std::filesystem::path& file,
    std::span<const std::string> overrides);

/// Completes "The adapter is " with the run's kind, and says what the other would change. It is
/// empty if the run is plain and has no choice.
std::string adapter_kind_words(const federation::FederationConfig& config);
/// Estimates within seconds how long one hospital of `own` takes with either kind, from its notes
/// and this machine's speed on random weights. The sentence is empty if the notes or the model
/// cannot be read, which other checks report. It reads the notes if `notes` is null.
std::string kind_times_sentence(federation::FederationConfig own,
                                federation::FederationConfig other, std::size_t hospital,
                                federation::RunNotes* notes = nullptr);
/// Returns the whole sentences with `times`, and how to get the other kind. It is empty without a
/// choice.
std::string adapter_kind_offer(const federation::FederationConfig& config,
                               const std::string& times = {});

/// These return nothing and null without a choice.
std::string adapter_kinds_text(const RunPlan& plan);
nlohmann::ordered_json adapter_kinds_json(const RunPlan& plan);

}  // namespace hippocrypt::app
