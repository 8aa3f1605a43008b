#include "model/source/packed_cache.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <set>

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/file_lock.hpp"
#include "base/folder_entries.hpp"
#include "base/parallel.hpp"
#include "model/files/open_weights.hpp"
#include "model/linear/model_packer.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::array<std::uint32_t, 2> packed_magic_and_version{0x4d505048, 1};
using PackedHeader = std::array<std::uint8_t, 64>;
constexpr std::size_t longest_source_path = 4096;

/// Returns the files whose change makes a packed model outdated.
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

PackedHeader header_for(const std::filesystem::path& place, const ModelConfig& config,
                        const SequenceFrame& frame) {
  Sha256 hash;
  hash.add_field(config.fingerprint());
  if (config->is_encoder())
    hash.add_field(raw_bytes(frame.prefix)).add_field(raw_bytes(frame.suffix));
  for (const std::filesystem::path& file : weight_files(place)) {
    struct stat facts {};
    ::stat(file.c_str(), &facts);  // A file that cannot be read fails when it is packed.
    // The time of the last change of status cannot be set back, as that of the content can.
    const std::array<std::int64_t, 5> stamp{facts.st_size, facts.st_mtim.tv_sec,
                                            facts.st_mtim.tv_nsec, facts.st_ctim.tv_sec,
                                            facts.st_ctim.tv_nsec};
    hash.add_field(file.string()).add_field(raw_bytes(stamp));
  }
  PackedHeader header{};
  std::ranges::copy(hash.finish(),
                    std::ranges::copy(raw_bytes(packed_magic_and_version), header.begin()).out);
  return header;
}

/// Returns the path at the end of a cache file, which is padded with zeros.
std::string source_of(const std::filesystem::path& file) {
  const auto bytes = map_file(file, SIZE_MAX);
  if (!bytes || (*bytes)->size() < longest_source_path) return {};
  const ByteView tail = (*bytes)->last(longest_source_path);
  return {tail.begin(), std::ranges::find(tail, 0)};
}

/// Removes the packed forms of models that are gone, and what killed processes left. The caller
/// holds the lock of the folder.
void remove_leftovers(const std::filesystem::path& folder) {
  std::error_code ignored;
  for (const std::filesystem::path& file : folder_entries(folder)) {
    const bool is_unfinished = file.filename().string().find(".packed.tmp.") != std::string::npos;
    if (is_unfinished || (file.extension() == ".packed" && !is_there(source_of(file)))) {
      std::filesystem::remove(file, ignored);
    }
  }
}

/// The packed form of one model.
class CacheEntry {
 public:
  CacheEntry(std::filesystem::path place, const ModelConfig& config, const PackingOptions& options,
             const SequenceFrame& frame)
      : place_{std::move(place)},
        config_{config},
        options_{options},
        frame_{frame},
        header_{header_for(place_, config, frame)},
        size_{packed_model_bytes(config)},
        file_{options.cache /
              (to_hex(sha256(as_bytes(place_.string()))).substr(0, 32) +
               (options.layers > 0 ? fmt::format("-{}", options.layers) : "") + ".packed")} {}

  Result<PackedModel> open() {
    if (options_.cache.empty()) return pack_in_memory("neither HOME nor HIPPOCRYPT_CACHE is set");
    if (auto found = map()) return found;
    const auto lock = FileLock::take(options_.cache / "lock");
    if (!lock) return pack_in_memory(lock.error().detail);
    if (auto found = map()) return found;  // Another process has made it meanwhile.
    const Status written = pack_into_file();
    if (cache_failure_) return pack_in_memory(*cache_failure_);
    HIPPOCRYPT_TRY_VOID(written);
    return map();
  }

 private:
  void note(const Notice& notice) const {
    if (options_.note) options_.note(notice);
  }

  Result<PackedModel> map() const {
    const std::size_t whole = header_.size() + size_ + longest_source_path;
    HIPPOCRYPT_TRY(const SharedBytes bytes, map_file(file_, whole));
    if (bytes->size() != whole || !same_bytes(bytes->first(header_.size()), header_)) {
      return Error{Errc::io, file_.string() + " was replaced while it was opened; try again"};
    }
    return view_packed_model(
        config_, {std::make_shared<SharedBytes>(bytes), bytes->subspan(header_.size(), size_)});
  }

  Status pack(const ModelPacker::Writer& write) const {
    ModelPacker packer{config_, write, machine_threads(), frame_};
    const auto sink = [&](Model& model, std::uint32_t block) -> Status {
      if (model.config.fingerprint() != config_.fingerprint()) {
        return Error{Errc::mismatch, place_.string() + " changed while it was read; try again"};
      }
      if (options_.is_stopped && options_.is_stopped()) {
        return Error{Errc::cancelled, "stopped by the user"};
      }
      HIPPOCRYPT_TRY_VOID(packer.add_block(model, block));
      model.base.blocks[block] = {};
      return {};
    };
    HIPPOCRYPT_TRY(const Model rest, open_first_layers(place_.string(), options_.layers, sink));
    return packer.finish(rest);
  }

  /// Notes a failure of the cache, as opposed to one of the model.
  Status of_cache(Status status) {
    if (!status) cache_failure_ = status.error().detail;
    return status;
  }

  Status pack_into_file() {
    std::error_code error;
    std::filesystem::remove(file_, error);
    remove_leftovers(options_.cache);
    const std::uintmax_t free = std::filesystem::space(options_.cache, error).available;
    if (free < size_) return of_cache(Error{Errc::io, options_.cache.string() + " is too full"});
    auto file = AtomicFile::create(file_);
    if (!file) return of_cache(file.error());
    note(Notice::info(
        "packing_model",
        fmt::format("packing the model for local compute, which is done once ({:.1f} GB in {})",
                    static_cast<double>(size_) / 1e9, options_.cache.string())));
    const auto write = [&](ByteView bytes) { return of_cache(file->append(bytes)); };
    std::string source = place_.string();
    source.resize(longest_source_path);
    HIPPOCRYPT_TRY_VOID(write(header_));
    HIPPOCRYPT_TRY_VOID(pack(write));
    HIPPOCRYPT_TRY_VOID(write(as_bytes(source)));
    return of_cache(file->commit());
  }

  Result<PackedModel> pack_in_memory(const std::string& reason) const {
    note(Notice::warning(
        "model_not_cached",
        "the packed model cannot be cached (" + reason +
            "), so every start packs it again; set HIPPOCRYPT_CACHE to a writable folder"));
    HIPPOCRYPT_TRY_VOID(check_room_for("the packed weights of the model", size_));
    const auto memory = aligned_bytes(size_);
    HIPPOCRYPT_TRY_VOID(pack(writer_into(memory.second)));
    return view_packed_model(config_, memory.first);
  }

  const std::filesystem::path place_;
  const ModelConfig& config_;
  const PackingOptions& options_;
  const SequenceFrame& frame_;
  const PackedHeader header_;
  const std::size_t size_;
  const std::filesystem::path file_;
  std::optional<std::string> cache_failure_;
};

}  // namespace

Result<PackedModel> open_packed_weights(const std::filesystem::path& place,
                                        const ModelConfig& config, const PackingOptions& options,
                                        const SequenceFrame& frame) {
  std::error_code error;
  const std::filesystem::path real = std::filesystem::canonical(place, error);
  return CacheEntry{error ? place : real, config, options, frame}.open();
}

}  // namespace hippocrypt::model
