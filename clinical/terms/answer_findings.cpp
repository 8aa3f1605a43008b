#include "clinical/terms/answer_findings.hpp"

#include <algorithm>
#include <map>

#include "clinical/terms/term_list.hpp"
#include "task/answers/exchange.hpp"
#include "task/config/note_words.hpp"
#include "task/notes/negation_cues.hpp"
#include "task/notes/pattern_places.hpp"

namespace hippocrypt::task {
namespace {

/// Says for each finding of a text whether any of its mentions affirms it.
using StatedFindings = std::map<std::string, bool>;

/// Returns the part of a sentence in which a negation reaches the byte `at`.
notes::TextPlace clause_around(std::string_view text, notes::TextPlace sentence, std::size_t at) {
  static const RE2 semicolon{";"};
  const std::string_view words = text_at(text, sentence);
  std::vector<std::size_t> ends = notes::contrast_ends(words);
  for (const notes::TextPlace mark : notes::matched_places(words, semicolon))
    ends.push_back(mark.end);
  notes::TextPlace clause = sentence;
  for (const std::size_t offset : ends) {
    const std::size_t end = sentence.begin + offset;
    if (end <= at) {
      clause.begin = std::max(clause.begin, end);
    } else {
      clause.end = std::min(clause.end, end);
    }
  }
  return clause;
}

/// A negating word denies all that follows it in its clause. It denies what stands before it only
/// in "effusion: absent" and "effusion is not seen".
bool is_denied_at(std::string_view text, notes::TextPlace clause, notes::TextPlace mention) {
  static const WordHash word_not = read_note_words("not").words.front();
  const auto is_negating = [](WordHash word) {
    return std::ranges::count(negating_words(), word) > 0;
  };
  const NoteWords before = read_note_words(text_at(text, {clause.begin, mention.begin}));
  if (std::ranges::any_of(before.words, is_negating)) return true;
  const NoteWords after =
      read_note_words(text_at(text, {mention.end, std::max(mention.end, clause.end)}));
  if (after.words.empty() || after.words.size() > 3) return false;
  return is_negating(after.words.back()) || std::ranges::count(after.words, word_not) > 0;
}

/// Reads check boxes and signs, as in "[ ] effusion" and "edema (-)". They win over words.
bool is_affirmed_in(std::string_view text, notes::TextPlace sentence, notes::TextPlace mention) {
  for (const auto& [place, is_denied] : notes::signed_places(text_at(text, sentence))) {
    if (sentence.begin + place.begin < mention.end && mention.begin < sentence.begin + place.end)
      return !is_denied;
  }
  return !is_denied_at(text, clause_around(text, sentence, mention.begin), mention);
}

StatedFindings findings_in(const ListedFindings& list, std::string_view text) {
  StatedFindings stated;
  std::vector<notes::Sentence> sentences = notes::find_structure(text);
  for (const notes::Mention& mention : list.terms->find(text, sentences)) {
    const notes::TextPlace place = mention.span();
    notes::TextPlace sentence = place;
    for (const notes::Sentence& one : sentences) {
      if (one.place.begin <= place.begin && place.begin < one.place.end) sentence = one.place;
    }
    const std::string code = list.code_of(mention);
    stated[code.empty() ? mention.term : code] |= is_affirmed_in(text, sentence, place);
  }
  return stated;
}

bool affirms(const StatedFindings& stated, const std::string& finding) {
  const auto found = stated.find(finding);
  return found != stated.end() && found->second;
}

void count_answer_findings(const ListedFindings& list, const Exchange& exchange,
                           std::string_view answer, FindingCounts& counts) {
  const StatedFindings written = findings_in(list, answer);
  const StatedFindings wanted = findings_in(list, exchange.reference);
  for (const auto& [finding, is_affirmed] : wanted) {
    if (!is_affirmed) continue;
    if (affirms(written, finding)) {
      ++counts.right;
    } else {
      ++(written.contains(finding) ? counts.negated : counts.missed);
    }
  }
  StatedFindings given;
  for (const model::ChatMessage& message : exchange.asked) {
    for (const auto& [finding, is_affirmed] : findings_in(list, message.content))
      given[finding] |= is_affirmed;
  }
  for (const auto& [finding, is_affirmed] : written) {
    if (!is_affirmed || affirms(wanted, finding)) continue;
    ++(affirms(given, finding) ? counts.extra : counts.invented);
  }
}

}  // namespace

double FindingCounts::f1() const {
  const std::size_t of_both = 2 * right + missed + negated + extra + invented;
  return right == 0 ? 0 : 2 * static_cast<double>(right) / static_cast<double>(of_both);
}

FindingCounts count_findings(const ListedFindings& list, const ScoredModel& answered) {
  FindingCounts counts;
  for (std::size_t i = 0; i < answered.documents.size(); ++i) {
    count_answer_findings(list, last_exchange(*answered.documents[i].note, answered.request.task),
                          answered.predictions[i].answer, counts);
  }
  return counts;
}

}  // namespace hippocrypt::task
