// adapter.invocation_tokens, and the settings that must fit an activated adapter.

#include <fmt/ranges.h>

#include <algorithm>

#include "app/settings/sections.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* invocation_key = "adapter.invocation_tokens";
constexpr const char* answer_bound_key = "training.max_patient_answer_tokens";

Status check_activated_run(const Document& document, const federation::FederationConfig& config) {
  constexpr std::size_t most_tokens = 64;
  const federation::AdapterConfig& adapter = config.adapter;
  if (adapter.invocation().size() != adapter.invocation_tokens.size() ||
      adapter.invocation_tokens.size() > most_tokens) {
    return document.problem(invocation_key,
                            "must be a short list of token IDs; `init --activated` writes it");
  }
  if (config.has_head() || !type_of(config.task).has_answers) {
    return document.problem(invocation_key,
                            "needs a decoder and a task with answers: generation, extraction or "
                            "classification; leave it out");
  }
  if (config.training.loss != federation::LossTokens::completion) {
    return document.problem("training.loss",
                            "an activated adapter learns only the answers; leave this out");
  }
  if (!config.dp_forward) return {};
  return document.problem(invocation_key,
                          "cannot be used with [privacy.dp_forward]; leave one of the two out");
}

/// Returns the tokens of one sequence that may belong to its answer, with those that open it.
std::size_t answer_share_of_sequence(const federation::FederationConfig& config) {
  const task::TaskConfig& task = config.task;
  const std::size_t sequence = config.training.max_note_tokens;
  const std::size_t answer = task.writes_answers()
                                 ? task.max_answer_tokens + 1
                                 : sequence - std::min<std::size_t>(sequence, task.window);
  return std::min(sequence, answer + config.adapter.invocation_tokens.size());
}

}  // namespace

void continue_activation_of_start(const Document& document,
                                  const std::vector<std::uint32_t>& of_start,
                                  federation::FederationConfig& config) {
  if (of_start.empty() || document.find(invocation_key) != nullptr) return;
  for (const std::uint32_t token : of_start)
    config.adapter.invocation_tokens.push_back(std::to_string(token));
  config.derived.push_back({invocation_key, fmt::format("{}", of_start), "those of adapter.start"});
}

Status derive_answer_bound(const Document& document, federation::FederationConfig& config) {
  federation::TrainingConfig& training = config.training;
  std::uint32_t& bound = training.max_patient_answer_tokens;
  if (!config.adapter.is_activated()) {
    if (bound == 0) return {};
    return document.problem(answer_bound_key, "needs an activated adapter; leave it out");
  }
  HIPPOCRYPT_TRY_VOID(check_activated_run(document, config));
  if (bound == 0) {
    const std::uint64_t tokens =
        answer_share_of_sequence(config) * training.max_patient_tokens / training.max_note_tokens;
    bound = static_cast<std::uint32_t>(std::max<std::uint64_t>(tokens, 8));
    config.derived.push_back(
        {answer_bound_key, std::to_string(bound), "the answers' share of max_patient_tokens"});
  }
  if (bound > config.adapter.invocation_tokens.size() && bound <= training.max_patient_tokens)
    return {};
  return document.problem(
      answer_bound_key,
      fmt::format("must be more than the {} of adapter.invocation_tokens, and at most "
                  "training.max_patient_tokens ({})",
                  config.adapter.invocation_tokens.size(), training.max_patient_tokens));
}

}  // namespace hippocrypt::app
