#include "clinical/heads/names/context_matcher.hpp"

#include <algorithm>
#include <cmath>

#include "base/text.hpp"
#include "task/config/name_list.hpp"

namespace hippocrypt::task {
namespace {

/// A field's name votes for its first value within so many words, and less for each one between.
constexpr std::size_t field_name_reach = 12;
constexpr double vote_decay = 0.9, vote_offset = 0.3;
constexpr std::size_t value_negation_reach = 3, most_name_words = 12;
/// A value with more of its field's votes than this counts as stated.
constexpr float stating_vote = 0.35F;
/// A name is negated if its best match is better than its best affirmed one by more than this.
constexpr float negated_share = 0.25F;

WordHash with_word(WordHash beginning, WordHash word) { return beginning * 0x100000001B3 + word; }

/// Returns what may stand for a value after its field's name, as in "grade II" and "ER+".
std::vector<std::string> short_forms(std::string_view value) {
  const std::string key = lower(value);
  if (key == "positive") return {"+", "pos"};
  if (key == "negative") return {"(-)", "neg"};
  const bool is_graded = key.size() == 1 || (key.size() == 2 && is_lower(key.front()));
  if (!is_graded || !is_digit(key.back())) return {};
  constexpr std::array numerals{"", "i", "ii", "iii", "iv", "v", "", "", "", ""};
  return {std::string{key.back()}, numerals.at(static_cast<std::size_t>(key.back() - '0'))};
}

}  // namespace

ContextMatcher::ContextMatcher(const TaskConfig& task) : fields_{label_fields(task).size()} {
  for (const LabelName& name : names_of_fields(task))
    add(read_name_words(name.text, true).words, {name.label});
  std::vector<std::size_t> field_of_label;
  for (std::size_t f = 0; const LabelField& field : label_fields(task))
    field_of_label.insert(field_of_label.end(), field.size, f++);
  for (const LabelName& name : names_of_labels(task)) {
    if (!name.is_pattern) add_value(name.text, {field_of_label[name.label], name.label});
  }
}

void ContextMatcher::add(std::span<const WordHash> words, Name name) {
  if (words.empty() || words.size() > most_name_words) return;
  first_buckets_[bucket_of(words.front())] = true;
  WordHash key = 0;
  for (const WordHash word : words) names_.try_emplace(key = with_word(key, word));
  if (std::ranges::count(names_[key], name) == 0) names_[key].push_back(name);
}

void ContextMatcher::add_value(std::string_view text, Name name) {
  for (const std::string& form : short_forms(text))
    add(read_note_words(form, true).words, {name.field, name.label, true});
  const NoteWords read = read_name_words(text, true);
  name.needs_field =
      read.words.size() == 1 &&
      (is_number_word(read.words[0]) || std::ranges::count(stop_words(), read.words[0]) > 0);
  name.is_code = !read.forms.empty() && read.forms.front() == WordForm::code;
  add(read.words, name);
}

class ContextMatcher::Pass {
 public:
  Pass(const ContextMatcher& matcher, const NoteWords& text) : matcher_{matcher}, text_{text} {}

  std::vector<SentenceFeatures> run() {
    for (std::size_t s = 0, at = 0; s < text_.sentences.size(); ++s) {
      for (; at < text_.sentences[s].end; ++at) {
        if (matcher_.first_buckets_[bucket_of(text_.words[at])]) find_names(s, at);
      }
    }
    for (std::size_t i = 0; i < found_.size(); ++i) {
      if (found_[i].is_value()) describe(i);
    }
    for (std::size_t i = 0; i < found_.size(); ++i) {
      if (!found_[i].is_value()) vote(i);
    }
    std::vector<SentenceFeatures> values;
    for (Found& one : found_) {
      if (!one.is_value()) continue;
      const FieldState& field = fields_[one.name.field];
      auto& features = values.emplace_back(one.value).features;
      features[share_of_field] = features[in_order] / std::max(field.statements, 1.0);
      features[after_field_name] /= field.votes + vote_offset;
    }
    return values;
  }

 private:
  struct Found {
    Name name;
    std::size_t begin = 0, end = 0;
    SentenceFeatures value;
    bool is_value() const { return name.label != field_itself; }
  };
  struct FieldState {
    std::size_t name_end = 0, value_end = 0;  ///< of the last that were found
    double statements = 0, votes = 0;
  };

  /// The longest name of a field or of its values wins, and hides those within it.
  void find_names(std::size_t sentence, std::size_t begin) {
    std::array<const std::vector<Name>*, most_name_words> by_length{};
    std::size_t length = 0;
    for (WordHash key = 0;
         length < std::min(most_name_words, text_.sentences[sentence].end - begin); ++length) {
      const auto names = matcher_.names_.find(key = with_word(key, text_.words[begin + length]));
      if (names == matcher_.names_.end()) break;
      by_length[length] = &names->second;
    }
    for (; length > 0; --length) {
      for (const Name& name : *by_length[length - 1])
        keep({name, begin, begin + length, {sentence, name.label}});
    }
  }

