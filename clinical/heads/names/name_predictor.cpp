#include "clinical/heads/names/name_predictor.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "base/text.hpp"
#include "clinical/classification/label_task.hpp"
#include "clinical/heads/head_loss.hpp"
#include "clinical/heads/names/name_head.hpp"
#include "clinical/heads/names/name_matcher.hpp"
#include "clinical/heads/trained_head.hpp"
#include "task/notes/full_stops.hpp"
#include "task/notes/structure.hpp"

namespace hippocrypt::task {

struct NameModel {
  NameModel(TaskConfig learned, std::span<const float> values)
      : task{std::move(learned)}, head{task, values} {}

  TaskConfig task;
  NameHead head;
  NameMatcher matcher{task};
  std::vector<LabelField> fields = label_fields(task);
};

/// A case reads its notes again, because keeping their matches would take more than their text.
struct NameReading {
  std::shared_ptr<const NameModel> model;
  const notes::Note* note;
  std::string_view text;
};

namespace {

/// A sentence stands out if it adds so much to a label's logit, beyond the mean of its rivals.
constexpr float least_evidence = 2;
constexpr std::size_t explained_rivals = 3;
/// The large steps of a head with counted words make it too sure of its best value. Dividing its
/// logits by this calibrates it on development splits, from epsilon 1 to training without noise.
constexpr float counted_words_temperature = 1.15F;

struct EvidenceSearch {
  Evidence best;
  std::size_t field = 0;
  float score = least_evidence;
  std::size_t note = 0;
};

/// Begins a search for each chosen label, and for the likeliest ones of each field.
std::vector<EvidenceSearch> explained_labels(const NameModel& model, const Prediction& answer) {
  std::vector<EvidenceSearch> searches;
  for (std::size_t f = 0; f < model.fields.size(); ++f) {
    const auto own = model.fields[f].of(answer.probabilities);
    std::vector<double> rest{own.begin(), own.end()};
    for (std::size_t rank = 0; rank < rest.size(); ++rank) {
      const auto likeliest = std::ranges::max_element(rest);
      if (rank >= explained_rivals && *likeliest <= answer.label_threshold) break;
      searches.push_back(
          {{model.fields[f].first + static_cast<std::size_t>(likeliest - rest.begin())}, f});
      *likeliest = -1;
    }
  }
  return searches;
}

std::uint64_t doubtful_fields(const NameModel& model, const Prediction& answer,
                              const NameMatches& matches) {
  std::uint64_t doubtful = 0;
  for (std::size_t f = 0; f < model.fields.size(); ++f) {
    const LabelField& field = model.fields[f];
    for (const std::size_t i : chosen_labels(answer, field)) {
      if (is_in_doubt(model.task, field, field.first + i, matches))
        doubtful |= std::uint64_t{1} << f;
    }
  }
  return doubtful;
}

/// Returns whether only a line break or an abbreviation ends the text before this place.
bool may_continue(std::string_view note, std::size_t place) {
  const std::size_t last = note.substr(0, place).find_last_not_of(" \t\r\n");
  if (last == note.npos || after_spaces(note.substr(place)).empty()) return false;
  if (note[last] == '.') return notes::ends_in_leading_abbreviation(note.substr(0, last));
  return note[last] != '!' && note[last] != '?';
}

/// Extends a part of a note to whole sentences. The matcher ends its own at most line breaks, which
/// can part a name from its negation. Finding `sentences` takes as long as classifying, so that is
/// done only where one may continue, and once.
std::string_view whole_sentences(std::string_view part, std::string_view note,
                                 std::vector<notes::Sentence>& sentences) {
  const auto begin = static_cast<std::size_t>(part.data() - note.data());
  notes::TextPlace place{begin, begin + part.size()};
  if (!may_continue(note, place.begin) && !may_continue(note, place.end)) return part;
  if (sentences.empty()) sentences = notes::find_structure(note);
  for (const notes::Sentence& sentence : sentences) {
    if (sentence.place.end > place.begin && sentence.place.begin < place.end)
      place = {std::min(place.begin, sentence.place.begin),
               std::max(place.end, sentence.place.end)};
  }
  return text_at(note, place);
}

/// Takes the weight of training out of the odds and out of the threshold, so that the same labels
/// are chosen.
void correct_odds(const NameModel& model, std::span<float> logits, Prediction& result) {
  for (const LabelField& field : model.fields) {
    if (!field.multi_label) continue;
    for (float& logit : field.of(logits)) logit -= std::log(positive_name_weight);
  }
  result.label_threshold = 1 / (1 + double{positive_name_weight});
}

void calibrate(const NameModel& model, std::span<float> logits) {
  if (!counts_words(model.task) || !model.task.selected_words) return;
  for (const LabelField& field : model.fields) {
    if (field.multi_label) continue;
    for (float& logit : field.of(logits)) logit /= counted_words_temperature;
  }
}

void answer_by_names(std::span<const NameReading* const> notes, Prediction& result) {
  const NameModel& model = *notes.front()->model;
  std::vector<MatchedText> texts;
  std::vector<const NameMatches*> of_notes;
  texts.reserve(notes.size());
  of_notes.reserve(notes.size());
  for (const NameReading* note : notes)
    of_notes.push_back(&texts.emplace_back(model.matcher.match(note->text)).matches);
  const NameMatches of_case = matches_of_case(model.task, of_notes);
  std::vector<float> logits = result.logits;
  model.head.add_logits(of_case, logits);
  if (!model.task.keeps_weighted_odds) correct_odds(model, logits, result);
  calibrate(model, logits);
  result.probabilities = label_probabilities(model.task, logits);
  result.doubtful_fields = doubtful_fields(model, result, of_case);
  std::vector<EvidenceSearch> searches = explained_labels(model, result);
  std::vector<float> means(model.fields.size());
  for (std::size_t n = 0; n < notes.size(); ++n) {
    const auto compare = [&](std::string_view sentence, std::span<const float> added) {
      for (std::size_t f = 0; f < means.size(); ++f) {
        const auto own = model.fields[f].of(added);
        if (!model.fields[f].multi_label)
          means[f] = std::reduce(own.begin(), own.end()) / static_cast<float>(own.size());
      }
      for (EvidenceSearch& search : searches) {
        const float score = added[search.best.label] - means[search.field];
        if (score > search.score)
          search = {{search.best.label, notes[n]->note, sentence}, search.field, score, n};
      }
    };
    model.head.score_sentences(texts[n], of_case, compare);
  }
  std::vector<std::vector<notes::Sentence>> sentences(notes.size());
  for (EvidenceSearch& search : searches) {
    if (search.best.text.empty()) continue;
    const std::string_view text = notes[search.note]->text;
    search.best.text = whole_sentences(search.best.text, text, sentences[search.note]);
    result.evidence.push_back(search.best);
  }
}

class NamePredictor final : public Predictor {
 public:
  NamePredictor(TaskModel& model, const Request& request)
      : model_{std::make_shared<const NameModel>(model.task(), model.name_values())} {
    if (model_->head.reads_states()) linear_ = make_head_predictor(model, request);
    for (std::size_t label = 0; label < model.task().labels.size(); ++label)
      biases_.push_back(model.trained_head()->row(label).back());
  }

