#include "app/study/terms.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <tuple>
#include <utility>

#include "app/common/json_output.hpp"
#include "app/common/quantities.hpp"
#include "app/common/text_wrap.hpp"
#include "app/inference/scoring/unit_counts.hpp"
#include "app/planning/adapter_kinds.hpp"
#include "app/planning/model_forecast.hpp"
#include "app/planning/run_dependencies.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/suggest.hpp"
#include "app/training/consent.hpp"
#include "base/file.hpp"
#include "base/utf8.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/adapter/planned_bound.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/settings/row.hpp"
#include "federation/evaluation/patient_counts.hpp"
#include "federation/plan/budget_forecast.hpp"
#include "privacy/registry/overlap_record.hpp"
#include "privacy/statement/spending.hpp"
#include "privacy/statement/wording.hpp"
#include "task/config/name_list.hpp"
#include "task/config/prompt_examples.hpp"
#include "task/notes/reading/pair_notices.hpp"

namespace hippocrypt::app {
namespace {

std::string term(const char* heading, const std::string& text) {
  return wrap_entry(heading, 13, text);
}

std::string collusion_words(const federation::BudgetForecast& forecast) {
  const auto& second = forecast.collusion_at_most;
  if (!second) return {};
  return fmt::format(" {} {}", privacy::shared_noise_sentences(forecast.at_most, *second),
                     std::isinf(second->budget)
                         ? "hospital.collusion_budget can limit the second."
                         : fmt::format("The limit on the second is {:g}.", second->budget));
}

/// Takes epsilon from the accountant, because a given noise_multiplier wins over privacy.epsilon.
std::string spending_words(const Proposal& proposal,
                           const Result<federation::BudgetForecast>& forecast) {
  const auto& config = proposal.config;
  if (!federation::is_private(config.privacy) && !config.evaluation.only)
    return privacy::clause("no_noise", "All privacy").sentence();
  if (!forecast) return "This cannot be computed: " + forecast.error().detail;
  const privacy::RunBound bound = federation::planned_bound(config);
  const bool has_account = config.privacy.ledger == federation::LedgerPlace::dataset;
  return fmt::format(
      "{} {} at most, {}. {}{}", proposal.count ? "The count and the run take" : "This run takes",
      privacy::spending_range({forecast->before.epsilon, forecast->collusion_before},
                              forecast->at_most),
      privacy::claim_terms(delta_text(forecast->delta_total + bound.overflow_delta),
                           to_string(config.privacy.unit)),
      has_account
          ? fmt::format("Spent epsilon never comes back. The limit for all runs on {} is {}.",
                        forecast->cohorts.empty()
                            ? "these patients"
                            : "the cohort " + word_list(forecast->cohorts, "or"),
                        privacy::limit_text(forecast->budget, forecast->delta))
          : "This is a practice run: it is not added to the hospital's lasting record of epsilon "
            "(its privacy account), so nothing limits further runs.",
      collusion_words(*forecast));
}

std::string start_words(const privacy::ModelHistory& start) {
  std::string adapter = "an adapter of unknown origin";
  if (!start.public_runs.empty()) adapter = "the adapter of the run " + start.public_runs.back();
  if (!start.runs.empty()) adapter = "the adapter of the run " + start.runs.back().run;
  return fmt::format(
      "The aggregator may begin with {}, and with no other. The model's epsilon includes it.",
      adapter);
}

/// States the model that will result, with all that this hospital and the aggregator depend on.
std::string model_terms(const StudyOffer& offer, federation::RunNotes& notes,
                        std::size_t hospital) {
  const auto own = find_dependencies(notes, {&hospital, 1});
  if (!own) return term("The model:", privacy::clause("unknown_origin").sentence());
  privacy::ModelHistory inherited = inherited_history(own->all);
  inherited.depend_on(inherited_history(offer.models));
  std::vector<std::string> earlier = inherited.public_runs;
  for (const auto* run : inherited.charged()) earlier.push_back(run->run);
  const auto statement =
      planned_statement(notes.config(), inherited, study_hospitals(notes, hospital));
  std::string words =
      earlier.empty() ? ""
                      : fmt::format("It descends from these runs: {}. ", fmt::join(earlier, ", "));
  words += planned_headline(statement);
  words += " If other hospitals use earlier models, those count too; `join` then says so.";
  std::string text = term("The model:", words);
  for (const auto& one : statement.reservations) text += term("", one.sentence());
  for (const auto& one : statement.further_assumptions) text += term("", one.sentence());
  return text;
}

/// Lists what is already known to weaken the hospital's figure, and the scope of every statement.
void add_scope_terms(const federation::PrivacyConfig& settings, const std::string& name,
                     bool has_two_epsilons, std::vector<StudyTerm>& terms) {
  std::string text;
  const auto warn = [&text](const char* code, bool applies) {
    if (applies) text += term(text.empty() ? "Beware:" : "", privacy::clause(code).sentence());
  };
  warn("unit_is_note", settings.unit == privacy::PrivacyUnit::note);
  if (settings.ledger == federation::LedgerPlace::dataset &&
      federation::check_ledger_place(settings)) {
    const auto overlaps = privacy::known_overlaps_of_ledger(federation::ledger_of(settings, name));
    warn("accounts_overlap", !overlaps.accounts.empty());
    warn("notes_declared_public", !overlaps.public_runs.empty());
    warn("ids_in_doubt", has_ids_in_doubt(overlaps, privacy::cohorts_or_first(settings.cohorts)));
  }
  if (!text.empty()) terms.push_back({text});
  const auto paragraph = [](const privacy::Passage& passage) {
    return term((passage.heading + ':').c_str(), fmt::format("{}", fmt::join(passage.items, " ")));
  };
  const auto passages = privacy::scope_passages(false, has_two_epsilons);
  const auto summaries = privacy::scope_summaries(has_two_epsilons);
  for (std::size_t i = 0; i < passages.size(); ++i)
    terms.push_back({paragraph(passages[i]), paragraph(summaries[i])});
  terms.back().text += term("", "docs/reference/guarantee.md adds the technical assumptions.");
}

void add_notes_terms(const federation::HospitalNotes& own, std::vector<StudyTerm>& terms) {
  const federation::PatientCheck& check = own.participants.check;
  const auto beware = [&terms](const std::string& text) {
    terms.push_back({term("Beware:", privacy::Clause{{}, text}.sentence())});
  };
  if (!check.changed_ids.empty()) beware(check.changed_ids);
  for (const Notice& warning : check.warnings) beware(warning.text);
  if (const std::size_t blank = own.file.report.count_of(notes::unsettled_answers.key))
    beware(fmt::format("there are {} {}", blank, notes::unsettled_answers.words));
}

std::string first_count_words(federation::EvaluationConfig count) {
  count.counting.training.epsilon = 0;  // "You spend" has the total.
  return federation::count_terms(count);
}

std::string aggregator_words(const Proposal& proposal) {
  const auto& config = proposal.config;
  const auto peer = proposal.site.root()["aggregator"];
  const char* score =
      config.evaluation.counts_patients() ? "noisy counts of patients" : "one noisy score";
  const std::string updates = fmt::format(
      "{} update of the adapter in each of {} rounds",
      federation::is_private(config.privacy) ? "a noisy" : "an exact", config.run.rounds);
  return fmt::format(
      "The aggregator at {} gets {}, {}. It sees when "
      "you connect or skip a round, and how long a round takes.{}",
      peer["host"].value_or(""), config.evaluation.only ? score : updates,
      config.masks_sums() ? "masked so that it learns only sums over several hospitals"
                          : "UNMASKED, so that it sees this hospital's own",

      proposal.reports_budget ? " It is also told your epsilon." : "");
}

const char* purpose_verb(const federation::EvaluationConfig& evaluation) {
  if (evaluation.counts_patients()) return "counts patients for a study that teaches";
  return evaluation.only ? "tests an adapter that taught" : "teaches";
}

std::string evaluation_words(const federation::FederationConfig& config) {
  if (config.evaluation.counts_patients()) return federation::count_terms(config.evaluation);
  const std::uint32_t count = config.evaluation.count(config.training_rounds());
  const bool scores_all = config.evaluation.split == federation::ScoredSplit::all;
  return fmt::format(
      "You score the adapter {} on {} patients, and send totals with noise, {} in all, which is "
      "included in what you spend{}. All parties get {}, and may publish it.",
      count == 1 ? "once" : fmt::format("{} times", count),
      scores_all ? "all your" : "your held-out", privacy::cost_text(config.evaluation.epsilon),
      scores_all ? ""
                 : " (these are not the training patients, so the larger of the two epsilons "
                   "counts, and not their sum)",
      config.hospitals.size() == 1 ? "this hospital's result" : "the joint result");
}

/// A run that trains goes on without this hospital's score. One that only scores or counts cannot.
const char* client_part_words(const federation::FederationConfig& config) {
  if (check_can_score(config)) return "";
  return config.evaluation.only
             ? " You have only a client part of the model, and need the whole model to take part."
             : " While you have only a client part of the model, you skip this.";
}

std::string outgoing_terms(const Proposal& proposal) {
  const auto& config = proposal.config;
  std::string text = term("What leaves:", aggregator_words(proposal));
  if (config.shares_noise()) {
    text += term("", fmt::format("Your update has only a SHARE of the noise, so no sum of fewer "
                                 "than {} of the {} hospitals is opened.",
                                 config.noise_sharing().contributors, config.hospitals.size()));
  }
  if (config.evaluation.is_enabled())
    text += term("", evaluation_words(config) + client_part_words(config));
  if (config.encryption.uses_server())
    text += term("", "The blind server gets encrypted activations, which it cannot read. " +
                         privacy::clause("inference_lengths").sentence());
  return text + term("", "All hospitals get the adapter, and see who is connected or absent.");
}

std::string adapter_times(const Proposal& proposal, federation::RunNotes& notes,
                          std::size_t hospital) {
  const auto other =
      other_adapter_kind(proposal.config, proposal.settings, [](const Document& changed) {
        return read_federation(changed, federation::PartyRole::hospital);
      });
  const std::string times =
      other ? kind_times_sentence(proposal.config, *other, hospital, &notes) : "";
  return times.empty() ? times : term("Time:", times);
}

bool is_new(const StudyTerm& one, const std::string& accepted) {
  const std::size_t at = accepted.find(one.text);
  // A term that has lost its last lines has changed too.
  return at == std::string::npos || accepted[at + one.text.size()] == ' ';
}

std::string cohort_words(const std::vector<std::string>& cohorts) {
  return fmt::format(
      "Only the cohort {} is used and charged. Your patients who were never used join {} for good, "
      "and those of other cohorts are left out. A patient must keep the same ID in every export.",
      word_list(cohorts, "and"), cohorts.back());
}

/// Returns nothing for a value that is no list of the task; a missing one is an empty list.
std::optional<std::set<std::string>> task_list_entries(const std::string& key,
                                                       const std::string& value) {
  const auto parsed = parse_toml("x = " + (value.empty() ? "[]" : value));
  if (!key.starts_with("task.") || !parsed || !(*parsed)["x"].is_array()) return std::nullopt;
  std::set<std::string> entries;
  for (const toml::node& entry : *(*parsed)["x"].as_array())
    entries.insert(entry.value_or(value_text(entry)));
  return entries;
}

/// Lists every entry that a list of the task gains or loses; nothing if only the order changes.
std::string list_change_text(const SettingChange& change) {
  const auto before = task_list_entries(change.key, change.before);
  const auto after = task_list_entries(change.key, change.after);
  if (!before || !after || *before == *after) return {};
  std::string text = without_controls("    " + change.key) + '\n';
  for (const auto& [verb, from, to] :
       {std::tuple{"adds", &*after, &*before}, std::tuple{"removes", &*before, &*after}}) {
    for (const std::string& entry : *from) {
      if (!to->contains(entry))
        text += without_controls(
                    fmt::format("      {} {}", verb, federation::settings::toml_string(entry))) +
                '\n';
    }
  }
  return text;
}

}  // namespace

void add_study_terms(Proposal& proposal) {
  const auto& config = proposal.config;
  if (auto text = read_text_file(proposal.party.folder / accepted_terms_file, max_config_bytes))
    proposal.accepted_terms = std::move(*text);
  std::vector<StudyTerm>& terms = proposal.terms;
  terms = {{term("Study:", fmt::format("{}, with {}", proposal.offer.study,
                                       word_list(config.hospital_names(), "and")))},
           {term("Purpose:", fmt::format("The run {} {} the base model \"{}\" {}.", config.run.name,
                                         purpose_verb(config.evaluation), proposal.offer.model(),
                                         type_of(config.task).purpose(config.task)))}};
  if (proposal.party.role == net::Role::server) {
    terms.push_back({term(
        "You provide:",
        "This machine multiplies the hospitals' encrypted activations by the "
        "model's weights. It gets no notes, keys or adapters. When a hospital uses the trained "
        "model through it, it sees how many tokens the inputs and the written answers have.")});
    return;
  }
  const auto own = static_cast<std::size_t>(
      std::ranges::find(config.hospitals, proposal.party.name, &federation::HospitalConfig::name) -
      config.hospitals.begin());
  const std::string kind = adapter_kind_words(config);
  const StudyTerm of_adapter{term("Adapter:", "It is " + kind)};
  if (!kind.empty()) terms.push_back(of_adapter);
  if (!config.task.instruction.empty())
    terms.push_back({term("Instruction:", without_controls(config.task.instruction))});
  if (!config.task.input.empty())
    terms.push_back({term("Columns:", without_controls(config.task.input))});
  if (const std::size_t values = config.task.answer_values->size(); values > 0) {
    terms.push_back({term(
        "Answers:", fmt::format("They have {} valid values, in task.answer_values.", values))});
  }
  for (std::size_t i = 0; i < config.task.example_inputs.size(); ++i) {
    const auto in_one_line = [](const std::string& text) {
      return fmt::format("{}", fmt::join(task::example_lines(text), " / "));
    };
    terms.push_back({term("Example:", in_one_line(config.task.example_inputs[i])) +
                     term("Its answer:", in_one_line(config.task.example_answers[i]))});
  }
  if (const std::string names = name_count_words(config.task); !names.empty())
    terms.push_back({term("Labels:", fmt::format("They have {}, in task.names.", names))});
  federation::RunNotes notes{config};
  const std::string of_model = model_terms(proposal.offer, notes, own);
  const auto forecast = federation::forecast_account(
      notes, own, {.count = proposal.count ? &*proposal.count : nullptr});
  if (forecast)
    proposal.spending = privacy::Spending{forecast->at_most, forecast->collusion_at_most};
  if (!config.named_cohorts().empty())
    terms.push_back({term("Patients:", cohort_words(config.named_cohorts()))});
  terms.push_back({term("You spend:", spending_words(proposal, forecast))});
  for (const auto& raise : forecast ? forecast->raises : std::vector<privacy::LimitRaise>{}) {
    terms.push_back(
        {term("Your limit:", fmt::format("This run {}, and your ledger will record that.",
                                         federation::raise_words(raise)))});
  }
  if (const auto read = notes.of(own)) add_notes_terms(**read, terms);
  if (proposal.count) terms.push_back({term("Count first:", first_count_words(*proposal.count))});
  if (!proposal.offer.start.empty())
    terms.push_back({term("Start:", start_words(proposal.offer.start))});
  if (!config.adapter.start.empty()) {
    terms.push_back({term(
        "Builds on:", fmt::format("The adapter {} has the fingerprint {:.16}.",
                                  last_name_of(config.adapter.start), config.adapter.start_hash))});
  }
  terms.push_back({of_model});
  terms.push_back({outgoing_terms(proposal)});
  terms.push_back({term("What stays:",
                        "Notes, keys, exact scores and the privacy ledger stay on this machine.")});
  if (federation::is_private(config.privacy) || config.evaluation.only) {
    add_scope_terms(config.privacy, proposal.party.name, forecast && forecast->collusion_at_most,
                    terms);
  }
  // This comes last, because it takes the notes.
  if (!kind.empty() && is_new(of_adapter, proposal.accepted_terms))
    proposal.time_forecast = adapter_times(proposal, notes, own);
}

std::string stored_terms_text(const Proposal& proposal) {
  std::string text;
  for (const StudyTerm& one : proposal.terms) text += one.text;
  return text;
}

std::string terms_text(const Proposal& proposal) {
  return stored_terms_text(proposal) + proposal.time_forecast;
}

std::string new_terms_text(const Proposal& proposal) {
  const std::string& accepted = proposal.accepted_terms;
  std::string text;
  for (const StudyTerm& one : proposal.terms) {
    if (is_new(one, accepted)) text += one.summary.empty() ? one.text : one.summary;
  }
  text += proposal.time_forecast;
  if (accepted.empty()) return text;
  return text + term("Unchanged:", fmt::format("All {}terms are as in {}.",
                                               text.empty() ? "" : "other ", accepted_terms_file));
}

std::string changes_text(const std::vector<SettingChange>& changes) {
  if (changes.empty()) return "No setting changes.\n";
  std::string text = "New settings (! concerns privacy):\n";
  constexpr std::size_t most_bytes = 4000;  // A frozen factor may have megabytes.
  for (SettingChange change : changes) {
    if (const std::string entries = list_change_text(change); !entries.empty()) {
      text += entries;
      continue;
    }
    for (std::string* value : {&change.before, &change.after}) {
      if (value->size() > most_bytes) *value = shown(*value, 200);
    }
    text += without_controls(fmt::format("  {} {} = {}{}", change.concerns_privacy() ? '!' : ' ',
                                         change.key,
                                         change.after.empty() ? "(the default)" : change.after,
                                         change.before.empty() ? "" : ", was " + change.before)) +
            '\n';
  }
  return text;
}

}  // namespace hippocrypt::app
