#pragma once
// Gives the rows of `extract` or `classify` for texts in memory, with a model that stays loaded.

#include <atomic>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "inference/pipeline/mention_details.hpp"
#include "inference/pipeline/note_result.hpp"
#include "task/table.hpp"

namespace hippocrypt::app {

/// Only one thread at a time may use it. It writes no file and keeps no text.
class TextRows {
 public:
  /// Without request.flags.type, the task is the one that the flags imply or the model records.
  /// `session` and `stop` must outlive the result. Errors: invalid_config.
  static Result<std::unique_ptr<TextRows>> create(ModelSession& session, task::Request request,
                                                  const MentionDetails& details,
                                                  const std::atomic<bool>& stop);
  TextRows(const TextRows&) = delete;
  TextRows& operator=(const TextRows&) = delete;

  const task::TaskConfig& task() const { return work_.task; }
  const std::vector<std::string>& columns() const { return work_.columns; }
  const std::vector<Notice>& warnings() const { return work_.warnings; }

  /// Returns an array of rows for each text, which does not depend on the other texts. A row is the
  /// object that --format jsonl writes, without "patient" and "note". The figures of the summary
  /// are added to `counts`. Errors: malformed (not UTF-8); those of Predictor::predict.
  Result<std::vector<nlohmann::ordered_json>> rows(std::vector<std::string> texts,
                                                   task::TableCounts& counts);

  /// Gathers the rows of one text. Any thread may call it.
  NoteResult result(const std::vector<nlohmann::ordered_json>& objects) const;

 private:
  TextRows() = default;

  notes::NoteFile file_;  // work_ refers to it, and it holds the texts during a call.
  ProgressListener silent_;
  NoteWork work_;
};

}  // namespace hippocrypt::app
