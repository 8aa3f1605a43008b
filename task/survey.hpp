#pragma once
// Finds the task that notes are annotated for, with its kinds or labels, for `hippocrypt init`.

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "task/code_list.hpp"
#include "task/config/annotated.hpp"
#include "task/config/answer_form.hpp"
#include "task/example.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::task {

/// A value that fewer patients have is rare, and a template is taken from no fewer.
inline constexpr std::size_t few_patients = 5;

/// Counts where a value occurs.
struct ValueTally {
  std::size_t notes = 0;
  std::set<std::size_t> patients = {};  ///< numbered across all files

  void add(const ValueTally& other);
  bool is_rare() const { return patients.size() < few_patients; }
};

/// Returns words such as "'a', 'b' or 'c'", and of a long list its beginning and its length.
std::string quoted_values(std::vector<std::string> values);

/// Returns which of the task's labels a cell has.
NoteLabels labels_in(const std::vector<std::string>& cell, const TaskConfig& task);

struct TaskProposal {
  TaskConfig task;
  std::string remark = {};  ///< a sentence on annotations that the task does not use
};

struct TaskSummary {
  std::string text;          ///< the task, its values with their counts, and what is left out
  std::string warning = {};  ///< of values that few patients have
};

class TaskSurvey {
 public:
  /// Counts the annotations of one hospital's notes. Only propose and quoted_share need
  /// `counts_quotes`, which searches the notes for their facts.
  void add(const notes::NoteFile& file, bool counts_quotes = true);

  /// Follows the last add(). A list then gives labels to the field with its name, or else to any
  /// in which most patients have one of its values. They are codes or names, as the
  /// `earlier_labels` of a start or else the notes have them. `column` is that of a task without
  /// named fields.
  void take_lists(std::vector<CodeList> lists, const std::string& column,
                  std::vector<std::string> earlier_labels);
  /// Returns whether all of the task's labels come from those lists, and no single patient could
  /// have changed which lists apply or how they are spelled.
  bool lists_all_labels(const TaskConfig& task) const;

  /// Returns an entry for each field of task.answer_values that has such answers.
  std::vector<UnlistedAnswers> unlisted_answers(const TaskConfig& task) const;

  /// Completes what the user has `given`: type, kinds, labels, multi_label and template.
  /// `prefers_labels` says that the user has named the labels' column. Lists are sorted, so their
  /// order tells nothing about the notes. Errors: invalid_config (the notes give no list for a type
  /// that the user has asked for). With `has_head`, prefixes of kinds become assertions.
  Result<TaskProposal> propose(TaskConfig given, bool prefers_labels, bool has_head = false) const;

  /// Removes from a proposed `task` what is rare and was not `given`, and returns a warning that
  /// names the removed values, if any. Errors: invalid_config (too few values remain).
  Result<std::string> leave_out_rare(TaskConfig& task, const TaskConfig& given) const;

  /// Describes what the notes hold of a declared task.
  TaskSummary summary(const TaskConfig& task) const;

  /// Warns of the task's kinds, assertions or independent labels that a file is said to be
  /// `annotated` for but never marks, and names those that it is not annotated for. Files are
  /// numbered as they were added.
  std::vector<Notice> annotation_warnings(std::size_t file, const TaskConfig& task,
                                          AnnotatedValues annotated, bool has_head) const;

  /// Returns whether there are notes, and none has a span, a label or an answer.
  bool lacks_annotations() const {
    return notes_ > 0 && fact_notes_ == 0 && cells().empty() && prompts_.notes == 0;
  }
  /// Returns whether any note has an input with its answer.
  bool has_pairs() const { return prompts_.notes > 0; }
  /// Returns an ignored column whose name suggests labels, if there is one.
  const std::string& label_column() const { return label_column_; }

  /// Returns the share of the facts whose values stand in their notes; 1 without facts.
  double quoted_share() const {
    return facts_ == 0 ? 1 : static_cast<double>(quoted_facts_) / static_cast<double>(facts_);
  }

 private:
  /// The labels of a note, as its file gives them.
  using Cells = std::map<std::vector<std::string>, ValueTally>;

