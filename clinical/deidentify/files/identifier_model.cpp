#include "clinical/deidentify/files/identifier_model.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/inference/pipeline/pipeline.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::app {
namespace {

/// This favours recall. It was chosen on the development split of MEDDOCAN.
constexpr double identifier_threshold = 0.3;
/// Beyond about 200 MB of results, the model reads a text again in the second pass.
constexpr std::size_t most_remembered_words = 4'000'000, words_per_remembered_text = 3;

using CategoryByKind = std::map<std::string, privacy::Category>;

class IdentifierModel {
 public:
  IdentifierModel(Pipeline pipeline, CategoryByKind categories, double lowest_score)
      : pipeline_{std::move(pipeline)},
        categories_{std::move(categories)},
        lowest_score_{lowest_score} {}

  Result<std::vector<privacy::Span>> words(std::string_view text) {
    const Hash256 key = Sha256{}.add_field(text).finish();
    if (const auto known = remembered_.find(key); known != remembered_.end()) return known->second;
    HIPPOCRYPT_TRY(auto found, predict(text));
    words_ += found.size() + words_per_remembered_text;
    if (words_ <= most_remembered_words) remembered_.emplace(key, found);
    return found;
  }

 private:
  Result<std::vector<privacy::Span>> predict(std::string_view text) {
    std::vector<privacy::Span> found;
    if (after_spaces(text).empty()) return found;
    const task::Document document{.text = text};
    ProgressListener silent;
    HIPPOCRYPT_TRY(const auto predictions, pipeline_.predict({&document, 1}, silent));
    const task::Prediction& prediction = predictions.front();
    if (prediction.is_cut_short || prediction.windows == 0) {
      return Error{Errc::limit_exceeded,
                   "the model's answer is incomplete, so identifiers could stay; train an encoder, "
                   "which judges every word"};
    }
    for (const notes::Mention& one : prediction.mentions) {
      if (!one.place || one.confidence < lowest_score_) continue;
      const auto known = categories_.find(one.kind);
      found.push_back({one.place->begin, one.place->end,
                       known == categories_.end() ? privacy::Category::other : known->second,
                       std::min(1.0, one.confidence), "model"});
    }
    std::ranges::stable_sort(found, {}, &privacy::Span::begin);
    return found;
  }

  Pipeline pipeline_;
  CategoryByKind categories_;
  double lowest_score_;
  std::map<Hash256, std::vector<privacy::Span>> remembered_;
  std::size_t words_ = 0;
};

void warn_of_identifier_kinds(const CategoryByKind& masked,
                              const privacy::KindCategories& categories,
                              ProgressListener& progress) {
  std::vector<std::string> unknown;
  bool has_names = false;
  for (const auto& [kind, category] : masked) {
    if (!categories.is_known(kind)) unknown.push_back(shown(kind));
    has_names = has_names || category == privacy::Category::name;
  }
  if (!unknown.empty()) {
    progress.note(Notice::warning(
        "kinds_unknown",
        fmt::format("these kinds have no category and are masked as 'other': {}; to change that, "
                    "add --category KIND=CATEGORY or --category KIND=keep",
                    fmt::join(unknown, ", "))));
  }
  if (has_names) return;
  progress.note(Notice::warning("names_left",
                                "no kind of the model has the category 'name', so names may stay; "
                                "check that it was trained on identifiers"));
}

}  // namespace

Result<privacy::Finders> model_finders(const PipelineModels& models,
                                       const privacy::KindCategories& categories,
                                       std::optional<double> threshold, ProgressListener& progress,
                                       const std::atomic<bool>& stop) {
  const ModelSession& model = *models.session();
  if (model.task().type != task::extraction_type().name || model.task().kinds.empty()) {
    return Error{Errc::invalid_config,
                 "the model was not trained for extraction, so it cannot find identifiers; train "
                 "one on notes in which they are annotated, and name it with --run"};
  }
  task::Request request{.flags = {model.task().type}, .by_word = true};
  CategoryByKind masked;
  for (const std::string& kind : model.task().kinds) {
    const auto category = categories.category(kind);
    if (!category) continue;
    masked.emplace(kind, *category);
    request.flags.kinds.push_back(kind);
  }
  if (masked.empty()) {
    return Error{Errc::invalid_config,
                 "--category keeps every kind of the model; mask at least one of them"};
  }
  warn_of_identifier_kinds(masked, categories, progress);
  HIPPOCRYPT_TRY(Pipeline pipeline, Pipeline::create(models, request, stop));
  const double chosen =
      threshold.value_or(model.has_head() ? identifier_threshold : task::forced_fact_confidence);
  const auto shared = std::make_shared<IdentifierModel>(
      std::move(pipeline), std::move(masked), std::min(chosen, compared_thresholds.front()));
  return privacy::Finders{privacy::RuleChoice::by_language,
                          [shared](std::string_view text) { return shared->words(text); }, chosen};
}

}  // namespace hippocrypt::app
