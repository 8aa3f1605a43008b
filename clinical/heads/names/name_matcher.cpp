#include "clinical/heads/names/name_matcher.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <unordered_map>
#include <utility>

#include "base/text.hpp"

namespace hippocrypt::task {
namespace {

/// A word is negated if one of so many words before it in its sentence negates.
constexpr std::size_t negation_reach = 5;

/// Leaves out the names that several fields have, such as "positive". Only their context tells
/// which field they are about.
std::vector<LabelName> names_of_one_field(const TaskConfig& task, std::vector<LabelName> names) {
  const std::vector<LabelField> fields = label_fields(task);
  std::unordered_map<std::string_view, std::uint64_t> fields_of_name;
  for (const LabelName& name : names) {
    const auto after = std::ranges::upper_bound(fields, name.label, {}, &LabelField::first);
    if (!name.is_pattern)
      fields_of_name[name.text] |= std::uint64_t{1} << (after - fields.begin() - 1);
  }
  std::erase_if(
      names, [&](const LabelName& name) { return std::popcount(fields_of_name[name.text]) > 1; });
  return names;
}

}  // namespace

NameMatcher::NameMatcher(const TaskConfig& task)
    : labels_{task.labels.size()}, finds_neighbours_{picks_one_of_many(task)} {
  if (task.reads_context()) context_.emplace(task);
  const std::vector<LabelName> names = names_of_labels(task);
  if (task.reads_phrases()) phrases_.emplace(labels_, names_of_one_field(task, names));
  std::vector<std::vector<LabelName>> by_label(labels_);
  for (const LabelName& name : names) by_label[name.label].push_back(name);
  std::vector<std::vector<WordHash>> words;
  std::vector<WordHash> all = stop_words();
  all.insert(all.end(), negating_words().begin(), negating_words().end());
  for (std::vector<LabelName>& own : by_label) {
    // A value that is a number would be found in every measurement.
    if (own.size() > 1 && std::ranges::none_of(own.front().text, is_letter)) own.erase(own.begin());
    for (const LabelName& name : own) {
      if (name.is_pattern) patterns_.emplace_back(name.label, compile_name_pattern(name.text));
      words.push_back(words_of_name(name.is_pattern ? "" : name.text, task.reads_context()));
      all.insert(all.end(), words.back().begin(), words.back().end());
      label_of_name_.push_back(static_cast<std::uint32_t>(name.label));
    }
  }
  std::ranges::sort(all);
  all.erase(std::unique(all.begin(), all.end()), all.end());
  table_.resize(std::bit_ceil(16 * all.size()));
  for (const WordHash word : stop_words()) insert(word).is_stop_word = true;
  for (const WordHash word : negating_words()) insert(word).negates = true;
  for (const LabelField& field : label_fields(task)) add_field(field, words);
}

std::size_t NameMatcher::cell_of(WordHash word) const {
  for (std::size_t cell = word >> 32;; ++cell) {
    cell &= table_.size() - 1;
    if (table_[cell] == 0 || known_[table_[cell]].word == word) return cell;
  }
}

NameMatcher::KnownWord& NameMatcher::insert(WordHash word) {
  std::uint32_t& place = table_[cell_of(word)];
  if (place == 0) {
    place = static_cast<std::uint32_t>(known_.size());
    known_.push_back({word});
  }
  return known_[place];
}

/// A word weighs less the more of the field's labels have it in a name.
void NameMatcher::add_field(const LabelField& field, std::span<const std::vector<WordHash>> words) {
  const auto first_name = [this](std::size_t label) {
    return static_cast<std::uint32_t>(std::ranges::lower_bound(label_of_name_, label) -
                                      label_of_name_.begin());
  };
  const std::uint32_t begin = first_name(field.first), end = first_name(field.first + field.size);
  struct Use {
    std::size_t labels = 0, last_label = SIZE_MAX;
  };
  std::unordered_map<WordHash, Use> uses;
  for (std::uint32_t name = begin; name < end; ++name) {
    for (const WordHash word : words[name]) {
      Use& use = uses[word];
      if (std::exchange(use.last_label, label_of_name_[name]) != label_of_name_[name]) ++use.labels;
    }
  }
  const auto weight = [&](WordHash word) {
    return std::log(static_cast<double>(field.size + 1) / static_cast<double>(uses[word].labels));
  };
  for (std::uint32_t name = begin; name < end; ++name) {
    double sum = 0;
    for (const WordHash word : words[name]) sum += weight(word);
    for (const WordHash word : words[name])
      insert(word).postings.push_back({name, weight(word) / sum});
  }
}

/// Holds the sums while one text is read.
class NameMatcher::Pass {
 public:
  Pass(const NameMatcher& matcher, MatchedText& out)
      : matcher_{matcher},
        out_{out},
        names_(matcher.label_of_name_.size()),
        last_sentence_(matcher.known_.size()),
        match_of_label_(matcher.labels_),
        features_end_(matcher.labels_) {}

  void read_sentence(std::span<const WordHash> words, std::string_view text) {
    first_match_ = out_.sentences.size();
    for (std::size_t at = 0, negated_below = 0; at < words.size(); ++at) {
      const std::uint32_t place = matcher_.table_[matcher_.cell_of(words[at])];
      const KnownWord& known = matcher_.known_[place];
      const std::uint64_t counts = known.is_stop_word || is_number_word(words[at]) ? 0 : 1;
      buckets_[bucket_of(words[at]) / 64] |= counts << (bucket_of(words[at]) % 64);
      if (!known.postings.empty()) add_word(known, last_sentence_[place], at < negated_below);
      if (known.negates) negated_below = at + 1 + negation_reach;
    }
    for (const std::uint32_t name : touched_) {
      SentenceMatch& match = match_of(matcher_.label_of_name_[name]);
      match.share = std::max(match.share, std::exchange(names_[name].in_sentence, 0));
      match.affirmed_share =
          std::max(match.affirmed_share, std::exchange(names_[name].affirmed, 0));
    }
    touched_.clear();
    for (const auto& [label, pattern] : matcher_.patterns_) {
      if (RE2::PartialMatch({text.data(), text.size()}, *pattern))
        match_of(label) = {sentence_, label, 1, 1, true};
    }
    ++sentence_;
  }

