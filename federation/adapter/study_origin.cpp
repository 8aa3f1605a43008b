#include "federation/adapter/study_origin.hpp"

#include "federation/adapter/adapter_output.hpp"
#include "federation/adapter/cap_rule.hpp"
#include "federation/adapter/early_end.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/adapter/statement_json.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::federation {
namespace {

/// These limit the accounting and the storage that one party can make another do.
constexpr std::size_t most_received_runs = 256, most_reported_bytes = std::size_t{2} << 20;

AdapterStatement within_run_limit(const AdapterStatement& history) {
  return history.charged().size() > most_received_runs ? AdapterStatement{{}, true} : history;
}

}  // namespace

Result<std::shared_ptr<StudyOrigin>> StudyOrigin::open(const FederationConfig& config,
                                                       const std::filesystem::path& run_folder) {
  auto origin = std::make_shared<StudyOrigin>();
  origin->run_folder_ = run_folder;
  HIPPOCRYPT_TRY(const auto first, read_kept_origin(run_folder));
  origin->first_part_ = with_cap_rule(as_bytes(history_text(first)), config);
  HIPPOCRYPT_TRY(origin->used_, read_model_statement(config.model.path));
  HIPPOCRYPT_TRY(const auto start, read_start_statement(run_folder));
  origin->used_.append(start);
  origin->used_ = origin->used_.without_ledgers();
  origin->takes_not_private_ =
      decision_on_privacy(config, false) == privacy::NotPrivate::accepted ||
      config.hospitals.size() == 1 || first.lacks_noise() || origin->used_.lacks_noise();
  origin->set_document();
  return origin;
}

void StudyOrigin::set_document() {
  auto document = nlohmann::ordered_json::parse(first_part_.begin(), first_part_.end());
  document["used"] = history_json(used_);
  document["takes_not_private"] = takes_not_private_;
  if (const auto rounds = early_end_of(run_folder_)) document["ended_after_round"] = *rounds;
  const std::string text = document.dump();
  document_ = std::make_shared<const Bytes>(text.begin(), text.end());
}

std::shared_ptr<const Bytes> StudyOrigin::document() const {
  const std::lock_guard lock{mutex_};
  return document_;
}

Status StudyOrigin::add_report(ByteView report) {
  Error too_many{Errc::limit_exceeded, "the study would depend on too many earlier runs"};
  if (report.size() > most_reported_bytes) return too_many;
  HIPPOCRYPT_TRY(const auto reported,
                 decode_json(std::string(report.begin(), report.end()), "its list of models",
                             statement_format, &history_in));
  HIPPOCRYPT_TRY_VOID(check_report(reported, takes_not_private_));
  const std::lock_guard lock{mutex_};
  AdapterStatement all = used_;
  all.depend_on(reported);
  if (all == used_) return {};
  if (all.charged().size() > most_received_runs || history_text(all).size() > most_reported_bytes)
    return too_many;
  HIPPOCRYPT_TRY_VOID(keep_used_models(run_folder_, reported));
  used_ = std::move(all);
  set_document();
  return {};
}

Result<std::vector<Notice>> admit_start(const FederationConfig& config,
                                        const std::filesystem::path& first_adapter,
                                        const std::optional<std::filesystem::path>& begun) {
  HIPPOCRYPT_TRY(auto models, initial_dependencies(config, first_adapter));
  if (!begun) HIPPOCRYPT_TRY_VOID(check_base_of_start(config, first_adapter));
  if (begun) {
    HIPPOCRYPT_TRY(auto kept, read_kept_origin(*begun));
    if (kept.lacks_noise())
      models.push_back({"the adapter that " + begun->string() + " began with", std::move(kept)});
  }
  return admit_dependencies(models, config.privacy.allows_not_private
                                        ? privacy::NotPrivate::accepted
                                        : privacy::NotPrivate::needs_flag);
}

Status check_report(const AdapterStatement& report, bool takes_not_private) {
  if (takes_not_private || !report.lacks_noise()) return {};
  return Error{Errc::invalid_config,
               "this hospital uses a model without noise, so the study would not be private for "
               "any hospital; leave that model out, or ask the coordinator to start the aggregator "
               "with --allow-not-private"};
}

Result<ReceivedOrigin> ReceivedOrigin::decode(ByteView document) {
  const auto read = [](const nlohmann::json& value) {
    ReceivedOrigin origin{.first_adapter = history_in(value),
                          .used = history_in(value.at("used")),
                          .takes_not_private = value.value("takes_not_private", true)};
    if (value.contains("ended_after_round"))
      origin.ended_after_round = value.at("ended_after_round").get<std::uint32_t>();
    return origin;
  };
  return decode_json(std::string(document.begin(), document.end()), "the aggregator's origin.json",
                     study_origin_format, read);
}

Result<ReceivedOrigin> ReceivedOrigin::of_start(std::string_view history) {
  if (history.empty()) return ReceivedOrigin{};
  HIPPOCRYPT_TRY(auto start,
                 decode_json(history, "the start's history", statement_format, &history_in));
  return ReceivedOrigin{.first_adapter = std::move(start)};
}

std::vector<privacy::Dependency> ReceivedOrigin::dependencies() const {
  return {{"the aggregator's starting adapter", first_adapter},
          {"a base, start or other model that the study's parties use", used}};
}

std::vector<Notice> ReceivedOrigin::news(const FederationConfig& config,
                                         const std::vector<StatedHospital>& hospitals,
                                         AdapterStatement& told) const {
  std::vector<Notice> notices;
  const AdapterStatement before = told;
  told.depend_on(within_run_limit(first_adapter));
  told.depend_on(within_run_limit(used));
  if (told == before) return notices;
  const auto admitted = admit_dependencies(dependencies(), privacy::NotPrivate::accepted);
  notices.insert(notices.end(), admitted->begin(), admitted->end());
  notices.push_back(
      Notice::info("composed", planned_headline(planned_statement(config, told, hospitals))));
  return notices;
}

Status ReceivedOrigin::keep(const std::filesystem::path& run_folder) const {
  HIPPOCRYPT_TRY_VOID(keep_used_models(run_folder, within_run_limit(used)));
  if (ended_after_round) HIPPOCRYPT_TRY_VOID(mark_early_end(run_folder, *ended_after_round));
  return keep_origin_history(run_folder, within_run_limit(first_adapter));
}

}  // namespace hippocrypt::federation
