#include "app/records/result/usage_passages.hpp"

#include <fmt/format.h>

#include "app/records/result/card_prompt.hpp"
#include "app/records/result/gguf_passages.hpp"
#include "model/files/open_weights.hpp"
#include "model/files/vision_family.hpp"
#include "task/config/answer_lengths.hpp"
#include "task/config/exported_decoding.hpp"
#include "task/config/head_traits.hpp"
#include "task/config/task_type.hpp"
#include "task/generation/answer_text.hpp"

namespace hippocrypt::app {
namespace {

Passage label_answers(const task::TaskConfig& config) {
  Passage passage{"Answer"};
  passage.paragraphs = {
      config.multi_label
          ? fmt::format("Append these questions in turn, each followed by the likelier of {} and "
                        "{}. Tokenize the prompt, each question and each answer separately.",
                        string_literal(task::yes_answer), string_literal(task::no_answer))
          : "Choose the likeliest of these continuations, each followed by the end-of-text token."};
  for (std::size_t label = 0; label < config.labels.size(); ++label) {
    if (label > 0) passage.code += '\n';
    passage.code += string_literal(config.multi_label ? task::label_question(config, label)
                                                      : task::label_answer(config, label));
    if (!config.label_names.empty()) passage.code += " for the label " + config.labels[label];
  }
  return passage;
}

Passage fact_answers(const task::TaskConfig& config) {
  const bool has_lines = config.answer == task::AnswerFormat::lines;
  const std::string& kind = config.kinds.front();
  return {.heading = "Answer",
          .paragraphs = {fmt::format(
              "Decode greedily up to the end-of-text token. The model writes {}, and quotes the "
              "values from the text.",
              has_lines ? "each fact on a new line"
                        : "one JSON object with a list for each kind that it finds")},
          .code = has_lines ? kind + ": VALUE" : '{' + string_literal(kind) + R"(:["VALUE"]})"};
}

Passage peft_lines(const model::HeadDescription& head) {
  std::string options;
  for (const auto& [key, value] : head.model_options)
    options += fmt::format("    {}={},\n", key, value == "true" ? "True" : value);
  std::vector<std::string> labels = head.shape.outputs;
  for (std::string& label : labels) label = string_literal(label);
  return {
      .heading = "With PEFT",
      .paragraphs = {"Keep all of these arguments, and use the base model's tokenizer. Do not give "
                     "this folder to transformers itself, which may leave the head untrained."},
      .code = fmt::format("from peft import PeftModel\n"
                          "from transformers import AutoModelFor{0}Classification\n\n"
                          "labels = [{1}]\n"
                          "base = AutoModelFor{0}Classification.from_pretrained(\n"
                          "    BASE,\n"
                          "    id2label=dict(enumerate(labels)),\n"
                          "    ignore_mismatched_sizes=True,\n"
                          "    dtype=\"float32\",\n{2})\n"
                          "model = PeftModel.from_pretrained(base, ADAPTER)",
                          head.shape.kind == model::HeadShape::Kind::tags ? "Token" : "Sequence",
                          fmt::join(labels, ", "), options)};
}

Passage pipeline_lines(const task::TaskConfig& task, const model::HeadShape& head) {
  const std::string difference =
      head.kind == model::HeadShape::Kind::tags
          ? "A pipeline gives each word its likeliest tag. Hippocrypt averages the logits of a "
            "word's tokens, and decodes each kind separately, so that mentions may overlap; its "
            "mentions and confidences can therefore differ. Divide long notes, because a pipeline "
            "drops what exceeds the model's context."
          : "A pipeline reads a document in one piece. Hippocrypt averages the logits of a long "
            "document's windows, weighted by their tokens.";
  const bool has_tags = head.kind == model::HeadShape::Kind::tags;
  const std::string options =
      has_tags
          ? R"(aggregation_strategy="average")"
          : fmt::format(R"(function_to_apply="{}", top_k=None, truncation=True)",
                        head.kind == model::HeadShape::Kind::one_label ? "softmax" : "sigmoid");
  Passage passage{
      .heading = "With a pipeline of transformers",
      .paragraphs = {fmt::format("These lines continue those above, and NOTE is a text. The "
                                 "head was trained on windows of at most {} tokens. {}",
                                 task.window, difference)},
      .code = fmt::format(R"(from transformers import pipeline

ask = pipeline("{}-classification", model.merge_and_unload(), tokenizer=BASE)
answer = ask(NOTE, {}))",
                          has_tags ? "token" : "text", options)};
  if (!task.fields.empty()) {
    passage.paragraphs.emplace_back(
        "Each label is FIELD=VALUE. A field with one value takes its label with the highest score, "
        "and a field with several all those above 0.5.");
  }
  return passage;
}

Passage script_lines() {
  return {.heading = "With transformers",
          .paragraphs = {"The file mentions.py in this folder gives the mentions and assertions of "
                         "hippocrypt extract, for a text NOTE of any length. It needs only "
                         "transformers and PEFT. A pipeline of transformers finds fewer mentions, "
                         "because it reads each word's tag by itself."},
          .code = R"(import sys

sys.path.insert(0, ADAPTER)
from mentions import MentionFinder

answer = MentionFinder(ADAPTER, BASE).find(NOTE))"};
}

std::vector<Passage> name_head_passages() {
  return {{.heading = "How to use it",
           .paragraphs =
               {"ADAPTER is this folder. Its head has name features, so PEFT cannot load it."},
           .code = "hippocrypt classify --adapter ADAPTER notes.csv"},
          {.heading = "With Python alone",
           .paragraphs = {"The file labels.py in this folder gives the labels of hippocrypt "
                          "classify for a text NOTE. It needs transformers only if there is a base "
                          "model, whose folder may be a second argument."},
           .code = "import sys\n\nsys.path.insert(0, ADAPTER)\n"
                   "from labels import Classifier\n\n"
                   "answer = Classifier(ADAPTER).classify(NOTE)"}};
}

constexpr const char* card_grammar_imports = R"(from pathlib import Path

import xgrammar
from xgrammar.contrib.hf import LogitsProcessor
)";

