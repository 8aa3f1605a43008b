#include "clinical/annotations/converter.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <tuple>
#include <utility>
#include <vector>

#include "base/kind_prefixes.hpp"
#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "clinical/annotations/label_fields.hpp"
#include "clinical/annotations/mark_links.hpp"
#include "clinical/annotations/offsets.hpp"
#include "clinical/annotations/tokens.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/prompt_pair.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding records_with_spans{.key = "texts_with_spans",
                                     .words = "texts whose marked spans became facts",
                                     .changes_reading = true};
constexpr Finding unannotated_texts{
    .key = "without_annotations",
    .words =
        "left out, as they have no annotations (if they have no facts, keep them with "
        "--empty-annotations keep, or empty_annotations = \"keep\" in a configuration)",
    .is_loss = true,
    .changes_reading = true};
constexpr Finding misfitting_texts{.key = "misfitting_annotations",
                                   .words = "left out, as none of their annotations fits the text",
                                   .is_loss = true,
                                   .changes_reading = true};
constexpr Finding texts_without_facts{"without_facts", "annotated texts that have no facts"};
constexpr Finding qualified_mentions{
    .key = "qualified_mentions",
    .words = "mentions whose kind has a prefix from an event, a value or several attributes",
    .changes_reading = true};
constexpr Finding qualifying_spans{
    "qualifying_spans",
    "spans such as 'Negated' read as attributes (--attribute KIND=ignore keeps them as kinds)",
    true, true};
constexpr Finding minus_one_labels{
    "minus_one_labels", "labels -1 read as a class (if they mean 'unlabelled', empty them)", true};
constexpr Finding unchosen_mentions{"unchosen_mentions", "mentions that were not chosen"};
constexpr Finding stale_spans{
    .key = "stale_spans",
    .words = "notes whose spans were dropped, as they no longer agree with the text and its facts",
    .is_loss = true};

constexpr std::size_t most_kinds = 1000;

/// Returns the entries of a list in a sentence, the first few dozen of them.
template <class Entries, class Print>
std::string list_entries(const Entries& entries, const Print& print) {
  constexpr std::size_t most = 60;
  std::vector<std::string> listed;
  for (const auto& entry : entries) {
    if (listed.size() < most) listed.push_back(print(entry));
  }
  if (entries.size() > most) listed.push_back(fmt::format("{} more", entries.size() - most));
  return listed.empty() ? "none" : fmt::format("{}", fmt::join(listed, ", "));
}

std::string shown_entry(const std::string& entry) { return shown(entry, 80); }

void remember_attribute(std::set<std::string>& known, const std::string& attribute) {
  if (known.size() < most_kinds) known.insert(shown_entry(attribute));
}

/// Returns the mention from the first piece to the last, without white space at its ends.
Mention mention_of(std::string_view text, const Mark& mark, std::string kind = {}) {
  TextPlace place{.begin = text.size()};
  for (const Stretch& piece : mark.pieces) {
    place.begin = std::min(place.begin, piece.begin);
    place.end = std::max(place.end, piece.end);
  }
  while (place.begin < place.end && is_space(text[place.begin])) ++place.begin;
  while (place.begin < place.end && is_space(text[place.end - 1])) --place.end;
  return {std::move(kind), mark.value.empty() ? std::string{text_at(text, place)} : mark.value,
          place};
}

/// Sorts the mentions by their place, each once.
void annotate_in_order(Note& note, Annotations known, const Marks& marks,
                       const std::map<std::string, TextPlace>& places, NoteFileReport& report) {
  std::vector<Mention>& mentions = known.mentions;
  std::ranges::sort(mentions, {}, [&note](const Mention& one) {
    return std::tuple{one.span().begin, one.span().end, std::string_view{one.kind},
                      !one.quotes(note.text), std::string_view{one.value}};
  });
  mentions.erase(std::unique(mentions.begin(), mentions.end()), mentions.end());
  mentions.shrink_to_fit();
  link_mentions(marks, places, mentions, report);
  note.annotate(std::move(known));
}

}  // namespace

AnnotationConverter::AnnotationConverter(const ReadOptions& options, NoteFileReport& report)
    : given_{options},
      label_names_{label_names_of(options)},
      report_{&report},
      meanings_{options.has_first_rules()},
      is_verbatim_{options.is_verbatim} {
  if (!is_among({"", "skip", "keep", "plain"}, options.empty_annotations)) {
    options_ = Error{Errc::invalid_config,
                     fmt::format("empty_annotations (--empty-annotations) is '{}'; it must be "
                                 "'skip' or 'keep', or 'plain' beside a list of terms",
                                 shown(options.empty_annotations))};
  }
  for (const std::string& kind : options.kinds) {
    if (options_) options_ = choice_.add(kind);
  }
  for (const std::string& mapping : options.attributes) {
    if (options_) options_ = meanings_.add(mapping);
  }
}

