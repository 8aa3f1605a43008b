#include "hippocrypt/model.hpp"

#include <atomic>
#include <cmath>
#include <mutex>
#include <optional>
#include <utility>

#include "app/inference/pipeline/pipeline.hpp"
#include "app/inference/text/conversation.hpp"
#include "app/inference/text/text_scores.hpp"
#include "app/inference/text/typed_prompt.hpp"
#include "app/inference/writers/result_rows.hpp"
#include "base/guarded_call.hpp"
#include "base/text.hpp"
#include "clinical/classification/label_task.hpp"
#include "clinical/pipeline/case_labels.hpp"
#include "clinical/pipeline/label_evidence.hpp"

namespace hippocrypt {

struct Model::State {
  explicit State(const ModelOptions& options)
      : on_message{options.on_message}, on_notice{options.on_notice}, on_stop{options.stop, [this] {
                                                                                is_stopped = true;
                                                                              }} {}

  /// Passes a message on, from one thread at a time. An exception stops the session.
  void say(const Notice& notice) {
    const std::lock_guard lock{mutex};
    const auto pass_on = [this](const char* name, const auto& callback, const auto& message) {
      if (!callback || !said) return;
      said = guarded_call(name, [&] {
        callback(message);
        return Status{};
      });
    };
    pass_on("on_message", on_message, notice.line());
    pass_on("on_notice", on_notice, notice);
    if (!said) is_stopped = true;
  }

  /// Errors: unavailable (the callback threw).
  Status tell(const Notice& notice) {
    say(notice);
    const std::lock_guard lock{mutex};
    return said;
  }

  Status warn_of_cuts(const Generation& generation) {
    for (const Notice& warning : app::cut_warnings(generation, session().task()))
      HIPPOCRYPT_TRY_VOID(tell(warning));
    return {};
  }

  Status expect_decoder() const {
    if (writer) return {};
    if (!models.session()) return Error{Errc::unsupported, "a list of terms only extracts"};
    HIPPOCRYPT_TRY_VOID(model::expect_decoder(session().bundle().name, "generate or score text"));
    return Error{Errc::unsupported, "the model is an encoder; use extract or classify"};
  }

  /// Asks for the task that the model records, or else for the default of its type.
  Result<app::Pipeline> pipeline(const task::TaskType& type) const {
    return app::Pipeline::create(models, {.flags = {type.name}}, is_stopped);
  }
  app::ModelSession& session() const { return *models.session(); }

  std::mutex mutex;  // guards the next three
  std::function<void(const std::string&)> on_message;
  OnNotice on_notice;
  Status said;
  std::atomic<bool> is_stopped{false};
  std::stop_callback<std::function<void()>> on_stop;
  app::PipelineModels models;  // uses all of the above
  std::unique_ptr<task::TextWriter> writer;
};

struct Chat::State {
  std::shared_ptr<Model::State> open_model;
  app::Conversation conversation;
};

double Score::perplexity() const { return std::exp(mean_nll); }

Chat::Chat(std::unique_ptr<State> state) : state_{std::move(state)} {}
Chat::Chat(Chat&&) noexcept = default;
Chat& Chat::operator=(Chat&&) noexcept = default;
Chat::~Chat() = default;

Result<Generation> Chat::send(std::string_view message, const GenerateOptions& options) {
  Model::State& open = *state_->open_model;
  HIPPOCRYPT_TRY(Generation answer, state_->conversation.answer(message, options));
  const Status warned = open.warn_of_cuts(answer);
  if (warned) return answer;
  state_->conversation.forget_last_turn();
  return warned.error();
}

Model::Model(std::shared_ptr<State> state) : state_{std::move(state)} {}
Model::Model(Model&&) noexcept = default;
Model& Model::operator=(Model&&) noexcept = default;
Model::~Model() = default;

Result<Model> Model::open(const ModelOptions& options) {
  auto state = std::make_shared<State>(options);
  ModelOptions guarded = options;
  guarded.on_notice = [listener = state.get()](const Notice& notice) { listener->say(notice); };
  auto models = app::PipelineModels::open(guarded, state->is_stopped, app::ModelUse::either);
  {
    const std::lock_guard lock{state->mutex};
    if (!state->said) return state->said.error();
  }
  HIPPOCRYPT_TRY(state->models, std::move(models));
  if (state->models.session() && !state->session().config()->is_encoder())
    state->writer = std::make_unique<task::TextWriter>(state->session(), state->session().task());
  return Model{std::move(state)};
}

Result<std::vector<FactMention>> Model::extract(std::string_view note) {
  HIPPOCRYPT_TRY(const auto pipeline, state_->pipeline(task::extraction_type()));
  const notes::Note asked{{}, {}, {}, std::string{note}};
  HIPPOCRYPT_TRY(const app::NoteResult result, pipeline.run(asked));
  const app::ResultRows table{pipeline};
  const std::vector<app::Cells> rows = table.rows(result);
  std::vector<FactMention> mentions;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const notes::Mention& found = result.mentions[i];
    if (!found.place) continue;
    mentions.push_back({found.kind, found.value, found.place->begin, found.place->end,
                        found.confidence, found.assertion});
    if (found.code) mentions.back().code = *found.code;
    for (const notes::Link& link : found.links) {
      mentions.back().links.push_back(
          {link.name, link.is_incoming, link.kind, link.value, link.other.begin, link.other.end,
           link.is_rule ? std::nullopt : std::optional{link.confidence}});
    }
    for (std::size_t column = 0; column < rows[i].size(); ++column)
      mentions.back().columns[table.columns()[column]] = app::cell_text(rows[i][column]);
  }
  return mentions;
}

