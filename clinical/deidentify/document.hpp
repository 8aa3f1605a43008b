#pragma once
// One text while it is searched, and what was found so far. The finders below add to it.

#include <cstddef>
#include <string_view>
#include <vector>

#include "clinical/deidentify/cues.hpp"
#include "clinical/deidentify/rules.hpp"
#include "clinical/deidentify/span.hpp"
#include "clinical/deidentify/tokens.hpp"

namespace hippocrypt::privacy {

struct Document {
  std::string_view text;  ///< normalised
  const Lexicon& lexicon;
  TokenizedText tokenized;
  std::vector<Cue> cues;
  std::vector<Span> found;                     ///< in offsets of `text`
  std::vector<bool> taken;                     ///< by token: inside something found
  std::vector<std::uint32_t> cue_before = {};  ///< by token: 1 + the last cue that ends before it
  WorkCount work;

  Document(std::string_view normalized, const Lexicon& words);

  const std::vector<Token>& tokens() const { return tokenized.tokens; }
  std::string_view written(const Token& token) const {
    return text.substr(token.begin, token.end - token.begin);
  }
  /// The first token that ends after `offset`.
  std::size_t token_at(std::size_t offset) const;
  void add(Span span);
  /// Does not extend the span to whole tokens, which are clauses in scripts without spaces.
  void add_exactly(const Span& span);
  /// From the first to the last of these tokens.
  void add_tokens(std::size_t first, std::size_t last, Category category, double score,
                  std::string_view rule);
  /// Whether token `i` tells of a person before it: was, has, reports.
  bool tells_of_a_person(std::size_t i) const;
  /// Whether a cue of `kind` ends at most `reach` tokens before token `at`.
  bool has_cue_before(std::size_t at, CueKind kind, std::size_t reach) const;
};

/// The base of finders that look at the tokens around one.
class TokenFinder {
 protected:
  explicit TokenFinder(Document& document)
      : document_{document}, tokens_{document.tokens()}, caps_{document.tokenized.all_caps} {}

  const Token* at(std::size_t i) const { return i < tokens_.size() ? &tokens_[i] : nullptr; }
  /// Whether there is a token `i`, and it is one of the marks.
  bool is_mark(std::size_t i, std::string_view marks) const {
    return i < tokens_.size() && tokens_[i].is_mark_of(marks);
  }

  Document& document_;
  const std::vector<Token>& tokens_;
  const bool caps_;
};

/// Patterns with their context.
void find_by_rules(Document& document);
/// Applies only the patterns that hold in any language.
void find_by_neutral_rules(Document& document);
/// Days without a year, as numbers: 3/4, 04-15, 15.4.
void find_days(Document& document);
/// Numbers and codes after a word that says what they are.
void find_by_cues(Document& document);
/// Segments of HL7 v2 (PID, NK1, PV1 ...), by field.
void find_in_hl7(Document& document);
/// Rows under a header whose titles say what the columns hold; | or tab between them.
void find_in_tables(Document& document);
/// Cities, counties, hospitals and schools.
void find_places(Document& document);

}  // namespace hippocrypt::privacy
