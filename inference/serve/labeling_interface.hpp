#pragma once
// Fits a model's suggestions to the labeling interface of a Label Studio project.

#include <map>
#include <string>

#include "inference/pipeline/text_rows.hpp"
#include "inference/serve/note_request.hpp"
#include "inference/writers/label_studio.hpp"

namespace hippocrypt::app {

struct LabelingInterface {
  LabelStudioNames names = {};
  std::string field = {};  ///< of a task's data; it holds the note
  /// Maps the model's kinds or labels to the project's. Others are not suggested.
  std::map<std::string, std::string> values = {};
  task::AssertionSet attributes = 0;  ///< that can be chosen for a region

  /// Returns whether the project has the value, or its bare kind and all its attributes.
  bool offers(const std::string& value) const;
};

/// Returns the task's labels, or its kinds with all the prefixes that they can get.
std::vector<std::string> suggested_values(const task::TaskConfig& task);

/// Finds the control that offers most of the task's values. A null `xml` stands for
/// label_studio_interface(). Errors: malformed (it is no string), mismatch.
Result<LabelingInterface> read_labeling_interface(const nlohmann::json& xml,
                                                  const task::TaskConfig& task);

/// Reads the body of /predict. `model` must outlive the result. Errors: also those of
/// NoteRequest::add.
Result<NoteRequest> read_prediction_request(const nlohmann::json& body, const TextRows& model,
                                            const std::string& version);

}  // namespace hippocrypt::app
