#include "app/inference/scoring/count_details.hpp"

#include <fmt/format.h>

#include "app/inference/session/adapter_source.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "clinical/extraction/assertion.hpp"
#include "task/config/counted_value.hpp"
#include "task/notes/reading/encoding.hpp"

namespace hippocrypt::app {
namespace {

bool counts_predicted_facts(const federation::FederationConfig& config) {
  return config.evaluation.counting.source == federation::CountSource::predictions &&
         !config.task.kinds.empty();
}

Result<MentionCoder> open_count_coder(const federation::FederationConfig& config,
                                      const OnNotice& note) {
  const federation::PatientCountConfig& counting = config.evaluation.counting;
  if (counting.terminology.empty()) {
    return Error{Errc::invalid_config,
                 "evaluation.codes needs a table of terms and codes; set evaluation.terminology to "
                 "this hospital's copy"};
  }
  ModelOptions options{.on_notice = note,
                       .codes = counting.terminology.string(),
                       .code_limits = counting.code_limits};
  if (counting.code_threshold > 0) options.code_threshold = counting.code_threshold;
  for (const federation::HospitalConfig& hospital : config.hospitals) {
    if (options.encoding.empty())
      options.encoding = notes::decoding_of(hospital.note_fields).encoding;
  }
  return MentionCoder::open(options, config.task.kinds);
}

/// Refuses a code that no mention of these kinds can get, and warns if another code takes its
/// terms.
Status check_counted_code(const MentionCoder& coder, const std::vector<std::string>& kinds,
                          std::string_view code, const OnNotice& note) {
  std::string rival;
  bool is_reached = false;
  for (const std::string& kind : kinds) {
    for (const std::string& term : coder.terms_of(kind, code)) {
      const std::string given = coder.match(kind, term).value_or(CodeMatch{}).code;
      is_reached |= given == code;
      if (given == code) continue;
      rival = fmt::format("the term '{}' gives {} instead of '{}'", shown(term),
                          given.empty() ? "an ambiguous result" : "'" + shown(given) + "'", code);
    }
    if (is_reached) break;
  }
  if (!rival.empty())
    rival += "; count that code, or choose a vocabulary in evaluation.code_limits";
  if (is_reached && !rival.empty()) note(Notice::warning("terminology", rival));
  if (is_reached) return {};
  if (!rival.empty()) return Error{Errc::invalid_config, rival};
  const bool is_excluded = coder.terminology().has_code(code);
  return Error{
      Errc::invalid_config,
      is_excluded
          ? fmt::format("the domain of the kinds or evaluation.code_limits excludes the code '{}'; "
                        "name its domain there, or count another code",
                        code)
          : fmt::format("evaluation.terminology has no code '{}'; write evaluation.codes as in the "
                        "column 'code' of `extract`",
                        code)};
}

Status check_counted_codes(const federation::FederationConfig& config, const MentionCoder& coder,
                           const OnNotice& note) {
  for (const std::string& entry : config.evaluation.counting.codes) {
    const auto [kind, codes] = task::counted_value(entry);
    const auto kinds = kind.empty() ? config.task.kinds : std::vector{std::string{kind}};
    for (const std::string_view code : task::counted_codes(codes))
      HIPPOCRYPT_TRY_VOID(check_counted_code(coder, kinds, code, note));
  }
  return {};
}

/// Returns the mentions that count by mistake for some entry.
std::vector<std::string> undetected_mentions(const federation::FederationConfig& config,
                                             task::AssertionSet of_second_model) {
  const auto lacks = [&](const std::vector<std::string>& names) {
    return std::ranges::any_of(config.evaluation.counting.entries, [&](const std::string& entry) {
      const auto taught = task::assertions_taught_by(config.task, task::counted_value(entry).kind);
      return ((taught | of_second_model) & task::assertion_set(names)) == 0;
    });
  };
  std::vector<std::string> mentions;
  if (lacks({"absent"})) mentions.emplace_back("negated");
  if (lacks({"family", "nonpatient"})) mentions.emplace_back("about somebody else");
  return mentions;
}

}  // namespace

Result<CountDetails> check_count_details(const federation::FederationConfig& config) {
  const federation::PatientCountConfig& counting = config.evaluation.counting;
  CountDetails details;
  std::vector<Notice>& warnings = details.warnings;
  if (!counting.codes.empty()) {
    const OnNotice note = [&](const Notice& one) { warnings.push_back(one); };
    HIPPOCRYPT_TRY(details.coder, open_count_coder(config, note));
    HIPPOCRYPT_TRY_VOID(check_counted_codes(config, *details.coder, note));
  }
  if (!counts_predicted_facts(config)) return details;
  task::TaskConfig second;
  if (!counting.assertion.empty()) {
    HIPPOCRYPT_TRY(const auto model, assertion_model_options(counting_options(config)));
    HIPPOCRYPT_TRY(second, recorded_task(model));
  }
  const auto missed = undetected_mentions(config, task::assertion_set(second.assertions));
  if (missed.empty()) return details;
  warnings.push_back(Notice::warning(
      "assertion_untaught", fmt::format("no model was taught which mentions are {}, so those count "
                                        "too; name one that was in evaluation.assertion",
                                        word_list(missed, "or"))));
  return details;
}

ModelOptions counting_options(const federation::FederationConfig& config) {
  ModelOptions options = local_options(config, "");
  if (counts_predicted_facts(config))
    options.assertion = config.evaluation.counting.assertion.string();
  return options;
}

}  // namespace hippocrypt::app
