#include "app/drafting/option_table.hpp"

#include "task/config/task_type.hpp"

namespace hippocrypt::app {
namespace {

using DraftOptionRows = std::vector<DraftOption>;

DraftOptionRows rows_of_own_notes(DraftOptions& options) {
  PartitionOptions& partition = options.partition;
  return {
      {"notes", "--notes", &options.notes, "PATH",
       "Clinical notes to train on: one file or folder for each hospital. Files such as train.csv "
       "and test.csv are one hospital's splits"},
      {"hospitals", "--hospital", &options.hospitals, "NAME",
       "Name of the hospital and of its privacy account; once for each source of notes, in their "
       "order"},
      {"internal", "--internal", &options.is_internal, "",
       "Train without noise and charge nothing; the model is then as confidential as the notes"},
      {"server",
       "--server",
       &options.servers,
       "FILE",
       "Pairing file of a remote blind server, from its operator; with --role hospital, a "
       "server's address instead",
       {},
       true},
      {"hospitals", "--hospitals", &partition.hospitals, "N",
       "Number of simulated hospitals that divide one table; a patient stays whole"},
      {"partition_by", "--partition-by", &partition.column, "COLUMN",
       "Column that divides the table; each value goes to one simulated hospital"},
      {"dirichlet", "--dirichlet", &partition.dirichlet, "ALPHA",
       "Concentration of a Dirichlet label skew over that column, as in Flower; 100 is nearly "
       "even, 0.1 very uneven"},
      {"accept_found", "--accept-found", &options.accepts_found, "",
       "Use the labels, kinds, template and rounded token count found in the notes without asking; "
       "they become public"}};
}

DraftOptionRows rows_of_study(DraftOptions& options) {
  return {{"hospitals",
           "--hospital",
           &options.hospitals,
           "NAME",
           "Names of all hospitals; each is also the name of its privacy account",
           {},
           false,
           true},
          {"count", "--count", &options.counts_first, "",
           "Count the annotated patients privately before training; one consent covers both"},
          {"answer", "--answer", &options.fields.answer, "COLUMN",
           "Column with the answer to write, or several, as in '{diagnosis}; {plan}'; a hospital "
           "may name its own"},
          {"patient",
           "--patient",
           &options.fields.patient,
           "",
           "Declare that the notes have no patient IDs, so that each note is protected on its own",
           {"none"}}};
}

DraftOptionRows rows_of_run(DraftOptions& options) {
  return {
      {"model", "--model", &options.model, "MODEL",
       "Base model: a folder, a GGUF file, a Hugging Face name or ollama:NAME; classification with "
       "--effort quick needs none"},
      {"epsilon", "--epsilon", &options.epsilon, "EPSILON",
       "Privacy budget (epsilon) for the whole run; lower is more private. Earlier runs on the "
       "same cohort count against it. With --practice, inf trains a baseline without noise"},
      {"patients", "--patients", &options.patients, "N",
       "Public upper bound on the patients per hospital; give a round number, not the true count"},
      {"practice", "--practice", &options.is_practice, "",
       "Declare the notes synthetic, so that no hospital's privacy account is charged"},
      {"budget", "--budget", &options.budget, "EPSILON",
       "Limit on a hospital's epsilon over all runs on a cohort; default: its account's limit, or "
       "else the run's epsilon"},
      {"noise",
       "--noise",
       &options.noise,
       "",
       "Who adds the noise: each hospital all of it (own, the default of a new study), or a share, "
       "relying on the others (shared)",
       {"own", "shared"}},
      {"effort",
       "--effort",
       &options.effort,
       "",
       "How much computing the run may take (default: standard)",
       {"quick", "standard", "thorough"}},
      {"epochs", "--epochs", &options.epochs, "N", "Number of epochs; default: by --effort"},
      {"batch_size", "--batch-size", &options.batch_size, "N",
       "Expected batch size at each hospital; default: by --effort"},
      {"learning_rate", "--learning-rate", &options.learning_rate, "RATE",
       "Peak learning rate of LoRA; default: derived from the noise and the model"},
      {"start", "--start", &options.start, "DIR",
       "Adapter or finished run that training starts from"},
      {"activated", "--activated", &options.is_activated, "",
       "Train an activated LoRA, which acts only on the answer: steps are several times as fast, "
       "but the adapter cannot be merged, so Ollama cannot run it"},
      {"cohorts",
       "--cohort",
       &options.cohorts,
       "NAME",
       "Cohort of patients to use, which has a budget of its own, such as 2025; patients who were "
       "never used join the last one; repeatable",
       {},
       true,
       true},
      {"rounds", "--rounds", &options.rounds, "N",
       "Number of training rounds; default: by --effort"},
      {"oracle", "--backend", &options.oracle, "BACKEND",
       "Compute backend for the frozen base model: plain-int8 (local), encrypted (a blind server), "
       "or auto (local, unless a blind server is much faster) (default: auto)"},
      {"settings",
       "--set",
       &options.settings,
       "KEY=VALUE",
       "Another setting for the file, such as adapter.rank=32; repeatable",
       {},
       true}};
}

DraftOptionRows rows_of_task(DraftOptions& options) {
  const std::string from_notes = options.is_study ? "" : "; default: as in the notes";
  std::vector<std::string> types = task::type_names();
  types.emplace_back("none");
  task::TaskConfig& task = options.task;
  return {
      {"task", "--task", &options.task_type, "", "What the model learns" + from_notes, types},
      {"task_kinds", "--kinds", &task.kinds, "KIND",
       "Kinds of facts to extract, which become public" + from_notes},
      {"terms",
       "--terms",
       &options.term_lists,
       "[KIND=]PATH",
       "List whose matches an encoder learns from, and which becomes public: a terminology, or one "
       "term on each line; repeatable",
       {},
       true},
      {"skipped_terms",
       "--skip-term",
       &options.skipped_terms,
       "TERM",
       "Term to leave out of the list; repeatable",
       {},
       true},
      {"assertions", "--assertions", &task.assertions, "NAME",
       "What an encoder learns about mentions, such as absent" + from_notes},
      {"links", "--link", &task.links, "LINK",
       "Link NAME=FROM:TO that an encoder learns, which becomes public; repeatable"},
      {"labels", "--labels", &task.labels, "LABEL",
       "Labels to learn, which become public" + from_notes},
      {"fields", "--fields", &task.fields, "NAME",
       "Fields that an encoder learns together; each of --labels is then FIELD=VALUE"},
      {"task_label_names", "--label-names", &task.label_names, "NAME",
       "Words that the model learns for numbers or codes, in the order of the labels"},
      {"names", "--names,--codes", &options.name_tables, "FILE",
       "Public list of the valid labels, or of the values in written answers: a table with codes, "
       "names or both, and optionally the "
       "columns field, value and pattern; or a terminology; repeatable"},
      {"multi_label", "--multi-label", &task.multi_label, "",
       "Allow a note several labels, or none"},
      {"instruction", "--instruction", &task.instruction, "TEXT",
       "Sentence that tells a decoder what answer to write, which becomes public"},
      {"examples", "--examples", &options.example_file, "FILE",
       "Table with a few invented inputs and answers for a decoder's prompt, which become public"},
      {"public_pairs", "--public-pairs", &options.public_pairs, "FILE",
       "Table of public inputs and answers that a decoder learns first, at no cost in privacy, or "
       "none; default: pairs that are invented from --names"},
      {"patterns", "--patterns", &options.pattern_file, "FILE",
       "Invented sentences for those pairs, one on each line, in which {FIELD} stands for a value "
       "of --names"},
      {"inventor", "--inventor", &options.inventor, "MODEL",
       "Larger chat model that writes those pairs instead; it gets the instruction, the examples "
       "and the lists, and never a note"},
      {"inventor_url", "--inventor-url", &options.inventor_url, "URL",
       "OpenAI-compatible address that serves --inventor, such as http://localhost:8080/v1; its "
       "key is read from HIPPOCRYPT_INVENTOR_KEY"},
      {"template", "--template", &task.prompt_template, "PROMPT",
       "Prompt, in which {text} stands for the document; for generation it may name columns, as in "
       "'{indication} {findings}'"}};
}

}  // namespace

std::vector<DraftOption> option_rows(DraftOptions& options) {
  DraftOptionRows rows = options.is_study ? rows_of_study(options) : rows_of_own_notes(options);
  for (const DraftOptionRows& more : {rows_of_run(options), rows_of_task(options)})
    rows.insert(rows.end(), more.begin(), more.end());
  return rows;
}

}  // namespace hippocrypt::app
