#include "model/files/model_cache.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "base/byte_reader.hpp"
#include "base/checksum.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/machine_limits.hpp"
#include "model/files/open_weights.hpp"
#include "model/linear/model_packer.hpp"

namespace hippocrypt::model {
namespace {

using FormHeader = std::array<std::uint8_t, 64>;
constexpr std::size_t longest_source_path = 4096;

/// Returns the files whose change makes a form outdated.
std::set<std::filesystem::path> weight_files(const std::filesystem::path& place) {
  std::error_code error;
  std::filesystem::directory_iterator entry{place, error};
  if (error) return {place};
  std::set<std::filesystem::path> files;
  for (; !error && entry != std::filesystem::directory_iterator{}; entry.increment(error)) {
    const std::string name = entry->path().filename().string();
    if (name.find(".safetensors") != name.npos || name.find(".bin") != name.npos)
      files.insert(entry->path());
  }
  return files;
}

FormHeader header_for(const std::filesystem::path& place, CachedForm& form) {
  add_weight_file_stamps(place, form.source);
  FormHeader header{};
  std::ranges::copy(form.source.finish(),
                    std::ranges::copy(raw_bytes(form.magic_and_version), header.begin()).out);
  return header;
}

/// Returns the path at the end of a cache file, which is padded with zeros.
std::string source_of(const std::filesystem::path& file) {
  const auto bytes = map_file(file, SIZE_MAX);
  if (!bytes || (*bytes)->size() < longest_source_path) return {};
  const ByteView tail = (*bytes)->last(longest_source_path);
  return {tail.begin(), std::ranges::find(tail, 0)};
}

/// Removes the forms of models that are gone, and what killed processes left. The caller holds the
/// lock of the folder.
void remove_leftovers(const std::filesystem::path& folder, const std::filesystem::path& extension) {
  std::error_code ignored;
  for (const std::filesystem::path& file : folder_entries(folder)) {
    const bool is_unfinished =
        file.filename().string().find(extension.string() + ".tmp.") != std::string::npos;
    if (is_unfinished || (file.extension() == extension && !is_there(source_of(file)))) {
      std::filesystem::remove(file, ignored);
    }
  }
}

class CacheEntry {
 public:
  CacheEntry(std::filesystem::path place, CachedForm form, const std::filesystem::path& cache,
             const WorkObserver& observer)
      : place_{std::move(place)},
        form_{std::move(form)},
        cache_{cache},
        observer_{observer},
        header_{header_for(place_, form_)},
        file_{cache / (to_hex(sha256(as_bytes(place_.string()))).substr(0, 32) + form_.suffix)} {}

  Result<SharedBytes> open() {
    if (cache_.empty()) return make_in_memory("neither HOME nor HIPPOCRYPT_CACHE is set");
    if (auto ready = map()) return ready;
    const auto lock = wait_for_lock(cache_ / "lock", observer_);
    if (!lock && lock.error().code == Errc::cancelled) return lock.error();
    if (!lock) return make_in_memory(lock.error().detail);
    auto found = map();
    if (found) return found;  // Another process has made it meanwhile.
    if (found.error().code == Errc::malformed) {
      observer_.tell(Notice::warning(
          "cache_damaged",
          fmt::format("{} in {} is damaged, so it is made again; check the disk if this recurs",
                      form_.name, file_.string())));
    }
    const Status written = write_file();
    if (cache_failure_) return make_in_memory(*cache_failure_);
    HIPPOCRYPT_TRY_VOID(written);
    return map();
  }

 private:
  Result<SharedBytes> map() const {
    const std::size_t whole = header_.size() + form_.size + longest_source_path;
    HIPPOCRYPT_TRY(const SharedBytes bytes, map_file(file_, whole));
    if (bytes->size() != whole || !same_bytes(bytes->first(header_.size()), header_)) {
      return Error{Errc::io, file_.string() + " was replaced while it was opened; try again"};
    }
    const ByteView form = bytes->subspan(header_.size(), form_.size);
    const ByteView noted = bytes->last(sizeof(Checksum));
    if (same_bytes(noted, raw_bytes(Checksum{})))
      return Error{Errc::io, file_.string() + " was written by an earlier release; try again"};
    if (!same_bytes(noted, raw_bytes(checksum_of(form))))
      return Error{Errc::malformed,
                   file_.string() + " does not hold what was written; check the disk"};
    return SharedBytes{std::make_shared<SharedBytes>(bytes), form};
  }