constexpr const char* card_decoder_lines = R"(import torch
from peft import PeftModel
from transformers import {0}, AutoTokenizer

tokenizer = AutoTokenizer.from_pretrained(BASE)
base = {0}.from_pretrained(BASE, dtype="float32")
model = PeftModel.from_pretrained(base, ADAPTER)
)";

constexpr const char* card_generation_lines =
    R"(output = model.generate(torch.tensor([ids]), do_sample=False, max_new_tokens=128)
answer = tokenizer.decode(output[0, len(ids):], skip_special_tokens=True))";

constexpr const char* card_scoring_lines = R"(
def tokens(text):
    return tokenizer.encode(text, add_special_tokens=False)

def probability(reply, replies):
    """Lets each token compete only with those that continue one of the replies."""
    logits, share = model(torch.tensor([ids + reply])).logits[0, len(ids) - 1:], 1.0
    for i, token in enumerate(reply):
        allowed = list({other[i] for other in replies if other[:i] == reply[:i]})
        share *= logits[i, allowed].softmax(0)[allowed.index(token)].item()
    return share

)";

constexpr const char* card_one_label_lines = R"(replies = {{{}}}
end = getattr(base.config, "eos_token_id", None) or base.config.get_text_config().eos_token_id
end = torch.tensor(end).flatten().tolist()[:1]
replies = {{label: tokens(reply) + end for label, reply in replies.items()}}
answer = {{label: probability(reply, replies.values()) for label, reply in replies.items()}})";

constexpr const char* card_multi_label_lines = R"(questions = {{{}}}
yes, no, answer = tokens({}), tokens({}), {{}}
for label, question in questions.items():
    ids += tokens(question)
    answer[label] = probability(yes, [yes, no])
    ids += yes if answer[label] > 0.5 else no)";

std::string card_answer_lines(const task::TaskConfig& config) {
  if (config.labels.empty()) return card_generation_lines;
  std::vector<std::string> entries(config.labels.size());
  for (std::size_t i = 0; i < entries.size(); ++i) {
    entries[i] = fmt::format("{}: {}", string_literal(config.labels[i]),
                             string_literal(config.multi_label ? task::label_question(config, i)
                                                               : task::label_answer(config, i)));
  }
  if (!config.multi_label)
    return card_scoring_lines + fmt::format(card_one_label_lines, fmt::join(entries, ", "));
  return card_scoring_lines + fmt::format(card_multi_label_lines, fmt::join(entries, ", "),
                                          string_literal(task::yes_answer),
                                          string_literal(task::no_answer));
}

constexpr const char* card_input_lines =
    R"(text = NOTE.replace("\r\n", "\n").replace("\r", "\n").strip(" \t\n")
places = tokenizer(text, add_special_tokens=False, return_offsets_mapping=True)["offset_mapping"]
if len(places) > {0}:
    text = text[:places[{1}][0]] + {2} + text[places[-{1}][0]:]
)";

constexpr const char* card_writing_lines = R"(opening = {}
closing = {}
ids = tokenizer.encode(opening + text + closing, add_special_tokens=False)
ends = [{}]
{}output = model.generate(
    torch.tensor([ids]), attention_mask=torch.ones(1, len(ids), dtype=torch.long),
    {}max_new_tokens={}, eos_token_id=ends)
written = [token for token in output[0, len(ids):].tolist() if token not in ends]
answer = tokenizer.decode(written, skip_special_tokens=True).strip())";

