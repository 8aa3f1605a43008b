#include "task/config/head_traits.hpp"

#include <cmath>

#include "task/config/name_layout.hpp"

namespace hippocrypt::task {

HeadTraits head_traits(const TaskConfig& task) {
  if (!task.matches_names()) return {};
  // Selected words tell several fields apart better than the encoder's mean does, and its weights
  // for very many labels are mostly noise.
  const std::size_t fields = task.selected_words ? std::max<std::size_t>(task.fields.size(), 1) : 1;
  double share = task.labels.size() > most_labels_with_inputs ? 0.2 : 1 / std::sqrt(fields);
  // Where noise leaves few words to count, the encoder makes up for them.
  if (counts_words(task) && task.selected_words) share = 0.8;
  return {.follows_effort = false,
          .gives_evidence = true,
          .loads_in_peft = false,
          .untrained_title = "names alone",
          .encoder_share = task.uses_encoder ? share : 0};
}

}  // namespace hippocrypt::task
