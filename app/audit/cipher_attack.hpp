#pragma once
// Measures how much of notes an attacker recovers from the token cipher.

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "base/progress_listener.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::app {

struct CipherAttackOptions {
  std::string model = "data/model";
  std::vector<std::string> notes = {"data/hospitals/st-anna.jsonl",
                                    "data/hospitals/riverside.jsonl",
                                    "data/hospitals/northgate.jsonl"};
  std::vector<std::string> reference;
  hippocrypt::notes::ReadOptions reading;  ///< of the notes and the reference
  std::vector<std::string> reference_specialities;
  std::size_t reference_patients = 4000;
  std::string variant = "both";
  std::size_t substitutes = 2;
  std::size_t max_notes = 1000;
  std::size_t known_notes = 10;
  std::size_t iterations = 20;
  std::uint64_t seed = 1;
};

// NOLINTNEXTLINE(bugprone-exception-escape): the check misreads the destructor of JSON values.
struct CipherAttackReport {
  nlohmann::ordered_json json;
  std::string text;
};

/// Errors: invalid_config (the options do not fit the notes), and those of reading model and notes.
Result<CipherAttackReport> attack_cipher(const CipherAttackOptions& request,
                                         ProgressListener& progress);

}  // namespace hippocrypt::app
