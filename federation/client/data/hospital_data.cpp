#include "federation/client/data/hospital_data.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "clinical/heads/head_sequences.hpp"
#include "task/config/head_outputs.hpp"
#include "task/generation/answer_prompt.hpp"
#include "task/heads/head_tasks.hpp"
#include "task/notes/masking.hpp"
#include "task/notes/prompt_pair.hpp"
#include "task/notes/reading/fields.hpp"
#include "task/notes/reading/gathering/splits.hpp"
#include "task/notes/same_input.hpp"

namespace hippocrypt::federation {
namespace {

using Positions = std::vector<std::vector<std::uint32_t>>;

/// Returns the notes of each privacy unit. Whatever is computed from several notes must stay within
/// one of these groups.
Positions positions_by_unit(const std::vector<notes::Note>& notes, notes::Split split,
                            PrivacyUnit unit) {
  Positions patients = notes::positions_by_patient(notes, split);
  if (unit != PrivacyUnit::note) return patients;
  Positions single;
  for (const auto& patient : patients) {
    for (const std::uint32_t at : patient) single.push_back({at});
  }
  return single;
}

void drop_spans(notes::Note& note) {
  notes::Annotations known = note.known();
  known.mentions.clear();
  note.annotate(std::move(known));
}

/// Replaces what identifies patients in all texts by tags, with the names of each unit taken from
/// all of its notes; reports their number, and other languages. Errors: limit_exceeded.
Status mask_identifiers(std::vector<notes::Note>& notes, PrivacyUnit unit,
                        const task::TaskConfig& task, DataReport& report, bool has_head = false) {
  // Such a task learns no completion, but a listed label or a quotation of the masked document.
  const bool are_apart = type_of(task).list.key != nullptr;
  Positions units = positions_by_unit(notes, notes::Split::train, unit);
  std::ranges::move(positions_by_unit(notes, notes::Split::heldout, unit),
                    std::back_inserter(units));
  HIPPOCRYPT_TRY(const auto masked, notes::mask_identifiers(notes, units, are_apart));
  report.identifiers_masked += masked.identifiers;
  // A head learns only the places of spans. A decoder would learn their unmasked values too.
  if (!has_head || !are_apart) std::ranges::for_each(notes, drop_spans);
  if (masked.other_languages) report.warnings.push_back(*masked.other_languages);
  return {};
}

/// Sequences that fit together, and how many did not.
struct Fitting {
  std::size_t limit_tokens;
  std::size_t& dropped;
  std::size_t used_tokens = 0;

