#pragma once
// Turns a document and its annotations into the sequences that a declared task learns from.

#include <cstddef>
#include <vector>

#include "federation/client/data/hospital_data.hpp"
#include "federation/common/run_settings.hpp"

namespace hippocrypt::federation {

/// Returns one sequence of at most `max_tokens` for each window of the note: the prompt of
/// codec.task, and the answer for that window. It returns none for a note without the annotations
/// that the task needs. What is left out is counted in `report`. Errors: the tokenizer's.
Result<std::vector<TokenSequence>> task_windows(const notes::Note& note, const TextCodec& codec,
                                                LossTokens loss, std::size_t max_tokens,
                                                DataReport& report);

/// Returns a hash of all windows with their answers, in any order, as a setting that a resumed run
/// compares. The fingerprint of the notes covers neither labels nor spans.
Setting windows_setting(const std::vector<DataUnit>& units);

}  // namespace hippocrypt::federation
