#pragma once
// Gives documents of any length the probabilities of a task's labels. A document is read in
// windows, and all labels share one pass over each window.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "app/common/progress_listener.hpp"
#include "app/inference/model_session.hpp"
#include "hippocrypt/result.hpp"
#include "notes/fact_place.hpp"
#include "notes/task.hpp"

namespace hippocrypt::app {

struct WindowLabels {
  notes::TextPlace place;  ///< bytes of the document
  std::size_t tokens = 0;  ///< of the window, without the template's; at least 1
  std::vector<double> probabilities = {};
};

/// Probabilities are in the order of task.labels. They sum to 1, except with multi_label, where
/// each is that of its label's "yes". A blank document has neither windows nor probabilities.
struct DocumentLabels {
  std::vector<double> probabilities;
  std::vector<WindowLabels> windows;
};

/// Returns the probabilities of a document or a patient from those of the windows; none without
/// windows.
std::vector<double> combine(std::span<const WindowLabels> windows, bool multi_label);

/// Returns the places of the chosen labels, ascending: the likeliest (of equals the first), or with
/// multi_label all above one half. Returns none for no probabilities.
std::vector<std::size_t> chosen_labels(std::span<const double> probabilities, bool multi_label);

/// What a command line says about the task. An empty or zero member says nothing.
struct ClassificationFlags {
  std::vector<std::string> labels = {}, label_names = {};
  bool multi_label = false;
  std::string prompt_template = {};  ///< a backslash and an n stand for a line break
  std::uint32_t window = 0;
};

/// Returns the task that the session's adapter records, or else the one that the flags describe.
/// Errors: invalid_config (an adapter of another task, unusable flags, flags against the record).
Result<notes::Task> classification_task(const ModelSession& session,
                                        const ClassificationFlags& flags = {});

class Classifier {
 public:
  struct Options {
    notes::Task task;        ///< of classification, with labels and a window
    std::size_t batch = 32;  ///< windows side by side, at most
  };

  /// `session` must outlive the classifier. Errors: invalid_config (two labels have the same
  /// tokens, or template and labels leave no room in the model's context), those of the tokenizer.
  static Result<std::unique_ptr<Classifier>> create(ModelSession& session, const Options& options);
  Classifier(const Classifier&) = delete;
  Classifier& operator=(const Classifier&) = delete;
  ~Classifier();

  const notes::Task& task() const;

  /// Returns one result for each document, and advances `progress` by one for each. Any number of
  /// documents may be given. Errors: cancelled (by `stop`); those of the tokenizer and the decoder.
  Result<std::vector<DocumentLabels>> classify(std::span<const std::string_view> documents,
                                               ProgressListener& progress,
                                               const std::atomic<bool>& stop);

 private:
  struct State;
  explicit Classifier(std::unique_ptr<State> state);

  std::unique_ptr<State> state_;
};

}  // namespace hippocrypt::app
