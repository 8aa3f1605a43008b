#include "task/notes/reading/chat_turns.hpp"

#include <algorithm>
#include <utility>

#include "task/notes/note_line.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding empty_turns{.key = "empty_turns",
                              .words = "messages left out, as they or their question are empty",
                              .is_loss = true,
                              .differs_in_earlier_run = true};
constexpr Finding joined_turns{.key = "joined_turns",
                               .words = "messages joined to the last one of the same speaker",
                               .differs_in_earlier_run = true};

}  // namespace

void clean_turns(std::vector<Turn>& turns, const ReadOptions& options, NoteFileReport& report) {
  std::vector<Turn> kept;
  bool lacks_question = false;
  for (Turn& turn : turns) {
    const bool follows_same = !kept.empty() && kept.back().role == turn.role;
    // Without its blank last question, a model would be asked the one before it again.
    const bool is_asked = options.is_verbatim && &turn == &turns.back() && turn.role == Role::user;
    const bool is_empty = is_blank(turn.text) && (!is_asked || follows_same);
    if (turn.role == Role::user) lacks_question = is_empty && !follows_same;
    if (is_empty || (lacks_question && turn.role == Role::assistant)) {
      report.count(empty_turns);
    } else if (follows_same && options.asked.reads_inputs &&
               kept.back().is_learned == turn.is_learned) {
      report.count(joined_turns);
      kept.back().text.append("\n\n").append(turn.text);
    } else {
      kept.push_back(std::move(turn));
    }
  }
  turns = std::move(kept);
}

std::size_t drop_closing_turns(std::vector<Turn>& turns) {
  const auto last = std::ranges::find_last_if(
      turns, [](const Turn& turn) { return turn.role == Role::assistant && turn.is_learned; });
  const std::size_t closing = last.empty() ? 0 : last.size() - 1;
  turns.resize(turns.size() - closing);
  return closing;
}

}  // namespace hippocrypt::notes
