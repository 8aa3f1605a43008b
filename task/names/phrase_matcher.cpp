#include "task/names/phrase_matcher.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <ranges>
#include <set>

namespace hippocrypt::task {
namespace {

constexpr std::size_t piece_letters = 4;
/// So many last words are a note's ending, where a short note often has its conclusion.
constexpr std::size_t ending_words = 6;
/// A phrase counts if a sentence has this share of its weight.
constexpr double least_share = 0.45;
/// A phrase of this weight is about two rare words long. The feature for it ends at 1.5.
constexpr double long_phrase_weight = 40, most_phrase_weight = 1.5;

struct SpelledWord {
  WordHash hash = 0;
  std::u32string letters;
};
using SpelledPhrase = std::vector<SpelledWord>;

/// Cuts a name at commas, slashes, "and" and "or", and leaves out brackets, stop words and numbers.
std::vector<SpelledPhrase> phrases_of(std::string_view name) {
  static const std::vector<WordHash> joining = read_note_words("and or y o").words;
  const std::string bare = with_or_between_phrases(name);
  const NoteWords read = read_note_words(bare, true, Spelling::keep);
  std::vector<SpelledPhrase> phrases(1);
  for (std::size_t at = 0; at < read.words.size(); ++at) {
    const WordHash word = read.words[at];
    if (std::ranges::contains(joining, word)) phrases.emplace_back();
    if (!std::ranges::contains(stop_words(), word) && !read.letters_of(at).empty())
      phrases.back().push_back({word, std::u32string{read.letters_of(at)}});
  }
  return phrases;
}

/// Returns the phrases of each name, without the words that many labels have. None is empty.
std::vector<std::vector<SpelledPhrase>> telling_phrases(std::size_t labels,
                                                        std::span<const LabelName> names) {
  std::vector<std::vector<SpelledPhrase>> all;
  std::unordered_map<WordHash, std::set<std::size_t>> labels_of_word;
  for (const LabelName& name : names) {
    all.push_back(phrases_of(name.is_pattern ? "" : name.text));
    for (const SpelledWord& word : all.back() | std::views::join)
      labels_of_word[word.hash].insert(name.label);
  }
  const auto is_common = [&](const SpelledWord& word) {
    return is_common_word(labels_of_word[word.hash].size(), labels);
  };
  for (std::vector<SpelledPhrase>& phrases : all) {
    if (!std::ranges::all_of(phrases | std::views::join, is_common)) {
      for (SpelledPhrase& phrase : phrases) std::erase_if(phrase, is_common);
    }
    std::erase_if(phrases, [](const SpelledPhrase& phrase) { return phrase.empty(); });
  }
  return all;
}

/// Returns the pieces of a phrase's words without their spaces, and its shorter words.
std::set<WordHash> pieces_of(const SpelledPhrase& phrase) {
  std::set<WordHash> pieces;
  std::u32string joined;
  for (const SpelledWord& word : phrase) {
    joined += word.letters;
    if (word.letters.size() < piece_letters) pieces.insert(hash_of_letters(word.letters));
  }
  for (std::size_t at = 0; at + piece_letters <= joined.size(); ++at)
    pieces.insert(hash_of_letters(std::u32string_view{joined}.substr(at, piece_letters)));
  return pieces;
}

}  // namespace

std::string with_or_between_phrases(std::string_view name) {
  // A list that limits the length of its names may lack the closing bracket.
  static const RE2 brackets{R"(\([^)]*\)?|\[[^]]*\]?)"}, separators{"[,;/]"};
  std::string bare{name};
  RE2::GlobalReplace(&bare, brackets, " ");
  RE2::GlobalReplace(&bare, separators, " or ");
  return bare;
}

bool is_common_word(std::size_t labels_with_word, std::size_t labels) {
  constexpr std::size_t least_labels = 10;
  constexpr double least_label_share = 0.02;
  return labels_with_word > least_labels &&
         static_cast<double>(labels_with_word) > least_label_share * static_cast<double>(labels);
}

PhraseMatcher::PhraseMatcher(std::size_t labels, std::span<const LabelName> names)
    : labels_{labels} {
  std::map<std::set<WordHash>, std::size_t> places;
  const auto all = telling_phrases(labels, names);
  for (const auto& [name, phrases] : std::views::zip(names, all)) {
    const auto words = static_cast<double>(std::ranges::distance(phrases | std::views::join));
    for (const SpelledPhrase& phrase : phrases) {
      const auto [place, is_new] = places.try_emplace(pieces_of(phrase), phrases_.size());
      if (is_new) phrases_.emplace_back();
      phrases_[place->second].uses.push_back(
          {static_cast<std::uint32_t>(name.label), &phrase == &phrases.front(), 1 / words});
    }
  }
  for (const auto& [pieces, phrase] : places) {
    for (const WordHash piece : pieces) {
      const auto [place, is_new] = piece_places_.try_emplace(piece, pieces_.size());
      if (is_new) pieces_.emplace_back();
      pieces_[place->second].phrases.push_back(static_cast<std::uint32_t>(phrase));
      piece_buckets_[bucket_of(piece)] = true;
    }
  }
  for (Piece& piece : pieces_) {
    piece.weight = std::log(static_cast<double>(phrases_.size() + 1) /
                            static_cast<double>(piece.phrases.size()));
    for (const std::uint32_t phrase : piece.phrases) phrases_[phrase].weight += piece.weight;
  }
}

/// Holds the sums while one text is read.
class PhraseMatcher::Pass {
 public:
  Pass(const PhraseMatcher& matcher, const NoteWords& text) : matcher_{matcher}, text_{text} {}

