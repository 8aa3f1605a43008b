#pragma once
// What one TOML file says about a federation: plain values, checked by settings before any work
// starts.

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>
#include <limits>
#include <numeric>
#include <optional>
#include <string>
#include <vector>

#include "crypto/core/params.hpp"
#include "federation/common/engine_config.hpp"
#include "federation/common/evaluation_config.hpp"
#include "federation/common/privacy_config.hpp"
#include "federation/common/round_config.hpp"
#include "federation/common/simulation_config.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "model/training/schedule.hpp"
#include "model/transformer/transformer_options.hpp"
#include "privacy/accounting/cohort_limit.hpp"
#include "privacy/accounting/noise_sharing.hpp"
#include "task/config/task_type.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::federation {

using model::Backprop;
using model::ScheduleKind;

/// Who multiplies: the hospital itself, the blind server on packed ciphertexts, or the blind server
/// by the scalar LWE scheme that is kept for comparison. `automatic` splits the blocks between
/// plain_int8 and encrypted.
enum class OracleKind : std::uint8_t {
  plain_fp32,
  plain_int8,
  encrypted,
  encrypted_lwe,
  automatic
};
inline constexpr std::array oracle_kinds{OracleKind::plain_fp32, OracleKind::plain_int8,
                                         OracleKind::encrypted, OracleKind::encrypted_lwe,
                                         OracleKind::automatic};
/// Whether no product can wrap around, or the few that do are found and sent again.
enum class ScaleKind : std::uint8_t { guaranteed, checked };
/// What becomes of the hidden states below the adapter.
enum class StateKeeping : std::uint8_t { automatic, keep, recompute };
/// A frozen and orthonormal; both factors trained; or B and A in turn, one of them in every round,
/// the other frozen (RoLoRA, arXiv:2409.02346); or R alone, the update being B·R·A with both frozen
/// (Fed-SB, arXiv:2502.15436).
enum class AdapterMode : std::uint8_t { ffa, lora, rolora, fed_sb };
enum class OptimizerKind : std::uint8_t { sgd, adamw };
/// Which tokens are learned: all, or not those of prompts and of others' turns.
enum class LossTokens : std::uint8_t { all, completion };

/// How much computing the recipe may take.
enum class Effort : std::uint8_t { quick, standard, thorough };
inline constexpr std::array efforts{Effort::quick, Effort::standard, Effort::thorough};

const char* to_string(Effort effort);
const char* to_string(OracleKind kind);
const char* to_string(ScaleKind kind);
const char* to_string(StateKeeping keeping);
const char* to_string(AdapterMode mode);
const char* to_string(OptimizerKind kind);
const char* to_string(LossTokens tokens);

/// A number that the file does not give, and that follows from the machine.
inline constexpr std::uint32_t left_open = std::numeric_limits<std::uint32_t>::max();

struct RunConfig {
  std::string name = "run";  ///< the run folder is runs/NAME
  std::uint64_t seed = 1;    ///< data order and initial adapters; never keys or noise
  std::uint32_t rounds = 10;
  std::uint32_t steps_per_round = 4;  ///< K local DP-SGD steps
};

struct ModelSource {
  std::filesystem::path path;  ///< folder with config.json, model.safetensors, tokenizer.json
  std::string attention = {};  ///< that the model must have; empty: any
  double weight_scale = 0;     ///< typical size of its weights, for the recipe; 0: not given
  std::vector<std::string> matrix_scales = {};  ///< See federation/adapter/matrix_scales.hpp.
  std::string tokenizer = {};  ///< the digest that its tokenizer should have; empty: any
};

