#pragma once
// Short runs through the public API, on a tiny model and with notes from memory.

#include <cstdlib>

#include "hippocrypt/note_source.hpp"
#include "hippocrypt/run.hpp"
#include "tests/app/config_fixture.hpp"
#include "tests/support/tiny_federation.hpp"

namespace hippocrypt::app {

/// Supplies one note for each of 24 patients, of whom 4 are held out.
class WardNotes : public hippocrypt::NoteSource {
 public:
  explicit WardNotes(const std::string& ward) {
    for (int i = 0; i < 24; ++i) {
      notes.push_back(
          {.patient_id = fmt::format("{}-{}", ward, i),
           .text = fmt::format("Case {} left {} after {} days. Write to p{}@example.org.", i, ward,
                               i % 7, i),
           .heldout = i < 4});
    }
  }
  Result<std::vector<hippocrypt::Note>> read() override {
    ++reads;
    return notes;
  }

  std::vector<hippocrypt::Note> notes;
  int reads = 0;
};

class ApiRunTest : public FolderTest {
 protected:
  ApiRunTest() { ::unsetenv("HIPPOCRYPT_HOME"); }

  /// Writes federation.toml for hospitals without `notes`, and gives each a source.
  Config config_of(const Words& hospitals, const std::string& more = {}) {
    std::string text = fmt::format(
        "[run]\nrounds = 2\nsteps_per_round = 1\n[model]\npath = '{}'\n[adapter]\nrank = 2\n"
        "[training]\nmax_note_tokens = 32\nmax_patient_tokens = 32\n"
        "[privacy]\nsampling_rate = 0.25\nexpected_lot = 5\nledger_home = 'home'\n{}"
        "[encryption]\noracle = 'plain-fp32'\n[secagg]\nenabled = false\n",
        tiny_.config.model.path.string(), more);
    options_.runs = folder() / "runs";
    options_.note_sources.clear();
    for (const std::string& name : hospitals) {
      text += fmt::format("[[hospital]]\nname = '{}'\n", name);
      options_.note_sources[name] = std::make_shared<WardNotes>(name);
    }
    write("federation.toml", text);
    return succeeded(Config::load(folder() / "federation.toml"));
  }
  WardNotes& ward(const std::string& name) {
    return dynamic_cast<WardNotes&>(*options_.note_sources.at(name));
  }

  /// Returns the events of one kind that a run has stored.
  template <class Kind>
  static std::vector<Kind> stored(const hippocrypt::Run& run) {
    std::vector<Kind> found;
    for (const hippocrypt::Event& event : succeeded(run.events())) {
      if (const auto* one = std::get_if<Kind>(&event)) found.push_back(*one);
    }
    return found;
  }
  template <class T>
  static std::string refusal(const Result<T>& result) {
    return result ? "it was not refused" : result.error().detail;
  }

  test_support::TinyFederation tiny_{"api_run", 8};
  RunOptions options_;
};

}  // namespace hippocrypt::app
