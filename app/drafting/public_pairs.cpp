// Chooses the pairs of a public start: a table of the user's, or invented ones.

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "app/drafting/invention/inventing_model.hpp"
#include "app/drafting/invention/pattern_pairs.hpp"
#include "app/drafting/steps.hpp"
#include "app/planning/public_start.hpp"
#include "app/settings/config_text.hpp"
#include "base/sha256.hpp"
#include "base/text.hpp"
#include "base/text_table.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::app {
namespace {

/// Stands for the table in drafts, since its name is derived from its content, which comes last.
constexpr const char* table_to_invent = "(invented)";
constexpr std::size_t most_pattern_bytes = std::size_t{1} << 20;
constexpr std::size_t fewest_invented_pairs = 200, most_invented_pairs = 20'000;
constexpr std::size_t heldout_invented_pairs = 32;

/// Returns the first flag that asks for a public start, or null.
const char* flag_for_start(const DraftOptions& options) {
  if (!options.pattern_file.empty()) return "--patterns";
  if (!options.inventor.empty()) return "--inventor";
  return options.plans_start() ? "--public-pairs" : nullptr;
}

Status check_start_flags(const DraftOptions& options, bool has_start, bool has_lists) {
  const auto refusal = [](std::string text) {
    return Error{Errc::invalid_config, std::move(text)};
  };
  if (!options.inventor_url.empty() && options.inventor.empty())
    return refusal("--inventor-url needs the name of the model at that address; add --inventor");
  const char* const flag = flag_for_start(options);
  if (flag == nullptr) return {};
  if (!options.task.writes_answers()) {
    return refusal(fmt::format(
        "{} is for written answers; for another task, train a start with `train --public`", flag));
  }
  if (has_start) return refusal(fmt::format("{} makes a start, so leave it or --start out", flag));
  const std::array sources{&options.public_pairs, &options.pattern_file, &options.inventor};
  if (std::ranges::count_if(sources, [](const std::string* one) { return !one->empty(); }) > 1)
    return refusal("the pairs have one source; give --public-pairs, --patterns or --inventor");
  if (!options.pattern_file.empty() && !has_lists) {
    return refusal(
        "--patterns needs a list for every field of the answer; give them with --names, or let a "
        "model write the pairs with --inventor");
  }
  for (const std::string& notes : options.notes) {
    std::error_code missing;
    if (std::filesystem::equivalent(notes, options.public_pairs, missing))
      return refusal("--public-pairs names the notes, which it would learn without noise");
  }
  return {};
}

Result<std::vector<std::string>> read_patterns(const std::string& file) {
  HIPPOCRYPT_TRY(const std::string text, read_config_text(file, most_pattern_bytes));
  std::vector<std::string> patterns;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view line = without_outer_spaces(cut_at(rest, '\n'));
    if (!line.empty()) patterns.emplace_back(line);
  }
  return patterns;
}

Status check_patterns_name_fields(const DraftOptions& options, const task::AnswerForm& form) {
  const auto has_field = [&form](const std::string& one) { return names_a_field(one, form); };
  if (std::ranges::any_of(options.patterns, has_field)) return {};
  return Error{Errc::invalid_config,
               fmt::format("{} names no field of the answer; write sentences such as 'seen for "
                           "{{{}}}', one on each line",
                           options.pattern_file, shown(form.fields().front().name))};
}

/// Each value of the longest list occurs at least once.
std::size_t pairs_to_invent(const federation::FederationConfig& config) {
  constexpr std::size_t values_of_free_text = 160;
  const task::AnswerForm form{config.task};
  std::size_t longest = form.lists_every_field() ? 0 : values_of_free_text;
  for (const task::AnswerField& field : form.fields())
    longest = std::max(longest, field.values.size());
  constexpr std::array<std::size_t, 3> repeats_by_effort{1, 2, 6};
  const std::size_t repeats =
      repeats_by_effort.at(static_cast<std::size_t>(config.training.effort));
  return heldout_invented_pairs +
         std::clamp(repeats * longest, fewest_invented_pairs, most_invented_pairs);
}

std::string table_of_pairs(const std::vector<InventedPair>& pairs, const std::string& inventor) {
  std::string table = "input,answer,split,invented_by\n";
  const std::size_t heldout = std::min(heldout_invented_pairs, pairs.size() / 4);
  for (std::size_t i = 0; i < pairs.size(); ++i) {
    table +=
        fmt::format("{},{},{},{}\n", csv_text_cell(pairs[i].input), csv_text_cell(pairs[i].answer),
                    i + heldout < pairs.size() ? "train" : "test", csv_text_cell(inventor));
  }
  return table;
}

/// Takes the task as its file has it, which settle_examples has compared with the notes.
Result<std::string> invented_table(const DraftOptions& options,
                                   const federation::FederationConfig& config,
                                   const Dialogue& user) {
  const std::size_t count = pairs_to_invent(config);
  if (options.inventor.empty())
    return table_of_pairs(pairs_of_patterns(config.task, options.patterns, count), "patterns");
  HIPPOCRYPT_TRY(const auto pairs, pairs_of_model({options.inventor, options.inventor_url},
                                                  config.task, count, *user.progress));
  return table_of_pairs(pairs, std::filesystem::path{options.inventor}.filename().string());
}

}  // namespace

Status plan_public_start(DraftOptions& options, const Dialogue& user) {
  const task::AnswerForm form{options.task};
  const bool has_start = !options.start.empty() || options.mentions("adapter.start") ||
                         options.mentions("adapter.public_pairs");
  HIPPOCRYPT_TRY_VOID(check_start_flags(options, has_start, form.lists_every_field()));
  if (has_start || options.public_pairs == "none") return {};
  if (options.public_pairs.empty() && (!options.inventor.empty() || form.lists_every_field()))
    options.public_pairs = table_to_invent;
  if (!options.plans_start() && !options.task.answer_values->empty()) {
    user.note(Notice::info("public_start",
                           "no pairs are invented for a public start, because a field has no list; "
                           "--inventor lets a model write them"));
  }
  if (options.pattern_file.empty()) return {};
  HIPPOCRYPT_TRY(options.patterns, read_patterns(options.pattern_file));
  return check_patterns_name_fields(options, form);
}

Result<Draft> add_public_pairs(DraftOptions& options, Draft draft, const Redraft& redraft,
                               const Dialogue& user) {
  if (!options.plans_start()) return draft;
  if (options.public_pairs != table_to_invent) {
    HIPPOCRYPT_TRY_VOID(PublicStart::of(draft.document, draft.config, "."));
    return draft;
  }
  HIPPOCRYPT_TRY(std::string table, invented_table(options, draft.config, user));
  const std::string name = fmt::format("invented-{:.8}.csv", to_hex(sha256(as_bytes(table))));
  // A study's file lies in the aggregator's folder, which is made last.
  const auto beside = std::filesystem::path{options.output}.parent_path();
  options.public_pairs = ((options.is_study ? beside.parent_path() : beside) / name).string();
  user.note(Notice::info("public_start",
                         fmt::format("a public start first learns the invented pairs in {}, at no "
                                     "cost in privacy; --public-pairs none does without it",
                                     options.public_pairs)));
  HIPPOCRYPT_TRY(draft, redraft());
  draft.invented_pairs = std::move(table);
  return draft;
}

}  // namespace hippocrypt::app