  /// Notes a failure of the cache, as opposed to one of the model.
  Status of_cache(Status status) {
    if (!status) cache_failure_ = status.error().detail;
    return status;
  }

  Status write_file() {
    std::error_code error;
    std::filesystem::remove(file_, error);
    remove_leftovers(cache_, file_.extension());
    const std::uintmax_t free = std::filesystem::space(cache_, error).available;
    if (free < form_.size) return of_cache(Error{Errc::io, cache_.string() + " is too full"});
    auto file = AtomicFile::create(file_);
    if (!file) return of_cache(file.error());
    observer_.tell(Notice::info(
        "packing_model", fmt::format("{}, which is done once ({:.1f} GB in {})", form_.work,
                                     static_cast<double>(form_.size) / 1e9, cache_.string())));
    const auto write = [&](ByteView bytes) { return of_cache(file->append(bytes)); };
    std::string source = place_.string();
    source.resize(longest_source_path - sizeof(Checksum));
    ChecksumBuilder sum;
    const auto write_summed = [&](ByteView bytes) {
      sum.add(bytes);
      return write(bytes);
    };
    HIPPOCRYPT_TRY_VOID(write(header_));
    HIPPOCRYPT_TRY_VOID(form_.write(write_summed));
    HIPPOCRYPT_TRY_VOID(write(as_bytes(source)));
    HIPPOCRYPT_TRY_VOID(write(raw_bytes(sum.finish())));
    return of_cache(file->commit());
  }

  Result<SharedBytes> make_in_memory(const std::string& reason) const {
    observer_.tell(Notice::warning(
        "model_not_cached", fmt::format("{} cannot be cached ({}), so every start makes it again; "
                                        "set HIPPOCRYPT_CACHE to a writable folder",
                                        form_.name, reason)));
    return make_form_in_memory(form_);
  }

  const std::filesystem::path place_;
  CachedForm form_;
  const std::filesystem::path& cache_;
  const WorkObserver& observer_;
  const FormHeader header_;
  const std::filesystem::path file_;
  std::optional<std::string> cache_failure_;
};

}  // namespace

void add_weight_file_stamps(const std::filesystem::path& place, Sha256& hash) {
  for (const std::filesystem::path& file : weight_files(place)) {
    struct stat facts {};
    ::stat(file.c_str(), &facts);  // A file that cannot be read fails when it is converted.
    // The time of the last change of status cannot be set back, as that of the content can.
    const std::array<std::int64_t, 5> stamp{facts.st_size, facts.st_mtim.tv_sec,
                                            facts.st_mtim.tv_nsec, facts.st_ctim.tv_sec,
                                            facts.st_ctim.tv_nsec};
    hash.add_field(file.string()).add_field(raw_bytes(stamp));
  }
}

Result<SharedBytes> open_cached_form(const std::filesystem::path& place, CachedForm form,
                                     const std::filesystem::path& cache,
                                     const WorkObserver& observer) {
  std::error_code error;
  const std::filesystem::path real = std::filesystem::canonical(place, error);
  return CacheEntry{error ? place : real, std::move(form), cache, observer}.open();
}

Result<SharedBytes> make_form_in_memory(const CachedForm& form) {
  HIPPOCRYPT_TRY_VOID(check_room_for("the weights of the model", form.size));
  const auto memory = aligned_bytes(form.size);
  HIPPOCRYPT_TRY_VOID(form.write(writer_into(memory.second)));
  return memory.first;
}

Result<Model> read_by_layer(const std::filesystem::path& place, const ModelConfig& config,
                            std::size_t layers, const WorkObserver& observer, const char* title,
                            const BlockSink& sink) {
  WorkMeter meter{observer, title, static_cast<double>(config->blocks)};
  return open_first_layers(
      place.string(), layers, [&](Model& model, std::uint32_t block) -> Status {
        if (model.config.fingerprint() != config.fingerprint()) {
          return Error{Errc::mismatch, place.string() + " changed while it was read; try again"};
        }
        HIPPOCRYPT_TRY_VOID(observer.check());
        HIPPOCRYPT_TRY_VOID(sink(model, block));
        model.base.blocks[block] = {};
        return meter.advance(1);
      });
}

}  // namespace hippocrypt::model
