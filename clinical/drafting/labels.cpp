#include "clinical/drafting/labels.hpp"

#include <fmt/ranges.h>

#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "clinical/heads/names/name_table.hpp"
#include "clinical/pipeline/cross_validation.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/label_fields.hpp"
#include "task/config/name_list.hpp"
#include "task/config/note_words.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/reading/patient_id.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::app {
namespace {

template <class Key>
void warn_of_groups(const std::map<Key, std::vector<std::string>>& groups, const char* remedy,
                    const Dialogue& user) {
  std::vector<std::string> alike;
  for (const auto& [key, labels] : groups) {
    if (labels.size() > 1) alike.push_back(word_list(labels, "and"));
  }
  if (alike.empty()) return;
  user.note(Notice::warning(
      "labels_alike",
      fmt::format("the labels {} {}", shown(fmt::to_string(fmt::join(alike, "; ")), 300), remedy)));
}

void warn_of_alike_labels(const task::TaskConfig& task, const NotesSurvey& survey,
                          const Dialogue& user) {
  std::map<std::string, std::vector<std::string>> spellings;
  for (const std::string& label : survey.spellings) spellings[lower(label)].push_back(label);
  warn_of_groups(
      spellings,
      "differ only in case, and are learned as one; rename those that mean different things", user);
  if (!task.reads_context()) return;
  using Names = std::set<std::vector<task::WordHash>>;
  std::vector<Names> names(task.labels.size());
  for (const task::LabelName& name : names_of_labels(task))
    names[name.label].insert(task::read_name_words(name.text, true).words);
  const std::vector<task::ListedValue> listed = other_spellings(task);
  std::map<std::pair<std::string, Names>, std::vector<std::string>> by_names;
  for (const task::LabelField& field : label_fields(task)) {
    for (std::size_t i = field.first; i < field.first + field.size; ++i) {
      // The user cannot reword an official list.
      if (listed[i].code.empty() && listed[i].name.empty())
        by_names[{field.name, names[i]}].push_back(task.labels[i]);
    }
  }
  warn_of_groups(by_names,
                 "have the same words; tell them apart by names or patterns, with --names", user);
}

void warn_of_codes_for_unknown(const task::TaskConfig& task, const NotesSurvey& survey,
                               const Dialogue& user) {
  std::vector<std::string> codes;
  for (const std::string& label : survey.spellings) {
    const std::size_t begin = task.fields.empty() ? 0 : label.find('=') + 1;
    const std::string value = lower(label.substr(begin));
    // A 9 after an 8 is part of a scale.
    if (value == "9" && survey.spellings.contains(label.substr(0, begin) + '8')) continue;
    if (notes::has_word("9 88 99 888 998 999 9999 unk unknown missing ?", value) ||
        value == "not recorded")
      codes.push_back(label);
  }
  if (codes.empty()) return;
  user.note(Notice::warning("code_for_unknown",
                            fmt::format("{} may mean unknown, but will count as a value; if "
                                        "nothing was recorded there, add --not-recorded '{}'",
                                        shown(word_list(codes, "or"), 300),
                                        shown(fmt::to_string(fmt::join(codes, ",")), 300))));
}

std::string blank_advice(const task::TaskConfig& task, const NotesSurvey& survey) {
  if (!task.reads_context() || task.multi_label) return {};
  if (task.fields.empty()) {
    if (survey.unlabelled_notes == 0 || std::ranges::any_of(task.labels, task::is_no_value))
      return {};
    return fmt::format(
        "{} notes have no label, so they teach nothing. If a blank means that no value applies, "
        "add --uncoded none.",
        survey.unlabelled_notes);
  }
  const auto blank =
      std::ranges::find_if(survey.spellings, [](const auto& one) { return one.ends_with('='); });
  if (blank == survey.spellings.end()) return {};
  return fmt::format(
      "A blank in a coded row teaches that its field has no value. Where it means unknown, say so "
      "as in --not-recorded {}",
      shown(*blank));
}

/// Ends the labels of each field that takes one value with that for "none", unless they have it.
void add_no_values(task::TaskConfig& task) {
  const std::vector<task::LabelField> fields = label_fields(task);
  for (auto field = fields.rbegin(); field != fields.rend(); ++field) {
    if (field->multi_label || field->size >= task::most_task_values ||
        std::ranges::any_of(field->of(task.labels), task::is_no_value))
      continue;
    const auto end = static_cast<std::ptrdiff_t>(field->first + field->size);
    if (task.label_names.size() == task.labels.size())
      task.label_names.emplace(task.label_names.begin() + end, task::no_value);
    task.labels.insert(task.labels.begin() + end, field->prefix().append(task::no_value));
  }
}

std::string target_advice(const federation::FederationConfig& config, const NotesSurvey& survey) {
  const bool crosses = uses_cross_validation(config, survey.heldout_patients);
  const std::size_t patients = survey.heldout_patients + (crosses ? survey.most_patients : 0);
  const std::string basis = crosses ? fmt::format("Cross-validation on {} patients", patients)
                                    : fmt::format("The {} held-out patients", patients);
  for (const double target : {0.99, 0.97, 0.95, 0.9, 0.8}) {
    // With fewer, a single error or two would leave every case for review.
    if (patients >= 3 * patients_needed(target))
      return fmt::format("{} can support `classify --accuracy` up to about {}.", basis, target);
  }
  return fmt::format(
      "{} can hardly support `classify --accuracy`; 0.9 takes at least {} without any error.",
      basis, patients_needed(0.9));
}

std::string label_column(const DraftOptions& options) {
  return options.fields.label.substr(0, options.fields.label.find('='));
}

}  // namespace

