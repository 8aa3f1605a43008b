#pragma once
// Words the privacy guarantee as plain text, which front ends only escape and lay out. A `unit` is
// "patient" or "note".

#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/statement.hpp"

namespace hippocrypt::privacy {

struct Passage {
  std::string heading;
  std::vector<std::string> paragraphs = {};
  std::vector<std::vector<std::string>> table = {};  ///< begins with the header; may be empty
  std::vector<std::string> items = {};               ///< of a list
  std::string code = {};                             ///< is shown verbatim
};

/// Says whether a run has trained anything, and whether it has a model.
const char* progress_sentence(RunProgress progress);
/// Returns the figure of a model, or says that it has none.
std::string headline(const Statement& statement);
/// Returns the same for a cell of a table, such as "ε 8.00 per patient" or "not private".
std::string short_headline(const Statement& statement);
/// Returns two short lines that say all about the model of a practice run, or nothing if its
/// statement has more to say.
std::string practice_headline(const Statement& statement);
/// Says why a model's figure is higher than what the ledgers have spent.
std::string above_spending_sentence(const Statement& statement);
/// Returns the headline of a model that is not trained yet.
std::string planned_headline(const Statement& statement);
/// Puts the epsilon that was `asked` for the training before that headline.
std::string asked_and_planned(double asked, bool counts_first, const Statement& statement);
/// Returns the headline, its meaning, the figures behind it and its reservations.
Passage model_passage(const Statement& statement, const ModelHistory& history);
/// Returns what is covered, not covered and assumed.
std::vector<Passage> scope_passages(bool with_technical = true, bool has_shared_noise = false);
/// Says the same briefly, for somebody who has the whole passages at hand.
std::vector<Passage> scope_summaries(bool has_shared_noise);
Passage technical_assumptions();

/// Describes the part of a hospital's account that a statement is about.
struct StatedAccount {
  PrivacyLoss spent;
  std::string limit;   ///< without its delta, which lay readers find in the appendix
  std::string cohort;  ///< is empty if the account has only the first
  std::vector<std::string> other_cohorts = {};
};

/// Explains a model's loss, and that of any hospital's account, to lay readers.
Passage lay_passage(const PrivacyLoss& model, const std::optional<StatedAccount>& account,
                    std::string_view unit);
/// Says how much likelier any conclusion becomes, or that nothing limits it.
std::string odds_sentences(const PrivacyLoss& loss, std::string_view unit);

/// Defines the guarantee in one sentence.
std::string claim_sentence(std::string_view unit);
/// Returns the lines that stand under a table of ledgers.
std::string claim_line(std::string_view unit);

/// Returns "at delta ..., for" the neighbouring datasets, which follows an epsilon.
std::string claim_terms(std::string_view delta, std::string_view unit);
std::string unit_text(std::string_view unit);
std::string neighbours_text(std::string_view unit, std::string_view relation);

/// Returns what qualifies a ledger's figure, by the numbers of its steps.
std::vector<std::string> step_caveats(std::uint64_t all, std::uint64_t without_noise,
                                      std::uint64_t seeded, std::uint64_t replace_one);
/// Says how evaluations enter the figure of a ledger that has a single run, if they compose in
/// parallel.
inline constexpr const char* parallel_remark =
    " of held-out patients, who were never trained on, so it does not add to the epsilon of "
    "training and the larger one counts";
/// Says the same of any other ledger. `sequential` is given if they compose in parallel.
std::string composition_remark(std::optional<double> sequential);

/// Says what a patient has lost who is in all cohorts of an account, without a full stop.
std::string all_cohorts_remark(double epsilon, double delta);

/// Returns the figures of one `release` of noisy embeddings, and of `all` on record.
std::string embedding_figures(double release, double all, double delta);
/// Returns the claim of noisy embeddings, without a full stop.
const char* embedding_claim();
/// Returns the lines that stand under a table of their accounts.
const char* embedding_scope();

/// Says what stays of a patient who withdraws, after runs that have spent this much.
std::string withdrawal_sentences(double epsilon, double delta,
                                 const std::optional<Collusion>& collusion, std::string_view unit);

}  // namespace hippocrypt::privacy
