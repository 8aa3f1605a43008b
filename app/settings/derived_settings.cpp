// What follows from privacy.epsilon and privacy.patients, where the file leaves it open. Hospitals
// compare the results, so nothing here may depend on their notes or ledgers.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "app/settings/sections.hpp"
#include "base/text.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/common/spare_steps.hpp"
#include "privacy/accounting/calibration.hpp"
#include "privacy/accounting/overflow.hpp"
#include "privacy/statement/spending.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;
using federation::spare_steps;

/// Larger passes take more memory, smaller ones more exchanges with the server.
constexpr std::uint64_t usual_tiles = 4;
constexpr std::uint64_t most_tiles = 1024, most_passes = 1024;

std::uint64_t rounded_up(std::uint64_t value, std::uint64_t by) { return (value + by - 1) / by; }

class Derivation {
 public:
  Derivation(const Document& document, FederationConfig& config)
      : document_{document},
        config_{config},
        steps_{std::uint64_t{config.run.rounds} * config.run.steps_per_round} {}

  Status run() {
    patient_tokens();
    HIPPOCRYPT_TRY_VOID(derive_answer_bound(document_, config_));
    const bool is_by_note = config_.privacy.unit == federation::PrivacyUnit::note;
    // A study's file names no notes, and its terms tell each hospital the unit.
    const auto has_patients = [](const federation::HospitalConfig& hospital) {
      return !hospital.notes.empty() && lower(hospital.note_fields.patient) != "none";
    };
    if (config_.privacy.patients > 0 && is_by_note &&
        std::ranges::any_of(config_.hospitals, has_patients)) {
      return document_.problem("privacy.patients",
                               "is for privacy.unit = \"patient\"; with notes as units set "
                               "expected_lot, train_tiles and accumulate instead");
    }
    if (config_.privacy.patients > 0) delta_and_lot();
    HIPPOCRYPT_TRY_VOID(noise());
    HIPPOCRYPT_TRY_VOID(tiles());
    // The bound then only sizes a step. Leaving out patients beyond it could replace several notes.
    if (is_by_note) config_.privacy.patients = 0;
    return {};
  }

 private:
  bool is_open(const char* key) const { return document_.find(key) == nullptr; }

  template <class Value>
  void set(const char* key, Value& setting, double value, std::string reason) {
    setting = static_cast<Value>(value);
    std::string text = fmt::format("{:g}", value);
    if constexpr (std::is_integral_v<Value>) text = std::to_string(setting);
    config_.derived.push_back({key, std::move(text), std::move(reason)});
  }

  void patient_tokens() {
    auto& training = config_.training;
    if (training.notes_per_patient > 0 && is_open("training.max_patient_tokens")) {
      const double tokens =
          static_cast<double>(training.notes_per_patient) * training.max_note_tokens;
      set("training.max_patient_tokens", training.max_patient_tokens, std::min(tokens, 1e6),
          "notes_per_patient × max_note_tokens");
    }
    if (training.max_patient_tokens >= training.max_note_tokens) return;
    set("training.max_patient_tokens", training.max_patient_tokens, 2.0 * training.max_note_tokens,
        "fits two notes of max_note_tokens");
  }

  void delta_and_lot() {
    auto& privacy = config_.privacy;
    const auto patients = static_cast<double>(privacy.patients);
    if (is_open("privacy.delta") && privacy.delta > 0.1 / patients) {
      set("privacy.delta", privacy.delta, 0.1 / patients, "a tenth of 1 / patients");
    }
    if (is_open("privacy.expected_lot")) {
      set("privacy.expected_lot", privacy.expected_lot, config_.batch_size(),
          config_.training.notes > 0 ? "sampling_rate × training.notes"
                                     : "sampling_rate × patients");
    }
  }

  /// Errors: invalid_config (no noise is enough, or it does not fit other settings).
  Status noise() {
    auto& privacy = config_.privacy;
    if (!(privacy.epsilon > 0)) return {};
    if (is_open("privacy.budget")) {
      set("privacy.budget", privacy.budget, privacy.epsilon,
          privacy.ledger == federation::LedgerPlace::run
              ? "epsilon"
              : "epsilon, unless the account has a limit");
    }
    if (!is_open("privacy.noise_multiplier")) return {};
    if (privacy.noise_schedule != federation::StepScheduleKind::constant) {
      return document_.problem("privacy.epsilon",
                               "determines the noise of constant schedules only; set "
                               "noise_multiplier, or leave out noise_schedule");
    }
    const auto sigma = privacy::rounded_noise_multiplier(
        {privacy.epsilon, privacy.delta, privacy.sampling_rate, steps_ + spare_steps});
    if (!sigma) return document_.problem("privacy.epsilon", sigma.error().detail);
    const double rounded = *sigma;
    if (privacy.clipping == federation::Clipping::adaptive &&
        rounded >= 2 * privacy.clip_count_noise) {
      return document_.problem("privacy.epsilon",
                               fmt::format("needs a noise_multiplier of {:g}, which must be below "
                                           "2 × clip_count_noise; raise clip_count_noise",
                                           rounded));
    }
    set("privacy.noise_multiplier", privacy.noise_multiplier, rounded,
        fmt::format(
            "{} steps at sampling_rate {:g}, and {} that crashes may waste, then come {} at most",
            steps_, privacy.sampling_rate, spare_steps, privacy::cost_text(privacy.epsilon)));
    privacy.final_noise_multiplier = privacy.noise_multiplier;
    return {};
  }

