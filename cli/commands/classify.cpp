// hippocrypt classify: the labels of notes as a table.

#include <iostream>
#include <string>

#include "app/inference/classification/label_table.hpp"
#include "cli/commands/classification_flags.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/open_session.hpp"
#include "cli/commands/table_flags.hpp"

namespace hippocrypt::cli {
namespace {

struct ClassifyFlags {
  ModelOptions model;
  ClassificationFlags task;
  TableOptions table;
  std::string per = "note";
};

Status classify(const ClassifyFlags& flags) {
  const std::atomic<bool>& stop = install_interrupt_handler();
  HIPPOCRYPT_TRY(const notes::NoteFile file, read_table_notes(flags.table));
  Progress progress{std::cerr, Progress::for_stderr()};
  HIPPOCRYPT_TRY(const auto session, open_session(flags.model, progress));
  HIPPOCRYPT_TRY(const notes::Task task, classification_task(*session, flags.task));
  const LabelTable table{flags.per, {task, flags.table.batch}, [&](const TableWork& work) {
                           return write_table(flags.table, file, *session, work, progress, stop);
                         }};
  HIPPOCRYPT_TRY(const std::string summary,
                 write_label_table(table, file, *session, progress, stop));
  std::cerr << summary;
  return {};
}

}  // namespace

void add_classify(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "classify", "Classification: labels and probabilities of notes or patients as a table");
  auto& flags = set_work<ClassifyFlags>(command, classify, exit_code);
  add_model_flags(command, flags.model);
  add_choice(command, "--per", flags.per, "What a row stands for", {"note", "patient", "window"});
  add_classification_flags(command, flags.task);
  add_table_flags(command, flags.table);
  command.footer(
      "The column p_LABEL holds the probability of LABEL. After an interruption, the same command "
      "continues a file.\n"
      "Examples:\n"
      "  hippocrypt classify reports.csv --run pathology -o labels.csv\n"
      "  hippocrypt classify reports.csv --model data/model --labels benign,malignant");
}

}  // namespace hippocrypt::cli
