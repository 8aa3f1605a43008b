#pragma once
// Suggestions in the format of Label Studio (https://labelstud.io/guide/predictions).

#include <nlohmann/json.hpp>
#include <string>

#include "inference/pipeline/note_result.hpp"

namespace hippocrypt::app {

/// Names the <Choices> that holds the attributes of each region.
inline constexpr const char* label_studio_assertion = "assertion";

/// Names the control (<Labels> or <Choices>) and the <Text> of a project's labeling interface.
struct LabelStudioNames {
  std::string from_name = "label", to_name = "text";
};

/// Returns an object with model_version, score and result. Values that are not in the note are
/// left out.
nlohmann::ordered_json label_studio_prediction(const NoteResult& note,
                                               const std::string& model_version,
                                               const LabelStudioNames& names = {});

/// Returns a labeling interface with the default names and the task's kinds or labels.
std::string label_studio_interface(const task::TaskConfig& task);

}  // namespace hippocrypt::app