/// Describes the linear head on an encoder, or a decoder's output adapter. The run's first rounds
/// train it on stored features, and any later rounds train LoRA, to which [adapter] and the
/// optimizer of [training] apply.
struct HeadConfig {
  std::uint32_t layer = 0;   ///< So many of the encoder's layers run; 0: the run has no head.
  std::uint32_t rounds = 0;  ///< It is at most run.rounds.
  /// SGD with momentum multiplies the mean gradient, in clipping norms, by it.
  double learning_rate = 0;
  std::uint64_t tokens = 0;  ///< No hospital trains on more; a public number; 0: not given.
  std::uint32_t selection_rounds = 0;  ///< The first so many of `rounds` select words.
  /// The output adapter changes the logits of at most so many tokens; 0: the run trains none.
  std::uint32_t output_tokens = 0;
};

struct AdapterConfig {
  AdapterMode mode = AdapterMode::ffa;
  std::uint32_t rank = 8;
  double alpha = 16;  ///< the update is (alpha / rank)·B·A
  std::vector<std::string> targets = {"q", "k", "v", "o", "gate", "up", "down"};
  std::string blocks = "all";        ///< or "last:N"
  std::filesystem::path start = {};  ///< folder of the adapter that training goes on from, if any
  std::string start_hash = {};       ///< of its weights; set when the configuration is loaded
  task::SharedList frozen_factor = {};  ///< See federation/adapter/frozen_factor.hpp.
  /// With these token IDs, the adapter is activated at the answer (task/generation/invocation.hpp).
  std::vector<std::string> invocation_tokens = {};
  bool sentence_selector = false;  ///< See model/lora/sentence_selector.hpp.
  std::filesystem::path public_pairs = {};  ///< See app/planning/public_start.hpp.

  bool builds_on_start() const { return !start.empty() || !public_pairs.empty(); }
  bool awaits_start() const { return start.empty() && !public_pairs.empty(); }
  bool is_activated() const { return !invocation_tokens.empty(); }
  /// Returns invocation_tokens as numbers, without those that are none.
  std::vector<std::uint32_t> invocation() const;
  /// The N of `blocks`; 0 for any other text.
  std::size_t last_blocks() const;
  /// The first block that has an adapter, in a model of so many.
  std::size_t first_block(std::size_t model_blocks) const;
};

struct TrainingConfig {
  OptimizerKind optimizer = OptimizerKind::adamw;
  double learning_rate = 1e-3;  ///< after the warm-up
  ScheduleKind schedule = ScheduleKind::constant;
  std::uint32_t warmup_steps = 0;
  double final_learning_rate = 0;  ///< share of learning_rate that is left at the last step
  double beta1 = 0.9, beta2 = 0.999, epsilon = 1e-8;  ///< AdamW's
  double momentum = 0;                                ///< SGD's
  double weight_decay = 0;
  LossTokens loss = LossTokens::all;
  Backprop backprop = Backprop::exact;
  std::uint32_t accumulate = 1;         ///< passes of train_tiles tiles in every step
  std::uint32_t max_note_tokens = 128;  ///< of one sequence; without a task, longer notes are cut
  /// Of one patient in one step; without a task, the patient's further notes are left out.
  std::uint32_t max_patient_tokens = 256;
  /// No hospital trains a decoder on more; a public number; 0: not given.
  std::uint64_t max_hospital_tokens = 0;
  // Of `train` only.
  std::uint32_t log_every = 10;         ///< steps
  std::uint32_t checkpoint_every = 50;  ///< steps
  std::uint32_t checkpoints_kept = 2;

  StateKeeping hidden_states = StateKeeping::automatic;
  std::uint32_t activation_mib = left_open;  ///< a pass that needs more is spilled to disk
  std::filesystem::path cache = {};          ///< folder for both; empty: beside the runs

  /// Version of the rules that fill in what the file leaves open; 0: the defaults above.
  std::uint32_t recipe = 0;
  Effort effort = Effort::standard;
  /// A patient whose answers have a smaller loss than this counts less; 0: all count alike.
  double full_weight_loss = 0;
  std::uint32_t notes_per_patient = 0;  ///< It sizes max_patient_tokens; 0: not given.
  bool reuse_hidden_states = false;     ///< They stay on disk after the run.
  /// Of max_patient_tokens, an activated adapter acts on at most so many. It is 0 for a plain one.
  std::uint32_t max_patient_answer_tokens = 0;
  double epochs = 0;             ///< The steps are derived from it; 0: not given.
  std::uint32_t batch_size = 0;  ///< privacy.sampling_rate is derived from it; 0: not given.
  /// Without noise, a batch samples single notes, of which the largest hospital has so many. With
  /// 0, it samples privacy units.
  std::uint64_t notes = 0;

