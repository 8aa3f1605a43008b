// hippocrypt deidentify: masks what identifies patients in notes.

#include "clinical/commands/deidentify.hpp"

#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/open_session.hpp"
#include "cli/support/flags.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/standard_output.hpp"

namespace hippocrypt::cli {
namespace {

bool names_model(const DeidentifyFlags& flags) {
  const ModelOptions& named = flags.model;
  return !(named.run + named.adapter + named.model + named.site).empty();
}

void add_finder_flags(CLI::App& command, DeidentifyFlags& flags) {
  command
      .add_option("--rule-set", flags.rule_set,
                  "Rules to apply; neutral: those that hold in any language; auto: these, and "
                  "english on English notes; default: auto with a model, otherwise english")
      ->check(
          CLI::IsMember(std::vector<std::string>(rule_set_names.begin(), rule_set_names.end())));
  command
      .add_option("--threshold", flags.threshold,
                  "Probability from which a model masks a word; lower masks more; default: 0.3 for "
                  "an encoder")
      ->type_name("FRACTION")
      ->check(CLI::Range(0.0, 1.0));
  add_repeatable(command, "--category", flags.categories,
                 "Category of a kind, such as Arzt=name; KIND=keep leaves it unmasked; repeatable")
      ->type_name("KIND=NAME");
  add_model_flags(command, flags.model);
  // A script's unset variable must not leave the notes to the English rules.
  for (const char* flag : {"--run", "--adapter", "--model"}) {
    command.get_option(flag)->check([](const std::string& name) {
      return std::string{name.empty() ? "the name is empty" : ""};
    });
  }
}

Status run_deidentify(const DeidentifyFlags& flags) {
  const bool has_annotations = flags.evaluate && !flags.input.empty();
  const char* idle = flags.threshold                                 ? "--threshold"
                     : flags.rule_set == "none"                      ? "--rule-set none"
                     : !flags.categories.empty() && !has_annotations ? "--category"
                                                                     : nullptr;
  if (idle != nullptr && !names_model(flags))
    return Error{Errc::invalid_config, std::string{idle} + " needs a model; add --run NAME"};
  if (flags.evaluate || !flags.i2b2.empty()) return evaluate_deidentify(flags);
  if (flags.input.empty()) {
    return Error{Errc::invalid_config,
                 "name a note file or - for standard input, or give --evaluate or --i2b2 FOLDER"};
  }
  return deidentify_notes(flags);
}

}  // namespace

Result<privacy::Finders> open_finders(const DeidentifyFlags& flags, Progress& progress,
                                      std::set<std::string> kinds, notes::OriginMarks* origins) {
  HIPPOCRYPT_TRY(const auto categories, privacy::KindCategories::parse(flags.categories));
  privacy::Finders finders;
  if (names_model(flags)) {
    HIPPOCRYPT_TRY(const auto models, open_models(flags.model, progress));
    HIPPOCRYPT_TRY(finders,
                   model_finders(models, categories, flags.threshold, progress, interrupt_flag()));
    if (origins != nullptr) {
      HIPPOCRYPT_TRY(std::string mark, models.origin_mark());
      origins->insert(std::move(mark));
    }
    kinds.insert(models.task().kinds.begin(), models.task().kinds.end());
  }
  HIPPOCRYPT_TRY_VOID(categories.check_choices(kinds));
  for (std::size_t i = 0; i < rule_set_names.size(); ++i) {
    if (flags.rule_set == rule_set_names[i]) finders.rules = static_cast<privacy::RuleChoice>(i);
  }
  return finders;
}

const char* const deidentify_limits =
    "Limitations: the rules and word lists are English. Other languages need a trained model\n"
    "(--run), which finds only the kinds of identifier that it was taught.\n"
    "Recall on synthetic notes over-estimates recall on real ones, by 20 points or more where\n"
    "tools like this were tested independently. Biometric identifiers and images (P, Q) are found\n"
    "only where text refers to them. A rare disease and a small town can identify a patient\n"
    "without any of the 18 identifiers. Fields other than texts lose names, dates, addresses\n"
    "and contact details. IDs and labels are searched only if --fields names them.\n"
    "This assists Safe Harbor (45 CFR 164.514(b)(2)); it does not make text compliant.";

void add_deidentify(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("deidentify", "Mask names, dates and other patient identifiers in notes");
  auto& flags = set_work<DeidentifyFlags>(command, run_deidentify, exit_code);
  command.add_option("input", flags.input,
                     "Notes in any format that 'notes check' reads, or - for standard input");
  allow_standard_output(add_defaulted(command, "-o,--output,--out", flags.out,
                                      "JSON Lines file to write; -: standard output"),
                        Messages::are_kept_apart_by_command);
  add_choice(command, "--mode", flags.mode,
             "Replacement for an identifier. tag: [NAME], [DATE 2021]; surrogate: invented "
             "values and shifted dates, consistent within a patient; mask: ***",
             {"tag", "surrogate", "mask"});
  command.add_option("--key", flags.key,
                     "Secret key file for --mode surrogate; created (mode 0600) if it is missing");
  command.add_option("--report", flags.report,
                     "JSON Lines file to write with the position and category of each identifier, "
                     "without its text");
  command
      .add_option("--fields", flags.fields,
                  "Other fields of JSON Lines to search for every kind of identifier, such as "
                  "author,ward; separated by commas")
      ->delimiter(',')
      ->type_name("NAME,...");
  command.add_flag("--strict", flags.strict,
                   "Also mask runs of five digits and @ that no rule explains");
  command.add_flag("--day-first", flags.day_first,
                   "Read the dates of English notes day first: 3/4 is 3 April");
  command.add_flag("--json", flags.json, "Print the summary (or the evaluation) as JSON");
  command.add_flag(
      "--evaluate", flags.evaluate,
      "Measure recall and precision on the annotated input, or else on the synthetic corpus");
  command.add_option("--i2b2", flags.i2b2,
                     "Evaluate on this folder of i2b2 2014 XML files, which need a licence");
  add_defaulted(command, "--seed", flags.seed,
                "Random seed of the synthetic corpus for --evaluate");
  add_defaulted(command, "--notes", flags.note_count, "Number of synthetic notes for --evaluate")
      ->type_name("N")
      ->check(CLI::Range(std::size_t{1}, std::size_t{1000000}));
  add_choice(command, "--part", flags.part,
             "Set of templates from which --evaluate makes its notes", {"heldout", "development"});
  command.add_flag("--misses", flags.misses,
                   "Print the errors of --evaluate; the synthetic corpus needs --part development");
  add_finder_flags(command, flags);
  add_note_flags(command, flags.reading);
  command.footer(
      std::string{deidentify_limits} +
      "\n\nExamples:\n"
      "  hippocrypt deidentify notes.jsonl -o clean.jsonl --report spans.jsonl\n"
      "  hippocrypt deidentify notes.jsonl --mode surrogate --key secret.key -o s.jsonl\n"
      "  hippocrypt deidentify notes.csv --run identifiers -o clean.jsonl\n"
      "  hippocrypt deidentify annotated/ --evaluate --run identifiers\n"
      "  hippocrypt deidentify --evaluate --seed 1");
}

}  // namespace hippocrypt::cli
