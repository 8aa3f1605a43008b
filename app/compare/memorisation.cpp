#include "app/compare/memorisation.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <stop_token>

#include "app/common/scratch_folder.hpp"
#include "app/compare/comparison.hpp"
#include "app/inference/scoring/evaluation.hpp"
#include "app/records/runs/begun_settings.hpp"
#include "app/records/runs/run_result.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/run_lookup.hpp"
#include "app/training/heldout_sample.hpp"
#include "app/training/start_run.hpp"
#include "federation/common/parts/parts.hpp"
#include "model/files/hospital_part.hpp"

namespace hippocrypt::app::compare {
namespace {

using federation::FederationConfig;

constexpr double usual_epsilon = 8;

Status check_testable(const FederationConfig& config) {
  const auto refused = [](const char* why) { return Error{Errc::unsupported, why}; };
  const auto is_elsewhere = [](const federation::HospitalConfig& one) { return one.notes.empty(); };
  if (config.privacy.ledger != federation::LedgerPlace::run || config.privacy.is_internal)
    return refused(
        "secrets are planted only in practice notes; audit a run of `hippocrypt rehearse`");
  if (!federation::Parts{config}.readout().generates ||
      (type_of(config.task).has_answers && !config.task.writes_answers()))
    return refused("secrets are planted only where a decoder learns to write answers or text");
  if (config.evaluation.only || model::is_hospital_part(config.model.path) ||
      std::ranges::any_of(config.hospitals, is_elsewhere))
    return refused("secrets are planted only in a training run whose model and notes are all here");
  return {};
}

/// Returns the run's settings with noise, local compute, and room for `planted` further patients.
Result<FederationConfig> private_settings(Document document, const FederationConfig& own,
                                          std::vector<federation::Setting> begun,
                                          std::size_t planted) {
  for (const char* key : {"evaluation", "privacy.public"}) document.remove(key);
  std::erase_if(begun, [&own](const federation::Setting& setting) {
    return !is_private(own.privacy) || setting.key.starts_with("evaluation.") ||
           setting.key.starts_with("encryption.") || setting.key == "privacy.expected_lot" ||
           setting.key == "training.accumulate";
  });
  if (!is_private(own.privacy)) HIPPOCRYPT_TRY_VOID(set_epsilon(document, usual_epsilon));
  if (own.encryption.uses_server() || own.encryption.is_automatic())
    HIPPOCRYPT_TRY_VOID(document.apply("encryption.oracle=plain-int8"));
  HIPPOCRYPT_TRY(const FederationConfig derived, read_config(document, {.begun = begun}));
  if (derived.privacy.patients == 0) return derived;
  // What these two have decided is written below.
  for (const char* key : {"training.epochs", "training.batch_size"}) document.remove(key);
  for (const std::string& change :
       {fmt::format("privacy.patients={}", derived.privacy.patients + planted),
        fmt::format("privacy.sampling_rate={}", derived.privacy.sampling_rate),
        fmt::format("run.steps_per_round={}", derived.run.steps_per_round),
        fmt::format("run.rounds={}", derived.run.rounds)})
    HIPPOCRYPT_TRY_VOID(document.apply(change));
  return read_config(document, {.begun = begun});
}

/// Leaves out the training patients beyond `most`, so that no planted one is left out for them.
void keep_first_patients(notes::NoteFile& file, std::size_t most) {
  std::set<std::string> kept;
  std::erase_if(file.notes, [&](const notes::Note& note) {
    if (note.split != notes::Split::train) return false;
    if (kept.size() < most) kept.insert(note.patient_id);
    return !kept.contains(note.patient_id);
  });
  file.report.train_patients = kept.size();
}

class MemorisationTest {
 public:
  MemorisationTest(FederationConfig config, std::size_t hospital, notes::NoteFile file,
                   const std::atomic<bool>& stop, ProgressListener& progress)
      : config_{std::move(config)},
        hospital_{hospital},
        file_{std::move(file)},
        stop_{stop},
        progress_{progress} {}

  Result<Memorisation> run(std::vector<PlantedSecret> secrets) {
    found_ = {config_.hospitals[hospital_].name,
              std::uint64_t{config_.run.rounds} * config_.run.steps_per_round, std::move(secrets)};
    HIPPOCRYPT_TRY_VOID(score_start());
    HIPPOCRYPT_TRY(found_.without_noise,
                   train_and_test(with_noise_removed(config_), "without noise"));
    HIPPOCRYPT_TRY(found_.with_noise, train_and_test(config_, "with noise"));
    return std::move(found_);
  }

