#pragma once
// Turns the tiny federation into one that trains a head on the bundled encoder.

#include <fmt/format.h>

#include <array>

#include "tests/support/paths.hpp"
#include "tests/support/tiny_federation.hpp"

namespace hippocrypt::test_support {

/// The first round trains the head, and the others LoRA. The longer notes have several windows.
inline void use_encoder(TinyFederation& tiny, bool has_labels = false) {
  federation::FederationConfig& config = tiny.config;
  config.model.path = std::filesystem::path{in_source("data/encoder")};
  config.head = {.layer = 2, .rounds = 1, .learning_rate = 10};
  config.task = {.type = "extraction", .kinds = {"drug"}, .window = 16};
  if (has_labels)
    config.task = {.type = "classification", .labels = {"aspirin", "insulin"}, .window = 16};
  config.training.max_note_tokens = 18;
  config.training.max_patient_tokens = 64;
  config.privacy.patients = 12;
  config.encryption.tile_tokens = 128;
  config.encryption.train_tiles = 6;
  for (const federation::HospitalConfig& hospital : config.hospitals) {
    std::ofstream file{hospital.notes};
    for (std::size_t patient = 0; patient < 16; ++patient) {
      const char* drug = std::array{"aspirin", "insulin"}[patient % 2];
      std::string text = fmt::format("She takes {} for {} days.", drug, patient);
      for (std::size_t i = 0; i < patient % 3; ++i)
        text += " No fever, no cough and no chest pain.";
      file << fmt::format(R"({{"patient_id": "{}{}", "split": "{}", )", hospital.name, patient,
                          patient < 12 ? "train" : "heldout");
      file << (has_labels ? fmt::format(R"("text": "{}", "label": "{}")", text, drug)
                          : fmt::format(R"("prompt": "{}", "completion": "{{\"drug\": [\"{}\"]}}")",
                                        text, drug))
           << "}\n";
    }
  }
}

}  // namespace hippocrypt::test_support
