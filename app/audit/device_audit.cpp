#include "app/audit/device_audit.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/audit/device_checks.hpp"
#include "app/audit/step_sensitivity.hpp"
#include "app/common/scratch_folder.hpp"
#include "app/common/shipped_files.hpp"
#include "app/settings/document.hpp"
#include "app/settings/load_config.hpp"
#include "base/file.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {
namespace {

/// No honest gradient of LoRA reaches this clipping norm, so their lengths are compared too.
constexpr std::string_view device_run = R"(
run = {name = "audit", rounds = 2, steps_per_round = 1}
adapter = {mode = "lora"}
training = {max_patient_tokens = 16384}
privacy = {ledger = "run", noise_multiplier = 0, clip = 1000}
encryption = {oracle = "plain-fp32", train_tiles = 8, eval_tiles = 8}
engine = {type = "torch"}
hospital = [{name = "synthetic"}]
)";
constexpr std::string_view device_head = R"(
task = {type = "extraction", kinds = ["diagnosis", "drug", "finding"]}
head = {rounds = 1}
)";

/// Refuses the settings that could bring a hospital's data into the report, or weaken a check.
Status check_device_override(const std::string& text) {
  for (const char* allowed : {"engine.", "adapter.rank=", "adapter.targets=", "adapter.blocks=",
                              "training.max_note_tokens="}) {
    if (text.starts_with(allowed) && text.find("type") == std::string::npos) return {};
  }
  return Error{Errc::invalid_config,
               "--set " + text +
                   ": the test of a device takes only adapter.rank, adapter.targets, "
                   "adapter.blocks, training.max_note_tokens and the worker's keys of [engine]"};
}

Result<federation::FederationConfig> device_config(const std::string& spec,
                                                   const model::ModelConfig& shape,
                                                   std::vector<std::string> settings, bool quick) {
  HIPPOCRYPT_TRY(const auto folder, model::locate_model(spec));
  std::error_code ignored;  // The configuration then says that there is no model.
  const auto notes = shipped_folder() / "data" / (shape->is_encoder() ? "extraction" : "hospitals");
  settings.insert(settings.begin(),
                  {"model.path=" + std::filesystem::absolute(folder, ignored).string(),
                   "hospital.0.notes=" + (notes / "st-anna.jsonl").string(),
                   fmt::format("training.max_note_tokens={}",
                               std::min<std::size_t>(quick ? 64 : 512, shape->max_context))});
  const std::string text = std::string{device_run}.append(shape->is_encoder() ? device_head : "");
  HIPPOCRYPT_TRY(const Document document, Document::parse(text, "audit --device", settings));
  return read_config(document);
}

std::string public_model_name(const std::string& spec, const model::ModelConfig& shape) {
  std::string name = model::is_hub_name(spec) && !is_there(spec) ? spec : "a local folder";
  if (spec.starts_with((shipped_folder() / "data").string())) name = "shipped";
  return fmt::format("{} ({}, {} layers of width {}, vocabulary of {})", name,
                     shape->is_encoder() ? "encoder" : "decoder", shape->blocks, shape->hidden,
                     shape->vocab);
}

/// Opens the built-in engine, or a second worker on the CPU for what that lacks: an architecture,
/// or nf4, whose weights give quite different gradients.
Result<LocalSteps> open_reference(SiteAuditOptions site, const model::ModelConfig& shape,
                                  ModelOnDevice& found) {
  federation::EngineConfig& engine = site.config.encryption.engine;
  const bool is_nf4 = engine.precision == federation::Precision::nf4;
  if (!is_nf4 && !shape->is_foreign()) engine.type = federation::EngineKind::builtin;
  engine.device = "cpu";
  if (!is_nf4) engine.precision = federation::Precision::fp32;
  HIPPOCRYPT_TRY_VOID(model::check_room(shape, {}));
  found.notices.push_back(fmt::format("the reference is {} in {} on the CPU",
                                      engine.is_external() ? "PyTorch" : "the built-in engine",
                                      to_string(engine.precision)));
  return open_local_steps(site);
}

Status compare_device_steps(const SiteAuditOptions& site, const LocalSteps& steps,
                            ModelOnDevice& found) {
  constexpr double honest_scale = 2;
  HIPPOCRYPT_TRY(auto device, StepProbe::create(site, steps, honest_scale));
  const Result<LocalSteps> exact = open_reference(site, steps.model->config, found);
  std::optional<StepProbe> reference;
  if (exact) {
    HIPPOCRYPT_TRY(auto probe, StepProbe::create(site, *exact, honest_scale));
    reference.emplace(std::move(probe));
  } else if (exact.error().code == Errc::limit_exceeded) {
    found.notices.emplace_back(
        "gradients were NOT compared, because the reference exceeds this machine's "
        "memory; also test a smaller model of the family");
  } else {
    return exact.error();
  }
  for (const ProbeAdapter& phase : device.phases())
    HIPPOCRYPT_TRY_VOID(
        check_device_phase(device, reference ? &*reference : nullptr, phase, found));
  return {};
}

Status run_device_checks(const SiteAuditOptions& site, ModelOnDevice& found,
                         ProgressListener& progress) {
  const OnNotice note = [&](const Notice& notice) {
    found.notices.push_back(without_private_names(notice.text, site.config.model.path.string()));
  };
  progress.begin("testing the device", 3);
  HIPPOCRYPT_TRY(LocalSteps steps, open_local_steps(site, note));
  progress.advance(1, "loaded the model");
  HIPPOCRYPT_TRY_VOID(compare_device_steps(site, steps, found));
  progress.advance(1, "compared the gradients");
  steps.config.head.rounds = 0;  // Hostile adapters reach the device through LoRA.
  steps.config.privacy.clip = 1;
  HIPPOCRYPT_TRY(auto hostile, StepProbe::create(site, steps));
  HIPPOCRYPT_TRY(auto sensitivity, check_step_sensitivity(hostile));
  found.checks.push_back(std::move(sensitivity));
  progress.end("done");
  return {};
}

}  // namespace

Result<DeviceReport> audit_device(const DeviceAuditOptions& options, ProgressListener& progress) {
  DeviceReport report{{"engine.device=" + options.device, "engine.precision=" + options.precision}};
  for (const std::string& setting : options.overrides) {
    HIPPOCRYPT_TRY_VOID(check_device_override(setting));
    report.settings.push_back(setting);
  }
  std::vector<std::string> models = options.models;
  if (models.empty()) {
    for (const char* name : {"data/model", "data/encoder"})
      models.push_back((shipped_folder() / name).string());
  }
  HIPPOCRYPT_TRY(const auto scratch, ScratchFolder::create("audit"));
  std::vector<SiteAuditOptions> sites;
  for (const std::string& name : models) {
    const std::string spec = own_or_shipped(name);
    HIPPOCRYPT_TRY(const auto shape, model::open_config(spec));
    HIPPOCRYPT_TRY(auto config, device_config(spec, shape, report.settings, options.quick));
    sites.push_back({std::move(config), 0, scratch->next(), options.stop});
    report.models.push_back({public_model_name(spec, shape)});
  }
  for (std::size_t i = 0; i < sites.size(); ++i) {
    const Status done = run_device_checks(sites[i], report.models[i], progress);
    if (done) continue;
    if (done.error().code == Errc::cancelled) return done.error();
    report.models[i].checks.push_back(
        {"worker", 0,
         without_private_names(done.error().detail, sites[i].config.model.path.string())});
  }
  return report;
}

}  // namespace hippocrypt::app
