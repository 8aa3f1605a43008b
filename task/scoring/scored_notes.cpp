#include "task/scoring/scored_notes.hpp"

#include "task/notes/reading/pair_notices.hpp"

namespace hippocrypt::task {

std::size_t count_unknown_answers(const notes::NoteFileReport& report) {
  return report.count_of(notes::unknown_answers.key) +
         report.count_of(notes::unsettled_answers.key);
}

}  // namespace hippocrypt::task
