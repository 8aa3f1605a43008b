#include "app/planning/toy_model.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <vector>

#include "app/common/shipped_files.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "model/files/hospital_part.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::array shipped_models{"data/model", "data/gaussian_model", "data/encoder",
                                    "data/extraction/model"};
constexpr std::array shipped_note_folders{"data/hospitals", "data/extraction"};

/// Reads the files only if their sizes agree, so a large model costs nothing.
bool is_copy_of(const std::filesystem::path& file, const std::filesystem::path& shipped) {
  std::error_code failure;
  const auto size = std::filesystem::file_size(shipped, failure);
  if (failure || std::filesystem::file_size(file, failure) != size) return false;
  if (std::filesystem::equivalent(file, shipped, failure)) return true;
  const auto own = read_file(file, size);
  const auto original = read_file(shipped, size);
  return own && original && *own == *original;
}

bool is_shipped_model(const std::filesystem::path& folder) {
  // A hospital's part lacks the weights file, but has the tokenizer of its model.
  const char* name = model::is_hospital_part(folder) ? "tokenizer.json" : "model.safetensors";
  return std::any_of(shipped_models.begin(), shipped_models.end(), [&](const char* shipped) {
    return is_copy_of(folder / name, shipped_folder() / shipped / name);
  });
}

bool is_shipped_note_file(const std::filesystem::path& file) {
  for (const char* folder : shipped_note_folders) {
    for (const auto& shipped : folder_entries(shipped_folder() / folder)) {
      if (is_copy_of(file, shipped)) return true;
    }
  }
  return false;
}

}  // namespace

bool is_toy_extractor(const std::filesystem::path& model) {
  return is_copy_of(model / "model.safetensors",
                    shipped_folder() / shipped_models.back() / "model.safetensors");
}

std::string toy_model_warning(const federation::FederationConfig& config, std::size_t hospital) {
  if (config.privacy.ledger == federation::LedgerPlace::run) return {};
  const federation::HospitalConfig& own = config.hospitals[hospital];
  const auto files = own.deal.pool.empty() ? std::vector{own.notes} : own.deal.pool;
  if (!is_shipped_model(config.model.path) || std::ranges::all_of(files, is_shipped_note_file))
    return {};
  return config.model.path.string() +
         " is a toy model that ships with the program: its adapter is of no use, but training it "
         "spends the real privacy budget of these patients; set model.path to a real model, or "
         "privacy.ledger = \"run\" if the notes are synthetic";
}

}  // namespace hippocrypt::app
