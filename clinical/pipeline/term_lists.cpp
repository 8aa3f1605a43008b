#include "clinical/pipeline/term_lists.hpp"

#include <fmt/format.h>

#include "base/file.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "clinical/terms/public_table.hpp"
#include "clinical/terms/term_list.hpp"
#include "clinical/terms/term_stems.hpp"
#include "task/config/assertions.hpp"

namespace hippocrypt::app {
namespace {

Status check_kind_of_terms(const task::TermList& list, const std::string& kind,
                           const std::string& file) {
  if (task::is_task_value(kind) && kind.find('=') == kind.npos &&
      task::assertions_of_kind(kind) == 0 && list.task().kinds.size() < task::most_task_values)
    return {};
  return Error{Errc::invalid_config,
               fmt::format("{}: '{}' cannot be a kind; a list may have {} short names without '=' "
                           "or a prefix such as absent_, or one for all as --terms KIND=FILE",
                           file, shown(kind), task::most_task_values)};
}

/// Adds the terms of "FILE" or "KIND=FILE".
Status add_term_file(std::string_view named, const ModelOptions& options,
                     const task::TaskConfig& task, bool is_public, task::TermList& list,
                     TermLists& lists) {
  const bool has_kind = !is_there(named) && named.find('=') < named.find('/');
  const std::string given{has_kind ? cut_at(named, '=') : ""}, file{named};
  ModelOptions own{.on_notice = options.on_notice, .codes = file, .encoding = options.encoding};
  if (file == options.codes) own.code_limits = options.code_limits;
  const std::string name = std::filesystem::path{file}.filename().string();
  std::string fallback = task.kinds.size() == 1 ? task.kinds[0] : name.substr(0, name.find('.'));
  if (!given.empty()) fallback = given;
  HIPPOCRYPT_TRY(const auto coder, MentionCoder::open(own, {}, given));
  if (is_public) HIPPOCRYPT_TRY_VOID(task::check_table_is_public(file, options.encoding));
  std::set<std::string> kinds;
  Status status;
  coder.for_each_term(given, [&](const task::ListedTerm& one) {
    const std::string kind = given.empty() && !one.domain.empty() ? lower(one.domain) : fallback;
    if (status && kinds.insert(kind).second) status = check_kind_of_terms(list, kind, file);
    if (!status) return;
    lists.is_drawn_from_notes |= one.vocabulary == vocabulary_of_notes;
    list.add(kind, one.text);
    const std::string shortened = task::without_optional_words(one.text);
    if (shortened.size() < one.text.size()) list.add(kind, after_spaces(shortened));
  });
  if (!coder.terminology().has_codes()) return status;
  if (!lists.coder) lists.coder = coder;
  for (const std::string& kind : kinds) lists.coder->take_for_kind(kind, coder);
  return status;
}

}  // namespace

std::string code_of_fact(const std::optional<MentionCoder>& coder, const notes::Mention& fact) {
  const std::string& name = fact.term.empty() ? fact.value : fact.term;
  return coder ? coder->match(fact.kind, name).value_or(CodeMatch{}).code : "";
}

Result<TermLists> open_term_lists(const ModelOptions& options, const task::TaskConfig& task,
                                  bool is_public) {
  const auto list = std::make_shared<task::TermList>(task);
  TermLists lists{list};
  for (const std::string& named : options.terms)
    HIPPOCRYPT_TRY_VOID(add_term_file(named, options, task, is_public, *list, lists));
  list->finish();
  for (const std::string& term : options.skipped_terms) {
    if (list->remove(term)) continue;
    return Error{Errc::invalid_config,
                 fmt::format("--skip-term: no list has the term '{}'; write it as the summary of "
                             "the matches does",
                             shown(term))};
  }
  if (list->size() > 0) return lists;
  return Error{Errc::invalid_config, "no term of the list is left; add one, or skip fewer"};
}

}  // namespace hippocrypt::app
