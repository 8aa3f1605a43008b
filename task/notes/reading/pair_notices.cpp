#include "task/notes/reading/pair_notices.hpp"

#include <fmt/format.h>
#include <algorithm>
#include "base/placeholders.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/fields.hpp"

namespace hippocrypt::notes {
namespace {

std::vector<std::string> names_without(std::vector<std::string> names,
                                       std::span<const std::string> others) {
  std::erase_if(names,
                [&](const std::string& name) { return place_of_field(others, name).has_value(); });
  return names;
}

Notice used_columns_notice(const NoteFileReport& report, const ReadOptions& options) {
  std::string text = std::string{"the input is read from the column"} +
                     (report.pairs.inputs.size() > 1 ? "s " : " ") +
                     list_names(report.pairs.inputs);
  if (!report.pairs.answer.empty() && !options.is_verbatim)
    text += ", and the answer from " + shown(report.pairs.answer);
  const auto ignored = names_without(report.ignored, options.kept_fields);
  if (!ignored.empty()) text += "; ignored: " + list_names(ignored);
  return Notice::info("columns", std::move(text));
}

void warn_of_unused_inputs(const NoteFileReport& report, const ReadOptions& options,
                           std::vector<Notice>& notices) {
  if (!options.pairs.input.empty()) return;
  const bool is_named = !options.text.empty() || !options.pairs.trained_columns.empty();
  std::vector<std::string> unused = names_without(report.ignored, options.kept_fields);
  const bool has_ids_in_note = std::ranges::count(unused, "input_cut") > 0;
  std::erase_if(unused, [&](const std::string& name) {
    return !is_input_name(name) || (is_named && usual_role(name) == FieldRole::text) ||
           (has_ids_in_note && name == "note");
  });
  if (unused.empty()) return;
  notices.push_back(Notice::warning(
      "column_ignored",
      fmt::format("the model does not see {}; if that belongs to the input, train with a template "
                  "that names each column, as in `init --template '{{{}}} {{{}}}'`",
                  list_names(unused), shown(report.pairs.inputs.back()), shown(unused.front()))));
}

void warn_of_other_columns(const PairReport& pairs, const ReadOptions& options,
                           std::vector<Notice>& notices) {
  std::vector<std::string> trained = options.pairs.trained_columns;
  const bool is_complete = !trained.empty();
  if (!is_complete) trained = columns_in_template(options.pairs.input);
  const bool is_renamed = trained.size() == 1 && pairs.inputs.size() == 1 &&
                          (!options.text.empty() || pairs.inputs.front() == "text");
  const bool has_more = is_complete && !names_without(pairs.usual_inputs, trained).empty();
  if (is_renamed || (!has_more && names_without(trained, pairs.inputs).empty())) return;
  notices.push_back(Notice::warning(
      "other_columns", fmt::format("the model was trained on {}, but here its whole input is {}; "
                                   "if that is not meant, name the columns as in training",
                                   list_names(trained), list_names(pairs.inputs))));
}

}  // namespace

std::vector<Notice> notices_about_pairs(const NoteFileReport& report, const ReadOptions& options) {
  std::vector<Notice> notices;
  const bool reads_inputs = options.asked.reads_inputs;
  if (reads_inputs && !report.pairs.inputs.empty()) {
    notices.push_back(used_columns_notice(report, options));
    warn_of_unused_inputs(report, options, notices);
    warn_of_other_columns(report.pairs, options, notices);
  }
  if (options.is_verbatim) return notices;
  const auto warn_of = [&](const Finding& finding) {
    if (const std::size_t count = report.count_of(finding.key))
      notices.push_back(
          Notice::warning("doubtful_answers", fmt::format("{}: {}", finding.words, count)));
  };
  warn_of(doubtful_answers);
  warn_of(learned_prompt_answers);
  if (reads_inputs) warn_of(json_messages);
  return notices;
}

}  // namespace hippocrypt::notes
