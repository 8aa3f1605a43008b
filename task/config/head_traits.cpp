#include "task/config/head_traits.hpp"

#include <cmath>

#include "task/config/name_layout.hpp"

namespace hippocrypt::task {

HeadTraits head_traits(const TaskConfig& task) {
  if (!task.matches_names()) return {};
  // Selected words tell several fields apart better than the encoder's mean does, and its weights
  // for very many labels are mostly noise.
  const std::size_t fields = task.selected_words ? std::max<std::size_t>(task.fields.size(), 1) : 1;
  const double divisor = task.labels.size() > most_labels_with_inputs ? 5 : std::sqrt(fields);
  return {.follows_effort = false,
          .gives_evidence = true,
          .loads_in_peft = false,
          .untrained_title = "names alone",
          .encoder_share = task.uses_encoder ? 1 / divisor : 0};
}

}  // namespace hippocrypt::task
