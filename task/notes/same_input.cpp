#include "task/notes/same_input.hpp"

#include <fmt/format.h>

namespace hippocrypt::notes {

std::string id_of_input(const Note& note) {
  std::string words;
  const auto add = [&words](std::string_view text) {
    constexpr std::string_view spaces = " \t\n\v\f\r";
    for (std::size_t begin = text.find_first_not_of(spaces); begin != text.npos;) {
      const std::size_t end = text.find_first_of(spaces, begin);
      words.append(text.substr(begin, end - begin)).push_back(' ');
      begin = text.find_first_not_of(spaces, end);
    }
  };
  std::span<const Turn> turns = note.turns;
  while (!turns.empty() && turns.back().role == Role::assistant)
    turns = turns.first(turns.size() - 1);
  for (const Turn& turn : turns) add(turn.text);
  add(note.prompt);
  if (words.empty()) add(note.turns.empty() ? note.text : whole_text(note));
  const Hash256 digest = Sha256{}.add_field(words).finish();
  return "input-" + to_hex(ByteView{digest}.first(8));
}

void TrainedInputs::add(std::span<const Note> notes) {
  for (const Note& note : notes) {
    if (note.split == Split::train) ids_.insert(id_of_input(note));
  }
}

SeenInputs TrainedInputs::count(std::span<const Note> scored, std::optional<Split> split) const {
  SeenInputs seen;
  for (const Note& note : scored) {
    if (split && note.split != *split) continue;
    ++seen.scored;
    seen.trained += ids_.count(id_of_input(note));
  }
  return seen;
}

std::optional<Notice> SeenInputs::warning() const {
  if (trained == 0) return {};
  return Notice::warning("inputs_seen",
                         fmt::format("{} of {} held-out inputs are also among the training inputs, "
                                     "so the scores may be higher than on new inputs",
                                     trained, scored));
}

std::optional<Notice> trained_inputs_warning(std::span<const Note> notes) {
  TrainedInputs trained;
  trained.add(notes);
  return trained.count(notes, Split::heldout).warning();
}

}  // namespace hippocrypt::notes
