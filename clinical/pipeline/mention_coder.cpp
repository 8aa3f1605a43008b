#include "clinical/pipeline/mention_coder.hpp"

#include <fmt/ranges.h>

#include <set>

#include "base/local_cache.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "clinical/terms/snomed_release.hpp"
#include "task/config/assertions.hpp"
#include "task/config/counted_value.hpp"
#include "task/notes/facts.hpp"
#include "task/notes/words.hpp"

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

/// Domains in lower case are the semantic tags of SNOMED CT, and the others are OMOP's.
constexpr std::pair<std::string_view, std::string_view> kind_domains[] = {
    {"diagnosis disease disorder condition problem finding symptom sign complaint effect reaction "
     "ade",
     "Condition,Observation,disorder,finding,morphologic abnormality"},
    {"drug medication medicine med chemical substance",
     "Drug,substance,product,medicinal product,clinical drug"},
    {"procedure surgery operation", "Procedure,procedure"},
    {"treatment therapy", "Procedure,Drug,procedure,regime/therapy,substance"},
    {"test lab measurement", "Measurement,Procedure,procedure,observable entity"},
    {"observation", "Observation,finding,observable entity"},
    {"device", "Device,physical object"},
    {"route", "Route"},
    {"unit", "Unit"}};

/// The last word of a kind such as "adverse_effects" decides.
std::string_view domains_of_kind(std::string_view kind) {
  std::string word = lower(kind.substr(kind.find_last_of("_- ") + 1));
  if (word.ends_with('s') && word != "diagnosis") word.pop_back();
  return notes::look_up_word<kind_domains>(word);
}

}  // namespace

Result<MentionCoder> MentionCoder::open(const ModelOptions& options,
                                        const std::vector<std::string>& kinds,
                                        const std::optional<std::string>& kind_of_list) {
  HIPPOCRYPT_TRY(const CodeLimits limits, read_code_limits(options.code_limits, kinds));
  HIPPOCRYPT_TRY(auto terminology,
                 task::Terminology::open(options.codes, cache_folder_named("codes"),
                                         kind_of_list.has_value(), options.encoding));
  MentionCoder coder{std::move(terminology)};
  for (const std::string& warning : coder.terminology_.warnings()) {
    if (options.on_notice) options.on_notice(Notice::warning("terminology", warning));
  }
  coder.threshold_ = options.code_threshold.value_or(task::default_code_threshold);
  coder.identity_ = fmt::format("rules 5 {} {}", coder.terminology_.digest(), coder.threshold_);
  for (const auto& [kind, names] : limits) {
    coder.identity_ += fmt::format(" {}={}", kind, fmt::join(names, ","));
    std::optional<task::CodeFilter>& filter = coder.filters_[kind];
    if (names.size() == 1 && names.contains("none")) continue;
    HIPPOCRYPT_TRY(filter, coder.terminology_.filter({names.begin(), names.end()}));
  }
  const bool has_known_domains = coder.terminology_.has_concept_ids() ||
                                 coder.terminology_.has_vocabulary(task::snomed_vocabulary);
  if (limits.at("").empty() && has_known_domains)
    HIPPOCRYPT_TRY_VOID(
        coder.choose_domains(kind_of_list.value_or("").empty() ? kinds : std::vector{*kind_of_list},
                             kind_of_list == "" ? OnNotice{} : options.on_notice));
  return coder;
}

Status MentionCoder::choose_domains(const std::vector<std::string>& kinds, const OnNotice& note) {
  std::set<std::string> present = terminology_.domains(), unfitted;
  if (present.size() < 2) return {};
  std::set<std::string, std::less<>> all{notes::fact_kinds.begin(), notes::fact_kinds.end()};
  if (!kinds.empty()) all.clear();
  for (const std::string& kind : kinds) all.emplace(task::bare_kind(kind));
  for (const std::string& kind : all) {
    if (filters_.contains(kind)) continue;
    std::vector<std::string> domains;
    for (std::string_view fitting = domains_of_kind(kind); !fitting.empty();) {
      if (const std::string one{cut_at(fitting, ',')}; present.contains(one))
        domains.push_back(one);
    }
    if (domains.empty()) {
      unfitted.insert(shown(kind));
      continue;
    }
    HIPPOCRYPT_TRY(filters_[kind], terminology_.filter(domains));
  }
  // LOINC's answers have the names of diseases.
  present.erase("Meas Value");
  HIPPOCRYPT_TRY(filters_[""], terminology_.filter({present.begin(), present.end()}));
  if (!note || unfitted.empty()) return {};
  note(Notice::warning(
      "terminology",
      fmt::format(
          "no domain of the terminology fits the kinds {}, so they search all but Meas Value; "
          "choose with --code-limit KIND=DOMAIN or KIND=none",
          fmt::join(unfitted, ", "))));
  return {};
}

const std::optional<task::CodeFilter>& MentionCoder::filter_of(std::string_view kind) const {
  const auto own = filters_.find(task::bare_kind(kind));
  return own == filters_.end() ? filters_.at("") : own->second;
}

void MentionCoder::take_for_kind(const std::string& kind, const MentionCoder& other) {
  by_kind_.emplace(kind, std::make_shared<const MentionCoder>(other));
  identity_ += other.identity_;
}

std::vector<std::string> MentionCoder::terms_of(std::string_view kind,
                                                std::string_view code) const {
  const auto& filter = filter_of(kind);
  return filter ? terminology_.terms_of(code, *filter) : std::vector<std::string>{};
}

std::optional<CodeMatch> MentionCoder::match(std::string_view kind, std::string_view mention,
                                             std::vector<std::string>* rivals) const {
  for (auto [own, end] = by_kind_.equal_range(task::bare_kind(kind)); own != end; ++own) {
    if (auto code = own->second->match(kind, mention, rivals)) return code;
  }
  const auto& filter = filter_of(kind);
  if (!filter || !by_kind_.empty()) return std::nullopt;
  return terminology_.match(mention, *filter, threshold_, rivals);
}

}  // namespace hippocrypt::app
