#include "privacy/statement/clauses.hpp"

#include <algorithm>
#include <cctype>

#include "hippocrypt/check.hpp"

namespace hippocrypt::privacy {

std::string Clause::sentence() const {
  std::string whole = text + '.';
  whole.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(whole.front())));
  return whole;
}

const Clauses& covered() {
  static const Clauses all{{"released_results",
                            "the trained model, the updates and noisy scores or counts that "
                            "hospitals send, and whatever is "
                            "computed from them alone"}};
  return all;
}

const Clauses& not_covered() {
  static const Clauses all{
      {"task_settings",
       "epsilon does not cover settings that were taken from the notes, such as labels and label "
       "names, kinds of fact, lists of terms, the prompt, a bound on tokens or what a hospital "
       "annotates, which other parties can see or infer"},
      {"internal_files",
       "the notes, the hospital's run folder and internal report, and tables that the model makes "
       "from notes hold exact data, so they must stay in the hospital"},
      {"timing",
       "the aggregator sees how long training and scoring take, which can depend on the patients "
       "unless the hospital pads it to a constant time"},
      {"patient_cap",
       "a hospital's noise, skipped rounds or spent budget can show that it has more patients than "
       "it declared"},
      {"used_models",
       "the statement lists the models that suggested, chose or masked notes, which shows that "
       "some patient's notes went through them"},
      {"reused_states",
       "if a hospital keeps its hidden states for a later run, or resumes a run, a blind server "
       "can tell whether its notes have changed"},
      {"inference_lengths",
       "if a hospital generates, extracts, classifies or evaluates through a blind server, that "
       "server and the network see the number of requests and how many tokens each input and each "
       "written answer has"},
      {"recognised_notes",
       "a reservation about overlapping accounts or changed IDs shows that some patient's note was "
       "already known"},
      {"general_findings", "the model can reveal what is true of patients in general"}};
  return all;
}

namespace {

const Clauses& shared_noise_assumptions() {
  static const Clauses all{
      {"one_hospital_shared",
       "each patient is at one hospital and on one account; hospitals that share their noise add "
       "it only once, so a patient at two of them can lose more than the sum of their first "
       "epsilons, and only the second epsilons add up"},
      {"below_cap",
       "for both epsilons, no hospital has more patients than privacy.patients; one that has is "
       "refused, which the other parties can see"},
      {"few_colluders",
       "for the first epsilon, no more than the stated number of hospitals reveal their noise to "
       "the aggregator or leave it out, during a run or at any later time; a hospital that runs "
       "the aggregator is one of these colluders"},
      {"true_roster",
       "for the first epsilon, each key in a run's roster belongs to a different, real hospital, "
       "and the hospitals have compared its fingerprint with each other"},
      {"secret_shares",
       "for the first epsilon, a hospital's update is seen only within one sum a round; if its "
       "journal leaks, or if recorded masks are broken later, only the second epsilon holds"}};
  return all;
}

const Clauses& own_noise_assumptions() {
  static const Clauses all{
      {"one_hospital",
       "each patient is at one hospital and on one account; for a patient at two or more "
       "hospitals, their epsilons add up"},
      {"one_id", "a patient has the same ID in all notes and exports"},
      {"public_start",
       "the base model and any notes that were declared public hold nothing about these patients, "
       "apart from the training that is stated"},
      {"unmarked_models",
       "no other model that learned from these patients suggested, chose or masked their notes or "
       "annotations than those that are stated, which are known by the marks in their outputs"},
      {"fixed_settings",
       "no settings, checkpoints or early ends were chosen by trying them on these patients "
       "without a charge, or by looking at the results of an earlier run; if a private count that "
       "the statement does not list guided them, its privacy cost adds to the model's"},
      {"public_count_values",
       "the values and codes that a count asks for, and its terminology, are public and were not "
       "taken from these patients' notes"},
      {"secret_randomness",
       "the training machine is protected, so that its batches and noise stay secret"},
      {"honest_records",
       "each hospital runs this release or a later one with the agreed settings and does not roll "
       "back its run folder, and the records of earlier runs, which are not signed, were passed on "
       "unchanged",
       true},
      {"correct_backend",
       "a blind server, where one is used, computes what it is asked, with noise that is "
       "independent from token to token, and an external gradient engine keeps patients apart",
       true},
      {"export_form",
       "the encoding, the columns and the form of IDs in an export do not depend on one patient",
       true},
      {"heldout_split",
       "where evaluation composes in parallel with training, no patient returns with both a new ID "
       "and only new texts, and every export holds out at least two patients",
       true},
      {"complete_ledger",
       "a ledger's own figure is proved only if no run on it was stopped because of its results, "
       "and no release that lacked replace_one charged it above privacy.patients",
       true},
      {"small_delta", "delta is below 1 / number of privacy units", true}};
  return all;
}

const Clauses& assumptions_with_subject() {
  static const Clauses all{
      {"unknown_model",
       "its outputs were used and it has no privacy statement, so it is assumed to hold nothing "
       "about these patients"},
      {"separate_cohorts",
       "epsilon is the largest over the cohorts that the runs name, which assumes that each "
       "hospital has kept its account, and that no patient returned under another ID"},
      {"stopped_early",
       "a run was stopped early, and an epsilon that leaves out its remaining rounds holds only "
       "if neither the notes nor their scores decided when it stopped"}};
  return all;
}

}  // namespace

