#pragma once
// Turns the marked spans of every annotation format into the mentions and facts of notes.

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "clinical/annotations/attribute_meanings.hpp"
#include "clinical/annotations/kind_choice.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/note.hpp"
#include "task/notes/note_report.hpp"
#include "task/notes/read_options.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"
#include "task/notes/reading/marks.hpp"
#include "task/notes/suggestions.hpp"

namespace hippocrypt::notes {

inline constexpr Finding unused_relations{"relations", "relations between mentions, not used"};
inline constexpr Finding marked_relations{
    "relations", "relations between mentions, not used unless task.links lists them"};
inline constexpr Finding further_annotators{
    "further_annotators",
    "annotations by further annotators, not used (the ground truth or else the first one is)"};
inline constexpr Finding disagreements{
    "disagreements",
    "texts whose annotations disagree, of which only the ground truth or else the first is used",
    true, true};

/// Makes one note of the rows, answers and annotators of one patient's text. With `has_spans`,
/// texts without annotations take part too.
void merge_repeated_texts(GatheredNotes& gathered, const ReadOptions& options, bool has_spans,
                          NoteFileReport& report);

/// A label that an annotator has rejected begins so.
inline constexpr std::string_view rejection_start = "not ";

/// Removes such labels. Where several were asked about, they do not say which one is right.
void drop_rejections(std::span<Note> notes);

/// One converter serves all documents of a NoteSource.
class AnnotationConverter {
 public:
  AnnotationConverter(const ReadOptions& options, NoteFileReport& report);

  /// Converts a note whose text is the document. Returns false if the note is left out, which is
  /// counted. Errors: malformed (offsets outside the text), limit_exceeded, invalid_config.
  Result<bool> convert(Note& note, Marks marks);
  /// Gives the note of a record its marks. A text with mentions is converted, a prompt for facts
  /// becomes a document with them and with the spans that still agree, and others get their labels.
  /// Returns and fails as `convert` does.
  Result<bool> apply(Note& note, Marks marks);
  /// Completes the notes once all are read: repeated texts are merged, and where other records have
  /// spans, a plain text is a document without annotations.
  void settle(GatheredNotes& gathered);
  /// Writes the summary; the last call. Errors: invalid_config (a wrong option, attributes that are
  /// not understood, a chosen kind that no mention has).
  Status finish();

  /// Returns whether `settle` must get all notes at once.
  bool depends_on_all_notes() const { return records_have_spans_ || has_rejections_; }
  const AttributeMeanings& meanings() const { return meanings_; }

 private:
  bool keeps_unreviewed() {
    if (!is_verbatim_) report_->count(unreviewed_suggestions);
    return is_verbatim_;
  }
  /// Returns the kind of the mention's fact, or nothing if it is not kept. Errors: limit_exceeded.
  Result<std::optional<std::string>> kind_of(const Mark& mention, std::string_view text);
  Result<std::optional<std::string>> choose(std::string_view prefixes, std::string_view kind);
  /// Renames the kinds, and removes the mentions that are not chosen. Errors: limit_exceeded.
  Status choose_kinds(std::vector<Mention>& mentions);
  Status restore(Note& note, Marks marks);
  bool keeps_empty(bool is_done);
  bool settle(Note& note, const NoteOrigin& origin);
  Status check_conventions() const;

  ReadOptions given_;
  std::vector<std::string> label_names_;
  std::size_t located_ = 0;                                // mentions that came with offsets
  bool has_outside_tag_ = false, has_inside_tag_ = false;  // among the labels
  NoteFileReport* report_;
  AttributeMeanings meanings_;
  KindChoice choice_;
  Status options_;            // the first error in them
  bool is_verbatim_ = false;  // a text that would be left out stays as a plain note
  // Beside a list of terms, texts without spans stay plain, also if they have labels. Whether other
  // records have spans must not matter then, or one patient could change what others teach.
  bool has_list_ = given_.empty_annotations == "plain", keeps_plain_ = has_list_ || is_verbatim_;
  bool records_have_spans_ = has_list_ && !is_verbatim_, has_rejections_ = false;
  std::set<std::string> asked_labels_;
  std::set<std::string> found_kinds_, unknown_attributes_, neutral_attributes_, questions_;
  std::map<int, std::size_t> classes_;             // numbered labels, clamped to -2 and 2
  std::map<std::string, std::size_t> kept_kinds_;  // with their numbers of mentions
};

}  // namespace hippocrypt::notes
