#include "clinical/heads/structured_windows.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "task/notes/line_breaks.hpp"
#include "task/notes/sentence_marks.hpp"
#include "task/notes/structure.hpp"

namespace hippocrypt::task {
namespace {

using notes::text_at;

/// A longer heading is read from its end.
constexpr std::size_t most_heading_words = 24;

/// Holds a sentence as the encoder reads it, however it was wrapped.
struct FlowedSentence {
  std::string text;
  notes::TextPlace own;                ///< in `text`, between the heading and an added full stop
  std::vector<std::size_t> origins;    ///< for each byte of `own`, that of the document
  std::vector<std::size_t> contrasts;  ///< where words such as "but" end in `text`

  FlowedSentence(std::string_view document, const notes::Sentence& sentence, bool spaces_labels) {
    std::string_view heading = text_at(document, sentence.heading);
    for (std::size_t words = 0; words < most_heading_words && !heading.empty(); ++words) {
      const std::string_view word = notes::last_word(heading);
      text.insert(0, std::string{word} + (words > 0 || word.ends_with(':') ? " " : ": "));
      heading = notes::trim_spaces(heading.substr(0, heading.size() - word.size()));
    }
    own.begin = text.size();
    for (std::size_t at = sentence.place.begin; at < sentence.place.end;) {
      const std::size_t gap = notes::leading_spaces(text_at(document, {at, sentence.place.end}));
      if (gap == 0 || !joins_word(document.substr(at, gap))) {
        text += gap == 0 ? document[at] : ' ';
        origins.push_back(at);
      }
      if (spaces_labels && at + 1 < sentence.place.end && is_tight_label(document[at + 1])) {
        text += ' ';
        origins.push_back(at + 1);
      }
      at += std::max<std::size_t>(gap, 1);
    }
    own.end = text.size();
    // An item then looks like the sentences that the encoder was pretrained on.
    if (is_alnum(text.back()) || text.back() == ')') text += '.';
  }

  /// "Age:33" is read as "Age: 33", for which many tokenizers have other tokens.
  bool is_tight_label(char next) const {
    if (text.size() < 2 || !text.ends_with(':')) return false;
    return is_lower(to_lower(text[text.size() - 2])) &&
           (is_digit(next) || is_lower(to_lower(next)));
  }

  /// A line may be wrapped behind the hyphen of "drug-induced".
  bool joins_word(std::string_view gap) const {
    return gap.find_first_of("\r\n") != gap.npos && text.size() >= 2 && text.ends_with('-') &&
           is_alnum(text[text.size() - 2]);
  }

  /// Takes a place in `text` that begins in `own`.
  notes::TextPlace in_document(notes::TextPlace place) const {
    const std::size_t begin = origins[place.begin - own.begin];
    if (place.begin == place.end) return {begin, begin};
    return {begin, origins[std::min(place.end, own.end) - 1 - own.begin] + 1};
  }
};

using Words = std::span<const Word>;

std::size_t tokens_of_words(Words words) {
  return words.empty() ? 0 : words.back().token_end - words.front().token;
}

/// Divides what is too long at the break nearest to its middle: behind a clause, else at a space.
std::vector<Words> halved_runs(std::string_view text, Words words, std::size_t limit) {
  std::vector<Words> runs, open{words};
  while (!open.empty()) {
    const Words run = open.back();
    open.pop_back();
    if (tokens_of_words(run) <= limit) {
      runs.push_back(run);
      continue;
    }
    const auto merit = [&](std::size_t w) {
      const std::size_t end = run[w - 1].place.end;
      const std::size_t shorter =
          std::min(tokens_of_words(run.first(w)), tokens_of_words(run.subspan(w)));
      const bool is_space = end < run[w].place.begin && 8 * shorter >= tokens_of_words(run);
      const bool is_clause = is_space && end > 0 && (text[end - 1] == ',' || text[end - 1] == ';');
      return std::tuple{is_clause, is_space, shorter};
    };
    std::size_t middle = 1;
    for (std::size_t w = 2; w < run.size(); ++w) middle = merit(w) > merit(middle) ? w : middle;
    open.insert(open.end(), {run.subspan(middle), run.first(middle)});
  }
  return runs;
}

class SentenceWindows {
 public:
  SentenceWindows(std::string_view document, const FlowedSentence& sentence,
                  std::span<const model::LocatedToken> tokens, WordWindows& cut)
      : document_{document}, sentence_{sentence}, tokens_{tokens}, cut_{cut} {}

