#pragma once
// What the figures of a privacy account promise, for whom, and what that assumes. There is one
// text: `budget --statement` prints it whole, every other command its first sentence or more.

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt::app {

/// "epsilon bounds the effect of ...": what stands under every table of epsilons.
/// `unit`: "patient" or "note".
std::string claim_line(std::string_view unit);
/// The whole promise in one sentence.
std::string claim_sentence(std::string_view unit);
/// Returns what is covered, followed by each exception behind "not covered: ".
std::vector<std::string> claim_scope();
/// Who is protected.
std::string unit_text(std::string_view unit);

inline constexpr const char* claim_covers =
    "every update, adapter and private evaluation of these rounds, and whatever is computed from "
    "them, also where an aggregator sends adapters that overflow";

inline constexpr std::array claim_excepts{
    "the hospital's run folder and internal report, which hold exact counts and "
    "losses without noise (`report --shareable` leaves them out)",
    "time. With local compute a round's duration depends on its batch sizes, and the "
    "aggregator sees it, unless privacy.constant_time is set and no step overruns it. With a blind "
    "server, every step is padded to a constant size. `audit` tests both. A private evaluation is "
    "always local, and its duration depends on the scored notes",
    "whether a hospital has more patients than privacy.patients. If so, it is charged "
    "as replace_one, and shows it by more noise, a higher epsilon or skipped rounds. Releases that "
    "did not know replace_one charged such steps too low"};

inline constexpr std::array claim_assumes{
    "a blind server, where one is used, computes what it is asked, and the noise of its products "
    "is independent from token to token",
    "which patients are in a batch stays secret, and the randomness of sampler and noise comes "
    "from where the ledger says",
    "sampling rate, noise, clip norm, divisor, share and number of steps do not depend on the "
    "patients: no hyper-parameters were searched on these data without charging those runs, and "
    "nobody chose the settings of a later run by looking at the results of an earlier one",
    "a patient is on one account; for a patient on several, the epsilons add up",
    "where evaluation composes in parallel with training, a patient has the same ID in every "
    "export, and every export holds out at least two patients",
    "no run stopped early; for one that did, the guarantee is the epsilon of all its planned "
    "rounds",
    "delta is below 1 / number of units"};

}  // namespace hippocrypt::app