Result<std::vector<task::CodeList>> code_lists_of(const DraftOptions& options) {
  std::vector<task::CodeList> all;
  if (!options.given_task(options.task_type).labels.empty()) return all;
  for (const std::string& file : options.name_tables) {
    HIPPOCRYPT_TRY(const auto lists,
                   task::read_code_lists(file, options.fields.encoding, options.publishes_task()));
    all.append_range(lists);
  }
  return all;
}

Status read_labels_of_tables(DraftOptions& options) {
  HIPPOCRYPT_TRY(const auto lists, code_lists_of(options));
  if (lists.empty()) return {};
  options.task.fields = options.given_task(options.task_type).fields;
  add_labels_of_lists(lists, options.task);
  return {};
}

Status survey_lists(const DraftOptions& options, const task::TaskConfig& of_start,
                    NotesSurvey& survey) {
  HIPPOCRYPT_TRY(auto lists, code_lists_of(options));
  survey.take_lists(std::move(lists), label_column(options), of_start.labels);
  return {};
}

Status check_unlabelled_code(const task::TaskConfig& given, const task::TaskConfig& of_start,
                             const NotesSurvey& survey) {
  for (const std::string& label : survey.spellings) {
    const std::string value = notes::plain_id(label.substr(label.find('=') + 1));
    if (value != "-1" || std::ranges::contains(given.labels, label) ||
        std::ranges::contains(of_start.labels, label))
      continue;
    return Error{Errc::invalid_config,
                 fmt::format("the label {0} often marks unlabelled rows, as in Hugging Face's "
                             "datasets; if it is a class, list it in --labels, and otherwise leave "
                             "such rows out with {1}",
                             shown(label), notes::how_to_set("not_recorded", shown(label)))};
  }
  return {};
}

void use_newest_matching(DraftOptions& options) {
  const notes::ReadOptions& reading = options.fields;
  task::TaskConfig& task = options.task;
  const task::TaskConfig of_start = task_of_start(options);
  if (task.labels.empty() || !model::is_encoder(options.model) ||
      (!of_start.labels.empty() && !of_start.reads_context()) ||
      notes::has_word("0 1 2 3", options.setting("training.recipe")) ||
      notes::has_word("0 1", options.setting("task.matching")))
    return;
  task.matching = task::newest_matching;
  if (!of_start.labels.empty()) task.matching = of_start.matching;
  if (options.setting("task.matching") == "2") task.matching = 2;
  const bool learns_blanks = !task.fields.empty() || reading.uncoded == "none";
  const bool sets_lists =
      !options.setting("task.labels").empty() || !options.setting("task.label_names").empty();
  if (learns_blanks && !sets_lists && field_fault(task).empty()) add_no_values(task);
  // The only field has no name but that of its column.
  const std::string column = label_column(options);
  if (task.fields.empty() && !task.multi_label && !of_start.is_declared() && !column.empty() &&
      column != "label")
    task.names.edit().push_back("label: " + column);
}

Status read_label_names(DraftOptions& options, const Dialogue& user) {
  if (options.name_tables.empty()) return {};
  if (options.task.labels.empty() || !model::is_encoder(options.model)) {
    return Error{Errc::invalid_config,
                 "--names is for written answers, and for classification with an encoder or with "
                 "--model none; a decoder takes --label-names for its labels"};
  }
  for (const std::string& file : options.name_tables) {
    HIPPOCRYPT_TRY(const auto notices,
                   task::add_names_of_file(file, options.fields.encoding, options.task,
                                           options.publishes_task()));
    user.note_all(notices);
  }
  return {};
}

void report_labels(const federation::FederationConfig& config, const NotesSurvey& survey,
                   const Dialogue& user) {
  if (config.task.labels.empty()) return;
  warn_of_alike_labels(config.task, survey, user);
  warn_of_codes_for_unknown(config.task, survey, user);
  if (const std::string advice = blank_advice(config.task, survey); !advice.empty())
    user.note(Notice::info("blank_fields", advice));
  user.note(Notice::info("thresholds", target_advice(config, survey)));
}

}  // namespace hippocrypt::app
