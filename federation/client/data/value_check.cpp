#include "federation/client/data/value_check.hpp"

#include <fmt/format.h>

#include "base/file.hpp"
#include "base/utf8.hpp"
#include "clinical/classification/unlisted_values.hpp"
#include "task/answers/exchange.hpp"
#include "task/config/answer_form.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/reading/option_help.hpp"

namespace hippocrypt::federation {
namespace {

/// A new cohort may be tiny, and a few patients must not decide whether their hospital takes part.
constexpr std::size_t least_unfit_cases = 10;

std::string how_to_map_values() {
  return "to have a table of spellings proposed, name a new file with " +
         notes::how_to_set("value_map", "values.csv");
}

/// Such answers teach the model to leave their fields blank.
Status check_answers_fit(const task::TaskConfig& task, const HospitalConfig& hospital,
                         std::span<const notes::Note> notes) {
  if (task.answer_values->empty()) return {};
  std::map<std::string, std::size_t> notes_of_answer;
  for (const notes::Note& note : notes)
    ++notes_of_answer[task::last_exchange(note, task).reference];
  for (const auto& unlisted : unlisted_answers(task::AnswerForm{task}, notes_of_answer)) {
    if (!unlisted.are_most || unlisted.notes < least_unfit_cases) continue;
    return Error{
        Errc::invalid_config,
        fmt::format(
            "{}: most answers have a value of '{}' that task.answer_values does not list, so "
            "the run does not start and nothing is charged; export the listed codes or names",
            hospital.name, shown(unlisted.field))};
  }
  return {};
}

}  // namespace

std::vector<Notice> unlisted_value_warnings(const task::TaskConfig& task,
                                            std::span<const notes::Note> notes) {
  std::vector<Notice> warnings;
  for (const task::UnlistedValues& one : task::unlisted_values(notes, task)) {
    warnings.push_back(Notice::warning(
        "labels_left_out",
        fmt::format("{}, which is left out; {}", one.describe(), how_to_map_values())));
  }
  return warnings;
}

Status check_values_fit(const FederationConfig& config, const HospitalNotes& own) {
  const bool is_charged = config.privacy.ledger == LedgerPlace::dataset;
  const HospitalConfig& hospital = config.hospitals[own.index];
  if (!config.task.labels.empty())
    HIPPOCRYPT_TRY_VOID(notes::check_labels_are_settled(own.file.report, hospital.notes_name()));
  for (const task::UnlistedValues& one : task::unlisted_values(own.file.notes, config.task)) {
    const std::size_t unfit = is_charged && !one.field.multi_label ? one.lost : one.misspelled;
    if (2 * unfit <= one.cases || unfit < least_unfit_cases) continue;
    return Error{Errc::invalid_config,
                 fmt::format("{}: {}, so the run does not start and nothing is charged; {}",
                             hospital.name, one.describe(), how_to_map_values())};
  }
  return check_answers_fit(config.task, hospital, own.file.notes);
}

Error propose_value_map(const task::TaskConfig& task, std::span<const notes::Note> notes,
                        const std::string& path) {
  std::vector<notes::ValueSpelling> rows;
  for (const task::UnlistedValues& one : task::unlisted_values(notes, task))
    rows.insert(rows.end(), one.spellings.begin(), one.spellings.end());
  if (rows.empty()) {
    return {Errc::invalid_config,
            path + " does not exist, and all values fit the task; leave the value map out"};
  }
  const Status written = write_file_atomically(path, as_bytes(notes::ValueMap::table_of(rows)));
  if (!written) return written.error();
  return {Errc::invalid_config,
          fmt::format("{} did not exist, and now has a proposal for {} spellings; check its column "
                      "'value', where a blank means not recorded, and run this command again",
                      path, rows.size())};
}

}  // namespace hippocrypt::federation
