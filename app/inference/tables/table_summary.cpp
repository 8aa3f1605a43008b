#include "app/inference/tables/table_summary.hpp"

#include <fmt/format.h>

#include "app/inference/tables/table_kind.hpp"
#include "app/inference/writers/answer_columns.hpp"
#include "base/text.hpp"
#include "clinical/extraction/assertion.hpp"

namespace hippocrypt::app {
namespace {

void count_mentions(const NoteResult& result, TableCounts& counts) {
  counts["facts"] += result.mentions.size();
  counts["below_threshold"] += result.below_threshold;
  for (const notes::Mention& mention : result.mentions) {
    if (mention.assertion == task::unknown_assertion) ++counts["unknown_assertion"];
    if (mention.confidence < task::forced_fact_confidence) ++counts["forced"];
    if (!mention.place) ++counts["unplaced"];
    if (mention.code) ++counts["coded"];
    if (!mention.rival_codes.empty()) ++counts["ambiguous"];
  }
  if (after_spaces(result.document).empty()) ++counts["empty"];
  if (result.is_unanswered) ++counts["unanswered"];
  if (result.windows > 0 && result.mentions.empty()) ++counts["without_facts"];
  if (result.is_divided) ++counts["divided"];
  if (result.is_cut_short) ++counts["cut_short"];
}

std::string mention_summary(TableCounts& counts) {
  constexpr std::pair<const char*, const char*> phrases[] = {
      {"unplaced", "facts do not stand in their note (in_note: no)"},
      {"below_threshold", "facts below the threshold left out"},
      {"forced", "facts are probably wrong (--threshold 0.001 drops them)"},
      {"unknown_assertion",
       "facts may be negated, as the model was not taught that for their kinds"},
      {"without_facts", "notes without facts"},
      {"empty", "empty notes"},
      {"divided", "notes read in parts, as they are longer than the window"},
      {"cut_short", "notes whose answer was cut short, so facts may be missing"},
      {"unanswered", "notes not read, as the model takes too few tokens"}};
  std::string text = fmt::format("{} notes, {} facts", counts["items"], counts["facts"]);
  for (const auto& [key, words] : phrases) {
    if (counts[key] > 0) text += fmt::format("; {} {}", counts[key], words);
  }
  return text;
}

void count_answer(const task::TaskConfig& task, const NoteResult& result, TableCounts& counts) {
  if (result.answer.empty()) ++counts[result.windows == 0 ? "empty" : "unanswered"];
  if (result.is_input_cut) ++counts["input_cut"];
  if (result.is_cut_short) ++counts["cut_short"];
  if (result.is_loop_cut) ++counts["loop_cut"];
  if (result.before_quotes) ++counts["quoting"];
  if (!new_numbers_of(result, task).empty()) ++counts["new_numbers"];
}

std::string answer_summary(TableCounts& counts) {
  constexpr std::pair<const char*, const char*> phrases[] = {
      {"empty", "empty inputs"},
      {"unanswered", "empty answers"},
      {"input_cut", "inputs were shortened (input_cut)"},
      {"cut_short", "answers were cut at the token limit (answer_cut)"},
      {"loop_cut", "answers were ended where they began to repeat themselves (loop_cut)"},
      {"quoting", "answers have quotes from the sentence selector"},
      {"new_numbers", "answers have a number that is not in their input (new_numbers)"}};
  std::string text = fmt::format("{} notes, {} answers", counts["items"],
                                 counts["items"] - counts["empty"] - counts["unanswered"]);
  for (const auto& [key, words] : phrases) {
    if (counts[key] > 0) text += fmt::format("; {} {}", counts[key], words);
  }
  return text;
}

std::string label_summary(TableCounts& counts, const std::string& per) {
  const std::string items = per == "window" ? "notes" : per + 's';
  std::string text = fmt::format("{} {}, {} windows", counts["items"], items, counts["windows"]);
  if (counts["empty"] > 0) text += fmt::format("; {} {} without text", counts["empty"], items);
  if (counts["unlabelled"] > 0)
    text += fmt::format("; {} {}s with none of the labels", counts["unlabelled"], per);
  if (counts.contains("open")) {
    text +=
        fmt::format("\n{} {} have fields that are left for review, and {} more are random checks",
                    counts["open"], items, counts["checks"]);
  }
  return text;
}

}  // namespace

void count_result(const Pipeline& pipeline, const std::string& per, const NoteResult& result,
                  TableCounts& counts) {
  const RowContent rows = table_kind(pipeline).rows;
  if (rows == RowContent::answers) return count_answer(pipeline.task(), result, counts);
  if (rows == RowContent::mentions) return count_mentions(result, counts);
  counts["windows"] += result.windows;
  const bool is_open = std::ranges::count(result.open_fields, true) > 0;
  if (pipeline.models().triage) counts["open"] += is_open ? 1U : 0U;
  if (result.is_check && !is_open) ++counts["checks"];
  if (result.probabilities.empty()) {
    ++counts["empty"];
  } else if (per == "window") {
    for (const auto& labels : result.window_labels) {
      if (labels.empty()) ++counts["unlabelled"];
    }
  } else if (result.labels.empty() && !is_open) {
    ++counts["unlabelled"];
  }
}

std::string table_summary(const Pipeline& pipeline, const std::string& per, TableCounts counts) {
  const RowContent rows = table_kind(pipeline).rows;
  if (rows == RowContent::answers) return answer_summary(counts) + '\n';
  std::string text =
      rows == RowContent::labels ? label_summary(counts, per) : mention_summary(counts);
  if (per != "patient" && counts["without_patient"] > 0)
    text += fmt::format("; {} notes without a patient", counts["without_patient"]);
  if (const auto& coder = pipeline.models().coder) {
    text += fmt::format("\n{} of {} facts have a code, from {} terms", counts["coded"],
                        counts["facts"], coder->terminology().term_count());
    if (counts["ambiguous"] > 0)
      text += fmt::format("; {} are ambiguous and have none, as several codes fit equally well",
                          counts["ambiguous"]);
  }
  return text + '\n';
}

}  // namespace hippocrypt::app
