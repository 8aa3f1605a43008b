#pragma once
// Internal to app/drafting: the steps of draft_config, in their order. Each completes the options.
// Errors: invalid_config, those of Dialogue::ask, and those that a step names.

#include <functional>
#include <string>
#include <vector>

#include "app/drafting/draft.hpp"

namespace hippocrypt::app {

/// Makes the draft again from the options as they are now.
using Redraft = std::function<Result<Draft>()>;
struct Inheritance;

// task_choice.cpp
/// Chooses the model and the task, and returns each hospital's notes. Errors: those of the notes.
Result<std::vector<NotesSource>> choose_task(DraftOptions& options, const Inheritance& inherited,
                                             const Dialogue& user, NotesSurvey& survey);

// pairs.cpp
/// Makes `fields` read the notes at `paths` for the task generation. If they have the columns that
/// the template names beside {text}, these move into the input of `given`.
void read_as_pairs(DraftOptions& options, const task::TaskConfig& of_start,
                   const std::vector<std::string>& paths, task::TaskConfig& given,
                   notes::ReadOptions& fields);
/// Surveys the notes once more, after they have turned out to be pairs.
Status survey_as_pairs(DraftOptions& options, const task::TaskConfig& of_start,
                       std::vector<NotesSource>& sources, task::TaskConfig& given,
                       const Dialogue& user, NotesSurvey& survey);
/// Gives the task the rules by which the notes were read, and the columns on which all sources
/// agree.
void record_reading(const std::vector<NotesSource>& sources, const NotesSurvey& survey,
                    task::TaskConfig& task);

// answer_lists.cpp
/// Makes the lists the valid values of the task's written answers, and refuses a list that lacks
/// most values of the surveyed notes.
Status take_answer_lists(std::span<const task::CodeList> lists, const task::TaskSurvey& survey,
                         task::TaskConfig& task, const Dialogue& user);

// found_values.cpp
/// Has a person confirm whatever `task` holds beyond what was `given`. Without one, generation
/// leaves it in the inputs, and so learns without it.
Status confirm_found_settings(task::TaskConfig& task, const task::TaskConfig& given,
                              const task::TaskConfig& of_start, const Dialogue& user);

// prompt_format.cpp
/// Sets the task's format, and the date that its chat template writes. A run with a start takes
/// both from there.
Status choose_prompt_format(DraftOptions& options, const OnNotice& note);
/// Adds the tokens that open an answer in the prompts of `draft`. If the steps will ask a blind
/// server, it also keeps the effort's usual rounds. Errors: those of find_invocation.
Status add_invocation(const federation::FederationConfig& draft, DraftOptions& options);

// hospital_names.cpp
/// Returns the hospital of each source: the one that the options name, else a person's answer, else
/// that of the notes' mark. Only a run without an account takes it from the name of their file.
Result<std::vector<HospitalName>> name_hospitals(const std::vector<NotesSource>& sources,
                                                 const DraftOptions& options, const Dialogue& user);

// questions.cpp
/// Returns whether a classification with these options needs no encoder. That is the meaning of
/// `quick`, unless another option asks for what only an encoder has.
bool can_do_without_encoder(const DraftOptions& options);
/// Chooses the model "none" if the run `needs_none`, and otherwise asks for a missing one. Errors:
/// those of open_config.
Status settle_model(DraftOptions& options, bool needs_none, const Dialogue& user);
/// Asks for the task and its list where they are open, in a study, which has no notes to show them.
Status ask_for_task(DraftOptions& options, const Dialogue& user);
/// Asks for epsilon and the patients where they are open.
Status ask_for_privacy(DraftOptions& options, const Dialogue& user);
/// Adds the public bound on tokens, to which a hospital pads what it sends to a blind server. A
/// private run on real notes takes it from them only if the user asks.
Status add_token_bound(const federation::FederationConfig& draft, DraftOptions& options,
                       const Dialogue& user);
/// Fits to the notes how many tiles an internal run sends for a step and for the held-out notes.
void add_tile_bounds(federation::FederationConfig draft, DraftOptions& options,
                     const OnNotice& note);

// examples.cpp
/// Takes the options' examples, and compares them and the task's other public text with the user's
/// `own` notes. Without examples, it says what they are for, and asks a person if `may_ask`.
Status settle_examples(DraftOptions& options, const std::vector<NotesSource>& own, bool may_ask,
                       const Dialogue& user);

// public_pairs.cpp
/// Decides whether the run begins with a public start, and reads the patterns. It must come before
/// settle_examples, which compares them with the notes.
Status plan_public_start(DraftOptions& options, const Dialogue& user);
/// Gives the draft the pairs of that start. Errors: also those of pairs_of_model.
Result<Draft> add_public_pairs(DraftOptions& options, Draft draft, const Redraft& redraft,
                               const Dialogue& user);

// partition.cpp
Status check_partition(const DraftOptions& options);
/// Divides the patients. It fills in the number of hospitals if that is open, and with
/// `derives_patients` their largest size. Errors: those of RunNotes::partitions.
Result<Draft> settle_partition(DraftOptions& options, bool derives_patients, Draft draft,
                               const Redraft& redraft, const Dialogue& user, NotesSurvey& survey);

// public_factor.cpp
/// Returns whether the recipe would use a frozen factor, and the options give none. A learning rate
/// of the user's own is meant for a random factor.
bool wants_public_factor(const federation::FederationConfig& draft, const DraftOptions& options);
/// Measures it on public text. If this machine cannot, `note` gets a warning.
void add_public_factor(const federation::FederationConfig& draft, DraftOptions& options,
                       const OnNotice& note);

// draft_text.cpp
/// Returns the file for these hospitals, with `names` in the order of their `sources`.
std::string draft_text(const DraftOptions& options, const std::vector<NotesSource>& sources,
                       const std::vector<HospitalName>& names);

}  // namespace hippocrypt::app
