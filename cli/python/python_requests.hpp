#pragma once
// Answers the requests that README.md lists.

#include <atomic>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "app/inference/pipeline/pipeline.hpp"
#include "app/inference/review/review_options.hpp"

namespace hippocrypt::cli {

struct PythonFlags {
  ModelOptions model = {};
  task::Request request = {};
  std::string markup = {};  ///< "convert" or "keep"; empty: it is kept only for NOTE_NLP
  app::ReviewOptions review = {};
};

class PythonRequests {
 public:
  explicit PythonRequests(PythonFlags flags) : flags_{std::move(flags)} {}

  /// Returns the result or the error, with the notices since the last answer.
  nlohmann::ordered_json answer(const nlohmann::ordered_json& request);

 private:
  Result<nlohmann::ordered_json> result_of(const nlohmann::ordered_json& request);
  Result<nlohmann::ordered_json> open();
  /// Makes `pipeline_` answer the request's task with its threshold.
  Status prepare(const nlohmann::ordered_json& request);
  /// Returns the texts as the readers of files would.
  Result<std::vector<notes::Note>> notes_of(const nlohmann::ordered_json& request);
  void note(const Notice& notice);

  PythonFlags flags_;
  std::mutex mutex_;  // It guards notices_, which a site's connections add to.
  std::vector<Notice> notices_;
  std::atomic<bool> stop_{false};  // It is never set, because Python ends the process instead.
  app::PipelineModels models_;
  std::optional<app::Pipeline> pipeline_;
  std::pair<std::string, std::optional<double>> prepared_;
  std::string version_;
};

}  // namespace hippocrypt::cli