  void keep(const Found& one) {
    FieldState& field = fields_[one.name.field];
    std::size_t& end = one.is_value() ? field.value_end : field.name_end;
    if (one.begin < std::max(field.value_end, end)) return;
    if (one.name.needs_field && (one.begin == 0 || one.begin != field.name_end)) return;
    // In "ER- positive", the dash was no sign.
    if (one.is_value() && one.begin == end && end > 0 && !one.name.is_code) {
      const auto last = std::find_if(found_.rbegin(), found_.rend(), [&](const Found& other) {
        return other.name.field == one.name.field;
      });
      if (last->name.needs_field) found_.erase(std::next(last).base());
    }
    end = one.end;
    found_.push_back(one);
  }

  /// A cue reaches across no other name, so "ER negative, HER2 positive" negates nothing.
  bool is_negated(std::size_t i) const {
    const Found& one = found_[i];
    std::size_t first = one.begin - std::min(one.begin, value_negation_reach);
    if (one.value.sentence > 0)
      first = std::max(first, text_.sentences[one.value.sentence - 1].end);
    while (i > 0 && found_[i - 1].begin == one.begin) --i;
    if (i > 0) first = std::clamp(found_[i - 1].end, first, one.begin);
    const auto before = std::span{text_.words}.subspan(first, one.begin - first);
    return std::ranges::find_first_of(before, negating_words()) != before.end();
  }

  /// Returns whether a code of another field is among the next or the last three words.
  bool is_beside_code(std::size_t i) const {
    const auto are_paired = [](const Found& left, const Found& right) {
      return left.name.is_code && right.name.is_code && left.name.field != right.name.field &&
             right.begin <= left.end + 2;
    };
    return (i > 0 && are_paired(found_[i - 1], found_[i])) ||
           (i + 1 < found_.size() && are_paired(found_[i], found_[i + 1]));
  }

  void describe(std::size_t i) {
    Found& one = found_[i];
    auto& features = one.value.features;
    const WordForm form = one.name.is_code ? text_.forms[one.begin] : WordForm::plain;
    if (form == WordForm::code_after_letters) {
      features[after_letters] = 1;
      return;
    }
    features[after_p] = form == WordForm::code_after_p ? 1 : 0;
    features[beside_code] = is_beside_code(i) ? 1 : 0;
    const bool is_bare = features[after_p] + features[beside_code] == 0;
    features[is_bare && (form == WordForm::code_before_word || is_negated(i)) ? in_passing
                                                                              : in_order] = 1;
    fields_[one.name.field].statements += features[in_order];
  }

  /// Takes the name of a field. That of another ends its reach, except in "ER and PR positive".
  void vote(std::size_t i) {
    static const WordHash word_for = read_note_words("for").words.front();
    const Found& name = found_[i];
    const auto takes_vote = [&](Found& other, std::size_t distance) {
      if (!other.is_value() || other.name.field != name.name.field) return false;
      const double weight = other.value.features[in_order] * std::pow(vote_decay, distance);
      other.value.features[after_field_name] += weight;
      fields_[name.name.field].votes += weight;
      return true;
    };
    for (std::size_t k = i; k > 0 && found_[k - 1].end + 1 == name.begin; --k) {
      if (text_.words[name.begin - 1] == word_for && takes_vote(found_[k - 1], 0)) return;
    }
    for (std::size_t end = name.end; Found & next : std::span{found_}.subspan(i + 1)) {
      const std::size_t distance = next.begin - std::min(next.begin, name.end);
      if (distance >= field_name_reach || takes_vote(next, distance)) return;
      if (next.is_value()) continue;
      if (next.name.field != name.name.field && next.begin > end + 1) return;
      end = next.end;
    }
  }

  const ContextMatcher& matcher_;
  const NoteWords& text_;
  std::vector<Found> found_;
  std::vector<FieldState> fields_ = std::vector<FieldState>(matcher_.fields_);
};

std::vector<SentenceFeatures> ContextMatcher::match(const NoteWords& text) const {
  return Pass{*this, text}.run();
}

bool is_in_doubt(const TaskConfig& task, const LabelField& field, std::size_t chosen,
                 const NameMatches& matches) {
  if (!task.reads_context() || is_no_value(task.labels[chosen])) return false;
  bool has_passing = false;
  for (const NameMatches::OfLabel& one : matches.labels) {
    if (field.multi_label || one.label < field.first || one.label >= field.first + field.size)
      continue;
    const bool is_stated =
        one[after_p] + one[beside_code] > 0 || one[after_field_name] > stating_vote;
    if (is_stated && one.label != chosen) return true;
    has_passing |= one[in_passing] > 0;
  }
  const NameMatches::OfLabel own = matches.of(chosen);
  if (own[in_order] > 0) return false;
  return own[in_passing] > 0 || (has_passing && own[affirmed_name] == 0) ||
         own[affirmed_name] + negated_share < own[best_sentence];
}

}  // namespace hippocrypt::task