  /// Returns the most tokens that a patient takes of a step's capacity.
  std::uint32_t patient_step_tokens() const {
    return max_patient_answer_tokens > 0 ? max_patient_answer_tokens : max_patient_tokens;
  }
};

struct EncryptionConfig {
  OracleKind oracle = OracleKind::encrypted;
  std::string params = "rlwe2048";
  std::uint32_t train_tiles = 2;      ///< tiles of every training step, whatever the lot
  std::uint32_t eval_tiles = 2;       ///< tiles of every evaluation
  std::uint32_t tile_tokens = 2048;   ///< at most N
  std::uint32_t upload_bits = 24;     ///< of a ciphertext value
  std::uint32_t download_bits = 16;   ///< of a value of the answer
  std::uint32_t tiles_in_flight = 2;  ///< exchanges that a hospital has under way at once
  /// Input channels of a matrix whose rounding to int8 the hospital makes up for.
  std::uint32_t exact_channels = 32;
  std::uint32_t pad_mib = 0;   ///< MiB of pads that a hospital makes ahead
  bool insecure_test = false;  ///< accept parameters that protect nothing
  std::uint32_t backward_upload_bits = 0, backward_download_bits = 0;  ///< 0: as forward
  ScaleKind scale = ScaleKind::guaranteed;
  /// With `automatic`, so many of the lowest blocks are the server's; all, until that is decided.
  std::uint32_t server_blocks = left_open;
  bool two_trips = false;  ///< the server offers the composed matrices
  /// The section [engine]. An external engine takes the place of `oracle` at this hospital.
  EngineConfig engine = {};
  /// With `encrypted`, the hospital computes so many of the last layers itself.
  std::uint32_t local_layers = 0;

  const char* backend_name() const {
    return engine.is_external() ? to_string(engine.type) : to_string(oracle);
  }
  bool uses_server() const {
    if (engine.is_external()) return false;
    return oracle == OracleKind::encrypted || oracle == OracleKind::encrypted_lwe ||
           (oracle == OracleKind::automatic && server_blocks > 0);
  }
  /// Only plain-fp32, the reference, keeps every bit of the head's products.
  model::HeadPlace head_place() const {
    return oracle == OracleKind::plain_fp32 ? model::HeadPlace::local : model::HeadPlace::rounded;
  }
  bool is_automatic() const { return oracle == OracleKind::automatic && !engine.is_external(); }
  bool is_undecided() const { return is_automatic() && server_blocks == left_open; }
  std::size_t blocks_at_server(std::size_t model_blocks) const {
    if (is_automatic()) return std::min<std::size_t>(server_blocks, model_blocks);
    if (!uses_server() || model_blocks == 0) return 0;
    return model_blocks - std::min<std::size_t>(local_layers, model_blocks - 1);
  }
  bool checks_scale() const {
    return scale == ScaleKind::checked && uses_server() && oracle != OracleKind::encrypted_lwe;
  }
  crypto::WireFormat wire() const { return {upload_bits, download_bits}; }
  crypto::WireFormat backward_wire() const {
    return {backward_upload_bits > 0 ? backward_upload_bits : upload_bits,
            backward_download_bits > 0 ? backward_download_bits : download_bits};
  }
};

/// The parameters that the configuration names. Errors: not_found (an unknown name), out_of_range
/// (an insecure set without insecure_test, unknown widths).
Result<crypto::Params> params_of(const EncryptionConfig& encryption);

