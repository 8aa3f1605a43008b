#include "notes/note_stream.hpp"

#include <system_error>

#include "notes/reading/gathering/note_batches.hpp"

namespace hippocrypt::notes {

Result<NoteStream> NoteStream::open(const std::filesystem::path& path, const ReadOptions& options,
                                    const std::atomic<bool>& stop, std::size_t batch_bytes) {
  std::error_code failure;
  const bool may_stream =
      !std::filesystem::is_other(path, failure) && options.label_file.empty() &&
      options.heldout.empty() &&
      (options.is_verbatim || (options.where.empty() && options.case_field.empty()));
  // The first reading takes its traits from the first batch, and is repeated if they were wrong.
  std::optional<FileTraits> traits;
  for (int reading = 0; reading < 3 && may_stream; ++reading) {
    NoteBatches batches{batch_bytes, traits, stop, {}};
    Result<NoteFile> file = read_in_batches(path, options, &batches);
    if (batches.needs_all_notes) break;
    if (!file) return batches.failure.value_or(file.error());
    NoteStream stream{std::move(*file)};
    if (!batches.has_begun()) return stream;
    traits = batches.found;
    if (traits != batches.assumed) continue;
    stream.traits_ = traits;
    stream.path_ = path;
    stream.options_ = options;
    stream.stop_ = &stop;
    stream.batch_bytes_ = batch_bytes;
    stream.digest_ = batches.digest;
    return stream;
  }
  HIPPOCRYPT_TRY(NoteFile all, read_in_batches(path, options, nullptr));
  return NoteStream{std::move(all)};
}

Status NoteStream::for_each_batch(const Visitor& visit) const {
  if (holds_all()) return visit(first_.notes);
  NoteBatches batches{batch_bytes_, traits_, *stop_, visit};
  const Result<NoteFile> file = read_in_batches(path_, options_, &batches);
  if (!file && !batches.needs_all_notes) return batches.failure.value_or(file.error());
  if (file && batches.digest == digest_) return {};
  return Error{Errc::io, path_.string() +
                             " has changed while it was read; wait until the export is complete, "
                             "and begin again"};
}

}  // namespace hippocrypt::notes