Result<std::vector<LabelProbability>> Model::classify(std::string_view note) {
  HIPPOCRYPT_TRY(const auto pipeline, state_->pipeline(task::classification_type()));
  const notes::Note asked{{}, {}, {}, std::string{note}};
  HIPPOCRYPT_TRY(const app::NoteResult result, pipeline.run(asked));
  std::vector<LabelProbability> labels(result.probabilities.size());
  for (std::size_t i = 0; i < labels.size(); ++i)
    labels[i] = {pipeline.task().labels.at(i), result.probabilities[i]};
  return labels;
}

Result<std::vector<FieldAnswer>> Model::classify_case(std::span<const std::string> notes) {
  HIPPOCRYPT_TRY(const auto pipeline, state_->pipeline(task::classification_type()));
  std::vector<notes::Note> asked(std::max<std::size_t>(notes.size(), 1));
  for (std::size_t i = 0; i < notes.size(); ++i) asked[i].text = notes[i];
  ProgressListener silent;
  HIPPOCRYPT_TRY(const auto of_notes, pipeline.run(app::list_of(asked), silent));
  const app::NoteResult result = combine_results(pipeline.task(), of_notes);
  const std::vector<double>& all = result.probabilities;
  std::vector<FieldAnswer> answers;
  if (all.empty()) return answers;
  for (const task::LabelField& field : label_fields(pipeline.task())) {
    FieldAnswer answer{field.column(), {}, {}};
    for (std::size_t i = field.first; i < field.first + field.size; ++i)
      answer.probabilities.push_back({field.value_of(pipeline.task().labels[i]), all[i]});
    for (const std::size_t i : task::chosen_labels(result, field)) {
      answer.values.push_back(answer.probabilities[i].label);
      if (const auto found = app::find_evidence(result, field.first + i)) {
        answer.evidence.push_back({answer.values.back(),
                                   static_cast<std::size_t>(found->note - asked.data()),
                                   found->bytes.begin, found->bytes.end, std::string{found->text}});
      }
    }
    answers.push_back(std::move(answer));
  }
  return answers;
}

Result<Generation> Model::generate(std::string_view prompt, const GenerateOptions& options) {
  HIPPOCRYPT_TRY_VOID(state_->expect_decoder());
  std::vector<Notice> notices;
  HIPPOCRYPT_TRY(const auto asked, app::prompt_of_text(*state_->writer, prompt, options, notices));
  for (const Notice& notice : notices) HIPPOCRYPT_TRY_VOID(state_->tell(notice));
  HIPPOCRYPT_TRY(auto written, state_->writer->write({&asked, 1}, {options}));
  HIPPOCRYPT_TRY_VOID(state_->warn_of_cuts(written.front().generation));
  return std::move(written.front().generation);
}

Result<Chat> Model::chat(const ChatOptions& options) {
  HIPPOCRYPT_TRY_VOID(state_->expect_decoder());
  if (options.context == 0) return Error{Errc::invalid_config, "context must be at least 1"};
  for (const Notice& warning : app::chat_warnings(state_->session().task()))
    HIPPOCRYPT_TRY_VOID(state_->tell(warning));
  HIPPOCRYPT_TRY(auto conversation, app::Conversation::create(*state_->writer, options));
  return Chat{std::make_unique<Chat::State>(Chat::State{state_, std::move(conversation)})};
}

Result<Score> Model::score(std::string_view text, const ScoreOptions& options) {
  HIPPOCRYPT_TRY_VOID(state_->expect_decoder());
  const std::string only{text};
  return app::score_in_windows(state_->session(), {&only, 1}, options);
}

Result<Score> Model::score(std::span<const std::string> texts, const ScoreOptions& options) {
  HIPPOCRYPT_TRY_VOID(state_->expect_decoder());
  return app::score_in_windows(state_->session(), texts, options);
}

Result<Score> Model::score_completion(std::string_view prompt, std::string_view completion) {
  HIPPOCRYPT_TRY_VOID(state_->expect_decoder());
  return app::score_after_prompt(state_->session(), prompt, completion);
}

std::size_t Model::context_length() const {
  return state_->models.session() ? state_->session().config()->max_context : 0;
}
std::uint64_t Model::bytes_sent() const {
  return state_->models.session() ? state_->session().oracle().bytes_up() : 0;
}
std::uint64_t Model::bytes_received() const {
  return state_->models.session() ? state_->session().oracle().bytes_down() : 0;
}

}  // namespace hippocrypt
