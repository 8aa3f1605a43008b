#pragma once
// A comparison: one federation, and arms that each change something in it.

#include <array>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "app/settings/document.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app::compare {

inline constexpr std::uint32_t fewest_seeds = 1, most_seeds = 10'000;

enum class MeasureKind : std::uint8_t { loss, f1, accuracy, epsilon, bytes, seconds };

struct Measure {
  MeasureKind kind;
  const char* key;    ///< in files and JSON
  const char* title;  ///< for people, who see values times `scale` with so many `digits`
  double scale;
  int digits;
  bool is_shown = true;  ///< false: only the files for programs have it

  /// Whether it is taken of the adapter, and not of the run.
  bool is_quality() const { return kind <= MeasureKind::accuracy; }
  /// The others follow from the settings, so there is nothing to test.
  bool is_random() const { return is_quality() || kind == MeasureKind::seconds; }
};

inline constexpr std::array<Measure, 9> all_measures{{
    {MeasureKind::loss, "loss", "held-out loss", 1, 4},
    {MeasureKind::f1, "f1", "the task's F1 in %", 100, 1},
    {MeasureKind::f1, "exact", "exact matches in %", 100, 1},
    {MeasureKind::f1, "rouge", "ROUGE-L in %", 100, 1},
    {MeasureKind::f1, "content", "content score in %", 100, 1},
    {MeasureKind::accuracy, "accuracy", "accuracy in %", 100, 1},
    {MeasureKind::epsilon, "epsilon", "epsilon spent", 1, 2},
    {MeasureKind::bytes, "bytes", "MB to and from the blind server", 1e-6, 1},
    {MeasureKind::seconds, "seconds", "seconds", 1, 2},
}};

/// How the hospitals of an arm train.
enum class Hospitals : std::uint8_t { federated, alone, pooled };
const char* to_string(Hospitals hospitals);

/// What a section changes in the federation's file.
struct Changes {
  std::string place;               ///< of the section, for messages; empty: there is none
  std::vector<std::string> unset;  ///< keys
  std::vector<std::string> set;    ///< "key=value"
};

struct ArmSection {
  std::string name;
  Hospitals hospitals = Hospitals::federated;
  Changes changes;
};

/// What the user has asked for.
struct Comparison {
  std::string title;
  std::filesystem::path config;
  std::filesystem::path questions;  ///< for MeasureKind::accuracy
  std::uint32_t seeds = 5;
  std::vector<Measure> measures;
  bool has_default_measures = true;
  std::vector<double> epsilons;  ///< every section is run at each; empty: as it is
  Changes common;
  std::vector<ArmSection> sections;  ///< at least one, which may have no name
};

/// A federation's own file counts as a comparison, and may have arms itself. Errors:
/// invalid_config.
Result<Comparison> read_comparison(const std::filesystem::path& file);

/// Reads arms that are each given as an inline table with the keys of [[arm]]. Their paths start at
/// the working directory. Errors: invalid_config.
Result<std::vector<ArmSection>> parse_arms(const std::vector<std::string>& tables);

/// Errors: invalid_config (an unknown key, or none).
Result<std::vector<Measure>> measures_named(const std::vector<std::string>& keys);

/// By default adds the task's own measure. Written answers get their exact matches, and by the kind
/// of the held-out references either ROUGE with its content score or the F1 of items. Errors:
/// invalid_config (one of them is asked of another task); those of reading the notes.
Status fit_measures_to_task(const federation::FederationConfig& base, Comparison& comparison);

struct Arm {
  std::string name;
  Hospitals hospitals = Hospitals::federated;
  federation::FederationConfig config;
  std::string settings;  ///< the federation's file after all changes, without comments
  std::optional<double> epsilon = {};        ///< from the comparison's list
  std::string level = {};                    ///< names that epsilon on an axis
  std::vector<std::string> named_keys = {};  ///< that its section sets
};

/// A setting that no arm names, and for which the recipe has derived different values.
struct VaryingSetting {
  std::string key;
  std::vector<std::string> values;  ///< by arm
};

struct Arms {
  federation::FederationConfig base;  ///< with the changes that all arms have
  std::vector<Arm> all;               ///< section by section, and within each by epsilon
  std::vector<VaryingSetting> varying = {};
};

/// Makes noise and budgets follow from this epsilon alone, which is infinite for no noise.
Status set_epsilon(Document& document, double epsilon);

/// Keeps the adapter, the optimizer and the batches, which the recipe would choose otherwise.
federation::FederationConfig with_noise_removed(federation::FederationConfig config);

/// With a recipe and a finite epsilon beside it, an infinite one gives two arms: the best ordinary
/// training, and the run of the largest finite epsilon without its noise. Errors: invalid_config
/// (an arm's settings, fewer than two arms, notes of patients).
Result<Arms> make_arms(const Comparison& comparison);

}  // namespace hippocrypt::app::compare
