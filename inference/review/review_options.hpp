#pragma once
// What a user asks of a model that answers only when it is sure.

#include <optional>
#include <string>

namespace hippocrypt::app {

struct ReviewOptions {
  std::optional<double> accuracy = {};
  std::string recall = {};      ///< "LABEL=FRACTION"
  std::string file = {};        ///< of the ReviewQueue; empty: that in the run's folder
  double sampling_rate = 0.05;  ///< the share of all cases that are checked

  bool has_target() const { return accuracy || !recall.empty(); }
};

}  // namespace hippocrypt::app
