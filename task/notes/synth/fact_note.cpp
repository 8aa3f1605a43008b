#include "task/notes/synth/fact_note.hpp"

#include "hippocrypt/check.hpp"
#include "task/notes/synth/expander.hpp"

namespace hippocrypt::notes {

FactNote read_marks(std::string_view marked) {
  FactNote note;
  std::size_t begin = 0;
  for (std::size_t i = 0; i < marked.size(); ++i) {
    const char c = marked[i];
    const bool after_space =
        note.text.empty() || note.text.back() == ' ' || note.text.back() == '\n';
    if (c == '<') {
      const std::size_t colon = marked.find(':', i);
      HIPPOCRYPT_CHECK(colon != std::string_view::npos, std::string{marked});
      note.facts.push_back({std::string{marked.substr(i + 1, colon - i - 1)}, ""});
      begin = note.text.size();
      i = colon;
    } else if (c == '>') {
      while (note.text.back() == ' ') note.text.pop_back();
      note.facts.back().value = note.text.substr(begin);
    } else if (c != ' ' || !after_space) {
      note.text.push_back(c);
    }
  }
  return note;
}

FactNote write_fact_note(SeededSequence& random, const PatientCase& patient, std::size_t note_index,
                         const FactForm& form, Split split, bool invented) {
  const Facts facts = draw_note_facts(random, patient, note_index);
  std::vector<const Lists*> lists{&patient.group->lists, &patient.speciality->lists};
  if (invented) lists.clear();
  Expander expander{random, facts, lists, invented ? invented_terms() : fact_lists()};
  std::string marked;
  for (const FactPart& part : form.parts) {
    if (random.below(100) >= part.percent) continue;
    const std::vector<std::string>& wordings = part.wordings(split);
    if (!marked.empty()) marked += form.separator;
    marked += expander.expand(wordings[random.below(wordings.size())]);
  }
  return read_marks(marked);
}

}  // namespace hippocrypt::notes
