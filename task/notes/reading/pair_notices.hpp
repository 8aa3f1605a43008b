#pragma once
// Says which columns gave the inputs and their answers, and warns of what may be learned by
// mistake.

#include <vector>
#include "task/notes/note_report.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::notes {

inline constexpr Finding unsettled_answers{
    "without_answer",
    "inputs left out, as their answer is blank (--uncoded none teaches the model to answer with "
    "nothing, and --uncoded unknown confirms that they are left out)",
    true};
inline constexpr Finding unknown_answers{"unknown_answers",
                                         "inputs left out, as their blank answer is unknown", true};
inline constexpr Finding blank_answers{.key = "blank_answers",
                                       .words = "blank answers that mean none",
                                       .differs_in_earlier_run = true};
inline constexpr Finding answer_markup{
    .key = "answer_markup",
    .words = "answers that keep their RTF or HTML (--markup keep lets inputs keep theirs too)",
    .changes_reading = true,
    .differs_in_earlier_run = true};
inline constexpr Finding rejected_answers{
    "rejected_answers", "answers left out, as their label is false (--label none keeps them)",
    true};
inline constexpr Finding doubtful_answers{
    "doubtful_answers",
    "answers that are learned although their label, such as false or 0, may reject them (--where "
    "chooses the rows to learn)"};
inline constexpr Finding learned_prompt_answers{
    "learned_prompt_answers",
    "earlier answers within a prompt that are learned too (give them \"weight\": 0, or use the "
    "task generation with task.reading = 2)"};
inline constexpr Finding json_messages{
    "json_messages",
    "messages whose content is JSON, which is read with its braces and keys (give a string if only "
    "its words are meant)"};

/// Returns PairReport::notices, for a report that already has its fields and findings.
std::vector<Notice> notices_about_pairs(const NoteFileReport& report, const ReadOptions& options);

}  // namespace hippocrypt::notes