  void add_note(const notes::Note& note, std::size_t patient, bool counts_quotes);
  void add_links(std::span<const notes::Mention> mentions, const ValueTally& once);
  /// Names the task's links, or else shows how to list those of the notes.
  std::string link_summary(const TaskConfig& task) const;
  void add_prompt(const notes::Note& note);
  const Cells& cells() const { return labels_.empty() ? answers_ : labels_; }
  TaskProposal recognise(TaskConfig task, bool prefers_labels, bool has_head) const;
  Status list_labels(TaskConfig& task, bool has_head) const;
  /// Returns the survey of one field's values, as if they were the only labels.
  TaskSurvey of_field(const std::string& name) const;
  /// Chooses the lists of a survey with one field, and spells its notes' labels as they do.
  void apply_lists(std::span<const CodeList> lists, const std::string& field,
                   std::span<const std::string> earlier_values, bool is_named_field);
  /// These two decide by the majority of patients, and record if that is narrow.
  bool fits_notes(const CodeList& list);
  TaskConfig spelled_task(std::span<const CodeList> lists,
                          std::span<const std::string> earlier_values);
  std::size_t labelled_patients() const;
  std::size_t patients_within(const TaskConfig& listed) const;
  std::vector<std::string> as_listed(const std::vector<std::string>& cell) const;
  bool is_listed(const std::string& value) const {
    return std::ranges::contains(listed_.labels, value);
  }
  Status list_fields(TaskConfig& task) const;
  Result<std::string> leave_out_rare_of_fields(TaskConfig& task, const TaskConfig& given) const;
  TaskSummary field_summary(const TaskConfig& task) const;
  Status list_assertions(TaskConfig& task, const TaskConfig& given, bool has_head) const;
  const std::map<std::string, ValueTally>& kinds_for(const TaskConfig& task) const {
    return task.assertions.empty() ? kinds_ : bare_kinds_;
  }
  Result<std::string> leave_out_rare_values(TaskConfig& task, const TaskConfig& given) const;
  TaskSummary value_summary(const TaskConfig& task) const;
  TaskSummary answer_summary(const TaskConfig& task) const;
  bool has_coded_answers() const;
  /// Says what a classifier would gain, if the written answers are codes.
  std::string code_advice(const TaskConfig& task) const;
  std::string shared_template(bool needs_whole_lines) const;
  /// Maps the key of each label that is not rare to a spelling that is not rare either.
  std::map<std::string, std::string> common_labels() const;
  /// Returns the task's values that a file never marks.
  std::vector<std::string> unmarked_values(std::size_t file, const TaskConfig& task) const;
  bool is_in_file(const ValueTally& tally, std::size_t file) const;
  /// Warns of each link that a file is annotated for, but never marks between the link's kinds.
  std::vector<Notice> link_warnings(std::size_t file, const TaskConfig& task,
                                    AnnotatedValues annotated) const;
  /// Counts the notes that have several of the task's labels.
  ValueTally with_several(const TaskConfig& task) const;
  /// Returns whether those notes are so many that a field takes several values.
  bool often_has_several(const TaskConfig& task) const;

  std::size_t notes_ = 0, patients_ = 0, labelled_notes_ = 0;
  std::vector<std::size_t> first_patients_{0};  ///< of each file, and then their number
  std::size_t fact_notes_ = 0, facts_ = 0, quoted_facts_ = 0;
  std::map<std::string, ValueTally> kinds_, bare_kinds_, assertions_;
  /// Counts each link by its name, and by the kinds at its ends.
  std::map<std::string, std::map<std::pair<std::string, std::string>, ValueTally>> links_;
  std::map<std::string, std::size_t> mention_counts_;
  std::vector<std::string> fields_;
  std::size_t uncoded_notes_ = 0;
  Cells labels_, answers_;
  std::vector<CodeList> lists_;
  std::vector<std::string> earlier_labels_;
  TaskConfig listed_;  ///< Its labels are the values of the lists that apply.
  bool is_listing_clear_ = true;
  ValueTally prompts_;
  /// What all prompts begin and end with; nothing before the first prompt.
  std::optional<std::string> beginning_, ending_;
  /// Holds the system message that all conversations share; nothing before the first prompt.
  std::optional<std::string> system_;
  std::size_t free_answers_ = 0;  ///< counts the pairs and conversations that are no annotations
  /// Exports name the type of a note in a column "category", which is no reason to classify.
  bool has_categories_ = false;
  std::string label_column_;  ///< an ignored column whose name suggests labels
};

}  // namespace hippocrypt::task
