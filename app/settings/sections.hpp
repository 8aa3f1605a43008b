#pragma once
// One function per section that has rules of its own: reads it into its struct and checks what can
// be checked within the section. Errors of all: invalid_config.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "app/settings/document.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/section_reader.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// Turns the "path" of a model's section, which `reader` has read into `path`, into the snapshot
/// where it means a model in a Hugging Face cache. Complains of a Hub name that is not cached.
void resolve_model_path(SectionReader& reader, const toml::node* written,
                        std::filesystem::path& path);

/// The model must exist.
Result<federation::ModelSource> read_model(const Document& document);
/// Returns a task of type none where the file has no [task].
Result<task::TaskConfig> read_task(const Document& document);
/// Derives the loss, the window and the length of a sequence from a declared task.
Status derive_from_task(const Document& document, federation::FederationConfig& config);
/// Returns what is wrong with the option `annotated` of a hospital's notes, if anything.
std::string annotated_fault(const federation::FederationConfig& config,
                            const federation::HospitalConfig& hospital);
/// Takes the model and the task from `config`.
Result<federation::HeadConfig> read_head(const Document& document,
                                         const federation::FederationConfig& config);
/// Refuses the settings that a run with a head cannot have.
Status check_head(const Document& document, const federation::FederationConfig& config);
Result<federation::AdapterConfig> read_adapter(const Document& document,
                                               const federation::ModelSource& source);
Result<federation::EngineConfig> read_engine(const Document& document);
/// Gives the task the rules, the prompt and the further kinds of adapter.start.
void continue_task_of_start(const Document& document, federation::FederationConfig& config);
/// Finds and reads adapter.start, and fits the rank and the answer format to it.
Status derive_from_start(const Document& document, federation::FederationConfig& config);
/// Activates the adapter as adapter.start is, unless the file says otherwise.
void continue_activation_of_start(const Document& document,
                                  const std::vector<std::uint32_t>& of_start,
                                  federation::FederationConfig& config);
/// Checks what an activated adapter needs, and derives training.max_patient_answer_tokens.
Status derive_answer_bound(const Document& document, federation::FederationConfig& config);
Result<federation::TrainingConfig> read_training(const Document& document);
Result<federation::PrivacyConfig> read_privacy(const Document& document);
/// Takes the noise, the budgets and the privacy account out of a public or internal run.
void derive_run_without_noise(federation::FederationConfig& config);
/// [privacy.dp_forward]; nothing where the file has none.
Result<std::optional<federation::DpForwardConfig>> read_dp_forward(const Document& document);
/// tile_tokens is N of `params` where the file does not give it.
Result<federation::EncryptionConfig> read_encryption(const Document& document);
Result<federation::RoundRules> read_rounds(const Document& document);
Result<federation::AggregationConfig> read_aggregation(const Document& document,
                                                       const Elsewhere& elsewhere);

/// At least one, unless there are groups; unique names; every notes file that is needed must exist.
Result<std::vector<federation::HospitalConfig>> read_hospitals(const Document& document,
                                                               const Elsewhere& elsewhere);
/// The hospitals of every [[group]], behind the others: NAME-001, NAME-002 and so on.
Status add_groups(const Document& document, std::vector<federation::HospitalConfig>& hospitals);
/// The section that describes a hospital: "hospital.0", or "group.1" of its group.
std::string hospital_section(const Document& document, const federation::FederationConfig& config,
                             std::size_t index);
/// What a [[group]] asks of other sections.
Status check_groups(const Document& document, const federation::FederationConfig& config);

/// Fills in what the file leaves open and what follows from other settings, with its reason in
/// config.derived.
Status derive_settings(const Document& document, federation::FederationConfig& config);

/// With shared noise, fills in [secagg], and refuses settings under which the shares would not add
/// up.
Status derive_shared_noise(const Document& document, federation::FederationConfig& config);
/// Returns the cause of that refusal as a clause, without its place and remedy; empty if none.
std::string shared_noise_obstacle(const federation::FederationConfig& config);

/// Checks [evaluation], and derives its clip and its noise.
Status derive_scoring(const Document& document, federation::FederationConfig& config);
/// Does the same, after evaluation.count has turned the run into a count of patients.
Status derive_evaluation(const Document& document, federation::FederationConfig& config);

/// What a strategy takes from [aggregation], and what it cannot be combined with.
Status check_aggregation(const Document& document, const federation::FederationConfig& config);

/// What involves more than one section: noise against budgets, tiles against patients.
Status check_together(const Document& document, const federation::FederationConfig& config);

}  // namespace hippocrypt::app