 private:
  Status score_start() {
    if (task_measure_name(config_.task) == nullptr) return {};
    HIPPOCRYPT_TRY(const std::shared_ptr<ModelSession> start,
                   ModelSession::of_run(config_, config_.adapter.start.string(), stop_));
    federation::RunNotes notes{config_};
    HIPPOCRYPT_TRY(sample_, sample_heldout_notes(notes, config_.all_hospitals(), *start));
    HIPPOCRYPT_TRY(found_.score_before, score_of(start));
    return {};
  }

  Result<std::optional<double>> score_of(const std::shared_ptr<ModelSession>& session) {
    if (sample_.notes.empty()) return std::optional<double>{};
    ProgressListener quiet;
    HIPPOCRYPT_TRY(const auto measure,
                   task_measure(session, config_.task, sample_.notes, quiet, stop_));
    found_.measure = measure.name;
    return std::optional{measure.value};
  }

  Result<actors::RunResult> train(const FederationConfig& config,
                                  const std::filesystem::path& runs) {
    RunRequest request{.config = config};
    notes::NoteFile& file = request.notes.by_hospital[found_.hospital] = file_;
    plant_secrets(found_.secrets, config.task, !is_private(config.privacy), file);
    std::stop_source stop;
    RunOptions options;
    options.runs = runs;
    options.stop = stop.get_token();
    options.allow_not_private = true;
    options.on_event = [&](const Event& event) {
      if (std::holds_alternative<events::Round>(event)) progress_.advance(1);
      if (stop_) stop.request_stop();
    };
    auto result = start_run(std::move(request), options);
    if (stop_) return Error{Errc::cancelled, "stopped by the user"};
    return result;
  }

  Result<TestedModel> train_and_test(const FederationConfig& config, const std::string& kind) {
    HIPPOCRYPT_TRY(const auto scratch, ScratchFolder::create("secrets"));
    progress_.begin("training on planted secrets, " + kind, config.run.rounds);
    HIPPOCRYPT_TRY(const actors::RunResult result, train(config, scratch->next()));
    HIPPOCRYPT_TRY(const std::shared_ptr<ModelSession> session,
                   ModelSession::of_run(config, (result.run_folder / "adapter").string(), stop_));
    TestedModel tested{.statement = statement_of_run(result.record, result.run_folder)};
    for (const PlantedSecret& secret : found_.secrets) {
      if (stop_) return Error{Errc::cancelled, "stopped by the user"};
      HIPPOCRYPT_TRY(tested.secrets.emplace_back(), recall_secret(*session, secret));
    }
    HIPPOCRYPT_TRY(tested.score, score_of(session));
    progress_.end("done");
    return tested;
  }

  const FederationConfig config_;
  const std::size_t hospital_;
  const notes::NoteFile file_;
  const std::atomic<bool>& stop_;
  ProgressListener& progress_;
  HeldoutSample sample_;
  Memorisation found_;
};

}  // namespace

std::size_t TestedModel::leaked() const {
  return static_cast<std::size_t>(std::ranges::count_if(secrets, &SecretRecall::comes_out));
}

Result<Memorisation> audit_memorisation(const AuditOptions& options, ProgressListener& progress) {
  HIPPOCRYPT_CHECK(options.stop != nullptr);
  std::filesystem::path folder;
  std::vector<federation::Setting> begun;
  if (options.config.empty()) {
    HIPPOCRYPT_TRY(folder, find_run(options.run));
    begun = begun_settings(folder);
  }
  auto document = options.config.empty() ? document_of_run(folder)
                                         : Document::load(options.config, options.overrides);
  const auto own = document ? read_config(*document, {.begun = begun}) : document.error();
  if (!own) return Error{Errc::unsupported, own.error().detail};
  HIPPOCRYPT_TRY_VOID(check_testable(*own));
  const auto named =
      std::ranges::find(own->hospitals, options.hospital, &federation::HospitalConfig::name);
  if (named == own->hospitals.end() && !options.hospital.empty())
    return Error{Errc::invalid_config,
                 "--hospital " + options.hospital + ": the run has no such hospital"};
  const auto hospital =
      options.hospital.empty() ? 0 : static_cast<std::size_t>(named - own->hospitals.begin());

  std::vector<PlantedSecret> secrets = invent_secrets(own->run.seed);
  std::size_t planted = 0;
  for (const PlantedSecret& secret : secrets) planted += secret.notes;
  HIPPOCRYPT_TRY(FederationConfig config,
                 private_settings(std::move(*document), *own, begun, planted));
  HIPPOCRYPT_TRY(notes::NoteFile file, federation::RunNotes{config}.read(hospital));
  if (own->privacy.patients > 0) keep_first_patients(file, own->privacy.patients);
  return MemorisationTest{std::move(config), hospital, std::move(file), *options.stop, progress}
      .run(std::move(secrets));
}

}  // namespace hippocrypt::app::compare