  void finish() {
    const auto raise = [](double& feature, double value) { feature = std::max(feature, value); };
    for (std::size_t name = 0; name < names_.size(); ++name) {
      if (names_[name].in_note > 0)
        raise(features_of(matcher_.label_of_name_[name])[in_note], names_[name].in_note);
    }
    for (const SentenceMatch& match : out_.sentences) {
      auto& own = features_of(match.label);
      raise(own[in_note], match.share);
      raise(own[best_sentence], match.share * match.share);
      own[all_sentences] += match.share * match.share;
      raise(own[whole_name], match.is_whole() ? 1 : 0);
      raise(own[affirmed_name], match.affirmed_share * match.affirmed_share);
      raise(own[by_pattern], match.has_pattern ? 1 : 0);
    }
    for (const SentenceFeatures& value : out_.values) {
      auto& own = features_of(value.label);
      for (std::size_t k = word_features; k < context_features; ++k)
        own[k] = std::min(1.0, own[k] + value.features[k]);
    }
    for (const SentenceFeatures& phrase : out_.phrases) {
      Sums& own = sums_of(phrase.label);
      own.phrase = std::max(own.phrase, phrase.phrase);
      for (std::size_t k = context_features; k < most_name_features; ++k)
        raise(own.features[k], phrase.features[k]);
    }
    store();
  }

 private:
  struct NameShares {
    double in_note = 0, in_sentence = 0, affirmed = 0;
  };
  using Features = std::array<double, most_name_features>;
  struct Sums {
    Features features = {};
    FoundPhrase phrase = {};
  };

  Features& features_of(std::size_t label) { return sums_of(label).features; }

  Sums& sums_of(std::size_t label) {
    std::size_t& end = features_end_[label];
    if (end == 0) {
      features_.emplace_back();
      end = features_.size();
    }
    return features_[end - 1];
  }

  void store() {
    NameMatches& matches = out_.matches;
    matches.labels.reserve(features_.size());
    for (std::uint32_t label = 0; label < matcher_.labels_; ++label) {
      if (features_end_[label] == 0) continue;
      Features& own = features_of(label);
      own[all_sentences] = damped_sum(own[all_sentences]);
      NameMatches::OfLabel& stored = matches.labels.emplace_back(label);
      std::ranges::transform(own, stored.features.begin(), stored_feature);
      if (matcher_.finds_neighbours_ && own[best_phrase] > 0)
        stored.neighbours = neighbours_of(sums_of(label).phrase.words, out_.words);
    }
    for (std::size_t at = 0; at < buckets_.size(); ++at) {
      for (std::uint64_t bits = buckets_[at]; bits != 0; bits &= bits - 1) {
        matches.buckets.push_back(
            static_cast<std::uint16_t>(64 * at + static_cast<std::size_t>(std::countr_zero(bits))));
      }
    }
  }

  /// `last` is 1 + the last sentence that had the word, or 0.
  void add_word(const KnownWord& known, std::size_t& last, bool is_negated) {
    if (last == sentence_ + 1) return;
    const bool is_new = std::exchange(last, sentence_ + 1) == 0;
    out_.matches.name_words += is_new ? 1 : 0;
    for (const auto [name, share] : known.postings) {
      NameShares& own = names_[name];
      if (own.in_sentence == 0) touched_.push_back(name);
      own.in_sentence += share;
      own.affirmed += is_negated ? 0 : share;
      own.in_note += is_new ? share : 0;
    }
  }

  SentenceMatch& match_of(std::size_t label) {
    std::size_t& end = match_of_label_[label];
    if (end <= first_match_) {
      out_.sentences.push_back({sentence_, label});
      end = out_.sentences.size();
    }
    return out_.sentences[end - 1];
  }

  const NameMatcher& matcher_;
  MatchedText& out_;
  std::size_t sentence_ = 0, first_match_ = 0;
  std::vector<NameShares> names_;
  std::vector<std::uint32_t> touched_;  ///< the names of which this sentence has a word
  std::vector<std::size_t> last_sentence_, match_of_label_;
  std::vector<Sums> features_;             ///< of the labels that have any
  std::vector<std::size_t> features_end_;  ///< It has 1 + each label's place in these, or 0.
  std::array<std::uint64_t, word_buckets / 64> buckets_ = {};
};

MatchedText NameMatcher::match(std::string_view text) const {
  const Spelling spelling = phrases_ ? Spelling::keep : Spelling::drop;
  MatchedText out{.words = read_note_words(text, context_.has_value(), spelling)};
  if (phrases_) out.phrases = phrases_->match(out.words);
  if (context_) out.values = context_->match(out.words);
  out.sentences.reserve(out.words.words.size());
  Pass pass{*this, out};
  for (std::size_t begin = 0; const WordSentence& sentence : out.words.sentences) {
    pass.read_sentence(std::span{out.words.words}.subspan(begin, sentence.end - begin),
                       sentence.text);
    begin = sentence.end;
  }
  pass.finish();
  return out;
}

}  // namespace hippocrypt::task
