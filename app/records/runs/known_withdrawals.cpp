#include "app/records/runs/known_withdrawals.hpp"

#include "app/records/runs/run_withdrawals.hpp"

namespace hippocrypt::app {

KnownWithdrawals::KnownWithdrawals(const std::filesystem::path& run_folder) {
  if (const auto home = home_of_run(run_folder)) {
    home_ = *home;
    stamp_ = privacy::withdrawal_stamp(home_);
  }
}

bool KnownWithdrawals::is_current() const {
  return home_.empty() || privacy::withdrawal_stamp(home_) == stamp_;
}

Status KnownWithdrawals::write_quotations(const std::filesystem::path& file, ByteView bytes,
                                          Readers readers) const {
  if (is_current()) {
    HIPPOCRYPT_TRY_VOID(write_file_atomically(file, bytes, readers));
    // `withdraw` changes the stamp before it searches, so one of the two always deletes the file.
    if (is_current()) return {};
    HIPPOCRYPT_TRY_VOID(remove_file(file));
  }
  return Error{Errc::stale, file.string() +
                                " was not kept, because it may quote a patient who has just "
                                "withdrawn; run `hippocrypt eval` or `hippocrypt report` again"};
}

}  // namespace hippocrypt::app
