#include "app/inference/extraction/fact_table.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>
#include <utility>

#include "app/common/text_table.hpp"
#include "notes/fact_place.hpp"
#include "notes/facts.hpp"

namespace hippocrypt::app {
namespace {

/// One found fact as a row of a table.
struct FactRow {
  std::string patient, note;
  notes::Fact fact;
  std::optional<notes::TextPlace> place;  ///< in characters; nothing: the note does not hold it
};

/// Looks for the fact in the text of its note.
FactRow fact_row(std::string patient, std::string note, notes::Fact fact, std::string_view text) {
  auto place = notes::find_value(text, fact.value);
  if (place) {
    const std::size_t begin = display_width(text.substr(0, place->begin));
    place = {begin, begin + display_width(text.substr(place->begin, place->end - place->begin))};
  }
  return {std::move(patient), std::move(note), std::move(fact), place};
}

std::string fact_as_csv(const FactRow& row) {
  const std::string place =
      row.place ? fmt::format("{},{},yes", row.place->begin, row.place->end) : ",,no";
  return fmt::format("{},{},{},{},{}", csv_text_cell(row.patient), csv_text_cell(row.note),
                     csv_text_cell(row.fact.kind), csv_text_cell(row.fact.value), place);
}

std::string fact_as_json(const FactRow& row) {
  nlohmann::ordered_json json{
      {"patient", row.patient},          {"note", row.note}, {"kind", row.fact.kind},
      {"value", row.fact.value},         {"begin", nullptr}, {"end", nullptr},
      {"in_note", row.place.has_value()}};
  if (row.place) {
    json["begin"] = row.place->begin;
    json["end"] = row.place->end;
  }
  return json.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

}  // namespace

Result<std::vector<std::string>> fact_rows(std::span<const notes::Note> some, bool has_patients,
                                           FactFormat format, FactFinder& finder,
                                           ProgressListener& progress,
                                           const std::atomic<bool>& stop,
                                           ExtractionTotals& totals) {
  std::vector<FactQuestion> questions;
  for (const notes::Note& note : some) {
    questions.push_back({note.prompt.empty() ? whole_text(note) : question_of(note.prompt).text});
  }
  HIPPOCRYPT_TRY(const auto answers, finder.find(questions, progress, stop));
  std::vector<std::string> rows;
  for (std::size_t i = 0; i < some.size(); ++i) {
    totals.divided += answers[i].parts > 1 ? 1U : 0U;
    totals.unanswered += answers[i].parts == 0 ? 1U : 0U;
    totals.empty += answers[i].parts > 0 && answers[i].facts.empty() ? 1U : 0U;
    for (const notes::Fact& fact : answers[i].facts) {
      const FactRow row = fact_row(has_patients ? some[i].patient_id : "", some[i].note_id, fact,
                                   questions[i].text);
      ++totals.facts;
      totals.unplaced += row.place ? 0U : 1U;
      rows.push_back(format == FactFormat::csv ? fact_as_csv(row) : fact_as_json(row));
    }
  }
  return rows;
}

}  // namespace hippocrypt::app
