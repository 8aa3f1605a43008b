#pragma once
// The flags that describe a classification to a model whose adapter records none.

#include "app/inference/classification/classifier.hpp"
#include "cli/support/flags.hpp"

namespace hippocrypt::cli {

inline void add_classification_flags(CLI::App& command, ClassificationFlags& flags) {
  add_repeatable(command, "--labels", flags.labels,
                 "Labels to choose from, separated by commas; default: the adapter's")
      ->delimiter(',')
      ->type_name("LIST");
  add_repeatable(command, "--label-names", flags.label_names,
                 "Words that the model is asked for, one for each of --labels")
      ->delimiter(',')
      ->type_name("LIST");
  command.add_flag("--multi-label", flags.multi_label,
                   "A note may have any number of --labels, or none");
  command.add_option("--template", flags.prompt_template,
                     "Prompt that --labels continue; default: '{text}\\nLabel:'");
  command.add_option("--window", flags.window, "Tokens read at once; default: the adapter's")
      ->check(CLI::PositiveNumber);
}

}  // namespace hippocrypt::cli
