// Extracts with a list of terms in the place of a model, or beside one.

#include <fmt/format.h>

#include "base/text.hpp"
#include "clinical/extraction/fact_task.hpp"
#include "clinical/pipeline/term_lists.hpp"
#include "clinical/terms/term_list.hpp"
#include "task/config/assertions.hpp"
#include "task/survey.hpp"

namespace hippocrypt::app {
namespace {

class ListPredictor final : public task::Predictor {
 public:
  explicit ListPredictor(task::Request request) : request_{std::move(request)} {}

  Result<task::Predictions> predict(std::span<const task::Document> documents,
                                    ProgressListener& progress,
                                    const std::atomic<bool>& stop) override {
    task::Predictions results;
    for (const task::Document& document : documents) {
      if (stop) return Error{Errc::cancelled, "interrupted"};
      task::Prediction& result = results.emplace_back();
      result.windows = after_spaces(document.text).empty() ? 0 : 1;
      result.mentions = request_.terms->find(document.text, result.sentences);
      std::erase_if(result.mentions,
                    [this](const auto& one) { return !has_kind(request_.task, one.kind); });
      progress.advance(1);
    }
    return results;
  }

 private:
  task::Request request_;
};

/// Errors: invalid_config (`known` lacks one of the kinds).
Status check_kinds_among(const task::TaskConfig& asked, const task::TaskConfig& known,
                         const char* owner) {
  for (const std::string& kind : asked.kinds) {
    if (std::ranges::count(known.kinds, kind) > 0) continue;
    return Error{
        Errc::invalid_config,
        fmt::format("{} has no kind {}, only {}; name a list's kind with --terms KIND=FILE", owner,
                    task::quoted_values({kind}), task::quoted_values(known.kinds))};
  }
  return {};
}

class ListModel final : public NoteModel {
 public:
  explicit ListModel(task::TaskConfig of_list) : task_{std::move(of_list)} {}

  const task::TaskConfig& task() const override { return task_; }

  Result<task::TaskConfig> settled(const task::TaskConfig& flags,
                                   std::span<const notes::Note>) const override {
    HIPPOCRYPT_TRY_VOID(check_kinds_among(flags, task_, "the list"));
    task::TaskConfig asked = task_;
    if (!flags.kinds.empty()) asked.kinds = flags.kinds;
    return asked;
  }

  Result<std::unique_ptr<task::Predictor>> predictor(const task::Request& request) override {
    return with_assertions(std::make_unique<ListPredictor>(request), task_, request);
  }

 private:
  task::TaskConfig task_;
};

}  // namespace

std::shared_ptr<NoteModel> list_model(const task::TermList& list) {
  return std::make_shared<ListModel>(list.task());
}

Status check_list_beside(const task::TermList& list, const task::TaskModel& model) {
  if (model.trained_head() != nullptr && !model.task().kinds.empty())
    return check_kinds_among(list.task(), model.task(), "the model");
  return Error{Errc::invalid_config,
               "--terms works alone, or beside a run that trained an encoder for extraction; leave "
               "out the model, or give one for assertions as --assertion"};
}

}  // namespace hippocrypt::app
