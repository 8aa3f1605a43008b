#include "task/notes/prompt_pair.hpp"

#include <utility>

#include "task/notes/facts.hpp"

namespace hippocrypt::notes {

PromptPair prompt_pair(const Note& note) {
  const Annotations& known = note.known();
  if (!known.has_facts) return {note.prompt, note.text};
  return {note.text + std::string{facts_question},
          known.wording.empty() ? print_facts(known.facts) : known.wording};
}

void set_prompt_pair(Note& note, PromptPair pair) {
  Annotations known{note.known().mentions, note.known().labels};
  if (pair.prompt.ends_with(facts_question)) {
    if (auto facts = parse_facts(pair.completion)) {
      known.has_facts = true;
      known.facts = std::move(*facts);
      if (print_facts(known.facts) != pair.completion) known.wording = pair.completion;
      pair = {"", pair.prompt.substr(0, pair.prompt.size() - facts_question.size())};
    }
  }
  note.prompt = std::move(pair.prompt);
  note.text = std::move(pair.completion);
  note.annotate(std::move(known));
}

}  // namespace hippocrypt::notes
