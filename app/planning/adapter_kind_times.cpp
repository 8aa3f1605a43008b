#include "app/planning/adapter_kind_times.hpp"

#include <fmt/format.h>

#include "app/planning/placement/choice.hpp"
#include "app/planning/placement/machine_speeds.hpp"
#include "app/planning/run_work.hpp"
#include "federation/client/training/local_plan.hpp"
#include "model/core/weights.hpp"
#include "model/files/open_weights.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::app {
namespace {

double seconds_of_work(const RunWork& work, const model::ModelConfig& shape,
                       const federation::Speeds& speeds) {
  const double layer_weights = static_cast<double>(model::parameter_counts(shape).frozen) /
                               static_cast<double>(shape->blocks);
  const double rest = speeds.block_rest / (2 * layer_weights);
  const double local = speeds.packed_weight > 0 ? speeds.packed_weight : speeds.home_weight;
  const double remote =
      speeds.server_weight + speeds.cipher_value * block_features(shape) / layer_weights;
  return (work.steps.local + work.preparation.local) * (local + rest) +
         (work.steps.at_server + work.preparation.at_server) * (remote + rest);
}

/// Has no more digits than such an estimate deserves.
std::string rough_duration(double seconds) {
  const double minutes = seconds / 60, hours = minutes / 60;
  if (minutes < 1.5) return "a minute or less";
  if (hours < 1.5) return fmt::format("roughly {:.0f} minutes", minutes);
  return hours < 48 ? fmt::format("roughly {:.0f} hours", hours)
                    : fmt::format("roughly {:.0f} days", hours / 24);
}

Result<std::string> estimated_kind_times(federation::FederationConfig& own,
                                         federation::FederationConfig& other, std::size_t hospital,
                                         federation::RunNotes* notes) {
  HIPPOCRYPT_TRY(const auto text, model::open_model_text(own.model.path.string()));
  HIPPOCRYPT_TRY(const auto shape, model::open_config(own.model.path.string()));
  HIPPOCRYPT_TRY(const Survey found, survey(own, shape, nullptr, nullptr, SurveyFor::table));
  if (own.encryption.is_undecided())
    own.encryption.server_blocks = chosen_blocks(own, shape, found);
  other.encryption.server_blocks = own.encryption.server_blocks;
  HIPPOCRYPT_TRY(const auto plan, federation::make_local_plan(
                                      own, hospital, federation::text_codec(text), shape, notes));
  EpochTokens tokens;
  tokens.add(plan.data.train);
  const auto duration = [&](bool is_activated) {
    const auto& config = own.adapter.is_activated() == is_activated ? own : other;
    const RunWork work = work_of_run(config, shape, tokens);
    return fmt::format("{} for {} step{}",
                       rough_duration(seconds_of_work(work, shape, found.circumstances.speeds)),
                       work.step_count, work.step_count == 1 ? "" : "s");
  };
  return fmt::format(
      "On this machine, one hospital's training takes {} with a plain LoRA and {} with an "
      "activated one{}; `hippocrypt plan` forecasts more closely.",
      duration(false), duration(true),
      own.encryption.uses_server() ? ", if the server is as fast and the network costs no time"
                                   : "");
}

}  // namespace

std::string kind_times_sentence(federation::FederationConfig own,
                                federation::FederationConfig other, std::size_t hospital,
                                federation::RunNotes* notes) {
  const auto sentence = estimated_kind_times(own, other, hospital, notes);
  return sentence ? *sentence : std::string{};
}

}  // namespace hippocrypt::app
