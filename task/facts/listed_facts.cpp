#include "task/facts/listed_facts.hpp"

#include <fmt/format.h>

#include "base/text.hpp"
#include "task/codes/term_list.hpp"
#include "task/config/assertions.hpp"
#include "task/facts/fact_task.hpp"
#include "task/survey.hpp"

namespace hippocrypt::task {
namespace {

class ListPredictor final : public Predictor {
 public:
  explicit ListPredictor(Request request) : request_{std::move(request)} {}

  Result<Predictions> predict(std::span<const Document> documents, ProgressListener& progress,
                              const std::atomic<bool>& stop) override {
    Predictions results;
    for (const Document& document : documents) {
      if (stop) return Error{Errc::cancelled, "interrupted"};
      Prediction& result = results.emplace_back();
      result.windows = after_spaces(document.text).empty() ? 0 : 1;
      result.mentions = request_.terms->find(document.text, result.sentences);
      std::erase_if(result.mentions,
                    [this](const auto& one) { return !has_kind(request_.task, one.kind); });
      progress.advance(1);
    }
    return results;
  }

 private:
  Request request_;
};

/// Errors: invalid_config (`known` lacks one of the kinds).
Status check_kinds_among(const TaskConfig& asked, const TaskConfig& known, const char* owner) {
  for (const std::string& kind : asked.kinds) {
    if (std::ranges::count(known.kinds, kind) > 0) continue;
    return Error{
        Errc::invalid_config,
        fmt::format("{} has no kind {}, only {}; name a list's kind with --terms KIND=FILE", owner,
                    quoted_values({kind}), quoted_values(known.kinds))};
  }
  return {};
}

}  // namespace

Result<TaskConfig> task_of_list(const TermList& list, const TaskConfig& flags) {
  HIPPOCRYPT_TRY_VOID(check_kinds_among(flags, list.task(), "the list"));
  TaskConfig task = list.task();
  if (!flags.kinds.empty()) task.kinds = flags.kinds;
  return task;
}

std::unique_ptr<Predictor> list_predictor(const Request& request) {
  return with_assertions(std::make_unique<ListPredictor>(request), request.terms->task(), request);
}

Status check_list_beside(const TermList& list, const TaskModel& model) {
  if (model.trained_head() != nullptr && !model.task().kinds.empty())
    return check_kinds_among(list.task(), model.task(), "the model");
  return Error{Errc::invalid_config,
               "--terms works alone, or beside a run that trained an encoder for extraction; leave "
               "out the model, or give one for assertions as --assertion"};
}

}  // namespace hippocrypt::task
