#include "clinical/heads/head_sequences.hpp"

#include <algorithm>
#include <cstring>

#include "base/byte_reader.hpp"
#include "base/text.hpp"
#include "clinical/extraction/marked_mentions.hpp"
#include "clinical/heads/assertion_head.hpp"
#include "clinical/heads/head_loss.hpp"
#include "clinical/heads/link_head.hpp"
#include "clinical/terms/term_list.hpp"
#include "clinical/terms/term_stems.hpp"
#include "task/config/head_traits.hpp"
#include "task/names/name_matches.hpp"

namespace hippocrypt::task {
namespace {

using RowTargets = std::vector<std::uint8_t>;

/// Returns (words, targets) with the tags of all kinds. A mention takes every word that it touches.
RowTargets tags_of_words(std::span<const notes::Mention> spans, bool has_offsets,
                         const std::vector<Word>& words, const SequenceBuilder& builder) {
  const TaskConfig& config = builder.codec.task;
  const std::vector<std::string>& kinds = config.kinds;
  const std::size_t width = head_layout(config).targets();
  SequenceReport& report = builder.report;
  RowTargets tags(words.size() * width, outside_tag);
  if (kinds.empty()) {
    report.marked_facts += spans.size();
    return tags;
  }
  for (const notes::Mention& mention : spans) {
    const std::string_view name =
        config.assertions.empty() ? std::string_view{mention.kind} : bare_kind(mention.kind);
    const auto kind = static_cast<std::size_t>(std::ranges::find(kinds, name) - kinds.begin());
    const WordRange range = touched_words(words, mention.span());
    std::vector<std::uint8_t*> own;
    for (std::size_t w = range.begin; w < range.end; ++w) {
      if (words[w].role != WordRole::context) own.push_back(&tags.at(w * width + kind));
    }
    if (own.empty()) {
      ++report.unquoted_facts[mention.kind];
    } else if (std::ranges::any_of(own, [](const auto* tag) { return *tag != outside_tag; })) {
      report.nested_facts += has_offsets ? 1U : 0U;
    } else {
      for (std::uint8_t* tag : own) *tag = inside_tag;
      *own.front() = begin_tag;
      ++report.marked_facts;
      const bool is_widened = words[range.begin].place.begin < mention.span().begin ||
                              words[range.end - 1].place.end > mention.span().end;
      report.widened_facts += is_widened ? 1U : 0U;
    }
  }
  return tags;
}

/// Takes the kinds or labels that the note is not annotated for out of the targets of all rows.
void mask_unannotated(AnnotatedValues annotated, const TaskConfig& config, RowTargets& targets) {
  const HeadLayout layout = head_layout(config);
  const std::vector<std::string>& values = layout.has_tags() ? config.kinds : config.labels;
  for (std::size_t v = 0; v < values.size(); ++v) {
    if (is_annotated(annotated, config, values[v])) continue;
    for (std::size_t at = v; at < targets.size(); at += layout.targets())
      targets[at] = unannotated_target;
  }
}

Result<WordWindows> cut_for_head(std::string_view document, const SequenceBuilder& builder) {
  const model::Tokenizer& tokenizer = builder.codec.tokenizer;
  const std::size_t frame = tokenizer.parts().prefix.size() + tokenizer.parts().suffix.size();
  if (builder.max_tokens <= frame) {
    ++builder.report.unfit_windows;
    return WordWindows{};
  }
  const std::size_t room = builder.max_tokens - frame, window = builder.codec.task.window;
  return cut_word_windows(tokenizer, document, window == 0 ? room : std::min(window, room),
                          trained_window_cut(head_layout(builder.codec.task)));
}

Sequences head_windows(const WordWindows& cut, const SequenceBuilder& builder, bool has_tags) {
  Sequences sequences;
  for (std::size_t w = 0; w < cut.windows.size(); ++w)
    sequences.push_back(head_window(builder.codec.tokenizer, cut, w, has_tags));
  return sequences;
}

/// Gives the windows of a note their identities, and counts them.
Sequences identified(const notes::Note& note, Sequences sequences, const SequenceBuilder& builder) {
  const Hash256 name = Sha256{}.add_field(note.patient_id).add_field(note.note_id).finish();
  for (std::size_t w = 0; TokenSequence & window : sequences) {
    window.identity = Sha256{}.add(name).add_u64(w++).add(raw_bytes(window.tokens)).finish();
    std::memcpy(&window.document, name.data(), sizeof window.document);
    builder.report.tokens += window.size();
  }
  ++builder.report.notes;
  builder.report.windows += sequences.size();
  builder.report.empty_notes += sequences.empty() ? 1U : 0U;
  return sequences;
}

Sequences windows_with_tags(const notes::Note& note, AnnotatedValues annotated,
                            const WordWindows& cut, const SequenceBuilder& builder,
                            std::span<const notes::Mention> spans, RowTargets tags) {
  const HeadLayout layout = head_layout(builder.codec.task);
  const std::size_t width = layout.targets();
  if (layout.scores_mentions()) {
    const std::vector<std::uint8_t> marks = cut.row_marks();
    for (std::size_t w = 0; w < marks.size(); ++w) tags.at((w + 1) * width - 1) = marks[w];
    for (const auto& [name, count] :
         set_link_targets(builder.codec.task, annotated, cut, spans, tags))
      builder.report.unlearned_links[name] += count;
  }
  Sequences sequences = identified(note, head_windows(cut, builder, true), builder);
  std::span rest{tags};
  for (TokenSequence& window : sequences) {
    const auto own = rest.first(window.rows.size() * width);
    window.row_targets.assign(own.begin(), own.end());
    rest = rest.subspan(own.size());
  }
  HIPPOCRYPT_CHECK(rest.empty(), "a word in no window");
  return sequences;
}

/// Teaches the matches of the task's list, and nothing about other kinds, assertions or links.
Result<Sequences> listed_sequences(const notes::Note& note, const SequenceBuilder& builder) {
  const TaskConfig& config = builder.codec.task;
  if (!builder.terms) builder.terms = TermList::of(config);
  const std::vector<std::string>& kinds = builder.terms->task().kinds;
  const std::string_view document = document_of(note, config);
  HIPPOCRYPT_TRY(WordWindows cut, cut_for_head(document, builder));
  const std::vector<Word> words = cut.visible_words();
  RowTargets tags =
      tags_of_words(builder.terms->find(document, cut.sentences), false, words, builder);
  const std::size_t width = head_layout(config).targets();
  for (std::size_t w = 0; w < words.size(); ++w) {
    const std::string word = lower(text_at(document, words[w].place));
    const bool is_minor =
        is_filler(word) || (word.size() == 1 && !is_alnum(word[0]) && word != "-");
    for (std::uint8_t& tag : std::span{tags}.subspan(w * width, config.kinds.size()))
      tag = is_minor && tag == outside_tag ? unlisted_filler_tag : tag + unlisted_tag;
  }
  mask_unannotated(kinds, config, tags);
  set_assertion_targets(config, kinds, document, cut, {}, tags);
  return windows_with_tags(note, kinds, cut, builder, {}, std::move(tags));
}

}  // namespace

TokenSequence head_window(const model::Tokenizer& tokenizer, const WordWindows& cut,
                          std::size_t window, bool has_tags) {
  TokenSequence sequence{cut.framed_tokens(tokenizer, window), {}};
  sequence.learned.resize(sequence.size());
  const auto add_row = [&sequence](std::size_t begin, std::size_t count) {
    sequence.rows.push_back({static_cast<std::uint32_t>(begin), static_cast<std::uint32_t>(count)});
  };
  if (!has_tags) {
    add_row(0, sequence.size());
    return sequence;
  }
  const std::size_t first = cut.words_of(window).front().token;
  for (const Word& word : cut.words_of(window)) {
    if (word.is_blank()) continue;
    add_row(tokenizer.parts().prefix.size() + word.token - first, word.token_end - word.token);
  }
  return sequence;
}

Result<Sequences> tagged_sequences(const notes::Note& note, const SequenceBuilder& builder) {
  const TaskConfig& config = builder.codec.task;
  const std::optional<NoteFacts> known = facts_of(note, config);
  const std::size_t width = head_layout(config).targets();
  if (!known && !config.terms->empty()) return listed_sequences(note, builder);
  if (!known || width == 0) return builder.unannotated();
  builder.report.outside_values += known->outside;
  const std::string_view document = document_of(note, config);
  HIPPOCRYPT_TRY(const WordWindows cut, cut_for_head(document, builder));
  auto spans = mentions_of(*known, document, builder.report.unquoted_facts);
  // A mention in pieces also covers the words between them, so it gives way to all others.
  std::ranges::stable_sort(spans, std::greater{}, [document](const notes::Mention& one) {
    return std::pair{one.quotes(document), one.span().end - one.span().begin};
  });
  RowTargets tags = tags_of_words(spans, !known->spans.empty(), cut.visible_words(), builder);
  mask_unannotated(note.annotated(), config, tags);
  set_assertion_targets(config, note.annotated(), document, cut, spans, tags);
  return windows_with_tags(note, note.annotated(), cut, builder, spans, std::move(tags));
}

Result<Sequences> assertion_sequences(const notes::Note& note, AnnotatedValues assertions,
                                      const SequenceBuilder& builder) {
  const TaskConfig& config = builder.codec.task;
  HIPPOCRYPT_TRY(const WordWindows cut, cut_for_head(note.text, builder));
  RowTargets tags(cut.visible_words().size() * head_layout(config).targets());
  mask_unannotated(assertions, config, tags);
  set_assertion_targets(config, assertions, note.text, cut, note.known().mentions, tags);
  return windows_with_tags(note, note.annotated(), cut, builder, {}, std::move(tags));
}

Result<Sequences> labelled_sequences(const notes::Note& note, const SequenceBuilder& builder) {
  const TaskConfig& config = builder.codec.task;
  const NoteLabels labels = labels_of(note, config);
  builder.report.outside_values += labels.outside;
  if (!labels.is_usable) return builder.unannotated();
  const std::string_view document = document_of(note, config);
  Sequences sequences;
  if (head_traits(config).encoder_share > 0) {
    HIPPOCRYPT_TRY(const WordWindows cut, cut_for_head(document, builder));
    sequences = head_windows(cut, builder, false);
  } else if (!after_spaces(document).empty()) {
    // Nothing reads these tokens. They count towards a unit's bound, and stored runs hash them.
    sequences.push_back({.tokens = {1, 0, 2}, .learned = {false, false, false}, .rows = {{0, 3}}});
  }
  RowTargets targets(config.labels.size());
  for (const std::size_t label : labels.known) targets[label] = 1;
  for (const LabelField& field : label_fields(config)) {
    if (!labels_of(note, config, field).is_usable)
      std::ranges::fill(field.of(targets), unannotated_target);
  }
  mask_unannotated(note.annotated(), config, targets);
  sequences = identified(note, std::move(sequences), builder);
  const Hash256 name = sha256(as_bytes(notes::case_key(note)));
  for (TokenSequence& window : sequences) {
    window.row_targets = targets;
    if (!note.case_id.empty()) std::memcpy(&window.document, name.data(), sizeof window.document);
  }
  return sequences;
}

void share_matches_of_cases(const TaskConfig& task, Sequences& windows) {
  for (std::span rest{windows}; !rest.empty() && rest.front().matches;) {
    std::vector<const NameMatches*> notes;
    std::size_t count = 0;
    for (; count < rest.size() && rest[count].document == rest.front().document; ++count) {
      if (notes.empty() || notes.back() != rest[count].matches.get())
        notes.push_back(rest[count].matches.get());
    }
    const auto all = std::make_shared<const NameMatches>(matches_of_case(task, notes));
    for (TokenSequence& window : rest.first(count)) window.matches = all;
    rest = rest.subspan(count);
  }
}

}  // namespace hippocrypt::task
