#pragma once
// Runs of two rounds through the public API, on a tiny model and its hospitals' note files.

#include "hippocrypt/run.hpp"
#include "tests/app/folder_test.hpp"
#include "tests/support/tiny_federation.hpp"

namespace hippocrypt::app {

class StudyTest : public FolderTest {
 protected:
  StudyTest() {
    options_.runs = folder() / "runs";
    options_.on_event = [this](const Event& event) { heard_.push_back(event); };
  }

  /// Writes study.toml with the first `hospitals` of cardiology, oncology and neurology.
  Config study(std::size_t hospitals, const Words& overrides = {}) const {
    std::string text = fmt::format(
        "[run]\nname = 'study'\nrounds = 2\nsteps_per_round = 1\n[model]\npath = '{}'\n"
        "[adapter]\nrank = 2\n[training]\nmax_note_tokens = 32\nmax_patient_tokens = 32\n"
        "[privacy]\nsampling_rate = 0.5\nexpected_lot = 4\nledger = 'run'\n"
        "[encryption]\noracle = 'plain-int8'\n[secagg]\nenabled = false\n",
        tiny_.config.model.path.string());
    for (std::size_t i = 0; i < hospitals; ++i) {
      const auto& hospital = tiny_.config.hospitals[i];
      text += fmt::format("[[hospital]]\nname = '{}'\nnotes = '{}'\n", hospital.name,
                          hospital.notes.string());
    }
    write("study.toml", text);
    return succeeded(Config::load(folder() / "study.toml", overrides));
  }

  template <class Kind>
  static std::vector<Kind> all_of(const std::vector<Event>& events) {
    std::vector<Kind> found;
    for (const Event& event : events) {
      if (const auto* one = std::get_if<Kind>(&event)) found.push_back(*one);
    }
    return found;
  }

  test_support::TinyFederation tiny_{"study", 12};
  RunOptions options_;
  std::vector<Event> heard_;
};

}  // namespace hippocrypt::app
