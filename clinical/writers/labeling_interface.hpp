#pragma once
// Fits a model's suggestions to the labeling interface of a Label Studio project.

#include <string>

#include "app/inference/serve/note_request.hpp"
#include "clinical/writers/label_studio.hpp"

namespace hippocrypt::app {

/// Returns the task's labels, or its kinds with all the prefixes that they can get.
std::vector<std::string> suggested_values(const task::TaskConfig& task);

/// Finds the control that offers most of the task's values. A null `xml` stands for
/// label_studio_interface(). Errors: malformed (it is no string), mismatch.
Result<LabelingInterface> read_labeling_interface(const nlohmann::json& xml,
                                                  const task::TaskConfig& task);

/// Reads the body of /predict. Errors: also those of NoteRequest::add.
Result<NoteRequest> read_prediction_request(const nlohmann::json& body,
                                            const task::TaskConfig& task,
                                            const std::string& version,
                                            const std::string& origin = {});

/// Returns the version of the suggestions for a project. Label Studio asks again only when it
/// changes, so it has a suffix for any interface that offers other things than our own.
std::string project_version(const LabelingInterface& project, const task::TaskConfig& task,
                            const std::string& version);

}  // namespace hippocrypt::app
