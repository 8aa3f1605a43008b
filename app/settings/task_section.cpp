// [task], and the lengths that are derived from it. Parties compare the results, so nothing here
// may depend on notes.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "app/settings/head_recipe.hpp"
#include "app/settings/sections.hpp"
#include "base/text.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "federation/adapter/run_shape.hpp"
#include "federation/common/parts/parts.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/annotated.hpp"
#include "task/config/answer_lengths.hpp"
#include "task/config/asked_labels.hpp"
#include "task/config/assertions.hpp"
#include "task/config/label_changes.hpp"
#include "task/config/links.hpp"
#include "task/config/name_list.hpp"
#include "task/config/prompt_examples.hpp"
#include "task/config/public_text.hpp"

namespace hippocrypt::app {
namespace {

/// Complains of a list that is too long, or whose entries are unusable or not distinct.
void check_task_list(SectionReader& reader, const char* key, const std::vector<std::string>& values,
                     std::size_t most = task::most_task_values) {
  if (values.size() > most) {
    return reader.complain(
        key, fmt::format("has {} entries, but at most {} are allowed", values.size(), most));
  }
  const bool is_exact = std::string_view{key} == "kinds";
  std::map<std::string, std::string> seen;
  for (const std::string& value : values) {
    if (!task::is_task_value(value)) {
      return reader.complain(
          key, fmt::format("'{}' cannot be used; an entry is one line of 1 to {} bytes of UTF-8",
                           shown(value), task::most_task_value_bytes));
    }
    const auto [first, is_new] = seen.emplace(is_exact ? value : task::label_key(value), value);
    if (is_new) continue;
    return reader.complain(key, fmt::format("'{}' and '{}' count as the same; list each once",
                                            shown(first->second), shown(value)));
  }
}

void check_task_labels(SectionReader& reader, const task::TaskConfig& task) {
  if (task.labels.size() < (task.multi_label ? 1U : 2U)) {
    reader.complain("labels", "must list at least two labels, or one with multi_label = true");
  }
  check_task_list(reader, "labels", task.labels, most_labels(task));
  if (const std::string fault = field_fault(task); !fault.empty()) reader.complain("fields", fault);
  if (!task.case_field.empty() && !task::is_task_value(task.case_field))
    reader.complain("case", R"(must be "note", "patient" or the name of a column)");
  if (reader.has("label_names") && task.label_names.size() != task.labels.size()) {
    reader.complain("label_names",
                    fmt::format("has {} names for {} labels; give one for each, in their order",
                                task.label_names.size(), task.labels.size()));
  }
  check_task_list(reader, "label_names", task.label_names, most_labels(task));
  if (const std::string fault = name_fault(task); !fault.empty()) reader.complain("names", fault);
}

void check_prompt_text(SectionReader& reader, const char* key, std::string_view text) {
  if (text.size() > task::most_template_bytes || valid_utf8_prefix(text) != text.size())
    reader.complain(key,
                    fmt::format("must be at most {} bytes of UTF-8", task::most_template_bytes));
}

void check_task_instruction(SectionReader& reader, std::string_view text) {
  if (text.find(task::text_placeholder) != text.npos)
    reader.complain("instruction",
                    "cannot hold {text}; give words around the input as task.template");
  check_prompt_text(reader, "instruction", text);
}

void check_task_template(SectionReader& reader, std::string_view text) {
  if (!task::is_template(text)) {
    reader.complain("template", "must hold {text} exactly once, where the document goes");
  }
  check_prompt_text(reader, "template", text);
}

bool generates_answers(const federation::FederationConfig& config) {
  return federation::Parts{config}.readout().generates;
}

/// Estimates the tokens of a sequence besides its window and the facts quoted from it. Two bytes
/// count as a token, which errs on the long side; training halves a window that still does not fit.
std::size_t tokens_beside_window(const federation::FederationConfig& config) {
  if (!generates_answers(config)) return 2;  // A special token stands at each end.
  const task::TaskConfig& task = config.task;
  const auto tokens = [](std::size_t bytes) { return (bytes + 1) / 2; };
  const std::size_t prompt = tokens(task::template_of(task).size() - task::text_placeholder.size());
  if (!type_of(task).has_answers) return prompt + 2;
  std::size_t answer = type_of(task).lengths.answer;
  for (std::size_t i = 0; i < task.labels.size(); ++i) {
    const std::size_t name = tokens(task::label_name(task, i).size());
    answer = task.multi_label ? answer + name + 3 : std::max(answer, name);
  }
  return std::max<std::size_t>(32, (prompt + answer + 4 + 15) / 16 * 16);
}

struct SequenceLimit {
  std::size_t tokens = 1'000'000;
  std::string source = "the largest max_note_tokens";
};

/// Returns the most tokens that the model and the file's own settings allow a sequence.
SequenceLimit sequence_limit(const Document& document, const federation::FederationConfig& config) {
  SequenceLimit limit;
  const auto lower_to = [&limit](std::size_t tokens, const char* source) {
    if (tokens > 0 && tokens < limit.tokens) limit = {tokens, source};
  };
  const auto given = [&](const char* key, std::size_t tokens) {
    if (document.find(key) != nullptr) lower_to(tokens, key);
  };
  given("training.max_note_tokens", config.training.max_note_tokens);
  given("training.max_patient_tokens", config.training.max_patient_tokens);
  if (config.dp_forward) given("privacy.dp_forward.tokens", config.dp_forward->tokens);
  // Whoever opens the model says what is wrong with it.
  if (const auto shape = open_run_shape(config)) {
    lower_to((*shape)->max_context, "the model's context");
  }
  return limit;
}

void derive_window(federation::FederationConfig& config, const SequenceLimit& limit,
                   std::size_t copies) {
  task::TaskConfig& task = config.task;
  const std::size_t beside = tokens_beside_window(config);
  const auto fitting = [&](std::size_t tokens) {
    return std::max(tokens / 4, (tokens - std::min(tokens, beside)) / copies);
  };
  std::size_t window = generates_answers(config) ? type_of(task).lengths.window : head_window;
  std::string reason = fmt::format("the default for {}", task.type);
  if (window == 0) {
    window = fitting(config.training.max_note_tokens);
    reason = "fills a sequence of max_note_tokens";
  }
  if (fitting(limit.tokens) < window) {
    window = fitting(limit.tokens);
    reason = fmt::format("what fits into {} ({} tokens)", limit.source, limit.tokens);
  }
  task.window = static_cast<std::uint32_t>(std::max<std::size_t>(window, 2));
  config.derived.push_back({"task.window", std::to_string(task.window), std::move(reason)});
}

/// Derives the lengths of an example, an input and an answer for the task generation.
Status derive_for_answers(const Document& document, const SequenceLimit& limit,
                          federation::FederationConfig& config) {
  task::TaskConfig& task = config.task;
  if (config.training.loss != federation::LossTokens::completion) {
    return document.problem(
        "training.loss",
        "the task generation learns only the answers; leave this out, or set task.type = \"text\"");
  }
  const auto derived = [&](const char* key, std::uint32_t value, std::string reason) {
    if (document.find(key) == nullptr)
      config.derived.push_back({key, std::to_string(value), std::move(reason)});
  };
  std::uint32_t& example = config.training.max_note_tokens;
  if (document.find("training.max_note_tokens") == nullptr) {
    const std::size_t answer =
        task.max_answer_tokens > 0 ? task.max_answer_tokens : task::usual_answer_tokens;
    const std::size_t wanted = task.window > 0 ? task.window + prompt_frame_tokens(task) + answer
                                               : std::max(task::usual_example_tokens, 2 * answer);
    example = static_cast<std::uint32_t>(std::min(wanted, limit.tokens));
    derived("training.max_note_tokens", example,
            wanted > example ? "limited by " + limit.source : "fits an input with its answer");
  }
  const auto shape = open_run_shape(config);
  derive_answer_lengths(task, example, shape ? (*shape)->max_context : SIZE_MAX);
  derived("task.window", task.window, "a longer input loses its middle");
  derived("task.max_answer_tokens", task.max_answer_tokens, "the longest answer that is written");
  return {};
}

/// Refuses the settings that only an encoder's head can learn.
Status check_needs_encoder(const Document& document, const federation::FederationConfig& config) {
  const task::TaskConfig& task = config.task;
  if (generates_answers(config) && !(task.assertions.empty() && task.fields.empty())) {
    const auto shape = model::open_config(config.model.path.string());
    if (!shape) return document.problem("model.path", shape.error().detail);
    if (!task.fields.empty()) {
      return document.problem(
          "task.fields",
          "needs an encoder as model.path, such as sentence-transformers/all-MiniLM-L6-v2; a "
          "decoder learns only one column of labels in a run");
    }
    return document.problem("task.assertions",
                            "needs an encoder as model.path; a decoder learns assertions in an "
                            "extraction task, as kinds such as \"absent_finding\"");
  }
  if (!task.links.empty() && task.tagging != task::Tagging::mentions) {
    return document.problem(
        "task.links",
        "needs an encoder as model.path, with task.tagging = \"mentions\"; with other "
        "models, `hippocrypt extract --link` takes the nearest mention");
  }
  if (!generates_answers(config) && task.has_examples())
    return document.problem(
        "task.example_inputs",
        "needs a decoder as model.path, because an encoder has no prompt; leave the examples out");
  if (!task.terms->empty() && task.tagging != task::Tagging::mentions)
    return document.problem("task.terms",
                            "needs an encoder as model.path, with task.tagging = \"mentions\"");
  if (generates_answers(config) && task.tagging != task::Tagging::words)
    return document.problem("task.tagging", "needs an encoder as model.path; leave it out");
  return {};
}

}  // namespace

Result<task::TaskConfig> read_task(const Document& document) {
  task::TaskConfig task;
  if (document.find("task") == nullptr) return task;
  SectionReader reader{document, "task"};
  reader.read(federation::settings_of(task));
  group_labels_by_field(task);
  if (const auto [key, cause] = marked_public_text(task); key != nullptr)
    reader.complain(key, cause + ", but this text becomes public; write your own");
  std::vector<std::string> names = task::type_names();
  for (std::string& name : names) name = fmt::format("\"{}\"", name);
  reader.require("type", word_list(names, "or"));
  const task::TaskType& type = type_of(task);
  for (const task::TaskType* other : task::task_types()) {
    for (const char* key : other->keys) {
      if (type.has_key(key) || !reader.has(key)) continue;
      reader.complain(key, fmt::format("is a setting of {} only; leave it out or change task.type",
                                       other->name));
    }
  }
  if (type.list.key != nullptr) reader.require(type.list.key, type.list.example);
  if (type.has_key("kinds")) {
    if (task.kinds.empty()) reader.complain("kinds", "must list at least one kind");
    check_task_list(reader, "kinds", task.kinds);
    if (const std::string fault = term_fault(task); !fault.empty()) reader.complain("terms", fault);
  }
  if (!has_valid_assertions(task) ||
      (&type == &task::assertion_type() && task.assertions.empty())) {
    reader.complain("assertions", fmt::format("must list some of {}, each once; task.kinds then "
                                              "lists the kinds without these prefixes",
                                              word_list(task::names_of_assertions(~0U), "and")));
  }
  if (const std::string fault = task::link_fault(task.links, task.kinds); !fault.empty())
    reader.complain("links", fault);
  if (!task.links.empty() && task.kinds.size() > task::most_linked_kinds)
    reader.complain("links",
                    fmt::format("needs a task with at most {} kinds", task::most_linked_kinds));
  if (type.has_key("labels")) check_task_labels(reader, task);
  if (const std::string fault = example_fault(task); !fault.empty())
    reader.complain("example_inputs", fault);
  if (const auto valid = with_changes(task.decoding, {}); !valid)
    reader.complain("num_beams", valid.error().detail);
  check_task_instruction(reader, task.instruction);
  const bool has_columns = task.writes_answers() && task::names_only_columns(task.prompt_template);
  if (has_columns && reader.has("input"))
    reader.complain("template", "must hold {text} beside task.input, which names the columns");
  if (has_columns) split_template(task);
  // The defaults of TaskConfig are what a stored record means by leaving a version out.
  if (task.writes_answers() && !reader.has("reading")) task.reading = task::newest_reading;
  if (type.has_key("structure") && !reader.has("structure"))
    task.structure = task::newest_structure;
  if (const auto [key, cause] = reading_fault(task); key != nullptr) reader.complain(key, cause);
  if (reader.has("template"))
    check_task_template(reader, has_columns ? template_of(task) : task.prompt_template);
  HIPPOCRYPT_TRY_VOID(reader.finish());
  if (!task.fields.empty() && task.case_field.empty()) task.case_field = "note";
  return task;
}

std::string annotated_fault(const federation::FederationConfig& config,
                            const federation::HospitalConfig& hospital) {
  const task::TaskConfig& task = config.task;
  const std::vector<std::string>& annotated = hospital.note_fields.annotated;
  if (task::unannotated_values(annotated, task).empty()) return {};
  const auto is_listed = [&](const std::string& value) {
    return is_annotated(annotated, task, value);
  };
  const std::vector<std::string>& own = task.*type_of(task).list.values;
  if (std::ranges::none_of(own, is_listed)) {
    return fmt::format("`annotated` lists none of the task's {} ({}); correct its names",
                       type_of(task).list.key, shown(word_list(own, "and"), 400));
  }
  if (!generates_answers(config) || config.evaluation.only) return {};
  return "`annotated` needs an encoder as model.path, because a decoder learns its whole answer; "
         "choose an encoder, or annotate everything that the task lists";
}

Status derive_from_task(const Document& document, federation::FederationConfig& config) {
  const task::TaskConfig& task = config.task;
  federation::TrainingConfig& training = config.training;
  for (auto& hospital : config.hospitals) read_for_training(task, hospital.note_fields);
  if (!task.is_declared()) return {};
  // Only a head for whole mentions reads the structure.
  if (task.tagging != task::Tagging::mentions) config.task.structure = 1;
  HIPPOCRYPT_TRY_VOID(check_needs_encoder(document, config));
  if (generates_answers(config) && type_of(task).has_answers &&
      document.find("training.loss") == nullptr) {
    training.loss = federation::LossTokens::completion;
    config.derived.push_back(
        {"training.loss", "completion", "only the task's answers are learned"});
  }
  const SequenceLimit limit = sequence_limit(document, config);
  // Each label's question and answer take three tokens or more.
  if (generates_answers(config) && task.multi_label && 3 * task.labels.size() + 4 > limit.tokens) {
    return document.problem(
        "task.labels",
        fmt::format("with multi_label, every label is asked in each sequence, and {} do not fit "
                    "into {} ({} tokens); list fewer labels",
                    task.labels.size(), limit.source, limit.tokens));
  }
  if (task.window > 0 && task.window + 2 > limit.tokens) {
    return document.problem(
        "task.window", fmt::format("does not fit into {} ({} tokens); lower it or leave it out",
                                   limit.source, limit.tokens));
  }
  if (task.writes_answers()) return derive_for_answers(document, limit, config);
  const std::size_t copies = generates_answers(config) ? type_of(task).lengths.copies : 1;
  if (task.window == 0) derive_window(config, limit, copies);
  if (document.find("training.max_note_tokens") != nullptr) return {};
  const std::size_t needed =
      std::max<std::size_t>(8, copies * task.window + tokens_beside_window(config));
  const auto tokens = static_cast<std::uint32_t>(std::min(needed, limit.tokens));
  if (!type_of(task).has_answers && tokens == training.max_note_tokens) return {};
  training.max_note_tokens = tokens;
  const char* fits =
      generates_answers(config) ? "fits a window with its prompt and answer" : "fits a window";
  config.derived.push_back({"training.max_note_tokens", std::to_string(tokens),
                            needed > tokens ? "limited by " + limit.source : fits});
  return {};
}

}  // namespace hippocrypt::app
