#include "clinical/deidentify/corpus/evaluate.hpp"

#include <algorithm>
#include <cmath>

#include "base/characters.hpp"
#include "base/text.hpp"
#include "clinical/deidentify/words.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr double z = 1.959963984540054;  // 97.5 % point of the normal distribution

/// Wilson 1927: the centre and half the width of the interval.
std::pair<double, double> wilson(const Share& share) {
  if (share.of == 0) return {0.5, 0.5};
  const auto n = static_cast<double>(share.of);
  const double p = share.value();
  const double denominator = 1 + z * z / n;
  const double centre = (p + z * z / (2 * n)) / denominator;
  const double half = z / denominator * std::sqrt(p * (1 - p) / n + z * z / (4 * n * n));
  return {centre, half};
}

void count(Share& share, bool counts) {
  ++share.of;
  share.count += counts ? 1U : 0U;
}

void note_miss(std::vector<Miss>* misses, bool leak, const Span& span, const std::string& text) {
  if (misses == nullptr) return;
  const std::size_t from = character_start(text, span.begin > 40 ? span.begin - 40 : 0);
  std::size_t to = span.end + 30;
  while (to < text.size() && is_utf8_continuation(text[to])) ++to;
  misses->push_back({leak, span.category, text.substr(span.begin, span.size()),
                     text.substr(from, to - from), span.rule});
}

/// Holds for each byte 1 + the category of the span around it, or 0.
using ByteCategories = std::vector<std::uint8_t>;

ByteCategories byte_categories(std::size_t size, std::span<const Span> spans) {
  ByteCategories bytes(size, 0);
  for (const Span& span : spans) {
    std::ranges::fill(std::span{bytes}.subspan(span.begin, span.size()),
                      static_cast<std::uint8_t>(1 + static_cast<int>(span.category)));
  }
  return bytes;
}

void count_masked_words(std::string_view text, const ByteCategories& gold,
                        const ByteCategories& masked, EvaluationReport& report) {
  for (const std::string_view word : plain_words(text)) {
    const auto begin = static_cast<std::size_t>(word.data() - text.data());
    std::uint8_t marked = 0, found = 0;
    bool is_covered = true;
    for (std::size_t i = begin; i < begin + word.size(); ++i) {
      marked = std::max(marked, gold[i]);
      found = std::max(found, masked[i]);
      is_covered = is_covered && (gold[i] == 0 || masked[i] != 0);
    }
    if (marked != 0) {
      count(report.categories[marked - 1U].word_recall, is_covered);
      count(report.all.word_recall, is_covered);
    }
    if (found != 0) {
      count(report.categories[found - 1U].word_precision, marked != 0);
      count(report.all.word_precision, marked != 0);
    }
  }
}

}  // namespace

double Share::low() const {
  const auto [centre, half] = wilson(*this);
  return std::max(0.0, centre - half);
}

double Share::high() const {
  const auto [centre, half] = wilson(*this);
  return std::min(1.0, centre + half);
}

double EvaluationReport::f2() const {
  const double precision = all.precision.value();
  const double recall = all.recall.value();
  return precision + recall > 0 ? 5 * precision * recall / (4 * precision + recall) : 0;
}

Result<EvaluationReport> evaluate(std::span<const GoldNote> notes,
                                  const std::function<void()>& on_note, std::vector<Miss>* misses,
                                  const FindOptions& options) {
  EvaluationReport report;
  report.notes = notes.size();
  for (const GoldNote& note : notes) {
    HIPPOCRYPT_TRY(const Finding finding, find_identifiers(note.text, nullptr, options));
    report.work += finding.work;
    const ByteCategories masked = byte_categories(note.text.size(), finding.spans);
    const ByteCategories marked = byte_categories(note.text.size(), note.gold);
    count_masked_words(note.text, marked, masked, report);
    bool clean = true;
    for (const Span& gold : note.gold) {
      bool covered = true;
      bool typed = false;
      for (std::size_t i = gold.begin; i < gold.end; ++i) {
        covered = covered && (masked[i] != 0 || !is_alnum(note.text[i]));
        typed = typed || masked[i] == 1 + static_cast<int>(gold.category);
      }
      clean = clean && covered;
      CategoryScore& score = report.categories[static_cast<std::size_t>(gold.category)];
      for (CategoryScore* s : {&score, &report.all}) {
        count(s->recall, covered);
        count(s->typed, covered && typed);
      }
      if (!covered) note_miss(misses, true, gold, note.text);
    }
    for (const Span& span : finding.spans) {
      bool right = false;
      for (std::size_t i = span.begin; i < span.end; ++i) right = right || marked[i] != 0;
      count(report.categories[static_cast<std::size_t>(span.category)].precision, right);
      count(report.all.precision, right);
      if (!right) note_miss(misses, false, span, note.text);
    }
    for (std::size_t i = 0; i < masked.size(); ++i) {
      if (masked[i] != 0 && is_alnum(note.text[i])) count(report.characters, marked[i] != 0);
    }
    count(report.clean_notes, clean);
    if (on_note) on_note();
  }
  return report;
}

}  // namespace hippocrypt::privacy