const Clauses& assumptions(bool has_shared_noise) {
  static const Clauses shared = [] {
    Clauses all = shared_noise_assumptions();
    for (const Clause& one : own_noise_assumptions()) {
      if (one.code != "one_hospital") all.push_back(one);
    }
    return all;
  }();
  return has_shared_noise ? shared : own_noise_assumptions();
}

const Clauses& possible_reservations() {
  static const Clauses all{
      {"no_noise",
       "the weights are trained without noise, and so without differential privacy, and may repeat "
       "what patients' notes say; they are as confidential as the notes"},
      {"account_without_noise", "the account holds steps without noise, so no epsilon bounds it"},
      {"unknown_origin",
       "the origin of these weights is unknown: they may have started from an adapter without a "
       "matching statement, and no epsilon here covers that earlier training"},
      {"unknown_epsilon",
       "epsilon is not known here, since neither a bound from the settings nor the hospital's "
       "final figure is on record"},
      {"mixed_units", "the runs protect different units, whose epsilons do not add up"},
      {"seeded",
       "batches were drawn from a seed, as in a simulation, so epsilon does not hold against "
       "anyone who knows the settings"},
      {"bypassed_account",
       "ledger = \"run\" was used on notes that carry an account's mark, so epsilon leaves out "
       "what that account has spent, and the account leaves out this run"},
      {"accounts_overlap",
       "some of the notes overlap those of another account, so the epsilons of both accounts add "
       "up for these patients"},
      {"overlap_shares_noise",
       "where both accounts took part in a run with shared noise, these patients can lose more "
       "than the sum of the first epsilons"},
      {"notes_declared_public",
       "some of the notes were also declared public and trained on without noise, so no epsilon "
       "holds for a model that descends from that training"},
      {"ids_in_doubt",
       "patients who seemed new may be those of an earlier cohort under other IDs, so their "
       "epsilon is that of all cohorts composed"},
      {"chosen_checkpoint",
       "a checkpoint was picked in place of the run's result, and epsilon does not cover what "
       "that choice reveals"},
      {"own_ledger",
       "this run kept a record of its own, so other training on the same patients is not counted"},
      {"unit_is_note",
       "the privacy guarantee is for each note, so it is weaker for a patient with several notes; "
       "where pairs have no patient IDs, an input with all its answers may count as one note"}};
  return all;
}

Clause clause(std::string_view code, std::string_view subject) {
  Clause found;
  for (const Clauses* list : {&covered(), &not_covered(), &assumptions(), &assumptions(true),
                              &assumptions_with_subject(), &possible_reservations()}) {
    const auto place = std::ranges::find(*list, code, &Clause::code);
    if (place != list->end()) found = *place;
  }
  HIPPOCRYPT_CHECK(!found.code.empty(), std::string{code});
  if (!subject.empty()) found.text.insert(0, std::string{subject} + ": ");
  return found;
}

std::vector<std::string> clause_texts(const Clauses& clauses) {
  std::vector<std::string> texts;
  texts.reserve(clauses.size());
  for (const Clause& one : clauses) texts.push_back(one.text);
  return texts;
}

}  // namespace hippocrypt::privacy