  std::vector<SentenceFeatures> run() {
    for (std::size_t begin = 0; const WordSentence& sentence : text_.sentences) {
      first_of_sentence_ = out_.size();
      // Backwards, so that a piece counts where it stands last.
      for (std::size_t word = sentence.end; word-- > begin;) read_word(word, sentence.end);
      for (const std::uint32_t phrase : touched_)
        describe(matcher_.phrases_[phrase], std::exchange(found_[phrase], {}));
      touched_.clear();
      begin = sentence.end;
      ++sentence_;
    }
    return std::move(out_);
  }

 private:
  /// Holds the weight of a phrase's pieces in a sentence.
  struct Found {
    double weight = 0, in_ending = 0, times_place = 0;
    /// These are the run of words that is being read, and the one in which most pieces begin.
    WordRun run = {}, best_run = {};
    std::size_t run_pieces = 0, best_pieces = 0;

    void add_place(std::size_t word) {
      if (run_pieces == 0 || word + 1 < run.first) {
        run.last = word;
        run_pieces = 0;
      }
      run.first = word;
      if (++run_pieces <= best_pieces) return;
      best_run = run;
      best_pieces = run_pieces;
    }
  };

  /// Takes the pieces that begin in a word, and end in its sentence.
  void read_word(std::size_t word, std::size_t sentence_end) {
    const std::u32string_view own = text_.letters_of(word);
    const std::u32string_view rest = std::u32string_view{text_.letters}
                                         .substr(0, text_.ends[sentence_end - 1])
                                         .substr(text_.ends[word] - own.size());
    if (!own.empty() && own.size() < piece_letters) add_piece(hash_of_letters(own), word);
    for (std::size_t at = 0; at < own.size() && at + piece_letters <= rest.size(); ++at)
      add_piece(hash_of_letters(rest.substr(at, piece_letters)), word);
  }

  void add_piece(WordHash hash, std::size_t word) {
    if (!matcher_.piece_buckets_[bucket_of(hash)]) return;
    const auto place = matcher_.piece_places_.find(hash);
    if (place == matcher_.piece_places_.end() ||
        std::exchange(last_sentence_[place->second], sentence_ + 1) == sentence_ + 1)
      return;
    const Piece& piece = matcher_.pieces_[place->second];
    const std::size_t words = text_.words.size();
    const double in_ending = word + ending_words >= words ? piece.weight : 0;
    const double times_place =
        piece.weight * static_cast<double>(word + 1) / static_cast<double>(words);
    for (const std::uint32_t phrase : piece.phrases) {
      Found& own = found_[phrase];
      if (own.weight == 0) touched_.push_back(phrase);
      own.weight += piece.weight;
      own.in_ending += in_ending;
      own.times_place += times_place;
      own.add_place(word);
    }
  }

  void describe(const Phrase& phrase, const Found& found) {
    if (found.weight < least_share * phrase.weight) return;
    const double share = found.weight / phrase.weight, square = share * share;
    const double of_ending = found.in_ending / phrase.weight;
    for (const Use& use : phrase.uses) {
      SentenceFeatures& own = features_of(use.label);
      own.phrase = std::max(own.phrase, {stored_feature(square), found.best_run});
      const auto raise = [&](NameFeature which, double value) {
        own.features[which] = std::max(own.features[which], value);
      };
      raise(best_phrase, square);
      raise(whole_phrase, share > 0.999 ? 1 : 0);
      raise(first_phrase, use.is_first ? square : 0);
      raise(long_phrase, std::min(most_phrase_weight, square * found.weight / long_phrase_weight));
      raise(phrase_of_short_name, square * use.share_of_name);
      raise(late_phrase, square * found.times_place / found.weight);
      raise(phrase_in_ending, of_ending * of_ending);
    }
  }

  SentenceFeatures& features_of(std::size_t label) {
    std::size_t& end = end_of_label_[label];
    if (end <= first_of_sentence_) {
      out_.push_back({sentence_, label});
      end = out_.size();
    }
    return out_[end - 1];
  }

  const PhraseMatcher& matcher_;
  const NoteWords& text_;
  std::vector<SentenceFeatures> out_;
  std::size_t sentence_ = 0, first_of_sentence_ = 0;
  std::vector<Found> found_ = std::vector<Found>(matcher_.phrases_.size());
  std::vector<std::uint32_t> touched_;  ///< the phrases of which this sentence has a piece
  /// It has 1 + the last sentence with each piece, or 0.
  std::vector<std::size_t> last_sentence_ = std::vector<std::size_t>(matcher_.pieces_.size());
  std::vector<std::size_t> end_of_label_ = std::vector<std::size_t>(matcher_.labels_);
};

std::vector<SentenceFeatures> PhraseMatcher::match(const NoteWords& text) const {
  return Pass{*this, text}.run();
}

std::array<std::uint16_t, neighbour_places> neighbours_of(WordRun phrase, const NoteWords& text) {
  constexpr std::size_t bucket_of_edge = 0, bucket_of_numbers = 1;
  // A place before the first word wraps round, and so is outside the text too.
  const std::array words{phrase.first - 2, phrase.first - 1, phrase.first, phrase.last + 1,
                         phrase.last + 2};
  std::array<std::uint16_t, neighbour_places> neighbours{};
  for (std::size_t place = 0; place < neighbour_places; ++place) {
    std::size_t bucket = bucket_of_edge;
    if (words[place] < text.words.size()) {
      const WordHash word = text.words[words[place]];
      bucket = is_number_word(word) ? bucket_of_numbers : bucket_of(word) % neighbour_buckets;
    }
    neighbours[place] = static_cast<std::uint16_t>(place * neighbour_buckets + bucket);
  }
  return neighbours;
}

}  // namespace hippocrypt::task
