#pragma once
// Opens the lists of terms that ModelOptions name.

#include "app/inference/session/note_model.hpp"
#include "clinical/pipeline/mention_coder.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::task {
class TermList;
}

namespace hippocrypt::app {

/// A table of new terms has this vocabulary, by which `init` recognises its rows.
inline constexpr const char* vocabulary_of_notes = "drawn from notes";

struct TermLists {
  std::shared_ptr<const task::TermList> list = {};
  std::optional<MentionCoder> coder = {};  ///< gives each kind the codes of its own lists
  bool is_drawn_from_notes = false;
};

/// Joins options.terms and the terms of `task`, without options.skipped_terms. A term without a
/// kind gets the task's only one, or else its file's name. Errors: invalid_config; those of
/// MentionCoder::open, and with `is_public` of check_table_is_public.
Result<TermLists> open_term_lists(const ModelOptions& options, const task::TaskConfig& task,
                                  bool is_public = false);

/// Returns the code of a fact's term or value, or an empty text if it has none.
std::string code_of_fact(const std::optional<MentionCoder>& coder, const notes::Mention& fact);

/// Returns whether the options name a list, but no model.
inline bool names_only_terms(const ModelOptions& options) {
  return !options.terms.empty() &&
         (options.model + options.site + options.adapter + options.run).empty();
}

/// Returns the model that finds request.terms, and lets request.assertion_model judge them.
std::shared_ptr<NoteModel> list_model(const task::TermList& list);

/// Errors: invalid_config (the model has no head that we trained, or lacks a kind of the list).
Status check_list_beside(const task::TermList& list, const task::TaskModel& model);

}  // namespace hippocrypt::app
