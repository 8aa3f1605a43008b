#include "clinical/drafting/terms.hpp"

#include <fmt/format.h>

#include "app/settings/toml_parser.hpp"
#include "clinical/pipeline/term_lists.hpp"
#include "clinical/terms/term_list.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::app {

Result<std::shared_ptr<const task::TermList>> add_listed_terms(const DraftOptions& options,
                                                               bool may_be_drawn,
                                                               const OnNotice& note,
                                                               task::TaskConfig& given) {
  if (options.term_lists.empty()) return std::shared_ptr<const task::TermList>{};
  if (!model::is_encoder(options.model) || !type_of(given).has_key("terms")) {
    return Error{Errc::invalid_config,
                 "--terms trains an encoder for extraction; give a model such as "
                 "sentence-transformers/all-MiniLM-L6-v2, and no other task"};
  }
  const ModelOptions lookup{.on_notice = note,
                            .terms = options.term_lists,
                            .skipped_terms = options.skipped_terms,
                            .encoding = options.fields.encoding};
  HIPPOCRYPT_TRY(const TermLists lists, open_term_lists(lookup, given, options.publishes_task()));
  if (lists.is_drawn_from_notes && !may_be_drawn) {
    return Error{Errc::invalid_config,
                 "the list has terms that were drawn from notes, which every party and whoever "
                 "gets the adapter would see; use a public list, or confirm with --accept-found in "
                 "`init` that they identify nobody",
                 ErrorReason::unconfirmed_values};
  }
  given.terms.edit() = lists.list->entries();
  std::size_t bytes = 0;
  for (const std::string& entry : *given.terms) bytes += entry.size() + 8;
  if (const std::size_t most = max_config_bytes / 8 * 7; bytes > most) {
    return Error{Errc::limit_exceeded,
                 fmt::format("the list is stored in the configuration and the model, which hold {} "
                             "kB of terms, but it has {} kB; keep only the terms that you need",
                             most / 1000, bytes / 1000)};
  }
  for (const std::string& kind : lists.list->task().kinds) {
    if (std::ranges::count(given.kinds, kind) == 0) given.kinds.push_back(kind);
  }
  return lists.list;
}

void ListMatches::add(std::span<const notes::Note> notes) {
  for (const notes::Note& note : notes) {
    std::vector<notes::Sentence> sentences;
    if (list) tally.add(note, list->find(task::document_of(note, {}), sentences));
  }
}

Result<std::string> ListMatches::summary() const {
  if (!list || tally.has_matches()) return list ? tally.summary() : "";
  return Error{Errc::invalid_config,
               "no term of the list is in the notes; check its language and its columns"};
}

}  // namespace hippocrypt::app
