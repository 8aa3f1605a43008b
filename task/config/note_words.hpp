#pragma once
// The words and sentences that name features read. Trained heads depend on these rules, and
// python/adapter/labels.py repeats them, so a change needs a new task.matching.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt::task {

/// Is the hash of a word's stem, without case and accents. Its lowest bit is set for a number.
using WordHash = std::uint64_t;

inline bool is_number_word(WordHash word) { return (word & 1) != 0; }
inline std::uint16_t bucket_of(WordHash word) { return static_cast<std::uint16_t>(word >> 48); }

WordHash hash_of_letters(std::u32string_view letters);

struct WordSentence {
  std::string_view text = {};  ///< without outer white space
  std::size_t end = 0;         ///< Its words end here, and begin where the last sentence's end.
};

/// A code is a letter with digits. The second rules say how each stands in its text.
enum class WordForm : std::uint8_t {
  plain,
  code,
  code_after_p,        ///< "pT2", "ypT2"
  code_after_letters,  ///< "cT2", "LN1"
  code_before_word     ///< "T2-weighted", "T3 vertebra"
};

struct NoteWords {
  std::vector<WordHash> words = {};
  std::vector<WordSentence> sentences = {};  ///< Each has a word.
  std::vector<WordForm> forms = {};          ///< The second rules give one for each word.
  /// With Spelling::keep, these are all words without a final s, and where each ends. A number or a
  /// sign has no letters.
  std::u32string letters = {};
  std::vector<std::size_t> ends = {};

  std::u32string_view letters_of(std::size_t word) const {
    const std::size_t begin = word == 0 ? 0 : ends[word - 1];
    return std::u32string_view{letters}.substr(begin, ends[word] - begin);
  }
};

enum class Spelling : bool { drop, keep };

/// Takes any bytes. "pT3aN0" has the words pt, t3, an and n0. The second rules, `in_context`, also
/// take signs as words, read "pNX" and "pNO" as codes, and leave out options that are not ticked.
NoteWords read_note_words(std::string_view text, bool in_context = false,
                          Spelling spelling = Spelling::drop);

/// Returns the words of a name in their order, without what stands in brackets.
NoteWords read_name_words(std::string_view name, bool in_context);

/// Returns the distinct words of a name, without stop words unless it has no others.
std::vector<WordHash> words_of_name(std::string_view name, bool in_context);

/// Return words such as "of", and words such as "without", after which a name is negated.
const std::vector<WordHash>& stop_words();
const std::vector<WordHash>& negating_words();

}  // namespace hippocrypt::task
