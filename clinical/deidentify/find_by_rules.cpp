#include <re2/re2.h>
#include <re2/set.h>

#include <algorithm>
#include <deque>
#include <numeric>

#include "clinical/deidentify/document.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr std::size_t cue_reach_tokens = 8;
constexpr std::int64_t set_memory_bytes = std::int64_t{64} << 20;
constexpr std::int64_t rule_memory_bytes = std::int64_t{8} << 20;

RE2::Options options(std::int64_t memory) {
  RE2::Options options{RE2::Quiet};
  options.set_max_mem(memory);
  options.set_encoding(RE2::Options::EncodingLatin1);  // bytes: the rules are ASCII
  return options;
}

/// A match of a rule, before its context is known.
struct Match {
  std::size_t begin = 0;
  std::size_t end = 0;
  const Rule* rule = nullptr;
};

/// The compiled patterns.
class RuleSet {
 public:
  explicit RuleSet(std::vector<const Rule*> rules) : rules_{std::move(rules)} {
    for (const Rule* rule : rules_) {
      compiled_.emplace_back(rule->pattern, options(rule_memory_bytes));
      HIPPOCRYPT_CHECK(compiled_.back().ok(), std::string{rule->name});
      HIPPOCRYPT_CHECK(set_.Add(rule->pattern, nullptr) >= 0);
    }
    HIPPOCRYPT_CHECK(set_.Compile());
  }

  /// All matches in `text`. One automaton over the text says which rules can match at all, each of
  /// these then walks over it once. Safe to call from many threads.
  std::vector<Match> find(std::string_view text, WorkCount& work) const;

 private:
  std::vector<const Rule*> rules_;
  std::deque<RE2> compiled_;
  RE2::Set set_{options(set_memory_bytes), RE2::UNANCHORED};
};

std::vector<Match> RuleSet::find(std::string_view text, WorkCount& work) const {
  const re2::StringPiece whole{text.data(), text.size()};
  std::vector<int> possible;
  RE2::Set::ErrorInfo error{};
  ++work.regex_calls;
  work.regex_bytes += text.size();
  const bool any = set_.Match(whole, &possible, &error);
  if (error.kind != RE2::Set::kNoError) {
    // The automaton of the set has outgrown its memory.
    possible.resize(rules_.size());
    std::iota(possible.begin(), possible.end(), 0);
  } else if (!any) {
    return {};
  }
  std::sort(possible.begin(), possible.end());
  std::vector<Match> matches;
  for (const int index : possible) {
    const auto i = static_cast<std::size_t>(index);
    const RE2& pattern = compiled_[i];
    const int groups = std::min(pattern.NumberOfCapturingGroups(), 1) + 1;
    std::size_t at = 0;
    while (at <= text.size()) {
      re2::StringPiece found[2];
      ++work.regex_calls;
      if (!pattern.Match(whole, at, text.size(), RE2::UNANCHORED, found, groups)) {
        work.regex_bytes += text.size() - at;
        break;
      }
      const re2::StringPiece& value = found[groups - 1];
      const auto begin = static_cast<std::size_t>(value.data() - text.data());
      const std::size_t end = begin + value.size();
      work.regex_bytes += end - at;
      if (!value.empty()) matches.push_back({begin, end, rules_[i]});
      // What follows group 1 may begin the next match.
      at = std::max(end, at + 1);
    }
  }
  return matches;
}

/// "may 5" of "may 5 mg be given", "mar 3" in lower case, is no date where "may" is a verb.
bool is_verb_may(const Document& document, const Match& match) {
  const Token& token = document.tokens()[document.token_at(match.begin)];
  return token.word == "may" && token.letter_case == TokenCase::lower;
}

double score_of(const Document& document, const Match& match, std::size_t first) {
  const Rule& rule = *match.rule;
  const std::string_view value = document.text.substr(match.begin, match.end - match.begin);
  if (rule.form != nullptr && !rule.form(value)) return 0;
  double score = rule.score;
  if (rule.cue != CueKind::none && document.has_cue_before(first, rule.cue, cue_reach_tokens)) {
    score = std::max(score, rule.with_cue);
  }
  if (rule.validator != nullptr && rule.validator(value)) score = std::max(score, rule.when_valid);
  return score;
}

/// Leaves the end of a sentence out of a web address.
std::size_t end_of(const Document& document, const Match& match) {
  std::size_t end = match.end;
  while (match.rule->category == Category::url && end > match.begin + 1 &&
         std::string_view{".,;:)]}"}.find(document.text[end - 1]) != std::string_view::npos) {
    --end;
  }
  return end;
}

}  // namespace

std::vector<const Rule*> all_rules() {
  std::vector<const Rule*> rules;
  for (const auto& table : {number_rules(), date_rules(), network_rules(), place_rules()}) {
    for (const Rule& rule : table) rules.push_back(&rule);
  }
  return rules;
}

void find_by_rules(Document& document) {
  static const RuleSet rule_set{all_rules()};
  for (const Match& match : rule_set.find(document.text, document.work)) {
    const std::size_t first = document.token_at(match.begin);
    document.work.token_steps += cue_reach_tokens;
    const double score = score_of(document, match, first);
    if (score < accept_score) continue;
    Category category = match.rule->category;
    if (category == Category::date && is_verb_may(document, match)) continue;
    if (category == Category::phone && document.has_cue_before(first, CueKind::fax, 4) &&
        !document.has_cue_before(first, CueKind::phone, 2)) {
      category = Category::fax;
    }
    document.add({match.begin, end_of(document, match), category, score, match.rule->name});
  }
}

void find_by_neutral_rules(Document& document) {
  static const RuleSet rule_set{neutral_rules()};
  for (const Match& match : rule_set.find(document.text, document.work)) {
    const double score = score_of(document, match, document.token_at(match.begin));
    if (score < accept_score) continue;
    document.add_exactly(
        {match.begin, end_of(document, match), match.rule->category, score, match.rule->name});
  }
}

}  // namespace hippocrypt::privacy
