#pragma once
// Asks for the facts of a document. A subclass says how a model learns and finds them.

#include "task/task.hpp"

namespace hippocrypt::task {

/// Adds assertions to the mentions of a `finder` that has `learned` this task.
std::unique_ptr<Predictor> with_assertions(std::unique_ptr<Predictor> finder, TaskConfig learned,
                                           const Request& request);

class FactTask : public Task {
 public:
  const TaskType& type() const override { return extraction_type(); }
  /// Adds assertions to what finder() gives.
  Result<std::unique_ptr<Predictor>> predictor(TaskModel& model,
                                               const Request& request) const final;
  void count(const Request& request, const Document& document, const Prediction& prediction,
             std::span<double> counts) const override;
  Result<TaskConfig> settled(const TaskModel& model, const TaskConfig& flags) const override {
    return settle(model, flags.kinds, flags.window);
  }
  bool has_answer(const notes::Note& note, const TaskConfig& config) const override;
  Result<Documents> known_documents(std::span<const notes::Note> notes,
                                    const TaskConfig& config) const override;
  Result<ScoredModel> question(const TaskModel& model, const TaskConfig& own,
                               std::span<const notes::Note> notes,
                               const Request& request) const override;
  void assume_counts(const Request& request, const Document& document, bool is_wrong,
                     std::span<double> counts) const override;
  Result<Report> report(const ReportInput& input) const override;
  std::vector<Mistake> mistakes(const Request& request, const Document& document,
                                const Prediction& prediction) const override;

 private:
  virtual Result<std::unique_ptr<Predictor>> finder(TaskModel& model,
                                                    const Request& request) const = 0;

  /// Returns the most tokens of a window that the model can answer for.
  virtual Result<std::size_t> longest_window(const TaskModel& model,
                                             const TaskConfig& config) const = 0;

  /// Returns the task to ask for. If `kinds` is empty or `window` is 0, the adapter's record
  /// decides, or else the default. Errors: invalid_config (an adapter of another task, or too long
  /// a window).
  Result<TaskConfig> settle(const TaskModel& model, std::vector<std::string> kinds,
                            std::uint32_t window) const;
};

}  // namespace hippocrypt::task
