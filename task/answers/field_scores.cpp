#include "task/answers/field_scores.hpp"

#include <ranges>

#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "task/answers/answer_score.hpp"
#include "task/answers/exchange.hpp"
#include "task/scoring/measure.hpp"

namespace hippocrypt::task {

FieldScores::FieldScores(const Task& task, const ScoredModel& scored)
    : task_{task}, form_{scored.request.task}, rows_(form_.fields().size()) {
  const std::vector<AnswerField>& fields = form_.fields();
  if (fields.empty()) return;
  std::vector<KindVote> votes(fields.size());
  for (const Document& document : scored.documents) {
    const std::string reference = last_exchange(*document.note, scored.request.task).reference;
    if (!form_.unlisted_fields(reference).empty()) ++unlisted_references_;
    const std::vector<AnswerPart> parts = form_.split(reference);
    for (std::size_t f = 0; f < fields.size(); ++f) {
      if (fields[f].values.empty()) votes[f].add(parts[f].text);
    }
  }
  for (const KindVote& vote : votes) kinds_.push_back(vote.kind());
}

void FieldScores::add(const ScoredModel& model, nlohmann::ordered_json& entry) {
  for (std::size_t f = 0; f < kinds_.size(); ++f) {
    const bool is_prose = kinds_[f] == AnswerKind::prose;
    const TaskMeasure score =
        measure_of(task_, model, [&](std::size_t i, std::span<double> counts) {
          const Exchange exchange = last_exchange(*model.documents[i].note, model.request.task);
          const std::string_view wanted = form_.split(exchange.reference)[f].text;
          const std::string_view given = form_.split(model.predictions[i].answer)[f].text;
          const double share = is_prose
                                   ? answer_score(AnswerKind::prose, wanted, given)
                                   : static_cast<double>(label_key(wanted) == label_key(given));
          counts[0] += share;
          counts[1] += 1 - share;
        });
    const std::string& name = form_.fields()[f].name;
    const char* const measure = is_prose ? "ROUGE-L" : "accuracy";
    entry["answer_fields"][name] = {
        {"measure", measure}, {"value", score.value}, {"low", score.low}, {"high", score.high}};
    rows_[f].push_back({shown(name), model.name, measure, estimate_text(CountKind::rouge, score)});
  }
}

std::string FieldScores::text() const {
  if (rows_.empty()) return {};
  TextTable table{{{"field"}, {"answers of"}, {"measure"}, {"score", Align::right}}};
  for (const std::vector<std::string>& row : rows_ | std::views::join) table.add_row(row);
  return '\n' + table.str();
}

}  // namespace hippocrypt::task
