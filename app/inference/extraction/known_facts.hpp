#pragma once
// Notes whose facts are known, and how many of them a model finds.

#include <atomic>
#include <string>
#include <vector>

#include "app/common/progress_listener.hpp"
#include "app/inference/extraction/fact_finder.hpp"
#include "app/inference/extraction/fact_outcome.hpp"
#include "federation/common/federation_config.hpp"
#include "notes/read_options.hpp"

namespace hippocrypt::app {

struct NoteFileSpec {
  std::string path;
  notes::ReadOptions fields;
};

/// Returns every note file of the hospitals once, however many share it. Doubts about the patient
/// are left to training, so they are no errors with these options.
std::vector<NoteFileSpec> note_sources(const federation::FederationConfig& config);

struct KnownNote {
  std::string patient;
  FactQuestion question;
  std::vector<notes::Fact> facts;
};

/// The notes of held-out patients. Errors: those of read_notes; invalid_config (notes without
/// prompts), malformed (a completion that is no list of facts), out_of_range (nobody is held out).
Result<std::vector<KnownNote>> read_known_notes(const std::vector<NoteFileSpec>& sources,
                                                std::vector<std::string>* warnings = nullptr);

/// Asks for `batch` notes at a time. Errors: those of FactFinder.
Result<FactOutcome> find_known_facts(ModelSession& session, const std::string& name,
                                     const std::vector<KnownNote>& known, std::size_t batch,
                                     ProgressListener& progress, const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
