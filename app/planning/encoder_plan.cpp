#include "app/planning/encoder_plan.hpp"

#include <fmt/format.h>

#include <sstream>

#include "app/common/json_output.hpp"
#include "app/common/quantities.hpp"
#include "app/inference/session/model_session.hpp"
#include "base/notice_texts.hpp"
#include "base/parallel.hpp"
#include "base/phase_timer.hpp"
#include "base/resident_memory.hpp"
#include "base/text_table.hpp"
#include "clinical/heads/head_probabilities.hpp"
#include "federation/common/config_warnings.hpp"
#include "federation/common/settings/tables.hpp"

namespace hippocrypt::app {
namespace {

class EncoderForecast {
 public:
  EncoderForecast(PlanInputs inputs, model::ModelConfig shape)
      : inputs_{std::move(inputs)}, shape_{std::move(shape)} {}

  Result<Plan> make() {
    const federation::FederationConfig& config = inputs_.config;
    HIPPOCRYPT_TRY_VOID(settle_backend());
    HIPPOCRYPT_TRY_VOID(count_windows());
    std::optional<std::uint64_t> hint_cache;
    if (const auto* site = inputs_.site_file()) hint_cache = site->hospital.hint_cache_bytes;
    HIPPOCRYPT_TRY(traffic_, federation::inference_traffic(config, shape_, batches_, hint_cache));
    out_.peak_memory_bytes = estimated_memory();
    if (inputs_.calibrate && !is_remote()) HIPPOCRYPT_TRY_VOID(calibrate());
    const auto warnings = federation::encryption_warnings(config.encryption);
    out_.warnings = texts_of(warnings);
    out_.summary = out_.text = text();
    for (const Notice& warning : warnings) out_.text += warning.line() + '\n';
    std::ostringstream printed;
    print_json(printed, json(warnings));
    out_.json = printed.str();
    return std::move(out_);
  }

 private:
  const federation::EncryptionConfig& encryption() const { return inputs_.config.encryption; }
  bool is_remote() const { return inputs_.site_file() != nullptr && encryption().uses_server(); }
  const std::atomic<bool>& stop() const { return inputs_.stop != nullptr ? *inputs_.stop : never_; }
  double megabits() const { return inputs_.assumed.megabits > 0 ? inputs_.assumed.megabits : 1000; }
  double link_seconds() const {
    return federation::seconds_on_link(traffic_.products.both(), megabits());
  }

  /// Chooses what --site would, or else --backend.
  Status settle_backend() {
    federation::EncryptionConfig& own = inputs_.config.encryption;
    model_ = {.model = inputs_.config.model.path.string()};
    if (own.engine.is_external()) {
      model_ = local_options(inputs_.config, "");
      return {};
    }
    own.server_blocks = federation::left_open;
    own.tile_tokens = federation::most_tile_tokens(own);
    if (is_remote()) return {};
    model_.backend = to_string(own.oracle);
    model_.params = own.params;
    HIPPOCRYPT_TRY(const auto options, oracle_options(model_));
    own = options.encryption;
    return {};
  }

  Status count_windows() {
    federation::FederationConfig& config = inputs_.config;
    for (auto& hospital : config.hospitals) hospital.note_fields.needs_patients = false;
    HIPPOCRYPT_TRY(const auto text, model::open_model_text(model_.model));
    HIPPOCRYPT_TRY(const auto window, task::longest_encoder_window(shape_, text.tokenizer));
    const task::Request request{.task = {.window = static_cast<std::uint32_t>(window)}};
    const auto at_once =
        encryption().engine.is_external()
            ? 1
            : task::parallel_window_batches(machine_threads(), encryption().uses_server());
    const auto began = std::chrono::steady_clock::now();
    federation::RunNotes all{config, std::move(inputs_.notes)};
    ProgressListener silent;
    for (const std::size_t i : inputs_.planned()) {
      HIPPOCRYPT_TRY(const notes::NoteFile file, all.read(i));
      task::Documents documents;
      for (const notes::Note& note : file.notes)
        documents.push_back({&note, task::document_of(note, request.task)});
      notes_ += documents.size();
      const auto add = [this](const task::WindowBatch& packed) { return add_batch(packed); };
      HIPPOCRYPT_TRY_VOID(
          task::pack_windows(text.tokenizer, request, at_once, documents, add, silent, stop()));
    }
    reading_seconds_ = seconds_since(began);
    return {};
  }

  /// Counts a batch, and keeps a few that are spread evenly over all.
  Status add_batch(const task::WindowBatch& packed) {
    const model::Batch& batch = packed.batch;
    constexpr std::size_t most_samples = 8;
    ++batches_[batch.tokens.size()];
    tokens_ += batch.tokens.size();
    windows_ += batch.sequences.size();
    if (seen_++ % stride_ == 0) samples_.push_back(packed);
    if (samples_.size() < most_samples) return {};
    for (std::size_t i = 1; i < most_samples / 2; ++i) samples_[i] = std::move(samples_[2 * i]);
    samples_.resize(most_samples / 2);
    stride_ *= 2;
    return {};
  }

