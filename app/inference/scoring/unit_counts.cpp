#include "app/inference/scoring/unit_counts.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "app/api/without_exceptions.hpp"
#include "app/inference/classification/classifier.hpp"
#include "app/inference/extraction/known_facts.hpp"
#include "federation/client/data/window_draw.hpp"
#include "federation/client/training/local_plan.hpp"
#include "model/files/hospital_part.hpp"

namespace hippocrypt::app {
namespace {

using federation::CountKind;

class UnitCounter {
 public:
  UnitCounter(const federation::FederationConfig& config, const std::atomic<bool>& stop)
      : config_{config}, layout_{federation::CountLayout::of(config.task)}, stop_{stop} {}

  Status open(model::LoraAdapter adapter) {
    HIPPOCRYPT_TRY_VOID(check_can_score(config_));
    HIPPOCRYPT_TRY(session_, ModelSession::of_run(config_, "", stop_));
    session_->use_adapter(std::move(adapter), config_.task);
    if (layout_.kind == CountKind::facts) {
      HIPPOCRYPT_TRY(finder_, FactFinder::create(*session_, {config_.task}));
    } else if (layout_.kind != CountKind::loss) {
      HIPPOCRYPT_TRY(classifier_, Classifier::create(*session_, {config_.task}));
    }
    return {};
  }

  /// A unit that cannot be scored counts as absent, since a failure would show that it is there.
  std::vector<float> count(const std::vector<notes::Note>& unit) {
    auto counts = without_exceptions([&] {
      if (layout_.kind == CountKind::loss) return count_loss(unit);
      const auto scored = notes_to_score(config_, session_->bundle().tokenizer, unit);
      return finder_ ? count_facts(scored) : count_labels(scored);
    });
    return counts ? std::move(*counts) : std::vector<float>(layout_.size());
  }

  /// A worker that has failed on one unit cannot score the others either.
  Status verdict() { return session_->oracle().hospital_oracle().verdict(); }

 private:
  Result<std::vector<float>> count_loss(const std::vector<notes::Note>& unit) {
    federation::TextCodec codec = federation::text_codec(session_->bundle());
    codec.task = config_.task;
    notes::NoteFile file;
    file.notes = unit;
    HIPPOCRYPT_TRY(const auto tokens, federation::heldout_units(
                                          std::move(file), codec, config_.training,
                                          config_.privacy.unit, session_->config()->max_context));
    if (tokens.empty()) return std::vector<float>(layout_.size());
    model::Batch batch;
    federation::append_sequences(batch, federation::draw_windows(tokens.front(), 0, 0).sequences,
                                 1);
    const auto losses = session_->transformer().evaluate(batch, session_->adapter());
    const double clip = config_.evaluation.clip;
    // fmin takes the clip for a loss that is not a number.
    const double loss = losses ? std::fmin(losses->weighted_nll / losses->weight, clip) : clip;
    return std::vector{static_cast<float>(loss), static_cast<float>(clip - loss)};
  }

  Result<std::vector<float>> count_facts(const std::vector<notes::Note>& scored) {
    HIPPOCRYPT_TRY(const auto answers, finder_->find(documents_of(scored), silent_, stop_));
    notes::FactCounts all;
    for (std::size_t i = 0; i < scored.size(); ++i) {
      std::vector<notes::Fact> found;
      for (const FoundFact& one : answers[i].facts) found.push_back(one.fact);
      const auto known = notes::facts_of(scored[i], config_.task).value_or(notes::NoteFacts{});
      all += notes::sum_of(
          notes::compare_facts(notes::document_of(scored[i], config_.task), known.facts, found));
    }
    return std::vector{static_cast<float>(all.strict), static_cast<float>(all.found - all.strict),
                       static_cast<float>(all.there - all.strict)};
  }

  Result<std::vector<float>> count_labels(const std::vector<notes::Note>& scored) {
    HIPPOCRYPT_TRY(const auto answers, classifier_->classify(documents_of(scored), silent_, stop_));
    std::vector<float> counts(layout_.size());
    for (std::size_t i = 0; i < scored.size(); ++i) {
      if (answers[i].probabilities.empty()) continue;
      add_label_counts(
          layout_,
          {.truth = notes::labels_of(scored[i], config_.task).known,
           .chosen = chosen_labels(answers[i].probabilities, config_.task.multi_label)},
          counts);
    }
    return counts;
  }

  std::vector<std::string_view> documents_of(const std::vector<notes::Note>& scored) const {
    std::vector<std::string_view> documents;
    documents.reserve(scored.size());
    for (const notes::Note& note : scored)
      documents.push_back(notes::document_of(note, config_.task));
    return documents;
  }

  const federation::FederationConfig& config_;
  federation::CountLayout layout_;
  const std::atomic<bool>& stop_;
  ProgressListener silent_;
  std::unique_ptr<ModelSession> session_;
  std::unique_ptr<FactFinder> finder_;
  std::unique_ptr<Classifier> classifier_;
};

}  // namespace

Status check_can_score(const federation::FederationConfig& config) {
  if (!model::is_hospital_part(config.model.path)) return {};
  return Error{Errc::unsupported,
               "evaluation runs locally, but model.path is only the client part of the model; give "
               "the whole model to take part in it"};
}

Result<federation::UnitCounts> score_units(const federation::FederationConfig& config,
                                           model::LoraAdapter adapter,
                                           const federation::ScoredUnits& units,
                                           const std::atomic<bool>& stop,
                                           const std::function<void(std::size_t done)>& on_unit) {
  UnitCounter counter{config, stop};
  HIPPOCRYPT_TRY_VOID(counter.open(std::move(adapter)));
  federation::UnitCounts counts;
  for (const auto& unit : units) {
    counts.push_back(counter.count(unit));
    HIPPOCRYPT_TRY_VOID(counter.verdict());
    on_unit(counts.size());
    if (stop) return Error{Errc::cancelled, "stopped during an evaluation"};
  }
  return counts;
}

std::vector<notes::Note> notes_to_score(const federation::FederationConfig& config,
                                        const model::Tokenizer& tokenizer,
                                        std::span<const notes::Note> unit) {
  std::multimap<Hash256, const notes::Note*> answered;
  for (const notes::Note& note : unit) {
    if (notes::has_answer(note, config.task))
      answered.emplace(sha256(as_bytes(notes::document_of(note, config.task))), &note);
  }
  std::vector<notes::Note> scored;
  std::size_t tokens = 0;
  for (const auto& [hash, note] : answered) {
    if (tokens >= config.training.max_patient_tokens) break;
    const auto ids = tokenizer.encode(notes::document_of(*note, config.task));
    if (!ids) continue;
    tokens += ids->size();
    scored.push_back(*note);
  }
  return scored;
}

void add_label_counts(const federation::CountLayout& layout, const LabelCase& note,
                      std::span<float> counts) {
  if (layout.kind == CountKind::confusion) {
    counts[note.truth.front() * layout.labels + note.chosen.front()] += 1;
    return;
  }
  for (const std::size_t label : note.chosen)
    counts[3 * label + (std::ranges::binary_search(note.truth, label) ? 0 : 1)] += 1;
  for (const std::size_t label : note.truth) {
    if (!std::ranges::binary_search(note.chosen, label)) counts[3 * label + 2] += 1;
  }
}

}  // namespace hippocrypt::app