  /// Errors: invalid_config (no step is large enough).
  Status tiles() {
    auto& encryption = config_.encryption;
    const std::uint64_t tile = encryption.tile_tokens;
    const std::uint64_t for_note = rounded_up(config_.training.max_note_tokens, tile);
    if (is_open("encryption.eval_tiles") && encryption.eval_tiles < for_note) {
      set("encryption.eval_tiles", encryption.eval_tiles, static_cast<double>(for_note),
          "fits a note of max_note_tokens");
    }
    // Even with an activated adapter, whole sequences pass the layers below it in a micro-batch.
    const std::uint64_t for_unit = rounded_up(config_.training.max_patient_tokens, tile);
    // A batch of stored rows needs no tiles.
    const auto stage = federation::Parts{config_}.model_stage();
    if (config_.privacy.patients == 0 || !stage) {
      if (!is_open("encryption.train_tiles") || encryption.train_tiles >= for_unit) return {};
      set("encryption.train_tiles", encryption.train_tiles, static_cast<double>(for_unit),
          "fits a patient of max_patient_tokens");
      return {};
    }
    const auto& privacy = config_.privacy;
    const std::uint64_t patients =
        privacy::largest_lot(config_.sampled_units(), privacy.sampling_rate,
                             privacy::charged_overflow(privacy.delta, steps_));
    return room_for(patients, for_unit, stage->step_tokens_key);
  }

  /// For so many patients with max_patient_tokens each, and two more: a lot counts as full when
  /// another patient might not fit, and a hospital's own bound may be coarser by one.
  Status room_for(std::uint64_t patients, std::uint64_t for_unit, const char* tokens_key) {
    auto& encryption = config_.encryption;
    auto& accumulate = config_.training.accumulate;
    const std::uint64_t tile = encryption.tile_tokens;
    const std::uint64_t unit = config_.training.patient_step_tokens();
    const std::uint64_t needed = (patients + 2) * unit;
    const std::string reason = fmt::format(
        "a step holds {} patients of {}; a larger batch is less likely than 1 % of delta", patients,
        tokens_key);
    const bool open_passes = is_open("training.accumulate");
    if (is_open("encryption.train_tiles")) {
      std::uint64_t usual = std::max(usual_tiles, for_unit) * tile;
      // A micro-batch that holds little more than one patient may have to stay nearly empty.
      if (!type_of(config_.task).has_windows) usual = std::max(usual, 2 * for_unit * tile);
      const std::uint64_t passes = open_passes ? passes_for(needed, usual) : accumulate;
      const std::uint64_t share = rounded_up(needed + (passes - 1) * (unit - 1), passes);
      tiles_for(std::max<std::uint64_t>(config_.training.max_patient_tokens, share), reason);
    }
    const std::uint64_t pass = std::uint64_t{encryption.train_tiles} * encryption.tile_tokens;
    if (!open_passes || pass < unit || pass >= needed) return {};  // the rest is checked later
    const std::uint64_t passes = passes_for(needed, pass);
    if (passes > most_passes) {
      return document_.problem_at_first(
          {"training.batch_size", "privacy.sampling_rate", "privacy.patients"},
          fmt::format("batches of up to {} patients are too large for a step; lower "
                      "privacy.sampling_rate or training.batch_size",
                      patients));
    }
    set("training.accumulate", accumulate, static_cast<double>(passes), reason);
    return {};
  }

  /// A patient stays in one pass, so every pass but the last may have to leave room unused.
  std::uint64_t passes_for(std::uint64_t tokens, std::uint64_t pass) const {
    if (tokens <= pass) return 1;
    return 1 + rounded_up(tokens - pass, pass - config_.training.patient_step_tokens() + 1);
  }

  /// As few tiles as hold a pass of so many tokens, and no wider than they must be.
  void tiles_for(std::uint64_t tokens, const std::string& reason) {
    auto& encryption = config_.encryption;
    const std::uint64_t widest = encryption.tile_tokens;
    const std::uint64_t tiles = std::min(most_tiles, rounded_up(tokens, widest));
    set("encryption.train_tiles", encryption.train_tiles, static_cast<double>(tiles), reason);
    const std::uint64_t width = 16 * rounded_up(tokens, 16 * tiles);
    if (width >= widest || !is_open("encryption.tile_tokens") || !is_open("encryption.eval_tiles"))
      return;
    set("encryption.tile_tokens", encryption.tile_tokens, static_cast<double>(width),
        "wider tiles would only add padding");
    std::erase_if(config_.derived,
                  [](const auto& row) { return row.key == "encryption.eval_tiles"; });
    set("encryption.eval_tiles", encryption.eval_tiles,
        static_cast<double>(rounded_up(encryption.eval_tiles * widest, width)),
        "keeps the token capacity of an evaluation");
  }

  const Document& document_;
  FederationConfig& config_;
  std::uint64_t steps_;
};

}  // namespace

Status derive_settings(const Document& document, FederationConfig& config) {
  return Derivation{document, config}.run();
}

}  // namespace hippocrypt::app
