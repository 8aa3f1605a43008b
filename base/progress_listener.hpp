#pragma once
// Receives the progress of long work, one stage after another. This base class ignores it, and a
// front end overrides what it shows.

#include <cstdint>
#include <string>
#include <string_view>
#include "hippocrypt/notice.hpp"

namespace hippocrypt {

class ProgressListener {
 public:
  virtual ~ProgressListener() = default;

  /// Starts a stage of `total` steps (at least 1), and drops an unfinished one.
  // NOLINTNEXTLINE(performance-unnecessary-value-param): listeners keep the title.
  virtual void begin(std::string /*title*/, std::uint64_t /*total*/) {}
  /// Reports that `count` more steps are done; `detail` names the last one.
  virtual void advance(std::uint64_t /*count*/ = 1, std::string_view /*detail*/ = {}) {}
  /// Reports `count` more steps that processed `tokens`, from which a speed can be derived.
  virtual void advance_tokens(std::uint64_t /*count*/, std::uint64_t /*tokens*/) {}
  /// Ends the stage with a summary of one line.
  virtual void end(std::string_view /*summary*/) {}
  /// Reports a warning or other notice that belongs to no stage.
  virtual void note(const Notice& /*notice*/) {}
};

}  // namespace hippocrypt
