#include "clinical/deidentify/replace.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "clinical/deidentify/quotations.hpp"
#include "clinical/deidentify/validators.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::privacy {
namespace {

/// 1800 to 2099, of four digits that stand alone or begin a compact date; 0: none.
int year_in(std::string_view date) {
  for (std::size_t at = 0; at + 4 <= date.size(); ++at) {
    if (at > 0 && is_digit(date[at - 1])) continue;
    const std::string_view year = date.substr(at, 4);
    if (!std::all_of(year.begin(), year.end(), is_digit)) continue;
    const bool alone = at + 4 == date.size() || !is_digit(date[at + 4]) || date.size() >= 8;
    const std::string_view century = year.substr(0, 2);
    if (alone && (century == "18" || century == "19" || century == "20")) return number_of(year);
  }
  return 0;
}

/// First three digits of a ZIP code that have fewer than 20,000 people (census of 2000, guidance of
/// HHS; later censuses change the list). They become 000.
bool is_restricted_zip3(std::string_view zip3) {
  static constexpr std::string_view restricted[] = {"036", "059", "063", "102", "203", "556",
                                                    "692", "790", "821", "823", "830", "831",
                                                    "878", "879", "884", "890", "893"};
  return is_one_of(restricted, zip3);
}

bool is_zip(const Span& span, std::string_view value) {
  return span.category == Category::location && (value.size() == 5 || value.size() == 10) &&
         std::all_of(value.begin(), value.begin() + 5, is_digit);
}

std::string tag(const Span& span, std::string_view value, int latest) {
  const std::string_view name = row_of(span.category).tag;
  if (span.category == Category::date) {
    const int year = year_in(value);
    if (year > 0 && latest - year < 90) return fmt::format("[{} {}]", name, year);
  }
  if (is_zip(span, value)) {
    const std::string_view zip3 = value.substr(0, 3);
    return fmt::format("[{} {}]", name, is_restricted_zip3(zip3) ? "000" : zip3);
  }
  if (span.category == Category::age) return fmt::format("[{} 90+]", name);
  return fmt::format("[{}]", name);
}

/// A model marks ages below 90, postcodes of any country and words such as a profession, and its
/// category may be wrong. Returns whether only the category's name may replace the value.
bool takes_bare_tag(const Span& span, std::string_view value, Replacement mode) {
  if (span.category == Category::date) return shift_date(value, 0, false).empty();
  return mode == Replacement::tag || span.category == Category::age ||
         (span.category == Category::other && std::ranges::none_of(value, is_digit));
}

std::string masked(std::string_view value) {
  std::string out;
  for (const char c : value) {
    const bool continuation = (static_cast<unsigned char>(c) & 0xC0) == 0x80;
    if (!continuation) out += is_alnum(c) ? '*' : c;
  }
  return out;
}

/// Each word of a name by itself, so that "Mr. Smith" and "John Smith" stay the same person.
std::string surrogate_name(PatientSurrogates& surrogates, std::string_view value) {
  std::string out;
  for (std::size_t at = 0; at < value.size();) {
    std::size_t end = at;
    while (end < value.size() && is_alnum(value[end])) ++end;
    const std::string_view word = value.substr(at, end - at);
    const bool possessive = word == "s" && at > 0 && value[at - 1] == '\'';
    if (!word.empty()) out += possessive ? std::string{word} : surrogates.name_word(word);
    if (end < value.size()) out += value[end];
    at = end + 1;
  }
  return out;
}

/// The years that date spans of `text` name; a year that shows an age over 89 does not stay.
int latest_year(std::string_view text, const std::vector<Span>& spans) {
  int latest = 0;
  for (const Span& span : spans) {
    if (span.category != Category::date) continue;
    latest = std::max(latest, year_in(text.substr(span.begin, span.size())));
  }
  return latest;
}

/// Adds to the spans of each text the places where it repeats an identifier of another.
void add_quotations(std::span<NoteText> texts, int latest) {
  Quotations quotations;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    for (const Span& span : texts[i].finding.spans) {
      const auto value = std::string_view{texts[i].text}.substr(span.begin, span.size());
      quotations.add(i, span.category, value);
      const int year = span.category == Category::date ? year_in(value) : 0;
      if (year > 0 && latest - year >= 90) quotations.add(i, span.category, std::to_string(year));
    }
  }
  for (std::size_t i = 0; i < texts.size(); ++i) {
    std::vector<Span>& spans = texts[i].finding.spans;
    const auto is_masked = [&spans](const auto& range) {
      const auto around = std::ranges::lower_bound(spans, range.end, {}, &Span::end);
      return around != spans.end() && around->begin <= range.begin;
    };
    std::vector<Span> added = quotations.find(i, texts[i].text);
    std::erase_if(added, is_masked);
    if (added.empty()) continue;
    added.insert(added.end(), spans.begin(), spans.end());
    spans = resolve_overlaps(std::move(added), texts[i].text);
    std::erase_if(texts[i].finding.residuals, is_masked);
  }
}

bool is_json_structure(std::string_view text) {
  return after_spaces(text).find_first_of("{[") == 0 && nlohmann::json::accept(text);
}