Result<std::optional<std::string>> AnnotationConverter::choose(std::string_view prefixes,
                                                               std::string_view kind) {
  if (kind.size() <= max_name_bytes) found_kinds_.emplace(kind);
  if (kind.size() > max_name_bytes || found_kinds_.size() > most_kinds) {
    return Error{Errc::limit_exceeded,
                 fmt::format("annotations may have {} kinds, of at most {} bytes each; are these "
                             "labels codes or texts rather than kinds?",
                             most_kinds, max_name_bytes)};
  }
  return choice_.choose(prefixes, kind);
}

Result<std::optional<std::string>> AnnotationConverter::kind_of(const Mark& mention,
                                                                std::string_view text) {
  const Mention placed = mention_of(text, mention);
  const std::size_t at = placed.span().begin;
  const std::string marked = lower(placed.value);
  const std::string around = lower(
      text.substr(at - std::min<std::size_t>(at, 4096), mention.attributes.empty() ? 0 : 8192));
  AttributeMeaning all;
  std::vector<std::string> unknown;
  for (const MentionAttribute& attribute : mention.attributes) {
    const auto meaning = meanings_.of(attribute);
    if (!meaning) {
      // A value is shown only if it is one word, which the note does not have nearby.
      const std::string value = lower(attribute.value);
      const bool is_shown =
          !value.empty() && value.find(' ') == value.npos && around.find(value) == text.npos;
      const bool quotes =
          attribute.name.find(' ') != text.npos && around.find(lower(attribute.name)) != text.npos;
      if (value != marked || meanings_.is_attribute(attribute.name))
        unknown.push_back((quotes ? "(words of the note)" : attribute.name) +
                          (is_shown ? ":" + attribute.value : ""));
      continue;
    }
    if (meaning->is_neutral) remember_attribute(neutral_attributes_, attribute.name);
    all.prefixes |= meaning->prefixes;
    all.drops |= meaning->drops;
  }
  const std::string prefixes = print_prefixes(all.prefixes);
  std::string name = kind_name(mention.kind, !given_.has_first_rules());
  const bool is_quote = name.find(marked) != name.npos ||
                        (name.size() + 2 > marked.size() && marked.find(name) != name.npos);
  if (is_quote && !mention.other_kind.empty()) name = lower(mention.other_kind);
  if (const auto number = parse_number<std::size_t>(name); number && *number < label_names_.size())
    name = lower(label_names_[*number]);
  HIPPOCRYPT_TRY(std::optional<std::string> kind, choose(prefixes, name));
  if (!kind || all.drops) {
    report_->count(unchosen_mentions);
    return std::optional<std::string>{};
  }
  for (const std::string& attribute : unknown) remember_attribute(unknown_attributes_, attribute);
  if (prefixes != released_prefix(mention.attributes)) report_->count(qualified_mentions);
  return kind;
}

bool AnnotationConverter::keeps_empty(bool is_done) {
  const bool keeps = is_done || given_.empty_annotations == "keep";
  if (keeps || !keeps_plain_) report_->count(keeps ? texts_without_facts : unannotated_texts);
  return keeps;
}

