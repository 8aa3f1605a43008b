#include "inference/pipeline/mention_coder.hpp"

#include <fmt/ranges.h>

#include <set>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "model/source/packed_cache.hpp"
#include "task/config/assertions.hpp"
#include "task/config/counted_value.hpp"

namespace hippocrypt::app {
namespace {

using CodeLimits = std::map<std::string, std::set<std::string>>;

Result<CodeLimits> read_code_limits(const std::vector<std::string>& given,
                                    const std::vector<std::string>& kinds) {
  std::set<std::string_view> known;
  for (const std::string& kind : kinds) known.insert(task::bare_kind(kind));
  CodeLimits limits{{"", {}}};
  for (const std::string& limit : given) {
    auto [kind, names] = task::counted_value(limit);
    if (names.empty()) {
      return Error{Errc::invalid_config,
                   fmt::format("the code limit '{}' names no domain or vocabulary; write "
                               "KIND=NAME, or KIND=none for no codes",
                               shown(limit))};
    }
    if (!kind.empty() && !known.empty() && !known.contains(kind)) {
      return Error{Errc::invalid_config,
                   fmt::format("the code limit '{}' is for no kind of the model; choose among {}",
                               shown(limit), shown(fmt::to_string(fmt::join(known, ", ")), 400))};
    }
    while (!names.empty()) limits[std::string{kind}].emplace(after_spaces(cut_at(names, ',')));
  }
  return limits;
}

/// Returns the cells of all columns that add_columns knows, or none.
std::vector<nlohmann::ordered_json> code_cells(const std::optional<task::CodeMatch>& found) {
  if (!found) return {};
  nlohmann::ordered_json vocabulary;
  if (!found->vocabulary.empty()) vocabulary = found->vocabulary;
  return {found->code, found->term, found->score, vocabulary, found->concept_id, found->standard};
}

}  // namespace

Result<MentionCoder> MentionCoder::open(const MentionOptions& options,
                                        const std::vector<std::string>& kinds,
                                        const OnNotice& note) {
  HIPPOCRYPT_TRY(const CodeLimits limits, read_code_limits(options.code_limits, kinds));
  std::filesystem::path cache = model::default_packed_cache();
  if (!cache.empty()) cache.replace_filename("codes");
  HIPPOCRYPT_TRY(auto terminology, task::Terminology::open(options.codes, cache));
  MentionCoder coder{std::move(terminology)};
  for (const std::string& warning : coder.terminology_.warnings()) {
    if (note) note(Notice::warning("terminology", warning));
  }
  coder.threshold_ = options.code_threshold.value_or(task::default_code_threshold);
  coder.identity_ = fmt::format("{} {}", coder.terminology_.digest(), coder.threshold_);
  for (const auto& [kind, names] : limits) {
    coder.identity_ += fmt::format(" {}={}", kind, fmt::join(names, ","));
    std::optional<task::CodeFilter>& filter = coder.filters_[kind];
    if (names.size() == 1 && names.contains("none")) continue;
    HIPPOCRYPT_TRY(filter, coder.terminology_.filter({names.begin(), names.end()}));
  }
  return coder;
}

const std::optional<task::CodeFilter>& MentionCoder::filter_of(std::string_view kind) const {
  const auto own = filters_.find(task::bare_kind(kind));
  return own == filters_.end() ? filters_.at("") : own->second;
}

std::vector<std::string> MentionCoder::terms_of(std::string_view kind,
                                                std::string_view code) const {
  const auto& filter = filter_of(kind);
  return filter ? terminology_.terms_of(code, *filter) : std::vector<std::string>{};
}

std::optional<task::CodeMatch> MentionCoder::match(std::string_view kind,
                                                   std::string_view mention) const {
  const auto& filter = filter_of(kind);
  if (!filter) return std::nullopt;
  return terminology_.match(mention, *filter, threshold_);
}

void MentionCoder::add_columns(task::TableWork& work) const {
  work.columns.insert(work.columns.end(), {"code", "term", "code_score", "vocabulary"});
  if (terminology_.has_concept_ids())
    work.columns.insert(work.columns.end(), {"concept_id", "is_standard"});
  work.rows = [coder = *this, uncoded = work.rows, width = work.columns.size()](
                  std::size_t begin, std::size_t end, task::TableCounts& counts) {
    auto rows = uncoded(begin, end, counts);
    if (!rows) return rows;
    for (task::TableRow& row : *rows) {
      const auto cells =
          code_cells(coder.match(row.cells[0].get<std::string>(), row.cells[1].get<std::string>()));
      if (!cells.empty()) ++counts["coded"];
      row.cells.insert(row.cells.end(), cells.begin(), cells.end());
      row.cells.resize(width);
    }
    return rows;
  };
  work.summary = [first = work.summary,
                  terms = terminology_.term_count()](task::TableCounts counts) {
    return first(counts) + fmt::format("{} of {} facts have a code, from {} terms\n",
                                       counts["coded"], counts["facts"], terms);
  };
}

}  // namespace hippocrypt::app
