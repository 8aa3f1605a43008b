#include "task/notes/note_stream.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cstdint>
#include <system_error>

#include "task/notes/reading/gathering/note_batches.hpp"

namespace hippocrypt::notes {
namespace {

Error changed_input(const std::filesystem::path& path) {
  return {Errc::io,
          path.string() +
              " has changed while it was read; wait until the export is complete, and begin again"};
}

/// Returns a number that changes whenever the file, or a file in the folder, is written.
std::uint64_t stamp_of_input(const std::filesystem::path& path) {
  const auto stamp_of = [](const std::filesystem::path& file) -> std::uint64_t {
    struct stat facts {};
    if (::stat(file.c_str(), &facts) != 0 || !S_ISREG(facts.st_mode)) return 0;
    return static_cast<std::uint64_t>(facts.st_ctim.tv_sec) * 1'000'000'000 +
           static_cast<std::uint64_t>(facts.st_ctim.tv_nsec + facts.st_size);
  };
  std::uint64_t stamp = stamp_of(path);
  std::error_code failure;
  for (std::filesystem::recursive_directory_iterator entry{path, failure}, end;
       !failure && entry != end; entry.increment(failure))
    stamp += stamp_of(entry->path());
  return stamp;
}

}  // namespace

Result<NoteStream> NoteStream::open(const std::filesystem::path& path, const ReadOptions& options,
                                    const std::atomic<bool>& stop, std::size_t batch_bytes) {
  std::error_code failure;
  const bool may_stream =
      !std::filesystem::is_other(path, failure) && options.label_file.empty() &&
      options.heldout.empty() &&
      (options.is_verbatim || (options.where.empty() && options.case_field.empty()));
  // Notes that are held are read once, so they could mix two versions of the input unnoticed.
  const auto hold = [&, stamp = stamp_of_input(path)](NoteFile all) -> Result<NoteStream> {
    if (stamp_of_input(path) == stamp) return NoteStream{std::move(all)};
    const auto is_same = [](const Note& a, const Note& b) {
      return a == b && (!a.kept || !b.kept || *a.kept == *b.kept);
    };
    const Result<NoteFile> again = read_in_batches(path, options, nullptr);
    if (!again || !std::ranges::equal(all.notes, again->notes, is_same)) return changed_input(path);
    return NoteStream{std::move(all)};
  };
  // The first reading takes its traits from the first batch, and is repeated if they were wrong.
  std::optional<FileTraits> traits;
  for (int reading = 0; reading < 3 && may_stream; ++reading) {
    NoteBatches batches{batch_bytes, traits, stop, {}};
    Result<NoteFile> file = read_in_batches(path, options, &batches);
    if (batches.needs_all_notes) break;
    if (!file) return batches.failure.value_or(file.error());
    if (!batches.has_begun()) return hold(std::move(*file));
    NoteStream stream{std::move(*file)};
    traits = batches.found;
    if (traits != batches.assumed) continue;
    stream.traits_ = traits;
    stream.path_ = path;
    stream.options_ = options;
    stream.stop_ = &stop;
    stream.batch_bytes_ = batch_bytes;
    stream.digests_ = batches.digests;
    return stream;
  }
  HIPPOCRYPT_TRY(NoteFile all, read_in_batches(path, options, nullptr));
  return hold(std::move(all));
}

Status NoteStream::for_each_batch(const Visitor& visit) const {
  if (holds_all()) return visit(first_.notes);
  NoteBatches batches{batch_bytes_, traits_, *stop_, {}};
  batches.visit = [&](std::span<const Note> batch) -> Status {
    const std::size_t number = batches.digests.size() - 1;
    if (number < digests_.size() && batches.digests[number] == digests_[number])
      return visit(batch);
    return changed_input(path_);
  };
  const Result<NoteFile> file = read_in_batches(path_, options_, &batches);
  if (!file && !batches.needs_all_notes) return batches.failure.value_or(file.error());
  return file && batches.digests == digests_ ? Status{} : changed_input(path_);
}

}  // namespace hippocrypt::notes
