// [run], [model], [adapter], [training].

#include "federation/common/settings/tables.hpp"

namespace hippocrypt::federation {
namespace {

using namespace settings;

constexpr std::array adapter_modes{AdapterMode::ffa, AdapterMode::lora, AdapterMode::rolora,
                                   AdapterMode::fed_sb};
constexpr std::array optimizers{OptimizerKind::sgd, OptimizerKind::adamw};
constexpr std::array schedules{ScheduleKind::constant, ScheduleKind::linear, ScheduleKind::cosine};
constexpr std::array losses{LossTokens::all, LossTokens::completion};
constexpr std::array backprops{Backprop::exact, Backprop::top_gradient};
constexpr std::array keepings{StateKeeping::automatic, StateKeeping::keep, StateKeeping::recompute};
constexpr RealRule decay{"of 0 or more, and below 1", 0, 1, Includes::low};
constexpr IntegerRule count{1, 1'000'000};

}  // namespace

SettingRows settings_of(RunConfig& config) {
  return {
      {"name", name(config.name), Use::other, "name of the run; its folder is `runs/NAME`"},
      {"seed", whole(config.seed, {0, std::numeric_limits<std::int64_t>::max()}), Use::result,
       "decides the order of the data and the initial adapter, never keys or noise"},
      {"rounds", whole(config.rounds, count), Use::result, "rounds of the run"},
      {"steps_per_round", whole(config.steps_per_round, count), Use::result,
       "training steps of each hospital in a round"},
  };
}

SettingRows settings_of(ModelSource& config) {
  return {
      {"path", path(config.path), Use::other,
       "a folder with `config.json`, safetensors and `tokenizer.json`, a GGUF file, a Hugging Face "
       "name (`ORG/NAME`), or `ollama:NAME[:TAG]`; [models.md](how-to/models.md) lists what is "
       "supported",
       required,
       "the folder that holds config.json, model.safetensors and tokenizer.json, a GGUF file, a "
       "Hugging Face name, or ollama:NAME"},
      {"attention", settings::Text{&config.attention, {"softmax", "gaussian"}}, Use::other,
       "the [attention](how-to/models.md#kernel-attention) that the model must have been "
       "pretrained with",
       "the model's"},
  };
}

SettingRows settings_of(AdapterConfig& config) {
  return {
      {"mode", choice(config.mode, adapter_modes), Use::result,
       "which LoRA factors are trained ([strategies.md]"
       "(reference/strategies.md#which-factors-are-trained))"},
      {"rank", whole(config.rank, {1, 1024}), Use::result, "rank of the update of a matrix"},
      {"alpha", real(config.alpha, above_zero), Use::result,
       "the update of a matrix is (alpha / rank)·B·A"},
      {"targets", Words{&config.targets, AdapterConfig{}.targets}, Use::result,
       "the adapted matrices", "all seven"},
      {"blocks", text(config.blocks), Use::result_if_set,
       "the blocks that get an adapter: `all`, or `last:N` for [the last "
       "N](how-to/compute-backend.md#adapters-on-the-last-blocks)"},
  };
}

SettingRows settings_of(TrainingConfig& config) {
  return {
      {"optimizer", choice(config.optimizer, optimizers), Use::result, "the hospitals' optimizer"},
      {"learning_rate", real(config.learning_rate, zero_or_more), Use::result,
       "the highest rate, reached after the warm-up"},
      {"schedule", choice(config.schedule, schedules), Use::result,
       "how the learning rate changes over `rounds` × `steps_per_round` steps"},
      {"warmup_steps", whole(config.warmup_steps, {0, 1'000'000'000}), Use::result,
       "steps over which the rate rises to `learning_rate`; at most all steps"},
      {"final_learning_rate", real(config.final_learning_rate, zero_to_one), Use::result,
       "with `linear` and `cosine`: the fraction of `learning_rate` left at the last step"},
      {"beta1", real(config.beta1, decay), Use::result, "`adamw` only: decay of the mean gradient"},
      {"beta2", real(config.beta2, decay), Use::result,
       "`adamw` only: decay of the mean squared gradient"},
      {"epsilon", real(config.epsilon, above_zero), Use::result,
       "`adamw` only: added to the root of the mean squared gradient"},
      {"momentum", real(config.momentum, decay), Use::result, "`sgd` only"},
      {"weight_decay", real(config.weight_decay, zero_or_more), Use::result,
       "decoupled weight decay"},
      {"loss", choice(config.loss, losses), Use::result,
       "the tokens that are learned. `completion` leaves out prompts and the turns of system and "
       "user. A plain text is always learned whole"},
      {"backprop", choice(config.backprop, backprops), Use::result,
       "`top_gradient` is an [approximation](decisions/008-top-gradient.md) that needs no backward "
       "products, for the targets `o` and `down` only"},
      {"accumulate", whole(config.accumulate, {1, 1024}), Use::result,
       "passes of `train_tiles` tiles in each step: larger lots without more memory"},
      {"max_note_tokens", whole(config.max_note_tokens, {8, 1'000'000}), Use::result,
       "longer notes are cut"},
      {"max_patient_tokens", whole(config.max_patient_tokens, {8, 1'000'000}), Use::result,
       "at least `max_note_tokens`; a patient's further notes are left out"},
      {"hidden_states", choice(config.hidden_states, keepings), Use::other,
       "with `adapter.blocks`: `keep` on disk what the blocks below the adapter compute, or "
       "`recompute` it in every step. `auto` keeps it if that pays within one run. Keeping needs "
       "`privacy.patients` with a blind server, and is off with DP-Forward"},
      {"activation_mib", whole(config.activation_mib, {0, 1 << 30}), Use::other,
       "a pass whose activations need more MiB than this keeps them on disk, encrypted",
       "a third of the free memory"},
      {"cache", path(config.cache), Use::other, "folder for hidden states and such activations",
       "`hidden_states` beside the runs"},
      {"log_every", whole(config.log_every, count), Use::other,
       "`train` only: steps between two lines of progress"},
      {"checkpoint_every", whole(config.checkpoint_every, count), Use::other,
       "`train` only: steps between two checkpoints"},
      {"checkpoints_kept", whole(config.checkpoints_kept, {1, 1000}), Use::other,
       "`train` only: checkpoints that a run keeps"},
  };
}

}  // namespace hippocrypt::federation