  std::uint64_t estimated_memory() const {
    federation::MemoryForecast memory = federation::forecast_memory(inputs_.config, shape_, 0);
    const std::size_t tokens = batches_.empty() ? 0 : batches_.rbegin()->first;
    memory.working += sizeof(float) * tokens * (6 * shape_->hidden + 2 * shape_->ffn);
    if (is_remote()) return memory.hospital_process();
    // The backend takes over the weights that were read.
    memory.model -= std::min(memory.model, memory.shared);
    return memory.peak(1);
  }

  Status calibrate() {
    constexpr double enough_seconds = 5;
    auto began = std::chrono::steady_clock::now();
    HIPPOCRYPT_TRY(const auto session, ModelSession::open(model_, stop(), ModelUse::states));
    const double fixed_seconds = reading_seconds_ + seconds_since(began);
    began = std::chrono::steady_clock::now();
    std::size_t timed = 0;
    for (const task::WindowBatch& packed : samples_) {
      if (stop()) return Error{Errc::cancelled, "interrupted"};
      if (session->head() != nullptr) {
        HIPPOCRYPT_TRY_VOID(task::head_probabilities(*session, packed));
      } else {
        HIPPOCRYPT_TRY_VOID(session->hidden_states(packed.batch));
      }
      timed += packed.batch.tokens.size();
      if (seconds_since(began) > enough_seconds) break;
    }
    out_.seconds = fixed_seconds + seconds_since(began) * static_cast<double>(tokens_) /
                                       static_cast<double>(std::max<std::size_t>(timed, 1));
    out_.peak_memory_bytes = peak_resident_bytes();
    return {};
  }

  std::string text() const {
    const char* const untimed = is_remote() ? "depends on the network and the blind server"
                                            : "not measured (--no-calibration)";
    TextTable table{{{"what", Align::left}, {"forecast", Align::left}}};
    table.add_row(
        {"notes", fmt::format("{}, with {} tokens in {} windows", notes_, tokens_, windows_)});
    table.add_row({"compute backend", encryption().backend_name()});
    table.add_row({"time", out_.seconds ? duration_text(*out_.seconds) : untimed});
    table.add_row(
        {"memory", bytes_text(out_.peak_memory_bytes) +
                       (out_.seconds ? ", measured" : ", from the model's shape") +
                       (encryption().engine.is_external() ? ", without the worker" : "")});
    if (encryption().uses_server()) {
      table.add_row({"hints", bytes_text(traffic_.setup.down) + ", once for each hospital"});
      table.add_row({"traffic", fmt::format("{} up and {} down, which take {} at {:g} Mbit/s",
                                            bytes_text(traffic_.products.up),
                                            bytes_text(traffic_.products.down),
                                            duration_text(link_seconds()), megabits())});
    } else {
      table.add_row({"traffic", "none"});
    }
    return "Without a [task], an encoder is applied and not trained. This is the cost of\n"
           "`extract` or `classify` on all notes. No privacy budget is spent.\n\n" +
           table.str();
  }

  nlohmann::ordered_json json(const std::vector<Notice>& warnings) const {
    return {{"run", inputs_.config.run.name},
            {"command", "inference"},
            {"rounds", 0},
            {"oracle", encryption().backend_name()},
            {"notes", notes_},
            {"windows", windows_},
            {"tokens", tokens_},
            {"hospitals", nlohmann::ordered_json::array()},
            {"server",
             {{"setup", traffic_json(traffic_.setup)}, {"run", traffic_json(traffic_.products)}}},
            {"memory", {{"peak_bytes", out_.peak_memory_bytes}}},
            {"time", {{"run_seconds", or_null(out_.seconds)}, {"link_seconds", link_seconds()}}},
            {"notices", notices_json(warnings)}};
  }

  PlanInputs inputs_;
  model::ModelConfig shape_;
  ModelOptions model_;
  const std::atomic<bool> never_{false};
  federation::BatchSizes batches_;
  std::vector<task::WindowBatch> samples_;
  std::uint64_t notes_ = 0, windows_ = 0, tokens_ = 0, seen_ = 0, stride_ = 1;
  double reading_seconds_ = 0;
  federation::InferenceTraffic traffic_;
  Plan out_;
};

}  // namespace

bool plans_encoder(const PlanInputs& inputs) {
  return !inputs.config.has_head() && model::is_encoder(inputs.config.model.path.string());
}

Result<Plan> plan_encoder(PlanInputs inputs) {
  HIPPOCRYPT_TRY(auto shape, model::open_config(inputs.config.model.path.string()));
  return EncoderForecast{std::move(inputs), std::move(shape)}.make();
}

}  // namespace hippocrypt::app
