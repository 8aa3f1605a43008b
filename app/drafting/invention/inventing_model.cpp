#include "app/drafting/invention/inventing_model.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <ranges>
#include <set>

#include "base/local_cache.hpp"
#include "base/trim.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t invented_batch = 32, most_cached_reply_bytes = std::size_t{16} << 20;
constexpr std::chrono::days cached_reply_lifetime{30};

/// Allows about three times the longest text, since a token has about four bytes.
std::size_t tokens_for_text_like(const std::vector<std::string>& texts) {
  constexpr std::size_t fewest = 96, most = 2048;
  std::size_t tokens = fewest;
  for (const std::string& text : texts) tokens = std::max(tokens, 3 * text.size() / 4);
  return std::min(tokens, most);
}

class ModelInventor {
 public:
  ModelInventor(const ChatModelName& name, const task::TaskConfig& task, ChatBackend& backend)
      : name_{name}, task_{task}, backend_{backend} {}

  /// Returns the pairs that are numbered from `first` on. Some have an empty input or answer.
  Result<std::vector<InventedPair>> batch(std::size_t first, std::size_t count) {
    std::vector<InventedPair> pairs(count);
    ChatBatch for_inputs{.max_tokens = tokens_for_text_like(task_.example_inputs), .samples = true};
    for (InventedPair& pair : pairs) {
      if (values_) pair.answer = form_.joined(values_->next());
      for_inputs.chats.push_back(chat_for_input(++first, pair.answer));
    }
    HIPPOCRYPT_TRY(const auto inputs, replies(for_inputs));
    for (const auto& [pair, input] : std::views::zip(pairs, inputs)) pair.input = input;
    if (values_) return pairs;
    std::erase_if(pairs, [](const InventedPair& pair) { return pair.input.empty(); });
    ChatBatch for_answers{.max_tokens = tokens_for_text_like(task_.example_answers)};
    for (const InventedPair& pair : pairs) for_answers.chats.push_back(chat_for_answer(pair.input));
    HIPPOCRYPT_TRY(const auto answers, replies(for_answers));
    for (const auto& [pair, answer] : std::views::zip(pairs, answers)) pair.answer = answer;
    return pairs;
  }

 private:
  /// The number makes each prompt another, and so its random choices.
  std::string request_for_input(std::size_t number, const std::string& answer) const {
    if (!values_) return fmt::format("Write input {}, about a new subject.", number);
    return fmt::format("Write input {}, whose right answer is: {}", number, answer);
  }

  task::Messages chat_for_input(std::size_t number, const std::string& answer) const {
    std::string role = "You invent realistic inputs for a task. Reply with the input alone.";
    if (!task_.instruction.empty()) role += " The task is: " + task_.instruction;
    task::Messages chat{{"system", std::move(role)}};
    const std::size_t examples = task_.example_inputs.size();
    for (std::size_t i = 0; i < examples; ++i) {
      // The last example sways a reply most. A batch has one order, so its prompts begin alike.
      const std::size_t turn = ((number - 1) / invented_batch + i) % examples;
      chat.push_back({"user", request_for_input(i + 1, task_.example_answers[turn])});
      chat.push_back({"assistant", task_.example_inputs[turn]});
    }
    chat.push_back({"user", request_for_input(examples + number, answer)});
    return chat;
  }

  task::Messages chat_for_answer(const std::string& input) const {
    task::Messages chat;
    if (!task_.instruction.empty()) chat.push_back({"system", task_.instruction});
    for (const auto& [asked, answer] : std::views::zip(task_.example_inputs, task_.example_answers))
      chat.append_range(task::Messages{{"user", asked}, {"assistant", answer}});
    chat.push_back({"user", input});
    return chat;
  }

  Result<std::vector<std::string>> replies(const ChatBatch& asked) {
    std::string key = name_.model + '\0' + name_.url;
    for (const model::ChatMessage& message : asked.chats | std::views::join)
      key += '\0' + message.content;
    const CachedValue cache{"invented", key, cached_reply_lifetime};
    const auto kept =
        nlohmann::json::parse(cache.load_text(most_cached_reply_bytes), nullptr, false);
    if (kept.is_array() && kept.size() == asked.chats.size() &&
        std::ranges::all_of(kept, &nlohmann::json::is_string))
      return kept.get<std::vector<std::string>>();
    HIPPOCRYPT_TRY(auto texts, backend_.replies(asked));
    for (std::string& text : texts) text = std::string{without_outer_spaces(text)};
    cache.store_text(
        nlohmann::json(texts).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
    return texts;
  }

  const ChatModelName& name_;
  const task::TaskConfig& task_;
  ChatBackend& backend_;
  task::AnswerForm form_{task_};
  SeededSequence random_{1, "invented answers"};
  std::unique_ptr<DealtValues> values_ =
      form_.lists_every_field() ? std::make_unique<DealtValues>(form_, random_) : nullptr;
};

}  // namespace

Result<std::vector<InventedPair>> pairs_of_model(const ChatModelName& model,
                                                 const task::TaskConfig& task, std::size_t count,
                                                 ProgressListener& progress) {
  if (!task.has_examples()) {
    return Error{Errc::invalid_config,
                 "--inventor needs examples that show what the inputs look like; add --examples"};
  }
  HIPPOCRYPT_TRY(const auto backend, ChatBackend::open(model));
  ModelInventor inventor{model, task, *backend};
  std::vector<InventedPair> pairs;
  std::set<std::string> inputs{task.example_inputs.begin(), task.example_inputs.end()};
  progress.begin("inventing pairs", count);
  for (std::size_t first = 0; first < count; first += invented_batch) {
    const std::size_t size = std::min(invented_batch, count - first);
    HIPPOCRYPT_TRY(const auto batch, inventor.batch(first, size));
    for (const InventedPair& pair : batch) {
      if (!pair.input.empty() && !pair.answer.empty() && inputs.insert(pair.input).second)
        pairs.push_back(pair);
    }
    if (4 * pairs.size() < first + size) {
      return Error{Errc::invalid_config,
                   fmt::format("most replies of {} are empty, endless or repeated; give --inventor "
                               "a larger chat model that answers without thinking",
                               model.model)};
    }
    progress.advance(size);
  }
  progress.end(fmt::format("{} pairs", pairs.size()));
  return pairs;
}

}  // namespace hippocrypt::app
