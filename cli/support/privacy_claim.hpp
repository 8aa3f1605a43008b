#pragma once
// What the figures of a privacy account promise, for whom, and what that assumes. There is one
// text: `budget --statement` prints it whole, every other command its first sentence or more.

#include <array>
#include <string>
#include <string_view>

namespace hippocrypt::cli {

/// "epsilon bounds the effect of ...": what stands under every table of epsilons.
/// `unit`: "patient" or "note".
std::string claim_line(std::string_view unit);
/// The whole promise in one sentence.
std::string claim_sentence(std::string_view unit);
/// Who is protected.
std::string unit_text(std::string_view unit);

inline constexpr std::array claim_covers{
    "every update, adapter and checkpoint of these rounds, and whatever is computed from them",
    "not covered: losses, lot sizes and gradient norms, which stay in the hospital, and the time "
    "that a step takes, which a server sees (`audit` tests that it does not depend on the lot)"};

inline constexpr std::array claim_assumes{
    "a blind server, where one is used, computes what it is asked",
    "no round fails on a value that is not finite, which an aggregator that lies can bring about",
    "which patients are in a lot stays secret, and the randomness of sampler and noise comes from "
    "where the ledger says",
    "sampling rate, noise, clip norm, divisor and number of steps do not depend on the patients: "
    "no hyper-parameters were searched on these data without charging those runs, and nobody chose "
    "the settings of a later run by looking at the results of an earlier one",
    "a patient is in one hospital; for a patient in several, the epsilons add up",
    "delta is below 1 / number of units"};

}  // namespace hippocrypt::cli