  Result<Predictions> predict(std::span<const Document> documents, ProgressListener& progress,
                              const std::atomic<bool>& stop) override {
    Predictions results(documents.size());
    if (linear_) {
      HIPPOCRYPT_TRY(results, linear_->predict(documents, progress, stop));
    }
    for (std::size_t d = 0; d < documents.size(); ++d) {
      if (stop) return Error{Errc::cancelled, "interrupted"};
      complete(documents[d], results[d]);
    }
    if (!linear_) progress.advance_tokens(documents.size(), 0);
    return results;
  }

 private:
  /// Names are sought in the whole note, so that is its one window.
  void complete(const Document& document, Prediction& result) const {
    const std::string_view text = document.text;
    const bool is_blank = linear_ ? result.windows == 0 : after_spaces(text).empty();
    if (is_blank && !document.needs_answer) return;
    if (result.logits.empty()) result.logits = biases_;
    const auto reading =
        std::make_shared<const NameReading>(NameReading{model_, document.note, text});
    answer_by_names(std::array{reading.get()}, result);
    if (is_blank) return;
    result.reading = reading;
    result.windows = 1;
    if (!linear_)
      result.pooled_tokens = 1 + static_cast<std::size_t>(std::ranges::count(text, ' '));
    result.by_window = {{{0, text.size()}, result.pooled_tokens}};
    if (!document.needs_answer) result.by_window.front().probabilities = result.probabilities;
  }

  std::shared_ptr<const NameModel> model_;
  std::unique_ptr<Predictor> linear_;
  std::vector<float> biases_;
};

}  // namespace

std::unique_ptr<Predictor> make_name_predictor(TaskModel& model, const Request& request) {
  return std::make_unique<NamePredictor>(model, request);
}

bool answer_case_by_names(std::span<const Prediction> notes, Prediction& all) {
  std::vector<const NameReading*> readings;
  for (const Prediction& note : notes) {
    if (note.reading) readings.push_back(note.reading.get());
  }
  if (readings.empty()) return false;
  if (notes.size() > 1) {
    answer_by_names(readings, all);
  } else {
    all.probabilities = notes.front().probabilities;
    all.label_threshold = notes.front().label_threshold;
    all.evidence = notes.front().evidence;
    all.doubtful_fields = notes.front().doubtful_fields;
  }
  return true;
}

}  // namespace hippocrypt::task