constexpr const char* card_grammar_lines = R"(vocabulary = xgrammar.TokenizerInfo.from_huggingface(
    tokenizer, vocab_size=base.config.get_text_config().vocab_size, stop_token_ids=ends)
grammar = xgrammar.GrammarCompiler(vocabulary).compile_grammar(
    Path(ADAPTER, "answer.gbnf").read_text(encoding="utf-8"))
)";

std::string generate_keywords(const Decoding& decoding, task::OtherSoftware software) {
  std::string words;
  for (auto [key, value] : export_decoding(decoding, software).settings) {
    if (value == "true") value = "True";
    if (value == "false") value = "False";
    words += fmt::format("{}={}, ", key, value);
  }
  return words;
}

std::string card_written_answer_lines(const task::TaskConfig& task,
                                      const task::ExportedPrompt& prompt,
                                      task::OtherSoftware software) {
  const bool has_lists = !task.answer_values->empty();
  Decoding decoding = task.decoding;
  if (has_lists) decoding.num_beams = 1;  // XGrammar follows one sequence.
  return fmt::format(card_input_lines, task.window, task.window / 2,
                     string_literal(task::omission_mark)) +
         fmt::format(card_writing_lines, string_literal(prompt.opening),
                     string_literal(prompt.closing), fmt::join(prompt.end_tokens, ", "),
                     has_lists ? card_grammar_lines : "",
                     (has_lists ? "logits_processor=[LogitsProcessor(grammar)],\n    " : "") +
                         generate_keywords(decoding, software),
                     task.max_answer_tokens);
}

std::string card_plain_lines(const task::TaskConfig& task) {
  const std::string text =
      type_of(task).has_answers
          ? fmt::format("{}.replace({}, NOTE)", string_literal(template_of(task)),
                        string_literal(task::text_placeholder))
          : "NOTE";
  return plain_prompt_lines(task, text) + card_answer_lines(task);
}

/// Returns the sentence that says how an input is made of columns, if it is.
std::string composed_input_remark(const task::TaskConfig& task) {
  if (task.input.empty()) return {};
  return fmt::format(" The input is {}, with each name in braces replaced by that column.",
                     string_literal(task.input));
}

/// `asking` has the lines that follow the loading of the model.
Passage transformers_lines(const task::TaskConfig& config, const std::string& base_model,
                           task::OtherSoftware software, const std::string& asking) {
  const char* const loader = model::vision_family_of(base_model) == model::VisionFamily::image_text
                                 ? "AutoModelForImageTextToText"
                                 : "AutoModelForCausalLM";
  return {.heading = "With transformers",
          .paragraphs =
              {"NOTE is a text, and BASE must be in Hugging Face's format. If the run "
               "used a GGUF file or a hospital's part of Gemma 3 or Ministral 3, first export the "
               "adapter for BASE with hippocrypt adapter export." +
               composed_input_remark(config) + missing_decoding_remark(config.decoding, software)},
          .code = (config.answer_values->empty() ? "" : card_grammar_imports) +
                  fmt::format(card_decoder_lines, loader) + asking};
}

Passage export_lines() {
  return {.heading = "With transformers or llama.cpp",
          .paragraphs = {"Their lines need the base model's tokenizer. This command writes a copy "
                         "of the adapter whose model card has them."},
          .code = "hippocrypt adapter export --model BASE --adapter ADAPTER --peft FOLDER"};
}

Passage grammar_passage() {
  return {
      .heading = "Valid values",
      .paragraphs = {"This adapter writes valid values only with their grammar, which is "
                     "answer.gbnf in this folder. The lines for transformers and llama.cpp load "
                     "it, the former with the package xgrammar. For vLLM, add its text to each "
                     "request, as below. Ollama takes no grammar, so it cannot run the adapter.",
                     "Hippocrypt also favours the values whose names the input mentions, which "
                     "other software does not. To measure the adapter as that software runs "
                     "it, give --mention-bonus 0 to hippocrypt eval generation."},
      .code = R"({"structured_outputs": {"grammar": TEXT}})"};
}

constexpr const char* tied_output_remark =
    "This adapter changes the output matrix (lm_head), which the base model shares with its "
    "embeddings. Merge it with hippocrypt merge, because PEFT's merge_and_unload would change the "
    "embeddings too. For llama.cpp, the export also writes adapter.base.gguf, which is the base "
    "model with a separate output matrix.";

std::string decoding_words(const Decoding& decoding) {
  if (decoding == Decoding{}) return "greedily";
  const bool is_greedy = !decoding.samples() && decoding.num_beams == 1;
  return (is_greedy ? "greedily, with " : "with ") + decoding_text(decoding);
}

}  // namespace

