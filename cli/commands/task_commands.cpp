// hippocrypt extract, classify and their two evaluations: the flags and the help of each task.

#include "cli/commands/task_commands.hpp"

#include <fmt/format.h>

#include "cli/commands/commands.hpp"
#include "cli/commands/decoding_flags.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/support/note_flags.hpp"

namespace hippocrypt::cli {
namespace {

void add_classification_flags(CLI::App& command, task::TaskConfig& flags) {
  add_repeatable(command, "--labels", flags.labels,
                 "Labels to choose from, separated by commas; default: the adapter's or encoder's")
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
  command
      .add_option("--window", flags.window,
                  "Tokens read at once; default: the adapter's or encoder's")
      ->check(positive_number());
}

void add_term_flags(CLI::App& command, ModelOptions& options, const char* purpose) {
  const std::string help =
      fmt::format("{}: a terminology, or one term on each line; repeatable", purpose);
  add_repeatable(command, "--terms", options.terms, help.c_str())->type_name("[KIND=]PATH");
  add_repeatable(command, "--skip-term", options.skipped_terms,
                 "Term to leave out of the list; repeatable")
      ->type_name("TERM");
  add_encoding_flag(command, options.encoding);
}

void add_eval_extraction(CLI::App& eval, int& exit_code) {
  CLI::App& command = *eval.add_subcommand(
      "extraction", "Measure information extraction: precision, recall and F1");
  EvaluationOptions& options = add_task_eval_flags(command, exit_code);
  options.request.flags.type = command.get_name();
  command
      .add_option("--threshold", options.request.threshold,
                  "Confidence below which a fact is left out; default: as in `extract`")
      ->type_name("FRACTION")
      ->check(CLI::Range(0.0, 1.0));
  command.add_flag("--free", options.request.is_free,
                   "Allow values that are not spans of the note");
  command
      .add_option("--window", options.request.flags.window,
                  "Tokens of a note that the model sees at once; default: those of its task")
      ->check(CLI::Range(std::uint32_t{1}, std::uint32_t{1} << 20));
  add_note_flags(command, options.reading);
  command.footer(
      "Strict F1 counts exact matches; lenient F1 also counts overlapping ones.\n"
      "Examples:\n"
      "  hippocrypt eval extraction --run extraction\n"
      "  hippocrypt eval extraction --adapter my/adapter --no-base --data notes.jsonl\n"
      "  hippocrypt eval extraction --predictions facts.csv --data notes.jsonl");
}

void add_eval_classification(CLI::App& eval, int& exit_code) {
  CLI::App& command = *eval.add_subcommand(
      "classification", "Measure classification: accuracy, macro F1, AUROC and calibration");
  EvaluationOptions& options = add_task_eval_flags(command, exit_code);
  options.request.flags.type = command.get_name();
  add_classification_flags(command, options.request.flags);
  add_review_flags(command, options.review);
  command.get_option("--predictions")->excludes("--accuracy", "--recall", "--review");
  add_note_flags(command, options.reading);
  command.footer(
      "Examples:\n"
      "  hippocrypt eval classification --run reports\n"
      "  hippocrypt eval classification --adapter my/adapter --no-base --data reports.csv\n"
      "  hippocrypt eval classification --predictions labels.csv --data reports.csv");
}

void add_eval_assertion(CLI::App& eval, int& exit_code) {
  CLI::App& command =
      *eval.add_subcommand("assertion", "Measure negation and other assertions of marked mentions");
  EvaluationOptions& options = add_task_eval_flags(command, exit_code);
  options.request.flags.type = command.get_name();
  add_note_flags(command, options.reading);
  command.footer(
      "The model is given the marked mentions, so finding them does not count.\n"
      "Examples:\n"
      "  hippocrypt eval assertion --run negation\n"
      "  hippocrypt eval assertion --adapter my/adapter --no-base --data phrases.csv");
}

void add_eval_generation(CLI::App& eval, int& exit_code) {
  CLI::App& command = *eval.add_subcommand(
      "generation", "Measure written answers: exact matches, F1 of items or ROUGE, and findings");
  EvaluationOptions& options = add_task_eval_flags(command, exit_code);
  options.request.flags.type = command.get_name();
  add_answer_flags(command, options.request.flags);
  add_writing_flags(command, options.request);
  command
      .add_option("--max-tokens", options.request.flags.max_answer_tokens,
                  "Maximum number of tokens of an answer; default: the adapter's, or 256")
      ->check(positive_number());
  add_term_flags(command, options.model,
                 "List of findings that are counted as right, missed, negated or invented");
  command.get_option("--skip-term")->needs("--terms");
  add_note_flags(command, options.reading);
  command.footer(
      "Codes, lists and JSON are scored by their whole items. Prose is scored by ROUGE, which\n"
      "counts the words that an answer shares with its reference, not whether it is true.\n"
      "Examples:\n"
      "  hippocrypt eval generation --run summaries\n"
      "  hippocrypt eval generation --run impressions --terms findings.txt\n"
      "  hippocrypt eval generation --run summaries --data other.csv --text note --answer summary\n"
      "  hippocrypt eval generation --predictions answers.csv --data pairs.csv");
}

}  // namespace

CLI::Option* add_instruction_flag(CLI::App& command, task::TaskConfig& flags) {
  return command
      .add_option("--instruction", flags.instruction,
                  "Sentence that tells a decoder without a trained task what to write")
      ->type_name("TEXT");
}

void add_answer_flags(CLI::App& command, task::TaskConfig& flags) {
  add_instruction_flag(command, flags);
  command
      .add_option("--window", flags.window,
                  "Maximum number of tokens of an input; a longer one loses its middle; default: "
                  "the adapter's")
      ->check(CLI::Range(std::uint32_t{2}, std::uint32_t{1} << 20));
}

void add_assertion_flag(CLI::App& command, std::string& run) {
  command
      .add_option("--assertion", run,
                  "Second model that decides whether each mention is negated, past and so on")
      ->type_name("RUN");
}

void add_mention_flags(CLI::App& command, ModelOptions& options) {
  add_term_flags(command, options, "List whose terms are found, with or without a model");
  add_assertion_flag(command, options.assertion);
  add_repeatable(command, "--link", options.links,
                 "FROM:TO, as in dose:drug, links each mention of the kind FROM to the nearest "
                 "of TO; repeatable")
      ->type_name("LINK");
  auto* const codes = command
                          .add_option("--codes", options.codes,
                                      "Terminology that gives each mention a code: a table of "
                                      "terms and codes, or OMOP's vocabularies from Athena")
                          ->type_name("PATH");
  add_repeatable(
      command, "--code-limit", options.code_limits,
      "Domain or vocabulary that a kind's codes must be in, or none for no codes; repeatable")
      ->type_name("KIND=NAME")
      ->needs(codes);
  command
      .add_option("--code-threshold", options.code_threshold,
                  "Lowest score of a term that gives its code")
      ->default_str(fmt::to_string(task::default_code_threshold))
      ->type_name("FRACTION")
      ->check(CLI::Range(0.0, 1.0))
      ->needs(codes);
}

void add_eval_tasks(CLI::App& eval, int& exit_code) {
  add_eval_generation(eval, exit_code);
  add_eval_extraction(eval, exit_code);
  add_eval_classification(eval, exit_code);
  add_eval_assertion(eval, exit_code);
}

void add_extract(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "extract", "Information extraction: drugs, diagnoses and more from notes as a table");
  auto& flags = set_work<TableFlags>(command, write_task_table, exit_code);
  flags.request.flags.type = task::extraction_type().name;
  add_model_flags(command, flags.model);
  command.add_option(
      "--kind", flags.request.flags.kinds,
      "Kind of fact to extract; repeatable; default: the adapter's or encoder's, or else those "
      "of `synth --task extraction`");
  command
      .add_option(
          "--threshold", flags.request.threshold,
          "Lowest confidence of a fact to write; default: 0.3 for a trained head, else 0.001")
      ->type_name("FRACTION")
      ->check(CLI::Range(0.0, 1.0));
  command.add_flag("--free", flags.request.is_free, "Allow values that are not spans of the note");
  command
      .add_option("--window", flags.request.flags.window,
                  "Tokens of a note per prompt; default: the adapter's or encoder's")
      ->check(positive_number());
  add_mention_flags(command, flags.model);
  add_table_flags(command, flags.table);
  command.footer(
      "Each row is one mention; begin and end count characters of the note from 0. In CSV, a text\n"
      "that a spreadsheet would take for a formula begins with an apostrophe. After an\n"
      "interruption, the same command continues its output file.\n"
      "Examples:\n"
      "  hippocrypt extract notes.csv --run extraction --keep ward -o facts.csv\n"
      "  hippocrypt extract notes.csv --terms drug=drugs.txt -o facts.csv\n"
      "  hippocrypt extract notes.csv --run extraction --assertion negation --codes terms.csv\n"
      "  hippocrypt extract notes.csv --run extraction --kind drug --link dose:drug\n"
      "  hippocrypt extract note.csv --run extraction --format omop --state job.state -o rows.csv\n"
      "  hippocrypt extract notes.csv --run extraction --format label-studio -o tasks.json\n"
      "  hippocrypt extract notes.csv --model dslim/bert-base-NER");
}

void add_classify(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "classify", "Classification: labels and probabilities of notes or cases as a table");
  auto& flags = set_work<TableFlags>(command, write_task_table, exit_code);
  flags.request.flags.type = task::classification_type().name;
  add_model_flags(command, flags.model);
  flags.table.per = "auto";
  add_choice(command, "--per", flags.table.per,
             "What a row stands for; auto: the cases that the model has learned, or else notes",
             {"auto", "case", "note", "patient", "window"});
  add_classification_flags(command, flags.request.flags);
  add_review_flags(command, flags.table.review);
  add_table_flags(command, flags.table);
  command.footer(
      "The column p_LABEL holds the probability of LABEL. After an interruption, the same command "
      "continues a file.\n"
      "Examples:\n"
      "  hippocrypt classify reports.csv --run pathology -o labels.csv\n"
      "  hippocrypt classify reports.csv --run registry --accuracy 0.95 -o fields.csv\n"
      "  hippocrypt classify notes.csv --run billing --case hadm_id -o codes.csv\n"
      "  hippocrypt classify reports.csv --model data/model --labels benign,malignant");
}

}  // namespace hippocrypt::cli
