#include "app/hub/blob_download.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <utility>

#include "app/common/quantities.hpp"
#include "app/hub/checksum.hpp"
#include "base/descriptor.hpp"
#include "base/phase_timer.hpp"

namespace hippocrypt::app {
namespace {

namespace fs = std::filesystem;

/// A download is given up after so many requests in a row that brought it no further.
constexpr int max_fruitless_requests = 4;
constexpr std::uint64_t percent = 100;

class BlobDownload {
 public:
  BlobDownload(const HubClient& client, const HubFile& file, fs::path partial,
               ProgressListener& progress)
      : client_{client},
        file_{file},
        partial_{std::move(partial)},
        progress_{progress},
        out_{::open(partial_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW,
                    0666)} {}

  Result<std::uint64_t> run(const std::string& url) {
    const off_t kept = out_.get() < 0 ? -1 : ::lseek(out_.get(), 0, SEEK_END);
    if (kept < 0) return write_error();
    size_ = static_cast<std::uint64_t>(kept);
    if (size_ > file_.bytes) HIPPOCRYPT_TRY_VOID(restart());
    HIPPOCRYPT_TRY_VOID(check_space());
    // What an earlier process has left may be damaged, so a resumed file gets a second try.
    for (int tries = size_ > 0 ? 2 : 1; tries > 0; --tries) {
      HIPPOCRYPT_TRY_VOID(receive_rest(url));
      progress_.advance(0, "verifying the checksum");
      HIPPOCRYPT_TRY(const bool is_intact, matches_hub_file(client_, partial_, file_));
      if (is_intact && ::fsync(out_.get()) != 0) return write_error();
      if (is_intact) return received_;
      HIPPOCRYPT_TRY_VOID(restart());
    }
    return damaged();
  }

 private:
  Error write_error() const {
    return {Errc::io, fmt::format("{}: cannot write: {}; set HF_HOME to a folder with room that "
                                  "you may write to",
                                  partial_.string(), std::strerror(errno))};
  }

  Error damaged() const {
    return {Errc::tampered,
            fmt::format("{} of {} does not have the size and checksum that are listed for it, and "
                        "was discarded; check HF_ENDPOINT and the proxy, and run the command again",
                        file_.name, client_.name())};
  }

  Status check_space() const {
    std::error_code unknown;
    const std::uint64_t available = fs::space(partial_, unknown).available;
    if (unknown || file_.bytes - size_ <= available) return {};
    return Error{
        Errc::limit_exceeded,
        fmt::format("{} needs {}, but {} has only {} free; make room, or set HF_HOME to another "
                    "disk",
                    file_.name, bytes_text(static_cast<double>(file_.bytes - size_)),
                    partial_.parent_path().string(), bytes_text(static_cast<double>(available)))};
  }

  Status restart() {
    size_ = 0;
    if (::ftruncate(out_.get(), 0) != 0) return write_error();
    return {};
  }

  Status receive_rest(const std::string& url) {
    std::uint64_t furthest = size_;
    for (int fruitless = 0; size_ < file_.bytes;) {
      is_first_piece_ = true;
      const auto reply = client_.get(
          url, size_, [this](const HttpReply& from, auto piece) { return take(from, piece); });
      if (!reply && (reply.error().code != Errc::unavailable || client_.has_given_up()))
        return reply.error();
      if (size_ == file_.bytes) break;
      fruitless = size_ > furthest ? 0 : fruitless + 1;
      furthest = std::max(furthest, size_);
      if (fruitless == max_fruitless_requests && !reply) return reply.error();
      if (fruitless == max_fruitless_requests) return discard();
      HIPPOCRYPT_TRY_VOID(client_.pause(0.25 * (1 << fruitless)));
    }
    return {};
  }

  Status discard() {
    HIPPOCRYPT_TRY_VOID(restart());
    return damaged();
  }

  Status take(const HttpReply& reply, std::string_view piece) {
    // A server may ignore the range and send the whole file.
    if (std::exchange(is_first_piece_, false) && reply.status == 200) {
      HIPPOCRYPT_TRY_VOID(restart());
    }
    if (piece.size() > file_.bytes - size_) return discard();
    if (!write_all(out_.get(), as_bytes(piece))) return write_error();
    size_ += piece.size();
    received_ += piece.size();
    show();
    return {};
  }

  void show() {
    const double seconds = seconds_since(began_);
    const std::uint64_t done = std::max(shown_, percent * size_ / file_.bytes);
    if (done == shown_ && seconds - shown_at_ < 0.5) return;
    const double rate = static_cast<double>(received_) / seconds;
    progress_.advance(done - shown_,
                      fmt::format("{}/s, {} left", bytes_text(rate),
                                  duration_text(static_cast<double>(file_.bytes - size_) / rate)));
    shown_ = done;
    shown_at_ = seconds;
  }

  const HubClient& client_;
  const HubFile& file_;
  const fs::path partial_;
  ProgressListener& progress_;
  const Descriptor out_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  std::uint64_t size_ = 0, received_ = 0, shown_ = 0;
  double shown_at_ = 0;
  bool is_first_piece_ = true;
};

}  // namespace

Result<std::uint64_t> download_blob(const HubClient& client, const std::string& url,
                                    const HubFile& file, const fs::path& blob,
                                    ProgressListener& progress) {
  const fs::path partial = blob.string() + ".incomplete";
  const std::string size = bytes_text(static_cast<double>(file.bytes));
  progress.begin(file.name, percent);
  HIPPOCRYPT_TRY(const std::uint64_t received,
                 BlobDownload(client, file, partial, progress).run(url));
  std::error_code failure;
  fs::rename(partial, blob, failure);
  if (failure) return Error{Errc::io, blob.string() + ": cannot write: " + failure.message()};
  progress.end(received < file.bytes ? size + ", resumed" : size);
  return received;
}

}  // namespace hippocrypt::app