  /// The heading takes up to a quarter of a window. In the later windows of a long sentence, its
  /// first words fill that quarter, so that "denies" reaches to the end of any list. Behind a
  /// contrast, the words from there on fill it.
  void add(std::size_t limit) {
    const std::size_t reserve = limit / 4;
    const std::vector<Word> all =
        words_in(sentence_.text, tokens_, WordEnd::also_after_digits, limit - reserve);
    const auto first = std::ranges::find_if(
        all, [&](const Word& word) { return word.place.begin >= sentence_.own.begin; });
    Words heading{all.begin(), first};
    const Words own{first, all.end()};
    while (tokens_of_words(heading) > reserve) heading = heading.subspan(1);
    const std::size_t taken = tokens_of_words(heading);
    if (taken + tokens_of_words(own) <= limit) return add_window(heading, own);
    Words lead = heading;
    const Word* start = heading.data();
    for (const Words run : halved_runs(sentence_.text, own, limit - reserve)) {
      add_window(lead, run);
      for (const Word& word : run) start = is_contrast(word) ? &word : start;
      lead = {start, run.data() + run.size()};
      lead = lead.first(std::min(lead.size(), reserve));
      while (tokens_of_words(lead) > reserve) lead = lead.first(lead.size() - 1);
    }
  }

 private:
  bool is_contrast(const Word& word) const {
    return !word.is_blank() && std::ranges::binary_search(sentence_.contrasts, word.place.end);
  }

  bool is_own(const Word& word) const {
    return !word.is_blank() && word.place.begin < sentence_.own.end;
  }

  void add_window(Words context, Words own) {
    const auto visible = std::ranges::find_if(own, [this](const Word& one) { return is_own(one); });
    if (visible == own.end()) return;
    const std::size_t first = cut_.words.size();
    const std::size_t begin = sentence_.in_document(visible->place).begin;
    for (const Word& word : context)
      append(word, {begin, begin}, word.is_blank() ? WordRole::plain : WordRole::context);
    notes::TextPlace before{begin, begin};
    for (const Word& word : own) {
      if (!is_own(word)) {
        append(word, {before.end, before.end}, WordRole::plain);
        continue;
      }
      const notes::TextPlace place = sentence_.in_document(word.place);
      const bool is_cell = notes::begins_cell(document_, before, place);
      append(word, before = place, is_cell ? WordRole::begins_cell : WordRole::plain);
    }
    cut_.windows.emplace_back(first, cut_.words.size());
  }

  void append(const Word& word, notes::TextPlace place, WordRole role) {
    const std::size_t first = cut_.tokens.size();
    for (std::size_t t = word.token; t < word.token_end; ++t) cut_.tokens.push_back(tokens_[t].id);
    cut_.words.push_back({place, first, cut_.tokens.size(), role,
                          word.is_blank() ? '\0' : sentence_.text[word.place.end - 1],
                          is_contrast(word) ? contrast_mark : std::uint8_t{0}});
  }

  std::string_view document_;
  const FlowedSentence& sentence_;
  std::span<const model::LocatedToken> tokens_;
  WordWindows& cut_;
};

void add_signs(const FlowedSentence& flowed, WordWindows& cut) {
  for (const auto& [place, is_denied] : notes::signed_places(text_at(flowed.text, flowed.own))) {
    if (place.begin == place.end) continue;
    const std::size_t shift = flowed.own.begin;
    cut.signs.push_back({flowed.in_document({shift + place.begin, shift + place.end}), is_denied});
  }
}

void mark_details(std::size_t first_window, WordWindows& cut) {
  for (std::size_t w = first_window; w < cut.windows.size(); ++w) {
    std::size_t word = cut.windows[w].first;
    while (cut.words[word].is_blank()) ++word;
    cut.words[word].marks |= detail_mark;
  }
}

}  // namespace

Result<WordWindows> cut_structured_windows(const model::Tokenizer& tokenizer,
                                           std::string_view document, std::size_t limit,
                                           notes::StructureRules rules) {
  const bool is_second = rules != notes::StructureRules::first;
  const std::string plain = notes::with_plain_breaks(document, rules);
  WordWindows cut;
  cut.sentences = notes::find_structure(document, rules);
  for (const notes::Sentence& sentence : cut.sentences) {
    FlowedSentence flowed{plain, sentence, is_second};
    if (is_second) flowed.contrasts = notes::contrast_ends(flowed.text);
    HIPPOCRYPT_TRY(const auto tokens, tokenizer.locate(flowed.text));
    const std::size_t first = cut.windows.size();
    SentenceWindows{plain, flowed, tokens, cut}.add(limit);
    if (!is_second) continue;
    add_signs(flowed, cut);
    mark_details(sentence.is_detail && first > 0 ? first : first + 1, cut);
  }
  return cut;
}

}  // namespace hippocrypt::task
