#include "task/notes/reading/field_names.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <span>

#include "base/text.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

// The order decides between two such fields, and so must stay.
constexpr std::string_view listed_patient_names =
    "patientid subjectid patid personid mrn patmrnid patientmrn medicalrecordnumber patientnumber "
    "patientno patientnum patientnr patientenid patientennummer patientennr patientnummer "
    "idpatient idpaciente idpaziente patientkey patientidentifier";
constexpr std::string_view weak_patient_names = "patient subject pid";

// A name is taken for the patient only if it consists of these words alone, so that
// pat_enc_csn_id and patient_room_number are not.
constexpr std::string_view person_words =
    "patient|patienten|patients|pat|pt|subject|subj|person|participant|proband|paciente|paziente";
constexpr std::string_view id_words =
    "id|ids|uid|uuid|guid|no|nr|num|number|nummer|numero|key|sk|identifier|ident|code|ref|"
    "reference|pseudonym|hash|token|#";
constexpr std::string_view qualifier_words =
    "external|ext|internal|source|src|value|deid|deidentified|anon|anonymous|anonymi[sz]ed|pseudo|"
    "pseudonymi[sz]ed|hashed|masked|encrypted|unique|master|enterprise|durable|study|research|"
    "local|global|national|primary|ehr|emr|epic|cerner|fhir|omop|de|del|du";
constexpr std::string_view registry_words =
    "mrn|empi|mpi|masterpatientindex|(?:nhs|chi|nhi|medicalrecord|medrec)(?:number|num|no|nbr|id|#)"
    "|"
    "usubjid|uniquepid|personnummer|ipp";

// These expressions search a name whose words are separated by single spaces.
constexpr const char* personal_words =
    "(^| )(pat|pt|mrn|empi|mpi|nhs|ssn|chart|bene|ur|urn)( |$)|(^| )(patient|subj|person|"
    "participant|member|client|individual|beneficiar|enrollee|pseudonym|pacient|pazient)";
constexpr const char* numbering_words =
    "(^| )(id|uid|uuid|guid|no|nr|num|nbr|number|key|identifier|ref|hash|account|acct|kennung)"
    "( |$)|nummer|#|(study|record|case|account|research|anon)(id|no)( |$)";
/// Patients share such things, or one patient has several of them.
constexpr const char* unrelated_words =
    "encount|visit|admis|hadm|episode|date|time|birth|type|categor|concept|status|author|provider|"
    "physician|doctor|clinician|nurse|practi|caregiver|depart|facility|location|template|version|"
    "batch|diagnos|procedure|special|service|language|gender|ethnic|phone|address|mother|father|"
    "donor|guarantor|insur|annotat|source system|(^| )(enc|csn|adm|stay|icustay|fall|dt|dttm|dob|"
    "year|day|age|sex|race|zip|city|class|ward|unit|room|bed|floor|dept|loc|site|clinic|org|"
    "organi[sz]ation|cent(er|re)|prov|npi|user|staff|by|cg|payer|payor|plan|icd|cpt|dx|drg|loinc|"
    "code|label|group|cohort|arm|fold|task|question|prompt|model|run|note|doc|document|report|"
    "order|section|sentence|chunk|turn|page|line|seq|row|count|of|flag|weight|height)( |$)|"
    "^hospital id$";

/// Returns "patient external id" for PatientExternalID and for patient_external_id.
std::string words_of_name(std::string_view name) {
  std::string words;
  for (std::size_t i = 0; i < name.size(); ++i) {
    const char c = name[i];
    const bool is_part = is_letter(c) || c == '#';
    const bool begins_word =
        i > 0 && is_upper(c) &&
        (is_lower(name[i - 1]) || (i + 1 < name.size() && is_lower(name[i + 1])));
    if ((!is_part || begins_word) && !words.empty() && words.back() != ' ') words.push_back(' ');
    if (is_part) words.push_back(to_lower(c));
  }
  if (words.ends_with(' ')) words.pop_back();
  return words;
}

std::optional<std::uint8_t> place_of_name(std::string_view names, std::string_view name) {
  const std::size_t at = find_word(names, name);
  if (at == names.npos) return {};
  return static_cast<std::uint8_t>(std::ranges::count(names.substr(0, at), ' '));
}