Result<bool> AnnotationConverter::convert(Note& note, Marks marks) {
  HIPPOCRYPT_TRY_VOID(options_);
  if (is_blank(note.text)) {
    if (!is_verbatim_) ++report_->without_text;
    return is_verbatim_;
  }
  std::vector<Mark>& mentions = marks.mentions;
  if (std::ranges::any_of(mentions, [](const Mark& m) { return m.kind == unreviewed_mark; }))
    return keeps_unreviewed();
  const std::size_t given = mentions.size();
  located_ += given;
  identify_link_ends(marks);
  if (given > 0) HIPPOCRYPT_TRY_VOID(locate_mentions(note.text, marks, given_, *report_));
  const bool is_first = given_.has_first_rules();
  report_->count(empty_spans, std::erase_if(mentions, [&](const Mark& mention) {
                   const TextPlace span = mention_of(note.text, mention).span();
                   return !is_first && (span.begin == span.end || is_blank(mention.kind));
                 }));
  bool is_broken = mentions.size() < given && (!is_first || mentions.empty());
  report_->count(qualifying_spans, meanings_.attach_qualifiers(mentions));
  // Spans beside tags say the same, and may have attributes.
  if (given == 0 && !marks.tags.empty()) {
    HIPPOCRYPT_TRY_VOID(mark_tagged_tokens(note.text, meanings_, marks));
    marks.is_done = true;
    // spaCy writes "-" for a span that does not fit its tokens. Others use it in place of "O".
    const auto breaks = std::ranges::count(marks.tokens, "\n");
    for (const auto& tags : marks.tags) {
      if (std::ranges::count(tags, "-") == 0 || std::ranges::count(tags, "O") <= breaks) continue;
      report_->count(empty_spans);
      is_broken = true;
    }
  }
  if (!is_verbatim_) HIPPOCRYPT_TRY_VOID(meanings_.refuse_cues(marks));
  if (!is_verbatim_) clean_document(note.text, mentions, marks.is_cell);
  std::ranges::stable_sort(mentions, {}, [](const Mark& m) { return m.pieces.front().begin; });
  Annotations known{.labels = std::move(marks.labels)};
  std::map<std::string, TextPlace> places;
  for (const Mark& mark : mentions) {
    HIPPOCRYPT_TRY(std::optional<std::string> kind, kind_of(mark, note.text));
    if (!kind) continue;
    Mention mention = mention_of(note.text, mark, std::move(*kind));
    if (!marks.links.empty()) places.emplace(mark.id, mention.span());
    if (mention.span().begin != mention.span().end) known.mentions.push_back(std::move(mention));
  }
  if (known.mentions.empty() && is_broken) {
    if (!is_verbatim_) report_->count(misfitting_texts);
    return is_verbatim_;
  }
  if (known.mentions.empty() && !keeps_empty(given > 0 || marks.is_done)) return keeps_plain_;
  known.set_facts(known.mentions);
  annotate_in_order(note, std::move(known), marks, places, *report_);
  return true;
}

Status AnnotationConverter::choose_kinds(std::vector<Mention>& mentions) {
  for (Mention& mention : mentions) {
    std::string_view bare = mention.kind;
    const std::string prefixes = print_prefixes(take_prefixes(bare));
    HIPPOCRYPT_TRY(const auto chosen, choose(prefixes, bare));
    mention.kind = chosen.value_or("");
  }
  std::erase_if(mentions, [](const Mention& mention) { return mention.kind.empty(); });
  return {};
}

Status AnnotationConverter::restore(Note& note, Marks marks) {
  const PromptPair given = prompt_pair(note);
  set_prompt_pair(note, given);
  Annotations known = note.known();
  known.labels = std::move(marks.labels);
  std::map<std::string, TextPlace> places;
  if (!marks.mentions.empty() && locate_characters(given.prompt, marks.mentions)) {
    for (const Mark& mark : marks.mentions) {
      known.mentions.push_back(mention_of(given.prompt, mark, mark.kind));
      places.emplace(mark.id, known.mentions.back().span());
    }
  }
  if (!marks.mentions.empty() && !known.has_valid_mentions(note.text)) {
    known.mentions.clear();
    report_->count(stale_spans);
  }
  if (const std::size_t stated = known.facts.size(); stated > 0 && !choice_.keeps_all()) {
    HIPPOCRYPT_TRY_VOID(choose_kinds(known.facts));
    HIPPOCRYPT_TRY_VOID(choose_kinds(known.mentions));
    report_->count(unchosen_mentions, stated - known.facts.size());
    known.set_facts(known.facts);
  }
  annotate_in_order(note, std::move(known), marks, places, *report_);
  return {};
}

Result<bool> AnnotationConverter::apply(Note& note, Marks marks) {
  HIPPOCRYPT_TRY_VOID(options_);
  if (has_unreviewed_label(marks.labels)) return keeps_unreviewed();
  for (std::string& label : marks.labels) {
    remember_attribute(asked_labels_, label);
    if (marks.is_rejection) label.insert(0, rejection_start);
  }
  has_rejections_ |= marks.is_rejection;
  if (note.prompt.ends_with(facts_question)) {
    HIPPOCRYPT_TRY_VOID(restore(note, std::move(marks)));
    return true;
  }
  if (marks.is_cell && marks.mentions.empty()) note.text = without_outer_spaces(note.text);
  const bool is_plain = note.is_plain();
  for (const std::string& question : marks.questions) remember_attribute(questions_, question);
  if (marks.labels.size() == 1 && is_token_tag(marks.labels[0]) &&
      note.text.find(' ') == note.text.npos) {
    (marks.labels[0].size() == 1 ? has_outside_tag_ : has_inside_tag_) = true;
  }
  if (is_plain && !(marks.mentions.empty() && marks.tags.empty())) {
    records_have_spans_ = true;
    report_->count(records_with_spans);
    return convert(note, std::move(marks));
  }
  // Until `settle`, annotations without content say that an annotator has finished the text.
  if (!marks.labels.empty() || (is_plain && marks.is_done)) {
    note.annotations =
        std::make_shared<const Annotations>(Annotations{.labels = std::move(marks.labels)});
  }
  return true;
}

