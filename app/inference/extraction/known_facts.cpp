#include "app/inference/extraction/known_facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include "notes/note_file.hpp"
#include "notes/report_warnings.hpp"

namespace hippocrypt::app {
namespace {

Result<KnownNote> known_note(const notes::Note& note, const std::string& path) {
  if (note.prompt.empty()) {
    return Error{Errc::invalid_config,
                 path +
                     ": the notes have no prompts with facts as completions; `hippocrypt synth "
                     "--task extraction` writes such notes"};
  }
  auto facts = notes::parse_facts(note.text);
  if (!facts) {
    return Error{Errc::malformed, fmt::format("{}:{}: {}", path, note.line, facts.error().detail)};
  }
  return KnownNote{path + '\n' + note.patient_id, question_of(note.prompt),
                   std::move(facts).value()};
}

std::vector<std::string> kinds_of(const std::vector<KnownNote>& known) {
  std::set<std::string> kinds;
  for (const KnownNote& note : known) {
    for (const notes::Fact& fact : note.facts) kinds.insert(fact.kind);
  }
  return {kinds.begin(), kinds.end()};
}

Result<std::vector<FactAnswer>> ask(FactFinder& finder, const std::vector<KnownNote>& known,
                                    const std::string& name, ProgressListener& progress,
                                    const std::atomic<bool>& stop) {
  std::vector<FactQuestion> questions;
  questions.reserve(known.size());
  for (const KnownNote& note : known) questions.push_back(note.question);
  progress.begin(name, questions.size());
  std::vector<FactAnswer> answers;
  while (answers.size() < questions.size()) {
    const std::size_t count = std::min(FactFinder::at_once, questions.size() - answers.size());
    HIPPOCRYPT_TRY(const auto more, finder.find(std::span{questions}.subspan(answers.size(), count),
                                                progress, stop));
    answers.insert(answers.end(), more.begin(), more.end());
  }
  progress.end(fmt::format("{} notes", questions.size()));
  return answers;
}

}  // namespace

std::vector<NoteFileSpec> note_sources(const federation::FederationConfig& config) {
  std::vector<NoteFileSpec> sources;
  std::set<std::filesystem::path> seen;
  for (const auto& hospital : config.hospitals) {
    const auto& pool = hospital.deal.pool;
    for (const auto& path : pool.empty() ? std::vector{hospital.notes} : pool) {
      if (path.empty() || !seen.insert(path).second) continue;
      sources.push_back({path.string(), hospital.note_fields});
      sources.back().fields.needs_patients = false;
    }
  }
  return sources;
}

Result<std::vector<KnownNote>> read_known_notes(const std::vector<NoteFileSpec>& sources,
                                                std::vector<std::string>* warnings) {
  std::vector<KnownNote> known;
  for (const auto& [path, fields] : sources) {
    HIPPOCRYPT_TRY(const notes::NoteFile file, notes::read_notes(path, fields));
    if (warnings != nullptr) {
      std::ranges::copy(notes::warnings_of(file.report, path), std::back_inserter(*warnings));
    }
    for (const notes::Note& note : file.notes) {
      if (note.split != notes::Split::heldout) continue;
      HIPPOCRYPT_TRY(KnownNote one, known_note(note, path));
      known.push_back(std::move(one));
    }
  }
  if (!known.empty()) return known;
  return Error{Errc::out_of_range,
               "no patient of the notes is held out, so there is nothing to evaluate; give some "
               "the split heldout"};
}

Result<FactOutcome> find_known_facts(ModelSession& session, const std::string& name,
                                     const std::vector<KnownNote>& known, std::size_t batch,
                                     ProgressListener& progress, const std::atomic<bool>& stop) {
  HIPPOCRYPT_TRY(const auto finder,
                 FactFinder::create(session, {.kinds = kinds_of(known), .batch = batch}));
  HIPPOCRYPT_TRY(const auto answers, ask(*finder, known, name, progress, stop));
  FactOutcome outcome;
  outcome.name = name;
  std::map<std::string_view, notes::CountsByKind> patients;
  for (std::size_t i = 0; i < known.size(); ++i) {
    if (answers[i].parts == 0) ++outcome.unanswered;
    const std::string text = known[i].question.text + known[i].question.question;
    auto& counts = patients[known[i].patient];
    for (const auto& [kind, count] : notes::compare_facts(text, known[i].facts, answers[i].facts)) {
      counts[kind] += count;
    }
  }
  for (auto& [patient, counts] : patients) outcome.patients.push_back(std::move(counts));
  return outcome;
}

}  // namespace hippocrypt::app
