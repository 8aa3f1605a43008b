#pragma once
// Suggestions in the format of Label Studio (https://labelstud.io/guide/predictions).

#include <map>
#include <nlohmann/json.hpp>
#include <string>

#include "app/inference/pipeline/note_result.hpp"
#include "task/config/assertions.hpp"

namespace hippocrypt::app {

/// Names the <Choices> that holds the attributes of each region.
inline constexpr const char* label_studio_assertion = "assertion";

/// Describes what the labeling interface of a project offers.
struct LabelingInterface {
  /// Name the control (<Labels> or <Choices>) and the <Text>.
  std::string from_name = "label", to_name = "text";
  std::string field = {};  ///< of a task's data; it holds the note
  /// Maps the model's kinds or labels to the project's.
  std::map<std::string, std::string> values = {};
  task::AssertionSet attributes = 0;  ///< that can be chosen for a region
  /// Maps the model's links to the project's relations.
  std::map<std::string, std::string, std::less<>> links = {};

  /// Describes label_studio_interface().
  static LabelingInterface of_task(const task::TaskConfig& task);

  /// Returns whether the project has the value, or its bare kind and all its attributes.
  bool offers(const std::string& value) const;
};

/// Returns an object with model_version, score and result. Values that are not in the note, or that
/// the project does not offer, are left out.
nlohmann::ordered_json label_studio_prediction(const NoteResult& note,
                                               const std::string& model_version,
                                               const LabelingInterface& project);

/// Returns a labeling interface with the default names and the task's kinds or labels.
std::string label_studio_interface(const task::TaskConfig& task);

}  // namespace hippocrypt::app