/// Returns whether a piece of JSON has an odd number of the quotation marks that delimit strings.
bool toggles_string(std::string_view json) {
  bool is_odd = false;
  for (std::size_t i = 0; i < json.size(); i += json[i] == '\\' ? 2U : 1U) is_odd ^= json[i] == '"';
  return is_odd;
}

}  // namespace

Deidentifier::Deidentifier(ReplaceOptions options) : options_{std::move(options)} {
  HIPPOCRYPT_CHECK(options_.mode != Replacement::surrogate || options_.key != nullptr);
}

Result<Deidentifier::Patient*> Deidentifier::patient(const std::string& patient_id) {
  const auto found = patients_.find(patient_id);
  if (found != patients_.end()) return &found->second;
  if (patients_.size() >= max_patients) {
    return Error{Errc::limit_exceeded,
                 fmt::format("more than {} patients; split the file by patient", max_patients)};
  }
  Patient& patient = patients_[patient_id];
  if (options_.mode == Replacement::surrogate) {
    patient.surrogates = std::make_unique<PatientSurrogates>(options_.key, patient_id);
  }
  return &patient;
}

Status Deidentifier::learn(const std::string& patient_id, std::string_view text) {
  HIPPOCRYPT_TRY(Patient * known, patient(patient_id));
  HIPPOCRYPT_TRY_VOID(find_identifiers(text, &known->names, {.finders = options_.finders}));
  if (known->surrogates) languages_.add(text);
  return {};
}

std::string Deidentifier::replacement(Patient& patient, const Span& span, std::string_view value,
                                      int latest) const {
  if (options_.mode == Replacement::mask) return masked(value);
  if (options_.finders.model && takes_bare_tag(span, value, options_.mode))
    return fmt::format("[{}]", row_of(span.category).tag);
  if (options_.mode == Replacement::tag) return tag(span, value, latest);
  PatientSurrogates& surrogates = *patient.surrogates;
  if (span.category == Category::name) return surrogate_name(surrogates, value);
  if (span.category == Category::date) {
    const int year = year_in(value);
    if (year > 0 && latest - year >= 90) return "[DATE]";  // it would show an age over 89
    const std::string moved =
        shift_date(value, surrogates.date_offset_days(), patient.is_day_first, *patient.language);
    return moved.empty() ? "[DATE]" : moved;
  }
  return surrogates.value(span.category, value);
}

std::size_t NoteText::moved(std::size_t at, std::size_t Span::*side) const {
  const std::vector<Span>& spans = finding.spans;
  const auto next = std::ranges::upper_bound(spans, at, {}, &Span::end);
  const auto count = static_cast<std::size_t>(next - spans.begin());
  if (next != spans.end() && next->begin < at) return replacements[count].*side;
  return count == 0 ? at : replacements[count - 1].end + at - spans[count - 1].end;
}

std::string Deidentifier::rewritten(Patient& patient, NoteText& text, int latest,
                                    bool is_json) const {
  const std::string_view original = text.text;
  std::string out;
  std::size_t at = 0;
  bool is_in_string = false;
  text.replacements.clear();
  for (const Span& span : text.finding.spans) {
    out += original.substr(at, span.begin - at);
    text.replacements.push_back({out.size()});
    is_in_string ^= is_json && toggles_string(original.substr(at, span.end - at));
    const std::string value{original.substr(span.begin, span.size())};
    const auto decoded =
        is_json ? nlohmann::json::parse('"' + value + '"', nullptr, false) : nlohmann::json{};
    if (decoded.is_string()) {
      // JSON stays valid: escapes are written anew, and a number becomes a string.
      const nlohmann::json replaced =
          replacement(patient, span, decoded.get<std::string>(), latest);
      const std::string quoted =
          replaced.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
      out += is_in_string ? quoted.substr(1, quoted.size() - 2) : quoted;
    } else {
      out += replacement(patient, span, value, latest);
    }
    text.replacements.back().end = out.size();
    at = span.end;
  }
  out += original.substr(at);
  return out;
}

Status Deidentifier::replace_note(const std::string& patient_id, std::span<NoteText> texts) {
  HIPPOCRYPT_TRY(Patient * known, patient(patient_id));
  int latest = 0;
  for (NoteText& one : texts) {
    if (!one.is_searched) continue;
    const Finders rules_alone{options_.finders.rules};
    HIPPOCRYPT_TRY(one.finding,
                   find_identifiers(one.text, &known->names,
                                    {options_.mask_residuals,
                                     one.is_quotation ? rules_alone : options_.finders}));
    latest = std::max(latest, latest_year(one.text, one.finding.spans));
  }
  if (known->surrogates && !texts.empty()) {
    known->language = &date_language_of(texts.front().text);
    known->is_day_first = options_.day_first || 2 * languages_.foreign > languages_.judged ||
                          shows_other_language(texts.front().text);
  }
  const bool has_parts = texts.size() > 1;
  if (has_parts) add_quotations(texts, latest);
  for (NoteText& one : texts) {
    if (one.finding.spans.empty()) continue;
    one.text = rewritten(*known, one, latest, has_parts && is_json_structure(one.text));
  }
  return {};
}

}  // namespace hippocrypt::privacy
