#include "federation/client/data/task_windows.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "base/byte_reader.hpp"
#include "notes/task_example.hpp"
#include "notes/windows.hpp"

namespace hippocrypt::federation {
namespace {

using notes::TaskType;
using notes::TextPlace;

/// Makes the sequences of one note.
class WindowWriter {
 public:
  WindowWriter(const notes::Note& note, const TextCodec& codec, LossTokens loss)
      : codec_{codec}, task_{codec.task}, loss_{loss}, document_{notes::document_of(note, task_)} {
    if (task_.type == TaskType::extraction) facts_ = notes::facts_of(note, task_);
    if (task_.type == TaskType::classification) labels_ = notes::labels_of(note, task_);
  }

  bool is_annotated() const {
    if (task_.type == TaskType::classification) return labels_.is_usable(task_);
    return task_.type == TaskType::text || facts_.has_value();
  }
  std::size_t outside_values() const { return facts_ ? facts_->outside : labels_.outside; }
  std::size_t unplaced_facts() const {
    if (!facts_) return 0;
    return (facts_->spans.empty() ? facts_->facts.size() : facts_->spans.size()) - placed_.size();
  }

  /// Returns the windows of at most `limit` tokens within `part` of the document.
  Result<std::vector<TextPlace>> cut(TextPlace part, std::size_t limit) const {
    const auto count = [this](std::string_view text) -> Result<std::size_t> {
      HIPPOCRYPT_TRY(const auto ids, codec_.tokenizer.encode(text));
      return ids.size();
    };
    HIPPOCRYPT_TRY(auto windows, notes::cut_windows(text_of(part), limit, count));
    for (TextPlace& window : windows) window = {part.begin + window.begin, part.begin + window.end};
    return windows;
  }
  TextPlace whole() const { return {0, document_.size()}; }

  /// Returns the sequence of `window`, or nothing if it has more than `max_tokens`.
  Result<std::optional<TokenSequence>> write(TextPlace window, std::size_t max_tokens) {
    sequence_ = {};
    for (const model::TokenId id : codec_.beginning()) add_token(id, false);
    const bool is_text = task_.type == TaskType::text;
    const std::string prompt = notes::prompt_of(task_, notes::with_line_feeds(text_of(window)));
    HIPPOCRYPT_TRY_VOID(add_text(prompt, is_text || loss_ == LossTokens::all));
    const Placed placed = facts_in(window);
    HIPPOCRYPT_TRY_VOID(add_answer(placed));
    const bool ends = is_text ? is_blank({window.end, document_.size()}) : !task_.multi_label;
    if (ends && codec_.special.eos) add_token(*codec_.special.eos, true);
    if (sequence_.size() > max_tokens) return std::optional<TokenSequence>{};
    for (const auto& [place, index] : placed) placed_.insert(index);
    if (!sequence_.learned.empty()) sequence_.learned.front() = false;
    return std::optional{sequence_};
  }

 private:
  /// The first byte and the index of spans, or of facts where the note has no spans.
  using Placed = std::vector<std::pair<std::size_t, std::size_t>>;

  std::string_view text_of(TextPlace place) const {
    return document_.substr(place.begin, place.end - place.begin);
  }
  bool is_blank(TextPlace place) const {
    return text_of(place).find_first_not_of(" \t\r\n") == std::string_view::npos;
  }

  Placed facts_in(TextPlace window) const {
    Placed placed;
    if (!facts_) return placed;
    const std::vector<notes::Span>& spans = facts_->spans;
    for (auto span = spans.begin(); span != spans.end() && span->begin < window.end; ++span) {
      if (span->end <= window.begin) continue;
      const bool is_inside =
          (span->begin >= window.begin || is_blank({span->begin, window.begin})) &&
          (span->end <= window.end || is_blank({window.end, span->end}));
      if (is_inside) placed.emplace_back(span->begin, span - spans.begin());
    }
    if (!spans.empty()) return placed;
    // A value that is no quotation can only be learned from a whole note. After masking, it may be
    // an identifier that the note no longer has.
    const bool keeps_all = !codec_.deidentify && is_blank({0, window.begin}) &&
                           is_blank({window.end, document_.size()});
    for (std::size_t i = 0; i < facts_->facts.size(); ++i) {
      const auto place = notes::find_value(text_of(window), facts_->facts[i].value);
      if (place || keeps_all) placed.emplace_back(place ? place->begin : SIZE_MAX, i);
    }
    std::sort(placed.begin(), placed.end());
    return placed;
  }

