#include "privacy/statement/wording.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "privacy/accounting/cohort_limit.hpp"
#include "privacy/statement/figures.hpp"

namespace hippocrypt::privacy {
namespace {

const char* whole_unit(std::string_view unit) {
  return unit == "note" ? "note" : "patient with all their notes";
}

Passage clause_list(const char* heading, const Clauses& clauses, bool with_plain,
                    bool with_technical) {
  Passage passage{heading};
  for (const Clause& one : clauses) {
    if (one.is_technical ? with_technical : with_plain) passage.items.push_back(one.sentence());
  }
  return passage;
}

std::vector<std::vector<std::string>> figures_behind(const ModelHistory& history) {
  std::vector<std::vector<std::string>> rows;
  const auto add = [&rows](const std::string& name, std::optional<double> epsilon,
                           const std::optional<Collusion>& collusion, double delta) {
    if (epsilon)
      rows.push_back(
          {name, epsilon_text(*epsilon) + collusion_suffix(collusion), delta_text(delta)});
  };
  for (const StatedRun* run : history.charged()) {
    const std::string cohorts =
        history.has_cohorts() && run->ledger != "run"
            ? fmt::format(" of the cohort {}", fmt::join(cohorts_or_first(run->cohorts), " or "))
            : "";
    if (run->bound) {
      add(fmt::format("run {} alone, at most, for each {}{}", run->run, run->unit, cohorts),
          run->planned_epsilon, run->collusion, run->delta + run->bound->overflow_delta);
    }
    const auto shown = [](const StatedHospital& one) {
      return one.is_local ? std::nullopt : one.epsilon;
    };
    const auto most = std::ranges::max_element(run->hospitals, {}, shown);
    if (most == run->hospitals.end()) continue;
    // A smaller figure beside the bound would be mistaken for the guarantee.
    if (run->bound && shown(*most) <= run->planned_epsilon) continue;
    add(fmt::format("ledger of {} after run {}{}, the highest known", most->name, run->run,
                    cohorts.empty() ? "" : ", for patients" + cohorts),
        shown(*most), most->collusion, most->delta);
  }
  if (!rows.empty()) rows.insert(rows.begin(), {"figure", "epsilon", "delta"});
  return rows;
}

std::string account_sentences(const StatedAccount& account) {
  const PrivacyLoss& spent = account.spent;
  const std::string text = fmt::format(
      "At this run's last charge, all training on {} had spent epsilon {}, and its budget was {}. "
      "Deleting a model gives none of it back.",
      account.cohort.empty() ? "the hospital's record" : "the hospital's cohort " + account.cohort,
      epsilon_text(spent.epsilon.value_or(HUGE_VAL)) + collusion_suffix(spent.collusion),
      account.limit);
  if (account.other_cohorts.empty()) return text;
  return fmt::format(
      "{} A cohort is a group of patients with a budget of its own. That figure does not count the "
      "hospital's other cohorts ({}), which may have spent more.",
      text, fmt::join(account.other_cohorts, ", "));
}

}  // namespace

const char* progress_sentence(RunProgress progress) {
  if (progress == RunProgress::finished) return "This run has finished.";
  if (progress == RunProgress::untrained)
    return "This run has trained nothing, so it has no model.";
  return "This run has not finished, so it has no model yet. What is said of the model holds for "
         "the one that it would make.";
}

std::string headline(const Statement& statement) {
  if (statement.progress == RunProgress::untrained) return progress_sentence(statement.progress);
  if (statement.status == StatementStatus::not_private) {
    return fmt::format(
        "The model is not private, because its patients were trained on without noise (run {}). It "
        "is as confidential as the notes.",
        fmt::join(statement.runs_without_noise, ", "));
  }
  const bool is_confirmed = statement.status == StatementStatus::confirmed;
  if (!statement.epsilon) {
    return is_confirmed
               ? "The model has no epsilon, because all its training data was declared public."
               : "The guarantee is not confirmed: no epsilon bounds the model as a whole.";
  }
  return fmt::format(
      "Epsilon {} at delta {} for each {} is the privacy guarantee of the model, including any "
      "earlier runs that it builds on{}.{}",
      epsilon_text(*statement.epsilon), delta_text(statement.delta), statement.unit,
      collusion_condition(statement.collusion),
      is_confirmed ? "" : " This is not confirmed, for the reasons in its privacy statement.");
}

std::string short_headline(const Statement& statement) {
  if (statement.progress == RunProgress::untrained) return "no model";
  if (statement.status == StatementStatus::not_private) return "not private";
  const bool is_confirmed = statement.status == StatementStatus::confirmed;
  if (!statement.epsilon) return is_confirmed ? "public data" : "no bound";
  return fmt::format("ε {} per {}{}{}", epsilon_text(*statement.epsilon, 2), statement.unit,
                     collusion_suffix(statement.collusion, 2), is_confirmed ? "" : ", unconfirmed");
}

std::string practice_headline(const Statement& statement) {
  if (!statement.epsilon || statement.collusion || statement.relation != "add_remove" ||
      !statement.reservations.empty())
    return {};
  return fmt::format(
      "The model has epsilon {} at delta {} for each {}{}.\n"
      "This practice run charges no privacy account, so it is not for real patients.\n",
      epsilon_text(*statement.epsilon, 2), delta_text(statement.delta), statement.unit,
      statement.has_earlier_runs ? ", including earlier runs" : "; lower is more private");
}

std::string above_spending_sentence(const Statement& statement) {
  return fmt::format("The model's epsilon is higher than the one spent, because it covers {}.",
                     statement.has_earlier_runs
                         ? "all steps that this run and its earlier runs could take"
                         : "all planned steps, and a few that a crash could waste");
}

std::string planned_headline(const Statement& statement) {
  return "The model's statement will read: " + headline(statement);
}

std::string asked_and_planned(double asked, bool counts_first, const Statement& statement) {
  if (!(asked > 0) || !statement.epsilon) return planned_headline(statement);
  return fmt::format("You asked for epsilon {:g} for the training{}. {}", asked,
                     counts_first ? ", to which the count and any evaluation add" : "",
                     planned_headline(statement));
}

std::string withdrawal_sentences(double epsilon, double delta,
                                 const std::optional<Collusion>& collusion, std::string_view unit) {
  const std::string unchanged = "Models and scores that were already made do not change.";
  if (!std::isfinite(epsilon))
    return unchanged + " Some steps had no noise, so no epsilon bounds what they reveal.";
  return fmt::format("{} Together they are differentially private, with epsilon {}{} {}.",
                     unchanged, epsilon_text(epsilon), collusion_suffix(collusion),
                     claim_terms(delta_text(delta), std::string{unit}));
}

Passage model_passage(const Statement& statement, const ModelHistory& history) {
  Passage passage = clause_list("Privacy", statement.reservations, true, true);
  passage.paragraphs = {headline(statement)};
  if (statement.progress == RunProgress::untrained) return passage;
  if (statement.epsilon) passage.paragraphs.push_back(claim_sentence(statement.unit));
  if (!history.public_runs.empty()) {
    passage.paragraphs.push_back(
        fmt::format("These runs trained it without noise, on notes that were declared public: {}.",
                    fmt::join(history.public_runs, ", ")));
  }
  std::vector<std::string> uncharged;
  for (const StatedRun* run : history.charged()) {
    if (run->ledger == "run" && !run->lacks_noise()) uncharged.push_back(run->run);
  }
  if (!uncharged.empty()) {
    passage.paragraphs.push_back(fmt::format(
        "No privacy account was charged for these practice runs: {}. They are meant for synthetic "
        "notes, so other training on the same patients is not counted, and labels that only one "
        "patient has may have been kept.",
        fmt::join(uncharged, ", ")));
  }
  if (statement.status != StatementStatus::not_private) passage.table = figures_behind(history);
  for (const Clause& one : statement.further_assumptions) passage.items.push_back(one.sentence());
  if (statement.unit == "note") passage.items.push_back(clause("unit_is_note").sentence());
  return passage;
}

std::vector<Passage> scope_passages(bool with_technical, bool has_shared_noise) {
  return {clause_list("Covered", covered(), true, with_technical),
          clause_list("Not covered", not_covered(), true, with_technical),
          clause_list("Assumed", assumptions(has_shared_noise), true, with_technical)};
}

std::vector<Passage> scope_summaries(bool has_shared_noise) {
  std::vector<Passage> passages = scope_passages(false, has_shared_noise);
  passages[1].items = {
      clause("task_settings").sentence(),
      "Run folders, internal reports and extracted "
      "tables hold exact data. The aggregator sees timing, and can learn that you have more "
      "patients than declared. A blind server that serves the trained model sees how long inputs "
      "and answers are. The model can reveal what is true of patients in general."};
  passages[2].items = {
      "Each patient has one ID, one hospital and one account. Only the stated models learned from "
      "these patients, no settings were tuned on them, and this machine is protected."};
  if (has_shared_noise) {
    passages[2].items.emplace_back(
        "No hospital exceeds privacy.patients. For the first epsilon, the others are real, and "
        "noise shares and journals stay secret for good.");
  }
  return passages;
}

Passage technical_assumptions() {
  return clause_list("Further assumptions", assumptions(), false, true);
}

Passage lay_passage(const PrivacyLoss& model, const std::optional<StatedAccount>& account,
                    std::string_view unit) {
  const std::string spent = account ? account_sentences(*account) : "";
  if (!model.epsilon) {
    return {"No guarantee for the model as a whole",
            {account && account->spent.epsilon
                 ? "Because of its reservations, this statement vouches only for the "
                   "training on the hospital's record."
                 : odds_sentences(model, unit),
             spent}};
  }
  return {"What the guarantee means",
          {fmt::format(
               "The influence of each {} on the model was limited, and random noise was added "
               "before any update left the hospital. This method is called differential privacy. "
               "It measures the loss of privacy by a number, epsilon; lower is more private.",
               unit),
           fmt::format("The model as a whole has at most epsilon {}. {}",
                       epsilon_text(*model.epsilon) + collusion_suffix(model.collusion), spent),
           odds_sentences(model, unit)}};
}

std::string odds_sentences(const PrivacyLoss& loss, std::string_view unit) {
  if (!loss.epsilon)
    return "There is no privacy guarantee. Treat the model like the notes themselves.";
  const double factor = std::exp(*loss.epsilon);
  return fmt::format(
      "Whatever someone concludes from the model, that conclusion is at most {} times as likely as "
      "it would be if any one {} had been left out, plus a margin of {}. This holds even "
      "if they know all other records. It is a limit for the worst case, and not an estimate of "
      "the actual risk.{}",
      factor < 1e9 ? epsilon_text(factor, factor < 100 ? 1 : 0)
                   : "e^" + epsilon_text(*loss.epsilon),
      unit, delta_text(loss.delta),
      loss.collusion ? " " + shared_noise_sentences(*loss.epsilon, *loss.collusion) : "");
}

std::string claim_sentence(std::string_view unit) {
  return fmt::format(
      "If one {} is added to or removed from a hospital's data, the probability of any updates and "
      "scores that leave the hospital changes by a factor of at most e^epsilon, except with "
      "probability delta.",
      whole_unit(unit));
}

std::string claim_line(std::string_view unit) {
  return fmt::format(
      "Epsilon covers all of a cohort's runs in the ledger, for adding or removing one {}.\n"
      "Delta is a small allowance for rare outcomes that epsilon does not bound.\n",
      whole_unit(unit));
}

std::string claim_terms(std::string_view delta, std::string_view unit) {
  return fmt::format("at delta {}, for adding or removing one {}", delta, unit);
}

std::string unit_text(std::string_view unit) {
  return unit == "note" ? "one note; a patient with several notes is not protected by this figure, "
                          "nor by a multiple of it: use unit = \"patient\" for that"
                        : "one patient with all their notes";
}

std::string neighbours_text(std::string_view unit, std::string_view relation) {
  return fmt::format("data sets that differ by one {}{} ({})", unit,
                     relation == "replace_one" ? ", whose place another may take" : "", relation);
}

std::vector<std::string> step_caveats(std::uint64_t all, std::uint64_t without_noise,
                                      std::uint64_t seeded, std::uint64_t replace_one) {
  std::vector<std::string> lines;
  if (without_noise > 0) {
    lines.push_back(
        fmt::format("{} of {} steps had no noise, so there is no guarantee", without_noise, all));
  }
  if (seeded > 0) {
    lines.push_back(fmt::format(
        "the sampler was seeded in {} of {} steps, as in a simulation: epsilon does not hold "
        "against anyone who knows the seed, since they know the batches",
        seeded, all));
  }
  if (replace_one > 0) {
    lines.push_back(fmt::format(
        "{} of {} steps are charged as replace_one: the hospital had more patients than "
        "privacy.patients, so removing one lets another take part",
        replace_one, all));
  }
  return lines;
}

std::string composition_remark(std::optional<double> sequential) {
  if (!sequential)
    return ", which is composed with training, as the ledger cannot prove that their patients "
           "differ";
  return fmt::format(
      "{}; a patient who was held out in one run, and trained on under another ID in another, "
      "would have epsilon {}",
      parallel_remark, epsilon_text(*sequential));
}

std::string all_cohorts_remark(double epsilon, double delta) {
  return fmt::format(
      "a patient who is in all cohorts under different IDs has epsilon {} at delta {:g}",
      epsilon_text(epsilon), delta);
}

std::string embedding_figures(double release, double all, double delta) {
  return fmt::format(
      "epsilon {} at delta {:g} for any pair of sequences in this release, {} with all\n"
      "releases of these notes on record",
      epsilon_text(release), delta, epsilon_text(all));
}

const char* embedding_scope() {
  return "It covers what the noisy embeddings reveal. An adapter learns to predict the clean "
         "tokens, so its\nepsilon is DP-SGD's alone; the two are not added up.\n";
}

const char* embedding_claim() {
  return "each sequence's released matrix is (epsilon, delta)-locally differentially private for "
         "any pair of sequences; nothing is claimed by patient, or of models trained on it";
}

}  // namespace hippocrypt::privacy