Passage answer_prompt_passage(const task::TaskConfig& task) {
  const bool is_chat = task.format == task::PromptFormat::chat;
  const std::string form{template_of(task)};
  return {.heading = "Prompt",
          .paragraphs = {fmt::format(
                             "Other software must use exactly {}. Replace {} with an input of "
                             "at most {} tokens, and decode {}. An answer can be fluent "
                             "and false, so it needs to be checked against its input.",
                             is_chat ? "these messages, in the base model's chat template"
                                     : "this prompt, without a chat template",
                             task::text_placeholder, task.window, decoding_words(task.decoding)) +
                         composed_input_remark(task) + (is_chat ? "" : end_of_text_remark(task))},
          .code = is_chat ? messages_literal(task, string_literal(form)) : plain_prompt_text(task)};
}

std::vector<Passage> usage_passages(const task::TaskConfig& task,
                                    const model::HeadDescription& head,
                                    const std::string& base_model, bool is_activated,
                                    bool has_output,
                                    const std::optional<task::ExportedPrompt>& prompt) {
  if (!head_traits(task).loads_in_peft) return name_head_passages();
  const task::TaskType& type = type_of(task);
  std::vector<Passage> passages{
      {.heading = "How to use it",
       .paragraphs =
           {"ADAPTER is this folder, and BASE is the base model. PEFT loads the folder as it is."},
       .code = fmt::format("hippocrypt {} --model BASE --adapter ADAPTER {}",
                           type.has_answers ? type.command : "generate",
                           type.has_answers ? "notes.csv" : "--prompt 'The patient'")}};
  if (is_activated) passages.front().paragraphs.emplace_back(activated_adapter_remark);
  const auto shape = model::open_config(base_model);
  const bool needs_untying = has_output && shape && (*shape)->tied_head;
  if (needs_untying) passages.front().paragraphs.emplace_back(tied_output_remark);
  const std::string served = (needs_untying ? "adapter.base.gguf" : "base.gguf") +
                             (shape ? llama_context_flag(*shape) : "");
  const auto in_peft =
      is_activated ? task::OtherSoftware::activated_peft : task::OtherSoftware::transformers;
  if (task.writes_answers()) {
    passages.push_back(answer_prompt_passage(task));
    if (!task.answer_values->empty()) passages.push_back(grammar_passage());
    passages.push_back(prompt
                           ? transformers_lines(task, base_model, in_peft,
                                                card_written_answer_lines(task, *prompt, in_peft))
                           : export_lines());
    if (prompt) passages.push_back(llama_server_lines(task, *prompt, served, is_activated));
    if (!is_activated && task.answer_values->empty()) passages.push_back(ollama_answer_lines(task));
    return passages;
  }
  if (!type.has_answers) {
    passages.front().paragraphs.emplace_back(
        "These recipes continue plain text. If the run trained on conversations, use --message, "
        "and in other software the base model's chat template.");
  }
  if (!task.terms->empty()) {
    passages.front().paragraphs.emplace_back(
        "The head adds to the list of terms in adapter_record.json. Other software gets only the "
        "head's mentions.");
  }
  if (task.tagging == task::Tagging::mentions && !task.kinds.empty())
    return {passages.front(), peft_lines(head), script_lines()};
  if (!task.assertions.empty()) {
    passages.front().paragraphs.push_back(fmt::format(
        "Outputs such as {}:before are no tags. Hippocrypt pools them into the assertions of a "
        "mention. Other software passes over them, and so does not tell whether a mention holds.",
        task.assertions.front()));
    if (task.kinds.empty()) {
      passages.front().code =
          "hippocrypt extract notes.csv --run EXTRACTION_RUN --assertion ADAPTER\n"
          "hippocrypt extract --model BASE --adapter ADAPTER marked-phrases.csv";
      return {passages.front(), peft_lines(head)};
    }
  }
  if (type.has_answers && head.shape.layer > 0)
    return {passages.front(), peft_lines(head), pipeline_lines(task, head.shape)};
  passages.push_back(transformers_lines(task, base_model, in_peft, card_plain_lines(task)));
  passages.push_back(is_activated ? llama_server_prompt_lines(served) : llama_cpp_lines(served));
  if (!is_activated) passages.push_back(ollama_lines());
  if (!type.has_answers) return passages;
  passages.push_back(
      {.heading = "Prompt",
       .paragraphs = {fmt::format("Other software must use exactly this prompt, with its spaces "
                                  "and line breaks, and without a chat template. Replace {} with "
                                  "at most {} tokens of a note, and divide longer notes.",
                                  task::text_placeholder, task.window) +
                      end_of_text_remark(task)},
       .code = plain_prompt_text(task)});
  if (!task.labels.empty()) passages.push_back(label_answers(task));
  if (!task.kinds.empty()) passages.push_back(fact_answers(task));
  return passages;
}

}  // namespace hippocrypt::app
