#pragma once
// The models that the result of a real federation depends on. Each hospital reports its own to the
// aggregator, which tells all of them to everybody, so that all parties' statements agree.

#include <memory>
#include <mutex>

#include "federation/adapter/adapter_statement.hpp"
#include "federation/common/federation_config.hpp"
#include "privacy/statement/dependencies.hpp"

namespace hippocrypt::federation {

/// Holds the document that the aggregator sends. Any number of threads may use it.
class StudyOrigin {
 public:
  /// Reads what the run's folder has kept. Errors: those of read_origin and read_model_statement.
  static Result<std::shared_ptr<StudyOrigin>> open(const FederationConfig& config,
                                                   const std::filesystem::path& run_folder);

  /// Returns another pointer whenever the document has changed.
  std::shared_ptr<const Bytes> document() const;
  /// Takes a hospital's history_text(), and keeps it in the run's folder. Errors: malformed,
  /// unsupported, limit_exceeded, io, those of check_report.
  Status add_report(ByteView report);

 private:
  void set_document();

  mutable std::mutex mutex_;
  std::filesystem::path run_folder_;
  Bytes first_part_;  ///< The first adapter's history and the cap rule never change.
  AdapterStatement used_;
  bool takes_not_private_ = false;
  std::shared_ptr<const Bytes> document_;
};

/// The hospitals get the exact weights of the start, so the aggregator must refuse one without
/// noise, whatever they would accept. `begun` is the folder of a run that resumes. Errors: those of
/// admit_dependencies and read_statement.
Result<std::vector<Notice>> admit_start(const FederationConfig& config,
                                        const std::filesystem::path& first_adapter,
                                        const std::optional<std::filesystem::path>& begun);

/// One hospital must not take the guarantee from all others unless the coordinator allows it.
/// Errors: invalid_config.
Status check_report(const AdapterStatement& report, bool takes_not_private);

struct ReceivedOrigin {
  AdapterStatement first_adapter = {}, used = {};
  bool takes_not_private = true;
  std::optional<std::uint32_t> ended_after_round = {};  ///< The coordinator has finished the run.

  /// Errors: malformed, unsupported.
  static Result<ReceivedOrigin> decode(ByteView document);
  /// Reads the history_text() of the start that an invitation names, or "". Errors: as above.
  static Result<ReceivedOrigin> of_start(std::string_view history);
  std::vector<privacy::Dependency> dependencies() const;
  /// Says what the model will descend from, where that is more than a hospital was `told` so far.
  /// `hospitals` are passed to planned_statement.
  std::vector<Notice> news(const FederationConfig& config,
                           const std::vector<StatedHospital>& hospitals,
                           AdapterStatement& told) const;
  /// Errors: io.
  Status keep(const std::filesystem::path& run_folder) const;
};

}  // namespace hippocrypt::federation
