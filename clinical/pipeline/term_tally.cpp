#include "clinical/pipeline/term_tally.hpp"

#include <fmt/format.h>

#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "clinical/pipeline/term_lists.hpp"
#include "clinical/terms/term_list.hpp"
#include "task/config/assertions.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::app {

void TermTally::add(const notes::Note& note, std::span<const notes::Mention> mentions) {
  ++notes_;
  for (const notes::Mention& mention : mentions) {
    const bool is_listed = mention.found_by == task::found_by_list;
    // An abbreviation counts for its long form, since it may mean something else in other notes.
    const std::string term =
        mention.term.empty() ? notes::single_spaced(mention.value) : mention.term;
    const std::string kind{task::bare_kind(mention.kind)};
    Count& count = (is_listed ? listed_ : new_)
                       .try_emplace({kind, is_listed ? term : lower(term)}, Count{kind, term})
                       .first->second;
    ++count.mentions;
    if (!is_listed) count.patients.insert(std::hash<std::string>{}(note.patient_id));
  }
}

std::vector<const TermTally::Count*> TermTally::by_frequency(const Counts& counts) {
  std::vector<const Count*> all;
  for (const auto& one : counts) all.push_back(&one.second);
  std::ranges::stable_sort(all, std::greater{}, &Count::mentions);
  return all;
}

std::string TermTally::summary() const {
  if (listed_.empty()) return fmt::format("No term of the list is in the {} notes.\n", notes_);
  constexpr std::size_t most_shown = 15;
  std::vector<const Count*> all = by_frequency(listed_);
  all.resize(std::min(all.size(), most_shown));
  TextTable table{{{"term"}, {"kind"}, {"matches", Align::right}}};
  for (const Count* one : all)
    table.add_row({shown(one->spelling), shown(one->kind), std::to_string(one->mentions)});
  return fmt::format(
      "{}These are the most frequent of {} terms that matched in {} notes; --skip-term TERM leaves "
      "one out.\n",
      table.str(), listed_.size(), notes_);
}

std::string TermTally::new_terms(const std::string& origin) const {
  std::string text = fmt::format("term,kind,mentions,patients,vocabulary{}\n",
                                 origin.empty() ? "" : ",hippocrypt_origin");
  for (const Count* one : by_frequency(new_)) {
    text += fmt::format("{},{},{},{},{}{}\n", csv_text_cell(one->spelling),
                        csv_text_cell(one->kind), one->mentions, one->patients.size(),
                        vocabulary_of_notes, origin.empty() ? "" : ',' + csv_text_cell(origin));
  }
  return text;
}

}  // namespace hippocrypt::app