bool AnnotationConverter::settle(Note& note, const NoteOrigin& origin) {
  for (const Mention& mention : note.known().mentions) {
    if (kept_kinds_.size() < most_kinds) ++kept_kinds_[mention.kind];
  }
  for (const std::string& label : note.known().labels)
    if (const auto number = parse_number<int>(label)) ++classes_[std::clamp(*number, -2, 2)];
  if (!note.is_plain()) return true;
  // Labels from a side field do not show that an annotator has read the text.
  const bool is_done = note.annotations != nullptr && !origin.has_side_labels;
  if (is_done && note.annotations->labels.empty()) note.annotations.reset();
  if (!records_have_spans_) return true;
  if (!keeps_empty(is_done && !(has_list_ && note.annotations))) return keeps_plain_;
  note.annotate({.labels = note.known().labels, .has_facts = true});
  return true;
}

void AnnotationConverter::settle(GatheredNotes& gathered) {
  const bool is_first = given_.has_first_rules();
  if (has_rejections_ && asked_labels_.size() > 1) drop_rejections(gathered.notes);
  if (records_have_spans_ && !is_verbatim_) {
    report_->count(misfitting_texts, gathered.filter([&](std::size_t i) {
      if (gathered.notes[i].has_facts() || !gathered.notes[i].prompt.empty()) return true;
      std::vector<Mark> none;
      clean_document(gathered.notes[i].text, none, false);
      return is_first || !gathered.origins[i].has_broken_spans;
    }));
  }
  if (!is_verbatim_ && !is_first)
    merge_repeated_texts(gathered, given_, records_have_spans_, *report_);
  gathered.filter([&](std::size_t i) { return settle(gathered.notes[i], gathered.origins[i]); });
}

/// What the whole file shows can only stop the reading, and never changes a note.
Status AnnotationConverter::check_conventions() const {
  std::string problem;
  const std::size_t cut = report_->count_of(cut_words.key);
  if (questions_.size() > 1 && given_.label.empty() && given_.label_file.empty()) {
    problem =
        fmt::format("the labels answer different questions: {}; choose one, or the spans, with {}",
                    list_entries(questions_, shown_entry), how_to_set("label", "NAME"));
  } else if (cut > 2 && 2 * cut > located_) {
    problem =
        "most spans begin or end inside a word; say whether they are inclusive (of their end), "
        "tokens, tokens-inclusive or exact with " +
        how_to_set("offsets", "tokens");
  } else if (report_->count_of(multi_hot_labels.key) > 0 &&
             report_->count_of(label_pairs.key) > 0) {
    problem = "the labels [0, 1] may be multi-hot or two classes; name all classes with " +
              how_to_set("label_names", "FIRST,SECOND");
  } else if (has_outside_tag_ && has_inside_tag_) {
    problem = "each row seems to hold one word and its tag; call their columns 'token' and 'tag'";
  }
  return problem.empty() ? Status{} : Error{Errc::invalid_config, problem};
}

Status AnnotationConverter::finish() {
  HIPPOCRYPT_TRY_VOID(options_);
  if (!is_verbatim_ && !given_.has_first_rules()) HIPPOCRYPT_TRY_VOID(check_conventions());
  if (!unknown_attributes_.empty()) {
    return Error{Errc::invalid_config,
                 fmt::format("these attributes of annotations are not understood, and may say that "
                             "a fact does not hold: {}; for each, {}",
                             list_entries(unknown_attributes_, shown_entry),
                             AttributeMeanings::how_to_map(*unknown_attributes_.begin()))};
  }
  if (const auto missing = choice_.missing(); !missing.empty()) {
    return Error{
        Errc::invalid_config,
        fmt::format("no annotation has the kind {}; the kinds are {}",
                    list_entries(missing, shown_entry), list_entries(found_kinds_, shown_entry))};
  }
  // On a scale around zero, -1 is a class like the others.
  if (classes_[-2] == 0 && (classes_[1] == 0 || classes_[2] > 0))
    report_->count(minus_one_labels, classes_[-1]);
  if (!kept_kinds_.empty()) {
    report_->remarks.push_back("mentions by kind: " + list_entries(kept_kinds_, [](const auto& e) {
                                 return fmt::format("{} {}", shown_entry(e.first), e.second);
                               }));
  }
  if (!neutral_attributes_.empty()) {
    report_->remarks.push_back("attributes that do not change a fact: " +
                               list_entries(neutral_attributes_, shown_entry));
  }
  return {};
}

}  // namespace hippocrypt::notes