  notes::Fact fact_at(const notes::NoteFacts& facts, std::size_t index) const {
    if (facts.spans.empty()) return facts.facts[index];
    const notes::Span& span = facts.spans[index];
    return {span.kind,
            span.value.empty() ? std::string{text_of({span.begin, span.end})} : span.value};
  }

  Status add_answer(const Placed& placed) {
    if (facts_) {
      std::vector<notes::Fact> facts;
      for (const auto& [place, index] : placed) facts.push_back(fact_at(*facts_, index));
      return add_text(notes::print_answer(facts, task_.answer), true);
    }
    if (task_.type != TaskType::classification) return {};
    if (!task_.multi_label) return add_text(notes::label_answer(task_, labels_.known[0]), true);
    for (std::size_t label = 0; label < task_.labels.size(); ++label) {
      const bool has = std::binary_search(labels_.known.begin(), labels_.known.end(), label);
      HIPPOCRYPT_TRY_VOID(add_text(notes::label_question(task_, label), loss_ == LossTokens::all));
      HIPPOCRYPT_TRY_VOID(add_text(has ? notes::yes_answer : notes::no_answer, true));
    }
    return {};
  }

  void add_token(std::uint64_t id, bool learned) {
    sequence_.tokens.push_back(static_cast<std::uint32_t>(id));
    sequence_.learned.push_back(learned);
  }
  Status add_text(std::string_view text, bool learned) {
    HIPPOCRYPT_TRY(const auto ids, codec_.memo != nullptr
                                       ? codec_.memo->encode(codec_.tokenizer, text)
                                       : codec_.tokenizer.encode(text));
    for (const model::TokenId id : ids) add_token(id, learned);
    return {};
  }

  const TextCodec& codec_;
  const notes::Task& task_;
  LossTokens loss_;
  std::string_view document_;
  std::optional<notes::NoteFacts> facts_;
  notes::NoteLabels labels_;
  std::set<std::size_t> placed_;  // what lies in some window
  TokenSequence sequence_;
};

Hash256 window_identity(const notes::Note& note, TextPlace window, const TokenSequence& sequence) {
  Sha256 hash;
  hash.add_field(note.patient_id).add_field(note.note_id).add_u64(window.begin);
  for (const std::uint32_t token : sequence.tokens) hash.add_u64(token);
  return hash.finish();
}

}  // namespace

Result<std::vector<TokenSequence>> task_windows(const notes::Note& note, const TextCodec& codec,
                                                LossTokens loss, std::size_t max_tokens,
                                                DataReport& report) {
  constexpr std::size_t shortest_window = 4;
  WindowWriter writer{note, codec, loss};
  std::vector<TokenSequence> sequences;
  ++report.notes;
  report.outside_values += writer.outside_values();
  if (!writer.is_annotated()) {
    ++report.unannotated_notes;
    return sequences;
  }
  // A window that does not fit with its answer is cut again, at half the limit.
  std::vector<std::pair<TextPlace, std::size_t>> open;
  const auto add_parts = [&](TextPlace part, std::size_t limit) -> Status {
    HIPPOCRYPT_TRY(const auto windows, writer.cut(part, limit));
    for (std::size_t i = windows.size(); i-- > 0;) open.emplace_back(windows[i], limit);
    return {};
  };
  HIPPOCRYPT_TRY_VOID(add_parts(writer.whole(), codec.task.window));
  while (!open.empty()) {
    const auto [window, limit] = open.back();
    open.pop_back();
    HIPPOCRYPT_TRY(auto sequence, writer.write(window, max_tokens));
    if (!sequence) {
      if (limit / 2 >= shortest_window) HIPPOCRYPT_TRY_VOID(add_parts(window, limit / 2));
      report.unfit_windows += limit / 2 >= shortest_window ? 0U : 1U;
    } else if (sequence->predicted() > 0) {
      sequence->identity = window_identity(note, window, *sequence);
      report.tokens += sequence->size();
      sequences.push_back(std::move(*sequence));
    }
  }
  report.windows += sequences.size();
  report.empty_notes += sequences.empty() ? 1U : 0U;
  report.unplaced_facts += writer.unplaced_facts();
  return sequences;
}

Setting windows_setting(const std::vector<DataUnit>& units) {
  std::vector<Hash256> windows;
  for (const DataUnit& unit : units) {
    for (const TokenSequence& window : unit.sequences) {
      windows.push_back(sha256(raw_bytes(window.tokens)));
    }
  }
  std::sort(windows.begin(), windows.end());
  Sha256 all;
  for (const Hash256& window : windows) all.add(window);
  return {"hospital.notes (their windows and answers)", to_hex(all.finish())};
}

}  // namespace hippocrypt::federation
