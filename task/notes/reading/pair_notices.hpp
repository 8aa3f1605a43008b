#pragma once
// Says which columns gave the inputs and their answers, and warns of what may be learned by
// mistake.

#include <vector>
#include "task/notes/note_report.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::notes {

inline constexpr Finding unknown_answers{"unknown_answers",
                                         "inputs left out, as their answer is blank", true};
inline constexpr Finding blank_answers{"blank_answers", "blank answers, which mean none"};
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