/// What multiplies at the blind server: its processor, its GPU, or the faster of both.
enum class ServerDevice : std::uint8_t { cpu, gpu, automatic };
const char* to_string(ServerDevice device);

struct ServerConfig {
  ServerDevice device = ServerDevice::cpu;
  std::uint32_t threads = 0;         ///< 0: as many as the machine has
  std::filesystem::path hint_cache;  ///< keeps hints between runs; empty: hint_folder() decides
  /// The hospital's site file that names a remote blind server; empty: one runs in this process.
  std::filesystem::path site = {};
};

struct HospitalConfig {
  std::string name;
  std::filesystem::path notes;  ///< empty where they are dealt, or come from a note source
  double budget = std::numeric_limits<double>::quiet_NaN();  ///< NaN: privacy.budget
  std::uint32_t weight = 1;  ///< in the mean; public, so never a count of patients
  SiteConfig site = {};      ///< in a simulation
  DealConfig deal = {};      ///< in a simulation; of a hospital that has no notes of its own
  hippocrypt::notes::ReadOptions note_fields = {};  ///< that the user names
  std::string title = {};  ///< its name in reports, in any script; empty: `name`
  double share = 1;        ///< a patient takes part if the hash of the id, in [0, 1), is below it
  double collusion_budget = std::numeric_limits<double>::quiet_NaN();  ///< NaN: that of [privacy]
  std::string public_key = {};  ///< It signs with this Ed25519 key, in hex; empty: not pinned.
  /// Set when a run starts, never by a file: what its account makes of a default budget.
  std::optional<double> account_limit = {};

  /// Returns what messages call the notes.
  std::string notes_name() const {
    return notes.empty() ? "the note source of " + name : notes.string();
  }
};

/// `count` simulated hospitals of one kind, NAME-001 and so on.
struct GroupConfig {
  std::string name;
  std::uint64_t count = 0;
  HospitalConfig each;  ///< but for the name
};

/// A setting that the file leaves open and that follows from others.
struct DerivedSetting {
  std::string key, value, reason;
};

struct FederationConfig {
  RunConfig run;
  ModelSource model;
  task::TaskConfig task;
  HeadConfig head;
  AdapterConfig adapter;
  TrainingConfig training;
  PrivacyConfig privacy;
  EncryptionConfig encryption;
  ServerConfig server;
  RoundRules rounds;
  SecAggConfig secagg;
  AggregationConfig aggregation;
  EvaluationConfig evaluation;
  SimulationConfig simulation;
  std::optional<DpForwardConfig> dp_forward;  ///< [privacy.dp_forward]; nothing: not used
  std::vector<HospitalConfig> hospitals;
  std::vector<DerivedSetting> derived;  ///< for people: their values stand above
  /// These name the written settings that have no effect, or with which nothing can be learned.
  std::vector<Notice> warnings = {};

