#pragma once
// Releases the embeddings of notes with noise on them (DP-Forward): charges a ledger first, and
// then writes the files.

#include <cstddef>
#include <limits>
#include <nlohmann/json.hpp>
#include <string>

#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::app {

struct EmbedOptions {
  std::string model, notes, out;
  std::string ledger, seed_file, hospital;  ///< empty: derived from `notes`
  std::string split = "train";
  std::size_t tokens = 128;
  double clip = 1;
  double epsilon = 8;
  double noise_multiplier = 0;  ///< 0: calibrated to `epsilon`
  double delta = 1e-5;
  double budget = std::numeric_limits<double>::infinity();
  bool forget_seed = false;
  hippocrypt::notes::ReadOptions reading;
};

struct EmbeddingFiles {
  nlohmann::ordered_json metadata;  ///< as in metadata.json
  std::string summary;              ///< the same for people
  std::size_t truncated = 0;        ///< notes that were cut; this figure is not for release
};

/// `out` must be a new folder. `tell` hears how the notes were read, before anything is charged.
/// Errors: invalid_config (the mechanism), budget_exhausted, io; those
/// of open_model, read_notes and Ledger::open.
Result<EmbeddingFiles> release_embeddings(const EmbedOptions& flags, const OnNotice& tell);

}  // namespace hippocrypt::app
