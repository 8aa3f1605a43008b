#include "app/audit/unit_sensitivity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>

#include "task/config/label_fields.hpp"
#include "task/config/task_type.hpp"
#include "task/notes/supplied_notes.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::uint32_t probe_unit_tokens = 32;

struct NotePreparation {
  const char* name = "";
  bool has_task = false;
  bool deidentifies = false;
};

constexpr std::array<NotePreparation, 4> note_preparations{{{"plain", false, false},
                                                            {"with a task", true, false},
                                                            {"de-identified", false, true},
                                                            {"with both", true, true}}};

/// Returns four notes of one patient and one of another. The first and the last exceed the limit.
std::array<hippocrypt::Note, most_probe_units> coupled_notes() {
  std::string course;
  for (int dose = 1; dose <= 8; ++dose) course += fmt::format(" Then qorvath took {} mg.", dose);
  return {{{"first", "Patient: Elin Qorvath." + course},
           {"first", "qorvath is well"},
           {"first", "qorvath is well"},
           {"first", "no pain"},
           {"second", "No fever." + course}}};
}

/// Gives the first patient two cases, one of them with notes that are not neighbours. In one case,
/// every second field is blank. Only the note itself decides, so no other patient changes it.
std::vector<std::string> label_as_case(const task::TaskConfig& task, notes::Note& note) {
  const bool is_second = note.text.starts_with("qorvath");
  if (!task.case_field.empty()) note.case_id = is_second ? "second stay" : "first stay";
  std::vector<std::string> labels;
  const std::vector<task::LabelField> fields = label_fields(task);
  for (std::size_t i = 0; i < fields.size(); i += is_second ? 2 : 1)
    labels.push_back(task.labels[fields[i].first]);
  return labels;
}

/// Gives every note the first label of its fields, or marks its first word with the first kind.
void annotate_for(const task::TaskConfig& task, notes::NoteFile& file) {
  for (notes::Note& note : file.notes) {
    notes::Annotations known;
    if (!task.labels.empty()) {
      known.labels = label_as_case(task, note);
    } else {
      note.prompt = std::exchange(note.text, "{}");
      const std::string word = note.prompt.substr(0, note.prompt.find(' '));
      known.mentions = {{task.kinds.empty() ? "phrase" : task.kinds.front(), word,
                         notes::TextPlace{0, word.size()}}};
    }
    note.annotate(std::move(known));
  }
}

/// Only a model that generates can learn from plain text.
bool needs_annotations(const StepProbe& probe) {
  return !federation::Parts{probe.config()}.readout().generates;
}

Result<StepSum> sum_of_notes(StepProbe& probe, privacy::PrivacyUnit unit, const DataMaker& make,
                             const NotePreparation& preparation, const ProbeAdapter& phase,
                             std::span<const hippocrypt::Note> trained) {
  std::vector<hippocrypt::Note> all{trained.begin(), trained.end()};
  all.push_back({"third", "no cough"});
  for (hippocrypt::Note& note : all) note.heldout = &note == &all.back();
  const std::string name = "the audit's notes";
  HIPPOCRYPT_TRY(notes::NoteFile file, notes::read_supplied_notes(std::move(all), name));
  federation::TrainingConfig training = probe.config().training;
  const std::uint32_t limit = std::min(training.max_note_tokens, probe_unit_tokens);
  training.max_note_tokens = training.max_patient_tokens = limit;
  federation::TextCodec codec = probe.base_model().codec();
  codec.deidentify = preparation.deidentifies;
  if (needs_annotations(probe)) {
    codec.task = probe.config().task;
    codec.task.window = limit / 2;
    annotate_for(codec.task, file);
  } else if (preparation.has_task) {
    codec.task = {.type = task::text_type().name, .window = limit / 2};
  }
  HIPPOCRYPT_TRY(auto data, make(std::move(file), name, codec, training, unit,
                                 probe.base_model().config->max_context, limit, false));
  return probe.sum(phase, std::move(data.train));
}

}  // namespace

Result<privacy::audit::CheckResult> check_unit_sensitivity(StepProbe& probe,
                                                           privacy::PrivacyUnit unit,
                                                           const DataMaker& make) {
  const auto written = coupled_notes();
  const std::span<const hippocrypt::Note> notes{written};
  const std::size_t own = unit == privacy::PrivacyUnit::note ? 1 : notes.size() - 1;
  UnitEffect largest;
  std::string figures;
  for (const NotePreparation& way : note_preparations) {
    if (needs_annotations(probe) && !way.has_task) continue;
    UnitEffect effect;
    for (const ProbeAdapter& phase : probe.phases()) {
      const auto sum = [&](auto part) { return sum_of_notes(probe, unit, make, way, phase, part); };
      HIPPOCRYPT_TRY(const StepSum all, sum(notes));
      HIPPOCRYPT_TRY(const StepSum without, sum(notes.subspan(own)));
      HIPPOCRYPT_TRY(const StepSum alone, sum(notes.first(own)));
      effect.add(all, without, alone);
      largest.add(all, without, alone);
    }
    figures += fmt::format("{:.4f} {}, ", effect.moved, way.name);
  }
  return privacy::audit::CheckResult{
      fmt::format("{} sensitivity", to_string(unit)), largest.is_bounded() ? 1.0 : 0.0,
      fmt::format("clip norms by which one {} moves a step: {}at most {:.2g} through the others",
                  to_string(unit), figures, largest.by_others)};
}

}  // namespace hippocrypt::app