  /// In the order of the file.
  std::vector<std::string> hospital_names() const {
    std::vector<std::string> names;
    for (const auto& hospital : hospitals) names.push_back(hospital.name);
    return names;
  }
  /// Returns what the notes of any hospital are annotated for; empty: everything.
  std::vector<std::string> annotated_anywhere() const;
  /// Returns the index of every hospital.
  std::vector<std::size_t> all_hospitals() const {
    std::vector<std::size_t> all(hospitals.size());
    std::iota(all.begin(), all.end(), std::size_t{0});
    return all;
  }
  /// Whether the aggregator sees sums only. A hospital that trains by itself has nobody to hide its
  /// update among, and nobody to hide it from.
  bool masks_sums() const { return secagg.enabled && hospitals.size() > 1; }
  /// A run that only evaluates has no gradients, so it shares no noise.
  bool shares_noise() const { return privacy.noise == NoiseMode::shared && !evaluation.only; }
  /// Returns how the noise of a step is divided among the hospitals.
  hippocrypt::privacy::NoiseSharing noise_sharing() const;
  bool has_head() const { return head.layer > 0; }
  bool trains_output() const { return head.output_tokens > 0; }
  /// Returns whether the settings of [head] apply, to an encoder's head or to an output adapter.
  bool uses_features() const { return has_head() || trains_output(); }
  /// Returns whether any round trains LoRA, as all rounds of a run without those do.
  bool trains_lora() const { return !uses_features() || head.rounds < run.rounds; }
  /// Returns how many of a model's layers the run computes.
  std::size_t layers_used(std::size_t model_blocks) const {
    return has_head() ? head.layer : model_blocks;
  }
  /// Returns the public bound on a hospital's training tokens that the file gives, or 0.
  std::uint64_t token_bound() const {
    return has_head() ? head.tokens : training.max_hospital_tokens;
  }
  const char* token_bound_key() const {
    return has_head() ? "head.tokens" : "training.max_hospital_tokens";
  }
  void set_token_bound(std::uint64_t tokens) {
    (has_head() ? head.tokens : training.max_hospital_tokens) = tokens;
  }
  /// Returns the bound on the patients or notes from which a hospital samples a batch, or 0.
  std::uint64_t sampled_units() const {
    return training.notes > 0 ? training.notes : privacy.patients;
  }
  /// Returns how many of those a batch has on average. privacy.expected_lot may be written apart.
  double batch_size() const {
    return sampled_units() > 0 ? privacy.sampling_rate * static_cast<double>(sampled_units())
                               : privacy.expected_lot;
  }
  /// Returns whether the exact held-out loss chooses the run's result, which noise rules out.
  bool keeps_best() const {
    return !is_private(privacy) && !evaluation.is_enabled() && evaluation.every > 0;
  }
  std::uint64_t head_steps() const { return std::uint64_t{head.rounds} * run.steps_per_round; }
  std::uint64_t lora_steps() const {
    return std::uint64_t{run.rounds - std::min(run.rounds, head.rounds)} * run.steps_per_round;
  }
  std::uint32_t training_rounds() const { return evaluation.only ? 0 : run.rounds; }
  /// Returns the shape of the counts that a private evaluation of the task releases.
  task::CountLayout evaluation_layout() const {
    auto layout = count_layout(task);
    layout.has_content = evaluation.content;
    return layout;
  }
  /// Returns how many values end each update: the noisy counts in multiples of evaluation.clip, and
  /// then 1 if the hospital has scored the adapter.
  std::size_t evaluation_values() const {
    if (evaluation.counts_patients()) return evaluation.counting.size() + 1;
    return evaluation.is_enabled() ? evaluation_layout().size() + 1 : 0;
  }
  /// The hospital's own budget, or that of the federation.
  double given_budget(const HospitalConfig& hospital) const {
    return hospital.budget > 0 ? hospital.budget : privacy.budget;
  }
  /// Returns whether nobody has stated a budget for the hospital's account.
  bool has_default_budget(const HospitalConfig& hospital) const {
    return privacy.ledger == LedgerPlace::dataset && privacy.is_budget_default &&
           !(hospital.budget > 0);
  }
  /// Returns the budget that records and displays show.
  double budget_of(const HospitalConfig& hospital) const {
    const double given = given_budget(hospital);
    return has_default_budget(hospital) ? hospital.account_limit.value_or(given) : given;
  }
  /// Returns none for a run on the first cohort alone. Without an account, there is no other.
  std::vector<std::string> named_cohorts() const {
    const bool is_first =
        privacy.cohorts.size() == 1 && privacy.cohorts[0] == hippocrypt::privacy::first_cohort;
    if (is_first || privacy.ledger == LedgerPlace::run) return {};
    return privacy.cohorts;
  }
  std::vector<std::string> charged_cohorts() const {
    return hippocrypt::privacy::cohorts_or_first(named_cohorts());
  }
  double collusion_budget_of(const HospitalConfig& hospital) const {
    return hospital.collusion_budget > 0 ? hospital.collusion_budget : privacy.collusion_budget;
  }
};

}  // namespace hippocrypt::federation