IdName kind_by_pattern(const std::string& simple) {
  // Only "id" may come first, because num_patients is a count.
  static const RE2 composed{fmt::format(
      "(?:{2})*(?:(?:{0})(?:{2})*(?:{1}|{3}|sourcevalue)|id(?:{2})*(?:{0}))(?:{1}|{2})*",
      person_words, id_words, qualifier_words, registry_words)};
  static const RE2 registry{
      fmt::format("(?:{1})*(?:{2})(?:{0}|{1})*", id_words, qualifier_words, registry_words)};
  if (RE2::FullMatch(simple, composed)) return IdName::composed;
  return RE2::FullMatch(simple, registry) ? IdName::registry : IdName::none;
}

IdName kind_by_words(const std::string& words) {
  static const RE2 personal{personal_words}, numbering{numbering_words}, unrelated{unrelated_words};
  if (RE2::PartialMatch(words, unrelated)) return IdName::none;
  if (words.ends_with(" mrn") || words.ends_with(" empi")) return IdName::registry;
  if (RE2::PartialMatch(words, personal)) return IdName::personal;
  return RE2::PartialMatch(words, numbering) ? IdName::other_id : IdName::none;
}

/// Returns whether the last word of a name is `word`. Most names fail the first, cheap test.
bool has_last_word(std::string_view name, std::string_view word) {
  if (name.size() < word.size() || lower(name.substr(name.size() - word.size())) != word) {
    return false;
  }
  const std::string words = words_of_name(name);
  return words.substr(words.rfind(' ') + 1) == word;
}

}  // namespace

std::string simplified(std::string_view name) {
  std::string out;
  for (const char c : name) {
    if (c == ' ' || c == '_' || c == '-' || c == '.') continue;
    out.push_back(to_lower(c));
  }
  return out;
}

bool is_switched_off(std::string_view option) { return lower(option) == "none"; }

IdNameRank rank_id_name(std::string_view name) {
  constexpr std::size_t longest = 64;
  if (name.size() > longest) return {};
  const std::string simple = simplified(name);
  if (const auto place = place_of_name(listed_patient_names, simple)) {
    return {IdName::listed, *place};
  }
  if (const auto place = place_of_name(weak_patient_names, simple)) return {IdName::weak, *place};
  if (const IdName kind = kind_by_pattern(simple); kind != IdName::none) return {kind};
  const IdName by_words = kind_by_words(words_of_name(name));
  // A query may put its table before the column: hno.PAT_ID.
  const std::size_t dot = name.rfind('.');
  if (dot == std::string_view::npos || by_words == IdName::none) return {by_words};
  return {std::min(by_words, kind_by_pattern(simplified(name.substr(dot))))};
}

int rank_label_name(std::string_view name) {
  if (has_last_word(name, "label") || has_last_word(name, "labels")) return 3;
  const std::string word = lower(name);
  if (word == "class" || word == "classes") return 2;
  return word == "category" || word == "categories" ? 1 : 0;
}

int rank_plain_id_name(std::string_view name) {
  constexpr std::string_view names =
      "file filename pmid accession accessionno accessionnumber exampleid sampleid recordid textid "
      "guid uuid uid identifier id";
  const auto place = place_of_name(names, simplified(name));
  return place ? *place + 1 : 0;
}

bool is_abstract_name(std::string_view name) {
  return has_last_word(name, "abstract") && name.find(' ') == name.rfind(' ');
}

bool is_pair_name(std::string_view name) {
  return is_among({"question", "context", "response", "answer"}, simplified(name));
}

std::optional<std::size_t> best_name(std::span<const std::string> names,
                                     int (*rank)(std::string_view)) {
  std::optional<std::size_t> best;
  int highest = 0;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const int own = rank(names[i]);
    if (own == highest) best.reset();
    if (own > highest) best = i;
    highest = std::max(highest, own);
  }
  return best;
}

std::optional<std::size_t> place_of_field(std::span<const std::string> names,
                                          std::string_view given) {
  auto found = std::ranges::find(names, given);
  if (found == names.end()) found = std::ranges::find(names, simplified(given), simplified);
  if (found == names.end()) return {};
  return static_cast<std::size_t>(found - names.begin());
}

}  // namespace hippocrypt::notes
