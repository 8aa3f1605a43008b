#pragma once
// Keeps converted forms of models on disk. They are mapped, so all processes of a machine share one
// copy.
//
// A file has four letters, a version of 32 bits and a hash of the names, sizes and times of the
// model's files, padded to 64 bytes; the form; the path of the model; and the form's checksum,
// which every start compares. Any file may be deleted.

#include <array>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>

#include "base/long_work.hpp"
#include "model/core/block_weights.hpp"
#include "model/linear/packed_model.hpp"

namespace hippocrypt::model {

/// Describes one form of a model.
struct CachedForm {
  std::array<std::uint32_t, 2> magic_and_version;
  std::string suffix;  ///< ends the file's name, such as "-4.packed"
  Sha256 source;       ///< has what the form depends on besides the model's files
  std::size_t size;
  const char* name;  ///< such as "the packed model"
  const char* work;  ///< such as "packing the model for local compute"
  /// Writes `size` bytes.
  std::function<Status(const ByteSink&)> write;
};

/// Adds the names, sizes and times of the weight files of the model at `place`.
void add_weight_file_stamps(const std::filesystem::path& place, Sha256& hash);

/// Maps a form of the model at `place`. It is made first if it is missing, outdated or damaged, and
/// in memory, with a warning, if `cache` cannot be written. Errors: those of form.write;
/// limit_exceeded (memory), cancelled.
Result<SharedBytes> open_cached_form(const std::filesystem::path& place, CachedForm form,
                                     const std::filesystem::path& cache,
                                     const WorkObserver& observer);

/// Makes it in memory. Errors: those of form.write; limit_exceeded.
Result<SharedBytes> make_form_in_memory(const CachedForm& form);

/// Reads a model of this shape one layer at a time, reports the progress under `title`, and
/// returns the weights that are in no layer. A layer is dropped once `sink` has seen it. An
/// encoder stops after `layers`, unless that is 0. Errors: those of open_weights and the sink;
/// mismatch (the shape has changed), cancelled.
Result<Model> read_by_layer(const std::filesystem::path& place, const ModelConfig& config,
                            std::size_t layers, const WorkObserver& observer, const char* title,
                            const BlockSink& sink);

}  // namespace hippocrypt::model