  void add(std::vector<TokenSequence>& out, TokenSequence sequence) {
    if (used_tokens + sequence.size() > limit_tokens) {
      ++dropped;
      return;
    }
    used_tokens += sequence.size();
    out.push_back(std::move(sequence));
  }
};

/// Returns the note's sequences, and frees the note. Only a task's documents give more than one.
Result<std::vector<TokenSequence>> consume(notes::Note& note, const task::SequenceBuilder& cut) {
  const notes::Note taken = std::move(note);
  const task::TaskConfig& asked = cut.codec.task;
  const bool has_head = cut.codec.is_encoder && takes_head(asked);
  return (has_head ? head_task(asked) : task_of(asked)).sequences(taken, cut);
}

/// Puts the windows of each case together, and otherwise keeps their order.
void gather_cases(const task::TaskConfig& task, std::vector<TokenSequence>& windows) {
  std::map<std::uint64_t, std::size_t> ranks;
  for (const TokenSequence& window : windows) ranks.emplace(window.document, ranks.size());
  const auto rank = [&ranks](const TokenSequence& window) { return ranks.at(window.document); };
  if (!std::ranges::is_sorted(windows, {}, rank)) std::ranges::stable_sort(windows, {}, rank);
  share_matches_of_cases(task, windows);
}

/// Returns a unit for each of the `groups` that has anything to learn. Notes are consumed in the
/// order of the file, so that tokens reuse the memory of neighbouring texts.
Result<std::vector<DataUnit>> units_of(std::vector<notes::Note>& notes, const Positions& groups,
                                       const task::SequenceBuilder& cut, std::size_t limit_tokens,
                                       DataReport& report) {
  std::vector<std::optional<std::uint32_t>> unit_at(notes.size());
  for (std::uint32_t unit = 0; unit < groups.size(); ++unit) {
    for (const std::uint32_t at : groups[unit]) unit_at[at] = unit;
  }
  // With a task nothing is left out here: each step draws up to the limit.
  const bool draws = cut.codec.task.is_declared();
  std::vector<Fitting> fittings(groups.size(),
                                Fitting{draws ? SIZE_MAX : limit_tokens, report.dropped_notes});
  std::vector<DataUnit> units(
      groups.size(), DataUnit{{}, draws ? limit_tokens : SIZE_MAX, cut.max_adapted_tokens});
  for (std::size_t at = 0; at < notes.size(); ++at) {
    const std::optional<std::uint32_t> unit = unit_at[at];
    if (!unit) continue;
    HIPPOCRYPT_TRY(auto sequences, consume(notes[at], cut));
    std::vector<TokenSequence>& own = units[*unit].sequences;
    own.reserve(groups[*unit].size());
    for (auto& sequence : sequences) fittings[*unit].add(own, std::move(sequence));
  }
  std::erase_if(units, [](const DataUnit& unit) { return unit.sequences.empty(); });
  for (DataUnit& unit : units) gather_cases(cut.codec.task, unit.sequences);
  return units;
}

struct HeldoutSequence {
  TokenSequence sequence;
  std::uint32_t patient = 0;
  Hash256 place = {};  ///< Sequences enter the evaluation in this order.
  bool is_taken = false;
};

/// Consumes the held-out notes. A place is a hash of the patient's ID and the sequence's number, so
/// the first places are a random sample. The sequences of labelled cases stay together.
Result<std::vector<HeldoutSequence>> heldout_sequences(std::vector<notes::Note>& notes,
                                                       const Positions& patients,
                                                       const task::SequenceBuilder& cut) {
  const bool has_cases = !cut.codec.task.labels.empty();
  std::vector<HeldoutSequence> all;
  for (const auto& patient : patients) {
    const std::string id = notes[patient.front()].patient_id;
    std::uint64_t number = 0;
    for (const std::uint32_t at : patient) {
      HIPPOCRYPT_TRY(auto sequences, consume(notes[at], cut));
      for (auto& sequence : sequences) {
        const Hash256 place = Sha256{}.add_field(id).add_u64(has_cases ? 0 : number++).finish();
        all.push_back({std::move(sequence), patient.front(), place});
      }
    }
  }
  return all;
}

/// Keeps the sequences that fit into `capacity` tokens, in the order of the file.
void keep_heldout(std::vector<HeldoutSequence> all, std::size_t capacity, HospitalData& data) {
  std::vector<HeldoutSequence*> order;
  order.reserve(all.size());
  for (HeldoutSequence& one : all) order.push_back(&one);
  std::ranges::stable_sort(order, {}, &HeldoutSequence::place);
  for (HeldoutSequence* one : order) {
    one->is_taken = one->sequence.size() <= capacity;
    if (one->is_taken) capacity -= one->sequence.size();
  }
  for (HeldoutSequence& one : all) {
    if (!one.is_taken) continue;
    data.heldout.push_back(std::move(one.sequence));
    data.heldout_patients.push_back(one.patient);
  }
  data.report.heldout_notes_unused = all.size() - data.heldout.size();
}

std::size_t adapted_limit(const TextCodec& codec, const TrainingConfig& training) {
  const bool is_limited = codec.invocation_tokens > 0 && training.max_patient_answer_tokens > 0;
  return is_limited ? training.max_patient_answer_tokens : SIZE_MAX;
}

/// Returns the error for notes that have nothing to learn from.
Error no_usable_note(const std::string& name, const task::SequenceBuilder& cut) {
  const task::SequenceReport& report = cut.report;
  std::string cause;
  if (report.unfit_windows > 0) {
    cause = ": the task's template and answer do not fit training.max_note_tokens (" +
            std::to_string(cut.max_tokens) + "); raise it";
  } else if (report.unannotated_notes > 0) {
    cause = std::string{": "} + type_of(cut.codec.task).no_answers;
  } else if (report.truncated_notes > 0) {
    cause = ": within training.max_note_tokens (" + std::to_string(cut.max_tokens) +
            ") there is nothing to learn; raise it, as the longest note has " +
            std::to_string(report.longest_note) + " tokens";
  }
  return {Errc::out_of_range, name + ": has no usable note in split \"train\"" + cause};
}

void report_reading(const notes::NoteFile& file, const task::TaskConfig& task, DataReport& report) {
  report.reading = notes::describe(file.report);
  if (notes::has_counted_patients(file.report))
    report.highlights.push_back(notes::describe_patients(file.report));
  report.invalid_utf8_lines = file.report.invalid_utf8_lines;
  for (const Notice& notice : file.report.pairs.notices) {
    if (notice.code == "columns") {
      report.reading.push_back(notice.text);
      report.highlights.push_back(notice.text);
    } else {
      report.warnings.push_back(notice);
    }
  }
  if (!type_of(task).has_key("input_columns")) return;
  const std::vector<std::string>& read = file.report.pairs.usual_inputs;
  if (!task.input_columns.empty() && !read.empty() &&
      !std::ranges::is_permutation(read, task.input_columns)) {
    report.warnings.push_back(Notice::warning(
        "other_columns",
        fmt::format("the input is read from {}, but the adapter will look for {}; correct "
                    "task.input_columns",
                    notes::list_names(read), notes::list_names(task.input_columns))));
  }
  if (const auto seen = notes::trained_inputs_warning(file.notes)) report.warnings.push_back(*seen);
}

}  // namespace

std::size_t DataUnit::token_count() const {
  std::size_t count = 0;
  for (const auto& sequence : sequences) count += sequence.size();
  return count;
}

std::size_t DataUnit::adapted_tokens() const {
  std::size_t count = 0;
  for (const auto& sequence : sequences) count += sequence.adapted_tokens();
  return count;
}

std::string describe(const DataReport& report, std::size_t training_units) {
  std::string text = std::to_string(training_units) + " training units, " +
                     std::to_string(report.notes) + " notes";
  const auto add = [&text](std::size_t count, const std::string& what) {
    if (count > 0) text += ", " + std::to_string(count) + ' ' + what;
  };
  add(report.windows, "windows");
  add(report.answers, "answers");
  add(report.cut_inputs, "inputs shortened");
  add(report.cut_answers, "answers cut");
  add(report.unannotated_notes, "notes without the task's annotations left out");
  add(report.outside_values, "kinds or labels outside the task's list left out");
  add(report.unplaced_facts, "facts that lie in no window left out");
  for (const auto& [kind, count] : report.unquoted_facts)
    add(count, "facts of the kind '" + kind + "' left out that are no quotations");
  add(report.nested_facts, "mentions left out that overlap another of their kind");
  add(report.unfit_windows, "windows left out that do not fit max_note_tokens");
  add(report.outside_share, "patients left out by the hospital's share");
  add(report.patients_beyond, "patients left out, because privacy.patients is lower");
  add(report.truncated_notes, "notes cut to max_note_tokens (the longest has " +
                                  std::to_string(report.longest_note) + " tokens)");
  add(report.dropped_notes, "notes beyond max_patient_tokens left out");
  add(report.empty_notes, "notes without anything to learn left out");
  add(report.invalid_utf8_lines, "lines repaired that were not UTF-8");
  add(report.identifiers_masked, "identifiers masked");
  add(report.heldout_notes_unused, report.windows > 0 ? "held-out windows left out of the loss"
                                                      : "held-out notes left out of the loss");
  return text;
}

std::vector<std::uint32_t> token_counts(const std::vector<DataUnit>& units) {
  std::vector<std::uint32_t> counts;
  counts.reserve(units.size());
  for (const auto& unit : units) {
    counts.push_back(static_cast<std::uint32_t>(unit.most_step_tokens()));
  }
  return counts;
}

Status check_privacy_unit(const notes::NoteFileReport& report, const std::string& name,
                          PrivacyUnit unit) {
  const bool is_forced = !report.forced_heldout.empty() && report.most_notes > 1;
  if (grouping_of(report, unit) == PrivacyUnit::note &&
      (is_forced || report.count_of(notes::inherited_split_finding.key) > 0)) {
    return Error{Errc::invalid_config,
                 name +
                     (is_forced ? ": there are too few patients to hold one out by ID alone"
                                : ": some notes take their split from another note") +
                     ", so with privacy.unit = \"note\" one note could decide whether several "
                     "others are trained on; give every note a split"};
  }
  if (unit != PrivacyUnit::patient || report.has_patients) return {};
  return Error{Errc::invalid_config,
               name +
                   ": no field names the patient, so patients cannot be protected as a whole; "
                   "name it with notes = {path = \"...\", patient = \"NAME\"}, or set "
                   "privacy.unit = \"note\", which in a study only its coordinator can do"};
}

Result<HospitalData> make_hospital_data(notes::NoteFile file, const std::string& name,
                                        TextCodec codec, const TrainingConfig& training,
                                        PrivacyUnit unit, std::size_t max_context,
                                        std::size_t eval_capacity_tokens, bool may_be_empty) {
  HIPPOCRYPT_TRY_VOID(check_privacy_unit(file.report, name, unit));
  unit = grouping_of(file.report, unit);
  HospitalData data;
  HIPPOCRYPT_TRY(data.prefix, task::prompt_prefix(codec));
  if (data.prefix.size() > max_context / 2) {
    return Error{Errc::invalid_config,
                 fmt::format("the task's examples have {} tokens, more than half of the model's "
                             "context of {}; give fewer or shorter ones",
                             data.prefix.size(), max_context)};
  }
  data.fingerprint = notes::dataset_fingerprint(file.notes);
  report_reading(file, codec.task, data.report);
  // After the fingerprint: the account is the patients', whether or not they are masked.
  if (codec.deidentify) {
    HIPPOCRYPT_TRY_VOID(
        mask_identifiers(file.notes, unit, codec.task, data.report, codec.is_encoder));
  }
  const task::SequenceBuilder cut{
      codec, training.loss == LossTokens::all,
      std::min<std::size_t>(training.max_note_tokens, max_context - data.prefix.size()),
      data.report, adapted_limit(codec, training)};
  const Positions train = positions_by_unit(file.notes, notes::Split::train,
                                            training.notes > 0 ? PrivacyUnit::note : unit);
  const Positions heldout = notes::positions_by_patient(file.notes, notes::Split::heldout);
  HIPPOCRYPT_TRY(data.train,
                 units_of(file.notes, train, cut, training.max_patient_tokens, data.report));
  HIPPOCRYPT_TRY(auto candidates, heldout_sequences(file.notes, heldout, cut));
  keep_heldout(std::move(candidates), eval_capacity_tokens, data);
  gather_cases(codec.task, data.heldout);
  if (data.train.empty() && !may_be_empty) return no_usable_note(name, cut);
  if (data.train.empty()) {
    data.train.emplace_back();
    data.report.warnings.push_back(Notice::warning(
        "empty_cohort",
        name + " has nothing to learn from in the run's cohorts, so this hospital sends only "
               "noise; staying away would tell the other parties that it has no such patients"));
  }
  if (data.heldout.empty()) {
    data.report.warnings.push_back(Notice::warning(
        "no_heldout_notes",
        "no usable note is held out, so this hospital trains without measuring the model; give "
        "some patients the split \"heldout\""));
  }
  return data;
}

Result<std::vector<DataUnit>> heldout_units(notes::NoteFile file, TextCodec codec,
                                            const TrainingConfig& training, PrivacyUnit unit,
                                            std::size_t max_context) {
  DataReport report;
  unit = grouping_of(file.report, unit);
  if (codec.deidentify) {
    HIPPOCRYPT_TRY_VOID(mask_identifiers(file.notes, unit, codec.task, report, codec.is_encoder));
  }
  HIPPOCRYPT_TRY(const task::TokenIds prefix, task::prompt_prefix(codec));
  max_context -= std::min(max_context, prefix.size());
  const task::SequenceBuilder cut{codec, training.loss == LossTokens::all,
                                  std::min<std::size_t>(training.max_note_tokens, max_context),
                                  report, adapted_limit(codec, training)};
  return units_of(file.notes, positions_by_unit(file.notes, notes::Split::heldout, unit), cut,
                  training.max_patient_tokens, report);
}

Result<std::vector<notes::Note>> heldout_notes(notes::NoteFile file, bool deidentify,
                                               PrivacyUnit unit, const task::TaskConfig& task) {
  // Names are learned from all of a patient's notes, and those are in one split.
  std::erase_if(file.notes,
                [](const notes::Note& note) { return note.split == notes::Split::train; });
  unit = grouping_of(file.report, unit);
  DataReport report;
  if (deidentify) HIPPOCRYPT_TRY_VOID(mask_identifiers(file.notes, unit, task, report));
  return std::move(file.notes);
}

Result<NoteSequences> load_note_sequences(const std::filesystem::path& notes, TextCodec codec,
                                          notes::Split split, std::size_t max_tokens,
                                          const notes::ReadOptions& options) {
  HIPPOCRYPT_TRY(notes::NoteFile file, notes::read_notes(notes, options));
  NoteSequences out;
  DataReport report;
  const task::SequenceBuilder cut{codec, true, max_tokens, report};
  std::erase_if(file.notes, [split](const notes::Note& note) { return note.split != split; });
  for (notes::Note& note : file.notes) {
    HIPPOCRYPT_TRY(auto sequence, cut.whole(note));
    out.sequences.push_back(std::move(sequence));
    note.split = notes::Split::train;  // which the fingerprint is taken over
  }
  if (file.notes.empty()) {
    return Error{Errc::out_of_range, notes.string() + ": has no note in split \"" +
                                         std::string{notes::to_string(split)} + "\""};
  }
  out.fingerprint = notes::dataset_fingerprint(file.notes);
  out.truncated = report.truncated_notes;
  out.reading = std::move(file.report);
  out.notes = std::move(file.notes);
  return out;
}

}  // namespace hippocrypt::federation
