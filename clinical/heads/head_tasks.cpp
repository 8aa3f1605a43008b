#include "task/heads/head_tasks.hpp"

#include <fmt/format.h>

#include <set>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "clinical/heads/tags.hpp"
#include "clinical/heads/window_batch.hpp"
#include "model/files/json.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/head_outputs.hpp"

namespace hippocrypt::task {
namespace {

void warn_of_tokenizer(const model::ModelBundle& bundle, const OnNotice& note) {
  const model::TokenizerParts& parts = bundle.tokenizer.parts();
  if (parts.prefix.empty()) {
    note(Notice::warning(
        "no_start_token",
        bundle.name + ": the tokenizer puts no token such as [CLS] before a text, which most "
                      "encoders need; use the tokenizer that the model was trained with"));
  }
  if (const auto doubt = case_warning(bundle.name, bundle.tokenizer)) note(*doubt);
}

/// Without do_lower_case, BERT's classes in transformers lowercase whatever tokenizer.json says.
bool keeps_case_unlike_transformers(const std::string& name, const model::Tokenizer& tokenizer) {
  const auto keeps_case = [](const model::NormalizerStep& step) {
    return step.kind == model::NormalizerStep::Kind::bert && !step.bert.lowercases;
  };
  if (std::ranges::none_of(tokenizer.parts().pieces.normalizer, keeps_case)) return false;
  const auto folder = model::locate_model(name);
  if (!folder) return false;
  const auto config = model::JsonObject::read(*folder / "tokenizer_config.json", 16U << 20);
  if (!config) return true;
  const auto family = config->text_or("tokenizer_class", "");
  const bool is_generic =
      family && (family->starts_with("PreTrained") || *family == "TokenizersBackend");
  return !is_generic && config->find("do_lower_case") == nullptr;
}

}  // namespace

const Task& head_task(const TaskConfig& config) {
  if (config.type == assertion_type().name) return marked_assertions();
  return head_layout(config).has_tags() ? tagged_facts() : pooled_labels();
}

Error encoder_without_head(const std::string& name) {
  return {Errc::invalid_config,
          name +
              " is an encoder without a head; train one (`hippocrypt init`) and name its run with "
              "--run, or use a model that was fine-tuned (ForTokenClassification to extract, "
              "ForSequenceClassification to classify)"};
}

Error model_finds_no_mentions() {
  return {Errc::invalid_config,
          "this model only judges mentions, and finds none itself; give it as --assertion beside a "
          "model that extracts, or give `hippocrypt extract` notes with marked phrases"};
}

bool lowercases_text(const model::Tokenizer& tokenizer) {
  return std::ranges::any_of(tokenizer.parts().pieces.normalizer, [](const auto& step) {
    return step.kind == model::NormalizerStep::Kind::bert && step.bert.lowercases;
  });
}

std::optional<Notice> case_warning(const std::string& name, const model::Tokenizer& tokenizer) {
  if (keeps_case_unlike_transformers(name, tokenizer)) {
    return Notice::warning(
        "case_unclear",
        name +
            ": the case of text is kept, as tokenizer.json says, but transformers lowercases it; "
            "set do_lower_case in tokenizer_config.json to what the model was trained with");
  }
  const std::vector<std::string>& tokens = tokenizer.parts().tokens;
  const auto capitalised = std::ranges::count_if(
      tokens, [](const std::string& token) { return !token.empty() && is_upper(token.front()); });
  if (!lowercases_text(tokenizer) || 20 * capitalised < std::ssize(tokens)) return {};
  return Notice::warning(
      "case_ignored",
      name +
          ": the tokenizer lowercases text, although many of its tokens have capitals; unless "
          "the model was trained so, set do_lower_case to false in tokenizer_config.json");
}

Result<TaskConfig> task_of_head(const model::ModelBundle& bundle, const model::ClassifierHead& head,
                                const OnNotice& note) {
  if (!head.multi_label && head.labels.size() > most_task_values) {
    return Error{Errc::limit_exceeded,
                 fmt::format("{} chooses among more than {} labels; use a model with fewer",
                             bundle.name, most_task_values)};
  }
  std::set<std::string> keys;
  for (const std::string& label : head.labels) {
    if (is_task_value(label) && (head.labels_tokens() || keys.insert(label_key(label)).second))
      continue;
    return Error{Errc::malformed,
                 fmt::format("{}: id2label in config.json cannot hold '{}'; list each label once, "
                             "in one line of 1 to {} bytes",
                             bundle.name, shown(label), most_task_value_bytes)};
  }
  HIPPOCRYPT_TRY(const auto window, longest_encoder_window(bundle.model.config, bundle.tokenizer));
  warn_of_tokenizer(bundle, note);
  TaskConfig task{.window = static_cast<std::uint32_t>(window)};
  if (!head.labels_tokens()) {
    task.type = classification_type().name;
    task.labels = head.labels;
    task.multi_label = head.multi_label;
    return task;
  }
  for (const Tag& tag : tags_of_labels(head.labels)) keys.insert(tag.kind);
  if (keys.erase("") == 0) {
    note(Notice::warning("no_outside_label",
                         bundle.name + " has no label O, so every word is in a mention; name its "
                                       "labels O, B-KIND and I-KIND in id2label of config.json"));
  }
  task.type = extraction_type().name;
  task.kinds.assign(keys.begin(), keys.end());
  return task;
}

}  // namespace hippocrypt::task
